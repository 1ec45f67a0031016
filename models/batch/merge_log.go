package batch

import (
	"cmp"
	"slices"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// maxWindowSize limits the bytes and the records of a window, so that those of a merged batch fit into an int32.
const maxWindowSize = 1 << 30

// A windowPlace locates a merged batch in its window. A window is a sequence of log entries, one for each author,
// that replaces the batches of one period. The offsets of its entries only give their sizes: the records of different
// authors alternate, and unpacking restores that order. A log therefore holds all entries of a window or none.
type windowPlace struct{ index, size uint16 }

// formWindow makes a window of batches that follow each other in a log.
func (c *cluster) formWindow(ids []batchID) {
	for i, id := range ids {
		c.batches[id].window = windowPlace{uint16(i), uint16(len(ids))}
	}
}

// windowStart returns the position of the first entry of the window at a position, or that position if it has none.
func (c *cluster) windowStart(log *replicaLog, at int) int {
	if at == len(log.entries) {
		return at
	}
	return at - int(c.batches[log.entries[at].batch].window.index)
}

// replicasOf returns the replicas of a partition.
func (c *cluster) replicasOf(p kafka.PartitionID) []replica {
	return c.replicas[c.topology.partitions[p].firstReplica:][:len(c.replicaAssignments[p])]
}

// countOnDisk returns the number of entries that are on disk if their broker has synced up to the given position.
func (l *replicaLog) countOnDisk(synced int64) int {
	return sort.Search(len(l.entries), func(i int) bool {
		return l.entries[i].diskBytePosition > synced && l.offsetAfter(int64(i)) > l.flushedOffset
	})
}

// durableEntryCount returns the number of a replica's entries that need not wait for its disk to be merged. They
// include those that it has replicated from merged batches, whose exact bounds are lost anyway.
func (c *cluster) durableEntryCount(rep *replica) int {
	log := &rep.log
	onDisk := log.countOnDisk(int64(c.net.machines.host.LastSyncedPosition(int(rep.broker))))
	n := int(log.positionOf(max(c.merging.mergedEnds[rep.partition], log.startOffset), 0))
	// New batches reuse the offsets of lost ones.
	for n > onDisk && c.batches[log.entries[n-1].batch].mergedCount == 0 {
		n--
	}
	return max(onDisk, n)
}

// mergeLog merges the old batches of a replica's log, in all logs that hold them.
func (c *cluster) mergeLog(now sim.Time, rep *replica) {
	old := rep.log.entries[:c.oldEntryCount(now, rep)]
	if len(old) == 0 || c.merging.uses[old[len(old)-1].batch].holders&(1<<rep.indexInAssignment-1) != 0 {
		return // An earlier replica of the partition has the same old entries.
	}
	canMerge := c.findMergeable(rep, old)
	hasMerged := false
	for from := 0; from < len(canMerge); {
		to := from + 1
		// An earlier window is merged as a whole or not at all.
		if canMerge[from] && c.windowStart(&rep.log, from) == from {
			to = max(to, c.windowStart(&rep.log, c.windowEnd(now, old, from)))
		}
		if to > from+1 {
			hasMerged = c.mergeWindow(rep, from, to) || hasMerged
		}
		from = to
	}
	replicas := c.replicasOf(rep.partition)
	for i := 0; hasMerged && i < len(replicas); i++ {
		log := &replicas[i].log
		log.entries = slices.DeleteFunc(log.entries, func(e logEntry) bool { return e.batch == noBatch })
	}
}

// A writerHistory describes the batches of one producer instance that findMergeable has passed.
type writerHistory struct {
	section         int // in which the latest batch is; 0 if there is none
	latest          int // position of that batch
	canMergeLatest  bool
	kafkaProducerID int64
	newest          int   // position of the batch with the newest records
	newestNumber    int64 // of its first record
}

// findMergeable reports for each of the old entries of a log whether it may be merged.
//
// A merged batch has no producer ID and no order of its own, so two kinds of batches stay. One is a batch that has
// overtaken, or was overtaken by, another of its producer. The other is each producer's last batch before any offset
// at which a log may be truncated, from which a new leader rebuilds the producer's state. These offsets divide the
// log into sections.
func (c *cluster) findMergeable(rep *replica, entries []logEntry) []bool {
	m := &c.merging
	m.canMerge = m.canMerge[:0]
	m.writers = append(m.writers[:0],
		make([]writerHistory, c.topology.topics[c.topology.partitions[rep.partition].topicIndex].producerCount)...)
	section := 0
	for i := range entries {
		e := &entries[i]
		b := &c.batches[entries[i].batch]
		if i == 0 || e.leaderEpoch != entries[i-1].leaderEpoch ||
			m.uses[e.batch].holders != m.uses[entries[i-1].batch].holders {
			section++
		}
		m.canMerge = append(m.canMerge, !m.uses[e.batch].isPinned && c.isSettled(b))
		if b.producer >= 0 && b.mergedCount == 0 {
			m.noteWriter(&m.writers[c.topology.producers[b.producer].indexInTopic], section, b,
				c.records[b.firstRecord].number)
		}
	}
	return m.canMerge
}

// oldEntryCount returns the number of leading entries of a replica that are old enough to be merged, and that the loss
// of a machine cannot remove from any log.
func (c *cluster) oldEntryCount(now sim.Time, rep *replica) int {
	entries := rep.log.entries
	replicas := c.replicasOf(rep.partition)
	n := sort.Search(len(entries), func(i int) bool {
		return now.Sub(c.batches[entries[i].batch].lastAppendAt) < c.preparedScenario.mergePolicy.minAge
	})
	for i := range replicas {
		// A log that ends earlier is left out, because a replica that is down would otherwise stop all merging.
		log := &replicas[i].log
		durable := c.durableEntryCount(&replicas[i])
		if n > 0 && durable < len(log.entries) && log.endOffset > entries[n-1].baseOffset {
			n = min(n, int(rep.log.positionOf(max(log.entries[durable].baseOffset, rep.log.startOffset), 0)))
		}
	}
	return n
}

// noteWriter keeps the batch that was last added to m.canMerge until a later one of its producer is found.
func (m *mergeState) noteWriter(h *writerHistory, section int, b *batchState, number int64) {
	i := len(m.canMerge) - 1
	canMerge := m.canMerge[i]
	m.canMerge[i] = false
	if h.section == section && h.kafkaProducerID == b.kafkaProducerID {
		m.canMerge[h.latest] = h.canMergeLatest
	}
	if number < h.newestNumber {
		m.canMerge[h.newest] = false
		canMerge = false
	} else {
		h.newest = i
		h.newestNumber = number
	}
	h.section = section
	h.latest = i
	h.canMergeLatest = canMerge
	h.kafkaProducerID = b.kafkaProducerID
}

// isSettled reports whether a batch in a log was written without any incident, and the same groups have processed all
// of its records.
func (c *cluster) isSettled(b *batchState) bool {
	if b.producer < 0 {
		return true
	}
	if b.outcome != batchAcked || b.appendCount != 1 || b.aborted || c.transactions.containsBatch(b) {
		return false
	}
	for r := c.records[b.firstRecord].nextInBatch; r >= 0; r = c.records[r].nextInBatch {
		if c.records[r].processedByGroupMask != c.records[b.firstRecord].processedByGroupMask {
			return false
		}
	}
	return true
}

// A mergeClass holds what the entries of a window have in common.
type mergeClass struct {
	leaderEpoch        kafka.LeaderEpoch
	holders, groupMask uint32
	deletedByRetention bool
}

// classOf returns the class of an entry, and the time at which its oldest record was created.
func (c *cluster) classOf(e *logEntry) (mergeClass, sim.Time) {
	b := &c.batches[e.batch]
	class := mergeClass{
		leaderEpoch: e.leaderEpoch, holders: c.merging.uses[e.batch].holders, deletedByRetention: b.deletedByRetention,
	}
	if b.producer < 0 {
		return class, b.firstAppendAt
	}
	class.groupMask = c.records[b.firstRecord].processedByGroupMask
	return class, c.records[b.firstRecord].first
}

// windowEnd returns the end of the longest sequence of entries from the given one that may be merged.
func (c *cluster) windowEnd(now sim.Time, entries []logEntry, from int) int {
	class, oldest := c.classOf(&entries[from])
	bytes := c.entryBytes(&entries[from])
	to := from + 1
	for ; to < len(entries) && c.merging.canMerge[to]; to++ {
		next, createdAt := c.classOf(&entries[to])
		oldest = min(oldest, createdAt)
		bytes += c.entryBytes(&entries[to])
		newest := c.batches[entries[to].batch].lastAppendAt
		records := int64(entries[to].baseOffset-entries[from].baseOffset) +
			int64(c.batches[entries[to].batch].recordCount)
		if next != class || max(bytes, records) > maxWindowSize ||
			newest-oldest > (now-newest)/sim.Time(c.preparedScenario.mergePolicy.windowsPerAge) {
			break
		}
	}
	return to
}

// authorOf returns the index of the scenario's producer that wrote a batch, or that of the group whose offsets it
// holds, or -1 for a part of a merged batch that holds no offsets.
func (c *cluster) authorOf(b *batchState) int {
	switch {
	case b.producer >= 0:
		return c.topology.producers[b.producer].specIndex
	case b.offsetCommitIndex >= 0:
		return int(c.consumers.offsetsTopicRecords[b.offsetCommitIndex].groupIndex)
	}
	return -1
}

// mergeWindow merges the entries [from, to) of a replica into one batch for each author, because records are counted
// by producer. It reports whether that has left any entries unused; their batch is noBatch.
func (c *cluster) mergeWindow(rep *replica, from, to int) bool {
	m := &c.merging
	first := rep.log.entries[from]
	m.survivors = m.survivors[:0]
	for _, e := range rep.log.entries[from:to] {
		author := c.authorOf(&c.batches[e.batch])
		i := slices.IndexFunc(m.survivors, func(id batchID) bool { return c.authorOf(&c.batches[id]) == author })
		if i >= 0 {
			c.absorb(m.survivors[i], e.batch)
		} else {
			m.survivors = append(m.survivors, e.batch)
		}
	}
	if len(m.survivors) == to-from {
		return false
	}
	m.mergedEnds[rep.partition] = max(m.mergedEnds[rep.partition], rep.log.offsetAfter(int64(to-1)))
	c.formWindow(m.survivors)
	for _, id := range m.survivors {
		c.makeAnonymous(id)
		if i := c.batches[id].offsetCommitIndex; i >= 0 {
			c.consumers.offsetsTopicRecords[i].keepLatestOffsets()
		}
	}
	replicas := c.replicasOf(rep.partition)
	for i := range replicas {
		log := &replicas[i].log
		if m.uses[first.batch].holders&(1<<i) != 0 {
			c.rewriteWindow(log.entries[log.positionOf(first.baseOffset, int64(from)):][:to-from])
		}
	}
	return true
}

// rewriteWindow replaces the entries of a window by those of its survivors. The unused entries keep the offsets sorted.
func (c *cluster) rewriteWindow(window []logEntry) {
	e := window[0]
	survivors := c.merging.survivors
	diskBytes := window[len(window)-1].diskBytePosition - e.diskBytePosition
	for i := range window {
		window[i], window[i].batch = window[max(0, i-1)], noBatch
		if i < len(survivors) {
			e.batch = survivors[i]
			e.diskBytePosition += diskBytes / int64(len(survivors))
			window[i] = e
			c.logEntryWritten(&window[i])
			e.baseOffset += kafka.Offset(c.batches[e.batch].recordCount)
		}
	}
}

// absorb adds a batch to an earlier one of the same class and author, and frees it.
func (c *cluster) absorb(into, id batchID) {
	c.makeAnonymous(into)
	c.makeAnonymous(id)
	all := &c.batches[into]
	b := &c.batches[id]
	all.recordCount += b.recordCount
	all.bytes += b.bytes
	all.mergedCount += b.mergedCount
	all.maxTimestamp = max(all.maxTimestamp, b.maxTimestamp)
	all.lastAppendAt = max(all.lastAppendAt, b.lastAppendAt)
	if b.firstRecord >= 0 {
		c.joinRanges(all.firstRecord, b.firstRecord)
	} else if b.offsetCommitIndex >= 0 {
		commits := c.consumers.offsetsTopicRecords
		commits[all.offsetCommitIndex].offsets = append(commits[all.offsetCommitIndex].offsets,
			commits[b.offsetCommitIndex].offsets...)
	}
	c.freeBatch(id)
}

// makeAnonymous turns a batch into a merged batch that represents only itself, unless it is one, and gives it a
// single range.
func (c *cluster) makeAnonymous(id batchID) {
	b := &c.batches[id]
	if b.mergedCount == 0 {
		c.countArrivals(c.merging.arrivals, b)
		c.logFinalBatchState(id)
		b.mergedCount = 1
		b.kafkaProducerID = -1
	}
	if b.firstRecord < 0 {
		return
	}
	rest := c.records[b.firstRecord].nextInBatch
	for r := rest; r >= 0; r = c.records[r].nextInBatch {
		c.joinRanges(b.firstRecord, r)
	}
	c.records[b.firstRecord].nextInBatch = -1
	c.freeRanges(rest)
}

// joinRanges adds the records of a range to another one.
func (c *cluster) joinRanges(into, id recordID) {
	c.logRangesJoined(into, id)
	all := &c.records[into]
	r := &c.records[id]
	all.evenTimes = evenTimes{min(all.first, r.first), max(all.last, r.last), all.count + r.count}
}

// keepLatestOffsets removes the offsets that a later one of the same partition replaces.
func (r *commitRecord) keepLatestOffsets() {
	slices.Reverse(r.offsets)
	slices.SortStableFunc(r.offsets, func(a, b partitionOffset) int {
		return cmp.Compare(a.groupPartitionIndex, b.groupPartitionIndex)
	})
	r.offsets = slices.Clone(slices.CompactFunc(r.offsets, func(a, b partitionOffset) bool {
		return a.groupPartitionIndex == b.groupPartitionIndex
	}))
}

// thinReleases drops each release that follows the one before it within 1/windowsPerAge of its age.
func (t *transactionTable) thinReleases(now sim.Time, windowsPerAge int64) {
	for p, releases := range t.releasesByPartition {
		kept := releases[:min(1, len(releases))]
		for _, r := range releases[len(kept):] {
			if r.at-kept[len(kept)-1].at > (now-r.at)/sim.Time(windowsPerAge) {
				kept = append(kept, r)
			}
		}
		t.releasesByPartition[p] = kept
	}
}
