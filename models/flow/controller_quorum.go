package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// firstControllerID is the ID of the first dedicated controller. Elsewhere in this package, a
// controller is identified by its index among the voters of its cluster.
const firstControllerID = 101

// voterBroker returns the broker in which a controller runs, or NoBroker for a dedicated controller.
func (sm *simulation) voterBroker(clusterIndex, voter int) kafka.BrokerID {
	c := &sm.spec.Clusters[clusterIndex]
	if c.Controllers > 0 {
		return kafka.NoBroker
	}
	return kafka.BrokerID(sm.cluster.BrokerIDOffset(clusterIndex) + c.VoterBrokerIndexes()[voter] + 1)
}

// targetVoter returns the controller that a target selects at the given time, or noIndex if it
// selects the active controller and there is none.
func (sm *simulation) targetVoter(t *scenario.Target, all []brokerFault, at sim.Time) int {
	c := &sm.spec.Clusters[t.Cluster]
	switch {
	case t.Kind == scenario.TargetActiveController:
		if p := sm.simulateQuorum(t.Cluster, all).PeriodAt(at); p.IsActive {
			return p.Voter
		}
		return noIndex
	case c.Controllers > 0:
		return t.Node - firstControllerID
	}
	return slices.Index(c.VoterBrokerIndexes(), t.Node-1)
}

// appendControllerFault applies a fault that stops one controller. In combined mode, it is a fault
// of the controller's broker and is appended to all. The second result is the reason why the fault
// was skipped, if it was.
func (sm *simulation) appendControllerFault(all []brokerFault, f *scenario.Fault) ([]brokerFault, string) {
	at, clusterIndex := sim.Time(f.At), f.Target.Cluster
	voter := sm.targetVoter(&f.Target, all, at)
	if voter == noIndex {
		return all, "no controller is active"
	}
	broker := sm.voterBroker(clusterIndex, voter)
	if broker == kafka.NoBroker {
		if !sm.stopController(f, voter) {
			return all, targetIsDown
		}
		return all, ""
	}
	if isDown(all, broker, at) {
		return all, targetIsDown
	}
	b := brokerFault{at: at, kind: f.Kind, downtime: f.Duration, brokers: []kafka.BrokerID{broker}, scenarioFault: f}
	if f.Kind == scenario.ControllerCrash {
		b.kind = scenario.BrokerCrash
	}
	return sm.appendFaultWithLogRecovery(all, b), ""
}

// stopController records that a fault stops a dedicated controller. It reports false if the
// controller is already down.
func (sm *simulation) stopController(f *scenario.Fault, voter int) bool {
	at := sim.Time(f.At)
	if slices.ContainsFunc(sm.controllerOutages, func(x quorum.Outage) bool {
		return x.ClusterIndex == f.Target.Cluster && x.Voter == voter && x.Contains(at)
	}) {
		return false
	}
	sm.controllerOutages = append(sm.controllerOutages, quorum.Outage{
		Span: timespan.Span{From: at, To: at.Add(f.Duration)}, ClusterIndex: f.Target.Cluster, Voter: voter, Kind: quorum.VoterFaultKind(f.Kind),
	})
	return true
}

// voterOutages returns the outages of a cluster's controllers. In combined mode, they follow from
// the broker faults in all.
func (sm *simulation) voterOutages(clusterIndex int, all []brokerFault) []quorum.Outage {
	outages := slices.DeleteFunc(slices.Clone(sm.controllerOutages), func(x quorum.Outage) bool { return x.ClusterIndex != clusterIndex })
	for i := range all {
		// A fault has no brokers left once an operator has replaced them.
		if b := &all[i]; b.partition == nil && len(b.brokers) > 0 && sm.cluster.ClusterOf(b.brokers[0]) == clusterIndex {
			for _, id := range colocatedControllers(&sm.cluster, sm.spec, b) {
				outages = append(outages, quorum.Outage{
					Span: timespan.Span{From: b.at, To: b.restartAt()}, ClusterIndex: clusterIndex,
					Voter: id - firstControllerID, Kind: quorum.VoterFaultKind(b.kind),
				})
			}
		}
	}
	return outages
}

