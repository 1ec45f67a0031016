package forwarding

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
)

// AddPublishedRecords adds the records that services publish when groups call them, assuming
// that the groups keep up. Each round reaches the next group in a chain.
func AddPublishedRecords(p *setup.Scenario) {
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
		x.HasLoop = x.ChainLength == callers
		if x.HasLoop {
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
// records: its input minus the growth of its backlog. backlogs is indexed by group, and is nil before
// any group has been simulated.
func ProcessedRates(p *setup.Scenario, streams []recordstream.Stream, backlogs []Backlog) []*workload.Curve {
	rates := make([]*workload.Curve, len(p.Spec.Groups))
	for g := range rates {
		if !setup.CallsPublishingService(p.Spec, &p.Spec.Groups[g]) {
			continue
		}
		var backlog Backlog
		if backlogs != nil {
			backlog = backlogs[g]
		}
		var rate recordstream.CurveBuilder
		processed := 0.0
		for _, at := range processedRateBoundaries(p, streams, g, &backlog) {
			arrived := p.SumGroupStreams(streams, g, func(s *recordstream.Stream) float64 {
				return s.RecordsBetween(0, at)
			})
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
func processedRateBoundaries(p *setup.Scenario, streams []recordstream.Stream, group int, backlog *Backlog) []sim.Time {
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
