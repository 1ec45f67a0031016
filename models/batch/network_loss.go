package batch

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/sim"
)

// This file carries messages across links that lose packets. Each connection on such a link is simulated packet by
// packet (package tcp), until the fault has ended and its last delayed message has arrived.

// A channel identifies one of the TCP connections that a node has opened to a server.
type channel struct {
	client, server nodeID
	// a connID or a constant below; for a broker, a controller channel or a fetcher, numbered after those
	use int32
}

// These are the uses of a client's connections that have no connID. The first equals message.conn for such messages.
const (
	fetchChannel       = -1 // also carries the requests that any broker can answer
	coordinatorChannel = -2
)

// lossyLinks holds the connections that packet loss affects.
type lossyLinks struct {
	byChannel map[channel]*lossyConnection
	busy      map[int64]*lossyConnection // those with messages in transit, including replaced ones, by their ID
	lastID    int64
}

// A lossyConnection is a TCP connection and the messages in its two streams.
type lossyConnection struct {
	*tcp.Connection
	channel
	id        int64
	inTransit [2][]messageInTransit // by the tcp.Side that sends them
	eventAt   sim.Time              // of the pending evTCPStep; other ones are stale
}

// A messageInTransit is a message whose last byte TCP has not delivered yet.
type messageInTransit struct {
	id    msgID
	end   int64    // offset in the stream after its last byte
	dueAt sim.Time // when it would arrive without packet loss
}

func (c *lossyConnection) isBusy() bool {
	return c != nil && len(c.inTransit[tcp.Client])+len(c.inTransit[tcp.Server]) > 0
}

// losesPackets reports whether a fault drops some, but not all, of the packets between two nodes.
func (n *network) losesPackets(a, b nodeID) bool {
	if n.linkFaultCount == 0 {
		return false
	}
	f := &n.linkFaults[n.linkIndex(a, b)]
	return f.packetLossProbability > 0 && f.blockingFaultCount == 0
}

func (f *fetcher) channel() channel {
	return channel{f.follower, f.leader, controllerChannelCount + int32(f.id)}
}

// channelOf returns the connection of a request or response.
func (n *network) channelOf(m *message) channel {
	c := channel{max(m.from, m.to), m.brokerEnd(), int32(m.conn)}
	switch m.kind { //nolint:exhaustive // the default covers the remaining messages of clients
	case msgReplicaFetch, msgReplicaFetchReply:
		return n.fetchers[m.fetcher].channel()
	case msgControllerRequest:
		return channel{m.from, m.to, int32(controllerChannelFor(m.requestSubtype))}
	case msgControllerReply:
		return channel{m.to, m.from, int32(controllerChannelFor(m.requestSubtype))}
	case msgConnect, msgConnected:
		c.use = int32(n.connectionTo(c.client, c.server))
	case msgGroupRequest, msgGroupReply, msgOffsetCommit, msgOffsetCommitReply, msgOffsetFetch, msgOffsetFetchReply:
		if m.conn < 0 && m.requestSubtype != groupFindCoordinator {
			c.use = coordinatorChannel
		}
	}
	return c
}

// pathOf returns the current state of a channel's link.
func (n *network) pathOf(c channel) tcp.Path {
	f := &n.linkFaults[n.linkIndex(c.client, c.server)]
	path := tcp.Path{
		Delay:  n.delayFromRandomBits(c.client, c.server, 1<<63) + f.delay,
		Jitter: f.jitter,
		Loss:   f.packetLossProbability,
	}
	if f.blockingFaultCount > 0 {
		path.Loss = 1
	}
	return path
}

// addLossyConnection starts to simulate a channel's connection, which replaces any earlier one.
func (n *network) addLossyConnection(key channel, isOpen bool) *lossyConnection {
	l := &n.lossyLinks
	l.lastID++
	if l.byChannel == nil {
		l.byChannel = map[channel]*lossyConnection{}
		l.busy = map[int64]*lossyConnection{}
	}
	c := &lossyConnection{
		Connection: tcp.New(n.pathOf(key), isOpen, &n.latencyRNGs[key.client]),
		channel:    key,
		id:         l.lastID,
		eventAt:    sim.Never,
	}
	l.byChannel[key] = c
	return c
}

// reconnect makes later requests on a channel use a new connection, which does not wait for the old one's timeouts.
func (n *network) reconnect(key channel) {
	delete(n.lossyLinks.byChannel, key)
	if n.losesPackets(key.client, key.server) {
		n.addLossyConnection(key, false)
	}
}

// forgetHealedConnections stops simulating the packets of idle connections whose links no longer lose any.
func (n *network) forgetHealedConnections() {
	maps.DeleteFunc(n.lossyLinks.byChannel, func(key channel, c *lossyConnection) bool {
		return !c.isBusy() && !n.losesPackets(key.client, key.server)
	})
}

