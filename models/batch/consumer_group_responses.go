package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onGroupReply takes a coordinator's answer to the member.
func (cl *clients) onGroupReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	if m.down {
		cl.servers.freeGroup(id)
		return
	}
	if msg.sub == groupFind {
		number, b, from := msg.number, msg.coordinator, msg.from
		cl.servers.freeGroup(id)
		if m.finding != number {
			return
		}
		m.java.answered(from)
		m.java.finder = -1
		if b < 0 || !cl.net.processes[b].up || !cl.net.serving(b) {
			cl.engine.Schedule(now.Add(max(coordinatorRetry, m.config.Config.RetryBackoff)), evFindRetry, m.node, number)
			return
		}
		m.finding = 0
		m.coordinator, m.coordinatorInc, m.coordinatorHeard = b, cl.net.processes[b].inc, false
		if m.seek.number == 0 {
			cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
				return machine.OnCoordinator(now, out)
			})
		}
		cl.fetchOffsets(now, i)
		cl.resumeCommits(now, i)
		return
	}
	response := cl.cluster.consumers.calls[msg.call].response
	m.coordinatorHeard = true
	m.answered = max(m.answered, int64(response.Sequence))
	cl.servers.freeGroup(id)
	m.goodbyeDone(int64(response.Sequence))
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnResponse(now, response, out)
	})
	cl.tryConsume(now, i)
}

// coordinatorLost tells a member that its connection to the coordinator is gone.
func (cl *clients) coordinatorLost(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.coordinator < 0 {
		return
	}
	old, ended := m.coordinator, cl.ended(m.node, m.coordinator, m.coordinatorInc)
	m.coordinator, m.goodbye = -1, 0
	m.kgo.peers[old].inc = notConnected // its other requests there are lost with it
	cl.commitAnswered(now, i, m.revoking, groups.CoordinatorNotAvailable)
	cl.commitAnswered(now, i, m.committing, groups.CoordinatorNotAvailable)
	cl.commitAnswered(now, i, m.auto.ticket, groups.CoordinatorNotAvailable)
	if m.seek.number != 0 { // the group has not heard of this one yet
		cl.findCoordinator(now, i)
		return
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnDisconnect(now, out)
	})
	if ended {
		cl.seekCoordinator(now, i, old)
	}
}

// onCommitReply takes the answer to the member.
func (cl *clients) onCommitReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	request, err, ticket := cl.cluster.consumers.calls[msg.call].request, groups.GroupError(msg.code), msg.number
	if err != groups.NoGroupError {
		for k := range msg.parts {
			if at := m.slot[msg.parts[k].flat]; at >= 0 {
				m.owned[at].sent = -1
			}
		}
	}
	cl.servers.freeGroup(id)
	if m.down {
		return
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnCommitResponse(now, request, err, out)
	})
	cl.commitAnswered(now, i, ticket, err)
}

// commitAnswered lets go on whoever waits for a commit.
func (cl *clients) commitAnswered(now sim.Time, i memberID, ticket int64, err groups.GroupError) {
	m := &cl.cluster.consumers.members[i]
	switch {
	case ticket == 0 || m.down || m.exactlyOnce(): // whose commits have other answers
	case ticket == m.auto.ticket:
		cl.autoCommitAnswered(now, i, err)
	case ticket == m.committing:
		if m.config.Delivery == scenario.AtMostOnce {
			cl.firstCommitEnded(now, i, err)
			return
		}
		m.committing = 0
		cl.enterPoll(now, i)
	case ticket == m.revoking:
		m.revoking = 0
		cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// commitBeforeRevoke commits a member's positions before it hands partitions
// over.
func (cl *clients) commitBeforeRevoke(now sim.Time, i memberID, flats []flatID, stop bool) {
	m := &cl.cluster.consumers.members[i]
	if stop {
		for _, flat := range flats {
			if at := m.slot[flat]; at >= 0 {
				m.owned[at].stopped = true
				cl.dropChunks(i, flat)
				m.owned[at].buffered = 0
				cl.stopConsuming(now, m.group, flat)
			}
		}
	}
	if m.exactlyOnce() {
		cl.revokeWork(now, i)
		return
	}
	m.revoking = cl.commitPositions(now, i, true)
	if m.revoking == 0 {
		cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// onOffsetsReply gives a member its positions.
func (cl *clients) onOffsetsReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	failed := groups.GroupError(msg.code) != groups.NoGroupError
	for k := range msg.parts {
		p := &msg.parts[k]
		at := m.slot[p.flat]
		if failed || m.down || at < 0 || m.owned[at].life != p.pid || m.owned[at].fetch != positionUnknown {
			continue
		}
		if p.from >= 0 {
			cl.setPosition(m, &m.owned[at], p.from)
			cl.tellPosition(i, &m.owned[at], p.from, eventlog.FromCommit)
			if m.franzGo() { // a committed position is validated too (consumer.go assignPartitions)
				m.owned[at].mustValidate()
			}
		} else {
			cl.resetPosition(now, i, &m.owned[at])
		}
	}
	cl.net.free(id)
	if m.down {
		return
	}
	if failed {
		cl.engine.Schedule(now.Add(m.config.Config.RetryBackoff), evOffsetsRetry, m.node, 0)
		return
	}
	cl.validate(now, i)
	cl.tryConsume(now, i)
}
