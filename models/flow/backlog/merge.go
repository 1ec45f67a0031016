package backlog

import (
	"math"

	"github.com/kafkasim/kafkasim/sim"
)

// AgeResolution is the precision of record ages: merging changes an age by less than 1/AgeResolution of it.
// Repeated redeliveries keep only the age of their oldest record.
const AgeResolution = 40

// maxUnmergedRanges is the length up to which a backlog is not merged.
const maxUnmergedRanges = 32

// MergeOld merges the queue's neighboring ranges, as the function MergeOld does.
func (q *Queue) MergeOld(now sim.Time) {
	q.ranges = q.ranges[:q.headIndex+len(MergeOld(q.Ranges(), now))]
}

// MergeOld merges neighboring ranges in place, and returns the shortened slice. It preserves
// the number of records, and the order of those that have not been processed.
func MergeOld(ranges []Range, now sim.Time) []Range {
	if len(ranges) <= maxUnmergedRanges {
		return ranges
	}
	merged := ranges[:1]
	for _, l := range ranges[1:] {
		if last := &merged[len(merged)-1]; canMerge(last, &l, now) || isRewoundAgain(last, &l) {
			last.Count += l.Count
			last.From = min(last.From, l.From)
			last.To = max(last.To, l.To)
		} else {
			merged = append(merged, l)
		}
	}
	return merged
}

// canMerge reports whether b follows a in the same backlog, and merging them changes the age of
// each record by less than 1/AgeResolution. Spreading b over the gap between them moves a record by at most that gap.
// Merging then moves it by at most the length of the merged range times the relative difference between the two rates.
func canMerge(a, b *Range, now sim.Time) bool {
	if a.Partition != b.Partition || a.Redelivered != b.Redelivered || b.From < a.To {
		return false
	}

	shift := float64(b.To.Sub(a.From))
	x := a.Count * float64(b.To.Sub(a.To))
	y := b.Count * float64(a.To.Sub(a.From))
	if max(x, y) > 0 {
		gap := float64(b.From.Sub(a.To))
		shift = min(shift, gap+shift*math.Abs(x-y)/max(x, y))
	}
	return shift*AgeResolution <= float64(now.Sub(b.To))
}

// isRewoundAgain reports whether a is a later redelivery that was put in front of b. A consumer reads both in the order
// of their offsets, so they form one range. A group that rebalances without end would otherwise collect thousands.
func isRewoundAgain(a, b *Range) bool {
	return a.Partition == b.Partition && a.Redelivered && b.Redelivered && a.Way == b.Way && b.From < a.To
}
