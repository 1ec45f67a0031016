package flow

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// callsPublishingService reports whether a service publishes records when a group processes one.
func callsPublishingService(spec *scenario.Spec, g *scenario.Group) bool {
	return slices.ContainsFunc(g.Processing.Calls, func(to int) bool { return len(spec.ReachablePublishingServices(to)) > 0 })
}

// publishingGroups describes the consumer groups whose calls make services publish records.
type publishingGroups struct {
	processedRateByGroup []*workload.Curve // records/s that each group processes; nil for other groups
	chainLength          int               // most such groups that a record and its successors pass through
	hasLoop              bool              // some group reads records that its own calls cause
}

// addRecordsPublishedForGroups adds the records that services publish when groups call them, assuming
// that the groups keep up. Each round reaches the next group in a chain.
func (p *precomputedScenario) addRecordsPublishedForGroups() {
	callers := 0
	for g := range p.spec.Groups {
		if callsPublishingService(p.spec, &p.spec.Groups[g]) {
			callers++
		}
	}
	for x := &p.publishingGroups; callers > 0; x.chainLength++ {
		rates := p.processedRates(p.streams, nil)
		if haveEqualTotals(rates, x.processedRateByGroup) {
			return
		}
		if x.hasLoop = x.chainLength == callers; x.hasLoop {
			return
		}
		x.processedRateByGroup = rates
		p.setPublishRates(p.serviceModel.BaselinePublishRate)
	}
}

// haveEqualTotals reports whether two lists of optional curves have the same numbers of records.
func haveEqualTotals(a, b []*workload.Curve) bool {
	return slices.EqualFunc(a, b, func(x, y *workload.Curve) bool {
		return x == y || math.Abs(x.Integral(x.End())-y.Integral(y.End())) < 0.5
	})
}

