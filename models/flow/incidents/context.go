package incidents

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An incidentContext holds the network partitions and controller outages that are simulated together
// with the broker faults of an incident.
type incidentContext struct {
	partitions []*faults.NetworkPartition
	outages    []quorum.Outage
	// window is the period to simulate. It starts early enough for an election to be over, or a
	// quorum to be lost, before the first broker is affected. Earlier faults are moved to its start,
	// because a cluster without an active controller does not change.
	window      timespan.Span
	runEnd      sim.Time
	voterCount  int
	activeVoter int // the active controller at the start of the window; it is the reduced cluster's first
	// producerSides and memberSides hold, for each partition, the sides that the clients of the
	// reduced scenario are on.
	producerSides, memberSides []faults.SideSet
}

// hasNetworkPartition reports whether a network partition is simulated with the incident.
func (x *incident) hasNetworkPartition() bool {
	return x.context != nil && len(x.context.partitions) > 0
}

// partitionsPerLeader returns impact.Incident.PartitionsPerLeader for the affected partitions of a topic. It
// is nil unless a network partition separates brokers without any of them being fenced.
func (st *Stage) partitionsPerLeader(x *incident, classes []partitionClass) map[impact.PlacementClass]int {
	if x.context == nil || !slices.ContainsFunc(x.context.partitions, func(p *faults.NetworkPartition) bool {
		return len(p.FencedBrokers) == 0 && faults.UnionOfSides(p.BrokerSides) == faults.BothSides
	}) {
		return nil
	}
	most := map[impact.PlacementClass]int{}
	for i := range classes {
		c := &classes[i]
		counts := map[kafka.BrokerID]int{}
		for _, p := range c.partitions {
			leader := st.Cluster.LeaderAt(p, x.brokerFaults[0].At)
			counts[leader]++
			most[c.placement] = max(most[c.placement], counts[leader])
		}
	}
	return most
}

// sparesWritesTo reports whether an incident has network partitions, but they only cut off clients that do not
// write to a topic. Such partitions count as faults of all brokers that the clients cannot reach. A sample would
// merge those brokers into one leader, whose blocked connections would stall the whole topic.
func (st *Stage) sparesWritesTo(x *incident, topic int) bool {
	return x.hasNetworkPartition() && !slices.ContainsFunc(x.context.partitions, func(p *faults.NetworkPartition) bool {
		return faults.UnionOfSides(p.BrokerSides)|faults.UnionOfSides(p.VoterSides)|p.ClientSides == faults.BothSides ||
			slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
				sides, _ := p.SidesOfStream(&st.Streams[i])
				return sides != 0
			})
	})
}

// addContext adds the network partitions and controller outages that can affect an incident. It adds
// none if a controller is active throughout and no broker is cut off.
func (st *Stage) addContext(x *incident) {
	start := x.brokerFaults[0].At
	clusterIndex := st.Cluster.ClusterOf(x.brokerFaults[0].Brokers[0])
	cluster := &st.Spec.Clusters[clusterIndex]
	history := st.Faults.QuorumOf(clusterIndex)
	_, runEnd := st.LoadAndRunEnd()
	c := &incidentContext{runEnd: runEnd, voterCount: cluster.VoterCount()}
	// An election takes one fetch timeout, and up to two election timeouts if the vote splits. Brokers
	// then need up to a session to find the new controller.
	election := cluster.Config.QuorumFetchTimeout + 2*cluster.Config.QuorumElectionTimeout
	c.window.From = max(0, start.Add(-election-cluster.Config.SessionTimeout))
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		b.FailedControllerIDs = nil
		last := max(b.At, b.CanRejoinAt)
		if b.Partition != nil {
			c.partitions = append(c.partitions, b.Partition)
			last = max(last, b.Partition.To)
		}
		c.window.To = max(c.window.To,
			history.NextActiveTime(last.Add(cluster.Config.SessionTimeout+faults.MinRejoinTime)))
	}
	lacksController := func(q quorum.Period) bool { return !q.IsActive && q.Overlaps(c.window) }
	if len(c.partitions) == 0 && !slices.ContainsFunc(history, lacksController) {
		return
	}
	for _, p := range st.Faults.NetworkPartitions() {
		if p.ClusterIndex == clusterIndex && p.Overlaps(c.window) &&
			faults.UnionOfSides(p.VoterSides) == faults.BothSides &&
			!slices.Contains(c.partitions, p) {
			c.partitions = append(c.partitions, p)
		}
	}
	c.outages = slices.DeleteFunc(st.Faults.VoterOutages(clusterIndex, st.Faults.BrokerFaults()),
		func(o quorum.Outage) bool {
			losesQuorum := slices.ContainsFunc(history, func(q quorum.Period) bool {
				return !q.HasMajority && q.Overlaps(o.Span)
			})
			// A controller that shuts down hands over at once.
			return !o.Overlaps(c.window) || (o.Kind == scenario.BrokerStop && !losesQuorum)
		})
	c.activeVoter = history.PeriodAt(c.window.From - 1).Voter
	c.producerSides = make([]faults.SideSet, len(c.partitions))
	c.memberSides = make([]faults.SideSet, len(c.partitions))
	x.context = c
}

