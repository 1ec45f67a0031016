package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
)

// attachServiceLatency makes a group's members wait for the services that they call.
func (st *Stage) attachServiceLatency(group int, g *Group) (err error) {
	if len(g.Spec.Processing.Calls) == 0 || st.ServiceModel.MaxCallingConsumers(group) == 0 {
		return nil
	}
	if g.processingCost.serviceLatencies, err = st.Calls.ServiceRun().ProcessingTimes(group); err != nil {
		return err
	}
	g.ForwardBacklog.tracksCalls = setup.CallsPublishingService(st.Spec, g.Spec)
	st.blockGroupOnPublishStalls(group, g)
	g.processingCost.maxConcurrentServiceCallers = float64(st.ServiceModel.MaxCallingConsumers(group))
	for _, x := range g.processingCost.serviceLatencies[1:] {
		g.scheduleEvent(memberEvent{at: x.From, kind: serviceLatencyChanges})
	}
	return nil
}

// AddRecordsPublishedForGroups adds the records that services publish when groups call them, assuming
// that the groups keep up. Each round reaches the next group in a chain.
func AddRecordsPublishedForGroups(p *setup.Scenario) {
	callers := 0
	for g := range p.Spec.Groups {
		if setup.CallsPublishingService(p.Spec, &p.Spec.Groups[g]) {
			callers++
		}
	}
	for x := &p.PublishingGroups; callers > 0; x.ChainLength++ {
		rates := ProcessedRates(p, p.Streams, nil)
		if HaveEqualTotals(rates, x.ProcessedRateByGroup) {
			return
		}
		if x.HasLoop = x.ChainLength == callers; x.HasLoop {
			return
		}
		x.ProcessedRateByGroup = rates
		calls.SetPublishRates(p, p.ServiceModel.BaselinePublishRate)
	}
}

// HaveEqualTotals reports whether two lists of optional curves have the same numbers of records.
func HaveEqualTotals(a, b []*workload.Curve) bool {
	return slices.EqualFunc(a, b, func(x, y *workload.Curve) bool {
		return x == y || math.Abs(x.Integral(x.End())-y.Integral(y.End())) < 0.5
	})
}

// ProcessedRates returns the rate at which each group that calls a publishing service processes
// records: its input minus the growth of its backlog. groups is nil before any has been simulated.
func ProcessedRates(p *setup.Scenario, streams []recordstream.Stream, groups []*Group) []*workload.Curve {
	rates := make([]*workload.Curve, len(p.Spec.Groups))
	for g := range rates {
		if !setup.CallsPublishingService(p.Spec, &p.Spec.Groups[g]) {
			continue
		}
		var backlog ForwardBacklog
		if groups != nil {
			backlog = groups[g].ForwardBacklog
		}
		var rate recordstream.CurveBuilder
		processed := 0.0
		for _, at := range processedRateBoundaries(p, streams, g, &backlog) {
			arrived := setup.SumStreams(p, streams, g, func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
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
func processedRateBoundaries(p *setup.Scenario, streams []recordstream.Stream, group int, backlog *ForwardBacklog) []sim.Time {
	end, _ := p.LoadAndRunEnd()
	for _, t := range p.Spec.Groups[group].Topics {
		for _, i := range p.StreamIndexesByTopic[t] {
			end = max(end, streams[i].RateCurve().End())
		}
	}
	times := []sim.Time{0, end}
	for at := sim.Time(0); at < end; at = at.Add(max(time.Second, p.Spec.Duration/sendqueue.MinSteps)) {
		times = append(times, at)
	}
	for i := range backlog.Samples {
		times = append(times, backlog.Samples[i].At)
	}
	slices.Sort(times)
	return slices.Compact(times)[1:]
}

// uncalledByStream returns for how many records of each record stream the group has made no calls.
// Calls are spread over the duration of a poll.
func (g *Group) uncalledByStream() []float64 {
	records := make([]float64, len(g.Streams))
	g.subtractBacklog(records, g.Now)
	for k := range records {
		records[k] = g.UnprocessedCountsByStream[k].gone() - records[k]
	}
	return records
}

// recordsAt returns the size of the backlog at the given time, interpolated between its samples.
func (t *ForwardBacklog) recordsAt(at sim.Time) float64 {
	next, _ := slices.BinarySearchFunc(t.Samples, at+1, func(x BacklogSample, at sim.Time) int { return int(x.At - at) })
	if next == 0 {
		return 0
	}
	before, after, weight := &t.Samples[next-1], &t.Samples[next-1], 0.0
	if next < len(t.Samples) {
		after = &t.Samples[next]
		weight = float64(at-before.At) / float64(after.At-before.At)
	}
	records := 0.0
	for k, n := range before.UnforwardedByStream {
		records += n + float64(weight*(after.UnforwardedByStream[k]-n))
	}
	return records
}

// blockGroupOnPublishStalls stops a group while a service that it calls waits for Kafka. A poll ends
// only when all of its records are processed, so a single stalled call holds up a member.
func (st *Stage) blockGroupOnPublishStalls(group int, g *Group) {
	calls := st.Spec.CallFanOut(g.Spec.Processing.Calls...)
	var stalled []timespan.Span
	for _, x := range st.Calls.ServiceRun().ProduceStalls {
		if calls[x.ServiceIndex] > 0 && x.Timeout > 0 {
			stalled = append(stalled, timespan.Span{From: x.From, To: min(x.ResumeAt, x.Until.Add(x.Timeout))})
		}
	}
	for _, x := range timespan.Union(stalled) {
		for p := range st.GroupPartitionCount(group) {
			st.Effects.AddReadOutage(group, effects.ReadOutage{
				From: x.From, Partition: int32(p), MemberResumeTimes: []effects.ConsumerResumeTime{{At: x.To}},
			})
		}
	}
}
