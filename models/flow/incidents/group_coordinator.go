package incidents

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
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
func (st *Stage) recordFailover(x *incident, outcomes []impact.Outcome) {
	if n := len(st.failovers); n > 0 && st.failovers[n-1].incident == x {
		return
	}
	shortest := scenario.Forever
	for i := range outcomes {
		if d := outcomes[i].FailoverTime; d > 0 {
			shortest = min(shortest, d)
		}
	}
	if shortest != scenario.Forever {
		st.failovers = append(st.failovers, failover{x, shortest})
	}
}

// SessionEnd returns when the session of a member expires if its last contact with the coordinator
// is at the given time. A broker that takes over as coordinator restarts all session timeouts
// (GroupMetadataManager.onLoaded).
func (st *Stage) SessionEnd(g *scenario.Group, lastContact sim.Time, timeout time.Duration) sim.Time {
	for _, f := range st.failovers {
		for i := range f.incident.brokerFaults {
			b := &f.incident.brokerFaults[i]
			electedAt := b.At.Add(f.duration)
			if b.Partition == nil && lastContact < electedAt && b.At < lastContact.Add(timeout) &&
				slices.Contains(b.Brokers, st.CoordinatorAt(g, b.At-1)) {
				lastContact = electedAt
			}
		}
	}
	return lastContact.Add(timeout)
}

// A CoordinatorPeriod is a period in which a group's coordinator does not change.
type CoordinatorPeriod struct {
	timespan.Span
	Broker kafka.BrokerID
}

// IsUnreachable reports whether a network partition separates a member from the coordinator at any time in the period.
func (c CoordinatorPeriod) IsUnreachable(p *faults.NetworkPartition, group, member int) bool {
	return c.Overlaps(p.Span) && p.SidesOfMember(group, member).IsCutOffFrom(p.BrokerSides[c.Broker])
}

// CoordinatorAt returns a group's coordinator at the given time.
func (st *Stage) CoordinatorAt(g *scenario.Group, at sim.Time) kafka.BrokerID {
	periods := st.CoordinatorPeriods(g)
	return periods[slices.IndexFunc(periods, func(p CoordinatorPeriod) bool { return at < p.To })].Broker
}

// OffsetsReplicasOf returns the replicas of a group's partition of __consumer_offsets.
func (st *Stage) OffsetsReplicasOf(g *scenario.Group) []kafka.BrokerID {
	cluster := st.Spec.CoordinatorCluster(g)
	c := &st.Spec.Clusters[cluster].Config
	placed := st.PlaceInternalTopic("__consumer_offsets", cluster, c.OffsetsPartitions, c.OffsetsReplicationFactor)
	return placed[batch.CoordinatorPartitionFor(g.Name, c.OffsetsPartitions)]
}

// CoordinatorPeriods returns the consecutive leaders of a group's partition of __consumer_offsets. As in
// electLeader, the first in-sync replica takes over at the start of a fault, and leads until it fails
// or the preferred leader is restored.
func (st *Stage) CoordinatorPeriods(g *scenario.Group) []CoordinatorPeriod {
	c := &st.Spec.Clusters[st.Spec.CoordinatorCluster(g)].Config
	replicas := st.OffsetsReplicasOf(g)
	periods := []CoordinatorPeriod{{timespan.Span{From: 0, To: sim.Never}, replicas[0]}}
	restoredAt := sim.Never
	elect := func(at sim.Time, broker kafka.BrokerID) {
		periods[len(periods)-1].To = at
		periods = append(periods, CoordinatorPeriod{timespan.Span{From: at, To: sim.Never}, broker})
		restoredAt = sim.Never
	}
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if restoredAt <= b.At {
			elect(restoredAt, replicas[0])
		}
		if !slices.Contains(b.Brokers, periods[len(periods)-1].Broker) ||
			(b.KeepsRunning() && b.Downtime < c.SessionTimeout) {
			continue
		}
		states := st.Faults.BrokerStatesAt(b.At)
		next := max(0, slices.IndexFunc(replicas, func(r kafka.BrokerID) bool {
			return states[r] == faults.BrokerInSync
		}))
		elect(b.At, replicas[next])
		if next > 0 {
			restoredAt = min(st.PreferredElectionTime(replicas[0], b.At),
				st.CatchUp.OperatorElectionTime(replicas[0], b.At))
		}
	}
	if restoredAt != sim.Never {
		elect(restoredAt, replicas[0])
	}
	return periods
}

// CutsFromCoordinator returns the periods in which network partitions separate all members that a group can have
// from its coordinator.
func (st *Stage) CutsFromCoordinator(group int) []timespan.Span {
	g := &st.Spec.Groups[group]
	if g.MaxMembers() == 0 || len(st.Faults.NetworkPartitions()) == 0 {
		return nil
	}
	coordinators := st.CoordinatorPeriods(g)
	common := []timespan.Span{{From: 0, To: sim.Never}}
	for member := 0; member < g.MaxMembers() && len(common) > 0; member++ {
		var cuts []timespan.Span
		for _, p := range st.Faults.NetworkPartitions() {
			for _, c := range coordinators {
				if p.ClusterIndex == st.Spec.CoordinatorCluster(g) && c.IsUnreachable(p, group, member) {
					cuts = append(cuts, timespan.Span{From: max(p.From, c.From), To: min(p.To, c.To)})
				}
			}
		}
		common = timespan.Intersect(common, timespan.Union(cuts))
	}
	return common
}

