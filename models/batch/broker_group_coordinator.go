package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// Group messages, in message.sub.
const (
	groupCallSub uint8 = iota + 1
	groupFind
)

// Sizes on the wire and in the offsets topic: an order of magnitude is enough for
// what travels once in seconds.
const (
	groupRequestBytes  = 300
	offsetRecordBytes  = 120
	commitBatchBytes   = 70
	coordinatorRetry   = 100 * time.Millisecond
	loadBytesPerSecond = 100e6 // reading the offsets partition, and a fixed part:
	loadFixed          = 5 * time.Millisecond
)

// newCall takes a slot for a group request or response.
func (s *servers) newCall() callID {
	c := &s.cluster.consumers
	if n := len(c.freeing); n > 0 {
		id := c.freeing[n-1]
		c.freeing = c.freeing[:n-1]
		return id
	}
	c.calls = append(c.calls, groupCall{})
	return callID(len(c.calls) - 1)
}

func (s *servers) freeCall(id callID) {
	s.cluster.consumers.freeing = append(s.cluster.consumers.freeing, id)
}

// freeGroup frees a group message and its call.
func (s *servers) freeGroup(id msgID) {
	s.freeCall(s.net.messages[id].call)
	s.net.free(id)
}

// onGroup is a broker taking a group request.
func (s *servers) onGroup(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	i := s.memberOf(m.from)
	group := s.cluster.consumers.members[i].group
	g := &s.cluster.consumers.groups[group]
	if m.sub == groupFind {
		m.coordinator = s.coordinatorFor(m.to, group)
		s.net.reply(id, msgGroupReply, 100, now)
		return
	}
	call := &s.cluster.consumers.calls[m.call]
	if g.coordinator != m.to {
		call.response = notCoordinator(&call.request)
		if call.request.Kind == groups.GroupHeartbeat && s.staleCoordinator(m.to, group) {
			call.response.Error = groups.NoGroupError
		}
		s.net.reply(id, msgGroupReply, 100, now)
		return
	}
	g.waiting = append(g.waiting, id)
	s.group(now, group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		return machine.OnRequest(now, call.request, out)
	})
}

// notCoordinator is the response of a broker that does not coordinate the group.
func notCoordinator(r *groups.GroupRequest) groups.GroupResponse {
	return groups.GroupResponse{
		Kind: r.Kind, Error: groups.NotCoordinator, Key: r.Key, Generation: groups.NoGeneration, Leader: groups.NoMember(), Sequence: r.Sequence,
	}
}

// coordinatorFor is the broker that b takes for a group's coordinator, or -1: the leader of
// the group's offsets partition in its own metadata, if it has one (KafkaApis.getCoordinator).
func (s *servers) coordinatorFor(b nodeID, group int) nodeID {
	p := s.cluster.consumers.groups[group].partition
	if p < 0 {
		return -1
	}
	state := &s.cluster.state[int(b)*len(s.plan.partitions)+int(p)]
	if state.Leader == kafka.NoReplica {
		return -1
	}
	return nodeID(s.cluster.assigned[p][state.Leader]) - 1
}

// staleCoordinator says whether broker b still believes that it coordinates a group that has
// another coordinator by now, since it is cut off or was frozen and has not heard so. It answers
// heartbeats, and writes commits to a log that nobody follows. What else it would do, a
// rebalance, is left out: it refuses.
func (s *servers) staleCoordinator(b nodeID, group int) bool {
	g := &s.cluster.consumers.groups[group]
	r := s.cluster.replicaOn(g.partition, int(b))
	return g.coordinator >= 0 && g.coordinator != b && r >= 0 && s.cluster.replicas[r].role == roleLeader
}

// group gives a group's coordinator an input and acts on what follows.
func (s *servers) group(now sim.Time, group int, input func(g *groups.Group, out []groups.GroupEffect) []groups.GroupEffect) {
	out := input(s.cluster.consumers.groups[group].machine, s.cluster.consumers.effects[:0])
	s.cluster.consumers.effects = nil // effects may lead to inputs of their own
	refused := int32(-1)
	for k := range out {
		e := &out[k]
		switch e.Kind {
		case groups.GroupRespond:
			if e.Version == refused {
				e.Response.Error = groups.CoordinatorNotAvailable
			}
			s.respondGroup(now, group, &e.Response, e.Version > 0)
		case groups.GroupStore:
			if !s.storeGroup(now, group, e) {
				refused = e.Version
			}
		case groups.GroupWake:
			s.groupTimer(group, e.Timer)
		}
	}
	s.cluster.consumers.effects = out
	s.cluster.noteRebalances(now, group)
	s.tellGroup(now, group)
}

