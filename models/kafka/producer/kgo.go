package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoMaxInFlight is the number of produce requests that an idempotent kgo client keeps in flight to
// a broker after its first response (sink.go firstRespCheck). Until then the limit is one.
const kgoMaxInFlight = 5

// drainBatchesKgo builds a request from the first unsent batch of each partition that the broker leads,
// including batches that are still lingering (sink.createReq).
func (p *Producer) drainBatchesKgo(now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect) {
	b := &p.connections.brokers[id]
	d := drainedBatches{first: NoBatch, last: NoBatch}
	start := p.acc.firstPartitionToDrain(id, b.nextDrainPartition)
	b.nextDrainPartition = start + 1
	for partition := range p.acc.partitionsToDrain(id, start) {
		out = p.drainPartitionKgo(now, id, partition, &d, out)
	}
	if b.nextDrainPartition >= int32(len(p.acc.partitions)) {
		b.nextDrainPartition = 0
	}
	return d, out
}

func (p *Producer) drainPartitionKgo(
	now sim.Time,
	id kafka.BrokerID,
	partition int32,
	d *drainedBatches,
	out []Effect,
) []Effect {
	q := &p.acc.partitions[partition]
	head := q.queue.head
	// Skip the partition while it waits for metadata. Also skip it if it has a request in flight,
	// unless that request went to this broker and the last response was a success. The reason is
	// that a broker accepts any sequence number from an unknown producer (franz-go #223).
	if q.awaitingMetadata || (q.inFlightRequestCount > 0 && (q.inFlightBroker != id || !q.lastSendSucceeded)) {
		return out
	}
	out = p.endRun(now, head, out)
	if d.count > 0 && d.bytes+p.acc.batches[head].Bytes > p.config.MaxRequestSize {
		return out
	}
	if q.unackedBatches.head == NoBatch {
		if outcome := p.acc.failureOutcomeKgo(now, head); outcome != 0 {
			return p.failAllBatchesKgo(now, partition, outcome, ProduceOK, out)
		}
		if q.needsSequenceReset {
			q.needsSequenceReset = false
			q.nextSequence = 0
			q.firstUnackedSequence = 0
		}
	}
	p.acc.drainBatch(d, head)
	batch := &p.acc.batches[head]
	batch.flags |= batchAwaitingResponse
	if p.config.Idempotence {
		batch.flags |= batchHasSequence
		batch.ProducerID = p.sequenceTracker.producerID
		batch.ProducerEpoch = p.sequenceTracker.epoch
		batch.BaseSequence = q.nextSequence
	}
	q.nextSequence = replication.IncrementSequence(q.nextSequence, batch.RecordCount)
	q.inFlightBroker = id
	p.acc.pushBack(&q.unackedBatches, unackedBatchList, head)
	p.acc.updateReadiness(now, partition)
	return out
}

// failureOutcomeKgo returns the outcome with which a partition's oldest batch must fail, or 0 if it
// should be kept (recBatch.maybeFailErr). An idempotent producer never fails a batch that may be in
// a log.
func (a *accumulator) failureOutcomeKgo(now sim.Time, id BatchID) DeliveryOutcome {
	b := &a.batches[id]
	switch {
	case a.config.Idempotence && b.flags&(batchAwaitingResponse|batchPossiblyInLog) != 0:
		return 0
	case now > b.CreatedAt.Add(a.config.DeliveryTimeout):
		return OutcomeExpired
	case int64(b.failedAttempts) > a.config.Retries:
		return OutcomeRetriesExhausted
	}
	return 0
}

// oldestBatch returns the partition's oldest incomplete batch. In a produce response, franz-go
// (kgo) acts on a batch's result only if it is this batch (isOwnersFirstBatch).
func (q *producerPartition) oldestBatch() BatchID {
	if q.unackedBatches.head != NoBatch {
		return q.unackedBatches.head
	}
	return q.queue.head
}

