package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// noRequest ends a list of requests.
const noRequest int32 = -1

// A producerRequest is one produce request in flight.
type producerRequest struct {
	// unique request id; its low 32 bits are the request's index in connections.requests
	id                    ProduceRequestID
	inFlight              bool
	broker                kafka.BrokerID
	firstBatch            BatchID
	batchCount            int32
	createdWhileThrottled bool // true if franz-go created the request while the broker was throttling the client
	bytes                 unit.Bytes
	sentAt                sim.Time
	deadline              sim.Time // when the request times out and its connection is closed
	prev, next            int32    // links in the broker's request list, in send order
}

// addInFlightRequest registers a request that is being sent to a broker. With acks=0 the request is not
// tracked as in flight, because it gets no response.
func (c *connections) addInFlightRequest(now sim.Time, id kafka.BrokerID, d *drainedBatches) ProduceRequestID {
	index := c.firstFreeRequestIndex
	if index != noRequest {
		c.firstFreeRequestIndex = c.requests[index].next
	} else {
		index = int32(len(c.requests))
		c.requests = append(c.requests, producerRequest{})
	}
	c.lastRequestSerial++
	r := &c.requests[index]
	*r = producerRequest{
		id:         ProduceRequestID(c.lastRequestSerial<<32 | int64(index)),
		broker:     id,
		firstBatch: d.first,
		batchCount: d.count,
		bytes:      d.bytes,
		sentAt:     now,
		prev:       noRequest,
		next:       c.firstFreeRequestIndex,
	}
	if c.config.Acks == scenario.AcksNone {
		c.firstFreeRequestIndex = index
		return r.id
	}
	r.inFlight = true
	b := &c.brokers[id]
	r.createdWhileThrottled = now < b.throttledUntil
	r.deadline = max(now, b.throttledUntil).Add(c.config.RequestTimeout).Add(c.config.RequestOverhead)
	r.prev = b.newestRequestIndex
	r.next = noRequest
	if b.newestRequestIndex == noRequest {
		b.oldestRequestIndex = index
	} else {
		c.requests[b.newestRequestIndex].next = index
	}
	b.newestRequestIndex = index
	b.inFlightRequestCount++
	b.inFlightBytes += r.bytes
	return r.id
}

// findRequest returns the index in c.requests of a request in flight, or noRequest.
func (c *connections) findRequest(id ProduceRequestID) int32 {
	index := int64(id) & 0xffffffff
	if id < 0 || index >= int64(len(c.requests)) || !c.requests[index].inFlight || c.requests[index].id != id {
		return noRequest
	}
	return int32(index)
}

// removeInFlightRequest removes a request from the in-flight list and returns its first batch.
func (c *connections) removeInFlightRequest(now sim.Time, index int32) BatchID {
	r := &c.requests[index]
	b := &c.brokers[r.broker]
	if r.prev == noRequest {
		b.oldestRequestIndex = r.next
	} else {
		c.requests[r.prev].next = r.next
	}
	if r.next == noRequest {
		b.newestRequestIndex = r.prev
	} else {
		c.requests[r.next].prev = r.prev
		if r.prev == noRequest && c.rules.TimesOutPerResponse {
			// Restart the next request's timeout, because franz-go starts a response's read timeout
			// when the previous response arrives. If the request was created during a quota
			// throttle, the timeout starts when the throttle ends.
			next := &c.requests[r.next]
			timeoutStart := now
			if next.createdWhileThrottled {
				timeoutStart = max(now, b.throttledUntil)
			}
			next.deadline = timeoutStart.Add(c.config.RequestTimeout).Add(c.config.RequestOverhead)
		}
	}
	b.inFlightRequestCount--
	b.inFlightBytes -= r.bytes
	r.inFlight = false
	r.next = c.firstFreeRequestIndex
	c.firstFreeRequestIndex = index
	return r.firstBatch
}

// HasBatchInFlight reports whether an unanswered request to the broker contains a batch of the partition.
func (p *Producer) HasBatchInFlight(id kafka.BrokerID, partition int32) bool {
	for r := p.connections.brokers[id].oldestRequestIndex; r != noRequest; r = p.connections.requests[r].next {
		request := &p.connections.requests[r]
		for b, n := request.firstBatch,
			request.batchCount; b != NoBatch && n > 0; b, n = p.acc.batches[b].NextInRequest, n-1 {
			if p.acc.batches[b].Partition == partition {
				return true
			}
		}
	}
	return false
}

// LeaderOf returns the broker that the producer considers the leader of a partition, or NoBroker.
func (p *Producer) LeaderOf(partition int32) kafka.BrokerID {
	return p.acc.partitions[partition].leader
}

// oldestRequestAge returns how long the oldest request to broker b has been in flight, or 0 if
// there is none.
func (c *connections) oldestRequestAge(now sim.Time, b kafka.BrokerID) time.Duration {
	head := c.brokers[b].oldestRequestIndex
	if head == noRequest {
		return 0
	}
	return now.Sub(c.requests[head].sentAt)
}
