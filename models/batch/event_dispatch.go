package batch

import (
	"strconv"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// nameOf names an entity for its random streams.
func nameOf(kind string, number int) string { return kind + "/" + strconv.Itoa(number) }

// process handles a message whose receiver has had the CPU time for it.
func (w *world) process(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	if p := &w.net.processes[m.to]; !p.up || p.inc != m.toInc {
		w.dropped(now, id)
		return
	}
	switch m.kind { //nolint:exhaustive // the frequent ones; processRare has the others
	case msgProduce:
		w.servers.onProduce(now, id)
	case msgProduceReply:
		w.clients.onProduceReply(now, id)
	case msgFetch:
		w.servers.onFetch(now, id)
	case msgFetchReply:
		w.servers.onFetchReply(now, id)
	case msgConsume:
		w.servers.onConsume(now, id)
	case msgConsumeReply:
		w.clients.onConsumeReply(now, id)
	default:
		w.processRare(now, id)
	}
}

func (w *world) processRare(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	switch m.kind { //nolint:exhaustive // process has the frequent ones
	case msgMetadata:
		w.clients.onMetadata(now, id)
	case msgMetadataReply:
		w.clients.onMetadataReply(now, id)
	case msgValidate:
		w.clients.onValidate(now, id)
	case msgValidated:
		w.clients.onValidated(now, id)
	case msgConnect:
		w.net.reply(id, msgConnected, 80, now)
	case msgConnected:
		w.clients.onConnected(now, id)
	case msgGroup:
		w.servers.onGroup(now, id)
	case msgGroupReply:
		w.clients.onGroupReply(now, id)
	case msgCommit:
		w.servers.onCommit(now, id)
	case msgCommitReply:
		w.clients.onCommitReply(now, id)
	case msgOffsets:
		w.servers.onOffsets(now, id)
	case msgOffsetsReply:
		w.clients.onOffsetsReply(now, id)
	case msgControl:
		w.servers.onControl(now, id)
	case msgControlReply:
		w.servers.onControlReply(now, id)
	case msgStep:
		w.servers.onStep(now, id)
	default:
		panic("batch: a message of kind " + strconv.Itoa(int(m.kind)))
	}
}

// onward takes a message one step further inside a process, if the process is still
// the one that had it.
func (w *world) onward(now sim.Time, id msgID, kind sim.Kind) {
	m := &w.net.messages[id]
	node, inc := m.to, m.toInc
	if kind == evRespond || kind == evLeave {
		node, inc = m.from, m.fromInc
	}
	if p := &w.net.processes[node]; !p.up || p.inc != inc {
		w.dropped(now, id)
		return
	}
	switch kind {
	case evReceive:
		w.net.receive(now, id)
	case evRead:
		w.net.read(now, id)
	case evWork:
		w.net.work(now, id)
	case evRespond:
		w.net.respond(now, id)
	case evLeave:
		w.net.leave(now, id)
	case evTake:
		w.net.takeAnswer(now, id)
	}
}

// dropped is a message that nobody will ever read: its sender or its receiver is
// gone. Who waits for it finds out by its own timeouts.
func (w *world) dropped(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	switch m.kind { //nolint:exhaustive // the others need nothing but to be freed
	case msgControl, msgControlReply:
		// A request to a host that is gone: the broker tries to connect until the
		// set-up timeout, 10 s ± 20 % (kafka.md J.9).
		wait := w.net.netStreams[m.stream].UniformDuration(connectSetup*8/10, connectSetup*12/10)
		w.engine.Schedule(now.Add(wait), evControlLost, m.from, int64(id))
	default:
		w.freeAny(id)
	}
}

// groupReset is a reset of a member's connection to the coordinator, or to the
// broker that it asked for one.
func (w *world) groupReset(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	i, node := w.memberOf(m.from), m.from
	find, number := m.sub == groupFind && m.kind == msgGroup, m.number
	w.servers.freeGroup(id)
	if find {
		w.engine.Schedule(now.Add(w.cluster.consumers.members[i].config.Config.RetryBackoff), evFindRetry, node, number)
		return
	}
	w.clients.coordinatorLost(now, i)
}

// freeAny frees a message and what hangs on it.
func (w *world) freeAny(id msgID) {
	switch w.net.messages[id].kind { //nolint:exhaustive // the others have nothing hanging on them
	case msgGroup, msgGroupReply, msgCommit, msgCommitReply:
		w.servers.freeGroup(id)
	default:
		w.net.free(id)
	}
}

// onReset tells the sender of a message that its connection is gone.
func (w *world) onReset(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	if p := &w.net.processes[m.from]; !p.up || p.inc != m.fromInc {
		w.freeAny(id)
		return
	}
	node, peer, inc := m.from, m.to, m.toInc
	switch m.kind { //nolint:exhaustive // the others are answers to somebody who is gone
	case msgProduce:
		w.net.free(id)
		w.clients.onClientReset(now, node, peer, inc)
	case msgConnect:
		attempt := m.number
		w.net.free(id)
		w.clients.connectFailed(now, node, peer, attempt, producer.ConnectionRefused)
	case msgFetch:
		f, session := m.fetcher, m.number
		w.net.free(id)
		if s := &w.net.fetchers[f]; s.inFlight && int64(s.session) == session {
			w.servers.failFetcher(now, f, w.plan.cluster.Config.ReplicaFetchBackoff)
		}
	case msgConsume:
		i, session := w.memberOf(node), m.number
		w.net.free(id)
		if s := &w.cluster.consumers.members[i].sources[peer]; s.inFlight && s.session == session {
			w.clients.sourceFailed(now, i, peer)
		}
	case msgMetadata:
		number, shared := m.number, m.conn >= 0 && int(node) < w.plan.memberAt
		w.net.free(id)
		if shared { // with produce requests, which fail with it
			w.clients.onClientReset(now, node, peer, inc)
			return
		}
		w.clients.metadataFailed(now, node, number)
	case msgValidate:
		i, ticket := w.memberOf(node), m.number
		w.net.free(id)
		w.cluster.consumers.members[i].kgo.peers[peer].inc = notConnected
		w.clients.validationFailed(now, i, ticket)
	case msgGroup, msgCommit:
		w.groupReset(now, id)
	case msgOffsets:
		w.net.free(id)
		w.clients.coordinatorLost(now, w.memberOf(node))
	case msgControl:
		w.servers.controlLost(id)
	default:
		w.freeAny(id) // an answer to somebody who is gone
	}
}
