package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// This file is the idempotent part of TransactionManager.java for the Java
// client. A producer bumps its epoch by itself, without a round trip.

// sequences number the batches of an idempotent producer.
type sequences struct {
	on         bool // batches have sequences the Java way
	id         int64
	epoch      int16
	bump       bool // Java: before the next send
	unresolved int  // partitions with an unresolved sequence
}

// mustHold is RecordAccumulator.shouldStopDrainBatchesForPartition.
func (s *sequences) mustHold(a *accumulator, q *producerPartition, head BatchID) bool {
	if !s.on {
		return false
	}
	b := &a.batches[head]
	first := q.flight.head
	if b.flags&batchSequenced == 0 {
		// Batches of an old epoch must come home first, and unresolved ones too.
		return first != NoBatch && q.sequenceEpoch != s.epoch || q.unresolved >= 0
	}
	// A retry goes alone: only the oldest batch is sent while others are retried.
	return first != NoBatch && b.Sequence != a.batches[first].Sequence
}

// sequence prepares a batch for sending: a new batch gets its sequence, and a rewritten one no longer
// counts as rewritten (RecordAccumulator.drainBatchesForOneNode, ProducerBatch.close).
func (s *sequences) sequence(a *accumulator, q *producerPartition, id BatchID) {
	b := &a.batches[id]
	b.flags &^= batchReset
	if !s.on || b.flags&batchSequenced != 0 {
		return
	}
	if q.sequenceEpoch != s.epoch && q.flight.head == NoBatch {
		s.startSequences(a, q)
	}
	b.flags |= batchSequenced
	b.ProducerID, b.Epoch, b.Sequence = s.id, s.epoch, q.next
	q.next = replication.AddSequence(q.next, b.Count)
	a.pushBack(&q.flight, flightLinks, id)
}

// forget takes a batch that ends out of its partition's sequences.
func (s *sequences) forget(a *accumulator, q *producerPartition, id BatchID) {
	if s.on && a.batches[id].flags&batchSequenced != 0 {
		a.unlink(&q.flight, flightLinks, id)
	}
}

// startSequences gives the partition's batches sequences from 0 in the present
// epoch (TxnPartitionEntry.startSequencesAtBeginning).
func (s *sequences) startSequences(a *accumulator, q *producerPartition) {
	q.next, q.lastAcked, q.sequenceEpoch = 0, -1, s.epoch
	for id := q.flight.head; id != NoBatch; id = a.batches[id].links[flightLinks].next {
		b := &a.batches[id]
		b.ProducerID, b.Epoch, b.Sequence = s.id, s.epoch, q.next
		b.flags |= batchReset
		q.next = replication.AddSequence(q.next, b.Count)
	}
}

// requestBump asks for a new epoch before anything else is sent
// (requestIdempotentEpochBumpForPartition).
func (s *sequences) requestBump(q *producerPartition) {
	q.rewrite = true
	s.bump = true
}

// markUnresolved remembers that a batch that had been retried was given up:
// whether the broker has its sequence is not known.
func (s *sequences) markUnresolved(q *producerPartition, b *Batch) {
	if q.unresolved < 0 {
		s.unresolved++
	}
	q.unresolved = max(q.unresolved, replication.AddSequence(b.Sequence, b.Count))
}

// isNext is TransactionManager.isNextSequence.
func (q *producerPartition) isNext(sequence int32) bool { return sequence-q.lastAcked == 1 }

// canRetrySequence is TransactionManager.canRetry for a producer without
// transactions.
func (s *sequences) canRetrySequence(q *producerPartition, b *Batch, code ProduceError) bool {
	if code == ProduceUnknownProducer {
		if b.flags&batchReset == 0 {
			s.requestBump(q)
		}
		return true
	}
	if code != ProduceOutOfOrderSequence {
		return code.Retriable()
	}
	if q.unresolved < 0 && (b.flags&batchReset != 0 || !q.isNext(b.Sequence)) {
		return true // an earlier batch is still to be answered
	}
	if q.unresolved < 0 || b.Sequence == q.unresolved {
		s.requestBump(q) // there is a gap in the log
	}
	return true
}

// settleSequences is maybeResolveSequences and
// bumpIdempotentEpochAndResetIdIfNeeded, which the sender runs before it sends.
// Epochs are not exhausted in a run (2¹⁵ bumps give a new producer id in Kafka).
func (s *sequences) settle(a *accumulator, now sim.Time) {
	if s.unresolved > 0 {
		for part := range a.partitions {
			q := &a.partitions[part]
			if q.unresolved < 0 || q.flight.head != NoBatch {
				continue
			}
			if !q.isNext(q.next) {
				s.requestBump(q) // all that was in flight has expired
			}
			q.unresolved = -1
			s.unresolved--
			a.refresh(now, int32(part))
		}
	}
	if !s.bump {
		return
	}
	s.bump = false
	s.epoch++
	for part := range a.partitions {
		q := &a.partitions[part]
		if !q.rewrite {
			continue
		}
		q.rewrite = false
		if q.unresolved >= 0 {
			q.unresolved = -1
			s.unresolved--
		}
		s.startSequences(a, q)
		a.refresh(now, int32(part))
	}
}
