package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// assign divides the partitions anew (GroupMetadataManager.maybeUpdateTargetAssignment,
// TargetAssignmentBuilder). That is a rebalance, also where the next one comes before all have their share.
func (g *Group) assign(now sim.Time) {
	c := &g.consumer
	c.target = g.cfg.target(&c.consumerState, c.known)
	c.targetEpoch, c.assignedAt = c.epoch, now
	c.countSettled()
	g.completed++
}

func (c *GroupConfig) target(s *consumerState, known []TopicPartitions) *Plan {
	roster := &Roster{Members: make([]MemberSubscription, len(s.members))}
	for i := range s.members {
		m := &s.members[i]
		roster.Members[i] = MemberSubscription{Key: m.key, Static: m.static, Owned: s.target.Owned(m.key)}
	}
	assignor := c.Assignor
	if c.Protocol != scenario.ConsumerProtocol { // upgraded: the first of group.consumer.assignors, uniform
		assignor = scenario.StickyAssignor
	}
	return division{assignor, scenario.ConsumerProtocol, c.Topics}.plan(known, roster)
}

func (c *consumerGroup) countSettled() {
	c.settled = 0
	for i := range c.members {
		if c.members[i].reached(c.targetEpoch) {
			c.settled++
		}
	}
}

// reconcile brings a member as near to the target as the others let it (CurrentAssignmentBuilder.build),
// and reports whether it is where it was. told has what the member says that it owns; nil: what it did.
func (c *consumerGroup) reconcile(m *consumerMember, told *Subscription) (changed bool) {
	if len(m.revoking) > 0 && keeps(told, m.revoking) {
		return false
	}
	share := c.target.Owned(m.key)
	gone := without(m.assigned, share)
	c.own(NoMember(), m.revoking)
	if len(gone) > 0 && keeps(told, gone) {
		m.assigned, m.revoking, m.waits = without(m.assigned, gone), gone, false
		m.previous = m.epoch
		return true
	}
	c.own(NoMember(), gone)
	has, waits := make([]int32, 0, len(share)), false
	for _, p := range share {
		if c.owners[p] == NoMember() || c.owners[p] == m.key {
			has = append(has, p)
		} else {
			waits = true
		}
	}
	c.own(m.key, has)
	changed = m.epoch != c.targetEpoch || m.waits != waits || len(m.revoking) > 0 || !slices.Equal(m.assigned, has)
	m.previous, m.epoch = m.epoch, c.targetEpoch
	m.assigned, m.revoking, m.waits = has, nil, waits
	return changed
}

// keeps reports whether a member still has some of the partitions, for all that it has told.
func keeps(told *Subscription, partitions []int32) bool {
	return told == nil || len(without(partitions, told.Owned)) < len(partitions)
}
