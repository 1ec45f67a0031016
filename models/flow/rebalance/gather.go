package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// longestGathering is more than any timeout lets a group wait for its members. Where a poll takes longer
// than max.poll.interval.ms, they leave as fast as they come.
const longestGathering = time.Hour

// Gather lets so many members form a group before the day begins, and reports whether they do. Who does not
// has running members, and nothing happens to them.
func (c *Crew) Gather(members int) bool {
	c.Gathering = true
	defer func() { c.Gathering = false }()
	if c.config.Protocol == scenario.ConsumerProtocol {
		c.settle(members)
	} else {
		c.startAll(members)
	}
	for c.asleep = members == 0; !c.asleep; {
		if c.now() > sim.Time(longestGathering) {
			c.agenda, c.asleep, c.Moves = newAgenda(), true, nil
			return false
		}
		c.Run(c.now().Add(time.Second))
	}
	c.slept = -time.Duration(c.agenda.now) // it is 0 o'clock
	return true
}

// settle lets members of the consumer protocol have been there for long, and their heartbeats come at
// different times.
func (c *Crew) settle(members int) {
	machines := make([]*groups.Member, members)
	for i := range machines {
		machines[i] = &c.Members[i].machine
	}
	c.group.Settle(machines)
	c.groupDid(c.group.Load(c.agenda.now, c.orders[:0]))
	for i := range int32(members) {
		c.Start(i)
		c.Run(c.now().Add(c.config.Config.HeartbeatInterval / time.Duration(members)))
	}
}

// Rebalances is how many the group has completed.
func (c *Crew) Rebalances() int { return c.group.Rebalances() }
