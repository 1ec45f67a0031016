package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onGroupReply handles the response to a FindCoordinator or group request at a consumer.
func (cl *clients) onGroupReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	if m.down {
		cl.servers.freeGroupMessage(id)
		return
	}
	if msg.subtype == groupFindCoordinator {
		number, b, from := msg.requestNumber, msg.coordinator, msg.from
		cl.servers.freeGroupMessage(id)
		if m.findCoordinatorID != number {
			return
		}
		m.java.onResponse(from)
		m.java.findCoordinatorBroker = -1
		if b < 0 || !cl.net.processes[b].up || !cl.net.isServing(b) {
			cl.engine.Schedule(now.Add(max(coordinatorRetry, m.config.Config.RetryBackoff)), evFindCoordinatorRetry, m.node, number)
			return
		}
		m.findCoordinatorID = 0
		m.coordinator, m.coordinatorIncarnation, m.hasCoordinatorResponded = b, cl.net.processes[b].incarnation, false
		if m.lookup.retryID == 0 {
			cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
				return machine.OnCoordinator(now, out)
			})
		}
		cl.fetchCommittedOffsets(now, i)
		cl.resumeCommits(now, i)
		return
	}
	response := cl.cluster.consumers.calls[msg.call].response
	m.hasCoordinatorResponded = true
	m.lastResponseSequence = max(m.lastResponseSequence, int64(response.Sequence))
	cl.servers.freeGroupMessage(id)
	m.clearPendingLeave(int64(response.Sequence))
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnResponse(now, response, out)
	})
	cl.maybeFetch(now, i)
}

// onCoordinatorLost handles the loss of a consumer's connection to its coordinator, and fails the
// commits in flight.
func (cl *clients) onCoordinatorLost(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.coordinator < 0 {
		return
	}
	old, exited := m.coordinator, cl.hasBrokerExited(m.node, m.coordinator, m.coordinatorIncarnation)
	m.coordinator, m.leaveSequence = -1, 0
	m.kgo.conns[old].incarnation = notConnected // other requests on this connection fail too
	cl.onCommitResult(now, i, m.revokeCommitID, groups.CoordinatorNotAvailable)
	cl.onCommitResult(now, i, m.syncCommitID, groups.CoordinatorNotAvailable)
	cl.onCommitResult(now, i, m.autoCommit.requestID, groups.CoordinatorNotAvailable)
	if m.lookup.retryID != 0 { // the group loop was never given this coordinator
		cl.findCoordinator(now, i)
		return
	}
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnDisconnect(now, out)
	})
	if exited {
		cl.startCoordinatorLookup(now, i, old)
	}
}

// onCommitReply handles an OffsetCommit response at a consumer.
func (cl *clients) onCommitReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	request, err, ticket := cl.cluster.consumers.calls[msg.call].request, groups.GroupError(msg.errorCode), msg.requestNumber
	if err != groups.NoGroupError {
		for k := range msg.parts {
			if at := m.ownedIndex[msg.parts[k].groupPartition]; at >= 0 {
				m.owned[at].committedOffset = -1
			}
		}
	}
	cl.servers.freeGroupMessage(id)
	if m.down {
		return
	}
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnCommitResponse(now, request, err, out)
	})
	cl.onCommitResult(now, i, ticket, err)
}

// onCommitResult resumes whatever is waiting for a commit: the automatic commit, the application or
// a revocation.
func (cl *clients) onCommitResult(now sim.Time, i memberID, ticket int64, err groups.GroupError) {
	m := &cl.cluster.consumers.members[i]
	switch {
	case ticket == 0 || m.down || m.isExactlyOnce(): // exactly-once consumers commit through transactions
	case ticket == m.autoCommit.requestID:
		cl.onAutoCommitResponse(now, i, err)
	case ticket == m.syncCommitID:
		if m.config.Delivery == scenario.AtMostOnce {
			cl.onAtMostOnceCommitDone(now, i, err)
			return
		}
		m.syncCommitID = 0
		cl.enterPoll(now, i)
	case ticket == m.revokeCommitID:
		m.revokeCommitID = 0
		cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// commitBeforeRevoke commits a consumer's positions before its partitions are revoked. If stop is
// true, it first stops consuming those partitions.
func (cl *clients) commitBeforeRevoke(now sim.Time, i memberID, flats []groupPartitionID, stop bool) {
	m := &cl.cluster.consumers.members[i]
	if stop {
		for _, flat := range flats {
			if at := m.ownedIndex[flat]; at >= 0 {
				m.owned[at].stopped = true
				cl.dropBufferedData(i, flat)
				m.owned[at].bufferedChunks = 0
				cl.markUnconsumed(now, m.group, flat)
			}
		}
	}
	if m.isExactlyOnce() {
		cl.commitTxnBeforeRevoke(now, i)
		return
	}
	m.revokeCommitID = cl.commitPositions(now, i, true)
	if m.revokeCommitID == 0 {
		cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
			return machine.OnRevoked(now, out)
		})
	}
}

// onOffsetsReply sets a consumer's positions from an OffsetFetch response.
func (cl *clients) onOffsetsReply(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	m := &cl.cluster.consumers.members[i]
	failed := groups.GroupError(msg.errorCode) != groups.NoGroupError
	for k := range msg.parts {
		p := &msg.parts[k]
		at := m.ownedIndex[p.groupPartition]
		if failed || m.down || at < 0 || m.owned[at].assignmentID != p.pid || m.owned[at].fetchOffset != positionUnknown {
			continue
		}
		if p.from >= 0 {
			cl.setPosition(m, &m.owned[at], p.from)
			cl.recordPosition(i, &m.owned[at], p.from, eventlog.FromCommit)
			if m.isFranzGo() { // franz-go also validates committed offsets (consumer.go assignPartitions)
				m.owned[at].requireValidation()
			}
		} else {
			cl.resetPosition(now, i, &m.owned[at])
		}
	}
	cl.net.freeMessage(id)
	if m.down {
		return
	}
	if failed {
		cl.engine.Schedule(now.Add(m.config.Config.RetryBackoff), evOffsetFetchRetry, m.node, 0)
		return
	}
	cl.validatePositions(now, i)
	cl.maybeFetch(now, i)
}
