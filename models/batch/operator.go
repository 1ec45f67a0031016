package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// hireOperator lets the cluster's operator, if it has one, watch from the start of the load.
func (inj *injector) hireOperator() {
	if config := inj.plan.cluster.Operator; config != nil {
		inj.faults.operator = operator.New(*config, inj.plan.brokers)
		inj.engine.Schedule(sim.Time(prologue), evOperator, 0, 0)
	}
}

// operatorLog is what it has done.
func (inj *injector) operatorLog() []operator.Entry {
	if inj.faults.operator == nil {
		return nil
	}
	return inj.faults.operator.Log
}

// askOperator hands it a rolling restart.
func (inj *injector) askOperator(f *scenario.Fault, brokers []nodeID) {
	roll := operator.Roll{ID: len(inj.faults.work.Restarts), Away: f.Duration, Pause: f.Pause}
	for _, b := range brokers {
		roll.Brokers = append(roll.Brokers, int(b)+1)
	}
	inj.faults.work.Restarts = append(inj.faults.work.Restarts, tally.TaskOf(f))
	inj.faults.operator.Roll(roll)
}

// onOperator shows it the cluster, and does what it says.
func (inj *injector) onOperator(now sim.Time) {
	action := inj.faults.operator.Look(sinceStart(now), inj.sight())
	switch b := nodeID(action.Of - 1); action.Verb {
	case operator.Stop:
		inj.cluster.noteFault(now, b)
		inj.servers.stopBroker(now, b)
	case operator.Start:
		inj.servers.bringBack(now, b)
	case operator.Replace:
		inj.addMove(now, move{fault: -1, broker: b, throttle: inj.plan.cluster.Operator.Throttle}, tally.Replacement(sinceStart(now)))
	case operator.Elect:
		if inj.cluster.control.active >= 0 {
			_, inj.servers.changes = inj.cluster.control.machine.ElectPreferred(inj.servers.changes[:0])
			inj.servers.writeControl(now, noMessage)
		}
	case operator.Finish:
		inj.faults.work.Restarts[action.Of].To = sinceStart(now)
	case operator.Wait:
	}
	inj.engine.Schedule(now.Add(operator.Every), evOperator, 0, 0)
}

// sight is what an operator sees: the brokers' processes, and the metadata that is committed.
func (inj *injector) sight() *operator.Sight {
	s := &operator.Sight{Brokers: make([]operator.Broker, len(inj.net.brokers))}
	for i := range inj.net.brokers {
		switch b := nodeID(i); {
		case slices.Contains(inj.faults.removed, b):
			s.Brokers[b] = operator.Removed
		case !inj.net.processes[b].up && inj.engine.Now() >= inj.net.brokers[b].gone:
			s.Brokers[b] = operator.Down
		case !inj.cluster.answers(b) || inj.net.brokers[b].life != lifeRunning || inj.cluster.control.peers[b].fenced:
			s.Brokers[b] = operator.Unready
		}
	}
	s.Copying = slices.ContainsFunc(inj.faults.moves, func(m move) bool { return m.broker >= 0 && s.Brokers[m.broker] == operator.Serving })
	for p := range inj.cluster.control.image {
		state, first := &inj.cluster.control.image[p], inj.cluster.control.machine.Preferred(kafka.PartitionID(p))
		if state.Leader == kafka.NoReplica {
			s.Offline++
		} else if state.Leader != first && state.ISR.Has(first) && !state.Moves() {
			s.Misled++
		}
		if inj.cluster.observed.partitions[p].UnderReplicated {
			s.UnderReplicated++
		}
	}
	if inj.plan.cluster.Operator.Strimzi {
		inj.addStrimziChecks(s)
	}
	return s
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (inj *injector) addStrimziChecks(s *operator.Sight) {
	s.Blocked = make([]bool, len(inj.net.brokers))
	for p := range inj.cluster.control.image {
		state, minISR := &inj.cluster.control.image[p], inj.cluster.control.minISR[inj.plan.partitions[p].topic]
		replicas := len(inj.cluster.assigned[p]) - state.Absent.Len()
		for i, broker := range inj.cluster.assigned[p] {
			if r := kafka.ReplicaIndex(i); !state.Absent.Has(r) && operator.BlocksRestart(replicas, state.ISR.Len(), minISR, state.ISR.Has(r)) {
				s.Blocked[broker-1] = true
			}
		}
	}
	if inj.plan.combined {
		for _, node := range inj.plan.voters {
			s.Voters = append(s.Voters, node+1)
		}
		s.ActiveController = max(0, int(inj.cluster.control.active)+1)
	}
}
