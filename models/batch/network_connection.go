package batch

import "github.com/kafkasim/kafkasim/sim"

// A connection is a client's to a broker, from its first SYN on: what TCP and the broker
// keep of it. The next one between the two begins with nothing of it.
type connection struct {
	broker     nodeID
	messages   int32       // that travel on it, or wait at its ends
	closed     bool        // its client has closed it, or is gone: no answer reaches anybody
	unheard    int32       // answers since then
	arrivals   [2]sim.Time // when the last one was there: requests at the broker, answers at the client
	received   sim.Time    // when the broker's NIC had delivered its last request
	current    msgID       // the request that the broker has in hand, until its response has left; noMessage: none
	mutedUntil sim.Time    // when its last response has left
	throttled  sim.Time    // until then the broker reads nothing, for the client's quota
	queue      messageQueue
}

// deafAfter is how many answers on a closed connection a broker sends until it knows: the
// first is met by a reset, the second cannot be written. What the client had sent behind
// these requests is forgotten (common/network/Selector.java, closingChannels).
const deafAfter = 2

// connections are all those between clients and brokers.
type connections struct {
	all     []connection
	free    []connID
	present []connID // the latest one, by client and broker
	brokers int
}

// newConnections gives each client one to each broker.
func newConnections(clients, brokers int) connections {
	c := connections{present: make([]connID, clients*brokers), brokers: brokers}
	for i := range c.present {
		c.present[i] = c.open(nodeID(i % brokers))
	}
	return c
}

func (c *connections) open(broker nodeID) connID {
	id := connID(len(c.all))
	if n := len(c.free); n > 0 {
		id, c.free = c.free[n-1], c.free[:n-1]
	} else {
		c.all = append(c.all, connection{})
	}
	c.all[id] = connection{broker: broker, current: noMessage, queue: emptyQueue()}
	return id
}

// renew ends the connection of a client to a broker, as the client sees it: its next
// request travels on another one.
func (c *connections) renew(client producerID, broker nodeID) {
	at := &c.present[int(client)*c.brokers+int(broker)]
	old := *at
	*at = c.open(broker)
	c.all[old].closed = true
	c.recycle(old)
}

// recycle lets a closed connection be used for another one when nothing is left of it.
func (c *connections) recycle(id connID) {
	if s := &c.all[id]; s.closed && s.messages == 0 {
		c.free = append(c.free, id)
	}
}

// arrival is when the last message on a connection in the direction of m was, or will be,
// at its end.
func (c *connections) arrival(m *message, toClient bool) *sim.Time {
	way := 0
	if toClient {
		way = 1
	}
	return &c.all[m.conn].arrivals[way]
}

// connection is the one of a client node to broker b that keeps its requests in order: a
// producer's for produce requests, a kgo member's for all that peers stand for.
func (n *network) connection(node, b nodeID) connID {
	return n.connections.present[int(n.producerOf(node))*n.plan.brokers+int(b)]
}

// hangUp ends that connection at the client's end.
func (n *network) hangUp(node, b nodeID) {
	n.connections.renew(n.producerOf(node), b)
}

// board puts a message on a connection.
func (n *network) board(id msgID, conn connID) {
	n.messages[id].conn = conn
	if conn >= 0 {
		n.connections.all[conn].messages++
	}
}

// lastAnswer is when the last answer on a client connection has reached the client, or will.
func (n *network) lastAnswer(conn connID) sim.Time { return n.connections.all[conn].arrivals[1] }

// unheard says whether a message is an answer on a connection that its client has closed.
func (n *network) unheard(m *message) bool {
	return m.conn >= 0 && n.client(m.to) && n.connections.all[m.conn].closed
}

// mute keeps a request back while its broker has another one of the connection in hand, and
// says whether it does.
func (n *network) mute(now sim.Time, id msgID) bool {
	m := &n.messages[id]
	c := &n.connections.all[m.conn]
	switch {
	case c.unheard >= deafAfter:
		n.handler.dropped(now, id)
	case c.current != noMessage:
		n.push(&c.queue, id)
	case now < c.mutedUntil:
		n.engine.Schedule(c.mutedUntil, evReceive, m.to, int64(id))
	default:
		c.current = id
		return false
	}
	return true
}

// answeredOn lets a broker go on with a connection on which a response leaves at at.
func (n *network) answeredOn(conn connID, at sim.Time) {
	c := &n.connections.all[conn]
	if c.closed {
		c.unheard++
	}
	if c.unheard >= deafAfter {
		n.emptyConnection(at, c)
		return
	}
	n.unmute(conn, at)
}

// unmute lets a broker take the next request of a client connection once the
// response to the one before has left, at at.
func (n *network) unmute(conn connID, at sim.Time) {
	c := &n.connections.all[conn]
	at = max(at, c.throttled)
	c.current, c.mutedUntil = noMessage, at
	if next := n.pop(&c.queue); next != noMessage {
		n.engine.Schedule(at, evReceive, n.messages[next].to, int64(next))
	}
}

// emptyConnection forgets the request that is in hand on a connection, and those behind it.
func (n *network) emptyConnection(now sim.Time, c *connection) {
	c.current = noMessage
	for id := n.pop(&c.queue); id != noMessage; id = n.pop(&c.queue) {
		n.handler.dropped(now, id)
	}
}
