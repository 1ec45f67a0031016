package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// maxFormationTime is how long FormGroup waits for a stable group. It exceeds every timeout of the
// group protocol. A group may never form: if a poll takes longer than max.poll.interval.ms, members
// leave as fast as they join.
const maxFormationTime = time.Hour

// FormGroup starts the given number of members before the run begins, and reports whether they form
// a stable group. If they do not, the members keep running but receive no further events.
func (g *Group) FormGroup(members int) bool {
	g.IsForming = true
	defer func() { g.IsForming = false }()
	switch {
	case g.config.Protocol.IsBrokerAssigned():
		g.startAsStableGroup(members)
	case g.migration != nil:
		for i := range int32(members) {
			g.StartMember(i)
		}
	default:
		g.startMembersInLockstep(members)
	}
	for g.isClockSuspended = members == 0; !g.isClockSuspended; {
		if g.now() > sim.Time(maxFormationTime) {
			g.queue = newEventQueue()
			g.isClockSuspended = true
			g.OwnershipChanges = nil
			return false
		}
		g.RunUntil(g.now().Add(time.Second))
	}
	// Set the offset so that the simulation time is 0 once the group has formed.
	g.clockOffset = -time.Duration(g.queue.now)
	return true
}

// startAsStableGroup starts members of the consumer protocol as if they had joined long ago, with
// staggered heartbeats.
func (g *Group) startAsStableGroup(members int) {
	machines := make([]*groups.Member, members)
	for i := range machines {
		machines[i] = &g.Members[i].stateMachine
	}
	g.coordinator.InitAsStableGroup(machines)
	g.applyGroupEffects(g.coordinator.Load(g.queue.now, g.groupEffects[:0]))
	for i := range int32(members) {
		g.StartMember(i)
		g.RunUntil(g.now().Add(g.config.Config.HeartbeatInterval / time.Duration(members)))
	}
}

// RebalanceCount returns the number of rebalances that the group has completed.
func (g *Group) RebalanceCount() int { return g.coordinator.RebalanceCount() }