// failAllBatchesKgo fails every batch of a partition, so that its sequence numbers have no gap
// (recBuf.failAllRecords).
func (p *Producer) failAllBatchesKgo(
	now sim.Time,
	partition int32,
	outcome DeliveryOutcome,
	code ProduceError,
	out []Effect,
) []Effect {
	a := &p.acc
	q := &a.partitions[partition]
	for id := q.unackedBatches.head; id != NoBatch; id = q.unackedBatches.head {
		a.unlink(&q.unackedBatches, unackedBatchList, id)
		out = a.completeBatch(id, outcome, code, -1, out)
	}
	for id := q.queue.head; id != NoBatch; id = q.queue.head {
		out = p.endRun(now, id, out)
		a.dequeue(q, id)
		out = a.completeBatch(id, outcome, code, -1, out)
	}
	q.nextSequence = q.firstUnackedSequence
	a.updateReadiness(now, partition)
	return out
}

// requeueInFlight moves all of a partition's batches in flight back to the head of its queue
// (resetBatchDrainIdx).
func (a *accumulator) requeueInFlight(now sim.Time, partition int32) {
	q := &a.partitions[partition]
	for id := q.unackedBatches.tail; id != NoBatch; id = q.unackedBatches.tail {
		a.unlink(&q.unackedBatches, unackedBatchList, id)
		a.enqueue(q, NoBatch, id)
	}
	q.nextSequence = q.firstUnackedSequence
	a.updateReadiness(now, partition)
}

// clearAwaitingMetadata lets a partition that was waiting for metadata send again. If it has only
// one batch, that batch lingers again (kgo's recBuf.clearFailing, maybeTriggerDrain).
func (a *accumulator) clearAwaitingMetadata(now sim.Time, partition int32) {
	q := &a.partitions[partition]
	if q.awaitingMetadata && q.queuedBatchCount == 1 && a.config.Linger > 0 && !a.isBufferExhausted {
		a.startLinger(now, q.queue.head)
	}
	q.awaitingMetadata = false
	a.updateReadiness(now, partition)
}

// clearInFlight marks the batches of a finished request as no longer in flight
// (recBatch.decInflight).
func (a *accumulator) clearInFlight(now sim.Time, first BatchID) {
	for id := first; id != NoBatch; id = a.batches[id].NextInRequest {
		b := &a.batches[id]
		q := &a.partitions[b.Partition]
		b.flags &^= batchInFlight
		q.inFlightRequestCount--
		if q.inFlightRequestCount == 0 {
			q.inFlightBroker = kafka.NoBroker
		}
		a.updateReadiness(now, b.Partition)
		a.releaseBatch(id)
	}
}

// handleResponseKgo handles a produce response as kgo does (sink.handleReqResp,
// handleRetryBatches).
func (p *Producer) handleResponseKgo(
	now sim.Time,
	broker kafka.BrokerID,
	first BatchID,
	results []BatchResult,
	out []Effect,
) []Effect {
	b := &p.connections.brokers[broker]
	b.consecutiveFailures = 0
	b.needsBackoff = false
	b.gotStaleLeaderHint = false
	b.needsMetadata = false
	if !b.hasResponded {
		b.hasResponded = true
		if p.config.Idempotence {
			b.maxInFlight = min(p.config.MaxInFlight, kgoMaxInFlight)
		}
	}
	i := 0
	for id := first; id != NoBatch; id = p.acc.batches[id].NextInRequest {
		p.acc.batches[id].failedAttempts++
		out = p.handleBatchResultKgo(now, broker, id, results[i], out)
		i++
	}
	p.acc.clearInFlight(now, first)
	if (b.needsBackoff || (b.gotStaleLeaderHint && !b.needsMetadata)) && b.backoffUntil <= now {
		p.backOffKgo(now, broker)
	}
	return out
}

