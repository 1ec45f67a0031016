package producer

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// connectionState is the state of a producer's connection to a broker.
type connectionState uint8

const (
	connectionNone connectionState = iota
	connectionPending
	connectionOpen
)

// A brokerConnection holds a producer's connection state for one broker.
type brokerConnection struct {
	state               connectionState
	unreachable         bool // a request or a connection attempt has failed since the last connection or election
	refusesConnections  bool // true if the broker has reset or refused the latest connection
	missingFromMetadata bool // true if the client's latest metadata does not list this broker
	isSecondDialAttempt bool // true while franz-go makes its immediate second connection attempt after a timeout
	hasResponded        bool // true once the broker has responded to a produce request (franz-go only)
	// true if a batch in the response being handled must be retried after a backoff (franz-go only)
	needsBackoff bool
	// true if the response being handled named a leader whose epoch is not newer than the known one (franz-go only)
	gotStaleLeaderHint bool
	// true if a batch in the response being handled must wait for new metadata (franz-go only)
	needsMetadata        bool
	hasLatencyStats      bool  // true once lastReadyAt and lastDrainedAt have been set
	consecutiveFailures  int32 // number of consecutive failed connections (Java) or failed requests (franz-go)
	connectFailureCount  int32 // number of consecutive connection attempts that failed to open (Java only)
	maxInFlight          int   // maximum number of requests in flight
	inFlightRequestCount int
	inFlightBytes        unit.Bytes
	unreadBytes          unit.Bytes       // size of the acks=0 requests that the broker has not read yet
	writeDeadline        sim.Time         // when the write to a full socket times out; sim.Never if the socket has room
	reconnectBackoff     ReconnectBackoff // librdkafka only
	oldestRequestIndex   int32            // index in connections.requests of the oldest request in flight, or noRequest
	newestRequestIndex   int32
	nextDrainPartition   int32    // partition from which the next produce request starts collecting batches
	backoffUntil         sim.Time // end of the backoff for connections (Java) or requests (kgo)
	// time to wake up for a batch or a metadata request that waits for the backoff to end; sim.Never if none waits
	backoffWakeAt sim.Time
	// end of the quota throttle, during which the broker reads no request from this client
	throttledUntil sim.Time
	lastAttemptAt  sim.Time // time of the last connection attempt or disconnect (Java only)
	lastReadyAt    sim.Time // last time that a batch was ready for this broker
	lastDrainedAt  sim.Time // last time that a ready batch could actually be sent
}

// connections holds a producer's state for all brokers and its requests in flight
// (NetworkClient.java, InFlightRequests.java).
type connections struct {
	rules         clientrules.Producer
	config        *scenario.ProducerConfig
	brokers       []brokerConnection // connection state of each broker, indexed by broker id
	firstBrokerID int                // the entries of brokers before this one are unused
	// timedBrokers holds the brokers that may have a request in flight, a writeDeadline or a backoffWakeAt.
	timedBrokers indexSet

	requests              []producerRequest
	firstFreeRequestIndex int32
	lastRequestSerial     int64
}

// reset closes all connections and drops their requests. Request serial numbers are not reset.
func (c *connections) reset() {
	for b := range c.brokers {
		c.brokers[b] = brokerConnection{
			oldestRequestIndex: noRequest,
			newestRequestIndex: noRequest,
			backoffWakeAt:      sim.Never,
			writeDeadline:      sim.Never,
			maxInFlight:        c.config.MaxInFlight,
		}
		if c.rules.StartsWithOneInFlight && c.config.Idempotence {
			c.brokers[b].maxInFlight = 1
		}
		if c.rules.ConnectionPerRequest {
			c.brokers[b].maxInFlight = math.MaxInt
		}
	}
	c.requests = c.requests[:0]
	c.firstFreeRequestIndex = noRequest
}

// nextDeadline returns when the next request or write times out, or an awaited backoff ends.
func (c *connections) nextDeadline() sim.Time {
	at := sim.Never
	for id := range c.timedBrokers.members {
		b := &c.brokers[id]
		at = min(at, b.backoffWakeAt, b.writeDeadline)
		if b.oldestRequestIndex != noRequest {
			at = min(at, c.requests[b.oldestRequestIndex].deadline)
		} else if min(b.backoffWakeAt, b.writeDeadline) == sim.Never {
			c.timedBrokers.remove(id)
		}
	}
	return at
}

// hasOpenListedBroker reports whether the client has an open connection to any broker in its metadata.
func (c *connections) hasOpenListedBroker() bool {
	for id := range c.brokers {
		if b := &c.brokers[id]; b.state == connectionOpen && !b.missingFromMetadata {
			return true
		}
	}
	return false
}