// simulateQuorum returns the quorum history of a cluster under the faults that have been resolved so far.
func (sm *simulation) simulateQuorum(clusterIndex int, all []brokerFault) quorum.History {
	in := quorum.Input{
		Cluster: &sm.spec.Clusters[clusterIndex], ClusterIndex: clusterIndex, Seed: sm.seed,
		Outages:    sm.voterOutages(clusterIndex, all),
		IsIsolated: func(voter int, at sim.Time) bool { return sm.isVoterIsolated(clusterIndex, voter, at) },
	}
	for _, p := range sm.networkPartitions {
		in.NetworkChanges = append(in.NetworkChanges, p.From, p.To)
	}
	return quorum.Simulate(&in)
}

// isVoterIsolated reports whether network partitions keep a controller from reaching a majority of
// the voters, counting itself.
func (sm *simulation) isVoterIsolated(clusterIndex, voter int, at sim.Time) bool {
	voters, reachable := sm.spec.Clusters[clusterIndex].VoterCount(), 0
	for other := range voters {
		if other == voter || !slices.ContainsFunc(sm.networkPartitions, func(p *networkPartition) bool {
			return p.clusterIndex == clusterIndex && p.Contains(at) && p.voterSides[voter].isCutOffFrom(p.voterSides[other])
		}) {
			reachable++
		}
	}
	return 2*reachable <= voters
}

// simulateQuorums computes the quorum history of each cluster, once all faults are resolved.
func (sm *simulation) simulateQuorums() {
	for c := range sm.spec.Clusters {
		sm.quorumByCluster = append(sm.quorumByCluster, sm.simulateQuorum(c, sm.brokerFaults))
	}
	if sm.hasQuorumFault = classify.NeedsQuorumHistory(sm.spec) || sm.losesRackWithoutLiveBrokers(); sm.hasQuorumFault {
		sm.warnings = append(sm.warnings, sm.quorumLossWarnings()...)
	}
}

// losesRackWithoutLiveBrokers reports whether a rack loss stops a controller while the rack's brokers
// are already down. No broker fault then carries the controller's failure into an incident.
func (sm *simulation) losesRackWithoutLiveBrokers() bool {
	_, last := sm.loadAndRunEnd()
	return slices.ContainsFunc(sm.controllerOutages, func(o quorum.Outage) bool {
		return o.From < last && !slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
			return b.at == o.From && slices.Contains(b.failedControllerIDs, firstControllerID+o.Voter)
		})
	})
}

// nextActiveControllerTime returns the first time, from the given one on, at which a cluster has an
// active controller, or Never.
func (sm *simulation) nextActiveControllerTime(clusterIndex int, at sim.Time) sim.Time {
	if !sm.hasQuorumFault && !slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
		return len(b.failedControllerIDs) > 0 && b.at <= at && at < b.restartAt()
	}) {
		return at
	}
	return sm.quorumByCluster[clusterIndex].NextActiveTime(at)
}

// quorumOf returns the quorum history of a cluster. It is empty unless hasQuorumFault is set, because
// sampled incidents already include the elections that broker faults cause.
func (sm *simulation) quorumOf(clusterIndex int) quorum.History {
	if !sm.hasQuorumFault {
		return nil
	}
	return sm.quorumByCluster[clusterIndex]
}

// quorumLossWarnings returns a warning for each cluster whose controllers lose their majority. The
// loss affects no metric unless a broker fails too, so it would otherwise go unnoticed.
func (sm *simulation) quorumLossWarnings() (warnings []diag.Warning) {
	_, last := sm.loadAndRunEnd()
	for c, h := range sm.quorumByCluster {
		if slices.ContainsFunc(h, func(p quorum.Period) bool { return !p.HasMajority && min(p.To, last).Sub(p.From) > time.Second }) {
			name := ""
			if len(sm.spec.Clusters) > 1 {
				name = " of cluster " + sm.spec.Clusters[c].Name
			}
			warnings = append(warnings, diag.QuorumLost.Warning(
				"the controllers"+name+" lost their quorum: no broker is fenced and no leader is elected until a majority is back"))
		}
	}
	return warnings
}
