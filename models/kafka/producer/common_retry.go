package producer

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// This file retries and fails the batches of clientrules.CommonSteps. None of these libraries reads leader hints
// (KIP-951). Sequence errors follow the Java client's rules.

func (p *Producer) handleResponseCommon(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	results []BatchResult,
	out []Effect,
) []Effect {
	for i, id := 0, first; id != NoBatch; i, id = i+1, p.acc.batches[id].NextInRequest {
		out = p.handleBatchResultCommon(now, id, &results[i], true, out)
	}
	return out
}

func (p *Producer) handleLostRequestCommon(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	code ProduceError,
	out []Effect,
) []Effect {
	needsLookup := code != ProduceTimedOut || !p.rules.KeepsSilentConnection
	for id := first; id != NoBatch; id = p.acc.batches[id].NextInRequest {
		out = p.handleBatchResultCommon(now, id, &BatchResult{Error: code}, needsLookup, out)
	}
	return out
}

func (p *Producer) handleBatchResultCommon(
	now sim.Time,
	id BatchID,
	r *BatchResult,
	needsLookup bool,
	out []Effect,
) []Effect {
	b := &p.acc.batches[id]
	q := &p.acc.partitions[b.Partition]
	switch success := p.endAttempt(q, b, r.Error); {
	case b.state == batchCompleted: // The batch has expired in flight.
		p.acc.releaseBatch(id)
	case success:
		p.sequenceTracker.untrackBatch(&p.acc, q, id)
		out = p.acc.completeBatch(id, OutcomeAcked, r.Error, r.Offset, out)
	default:
		out = p.retryOrFail(now, id, r.Error, needsLookup, out)
	}
	p.acc.updateReadiness(now, b.Partition)
	return out
}

// retryOrFail handles a failed attempt of a batch that is not in its queue.
func (p *Producer) retryOrFail(now sim.Time, id BatchID, code ProduceError, needsLookup bool, out []Effect) []Effect {
	b := &p.acc.batches[id]
	q := &p.acc.partitions[b.Partition]
	out = p.expireBehindHead(now, q, out)
	needsLookup = needsLookup && p.rules.WaitsForLookup && code.IsRetriable()
	p.metadata.needsUpdate = p.metadata.needsUpdate || needsLookup
	if p.rules.ChargesQueuedRecords && code.IsRetriable() {
		q.awaitingMetadata = needsLookup
		out = p.chargeQueuedBatches(now, q, out)
	}
	if outcome := p.failureOutcomeCommon(now, q, b, code); outcome != 0 {
		if b.flags&batchHasSequence != 0 {
			p.sequenceTracker.requestEpochBump(q)
		}
		p.sequenceTracker.untrackBatch(&p.acc, q, id)
		return p.acc.completeBatch(id, outcome, code, -1, out)
	}
	b.backoff = p.nextBackoff(p.config.RetryBackoff, b.backoff, b.failedAttempts+1)
	if !p.rules.RetriesEachSend || b.flags&batchHasSequence != 0 {
		q.awaitingMetadata = q.awaitingMetadata || needsLookup
		p.acc.requeue(now, q, id, b.backoff)
		return out
	}
	b.state = batchSent
	b.failedAttempts++
	if needsLookup {
		p.sends.awaitingLookup = append(p.sends.awaitingLookup, id)
	} else {
		p.sends.backOff(id, now.Add(b.backoff))
	}
	return out
}

// failureOutcomeCommon returns the outcome with which a batch fails after an error, or 0 if it is retried.
func (p *Producer) failureOutcomeCommon(
	now sim.Time,
	q *producerPartition,
	b *Batch,
	code ProduceError,
) DeliveryOutcome {
	isRetriable := code.IsRetriable()
	canExpire := true
	if p.config.Idempotence {
		isRetriable = p.sequenceTracker.canRetryIdempotent(q, b, code)
		canExpire = p.rules.Expiry != clientrules.ExpireAfterFailure
	}
	switch {
	case !isRetriable:
		return OutcomeFatal
	case canExpire && p.hasExpired(now, b):
		return OutcomeExpired
	case int64(b.failedAttempts) >= p.config.Retries:
		return OutcomeRetriesExhausted
	}
	return 0
}

func (p *Producer) hasExpired(now sim.Time, b *Batch) bool {
	return b.CreatedAt.Add(p.config.DeliveryTimeout) <= now
}

