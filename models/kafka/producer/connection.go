package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// connectionState is the state of a producer's connection to a broker.
type connectionState uint8

const (
	connectionNone connectionState = iota
	connectionPending
	connectionOpen
)

// A producerBroker is what a producer knows of one broker.
type producerBroker struct {
	state       connectionState
	lost        bool  // was lost or could not be opened, and is not open again
	unnamed     bool  // Java: metadata does not name the broker
	redialed    bool  // kgo: this is the second attempt at once
	answered    bool  // kgo: has answered a request
	pause       bool  // kgo: of the answer being taken: something is sent again after a back-off
	stale       bool  // kgo: likewise: it named a leader that is no news
	asks        bool  // kgo: likewise: something waits for metadata
	paced       bool  // acks=0: its socket is full, and takes a request when the broker has read one
	unread      bool  // that is still to come
	measured    bool  // readyAt and drainedAt are set
	failures    int32 // in a row: of connections (Java), of requests (kgo)
	dials       int32 // Java: of them, the latest that were never open
	limit       int   // of requests in flight
	inFlight    int
	requestHead int32 // oldest in flight
	requestTail int32
	drainFrom   int32    // partition at which the next request begins
	notBefore   sim.Time // back-off: no connection (Java), no request (kgo) before
	waitUntil   sim.Time // notBefore, if something waits for it; else Never
	throttled   sim.Time // for its quota the broker reads nothing before
	tried       sim.Time // Java: last attempt to connect, or end of the connection
	readyAt     sim.Time // last time there was something to send
	drainedAt   sim.Time // last time something could be sent then
}

// A connections value is what a producer knows of all brokers, and its requests in flight to them
// (NetworkClient.java, InFlightRequests.java).
type connections struct {
	client  scenario.Client
	config  *scenario.ProducerConfig
	brokers []producerBroker // by id; 0 is unused

	requests    []producerRequest
	freeRequest int32
	serial      int64
}

// reset closes and forgets all of them. Numbers of requests go on.
func (c *connections) reset() {
	for b := range c.brokers {
		c.brokers[b] = producerBroker{requestHead: noRequest, requestTail: noRequest, waitUntil: sim.Never, limit: c.config.MaxInFlight}
		if c.client == scenario.FranzGo && c.config.Idempotence {
			c.brokers[b].limit = 1
		}
	}
	c.requests, c.freeRequest = c.requests[:0], noRequest
}

// failing reports whether the broker cannot be reached, as far as is known.
func (b *producerBroker) failing() bool { return b.lost }

// Waits reports whether a request to the broker is without an answer.
func (p *Producer) Waits(id kafka.BrokerID) bool { return p.connections.brokers[id].inFlight > 0 }

// OnThrottle says that the answer that comes next has a throttle time. Java sends nothing to the broker for so long, and
// gives the requests in flight as much longer (NetworkClient.maybeThrottle). kgo goes on making requests, which wait to be
// written, and whose time begins then (broker.go writeRequest).
func (p *Producer) OnThrottle(now sim.Time, id kafka.BrokerID, throttle time.Duration) {
	b := &p.connections.brokers[id]
	if p.client == scenario.FranzGo {
		b.throttled = now.Add(throttle)
		return
	}
	b.notBefore = now.Add(throttle)
	for r := b.requestHead; r != noRequest; r = p.connections.requests[r].next {
		p.connections.requests[r].deadline = p.connections.requests[r].deadline.Add(throttle)
	}
}

// OnRead says that a broker with a quota has read a request with acks=0, and reads the next one after a throttle time. No
// answer tells the client of that: its socket fills, and from then on takes no more than the broker reads.
func (p *Producer) OnRead(now sim.Time, id kafka.BrokerID, throttle time.Duration, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.dead || b.state != connectionOpen || throttle == 0 && !b.paced {
		return out
	}
	p.acc.sweep()
	b.paced, b.unread, b.notBefore = true, false, now.Add(throttle)
	p.acc.touch(id)
	return p.settle(now, out)
}

// connect asks for a connection to a broker. Java waits the longer for it the more attempts
// have failed (ClusterConnectionStates.updateConnectionSetupTimeout).
func (p *Producer) connect(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	b.state, b.tried = connectionPending, now
	timeout := p.config.ConnectTimeout
	if p.client == scenario.Java {
		timeout = p.jitter(timeout, p.config.ConnectTimeoutMax, b.dials)
	}
	return append(out, Effect{Kind: ConnectTo, Broker: id, Timeout: timeout})
}

