package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// A forwardedRecord is a record that a consumer has passed to its producer and whose source offset
// the group has not committed yet.
type forwardedRecord struct {
	record        recordID         // ID of the forwarded copy
	flatPartition groupPartitionID // partition of the source record
	offset        kafka.Offset
	assignmentID  int64
	isAcked       bool
}

// forwardPolled passes polled records to the consumer's producer: the successfully processed ones
// if the group forwards its input, or the failed ones if it has a retry topic. A keyed record keeps
// its partition number.
func (cl *clients) forwardPolled(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.producer < 0 || m.hasFailed {
		return
	}
	p, forwardedResult := &cl.cluster.producers[m.producer], attemptSucceeded
	if m.config.Writer == nil {
		forwardedResult = attemptNeedsRetryTopic
	}
	for k := range m.polledRecords {
		r := &m.polledRecords[k]
		at := m.ownedIndex[r.flatPartition]
		if at < 0 || m.isExactlyOnce() && !m.stillOwns(r) {
			continue // the partition now belongs to another consumer
		}
		if r.result != forwardedResult {
			continue
		}
		partition := producer.AnyPartition
		if p.keys != nil {
			partition = int32(cl.topology.partitions[m.owned[at].partition].number % p.knownPartitions)
		}
		if r.result == attemptNeedsRetryTopic {
			partition, r.result = cl.retryPartitionFor(m, r), attemptSentToRetryTopic
		}
		m.forwarded = append(m.forwarded, forwardedRecord{record: recordID(len(cl.cluster.records)), flatPartition: r.flatPartition, offset: r.offset, assignmentID: m.owned[at].assignmentID})
		cl.cluster.originals.addSource(recordID(len(cl.cluster.records)), forwardSource{record: r.record, group: int32(m.group)})
		cl.produceRecord(now, m.producer, partition, cl.cluster.recordSizes[r.record])
	}
}

// isBlockedByProducer reports whether a consumer cannot poll because its producer's buffer is full
// or its transaction is being committed.
func (cl *clients) isBlockedByProducer(m *memberState) bool {
	return m.producer >= 0 && (cl.cluster.producers[m.producer].stateMachine.WaitingCount() > 0 || m.isExactlyOnce() && cl.cluster.producers[m.producer].txnProgress.stage != txnWriting)
}

// onForwardAcked handles the acknowledgement of a batch of forwarded records. Their source offsets
// may now be committed, and a consumer that was blocked by a full producer buffer resumes.
func (cl *clients) onForwardAcked(now sim.Time, i memberID, id batchID) {
	m := &cl.cluster.consumers.members[i]
	for r := cl.cluster.batches[id].firstRecord; r >= 0; r = cl.cluster.records[r].next {
		at, found := slices.BinarySearchFunc(m.forwarded, r, func(c forwardedRecord, r recordID) int { return int(c.record - r) })
		if found {
			m.forwarded[at].isAcked = true
		}
	}
	first := slices.IndexFunc(m.forwarded, func(c forwardedRecord) bool { return !c.isAcked })
	if first < 0 {
		first = len(m.forwarded)
	}
	m.forwarded = slices.Delete(m.forwarded, 0, first)
	if m.polling && m.bufferHead < len(m.fetchBuffer) {
		cl.completePoll(now, i)
	}
}

// onForwardRejected stops a consumer after a forwarded record has failed permanently. A MirrorMaker
// 2 task behaves the same way, and keeps its partitions until it is restarted
// (AbstractWorkerSourceTask.sendRecords, WorkerSourceTask.producerSendFailed).
func (cl *clients) onForwardRejected(i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.hasFailed {
		return
	}
	m.hasFailed = true
	cl.warn(cl.topology.spec.RejectedRecordMessage(m.config))
	cl.rewindToUnacked(m)
}

// rewindToUnacked stops a failed consumer's partitions and marks the records that it read but did
// not forward successfully as unprocessed.
func (cl *clients) rewindToUnacked(m *memberState) {
	m.updateUnackedOffsets()
	for k := range m.owned {
		o := &m.owned[k]
		o.stopped = true
		if o.firstUnackedOffset >= 0 {
			o.processedOffset = o.firstUnackedOffset
			cl.cluster.consumers.groups[m.group].processedOffsets[o.flatPartition] = o.processedOffset
		}
	}
}

// updateUnackedOffsets finds, for each owned partition, the first record whose forwarded copy is
// not acknowledged yet. The consumer does not commit past that offset.
func (m *memberState) updateUnackedOffsets() {
	for k := range m.owned {
		m.owned[k].firstUnackedOffset = -1
	}
	for _, c := range slices.Backward(m.forwarded) {
		if at := m.ownedIndex[c.flatPartition]; at >= 0 && m.owned[at].assignmentID == c.assignmentID && !c.isAcked {
			m.owned[at].firstUnackedOffset = c.offset
		}
	}
}
