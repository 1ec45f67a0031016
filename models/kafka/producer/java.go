package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// noteLeader remembers at which attempt a batch has seen its leader change: a
// retry for a new leader does not wait (ProducerBatch.maybeUpdateLeaderEpoch,
// hasLeaderChangedForTheOngoingRetry; KIP-951).
func (a *accumulator) noteLeader(q *producerPartition, b *Batch) {
	if q.epoch > b.leaderEpoch {
		b.leaderEpoch = q.epoch
		b.leaderChanged = b.attempts
	}
	if b.attempts > 0 && b.leaderChanged == b.attempts {
		b.retryAt = 0
	}
}

// answeredJava is Sender.handleProduceResponse. Leaders named in the answer are
// believed after all of its batches were looked at.
func (p *Producer) answeredJava(now sim.Time, first BatchID, results []BatchResult, out []Effect) []Effect {
	i := 0
	for b := first; b != NoBatch; b = p.acc.batches[b].Next {
		out = p.completeJava(now, b, results[i], out)
		i++
	}
	i = 0
	for b := first; b != NoBatch; b = p.acc.batches[b].Next {
		part, r := p.acc.batches[b].Partition, results[i]
		q := &p.acc.partitions[part]
		if r.Error == ProduceNotLeader && r.Leader != kafka.NoBroker && r.Epoch > q.epoch {
			q.epoch = r.Epoch
			p.acc.setLeader(part, r.Leader)
		}
		p.acc.refresh(now, part)
		i++
	}
	return out
}

// completeJava is Sender.completeBatch for one batch that comes back.
func (p *Producer) completeJava(now sim.Time, id BatchID, r BatchResult, out []Effect) []Effect {
	b := &p.acc.batches[id]
	q := &p.acc.partitions[b.Partition]
	b.flags &^= batchInFlight
	q.inFlight--
	q.muted = false
	if r.Error.StaleMetadata() {
		p.metadata.wanted = true
	}
	success := r.Error == ProduceOK || r.Error == ProduceDuplicateSequence
	if success && b.flags&batchSequenced != 0 {
		q.lastAcked = max(q.lastAcked, replication.AddSequence(b.Sequence, b.Count-1))
	}
	switch {
	case b.state == batchEnded: // it expired in flight
		p.acc.retire(id)
		return out
	case success:
		p.sequences.forget(&p.acc, q, id)
		return p.acc.end(id, OutcomeAcked, r.Error, r.Offset, out)
	case r.Error == ProduceMessageTooLarge && b.Count > 1:
		return p.splitJava(q, id, r.Records, out)
	case p.canRetry(now, q, b, r.Error):
		p.acc.requeue(now, q, id, p.jitter(p.config.RetryBackoff, p.config.RetryBackoffMax, b.attempts))
		return out
	default:
		return p.failJava(now, q, id, r.Error, out)
	}
}

// canRetry is Sender.canRetry.
func (p *Producer) canRetry(now sim.Time, q *producerPartition, b *Batch, code ProduceError) bool {
	switch {
	case b.Created.Add(p.config.DeliveryTimeout) <= now, int64(b.attempts) >= p.config.Retries:
		return false
	case p.config.Idempotence:
		return p.sequences.canRetrySequence(q, b, code)
	}
	return code.Retriable()
}

// requeue is RecordAccumulator.reenqueue.
func (a *accumulator) requeue(now sim.Time, q *producerPartition, id BatchID, backOff time.Duration) {
	b := &a.batches[id]
	b.attempts++
	b.flags |= batchRetried
	b.retryAt = now.Add(backOff)
	a.enqueue(q, a.placeInQueue(q, b), id)
	a.refresh(now, b.Partition)
}

// placeInQueue is the batch behind which one that comes back is queued: that with the
// sequence before its own, or NoBatch, which makes it the first
// (RecordAccumulator.insertInSequenceOrder).
func (a *accumulator) placeInQueue(q *producerPartition, b *Batch) BatchID {
	after := NoBatch
	if b.flags&batchSequenced != 0 {
		for next := q.queue.head; next != NoBatch; next = a.batches[next].links[queueLinks].next {
			if other := &a.batches[next]; other.flags&batchSequenced == 0 || other.Sequence > b.Sequence {
				break
			}
			after = next
		}
	}
	return after
}

// failJava gives a batch up that came back with an error.
func (p *Producer) failJava(now sim.Time, q *producerPartition, id BatchID, code ProduceError, out []Effect) []Effect {
	b := &p.acc.batches[id]
	outcome := OutcomeFatal
	switch {
	case b.Created.Add(p.config.DeliveryTimeout) <= now:
		outcome = OutcomeExpired
	case code.Retriable():
		outcome = OutcomeRetriesExhausted
	}
	// TransactionManager.handleFailedBatch: while retries are left, the broker
	// did not take the sequence, so the partition's sequences begin anew.
	if b.flags&batchSequenced != 0 && (code == ProduceOutOfOrderSequence || int64(b.attempts) < p.config.Retries) {
		p.sequences.requestBump(q)
	}
	p.sequences.forget(&p.acc, q, id)
	return p.acc.end(id, outcome, code, -1, out)
}

// expireBatches gives up what is older than delivery.timeout.ms, in flight or
// not; what is in flight may be written all the same (Sender.sendProducerData).
func (p *Producer) expireBatches(now sim.Time, out []Effect) []Effect {
	if p.client != scenario.Java {
		return out
	}
	for id := p.acc.born.head; id != NoBatch && p.acc.batches[id].Created.Add(p.config.DeliveryTimeout) <= now; id = p.acc.born.head {
		b := &p.acc.batches[id]
		part := b.Partition
		q := &p.acc.partitions[part]
		if b.state == batchQueued {
			p.acc.dequeue(q, id)
		}
		if b.flags&batchSequenced != 0 && b.flags&batchRetried != 0 {
			p.sequences.markUnresolved(q, b)
		}
		p.sequences.forget(&p.acc, q, id)
		out = p.acc.end(id, OutcomeExpired, ProduceOK, -1, out)
		p.acc.refresh(now, part)
	}
	return out
}