// groupTimer schedules a coordinator's wake-up.
func (s *servers) groupTimer(group int, t groups.GroupTimer) {
	s.timers = append(s.timers, t)
	s.engine.Schedule(max(s.engine.Now(), t.At), evGroupTimer, sim.Entity(group), int64(len(s.timers)-1))
}

// onGroupTimer is a coordinator's wake-up; one of a broker that is frozen waits
// with it.
func (s *servers) onGroupTimer(now sim.Time, group int, timer int64) {
	t := s.timers[timer]
	s.group(now, group, func(g *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		return g.OnTimer(now, t, out)
	})
}

// respondGroup answers the request that a coordinator holds; one that has left a record, when that is committed.
func (s *servers) respondGroup(now sim.Time, group int, r *groups.GroupResponse, recorded bool) {
	g := &s.cluster.consumers.groups[group]
	for k, id := range g.waiting {
		m := &s.net.messages[id]
		call := &s.cluster.consumers.calls[m.call]
		if call.request.Key.Member != r.Key.Member || call.request.Sequence != r.Sequence {
			continue
		}
		g.waiting = append(g.waiting[:k], g.waiting[k+1:]...)
		call.response = *r
		if (r.Kind == groups.GroupHeartbeat || r.Kind == groups.JoinGroup && recorded) && (r.Error == groups.NoGroupError || r.Error == groups.RebalanceInProgress) {
			s.answerAfterRecords(now, g, id)
			return
		}
		s.net.reply(id, msgGroupReply, groupRequestBytes, now)
		return
	}
}

// answerAfterRecords answers a request that leaves no record when those before it are
// committed, or after offsets.commit.timeout.ms (CoordinatorRuntime,
// CoordinatorWriteEvent). Seen in kgo's log while a follower was dead and still in the
// ISR: heartbeats that ended after 5 s with COORDINATOR_NOT_AVAILABLE.
func (s *servers) answerAfterRecords(now sim.Time, g *groupState, id msgID) {
	m := &s.net.messages[id]
	m.parts = append(m.parts[:0], part{partition: g.partition})
	s.awaitOffsets(now, s.cluster.replicaOn(g.partition, int(m.to)), id)
}

// answerHeartbeat ends that wait.
func (s *servers) answerHeartbeat(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	if code := producer.ProduceError(m.parts[0].code); code != producer.ProduceOK {
		s.cluster.consumers.calls[m.call].response.Error = commitError(code)
	}
	s.net.reply(id, msgGroupReply, groupRequestBytes, ready)
}

// coordinatorElected makes a broker the coordinator of the groups whose offsets
// partition it leads now: it reads the partition first.
func (s *servers) coordinatorElected(now sim.Time, rep *replica) {
	if s.plan.offsets < 0 || s.plan.partitions[rep.partition].topic != s.plan.offsets {
		return
	}
	if !s.net.serving(rep.broker) {
		return // a starting broker: brokerServes will come here, if it leads then
	}
	for k := range s.cluster.consumers.groups {
		g := &s.cluster.consumers.groups[k]
		if g.partition != rep.partition {
			continue
		}
		if g.coordinator >= 0 {
			g.machine.Crash()
			s.tellGroup(now, k)
		}
		s.releaseHeld(now, g, rep.broker)
		g.coordinator = rep.broker
		g.machine.BeginLoad()
		g.loads++
		delay := loadFixed + time.Duration(float64(rep.log.bytes)/loadBytesPerSecond*float64(time.Second))
		s.engine.Schedule(now.Add(delay), evGroupLoad, sim.Entity(k), g.loads)
	}
}

// onGroupLoad ends the reading of the offsets partition: the committed offsets
// are those that its log holds.
func (s *servers) onGroupLoad(now sim.Time, group int, load int64) {
	g := &s.cluster.consumers.groups[group]
	if g.loads != load || g.coordinator < 0 {
		return
	}
	r := s.cluster.replicaOn(g.partition, int(g.coordinator))
	for k := range g.committed {
		g.committed[k] = -1
	}
	log := &s.cluster.replicas[r].log
	for _, e := range log.entries {
		b := &s.cluster.batches[e.batch]
		if b.commit < 0 {
			continue
		}
		if c := &s.cluster.consumers.commits[b.commit]; int(c.group) == group {
			for _, f := range c.offsets {
				g.committed[f.flat] = f.offset
			}
		}
	}
	s.group(now, group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		return machine.Load(now, out)
	})
}

