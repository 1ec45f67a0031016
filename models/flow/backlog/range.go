// Package backlog holds the records that wait for a consumer in the flow model. Records are not stored
// individually. A Range is a fractional number of records that were created at a constant rate, and a
// Queue keeps ranges in the order in which the consumer receives them.
//
// The package reads no scenario and draws no random numbers. A Queue changes only through its methods.
package backlog

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A Range is a contiguous part of a consumer's backlog. Its records were created at a
// constant rate between two times.
type Range struct {
	Count       float64
	From, To    sim.Time
	Partition   int32   // index of the partition, or AllPartitions if the records are spread over all of the member's
	Redelivered bool    // the records have been processed before
	Way         way.Way // why they are redelivered; merged ranges keep that of the first
}

// AllPartitions is the partition of a range that is spread over all partitions of its member.
const AllPartitions int32 = -1

// Epsilon is the record count below which a backlog counts as empty. Sums of fractions leave
// rounding errors of this size.
const Epsilon = 1e-6

// Split divides a range into its first count records and the rest.
func (r Range) Split(count float64) (first, rest Range) {
	first = r
	r.splitOff(&first, count)
	return first, r
}

// splitOff removes the first count records from r, and reduces first, which is a copy of r, to these records.
func (r *Range) splitOff(first *Range, count float64) {
	if count < r.Count {
		first.To = r.From.Add(time.Duration(float64(r.To.Sub(r.From)) * (count / r.Count)))
	}
	first.Count, r.Count, r.From = count, r.Count-count, first.To
}

// haveSimilarRate reports whether the rates of two ranges are close enough to merge them.
func haveSimilarRate(a, b *Range) bool {
	x := a.Count * float64(b.To.Sub(b.From))
	y := b.Count * float64(a.To.Sub(a.From))
	return x <= 1.02*y && y <= 1.02*x
}

// CoversAllPartitions reports whether every range covers all partitions of the member rather than a single
// partition.
func CoversAllPartitions(ranges []Range) bool {
	for i := range ranges { // Avoid slices.ContainsFunc, which copies every range.
		if ranges[i].Partition != AllPartitions {
			return false
		}
	}
	return true
}

// OldestTimestamp returns the creation time of the oldest record in the ranges, or now if they are
// empty.
func OldestTimestamp(ranges []Range, now sim.Time) sim.Time {
	return OldestTimestampAmong(ranges, now, true)
}

// OldestTimestampAmong is like OldestTimestamp, but skips the redelivered records unless withRedelivered is set.
func OldestTimestampAmong(ranges []Range, now sim.Time, withRedelivered bool) sim.Time {
	for i := range ranges {
		if l := &ranges[i]; l.From < now && l.Count > Epsilon && (withRedelivered || !l.Redelivered) {
			now = l.From
		}
	}
	return now
}

// countPartitionBacklogs returns the number of distinct partitions that have a separate backlog,
// that is, a range that is not marked AllPartitions.
func countPartitionBacklogs(ranges []Range) float64 {
	n := 0.0
	for i := range ranges {
		p := ranges[i].Partition
		// Most ranges follow one of the same partition.
		if p == AllPartitions || (i > 0 && ranges[i-1].Partition == p) {
			continue
		}
		if !slices.ContainsFunc(ranges[:i], func(l Range) bool { return l.Partition == p }) {
			n++
		}
	}
	return n
}

// Extend adds a range to a list of ranges, as Queue.Add does, and returns the list.
func Extend(ranges []Range, r Range) []Range {
	q := Queue{ranges: ranges}
	q.Add(r)
	return q.ranges
}
