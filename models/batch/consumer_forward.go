package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// A forwardedRecord is a record that a consumer has passed to its producer and whose source offset
// the group has not committed yet.
type forwardedRecord struct {
	record          recordID         // ID of the forwarded copy
	sourcePartition groupPartitionID // partition of the source record
	sourceOffset    kafka.Offset
	assignmentID    int64
	crossingStart   sim.Time // see cluster.crossingStart
	isAcked         bool
}

// forwardPolledRecords passes polled records to the consumer's producer: the successfully processed ones
// if the group forwards its input, or the failed ones if it has a retry topic. A keyed record keeps
// its partition number, and so does every record of MirrorMaker 2 and of any mirror whose offsets are translated.
func (cl *clients) forwardPolledRecords(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.forwardingProducer < 0 || m.hasForwardingFailed {
		cl.cluster.noteHeldRecords(m)
		return
	}
	p := &cl.cluster.producers[m.forwardingProducer]
	forwardedResult := attemptSucceeded
	if m.config.Writer == nil {
		forwardedResult = attemptNeedsRetryTopic
	}
	keepsPartition := cl.keepsPartitionNumber(m)
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		at := m.ownedIndexByPartition[r.groupPartitionIndex]
		if (at < 0 && m.share == nil) || (m.isExactlyOnce() && !m.stillOwnsPartitionOf(r)) {
			continue // Skip the record, because its partition was revoked after the poll.
		}
		if r.result != forwardedResult || !cl.cluster.addCopyUnlessDuplicate(now, m, r) {
			continue
		}
		partition := producer.AnyPartition
		if keepsPartition {
			partition = int32(cl.topology.partitions[cl.cluster.batches[r.batch].partition].numberInTopic %
				p.knownPartitionCount)
		}
		if r.result == attemptNeedsRetryTopic {
			partition = cl.retryPartitionFor(m, r)
			r.result = attemptSentToRetryTopic
		}
		forwarded := forwardedRecord{
			record: recordID(len(cl.cluster.records)), sourcePartition: r.groupPartitionIndex, sourceOffset: r.offset,
		}
		if m.share == nil {
			forwarded.assignmentID = m.ownedPartitions[at].assignmentID
		}
		forwarded.crossingStart = cl.cluster.crossingStart(m, r)
		m.forwardedRecords = append(m.forwardedRecords, forwarded)
		if c := cl.cluster.compaction; c != nil {
			p.nextKey = c.keyByRecord[r.record]
		}
		cl.produceRecord(now, m.forwardingProducer, partition, cl.cluster.recordSizes[r.record])
	}
}

// keepsPartitionNumber reports whether the records that m forwards go to the partition with the number of their source.
func (cl *clients) keepsPartitionNumber(m *memberState) bool {
	return cl.cluster.producers[m.forwardingProducer].keySampler != nil || cl.topology.spec.IsMirrorMaker(m.config) ||
		cl.cluster.consumers.groups[m.groupIndex].mirroredOffsets != nil
}

// addCopyUnlessDuplicate makes the next record of a consumer's producer a copy of a polled record.
// It returns false if the group drops the record instead.
func (c *cluster) addCopyUnlessDuplicate(now sim.Time, m *memberState, r *polledRecord) bool {
	var cause duplicateCause
	if m.config.Writer != nil {
		cause = c.causeOfForwarding(now, m.groupIndex, r)
	}
	r.isDropped = cause.exists() && c.topology.dropsDuplicate(m.groupIndex, cause)
	if r.isDropped {
		c.noteUnforwarded(r.record, m.groupIndex, droppedAsDuplicate)
		return false
	}
	c.addCopy(m.forwardingProducer, r, cause)
	return true
}

// noteHeldRecords notes the records that a running consumer has polled but will not write, because its forwarding has
// failed or the run ends.
func (c *cluster) noteHeldRecords(m *memberState) {
	if m.forwardingProducer < 0 || m.down {
		return
	}
	for k := range m.polledRecords {
		c.noteUnforwarded(m.polledRecords[k].record, m.groupIndex, heldByMember)
	}
	for _, x := range m.forwardedRecords {
		if !x.isAcked {
			c.noteUnforwarded(c.lineage.links[x.record].source, m.groupIndex, heldByMember)
		}
	}
}

// isBlockedByProducer reports whether a consumer cannot poll because its producer's buffer is full
// or its transaction is being committed.
func (cl *clients) isBlockedByProducer(m *memberState) bool {
	return m.forwardingProducer >= 0 &&
		(cl.cluster.producers[m.forwardingProducer].stateMachine.WaitingRecordCount() > 0 ||
			(m.isExactlyOnce() && cl.cluster.producers[m.forwardingProducer].txnProgress.stage != txnWriting))
}

