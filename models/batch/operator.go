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
	roll := operator.RollingRestart{ID: len(inj.faults.operations.Restarts), Downtime: f.Duration, Pause: f.Pause}
	for _, b := range brokers {
		roll.Brokers = append(roll.Brokers, int(b)+1)
	}
	inj.faults.operations.Restarts = append(inj.faults.operations.Restarts, tally.NewFaultTask(f))
	inj.faults.operator.RequestRollingRestart(roll)
}

// onOperatorPoll passes the cluster's state to the operator and performs the action that it
// returns.
func (inj *injector) onOperatorPoll(now sim.Time) {
	action := inj.faults.operator.Reconcile(sinceStart(now), inj.operatorView())
	switch b := nodeID(action.Target - 1); action.Kind {
	case operator.StopBroker:
		inj.cluster.trackBrokerFailure(now, b)
		inj.servers.stopBroker(now, b)
	case operator.StartBroker:
		inj.servers.restartBroker(now, b)
	case operator.ReplaceBroker:
		inj.addTransfer(now, replicaTransfer{faultIndex: -1, replacedBroker: b, throttle: inj.topology.cluster.Operator.Throttle}, tally.NewReplacementTask(sinceStart(now)))
	case operator.ElectLeaders:
		if inj.cluster.controlPlane.active >= 0 {
			_, inj.servers.pendingChanges = inj.cluster.controlPlane.stateMachine.ElectPreferred(inj.servers.pendingChanges[:0])
			inj.servers.appendMetadata(now, noMessage)
		}
	case operator.FinishRestart:
		inj.faults.operations.Restarts[action.Target].To = sinceStart(now)
	case operator.Wait:
	}
	inj.engine.Schedule(now.Add(operator.PollInterval), evOperatorPoll, 0, 0)
}

// operatorView returns the cluster state that the operator observes: the broker processes and the
// committed metadata.
func (inj *injector) operatorView() *operator.ClusterState {
	s := &operator.ClusterState{Brokers: make([]operator.BrokerState, len(inj.net.brokers))}
	for i := range inj.net.brokers {
		switch b := nodeID(i); {
		case slices.Contains(inj.faults.removedBrokers, b):
			s.Brokers[b] = operator.Removed
		case !inj.net.processes[b].up && inj.engine.Now() >= inj.net.brokers[b].exitedAt:
			s.Brokers[b] = operator.Down
		case !inj.cluster.isResponsive(b) || inj.net.brokers[b].state != brokerRunning || inj.cluster.controlPlane.brokers[b].fenced:
			s.Brokers[b] = operator.Unready
		}
	}
	s.IsReplacementSyncing = slices.ContainsFunc(inj.faults.transfers, func(m replicaTransfer) bool {
		return m.replacedBroker >= 0 && s.Brokers[m.replacedBroker] == operator.Serving
	})
	for p := range inj.cluster.controlPlane.image {
		state, preferred := &inj.cluster.controlPlane.image[p], inj.cluster.controlPlane.stateMachine.PreferredReplica(kafka.PartitionID(p))
		if state.Leader == kafka.NoReplica {
			s.Offline++
		} else if state.Leader != preferred && state.ISR.Has(preferred) && !state.IsReassigning() {
			s.NonPreferredLeaders++
		}
		if inj.cluster.metrics.partitions[p].UnderReplicated {
			s.UnderReplicated++
		}
	}
	if inj.topology.cluster.Operator.Strimzi {
		inj.addStrimziChecks(s)
	}
	return s
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (inj *injector) addStrimziChecks(s *operator.ClusterState) {
	s.RestartBlocked = make([]bool, len(inj.net.brokers))
	for p := range inj.cluster.controlPlane.image {
		state, minISR := &inj.cluster.controlPlane.image[p], inj.cluster.controlPlane.minISR[inj.topology.partitions[p].topic]
		replicas := len(inj.cluster.assignments[p]) - state.Absent.Len()
		for i, broker := range inj.cluster.assignments[p] {
			if r := kafka.ReplicaIndex(i); !state.Absent.Has(r) && operator.BlocksRestart(replicas, state.ISR.Len(), minISR, state.ISR.Has(r)) {
				s.RestartBlocked[broker-1] = true
			}
		}
	}
	if inj.topology.combinedMode {
		for _, node := range inj.topology.voters {
			s.Voters = append(s.Voters, node+1)
		}
		s.ActiveController = max(0, int(inj.cluster.controlPlane.active)+1)
	}
}