// chargeQueuedBatches uses up one retry of each queued batch of a partition. Later records start a new batch,
// because they have all their retries. A charged batch backs off and then looks up the leader, whereas the failed one
// has had its lookup. The charged batch is therefore too late for the next attempt.
func (p *Producer) chargeQueuedBatches(now sim.Time, q *producerPartition, out []Effect) []Effect {
	for id := q.queue.head; id != NoBatch; {
		out = p.endRun(now, id, out)
		b := &p.acc.batches[id]
		next := b.linksByList[partitionQueueList].next
		b.flags = (b.flags | batchClosed) ^ batchMissesAttempt
		b.backoff = p.config.RetryBackoff
		if b.flags&batchMissesAttempt != 0 {
			b.failedAttempts++
		}
		if int64(b.failedAttempts) > p.config.Retries {
			out = p.abandonBatch(now, id, OutcomeRetriesExhausted, out)
		}
		id = next
		p.acc.mayAdmitRecords = true
	}
	return out
}

// expireBehindHead fails the expired batches behind the first one of a queue. With ExpireAfterFailure, they stand for
// the sends that wait for that batch to leave, and time out one by one.
func (p *Producer) expireBehindHead(now sim.Time, q *producerPartition, out []Effect) []Effect {
	for p.rules.Expiry == clientrules.ExpireAfterFailure && q.queuedBatchCount > 1 {
		second := p.acc.batches[q.queue.head].linksByList[partitionQueueList].next
		if !p.hasExpired(now, &p.acc.batches[second]) {
			break
		}
		out = p.abandonBatch(now, second, OutcomeExpired, out)
	}
	return out
}

// nextBackoff returns the wait before a retry, counted from 1. previous is the wait before the last one.
func (p *Producer) nextBackoff(initial, previous time.Duration, retry int32) time.Duration {
	return p.rules.Backoff.Next(int64(retry), initial, previous, p.config.RetryBackoffMax, p.rng.Float64)
}

// failedSends holds the batches that wait for a retry outside their queue (clientrules.Retries.RetriesEachSend).
type failedSends struct {
	awaitingLookup []BatchID
	backingOff     []dueSend // a binary heap, earliest first
}

type dueSend struct {
	at    sim.Time
	batch BatchID
}

// nextRetryAt returns when the first backoff ends, or Never.
func (s *failedSends) nextRetryAt() sim.Time {
	if len(s.backingOff) == 0 {
		return sim.Never
	}
	return s.backingOff[0].at
}

func (s *failedSends) backOff(id BatchID, until sim.Time) {
	s.backingOff = append(s.backingOff, dueSend{until, id})
	for h, i := s.backingOff, len(s.backingOff)-1; h[i].at < h[(i-1)/2].at; i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
}

// popEarliest removes the batch whose backoff ends first.
func (s *failedSends) popEarliest() BatchID {
	h := s.backingOff
	id := s.backingOff[0].batch
	h[0] = h[len(h)-1]
	h = slices.Delete(h, len(h)-1, len(h))
	for i, child := 0, 1; child < len(h); i, child = child, 2*child+1 {
		if child+1 < len(h) && h[child+1].at < h[child].at {
			child++
		}
		if h[i].at <= h[child].at {
			break
		}
		h[i], h[child] = h[child], h[i]
	}
	s.backingOff = h
	return id
}

// requeueDueSends returns the sends whose backoff has ended to their queues. A send without a key picks its partition
// again, even if an earlier attempt has reached a broker.
func (p *Producer) requeueDueSends(now sim.Time, out []Effect) []Effect {
	for p.sends.nextRetryAt() <= now {
		id := p.sends.popEarliest()
		b := &p.acc.batches[id]
		if b.flags&batchHasNoKey != 0 {
			p.acc.partitions[b.Partition].bufferedRecordCount -= int64(b.RecordCount)
			b.Partition = p.pickPartitionPerRecord(now)
			p.acc.partitions[b.Partition].bufferedRecordCount += int64(b.RecordCount)
			out = append(out, Effect{Kind: BatchMoved, Batch: id})
		}
		q := &p.acc.partitions[b.Partition]
		p.acc.enqueue(q, q.queue.tail, id)
		p.acc.updateReadiness(now, b.Partition)
	}
	return out
}
