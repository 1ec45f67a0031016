package flow

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// serviceRun holds the input and the outcome of the simulation of the services around Kafka.
type serviceRun struct {
	*timelapse.DayInput
	*timelapse.DayOutcome
}

// offeredRateCurveOf returns a producer's record rate. For a producer that belongs to a service, this is
// the rate that the healthy service publishes.
func (p *precomputedScenario) offeredRateCurveOf(producer int) *workload.Curve {
	if s := p.spec.ServiceOwningProducer(producer); s >= 0 {
		return p.serviceModel.BaselinePublishRate(s)
	}
	if p.spec.Producers[producer].Arrivals == scenario.SendAfterAck {
		return p.estimateSynchronousRate(producer)
	}
	return workload.NewCurve(p.spec.Producers[producer].Rate, p.spec.Duration)
}

// simulateServices simulates the services after the broker faults have been applied. If the
// services publish at their usual rates, it returns the receiver. Otherwise it returns a new
// simulation with the same faults and the actual publish rates.
func (sm *simulation) simulateServices(p *precomputedScenario, forcedSample int) (*simulation, error) {
	services := &timelapse.DayInput{
		Model: sm.serviceModel, Faults: sm.spec.Faults, Seed: sm.seed, AckLatenciesByService: make([][]time.Duration, len(sm.spec.Services)),
		ActivityByGroup: p.activityByGroup,
		RecordsForGroup: func(g int, from, to sim.Time) float64 {
			return sm.sumGroupStreams(g, func(s *recordstream.Stream) float64 { return s.RecordsBetween(from, to) })
		},
		PeakGroupRate: func(g int) float64 {
			return p.sumGroupStreams(g, func(s *recordstream.Stream) float64 { return s.PeakRate(0, s.RateCurve().End()) })
		},
	}
	services.CachedSteadyState = func(s *timelapse.LoadState) (*timelapse.SteadyState, error) {
		return sm.sampler.SteadyState(sm.ctx, sm.serviceModel, s, services.AckLatenciesByService)
	}
	for i := range sm.spec.Services {
		if err := sm.addServiceWaitsForKafka(services, i); err != nil {
			return nil, err
		}
		sm.addPublishSlowdowns(services, i)
	}
	out, err := services.Simulate(sm.ctx)
	if err != nil {
		return nil, err
	}
	sm.serviceRun = serviceRun{services, out}
	if !out.PublishRatesMayDifferFromBaseline || !slices.ContainsFunc(sm.producers, func(w producerState) bool { return sm.spec.ServiceOwningProducer(w.producerIndex) >= 0 }) {
		return sm, nil
	}
	p = p.withPublishRates(p.publishingGroups.processedRateByGroup, func(service int) *workload.Curve { return services.PublishRate(out, service) })
	rerun := p.newSimulation(sm.ctx, sm.sampler, sm.seed)
	rerun.forcedSampleNumberOfFirstIncident, rerun.serviceRun, rerun.scraper = forcedSample, sm.serviceRun, sm.scraper
	rerun.scraper.start(rerun)
	return rerun, rerun.simulateBrokerFaults()
}

// sumGroupStreams sums value over the record streams that a group consumes, ignoring any records
// that producers drop.
func (p *precomputedScenario) sumGroupStreams(group int, value func(*recordstream.Stream) float64) float64 {
	return sumStreams(p, p.streams, group, value)
}

// sumGroupStreams sums value over the record streams that a group consumes, excluding the records
// dropped in this run.
func (sm *simulation) sumGroupStreams(group int, value func(*recordstream.Stream) float64) float64 {
	return sumStreams(sm.precomputedScenario, sm.streams, group, value)
}

func sumStreams(p *precomputedScenario, streams []recordstream.Stream, group int, value func(*recordstream.Stream) float64) (sum float64) {
	for _, t := range p.spec.Groups[group].Topics {
		for _, i := range p.streamIndexesByTopic[t] {
			sum += value(&streams[i])
		}
	}
	return sum
}

