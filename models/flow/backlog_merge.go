package flow

import (
	"math"

	"github.com/kafkasim/kafkasim/sim"
)

// A backlog gains a range in each step in which the arrival rate changes, and a rebalance copies
// these ranges to every partition that it moves. Each step scans all ranges, so a group that is
// stuck for hours would take quadratic time unless its old ranges are merged.
const (
	stepsBetweenMerges = 64
	maxUnmergedRanges  = 32 // shorter backlogs are left as they are
)

// mergeOldBacklog shortens the long backlogs of a group once every stepsBetweenMerges calls.
func (g *consumerGroup) mergeOldBacklog() {
	if g.stepCount++; g.stepCount%stepsBetweenMerges != 0 {
		return
	}
	for _, i := range g.laggingMembers {
		for _, q := range []*recordQueue{&g.members[i].brokerBacklog, &g.members[i].fetchBuffer} {
			q.ranges = q.ranges[:q.headIndex+len(mergeOldRanges(q.ranges[q.headIndex:], g.now))]
		}
	}
	for _, p := range g.blockedPartitions {
		g.partitions[p].backlog = mergeOldRanges(g.partitions[p].backlog, g.now)
	}
}

// mergeOldRanges merges neighboring ranges in place, and returns the shortened slice. It preserves
// the number of records and their order.
func mergeOldRanges(ranges []recordRange, now sim.Time) []recordRange {
	if len(ranges) <= maxUnmergedRanges {
		return ranges
	}
	merged := ranges[:1]
	for _, l := range ranges[1:] {
		if last := &merged[len(merged)-1]; canMerge(last, &l, now) {
			last.count, last.to = last.count+l.count, l.to
		} else {
			merged = append(merged, l)
		}
	}
	return merged
}

// canMerge reports whether b follows a in the same backlog, and merging them changes the age of
// each record by less than 1/lagAgeToStepRatio. That change is at most the length of the merged
// range times the relative difference between the two rates.
func canMerge(a, b *recordRange, now sim.Time) bool {
	if a.partition != b.partition || a.redelivered != b.redelivered || b.from < a.to {
		return false
	}
	shift := float64(b.to.Sub(a.from))
	if x, y := a.count*float64(b.to.Sub(b.from)), b.count*float64(a.to.Sub(a.from)); a.to == b.from && max(x, y) > 0 {
		shift *= math.Abs(x-y) / max(x, y)
	}
	return shift*lagAgeToStepRatio <= float64(now.Sub(b.to))
}
