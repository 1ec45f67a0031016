package catchup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// servingAt returns the time at which the brokers of a fault are running and unfenced again.
func servingAt(c *topology.Topology, b *faults.BrokerFault) sim.Time {
	if b.Kind == scenario.BrokerPause && b.ReplacementFault == nil {
		return b.RestartAt()
	}
	return fetchResumeTime(c, b).Add(classify.ControllerHeartbeatWait)
}

// clusterStateForOperator returns what the operator observes now, and the time at which a broker's
// state changes next.
func (cs *clusterSimulator) clusterStateForOperator() (s *operator.ClusterState, validUntil sim.Time) {
	s = &operator.ClusterState{BrokerStates: make([]operator.BrokerState, len(cs.brokers))}
	isFenced, validUntil := cs.observeBrokers(s)
	s.IsReplacementCatchingUp = slices.ContainsFunc(cs.jobs, func(j job) bool {
		return j.isStarted && j.fault != nil && j.brokerFault != nil &&
			s.BrokerStates[j.brokerFault.Brokers[0]-cs.brokers[0]] == operator.Serving
	})
	if cs.operator.config.Operator.Strimzi {
		s.RestartBlockedPerBroker = make([]bool, len(cs.brokers))
		cs.operator.observeQuorum(s)
	}
	cs.observeCommittedPartitions(s, isFenced)
	return s, min(validUntil, cs.nextConnectivityChange())
}

// observeBrokers fills in the state of each broker. It returns which brokers have left all ISRs, by
// global broker ID, and the time of the next change. A broker that shuts down cleanly leaves them at
// once, and any other when its session expires or it registers again (docs/kafka.md A.8).
func (cs *clusterSimulator) observeBrokers(s *operator.ClusterState) (isFenced []bool, validUntil sim.Time) {
	isFenced = make([]bool, len(cs.bandwidthByBroker))
	validUntil = sim.Never
	for _, b := range cs.faults {
		if !cs.isInCluster(b) {
			continue
		}
		fencedAt := min(b.At.Add(cs.operator.config.Config.SessionTimeout), fetchResumeTime(&cs.Cluster, b))
		exitedAt := b.At
		servingAt := servingAt(&cs.Cluster, b)
		if b.Kind == scenario.BrokerStop {
			fencedAt = b.At
			exitedAt = b.At.Add(faults.ShutdownTime(&cs.Cluster, b.Brokers[0]))
		}
		for _, at := range []sim.Time{b.At, fencedAt, exitedAt, servingAt} {
			if at > cs.now {
				validUntil = min(validUntil, at)
			}
		}
		if cs.now < b.At || cs.now >= servingAt {
			continue
		}
		state := operator.Down
		if cs.now < exitedAt {
			state = operator.Unready
		}
		for _, x := range b.Brokers {
			isFenced[x] = isFenced[x] || cs.now >= fencedAt
			s.BrokerStates[x-cs.brokers[0]] = state
		}
	}
	cs.markRemovedBrokers(s)
	return isFenced, validUntil
}

func (cs *clusterSimulator) markRemovedBrokers(s *operator.ClusterState) {
	for i, x := range cs.brokers {
		if cs.operator.isRemoved[x] {
			s.BrokerStates[i] = operator.Removed
		}
	}
}

// observePartitions fills in the partition counts, and the brokers that Strimzi must not restart.
func (cs *clusterSimulator) observePartitions(s *operator.ClusterState, isFenced []bool) {
	o := cs.operator
	copy(o.isLeaderCandidate, o.hasLostLeadership)
	topics := cs.SpecAt(cs.now).Topics
	for t := range cs.Spec.Topics {
		if cs.Spec.Topics[t].Cluster != cs.clusterIndex {
			continue
		}
		first := cs.Cluster.FirstPartition(t)
		for p := first; p < first+topics[t].Partitions; p++ {
			cs.observePartition(s, int32(p), topics[t].Config.MinInsyncReplicas, isFenced)
		}
	}
	for _, replicas := range cs.replicasByPartition {
		if o.isLeaderCandidate[replicas[0]] {
			s.NonPreferredLeaderCount++
		}
	}
}

func (cs *clusterSimulator) observePartition(s *operator.ClusterState, p int32, minISR int, isFenced []bool) {
	o := cs.operator
	replicas := cs.replicasByPartition[p]
	isInISR := func(i int) bool {
		return !isFenced[replicas[i]] && cs.findLaggingReplica(p, replicas[i]) == nil &&
			!cs.hasLeftISRWhileCutOff(p, replicas[i])
	}
	isr := 0
	for i, b := range replicas {
		if isInISR(i) {
			isr++
		} else {
			o.isLeaderCandidate[b], o.hasLostLeadership[b] = false,
				o.hasLostLeadership[b] || (i == 0 && len(replicas) > 1)
		}
	}
	if isr == 0 {
		s.OfflinePartitions++
	}
	if isr < len(replicas) {
		s.UnderReplicatedPartitions++
	}
	for i := 0; s.RestartBlockedPerBroker != nil && i < len(replicas); i++ {
		if operator.PartitionBlocksRestart(len(replicas), isr, minISR, isInISR(i)) {
			s.RestartBlockedPerBroker[replicas[i]-cs.brokers[0]] = true
		}
	}
}

// observeQuorum fills in the controllers of a cluster in combined mode. The first controller that
// serves becomes the active one, and stays active until it stops.
func (o *clusterOperator) observeQuorum(s *operator.ClusterState) {
	if o.config.Controllers > 0 {
		return
	}
	var serving []int
	for _, i := range o.config.VoterBrokerIndexes() {
		s.ControllerVoterIDs = append(s.ControllerVoterIDs, i+1)
		if s.BrokerStates[i] == operator.Serving {
			serving = append(serving, i+1)
		}
	}
	if 2*len(serving) <= len(s.ControllerVoterIDs) {
		o.activeControllerID = 0
	} else if !slices.Contains(serving, o.activeControllerID) {
		o.activeControllerID = serving[0]
	}
	s.ActiveControllerID = o.activeControllerID
}

// observeCommittedPartitions fills in the state of the partitions as of the last time at which a
// controller was active.
func (cs *clusterSimulator) observeCommittedPartitions(s *operator.ClusterState, isFenced []bool) {
	last := cs.operator.lastCommittedState
	if last == nil || cs.hasController() {
		cs.observePartitions(s, isFenced)
		cs.operator.lastCommittedState = s
		return
	}
	s.OfflinePartitions = last.OfflinePartitions
	s.UnderReplicatedPartitions = last.UnderReplicatedPartitions
	s.NonPreferredLeaderCount = last.NonPreferredLeaderCount
	s.RestartBlockedPerBroker = last.RestartBlockedPerBroker
}
