package groups

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// prepareRebalanceOrCompleteJoin starts a rebalance, or tries to complete the join phase of the
// current one (maybePrepareRebalanceOrCompleteJoin).
func (g *Group) prepareRebalanceOrCompleteJoin(now sim.Time, out []GroupEffect) []GroupEffect {
	switch g.state {
	case GroupEmpty, GroupCompletingRebalance, GroupStable:
		return g.prepareRebalance(now, out)
	case GroupPreparingRebalance:
		return g.maybeCompleteJoin(now, out)
	case GroupDead, GroupAssigning, GroupReconciling:
	}
	return out
}

func (g *Group) transitionTo(to GroupState) {
	g.previousState = g.state
	g.state = to
}

// prepareRebalance starts a join phase. Only a group that was empty waits for
// group.initial.rebalance.delay.ms.
func (g *Group) prepareRebalance(now sim.Time, out []GroupEffect) []GroupEffect {
	if g.state == GroupCompletingRebalance {
		g.assignment = nil
		for i := range g.members {
			out = g.completeSyncAndRenewSession(now, i, RebalanceInProgress, out)
		}
	}
	g.endSyncPhase()
	initial := g.state == GroupEmpty
	g.transitionTo(GroupPreparingRebalance)
	if !initial {
		g.isInitialRebalance = false
		if g.haveAllMembersJoined() {
			return g.completeJoin(now, out)
		}
		return g.setJoinDeadline(now.Add(g.rebalanceTimeout()), out)
	}
	g.isInitialRebalance = true
	g.initialRebalanceDelay = g.cfg.InitialRebalanceDelay
	g.initialRebalanceRemaining = max(g.rebalanceTimeout()-g.cfg.InitialRebalanceDelay, 0)
	return g.setJoinDeadline(now.Add(g.initialRebalanceDelay), out)
}

// rebalanceTimeout returns the largest rebalance timeout of any member.
func (g *Group) rebalanceTimeout() time.Duration {
	longest := time.Duration(0)
	for i := range g.members {
		longest = max(longest, g.members[i].subscription.RebalanceTimeout)
	}
	return longest
}

func (g *Group) setJoinDeadline(at sim.Time, out []GroupEffect) []GroupEffect {
	if !g.joinDeadline.set(at) {
		return out
	}
	return append(out, newScheduleTimerEffect(JoinTimer, NoMember(), at))
}

// endSyncPhase cancels the sync timeout (removeSyncExpiration).
func (g *Group) endSyncPhase() {
	for i := range g.members {
		g.members[i].pendingSync = false
	}
	g.syncDeadline.cancel()
}

// maybeCompleteJoin ends the join phase if all members have joined. An initial rebalance always
// waits for its delay.
func (g *Group) maybeCompleteJoin(now sim.Time, out []GroupEffect) []GroupEffect {
	if g.state != GroupPreparingRebalance || g.previousState == GroupEmpty || !g.haveAllMembersJoined() {
		return out
	}
	return g.completeJoin(now, out)
}

// onJoinTimer ends the join phase. In the first rebalance of an empty group, if new members joined
// during the last delay, it instead extends the phase by another delay, up to the rebalance timeout
// (tryCompleteInitialRebalanceElseSchedule).
func (g *Group) onJoinTimer(now sim.Time, out []GroupEffect) []GroupEffect {
	if !g.isInitialRebalance || !g.newMemberAdded || g.initialRebalanceRemaining == 0 {
		return g.completeJoin(now, out)
	}
	g.newMemberAdded = false
	delay := min(g.cfg.InitialRebalanceDelay, g.initialRebalanceRemaining)
	g.initialRebalanceRemaining = max(g.initialRebalanceRemaining-g.initialRebalanceDelay, 0)
	g.initialRebalanceDelay = delay
	return g.setJoinDeadline(now.Add(delay), out)
}

// completeJoin ends the join phase. It removes dynamic members that have not joined and sends the
// new generation to the others (completeClassicGroupJoin).
func (g *Group) completeJoin(now sim.Time, out []GroupEffect) []GroupEffect {
	g.joinDeadline.cancel()
	g.isInitialRebalance = false
	g.newMemberAdded = false
	for i, m := range slices.Backward(g.members) {
		if !m.awaitingJoin && !m.isStatic {
			g.removeLateMember(i)
		}
	}
	if len(g.members) > 0 && !g.electLeader() {
		// Extend the join phase, because only static members remain and none of them has joined.
		return g.setJoinDeadline(now.Add(g.rebalanceTimeout()), out)
	}
	g.generation++
	g.endSyncPhase()
	if len(g.members) == 0 {
		g.assignment = nil
		g.transitionTo(GroupEmpty)
		return g.storeSnapshot(pendingWrite{reason: writeForEmptyGroup}, out)
	}
	g.transitionTo(GroupCompletingRebalance)
	for i := range g.members {
		m := &g.members[i]
		if m.awaitingJoin {
			m.awaitingJoin = false
			out = append(out, g.joinResponse(i, m.joinRequestSequence))
		}
		m.isNew = false
		m.pendingSync = true
		out = g.renewSession(now, i, out)
	}
	at := now.Add(g.rebalanceTimeout())
	if g.syncDeadline.set(at) {
		out = append(out, newScheduleTimerEffect(SyncTimer, NoMember(), at))
	}
	return out
}

// electLeader keeps the leader if it has joined, and otherwise picks the first member that has
// (maybeElectNewJoinedLeader). It returns false if no member has joined.
func (g *Group) electLeader() bool {
	if i := g.findMember(g.leader); i >= 0 && g.members[i].awaitingJoin {
		return true
	}
	for i := range g.members {
		if g.members[i].awaitingJoin {
			g.leader = g.members[i].key
			return true
		}
	}
	return false
}

