package flow

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// serviceRun holds the input and the outcome of the simulation of the services around Kafka.
type serviceRun struct {
	*timelapse.Day
	*timelapse.Outcome
}

// offeredRateOf returns a producer's record rate. For a producer that belongs to a service, this is
// the rate that the healthy service publishes.
func (p *plan) offeredRateOf(producer int) *workload.Curve {
	if s := p.spec.PublisherOf(producer); s >= 0 {
		return p.services.BaselinePublishRate(s)
	}
	return workload.NewCurve(p.spec.Producers[producer].Rate, p.spec.Duration)
}

// simulateServices simulates the services, given the broker faults already applied to d. It returns
// d, or a new simulation with the same faults and the actual publish rates if those differ from the
// usual rates.
func (d *simulation) simulateServices(p *plan, forcedSample int) (*simulation, error) {
	services := &timelapse.Day{
		Plan: d.services, Faults: d.spec.Faults, Seed: d.seed, AckLatencies: make([][]time.Duration, len(d.spec.Services)),
		RecordsForGroup: func(g int, from, to sim.Time) float64 {
			return d.sumGroupStreams(g, func(s *stream) float64 { return s.records(from, to) })
		},
		PeakGroupRate: func(g int) float64 {
			return p.sumGroupStreams(g, func(s *stream) float64 { return s.peakRate(0, s.curve.End()) })
		},
	}
	services.CachedSteadyState = func(s *timelapse.State) (*timelapse.SteadyState, error) {
		return d.sampler.SteadyState(d.ctx, d.services, s, services.AckLatencies)
	}
	for i := range d.spec.Services {
		if err := d.addKafkaWaits(services, i); err != nil {
			return nil, err
		}
	}
	out, err := services.Simulate(d.ctx)
	if err != nil {
		return nil, err
	}
	d.serviceRun = serviceRun{services, out}
	if !out.DeviatesFromBaseline || !slices.ContainsFunc(d.producers, func(w producerState) bool { return d.spec.PublisherOf(w.producer) >= 0 }) {
		return d, nil
	}
	rerun := p.newSimulation(d.ctx, d.sampler, d.seed)
	rerun.forcedSample, rerun.serviceRun = forcedSample, d.serviceRun
	for i := range d.spec.Services {
		if by := d.spec.Services[i].Publishes; by != nil {
			rerun.setProducerRate(*by, services.PublishRate(out, i))
		}
	}
	return rerun, rerun.simulateBrokerFaults()
}

// sumGroupStreams sums value over the plan's streams that a group consumes.
func (p *plan) sumGroupStreams(group int, value func(*stream) float64) float64 {
	return sumStreams(p, p.streams, group, value)
}

// sumGroupStreams sums value over the streams that a group consumes, excluding the records dropped
// in this replication.
func (d *simulation) sumGroupStreams(group int, value func(*stream) float64) float64 {
	return sumStreams(d.plan, d.streams, group, value)
}

func sumStreams(p *plan, streams []stream, group int, value func(*stream) float64) (sum float64) {
	for _, t := range p.spec.Groups[group].Topics {
		for _, i := range p.byTopic[t] {
			sum += value(&streams[i])
		}
	}
	return sum
}

// setProducerRate replaces the rate curve of a producer and its streams.
func (d *simulation) setProducerRate(producer int, curve *workload.Curve) {
	for i := range d.producers {
		if d.producers[i].producer == producer {
			d.producers[i].curve = curve
		}
	}
	for i := range d.streams {
		if d.streams[i].producer == producer {
			d.streams[i].curve = curve
		}
	}
}

// ackLatencyQuantiles is the number of quantiles that represent the distribution of acknowledgement
// latency.
const ackLatencyQuantiles = 200

// addKafkaWaits passes to the service model how long a service waits for Kafka, either for
// acknowledgements or because its producer buffer is full.
func (d *simulation) addKafkaWaits(services *timelapse.Day, service int) error {
	s := &d.spec.Services[service]
	if s.Publishes == nil {
		return nil
	}
	w := &d.producers[*s.Publishes]
	if !s.Acknowledged {
		loadEnds, _ := d.endTimes()
		for _, stalls := range w.overlappingStalls() {
			if full, ends := w.bufferFullSpan(stalls, loadEnds), w.bufferDrainTime(stalls, loadEnds); full.to > full.from {
				services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{Service: service, From: full.from, Until: ends, ResumeAt: ends, Share: 1, Timeout: w.spec.Config.MaxBlock})
			}
		}
		return nil
	}
	for _, x := range w.stalls {
		services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{Service: service, From: x.from, Until: x.arrivalsEnd, ResumeAt: x.to, Share: x.share, Timeout: w.spec.Config.DeliveryTimeout})
	}
	mean := w.offered(0, w.curve.End()) / d.spec.Duration.Seconds() / float64(d.spec.Topics[w.spec.Topic].Partitions)
	q, err := d.sampler.Baseline(d.ctx, w.spec.Topic, unit.Rate(mean), 0)
	if err != nil || q.ProduceLatency[d.producerIndexInTopic(w.producer)].Count() == 0 {
		return err
	}
	shares := make([]float64, ackLatencyQuantiles)
	for i := range shares {
		shares[i] = (float64(i) + 0.5) / ackLatencyQuantiles
	}
	for _, ns := range q.ProduceLatency[d.producerIndexInTopic(w.producer)].Quantiles(shares) {
		services.AckLatencies[service] = append(services.AckLatencies[service], time.Duration(ns))
	}
	return nil
}

