package groups

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// In the consumer protocol a member receives its partitions in heartbeat responses. It applies an
// assignment (commit, revoke, start fetching) and acknowledges it with an immediate heartbeat. The
// Java client applies assignments inside poll and does everything else in a background thread
// (AbstractMembershipManager.java, AbstractHeartbeatRequestManager.java,
// ConsumerMembershipManager.java). kgo applies them at any time (consumer_group_848.go).

// usesConsumerProtocol reports whether the member uses the KIP-848 consumer protocol.
func (c *MemberConfig) usesConsumerProtocol() bool { return c.Protocol == scenario.ConsumerProtocol }

// nextKey returns the member id for the next incarnation. In the consumer protocol the client
// generates its own id.
func (m *Member) nextKey() MemberKey {
	return MemberKey{Member: m.cfg.Member, Incarnation: Incarnation(m.sequence + 1)}
}

// Migrate switches a stopped instance to the consumer protocol with the settings in cfg.
func (m *Member) Migrate(cfg MemberConfig) {
	const idGap = 1_000_000 // keeps client-generated ids distinct from coordinator-assigned ids
	if !m.cfg.usesConsumerProtocol() {
		m.cfg = cfg
		m.sequence += idGap
	}
}

// startConsumerProtocol starts the process, either as an established member (see Group.InitStable)
// or outside the group. A Java client outside the group joins on its first poll.
func (m *Member) startConsumerProtocol(now sim.Time, out []MemberEffect) []MemberEffect {
	m.key = m.nextKey()
	if m.initialAssignment == nil {
		m.rejoinNeeded = m.cfg.isKgo()
		return m.advance(now, out)
	}
	m.state, m.generation, m.rejoinNeeded = MemberStable, 1, false
	m.target = m.initialAssignment
	m.initialAssignment = nil
	m.sentAt, m.nextHeartbeatAt = now, now.Add(m.cfg.HeartbeatInterval)
	out = m.setOwned(m.target.Partitions, out)
	return m.advance(now, out)
}

// maybeReconcile starts applying a newly received assignment
// (AbstractMembershipManager.maybeReconcile). Java commits offsets before any change, kgo only
// before it revokes partitions.
func (m *Member) maybeReconcile(now sim.Time, out []MemberEffect) []MemberEffect {
	if m.isRunning() && !m.hasCoordinator {
		out = m.findCoordinator(out)
	}
	if !m.hasPendingAssignment || !m.canRebalance() {
		return out
	}
	m.hasPendingAssignment = false
	m.nextAssignment = m.target.Partitions
	toRevoke := difference(m.owned, m.nextAssignment)
	switch {
	case len(toRevoke) > 0:
		m.state = MemberRejoining
		return m.commitBeforeRevoke(now, revokeToReconcile, toRevoke, true, out)
	case len(m.owned) > 0 && !m.cfg.isKgo():
		m.state = MemberRejoining
		return m.commitBeforeRevoke(now, revokeToReconcile, m.owned, false, out)
	}
	return m.finishReconciliation(out)
}

// finishReconciliation applies the pending assignment, which the next heartbeat acknowledges.
func (m *Member) finishReconciliation(out []MemberEffect) []MemberEffect {
	out = m.setOwned(m.nextAssignment, out)
	m.nextAssignment = nil
	m.state, m.mustReportOwned = MemberStable, true
	return out
}

// maybeSendConsumerHeartbeat sends a heartbeat if none is in flight and one is due: to join, to
// report the owned partitions, or because the interval has elapsed.
func (m *Member) maybeSendConsumerHeartbeat(now sim.Time, out []MemberEffect) []MemberEffect {
	isJoining := m.generation == NoGeneration
	if !m.isRunning() || !m.hasCoordinator || m.heartbeatSeq != 0 || now < m.retryAt || isJoining && !m.rejoinNeeded || !isJoining && !m.mustReportOwned && m.nextHeartbeatAt > now {
		return out
	}
	request := m.newRequest(GroupHeartbeat)
	if isJoining {
		request.Generation = 0
		m.state = MemberJoining
	}
	if isJoining || m.mustReportOwned {
		request.Subscription = m.newSubscription()
	}
	m.mustReportOwned = false
	m.heartbeatSeq, m.nextHeartbeatAt, m.sentAt = request.Sequence, sim.Never, now
	return append(out, MemberEffect{Kind: SendToCoordinator, Request: request})
}

