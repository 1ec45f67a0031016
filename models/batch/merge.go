package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// A mergePolicy determines when old batches are merged. The package comment describes the mechanism.
type mergePolicy struct {
	minSlots      int           // number of batches and ranges below which a run merges nothing
	minAge        time.Duration // of a batch that is merged
	windowsPerAge int64         // a merged batch covers at most 1/windowsPerAge of its age
}

// defaultMergePolicy begins to merge at about 50 MB, and only what is much older than historyRetention. The
// time of a merged record is then wrong by at most 3 % of its age, and by far less under a steady load.
func defaultMergePolicy() mergePolicy {
	return mergePolicy{minSlots: 1 << 19, minAge: 10 * time.Second, windowsPerAge: 32}
}

// growthBetweenMerges is the factor by which the number of batches and ranges grows from one pass to the next.
// It trades memory for the time that is spent on batches that cannot be merged yet.
const growthBetweenMerges = 1.25

// mergeState holds what merging keeps between its passes.
type mergeState struct {
	nextPassAt      int             // usedSlotCount at which the next pass is due
	mergedEnds      []kafka.Offset  // by partition: no log has a merged batch at or beyond this offset
	settledOutcomes []outcomeCounts // by producer: the records of the batches that settleBatches has freed
	// by partition: the records of the batches that were merged or freed; see countArrivals
	arrivals [][arrivalBins + 1]int64

	// Scratch space of a pass.
	uses      []batchUse      // by batchID
	writers   []writerHistory // by producerInfo.indexInTopic
	canMerge  []bool          // by position in the log that is being merged
	survivors []batchID       // of the window that is being merged
}

// A batchUse describes what refers to a batch.
type batchUse struct {
	holders  uint32 // a bit for each replica of the partition whose log has the batch
	isPinned bool   // the batch must keep its ID and its records
}

// mergeIfDue merges old batches and frees those whose outcome is final, once enough have accumulated. The meters
// examine every batch after the run, so nothing is merged while one is attached.
func (w *world) mergeIfDue(now sim.Time) {
	c := &w.cluster
	m := &w.cluster.merging
	if c.usedSlotCount() < max(m.nextPassAt, w.preparedScenario.mergePolicy.minSlots) ||
		w.partitionMeter != nil || w.throughputMeter != nil || w.inFlightMeter != nil {
		return
	}
	if m.mergedEnds == nil {
		partitions := len(w.topology.partitions)
		m.mergedEnds = make([]kafka.Offset, partitions)
		m.arrivals = make([][arrivalBins + 1]int64, partitions)
		m.settledOutcomes = make([]outcomeCounts, len(w.topology.spec.Producers))
	}
	m.uses = append(m.uses[:0], make([]batchUse, len(c.batches))...)
	c.pinBatchesInUse()
	for r := range c.replicas {
		c.markLog(&c.replicas[r])
	}
	w.servers.pinTieredSegmentEnds()
	w.settleBatches()
	for r := range c.replicas {
		if rep := &c.replicas[r]; !w.topology.topics[w.topology.partitions[rep.partition].topicIndex].tracksRecords {
			c.mergeLog(now, rep)
		}
	}
	c.transactions.thinReleases(now, w.preparedScenario.mergePolicy.windowsPerAge)
	m.nextPassAt = int(growthBetweenMerges * float64(c.usedSlotCount()))
}

func (m *mergeState) pin(id batchID) {
	if id != noBatch {
		m.uses[id].isPinned = true
	}
}

// pinBatchesInUse pins the batches to which anything but a log or a producer refers.
func (c *cluster) pinBatchesInUse() {
	for i := range c.net.messages {
		c.merging.pinBatchesOfMessage(&c.net.messages[i])
	}
	for i := range c.consumers.members {
		c.merging.pinBatchesOfMember(&c.consumers.members[i])
	}
	for p := range c.metrics.partitions {
		v := &c.metrics.partitions[p]
		c.merging.pin(v.lastAckedBatch)
		for _, events := range [...][]logEvent{v.history.elections, v.history.dataLosses} {
			for i := range events {
				c.merging.pin(events[i].end.batch)
			}
		}
	}
}

