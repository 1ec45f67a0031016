package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// sendAll sends what the brokers marked by touch may take.
func (p *Producer) sendAll(now sim.Time, out []Effect) []Effect {
	p.acc.anyDirty = false
	for b := p.acc.dirty.next(p.acc.dirty, 0); b >= 0; b = p.acc.dirty.next(p.acc.dirty, b+1) {
		p.acc.dirty.remove(b)
		out = p.sendTo(now, kafka.BrokerID(b), out)
	}
	return out
}

// sendTo sends requests to a broker while it may take them and something is
// ready: what is ready at one partition takes along whatever else is queued for
// that broker (RecordAccumulator.drain; kgo sink.createReq).
func (p *Producer) sendTo(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	led := p.acc.ledBy(id)
	for p.acc.ready.meets(led) {
		if !b.measured {
			b.measured, b.drainedAt = true, now
		}
		b.readyAt = now
		if now < b.notBefore {
			b.waitUntil = b.notBefore
			return out
		}
		switch b.state {
		case connectionNone:
			return p.connect(now, id, out)
		case connectionPending:
			return out
		case connectionOpen:
		}
		if b.inFlight >= b.limit || b.unread {
			return out
		}
		b.drainedAt = now
		var drained drainedBatches
		if p.client == scenario.FranzGo {
			drained, out = p.drainKgo(now, id, out)
		} else {
			drained = p.drainJava(now, id)
		}
		if drained.count == 0 {
			return out
		}
		b.unread = b.paced
		out = p.dispatch(now, id, drained, out)
	}
	return out
}

// drainJava is RecordAccumulator.drainBatchesForOneNode. As there, a partition
// that must wait for the answer to an earlier batch ends the round, and the
// next round begins with it: it holds back the broker's other partitions.
func (p *Producer) drainJava(now sim.Time, id kafka.BrokerID) drainedBatches {
	b := &p.connections.brokers[id]
	d := drainedBatches{first: NoBatch, last: NoBatch}
	start := p.acc.drainStart(id, b.drainFrom)
	for part := range p.acc.round(id, start) {
		q := &p.acc.partitions[part]
		head := q.queue.head
		if q.muted || p.acc.batches[head].retryAt > now {
			continue
		}
		if d.count > 0 && d.bytes+p.acc.batches[head].Bytes > p.config.MaxRequestSize || p.sequences.mustHold(&p.acc, q, head) {
			b.drainFrom = part
			return d
		}
		p.acc.noteLeader(q, &p.acc.batches[head])
		p.acc.take(&d, head)
		p.sequences.sequence(&p.acc, q, head)
		q.muted = p.config.MaxInFlight == 1 && p.config.Acks != scenario.AcksNone
		p.acc.refresh(now, part)
	}
	b.drainFrom = p.acc.ledBy(id).previous(start)
	return d
}

// dispatch sends a request.
func (p *Producer) dispatch(now sim.Time, id kafka.BrokerID, d drainedBatches, out []Effect) []Effect {
	out = append(out, Effect{
		Kind: SendProduce, Broker: id, Request: p.connections.openRequest(now, id, &d), Batch: d.first, Count: d.count,
		Bytes: d.bytes, Timeout: p.config.RequestTimeout,
	})
	if p.config.Acks == scenario.AcksNone {
		return p.acc.assumeDelivered(d.first, out)
	}
	for batch := d.first; batch != NoBatch; batch = p.acc.batches[batch].Next {
		p.acc.batches[batch].flags |= batchInFlight
		p.acc.partitions[p.acc.batches[batch].Partition].inFlight++
	}
	return out
}

// RequestBatches is the first batch of a request in flight, or NoBatch if the
// producer has given the request up; the others follow by Next.
func (p *Producer) RequestBatches(r ProduceRequestID) BatchID {
	slot := p.connections.lookUp(r)
	if slot == noRequest {
		return NoBatch
	}
	return p.connections.requests[slot].first
}

// OnProduceResponse takes the answer to a request: results has one entry a
// batch, in the request's order. Answers to requests that the producer gave up
// are ignored.
func (p *Producer) OnProduceResponse(now sim.Time, r ProduceRequestID, results []BatchResult, out []Effect) []Effect {
	slot := p.connections.lookUp(r)
	if p.dead || slot == noRequest {
		return out
	}
	if len(results) != int(p.connections.requests[slot].count) {
		panic("kafka: a produce answer has another number of results than its request has batches")
	}
	p.acc.sweep()
	broker := p.connections.requests[slot].broker
	first := p.connections.closeRequest(now, slot)
	if p.client == scenario.FranzGo {
		out = p.answeredKgo(now, broker, first, results, out)
	} else {
		out = p.answeredJava(now, first, results, out)
	}
	p.acc.touch(broker)
	return p.settle(now, out)
}
