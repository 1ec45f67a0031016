package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A replicaStall is a period in which a partition's owner receives no records if it fetches from a
// failed or lagging replica. It applies only to groups that fetch from followers (KIP-392).
type replicaStall struct {
	timespan.Span
	partition   int32            // index into the group's partitions
	replicas    []kafka.BrokerID // leader first
	source      kafka.BrokerID   // the failed or lagging replica
	leavesISRAt sim.Time         // from this time, an expired lease takes the consumer to the leader
	// The stall applies to the members whose index is memberClass modulo memberClassCount.
	memberClass, memberClassCount int
}

// A replicaWait records that a partition's owner waits for the replica that it fetches from.
type replicaWait struct{ until, otherwiseConsumableAt sim.Time }

// leasePhaseCount is the number of different phases that the leases of a group's members have.
const leasePhaseCount = 16

// nextLeaseExpiry returns when a member first asks the leaders for a read replica after the given time.
func (sm *simulation) nextLeaseExpiry(g *scenario.Group, member int, after sim.Time) sim.Time {
	if g.ReadReplicaLease() == scenario.Forever {
		return sim.Never
	}
	random := rng.New(rng.DeriveSeed(sm.seed, uint64(member%leasePhaseCount)), "group/"+g.Name, "read replica lease")
	return nextPeriodicTime(after, max(time.Millisecond, g.ReadReplicaLease()), random)
}

// addIncidentReplicaStalls records the sampled delays of consumers that fetch from an incident's brokers.
// replicaCounts is the result of classifyPartitions.
func (sm *simulation) addIncidentReplicaStalls(x *incident, class *affectedPartitionSet, replicaCounts []int, o *impact.Outcome) {
	if !slices.ContainsFunc(o.ConsumerGroupOutcomes, func(g impact.GroupOutcome) bool { return g.DelaysByReplica != nil }) {
		return
	}
	faultNumberByBroker := []int{0} // indexed like the bytes of a placement class
	for i, n := range replicaCounts {
		faultNumberByBroker = append(faultNumberByBroker, slices.Repeat([]int{i + 1}, n)...)
	}
	at := x.brokerFaults[0].at
	stall := replicaStall{leavesISRAt: at.Add(cmp.Or(o.ISRShrinkDelay, scenario.Forever))}
	for _, p := range class.partitions {
		stall.replicas = slices.Clone(sm.cluster.ReplicasLeaderFirst(p, at))
		for i, fault := range x.faultNumberByReplica(stall.replicas) {
			position := 0
			if i > 0 { // A placement class may list the followers in another order.
				position = 1 + slices.IndexFunc([]byte(class.placement[1:]), func(b byte) bool { return faultNumberByBroker[b] == fault })
			}
			if stall.source = stall.replicas[i]; fault > 0 || o.HasIsolatedLeader(class.placement) {
				sm.addSampledReplicaStalls(p, at, stall, o.ConsumerGroupOutcomes, position)
			}
		}
	}
}

// addSampledReplicaStalls completes a stall of partition p with each group's delays on the replica at the
// given position of its placement class.
func (sm *simulation) addSampledReplicaStalls(p int32, at sim.Time, stall replicaStall, outcomes []impact.GroupOutcome, position int) {
	for g, index := range sm.groupsConsuming(sm.cluster.TopicOf(p)) {
		if delays := outcomes[0].DelaysByReplica; position < len(delays) {
			stall.partition, stall.memberClassCount = index, len(delays[position])
			for k, delay := range delays[position] {
				stall.Span, stall.memberClass = timespan.Span{From: at.Add(delay.From), To: at.Add(delay.To)}, k
				sm.addReplicaStall(g, stall)
			}
		}
		outcomes = outcomes[1:]
	}
}