// onForwardAcked handles the acknowledgement of a batch of forwarded records. Their source offsets
// may now be committed, and a consumer that was blocked by a full producer buffer resumes.
func (cl *clients) onForwardAcked(now sim.Time, i memberID, id batchID) {
	m := &cl.cluster.consumers.members[i]
	for r := cl.cluster.batches[id].firstRecord; r >= 0; r = cl.cluster.records[r].nextInBatch {
		if at, found := m.findForwarded(r); found {
			m.forwardedRecords[at].isAcked = true
			cl.cluster.countCrossing(now, m.forwardedRecords[at].crossingStart)
		}
	}
	first := slices.IndexFunc(m.forwardedRecords, func(c forwardedRecord) bool { return !c.isAcked })
	if first < 0 {
		first = len(m.forwardedRecords)
	}
	m.forwardedRecords = slices.Delete(m.forwardedRecords, 0, first)
	if m.share != nil && m.share.isFlushing && len(m.forwardedRecords) == 0 {
		cl.schedulePollDone(now, m)
	}
	if m.isWaitingInPoll && m.fetchBufferHead < len(m.fetchBuffer) {
		cl.completePoll(now, i)
	}
}

// offsetSyncRoundTrips is what a new producer needs to get the metadata of a topic: the TCP
// handshake, ApiVersions and Metadata.
const offsetSyncRoundTrips = 3

// delayFirstAckOfMirrorTask blocks the producer of a restarted MirrorMaker 2 task at its first
// acknowledgement. The callback sends an offset sync to the source cluster, and waits for that
// topic's metadata (MirrorSourceTask.commitRecord; kafka.md C.6).
func (cl *clients) delayFirstAckOfMirrorTask(now sim.Time, m *memberState) {
	if spec := cl.topology.spec; now > sim.Time(prologueDuration) && spec.IsMirrorMaker(m.config) {
		roundTrip := spec.RoundTripTime(m.config.Location, m.config.Cluster)
		cl.net.processes[cl.producerNode(m.forwardingProducer)].firstAckDelay = offsetSyncRoundTrips * roundTrip
	}
}

// findForwarded returns the index of a copy in forwardedRecords.
func (m *memberState) findForwarded(id recordID) (at int, found bool) {
	return slices.BinarySearchFunc(m.forwardedRecords, id, func(c forwardedRecord, id recordID) int {
		return int(c.record - id)
	})
}

// onForwardRejected stops a consumer after a forwarded record has failed permanently. A MirrorMaker
// 2 task behaves the same way, and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func (cl *clients) onForwardRejected(i memberID, isOversized bool) {
	m := &cl.cluster.consumers.members[i]
	if m.hasForwardingFailed {
		return
	}
	m.hasForwardingFailed = true
	m.hasOversizedRecord = isOversized && m.config.Forward != nil
	cl.addWarning(diag.RecordRejected.Warning(cl.topology.spec.RejectedRecordMessage(m.config)).About(m.config.Name))
	cl.rewindToFirstUnackedOffsets(m)
}

// rewindToFirstUnackedOffsets stops consuming all partitions of a consumer whose forwarding has
// failed. In each partition, the records from the first unacknowledged forwarded record onward
// count as unprocessed again.
func (cl *clients) rewindToFirstUnackedOffsets(m *memberState) {
	m.updateUnackedOffsets()
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		o.isConsumptionStopped = true
		if o.firstUnackedOffset >= 0 {
			o.processedOffset = o.firstUnackedOffset
			cl.cluster.consumers.groups[m.groupIndex].processedOffsets[o.groupPartitionIndex] = o.processedOffset
		}
	}
}

// updateUnackedOffsets finds, for each owned partition, the first record whose forwarded copy is
// not acknowledged yet. The consumer does not commit past that offset.
func (m *memberState) updateUnackedOffsets() {
	for k := range m.ownedPartitions {
		m.ownedPartitions[k].firstUnackedOffset = -1
	}
	for _, c := range slices.Backward(m.forwardedRecords) {
		at := m.ownedIndexByPartition[c.sourcePartition]
		if at >= 0 && m.ownedPartitions[at].assignmentID == c.assignmentID && !c.isAcked {
			m.ownedPartitions[at].firstUnackedOffset = c.sourceOffset
		}
	}
}
