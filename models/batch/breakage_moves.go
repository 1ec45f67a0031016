package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A move is replicas that are copied anew: to other brokers, or to one whose machine is replaced.
type move struct {
	task     int   // in the run's Operations.Moves
	fault    int32 // -1: it is the operator's
	throttle unit.ByteRate
	begun    bool
	from, to [][]kafka.BrokerID // of a reassignment, by partition
	open     []kafka.PartitionID

	broker nodeID        // that is replaced; -1: none
	away   time.Duration // for how long it has no machine
	starts sim.Time      // when it gets one; Never: the old one still runs
	back   bool
}

// moveLook is how often whoever moves data looks how far it is.
const moveLook = 50 * time.Millisecond

// beginMove begins a fault that moves data.
func (w *breakage) beginMove(now sim.Time, i int32, f *scenarios.Fault) {
	m := move{fault: i, throttle: f.Move.Throttle, broker: -1}
	if f.Kind == scenarios.ReplaceBroker {
		nodes, why := w.resolve(f, &f.Target)
		if why != "" {
			w.skip(i, f, why)
			return
		}
		m.broker, m.away = nodes[0], f.Move.Away
	} else {
		planned := w.plan.moves[slices.IndexFunc(w.plan.moves, func(r scenarios.Reassignment[kafka.BrokerID]) bool { return r.Fault == int(i) })]
		m.from, m.to = planned.From, planned.To
	}
	w.tellFault(now, i, max(m.broker, nodeID(eventlog.Nobody)), true)
	w.addMove(now, m, tally.TaskOf(f))
}

func (w *breakage) addMove(now sim.Time, m move, task tally.Task) {
	m.task = len(w.faults.work.Moves)
	w.faults.work.Moves = append(w.faults.work.Moves, task)
	for p := range w.plan.partitions {
		if id := kafka.PartitionID(p); m.broker < 0 && m.to[p] != nil || m.broker >= 0 && w.replicaOn(id, int(m.broker)) >= 0 {
			m.open = append(m.open, id)
		}
	}
	if w.faults.moves = append(w.faults.moves, m); len(w.faults.moves) == 1 {
		w.engine.Schedule(now, evMove, 0, 0)
	}
}

// onMove takes each move a step further. When one is through its throttle goes, as with kafka-reassign-partitions --verify.
func (w *breakage) onMove(now sim.Time) {
	for i := 0; i < len(w.faults.moves); i++ {
		m := &w.faults.moves[i]
		if m.broker >= 0 {
			w.replace(now, m)
		} else {
			w.reassign(now, m, w.faults.moves[:i])
		}
		if !m.begun || len(m.open) > 0 || m.broker >= 0 && !(m.back && w.current(m.broker)) {
			continue
		}
		w.endMove(now, m)
		w.faults.moves = slices.Delete(w.faults.moves, i, i+1)
		i--
		w.throttle()
	}
	if len(w.faults.moves) > 0 {
		w.engine.Schedule(now.Add(moveLook), evMove, 0, 0)
	}
}

// endMove notes that a move is through, and stops the broker that it was to empty.
func (w *breakage) endMove(now sim.Time, m *move) {
	if w.faults.work.Moves[m.task].To = sinceStart(now); m.fault < 0 {
		return
	}
	w.tellFault(now, m.fault, max(m.broker, nodeID(eventlog.Nobody)), false)
	if f := &w.plan.spec.Faults[m.fault]; f.Kind == scenarios.RemoveBroker {
		b := nodeID(f.Target.Node - 1)
		w.faults.removed = append(w.faults.removed, b)
		w.stopBroker(now, b)
	}
}