// addLaggingFollowerStalls records the lag of the consumers that stay with a slow follower after it has
// left the ISR at the start of a period. The follower falls further behind by the fraction deficit of the
// time. The lag that builds up until a lease expires is simulated as a stall of the same length.
func (sm *simulation) addLaggingFollowerStalls(period timespan.Span, p int32, l *replicationLag, deficit float64) {
	for g, index := range sm.groupsConsuming(sm.cluster.TopicOf(p)) {
		spec := &sm.spec.Groups[g]
		if !sm.spec.FetchesFromFollowers(spec) {
			continue
		}
		stall := replicaStall{
			partition: index, replicas: slices.Clone(sm.cluster.Replicas(p)), source: l.follower,
			leavesISRAt: sim.Never, memberClassCount: leasePhaseCount,
		}
		for stall.memberClass = range min(leasePhaseCount, spec.MaxMembers()) {
			end := min(period.To, sm.nextLeaseExpiry(spec, stall.memberClass, period.From))
			stall.Span = timespan.Span{From: end.Add(-l.followerDelay - timespan.Scale(end.Sub(period.From), deficit)), To: end}
			sm.addReplicaStall(g, stall)
		}
	}
}

func (sm *simulation) addReplicaStall(group int, stall replicaStall) {
	if sm.replicaStallsByGroup == nil {
		sm.replicaStallsByGroup = map[int][]replicaStall{}
	}
	if stall.From < stall.To && stall.From < sim.Time(sm.spec.Duration) {
		sm.replicaStallsByGroup[group] = append(sm.replicaStallsByGroup[group], stall)
	}
}

// scheduleReplicaStalls schedules one action for each time at which stalls of a group begin.
func (sm *simulation) scheduleReplicaStalls(group int, g *consumerGroup) {
	stalls := sm.replicaStallsByGroup[group]
	slices.SortStableFunc(stalls, func(a, b replicaStall) int { return cmp.Compare(a.From, b.From) })
	for first := range stalls {
		if at := stalls[first].From; first == 0 || stalls[first-1].From < at {
			g.scheduleAction(at, func() {
				for i := first; i < len(stalls) && stalls[i].From == at; i++ {
					sm.applyReplicaStall(g, &stalls[i])
				}
			})
		}
	}
}

// applyReplicaStall blocks a partition if its current owner fetches from an affected replica.
func (sm *simulation) applyReplicaStall(g *consumerGroup, s *replicaStall) {
	x := &g.partitions[s.partition]
	if x.ownerIndex == noOwner || int(x.ownerIndex)%s.memberClassCount != s.memberClass {
		return
	}
	source, until := sm.readReplicaIndex(g, int(x.ownerIndex), s.replicas), s.To
	if source > 0 && s.leavesISRAt < until {
		until = min(until, sm.nextLeaseExpiry(g.spec, int(x.ownerIndex), max(s.From, s.leavesISRAt)))
	}
	if s.replicas[source] == s.source && until > x.consumableAt {
		x.endReplicaWait()
		x.replicaWait = replicaWait{until, x.consumableAt}
		g.blockPartition(&readOutage{partition: s.partition, memberResumeTimes: []consumerResumeTime{{at: until}}})
	}
}

// endReplicaWait undoes a replicaStall, because a new owner begins by fetching from the leader.
func (x *groupPartition) endReplicaWait() {
	if x.consumableAt == x.replicaWait.until {
		x.consumableAt = x.replicaWait.otherwiseConsumableAt
	}
}

// reportedRackOf returns the client.rack of a member.
func (g *consumerGroup) reportedRackOf(member int) string {
	pod, zones := g.spec.PodOfConsumer(member), g.spec.Zones
	if len(zones) == 0 { // A group in another region names a rack.
		return g.spec.Config.Rack
	}
	return g.spec.ReportedRack(cmp.Or(g.deployment.ZoneOf(pod), zones[pod%len(zones)]))
}

// readReplicaIndex returns the index of the first replica in a member's rack, or else 0 for the leader.
func (sm *simulation) readReplicaIndex(g *consumerGroup, member int, replicas []kafka.BrokerID) int {
	rack := g.reportedRackOf(member)
	return max(0, slices.IndexFunc(replicas, func(b kafka.BrokerID) bool { return sm.cluster.Broker(b).Rack == rack }))
}
