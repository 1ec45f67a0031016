package impact

import (
	"maps"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A sample is the result of one simulation of an incident.
type sample = batch.FaultImpact

// A Backlog describes how the records that wait in a partition's longest write stall reach the log.
type Backlog struct {
	// EarlyRecords is the mean number of records that the leader appends when the stall begins. Consumers
	// receive them when it ends, even if they have expired in their producers.
	EarlyRecords float64
	// FlushStarts holds, for each simulated producer instance, the period in which it begins to send its
	// waiting records to the partitions, relative to the end of their longest stall. The period is short if
	// the instance waits for a connection or for metadata, and long if each partition has its own retry backoff.
	FlushStarts   []TimeInterval
	BatchInterval time.Duration // time between two batches of one instance while it does so
	// MinSecondsPerRecord limits the flush of a partition on busy brokers. Those of a sample are idle, so the
	// caller sets it.
	MinSecondsPerRecord float64
}

// FlushPeriod returns the period in which all flushes begin, relative to the end of the stall. FlushStarts
// must not be empty.
func (b *Backlog) FlushPeriod() TimeInterval {
	all := b.FlushStarts[0]
	for _, s := range b.FlushStarts {
		all = TimeInterval{min(all.From, s.From), max(all.To, s.To)}
	}
	return all
}

// WithoutDelays returns the Backlog of a stall whose flushes were not sampled. They begin when that stall ends,
// and are as fast as those of b.
func (b *Backlog) WithoutDelays() Backlog {
	return Backlog{
		FlushStarts: []TimeInterval{{}}, BatchInterval: b.BatchInterval, MinSecondsPerRecord: b.MinSecondsPerRecord,
	}
}

// maxRetrySpread is how far apart one stall can end in partitions that retry independently: the default of
// retry.backoff.max.ms, plus 20 % of jitter (KIP-580).
const maxRetrySpread = 1200 * time.Millisecond

// mergeBacklogs returns the Backlog of partitions with the same replica placement. The flushes are
// those that end the longest stall.
func mergeBacklogs(
	partitions []batch.PartitionImpact,
	backlogs []batch.StallBacklog,
	t *compressedTimeline,
) (merged Backlog) {
	var longest TimeInterval
	var intervals []time.Duration
	for i, b := range backlogs {
		merged.EarlyRecords += float64(b.EarlyRecords) / float64(len(backlogs))
		longest = longerInterval(longest, t.toIncidentInterval(partitions[i].LongestWriteStall))
		for _, f := range b.Flushes {
			if f.BatchInterval > 0 {
				intervals = append(intervals, f.BatchInterval)
			}
		}
	}
	if longest.To == scenario.Forever {
		return merged
	}
	startsByInstance := map[int][]time.Duration{}
	for i, b := range backlogs {
		end := t.toIncidentInterval(partitions[i].LongestWriteStall).To
		for k := 0; k < len(b.Flushes) && (end-longest.To).Abs() <= maxRetrySpread; k++ {
			f := &b.Flushes[k]
			startsByInstance[f.Instance] = append(startsByInstance[f.Instance],
				max(end, t.toIncidentTime(f.At-t.warmup))-longest.To)
		}
	}
	for _, instance := range slices.Sorted(maps.Keys(startsByInstance)) {
		merged.FlushStarts = append(merged.FlushStarts, estimateRange(startsByInstance[instance]))
	}
	slices.Sort(intervals)
	if len(intervals) > 0 {
		merged.BatchInterval = intervals[(len(intervals)-1)/2]
	}
	return merged
}

// estimateRange returns the range of the uniform distribution from which flush times were drawn. On average, n
// draws divide it into n+1 equal gaps, so one gap is added at each end, up to a length of maxRetrySpread.
func estimateRange(times []time.Duration) TimeInterval {
	first, last := slices.Min(times), slices.Max(times)
	gap := min((last-first)/time.Duration(max(1, len(times)-1)), max(0, maxRetrySpread-(last-first))/2)
	return TimeInterval{first - gap, last + gap}
}

// OutcomeOfStall returns o if the given write stall is its longest. Otherwise it returns an outcome with only that
// stall.
func (o *Outcome) OutcomeOfStall(stall TimeInterval) *Outcome {
	if stall == o.ProduceStall {
		return o
	}
	return &Outcome{ProduceStall: stall, StallPhases: o.StallPhases, Backlog: o.Backlog.WithoutDelays()}
}

// WithoutLateFlushes returns a group's outcome without the time in which its consumers only wait for
// the producer instances that flush late. The consumers then resume with the first flush.
func (o *Outcome) WithoutLateFlushes(g GroupOutcome) GroupOutcome {
	if len(o.Backlog.FlushStarts) == 0 || len(g.FetchStalls) != len(g.DeliveryDelays) {
		return g
	}
	period := o.Backlog.FlushPeriod()
	first := o.ProduceStall.To + period.From
	last := o.ProduceStall.To + period.To
	g.DeliveryDelays = slices.Clone(g.DeliveryDelays)
	g.VisibleLagIntervals = slices.Clone(g.VisibleLagIntervals)
	for i, d := range g.DeliveryDelays {
		if d.From >= first || d.To <= first || d.To > last+maxHealthyResponseGap {
			continue
		}
		resume := first
		if f := g.FetchStalls[i]; f.duration() > maxHealthyResponseGap && f.overlaps(d) {
			resume = min(max(resume, f.To), d.To)
		}
		// A deposed leader keeps answering a late consumer.
		if g.VisibleLagIntervals[i].duration() > maxHealthyResponseGap {
			resume = d.To
		}
		g.DeliveryDelays[i].To = resume
		g.VisibleLagIntervals[i] = TimeInterval{min(first, g.VisibleLagIntervals[i].From), resume}
	}
	return g
}
