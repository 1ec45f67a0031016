package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// This file implements the idempotence logic of the Java client's TransactionManager.java. The
// producer bumps its epoch locally, without a round trip.

// A sequenceTracker assigns sequence numbers to the batches of an idempotent producer.
type sequenceTracker struct {
	enabled        bool // true for an idempotent producer, except that franz-go numbers its batches itself
	producerID     int64
	epoch          int16
	needsEpochBump bool // true if the Java producer must bump its epoch before the next send
	// number of partitions where it is unknown whether the broker appended an expired batch
	unresolvedPartitionCount int
}

// shouldStopDrain reports whether the partition's first batch must wait for earlier batches
// (RecordAccumulator.shouldStopDrainBatchesForPartition).
func (s *sequenceTracker) shouldStopDrain(a *accumulator, q *producerPartition, head BatchID) bool {
	if !s.enabled {
		return false
	}
	b := &a.batches[head]
	first := q.unackedBatches.head
	if b.flags&batchHasSequence == 0 {
		// A new batch waits until the batches of an older producer epoch have completed, and until
		// it is known whether the broker appended any expired batches.
		return (first != NoBatch && q.producerEpoch != s.epoch) || q.unresolvedSequence >= 0
	}
	// Retries are sent one at a time, starting with the oldest unacknowledged batch.
	return first != NoBatch && b.BaseSequence != a.batches[first].BaseSequence
}

// assignSequence prepares a batch for sending. It clears the flag that marks a sequence rewritten
// by an epoch bump, and gives a new batch its sequence number
// (RecordAccumulator.drainBatchesForOneNode, ProducerBatch.close).
func (s *sequenceTracker) assignSequence(a *accumulator, q *producerPartition, id BatchID) {
	b := &a.batches[id]
	b.flags &^= batchSequenceReset
	if !s.enabled || b.flags&batchHasSequence != 0 {
		return
	}
	if q.producerEpoch != s.epoch && q.unackedBatches.head == NoBatch {
		s.restartSequences(a, q)
	}
	b.flags |= batchHasSequence
	b.ProducerID = s.producerID
	b.ProducerEpoch = s.epoch
	b.BaseSequence = q.nextSequence
	q.nextSequence = replication.IncrementSequence(q.nextSequence, b.RecordCount)
	a.pushBack(&q.unackedBatches, unackedBatchList, id)
}

// untrackBatch removes a completing batch from its partition's list of unacknowledged batches.
func (s *sequenceTracker) untrackBatch(a *accumulator, q *producerPartition, id BatchID) {
	if s.enabled && a.batches[id].flags&batchHasSequence != 0 {
		a.unlink(&q.unackedBatches, unackedBatchList, id)
	}
}

// restartSequences renumbers the partition's unacknowledged batches from sequence 0 in the current
// epoch (TxnPartitionEntry.startSequencesAtBeginning).
func (s *sequenceTracker) restartSequences(a *accumulator, q *producerPartition) {
	q.nextSequence = 0
	q.lastAckedSequence = -1
	q.producerEpoch = s.epoch
	for id := q.unackedBatches.head; id != NoBatch; id = a.batches[id].linksByList[unackedBatchList].next {
		b := &a.batches[id]
		b.ProducerID = s.producerID
		b.ProducerEpoch = s.epoch
		b.BaseSequence = q.nextSequence
		b.flags |= batchSequenceReset
		q.nextSequence = replication.IncrementSequence(q.nextSequence, b.RecordCount)
	}
}

// requestEpochBump requests a new producer epoch before the next send
// (requestIdempotentEpochBumpForPartition).
func (s *sequenceTracker) requestEpochBump(q *producerPartition) {
	q.needsSequenceRewrite = true
	s.needsEpochBump = true
}

// OnTransactionAborted makes a Java producer start its next transaction in a new epoch, from
// sequence 0 (TransactionManager.EndTxnHandler, resetSequenceNumbers). Otherwise, a batch that
// expired without being appended would leave a gap, and brokers would reject all later batches.
// Kafka does the same after a commit, where it has no visible effect.
func (p *Producer) OnTransactionAborted() {
	p.sequenceTracker.needsEpochBump = p.sequenceTracker.enabled
}

// markSequenceUnresolved records that a retried batch expired, so it is unknown whether the broker has its
// sequence.
func (s *sequenceTracker) markSequenceUnresolved(q *producerPartition, b *Batch) {
	if q.unresolvedSequence < 0 {
		s.unresolvedPartitionCount++
	}
	q.unresolvedSequence = max(q.unresolvedSequence, replication.IncrementSequence(b.BaseSequence, b.RecordCount))
}

// isNextSequence reports whether sequence directly follows the last acknowledged one
// (TransactionManager.isNextSequence).
func (q *producerPartition) isNextSequence(sequence int32) bool {
	return sequence-q.lastAckedSequence == 1
}

// canRetryIdempotent reports whether an idempotent, non-transactional producer retries b after the
// given error, and requests an epoch bump if one is needed (TransactionManager.canRetry).
func (s *sequenceTracker) canRetryIdempotent(q *producerPartition, b *Batch, code ProduceError) bool {
	if code == ProduceUnknownProducer {
		if b.flags&batchSequenceReset == 0 {
			s.requestEpochBump(q)
		}
		return true
	}
	if code != ProduceOutOfOrderSequence {
		return code.IsRetriable()
	}
	if q.unresolvedSequence < 0 && (b.flags&batchSequenceReset != 0 || !q.isNextSequence(b.BaseSequence)) {
		return true // Retry without an epoch bump, because an earlier batch is still awaiting its response.
	}
	if q.unresolvedSequence < 0 || b.BaseSequence == q.unresolvedSequence {
		s.requestEpochBump(q) // Start a new producer epoch, because the broker is missing an earlier sequence number.
	}
	return true
}

// resolveAndBumpEpoch resolves unresolved sequences and performs a requested epoch bump, as the
// sender does before each send (maybeResolveSequences, bumpIdempotentEpochAndResetIdIfNeeded). A
// run never exhausts the epochs; in Kafka, 2¹⁵ bumps lead to a new producer id.
func (s *sequenceTracker) resolveAndBumpEpoch(a *accumulator, now sim.Time) {
	if s.unresolvedPartitionCount > 0 {
		for partition := range a.partitions {
			q := &a.partitions[partition]
			if q.unresolvedSequence < 0 || q.unackedBatches.head != NoBatch {
				continue
			}
			if !q.isNextSequence(q.nextSequence) {
				// Start a new producer epoch, because the last batches sent expired without being acknowledged.
				s.requestEpochBump(q)
			}
			q.unresolvedSequence = -1
			s.unresolvedPartitionCount--
			a.updateReadiness(now, int32(partition))
		}
	}
	if !s.needsEpochBump {
		return
	}
	s.needsEpochBump = false
	s.epoch++
	for partition := range a.partitions {
		q := &a.partitions[partition]
		if !q.needsSequenceRewrite {
			continue
		}
		q.needsSequenceRewrite = false
		if q.unresolvedSequence >= 0 {
			q.unresolvedSequence = -1
			s.unresolvedPartitionCount--
		}
		s.restartSequences(a, q)
		a.updateReadiness(now, int32(partition))
	}
}
