package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A failover holds how long an incident's brokers take to lose their leaderships.
type failover struct {
	incident *incident
	duration time.Duration
}

// recordFailover stores the shortest sampled failover of an incident. The partitions of
// __consumer_offsets are not simulated, but the controller elects their leaders at the same time.
func (sm *simulation) recordFailover(x *incident, outcomes []impact.Outcome) {
	if n := len(sm.failovers); n > 0 && sm.failovers[n-1].incident == x {
		return
	}
	shortest := scenario.Forever
	for i := range outcomes {
		if d := outcomes[i].FailoverTime; d > 0 {
			shortest = min(shortest, d)
		}
	}
	if shortest != scenario.Forever {
		sm.failovers = append(sm.failovers, failover{x, shortest})
	}
}

// sessionEnd returns when the session of a member expires if its last contact with the coordinator
// is at the given time. A broker that takes over as coordinator restarts all session timeouts
// (GroupMetadataManager.onLoaded).
func (sm *simulation) sessionEnd(g *scenario.Group, lastContact sim.Time, timeout time.Duration) sim.Time {
	for _, f := range sm.failovers {
		for i := range f.incident.brokerFaults {
			b := &f.incident.brokerFaults[i]
			electedAt := b.at.Add(f.duration)
			if b.partition == nil && lastContact < electedAt && b.at < lastContact.Add(timeout) && slices.Contains(b.brokers, sm.coordinatorAt(g, b.at-1)) {
				lastContact = electedAt
			}
		}
	}
	return lastContact.Add(timeout)
}