// newMemberList returns the member list for the leader's JoinGroup response.
func (g *Group) newMemberList() *GroupMemberList {
	roster := &GroupMemberList{Members: make([]MemberSubscription, len(g.members))}
	for i := range g.members {
		m := &g.members[i]
		roster.Members[i] = MemberSubscription{
			Key:             m.key,
			IsStatic:        m.isStatic,
			OwnedPartitions: m.subscription.OwnedPartitions,
			Generation:      m.subscription.Generation,
		}
	}
	slices.SortFunc(roster.Members, compareMembers)
	return roster
}

// onSync handles a SyncGroup request (classicGroupSyncToClassicGroup).
func (g *Group) onSync(r GroupRequest, out []GroupEffect) []GroupEffect {
	if g.state == GroupEmpty {
		return append(out, newResponse(r, UnknownMemberID))
	}
	if err := g.validateGeneration(r); err != NoGroupError {
		return append(out, newResponse(r, err))
	}
	m := &g.members[g.findMember(r.Key)]
	switch g.state {
	case GroupPreparingRebalance:
		return append(out, newResponse(r, RebalanceInProgress))
	case GroupCompletingRebalance:
		m.awaitingSync = true
		m.syncRequestSequence = r.Sequence
		m.pendingSync = false
		if r.Key == g.leader {
			return g.storeSnapshot(pendingWrite{reason: writeForAssignment, assignment: r.GroupAssignment}, out)
		}
	case GroupStable:
		m.pendingSync = false
		effect := newResponse(r, NoGroupError)
		effect.Response.GroupAssignment = g.assignment
		return append(out, effect)
	case GroupEmpty, GroupDead, GroupAssigning, GroupReconciling:
	}
	return out
}

// completeSyncAndRenewSession responds to a pending SyncGroup and renews the member's session,
// which may have expired while it waited (propagateAssignment).
func (g *Group) completeSyncAndRenewSession(now sim.Time, i int, err GroupError, out []GroupEffect) []GroupEffect {
	if !g.members[i].awaitingSync {
		return out
	}
	out = g.completePendingSync(i, err, out)
	return g.renewSession(now, i, out)
}

// onSyncTimer removes members that joined but never sent a SyncGroup, including static members
// (expirePendingSync).
func (g *Group) onSyncTimer(now sim.Time, out []GroupEffect) []GroupEffect {
	if g.state != GroupCompletingRebalance && g.state != GroupStable {
		return out
	}
	dropped := false
	for i, m := range slices.Backward(g.members) {
		if m.pendingSync {
			g.removeLateMember(i)
			dropped = true
		}
	}
	if !dropped {
		return out
	}
	return g.prepareRebalance(now, out)
}

// OnTimer handles a wake-up requested by a ScheduleGroupTimer. Stale wake-ups are ignored.
func (g *Group) OnTimer(now sim.Time, t GroupTimer, out []GroupEffect) []GroupEffect {
	switch t.Kind {
	case JoinTimer:
		reached, nextWake := g.joinDeadline.onWakeUp(now, t.At)
		if reached {
			return g.onJoinTimer(now, out)
		}
		return rescheduleTimer(t, nextWake, out)
	case SyncTimer:
		reached, nextWake := g.syncDeadline.onWakeUp(now, t.At)
		if reached {
			return g.onSyncTimer(now, out)
		}
		return rescheduleTimer(t, nextWake, out)
	case SessionTimer, RevocationTimer:
		if g.usesConsumerProtocol() {
			return g.onConsumerProtocolTimer(now, t, out)
		}
		return g.onSessionTimer(now, t, out)
	default:
		panic("groups: a group timer without a kind")
	}
}

func rescheduleTimer(t GroupTimer, at sim.Time, out []GroupEffect) []GroupEffect {
	if at == sim.Never {
		return out
	}
	t.At = at
	return append(out, GroupEffect{Kind: ScheduleGroupTimer, Timer: t})
}

// onSessionTimer removes a member whose session has expired (expireClassicGroupMemberHeartbeat).
func (g *Group) onSessionTimer(now sim.Time, t GroupTimer, out []GroupEffect) []GroupEffect {
	if i := g.findPendingMember(t.Key); i >= 0 {
		reached, nextWake := g.pendingMembers[i].sessionDeadline.onWakeUp(now, t.At)
		if !reached {
			return rescheduleTimer(t, nextWake, out)
		}
		g.removePendingMember(i)
		return g.completeJoinIfAllJoined(now, out)
	}
	i := g.findMember(t.Key)
	if i < 0 {
		return out
	}
	reached, nextWake := g.members[i].sessionDeadline.onWakeUp(now, t.At)
	if !reached {
		return rescheduleTimer(t, nextWake, out)
	}
	if g.members[i].hasSatisfiedHeartbeat() {
		return out
	}
	out = g.evictMember(i, out)
	if g.state == GroupStable || g.state == GroupCompletingRebalance {
		return g.prepareRebalance(now, out)
	}
	return g.completeJoinIfAllJoined(now, out)
}

// completeJoinIfAllJoined ends the join phase if all remaining members have joined after a removal.
// Unlike maybeCompleteJoin, it also ends an initial rebalance early, as Kafka does.
func (g *Group) completeJoinIfAllJoined(now sim.Time, out []GroupEffect) []GroupEffect {
	if g.state != GroupPreparingRebalance || !g.haveAllMembersJoined() {
		return out
	}
	return g.completeJoin(now, out)
}