// reassign asks the controller to move partitions once earlier moves of them are through, and sees which have arrived.
func (w *breakage) reassign(now sim.Time, m *move, earlier []move) {
	c := &w.control
	if m.begun {
		m.open = slices.DeleteFunc(m.open, func(p kafka.PartitionID) bool {
			asked := c.machine.Partition(p)
			return !asked.Moves() && c.image[p].PartitionEpoch == asked.PartitionEpoch
		})
		return
	}
	if c.active < 0 || slices.ContainsFunc(earlier, func(e move) bool {
		return e.broker < 0 && slices.ContainsFunc(e.open, func(p kafka.PartitionID) bool { return m.to[p] != nil })
	}) {
		return
	}
	m.begun = true
	w.throttle()
	w.changes = w.changes[:0]
	for _, p := range m.open {
		w.changes = c.machine.Reassign(p, m.to[p], w.changes)
	}
	w.writeControl(now, noMessage)
}

// replace stops a broker, in order if it can be, gives it an empty machine, and sees which of its replicas are in sync again.
func (w *breakage) replace(now sim.Time, m *move) {
	b := m.broker
	if !m.begun {
		m.begun, m.starts = true, sim.Never
		w.throttle()
		if w.processes[b].up {
			w.noteFault(now, b)
			if w.processes[b].paused || !w.hearsController(b) {
				w.crashBroker(now, b, false)
			} else if w.brokers[b].life != lifeStopping {
				w.stopBroker(now, b)
			}
		}
	}
	if m.starts == sim.Never && !w.processes[b].up {
		m.starts = max(now, w.brokers[b].gone).Add(m.away)
		w.wipe(b)
	}
	if !m.back && now >= m.starts {
		m.back = true
		w.bringBack(now, b)
	}
	if m.back && w.current(b) {
		m.open = slices.DeleteFunc(m.open, func(p kafka.PartitionID) bool {
			s := &w.control.image[p]
			return (s.ISR | s.Absent).Has(w.replicas[w.replicaOn(p, int(b))].index)
		})
	}
}

// throttle lists the replicas of the moves under way as Kafka's tool does: those that a partition has as leaders, and those
// that it gets as followers (ReassignPartitionsCommand.calculateLeaderThrottles, calculateFollowerThrottles). A broker has
// one rate, that of the latest move.
func (w *breakage) throttle() {
	for r := range w.replicas {
		w.replicas[r].throttled = 0
	}
	for i := range w.faults.moves {
		m := &w.faults.moves[i]
		if !m.begun || m.throttle == scenarios.Unthrottled {
			continue
		}
		if w.throttles == nil {
			w.throttles = make([]throttles, w.plan.brokers)
		}
		for r := range w.replicas {
			rep := &w.replicas[r]
			if list := w.listOf(m, rep); list != 0 {
				rep.throttled |= list
				w.throttles[rep.broker].rate = m.throttle
			}
		}
	}
}

// listOf is the list of throttled replicas on which a move puts one; 0: none.
func (w *breakage) listOf(m *move, rep *replica) uint8 {
	p, id := rep.partition, kafka.BrokerID(rep.broker+1)
	switch {
	case m.broker == rep.broker:
		return throttledFollower
	case m.broker >= 0:
		if r := w.replicaOn(p, int(m.broker)); r >= 0 && !w.control.image[p].Absent.Has(w.replicas[r].index) {
			return throttledLeader
		}
	case m.to[p] == nil:
	case slices.Contains(m.from[p], id):
		return throttledLeader
	case slices.Contains(m.to[p], id):
		return throttledFollower
	}
	return 0
}

// checkDisks stops brokers whose only log directory is full: an append fails, the directory goes offline, and a broker
// without one halts (LogManager.handleLogDirFailure).
func (w *breakage) checkDisks(now sim.Time) {
	if !w.plan.disks {
		return
	}
	for b := range w.brokers {
		size, used := w.plan.cluster.Brokers[b].Hardware.Disk, int64(0)
		if size == 0 || !w.brokers[b].ready {
			continue
		}
		for _, r := range w.hosts[b] {
			used += w.replicas[r].log.diskUsage(now, int64(w.processes[b].inc))
		}
		if w.faults.work.Use(sinceStart(now), float64(used)/float64(size)) {
			if r := w.recorder; r != nil {
				r.FullDisks = append(r.FullDisks, eventlog.FullDisk{At: sinceStart(now), Broker: int32(b)})
			}
			w.crashServer(now, nodeID(b), false)
		}
	}
}