// OffsetsOutagesOf returns the periods in which a group's partition of __consumer_offsets has no running replica,
// and those in which it has fewer than min.insync.replicas. Network partitions are not included.
func (st *Stage) OffsetsOutagesOf(g *scenario.Group) (offline, belowMinISR []timespan.Span) {
	c := &st.Spec.Clusters[st.Spec.CoordinatorCluster(g)].Config
	replicas := st.OffsetsReplicasOf(g)
	// down[n] holds the periods in which at least n replicas are down.
	down := make([][]timespan.Span, len(replicas)+1)
	down[0] = []timespan.Span{{From: 0, To: sim.Never}}
	for _, broker := range replicas {
		downtimes := st.downtimesOf(broker)
		for n := len(replicas); n > 0; n-- {
			down[n] = timespan.Union(append(down[n], timespan.Intersect(down[n-1], downtimes)...))
		}
	}
	minISR := max(1, scenario.EffectiveMinISR(c.OffsetsMinInsyncReplicas, len(replicas)))
	return down[len(replicas)], down[len(replicas)-minISR+1]
}

// PeriodsWithoutCoordinator returns when a group's partition of __consumer_offsets has no running leader, because all
// replicas are down, the election is pending, or a network partition has left no other replica in the ISR.
func (st *Stage) PeriodsWithoutCoordinator(g *scenario.Group) []timespan.Span {
	cluster := st.Spec.CoordinatorCluster(g)
	periods, _ := st.OffsetsOutagesOf(g)
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if b.Partition != nil || !slices.Contains(b.Brokers, st.CoordinatorAt(g, b.At-1)) {
			continue
		}
		fencedAt := b.At
		if b.Kind != scenario.BrokerStop {
			fencedAt = b.At.Add(st.Spec.Clusters[cluster].Config.SessionTimeout)
		}
		electedAt := st.Faults.NextActiveControllerTime(cluster, fencedAt)
		periods = append(periods, timespan.Span{From: b.At, To: min(electedAt, b.LogRecoveryEnd())})
	}

	for _, p := range st.Faults.NetworkPartitions() {
		if p.ClusterIndex == cluster {
			down := st.downtimesOf(st.CoordinatorAt(g, p.From-1))
			periods = append(periods, timespan.Intersect(st.unreplicatedCommitsDuring(p, g), down)...)
		}
	}
	return timespan.Union(periods)
}

// downtimesOf returns the periods in which a broker is stopped, paused or recovering its logs.
func (st *Stage) downtimesOf(broker kafka.BrokerID) (periods []timespan.Span) {
	for i := range st.Faults.BrokerFaults() {
		if b := &st.Faults.BrokerFaults()[i]; b.Partition == nil && slices.Contains(b.Brokers, broker) {
			periods = append(periods, timespan.Span{From: b.At, To: b.LogRecoveryEnd()})
		}
	}
	return timespan.Union(periods)
}

// UnreplicatedCommitsOf returns the periods in which network partitions keep a group's commits from being replicated.
func (st *Stage) UnreplicatedCommitsOf(g *scenario.Group) (periods []timespan.Span) {
	for _, p := range st.Faults.NetworkPartitions() {
		if p.ClusterIndex == st.Spec.CoordinatorCluster(g) {
			periods = append(periods, st.unreplicatedCommitsDuring(p, g)...)
		}
	}
	return timespan.Union(periods)
}

func (st *Stage) unreplicatedCommitsDuring(p *faults.NetworkPartition, g *scenario.Group) []timespan.Span {
	c := &st.Spec.Clusters[p.ClusterIndex].Config
	coordinator := st.CoordinatorAt(g, p.From-1)
	replicas := st.OffsetsReplicasOf(g)
	cutOff := slices.DeleteFunc(slices.Clone(replicas), func(b kafka.BrokerID) bool {
		return !p.Separates(b, coordinator)
	})
	inSync := len(replicas) - len(cutOff)
	isRegistered := func(b kafka.BrokerID) bool { return !slices.Contains(p.FencedBrokers, b) }
	switch {
	case len(cutOff) == 0:
		return nil
	case isRegistered(coordinator) && inSync < scenario.EffectiveMinISR(c.OffsetsMinInsyncReplicas, len(replicas)):
		return []timespan.Span{p.Span}
	case !isRegistered(coordinator) || !slices.ContainsFunc(cutOff, isRegistered):
		return []timespan.Span{{From: p.From, To: min(p.To, p.FencedAt)}}
	}
	untilShrink := p.Capped(MeanISRShrinkDelay(c))
	periods := []timespan.Span{untilShrink}
	for _, down := range st.downtimesOf(coordinator) {
		if inSync == 1 && untilShrink.To < down.From && down.From <= p.To { // No other replica can take over.
			periods = append(periods, down)
		}
	}
	return periods
}

// MeanISRShrinkDelay returns how long a leader takes to remove a follower that has fallen behind. Leaders check their
// followers every half of replica.lag.time.max.ms (ReplicaManager.startup), each with its own phase.
func MeanISRShrinkDelay(c *scenario.BrokerConfig) time.Duration {
	return c.ReplicaLagTimeMax + c.ReplicaLagTimeMax/4
}