// wakeAfterBackoffs requests a wake-up at the end of each current backoff.
func (c *connections) wakeAfterBackoffs(now sim.Time) {
	for id := range c.brokers {
		if b := &c.brokers[id]; now < b.backoffUntil {
			b.backoffWakeAt = b.backoffUntil
			c.timedBrokers.add(int32(id))
		}
	}
}

// isUnreachable reports whether the custom partitioners take the broker to be down.
func (b *brokerConnection) isUnreachable() bool { return b.unreachable }

// HasRequestsInFlight reports whether any request to the broker is awaiting a response.
func (p *Producer) HasRequestsInFlight(id kafka.BrokerID) bool {
	return p.connections.brokers[id].inFlightRequestCount > 0 || p.metadata.isInFlightTo(id)
}

// canSendMore reports whether the connection to a broker has room for another request. A Java client's metadata
// request counts towards the limit (InFlightRequests.canSendMore).
func (p *Producer) canSendMore(id kafka.BrokerID) bool {
	b := &p.connections.brokers[id]
	count := b.inFlightRequestCount
	if p.rules.Steps == clientrules.JavaSteps && p.metadata.isInFlightTo(id) {
		count++
	}
	return count < b.maxInFlight && !p.isSocketFull(b)
}

// OnThrottle notifies the producer that the next response carries a throttle time. Java sends
// nothing to the broker during that time and extends the timeouts of its requests in flight
// (NetworkClient.maybeThrottle). kgo keeps creating requests, but they are written, and their
// timeouts start, only when the throttle ends (broker.go writeRequest). librdkafka keeps
// sending, and its requests wait in the socket.
func (p *Producer) OnThrottle(now sim.Time, id kafka.BrokerID, throttle time.Duration) {
	b := &p.connections.brokers[id]
	if !p.rules.PausesWhenThrottled {
		b.throttledUntil = now.Add(throttle)
		return
	}
	b.backoffUntil = now.Add(throttle)
	for r := b.oldestRequestIndex; r != noRequest; r = p.connections.requests[r].next {
		p.connections.requests[r].deadline = p.connections.requests[r].deadline.Add(throttle)
	}
}

// connect requests a connection to a broker. Java's setup timeout grows with the number of failed
// attempts (ClusterConnectionStates.updateConnectionSetupTimeout).
func (p *Producer) connect(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	b.state = connectionPending
	b.lastAttemptAt = now
	timeout := p.config.ConnectTimeout
	if p.rules.GrowsConnectTimeout {
		timeout = p.jitteredBackoff(timeout, p.config.ConnectTimeoutMax, b.connectFailureCount)
	}
	if p.rules.Reconnect == clientrules.BackOffPerAttempt {
		p.backOffConnectionLibrdkafka(now, b)
	}
	return append(out, Effect{Kind: ConnectTo, Broker: id, Timeout: timeout})
}

// OnConnected notifies the producer that the requested connection is open.
func (p *Producer) OnConnected(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.crashed || b.state != connectionPending {
		return out
	}
	p.acc.recycleBatches()
	b.state = connectionOpen
	b.unreachable = false
	b.refusesConnections = false
	b.isSecondDialAttempt = false
	out = p.endConnectionAttempt(now, id, false, out)
	if p.rules.Reconnect != clientrules.BackOffPerRequest {
		b.consecutiveFailures = 0
		b.connectFailureCount = 0
		b.backoffUntil = 0
	}
	p.acc.markBrokerForDrain(id)
	return p.runDueActions(now, out)
}

// OnConnectFailed notifies the producer that the requested connection could not be opened. The Java
// client retries after reconnect.backoff.ms. kgo dials on behalf of a request, which fails: if the
// connection is refused, the request's partitions wait for metadata; on a timeout, kgo dials once
// more and then backs off (broker.go handleReq, sink.go handleReqClientErr).
func (p *Producer) OnConnectFailed(now sim.Time, id kafka.BrokerID, cause ConnectFailure, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.crashed || b.state != connectionPending {
		return out
	}
	p.acc.recycleBatches()
	b.state = connectionNone
	b.unreachable = true
	b.refusesConnections = cause == ConnectionRefused
	switch {
	case p.rules.ConnectUsesRetry:
		out = p.endConnectionAttempt(now, id, true, out)
	case p.rules.Reconnect == clientrules.BackOffPerFailure:
		b.connectFailureCount++
		p.backOffConnection(now, id)
	case p.rules.Reconnect == clientrules.BackOffPerAttempt:
		p.backOffConnectionLibrdkafka(now, b)
	case cause == ConnectionRefused:
		b.isSecondDialAttempt = false
		out = p.handleConnectionRefusedKgo(now, id, out)
	case !b.isSecondDialAttempt:
		b.isSecondDialAttempt = true
	default:
		b.isSecondDialAttempt = false
		p.backOffKgo(now, id)
	}
	p.acc.markBrokerForDrain(id)
	return p.runDueActions(now, out)
}

