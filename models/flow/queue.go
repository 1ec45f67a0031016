package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A recordRange is a part of a backlog whose records were created at a constant rate between two
// times.
type recordRange struct {
	count       float64
	from, to    sim.Time
	partition   int32 // allPartitions if spread over all of the member's partitions
	redelivered bool  // the records have been processed before
}

const allPartitions int32 = -1

// A recordQueue is a FIFO queue of the records that wait for a member.
type recordQueue struct {
	ranges []recordRange
	head   int
	total  float64
}

// epsilon is the record count below which a backlog counts as empty. Sums of fractions leave
// rounding errors of this size.
const epsilon = 1e-6

func (q *recordQueue) add(l recordRange) {
	if l.count <= 0 {
		return
	}
	q.total += l.count
	if n := len(q.ranges); n > q.head {
		// Merge the arrivals of consecutive steps into one range.
		if last := &q.ranges[n-1]; last.partition == l.partition && last.redelivered == l.redelivered && last.to == l.from && haveSimilarRate(last, &l) {
			last.count += l.count
			last.to = l.to
			return
		}
	}
	q.ranges = append(q.ranges, l)
}

// haveSimilarRate reports whether the rates of two ranges are close enough to merge them.
func haveSimilarRate(a, b *recordRange) bool {
	x, y := a.count*float64(b.to.Sub(b.from)), b.count*float64(a.to.Sub(a.from))
	return x <= 1.02*y && y <= 1.02*x
}

// take removes up to count records from the front of the queue and appends them to out.
func (q *recordQueue) take(count float64, out []recordRange) []recordRange {
	for count > epsilon && q.head < len(q.ranges) {
		l := &q.ranges[q.head]
		if l.count <= count {
			count -= l.count
			q.total -= l.count
			out = append(out, *l)
			q.head++
			continue
		}
		first, rest := l.split(count)
		out = append(out, first)
		*l = rest
		q.total -= count
		count = 0
	}
	q.compact()
	return out
}

// keepFirstPartition keeps only the ranges of the partition at the front of the queue, and returns
// the other ranges.
func (q *recordQueue) keepFirstPartition() (others []recordRange) {
	first := q.ranges[q.head].partition
	kept := q.ranges[:0]
	q.total = 0
	for _, l := range q.ranges[q.head:] {
		if l.partition != first {
			others = append(others, l)
			continue
		}
		kept = append(kept, l)
		q.total += l.count
	}
	q.ranges, q.head = kept, 0
	return others
}

// fetch moves up to limit records per partition to the client's buffer. n is the number of the
// member's partitions, which an allPartitions range covers. isRequested reports whether the fetch
// includes a partition.
func (q *recordQueue) fetch(limit float64, n float64, buffer *recordQueue, isRequested func(partition int32) bool) {
	ranges := q.ranges[q.head:]
	others := max(0, n-countPartitionBacklogs(ranges)) // new records of a partition wait behind its backlog
	kept := q.ranges[:0]
	q.total, q.head = 0, 0
	var few [8]fetchAllowance
	allowances := few[:0]
	for _, l := range ranges {
		k := slices.IndexFunc(allowances, func(r fetchAllowance) bool { return r.partition == l.partition })
		if k < 0 {
			k = len(allowances)
			allowances = append(allowances, fetchAllowance{partition: l.partition})
			switch {
			case l.partition == allPartitions:
				allowances[k].remaining = limit * others
			case isRequested(l.partition):
				allowances[k].remaining = limit
			}
		}
		if part := min(l.count, allowances[k].remaining); part > 0 {
			first, rest := l.split(part)
			buffer.append(first)
			allowances[k].remaining -= part
			l = rest
		}
		if l.count > epsilon {
			kept = append(kept, l)
			q.total += l.count
		}
	}
	q.ranges = kept
}

// A fetchAllowance is the number of records of a partition that still fit into a fetch response.
type fetchAllowance struct {
	partition int32
	remaining float64
}

