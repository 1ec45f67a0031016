package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// This file holds the effects of controller outages and network partitions on catch-up, reassignments
// and operators. Without an active controller, no reassignment starts or completes, no ISR changes
// and no restarted broker registers. Replicas do not fetch across a network partition.

// quorumForCatchUp returns the quorum history that a cluster's catch-up simulation observes. It is
// empty if a controller is always active, apart from the elections that broker faults cause. It does
// not include the controllers that an operator restarts. It cannot use quorumByCluster, because the
// catch-up simulation still adds and prolongs broker faults.
func (sm *simulation) quorumForCatchUp(clusterIndex int) quorum.History {
	history := sm.simulateQuorum(clusterIndex, sm.brokerFaults)
	hasOperations := sm.spec.Clusters[clusterIndex].Operator != nil || sm.spec.HasReplicaMoves()
	brokerFaultsEndMajority := slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool { return b.failedControllerIDs != nil }) &&
		slices.ContainsFunc(history, func(p quorum.Period) bool { return !p.HasMajority })
	if classify.NeedsQuorumHistory(sm.spec) || hasOperations && brokerFaultsEndMajority {
		return history
	}
	return nil
}

// delayJobsUntilControllerIsActive postpones the reassignments that are submitted, and the catch-up of
// the brokers that restart, while no controller is reachable.
func (cs *catchUpSimulator) delayJobsUntilControllerIsActive() {
	if cs.quorum = cs.quorumForCatchUp(cs.clusterIndex); cs.quorum == nil {
		return
	}
	for i := range cs.jobs {
		if j := &cs.jobs[i]; j.brokerFault == nil {
			j.dueAt = cs.quorum.NextActiveTime(j.dueAt)
		} else {
			cs.delayRegistration(j.brokerFault)
			j.dueAt = fetchResumeTime(&cs.cluster, j.brokerFault)
		}
	}
	sortByDueTime(cs.jobs)
}

// delayRegistration sets how long the restarted brokers of a fault wait until they reach an active
// controller. If the wait exceeds initial.broker.registration.timeout.ms, they exit and stay down
// (BrokerLifecycleManager.RegistrationTimeoutEvent).
func (cs *catchUpSimulator) delayRegistration(b *brokerFault) {
	if b.registrationWait = 0; cs.quorum == nil || b.keepsRunning() && b.replacementFault == nil {
		return
	}
	_, runEnd := cs.loadAndRunEnd()
	ready := fetchResumeTime(&cs.cluster, b)
	at := cs.nextControllerContact(cs.quorum, b.brokers[0], ready)
	b.registrationWait = max(0, min(at, runEnd).Sub(ready))
	timeout := cs.spec.Clusters[cs.clusterIndex].Config.RegistrationTimeout
	if b.registrationWait == 0 || min(at, runEnd).Sub(b.restartAt()) <= timeout {
		return
	}
	b.downtime = scenario.Forever
	cs.quorum = cs.simulateQuorum(cs.clusterIndex, cs.brokerFaults) // In combined mode, controllers exit too.
	for _, x := range b.brokers {
		cs.warnings = append(cs.warnings, diag.BrokerNotRegistered.Warningf(
			"broker %d found no controller to register with for %s (initial.broker.registration.timeout.ms), exited and was not restarted",
			int(x)-cs.cluster.BrokerIDOffset(cs.clusterIndex), timeout))
	}
}

// nextControllerContact returns the first time, from the given one on, at which a broker reaches an active controller.
func (sm *simulation) nextControllerContact(history quorum.History, b kafka.BrokerID, at sim.Time) sim.Time {
	at = history.NextActiveTime(at)
	for _, p := range sm.networkPartitions { // They are sorted by start.
		if p.clusterIndex == sm.cluster.ClusterOf(b) && p.Contains(at) &&
			sm.isCutOffFromController(p, b, history.PeriodAt(at).Voter) {
			at = history.NextActiveTime(p.To)
		}
	}
	return at
}

// hasController reports whether a controller is active now.
func (cs *catchUpSimulator) hasController() bool { return cs.quorum.NextActiveTime(cs.now) == cs.now }

// nextConnectivityChange returns the next time at which the active controller or a network partition
// changes, or Never.
func (cs *catchUpSimulator) nextConnectivityChange() sim.Time {
	if cs.quorum == nil {
		return sim.Never
	}
	next := cs.quorum.PeriodAt(cs.now).To
	for _, p := range cs.networkPartitions {
		for _, at := range []sim.Time{p.From, cs.isrShrinkTime(p), p.To} {
			if at > cs.now {
				next = min(next, at)
			}
		}
	}
	return next
}

// isLinkCut reports whether a network partition separates two brokers now.
func (cs *catchUpSimulator) isLinkCut(a, b kafka.BrokerID) bool {
	return slices.ContainsFunc(cs.networkPartitions, func(p *networkPartition) bool { return p.Contains(cs.now) && p.separates(a, b) })
}

// isrShrinkTime returns when leaders remove the followers that a network partition cuts off from the
// ISR (replica.lag.time.max.ms).
func (cs *catchUpSimulator) isrShrinkTime(p *networkPartition) sim.Time {
	return p.From.Add(cs.spec.Clusters[p.clusterIndex].Config.ReplicaLagTimeMax)
}

// hasLeftISRWhileCutOff reports whether a broker is out of a partition's ISR because it cannot reach
// the leader.
func (cs *catchUpSimulator) hasLeftISRWhileCutOff(partition int32, b kafka.BrokerID) bool {
	return slices.ContainsFunc(cs.networkPartitions, func(p *networkPartition) bool {
		if cs.now < cs.isrShrinkTime(p) || cs.now >= p.To {
			return false
		}
		leader := firstLiveReplica(&cs.cluster, partition, cs.brokerFaults, cs.now)
		return leader != kafka.NoBroker && p.separates(leader, b)
	})
}

// observeCommittedPartitions fills in the state of the partitions as of the last time at which a
// controller was active.
func (cs *catchUpSimulator) observeCommittedPartitions(s *operator.ClusterState, isFenced []bool) {
	last := cs.operator.lastCommittedState
	if last == nil || cs.hasController() {
		cs.observePartitions(s, isFenced)
		cs.operator.lastCommittedState = s
		return
	}
	s.OfflinePartitions, s.UnderReplicatedPartitions, s.NonPreferredLeaderCount = last.OfflinePartitions, last.UnderReplicatedPartitions, last.NonPreferredLeaderCount
	s.RestartBlockedPerBroker = last.RestartBlockedPerBroker
}

// writableFractionAfterFencing returns the fraction of the time since a fault in which a partition
// with enough other replicas accepted writes. Writes with acks=all wait for the failed brokers until a
// controller removes them from the ISR.
func (cs *catchUpSimulator) writableFractionAfterFencing(p int32, b *brokerFault) float64 {
	topic, _ := cs.cluster.TopicOf(p)
	fencedAt := min(cs.quorum.NextActiveTime(b.at), cs.now)
	if fencedAt == b.at || slices.ContainsFunc(cs.streamIndexesByTopic[topic], func(i int) bool { return cs.streams[i].Config.Acks != scenario.AcksAll }) {
		return 1
	}
	return float64(cs.now-fencedAt) / float64(cs.now-b.at)
}
