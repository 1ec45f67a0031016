package incidents

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// LeasePhaseCount is the number of different phases that the leases of a group's members have.
const LeasePhaseCount = 16

// NextLeaseExpiry returns when a member first asks the leaders for a read replica after the given time.
func (st *Stage) NextLeaseExpiry(g *scenario.Group, member int, after sim.Time) sim.Time {
	if g.ReadReplicaLease() == scenario.Forever {
		return sim.Never
	}
	random := rng.New(rng.DeriveSeed(st.Seed, uint64(member%LeasePhaseCount)), "group/"+g.Name, "read replica lease")
	return faults.NextPeriodicTime(after, max(time.Millisecond, g.ReadReplicaLease()), random)
}

// addIncidentReplicaStalls records the sampled delays of consumers that fetch from an incident's brokers.
// replicaCounts is the result of classifyPartitions.
func (st *Stage) addIncidentReplicaStalls(x *incident, class *partitionClass, replicaCounts []int, o *impact.Outcome) {
	if !slices.ContainsFunc(o.ConsumerGroupOutcomes, func(g impact.GroupOutcome) bool {
		return g.DelaysByReplica != nil
	}) {
		return
	}
	faultNumberByBroker := []int{0} // indexed like the bytes of a placement class
	for i, n := range replicaCounts {
		faultNumberByBroker = append(faultNumberByBroker, slices.Repeat([]int{i + 1}, n)...)
	}
	at := x.brokerFaults[0].At
	stall := effects.ReplicaStall{LeavesISRAt: at.Add(cmp.Or(o.ISRShrinkDelay, scenario.Forever))}
	for _, p := range class.partitions {
		stall.Replicas = slices.Clone(st.Cluster.ReplicasLeaderFirst(p, at))
		for i, fault := range x.faultNumberByReplica(stall.Replicas) {
			position := 0
			if i > 0 { // A placement class may list the followers in another order.
				position = 1 + slices.IndexFunc([]byte(class.placement[1:]), func(b byte) bool {
					return faultNumberByBroker[b] == fault
				})
			}
			stall.Source = stall.Replicas[i]
			if fault > 0 || o.HasIsolatedLeader(class.placement) {
				st.addSampledReplicaStalls(p, at, stall, o.ConsumerGroupOutcomes, position)
			}
		}
	}
}

// addSampledReplicaStalls completes a stall of partition p with each group's delays on the replica at the
// given position of its placement class.
func (st *Stage) addSampledReplicaStalls(
	p int32, at sim.Time, stall effects.ReplicaStall, outcomes []impact.GroupOutcome, position int,
) {
	for g, index := range st.GroupsConsuming(st.Cluster.TopicOf(p)) {
		if delays := outcomes[0].DelaysByReplica; position < len(delays) {
			stall.Partition = index
			stall.MemberClassCount = len(delays[position])
			for k, delay := range delays[position] {
				stall.Span = timespan.Span{From: at.Add(delay.From), To: at.Add(delay.To)}
				stall.MemberClass = k
				st.Effects.AddReplicaStall(g, stall)
			}
		}
		outcomes = outcomes[1:]
	}
}