// withContextFaults returns the faults of an incident's brokers, plus its network partitions and
// controller outages. represented holds the broker that each broker of the incident stands for.
func (x *incident) withContextFaults(faults []scenario.Fault, represented []kafka.BrokerID) []scenario.Fault {
	c := x.context
	start := x.brokerFaults[0].At
	if c == nil {
		return faults
	}
	faults = slices.DeleteFunc(faults, func(f scenario.Fault) bool { return f.Kind == scenario.NetworkPartition })
	for i, p := range c.partitions {
		if f := c.faultDuring(p.Span, scenario.NetworkPartition, start); c.setSides(&f, i, represented) {
			faults = append(faults, f)
		}
	}
	if len(faults) == 0 {
		return nil
	}
	for _, o := range c.outages {
		f := c.faultDuring(o.Span, o.Kind, start)
		voter := c.voterTarget(o.Voter)
		switch o.Kind { //nolint:exhaustive // VoterFaultKind returns no other kinds
		case scenario.BrokerPause:
			// The reduced cluster's controllers are dedicated and cannot be paused, so cut this one off.
			f.Kind = scenario.NetworkPartition
			f.Between[0] = []scenario.Target{voter}
			others := c.voterTargets(func(v int) bool { return c.voterTarget(v) != voter })
			f.Between[1] = append(others, scenario.Target{Kind: scenario.TargetCluster})
		case scenario.BrokerStop:
			f.Kind = scenario.ControllerCrash
			f.Target = voter
		default:
			f.Target = voter
		}
		faults = append(faults, f)
	}
	slices.SortStableFunc(faults, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return faults
}

// faultDuring returns a fault for the part of a period that lies in the simulated window, with times
// relative to start. A fault that outlasts the run ends just after it, because the batch model
// measures a stall only when it ends.
func (c *incidentContext) faultDuring(period timespan.Span, kind scenario.FaultKind, start sim.Time) scenario.Fault {
	from := max(period.From, c.window.From)
	f := scenario.Fault{Kind: kind, At: from.Sub(start), Duration: scenario.Forever, Topic: setup.NoIndex}
	if period.To <= c.window.To {
		f.Duration = min(period.To, max(from, c.runEnd).Add(time.Second)).Sub(from)
	}
	return f
}

// voterTarget returns the reduced cluster's controller that represents a voter.
func (c *incidentContext) voterTarget(voter int) scenario.Target {
	return scenario.Target{
		Kind: scenario.TargetController,
		Node: scenario.FirstControllerID + (voter-c.activeVoter+c.voterCount)%c.voterCount,
	}
}

// voterTargets returns the reduced cluster's controllers that represent the selected voters, in
// ascending order.
func (c *incidentContext) voterTargets(isSelected func(voter int) bool) (targets []scenario.Target) {
	for i := range c.voterCount {
		if v := (c.activeVoter + i) % c.voterCount; isSelected(v) {
			targets = append(targets, c.voterTarget(v))
		}
	}
	return targets
}

// setSides fills in the reduced cluster's nodes on the two sides of partition i. It reports whether
// both sides have any.
func (c *incidentContext) setSides(f *scenario.Fault, i int, represented []kafka.BrokerID) bool {
	p := c.partitions[i]
	for s := range f.Between {
		side := faults.FirstSide << s
		add := func(sides faults.SideSet, t scenario.Target) {
			if sides&side != 0 {
				f.Between[s] = append(f.Between[s], t)
			}
		}
		f.Between[s] = c.voterTargets(func(v int) bool { return p.VoterSides[v]&side != 0 })
		for n, b := range represented {
			add(p.BrokerSides[b], scenario.Target{Kind: scenario.TargetBroker, Node: n + 1})
		}
		add(p.OtherBrokerSides, scenario.Target{Kind: scenario.TargetEachBroker})
		add(p.ClientSides, scenario.Target{Kind: scenario.TargetClients})
		add(c.producerSides[i]&^p.ClientSides, scenario.Target{Kind: scenario.TargetProducer})
		add(c.memberSides[i]&^p.ClientSides, scenario.Target{Kind: scenario.TargetGroupMember})
	}
	return len(f.Between[0]) > 0 && len(f.Between[1]) > 0
}

// adjustOutcome adds the catch-up after the incident's network partitions to a sampled outcome, and
// removes the events that the sample has only because its faults end just after the run.
func (x *incident) adjustOutcome(c *topology.Topology, partitions []int32, o *impact.Outcome) {
	if x.context == nil {
		return
	}
	catchUp := time.Duration(0)
	remaining := x.context.runEnd.Sub(x.brokerFaults[0].At)
	for _, p := range x.context.partitions {
		// The catch-up includes the wait for brokers that have failed meanwhile, which the sample already has.
		caughtUpAt := p.To.Add(p.MeanCatchUpTime(partitions))
		sampledUntil := max(p.To, x.endOfFailures(c.Replicas(partitions[0]), caughtUpAt))
		catchUp = max(catchUp, time.Duration(caughtUpAt-sampledUntil))
	}
	for _, d := range []*time.Duration{&o.UnderReplicatedTime, &o.UnderMinISRTime} {
		if *d > 0 && *d != scenario.Forever {
			*d += catchUp
		}
	}
	if o.FailoverTime > remaining {
		o.FailoverTime = 0
		o.CleanElections = 0
		o.UncleanElections = 0
	}
	if o.ISRShrinkDelay > remaining {
		o.ISRShrinks = 0
	}
	if o.UnderReplicatedTime > remaining-o.ISRShrinkDelay {
		o.ISRExpands = min(o.ISRExpands, float64(x.countRecoveriesInRun(c.Replicas(partitions[0]))))
	}
}

// countRecoveriesInRun returns how often one of the replicas returns from an outage and catches up before the run ends.
// Network partitions are left out, because they need not remove a replica from the ISR.
func (x *incident) countRecoveriesInRun(replicas []kafka.BrokerID) (count int) {
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		if b.Partition != nil || b.InSyncAt() >= x.context.runEnd {
			continue
		}
		for _, broker := range b.Brokers {
			if slices.Contains(replicas, broker) {
				count++
			}
		}
	}
	return count
}

// endOfFailures returns when the given brokers are in sync after the faults that begin before a time, apart from
// network partitions. It returns 0 if there is none.
func (x *incident) endOfFailures(brokers []kafka.BrokerID, before sim.Time) (end sim.Time) {
	for i := range x.brokerFaults {
		if b := &x.brokerFaults[i]; b.Partition == nil && b.At < before && b.AffectsAnyBroker(brokers) {
			end = max(end, b.InSyncAt())
		}
	}
	return end
}
