package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A consumerGroup is a group under the consumer protocol of KIP-848 as its coordinator has it
// (group-coordinator/.../modern/consumer/ConsumerGroup.java). Nobody waits for anybody: the
// coordinator divides the partitions itself (the target), and brings each member nearer to its
// share whenever that sends a heartbeat. A partition that moves is given to its new owner only
// after the old one has said that it has given it up.
//
// All members have the same topics and the assignor of the group's config. Not modelled:
// subscriptions by regular expression, racks, group.consumer.max.size.
type consumerGroup struct {
	consumerState
	owners   []MemberKey       // by partition: who has it, or has not said that it has given it up
	settled  int               // members that have reached the target
	known    []TopicPartitions // what the coordinator's metadata has of each topic; nil: all
	outgrown bool              // it has changed since the last heartbeat

	stored  consumerState    // what a new coordinator will read
	storing []consumerRecord // on their way there, oldest first
	arrived int              // how many of them have: their places are used again once all are there
}

// A consumerState is what the offsets topic holds of a group.
type consumerState struct {
	epoch       Generation // counts what asks for another target: members that come and go, new partitions
	targetEpoch Generation // the epoch that the target is for
	target      *Plan
	assignedAt  sim.Time         // when the target was computed; Never: there is none
	members     []consumerMember // ascending by key
}

// A consumerMember is a member as its coordinator knows it (ConsumerGroupMember.java).
type consumerMember struct {
	key          MemberKey
	static       bool
	away         bool // a static one that has closed its client; its place is kept for a session
	waits        bool // for partitions that others have not given up (UNRELEASED_PARTITIONS)
	epoch        Generation
	previous     Generation    // epoch before that
	subscription *Subscription // as it joined
	assigned     []int32       // ascending, never changed in place
	revoking     []int32       // what it is to give up (UNREVOKED_PARTITIONS); the same
	session      groupDeadline
	revocation   groupDeadline
}

func newConsumerGroup(cfg *GroupConfig) consumerGroup {
	c := consumerGroup{consumerState: consumerState{assignedAt: sim.Never}}
	if cfg.Protocol == scenario.ConsumerProtocol {
		c.owners = noOwners(cfg.Topics)
	}
	c.stored = c.consumerState
	return c
}

func noOwners(topics []TopicPartitions) []MemberKey {
	return slices.Repeat([]MemberKey{NoMember()}, len(unassigned(topics)))
}

// reached is ModernGroupMember.isReconciledTo.
func (m *consumerMember) reached(epoch Generation) bool {
	return m.epoch == epoch && !m.waits && len(m.revoking) == 0 || m.away
}

func (s *consumerState) find(key MemberKey) int {
	if i := int(key.Member); i >= 0 && i < len(s.members) && s.members[i].key == key {
		return i // as where all are there
	}
	i, found := slices.BinarySearchFunc(s.members, key, compareConsumer)
	if !found {
		return -1
	}
	return i
}

// findStatic is the index of the member that has an instance's place, or -1.
func (s *consumerState) findStatic(instance MemberID) int {
	return slices.IndexFunc(s.members, func(m consumerMember) bool { return m.key.Member == instance })
}

func compareConsumer(m consumerMember, key MemberKey) int { return m.key.compare(key) }

// put adds a member in order, or replaces it.
func (s *consumerState) put(m consumerMember) int {
	i, found := slices.BinarySearchFunc(s.members, m.key, compareConsumer)
	if found {
		s.members[i] = m
	} else {
		s.members = slices.Insert(s.members, i, m)
	}
	return i
}

func (c *consumerGroup) state() GroupState {
	switch {
	case len(c.members) == 0:
		return GroupEmpty
	case c.epoch > c.targetEpoch:
		return GroupAssigning
	case c.settled < len(c.members):
		return GroupReconciling
	}
	return GroupStable
}

// OnTopics says how many partitions of each topic the coordinator's metadata has, which are the first
// ones; the next heartbeat of any member has the others divided too. The caller does not change known
// later. In the classic protocol the members look themselves.
func (g *Group) OnTopics(known []TopicPartitions) {
	g.consumer.known, g.consumer.outgrown = known, true
}

