package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A sideSet holds the sides of a network partition that a node is on, one bit for each. A node that
// is on neither side reaches all others. Two targets can put a node on both sides.
type sideSet uint8

const (
	firstSide sideSet = 1 << iota
	secondSide
	bothSides = firstSide | secondSide
)

// isCutOffFrom reports whether the partition blocks the link between two different nodes.
func (s sideSet) isCutOffFrom(other sideSet) bool {
	return s&firstSide != 0 && other&secondSide != 0 || s&secondSide != 0 && other&firstSide != 0
}

// A networkPartition is a fault that blocks the links between two sets of nodes, as it affects one
// cluster.
type networkPartition struct {
	timespan.Span
	clusterIndex  int
	scenarioFault *scenario.Fault
	brokerSides   []sideSet   // indexed by broker ID
	voterSides    []sideSet   // indexed by voter
	clientSides   sideSet     // sides that contain all clients
	producerSides []sideSet   // indexed like Spec.Producers; without clientSides
	producerShare []float64   // fraction of each producer's instances to which producerSides applies
	memberSides   [][]sideSet // by group and member; without clientSides; nil for a group that no side names
	// otherBrokerSides are the sides of the largest set of brokers that keep working normally. The
	// reduced cluster's unaffected brokers represent them.
	otherBrokerSides sideSet
	catchUp          brokerFault // catch-up of the replicas on both sides after the partition heals
	fencedBrokers    []kafka.BrokerID
	fencedAt         sim.Time // when the sessions of cut-off brokers expire, even if none is fenced
	deposed          deposedLeaders
}

// appendNetworkPartition resolves the sides of a network partition in each cluster. The brokers that
// the controller fences are appended to all. The second result is the reason why the fault was
// skipped, if it was.
func (sm *simulation) appendNetworkPartition(all []brokerFault, f *scenario.Fault, random *rng.Stream) ([]brokerFault, string) {
	skipReason := "there is no connection between its two sides; clients connect only to brokers"
	for clusterIndex := range sm.spec.Clusters {
		p, reason := sm.resolvePartition(f, clusterIndex, all, random)
		if reason != "" {
			return all, reason
		}
		if !sm.blocksAnyLink(p) {
			continue
		}
		sm.networkPartitions, skipReason = append(sm.networkPartitions, p), ""
		p.catchUp = p.faultOf(slices.DeleteFunc(sm.cluster.BrokersOf(clusterIndex), func(b kafka.BrokerID) bool { return p.brokerSides[b] == 0 }))
		if p.fencedBrokers, p.fencedAt = sm.findFencedBrokers(p, all); len(p.fencedBrokers) > 0 {
			all = append(all, p.faultOf(p.fencedBrokers))
		}
	}
	return all, skipReason
}

// faultOf returns the partition as a fault of the given brokers.
func (p *networkPartition) faultOf(brokers []kafka.BrokerID) brokerFault {
	return brokerFault{
		at: p.From, kind: scenario.NetworkPartition, downtime: p.scenarioFault.Duration, brokers: brokers, scenarioFault: p.scenarioFault, partition: p,
	}
}

// resolvePartition returns the sides of a fault's nodes in one cluster, or the reason why a target
// selects no node. A fault with a single target has all other nodes on its second side.
func (sm *simulation) resolvePartition(f *scenario.Fault, clusterIndex int, all []brokerFault, random *rng.Stream) (*networkPartition, string) {
	at := sim.Time(f.At)
	p := &networkPartition{
		Span: timespan.Span{From: at, To: at.Add(f.Duration)}, clusterIndex: clusterIndex, scenarioFault: f,
		brokerSides: make([]sideSet, sm.cluster.BrokerCount()+1), voterSides: make([]sideSet, sm.spec.Clusters[clusterIndex].VoterCount()),
		producerSides: make([]sideSet, len(sm.spec.Producers)), producerShare: make([]float64, len(sm.spec.Producers)), memberSides: make([][]sideSet, len(sm.spec.Groups)),
	}
	sides, hasOneTarget := f.Between, len(f.Between[0]) == 0
	if hasOneTarget {
		sides[0] = []scenario.Target{f.Target}
	}
	for s, targets := range sides {
		for k := range targets {
			if t := &targets[k]; !p.addClients(sm.spec, t, firstSide<<s) && t.Cluster == clusterIndex {
				if reason := sm.addServers(p, t, firstSide<<s, all, random); reason != "" {
					return nil, reason
				}
			}
		}
	}
	if hasOneTarget {
		p.addRestToSecondSide(&f.Target)
	}
	for v := range p.voterSides {
		if b := sm.voterBroker(clusterIndex, v); b != kafka.NoBroker {
			p.voterSides[v] = p.brokerSides[b]
		}
	}
	return p, ""
}

