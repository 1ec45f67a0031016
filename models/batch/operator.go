package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// startOperator starts the cluster's operator, if it has one, at the beginning of the load.
func (inj *injector) startOperator() {
	if config := inj.topology.cluster.Operator; config != nil {
		inj.faults.operator = operator.New(*config, inj.topology.brokerCount)
		inj.engine.Schedule(sim.Time(prologueDuration), evOperatorPoll, 0, 0)
	}
}

// operatorLog returns the operator's log, or nil if the cluster has no operator.
func (inj *injector) operatorLog() []operator.Entry {
	if inj.faults.operator == nil {
		return nil
	}
	return inj.faults.operator.Log
}

// requestOperatorRestart hands a rolling restart of brokers to the operator.
func (inj *injector) requestOperatorRestart(f *scenario.Fault, brokers []nodeID) {
	roll := operator.RollingRestart{ID: len(inj.faults.operationStats.RollingRestarts), Downtime: f.Duration, PauseBetweenBrokers: f.Pause}
	for _, b := range brokers {
		roll.BrokerIDs = append(roll.BrokerIDs, int(b)+1)
	}
	inj.faults.operationStats.RollingRestarts = append(inj.faults.operationStats.RollingRestarts, tally.NewTaskForFault(f))
	inj.faults.operator.RequestRollingRestart(roll)
}

// onOperatorPoll passes the cluster's state to the operator and performs the action that it
// returns.
func (inj *injector) onOperatorPoll(now sim.Time) {
	action := inj.faults.operator.Reconcile(timeSinceScenarioStart(now), inj.clusterStateForOperator())
	switch b := nodeID(action.TargetID - 1); action.Kind {
	case operator.StopBroker:
		inj.cluster.trackBrokerFailure(now, b)
		inj.servers.stopBroker(now, b)
	case operator.StartBroker:
		inj.servers.restartBroker(now, b)
	case operator.ReplaceBroker:
		inj.addReplicaTransfer(now, replicaTransfer{faultIndex: -1, replacedBroker: b, throttleRate: inj.topology.cluster.Operator.Throttle}, tally.NewBrokerReplacementTask(timeSinceScenarioStart(now)))
	case operator.ElectLeaders:
		if inj.cluster.controlPlane.activeController >= 0 {
			_, inj.servers.pendingMetadataChanges = inj.cluster.controlPlane.stateMachine.ElectPreferredLeaders(inj.servers.pendingMetadataChanges[:0])
			inj.servers.appendToMetadataLog(now, noMessage)
		}
	case operator.FinishRollingRestart:
		inj.faults.operationStats.RollingRestarts[action.TargetID].FinishedAt = timeSinceScenarioStart(now)
	case operator.Wait:
	}
	inj.engine.Schedule(now.Add(operator.PollInterval), evOperatorPoll, 0, 0)
}

// clusterStateForOperator returns the cluster state that the operator observes: the broker processes and the
// committed metadata.
func (inj *injector) clusterStateForOperator() *operator.ClusterState {
	s := &operator.ClusterState{BrokerStates: make([]operator.BrokerState, len(inj.net.brokers))}
	for i := range inj.net.brokers {
		switch b := nodeID(i); {
		case slices.Contains(inj.faults.removedBrokers, b):
			s.BrokerStates[b] = operator.Removed
		case !inj.net.processes[b].up && inj.engine.Now() >= inj.net.brokers[b].exitedAt:
			s.BrokerStates[b] = operator.Down
		case !inj.cluster.isUpAndNotPaused(b) || inj.net.brokers[b].state != brokerRunning || inj.cluster.controlPlane.brokerRegistrations[b].fenced:
			s.BrokerStates[b] = operator.Unready
		}
	}
	s.IsReplacementCatchingUp = slices.ContainsFunc(inj.faults.replicaTransfers, func(m replicaTransfer) bool {
		return m.replacedBroker >= 0 && s.BrokerStates[m.replacedBroker] == operator.Serving
	})
	for p := range inj.cluster.controlPlane.committedPartitionStates {
		state, preferred := &inj.cluster.controlPlane.committedPartitionStates[p], inj.cluster.controlPlane.stateMachine.PreferredReplica(kafka.PartitionID(p))
		if state.Leader == kafka.NoReplica {
			s.OfflinePartitions++
		} else if state.Leader != preferred && state.ISR.Has(preferred) && !state.IsReassigning() {
			s.NonPreferredLeaderCount++
		}
		if inj.cluster.metrics.partitions[p].UnderReplicated {
			s.UnderReplicatedPartitions++
		}
	}
	if inj.topology.cluster.Operator.Strimzi {
		inj.addStrimziChecks(s)
	}
	return s
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (inj *injector) addStrimziChecks(s *operator.ClusterState) {
	s.RestartBlockedPerBroker = make([]bool, len(inj.net.brokers))
	for p := range inj.cluster.controlPlane.committedPartitionStates {
		state, minISR := &inj.cluster.controlPlane.committedPartitionStates[p], inj.cluster.controlPlane.minISRByTopic[inj.topology.partitions[p].topicIndex]
		replicas := len(inj.cluster.replicaAssignments[p]) - state.AbsentReplicas.Len()
		for i, broker := range inj.cluster.replicaAssignments[p] {
			if r := kafka.ReplicaIndex(i); !state.AbsentReplicas.Has(r) && operator.PartitionBlocksRestart(replicas, state.ISR.Len(), minISR, state.ISR.Has(r)) {
				s.RestartBlockedPerBroker[broker-1] = true
			}
		}
	}
	if inj.topology.combinedMode {
		for _, node := range inj.topology.controllerNodeIDs {
			s.ControllerVoterIDs = append(s.ControllerVoterIDs, node+1)
		}
		s.ActiveControllerID = max(0, int(inj.cluster.controlPlane.activeController)+1)
	}
}