// processedRates returns the rate at which each group that calls a publishing service processes
// records: its input minus the growth of its backlog. groups is nil before any has been simulated.
func (p *precomputedScenario) processedRates(streams []recordstream.Stream, groups []*consumerGroup) []*workload.Curve {
	rates := make([]*workload.Curve, len(p.spec.Groups))
	for g := range rates {
		if !callsPublishingService(p.spec, &p.spec.Groups[g]) {
			continue
		}
		var backlog forwardBacklog
		if groups != nil {
			backlog = groups[g].forwardBacklog
		}
		var rate recordstream.CurveBuilder
		processed := 0.0
		for _, at := range p.processedRateBoundaries(streams, g, &backlog) {
			arrived := sumStreams(p, streams, g, func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
			total := max(processed, arrived-backlog.recordsAt(at))
			rate.Add(timespan.Span{From: rate.End(), To: at}, total-processed)
			processed = total
		}
		rates[g] = rate.Curve()
	}
	return rates
}

// processedRateBoundaries returns the sorted times after 0 between which a group's rate counts as
// constant.
func (p *precomputedScenario) processedRateBoundaries(streams []recordstream.Stream, group int, backlog *forwardBacklog) []sim.Time {
	end, _ := p.loadAndRunEnd()
	for _, t := range p.spec.Groups[group].Topics {
		for _, i := range p.streamIndexesByTopic[t] {
			end = max(end, streams[i].RateCurve().End())
		}
	}
	times := []sim.Time{0, end}
	for at := sim.Time(0); at < end; at = at.Add(max(time.Second, p.spec.Duration/sendqueue.MinSteps)) {
		times = append(times, at)
	}
	for i := range backlog.samples {
		times = append(times, backlog.samples[i].at)
	}
	slices.Sort(times)
	return slices.Compact(times)[1:]
}

// uncalledByStream returns for how many records of each record stream the group has made no calls.
// Calls are spread over the duration of a poll.
func (g *consumerGroup) uncalledByStream() []float64 {
	records := make([]float64, len(g.streams))
	g.subtractBacklog(records, g.now)
	for k := range records {
		records[k] = g.unprocessedCountsByStream[k].gone() - records[k]
	}
	return records
}

// recordsAt returns the size of the backlog at the given time, interpolated between its samples.
func (t *forwardBacklog) recordsAt(at sim.Time) float64 {
	next, _ := slices.BinarySearchFunc(t.samples, at+1, func(x backlogSample, at sim.Time) int { return int(x.at - at) })
	if next == 0 {
		return 0
	}
	before, after, weight := &t.samples[next-1], &t.samples[next-1], 0.0
	if next < len(t.samples) {
		after = &t.samples[next]
		weight = float64(at-before.at) / float64(after.at-before.at)
	}
	records := 0.0
	for k, n := range before.unforwardedByStream {
		records += n + float64(weight*(after.unforwardedByStream[k]-n))
	}
	return records
}

// setPublishRates sets the rate of each service's producer. It is the sum of the records that requests
// cause, which fromRequests returns, and those that groups cause.
func (p *precomputedScenario) setPublishRates(fromRequests func(service int) *workload.Curve) {
	for i := range p.spec.Services {
		producer := p.spec.Services[i].Publishes
		if producer == nil {
			continue
		}
		curve := fromRequests(i)
		for g, processed := range p.publishingGroups.processedRateByGroup {
			if calls := p.spec.CallFanOut(p.spec.Groups[g].Processing.Calls...)[i]; calls > 0 {
				curve = addStepCurves(curve, processed, calls)
			}
		}
		setProducerRate(p.producers, p.streams, *producer, curve)
		if quota := p.producers[*producer].quota; quota != nil {
			p.throttleProducer(*producer, quota)
		}
	}
}

// withPublishRates returns a copy of the scenario on which setPublishRates was called.
func (p *precomputedScenario) withPublishRates(processedRateByGroup []*workload.Curve, fromRequests func(service int) *workload.Curve) *precomputedScenario {
	clone := *p
	clone.producers, clone.streams, clone.publishingGroups.processedRateByGroup = slices.Clone(p.producers), slices.Clone(p.streams), processedRateByGroup
	clone.setPublishRates(fromRequests)
	return &clone
}

// addStepCurves returns a + weight × b for two piecewise constant curves.
func addStepCurves(a, b *workload.Curve, weight float64) *workload.Curve {
	times := slices.Concat(a.Breakpoints(), b.Breakpoints(), []sim.Time{a.End(), b.End()})
	slices.Sort(times)
	var sum recordstream.CurveBuilder
	for _, at := range slices.Compact(times)[1:] {
		sum.Add(timespan.Span{From: sum.End(), To: at}, a.Integral(at)-a.Integral(sum.End())+float64(weight*(b.Integral(at)-b.Integral(sum.End()))))
	}
	return sum.Curve()
}

// simulate runs one replication. It is repeated if the groups loaded their services differently than the
// service model assumed.
func (r *Runner) simulate(ctx context.Context, number, forcedSample int) (*simulation, error) {
	sm, err := r.simulateWithPublishedRecords(ctx, number, forcedSample)
	if err != nil {
		return nil, err
	}
	activity := sm.activityForSecondPass()
	if activity == nil {
		return sm, nil
	}
	p := &r.model.precomputed
	p = p.withPublishRates(sm.publishingGroups.processedRateByGroup, p.serviceModel.BaselinePublishRate)
	p.activityByGroup = activity
	return r.simulatePass(ctx, p, number, forcedSample)
}

// simulateWithPublishedRecords simulates a run. The records that a service publishes for a group depend on
// the group's lag, which is known only at the end. The run is then repeated with those records, once for
// each such group in a chain.
func (r *Runner) simulateWithPublishedRecords(ctx context.Context, number, forcedSample int) (*simulation, error) {
	p := &r.model.precomputed
	for repeats := p.publishingGroups.chainLength; ; repeats-- {
		sm, err := r.simulatePass(ctx, p, number, forcedSample)
		if err != nil || repeats == 0 {
			return sm, err
		}
		rates := sm.processedRates(sm.streams, sm.groups)
		hasLagged := slices.ContainsFunc(sm.groups, func(g *consumerGroup) bool { return len(g.forwardBacklog.samples) > 0 })
		if !hasLagged && haveEqualTotals(rates, p.publishingGroups.processedRateByGroup) {
			return sm, nil
		}
		p = p.withPublishRates(rates, p.serviceModel.BaselinePublishRate)
	}
}

// configureServiceModel passes the groups' peak rates and the limits of the services' producers to
// the service model.
func (p *precomputedScenario) configureServiceModel() {
	if p.serviceModel == nil {
		return
	}
	p.serviceModel.ScaleDown(func(g int) float64 { return p.peakGroupInputRate(&p.spec.Groups[g]) })
	for i := range p.spec.Services {
		if p.spec.Services[i].Publishes != nil {
			p.serviceModel.SetPublishLimit(i, p.quotaPublishLimit(i))
		}
	}
}

// blockGroupOnPublishStalls stops a group while a service that it calls waits for Kafka. A poll ends
// only when all of its records are processed, so a single stalled call holds up a member.
func (sm *simulation) blockGroupOnPublishStalls(group int, g *consumerGroup) {
	calls := sm.spec.CallFanOut(g.spec.Processing.Calls...)
	var stalled []timespan.Span
	for _, x := range sm.serviceRun.ProduceStalls {
		if calls[x.ServiceIndex] > 0 && x.Timeout > 0 {
			stalled = append(stalled, timespan.Span{From: x.From, To: min(x.ResumeAt, x.Until.Add(x.Timeout))})
		}
	}
	for _, x := range timespan.Union(stalled) {
		for p := range sm.groupPartitionCount(group) {
			sm.readOutagesByGroup[group] = append(sm.readOutagesByGroup[group], readOutage{
				from: x.From, partition: int32(p), memberResumeTimes: []consumerResumeTime{{at: x.To}},
			})
		}
	}
}

// feedsServiceCallsThroughRollout reports whether a rollout that can be rolled back publishes to
// Kafka while some group calls services.
func (p *precomputedScenario) feedsServiceCallsThroughRollout() bool {
	return slices.ContainsFunc(p.spec.Groups, func(g scenario.Group) bool { return len(g.Processing.Calls) > 0 }) &&
		slices.ContainsFunc(p.spec.Requests, func(q scenario.RequestSource) bool {
			return q.Rollout != nil && q.Rollout.Validator != nil && len(p.spec.ReachablePublishingServices(q.Rollout.To)) > 0
		})
}
