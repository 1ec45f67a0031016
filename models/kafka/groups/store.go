package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A groupSnapshot is the content of a group's record in the offsets topic (GroupMetadataValue). It
// is immutable.
type groupSnapshot struct {
	generation Generation
	leader     MemberKey
	members    []storedMember
	plan       *Plan
}

type storedMember struct {
	key          MemberKey
	static       bool
	subscription *Subscription
}

// storeKind identifies the requests that are waiting for a record to be committed.
type storeKind uint8

const (
	storeEmpty  storeKind = iota + 1 // the group became empty; no request waits
	storePlan                        // the generation's SyncGroup requests wait
	storeStatic                      // the JoinGroup of a returning static member waits
)

// A pendingWrite is a group record that has not been committed yet.
type pendingWrite struct {
	kind           storeKind
	version        int32
	generation     Generation
	plan           *Plan
	key            MemberKey   // for storeStatic: the new member id
	previousMember groupMember // for storeStatic: the state to restore if the write fails
	snapshot       *groupSnapshot
}

// storeSnapshot takes a snapshot of the group and emits an effect to append it to the offsets
// topic.
func (g *Group) storeSnapshot(s pendingWrite, out []GroupEffect) []GroupEffect {
	g.lastVersion++
	s.version, s.generation = g.lastVersion, g.generation
	if s.kind != storePlan {
		s.plan = g.plan
	}
	s.snapshot = g.snapshot(s.plan)
	g.pendingWrites = append(g.pendingWrites, s)
	return append(out, GroupEffect{Kind: GroupStore, Version: s.version, MemberCount: int32(len(g.members))})
}

func (g *Group) snapshot(plan *Plan) *groupSnapshot {
	snapshot := &groupSnapshot{generation: g.generation, leader: g.leader, plan: plan, members: make([]storedMember, len(g.members))}
	for i := range g.members {
		m := &g.members[i]
		snapshot.members[i] = storedMember{key: m.key, static: m.static, subscription: m.subscription}
	}
	return snapshot
}

// OnStored reports the result of a GroupStore. err is NoGroupError if the record was committed,
// NotCoordinator if the broker no longer leads the offsets partition, or CoordinatorNotAvailable
// for too few replicas or a timeout (appendGroupMetadataErrorToResponseError). A record that
// outlives its coordinator must be reported between Crash or Unload and Load; after Load it is
// ignored.
func (g *Group) OnStored(now sim.Time, version int32, err GroupError, out []GroupEffect) []GroupEffect {
	if g.usesConsumerProtocol() {
		g.consumer.onStored(version, err)
		return out
	}
	i := slices.IndexFunc(g.pendingWrites, func(s pendingWrite) bool { return s.version == version })
	if i < 0 {
		return out
	}
	s := g.pendingWrites[i]
	g.pendingWrites = slices.Delete(g.pendingWrites, i, i+1)
	if err == NoGroupError {
		g.stored = s.snapshot
	}
	switch s.kind {
	case storePlan:
		return g.onPlanStored(now, s, err, out)
	case storeStatic:
		return g.onStaticMemberStored(now, s, err, out)
	case storeEmpty:
	}
	return out
}

// onPlanStored completes the rebalance by sending every waiting member its assignment.
func (g *Group) onPlanStored(now sim.Time, s pendingWrite, err GroupError, out []GroupEffect) []GroupEffect {
	if g.state != GroupCompletingRebalance || s.generation != g.generation {
		return out
	}
	if err != NoGroupError {
		g.plan = nil
		for i := range g.members {
			out = g.completeSyncAndRenewSession(now, i, err, out)
		}
		return g.prepareRebalance(now, out)
	}
	g.plan = s.plan
	for i := range g.members {
		out = g.completeSyncAndRenewSession(now, i, NoGroupError, out)
	}
	g.transitionTo(GroupStable)
	g.completedRebalances++
	return out
}

// onStaticMemberStored completes the JoinGroup of a returning static member, or restores its old
// member id if the write failed.
func (g *Group) onStaticMemberStored(now sim.Time, s pendingWrite, err GroupError, out []GroupEffect) []GroupEffect {
	i := g.findMember(s.key)
	if i < 0 {
		return out
	}
	m := &g.members[i]
	if err != NoGroupError {
		effect := newResponse(GroupRequest{Kind: JoinGroup, Key: MemberKey{Member: s.key.Member}, Sequence: m.joinSequence}, err)
		out = append(out, effect)
		subscription := s.previousMember.subscription
		i = g.changeMemberKey(i, s.previousMember.key)
		g.members[i].subscription, g.members[i].awaitingJoin = subscription, false
		return g.renewSession(now, i, out)
	}
	if !m.awaitingJoin {
		return out
	}
	m.awaitingJoin = false
	effect := g.joinResponse(i, m.joinSequence)
	effect.Response.SkipAssignment = effect.Response.Roster != nil
	return append(out, effect)
}

// BeginLoad notifies the group that a broker has become its coordinator and is reading the offsets
// partition. Until Load, the group responds with COORDINATOR_LOAD_IN_PROGRESS.
func (g *Group) BeginLoad() { g.hosting = loadingGroup }

// Load restores the group from its stored record and gives every member a full session
// (GroupMetadataManager.java replay, onLoaded). Unstored state is lost, such as a rebalance in
// progress and members that had not synced.
func (g *Group) Load(now sim.Time, out []GroupEffect) []GroupEffect {
	g.clearMembers()
	g.pendingWrites = g.pendingWrites[:0]
	g.hosting = hosted
	g.upgraded = g.consumer.stored.epoch > 0
	if g.usesConsumerProtocol() {
		return g.loadConsumerGroup(now, out)
	}
	g.consumer.pendingRecords, g.consumer.committedCount = g.consumer.pendingRecords[:0], 0 // discard the records of an upgrade that was not committed
	g.state, g.previousState = GroupEmpty, GroupDead
	if g.stored == nil {
		g.generation, g.leader, g.plan = 0, NoMember(), nil
		return out
	}
	g.generation, g.leader, g.plan = g.stored.generation, g.stored.leader, g.stored.plan
	for _, m := range g.stored.members {
		g.members = append(g.members, groupMember{key: m.key, static: m.static, subscription: m.subscription, session: noDeadline()})
	}
	if len(g.members) > 0 {
		g.state = GroupStable
	}
	for i := range g.members {
		out = g.renewSession(now, i, out)
	}
	return out
}

// Unload fails all pending requests with NOT_COORDINATOR because the broker no longer leads the
// offsets partition (GroupMetadataManager.java onUnloaded).
func (g *Group) Unload(out []GroupEffect) []GroupEffect {
	for i := range g.members {
		out = g.failPendingJoin(i, NotCoordinator, out)
		out = g.completePendingSync(i, NotCoordinator, out)
	}
	g.Crash()
	return out
}

// Crash discards all unstored state without responding to pending requests, because the
// coordinator's process died.
func (g *Group) Crash() {
	g.clearMembers()
	g.hosting = notHosted
	g.transitionTo(GroupDead)
}

func (g *Group) clearMembers() {
	g.consumer.members = g.consumer.members[:0]
	g.clearClassicState()
}

func (g *Group) clearClassicState() {
	g.members = g.members[:0]
	g.pendingMembers = g.pendingMembers[:0]
	g.joinDeadline, g.syncDeadline = noDeadline(), noDeadline()
	g.isInitialRebalance, g.newMemberAdded = false, false
}
