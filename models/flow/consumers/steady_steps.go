package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// longestSteadyStep limits a step that replaces several in which the lag would change evenly.
	longestSteadyStep = 16 * setup.ShortestGroupStep
	// maxSteadyImbalance is how far the load of a lagging member may be from its throughput in such a step, as a
	// fraction. Its lag then changes by less than two of the shortest steps.
	maxSteadyImbalance = 0.1
)

// combineSteadySteps returns a multiple of the next step if the group's lag changes evenly for that long. Otherwise
// it returns step. Most steps of an autoscaled group wait for a heartbeat, or have members at their capacity.
func (g *group) combineSteadySteps(step time.Duration) time.Duration {
	if g.now < g.metrics.warmupEnd || g.hasJustUnblockedPartition || g.drawn.isEnabled() || g.failing.policy != nil {
		return step
	}
	until := min(g.now.Add(longestSteadyStep), g.membership.NextEventTime(), g.metrics.nextTimeSeriesPoint())
	combined := (until.Sub(g.now) - 1).Truncate(step)
	if combined > step && (g.isOnlyAwaitingOwners(until) || g.hasSteadyBacklogs(until)) {
		return combined
	}
	return step
}

// isOnlyAwaitingOwners reports whether all members keep up until the given time, and every blocked partition lacks
// nothing but an owner.
func (g *group) isOnlyAwaitingOwners(until sim.Time) bool {
	hasOtherDelay := func(p int32) bool {
		x := &g.partitions[p]
		return x.ownerIndex != noOwner || x.recordsVisibleAt > g.now
	}
	return len(g.laggingMembers) == 0 && !slices.ContainsFunc(g.blockedPartitions, hasOtherDelay) &&
		g.canKeepUpUntil(until)
}

// hasSteadyBacklogs reports whether the lagging members process about as many records as they receive until the given
// time, and the other members keep up.
func (g *group) hasSteadyBacklogs(until sim.Time) bool {
	if g.identical.isStale || len(g.blockedPartitions) > 0 || !g.canKeepUpUntil(until) {
		return false
	}
	return !slices.ContainsFunc(g.identical.representatives, func(i int32) bool {
		m := &g.members[i]
		load := g.recordsArrivingFor(m) / g.maxThroughput(m) // canKeepUpUntil has set the arrivals to those of 1 s.
		return math.Abs(load-1) > maxSteadyImbalance || g.dependsOnOwnClient(i)
	})
}
