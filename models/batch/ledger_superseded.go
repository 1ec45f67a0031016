package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
)

// countSupersededRecord marks a record that compaction has removed as delivered to a group, unless the
// group has processed it before.
func (c *cluster) countSupersededRecord(group int, partition groupPartitionID, batch batchID, id recordID) {
	g := &c.topology.groups[group]
	r := &c.records[id]
	b := &c.batches[batch]
	bit := uint32(1) << g.processedByBitIndex
	if r.processedByGroupMask&bit != 0 || b.aborted {
		return
	}
	r.processedByGroupMask |= bit
	c.metrics.consumptionBySubscription[g.partitions[partition].subscriptionIndex].superseded++
	mask := c.topology.topics[c.topology.partitions[b.partition].topicIndex].subscriberGroupMask
	if !c.compaction.hasRunEnded && r.processedByGroupMask&mask == mask && c.topology.producers[b.producer].member < 0 {
		c.metrics.timeSeries.countDeliveredRecords(singleTime(c.engine.Now()))
	}
	if c.topology.spec.Groups[group].Writer != nil { // Like a dead letter, the record needs no forwarded copy.
		c.noteUnforwarded(id, group, needsNoCopy)
	}
}

// countUnreachedSupersededRecords counts the removed records that a group has not reached by the end
// of the run, or did not reach before retention deleted their segment.
func (w *world) countUnreachedSupersededRecords() {
	state := w.cluster.compaction
	if state == nil {
		return
	}
	state.hasRunEnded = true
	for i := range state.expiredEntries {
		w.countRemovedRecords(&state.expiredEntries[i], true)
	}
	for p := range w.topology.partitions {
		log := w.finalLog(kafka.PartitionID(p))
		for i := range log.entries {
			if log.entries[i].remnant != wholeBatch {
				w.countRemovedRecords(&log.entries[i], false)
			}
		}
	}
}

func (w *world) countRemovedRecords(e *logEntry, isExpired bool) {
	at := &w.topology.partitions[w.cluster.batches[e.batch].partition]
	for _, s := range w.topology.topics[at.topicIndex].subscribers {
		partition := s.firstPartitionIndexInGroup + int32(at.numberInTopic)
		next := w.nextOffsetToFetch(s.groupIndex, partition)
		for offset, r := range w.cluster.recordsOfEntry(e) {
			if w.cluster.isRemoved(e, offset) && (isExpired || offset >= next) {
				w.cluster.countSupersededRecord(s.groupIndex, partition, e.batch, r)
			}
		}
	}
}

// nextOffsetToFetch is like nextOffsetToProcess, but skips the records in the owner's buffer.
func (w *world) nextOffsetToFetch(g int, partition groupPartitionID) kafka.Offset {
	next := w.nextOffsetToProcess(g, partition)
	gs := &w.cluster.consumers.groups[g]
	if gs.sharePartitions == nil && gs.ownerByPartition[partition] >= 0 {
		if m := &w.cluster.consumers.members[gs.ownerByPartition[partition]]; m.ownedIndexByPartition[partition] >= 0 {
			return max(next, m.ownedPartitions[m.ownedIndexByPartition[partition]].fetchOffset)
		}
	}
	return next
}
