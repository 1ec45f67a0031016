package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// startOperators starts the operator of each cluster that has one, at the beginning of the load.
func (inj *injector) startOperators() {
	inj.faults.operators = make([]*operator.Operator, len(inj.topology.clusters))
	for i, c := range inj.topology.clusters {
		if c.Operator != nil {
			inj.faults.operators[i] = operator.New(*c.Operator, c.brokerCount())
			inj.engine.Schedule(sim.Time(prologueDuration), evOperatorPoll, sim.Entity(i), 0)
		}
	}
}

// operatorLog returns the logs of all operators in time order. With several clusters, each goal starts with the name of
// its cluster.
func (inj *injector) operatorLog() (all []operator.Entry) {
	for c, o := range inj.faults.operators {
		all = operator.MergeLog(all, o, inj.topology.spec.ClusterLabel(c))
	}
	return all
}

// requestOperatorRestart hands a rolling restart of brokers to the operator.
func (inj *injector) requestOperatorRestart(f *scenario.Fault, brokers []nodeID) {
	roll := operator.RollingRestart{
		ID: len(inj.faults.operationStats.RollingRestarts), Downtime: f.Duration, PauseBetweenBrokers: f.Pause,
	}
	for _, b := range brokers {
		roll.BrokerIDs = append(roll.BrokerIDs, inj.topology.serverID(b))
	}
	inj.faults.operationStats.RollingRestarts = append(inj.faults.operationStats.RollingRestarts,
		tally.NewTaskForFault(f))
	inj.faults.operators[f.Target.Cluster].RequestRollingRestart(roll)
}

// onOperatorPoll passes a cluster's state to its operator and performs the action that it
// returns.
func (inj *injector) onOperatorPoll(now sim.Time, info *clusterInfo) {
	c := &inj.cluster.controlPlane.controllers[info.index]
	action := inj.faults.operators[c.index].Reconcile(timeSinceScenarioStart(now), inj.clusterStateForOperator(c))
	switch b := c.brokerNode(action.TargetID); action.Kind {
	case operator.StopBroker:
		inj.cluster.trackBrokerFailure(now, b)
		inj.servers.stopBroker(now, b)
	case operator.StartBroker:
		inj.servers.restartBroker(now, b)
	case operator.ReplaceBroker:
		replacement := replicaTransfer{
			controllers: c, faultIndex: -1, replacedBroker: b, throttleRate: c.Operator.Throttle,
		}
		inj.addReplicaTransfer(now, replacement, tally.NewBrokerReplacementTask(timeSinceScenarioStart(now)))
	case operator.ElectLeaders:
		if c.activeController >= 0 {
			_, inj.servers.pendingMetadataChanges = c.stateMachine.ElectPreferredLeaders(
				inj.servers.pendingMetadataChanges[:0],
			)
			inj.servers.appendToMetadataLog(now, c, noMessage)
		}
	case operator.FinishRollingRestart:
		inj.faults.operationStats.RollingRestarts[action.TargetID].FinishedAt = timeSinceScenarioStart(now)
	case operator.Wait:
	}
	inj.engine.Schedule(now.Add(operator.PollInterval), evOperatorPoll, sim.Entity(c.index), 0)
}

// clusterStateForOperator returns the cluster state that the operator observes: the broker processes and the
// committed metadata.
func (inj *injector) clusterStateForOperator(c *controllerQuorum) *operator.ClusterState {
	s := &operator.ClusterState{BrokerStates: make([]operator.BrokerState, c.brokerCount())}
	for i := range s.BrokerStates {
		switch b := c.brokerNode(i + 1); {
		case slices.Contains(inj.faults.removedBrokers, b):
			s.BrokerStates[i] = operator.Removed
		case !inj.net.processes[b].up && inj.engine.Now() >= inj.net.brokers[b].exitedAt:
			s.BrokerStates[i] = operator.Down
		case !inj.cluster.isUpAndNotPaused(b) || inj.net.brokers[b].state != brokerRunning ||
			inj.cluster.controlPlane.brokerRegistrations[b].fenced:
			s.BrokerStates[i] = operator.Unready
		}
	}
	s.IsReplacementCatchingUp = slices.ContainsFunc(inj.faults.replicaTransfers, func(m replicaTransfer) bool {
		return m.controllers == c && m.replacedBroker >= 0 &&
			s.BrokerStates[m.replacedBroker-c.firstBroker] == operator.Serving
	})
	for idInCluster, p := range c.partitions {
		state := &inj.cluster.controlPlane.committedPartitionStates[p]
		preferred := c.stateMachine.PreferredReplica(kafka.PartitionID(idInCluster))
		if state.Leader == kafka.NoReplica {
			s.OfflinePartitions++
		} else if state.Leader != preferred && state.ISR.Has(preferred) && !state.IsReassigning() {
			s.NonPreferredLeaderCount++
		}
		if inj.cluster.metrics.partitions[p].UnderReplicated {
			s.UnderReplicatedPartitions++
		}
	}
	if c.Operator.Strimzi {
		inj.addStrimziChecks(s, c)
	}
	return s
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (inj *injector) addStrimziChecks(s *operator.ClusterState, c *controllerQuorum) {
	s.RestartBlockedPerBroker = make([]bool, c.brokerCount())
	for _, p := range c.partitions {
		state := &inj.cluster.controlPlane.committedPartitionStates[p]
		minISR := inj.cluster.controlPlane.minISRByTopic[inj.topology.partitions[p].topicIndex]
		replicas := len(inj.cluster.replicaAssignments[p]) - state.AbsentReplicas.Len()
		for i, broker := range inj.cluster.replicaAssignments[p] {
			r := kafka.ReplicaIndex(i)
			if !state.AbsentReplicas.Has(r) &&
				operator.PartitionBlocksRestart(replicas, state.ISR.Len(), minISR, state.ISR.Has(r)) {
				s.RestartBlockedPerBroker[nodeID(broker-1)-c.firstBroker] = true
			}
		}
	}
	if c.isCombined() {
		for _, node := range c.voters {
			s.ControllerVoterIDs = append(s.ControllerVoterIDs, inj.topology.serverID(node))
		}
		s.ActiveControllerID = max(0, int(c.activeController-c.firstBroker)+1)
	}
}
