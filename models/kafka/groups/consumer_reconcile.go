package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// updateTargetAssignment computes a new target assignment
// (GroupMetadataManager.maybeUpdateTargetAssignment, TargetAssignmentBuilder). Each new target
// counts as a rebalance, even if it is replaced before all members have reached it.
func (g *Group) updateTargetAssignment(now sim.Time) {
	c := &g.consumer
	c.target = g.cfg.computeTarget(&c.consumerState, c.knownPartitions)
	c.targetEpoch, c.assignedAt = c.epoch, now
	c.recountReconciled()
	g.completedRebalances++
}

func (c *GroupConfig) computeTarget(s *consumerState, known []TopicPartitions) *Plan {
	roster := &Roster{Members: make([]MemberSubscription, len(s.members))}
	for i := range s.members {
		m := &s.members[i]
		roster.Members[i] = MemberSubscription{Key: m.key, Static: m.static, Owned: s.target.Owned(m.key)}
	}
	assignor := c.Assignor
	if c.Protocol != scenario.ConsumerProtocol { // an upgraded group uses uniform, the first of group.consumer.assignors
		assignor = scenario.StickyAssignor
	}
	return assignmentSpec{assignor, scenario.ConsumerProtocol, c.Topics}.assignKnown(known, roster)
}

func (c *consumerGroup) recountReconciled() {
	c.reconciledCount = 0
	for i := range c.members {
		if c.members[i].isReconciledTo(c.targetEpoch) {
			c.reconciledCount++
		}
	}
}

// reconcile moves m as close to its target assignment as other members' revocations allow
// (CurrentAssignmentBuilder.build), and reports whether m changed. reported holds the partitions
// that the member says it owns; nil means that they are unchanged.
func (c *consumerGroup) reconcile(m *consumerMember, reported *Subscription) (changed bool) {
	if len(m.revoking) > 0 && stillOwnsAny(reported, m.revoking) {
		return false
	}
	target := c.target.Owned(m.key)
	toRevoke := difference(m.assigned, target)
	c.setOwner(NoMember(), m.revoking)
	if len(toRevoke) > 0 && stillOwnsAny(reported, toRevoke) {
		m.assigned, m.revoking, m.awaitsUnreleased = difference(m.assigned, toRevoke), toRevoke, false
		m.previousEpoch = m.epoch
		return true
	}
	c.setOwner(NoMember(), toRevoke)
	assigned, unreleased := make([]int32, 0, len(target)), false
	for _, p := range target {
		if c.owners[p] == NoMember() || c.owners[p] == m.key {
			assigned = append(assigned, p)
		} else {
			unreleased = true
		}
	}
	c.setOwner(m.key, assigned)
	changed = m.epoch != c.targetEpoch || m.awaitsUnreleased != unreleased || len(m.revoking) > 0 || !slices.Equal(m.assigned, assigned)
	m.previousEpoch, m.epoch = m.epoch, c.targetEpoch
	m.assigned, m.revoking, m.awaitsUnreleased = assigned, nil, unreleased
	return changed
}

// stillOwnsAny reports whether a member still owns any of the partitions according to its
// heartbeat. A nil subscription means that nothing was revoked.
func stillOwnsAny(reported *Subscription, partitions []int32) bool {
	return reported == nil || len(difference(partitions, reported.Owned)) < len(partitions)
}
