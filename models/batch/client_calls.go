package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// ended says whether a process is gone of which a member hears so: its machine closes the
// connections to it and refuses new ones.
func (cl *clients) ended(node, b nodeID, inc incarnation) bool {
	p := &cl.net.processes[b]
	return p.hostUp && (!p.up || p.inc != inc) && cl.net.reachable(b, node)
}

// sendGroup sends a member's request to the coordinator that it knows.
func (cl *clients) sendGroup(now sim.Time, i memberID, r *groups.GroupRequest) {
	m := &cl.cluster.consumers.members[i]
	if m.coordinator < 0 {
		return
	}
	call := cl.servers.newCall()
	cl.cluster.consumers.calls[call] = groupCall{request: *r}
	id := cl.net.newMessage(msgGroup, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	msg.sub, msg.call, msg.bytes = groupCallSub, call, groupRequestBytes
	cl.dialCoordinator(m, msg)
	if r.Kind != groups.JoinGroup && r.Kind != groups.SyncGroup { // kgo has another connection for these
		cl.viaPeer(now, i, id)
	}
	m.calls++
	msg.number = m.calls
	patience := m.machine.RequestTimeout(r.Kind)
	if msg.dial > 0 {
		patience = min(patience, msg.dial)
	}
	cl.engine.Schedule(now.Add(patience), evGroupSilent, m.node, int64(r.Sequence))
	cl.net.send(id, now)
}

// fetchOffsets asks the coordinator for the committed offsets of new partitions.
func (cl *clients) fetchOffsets(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.coordinator < 0 {
		return
	}
	id := cl.net.newMessage(msgOffsets, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	for k := range m.owned {
		if o := &m.owned[k]; o.fetch == positionUnknown {
			msg.parts = append(msg.parts, part{flat: o.flat, pid: o.life})
		}
	}
	if len(msg.parts) == 0 {
		cl.net.free(id)
		return
	}
	cl.dialCoordinator(m, msg)
	cl.viaPeer(now, i, id)
	msg.bytes = 100 + 20*int64(len(msg.parts))
	cl.net.send(id, now)
}

// commitPositions sends an OffsetCommit for what has changed and returns its
// ticket; 0 if there was nothing to send. awaited says that somebody waits for the answer.
func (cl *clients) commitPositions(now sim.Time, i memberID, awaited bool) int64 {
	m := &cl.cluster.consumers.members[i]
	request, err := m.machine.CommitRequest()
	if err != groups.NoGroupError || m.coordinator < 0 {
		return 0
	}
	m.dropAutoCommit()
	parts := m.uncommitted(cl.cluster.consumers.commitParts[:0])
	cl.cluster.consumers.commitParts = parts
	if len(parts) == 0 {
		return 0
	}
	for k := range parts {
		m.owned[m.slot[parts[k].flat]].sent = parts[k].from
	}
	ticket := cl.sendCommit(now, i, &request, parts)
	if awaited {
		cl.engine.Schedule(now.Add(m.machine.RequestTimeout(groups.OffsetCommit)), evCommitSilent, m.node, ticket)
	}
	return ticket
}

// sendCommit sends an OffsetCommit to the coordinator, which is known, and returns its
// ticket.
func (cl *clients) sendCommit(now sim.Time, i memberID, request *groups.GroupRequest, parts []part) int64 {
	m := &cl.cluster.consumers.members[i]
	id := cl.net.newMessage(msgCommit, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	msg.parts = append(msg.parts, parts...)
	cl.net.tickets++
	call := cl.servers.newCall()
	cl.cluster.consumers.calls[call] = groupCall{request: *request}
	msg.call, msg.number = call, cl.net.tickets
	cl.dialCoordinator(m, msg)
	msg.bytes = groupRequestBytes + 20*int64(len(msg.parts))
	cl.viaPeer(now, i, id)
	ticket := cl.net.tickets
	cl.net.send(id, now)
	return ticket
}

// closeSources closes a kgo member's connections for fetches to brokers that the metadata
// of broker from does not name (client.go updateBrokers, stopForever).
func (cl *clients) closeSources(m *memberState, from nodeID) {
	for b := range m.sources {
		if s := &m.sources[b]; !s.inFlight && !cl.names(from, nodeID(b)) {
			s.peer.inc = notConnected
		}
	}
}
