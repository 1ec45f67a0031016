package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoMaxInFlight is how many produce requests an idempotent kgo has in flight to
// one broker once that has answered (sink.go firstRespCheck); before, it is one.
const kgoMaxInFlight = 5

// drainKgo is sink.createReq: the first unsent batch of each partition that
// the broker leads, whether it still lingers or not.
func (p *Producer) drainKgo(now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect) {
	b := &p.connections.brokers[id]
	d := drainedBatches{first: NoBatch, last: NoBatch}
	start := p.acc.drainStart(id, b.drainFrom)
	b.drainFrom = start + 1
	for part := range p.acc.round(id, start) {
		out = p.drainPartitionKgo(now, id, part, &d, out)
	}
	if b.drainFrom >= int32(len(p.acc.partitions)) {
		b.drainFrom = 0
	}
	return d, out
}

func (p *Producer) drainPartitionKgo(now sim.Time, id kafka.BrokerID, part int32, d *drainedBatches, out []Effect) []Effect {
	q := &p.acc.partitions[part]
	head := q.queue.head
	// Several requests are only in flight while answers are good: a broker takes
	// any sequence of a producer that it does not know (franz-go #223).
	if q.failing || q.inFlight > 0 && (q.flightOn != id || !q.proven) {
		return out
	}
	if d.count > 0 && d.bytes+p.acc.batches[head].Bytes > p.config.MaxRequestSize {
		return out
	}
	if q.flight.head == NoBatch {
		if outcome := p.acc.giveUpKgo(now, head); outcome != 0 {
			return p.acc.failAllKgo(now, part, outcome, ProduceOK, out)
		}
		if q.restart {
			q.restart = false
			q.next, q.firstUnanswered = 0, 0
		}
	}
	p.acc.take(d, head)
	batch := &p.acc.batches[head]
	batch.flags |= batchUnanswered
	if p.config.Idempotence {
		batch.flags |= batchSequenced
		batch.ProducerID, batch.Epoch, batch.Sequence = p.sequences.id, p.sequences.epoch, q.next
	}
	q.next = replication.AddSequence(q.next, batch.Count)
	q.flightOn = id
	p.acc.pushBack(&q.flight, flightLinks, head)
	p.acc.refresh(now, part)
	return out
}

// giveUpKgo says why a partition's first batch may and must be given up, or 0
// (recBatch.maybeFailErr). An idempotent producer must not give up what may be
// in a log.
func (a *accumulator) giveUpKgo(now sim.Time, id BatchID) Outcome {
	b := &a.batches[id]
	switch {
	case a.config.Idempotence && b.flags&(batchUnanswered|batchUnsure) != 0:
		return 0
	case now > b.Created.Add(a.config.DeliveryTimeout):
		return OutcomeExpired
	case int64(b.attempts) > a.config.Retries:
		return OutcomeRetriesExhausted
	}
	return 0
}

// firstOf is a partition's oldest batch, the only one whose answer counts
// (isOwnersFirstBatch).
func (q *producerPartition) firstOf() BatchID {
	if q.flight.head != NoBatch {
		return q.flight.head
	}
	return q.queue.head
}

// failAllKgo fails every batch of a partition, so that its sequences stay
// without a gap (recBuf.failAllRecords).
func (a *accumulator) failAllKgo(now sim.Time, part int32, outcome Outcome, code ProduceError, out []Effect) []Effect {
	q := &a.partitions[part]
	for id := q.flight.head; id != NoBatch; id = q.flight.head {
		a.unlink(&q.flight, flightLinks, id)
		out = a.end(id, outcome, code, -1, out)
	}
	for id := q.queue.head; id != NoBatch; id = q.queue.head {
		a.dequeue(q, id)
		out = a.end(id, outcome, code, -1, out)
	}
	q.next = q.firstUnanswered
	a.refresh(now, part)
	return out
}

// rewind queues everything that is in flight again (resetBatchDrainIdx).
func (a *accumulator) rewind(now sim.Time, part int32) {
	q := &a.partitions[part]
	for id := q.flight.tail; id != NoBatch; id = q.flight.tail {
		a.unlink(&q.flight, flightLinks, id)
		a.enqueue(q, NoBatch, id)
	}
	q.next = q.firstUnanswered
	a.refresh(now, part)
}