// backOffConnection starts the Java client's reconnect backoff
// (ClusterConnectionStates.disconnected, DefaultMetadataUpdater.handleServerDisconnect). If a
// metadata update is due, the connection failure also counts as a failed metadata request.
func (p *Producer) backOffConnection(now sim.Time, id kafka.BrokerID) {
	b := &p.connections.brokers[id]
	b.lastAttemptAt = now
	if p.metadata.hasReceivedMetadata && p.metadata.nextUpdateAt(now, p.config.MetadataMaxAge) <= now {
		p.recordMetadataFailure(now)
	}
	b.backoffUntil = now.Add(p.jitteredBackoff(p.config.ReconnectBackoff, p.config.ReconnectBackoffMax,
		b.consecutiveFailures))
	b.consecutiveFailures++
	p.metadata.needsUpdate = true
}

// OnDisconnected notifies the producer that the broker closed or reset the connection, for example
// because its process died. All requests in flight on the connection fail.
func (p *Producer) OnDisconnected(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if p.crashed || (b.state != connectionOpen && b.inFlightRequestCount == 0) {
		return out
	}
	p.acc.recycleBatches()
	if b.state == connectionOpen {
		out = p.dropConnection(now, id, ProduceNetworkError, out)
	} else { // The requests have outlasted another one's timeout; see timeOutOwnConnections.
		out = p.failRequests(now, id, sim.Never, ProduceNetworkError, out)
	}
	return p.runDueActions(now, out)
}

// timeOutRequests closes the connections whose oldest request or blocked write has timed out
// (NetworkClient.handleTimedOutRequests).
func (p *Producer) timeOutRequests(now sim.Time, out []Effect) []Effect {
	for id := range p.connections.timedBrokers.members {
		b := &p.connections.brokers[id]
		head := b.oldestRequestIndex
		if b.writeDeadline > now && (head == noRequest || p.connections.requests[head].deadline > now) {
			continue
		}
		switch {
		case p.rules.KeepsSilentConnection:
			out = p.failRequests(now, kafka.BrokerID(id), now, ProduceTimedOut, out)
		case p.rules.ConnectionPerRequest && b.inFlightRequestCount > 0:
			out = p.timeOutOwnConnections(now, kafka.BrokerID(id), out)
		default:
			out = append(out, Effect{Kind: DisconnectFrom, Broker: kafka.BrokerID(id)})
			out = p.dropConnection(now, kafka.BrokerID(id), ProduceTimedOut, out)
		}
	}
	return out
}

// timeOutOwnConnections fails the requests to a broker that have timed out on connections of their own. The others can
// still get their responses, but the next request needs a new connection. The caller has one connection for them all,
// which is closed with the last request.
func (p *Producer) timeOutOwnConnections(now sim.Time, id kafka.BrokerID, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	if b.state == connectionOpen {
		b.state = connectionNone
		b.unreachable = true
	}
	out = p.failRequests(now, id, now, ProduceTimedOut, out)
	if b.inFlightRequestCount == 0 {
		b.throttledUntil = 0
		out = append(out, Effect{Kind: DisconnectFrom, Broker: id})
	}
	return out
}

// dropConnection fails every request in flight to a broker, oldest first.
func (p *Producer) dropConnection(now sim.Time, id kafka.BrokerID, code ProduceError, out []Effect) []Effect {
	b := &p.connections.brokers[id]
	b.state = connectionNone
	// A partitioner sees failed requests, but not that an idle connection has closed.
	b.unreachable = b.unreachable || b.inFlightRequestCount > 0
	b.refusesConnections = code == ProduceNetworkError
	b.throttledUntil = 0
	b.unreadBytes = 0
	b.writeDeadline = sim.Never
	if p.metadata.isInFlightTo(id) {
		out = p.failMetadataRequest(now, out)
	}
	if p.rules.Reconnect == clientrules.BackOffPerFailure {
		b.connectFailureCount = 0
		p.backOffConnection(now, id)
	}
	if p.rules.Reconnect == clientrules.BackOffPerAttempt { // rd_kafka_broker_fail
		b.backoffUntil = b.reconnectBackoff.Until
		p.metadata.needsUpdate = true
	}
	return p.failRequests(now, id, sim.Never, code, out)
}

// failRequests fails the requests in flight to a broker, oldest first, whose deadline is not after dueBy.
func (p *Producer) failRequests(
	now sim.Time,
	id kafka.BrokerID,
	dueBy sim.Time,
	code ProduceError,
	out []Effect,
) []Effect {
	for b := &p.connections.brokers[id]; b.oldestRequestIndex != noRequest &&
		p.connections.requests[b.oldestRequestIndex].deadline <= dueBy; {
		first := p.connections.removeInFlightRequest(now, b.oldestRequestIndex)
		out = p.steps.handleLostRequest(p, now, id, first, code, out)
	}
	p.acc.markBrokerForDrain(id)
	return out
}
