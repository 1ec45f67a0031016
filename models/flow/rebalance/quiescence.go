package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// IsQuiescent reports whether the group is stable or empty and has no rebalance activity pending.
func (g *Group) IsQuiescent() bool { return g.isQuiescentBefore(sim.Never) }

// IsQuiescentFor is like IsQuiescent, but ignores members that have left the group and will not
// poll within the given time. Such a member rejoins only when it polls.
func (g *Group) IsQuiescentFor(d time.Duration) bool { return g.isQuiescentBefore(g.queue.now.Add(d)) }

func (g *Group) isQuiescentBefore(end sim.Time) bool {
	if g.isClockSuspended { // The clock is suspended only while the group is quiescent.
		return true
	}
	if g.coordinator.State() != groups.GroupStable && g.coordinator.State() != groups.GroupEmpty {
		return false
	}
	live := 0
	for _, i := range g.individuallySimulatedMembers {
		m := &g.Members[i]
		if m.isSilent() || m.delayedPollAt > end && !g.coordinator.HasMember(m.stateMachine.Key()) {
			continue
		}
		if live++; m.Leaving || !m.stateMachine.IsIdle() || m.stateMachine.Generation() != g.coordinator.Generation() {
			return false
		}
	}
	for i := range g.unresponsiveMembers {
		if g.coordinator.HasMember(g.unresponsiveMembers[i].key) {
			live++
		}
	}
	return live == g.coordinator.MemberCount()
}

// HasDelayedPoll reports whether a poll that DelayNextPoll scheduled is still pending.
func (g *Group) HasDelayedPoll() bool { return g.queue.now < g.delayedPollsEnd }