// clearFailing lets a partition send again; a single batch lingers anew
// (recBuf.clearFailing, maybeTriggerDrain).
func (a *accumulator) clearFailing(now sim.Time, part int32) {
	q := &a.partitions[part]
	if q.failing && q.queued == 1 && a.config.Linger > 0 && !a.exhausted {
		a.linger(now, q.queue.head)
	}
	q.failing = false
	a.refresh(now, part)
}

// landed ends a request's hold on its batches (recBatch.decInflight).
func (a *accumulator) landed(now sim.Time, first BatchID) {
	for id := first; id != NoBatch; id = a.batches[id].Next {
		b := &a.batches[id]
		q := &a.partitions[b.Partition]
		b.flags &^= batchInFlight
		q.inFlight--
		if q.inFlight == 0 {
			q.flightOn = kafka.NoBroker
		}
		a.refresh(now, b.Partition)
		a.retire(id)
	}
}

// answeredKgo is sink.handleReqResp and handleRetryBatches.
func (p *Producer) answeredKgo(now sim.Time, broker kafka.BrokerID, first BatchID, results []BatchResult, out []Effect) []Effect {
	b := &p.connections.brokers[broker]
	b.failures = 0
	b.pause, b.stale, b.asks = false, false, false
	if !b.answered {
		b.answered = true
		if p.config.Idempotence {
			b.limit = min(p.config.MaxInFlight, kgoMaxInFlight)
		}
	}
	i := 0
	for id := first; id != NoBatch; id = p.acc.batches[id].Next {
		p.acc.batches[id].attempts++
		out = p.completeKgo(now, broker, id, results[i], out)
		i++
	}
	p.acc.landed(now, first)
	if (b.pause || b.stale && !b.asks) && b.notBefore <= now {
		p.backOffKgo(now, broker)
	}
	return out
}

// completeKgo is sink.handleReqRespBatch for one batch.
func (p *Producer) completeKgo(now sim.Time, broker kafka.BrokerID, id BatchID, r BatchResult, out []Effect) []Effect {
	b := &p.acc.batches[id]
	part := b.Partition
	q := &p.acc.partitions[part]
	if b.state == batchEnded || q.firstOf() != id {
		return out // no longer part of the sequence
	}
	b.flags &^= batchUnanswered
	if r.Error == ProduceTimedOut || r.Error == ProduceNotEnoughReplicasAfterAppend {
		b.flags |= batchUnsure
	}
	q.proven = false
	retry := r.Error.Retriable() && (int64(b.attempts) <= p.config.Retries || b.flags&batchUnsure != 0)
	if r.Error == ProduceOutOfOrderSequence || r.Error == ProduceUnknownProducer || r.Error == ProduceInvalidProducerEpoch {
		// Data was lost; OnDataLoss is told and a new epoch begins everywhere, once
		// for all batches of the old one (failProducerID). A fenced transactional producer fails the batch.
		retry = !p.config.Transactional || r.Error != ProduceInvalidProducerEpoch
		if b.Epoch == p.sequences.epoch {
			p.sequences.epoch++
			for i := range p.acc.partitions {
				p.acc.partitions[i].restart = true
			}
		}
	}
	switch {
	case retry:
		return p.retryKgo(now, broker, part, r, out)
	case r.Error == ProduceOK || r.Error == ProduceDuplicateSequence:
		q.proven = q.leader == broker
		q.firstUnanswered = replication.AddSequence(q.firstUnanswered, b.Count)
		p.acc.unlink(&q.flight, flightLinks, id)
		return p.acc.end(id, OutcomeAcked, r.Error, r.Offset, out)
	case r.Error.Retriable():
		return p.acc.failAllKgo(now, part, OutcomeRetriesExhausted, r.Error, out)
	default:
		return p.acc.failAllKgo(now, part, OutcomeFatal, r.Error, out)
	}
}

