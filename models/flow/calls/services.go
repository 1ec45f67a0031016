package calls

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ServiceRun holds the input and the outcome of the simulation of the services around Kafka.
type ServiceRun struct {
	*timelapse.DayInput
	*timelapse.DayOutcome
}

// OfferedRateCurveOf returns a producer's record rate. For a producer that belongs to a service, this is
// the rate that the healthy service publishes.
func OfferedRateCurveOf(p *setup.Scenario, producer int) *workload.Curve {
	if s := p.Spec.ServiceOwningProducer(producer); s >= 0 {
		return p.ServiceModel.BaselinePublishRate(s)
	}
	if p.Spec.Producers[producer].Arrivals == scenario.SendAfterAck {
		return producers.EstimateSynchronousRate(p, producer)
	}
	return workload.NewCurve(p.Spec.Producers[producer].Rate, p.Spec.Duration)
}

// Simulate simulates the services after the broker faults have been applied. If the
// services publish at other rates than usual, it returns a copy of p with those rates, and otherwise nil.
func (st *Stage) Simulate(p *setup.Scenario) (*setup.Scenario, error) {
	services := &timelapse.DayInput{
		Model: st.ServiceModel, Faults: st.Spec.Faults, Seed: st.Seed,
		AckLatenciesByService: make([][]time.Duration, len(st.Spec.Services)),
		ActivityByGroup:       p.ActivityByGroup,
		RecordsForGroup: func(g int, from, to sim.Time) float64 {
			return st.SumGroupStreams(st.Streams, g, func(s *recordstream.Stream) float64 {
				return s.RecordsBetween(from, to)
			})
		},
		PeakGroupRate: func(g int) float64 {
			return p.SumGroupStreams(p.Streams, g, func(s *recordstream.Stream) float64 {
				return s.PeakRate(0, s.RateCurve().End())
			})
		},
	}
	services.CachedSteadyState = func(s *timelapse.LoadState) (*timelapse.SteadyState, error) {
		return st.Sampler.SteadyState(st.Ctx, st.ServiceModel, s, services.AckLatenciesByService)
	}
	for i := range st.Spec.Services {
		if err := st.addServiceWaitsForKafka(services, i); err != nil {
			return nil, err
		}
		st.addPublishSlowdowns(services, i)
	}
	out, err := services.Simulate(st.Ctx)
	if err != nil {
		return nil, err
	}
	st.serviceRun = ServiceRun{services, out}
	if !out.PublishRatesMayDifferFromBaseline || !slices.ContainsFunc(st.Producers.All(), func(w producers.Producer) bool {
		return st.Spec.ServiceOwningProducer(w.ProducerIndex) >= 0
	}) {
		return nil, nil
	}
	return WithPublishRates(p, p.PublishingGroups.ProcessedRateByGroup, func(service int) *workload.Curve {
		return services.PublishRate(out, service)
	}), nil
}

// ackLatencyQuantileCount is the number of quantiles that represent the distribution of acknowledgement
// latency.
const ackLatencyQuantileCount = 200

// addServiceWaitsForKafka passes to the service model how long a service waits for Kafka, either for
// acknowledgements or because its producer buffer is full.
func (st *Stage) addServiceWaitsForKafka(services *timelapse.DayInput, service int) error {
	s := &st.Spec.Services[service]
	if s.Publishes == nil {
		return nil
	}
	w := &st.Producers.All()[*s.Publishes]
	for _, c := range st.Faults.CrashesOf(*s.Publishes) {
		if !c.StopsService { // A call fails at once if only the producer of its instance is down.
			services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
				ServiceIndex: service, From: c.From, Until: c.To, ResumeAt: c.To,
				StalledFraction: float64(len(c.Instances)) / float64(s.Instances),
			})
		}
	}
	if !s.Acknowledged {
		loadEnd, _ := st.LoadAndRunEnd()
		for _, stalls := range w.OverlappingStalls() {
			for _, full := range w.FullBuffers(stalls, loadEnd) {
				services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
					ServiceIndex: service, From: full.From, Until: full.To, ResumeAt: full.To, StalledFraction: 1,
					Timeout: w.Spec.Config.MaxBlock,
				})
			}
		}
		return nil
	}
	for _, x := range w.WriteStalls {
		services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
			ServiceIndex: service, From: x.From, Until: x.StallsNewRecordsUntil, ResumeAt: x.To,
			StalledFraction: x.RecordFraction, Timeout: w.Spec.Config.DeliveryTimeout,
		})
	}
	mean := w.OfferedRecords(0, w.RateCurve.End()) / st.Spec.Duration.Seconds() / float64(st.Spec.Topics[w.Spec.Topic].Partitions)
	q, err := st.Sampler.Baseline(st.Ctx, w.Spec.Topic, unit.Rate(mean), 0)
	if err != nil || q.ProduceLatencyByProducer[st.ProducerIndexInTopic(w.ProducerIndex)].Count() == 0 {
		return err
	}
	services.AckLatenciesByService[service] = ackLatencyQuantiles(
		q.ProduceLatencyByProducer[st.ProducerIndexInTopic(w.ProducerIndex)])
	return nil
}

// ackLatencyQuantiles returns equally likely values of a latency.
func ackLatencyQuantiles(latency *stats.Sketch) (values []time.Duration) {
	shares := make([]float64, ackLatencyQuantileCount)
	for i := range shares {
		shares[i] = (float64(i) + 0.5) / ackLatencyQuantileCount
	}
	for _, ns := range latency.Quantiles(shares) {
		values = append(values, time.Duration(ns))
	}
	return values
}

// ServiceBacklogWarnings returns a warning that names the services that had a backlog for longer
// than one time series step, and when this first happened.
func (st *Stage) ServiceBacklogWarnings() []diag.Warning {
	var names []string
	first := sim.Never
	for i := range st.Spec.Services {
		long := func(b timelapse.BacklogPeriod) bool {
			return b.ServiceIndex == i && b.To.Sub(b.From) > st.TimeGrid.Step
		}
		if at := slices.IndexFunc(st.serviceRun.BacklogPeriods, long); at >= 0 {
			names, first = append(names, st.Spec.Services[i].Name), min(first, st.serviceRun.BacklogPeriods[at].From)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []diag.Warning{diag.ServiceBacklog.Warningf("calls pile up at %s, starting %s",
		strings.Join(names, ", "), describeOnset(st.Spec, first.Sub(0), st.TimeGrid.Step))}
}

// describeOnset describes when a problem began, in words that most runs share. It gives the start of
// a fault or rollout step that precedes the problem by at most tolerance, and otherwise a period that
// contains the onset.
func describeOnset(spec *scenario.Spec, onset, tolerance time.Duration) string {
	const periodsPerRun = 24
	var starts []time.Duration
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Process == nil && f.At <= onset {
			starts = append(starts, f.At)
		}
	}
	for i := range spec.Requests {
		if r := spec.Requests[i].Rollout; r != nil && r.StepAt(onset) >= 0 {
			starts = append(starts, r.Steps[r.StepAt(onset)].At)
		}
	}
	clock, cause := result.NewClock(spec.StartClockTime(), spec.Duration), slices.Max(append(starts, 0))
	if onset-cause <= tolerance {
		return "at " + clock.Format(cause)
	}
	period := max(1, spec.Duration/periodsPerRun)
	from := onset.Truncate(period)
	return "between " + clock.Format(max(from, cause)) + " and " + clock.Format(from+period)
}

// KeepServiceRun takes over the outcome of the services from an earlier pass over the same run.
func (st *Stage) KeepServiceRun(earlier *ServiceRun) { st.serviceRun = *earlier }