// setProducerRate replaces the rate of a producer's clients and record streams, and discards any
// backlog that was computed for the previous rate.
func setProducerRate(clients []producerState, streams []recordstream.Stream, producer int, curve *workload.Curve) {
	for i := range clients {
		if w := &clients[i]; w.producerIndex == producer {
			w.rateCurve, w.backlog = curve, nil
		}
	}
	for i := range streams {
		if streams[i].ProducerIndex == producer {
			streams[i].SetAcceptedRate(curve, nil)
		}
	}
}

// ackLatencyQuantileCount is the number of quantiles that represent the distribution of acknowledgement
// latency.
const ackLatencyQuantileCount = 200

// addServiceWaitsForKafka passes to the service model how long a service waits for Kafka, either for
// acknowledgements or because its producer buffer is full.
func (sm *simulation) addServiceWaitsForKafka(services *timelapse.DayInput, service int) error {
	s := &sm.spec.Services[service]
	if s.Publishes == nil {
		return nil
	}
	w := &sm.producers[*s.Publishes]
	for _, c := range sm.crashesOf(*s.Publishes) {
		if !c.stopsService { // A call fails at once if only the producer of its instance is down.
			services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
				ServiceIndex: service, From: c.From, Until: c.To, ResumeAt: c.To, StalledFraction: float64(len(c.instances)) / float64(s.Instances),
			})
		}
	}
	if !s.Acknowledged {
		loadEnd, _ := sm.loadAndRunEnd()
		for _, stalls := range w.overlappingStalls() {
			for _, full := range w.fullBuffers(stalls, loadEnd) {
				services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
					ServiceIndex: service, From: full.From, Until: full.To, ResumeAt: full.To, StalledFraction: 1, Timeout: w.spec.Config.MaxBlock,
				})
			}
		}
		return nil
	}
	for _, x := range w.writeStalls {
		services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
			ServiceIndex: service, From: x.From, Until: x.stallsNewRecordsUntil, ResumeAt: x.To,
			StalledFraction: x.recordFraction, Timeout: w.spec.Config.DeliveryTimeout,
		})
	}
	mean := w.offeredRecords(0, w.rateCurve.End()) / sm.spec.Duration.Seconds() / float64(sm.spec.Topics[w.spec.Topic].Partitions)
	q, err := sm.sampler.Baseline(sm.ctx, w.spec.Topic, unit.Rate(mean), 0)
	if err != nil || q.ProduceLatencyByProducer[sm.producerIndexInTopic(w.producerIndex)].Count() == 0 {
		return err
	}
	services.AckLatenciesByService[service] = ackLatencyQuantiles(q.ProduceLatencyByProducer[sm.producerIndexInTopic(w.producerIndex)])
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

// fillServiceResults fills in the results of the services and their callers.
func (sm *simulation) fillServiceResults(s *tally.Counts) {
	if sm.serviceModel == nil {
		return
	}
	loadEnd, _ := sm.loadAndRunEnd()
	s.RequestCountsByCaller = slices.Clone(sm.serviceRun.RequestCounts)
	for i := range sm.spec.Services {
		v := &sm.spec.Services[i]
		busy := sm.sumOverServiceIntervals(0, loadEnd, func(x *timelapse.IntervalResult) float64 { return x.BusyThreadSecondsByService[i] })
		s.Services = append(s.Services, tally.Service{AvailableThreadSeconds: float64(v.Instances*v.Threads) * sm.spec.Duration.Seconds(), BusyThreadSeconds: busy})
		if v.Publishes == nil {
			continue
		}
		for g, group := range sm.groups {
			if k := slices.Index(sm.spec.Groups[g].Topics, sm.spec.Producers[*v.Publishes].Topic); k >= 0 {
				var age stats.Sketch
				mergeWithOffset(&age, &group.metrics.deliveryLatencyByTopic[k], float64(sm.serviceRun.MeanTimeToPublish[i]))
				for caller := range s.RequestCountsByCaller {
					s.RequestCountsByCaller[caller].TimeUntilWriteVisible.MergeScaled(&age, 1, sm.serviceRun.CallsBetween(caller, i, 0, loadEnd))
				}
			}
		}
	}
}

