package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onProduce appends the batches of a produce request (ReplicaManager.appendRecords). It responds
// immediately or delays the request until the batches are committed.
func (s *servers) onProduce(now sim.Time, id msgID) {
	if len(s.cluster.transactions.byProducer) > 0 && s.addPartitionsToTxn(now, id) {
		return
	}
	m := &s.net.messages[id]
	b := int(m.to)
	acksAll := scenario.Acks(m.acks) == scenario.AcksAll
	ready := now
	m.pendingPartitionCount = 0
	m.trace.appendedAt = now
	for i := range m.partitions {
		ready = max(ready, s.appendProducedBatch(now, b, id, int32(i), acksAll))
	}
	m = &s.net.messages[id]
	s.net.traceDelay(m, now, ready, stageDisk, m.to)
	if scenario.Acks(m.acks) == scenario.AcksNone {
		s.cluster.throttleProduce(m, ready)
		m.trace.servedAt = ready
		s.cluster.finishRequest(s.producerOf(m.from), m.trace)
		conn := m.conn
		failed := s.hasFailedPartition(m)
		client := m.from
		inc := m.fromIncarnation
		bytes := m.bytes
		s.net.freeMessage(id)
		if failed && s.net.processes[client].incarnation == inc {
			// With acks=0, the broker closes the connection on an error
			// (KafkaApis.handleProduceRequest).
			s.notifier.closeClientConnection(now, client, b)
			return
		}
		if !s.net.connections.all[conn].closed {
			s.notifier.onRequestRead(now, client, b, bytes)
		}
		s.net.unmuteConnection(conn, ready)
		s.completeReplicaFetches(now)
		return
	}
	if m.pendingPartitionCount == 0 {
		s.sendProduceResponse(id, ready)
	} else {
		m.appendedAt = ready
		s.addToPurgatory(now, b, id)
	}
	s.completeReplicaFetches(now)
}

// hasFailedPartition reports whether any batch of a produce request was rejected.
func (s *servers) hasFailedPartition(m *message) bool {
	for i := range m.partitions {
		if producer.ProduceError(m.partitions[i].errorCode) != producer.ProduceOK {
			return true
		}
	}
	return false
}

// appendProducedBatch appends one batch of a produce request, or sets its error code, and returns
// when the append completes. The checks follow Partition.appendRecordsToLeader.
func (s *servers) appendProducedBatch(now sim.Time, b int, id msgID, i int32, acksAll bool) sim.Time {
	m := &s.net.messages[id]
	part := &m.partitions[i]
	r := s.cluster.replicaOnBroker(part.partition, b)
	if r < 0 || s.cluster.replicas[r].role != roleLeader {
		part.errorCode = uint8(producer.ProduceNotLeader)
		s.setLeaderHint(part, b)
		return now
	}
	rep := &s.cluster.replicas[r]
	part.leaderEpoch = rep.leaderEpoch
	if acksAll && !rep.leaderState.HasMinISR() {
		s.cluster.transactions.addPartitionOfRejectedBatch(&s.cluster.batches[part.batch])
		part.errorCode = uint8(producer.ProduceNotEnoughReplicas)
		return now
	}
	batch := &s.cluster.batches[part.batch]
	if s.isBatchTooLarge(batch) {
		batch.noteLoss(now, way.BatchTooLarge) // A producer with acks=0 never learns of the error.
		part.errorCode = uint8(producer.ProduceMessageTooLarge)
		return now
	}
	if len(s.cluster.transactions.byProducer) > 0 && s.hasStaleTxnEpoch(batch) {
		part.errorCode = uint8(producer.ProduceInvalidProducerEpoch)
		return now
	}
	if s.overtakesFirstBatch(rep, part) {
		part.errorCode = uint8(producer.ProduceOutOfOrderSequence)
		return now
	}
	base := rep.log.endOffset
	s.logSequenceGap(now, rep, part)
	if part.kafkaProducerID >= 0 && !rep.checkSequence(part, batch.recordCount) {
		if producer.ProduceError(part.errorCode) == producer.ProduceOK {
			s.awaitHighWatermark(rep, id, i, part.fromOffset+kafka.Offset(batch.recordCount), acksAll)
		}
		return now
	}
	if len(s.cluster.transactions.byProducer) > 0 {
		if s.isAbandonedTxnBatch(batch) {
			part.errorCode = uint8(producer.ProduceInvalidProducerEpoch)
			return now
		}
		s.addBatchToTxn(rep, part.batch, base)
	}
	batch.times.setRequestTimes(m.trace)
	s.net.usage.ofClient(m.to, m.from).diskBytes += int64(batch.bytes)
	done := s.appendAsLeader(now, r, part.batch)
	part.errorCode = uint8(producer.ProduceOK)
	part.fromOffset = base
	s.awaitHighWatermark(&s.cluster.replicas[r], id, i, s.cluster.replicas[r].log.endOffset, acksAll)
	return done
}

// onProduceTimeout responds with REQUEST_TIMED_OUT to delayed requests that have expired. Their
// batches stay in the log.
func (s *servers) onProduceTimeout(now sim.Time, b int) {
	br := &s.net.brokers[b]
	if now < br.nextProduceTimeoutAt {
		return // Ignore this timer, because the broker's timeout has since been rescheduled.
	}
	br.nextProduceTimeoutAt = sim.Never
	s.purgeCompletedRequests(br)
	for br.produceTimeoutHeadIndex < len(br.produceTimeoutQueue) {
		t := br.produceTimeoutQueue[br.produceTimeoutHeadIndex]
		if t.deadline > now {
			s.schedulePurgatoryTimer(t.deadline, b)
			return
		}
		s.failDelayedRequest(now, t.message, producer.ProduceTimedOut)
		s.purgeCompletedRequests(br)
	}
}

// failDelayedRequest responds to a delayed request, with the given error code for each partition
// that is still waiting.
func (s *servers) failDelayedRequest(now sim.Time, id msgID, code producer.ProduceError) {
	m := &s.net.messages[id]
	b := int(m.to)
	s.cluster.tracePendingReplication(now, m)
	for i := range m.partitions {
		p := &m.partitions[i]
		r := s.cluster.replicaOnBroker(p.partition, b)
		if r < 0 {
			continue
		}
		rep := &s.cluster.replicas[r]
		for at := rep.firstPendingWaitIndex; at < len(rep.produceWaits); at++ {
			if wait := &rep.produceWaits[at]; wait.message == id && wait.partitionIndexInRequest == int32(i) {
				wait.message = noMessage
				p.errorCode = uint8(code)
			}
		}
	}
	m.pendingPartitionCount = 0
	m.purgatoryID = 0
	s.completeDelayedRequest(id, now)
}
