package groups

import "github.com/kafkasim/kafkasim/sim"

// In a large group, most members go through the same events at the same time. A caller may simulate
// one representative for all of them and clone it when they diverge. A clone has the
// representative's state, except for its identity and its partitions.

// IsInLockstepWith reports whether two members are idle and will behave identically until an event
// affects only one of them.
func (m *Member) IsInLockstepWith(other *Member) bool {
	return m.IsIdle() && other.IsIdle() && m.generation == other.generation && m.IsInPoll() && other.IsInPoll() &&
		m.nextHeartbeatAt == other.nextHeartbeatAt && m.earlyHeartbeatAt == other.earlyHeartbeatAt
}

// IsInPoll reports whether the member's application is waiting in poll. It is always true for kgo,
// whose group loop does not depend on poll.
func (m *Member) IsInPoll() bool { return m.cfg.isKgo() || m.polling }

// CloneAs returns a copy of m with the given key and last assignment. The caller must call OnWake
// on the copy, which has no wake-up scheduled yet.
func (m *Member) CloneAs(key MemberKey, assigned []int32) Member {
	t := *m
	t.cfg.Member, t.key, t.heldResponse.Key = key.Member, key, key
	t.wakeAt = sim.Never
	t.isLeader, t.syncPlan, t.heldResponse.Roster = false, nil, nil
	t.previousAssignment = assigned
	if len(t.owned) > 0 {
		t.owned = assigned
	}
	return t
}

// CloneMember adds a member with the given key and assignment, in the same state as the member
// source.
func (g *Group) CloneMember(source, key MemberKey, assigned []int32) {
	if i := g.findPending(source); i >= 0 {
		g.pendingMembers = append(g.pendingMembers, pendingMember{key: key, session: groupDeadline{due: g.pendingMembers[i].session.due, wakeAt: sim.Never}})
	}
	i := g.findMember(source)
	if i < 0 {
		return
	}
	t := g.members[i]
	t.key, t.session.wakeAt = key, sim.Never
	t.subscription = t.subscription.cloneWith(assigned)
	g.insertMember(t)
}

// cloneWith returns the subscription that a clone with the given assignment would have sent in the
// same JoinGroup.
func (s *Subscription) cloneWith(assigned []int32) *Subscription {
	t := *s
	if len(t.Owned) > 0 {
		t.Owned = assigned
	}
	return &t
}

// RemoveSilently removes a member without triggering a rebalance, because a representative is
// simulated in its place.
func (g *Group) RemoveSilently(key MemberKey) {
	if i := g.findMember(key); i >= 0 {
		g.removeMember(i)
	}
}

// CloneFor returns the same request as sent by the clone with the given key and assignment.
func (r GroupRequest) CloneFor(key MemberKey, assigned []int32) GroupRequest {
	r.Key, r.Plan = key, nil
	if r.Subscription != nil {
		r.Subscription = r.Subscription.cloneWith(assigned)
	}
	return r
}

// CloneFor returns the same response addressed to the clone with the given key.
func (r GroupResponse) CloneFor(key MemberKey) GroupResponse {
	r.Key, r.Roster = key, nil
	return r
}

// OwnedAt returns the partitions of the plan's member i, in ascending order. The caller must not
// modify the slice.
func (p *Plan) OwnedAt(i int) []int32 {
	if p.partitionsByMember == nil {
		return p.Owned(p.Members[i])
	}
	return p.partitionsByMember[i]
}
