package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// requestTimes holds the times at which a produce request passed its milestones. A milestone that it has
// not reached is Never.
type requestTimes struct {
	sentAt      sim.Time // the producer created the request
	arrivedAt   sim.Time // it reached the broker's machine
	activeAt    sim.Time // the broker turned to it, after the earlier requests of its connection
	appendedAt  sim.Time
	committedAt sim.Time // the response was ready
	servedAt    sim.Time // the response left the broker's process
}

func unsentRequestTimes() requestTimes {
	return requestTimes{sim.Never, sim.Never, sim.Never, sim.Never, sim.Never, sim.Never}
}

// A requestTrace follows one produce request and its response.
type requestTrace struct {
	requestTimes
	delays         spanList
	throttledUntil sim.Time
	message        msgID
	broker         nodeID
	incarnation    incarnation   // of the broker, when the connection was made
	next           *requestTrace // in the connection's queue or the free list
}

// A connectionTrace holds what delayed the successive connections of a producer instance to one broker.
//
// A broker handles the requests of a connection one at a time, so their delays form one history. The delays
// of a request or response in transit enter it only for the time in which the broker had no other request.
type connectionTrace struct {
	delays         spanLog
	first, last    *requestTrace // the unanswered requests
	servedAt       sim.Time      // when the broker finished with the latest answered request
	responseDelays spanList      // the delays of that request after servedAt
}

// addResponseDelays adds the delays of the latest response to the history, up to the given time.
func (t *connectionTrace) addResponseDelays(until sim.Time) {
	if len(t.responseDelays) > 0 {
		t.delays.extend(func(out *spanList) { t.responseDelays.copyBetween(out, t.servedAt, until, allStages, nil) })
	}
}

// addRequestDelays adds the delays of the oldest unanswered request to the history, up to the given time.
func (t *connectionTrace) addRequestDelays(n *network, until sim.Time) {
	t.addResponseDelays(t.first.sentAt)
	for _, s := range t.first.delays {
		s.from = max(s.from, t.servedAt, t.delays.end)
		s.to = min(s.to, until)
		t.delays.extend(func(out *spanList) { n.appendDelay(out, s, nil) })
	}
	t.delays.limitLength()
}

// traceRequest starts the trace of a produce request that producer instance i is about to send.
func (c *cluster) traceRequest(now sim.Time, i producerID, id msgID) {
	m := &c.net.messages[id]
	r := c.writes.freeTraces
	if r == nil {
		r = new(requestTrace)
	}
	c.writes.freeTraces = r.next
	r.requestTimes = unsentRequestTimes()
	r.delays = r.delays[:0]
	r.throttledUntil = 0
	r.next = nil
	r.sentAt = now
	r.message = id
	r.broker = m.to
	r.incarnation = m.toIncarnation
	t := &c.writes.producers[i].connections[m.to]
	if t.first == nil {
		t.first = r
	} else {
		t.last.next = r
	}
	t.last = r
	m.trace = r
}

// finishRequest ends the trace of a request that was answered or, with acks=0, read. It ignores a request
// whose connection has been closed, and the delays of one that has overtaken an older one.
func (c *cluster) finishRequest(i producerID, r *requestTrace) {
	p := &c.writes.producers[i]
	t := &p.connections[r.broker]
	p.answered = r
	if t.first != r {
		if c.producers[i].rules.ConnectionPerRequest {
			t.removeLaterRequest(r)
		}
		return
	}
	if len(r.delays) > 0 || len(t.responseDelays) > 0 {
		t.addRequestDelays(c.net, r.servedAt)
	}
	if r.throttledUntil > r.servedAt {
		t.delays.add(r.servedAt, r.throttledUntil, stageThrottled, r.broker)
	}
	t.responseDelays = t.responseDelays[:0]
	if r.delays.end() > r.servedAt {
		r.delays.copyBetween(&t.responseDelays, r.servedAt, sim.Never, allStages, nil)
	}
	if p.finished != nil {
		p.finished.next = c.writes.freeTraces
		c.writes.freeTraces = p.finished
	}
	t.first = r.next
	t.servedAt = r.servedAt
	p.finished = r
}

// removeLaterRequest removes a request other than the oldest from the unanswered ones.
func (t *connectionTrace) removeLaterRequest(r *requestTrace) {
	for before := t.first; before != nil; before = before.next {
		if before.next == r {
			before.next = r.next
			if t.last == r {
				t.last = before
			}
			return
		}
	}
}

// connectionDelays returns the history of producer instance i's connection to broker b. If the history is
// needed beyond the latest answered request, it is first brought up to date.
func (c *cluster) connectionDelays(i producerID, b nodeID, until sim.Time) *spanLog {
	t := &c.writes.producers[i].connections[b]
	if until > t.servedAt {
		c.traceUnansweredRequest(i, b)
	}
	return &t.delays
}

