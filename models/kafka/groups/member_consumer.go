package groups

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// In the consumer protocol a member hears of its partitions in the answers to its heartbeats. It
// takes an assignment over (commit, give up, begin) and says so with a heartbeat that does not wait
// for the interval. Java's client does that inside poll, and all else in a thread of its own
// (AbstractMembershipManager.java, AbstractHeartbeatRequestManager.java, ConsumerMembershipManager.java);
// kgo's at any time (consumer_group_848.go).

// assigned reports whether the coordinator assigns the partitions.
func (c *MemberConfig) assigned() bool { return c.Protocol == scenario.ConsumerProtocol }

// nextKey is the id of the member's next life, which it makes itself.
func (m *Member) nextKey() MemberKey {
	return MemberKey{Member: m.cfg.Member, Incarnation: Incarnation(m.sequence + 1)}
}

// Migrate gives an instance whose process does not run the settings of the consumer protocol.
func (m *Member) Migrate(cfg MemberConfig) {
	const apart = 1_000_000 // ids that it makes itself from those that coordinators gave it
	if !m.cfg.assigned() {
		m.cfg = cfg
		m.sequence += apart
	}
}

// enter begins a process: in the place that the member has had for long (Group.Settle), or
// outside of the group. Java joins at the first poll.
func (m *Member) enter(now sim.Time, out []MemberEffect) []MemberEffect {
	m.key = m.nextKey()
	if m.place == nil {
		m.rejoin = m.cfg.kgo()
		return m.settle(now, out)
	}
	m.state, m.generation, m.rejoin = MemberStable, 1, false
	m.target = m.place
	m.place = nil
	m.sentAt, m.beatAt = now, now.Add(m.cfg.HeartbeatInterval)
	out = m.change(m.target.Partitions, out)
	return m.settle(now, out)
}

// takeAssignment is AbstractMembershipManager.maybeReconcile. Java commits whatever changes, kgo
// before it gives something up.
func (m *Member) takeAssignment(now sim.Time, out []MemberEffect) []MemberEffect {
	if m.running() && !m.coordinator {
		out = m.lookUp(out)
	}
	if !m.synced || !m.acts() {
		return out
	}
	m.synced = false
	m.next = m.target.Partitions
	gone := without(m.owned, m.next)
	switch {
	case len(gone) > 0:
		m.state = MemberRejoining
		return m.commitBefore(now, revokeToReconcile, gone, true, out)
	case len(m.owned) > 0 && !m.cfg.kgo():
		m.state = MemberRejoining
		return m.commitBefore(now, revokeToReconcile, m.owned, false, out)
	}
	return m.reconciled(out)
}

// reconciled ends that: the next heartbeat says so.
func (m *Member) reconciled(out []MemberEffect) []MemberEffect {
	out = m.change(m.next, out)
	m.next = nil
	m.state, m.tells = MemberStable, true
	return out
}

// report sends a heartbeat that is due, one at a time: to join, to tell what the member has, or
// because the interval is over.
func (m *Member) report(now sim.Time, out []MemberEffect) []MemberEffect {
	joins := m.generation == NoGeneration
	if !m.running() || !m.coordinator || m.beatSeq != 0 || now < m.retryAt || joins && !m.rejoin || !joins && !m.tells && m.beatAt > now {
		return out
	}
	request := m.request(GroupHeartbeat)
	if joins {
		request.Generation = 0
		m.state = MemberJoining
	}
	if joins || m.tells {
		request.Subscription = m.subscription()
	}
	m.tells = false
	m.beatSeq, m.beatAt, m.sentAt = request.Sequence, sim.Never, now
	return append(out, MemberEffect{Kind: SendToCoordinator, Request: request})
}

// onReported takes the answer.
func (m *Member) onReported(now sim.Time, r GroupResponse, out []MemberEffect) []MemberEffect {
	if r.Sequence != m.beatSeq {
		return out
	}
	m.beatSeq = 0
	m.beatAt = now.Add(m.cfg.HeartbeatInterval)
	if !m.cfg.kgo() && m.generation != NoGeneration {
		m.beatAt = max(now, m.sentAt.Add(m.cfg.HeartbeatInterval))
	}
	switch r.Error {
	case NoGroupError:
		m.retries = 0
		if r.Generation <= 0 {
			return out // a broker that has a successor says no more than that
		}
		if m.generation == NoGeneration {
			m.state, m.rejoin = MemberStable, false
		}
		m.generation = r.Generation
		if r.Assignment != nil && (m.target == nil || !slices.Equal(m.target.Partitions, r.Assignment.Partitions)) {
			m.target, m.synced = r.Assignment, true
		}
	case NotCoordinator, CoordinatorNotAvailable:
		m.coordinator, m.tells = false, true
		if m.cfg.kgo() {
			m.tryLater(now)
		}
	case CoordinatorLoading, UnreleasedInstanceID:
		// The second one ends Java's client, and whoever runs the application starts it again, in vain
		// until the session of its former life is over. What such starts take is left out.
		m.tryLater(now)
	case UnknownMemberID, FencedMemberEpoch, StaleMemberEpoch, IllegalGeneration:
		return m.abandon(r.Error, out)
	case FencedInstanceID, InconsistentGroupProtocol, RebalanceInProgress, MemberIDRequired:
		return m.die(r.Error, out)
	}
	return out
}

// tryLater backs off before the next heartbeat, which then says all that the member has: nobody knows
// whether the last one has arrived.
func (m *Member) tryLater(now sim.Time) {
	m.retryAt = now.Add(m.cfg.backoff(m.retries))
	m.retries++
	m.beatAt, m.tells = m.retryAt, true
}

// abandon is transitionToFenced: the member has lost its place and what it had, and joins again. kgo does
// so under another id if its own is not known.
func (m *Member) abandon(err GroupError, out []MemberEffect) []MemberEffect {
	out = m.leaveUnheard(out)
	if m.closing {
		m.state = MemberLeft
		return out
	}
	m.rejoin = true
	if m.cfg.kgo() && err == UnknownMemberID {
		m.key = m.nextKey()
	}
	return out
}

// leaveUnheard is what a member does that is out of the group, whoever has said so.
func (m *Member) leaveUnheard(out []MemberEffect) []MemberEffect {
	out = m.lose(out)
	m.state, m.generation = MemberUnjoined, NoGeneration
	m.awaiting, m.prepareEnds = noRevocation, sim.Never
	m.target, m.next = nil, nil
	m.rejoin, m.synced, m.tells = false, false, false
	m.beatSeq, m.beatAt = 0, sim.Never
	m.deaf = m.sequence
	return out
}

// SinceReport is how long ago the member has sent its last heartbeat, in the consumer protocol.
func (m *Member) SinceReport(now sim.Time) time.Duration { return now.Sub(m.sentAt) }
