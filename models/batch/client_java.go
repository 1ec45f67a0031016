package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A javaClient is what a Java member knows of its connections, one a broker, on which it
// fetches and asks what any broker knows (ClusterConnectionStates). It has another one to
// its coordinator.
type javaClient struct {
	nodes  []javaNode
	asked  nodeID // broker that has the metadata request, or -1
	finder nodeID // broker that has been asked for the coordinator, or -1
	draws  rng.Stream
}

// A javaNode is the connection to one broker.
type javaNode struct {
	inc      incarnation // incarnation of the broker that it leads to, or notConnected
	heard    bool        // something has been answered on it
	unnamed  bool        // metadata does not name the broker
	tried    sim.Time    // last attempt to connect, or end of a connection
	retryAt  sim.Time    // no attempt before
	failures int32       // connections in a row that have ended without an answer
	dials    int32       // of them, those that were never made
}

// forget makes it the client of a process that starts.
func (j *javaClient) forget() {
	j.asked, j.finder = -1, -1
	for b := range j.nodes {
		j.nodes[b] = javaNode{inc: notConnected}
	}
}

// answered is an answer from broker b.
func (j *javaClient) answered(b nodeID) {
	if n := &j.nodes[b]; n.inc != notConnected {
		n.heard, n.failures, n.dials = true, 0, 0
	}
}

// closed is the end of the connection to broker b, or of the attempt to make one.
func (j *javaClient) closed(now sim.Time, b nodeID, c *scenario.ConsumerConfig) {
	n := &j.nodes[b]
	if n.inc == notConnected {
		return
	}
	if n.heard {
		n.dials = 0
	} else {
		n.dials++
	}
	n.inc, n.heard, n.tried = notConnected, false, now
	n.retryAt = now.Add(producer.BackOff(&j.draws, scenario.Java, c.ReconnectBackoff, c.ReconnectBackoffMax, n.failures))
	n.failures++
}

// hear lets a Java member notice that its connection to broker b has ended, if its machine
// knows.
func (cl *clients) hear(now sim.Time, m *memberState, b nodeID) {
	if n := &m.java.nodes[b]; n.inc != notConnected && cl.ended(m.node, b, n.inc) {
		m.java.closed(now, b, &m.config.Config)
	}
}

// anyNode is the broker that a Java member asks what any of them knows, or -1 if it has just
// failed at all of them.
func (cl *clients) anyNode(now sim.Time, m *memberState) nodeID {
	j := &m.java
	return nodeID(kafka.LeastLoadedNode(len(j.nodes), j.draws.IntN(len(j.nodes)), func(i int) kafka.NodeView {
		cl.hear(now, m, nodeID(i))
		n := &j.nodes[i]
		if n.unnamed {
			return kafka.NodeView{Barred: true}
		}
		v := kafka.NodeView{Ready: n.heard, Connecting: n.inc != notConnected && !n.heard, Tried: n.tried, Barred: now < n.retryAt}
		if m.sources[i].inFlight {
			v.InFlight = 1
		}
		return v
	}))
}

// callNode is a Java member using its connection to broker b. A new one costs two round
// trips, TCP's and that of ApiVersions.
func (cl *clients) callNode(now sim.Time, m *memberState, b nodeID) line {
	cl.hear(now, m, b)
	n := &m.java.nodes[b]
	to := line{broker: b, conn: -1, ready: now, patience: m.config.Config.RequestTimeout}
	if n.inc == notConnected {
		n.inc, n.tried = cl.net.incarnation(b), now
		for range 4 {
			to.ready = to.ready.Add(cl.net.delayBetween(m.node, b, int32(m.node)))
		}
	}
	if !n.heard && cl.silent(m.node, b) {
		c := &m.config.Config
		to.dial = producer.BackOff(&m.java.draws, scenario.Java, c.ConnectTimeout, c.ConnectTimeoutMax, n.dials)
		to.patience = min(to.patience, to.dial)
	}
	to.inc = n.inc
	return to
}

// callSource is a member using its connection for fetches from broker b.
func (cl *clients) callSource(now sim.Time, m *memberState, b nodeID) line {
	if m.franzGo() {
		return cl.reach(now, m.node, b, &m.sources[b].peer)
	}
	return cl.callNode(now, m, b)
}

// nodeLost ends a Java member's connection to broker b, and the requests on it.
func (cl *clients) nodeLost(now sim.Time, i memberID, b nodeID) {
	m := &cl.cluster.consumers.members[i]
	m.java.closed(now, b, &m.config.Config)
	cl.sourceFailed(now, i, b)
	if m.java.asked == b {
		cl.metadataFailed(now, m.node, cl.metadataAsked[m.node])
	}
	if m.java.finder == b {
		m.java.finder = -1
		cl.engine.Schedule(now.Add(m.config.Config.RetryBackoff), evFindRetry, m.node, m.finding)
	}
}

// learnNodes takes over the brokers that an answer of broker from names. The first answer
// comes from a bootstrap server: the connection to that is none of the brokers'.
func (cl *clients) learnNodes(m *memberState, from nodeID) {
	m.java.answered(from)
	m.java.asked = -1
	if m.metadata.answered < 0 {
		m.java.forget()
	}
	none := cl.namesNone(from)
	for b := range m.java.nodes {
		m.java.nodes[b].unnamed = !none && !cl.names(from, nodeID(b))
	}
}

// dialCoordinator addresses a member's message to its coordinator, to which it may have to
// connect through a cut.
func (cl *clients) dialCoordinator(m *memberState, msg *message) {
	msg.toInc = m.coordinatorInc
	if !m.coordinatorHeard && cl.silent(m.node, msg.to) {
		msg.dial = m.config.Config.ConnectTimeout
	}
}