// onConsumerHeartbeatResponse handles the response to a ConsumerGroupHeartbeat.
func (m *Member) onConsumerHeartbeatResponse(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	if r.Sequence != m.heartbeatSeq {
		return out
	}
	m.heartbeatSeq = 0
	m.nextHeartbeatAt = now.Add(m.cfg.HeartbeatInterval)
	if !m.cfg.isKgo() && m.generation != NoGeneration {
		m.nextHeartbeatAt = max(now, m.sentAt.Add(m.cfg.HeartbeatInterval))
	}
	switch r.Error {
	case NoGroupError:
		m.retries = 0
		if r.Generation <= 0 {
			return out // a broker that was replaced as coordinator sends no member epoch
		}
		if m.generation == NoGeneration {
			m.state, m.rejoinNeeded = MemberStable, false
		}
		m.generation = r.Generation
		if r.Assignment != nil && (m.target == nil || !slices.Equal(m.target.Partitions, r.Assignment.Partitions)) {
			m.target, m.hasPendingAssignment = r.Assignment, true
		}
	case NotCoordinator, CoordinatorNotAvailable:
		m.hasCoordinator, m.mustReportOwned = false, true
		if m.cfg.isKgo() {
			m.backOffHeartbeat(now)
		}
	case CoordinatorLoading, UnreleasedInstanceID:
		// UNRELEASED_INSTANCE_ID is fatal to the Java client. The application is then restarted
		// repeatedly until the old incarnation's session expires. The model retries instead and
		// ignores the time that these restarts take.
		m.backOffHeartbeat(now)
	case UnknownMemberID, FencedMemberEpoch, StaleMemberEpoch, IllegalGeneration:
		return m.transitionToFenced(r.Error, out)
	case FencedInstanceID, InconsistentGroupProtocol, RebalanceInProgress, MemberIDRequired:
		return m.failFatally(r.Error, out)
	}
	return out
}

// backOffHeartbeat delays the next heartbeat, which will list all owned partitions because the
// previous heartbeat may not have arrived.
func (m *Member) backOffHeartbeat(now sim.Time) {
	m.retryAt = now.Add(m.cfg.backoff(m.retries))
	m.retries++
	m.nextHeartbeatAt, m.mustReportOwned = m.retryAt, true
}

// transitionToFenced handles the loss of membership, like the Java method of that name: the member
// loses its partitions and rejoins. kgo rejoins with a new id if the coordinator does not know its
// current one.
func (m *Member) transitionToFenced(err GroupError, out []MemberEffect) []MemberEffect {
	out = m.resetMembership(out)
	if m.closing {
		m.state = MemberLeft
		return out
	}
	m.rejoinNeeded = true
	if m.cfg.isKgo() && err == UnknownMemberID {
		m.key = m.nextKey()
	}
	return out
}

// resetMembership drops the member's partitions and group state without notifying the coordinator.
func (m *Member) resetMembership(out []MemberEffect) []MemberEffect {
	out = m.losePartitions(out)
	m.state, m.generation = MemberUnjoined, NoGeneration
	m.pendingRevocation, m.revocationDeadline = noRevocation, sim.Never
	m.target, m.nextAssignment = nil, nil
	m.rejoinNeeded, m.hasPendingAssignment, m.mustReportOwned = false, false, false
	m.heartbeatSeq, m.nextHeartbeatAt = 0, sim.Never
	m.lastAbandonedSeq = m.sequence
	return out
}

// SinceLastHeartbeat returns the time since the member last sent a heartbeat. It applies only to
// the consumer protocol.
func (m *Member) SinceLastHeartbeat(now sim.Time) time.Duration { return now.Sub(m.sentAt) }
