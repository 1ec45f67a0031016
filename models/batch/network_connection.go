package batch

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A connection is the TCP and broker-side state of one client connection to a broker, starting with
// its first SYN. A reconnect starts with fresh state.
type connection struct {
	broker       nodeID
	messageCount int32 // number of the connection's messages that are in transit or queued at either end
	// whether the client has closed the connection or died; if so, responses are dropped
	closed bool
	// whether the client's kernel has discarded the closed socket with its unsent requests
	isAborted           bool
	responsesSinceClose int32 // responses that the broker has sent since the client closed
	// arrival times of the latest request at the broker [0] and the latest response at the client [1]
	lastArrivalAt  [2]sim.Time
	lastReceivedAt sim.Time // when the broker's NIC delivered the latest request
	windowEmptyAt  sim.Time // when TCP will have acknowledged all requests so far; see requestReadDelay
	activeRequest  msgID    // request that the broker is handling, or noMessage
	mutedUntil     sim.Time // when the broker finishes sending the latest response
	// end of quota throttling; the broker reads no requests from the connection before this time
	throttledUntil   sim.Time
	queuedRequests   messageQueue
	congestionWindow congestionWindow
}

// responsesUntilCloseDetected is the number of responses after which a broker notices that the
// client has closed the connection: the first triggers a reset, and the second cannot be written.
// Requests queued behind those two are discarded (common/network/Selector.java, closingChannels).
const responsesUntilCloseDetected = 2

// A connectionPool holds all connections between clients and brokers.
type connectionPool struct {
	all                      []connection
	freeIDs                  []connID
	currentByClientAndBroker []connID // latest connection for each client and broker
	brokerCount              int
}

// newConnectionPool returns a pool with one connection from each client to each broker.
func newConnectionPool(clients, brokers int) connectionPool {
	c := connectionPool{currentByClientAndBroker: make([]connID, clients*brokers), brokerCount: brokers}
	for i := range c.currentByClientAndBroker {
		c.currentByClientAndBroker[i] = c.open(nodeID(i % brokers))
	}
	return c
}

func (c *connectionPool) open(broker nodeID) connID {
	id := connID(len(c.all))
	if n := len(c.freeIDs); n > 0 {
		id = c.freeIDs[n-1]
		c.freeIDs = c.freeIDs[:n-1]
	} else {
		c.all = append(c.all, connection{})
	}
	c.all[id] = connection{broker: broker, activeRequest: noMessage, queuedRequests: emptyMessageQueue()}
	return id
}

// closeAndReopen closes a client's connection to a broker on the client side and opens a new one for
// subsequent requests.
func (c *connectionPool) closeAndReopen(client producerID, broker nodeID) {
	slot := &c.currentByClientAndBroker[int(client)*c.brokerCount+int(broker)]
	old := *slot
	*slot = c.open(broker)
	c.all[old].closed = true
	c.freeIfUnused(old)
}

// freeIfUnused returns a closed connection to the free list once no message refers to it.
func (c *connectionPool) freeIfUnused(id connID) {
	if s := &c.all[id]; s.closed && s.messageCount == 0 {
		c.freeIDs = append(c.freeIDs, id)
	}
}

// lastArrival returns a pointer to the arrival time of the latest message in one direction of m's
// connection. The time may be in the future.
func (c *connectionPool) lastArrival(m *message, toClient bool) *sim.Time {
	direction := 0
	if toClient {
		direction = 1
	}
	return &c.all[m.conn].lastArrivalAt[direction]
}

// connectionTo returns the current connection from the client at node to broker b. Requests on one
// connection stay in order. A producer sends its produce requests on this connection. A franz-go
// consumer uses it as its general-purpose connection to the broker.
func (n *network) connectionTo(node, b nodeID) connID {
	return n.connections.currentByClientAndBroker[int(n.producerOf(node))*n.topology.brokerCount+int(b)]
}

// closeConnection closes a client's connection to broker b on the client side.
func (n *network) closeConnection(node, b nodeID) {
	n.connections.closeAndReopen(n.producerOf(node), b)
	n.reconnect(channel{node, b, int32(n.connectionTo(node, b))})
}