// traceUnansweredRequest adds to a connection's history what has delayed its oldest request until now.
func (c *cluster) traceUnansweredRequest(i producerID, b nodeID) {
	now := c.engine.Now()
	t := &c.writes.producers[i].connections[b]
	r := t.first
	if r == nil {
		t.addResponseDelays(now)
		return
	}
	silentSince := c.silentSince(i, r)
	if m := &c.net.messages[r.message]; silentSince == sim.Never && m.trace == r && m.purgatoryID != 0 {
		c.tracePendingReplication(now, m)
	}
	t.addRequestDelays(c.net, min(now, silentSince))
	t.delays.add(silentSince, now, stageDeadConnection, b)
}

// silentSince returns since when producer instance i cannot get a response to a request, or Never if it can.
func (c *cluster) silentSince(i producerID, r *requestTrace) sim.Time {
	switch p := &c.net.processes[r.broker]; {
	case p.lastDeadIncarnation == r.incarnation:
		return max(r.sentAt, p.diedAt)
	case p.lastDeadIncarnation > r.incarnation:
		return r.sentAt
	case p.paused:
		return max(r.sentAt, p.pausedAt)
	case c.net.canReach(c.producerNode(i), r.broker):
		return sim.Never
	case r.servedAt != sim.Never:
		return r.servedAt
	}
	return r.sentAt
}

// traceBrokerPause must be called before broker b resumes. It charges the pause to the requests that wait for it.
func (c *cluster) traceBrokerPause(b nodeID) {
	for i := range c.writes.producers {
		c.traceUnansweredRequest(producerID(i), b)
	}
}

// traceDisconnect notes that producer instance i has lost its connection to broker b or failed to open one.
// Until it connects again, it waits for a broker that does not answer, or else for metadata that names another.
func (c *cluster) traceDisconnect(now sim.Time, i producerID, b nodeID) {
	c.traceUnansweredRequest(i, b)
	t := &c.writes.producers[i].connections[b]
	stage := stageStaleMetadata
	if c.isSilentTo(i, b) || (c.net.isServing(b) && c.net.processes[b].diedAt <= t.servedAt) {
		stage = stageDeadConnection
	}
	t.first, t.last = nil, nil // Messages may still refer to these traces, so they are not reused.
	t.delays.enter(now, stage, b)
}

// traceConnectAttempt notes that producer instance i starts to connect to broker b.
func (c *cluster) traceConnectAttempt(now sim.Time, i producerID, b nodeID) {
	stage := stageRoundTrip
	if c.isSilentTo(i, b) {
		stage = stageDeadConnection
	}
	c.writes.producers[i].connections[b].delays.enter(now, stage, b)
}

// isSilentTo reports whether broker b would neither answer nor reset a connection of producer instance i.
func (c *cluster) isSilentTo(i producerID, b nodeID) bool {
	p := &c.net.processes[b]
	return !p.hostUp || p.paused || !c.net.canReach(c.producerNode(i), b)
}

// traceResponse ends the trace of a request whose response has reached producer instance i, and notes what
// the batches of each rejected partition wait for from now on.
func (c *cluster) traceResponse(now sim.Time, i producerID, m *message) {
	c.finishRequest(i, m.trace)
	for k := range m.partitions {
		q := &m.partitions[k]
		stage := stageEarlierRequests
		//nolint:exhaustive // other errors are final, or the next attempt succeeds
		switch producer.ProduceError(q.errorCode) {
		case producer.ProduceOutOfOrderSequence:
			stage = stageOutOfOrder
		case producer.ProduceNotLeader:
			stage = stageStaleMetadata
		case producer.ProduceTimedOut:
			stage = stageSilentFollower
		case producer.ProduceNotEnoughReplicasAfterAppend:
			stage = stageTooFewReplicas
		case producer.ProduceNotEnoughReplicas:
			stage = stageTooFewReplicas
			if c.producers[i].config.Transactional && !c.metrics.partitions[q.partition].UnderMinISR {
				stage = c.coordinatorStage(i) // The broker could not add the partition to the transaction.
			}
		}
		if stage != stageEarlierRequests || c.writes.producers[i].rejectedRouteCount > 0 {
			c.setRouteStage(now, i, q.partition, stage)
		}
	}
}

// setRouteStage notes what the batches that producer instance i queues for a partition wait for from now on.
func (c *cluster) setRouteStage(now sim.Time, i producerID, p kafka.PartitionID, stage waitStage) {
	r := c.currentRoute(i, p)
	switch {
	case r.stage == stage:
		return
	case r.stage == stageEarlierRequests:
		c.writes.producers[i].rejectedRouteCount++
	case stage == stageEarlierRequests:
		c.writes.producers[i].rejectedRouteCount--
	}
	c.changeRoute(i, p, writeRoute{now, r.broker, stage})
}