// coordinatorResigned ends a broker's service for the groups of a partition that
// it no longer leads, or whose process died.
func (s *servers) coordinatorResigned(now sim.Time, rep *replica) {
	if s.plan.offsets < 0 || s.plan.partitions[rep.partition].topic != s.plan.offsets {
		return
	}
	for k := range s.cluster.consumers.groups {
		g := &s.cluster.consumers.groups[k]
		if g.partition != rep.partition {
			continue
		}
		if g.coordinator != rep.broker { // its successor has already taken over
			s.releaseHeld(now, g, rep.broker)
			continue
		}
		g.loads++
		if s.net.processes[rep.broker].up {
			s.group(now, k, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
				return machine.Unload(out)
			})
		} else {
			g.machine.Crash()
			s.tellGroup(now, k)
		}
		s.releaseHeld(now, g, rep.broker)
		g.coordinator = -1
	}
}

// releaseHeld ends the JoinGroup and SyncGroup requests that broker b still holds from its time as the coordinator. A running
// broker answers NOT_COORDINATOR when it learns of the change (GroupMetadataManager.onUnloaded), which may be after its
// successor has taken over.
func (s *servers) releaseHeld(now sim.Time, g *groupState, b nodeID) {
	others := g.waiting[:0]
	for _, id := range g.waiting {
		switch m := &s.net.messages[id]; {
		case m.to != b:
			others = append(others, id)
		case s.net.processes[b].up:
			call := &s.cluster.consumers.calls[m.call]
			call.response = notCoordinator(&call.request)
			s.net.reply(id, msgGroupReply, 100, now)
		default:
			s.net.handler.dropped(now, id)
		}
	}
	g.waiting = others
}

// appendOffsets appends a record to replica r of a group's offsets partition.
func (s *servers) appendOffsets(now sim.Time, r replicaID, content commitContent, bytes int32) {
	s.cluster.consumers.commits = append(s.cluster.consumers.commits, content)
	id := batchID(len(s.cluster.batches))
	s.cluster.batches = append(s.cluster.batches, batchState{
		first: -1, last: -1, count: 1, bytes: bytes, producer: -1, partition: s.cluster.replicas[r].partition,
		commit: int32(len(s.cluster.consumers.commits) - 1), fate: fateCommit,
	})
	s.appendLeader(now, r, id)
}

// storeGroup appends a group's record and waits for its commit; false: its log takes none.
func (s *servers) storeGroup(now sim.Time, group int, e *groups.GroupEffect) bool {
	g := &s.cluster.consumers.groups[group]
	r := s.cluster.replicaOn(g.partition, int(g.coordinator))
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || !rep.leader.Commits() {
		s.stored(now, group, e.Version, groups.CoordinatorNotAvailable)
		return false
	}
	id := s.net.newMessage(msgStore, g.coordinator, g.coordinator)
	m := &s.net.messages[id]
	m.group, m.version = int32(group), e.Version
	m.parts = append(m.parts, part{partition: g.partition})
	s.appendOffsets(now, r, commitContent{group: int32(group), version: e.Version}, commitBatchBytes+offsetRecordBytes*e.Members)
	s.awaitOffsets(now, r, id)
	s.wakeFetchers(now)
	return true
}

// awaitOffsets lets a message wait for the commit of what was appended last, for
// offsets.commit.timeout.ms at most.
func (s *servers) awaitOffsets(now sim.Time, r replicaID, id msgID) {
	rep := &s.cluster.replicas[r]
	s.waitFor(rep, id, 0, rep.log.end, true)
	m := &s.net.messages[id]
	if m.open == 0 {
		s.answer(id, now)
		return
	}
	m.expires = now.Add(s.plan.cluster.Config.OffsetsCommitTimeout)
	s.awaitProduce(now, int(rep.broker), id)
}

// stored tells the coordinator what became of its record.
func (s *servers) stored(now sim.Time, group int, version int32, err groups.GroupError) {
	s.group(now, group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		return machine.OnStored(now, version, err, out)
	})
}

