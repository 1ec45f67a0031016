package catchup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Without an active controller, no reassignment starts or completes, no ISR changes and no restarted broker
// registers. Replicas do not fetch across a network partition.

// delayJobsUntilControllerIsActive postpones the reassignments that are submitted, and the catch-up of
// the brokers that restart, while no controller is reachable.
func (cs *clusterSimulator) delayJobsUntilControllerIsActive() {
	cs.quorum = cs.Faults.QuorumForCatchUp(cs.clusterIndex)
	if cs.quorum == nil {
		return
	}
	for i := range cs.jobs {
		if j := &cs.jobs[i]; j.brokerFault == nil {
			j.dueAt = cs.quorum.NextActiveTime(j.dueAt)
		} else {
			cs.delayRegistration(j.brokerFault)
			j.dueAt = fetchResumeTime(&cs.Cluster, j.brokerFault)
		}
	}
	sortByDueTime(cs.jobs)
}

// delayRegistration sets how long the restarted brokers of a fault wait until they reach an active
// controller. If the wait exceeds initial.broker.registration.timeout.ms, they exit and stay down
// (BrokerLifecycleManager.RegistrationTimeoutEvent).
func (cs *clusterSimulator) delayRegistration(b *faults.BrokerFault) {
	b.SetRegistrationWait(0)
	if cs.quorum == nil || (b.KeepsRunning() && b.ReplacementFault == nil) {
		return
	}
	_, runEnd := cs.LoadAndRunEnd()
	ready := fetchResumeTime(&cs.Cluster, b)
	at := cs.Faults.NextControllerContact(cs.quorum, b.Brokers[0], ready)
	b.SetRegistrationWait(max(0, min(at, runEnd).Sub(ready)))
	timeout := cs.Spec.Clusters[cs.clusterIndex].Config.RegistrationTimeout
	if b.RegistrationWait == 0 || min(at, runEnd).Sub(b.RestartAt()) <= timeout {
		return
	}
	b.FailRegistration()
	// In combined mode, controllers exit too.
	cs.quorum = cs.Faults.SimulateQuorum(cs.clusterIndex, cs.Faults.BrokerFaults())
	for _, x := range b.Brokers {
		cs.Warn(diag.BrokerNotRegistered.Warningf(
			"broker %d found no controller to register with for %s (initial.broker.registration.timeout.ms), "+
				"exited and was not restarted",
			int(x)-cs.Cluster.BrokerIDOffset(cs.clusterIndex), timeout))
	}
}

// hasController reports whether a controller is active now.
func (cs *clusterSimulator) hasController() bool { return cs.quorum.NextActiveTime(cs.now) == cs.now }

// nextConnectivityChange returns the next time at which the active controller or a network partition
// changes, or Never.
func (cs *clusterSimulator) nextConnectivityChange() sim.Time {
	if cs.quorum == nil {
		return sim.Never
	}
	next := cs.quorum.PeriodAt(cs.now).To
	for _, p := range cs.Faults.NetworkPartitions() {
		for _, at := range []sim.Time{p.From, cs.isrShrinkTime(p), p.To} {
			if at > cs.now {
				next = min(next, at)
			}
		}
	}
	return next
}

// isLinkCut reports whether a network partition separates two brokers now.
func (cs *clusterSimulator) isLinkCut(a, b kafka.BrokerID) bool {
	return slices.ContainsFunc(cs.Faults.NetworkPartitions(), func(p *faults.NetworkPartition) bool {
		return p.Contains(cs.now) && p.Separates(a, b)
	})
}

// isrShrinkTime returns when leaders remove the followers that a network partition cuts off from the
// ISR (replica.lag.time.max.ms).
func (cs *clusterSimulator) isrShrinkTime(p *faults.NetworkPartition) sim.Time {
	return p.From.Add(cs.Spec.Clusters[p.ClusterIndex].Config.ReplicaLagTimeMax)
}

// hasLeftISRWhileCutOff reports whether a broker is out of a partition's ISR because it cannot reach
// the leader.
func (cs *clusterSimulator) hasLeftISRWhileCutOff(partition int32, b kafka.BrokerID) bool {
	return slices.ContainsFunc(cs.Faults.NetworkPartitions(), func(p *faults.NetworkPartition) bool {
		if cs.now < cs.isrShrinkTime(p) || cs.now >= p.To {
			return false
		}
		leader := faults.FirstLiveReplica(&cs.Cluster, partition, cs.Faults.BrokerFaults(), cs.now)
		return leader != kafka.NoBroker && p.Separates(leader, b)
	})
}

// writableFractionAfterFencing returns the fraction of the time since a fault in which a partition
// with enough other replicas accepted writes. Writes with acks=all wait for the failed brokers until a
// controller removes them from the ISR.
func (cs *clusterSimulator) writableFractionAfterFencing(p int32, b *faults.BrokerFault) float64 {
	topic, _ := cs.Cluster.TopicOf(p)
	fencedAt := min(cs.quorum.NextActiveTime(b.At), cs.now)
	if fencedAt == b.At || slices.ContainsFunc(cs.StreamIndexesByTopic[topic], func(i int) bool {
		return cs.Streams[i].Config.Acks != scenario.AcksAll
	}) {
		return 1
	}
	return float64(cs.now-fencedAt) / float64(cs.now-b.At)
}