func (m *mergeState) pinBatchesOfMessage(msg *message) {
	if msg.kind == msgProduce || msg.kind == msgProduceReply {
		for k := range msg.partitions {
			m.pin(msg.partitions[k].batch)
		}
	} else if msg.kind != 0 { // The message is not free.
		for k := range msg.logEntries {
			m.pin(msg.logEntries[k].batch)
		}
	}
}

func (m *mergeState) pinBatchesOfMember(member *memberState) {
	for k := range member.polledRecords {
		m.pin(member.polledRecords[k].batch)
	}
	if member.share == nil {
		return
	}
	for _, r := range member.share.records {
		m.pin(r.batch)
	}
	for b := range member.share.sessions {
		for _, r := range member.share.sessions[b].response {
			m.pin(r.batch)
		}
	}
}

// markLog notes which batches a replica holds. It pins those that the loss of its machine would discard, and those
// at which its log or a tier starts, a high watermark may come to rest, or a group resumes. None of these offsets can
// then be in a merged batch. It also pins the batches that their producer has since moved to another partition.
func (c *cluster) markLog(rep *replica) {
	log := &rep.log
	m := &c.merging
	durable := c.durableEntryCount(rep)
	hasMovedBatches := c.metrics.partitions[rep.partition].hasMovedBatches
	for i := range log.entries {
		id := log.entries[i].batch
		use := &m.uses[id]
		hasMoved := hasMovedBatches && c.batches[id].partition != rep.partition
		use.holders = use.holders | 1<<rep.indexInAssignment
		use.isPinned = use.isPinned || i >= durable || hasMoved
	}
	m.pinAt(log, log.startOffset, rep.highWatermark, rep.checkpointedHW, rep.leaderState.HW, log.tiers.localStart,
		log.tiers.rolledAt)
	for i := range rep.leaderState.Followers {
		m.pinAt(log, rep.leaderState.Followers[i].LogEnd)
	}
	for _, s := range c.topology.topics[rep.topicIndex].subscribers {
		g := &c.consumers.groups[s.groupIndex]
		k := int(s.firstPartitionIndexInGroup) + c.topology.partitions[rep.partition].numberInTopic
		m.pinAt(log, g.processedOffsets[k], g.committedOffsets[k])
	}
}

// pinAt pins the batches of a log at the given offsets, as far as it has them.
func (m *mergeState) pinAt(log *replicaLog, offsets ...kafka.Offset) {
	for _, offset := range offsets {
		if offset >= log.startOffset && offset < log.endOffset {
			m.pin(log.entryAt(log.positionOf(offset, 0)).batch)
		}
	}
}

// pinTieredSegmentEnds keeps merged batches within the segments that have been uploaded, or are being uploaded.
func (s *servers) pinTieredSegmentEnds() {
	if s.tiered == nil {
		return
	}
	c := s.cluster
	for r := range c.replicas {
		for _, segment := range s.tiered.remoteLogs[c.replicas[r].partition] {
			c.merging.pinAt(&c.replicas[r].log, segment.End)
		}
	}
	for b := range s.tiered.brokers {
		for _, t := range s.tiered.brokers[b].copyTasks {
			c.merging.pinAt(&c.replicas[t.replica].log, t.sentUpTo, t.segment.End)
		}
	}
}

// settleBatches counts the records of the batches that no leader will append again and no group can read, because
// retention has deleted them or they never reached a log, and frees the batches.
func (w *world) settleBatches() {
	c := &w.cluster
	for id := range batchID(len(c.batches)) {
		if c.merging.uses[id] != (batchUse{}) {
			continue
		}
		b := &c.batches[id]
		if b.producer < 0 || b.outcome == batchPending || (b.appendCount > 0 && !b.deletedByRetention) ||
			w.topology.topics[c.producers[b.producer].topicIndex].tracksRecords || c.transactions.containsBatch(b) {
			continue
		}
		w.determineBatchOutcomes(&c.merging.settledOutcomes[w.topology.producers[b.producer].specIndex], id)
		c.countArrivals(c.merging.arrivals, b)
		w.logFinalBatchState(id)
		c.freeBatch(id)
	}
}
