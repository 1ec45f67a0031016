package backlog

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A Queue is a FIFO queue of the records that wait for a member.
type Queue struct {
	ranges      []Range
	headIndex   int
	recordCount float64
}

// Count returns the number of records in the queue.
func (q *Queue) Count() float64 { return q.recordCount }

// Ranges returns the waiting records, from the front of the queue to its back. The slice is valid until the
// queue changes. Changes to its elements do not affect Count until they are passed to SetRanges.
func (q *Queue) Ranges() []Range { return q.ranges[q.headIndex:] }

// Add adds a range to the back of the queue. It ignores an empty range, and merges a range that continues
// the last one at a similar rate.
func (q *Queue) Add(l Range) {
	if l.Count <= 0 {
		return
	}
	q.recordCount += l.Count
	if n := len(q.ranges); n > q.headIndex {
		// Merge the arrivals of consecutive steps into one range.
		if last := &q.ranges[n-1]; last.Partition == l.Partition && last.Redelivered == l.Redelivered &&
			last.To == l.From && haveSimilarRate(last, &l) {
			last.Count += l.Count
			last.To = l.To
			return
		}
	}
	*q.push() = l
}

// push appends an entry, which the caller must overwrite and count.
func (q *Queue) push() *Range {
	const firstCapacity = 8 // Most queues that get one range soon get several.
	n := len(q.ranges)
	if n == cap(q.ranges) {
		q.ranges = append(make([]Range, 0, max(firstCapacity, 2*n)), q.ranges...)
	}
	q.ranges = q.ranges[:n+1]
	return &q.ranges[n]
}

// Take removes up to count records from the front of the queue and appends them to out.
func (q *Queue) Take(count float64, out []Range) []Range {
	for count > Epsilon && q.headIndex < len(q.ranges) {
		l := &q.ranges[q.headIndex]
		out = append(out, *l)
		if l.Count <= count {
			count -= l.Count
			q.recordCount -= l.Count
			q.headIndex++
			continue
		}
		l.splitOff(&out[len(out)-1], count)
		q.recordCount -= count
		count = 0
	}
	q.compact()
	return out
}

// KeepFirstPartition keeps only the ranges of the partition at the front of the queue, and appends
// the other ranges to others.
func (q *Queue) KeepFirstPartition(others []Range) []Range {
	first := q.ranges[q.headIndex].Partition
	kept := q.ranges[:0]
	q.recordCount = 0
	for _, l := range q.ranges[q.headIndex:] {
		if l.Partition != first {
			others = append(others, l)
			continue
		}
		kept = append(kept, l)
		q.recordCount += l.Count
	}
	q.ranges = kept
	q.headIndex = 0
	return others
}

// FetchInto moves up to limit records per partition from the queue to the client's buffer. n is the
// number of partitions that the member owns. isRequested reports whether the fetch includes a
// partition. read splits off the records that a fetch returns; it is nil unless a topic is compacted.
func (q *Queue) FetchInto(
	limit float64,
	n float64,
	buffer *Queue,
	isRequested func(partition int32) bool,
	read func(l Range, count float64) (first, rest Range),
) {
	ranges := q.ranges[q.headIndex:]
	// Count the partitions with no backlog of their own. Only they can deliver new records.
	others := max(0, n-countPartitionBacklogs(ranges))
	kept := q.ranges[:0]
	q.recordCount = 0
	q.headIndex = 0
	var few [8]fetchAllowance
	allowances := few[:0]
	for i := range ranges {
		l := &ranges[i]
		k := slices.IndexFunc(allowances, func(r fetchAllowance) bool { return r.partition == l.Partition })
		if k < 0 {
			k = len(allowances)
			allowances = append(allowances, fetchAllowance{partition: l.Partition})
			switch {
			case l.Partition == AllPartitions:
				allowances[k].remainingRecords = limit * others
			case isRequested(l.Partition):
				allowances[k].remainingRecords = limit
			}
		}
		if part := min(l.Count, allowances[k].remainingRecords); part > 0 {
			first := buffer.push()
			*first = *l
			if read == nil {
				l.splitOff(first, part)
			} else {
				*first, *l = read(*l, part)
			}
			buffer.recordCount += first.Count
			allowances[k].remainingRecords -= first.Count
		}
		if l.Count > Epsilon {
			q.recordCount += l.Count
			kept = append(kept, *l)
		}
	}
	q.ranges = kept
}

// A fetchAllowance is the number of records of a partition that still fit into a fetch response.
type fetchAllowance struct {
	partition        int32
	remainingRecords float64
}

// SetRanges replaces the contents of the queue.
func (q *Queue) SetRanges(ranges []Range) {
	q.ranges = ranges
	q.headIndex = 0
	q.recordCount = 0
	for k := range ranges {
		q.recordCount += ranges[k].Count
	}
}

// Clear removes all records.
func (q *Queue) Clear() { q.SetRanges(q.ranges[:0]) }

// CopyFrom replaces the contents of the queue with a copy of other.
func (q *Queue) CopyFrom(other *Queue) {
	q.ranges = append(q.ranges[:0], other.ranges[other.headIndex:]...)
	q.headIndex = 0
	q.recordCount = other.recordCount
}

// Append adds a range to the back of the queue without merging it.
func (q *Queue) Append(l Range) {
	*q.push() = l
	q.recordCount += l.Count
}

// compact releases the ranges that have been taken from the queue.
func (q *Queue) compact() {
	if q.headIndex == len(q.ranges) {
		q.ranges = q.ranges[:0]
		q.headIndex = 0
		q.recordCount = 0
		return
	}
	if q.headIndex > 32 && q.headIndex > len(q.ranges)/2 {
		q.ranges = q.ranges[:copy(q.ranges, q.ranges[q.headIndex:])]
		q.headIndex = 0
	}
}

// RemovePartition removes the records of a partition from the queue and appends them to out. share
// is the partition's fraction of each AllPartitions range.
func (q *Queue) RemovePartition(partition int32, share float64, out []Range) []Range {
	kept := q.ranges[:0]
	q.recordCount = 0
	for _, l := range q.ranges[q.headIndex:] {
		taken := l
		switch l.Partition {
		case partition:
			l.Count = 0
		case AllPartitions:
			taken.Count *= share
			l.Count -= taken.Count
		default:
			taken.Count = 0
		}
		if taken.Count > 0 {
			taken.Partition = partition
			out = append(out, taken)
		}
		if l.Count > 0 {
			kept = append(kept, l)
			q.recordCount += l.Count
		}
	}
	q.ranges = kept
	q.headIndex = 0
	return out
}

// OldestTimestamp returns the creation time of the oldest record in the queue, or now if the queue
// is empty.
func (q *Queue) OldestTimestamp(now sim.Time) sim.Time {
	return OldestTimestamp(q.ranges[q.headIndex:], now)
}

// RemoveNewest removes up to the given number of records from the back of the queue. share returns
// the fraction of a range that may be removed, by the range's partition.
func (q *Queue) RemoveNewest(records float64, share func(partition int32) float64) {
	ranges := q.ranges[q.headIndex:]
	for k := range slices.Backward(ranges) {
		l := &ranges[k]
		removed := min(records, float64(share(l.Partition)*l.Count))
		l.Count -= removed
		records -= removed
	}
	q.SetRanges(slices.DeleteFunc(ranges, func(l Range) bool { return l.Count <= Epsilon }))
}
