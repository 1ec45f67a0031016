package groups

import "github.com/kafkasim/kafkasim/sim"

// handleResponse dispatches a response that the client has just read.
func (m *Member) handleResponse(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	if m.cfg.usesConsumerProtocol() {
		return m.onConsumerHeartbeatResponse(now, r, out)
	}
	switch r.Kind {
	case JoinGroup:
		return m.onJoinResponse(now, r, out)
	case SyncGroup:
		return m.onSyncResponse(now, r, out)
	case GroupHeartbeat:
		return m.onHeartbeatResponse(now, r, out)
	case LeaveGroup, OffsetCommit:
	}
	return out
}

// onJoinResponse handles a JoinGroup response (Java's JoinGroupResponseHandler, kgo's
// handleJoinResp).
func (m *Member) onJoinResponse(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	if r.Sequence != m.joinSeq {
		return out
	}
	switch r.Error {
	case NoGroupError:
		m.joinSeq = 0
		return m.enterGeneration(now, r, out)
	case MemberIDRequired:
		m.joinSeq = 0
		m.key, m.generation = r.Key, NoGeneration
	case UnknownMemberID:
		m.joinSeq = 0
		if m.cfg.isKgo() {
			m.key.Incarnation, m.staleAssignment = NoIncarnation, len(m.owned) > 0
		} else {
			m.resetGeneration(true)
		}
	case RebalanceInProgress:
		m.joinSeq = 0
	case NotCoordinator, CoordinatorNotAvailable:
		return m.markCoordinatorUnknown(now, out)
	case CoordinatorLoading:
		m.retryJoinOrSyncLater(now)
	case FencedInstanceID, InconsistentGroupProtocol, IllegalGeneration, FencedMemberEpoch, StaleMemberEpoch, UnreleasedInstanceID:
		return m.failFatally(r.Error, out)
	}
	return out
}

// enterGeneration starts the sync phase of a new generation. The leader computes the assignment.
func (m *Member) enterGeneration(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	m.recordCoordinatorResponse(now)
	m.key, m.generation = r.Key, r.Generation
	m.generationStartSeq = m.sequence
	m.isLeader = r.Leader == r.Key
	m.syncPlan = nil
	switch {
	case r.Roster == nil || r.SkipAssignment:
	case m.cfg.Assign != nil:
		m.syncPlan = m.cfg.Assign(r.Roster)
	default:
		m.syncPlan = assignmentSpec{m.cfg.Assignor, m.cfg.Protocol, m.cfg.Topics}.assignKnown(m.knownPartitions, r.Roster)
	}
	m.assignmentSnapshot = m.knownPartitions
	if !m.cfg.isKgo() {
		m.startHeartbeats(now)
	}
	return m.sendSync(now, out)
}

// onSyncResponse handles a SyncGroup response (Java's SyncGroupResponseHandler, kgo's joinAndSync).
func (m *Member) onSyncResponse(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	if r.Sequence != m.syncSeq {
		return out
	}
	switch r.Error {
	case NoGroupError:
		m.recordCoordinatorResponse(now)
		m.syncSeq = 0
		m.state = MemberStable
		m.rejoinNeeded = false
		m.plan, m.hasPendingAssignment = r.Plan, true
	case RebalanceInProgress:
		m.syncSeq = 0
		m.rejoinNeeded = true
	case NotCoordinator, CoordinatorNotAvailable:
		return m.markCoordinatorUnknown(now, out)
	case CoordinatorLoading:
		// The Java client does not handle this error. It throws an exception, and an application
		// that keeps polling rejoins.
		m.retryJoinOrSyncLater(now)
	case UnknownMemberID, IllegalGeneration:
		m.syncSeq = 0
		if m.cfg.isKgo() {
			return m.failSession(now, out)
		}
		m.resetGeneration(r.Error != IllegalGeneration)
	case FencedInstanceID, InconsistentGroupProtocol, MemberIDRequired, FencedMemberEpoch, StaleMemberEpoch, UnreleasedInstanceID:
		return m.failFatally(r.Error, out)
	}
	return out
}

// resetGeneration leaves the current generation and prepares to rejoin (Java's
// resetStateOnResponseError). The member loses its partitions only at the next poll, so until then
// it may process partitions that another member owns.
func (m *Member) resetGeneration(forgetID bool) {
	m.state = MemberUnjoined
	m.generation = NoGeneration
	if forgetID {
		m.key.Incarnation = NoIncarnation
	}
	m.rejoinNeeded, m.needsJoinPrepare = true, true
	m.isLeader = false
	m.clearInFlight()
}

// failSession handles a non-retriable error as kgo does: the member loses all partitions and, after
// a backoff, rejoins with its old member id (consumer_group.go manageFailWait). A revocation in
// progress finishes first.
func (m *Member) failSession(now sim.Time, out []MemberEffect) []MemberEffect {
	m.retryDeadline = sim.Never
	switch m.pendingRevocation {
	case revokeBeforeJoin, revokeAfterSync, revokeToReconcile:
		m.sessionFailed = true
		m.nextHeartbeatAt, m.earlyHeartbeatAt = sim.Never, sim.Never
		return out
	case revokeToClose:
		return out
	case noRevocation:
	}
	out = m.losePartitions(out)
	m.state = MemberUnjoined
	m.retries = 0
	m.retryAt = now.Add(m.cfg.backoff(m.sessionFailures))
	m.sessionFailures++
	m.rejoinNeeded, m.needsJoinPrepare = true, false
	m.isLeader = false
	m.clearInFlight()
	return out
}

// clearInFlight discards the requests and responses of the generation that ended.
func (m *Member) clearInFlight() {
	m.joinSeq, m.syncSeq, m.heartbeatSeq = 0, 0, 0
	m.needsResend, m.hasHeldResponse, m.hasPendingAssignment = false, false, false
	m.plan, m.syncPlan = nil, nil
}

// failFatally ends the membership permanently, for example because another process took the
// instance id. A real kgo client keeps rejoining and is rejected each time, which is not modelled.
func (m *Member) failFatally(err GroupError, out []MemberEffect) []MemberEffect {
	out = m.losePartitions(out)
	m.state = MemberFenced
	m.pendingRevocation = noRevocation
	m.clearInFlight()
	return append(out, MemberEffect{Kind: MemberFailed, Error: err})
}
