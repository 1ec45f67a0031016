package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoIdle is when kgo closes an idle connection (config.go connIdleTimeout).
const kgoIdle = 30 * time.Second

// A kgoClient is what every franz-go client has, a producer's and a member's, to ask what
// any broker knows.
type kgoClient struct {
	rotation
	// By broker: the connection for all but fetches, produce requests and what may wait
	// at a broker.
	peers []peer

	asked nodeID   // broker that has the metadata request
	tries int32    // of it that came to nothing
	since sim.Time // its first try

	backOff, backOffMax time.Duration
	patience            time.Duration // with an answer
	dial                time.Duration // how long it tries to make a connection
}

// forget makes it the client of a process that starts.
func (k *kgoClient) forget(brokers int) {
	k.rotation.forget(brokers)
	for b := range k.peers {
		k.peers[b].inc = notConnected
	}
}

// kgo is a node's client if that is franz-go's, else nil.
func (cl *clients) kgo(node nodeID) *kgoClient {
	switch {
	case cl.net.library(node) != scenario.FranzGo:
		return nil
	case int(node) >= cl.plan.memberAt:
		return &cl.cluster.consumers.members[cl.memberOf(node)].kgo
	default:
		return &cl.cluster.producer[cl.producerOf(node)].kgo
	}
}

// A peer is a kgo client's connection to a broker. kgo reads from a connection only
// while it waits for an answer on it, so that it does not hear a broker close one that
// is idle: the next request is lost with it (pkg/kgo/broker.go loadConnection,
// handleResps).
type peer struct {
	inc  incarnation // incarnation of the broker that it leads to, or notConnected
	used sim.Time
}

// open says whether kgo has the connection, or believes so.
func (p *peer) open(now sim.Time) bool {
	return p.inc != notConnected && now.Sub(p.used) <= kgoIdle
}

// reach is a kgo client using its connection to broker b. A new one costs two round trips,
// TCP's and that of ApiVersions. kgo tries twice to make one before the request has
// failed (broker.go handleReq), so that a machine which says nothing costs it twice as
// long. A frozen process accepts the connection, but does not answer ApiVersions.
func (cl *clients) reach(now sim.Time, node, b nodeID, p *peer) line {
	to := line{broker: b, conn: -1, ready: now, patience: cl.kgo(node).patience}
	if !p.open(now) {
		p.inc = cl.net.incarnation(b)
		for range 4 {
			to.ready = to.ready.Add(cl.net.delayBetween(node, b, int32(node)))
		}
		if cl.silent(node, b) {
			to.dial = cl.kgo(node).dial
			to.patience = to.dial
		}
		to.patience *= 2
	}
	p.used = now
	to.inc = p.inc
	return to
}

// silent says whether an attempt to connect to a broker meets neither a port nor a refusal.
func (cl *clients) silent(node, b nodeID) bool {
	return !cl.net.processes[b].hostUp || !cl.net.reachable(node, b)
}

// viaPeer sends a member's message on the connection that its peers stand for, if its
// client is kgo: behind what the broker has not answered there. An offset commit that waits
// for a dead follower holds up a look for metadata by seconds, and the answer then names
// the new leaders. Java has a connection of its own for the coordinator.
func (cl *clients) viaPeer(now sim.Time, i memberID, id msgID) {
	m := &cl.cluster.consumers.members[i]
	if !m.franzGo() {
		return
	}
	msg := &cl.net.messages[id]
	cl.net.board(id, cl.peerConnection(now, m, msg.to))
	p := &m.kgo.peers[msg.to]
	p.inc, p.used = msg.toInc, now
}

// peerConnection is the connection that a kgo member's peers stand for, another one than
// before if it has been closed.
func (cl *clients) peerConnection(now sim.Time, m *memberState, b nodeID) connID {
	if !m.kgo.peers[b].open(now) {
		cl.net.hangUp(m.node, b)
	}
	return cl.net.connection(m.node, b)
}

// callNext is a kgo client turning to the next broker of its rotation.
func (cl *clients) callNext(now sim.Time, node nodeID, k *kgoClient) line {
	b, seed := k.next(cl.plan.brokers)
	if seed {
		return cl.reach(now, node, b, &peer{inc: notConnected})
	}
	conn := int32(-1)
	if int(node) >= cl.plan.memberAt {
		conn = int32(cl.peerConnection(now, &cl.cluster.consumers.members[cl.memberOf(node)], b))
	}
	to := cl.reach(now, node, b, &k.peers[b])
	to.conn = connID(conn)
	return to
}
