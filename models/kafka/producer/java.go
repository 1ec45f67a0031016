package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// maybeUpdateLeaderEpoch records the attempt at which a batch saw its leader change, because a
// retry to a new leader skips the backoff (ProducerBatch.maybeUpdateLeaderEpoch,
// hasLeaderChangedForTheOngoingRetry; KIP-951).
func (a *accumulator) maybeUpdateLeaderEpoch(q *producerPartition, b *Batch) {
	if q.leaderEpoch > b.leaderEpoch {
		b.leaderEpoch = q.leaderEpoch
		b.attemptsAtLeaderChange = b.failedAttempts
	}
	if b.failedAttempts > 0 && b.attemptsAtLeaderChange == b.failedAttempts {
		b.retryAt = 0
	}
}

// handleResponseJava handles a produce response as the Java client does
// (Sender.handleProduceResponse). Leader hints are applied after all batches have been processed.
func (p *Producer) handleResponseJava(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	results []BatchResult,
	out []Effect,
) []Effect {
	i := 0
	for b := first; b != NoBatch; b = p.acc.batches[b].NextInRequest {
		out = p.handleBatchResultJava(now, b, results[i], out)
		i++
	}
	i = 0
	for b := first; b != NoBatch; b = p.acc.batches[b].NextInRequest {
		partition := p.acc.batches[b].Partition
		p.acc.applyLeaderHint(partition, &results[i])
		p.acc.updateReadiness(now, partition)
		i++
	}
	return out
}

// applyLeaderHint adopts a newer leader that an error response names (KIP-951).
func (a *accumulator) applyLeaderHint(partition int32, r *BatchResult) {
	q := &a.partitions[partition]
	if r.Error == ProduceNotLeader && r.CurrentLeader != kafka.NoBroker && r.CurrentLeaderEpoch > q.leaderEpoch {
		q.leaderEpoch = r.CurrentLeaderEpoch
		a.setLeader(partition, r.CurrentLeader)
	}
}

// handleLostRequestJava retries or fails the batches of a request whose connection was lost.
func (p *Producer) handleLostRequestJava(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	code ProduceError,
	out []Effect,
) []Effect {
	for b := first; b != NoBatch; b = p.acc.batches[b].NextInRequest {
		out = p.handleBatchResultJava(now, b, BatchResult{Error: code, Offset: -1, CurrentLeader: kafka.NoBroker}, out)
		p.acc.updateReadiness(now, p.acc.batches[b].Partition)
	}
	return out
}

// endAttempt records that b is no longer in flight, and reports whether the attempt succeeded.
func (p *Producer) endAttempt(q *producerPartition, b *Batch, code ProduceError) bool {
	b.flags &^= batchInFlight
	q.inFlightRequestCount--
	q.muted = false
	if code.IndicatesStaleMetadata() {
		p.metadata.needsUpdate = true
	}
	success := code == ProduceOK || code == ProduceDuplicateSequence
	if success && b.flags&batchHasSequence != 0 {
		q.lastAckedSequence = max(q.lastAckedSequence, replication.IncrementSequence(b.BaseSequence, b.RecordCount-1))
	}
	return success
}

// handleBatchResultJava completes, retries, splits or fails one batch according to its result
// (Sender.completeBatch).
func (p *Producer) handleBatchResultJava(now sim.Time, id BatchID, r BatchResult, out []Effect) []Effect {
	b := &p.acc.batches[id]
	q := &p.acc.partitions[b.Partition]
	success := p.endAttempt(q, b, r.Error)
	switch {
	case b.state == batchCompleted:
		// The batch already expired while it was in flight, so only its memory remains to be released.
		p.acc.releaseBatch(id)
		return out
	case success:
		p.sequenceTracker.untrackBatch(&p.acc, q, id)
		return p.acc.completeBatch(id, OutcomeAcked, r.Error, r.Offset, out)
	case r.Error == ProduceMessageTooLarge && b.RecordCount > 1 && len(r.RecordsToSplit) > 0:
		return p.splitBatchJava(q, id, r.RecordsToSplit, out)
	case p.canRetry(now, q, b, r.Error):
		p.acc.requeue(now, q, id, p.jitteredBackoff(p.config.RetryBackoff, p.config.RetryBackoffMax, b.failedAttempts))
		return out
	default:
		return p.failBatch(now, q, id, r.Error, out)
	}
}

