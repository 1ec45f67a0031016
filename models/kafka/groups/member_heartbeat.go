package groups

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// cooperativeEarlyHeartbeatDelay is the delay before a cooperative franz-go (kgo) member sends its
// first heartbeat after a rebalance. Other members may start a second rebalance immediately, and
// without an early heartbeat this member would notice only after a full heartbeat interval
// (consumer_group.go heartbeat).
const cooperativeEarlyHeartbeatDelay = 500 * time.Millisecond

// maxUnansweredHeartbeats is the number of requests that a Java consumer can have in flight on one
// connection (ConsumerUtils.CONSUMER_MAX_INFLIGHT_REQUESTS_PER_CONNECTION). Java queues further
// heartbeats, and the model skips them.
const maxUnansweredHeartbeats = 100

// isHeartbeating reports whether the member sends heartbeats in its current state. Java's heartbeat
// thread starts with the JoinGroup response, kgo's loop with the SyncGroup response.
func (m *Member) isHeartbeating() bool {
	switch m.state {
	case MemberStable, MemberRejoining:
		return true
	case MemberSyncing:
		return m.cfg.rules.HeartbeatsWhileSyncing
	case MemberDown, MemberUnjoined, MemberJoining, MemberLeft, MemberFenced:
	}
	return false
}

// canHeartbeat is like isHeartbeating, but is false while the heartbeats wait for the application. A member that sends
// them between records stops once it has learned of a rebalance.
func (m *Member) canHeartbeat() bool {
	return m.isHeartbeating() && !m.holdsHeartbeats &&
		(!m.cfg.rules.HeartbeatsBetweenRecords || m.isInsidePoll || !m.rejoinNeeded)
}

// HoldHeartbeats stops or resumes the heartbeats of a client that has no thread for them. Meanwhile, the member notices
// no timeout.
func (m *Member) HoldHeartbeats(now sim.Time, isHeld bool, out []MemberEffect) []MemberEffect {
	m.holdsHeartbeats = isHeld
	if isHeld || !m.isRunning() {
		return out
	}
	m.sessionDeadline = now.Add(m.cfg.SessionTimeout)
	return m.runDueActions(now, out)
}

// HoldsHeartbeats reports whether HoldHeartbeats has stopped the heartbeats.
func (m *Member) HoldsHeartbeats() bool { return m.holdsHeartbeats }

// IsHeartbeatDue reports whether the heartbeat interval has elapsed.
func (m *Member) IsHeartbeatDue(now sim.Time) bool { return m.nextHeartbeatAt <= now }

// HasUnansweredHeartbeat reports whether a heartbeat of the classic protocol is in flight.
func (m *Member) HasUnansweredHeartbeat() bool { return m.unansweredHeartbeats > 0 }

// startHeartbeats restarts the heartbeat timers. All members of a generation get their responses at
// the same time, so their heartbeats stay in phase (kafka.md J.8).
func (m *Member) startHeartbeats(now sim.Time) {
	m.nextHeartbeatAt = now.Add(m.cfg.HeartbeatInterval)
	m.inFlightHeartbeatSeq = 0
	m.unansweredHeartbeats = 0
	if m.cfg.rules.RunsInBackground {
		m.earlyHeartbeatAt = sim.Never
		if m.cfg.isCooperative() {
			m.earlyHeartbeatAt = now.Add(cooperativeEarlyHeartbeatDelay)
		}
		return
	}
	m.sessionDeadline = now.Add(m.cfg.SessionTimeout)
	if !m.isInsidePoll && !m.cfg.rules.RebalancesInBackground {
		m.pollDeadline = now.Add(m.cfg.MaxPollInterval)
	}
}

