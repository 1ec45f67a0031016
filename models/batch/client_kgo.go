package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/sim"
)

// A kgoClient holds the state that a franz-go producer or consumer needs for requests that any
// broker can answer, such as Metadata.
type kgoClient struct {
	brokerRotation
	// conns holds the general-purpose connection to each broker. It carries all requests except
	// fetches, produce requests and requests that may block at the broker.
	conns []kgoConn

	metadataBroker         nodeID   // broker with the pending Metadata request
	failedMetadataAttempts int32    // number of failed attempts of the current Metadata request
	firstMetadataAttemptAt sim.Time // time of the first attempt of the current Metadata request

	retryBackoff, retryBackoffMax time.Duration
	requestTimeout                time.Duration // how long the client waits for a response
	dialTimeout                   time.Duration // how long the client tries to connect
}

// reset clears the broker rotation and all connections, as when the client's process starts.
func (k *kgoClient) reset() {
	k.brokerRotation.reset()
	for b := range k.conns {
		k.conns[b].incarnation = notConnected
	}
}

// kgoClientOf returns the franz-go client on node, or nil if the node uses another client library.
func (cl *clients) kgoClientOf(node nodeID) *kgoClient {
	if int(node) < cl.topology.firstMemberNode {
		if p := &cl.cluster.producers[cl.producerOf(node)]; p.rules.DialsPerRequest {
			return &p.kgo
		}
	} else if m := &cl.cluster.consumers.members[cl.memberOf(node)]; m.rules.DialsPerRequest {
		return &m.kgo
	}
	return nil
}

// A kgoConn is a franz-go client's connection to a broker. franz-go reads from a connection only
// while it waits for a response, so it does not notice when a broker closes an idle connection, and
// the next request on it fails (pkg/kgo/broker.go loadConnection, handleResps).
type kgoConn struct {
	incarnation incarnation // incarnation of the connected broker, or notConnected
	lastUsedAt  sim.Time
}

// isOpen reports whether franz-go considers the connection open. The broker may already have closed
// it.
func (p *kgoConn) isOpen(now sim.Time) bool {
	return p.incarnation != notConnected && now.Sub(p.lastUsedAt) <= clientrules.FranzGoIdleTimeout
}

// getOrOpenKgoConn returns a franz-go client's connection to broker b, and opens it if necessary. A new
// connection costs two round trips: the TCP handshake and ApiVersions. franz-go tries to connect
// twice before it fails the request (broker.go handleReq), so an unresponsive machine costs twice
// the timeout. A paused process accepts the connection but does not answer ApiVersions.
func (cl *clients) getOrOpenKgoConn(now sim.Time, node, b nodeID, p *kgoConn) brokerConn {
	to := brokerConn{broker: b, connectionID: -1, readyAt: now, requestTimeout: cl.kgoClientOf(node).requestTimeout}
	if !p.isOpen(now) {
		p.incarnation = cl.net.incarnationOf(b)
		for range 4 {
			to.readyAt = to.readyAt.Add(cl.net.drawOneWayDelay(node, b, int32(node)))
		}
		if cl.wouldDialTimeOut(node, b) {
			to.dialTimeout = cl.kgoClientOf(node).dialTimeout
			to.requestTimeout = to.dialTimeout
		}
		to.requestTimeout *= 2
	}
	p.lastUsedAt = now
	to.incarnation = p.incarnation
	return to
}

// wouldDialTimeOut reports whether a connection attempt from node to broker b would be neither
// accepted nor rejected, because the broker's machine is down or unreachable.
func (cl *clients) wouldDialTimeOut(node, b nodeID) bool {
	return !cl.net.processes[b].hostUp || !cl.net.canReach(node, b)
}

// attachToKgoConn puts a franz-go consumer's message on its general-purpose connection, behind any
// unanswered requests. For example, an offset commit that waits for a dead follower delays a
// metadata request by seconds, and the response then lists the new leaders. It does nothing for
// Java consumers, which have a separate connection to the coordinator.
func (cl *clients) attachToKgoConn(now sim.Time, i memberID, id msgID) {
	m := &cl.cluster.consumers.members[i]
	if !m.rules.DialsPerRequest {
		return
	}
	msg := &cl.net.messages[id]
	cl.net.attachToConnection(id, cl.kgoConnID(now, m, msg.to))
	p := &m.kgo.conns[msg.to]
	p.incarnation = msg.toIncarnation
	p.lastUsedAt = now
}

// kgoConnID returns the network ID of a franz-go consumer's general-purpose connection to broker b.
// If that connection has been closed, a new one replaces it.
func (cl *clients) kgoConnID(now sim.Time, m *memberState, b nodeID) connID {
	if !m.kgo.conns[b].isOpen(now) {
		cl.net.closeConnection(m.node, b)
	}
	return cl.net.connectionTo(m.node, b)
}

// getOrOpenNextBrokerConn returns a franz-go client's connection to the next broker in its rotation.
func (cl *clients) getOrOpenNextBrokerConn(now sim.Time, node nodeID, k *kgoClient) brokerConn {
	b, seed := k.next()
	if seed {
		return cl.getOrOpenKgoConn(now, node, b, &kgoConn{incarnation: notConnected})
	}
	conn := int32(-1)
	if int(node) >= cl.topology.firstMemberNode {
		conn = int32(cl.kgoConnID(now, &cl.cluster.consumers.members[cl.memberOf(node)], b))
	}
	to := cl.getOrOpenKgoConn(now, node, b, &k.conns[b])
	to.connectionID = connID(conn)
	return to
}
