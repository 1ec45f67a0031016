package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// maxFormationTime is longer than any timeout for which a group waits for its members. A group may
// never form: if a poll takes longer than max.poll.interval.ms, members leave as fast as they join.
const maxFormationTime = time.Hour

// FormGroup starts the given number of members before the run begins, and reports whether they form
// a stable group. If they do not, the members keep running but receive no further events.
func (c *Group) FormGroup(members int) bool {
	c.IsForming = true
	defer func() { c.IsForming = false }()
	if c.config.Protocol == scenario.ConsumerProtocol {
		c.startSettled(members)
	} else {
		c.startAll(members)
	}
	for c.suspended = members == 0; !c.suspended; {
		if c.now() > sim.Time(maxFormationTime) {
			c.queue, c.suspended, c.OwnershipChanges = newEventQueue(), true, nil
			return false
		}
		c.Run(c.now().Add(time.Second))
	}
	c.clockOffset = -time.Duration(c.queue.now) // reset the simulation time to 0
	return true
}

// startSettled starts members of the consumer protocol as if they had joined long ago, with
// staggered heartbeats.
func (c *Group) startSettled(members int) {
	machines := make([]*groups.Member, members)
	for i := range machines {
		machines[i] = &c.Members[i].machine
	}
	c.coordinator.InitStable(machines)
	c.applyGroupEffects(c.coordinator.Load(c.queue.now, c.groupEffects[:0]))
	for i := range int32(members) {
		c.Start(i)
		c.Run(c.now().Add(c.config.Config.HeartbeatInterval / time.Duration(members)))
	}
}

// Rebalances returns the number of rebalances that the group has completed.
func (c *Group) Rebalances() int { return c.coordinator.RebalanceCount() }
