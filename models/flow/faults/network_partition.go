package faults

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A SideSet holds the sides of a network partition that a node is on, one bit for each. A node that
// is on neither side reaches all others. Two targets can put a node on both sides.
type SideSet uint8

const (
	FirstSide SideSet = 1 << iota
	secondSide
	BothSides = FirstSide | secondSide
)

// IsCutOffFrom reports whether the partition blocks the link between two different nodes.
func (s SideSet) IsCutOffFrom(other SideSet) bool {
	return s&FirstSide != 0 && other&secondSide != 0 || s&secondSide != 0 && other&FirstSide != 0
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

// appendNetworkPartition resolves the sides of a network partition in each cluster. The brokers that
// the controller fences are appended to all. The second result is the reason why the fault was
// skipped, if it was.
func (st *Stage) appendNetworkPartition(all []BrokerFault, f *scenario.Fault, random *rng.Stream) ([]BrokerFault, string) {
	skipReason := "there is no connection between its two sides; clients connect only to brokers"
	for clusterIndex := range st.Spec.Clusters {
		p, reason := st.resolvePartition(f, clusterIndex, all, random)
		if reason != "" {
			return all, reason
		}
		if !st.blocksAnyLink(p) {
			continue
		}
		st.networkPartitions, skipReason = append(st.networkPartitions, p), ""
		p.CatchUp = p.FaultOf(slices.DeleteFunc(st.Cluster.BrokersOf(clusterIndex), func(b kafka.BrokerID) bool {
			return p.BrokerSides[b] == 0
		}))
		if p.FencedBrokers, p.FencedAt = st.findFencedBrokers(p, all); len(p.FencedBrokers) > 0 {
			all = append(all, p.FaultOf(p.FencedBrokers))
		}
	}
	return all, skipReason
}

// FaultOf returns the partition as a fault of the given brokers.
func (p *NetworkPartition) FaultOf(brokers []kafka.BrokerID) BrokerFault {
	return BrokerFault{
		At: p.From, Kind: scenario.NetworkPartition, Downtime: p.scenarioFault.Duration, Brokers: brokers,
		ScenarioFault: p.scenarioFault, Partition: p,
	}
}

// resolvePartition returns the sides of a fault's nodes in one cluster, or the reason why a target
// selects no node. A fault with a single target has all other nodes on its second side.
func (st *Stage) resolvePartition(
	f *scenario.Fault, clusterIndex int, all []BrokerFault, random *rng.Stream,
) (*NetworkPartition, string) {
	at := sim.Time(f.At)
	p := &NetworkPartition{
		Span: timespan.Span{From: at, To: at.Add(f.Duration)}, ClusterIndex: clusterIndex, scenarioFault: f,
		BrokerSides:   make([]SideSet, st.Cluster.BrokerCount()+1),
		VoterSides:    make([]SideSet, st.Spec.Clusters[clusterIndex].VoterCount()),
		ProducerSides: make([]SideSet, len(st.Spec.Producers)), producerShare: make([]float64, len(st.Spec.Producers)),
		memberSides: make([][]SideSet, len(st.Spec.Groups)),
	}
	sides, hasOneTarget := f.Between, len(f.Between[0]) == 0
	if hasOneTarget {
		sides[0] = []scenario.Target{f.Target}
	}
	for s, targets := range sides {
		for k := range targets {
			if t := &targets[k]; !p.addClients(st.Spec, t, FirstSide<<s) && t.Cluster == clusterIndex {
				if reason := st.addServers(p, t, FirstSide<<s, all, random); reason != "" {
					return nil, reason
				}
			}
		}
	}
	if hasOneTarget {
		p.addRestToSecondSide(&f.Target)
	}
	for v := range p.VoterSides {
		if b := st.voterBroker(clusterIndex, v); b != kafka.NoBroker {
			p.VoterSides[v] = p.BrokerSides[b]
		}
	}
	return p, ""
}

// addRestToSecondSide puts all nodes that the fault's only target does not select on the second side.
func (p *NetworkPartition) addRestToSecondSide(target *scenario.Target) {
	isClient := target.Kind == scenario.TargetClients || target.IsSpecificClient()
	if !isClient && target.Cluster != p.ClusterIndex {
		return
	}
	for _, rest := range [][]SideSet{p.BrokerSides, p.VoterSides} {
		for i := range rest {
			if rest[i] == 0 {
				rest[i] = secondSide
			}
		}
	}
	if !isClient {
		p.ClientSides = secondSide
	}
}

// addClients puts the clients that a target selects on a side, and reports whether the target
// consists only of clients.
func (p *NetworkPartition) addClients(spec *scenario.Spec, t *scenario.Target, side SideSet) bool {
	addMembers := func(group int, isSelected func(member int) bool) {
		if p.memberSides[group] == nil {
			p.memberSides[group] = make([]SideSet, spec.Groups[group].MaxMembers())
		}
		for m := range p.memberSides[group] {
			if isSelected(m) {
				p.memberSides[group][m] |= side
			}
		}
	}
	switch t.Kind { //nolint:exhaustive // other targets select servers
	case scenario.TargetClients:
		if t.IncludesAllClientsOf(p.ClusterIndex) {
			p.ClientSides |= side
		}
	case scenario.TargetProducer:
		p.ProducerSides[t.Producer], p.producerShare[t.Producer] = p.ProducerSides[t.Producer]|side, 1
	case scenario.TargetService:
		p.addServiceProducer(spec, t, side)
	case scenario.TargetGroupMember:
		addMembers(t.Group, func(m int) bool { return t.Node == 0 || t.Node == m+1 })
	case scenario.TargetConsumerNode:
		addMembers(t.Group, func(m int) bool { return spec.Groups[t.Group].PodOfConsumer(m) == 0 })
	case scenario.TargetCluster:
		if t.Cluster != p.ClusterIndex {
			p.addClientsInRegion(spec, t.Cluster, side)
		}
		return false
	default:
		return false
	}
	return true
}

// addClientsInRegion puts the clients that run in another cluster's region on a side. Without a
// location, a group that forwards records to another cluster runs next to that cluster, as
// MirrorMaker does.
func (p *NetworkPartition) addClientsInRegion(spec *scenario.Spec, region int, side SideSet) {
	for i := range spec.Producers {
		if l := spec.Producers[i].Location; l != nil && l.Cluster == region {
			p.addClients(spec, &scenario.Target{Kind: scenario.TargetProducer, Producer: i}, side)
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		isMirror := g.Forward != nil && g.Cluster != region && spec.Topics[*g.Forward].Cluster == region
		if g.Location == nil && isMirror || g.Location != nil && g.Location.Cluster == region {
			p.addClients(spec, &scenario.Target{Kind: scenario.TargetGroupMember, Group: i}, side)
		}
	}
}

// addServiceProducer puts the producer of the targeted service instances on a side.
func (p *NetworkPartition) addServiceProducer(spec *scenario.Spec, t *scenario.Target, side SideSet) {
	if i := spec.Services[t.Service].Publishes; i != nil {
		p.ProducerSides[*i] |= side
		if p.producerShare[*i] = min(1, p.producerShare[*i]+1/float64(spec.Producers[*i].Instances)); t.Node == 0 {
			p.producerShare[*i] = 1
		}
	}
}

// addServers puts the brokers and controllers that a target selects on a side. It returns the reason
// why there are none, if that is the case.
func (st *Stage) addServers(p *NetworkPartition, t *scenario.Target, side SideSet, all []BrokerFault, random *rng.Stream) string {
	if t.Kind == scenario.TargetController || t.Kind == scenario.TargetActiveController {
		v := st.targetVoter(t, all, p.From)
		if v == setup.NoIndex {
			return "no controller is active"
		}
		p.VoterSides[v] |= side
		if b := st.voterBroker(p.ClusterIndex, v); b != kafka.NoBroker {
			p.BrokerSides[b] |= side
		}
		return ""
	}
	activeID, activeTarget := 0, scenario.Target{Kind: scenario.TargetActiveController, Cluster: p.ClusterIndex}
	if t.Kind == scenario.TargetRack && p.scenarioFault.NamesActiveController() {
		activeID = FirstControllerID + st.targetVoter(&activeTarget, all, p.From)
	}
	for _, id := range p.scenarioFault.AffectedControllerIDs(&st.Spec.Clusters[p.ClusterIndex], t, activeID) {
		p.VoterSides[id-FirstControllerID] |= side
	}
	brokers := TargetBrokers(&st.Cluster, t, all, p.From, random)
	if len(brokers) == 0 && t.Kind != scenario.TargetRack {
		return targetIsDown
	}
	for _, b := range brokers {
		p.BrokerSides[b] |= side
	}
	return ""
}

// AnyClientSides returns the sides that contain at least one client.
func (p *NetworkPartition) AnyClientSides() SideSet {
	return p.ClientSides | UnionOfSides(p.ProducerSides) | UnionOfSides(slices.Concat(p.memberSides...))
}

func UnionOfSides(list []SideSet) (union SideSet) {
	for _, s := range list {
		union |= s
	}
	return union
}

// blocksAnyLink reports whether a partition separates any two nodes that communicate.
func (st *Stage) blocksAnyLink(p *NetworkPartition) bool {
	brokers, voters := SideSet(0), UnionOfSides(p.VoterSides)
	for _, b := range st.Cluster.BrokersOf(p.ClusterIndex) {
		brokers |= p.BrokerSides[b]
	}
	return brokers|voters == BothSides || brokers.IsCutOffFrom(p.AnyClientSides())
}

// isCutOffFromController reports whether a partition separates a broker from the given controller.
func (st *Stage) isCutOffFromController(p *NetworkPartition, b kafka.BrokerID, voter int) bool {
	return p.BrokerSides[b].IsCutOffFrom(p.VoterSides[voter]) && b != st.voterBroker(p.ClusterIndex, voter)
}

// findFencedBrokers returns the brokers that lose their partitions because they cannot reach the
// active controller when their sessions expire, and that time. A broker that is cut off only from other
// brokers or from clients keeps sending heartbeats, and is not fenced. If all brokers are fenced, none
// can take over, and all keep serving with their last metadata.
func (st *Stage) findFencedBrokers(p *NetworkPartition, all []BrokerFault) (fenced []kafka.BrokerID, at sim.Time) {
	history, cluster := st.SimulateQuorum(p.ClusterIndex, all), &st.Spec.Clusters[p.ClusterIndex]
	if at = history.NextActiveTime(p.From.Add(cluster.Config.SessionTimeout)); at >= p.To {
		return nil, at
	}
	active := history.PeriodAt(at).Voter
	fenced = slices.DeleteFunc(st.Cluster.BrokersOf(p.ClusterIndex), func(b kafka.BrokerID) bool {
		return !st.isCutOffFromController(p, b, active)
	})
	if len(fenced) == len(cluster.Brokers) {
		return nil, at
	}
	return fenced, at
}

// findAffectedBrokers returns the brokers whose partitions must be sampled, and the sides of the others. It
// leaves out the largest set of brokers that are on the same sides and still reach all clients and the
// active controller.
func (st *Stage) findAffectedBrokers(p *NetworkPartition) (affected []kafka.BrokerID, others SideSet) {
	brokers, clients := st.Cluster.BrokersOf(p.ClusterIndex), p.AnyClientSides()
	isHealthy := func(s SideSet) bool {
		return s != BothSides && !s.IsCutOffFrom(clients) &&
			!slices.ContainsFunc(st.QuorumOf(p.ClusterIndex), func(q quorum.Period) bool {
				return q.IsActive && q.Overlaps(p.Span) && s.IsCutOffFrom(p.VoterSides[q.Voter])
			})
	}
	var ranks [BothSides + 1]int // number of brokers on each set of sides; healthy sets rank above all others
	for _, b := range brokers {
		s := p.BrokerSides[b]
		if ranks[s] == 0 && isHealthy(s) {
			ranks[s] = len(brokers)
		}
		ranks[s]++
	}
	others = SideSet(slices.Index(ranks[:], slices.Max(ranks[:])))
	if !isHealthy(others) {
		return brokers, others
	}
	return slices.DeleteFunc(brokers, func(b kafka.BrokerID) bool { return p.BrokerSides[b] == others }), others
}

// ReachableReplicas returns the replicas that can fetch from the leader at the given time, which is
// the first replica that is not down.
func (st *Stage) ReachableReplicas(replicas []kafka.BrokerID, states []BrokerState, at sim.Time) []kafka.BrokerID {
	for _, p := range st.networkPartitions {
		if i := slices.IndexFunc(replicas, func(b kafka.BrokerID) bool {
			return states[b] != BrokerDown
		}); i >= 0 && p.Contains(at) {
			leader := replicas[i]
			replicas = slices.DeleteFunc(slices.Clone(replicas), func(b kafka.BrokerID) bool { return p.Separates(b, leader) })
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