func (g *Group) onConsumerRequest(now sim.Time, r GroupRequest, out []GroupEffect) []GroupEffect {
	switch {
	case r.Kind == LeaveGroup:
		out = g.onConsumerLeave(r, out)
	case r.Assigned:
		out = g.onConsumerHeartbeat(now, r, out)
	case r.Kind == JoinGroup:
		out = g.onClassicJoin(now, r, out)
	default:
		out = g.onClassicRequest(now, r, out)
	}
	g.noteState()
	return out
}

// noteState is ConsumerGroup.maybeUpdateGroupState.
func (g *Group) noteState() {
	c := &g.consumer
	state := c.state()
	if state != g.state {
		g.transition(state)
	}
}

// onConsumerHeartbeat is GroupMetadataManager.consumerGroupHeartbeat.
func (g *Group) onConsumerHeartbeat(now sim.Time, r GroupRequest, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	i, joined, err := c.admit(r)
	if err != NoGroupError {
		return append(out, respond(r, err))
	}
	m := &c.members[i]
	before := m.assigned
	moved, out := g.advance(now, i, r.Subscription, out)
	answer := respond(r, NoGroupError)
	answer.Response.Generation = m.epoch
	if r.Subscription != nil || !slices.Equal(before, m.assigned) {
		answer.Response.Assignment = &Assignment{m.assigned}
	}
	if joined || moved {
		out = g.storeConsumer(consumerRecord{member: *m}, out)
		answer.Version = g.lastVersion
	}
	return append(out, answer)
}

// advance divides the partitions anew if that is due, brings member i nearer to its share and keeps its
// session. It reports whether there is something to store.
func (g *Group) advance(now sim.Time, i int, told *Subscription, out []GroupEffect) (changed bool, _ []GroupEffect) {
	c := &g.consumer
	if c.outgrown {
		c.outgrown, changed = false, true
		c.epoch++
	}
	if c.epoch > c.targetEpoch && (c.assignedAt == sim.Never || now >= c.assignedAt.Add(g.cfg.AssignmentInterval)) {
		g.assign(now)
		changed = true
	}
	m := &c.members[i]
	if !m.reached(c.targetEpoch) && c.reconcile(m, told) {
		changed = true
		if m.reached(c.targetEpoch) {
			c.settled++
		}
		out = m.limitRevocation(now, out)
	}
	return changed, armSession(&m.session, m.key, now.Add(m.subscription.SessionTimeout), out)
}

// admit finds the member that sends a heartbeat, or takes it in (getOrMaybeSubscribeDynamicConsumerGroupMember,
// getOrMaybeSubscribeStaticConsumerGroupMember).
func (c *consumerGroup) admit(r GroupRequest) (i int, joined bool, err GroupError) {
	i = c.find(r.Key)
	if r.Static {
		place := c.findStatic(r.Key.Member)
		switch {
		case place >= 0 && r.Generation == 0 && r.Assigned && !c.members[place].away && !c.members[place].classic():
			return 0, false, UnreleasedInstanceID
		case place >= 0 && r.Generation == 0:
			return c.replace(place, r), true, NoGroupError
		case place >= 0 && place != i:
			return 0, false, FencedInstanceID
		}
	}
	switch {
	case r.Generation > 0 && i < 0:
		return 0, false, UnknownMemberID
	case r.Generation > 0:
		return i, false, c.members[i].validate(r)
	case i >= 0:
		return i, false, NoGroupError
	}
	c.epoch++
	return c.put(consumerMember{
		key: r.Key, static: r.Static, subscription: r.Subscription, session: noDeadline(), revocation: noDeadline(),
	}), true, NoGroupError
}

// validate is throwIfConsumerGroupMemberEpochIsInvalid: who has not heard of its last epoch may go on, as
// long as it has nothing that is not its own.
func (m *consumerMember) validate(r GroupRequest) GroupError {
	late := r.Generation == m.previous && r.Subscription != nil && len(without(r.Subscription.Owned, m.assigned)) == 0
	if r.Generation == m.epoch || r.Generation < m.epoch && late {
		return NoGroupError
	}
	return FencedMemberEpoch
}

