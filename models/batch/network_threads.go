package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// receive takes a message that a broker's NIC has delivered. A client connection is
// muted while a request of it is processed, until its response is sent
// (core/.../network/SocketServer.scala); the others need the CPU only.
func (n *network) receive(now sim.Time, id msgID) {
	m := &n.messages[id]
	if p := &n.processes[m.to]; p.paused {
		p.deferred = append(p.deferred, sim.Event{Kind: evReceive, Entity: m.to, Arg: int64(id)})
		return
	}
	if m.conn >= 0 {
		if n.mute(now, id) {
			return
		}
		// What does not fit into the socket's buffer comes while it is being read.
		if wait := n.windowWait(m, brokerWindow); wait > 0 {
			n.engine.Schedule(now.Add(wait), evRead, m.to, int64(id))
			return
		}
	}
	n.read(now, id)
}

// Each thread that a message passes takes it when it gets there: booked ahead, a
// processor would stand idle until then, which others could have used.

// read gives a message to the thread that reads it. A response goes to the thread
// that asked, which does all of it; evProcess follows. A request goes on to an I/O
// thread; evWork follows.
func (n *network) read(now sim.Time, id msgID) {
	m := &n.messages[id]
	b := int(m.to)
	if n.collecting(now, b, id, evRead) {
		return
	}
	if n.waits(now, b, id, evRead, m.to) {
		return
	}
	wake := n.wakeUp(b, m)
	if m.kind == msgFetchReply || m.kind == msgControlReply {
		done := n.machines.Take(b, now, m.bytes, wake)
		if m.kind == msgFetchReply {
			done = done.Add(n.drawn(n.shared.fetchers[b], m.stream))
		}
		n.engine.Schedule(done, evProcess, m.to, int64(id))
		return
	}
	n.engine.Schedule(n.machines.Read(b, now, m.bytes, wake), evWork, m.to, int64(id))
}

// work gives a request that has been read to an I/O thread.
func (n *network) work(now sim.Time, id msgID) {
	m := &n.messages[id]
	b := int(m.to)
	if n.collecting(now, b, id, evWork) {
		return
	}
	if n.waits(now, b, id, evWork, m.to) {
		return
	}
	if m.kind == msgStep {
		m.turn = false
		n.engine.Schedule(n.machines.Step(b, now), evProcess, m.to, int64(id))
		return
	}
	n.engine.Schedule(n.machines.Work(b, now, m.bytes, n.wakeUp(b, m)), evProcess, m.to, int64(id))
}

// wakeUp draws how long an idle thread of broker b takes to begin with a message. One
// that has waited for a processor is awake.
func (n *network) wakeUp(b int, m *message) time.Duration {
	wake := n.drawn(n.shared.wakes[b], m.stream)
	if m.turn {
		m.turn = false
		return 0
	}
	return wake
}

// drawn is a delay of a table.
func (n *network) drawn(table *latencyTable, stream int32) time.Duration {
	return time.Duration(table[n.netStreams[stream].Uint64()>>(64-latencyBits)])
}

// reply turns a request into its response, which may be sent from ready on.
func (n *network) reply(id msgID, kind messageKind, bytes int64, ready sim.Time) {
	m := &n.messages[id]
	m.from, m.to = m.to, m.from
	m.fromInc, m.toInc = m.toInc, m.fromInc
	m.kind, m.bytes = kind, bytes
	m.sentAt, m.leftAt = sim.Never, sim.Never
	switch {
	case int(m.from) >= n.plan.brokers || m.outOfBand():
		n.answered(id, ready)
	case ready > n.engine.Now():
		n.engine.Schedule(ready, evRespond, m.from, int64(id))
	default:
		n.respond(ready, id)
	}
}

// respond gives a response to the network thread that sends it.
func (n *network) respond(now sim.Time, id msgID) {
	m := &n.messages[id]
	b := int(m.from)
	if n.collecting(now, b, id, evRespond) {
		return
	}
	if n.waits(now, b, id, evRespond, m.from) {
		return
	}
	n.answered(id, n.machines.Respond(b, now, m.bytes, n.wakeUp(b, m)))
}

// answered lets a response leave its process at sent, and whoever waited for that
// go on.
func (n *network) answered(id msgID, sent sim.Time) {
	m := &n.messages[id]
	if m.kind == msgFetchReply {
		s := &n.fetchers[m.fetcher]
		s.answered, s.answerSent = int32(m.number), sent
		s.fetchAcked += (min(sent.Sub(s.lastFetch), tcpDelayedAck) - s.fetchAcked) / tcpSmoothing
	}
	if m.conn >= 0 {
		n.answeredOn(m.conn, sent)
	}
	n.send(id, sent)
}

// serving says whether a broker accepts and handles requests.
func (n *network) serving(b nodeID) bool {
	life := n.brokers[b].life
	return life == lifeRunning || life == lifeStopping
}
