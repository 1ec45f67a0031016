package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A classic group becomes one of the consumer protocol when the first member of that protocol joins it
// (group.consumer.migration.policy). Its other members go on with JoinGroup, SyncGroup and Heartbeat; the
// coordinator answers each of them by itself, and nobody waits for a join phase any more.
//
// Not modelled: the way back, which a group takes that loses its last member of the consumer protocol.

// classic reports whether the member speaks the classic protocol.
func (m *consumerMember) classic() bool { return m.subscription.Protocol != scenario.ConsumerProtocol }

// upgrade is GroupMetadataManager.convertToConsumerGroup and ConsumerGroup.fromClassicGroup.
func (g *Group) upgrade(now sim.Time, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	c.consumerState = consumerState{epoch: g.generation, targetEpoch: g.generation, target: g.plan, assignedAt: sim.Never, members: c.members[:0]}
	c.owners = noOwners(g.cfg.Topics)
	c.outgrown = true // an upgrade always raises the epoch
	for i := range g.members {
		c.own(g.members[i].key, g.plan.Owned(g.members[i].key))
	}
	g.lastVersion++
	for i := range g.members {
		out = g.answerJoin(i, RebalanceInProgress, out)
		out = g.answerSync(i, RebalanceInProgress, out)
		old := &g.members[i]
		m := &c.members[c.put(consumerMember{
			key: old.key, static: old.static, subscription: old.subscription, epoch: g.generation, previous: g.generation,
			assigned: c.inherit(old), session: noDeadline(), revocation: noDeadline(),
		})]
		out = armSession(&m.session, m.key, now.Add(m.subscription.SessionTimeout), out)
		c.storing = append(c.storing, c.record(g.lastVersion, consumerRecord{member: *m}))
	}
	c.countSettled()
	g.forgetClassic()
	g.storing, g.leader, g.upgraded = g.storing[:0], NoMember(), true
	return append(out, GroupEffect{Kind: GroupStore, Version: g.lastVersion, Members: int32(len(c.members))})
}

// inherit is what a member has when its group is upgraded. Kafka goes by the last assignment alone; here a
// cooperative member also keeps what it has yet to give up, so that no partition has two consumers.
func (c *consumerGroup) inherit(old *groupMember) []int32 {
	mine := slices.Clone(c.target.Owned(old.key))
	for _, p := range owning(old.subscription).Owned {
		if c.owners[p] == NoMember() {
			c.owners[p] = old.key
			mine = append(mine, p)
		}
	}
	slices.Sort(mine)
	return mine
}

// owning is what a classic member has while it joins: an eager one nothing, whatever its assignor remembers.
func owning(s *Subscription) *Subscription {
	if s.Protocol == scenario.Eager {
		return &Subscription{}
	}
	return s
}

// onClassicJoin is classicGroupJoinToConsumerGroup: it is answered at once, and the group has no leader.
func (g *Group) onClassicJoin(now sim.Time, r GroupRequest, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	if r.Key.Incarnation == NoIncarnation {
		r.Key = g.newKey(r.Key.Member)
		if !r.Static {
			return append(out, respond(r, MemberIDRequired))
		}
	} else if r.Static && c.find(r.Key) < 0 {
		return append(out, respond(r, c.strange(r)))
	}
	i := c.find(r.Key)
	if i < 0 {
		r.Generation = 0
		var err GroupError
		if i, _, err = c.admit(r); err != NoGroupError {
			return append(out, respond(r, err))
		}
	}
	_, out = g.advance(now, i, owning(r.Subscription), out)
	m := &c.members[i]
	m.subscription = r.Subscription
	out = m.limit(now, out) // for its SyncGroup
	out = g.storeConsumer(consumerRecord{member: *m}, out)
	answer := respond(r, NoGroupError)
	answer.Response.Generation, answer.Version = m.epoch, g.lastVersion
	return append(out, answer)
}

// strange is what a classic member hears whose id is not known (validateConsumerGroupMember).
func (c *consumerGroup) strange(r GroupRequest) GroupError {
	if r.Static && c.findStatic(r.Key.Member) >= 0 {
		return FencedInstanceID
	}
	return UnknownMemberID
}

// onClassicRequest is classicGroupSyncToConsumerGroup and classicGroupHeartbeatToConsumerGroup. A member's
// generation is its own epoch, and it is sent to join again whenever there is something new for it.
func (g *Group) onClassicRequest(now sim.Time, r GroupRequest, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	i := c.find(r.Key)
	if i < 0 {
		return append(out, respond(r, c.strange(r)))
	}
	m := &c.members[i]
	if r.Generation != m.epoch {
		return append(out, respond(r, IllegalGeneration))
	}
	out = armSession(&m.session, m.key, now.Add(m.subscription.SessionTimeout), out)
	answer := respond(r, NoGroupError)
	switch {
	case r.Kind == SyncGroup && (m.epoch == c.targetEpoch || len(m.revoking) > 0):
		m.revocation.cancel()
		answer.Response.Plan = &Plan{Members: []MemberKey{m.key}, owned: [][]int32{m.assigned}}
	case r.Kind == SyncGroup:
		answer.Response.Error = RebalanceInProgress
	case m.epoch < c.epoch || len(m.revoking) > 0 || m.waits && c.released(m):
		answer.Response.Error = RebalanceInProgress
		if m.revocation.due == sim.Never {
			out = m.limit(now, out) // for its JoinGroup
		}
	}
	return append(out, answer)
}

// released reports whether all that a member waits for is free (ConsumerGroup.waitingOnUnreleasedPartition).
func (c *consumerGroup) released(m *consumerMember) bool {
	return !slices.ContainsFunc(c.target.Owned(m.key), func(p int32) bool { return c.owners[p] != NoMember() && c.owners[p] != m.key })
}
