package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
)

// onGroupReply takes a coordinator's answer to the member.
func (w *membership) onGroupReply(now sim.Time, id msgID) {
	msg := &w.messages[id]
	i := w.memberOf(msg.to)
	m := &w.consumers.members[i]
	if m.down {
		w.freeGroup(id)
		return
	}
	if msg.sub == groupFind {
		number, b, from := msg.number, msg.coordinator, msg.from
		w.freeGroup(id)
		if m.finding != number {
			return
		}
		m.java.answered(from)
		m.java.finder = -1
		if b < 0 || !w.processes[b].up || !w.serving(b) {
			w.engine.Schedule(now.Add(max(coordinatorRetry, m.config.Config.RetryBackoff)), evFindRetry, m.node, number)
			return
		}
		m.finding = 0
		m.coordinator, m.coordinatorInc, m.coordinatorHeard = b, w.processes[b].inc, false
		if m.seek.number == 0 {
			w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
				return machine.OnCoordinator(now, out)
			})
		}
		w.fetchOffsets(now, i)
		w.resumeCommits(now, i)
		return
	}
	response := w.consumers.calls[msg.call].response
	m.coordinatorHeard = true
	m.answered = max(m.answered, int64(response.Sequence))
	w.freeGroup(id)
	m.goodbyeDone(int64(response.Sequence))
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnResponse(now, response, out)
	})
	w.tryConsume(now, i)
}

// coordinatorLost tells a member that its connection to the coordinator is gone.
func (w *membership) coordinatorLost(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.down || m.coordinator < 0 {
		return
	}
	old, ended := m.coordinator, w.ended(m.node, m.coordinator, m.coordinatorInc)
	m.coordinator, m.goodbye = -1, 0
	m.kgo.peers[old].inc = notConnected // its other requests there are lost with it
	w.commitAnswered(now, i, m.revoking, groups.CoordinatorNotAvailable)
	w.commitAnswered(now, i, m.committing, groups.CoordinatorNotAvailable)
	w.commitAnswered(now, i, m.auto.ticket, groups.CoordinatorNotAvailable)
	if m.seek.number != 0 { // the group has not heard of this one yet
		w.findCoordinator(now, i)
		return
	}
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnDisconnect(now, out)
	})
	if ended {
		w.seekCoordinator(now, i, old)
	}
}

// onCommitReply takes the answer to the member.
func (w *membership) onCommitReply(now sim.Time, id msgID) {
	msg := &w.messages[id]
	i := w.memberOf(msg.to)
	m := &w.consumers.members[i]
	request, err, ticket := w.consumers.calls[msg.call].request, groups.GroupError(msg.code), msg.number
	if err != groups.NoGroupError {
		for k := range msg.parts {
			if at := m.slot[msg.parts[k].flat]; at >= 0 {
				m.owned[at].sent = -1
			}
		}
	}
	w.freeGroup(id)
	if m.down {
		return
	}
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnCommitResponse(now, request, err, out)
	})
	w.commitAnswered(now, i, ticket, err)
}

// commitAnswered lets go on whoever waits for a commit.
func (w *membership) commitAnswered(now sim.Time, i memberID, ticket int64, err groups.GroupError) {
	m := &w.consumers.members[i]
	switch {
	case ticket == 0 || m.down || m.exactlyOnce(): // whose commits have other answers
	case ticket == m.auto.ticket:
		w.autoCommitAnswered(now, i, err)
	case ticket == m.committing:
		if m.config.Delivery == scenarios.AtMostOnce {
			w.firstCommitEnded(now, i, err)
			return
		}
		m.committing = 0
		w.enterPoll(now, i)
	case ticket == m.revoking:
		m.revoking = 0
		w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// commitBeforeRevoke commits a member's positions before it hands partitions
// over.
func (w *membership) commitBeforeRevoke(now sim.Time, i memberID, flats []flatID, stop bool) {
	m := &w.consumers.members[i]
	if stop {
		for _, flat := range flats {
			if at := m.slot[flat]; at >= 0 {
				m.owned[at].stopped = true
				w.dropChunks(i, flat)
				m.owned[at].buffered = 0
				w.stopConsuming(now, m.group, flat)
			}
		}
	}
	if m.exactlyOnce() {
		w.revokeWork(now, i)
		return
	}
	m.revoking = w.commitPositions(now, i, true)
	if m.revoking == 0 {
		w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// onOffsetsReply gives a member its positions.
func (w *membership) onOffsetsReply(now sim.Time, id msgID) {
	msg := &w.messages[id]
	i := w.memberOf(msg.to)
	m := &w.consumers.members[i]
	failed := groups.GroupError(msg.code) != groups.NoGroupError
	for k := range msg.parts {
		p := &msg.parts[k]
		at := m.slot[p.flat]
		if failed || m.down || at < 0 || m.owned[at].life != p.pid || m.owned[at].fetch != positionUnknown {
			continue
		}
		if p.from >= 0 {
			w.setPosition(m, &m.owned[at], p.from)
			w.tellPosition(i, &m.owned[at], p.from, eventlog.FromCommit)
			if m.franzGo() { // a committed position is validated too (consumer.go assignPartitions)
				m.owned[at].mustValidate()
			}
		} else {
			w.resetPosition(now, i, &m.owned[at])
		}
	}
	w.free(id)
	if m.down {
		return
	}
	if failed {
		w.engine.Schedule(now.Add(m.config.Config.RetryBackoff), evOffsetsRetry, m.node, 0)
		return
	}
	w.validate(now, i)
	w.tryConsume(now, i)
}