// OnConnected says that the connection asked for is open.
func (p *Producer) OnConnected(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.dead || b.state != connectionPending {
		return out
	}
	p.acc.sweep()
	b.state, b.lost, b.redialed = connectionOpen, false, false
	if p.client == scenario.Java {
		b.failures, b.dials, b.notBefore = 0, 0, 0
	}
	p.acc.touch(id)
	return p.settle(now, out)
}

// OnConnectFailed says that the connection asked for could not be opened.
// The Java client tries again after reconnect.backoff.ms. kgo dials for a
// request, which fails: when refused, its partitions wait for metadata; when
// nobody answers, it dials once more, then backs off (broker.go handleReq,
// sink.go handleReqClientErr).
func (p *Producer) OnConnectFailed(now sim.Time, id kafka.BrokerID, why ConnectFailure, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.dead || b.state != connectionPending {
		return out
	}
	p.acc.sweep()
	b.state, b.lost = connectionNone, true
	switch {
	case p.client == scenario.Java:
		b.dials++
		p.backOffConnection(now, id)
	case why == ConnectionRefused:
		b.redialed = false
		out = p.refusedKgo(now, id, out)
	case !b.redialed:
		b.redialed = true
	default:
		b.redialed = false
		p.backOffKgo(now, id)
	}
	p.acc.touch(id)
	return p.settle(now, out)
}

// backOffConnection is ClusterConnectionStates.disconnected and
// DefaultMetadataUpdater.handleServerDisconnect: metadata that could not be asked for
// because of it counts as a failed request.
func (p *Producer) backOffConnection(now sim.Time, id kafka.BrokerID) {
	b := &p.connections.brokers[id]
	b.tried = now
	if p.metadata.known && p.metadata.due(now, p.config.MetadataMaxAge) <= now {
		p.metadataFailed(now)
	}
	b.notBefore = now.Add(p.jitter(p.config.ReconnectBackoff, p.config.ReconnectBackoffMax, b.failures))
	b.failures++
	p.metadata.wanted = true
}

// OnDisconnected says that the peer closed or reset the open connection, as
// when its process dies: all requests in flight on it have failed.
func (p *Producer) OnDisconnected(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	if p.dead || p.connections.brokers[id].state != connectionOpen {
		return out
	}
	p.acc.sweep()
	out = p.dropConnection(now, id, ProduceNetworkError, out)
	return p.settle(now, out)
}

// timeOutRequests gives up the connections whose oldest request has been
// without an answer for too long (NetworkClient.handleTimedOutRequests).
func (p *Producer) timeOutRequests(now sim.Time, out []Effect) []Effect {
	for id := range p.connections.brokers {
		head := p.connections.brokers[id].requestHead
		if head == noRequest || p.connections.requests[head].deadline > now {
			continue
		}
		out = append(out, Effect{Kind: DisconnectFrom, Broker: kafka.BrokerID(id)})
		out = p.dropConnection(now, kafka.BrokerID(id), ProduceTimedOut, out)
	}
	return out
}

// dropConnection fails every request in flight to a broker, oldest first.
func (p *Producer) dropConnection(now sim.Time, id kafka.BrokerID, code ProduceError, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	b.state, b.lost = connectionNone, true
	b.throttled, b.paced, b.unread = 0, false, false
	if p.client == scenario.Java {
		b.dials = 0
		if p.metadata.asked && p.metadata.node == id {
			p.metadataFailed(now)
		}
		p.backOffConnection(now, id)
	}
	for b.requestHead != noRequest {
		first := p.connections.closeRequest(now, b.requestHead)
		if p.client == scenario.FranzGo {
			out = p.brokenKgo(now, id, first, out)
			continue
		}
		for batch := first; batch != NoBatch; batch = p.acc.batches[batch].Next {
			part := p.acc.batches[batch].Partition
			out = p.completeJava(now, batch, BatchResult{Error: code, Offset: -1, Leader: kafka.NoBroker}, out)
			p.acc.refresh(now, part)
		}
	}
	p.acc.touch(id)
	return out
}