// replace gives a static member that has come back its place, under its new id.
func (c *consumerGroup) replace(place int, r GroupRequest) int {
	m := c.members[place]
	former := m.key
	c.drop(place)
	m.key, m.away, m.epoch, m.previous = r.Key, false, 0, 0
	m.subscription, m.session, m.revocation = r.Subscription, noDeadline(), noDeadline()
	c.target = c.target.renamed(former, m.key)
	for _, p := range m.assigned {
		c.owners[p] = m.key
	}
	return c.put(m)
}

// drop takes a member out; what it had is free.
func (c *consumerGroup) drop(i int) {
	m := &c.members[i]
	if m.reached(c.targetEpoch) {
		c.settled--
	}
	c.own(NoMember(), m.assigned)
	c.own(NoMember(), m.revoking)
	c.members = slices.Delete(c.members, i, i+1)
}

func (c *consumerGroup) own(key MemberKey, partitions []int32) {
	for _, p := range partitions {
		c.owners[p] = key
	}
}

// onConsumerLeave is consumerGroupLeave. A static member that closes its client keeps its place.
func (g *Group) onConsumerLeave(r GroupRequest, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	i := c.find(r.Key)
	if i < 0 {
		return append(out, respond(r, UnknownMemberID))
	}
	if !r.Static {
		out = g.expel(i, out)
	} else {
		m := &c.members[i]
		if !m.reached(c.targetEpoch) {
			c.settled++
		}
		c.own(NoMember(), m.revoking)
		m.away, m.revoking = true, nil
		m.revocation.cancel()
		out = g.storeConsumer(consumerRecord{member: *m}, out)
	}
	answer := respond(r, NoGroupError)
	answer.Version = g.lastVersion
	return append(out, answer)
}

// expel is consumerGroupFenceMember. The partitions go to others with the next heartbeat of one of them.
func (g *Group) expel(i int, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	record := consumerRecord{member: c.members[i], gone: true}
	c.drop(i)
	c.epoch++
	return g.storeConsumer(record, out)
}

// onConsumerTimer ends a member's session, or its time to give partitions up.
func (g *Group) onConsumerTimer(now sim.Time, t GroupTimer, out []GroupEffect) []GroupEffect {
	i := g.consumer.find(t.Key)
	if i < 0 {
		return out
	}
	deadline := &g.consumer.members[i].session
	if t.Kind == RevocationTimer {
		deadline = &g.consumer.members[i].revocation
	}
	reached, again := deadline.fire(now, t.At)
	if !reached {
		return wakeAgain(t, again, out)
	}
	out = g.expel(i, out)
	g.noteState()
	return out
}

// onCommit is ConsumerGroup.validateOffsetCommit. An earlier epoch is good for partitions that the member
// has had since (KIP-1251), and no client commits others.
func (c *consumerGroup) onCommit(r GroupRequest) GroupError {
	i := c.find(r.Key)
	switch {
	case r.Generation < 0 && len(c.members) == 0:
		return NoGroupError
	case i < 0:
		return UnknownMemberID
	case r.Generation > c.members[i].epoch:
		return StaleMemberEpoch
	}
	return NoGroupError
}

// limitRevocation begins or ends the time that a member has to give partitions up: the rebalance timeout
// that it asked for.
func (m *consumerMember) limitRevocation(now sim.Time, out []GroupEffect) []GroupEffect {
	if len(m.revoking) == 0 {
		m.revocation.cancel()
		return out
	}
	return m.limit(now, out)
}

// limit gives a member its rebalance timeout from now, after which it is put out of the group.
func (m *consumerMember) limit(now sim.Time, out []GroupEffect) []GroupEffect {
	at := now.Add(m.subscription.RebalanceTimeout)
	if !m.revocation.set(at) {
		return out
	}
	return append(out, wake(RevocationTimer, m.key, at))
}