// onCommit is a broker taking an OffsetCommit: it is a produce to the offsets
// topic with acks=all (kafka.md C.3).
func (s *servers) onCommit(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	i := s.memberOf(m.from)
	group := s.cluster.consumers.members[i].group
	g := &s.cluster.consumers.groups[group]
	m.code = uint8(groups.NoGroupError)
	var err groups.GroupError
	switch {
	case g.coordinator == m.to:
		request := s.cluster.consumers.calls[m.call].request
		s.group(now, group, func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
			err, out = machine.OnCommit(now, request, out)
			return out
		})
	case !s.staleCoordinator(m.to, group):
		m.code = uint8(groups.NotCoordinator)
		s.answerCommit(id, now)
		return
	}
	m = &s.net.messages[id]
	r := s.cluster.replicaOn(g.partition, int(m.to))
	rep := &s.cluster.replicas[r]
	if err == groups.NoGroupError && !rep.leader.Commits() {
		err = groups.CoordinatorNotAvailable
	}
	if err != groups.NoGroupError {
		m.code = uint8(err)
		s.answerCommit(id, now)
		return
	}
	s.keepCommitOrder(m)
	content := commitContent{group: int32(group), version: -1}
	for k := range m.parts {
		content.offsets = append(content.offsets, flatOffset{m.parts[k].flat, m.parts[k].from})
		m.parts[k].partition = g.partition
	}
	s.appendOffsets(now, r, content, commitBatchBytes+offsetRecordBytes*int32(len(m.parts)))
	s.awaitOffsets(now, r, id)
	s.wakeFetchers(now)
}

// keepCommitOrder stops an OffsetCommit from undoing a later one of the same member. A broker handles the requests of a
// connection in order, but the commits of a simulated Java consumer travel independently and can overtake each other.
func (s *servers) keepCommitOrder(m *message) {
	latest := &s.cluster.consumers.members[s.memberOf(m.from)].latestCommit
	if m.number > latest.ticket {
		latest.ticket, latest.parts = m.number, append(latest.parts[:0], m.parts...)
		return
	}
	for k := range m.parts {
		if at := slices.IndexFunc(latest.parts, func(p part) bool { return p.flat == m.parts[k].flat }); at >= 0 {
			m.parts[k].from = latest.parts[at].from
		}
	}
}

// An appendedCommit is an OffsetCommit that a coordinator has written to its log.
type appendedCommit struct {
	ticket int64
	parts  []part
}

// answerCommit ends an OffsetCommit or a group's record: its offsets count when
// they are committed.
func (s *servers) answerCommit(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	code := groups.GroupError(m.code)
	if len(m.parts) > 0 && m.parts[0].code != uint8(producer.ProduceOK) {
		code = commitError(producer.ProduceError(m.parts[0].code))
	}
	if m.kind == msgStore {
		group, version := int(m.group), m.version
		s.net.free(id)
		s.stored(ready, group, version, code)
		return
	}
	m.code = uint8(code)
	s.tellCommit(ready, m, code)
	if g := &s.cluster.consumers.groups[s.cluster.consumers.members[s.memberOf(m.from)].group]; code == groups.NoGroupError && g.coordinator == m.to {
		for k := range m.parts {
			g.committed[m.parts[k].flat] = m.parts[k].from
		}
	}
	s.net.reply(id, msgCommitReply, 100, ready)
}

// commitError is what a group coordinator makes of a failed append
// (CoordinatorOperationExceptionHelper).
func commitError(e producer.ProduceError) groups.GroupError {
	if e == producer.ProduceNotLeader {
		return groups.NotCoordinator
	}
	return groups.CoordinatorNotAvailable
}

// onOffsets is a coordinator telling committed offsets.
func (s *servers) onOffsets(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	g := &s.cluster.consumers.groups[s.cluster.consumers.members[s.memberOf(m.from)].group]
	m.code = uint8(groups.NoGroupError)
	if g.coordinator != m.to || g.machine.State() == groups.GroupDead {
		m.code = uint8(groups.NotCoordinator)
	} else if s.unstable(m) {
		m.code = uint8(groups.CoordinatorLoading) // it is asked again, as then
	} else {
		for k := range m.parts {
			m.parts[k].from = g.committed[m.parts[k].flat]
		}
	}
	s.net.reply(id, msgOffsetsReply, 60+20*int64(len(m.parts)), now)
}
