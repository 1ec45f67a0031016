package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// noRequest ends a list of requests.
const noRequest int32 = -1

// A producerRequest is one produce request in flight.
type producerRequest struct {
	id         ProduceRequestID // its slot is in the low half
	live       bool
	broker     kafka.BrokerID
	first      BatchID
	count      int32
	held       bool // kgo: it was made during a throttle
	sent       sim.Time
	deadline   sim.Time // the connection is given up
	prev, next int32    // of the broker's requests, in order of sending
}

// openRequest notes a request that goes to a broker now. With acks=0 it is not in flight: no answer comes.
func (c *connections) openRequest(now sim.Time, id kafka.BrokerID, d *drainedBatches) ProduceRequestID {
	slot := c.freeRequest
	if slot != noRequest {
		c.freeRequest = c.requests[slot].next
	} else {
		slot = int32(len(c.requests))
		c.requests = append(c.requests, producerRequest{})
	}
	c.serial++
	r := &c.requests[slot]
	*r = producerRequest{
		id: ProduceRequestID(c.serial<<32 | int64(slot)), broker: id, first: d.first, count: d.count, sent: now,
		prev: noRequest, next: c.freeRequest,
	}
	if c.config.Acks == scenario.AcksNone {
		c.freeRequest = slot
		return r.id
	}
	r.live = true
	b := &c.brokers[id]
	r.held = now < b.throttled
	r.deadline = max(now, b.throttled).Add(c.config.RequestTimeout).Add(c.config.RequestOverhead)
	r.prev, r.next = b.requestTail, noRequest
	if b.requestTail == noRequest {
		b.requestHead = slot
	} else {
		c.requests[b.requestTail].next = slot
	}
	b.requestTail = slot
	b.inFlight++
	return r.id
}

// lookUp is the slot of a request in flight, or noRequest.
func (c *connections) lookUp(id ProduceRequestID) int32 {
	slot := int64(id) & 0xffffffff
	if id < 0 || slot >= int64(len(c.requests)) || !c.requests[slot].live || c.requests[slot].id != id {
		return noRequest
	}
	return int32(slot)
}

// closeRequest takes a request out of flight and returns its first batch.
func (c *connections) closeRequest(now sim.Time, slot int32) BatchID {
	r := &c.requests[slot]
	b := &c.brokers[r.broker]
	if r.prev == noRequest {
		b.requestHead = r.next
	} else {
		c.requests[r.prev].next = r.next
	}
	if r.next == noRequest {
		b.requestTail = r.prev
	} else {
		c.requests[r.next].prev = r.prev
		if r.prev == noRequest && c.client == scenario.FranzGo {
			// kgo begins to read an answer, and to wait, when the one before has come.
			// What it had written before a throttle began gets no more time for that.
			next, begins := &c.requests[r.next], now
			if next.held {
				begins = max(now, b.throttled)
			}
			next.deadline = begins.Add(c.config.RequestTimeout).Add(c.config.RequestOverhead)
		}
	}
	b.inFlight--
	r.live = false
	r.next = c.freeRequest
	c.freeRequest = slot
	return r.first
}

// silentFor is how long the oldest request in flight to a broker has been
// without an answer; 0 without one.
func (c *connections) silentFor(now sim.Time, b kafka.BrokerID) time.Duration {
	head := c.brokers[b].requestHead
	if head == noRequest {
		return 0
	}
	return now.Sub(c.requests[head].sent)
}