// handleBatchResultKgo completes, retries or fails one batch according to its result
// (sink.handleReqRespBatch).
func (p *Producer) handleBatchResultKgo(
	now sim.Time,
	broker kafka.BrokerID,
	id BatchID,
	r BatchResult,
	out []Effect,
) []Effect {
	b := &p.acc.batches[id]
	partition := b.Partition
	q := &p.acc.partitions[partition]
	if b.state == batchCompleted || q.oldestBatch() != id {
		return out // Ignore the result, because the batch was already failed or requeued.
	}
	b.flags &^= batchAwaitingResponse
	if r.Error == ProduceTimedOut || r.Error == ProduceNotEnoughReplicasAfterAppend {
		b.flags |= batchPossiblyInLog
	}
	q.lastSendSucceeded = false
	retry := r.Error.IsRetriable() && (int64(b.failedAttempts) <= p.config.Retries || b.flags&batchPossiblyInLog != 0)
	if r.Error == ProduceOutOfOrderSequence || r.Error == ProduceUnknownProducer ||
		r.Error == ProduceInvalidProducerEpoch {
		// These errors mean that data was lost. franz-go calls OnDataLoss and retries in a new
		// producer epoch on all partitions. It bumps the epoch only once for all batches of the old
		// epoch (failProducerID). A fenced transactional producer fails the batch instead of
		// retrying.
		retry = !p.config.Transactional || r.Error != ProduceInvalidProducerEpoch
		if b.ProducerEpoch == p.sequenceTracker.epoch {
			p.sequenceTracker.epoch++
			for i := range p.acc.partitions {
				p.acc.partitions[i].needsSequenceReset = true
			}
		}
	}
	switch {
	case retry:
		return p.retryBatchKgo(now, broker, partition, r, out)
	case r.Error == ProduceOK || r.Error == ProduceDuplicateSequence:
		q.lastSendSucceeded = q.leader == broker
		q.firstUnackedSequence = replication.IncrementSequence(q.firstUnackedSequence, b.RecordCount)
		p.acc.unlink(&q.unackedBatches, unackedBatchList, id)
		return p.acc.completeBatch(id, OutcomeAcked, r.Error, r.Offset, out)
	case r.Error.IsRetriable():
		return p.failAllBatchesKgo(now, partition, OutcomeRetriesExhausted, r.Error, out)
	default:
		return p.failAllBatchesKgo(now, partition, OutcomeFatal, r.Error, out)
	}
}

// retryBatchKgo schedules the retry of a batch that got a retriable error (handleRetryBatches). There
// are four cases:
//   - With a leader hint newer than the client's metadata, the batch goes to that leader
//     immediately (KIP-951; topics_and_partitions.go maybeAddProducePartition).
//   - A hint that is not newer means that the broker is behind. The batch is resent to it after a
//     backoff that applies to the whole broker, unless another batch of the request triggers a
//     metadata refresh.
//   - After a timeout or NOT_ENOUGH_REPLICAS_AFTER_APPEND the leader is unchanged, so the batch is
//     always resent to it after a backoff.
//   - After any other error the batch waits for new metadata.
func (p *Producer) retryBatchKgo(
	now sim.Time,
	broker kafka.BrokerID,
	partition int32,
	r BatchResult,
	out []Effect,
) []Effect {
	q := &p.acc.partitions[partition]
	first := q.oldestBatch()
	appended := r.Error == ProduceTimedOut || r.Error == ProduceNotEnoughReplicasAfterAppend
	if appended {
		p.connections.brokers[broker].needsBackoff = true
	}
	if q.leader != broker { // Requeue for the new leader, because the leader changed while the request was in flight.
		p.acc.requeueInFlight(now, partition)
		return out
	}
	if outcome := p.acc.failureOutcomeKgo(now, first); outcome != 0 {
		return p.failAllBatchesKgo(now, partition, outcome, r.Error, out)
	}
	p.acc.requeueInFlight(now, partition)
	hint := r.Error == ProduceNotLeader && r.CurrentLeader != kafka.NoBroker
	switch {
	case hint && r.CurrentLeaderEpoch > q.leaderEpoch:
		q.awaitingMetadata = true
		q.leaderEpoch = r.CurrentLeaderEpoch
		p.acc.setLeader(partition, r.CurrentLeader)
		p.acc.clearAwaitingMetadata(now, partition)
		return out
	case hint:
		p.connections.brokers[broker].gotStaleLeaderHint = true
		return out
	case appended:
		return out
	}
	q.awaitingMetadata = true
	p.connections.brokers[broker].needsMetadata = true
	p.metadata.needsUpdate = true
	p.acc.updateReadiness(now, partition)
	return out
}