// lossyConnectionOf returns the connection that carries a message packet by packet, or nil if packet loss does not
// affect the message. A response uses the connection of its request.
func (n *network) lossyConnectionOf(m *message) *lossyConnection {
	isLossy := n.losesPackets(m.from, m.to)
	if !isLossy && len(n.lossyLinks.busy) == 0 {
		return nil
	}
	c := m.lossyConnection
	key := n.channelOf(m)
	if c == nil {
		if m.connectTimeout > 0 && m.from == key.client && m.conn < 0 {
			n.reconnect(key)
		}
		c = n.lossyLinks.byChannel[key]
	}
	switch {
	case !isLossy && !c.isBusy():
		return nil
	case c == nil:
		return n.addLossyConnection(key, true)
	}
	return c
}

// sendOnLossyConnection passes a message to TCP. Without any fault, it would arrive at the given time, which includes
// windowDelay. The wait from then on is charged to the link's delay and to packet loss.
func (n *network) sendOnLossyConnection(c *lossyConnection, id msgID, arrive sim.Time, windowDelay time.Duration) {
	m := &n.messages[id]
	f := &n.linkFaults[n.linkIndex(c.client, c.server)]
	side := tcp.Server
	window := n.windowBytes(m)
	if m.from == c.client {
		// receiveAtBroker limits requests.
		side = tcp.Client
		window = math.MaxInt64
	}
	dueAt := arrive.Add(max(0, f.delay-f.jitter))
	n.traceDelay(m, arrive, dueAt, stageLinkDelay, m.brokerEnd())
	if m.trace != nil { // The request may time out before the end of this delay is known.
		m.trace.delays.add(dueAt, sim.Never, stagePacketLoss, m.brokerEnd())
	}
	if path := n.pathOfFetch(m); path != nil {
		path.noteTransit(m, dueAt, windowDelay, 0)
		path.enter(dueAt, stagePacketLoss)
	}
	c.Advance(n.engine.Now()-1, n.pathOf(c.channel))
	c.inTransit[side] = append(c.inTransit[side], messageInTransit{
		id, c.Write(side, m.leftMachineAt, max(1, m.bytes), window), dueAt,
	})
	m.lossyConnection = c
	n.lossyLinks.busy[c.id] = c
	n.scheduleTCPStep(c)
}

func (n *network) scheduleTCPStep(c *lossyConnection) {
	if at := max(n.engine.Now(), c.NextEventAt()); at < c.eventAt {
		c.eventAt = at
		n.engine.Schedule(at, evTCPStep, c.client, c.id)
	}
}

// onTCPStep advances a connection and delivers its complete messages. An idle connection has no events, and catches up
// when it gets its next message.
func (n *network) onTCPStep(now sim.Time, id int64) {
	c := n.lossyLinks.busy[id]
	if c == nil || c.eventAt != now {
		return
	}
	path := n.pathOf(c.channel)
	c.Advance(now, path)
	for side, queue := range c.inTransit {
		for ; len(queue) > 0 && queue[0].end <= c.Delivered(tcp.Side(side)); queue = queue[1:] {
			n.deliverFromLossyConnection(now, queue[0], path.Delay)
		}
		c.inTransit[side] = queue
	}
	c.eventAt = sim.Never
	if c.isBusy() {
		n.scheduleTCPStep(c)
		return
	}
	delete(n.lossyLinks.busy, id)
	if path.Loss == 0 && n.lossyLinks.byChannel[c.channel] == c {
		delete(n.lossyLinks.byChannel, c.channel)
	}
}

// tracePendingLoss notes how long packet loss has held up a fetcher's request or response so far.
func (n *network) tracePendingLoss(now sim.Time, f *fetcher) {
	if len(n.lossyLinks.busy) == 0 {
		return
	}
	if c := n.lossyLinks.byChannel[f.channel()]; c != nil {
		for _, x := range slices.Concat(c.inTransit[:]...) {
			n.traceDelay(&n.messages[x.id], x.dueAt, now, stagePacketLoss, c.server)
		}
	}
}

// deliverFromLossyConnection schedules the arrival of a message whose last packet has arrived after the given delay.
func (n *network) deliverFromLossyConnection(now sim.Time, x messageInTransit, delay time.Duration) {
	m := &n.messages[x.id]
	m.exceedsOrphanTimeout = now.Sub(m.leftMachineAt) >= tcpOrphanTimeout
	m.leftMachineAt = max(m.leftMachineAt, now.Add(-delay)) // Retransmissions end with the sender's machine.
	if m.trace != nil && m.trace.delays.end() == sim.Never {
		last := len(m.trace.delays) - 1
		open := m.trace.delays[last]
		m.trace.delays = m.trace.delays[:last]
		m.trace.delays.add(open.from, x.dueAt, open.stage, open.broker) // An earlier delay may have merged with it.
	}
	n.traceDelay(m, x.dueAt, now, stagePacketLoss, m.brokerEnd())
	n.scheduleArrival(max(now, x.dueAt), x.id)
}