// retryKgo is handleRetryBatches for a batch that was answered. It goes to the leader
// that the answer names at once (KIP-951), if the hint is newer than what the client
// knows (topics_and_partitions.go maybeAddProducePartition). One that is not says that
// the broker is behind: the batch is sent there again after a back-off of all that goes
// to the broker, unless another batch of the request asks for metadata. So is, in any
// case, what timed out or had too few replicas after the append: the leader is still the
// leader. Everything else waits for metadata.
func (p *Producer) retryKgo(now sim.Time, broker kafka.BrokerID, part int32, r BatchResult, out []Effect) []Effect {
	q := &p.acc.partitions[part]
	first := q.firstOf()
	appended := r.Error == ProduceTimedOut || r.Error == ProduceNotEnoughReplicasAfterAppend
	if appended {
		p.connections.brokers[broker].pause = true
	}
	if q.leader != broker { // it has moved meanwhile
		p.acc.rewind(now, part)
		return out
	}
	if outcome := p.acc.giveUpKgo(now, first); outcome != 0 {
		return p.acc.failAllKgo(now, part, outcome, r.Error, out)
	}
	p.acc.rewind(now, part)
	hint := r.Error == ProduceNotLeader && r.Leader != kafka.NoBroker
	switch {
	case hint && r.Epoch > q.epoch:
		q.failing = true
		q.epoch = r.Epoch
		p.acc.setLeader(part, r.Leader)
		p.acc.clearFailing(now, part)
		return out
	case hint:
		p.connections.brokers[broker].stale = true
		return out
	case appended:
		return out
	}
	q.failing = true
	p.connections.brokers[broker].asks = true
	p.metadata.wanted = true
	p.acc.refresh(now, part)
	return out
}

// brokenKgo is handleReqClientErr for a request whose connection was lost: it
// is sent again after a back-off of the broker, with a look at the metadata.
func (p *Producer) brokenKgo(now sim.Time, broker kafka.BrokerID, first BatchID, out []Effect) []Effect {
	backOff := false
	for id := first; id != NoBatch; id = p.acc.batches[id].Next {
		b := &p.acc.batches[id]
		part := b.Partition
		q := &p.acc.partitions[part]
		b.attempts++
		if b.state == batchEnded || q.firstOf() != id {
			backOff = true
			continue
		}
		if q.leader != broker {
			p.acc.rewind(now, part)
			continue
		}
		if outcome := p.acc.giveUpKgo(now, id); outcome != 0 && !p.config.Idempotence {
			out = p.acc.failAllKgo(now, part, outcome, ProduceNetworkError, out)
			continue
		}
		p.acc.rewind(now, part)
		backOff = true
	}
	p.acc.landed(now, first)
	if backOff && p.connections.brokers[broker].notBefore <= now {
		p.backOffKgo(now, broker)
	}
	return out
}

// backOffKgo is sink.maybeBackoff: nothing is sent to the broker for a while,
// and if metadata is not young, it is asked for.
func (p *Producer) backOffKgo(now sim.Time, id kafka.BrokerID) {
	b := &p.connections.brokers[id]
	b.notBefore = now.Add(p.jitter(p.config.RetryBackoff, p.config.RetryBackoffMax, b.failures))
	b.failures++
	p.metadata.wantUnlessYoung(now, p.config.MetadataMinAge)
}

// refusedKgo fails the request for which a connection was refused: its
// partitions wait for metadata. kgo builds the request before it dials, here
// its batches go on filling while it dials.
func (p *Producer) refusedKgo(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	led := p.acc.ledBy(id)
	for part := p.acc.active.next(led, 0); part >= 0; part = p.acc.active.next(led, part+1) {
		q := &p.acc.partitions[part]
		if q.failing {
			continue
		}
		first := q.firstOf()
		p.acc.batches[first].attempts++
		if outcome := p.acc.giveUpKgo(now, first); outcome != 0 && !p.config.Idempotence {
			out = p.acc.failAllKgo(now, part, outcome, ProduceNetworkError, out)
			continue
		}
		q.failing = true
		p.metadata.wanted = true
		p.acc.refresh(now, part)
	}
	return out
}

// loadFailedKgo is recBuf.bumpRepeatedLoadErr for a leaderless partition.
func (a *accumulator) loadFailedKgo(now sim.Time, part int32, out []Effect) []Effect {
	first := a.partitions[part].firstOf()
	if first == NoBatch {
		return out
	}
	a.batches[first].attempts++
	if outcome := a.giveUpKgo(now, first); outcome != 0 {
		return a.failAllKgo(now, part, outcome, ProduceLeaderNotAvailable, out)
	}
	return out
}
