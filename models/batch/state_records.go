package batch

import (
	"iter"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A recordID is an index into cluster.records. It identifies a range of records, and its first record.
type recordID int32

// A recordRange is a number of consecutive records of one producer instance, to which the same has
// happened so far. Its times are those at which the application intended to send the records.
//
// A range is split when something happens to only a part of it. The first part keeps the ID, so an ID
// and a count continue to denote the same records.
type recordRange struct {
	evenTimes
	number      int64    // number of records that the run had generated before the first one
	nextInBatch recordID // next range in the same batch, or -1
	// bit mask of the consumer groups that processed the records; see groupInfo.processedByBitIndex
	processedByGroupMask uint32
}

// generateRecords creates a range of records that producer instance i has generated at the given times.
// The caller must add it to a batch or drop it. The count must be 1 if the producer needsSingleRecords.
func (c *cluster) generateRecords(i producerID, times evenTimes) recordID {
	id := c.allocateRecords(i, times, c.generatedRecordCount)
	c.generatedRecordCount += int64(times.count)
	c.metrics.producers[c.topology.producers[i].specIndex].generated += int64(times.count)
	return id
}

// allocateRecords is like generateRecords, but does not count the records.
func (c *cluster) allocateRecords(i producerID, times evenTimes, number int64) recordID {
	free := &c.freeRecords
	if c.topology.topics[c.producers[i].topicIndex].tracksRecords {
		free = &freeSlots[recordID]{} // The tables of tracked records rely on ascending IDs.
	}
	id := allocateSlot(&c.records, free, c.preparedScenario.expectedRecordCount)
	r := &c.records[id]
	r.evenTimes = times
	r.number = number
	r.nextInBatch = -1
	r.processedByGroupMask = 0
	c.logRecordsGenerated(id, i)
	return id
}

// splitRange shortens a range to its first n records, unless it has no more than that, and returns the
// range that follows it in its batch. It invalidates pointers into c.records.
func (c *cluster) splitRange(id recordID, n int32) recordID {
	if n < c.records[id].count {
		c.splitOffTail(id, n)
	}
	return c.records[id].nextInBatch
}

func (c *cluster) splitOffTail(id recordID, n int32) {
	tailID := allocateSlot(&c.records, &c.freeRecords, c.preparedScenario.expectedRecordCount)
	head := &c.records[id]
	tail := &c.records[tailID]
	*tail = *head
	c.logRangeSplit(id, tailID, n)
	head.evenTimes = head.head(n)
	head.nextInBatch = tailID
	tail.evenTimes = tail.tail(n)
	tail.number += int64(n)
}

// findRecord returns the range that holds the record n records after the start of a given range in its
// batch, and the index of the record in it. The range is -1 if the batch ends before that.
func (c *cluster) findRecord(id recordID, n int32) (recordID, int32) {
	for id >= 0 && n >= c.records[id].count {
		n -= c.records[id].count
		id = c.records[id].nextInBatch
	}
	return id, n
}

// isolateRecord is like findRecord, but gives the record a range of its own.
func (c *cluster) isolateRecord(id recordID, n int32) recordID {
	id, n = c.findRecord(id, n)
	if id < 0 {
		return id
	}
	if n > 0 {
		id = c.splitRange(id, n)
	}
	c.splitRange(id, 1)
	return id
}

// storeAt stores the value of a record in a table that is indexed by recordID and has no entry for it yet.
// Records that are not tracked get the zero value.
func storeAt[T any](table []T, id recordID, value T) []T {
	return append(append(table, make([]T, int(id)-len(table))...), value)
}

// evenTimes is an ascending sequence of evenly spaced times.
type evenTimes struct {
	first, last sim.Time
	count       int32
}

// singleTime returns the sequence that consists of one time.
func singleTime(at sim.Time) evenTimes { return evenTimes{at, at, 1} }

// at returns the time with index k.
func (t evenTimes) at(k int32) sim.Time {
	if k == t.count-1 {
		return t.last
	}
	return t.first + sim.Time(float64(t.last-t.first)*float64(k)/float64(t.count-1))
}

// head returns the first n times, and tail the others. Neither may be empty.
func (t evenTimes) head(n int32) evenTimes { return evenTimes{t.first, t.at(n - 1), n} }
func (t evenTimes) tail(n int32) evenTimes { return evenTimes{t.at(n), t.last, t.count - n} }

// countBefore returns the number of times that are earlier than limit.
func (t evenTimes) countBefore(limit sim.Time) int32 {
	if limit <= t.first {
		return 0
	}
	return t.search(limit)
}

func (t evenTimes) search(limit sim.Time) int32 {
	if limit > t.last {
		return t.count
	}
	return int32(sort.Search(int(t.count), func(k int) bool { return t.at(int32(k)) >= limit }))
}

// countByBin iterates over the bins that contain any of the times, and their counts. binOf must not decrease.
func (t evenTimes) countByBin(binOf func(sim.Time) int) iter.Seq2[int, int32] {
	return func(yield func(int, int32) bool) {
		for from, to := int32(0), t.count; from < t.count; from, to = to, t.count {
			bin := binOf(t.at(from))
			if from < to-1 && binOf(t.last) != bin {
				to = int32(sort.Search(int(t.count), func(k int) bool { return binOf(t.at(int32(k))) > bin }))
			}
			if !yield(bin, to-from) {
				return
			}
		}
	}
}

// The number of strata in a rangeSample grows with the spread of the latencies. A range with a wide spread
// covers a long time, so the work per simulated second stays small.
const (
	minStrataPerRange = 2
	maxStrataPerRange = 64
	spreadPerStratum  = 20 * time.Millisecond
)

// A rangeSample selects the records that represent a range in a distribution of latencies. It has the first
// and the last record, so the extremes are exact. The others are divided into equal strata, and one record of each
// has the weight of its stratum (systematic sampling). Its place differs from range to range, so no quantile is
// biased. A short range is represented by all of its records.
type rangeSample struct {
	from, count int32  // the records of the range that are sampled
	size        int32  // number of selected records
	place       uint32 // place of the selected record in its stratum, as a fraction of 2³²
}

// sampleOf returns the sample of the records from index from onward, given the latencies of a range's two ends.
func sampleOf(from, count int32, firstLatency, lastLatency time.Duration) rangeSample {
	const goldenRatioHash = 0x9e3779b9 // 2³² divided by the golden ratio (Knuth, The Art of Computer Programming, 6.4)
	strata := min(minStrataPerRange+(firstLatency-lastLatency).Abs()/spreadPerStratum, maxStrataPerRange)
	return rangeSample{from, count - from, min(count-from, int32(strata)+2), uint32(firstLatency) * goldenRatioHash}
}

// point returns the index in its range of the sample's record j, and its weight.
func (s rangeSample) point(j int32) (index, weight int32) {
	switch {
	case j == 0 || s.size == s.count:
		return s.from + j, 1
	case j == s.size-1:
		return s.from + s.count - 1, 1
	}
	inner := uint64(s.count - 2)
	strata := uint64(s.size - 2)
	start, end := inner*uint64(j-1)/strata, inner*uint64(j)/strata
	return s.from + 1 + int32(start+(end-start)*uint64(s.place)>>32), int32(end - start)
}