// sumOverServiceIntervals sums value over the time intervals of the service simulation. An interval
// that lies only partly between from and to counts proportionally.
func (sm *simulation) sumOverServiceIntervals(from, to sim.Time, value func(*timelapse.IntervalResult) float64) (sum float64) {
	all := sm.serviceRun.Intervals
	first, _ := slices.BinarySearchFunc(all, from, func(x timelapse.IntervalResult, at sim.Time) int { return int(x.To - at) })
	for i := first; i < len(all) && all[i].From < to; i++ {
		x := &all[i]
		sum += value(x) * float64(min(to, x.To)-max(from, x.From)) / float64(x.To-x.From)
	}
	return sum
}

// fillServiceSeries fills in the request rates and thread utilization of services, averaged over
// each step.
func (sm *simulation) fillServiceSeries(series []result.Series) {
	if sm.serviceModel == nil {
		return
	}
	seconds := sm.timeGrid.Step.Seconds()
	for k := range series[0].Values {
		now := sim.Time(sm.timeGrid.Start).Add(time.Duration(k) * sm.timeGrid.Step)
		before := max(now.Add(-sm.timeGrid.Step), 0)
		for caller := range sm.spec.Requests {
			series[sm.seriesLayout.RequestRateSeriesIndex()].Values[k] += sm.serviceModel.RequestsBetween(caller, before, now) / seconds
		}
		series[sm.seriesLayout.RequestRateSeriesIndex()+1].Values[k] = sm.sumOverServiceIntervals(before, now, func(x *timelapse.IntervalResult) float64 { return x.AnsweredRequests }) / seconds
		if i, found := sm.seriesLayout.WrongResultsSeriesIndex(); found {
			series[i].Values[k] = sm.sumOverServiceIntervals(before, now, func(x *timelapse.IntervalResult) float64 { return x.WrongResults }) / seconds
		}
		for i := range sm.spec.Services {
			threads := float64(sm.spec.Services[i].Instances * sm.spec.Services[i].Threads)
			series[sm.seriesLayout.ServiceBusySeriesIndex(i)].Values[k] = sm.sumOverServiceIntervals(before, now, func(x *timelapse.IntervalResult) float64 { return x.BusyThreadSecondsByService[i] }) / seconds / threads
		}
	}
}

// serviceBacklogWarnings returns a warning that names the services that had a backlog for longer
// than one time series step, and when this first happened.
func (sm *simulation) serviceBacklogWarnings() []diag.Warning {
	var names []string
	first := sim.Never
	for i := range sm.spec.Services {
		long := func(b timelapse.BacklogPeriod) bool {
			return b.ServiceIndex == i && b.To.Sub(b.From) > sm.timeGrid.Step
		}
		if at := slices.IndexFunc(sm.serviceRun.BacklogPeriods, long); at >= 0 {
			names, first = append(names, sm.spec.Services[i].Name), min(first, sm.serviceRun.BacklogPeriods[at].From)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []diag.Warning{diag.ServiceBacklog.Warningf("calls pile up at %s, starting %s",
		strings.Join(names, ", "), describeOnset(sm.spec, first.Sub(0), sm.timeGrid.Step))}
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

// attachServiceLatency makes a group's members wait for the services that they call.
func (sm *simulation) attachServiceLatency(group int, g *consumerGroup) (err error) {
	if len(g.spec.Processing.Calls) == 0 || sm.serviceModel.MaxCallingConsumers(group) == 0 {
		return nil
	}
	if g.processingCost.serviceLatencies, err = sm.serviceRun.ProcessingTimes(group); err != nil {
		return err
	}
	g.forwardBacklog.tracksCalls = callsPublishingService(sm.spec, g.spec)
	sm.blockGroupOnPublishStalls(group, g)
	g.processingCost.maxConcurrentServiceCallers = float64(sm.serviceModel.MaxCallingConsumers(group))
	for _, x := range g.processingCost.serviceLatencies[1:] {
		g.scheduleEvent(memberEvent{at: x.From, kind: serviceLatencyChanges})
	}
	return nil
}
