package batch

import (
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// Unpacking moves the rest of the log. A reader therefore unpacks a number of batches that grows with the log, which
// keeps the cost per batch constant.
const (
	minBatchesPerUnpack  = 64
	entriesMovedPerBatch = 16
)

// isMerged reports whether a batch must be unpacked before it is read, because it represents several batches or shares
// its window with others.
func (b *batchState) isMerged() bool { return b.mergedCount > 1 || b.window.size > 1 }

// mayBeMerged reports whether a merged batch may contain the given offset or a later one.
func (c *cluster) mayBeMerged(p kafka.PartitionID, offset kafka.Offset) bool {
	return c.merging.mergedEnds != nil && offset < c.merging.mergedEnds[p]
}

// unpackForRead unpacks the batches of a log from an offset onward, up to and including the first one that exceeds
// maxBytes. It changes the positions in the partition's logs, and invalidates pointers to batches and ranges.
func (c *cluster) unpackForRead(rep *replica, from kafka.Offset, maxBytes int64) {
	if c.mayBeMerged(rep.partition, from) {
		c.unpackFrom(rep, from, max(0, maxBytes))
	}
}

func (c *cluster) unpackFrom(rep *replica, from kafka.Offset, room int64) {
	log := &rep.log
	for at := int64(0); room >= 0 && from >= log.startOffset && from < log.endOffset &&
		c.mayBeMerged(rep.partition, from); at++ {
		at = log.positionOf(from, at)
		if b := &c.batches[log.entryAt(at).batch]; b.isMerged() {
			c.unpack(rep, from, max(minBatchesPerUnpack, (log.endPosition()-at)/entriesMovedPerBatch))
		} else {
			from = log.offsetAfter(at)
			room -= int64(b.bytes)
		}
	}
}

// bisectIfMerged divides the window of an entry in the middle and returns true, if the entry is merged. Repeated calls
// find the batch at which something ends without unpacking all others.
func (c *cluster) bisectIfMerged(rep *replica, e *logEntry) bool {
	if !c.batches[e.batch].isMerged() {
		return false
	}
	from, to := c.windowAt(&rep.log, e.baseOffset)
	c.unpack(rep, (rep.log.entries[from].baseOffset+rep.log.offsetAfter(int64(to-1)))/2, 1)
	return true
}

// windowAt returns the positions [from, to) of the window that contains an offset.
func (c *cluster) windowAt(log *replicaLog, offset kafka.Offset) (from, to int) {
	from = c.windowStart(log, int(log.positionOf(offset, 0)))
	return from, from + int(c.batches[log.entries[from].batch].window.size)
}

// unpack divides the window at an offset, in all logs that hold it. The part from that offset
// onward becomes up to count batches, each of its author's mean size, in the order of their append
// times. The parts before and after them stay merged.
func (c *cluster) unpack(rep *replica, offset kafka.Offset, count int64) {
	from, to := c.windowAt(&rep.log, offset)
	first := rep.log.entries[from]
	authors := make([]unpacker, 0, to-from)
	bytes := int64(0)
	for _, e := range rep.log.entries[from:to] {
		b := &c.batches[e.batch]
		authors = append(authors, unpacker{id: e.batch, whole: *b, rest: b.firstRecord})
		bytes += int64(b.bytes)
	}
	parts := c.takeWindow(nil, authors, timeOfRecord(authors, int64(offset-first.baseOffset)))
	end := first.baseOffset
	for _, id := range parts {
		end += kafka.Offset(c.batches[id].recordCount)
	}
	for u := nextToAppend(authors); u != nil && count > 0; u = nextToAppend(authors) {
		id := c.takeBatches(u, u.taken+1)
		parts = append(parts, id)
		end += kafka.Offset(c.batches[id].recordCount)
		if end > offset {
			count--
		}
	}
	parts = c.takeWindow(parts, authors, sim.Never)
	replicas := c.replicasOf(rep.partition)
	for i := range replicas {
		if log := &replicas[i].log; offset >= log.startOffset && offset < log.endOffset {
			if at := log.positionOf(max(first.baseOffset, log.startOffset), 0); log.entryAt(at).batch == first.batch {
				c.replaceEntries(log, int(at), int(at)+len(authors), parts, bytes)
			}
		}
	}
}

// An unpacker divides one merged batch into parts, from its start to its end.
type unpacker struct {
	id    batchID
	whole batchState
	taken int32    // number of its batches that are in parts already
	rest  recordID // the records of the others, or -1
}

// shareOf returns how much of the merged batch's records or bytes belongs to its first n batches.
func (u *unpacker) shareOf(total, n int32) int32 {
	return int32(int64(total) * int64(n) / int64(u.whole.mergedCount))
}

// appendTimes returns the interpolated append time of each record.
func (u *unpacker) appendTimes() evenTimes {
	return evenTimes{u.whole.firstAppendAt, u.whole.lastAppendAt, u.whole.recordCount}
}

// appendTimeOf returns the append time of the batch with index k.
func (u *unpacker) appendTimeOf(k int32) sim.Time {
	return u.appendTimes().at(u.shareOf(u.whole.recordCount, k+1) - 1)
}

// batchesBefore returns the number of batches that were appended before a time.
func (u *unpacker) batchesBefore(at sim.Time) int32 {
	return int32(sort.Search(int(u.whole.mergedCount), func(k int) bool { return u.appendTimeOf(int32(k)) >= at }))
}

// timeOfRecord returns the append time of the batch that holds the record with the given index in a window.
func timeOfRecord(authors []unpacker, index int64) sim.Time {
	low, high := sim.Never, sim.Time(0)
	for i := range authors {
		low = min(low, authors[i].whole.firstAppendAt)
		high = max(high, authors[i].whole.lastAppendAt)
	}
	return low + sim.Time(sort.Search(int(high-low), func(delay int) bool {
		records := int64(0)
		for i := range authors {
			u := &authors[i]
			records += int64(u.shareOf(u.whole.recordCount, u.batchesBefore(low+sim.Time(delay)+1)))
		}
		return records > index
	}))
}

// nextToAppend returns the unpacker whose next batch is the oldest, or nil if all batches are taken.
func nextToAppend(authors []unpacker) (next *unpacker) {
	earliest := sim.Never
	for i := range authors {
		if u := &authors[i]; u.taken < u.whole.mergedCount {
			if at := u.appendTimeOf(u.taken); at < earliest {
				next = u
				earliest = at
			}
		}
	}
	return next
}

// takeWindow appends to parts a window of the remaining batches that were appended before a time.
func (c *cluster) takeWindow(parts []batchID, authors []unpacker, before sim.Time) []batchID {
	first := len(parts)
	for i := range authors {
		if to := authors[i].batchesBefore(before); to > authors[i].taken {
			parts = append(parts, c.takeBatches(&authors[i], to))
		}
	}
	c.formWindow(parts[first:])
	return parts
}

// takeBatches returns a part that holds the remaining batches with an index below to.
func (c *cluster) takeBatches(u *unpacker, to int32) batchID {
	whole := &u.whole
	from := u.taken
	// The last part keeps the ID, because it holds the offset commits and ends a log as the whole did.
	id := u.id
	commit := whole.offsetCommitIndex
	u.taken = to
	if to < whole.mergedCount {
		id = c.allocateBatch()
		commit = -1
	}
	b := &c.batches[id]
	firstIndex := u.shareOf(whole.recordCount, from)
	*b = *whole
	b.mergedCount = to - from
	b.offsetCommitIndex = commit
	b.window = windowPlace{}
	b.recordCount = u.shareOf(whole.recordCount, to) - firstIndex
	b.bytes = u.shareOf(whole.bytes, to) - u.shareOf(whole.bytes, from)
	b.firstAppendAt, b.lastAppendAt = u.appendTimes().at(firstIndex), u.appendTimeOf(to-1)
	if u.rest >= 0 {
		b.firstRecord, u.rest = u.rest, c.splitRange(u.rest, b.recordCount)
		r := &c.records[b.firstRecord]
		start := &c.records[whole.firstRecord]
		r.nextInBatch = -1
		r.number = start.number
		b.maxTimestamp = r.last
		b.firstAppendAt = max(b.firstAppendAt, r.first)
		b.lastAppendAt = max(b.lastAppendAt, r.last)
		b.times.moveProducerTimes(r.first - start.first)
	}
	if b.mergedCount == 1 {
		b.firstAppendAt = b.lastAppendAt
	}
	b.newestLeaderAppendAt = b.firstAppendAt
	return id
}

// moveProducerTimes makes the milestones of a batch before its commit later.
func (t *batchTimes) moveProducerTimes(delay sim.Time) {
	t.createdAt += delay
	if t.committed != 0 {
		t.committed -= float32(delay)
	}
}

// replaceEntries replaces the entries [at, to) of a window by those of its parts. They are spread over the disk between
// the previous entry and the end of the window.
func (c *cluster) replaceEntries(log *replicaLog, at, to int, parts []batchID, bytes int64) {
	e := log.entries[at]
	end := log.entries[to-1].diskBytePosition
	diskBytesPerByte := 1.0
	if at > 0 {
		diskBytesPerByte = float64(end-log.entries[at-1].diskBytePosition) / float64(bytes)
	}
	log.entries = slices.Insert(log.entries, at, make([]logEntry, len(parts)-(to-at))...)
	for i, id := range parts {
		bytes -= int64(c.batches[id].bytes)
		e.batch = id
		e.diskBytePosition = end - int64(diskBytesPerByte*float64(bytes))
		log.entries[at+i] = e
		c.logEntryWritten(&log.entries[at+i])
		e.baseOffset += kafka.Offset(c.batches[id].recordCount)
	}
}

// An unpackingLog is a replica's log as a share partition sees it.
type unpackingLog struct {
	cluster *cluster
	replica *replica
}

// BatchEnd implements share.Log.
func (u *unpackingLog) BatchEnd(offset kafka.Offset) kafka.Offset {
	u.cluster.unpackForRead(u.replica, offset, 0)
	return u.replica.log.offsetAfter(u.replica.log.positionOf(offset, 0))
}