// countPartitionBacklogs returns the number of distinct partitions that have a range of their own.
func countPartitionBacklogs(ranges []recordRange) float64 {
	n := 0.0
	for i := range ranges {
		if p := ranges[i].partition; p != allPartitions && !slices.ContainsFunc(ranges[:i], func(l recordRange) bool { return l.partition == p }) {
			n++
		}
	}
	return n
}

// split divides a range into its first count records and the rest.
func (l recordRange) split(count float64) (first, rest recordRange) {
	at := l.from.Add(time.Duration(float64(l.to.Sub(l.from)) * min(1, count/l.count)))
	first, rest = l, l
	first.count, first.to = count, at
	rest.count, rest.from = l.count-count, at
	return first, rest
}

// isUniform reports whether every range covers all partitions of the member rather than a single
// partition.
func isUniform(ranges []recordRange) bool {
	return !slices.ContainsFunc(ranges, func(l recordRange) bool { return l.partition != allPartitions })
}

// setRanges replaces the contents of the queue.
func (q *recordQueue) setRanges(ranges []recordRange) {
	q.ranges, q.head, q.total = ranges, 0, 0
	for k := range ranges {
		q.total += ranges[k].count
	}
}

// copyFrom replaces the contents of the queue with a copy of other.
func (q *recordQueue) copyFrom(other *recordQueue) {
	q.ranges, q.head, q.total = append(q.ranges[:0], other.ranges[other.head:]...), 0, other.total
}

// append adds a range to the back of the queue without merging it.
func (q *recordQueue) append(l recordRange) {
	q.ranges = append(q.ranges, l)
	q.total += l.count
}

// compact releases the ranges that have been taken from the queue.
func (q *recordQueue) compact() {
	if q.head == len(q.ranges) {
		q.ranges, q.head, q.total = q.ranges[:0], 0, 0
		return
	}
	if q.head > 32 && q.head > len(q.ranges)/2 {
		q.ranges = q.ranges[:copy(q.ranges, q.ranges[q.head:])]
		q.head = 0
	}
}

// removePartition removes the records of a partition from the queue and appends them to out. share
// is the partition's fraction of each allPartitions range.
func (q *recordQueue) removePartition(partition int32, share float64, out []recordRange) []recordRange {
	kept := q.ranges[:0]
	q.total = 0
	for _, l := range q.ranges[q.head:] {
		taken := l
		switch l.partition {
		case partition:
			l.count = 0
		case allPartitions:
			taken.count *= share
			l.count -= taken.count
		default:
			taken.count = 0
		}
		if taken.count > 0 {
			taken.partition = partition
			out = append(out, taken)
		}
		if l.count > 0 {
			kept = append(kept, l)
			q.total += l.count
		}
	}
	q.ranges, q.head = kept, 0
	return out
}

// oldestTimestamp returns the creation time of the oldest record in the queue, or now if the queue
// is empty.
func (q *recordQueue) oldestTimestamp(now sim.Time) sim.Time {
	return oldestTimestamp(q.ranges[q.head:], now)
}

// oldestTimestamp returns the creation time of the oldest record in the ranges, or now if they are
// empty.
func oldestTimestamp(ranges []recordRange, now sim.Time) sim.Time {
	for i := range ranges {
		if ranges[i].count > epsilon {
			now = min(now, ranges[i].from)
		}
	}
	return now
}

// addUniform adds values that are uniformly distributed between from and to to a sketch, with a
// total weight of records.
func addUniform(s *stats.Sketch, from, to time.Duration, records float64) {
	points := 8.0
	if near := from / 64; to-from < near && from-to < near { // the sketch can hardly distinguish such close values
		points = 1
	}
	for i := 0.0; i < points; i++ {
		at := from + time.Duration((i+0.5)/points*float64(to-from))
		// Round the running total so that the weights add up to records.
		n := uint64(records*(i+1)/points+0.5) - uint64(records*i/points+0.5)
		if n > 0 {
			s.Add(int64(max(at, 0)), n)
		}
	}
}
