package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim"
)

// hireOperator lets the cluster's operator, if it has one, watch from the start of the load.
func (w *breakage) hireOperator() {
	if config := w.plan.cluster.Operator; config != nil {
		w.faults.operator = operator.New(*config, w.plan.brokers)
		w.engine.Schedule(sim.Time(prologue), evOperator, 0, 0)
	}
}

// operatorLog is what it has done.
func (w *breakage) operatorLog() []operator.Entry {
	if w.faults.operator == nil {
		return nil
	}
	return w.faults.operator.Log
}

// askOperator hands it a rolling restart.
func (w *breakage) askOperator(f *scenarios.Fault, brokers []nodeID) {
	roll := operator.Roll{ID: len(w.faults.work.Restarts), Away: f.Duration, Pause: f.Pause}
	for _, b := range brokers {
		roll.Brokers = append(roll.Brokers, int(b)+1)
	}
	w.faults.work.Restarts = append(w.faults.work.Restarts, tally.TaskOf(f))
	w.faults.operator.Roll(roll)
}

// onOperator shows it the cluster, and does what it says.
func (w *breakage) onOperator(now sim.Time) {
	action := w.faults.operator.Look(sinceStart(now), w.sight())
	switch b := nodeID(action.Of - 1); action.Verb {
	case operator.Stop:
		w.noteFault(now, b)
		w.stopBroker(now, b)
	case operator.Start:
		w.bringBack(now, b)
	case operator.Replace:
		w.addMove(now, move{fault: -1, broker: b, throttle: w.plan.cluster.Operator.Throttle}, tally.Replacement(sinceStart(now)))
	case operator.Elect:
		if w.control.active >= 0 {
			_, w.changes = w.control.machine.ElectPreferred(w.changes[:0])
			w.writeControl(now, noMessage)
		}
	case operator.Finish:
		w.faults.work.Restarts[action.Of].To = sinceStart(now)
	case operator.Wait:
	}
	w.engine.Schedule(now.Add(operator.Every), evOperator, 0, 0)
}

// sight is what an operator sees: the brokers' processes, and the metadata that is committed.
func (w *breakage) sight() *operator.Sight {
	s := &operator.Sight{Brokers: make([]operator.Broker, len(w.brokers))}
	for i := range w.brokers {
		switch b := nodeID(i); {
		case slices.Contains(w.faults.removed, b):
			s.Brokers[b] = operator.Removed
		case !w.processes[b].up && w.engine.Now() >= w.brokers[b].gone:
			s.Brokers[b] = operator.Down
		case !w.answers(b) || w.brokers[b].life != lifeRunning || w.control.peers[b].fenced:
			s.Brokers[b] = operator.Unready
		}
	}
	s.Copying = slices.ContainsFunc(w.faults.moves, func(m move) bool { return m.broker >= 0 && s.Brokers[m.broker] == operator.Serving })
	for p := range w.control.image {
		state, first := &w.control.image[p], w.control.machine.Preferred(kafka.PartitionID(p))
		if state.Leader == kafka.NoReplica {
			s.Offline++
		} else if state.Leader != first && state.ISR.Has(first) && !state.Moves() {
			s.Misled++
		}
		if w.observed.partitions[p].UnderReplicated {
			s.UnderReplicated++
		}
	}
	if w.plan.cluster.Operator.Strimzi {
		w.addStrimziChecks(s)
	}
	return s
}

// addStrimziChecks adds the state that Strimzi checks before it restarts a broker.
func (w *breakage) addStrimziChecks(s *operator.Sight) {
	s.Blocked = make([]bool, len(w.brokers))
	for p := range w.control.image {
		state, minISR := &w.control.image[p], w.control.minISR[w.plan.partitions[p].topic]
		replicas := len(w.assigned[p]) - state.Absent.Len()
		for i, broker := range w.assigned[p] {
			if r := kafka.ReplicaIndex(i); !state.Absent.Has(r) && operator.BlocksRestart(replicas, state.ISR.Len(), minISR, state.ISR.Has(r)) {
				s.Blocked[broker-1] = true
			}
		}
	}
	if w.plan.combined {
		for _, node := range w.plan.voters {
			s.Voters = append(s.Voters, node+1)
		}
		s.ActiveController = max(0, int(w.control.active)+1)
	}
}
