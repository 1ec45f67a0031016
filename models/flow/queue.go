package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A recordRange is a contiguous part of a consumer's backlog. Its records were created at a
// constant rate between two times.
type recordRange struct {
	count       float64
	from, to    sim.Time
	partition   int32 // index of the partition, or allPartitions if the records are spread over all of the member's
	redelivered bool  // the records have been processed before
}

const allPartitions int32 = -1

// A recordQueue is a FIFO queue of the records that wait for a member.
type recordQueue struct {
	ranges      []recordRange
	headIndex   int
	recordCount float64
}

// recordCountEpsilon is the record count below which a backlog counts as empty. Sums of fractions leave
// rounding errors of this size.
const recordCountEpsilon = 1e-6

func (q *recordQueue) add(l recordRange) {
	if l.count <= 0 {
		return
	}
	q.recordCount += l.count
	if n := len(q.ranges); n > q.headIndex {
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
	for count > recordCountEpsilon && q.headIndex < len(q.ranges) {
		l := &q.ranges[q.headIndex]
		if l.count <= count {
			count -= l.count
			q.recordCount -= l.count
			out = append(out, *l)
			q.headIndex++
			continue
		}
		first, rest := l.split(count)
		out = append(out, first)
		*l = rest
		q.recordCount -= count
		count = 0
	}
	q.compact()
	return out
}

// keepFirstPartition keeps only the ranges of the partition at the front of the queue, and returns
// the other ranges.
func (q *recordQueue) keepFirstPartition() (others []recordRange) {
	first := q.ranges[q.headIndex].partition
	kept := q.ranges[:0]
	q.recordCount = 0
	for _, l := range q.ranges[q.headIndex:] {
		if l.partition != first {
			others = append(others, l)
			continue
		}
		kept = append(kept, l)
		q.recordCount += l.count
	}
	q.ranges, q.headIndex = kept, 0
	return others
}

// fetchInto moves up to limit records per partition from the queue to the client's buffer. n is the
// number of partitions that the member owns. isRequested reports whether the fetch includes a
// partition. read splits off the records that a fetch returns; it is nil unless a topic is compacted.
func (q *recordQueue) fetchInto(limit float64, n float64, buffer *recordQueue, isRequested func(partition int32) bool, read func(l recordRange, count float64) (first, rest recordRange)) {
	ranges := q.ranges[q.headIndex:]
	others := max(0, n-countPartitionBacklogs(ranges)) // Count the partitions with no backlog of their own. Only they can deliver new records.
	kept := q.ranges[:0]
	q.recordCount, q.headIndex = 0, 0
	var few [8]fetchAllowance
	allowances := few[:0]
	for _, l := range ranges {
		k := slices.IndexFunc(allowances, func(r fetchAllowance) bool { return r.partition == l.partition })
		if k < 0 {
			k = len(allowances)
			allowances = append(allowances, fetchAllowance{partition: l.partition})
			switch {
			case l.partition == allPartitions:
				allowances[k].remainingRecords = limit * others
			case isRequested(l.partition):
				allowances[k].remainingRecords = limit
			}
		}
		if part := min(l.count, allowances[k].remainingRecords); part > 0 {
			first, rest := l.split(part)
			if read != nil {
				first, rest = read(l, part)
			}
			buffer.append(first)
			allowances[k].remainingRecords -= first.count
			l = rest
		}
		if l.count > recordCountEpsilon {
			kept = append(kept, l)
			q.recordCount += l.count
		}
	}
	q.ranges = kept
}

// A fetchAllowance is the number of records of a partition that still fit into a fetch response.
type fetchAllowance struct {
	partition        int32
	remainingRecords float64
}

// countPartitionBacklogs returns the number of distinct partitions that have a separate backlog,
// that is, a range that is not marked allPartitions.
func countPartitionBacklogs(ranges []recordRange) float64 {
	n := 0.0
	for i := range ranges {
		p := ranges[i].partition
		if p == allPartitions || i > 0 && ranges[i-1].partition == p { // Most ranges follow one of the same partition.
			continue
		}
		if !slices.ContainsFunc(ranges[:i], func(l recordRange) bool { return l.partition == p }) {
			n++
		}
	}
	return n
}

// split divides a range into its first count records and the rest.
func (r recordRange) split(count float64) (first, rest recordRange) {
	at := r.from.Add(time.Duration(float64(r.to.Sub(r.from)) * min(1, count/r.count)))
	first, rest = r, r
	first.count, first.to = count, at
	rest.count, rest.from = r.count-count, at
	return first, rest
}

// coversAllPartitions reports whether every range covers all partitions of the member rather than a single
// partition.
func coversAllPartitions(ranges []recordRange) bool {
	for i := range ranges { // Avoid slices.ContainsFunc, which copies every range.
		if ranges[i].partition != allPartitions {
			return false
		}
	}
	return true
}

// setRanges replaces the contents of the queue.
func (q *recordQueue) setRanges(ranges []recordRange) {
	q.ranges, q.headIndex, q.recordCount = ranges, 0, 0
	for k := range ranges {
		q.recordCount += ranges[k].count
	}
}

func (q *recordQueue) clear() { q.setRanges(q.ranges[:0]) }

// keepLast drops records from the front of the queue until at most count are left.
func (q *recordQueue) keepLast(count float64) {
	var few [4]recordRange
	q.take(q.recordCount-count, few[:0])
}

// copyFrom replaces the contents of the queue with a copy of other.
func (q *recordQueue) copyFrom(other *recordQueue) {
	q.ranges, q.headIndex, q.recordCount = append(q.ranges[:0], other.ranges[other.headIndex:]...), 0, other.recordCount
}

// append adds a range to the back of the queue without merging it.
func (q *recordQueue) append(l recordRange) {
	q.ranges = append(q.ranges, l)
	q.recordCount += l.count
}

// compact releases the ranges that have been taken from the queue.
func (q *recordQueue) compact() {
	if q.headIndex == len(q.ranges) {
		q.ranges, q.headIndex, q.recordCount = q.ranges[:0], 0, 0
		return
	}
	if q.headIndex > 32 && q.headIndex > len(q.ranges)/2 {
		q.ranges = q.ranges[:copy(q.ranges, q.ranges[q.headIndex:])]
		q.headIndex = 0
	}
}

// removePartition removes the records of a partition from the queue and appends them to out. share
// is the partition's fraction of each allPartitions range.
func (q *recordQueue) removePartition(partition int32, share float64, out []recordRange) []recordRange {
	kept := q.ranges[:0]
	q.recordCount = 0
	for _, l := range q.ranges[q.headIndex:] {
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
			q.recordCount += l.count
		}
	}
	q.ranges, q.headIndex = kept, 0
	return out
}

// oldestTimestamp returns the creation time of the oldest record in the queue, or now if the queue
// is empty.
func (q *recordQueue) oldestTimestamp(now sim.Time) sim.Time {
	return oldestTimestamp(q.ranges[q.headIndex:], now)
}

// oldestTimestamp returns the creation time of the oldest record in the ranges, or now if they are
// empty.
func oldestTimestamp(ranges []recordRange, now sim.Time) sim.Time {
	for i := range ranges {
		if l := &ranges[i]; l.from < now && l.count > recordCountEpsilon {
			now = l.from
		}
	}
	return now
}

// addUniformDistribution adds values that are uniformly distributed between from and to to a sketch, with a
// total weight of records.
func addUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	points := 8.0
	if near := from / 64; from == to || to-from < near && from-to < near { // Use a single value if the interval is narrower than the sketch's resolution.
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
