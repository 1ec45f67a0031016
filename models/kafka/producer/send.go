package producer

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// sendReadyBatches sends ready batches to all brokers marked by markBrokerForDrain.
func (p *Producer) sendReadyBatches(now sim.Time, out []Effect) []Effect {
	p.acc.hasBrokersToDrain = false
	for b := range p.acc.brokersToDrain.commonMembers(p.acc.brokersToDrain, 0) {
		p.acc.brokersToDrain.remove(b)
		out = p.sendToBroker(now, kafka.BrokerID(b), out)
	}
	return out
}

// sendToBroker sends requests to a broker as long as it can accept them and a partition is ready.
// Unless it has only one partition, a request also carries the first batch of every other partition queued for
// that broker (RecordAccumulator.drain; kgo sink.createReq).
func (p *Producer) sendToBroker(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	led := p.acc.partitionsLedBy(id)
	for p.acc.readyPartitions.intersects(led) {
		if !b.hasLatencyStats {
			b.hasLatencyStats = true
			b.lastDrainedAt = now
		}
		b.lastReadyAt = now
		p.connections.timedBrokers.add(int32(id))
		if now < b.backoffUntil {
			b.backoffWakeAt = b.backoffUntil
			return out
		}
		switch b.state {
		case connectionNone:
			p.awaitConnection(now, id)
			return p.connect(now, id, out)
		case connectionPending:
			p.awaitConnection(now, id)
			return out
		case connectionOpen:
		}
		if p.rules.Steps == clientrules.JavaSteps && p.canSendMore(id) {
			out = p.refreshMetadata(now, out) // A due update precedes all produce requests (NetworkClient.isReady).
		}
		if !p.canSendMore(id) {
			return out
		}
		b.lastDrainedAt = now
		var drained drainedBatches
		drained, out = p.steps.drainBatches(p, now, id, out)
		if drained.count == 0 {
			return out
		}
		out = p.sendRequest(now, id, drained, out)
	}
	return out
}

// drainBatchesJava collects the batches for one produce request to a broker, as the Java client
// does (RecordAccumulator.drainBatchesForOneNode). It stops at a partition that must wait for the
// response to an earlier batch. The next call starts at that partition again, so the partition
// blocks the broker's other partitions.
func (p *Producer) drainBatchesJava(now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect) {
	b := &p.connections.brokers[id]
	d := drainedBatches{first: NoBatch, last: NoBatch}
	start := p.acc.firstPartitionToDrain(id, b.nextDrainPartition)
	for partition := range p.acc.partitionsToDrain(id, start) {
		q := &p.acc.partitions[partition]
		head := q.queue.head
		if q.muted || p.acc.batches[head].retryAt > now {
			continue
		}
		out = p.endRun(now, head, out)
		if (d.count > 0 && d.bytes+p.acc.batches[head].Bytes > p.config.MaxRequestSize) ||
			p.sequenceTracker.shouldStopDrain(&p.acc, q, head) {
			b.nextDrainPartition = partition
			return d, out
		}
		p.acc.maybeUpdateLeaderEpoch(q, &p.acc.batches[head])
		p.acc.drainBatch(&d, head)
		p.sequenceTracker.assignSequence(&p.acc, q, head)
		q.muted = p.config.MaxInFlight == 1 && p.config.Acks != scenario.AcksNone
		p.acc.updateReadiness(now, partition)
	}
	b.nextDrainPartition = p.acc.partitionsLedBy(id).previousMemberCyclic(start)
	return d, out
}

// sendRequest emits a produce request for the drained batches and marks them as in flight.
func (p *Producer) sendRequest(now sim.Time, id kafka.BrokerID, d drainedBatches, out []Effect) []Effect {
	out = append(out, Effect{
		Kind:         SendProduce,
		Broker:       id,
		RequestID:    p.connections.addInFlightRequest(now, id, &d),
		Batch:        d.first,
		BatchCount:   d.count,
		RequestBytes: d.bytes,
		Timeout:      p.config.RequestTimeout,
	})
	if p.config.Acks == scenario.AcksNone {
		p.writeToSocket(now, &p.connections.brokers[id], d.bytes)
		return p.acc.completeAcksZeroBatches(d.first, out)
	}
	if p.rules.ScansForTimeouts {
		p.connections.requests[p.connections.brokers[id].newestRequestIndex].deadline = p.requestDeadlineLibrdkafka(now,
			d.first)
	}
	for batch := d.first; batch != NoBatch; batch = p.acc.batches[batch].NextInRequest {
		p.acc.batches[batch].flags |= batchInFlight
		p.acc.batches[batch].noteLingerEnd(now)
		p.acc.partitions[p.acc.batches[batch].Partition].inFlightRequestCount++
	}
	return out
}

// OnProduceResponse delivers the response to a request. results has one entry per batch, in request
// order. Responses to abandoned requests are ignored.
func (p *Producer) OnProduceResponse(now sim.Time, r ProduceRequestID, results []BatchResult, out []Effect) []Effect {
	slot := p.connections.findRequest(r)
	if p.crashed || slot == noRequest {
		return out
	}
	if len(results) != int(p.connections.requests[slot].batchCount) {
		panic("producer: a produce answer has another number of results than its request has batches")
	}
	p.acc.recycleBatches()
	broker := p.connections.requests[slot].broker
	first := p.connections.removeInFlightRequest(now, slot)
	out = p.steps.handleResponse(p, now, broker, first, results, out)
	p.acc.markBrokerForDrain(broker)
	return p.runDueActions(now, out)
}