// addRestToSecondSide puts all nodes that the fault's only target does not select on the second side.
func (p *networkPartition) addRestToSecondSide(target *scenario.Target) {
	isClient := target.Kind == scenario.TargetClients || target.IsSpecificClient()
	if !isClient && target.Cluster != p.clusterIndex {
		return
	}
	for _, rest := range [][]sideSet{p.brokerSides, p.voterSides} {
		for i := range rest {
			if rest[i] == 0 {
				rest[i] = secondSide
			}
		}
	}
	if !isClient {
		p.clientSides = secondSide
	}
}

// addClients puts the clients that a target selects on a side, and reports whether the target
// consists only of clients.
func (p *networkPartition) addClients(spec *scenario.Spec, t *scenario.Target, side sideSet) bool {
	addMembers := func(group int, isSelected func(member int) bool) {
		if p.memberSides[group] == nil {
			p.memberSides[group] = make([]sideSet, spec.Groups[group].MaxMembers())
		}
		for m := range p.memberSides[group] {
			if isSelected(m) {
				p.memberSides[group][m] |= side
			}
		}
	}
	switch t.Kind { //nolint:exhaustive // other targets select servers
	case scenario.TargetClients:
		if t.IncludesAllClientsOf(p.clusterIndex) {
			p.clientSides |= side
		}
	case scenario.TargetProducer:
		p.producerSides[t.Producer], p.producerShare[t.Producer] = p.producerSides[t.Producer]|side, 1
	case scenario.TargetService:
		p.addServiceProducer(spec, t, side)
	case scenario.TargetGroupMember:
		addMembers(t.Group, func(m int) bool { return t.Node == 0 || t.Node == m+1 })
	case scenario.TargetConsumerNode:
		addMembers(t.Group, func(m int) bool { return spec.Groups[t.Group].PodOfConsumer(m) == 0 })
	case scenario.TargetCluster:
		if t.Cluster != p.clusterIndex {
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
func (p *networkPartition) addClientsInRegion(spec *scenario.Spec, region int, side sideSet) {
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
func (p *networkPartition) addServiceProducer(spec *scenario.Spec, t *scenario.Target, side sideSet) {
	if i := spec.Services[t.Service].Publishes; i != nil {
		p.producerSides[*i] |= side
		if p.producerShare[*i] = min(1, p.producerShare[*i]+1/float64(spec.Producers[*i].Instances)); t.Node == 0 {
			p.producerShare[*i] = 1
		}
	}
}

// addServers puts the brokers and controllers that a target selects on a side. It returns the reason
// why there are none, if that is the case.
func (sm *simulation) addServers(p *networkPartition, t *scenario.Target, side sideSet, all []brokerFault, random *rng.Stream) string {
	if t.Kind == scenario.TargetController || t.Kind == scenario.TargetActiveController {
		v := sm.targetVoter(t, all, p.From)
		if v == noIndex {
			return "no controller is active"
		}
		p.voterSides[v] |= side
		if b := sm.voterBroker(p.clusterIndex, v); b != kafka.NoBroker {
			p.brokerSides[b] |= side
		}
		return ""
	}
	activeID, activeTarget := 0, scenario.Target{Kind: scenario.TargetActiveController, Cluster: p.clusterIndex}
	if t.Kind == scenario.TargetRack && p.scenarioFault.NamesActiveController() {
		activeID = firstControllerID + sm.targetVoter(&activeTarget, all, p.From)
	}
	for _, id := range p.scenarioFault.AffectedControllerIDs(&sm.spec.Clusters[p.clusterIndex], t, activeID) {
		p.voterSides[id-firstControllerID] |= side
	}
	brokers := targetBrokers(&sm.cluster, t, all, p.From, random)
	if len(brokers) == 0 && t.Kind != scenario.TargetRack {
		return targetIsDown
	}
	for _, b := range brokers {
		p.brokerSides[b] |= side
	}
	return ""
}

// anyClientSides returns the sides that contain at least one client.
func (p *networkPartition) anyClientSides() sideSet {
	return p.clientSides | unionOfSides(p.producerSides) | unionOfSides(slices.Concat(p.memberSides...))
}

func unionOfSides(list []sideSet) (union sideSet) {
	for _, s := range list {
		union |= s
	}
	return union
}

// blocksAnyLink reports whether a partition separates any two nodes that communicate.
func (sm *simulation) blocksAnyLink(p *networkPartition) bool {
	brokers, voters := sideSet(0), unionOfSides(p.voterSides)
	for _, b := range sm.cluster.BrokersOf(p.clusterIndex) {
		brokers |= p.brokerSides[b]
	}
	return brokers|voters == bothSides || brokers.isCutOffFrom(p.anyClientSides())
}

// isCutOffFromController reports whether a partition separates a broker from the given controller.
func (sm *simulation) isCutOffFromController(p *networkPartition, b kafka.BrokerID, voter int) bool {
	return p.brokerSides[b].isCutOffFrom(p.voterSides[voter]) && b != sm.voterBroker(p.clusterIndex, voter)
}

// findFencedBrokers returns the brokers that lose their partitions because they cannot reach the
// active controller when their sessions expire, and that time. A broker that is cut off only from other
// brokers or from clients keeps sending heartbeats, and is not fenced. If all brokers are fenced, none
// can take over, and all keep serving with their last metadata.
func (sm *simulation) findFencedBrokers(p *networkPartition, all []brokerFault) (fenced []kafka.BrokerID, at sim.Time) {
	history, cluster := sm.simulateQuorum(p.clusterIndex, all), &sm.spec.Clusters[p.clusterIndex]
	if at = history.NextActiveTime(p.From.Add(cluster.Config.SessionTimeout)); at >= p.To {
		return nil, at
	}
	active := history.PeriodAt(at).Voter
	fenced = slices.DeleteFunc(sm.cluster.BrokersOf(p.clusterIndex), func(b kafka.BrokerID) bool { return !sm.isCutOffFromController(p, b, active) })
	if len(fenced) == len(cluster.Brokers) {
		return nil, at
	}
	return fenced, at
}

// affectedBrokers returns the brokers whose partitions must be sampled, and sets
// p.otherBrokerSides. It leaves out the largest set of brokers that are on the same sides and still
// reach all clients and the active controller.
func (sm *simulation) affectedBrokers(p *networkPartition) []kafka.BrokerID {
	brokers, clients := sm.cluster.BrokersOf(p.clusterIndex), p.anyClientSides()
	isHealthy := func(s sideSet) bool {
		return s != bothSides && !s.isCutOffFrom(clients) && !slices.ContainsFunc(sm.quorumOf(p.clusterIndex), func(q quorum.Period) bool {
			return q.IsActive && q.Overlaps(p.Span) && s.isCutOffFrom(p.voterSides[q.Voter])
		})
	}
	var ranks [bothSides + 1]int // number of brokers on each set of sides; healthy sets rank above all others
	for _, b := range brokers {
		s := p.brokerSides[b]
		if ranks[s] == 0 && isHealthy(s) {
			ranks[s] = len(brokers)
		}
		ranks[s]++
	}
	p.otherBrokerSides = sideSet(slices.Index(ranks[:], slices.Max(ranks[:])))
	if !isHealthy(p.otherBrokerSides) {
		return brokers
	}
	return slices.DeleteFunc(brokers, func(b kafka.BrokerID) bool { return p.brokerSides[b] == p.otherBrokerSides })
}

// reachableReplicas returns the replicas that can fetch from the leader at the given time, which is
// the first replica that is not down.
func (sm *simulation) reachableReplicas(replicas []kafka.BrokerID, states []brokerState, at sim.Time) []kafka.BrokerID {
	for _, p := range sm.networkPartitions {
		if i := slices.IndexFunc(replicas, func(b kafka.BrokerID) bool { return states[b] != brokerDown }); i >= 0 && p.Contains(at) {
			leader := replicas[i]
			replicas = slices.DeleteFunc(slices.Clone(replicas), func(b kafka.BrokerID) bool { return p.separates(b, leader) })
		}
	}
	return replicas
}

// separates reports whether the partition blocks the link between two brokers.
func (p *networkPartition) separates(a, b kafka.BrokerID) bool {
	return a != b && p.brokerSides[a].isCutOffFrom(p.brokerSides[b])
}

// partitionBoundaries returns the times at which network partitions start and heal.
func (sm *simulation) partitionBoundaries() (times []sim.Time) {
	for _, p := range sm.networkPartitions {
		times = append(times, p.From, p.To)
	}
	return times
}

// partitionCatchUpJobs returns a catch-up job for each network partition of a cluster that heals.
func (sm *simulation) partitionCatchUpJobs(clusterIndex int) (jobs []catchUpJob) {
	for _, p := range sm.networkPartitions {
		if p.clusterIndex == clusterIndex && p.To != sim.Never && len(p.catchUp.brokers) > 0 {
			jobs = append(jobs, catchUpJob{dueAt: p.To, brokerFault: &p.catchUp})
		}
	}
	return jobs
}

// missedRecords reports whether a fault kept a broker from replicating a partition. During a network
// partition, that is true of a follower that could not reach the leader, and of a fenced leader,
// which did not learn of its successor.
func (cs *catchUpSimulator) missedRecords(b *brokerFault, p int32, broker kafka.BrokerID) bool {
	if b.partition == nil {
		return slices.Contains(b.brokers, broker)
	}
	leader := firstLiveReplica(&cs.cluster, p, cs.brokerFaults, b.restartAt()-1)
	wasReplaced := broker != leader && broker == firstLiveReplica(&cs.cluster, p, cs.brokerFaults, b.at-1) && slices.Contains(b.brokers, broker)
	return leader != kafka.NoBroker && (wasReplaced || b.partition.separates(broker, leader))
}

// inSyncCountDuringPartition returns how many replicas of p kept replicating during a network
// partition.
func (cs *catchUpSimulator) inSyncCountDuringPartition(b *brokerFault, p int32) int {
	return len(slices.DeleteFunc(slices.Clone(cs.replicasByPartition[p]), func(x kafka.BrokerID) bool { return cs.missedRecords(b, p, x) }))
}

// copyCatchUpOfFencedBrokers keeps the brokers that a network partition fenced out of sync until the
// partition's catch-up has ended.
func (sm *simulation) copyCatchUpOfFencedBrokers() {
	for i := range sm.brokerFaults {
		if b := &sm.brokerFaults[i]; b.partition != nil {
			b.catchUpTime, b.partitionCatchUps = b.partition.catchUp.catchUpTime, b.partition.catchUp.partitionCatchUps
		}
	}
}

// meanCatchUpTime returns how long the given partitions need on average to catch up after the
// network partition heals.
func (p *networkPartition) meanCatchUpTime(partitions []int32) (mean time.Duration) {
	for _, x := range partitions {
		if c := p.catchUp.catchUpsFromPartition(x); len(c) > 0 && c[0].partition == x {
			mean += c[0].duration / time.Duration(len(partitions))
		}
	}
	return mean
}
