package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// blockingTime returns about how long a failing record blocks a group, or 0 if it does not.
func blockingTime(f *scenario.ProcessingFailures) (total time.Duration) {
	if f == nil || f.Then != scenario.BlockAndRetry || f.Share == 0 {
		return 0
	}
	for _, backoff := range f.Pauses {
		if total += backoff; total >= f.Lasts {
			return total
		}
	}
	if f.Last == scenario.SkipRecord || f.Last == scenario.DeadLetter {
		return total
	}
	return f.Lasts
}

// blameConstantBlocking attributes a lag to failing records if they would cause it without any
// fault: one record blocks for half of the lag, the retries take most of the group's time, or the
// group often lags half as much.
func (p *lagPeak) blameConstantBlocking() *Explanation {
	const busyThreshold = 0.8
	f := p.group.Processing.Failing
	blocked, queues := blockingTime(f), p.partitionCount
	if blocked == 0 {
		return nil
	}
	if f.BackoffBlocksConsumer() {
		queues = min(queues, p.maxConsumerCount)
	}
	if blocked < p.peakLag/2 && !p.lagsOften() && p.arrivalRate(0, p.runDiagnoser.spec.Duration)*f.Share*blocked.Seconds() < busyThreshold*float64(queues) {
		return nil
	}
	return p.blameFailingRecords()
}

// lagsOften reports whether the lag reaches half of its peak in a tenth of the run or more,
// and neither a write stall nor a rebalance accounts for it.
func (p *lagPeak) lagsOften() bool {
	series, _ := p.results.SeriesByName(MetricLag + metricname.OfGroup(p.group.Name))
	points := 0
	for _, seconds := range series.Max {
		if seconds >= p.peakLag.Seconds()/2 {
			points++
		}
	}
	return 10*points >= len(series.Max) && p.metricDuration(MetricStall) < p.peakLag/2 &&
		p.metricDuration(metricname.RebalancePause+metricname.OfGroup(p.group.Name)) < p.peakLag*3/4
}

// blameFailingRecords attributes a lag to blocking retries. It returns nil if there were none.
func (p *lagPeak) blameFailingRecords() *Explanation {
	g, f := p.group, p.group.Processing.Failing
	blocked := blockingTime(f)
	if blocked == 0 || g.IsShareGroup() || p.metricValue(metricname.RecordsRetried) == 0 {
		return nil
	}
	what, howLong := "its partition", "for about "+format.RoundedDuration(blocked)
	if f.BackoffBlocksConsumer() {
		what = "its consumer"
	}
	if blocked == scenario.Forever {
		howLong = "forever"
	}
	explanation := p.newLagExplanation("failing record", fmt.Sprintf("each record that %s fails to process blocks %s %s", g.Name, what, howLong))
	fc := newFixContext(p.runDiagnoser.spec, g)
	explanation.Fixes = slices.Concat(suggestDeadLetterTopic(fc), suggestRetryTopic(fc))
	return explanation
}

// blameUnreadableGroup attributes a lag to settings that keep the group from reading.
func (p *lagPeak) blameUnreadableGroup() *Explanation {
	switch c := &p.group.Config; {
	case c.ResetNone:
		return p.newLagExplanation("never read", p.group.Name+" has no committed offsets, and auto.offset.reset is none")
	case p.group.Client == scenario.Java && c.FetchMinBytes > 1 && c.FetchMaxWait >= c.RequestTimeout && p.peakLag >= c.RequestTimeout:
		return p.newLagExplanation(failureModeFetchWait, fmt.Sprintf("fetches of %s time out after %s (request.timeout.ms) while brokers wait for fetch.min.bytes",
			p.group.Name, format.Duration(c.RequestTimeout)))
	}
	return nil
}

// explainSkippedFailures explains the records that a group skips after failures, or returns nil if
// its policy skips none.
func (rd *runDiagnoser) explainSkippedFailures(metric string, g *scenario.Group) *Explanation {
	if f := g.Processing.Failing; f == nil || f.Then != scenario.SkipRecord && f.Last != scenario.SkipRecord {
		return nil
	}
	fc := newFixContext(rd.spec, g)
	return &Explanation{
		Title: rd.titleForMetric(metric), FailureMode: "failed", Group: g.Name,
		RootCause: "group " + g.Name + " skips the records that it fails to process",
		Fixes:     slices.Concat(suggestDeadLetterTopic(fc), suggestRetryTopic(fc)),
	}
}
