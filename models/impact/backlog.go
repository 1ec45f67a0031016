package impact

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A sample is the result of one simulation of an incident.
type sample struct {
	batch.FaultImpact
	backlogs []batch.StallBacklog // indexed like Partitions
}

// A Backlog describes how the records that wait in a partition's longest write stall reach the log.
type Backlog struct {
	// EarlyRecords is the mean number of records that the leader appends when the stall begins. Consumers
	// receive them when it ends, even if they have expired in their producers.
	EarlyRecords float64
	// FlushDelays holds, for each simulated producer instance, the time from the end of the stall until
	// the instance sends its waiting records. It is in ascending order.
	FlushDelays   []time.Duration
	BatchInterval time.Duration // time between two batches of one instance while it does so
}

// mergeBacklogs returns the Backlog of partitions with the same replica placement. The flushes are
// those of the partition with the longest stall.
func mergeBacklogs(partitions []batch.PartitionImpact, backlogs []batch.StallBacklog, t *compressedTimeline) (merged Backlog) {
	var longest TimeInterval
	var flushes []batch.Flush
	var intervals []time.Duration
	for i, b := range backlogs {
		merged.EarlyRecords += float64(b.EarlyRecords) / float64(len(backlogs))
		if stall := t.toIncidentInterval(partitions[i].LongestWriteStall); longerInterval(longest, stall) != longest {
			longest, flushes = stall, b.Flushes
		}
		for _, f := range b.Flushes {
			if f.BatchInterval > 0 {
				intervals = append(intervals, f.BatchInterval)
			}
		}
	}
	if longest.To == scenario.Forever {
		return merged
	}
	for _, f := range flushes {
		merged.FlushDelays = append(merged.FlushDelays, max(0, t.toIncidentTime(f.At-t.warmup)-longest.To))
	}
	slices.Sort(merged.FlushDelays)
	if slices.Sort(intervals); len(intervals) > 0 {
		merged.BatchInterval = intervals[(len(intervals)-1)/2]
	}
	return merged
}

// WithoutLateFlushes returns a group's outcome without the time in which its consumers only wait for
// the producer instances that flush late. The consumers then resume with the first flush.
func (o *Outcome) WithoutLateFlushes(g GroupOutcome) GroupOutcome {
	delays := o.Backlog.FlushDelays
	if len(delays) == 0 || len(g.FetchStalls) != len(g.DeliveryDelays) {
		return g
	}
	first, last := o.ProduceStall.To+delays[0], o.ProduceStall.To+delays[len(delays)-1]
	g.DeliveryDelays, g.VisibleLagIntervals = slices.Clone(g.DeliveryDelays), slices.Clone(g.VisibleLagIntervals)
	for i, d := range g.DeliveryDelays {
		if d.From >= first || d.To <= first || d.To > last+maxHealthyResponseGap {
			continue
		}
		resume := first
		if f := g.FetchStalls[i]; f.duration() > maxHealthyResponseGap && f.overlaps(d) {
			resume = min(max(resume, f.To), d.To)
		}
		g.DeliveryDelays[i].To, g.VisibleLagIntervals[i] = resume, TimeInterval{min(first, g.VisibleLagIntervals[i].From), resume}
	}
	return g
}
