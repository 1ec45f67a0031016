package faults

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A SideSet holds the sides of a network partition that a node is on, one bit for each. A node that
// is on neither side reaches all others. Two targets can put a node on both sides.
type SideSet uint8

// The sides of a network partition.
const (
	FirstSide SideSet = 1 << iota
	secondSide
	BothSides = FirstSide | secondSide
)

// IsCutOffFrom reports whether the partition blocks the link between two different nodes.
func (s SideSet) IsCutOffFrom(other SideSet) bool {
	return (s&FirstSide != 0 && other&secondSide != 0) || (s&secondSide != 0 && other&FirstSide != 0)
}

// A NetworkPartition is a fault that blocks the links between two sets of nodes, as it affects one
// cluster.
type NetworkPartition struct {
	timespan.Span
	ClusterIndex  int
	scenarioFault *scenario.Fault
	BrokerSides   []SideSet   // indexed by broker ID
	VoterSides    []SideSet   // indexed by voter
	ClientSides   SideSet     // sides that contain all clients
	ProducerSides []SideSet   // indexed like Spec.Producers; without ClientSides
	producerShare []float64   // fraction of each producer's instances to which ProducerSides applies
	memberSides   [][]SideSet // by group and member; without ClientSides; nil for a group that no side names
	// OtherBrokerSides are the sides of the largest set of brokers that keep working normally. The
	// reduced cluster's unaffected brokers represent them.
	OtherBrokerSides SideSet
	AffectedBrokers  []kafka.BrokerID // the remaining brokers, whose partitions must be sampled
	CatchUp          BrokerFault      // catch-up of the replicas on both sides after the partition heals
	FencedBrokers    []kafka.BrokerID
	FencedAt         sim.Time // when the sessions of cut-off brokers expire, even if none is fenced
	Deposed          DeposedLeaders
}

// FaultOf returns the partition as a fault of the given brokers.
func (p *NetworkPartition) FaultOf(brokers []kafka.BrokerID) BrokerFault {
	return BrokerFault{
		At: p.From, Kind: scenario.NetworkPartition, Downtime: p.scenarioFault.Duration, Brokers: brokers,
		ScenarioFault: p.scenarioFault, Partition: p,
	}
}

// AnyClientSides returns the sides that contain at least one client.
func (p *NetworkPartition) AnyClientSides() SideSet {
	return p.ClientSides | UnionOfSides(p.ProducerSides) | UnionOfSides(slices.Concat(p.memberSides...))
}

// UnionOfSides returns the sides that at least one of the nodes is on.
func UnionOfSides(list []SideSet) (union SideSet) {
	for _, s := range list {
		union |= s
	}
	return union
}

// ReachableReplicas returns the replicas that can fetch from the leader at the given time, which is
// the first replica that is not down.
func (st *Stage) ReachableReplicas(replicas []kafka.BrokerID, states []BrokerState, at sim.Time) []kafka.BrokerID {
	for _, p := range st.networkPartitions {
		i := slices.IndexFunc(replicas, func(b kafka.BrokerID) bool { return states[b] != BrokerDown })
		if i >= 0 && p.Contains(at) {
			leader := replicas[i]
			replicas = slices.DeleteFunc(slices.Clone(replicas), func(b kafka.BrokerID) bool {
				return p.Separates(b, leader)
			})
		}
	}
	return replicas
}

// Separates reports whether the partition blocks the link between two brokers.
func (p *NetworkPartition) Separates(a, b kafka.BrokerID) bool {
	return a != b && p.BrokerSides[a].IsCutOffFrom(p.BrokerSides[b])
}

// PartitionBoundaries returns the times at which network partitions start and heal.
func (st *Stage) PartitionBoundaries() (times []sim.Time) {
	for _, p := range st.networkPartitions {
		times = append(times, p.From, p.To)
	}
	return times
}

// MeanCatchUpTime returns how long the given partitions need on average to catch up after the
// network partition heals.
func (p *NetworkPartition) MeanCatchUpTime(partitions []int32) (mean time.Duration) {
	for _, x := range partitions {
		if c := p.CatchUp.catchUpsFromPartition(x); len(c) > 0 && c[0].Partition == x {
			mean += c[0].Duration / time.Duration(len(partitions))
		}
	}
	return mean
}

// A leader that is cut off from the controller does not learn of its successor, and answers fetches
// without records and without an error. Its consumers therefore stall until the network heals, or
// until a periodic metadata refresh reaches a broker that has current metadata. The first time is
// sampled. The second is simulated here, because it depends on all partitions that a consumer owns.

// DeposedLeaders describes the leaders that were replaced during a network partition. Its slices are
// indexed by global partition.
type DeposedLeaders struct {
	LeaderBefore []kafka.BrokerID
	IsDeposed    []bool
}

// RecordLeadersBefore stores the leaders at the start of the network partition, unless they are stored.
func (p *NetworkPartition) RecordLeadersBefore(c *topology.Topology) {
	if d := &p.Deposed; d.LeaderBefore == nil {
		d.IsDeposed = make([]bool, c.PartitionCount())
		for i := range int32(len(d.IsDeposed)) {
			d.LeaderBefore = append(d.LeaderBefore, c.LeaderAt(i, p.From))
		}
	}
}

// RecordElections marks those of the given partitions as deposed whose previous leader is fenced.
func (p *NetworkPartition) RecordElections(partitions []int32) {
	for _, x := range partitions {
		if slices.Contains(p.FencedBrokers, p.Deposed.LeaderBefore[x]) {
			p.Deposed.IsDeposed[x] = true
		}
	}
}

// SidesOfStream returns the sides that the writer of a record stream is on, and the fraction of its
// instances that are. A forwarding group is on the sides that contain all of its members.
func (p *NetworkPartition) SidesOfStream(s *recordstream.Stream) (sides SideSet, share float64) {
	if s.ForwardingGroupIndex == setup.NoIndex {
		return p.ProducerSides[s.ProducerIndex], p.producerShare[s.ProducerIndex]
	}
	members := p.memberSides[s.ForwardingGroupIndex]
	sides = UnionOfSides(members)
	for _, m := range members {
		sides &= m
	}
	return sides, 1
}

// SidesOfMember returns the sides that a member of a group is on.
func (p *NetworkPartition) SidesOfMember(group, member int) SideSet {
	if p.memberSides[group] == nil {
		return p.ClientSides
	}
	return p.ClientSides | p.memberSides[group][member]
}