// attachToConnection assigns a message to a connection, which keeps it in order with the other
// messages there.
func (n *network) attachToConnection(id msgID, conn connID) {
	n.messages[id].conn = conn
	if conn >= 0 {
		n.connections.all[conn].messageCount++
	}
}

// lastResponseArrival returns when the latest response on a connection reached, or will reach, the
// client.
func (n *network) lastResponseArrival(conn connID) sim.Time {
	return n.connections.all[conn].lastArrivalAt[1]
}

// isResponseOnClosedConnection reports whether a message is a response on a connection that the
// client has closed.
func (n *network) isResponseOnClosedConnection(m *message) bool {
	return m.conn >= 0 && n.isClient(m.to) && n.connections.all[m.conn].closed
}

// isLostWithOrphanedSocket reports whether a request is never retransmitted, because the client has closed
// its connection and the kernel has given up on it. The connection's later requests are lost too.
func (n *network) isLostWithOrphanedSocket(m *message) bool {
	if m.conn < 0 || !n.isClient(m.from) {
		return false
	}
	c := &n.connections.all[m.conn]
	c.isAborted = c.isAborted || (c.closed && m.exceedsOrphanTimeout)
	return c.isAborted
}

// holdRequestIfMuted holds a request back while its connection is muted, and reports whether it did. A
// connection is muted while the broker handles an earlier request from it. If the broker has
// noticed that the connection is closed, the request is dropped.
func (n *network) holdRequestIfMuted(now sim.Time, id msgID) bool {
	m := &n.messages[id]
	c := &n.connections.all[m.conn]
	switch {
	case m.hasOwnConnection && now >= c.throttledUntil:
		return false
	case m.hasOwnConnection:
		n.engine.Schedule(c.throttledUntil, evTakeRequestFromSocket, m.to, int64(id))
	case c.responsesSinceClose >= responsesUntilCloseDetected:
		n.handler.dropMessage(now, id)
	case c.activeRequest != noMessage:
		n.pushMessage(&c.queuedRequests, id)
	case now < c.mutedUntil:
		n.engine.Schedule(c.mutedUntil, evTakeRequestFromSocket, m.to, int64(id))
	default:
		c.activeRequest = id
		return false
	}
	return true
}

// afterResponseSent updates a connection whose response leaves the broker at the given time. It
// unmutes the connection, or drops its requests if the broker notices that it is closed.
func (n *network) afterResponseSent(conn connID, at sim.Time) {
	c := &n.connections.all[conn]
	if c.closed {
		c.responsesSinceClose++
	}
	if c.responsesSinceClose >= responsesUntilCloseDetected {
		n.dropQueuedRequests(at, c)
		return
	}
	n.unmuteConnection(conn, at)
}

// unmuteConnection lets a broker read the next request from a connection at the given time, or later if the
// client is throttled.
func (n *network) unmuteConnection(conn connID, at sim.Time) {
	c := &n.connections.all[conn]
	at = max(at, c.throttledUntil)
	c.activeRequest = noMessage
	c.mutedUntil = at
	if next := n.popMessage(&c.queuedRequests); next != noMessage {
		n.engine.Schedule(at, evTakeRequestFromSocket, n.messages[next].to, int64(next))
	}
}

// unreadAcksZeroBatches returns the batches that producers with acks=0 consider sent, and that a
// running broker is still going to read.
func (n *network) unreadAcksZeroBatches() (batches []batchID) {
	for i := range n.messages {
		m := &n.messages[i]
		if m.kind != msgProduce || scenario.Acks(m.acks) != scenario.AcksNone || m.blockedByNetworkFault ||
			m.isUnwritten {
			continue
		}
		if to := &n.processes[m.to]; to.up && !to.paused && to.incarnation == m.toIncarnation {
			for k := range m.partitions {
				batches = append(batches, m.partitions[k].batch)
			}
		}
	}
	return batches
}

// dropQueuedRequests clears a connection's active request and drops the requests queued behind it.
func (n *network) dropQueuedRequests(now sim.Time, c *connection) {
	c.activeRequest = noMessage
	for id := n.popMessage(&c.queuedRequests); id != noMessage; id = n.popMessage(&c.queuedRequests) {
		n.handler.dropMessage(now, id)
	}
}