// fillServiceResults fills in the results of the services and their callers.
func (d *simulation) fillServiceResults(s *tally.Counts) {
	if d.services == nil {
		return
	}
	loadEnds, _ := d.endTimes()
	s.Requests = slices.Clone(d.serviceRun.Requests)
	for i := range d.spec.Services {
		v := &d.spec.Services[i]
		busy := d.sumServicePieces(0, loadEnds, func(x *timelapse.Interval) float64 { return x.BusyThreadSeconds[i] })
		s.Services = append(s.Services, tally.Service{ThreadSeconds: float64(v.Instances*v.Threads) * d.spec.Duration.Seconds(), BusySeconds: busy})
		if v.Publishes == nil {
			continue
		}
		for g, group := range d.groups {
			if k := slices.Index(d.spec.Groups[g].Topics, d.spec.Producers[*v.Publishes].Topic); k >= 0 {
				var age stats.Sketch
				addShifted(&age, &group.metrics.delivery[k], float64(d.serviceRun.MeanTimeToPublish[i]))
				for caller := range s.Requests {
					s.Requests[caller].ViewAge.MergeScaled(&age, 1, d.services.CallsBetween(caller, i, 0, loadEnds))
				}
			}
		}
	}
}

// sumServicePieces sums value over the pieces of the service simulation, counting only the part of
// each piece that lies between from and to.
func (d *simulation) sumServicePieces(from, to sim.Time, value func(*timelapse.Interval) float64) (sum float64) {
	all := d.serviceRun.Intervals
	first, _ := slices.BinarySearchFunc(all, from, func(x timelapse.Interval, at sim.Time) int { return int(x.To - at) })
	for i := first; i < len(all) && all[i].From < to; i++ {
		x := &all[i]
		sum += value(x) * float64(min(to, x.To)-max(from, x.From)) / float64(x.To-x.From)
	}
	return sum
}

// fillServiceSeries fills in the request rates and thread utilization of services, averaged over
// each step.
func (d *simulation) fillServiceSeries(series []result.Series) {
	if d.services == nil {
		return
	}
	seconds := d.grid.Step.Seconds()
	for k := range series[0].Values {
		now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
		before := max(now.Add(-d.grid.Step), 0)
		for caller := range d.spec.Requests {
			series[d.seriesLayout.RequestsIndex()].Values[k] += d.services.RequestsBetween(caller, before, now) / seconds
		}
		series[d.seriesLayout.RequestsIndex()+1].Values[k] = d.sumServicePieces(before, now, func(x *timelapse.Interval) float64 { return x.Answered }) / seconds
		for i := range d.spec.Services {
			threads := float64(d.spec.Services[i].Instances * d.spec.Services[i].Threads)
			series[d.seriesLayout.ServiceIndex(i)].Values[k] = d.sumServicePieces(before, now, func(x *timelapse.Interval) float64 { return x.BusyThreadSeconds[i] }) / seconds / threads
		}
	}
}

// serviceBacklogWarnings returns a warning that names the services that had a backlog for longer
// than one time series step, and when this first happened.
func (d *simulation) serviceBacklogWarnings() []string {
	var names []string
	first := sim.Never
	for i := range d.spec.Services {
		long := func(b timelapse.Backlog) bool { return b.Service == i && b.To.Sub(b.From) > d.grid.Step }
		if at := slices.IndexFunc(d.serviceRun.Backlogs, long); at >= 0 {
			names, first = append(names, d.spec.Services[i].Name), min(first, d.serviceRun.Backlogs[at].From)
		}
	}
	if len(names) == 0 {
		return nil
	}
	hour := time.Duration(first).Truncate(max(1, d.spec.Duration/24)) // rounded so that most replications give the same text
	return []string{fmt.Sprintf("calls pile up at %s, first about %s into the run", strings.Join(names, ", "), result.FormatQuantity(hour.Seconds(), "s"))}
}

// attachServiceLatency makes a group's members wait for the services that they call.
func (d *simulation) attachServiceLatency(group int, g *consumerGroup) (err error) {
	if len(g.spec.Processing.Calls) == 0 || d.services.MaxCallingConsumers(group) == 0 {
		return nil
	}
	if g.cost.serviceLatencies, err = d.serviceRun.ProcessingTimes(group); err != nil {
		return err
	}
	g.cost.maxCallers = float64(d.services.MaxCallingConsumers(group))
	for _, x := range g.cost.serviceLatencies[1:] {
		g.scheduleEvent(memberEvent{at: x.From, kind: serviceLatencyChanges})
	}
	return nil
}
