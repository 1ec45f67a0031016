package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A consumerRecord is the change that one request or timer writes to the offsets topic: one member
// plus the group-level state. A record that could not be appended is committed with the next one.
type consumerRecord struct {
	version     int32
	member      consumerMember
	isTombstone bool // the member was removed
	epoch       Generation
	targetEpoch Generation
	target      *Plan
	assignedAt  sim.Time
}

// storeConsumerRecord emits an effect to append record to the offsets topic.
func (g *Group) storeConsumerRecord(record consumerRecord, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	g.lastVersion++
	c.pendingRecords = append(c.pendingRecords, c.withGroupState(g.lastVersion, record))
	return append(out, GroupEffect{Kind: GroupStore, Version: g.lastVersion, MemberCount: 1})
}

// withGroupState returns r with its version and group-level fields filled in.
func (s *consumerState) withGroupState(version int32, r consumerRecord) consumerRecord {
	r.version, r.epoch, r.targetEpoch, r.target, r.assignedAt = version, s.epoch, s.targetEpoch, s.target, s.assignedAt
	return r
}

// onStored applies the committed record with the given version, and all earlier records, to the
// stored state.
func (c *consumerGroup) onStored(version int32, err GroupError) {
	if err != NoGroupError {
		return
	}
	for ; c.committedCount < len(c.pendingRecords) && c.pendingRecords[c.committedCount].version <= version; c.committedCount++ {
		c.stored.applyRecord(&c.pendingRecords[c.committedCount])
	}
	if c.committedCount == len(c.pendingRecords) {
		c.pendingRecords, c.committedCount = c.pendingRecords[:0], 0
	}
}

func (s *consumerState) applyRecord(r *consumerRecord) {
	s.epoch, s.targetEpoch, s.target, s.assignedAt = r.epoch, r.targetEpoch, r.target, r.assignedAt
	if r.isTombstone || r.member.static { // a static member replaces any earlier member of the same instance
		s.members = slices.DeleteFunc(s.members, func(m consumerMember) bool {
			return m.key == r.member.key || m.static && m.key.Member == r.member.key.Member
		})
	}
	if !r.isTombstone {
		s.putMember(r.member)
	}
}

// loadConsumerGroup restores the group from its stored state and gives each member a full session
// (onLoaded).
func (g *Group) loadConsumerGroup(now sim.Time, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	c.pendingRecords, c.committedCount = c.pendingRecords[:0], 0
	members := append(c.members[:0], c.stored.members...)
	c.consumerState = c.stored
	c.members = members
	for p := range c.owners {
		c.owners[p] = NoMember()
	}
	for i := range c.members {
		m := &c.members[i]
		c.setOwner(m.key, m.assigned)
		c.setOwner(m.key, m.revoking)
		m.session, m.revocation = noDeadline(), noDeadline()
		out = setSessionDeadline(&m.session, m.key, now.Add(m.subscription.SessionTimeout), out)
		out = m.updateRevocationTimeout(now, out)
	}
	c.recountReconciled()
	g.state, g.previousState = c.state(), GroupDead
	return out
}

// InitStable sets the stored state to that of a long-running stable group with the given members.
// It must be called before a coordinator loads the group. Each member then starts already joined,
// with its assignment and the member id of its first incarnation.
func (g *Group) InitStable(members []*Member) {
	c := &g.consumer
	c.metadataChanged = false
	c.stored = consumerState{epoch: 1, targetEpoch: 1, assignedAt: sim.Never}
	for _, m := range members {
		c.stored.putMember(consumerMember{key: m.nextKey(), static: m.cfg.Static, subscription: m.newSubscription(), epoch: 1, previousEpoch: 1})
	}
	c.stored.target = g.cfg.computeTarget(&c.stored, c.knownPartitions)
	for _, m := range members {
		partitions := c.stored.target.Owned(m.nextKey())
		c.stored.members[c.stored.find(m.nextKey())].assigned = partitions
		m.initialAssignment = &Assignment{partitions}
	}
}