// canRetry reports whether the Java client retries b after the given error (Sender.canRetry).
func (p *Producer) canRetry(now sim.Time, q *producerPartition, b *Batch, code ProduceError) bool {
	switch {
	case b.CreatedAt.Add(p.config.DeliveryTimeout) <= now, int64(b.failedAttempts) >= p.config.Retries:
		return false
	case p.config.Idempotence:
		return p.sequenceTracker.canRetryIdempotent(q, b, code)
	}
	return code.IsRetriable()
}

// requeue puts a failed batch back into its queue for a retry after backOff
// (RecordAccumulator.reenqueue).
func (a *accumulator) requeue(now sim.Time, q *producerPartition, id BatchID, backOff time.Duration) {
	b := &a.batches[id]
	b.failedAttempts++
	b.flags |= batchRetried
	b.retryAt = now.Add(backOff)
	a.enqueue(q, a.requeuePredecessor(q, b), id)
	a.updateReadiness(now, b.Partition)
}

// requeuePredecessor returns the queued batch after which b must be inserted to preserve sequence
// order, or NoBatch if b belongs at the head (RecordAccumulator.insertInSequenceOrder).
func (a *accumulator) requeuePredecessor(q *producerPartition, b *Batch) BatchID {
	after := NoBatch
	if b.flags&batchHasSequence != 0 {
		for next := q.queue.head; next != NoBatch; next = a.batches[next].linksByList[partitionQueueList].next {
			if other := &a.batches[next]; other.flags&batchHasSequence == 0 || other.BaseSequence > b.BaseSequence {
				break
			}
			after = next
		}
	}
	return after
}

// failBatch permanently fails a batch that got an error.
func (p *Producer) failBatch(now sim.Time, q *producerPartition, id BatchID, code ProduceError, out []Effect) []Effect {
	b := &p.acc.batches[id]
	outcome := OutcomeFatal
	switch {
	case b.CreatedAt.Add(p.config.DeliveryTimeout) <= now:
		outcome = OutcomeExpired
	case code.IsRetriable():
		outcome = OutcomeRetriesExhausted
	}
	// Request a new producer epoch if the broker has not accepted the batch's sequence number. That
	// is the case after OUT_OF_ORDER_SEQUENCE_NUMBER, or if the batch fails with retries left. The
	// partition's sequence numbers then restart (TransactionManager.handleFailedBatch).
	if b.flags&batchHasSequence != 0 &&
		(code == ProduceOutOfOrderSequence || int64(b.failedAttempts) < p.config.Retries) {
		p.sequenceTracker.requestEpochBump(q)
	}
	p.sequenceTracker.untrackBatch(&p.acc, q, id)
	return p.acc.completeBatch(id, outcome, code, -1, out)
}

// expireBatches fails all batches older than delivery.timeout.ms. This includes batches in
// flight, which the broker may still append (Sender.sendProducerData).
func (p *Producer) expireBatches(now sim.Time, out []Effect) []Effect {
	if p.rules.Expiry != clientrules.ExpireOnTimer {
		return out
	}
	for id := p.acc.incompleteBatches.head; id != NoBatch &&
		p.acc.batches[id].CreatedAt.Add(p.config.DeliveryTimeout) <= now; id = p.acc.incompleteBatches.head {
		out = p.abandonBatch(now, id, OutcomeExpired, out)
	}
	return out
}

// abandonBatch fails a batch that is queued, in flight or waiting for a retry.
func (p *Producer) abandonBatch(now sim.Time, id BatchID, outcome DeliveryOutcome, out []Effect) []Effect {
	b := &p.acc.batches[id]
	partition := b.Partition
	q := &p.acc.partitions[partition]
	if b.state == batchQueued {
		out = p.endRun(now, id, out)
		p.acc.dequeue(q, id)
	}
	if b.flags&batchHasSequence != 0 && b.flags&batchRetried != 0 {
		p.sequenceTracker.markSequenceUnresolved(q, b)
	}
	p.sequenceTracker.untrackBatch(&p.acc, q, id)
	out = p.acc.completeBatch(id, outcome, ProduceOK, -1, out)
	p.acc.updateReadiness(now, partition)
	return out
}
