package groups

import "github.com/kafkasim/kafkasim/sim"

// This file clones group members. In a large group, most members go through the same events at the
// same time. A caller may therefore simulate one representative member for all of them, and clone
// it when they diverge. A clone has the representative's state, except for its identity and its
// partitions.

// IsInLockstepWith reports whether two members are idle and will behave identically until an event
// affects only one of them.
func (m *Member) IsInLockstepWith(other *Member) bool {
	return m.IsIdle() && other.IsIdle() && m.generation == other.generation && m.IsInPoll() && other.IsInPoll() &&
		m.nextHeartbeatAt == other.nextHeartbeatAt && m.earlyHeartbeatAt == other.earlyHeartbeatAt
}

// IsInPoll reports whether the member's application is waiting in poll. It is always true for kgo,
// whose group loop does not depend on poll.
func (m *Member) IsInPoll() bool { return m.cfg.rules.RunsInBackground || m.isInsidePoll }

// CloneWithKey returns a copy of m with the given key and last assignment. The caller must call OnWake
// on the copy, which has no wake-up scheduled yet.
func (m *Member) CloneWithKey(key MemberKey, assigned []int32) Member {
	t := *m
	t.cfg.Member = key.Member
	t.key = key
	t.unreadJoinResponse.Key = key
	t.wakeAt = sim.Never
	t.isLeader = false
	t.syncGroupAssignment = nil
	t.unreadJoinResponse.MemberList = nil
	t.previousAssignment = assigned
	if len(t.ownedPartitions) > 0 {
		t.ownedPartitions = assigned
	}
	return t
}

// CloneMember adds a member with the given key and assignment, in the same state as the member
// source.
func (g *Group) CloneMember(source, key MemberKey, assigned []int32) {
	if i := g.findPendingMember(source); i >= 0 {
		g.pendingMembers = append(g.pendingMembers, pendingMember{
			key:             key,
			sessionDeadline: groupDeadline{expiresAt: g.pendingMembers[i].sessionDeadline.expiresAt, wakeAt: sim.Never},
		})
	}
	i := g.findMember(source)
	if i < 0 {
		return
	}
	t := g.members[i]
	t.key = key
	t.sessionDeadline.wakeAt = sim.Never
	t.subscription = t.subscription.cloneWithAssignment(assigned)
	g.insertMember(t)
}

// cloneWithAssignment returns the subscription that a clone with the given assignment would have sent in the
// same JoinGroup.
func (s *Subscription) cloneWithAssignment(assigned []int32) *Subscription {
	t := *s
	if len(t.OwnedPartitions) > 0 {
		t.OwnedPartitions = assigned
	}
	return &t
}

// RemoveWithoutRebalance removes a member without triggering a rebalance. It is used when another
// member that behaves identically is simulated on its behalf.
func (g *Group) RemoveWithoutRebalance(key MemberKey) {
	if i := g.findMember(key); i >= 0 {
		g.removeMember(i)
	}
}

// CloneForMember returns a copy of the request as it would be sent by a cloned member with the given key
// and assigned partitions.
func (r GroupRequest) CloneForMember(key MemberKey, assigned []int32) GroupRequest {
	r.Key = key
	r.GroupAssignment = nil
	if r.Subscription != nil {
		r.Subscription = r.Subscription.cloneWithAssignment(assigned)
	}
	return r
}

// CloneForMember returns a copy of the response, addressed to the cloned member with the given key.
func (r GroupResponse) CloneForMember(key MemberKey) GroupResponse {
	r.Key = key
	r.MemberList = nil
	return r
}

// PartitionsOfMemberAt returns the partitions assigned to Members[i], in ascending order. The
// caller must not modify the slice.
func (p *GroupAssignment) PartitionsOfMemberAt(i int) []int32 {
	if p.partitionsByMember.isEmpty() {
		return p.PartitionsOf(p.Members[i])
	}
	return p.partitionsByMember.of(i)
}
