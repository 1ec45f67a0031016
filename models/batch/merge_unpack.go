package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// batchesPerUnpack is the number of batches that are unpacked at once for a reader. Each unpacking moves the rest of
// the log, so doing it for single batches would be slow.
const batchesPerUnpack = 64

// isMerged reports whether a batch represents several batches, and must be unpacked before it is read.
func (b *batchState) isMerged() bool { return b.mergedCount > 1 }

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
	for at := int64(0); room >= 0 && from >= log.startOffset && from < log.endOffset && c.mayBeMerged(rep.partition, from); at++ {
		at = log.positionOf(from, at)
		if b := &c.batches[log.entryAt(at).batch]; b.isMerged() {
			c.unpack(rep, from, batchesPerUnpack)
		} else {
			from, room = log.offsetAfter(at), room-int64(b.bytes)
		}
	}
}

// bisectIfMerged divides an entry in the middle and returns true, if it is merged. Repeated calls find the batch at
// which something ends without unpacking all others.
func (c *cluster) bisectIfMerged(rep *replica, e *logEntry) bool {
	b := &c.batches[e.batch]
	if !b.isMerged() {
		return false
	}
	c.unpack(rep, e.baseOffset+kafka.Offset(b.recordCount/2), 1)
	return true
}

// unpack divides the merged batch at an offset, in all logs that hold it. The part from that offset onward becomes up
// to count batches of the mean size. The parts before and after them stay merged.
func (c *cluster) unpack(rep *replica, offset kafka.Offset, count int64) {
	e := *rep.log.entryAt(rep.log.positionOf(offset, 0))
	whole := c.batches[e.batch]
	total, records := int64(whole.mergedCount), int64(whole.recordCount)
	first := (int64(offset-e.baseOffset+1)*total - 1) / records // the batch that contains the offset
	var parts []batchID
	rest := whole.firstRecord
	for from, to := int64(0), max(first, 1); from < total; from, to = to, to+1 {
		if from == first+count {
			to = total
		}
		id := e.batch // The last part keeps the ID, because it holds the offset commits and ends a log as the whole did.
		if to < total {
			id = c.allocateBatch()
		}
		rest, parts = c.setPart(id, &whole, rest, from, to), append(parts, id)
	}
	replicas := c.replicasOf(rep.partition)
	for i := range replicas {
		if log := &replicas[i].log; offset >= log.startOffset && offset < log.endOffset {
			if at := log.positionOf(offset, 0); log.entryAt(at).batch == e.batch {
				c.replaceEntry(log, int(at), parts, int64(whole.bytes))
			}
		}
	}
}

// setPart stores the batches [from, to) of a merged batch under the given ID. It takes their records from the start of
// a range, and returns the rest of that range.
func (c *cluster) setPart(id batchID, whole *batchState, rest recordID, from, to int64) recordID {
	upTo := func(total int32, batches int64) int32 {
		return int32(int64(total) * batches / int64(whole.mergedCount))
	}
	b, appended := &c.batches[id], evenTimes{whole.firstAppendAt, whole.lastAppendAt, whole.recordCount}
	firstIndex, endIndex := upTo(whole.recordCount, from), upTo(whole.recordCount, to)
	*b = *whole
	b.mergedCount, b.recordCount, b.bytes = int32(to-from), endIndex-firstIndex, upTo(whole.bytes, to)-upTo(whole.bytes, from)
	b.firstAppendAt, b.lastAppendAt = appended.at(firstIndex), appended.at(endIndex-1)
	if endIndex < whole.recordCount {
		b.offsetCommitIndex = -1
	}
	if rest >= 0 {
		b.firstRecord, rest = rest, c.splitRange(rest, b.recordCount)
		r, start := &c.records[b.firstRecord], &c.records[whole.firstRecord]
		r.nextInBatch, r.number, b.maxTimestamp = -1, start.number, r.last
		b.firstAppendAt, b.lastAppendAt = max(b.firstAppendAt, r.first), max(b.lastAppendAt, r.last)
		b.times.moveProducerTimes(r.first - start.first)
	}
	if !b.isMerged() {
		b.firstAppendAt = b.lastAppendAt
	}
	b.newestLeaderAppendAt = b.firstAppendAt
	return rest
}

// moveProducerTimes makes the milestones of a batch before its commit later.
func (t *batchTimes) moveProducerTimes(delay sim.Time) {
	if t.createdAt += delay; t.committed != 0 {
		t.committed -= float32(delay)
	}
}

// replaceEntry replaces the entry of a merged batch by those of its parts. They are spread over the disk between the
// previous entry and the end of the merged one.
func (c *cluster) replaceEntry(log *replicaLog, at int, parts []batchID, bytes int64) {
	e := log.entries[at]
	end, diskBytesPerByte := e.diskBytePosition, 1.0
	if at > 0 {
		diskBytesPerByte = float64(end-log.entries[at-1].diskBytePosition) / float64(bytes)
	}
	log.entries = slices.Insert(log.entries, at, make([]logEntry, len(parts)-1)...)
	for i, id := range parts {
		bytes -= int64(c.batches[id].bytes)
		e.batch, e.diskBytePosition = id, end-int64(diskBytesPerByte*float64(bytes))
		log.entries[at+i] = e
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
