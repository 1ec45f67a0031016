package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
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

// A coordinatorPeriod is a period in which a group's coordinator does not change.
type coordinatorPeriod struct {
	timespan.Span
	broker kafka.BrokerID
}

// coordinatorAt returns a group's coordinator at the given time.
func (sm *simulation) coordinatorAt(g *scenario.Group, at sim.Time) kafka.BrokerID {
	periods := sm.coordinatorPeriods(g)
	return periods[slices.IndexFunc(periods, func(p coordinatorPeriod) bool { return at < p.To })].broker
}

// offsetsReplicasOf returns the replicas of a group's partition of __consumer_offsets.
func (sm *simulation) offsetsReplicasOf(g *scenario.Group) []kafka.BrokerID {
	c := &sm.spec.Clusters[g.Cluster].Config
	return sm.placeInternalTopic("__consumer_offsets", g.Cluster, c.OffsetsPartitions, c.OffsetsReplicationFactor)[batch.CoordinatorPartitionFor(g.Name, c.OffsetsPartitions)]
}

// coordinatorPeriods returns the consecutive leaders of a group's partition of __consumer_offsets. As in
// electLeader, the first in-sync replica takes over at the start of a fault, and leads until it fails
// or the preferred leader is restored.
func (sm *simulation) coordinatorPeriods(g *scenario.Group) []coordinatorPeriod {
	c := &sm.spec.Clusters[g.Cluster].Config
	replicas := sm.offsetsReplicasOf(g)
	periods, restoredAt := []coordinatorPeriod{{timespan.Span{From: 0, To: sim.Never}, replicas[0]}}, sim.Never
	elect := func(at sim.Time, broker kafka.BrokerID) {
		periods[len(periods)-1].To = at
		periods, restoredAt = append(periods, coordinatorPeriod{timespan.Span{From: at, To: sim.Never}, broker}), sim.Never
	}
	for i := range sm.brokerFaults {
		b := &sm.brokerFaults[i]
		if restoredAt <= b.at {
			elect(restoredAt, replicas[0])
		}
		if !slices.Contains(b.brokers, periods[len(periods)-1].broker) || b.keepsRunning() && b.downtime < c.SessionTimeout {
			continue
		}
		states := sm.brokerStatesAt(b.at)
		next := max(0, slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return states[r] == brokerInSync }))
		if elect(b.at, replicas[next]); next > 0 {
			restoredAt = min(sm.preferredElectionTime(replicas[0], b.at), sm.operatorElectionTime(replicas[0], b.at))
		}
	}
	if restoredAt != sim.Never {
		elect(restoredAt, replicas[0])
	}
	return periods
}