// maybeSendHeartbeat sends a heartbeat if one is due. Java measures the interval from the previous
// request, kgo from the previous response.
func (m *Member) maybeSendHeartbeat(now sim.Time, out []MemberEffect) []MemberEffect {
	if m.cfg.usesConsumerProtocol() {
		return m.maybeSendConsumerHeartbeat(now, out)
	}
	if !m.isRunning() || !m.canHeartbeat() || !m.hasCoordinator || min(m.nextHeartbeatAt, m.earlyHeartbeatAt) > now {
		return out
	}
	m.earlyHeartbeatAt = sim.Never
	m.nextHeartbeatAt = now.Add(m.cfg.HeartbeatInterval)
	if m.unansweredHeartbeats == maxUnansweredHeartbeats {
		return out
	}
	m.unansweredHeartbeats++
	if m.cfg.rules.HeartbeatsAfterResponse {
		m.nextHeartbeatAt = sim.Never
		m.recordFirstSendTime(now)
	}
	request := m.newRequest(GroupHeartbeat)
	m.inFlightHeartbeatSeq = request.Sequence
	return append(out, MemberEffect{Kind: SendToCoordinator, Request: request})
}

// hasOwnSessionTimer reports whether the member gives up its partitions and its member id after a
// session timeout without a successful heartbeat, as librdkafka does
// (rd_kafka_cgrp_session_timeout_check). The Java client only looks for another coordinator.
func (m *Member) hasOwnSessionTimer() bool {
	return m.cfg.rules.HasSessionTimer && m.state == MemberStable
}

// checkHeartbeatTimeouts checks the session and poll timeouts, as the Java client's heartbeat
// thread does (AbstractCoordinator.java HeartbeatThread.run).
func (m *Member) checkHeartbeatTimeouts(now sim.Time, out []MemberEffect) []MemberEffect {
	if m.cfg.rules.RunsInBackground {
		return out
	}
	switch {
	case m.hasOwnSessionTimer() && m.sessionDeadline <= now:
		m.resetGeneration(true)
	case m.hasCoordinator && m.sessionDeadline <= now:
		if m.cfg.rules.BacksOffAfterSessionTimeout && !m.cfg.usesConsumerProtocol() {
			m.nextHeartbeatAt = max(m.nextHeartbeatAt, now.Add(m.cfg.RetryBackoff))
		}
		return m.markCoordinatorUnknown(now, out)
	case !m.isInsidePoll && m.pollDeadline <= now:
		out = m.sendLeave(out)
		m.pollDeadline = sim.Never
		m.hasMissedPoll = true
		m.awaitsPoll = true
		// After a poll timeout, a consumer-protocol member stays out of the group until its next poll.
		if m.cfg.usesConsumerProtocol() {
			return m.resetMembership(out)
		}
		m.resetGeneration(true)
	}
	return out
}

// onHeartbeatResponse handles a classic heartbeat response (Java's HeartbeatResponseHandler, kgo's
// heartbeat loop).
func (m *Member) onHeartbeatResponse(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	m.unansweredHeartbeats = max(0, m.unansweredHeartbeats-1)
	if r.Sequence == m.inFlightHeartbeatSeq {
		m.inFlightHeartbeatSeq = 0
		if m.cfg.rules.HeartbeatsAfterResponse {
			m.nextHeartbeatAt = now.Add(m.cfg.HeartbeatInterval)
		}
	}
	if r.Sequence <= m.generationStartSeq || !m.isHeartbeating() {
		return out // Ignore a response from an earlier generation, or one that arrives while heartbeats are stopped.
	}
	switch r.Error {
	case NoGroupError:
		m.resetRetriesAndSessionDeadline(now)
	case RebalanceInProgress:
		m.resetRetriesAndSessionDeadline(now)
		if m.state != MemberSyncing {
			m.rejoinNeeded = true
		}
	case NotCoordinator, CoordinatorNotAvailable, CoordinatorLoading:
		m.inFlightHeartbeatSeq = r.Sequence
		return m.markCoordinatorUnknown(now, out)
	case FencedInstanceID:
		return m.failFatally(r.Error, out)
	case UnknownMemberID, IllegalGeneration, MemberIDRequired, InconsistentGroupProtocol, FencedMemberEpoch,
		StaleMemberEpoch, UnreleasedInstanceID:
		if m.cfg.rules.RunsInBackground {
			return m.failSession(now, out)
		}
		m.resetGeneration(r.Error != IllegalGeneration)
	}
	return out
}