// handleLostRequestKgo handles a request whose connection was lost (handleReqClientErr). Its
// batches are resent after a broker backoff, which may also refresh the metadata.
func (p *Producer) handleLostRequestKgo(
	now sim.Time,
	broker kafka.BrokerID,
	first BatchID,
	_ ProduceError,
	out []Effect,
) []Effect {
	backOff := false
	for id := first; id != NoBatch; id = p.acc.batches[id].NextInRequest {
		b := &p.acc.batches[id]
		partition := b.Partition
		q := &p.acc.partitions[partition]
		b.failedAttempts++
		if b.state == batchCompleted || q.oldestBatch() != id {
			backOff = true
			continue
		}
		if q.leader != broker {
			p.acc.requeueInFlight(now, partition)
			continue
		}
		if outcome := p.acc.failureOutcomeKgo(now, id); outcome != 0 && !p.config.Idempotence {
			out = p.failAllBatchesKgo(now, partition, outcome, ProduceNetworkError, out)
			continue
		}
		p.acc.requeueInFlight(now, partition)
		backOff = true
	}
	p.acc.clearInFlight(now, first)
	if backOff && p.connections.brokers[broker].backoffUntil <= now {
		p.backOffKgo(now, broker)
	}
	return out
}

// backOffKgo pauses sending to a broker and requests metadata unless it is recent
// (sink.maybeBackoff).
func (p *Producer) backOffKgo(now sim.Time, id kafka.BrokerID) {
	b := &p.connections.brokers[id]
	b.backoffUntil = now.Add(p.jitteredBackoff(p.config.RetryBackoff, p.config.RetryBackoffMax, b.consecutiveFailures))
	b.consecutiveFailures++
	p.metadata.requestUpdateUnlessRecent(now, p.config.MetadataMinAge)
}

// handleConnectionRefusedKgo fails the request whose connection was refused, so its partitions wait
// for metadata. kgo builds the request before it dials, whereas the model lets the batches keep
// filling during the dial.
func (p *Producer) handleConnectionRefusedKgo(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	led := p.acc.partitionsLedBy(id)
	for partition := range p.acc.nonEmptyPartitions.commonMembers(led, 0) {
		q := &p.acc.partitions[partition]
		if q.awaitingMetadata {
			continue
		}
		first := q.oldestBatch()
		p.acc.batches[first].failedAttempts++
		if outcome := p.acc.failureOutcomeKgo(now, first); outcome != 0 && !p.config.Idempotence {
			out = p.failAllBatchesKgo(now, partition, outcome, ProduceNetworkError, out)
			continue
		}
		q.awaitingMetadata = true
		p.metadata.needsUpdate = true
		p.acc.updateReadiness(now, partition)
	}
	return out
}

// handleMetadataLoadErrorKgo counts a failed attempt for a leaderless partition's oldest batch, and fails
// the partition's batches if a limit is reached (recBuf.bumpRepeatedLoadErr).
func (p *Producer) handleMetadataLoadErrorKgo(now sim.Time, partition int32, out []Effect) []Effect {
	first := p.acc.partitions[partition].oldestBatch()
	if first == NoBatch {
		return out
	}
	p.acc.batches[first].failedAttempts++
	if outcome := p.acc.failureOutcomeKgo(now, first); outcome != 0 {
		return p.failAllBatchesKgo(now, partition, outcome, ProduceLeaderNotAvailable, out)
	}
	return out
}
