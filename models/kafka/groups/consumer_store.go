package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A consumerRecord is what one request or timer changes in the offsets topic: a member and what is
// said of the group. One that could not be appended goes with the next.
type consumerRecord struct {
	version     int32
	member      consumerMember
	gone        bool // the member
	epoch       Generation
	targetEpoch Generation
	target      *Plan
	assignedAt  sim.Time
}

// storeConsumer asks for a record to be appended.
func (g *Group) storeConsumer(record consumerRecord, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	g.lastVersion++
	c.storing = append(c.storing, c.record(g.lastVersion, record))
	return append(out, GroupEffect{Kind: GroupStore, Version: g.lastVersion, Members: 1})
}

// record adds what is said of the group to what is said of a member.
func (s *consumerState) record(version int32, r consumerRecord) consumerRecord {
	r.version, r.epoch, r.targetEpoch, r.target, r.assignedAt = version, s.epoch, s.targetEpoch, s.target, s.assignedAt
	return r
}

// onStored takes over what is committed: that record, and all before it.
func (c *consumerGroup) onStored(version int32, err GroupError) {
	if err != NoGroupError {
		return
	}
	for ; c.arrived < len(c.storing) && c.storing[c.arrived].version <= version; c.arrived++ {
		c.stored.take(&c.storing[c.arrived])
	}
	if c.arrived == len(c.storing) {
		c.storing, c.arrived = c.storing[:0], 0
	}
}

func (s *consumerState) take(r *consumerRecord) {
	s.epoch, s.targetEpoch, s.target, s.assignedAt = r.epoch, r.targetEpoch, r.target, r.assignedAt
	if r.gone || r.member.static { // whose place is its instance's, whatever its id
		s.members = slices.DeleteFunc(s.members, func(m consumerMember) bool {
			return m.key == r.member.key || m.static && m.key.Member == r.member.key.Member
		})
	}
	if !r.gone {
		s.put(r.member)
	}
}

// loadConsumers makes the group what is stored, with a full session for each member (onLoaded).
func (g *Group) loadConsumers(now sim.Time, out []GroupEffect) []GroupEffect {
	c := &g.consumer
	c.storing, c.arrived = c.storing[:0], 0
	members := append(c.members[:0], c.stored.members...)
	c.consumerState = c.stored
	c.members = members
	for p := range c.owners {
		c.owners[p] = NoMember()
	}
	for i := range c.members {
		m := &c.members[i]
		c.own(m.key, m.assigned)
		c.own(m.key, m.revoking)
		m.session, m.revocation = noDeadline(), noDeadline()
		out = armSession(&m.session, m.key, now.Add(m.subscription.SessionTimeout), out)
		out = m.limitRevocation(now, out)
	}
	c.countSettled()
	g.state, g.previous = c.state(), GroupDead
	return out
}

// Settle makes a group that has been there for long, before a coordinator loads it. Its members then
// start in their places, as they have joined, under the ids that their first lives have.
func (g *Group) Settle(members []*Member) {
	c := &g.consumer
	c.outgrown = false
	c.stored = consumerState{epoch: 1, targetEpoch: 1, assignedAt: sim.Never}
	for _, m := range members {
		c.stored.put(consumerMember{key: m.nextKey(), static: m.cfg.Static, subscription: m.subscription(), epoch: 1, previous: 1})
	}
	c.stored.target = g.cfg.target(&c.stored, c.known)
	for _, m := range members {
		place := c.stored.target.Owned(m.nextKey())
		c.stored.members[c.stored.find(m.nextKey())].assigned = place
		m.place = &Assignment{place}
	}
}