// resetRetriesAndSessionDeadline resets the retry state and Java's session deadline after the
// coordinator responds.
func (m *Member) resetRetriesAndSessionDeadline(now sim.Time) {
	m.retryCount = 0
	m.retryDeadline = sim.Never
	if !m.cfg.rules.RunsInBackground {
		m.sessionDeadline = now.Add(m.cfg.SessionTimeout)
	}
}

// markCoordinatorUnknown fails all requests in flight, like the Java method of that name. After a
// failed JoinGroup or SyncGroup, Java backs off and sends a new JoinGroup. kgo resends the same
// request once it has found the coordinator, for at most the session timeout (client.go
// retryTimeout).
func (m *Member) markCoordinatorUnknown(now sim.Time, out []MemberEffect) []MemberEffect {
	m.hasCoordinator = false
	m.lastAbandonedSeq = m.lastRequestSeq
	m.unansweredHeartbeats = 0
	if m.cfg.usesConsumerProtocol() {
		if m.inFlightHeartbeatSeq != 0 {
			m.inFlightHeartbeatSeq = 0
			m.backOffHeartbeat(now)
		}
		return m.findCoordinator(out)
	}
	if m.inFlightHeartbeatSeq != 0 {
		m.inFlightHeartbeatSeq = 0
		delay := m.cfg.backoffForRetry(m.retryCount)
		m.retryCount++
		m.nextHeartbeatAt = now.Add(delay)
		m.updateRetryDeadline(now, delay)
	}
	if m.inFlightJoinSeq != 0 || m.inFlightSyncSeq != 0 {
		m.retryJoinOrSyncLater(now)
	}
	if m.cfg.rules.RunsInBackground || m.isInsidePoll || m.isHeartbeating() {
		return m.findCoordinator(out)
	}
	return out
}

// retryJoinOrSyncLater schedules a retry of the JoinGroup or SyncGroup in flight after a backoff.
func (m *Member) retryJoinOrSyncLater(now sim.Time) {
	if m.cfg.rules.RunsInBackground {
		delay := m.cfg.backoffForRetry(m.retryCount)
		m.retryCount++
		m.nextRetryAt = now.Add(delay)
		m.needsResend = true
		m.updateRetryDeadline(now, delay)
		return
	}
	m.inFlightJoinSeq = 0
	m.inFlightSyncSeq = 0
	m.rejoinNeeded = true
	m.nextRetryAt = now.Add(m.cfg.RetryBackoff)
}

// recordFirstSendTime records when a request was first sent, because kgo stops retrying one session
// timeout later (client.go retryTimeout).
func (m *Member) recordFirstSendTime(now sim.Time) {
	if m.retryCount == 0 {
		m.requestSentAt = now
	}
}

// updateRetryDeadline sets the time at which kgo abandons a request. That time is now if a retry
// after the given delay would be too late.
func (m *Member) updateRetryDeadline(now sim.Time, delay time.Duration) {
	if !m.cfg.rules.RunsInBackground {
		return
	}
	m.retryDeadline = m.requestSentAt.Add(m.cfg.SessionTimeout)
	if now.Add(delay) > m.retryDeadline {
		m.retryDeadline = now
	}
}

// findCoordinator starts a coordinator lookup unless one is in progress.
func (m *Member) findCoordinator(out []MemberEffect) []MemberEffect {
	if m.findingCoordinator {
		return out
	}
	m.findingCoordinator = true
	return append(out, MemberEffect{Kind: FindCoordinator})
}

// NextRequestAttempt returns when a kgo member without a coordinator next has a request to send (a
// heartbeat or a retry), and how often that request has failed. It returns sim.Never if there is
// nothing to send.
func (m *Member) NextRequestAttempt() (at sim.Time, failures int) {
	at = sim.Never
	if m.isHeartbeating() {
		at = min(m.nextHeartbeatAt, m.earlyHeartbeatAt)
	}
	if m.isRunning() && m.pendingRevocation == noRevocation &&
		(m.needsResend || (m.rejoinNeeded && m.inFlightJoinSeq == 0 && m.inFlightSyncSeq == 0)) {
		at = min(at, m.nextRetryAt)
	}
	return at, m.retryCount
}
