package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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
func (inj *injector) beginMove(now sim.Time, i int32, f *scenario.Fault) {
	m := move{fault: i, throttle: f.Move.Throttle, broker: -1}
	if f.Kind == scenario.ReplaceBroker {
		nodes, why := inj.resolve(f, &f.Target)
		if why != "" {
			inj.skip(i, f, why)
			return
		}
		m.broker, m.away = nodes[0], f.Move.Away
	} else {
		planned := inj.plan.moves[slices.IndexFunc(inj.plan.moves, func(r scenario.Reassignment[kafka.BrokerID]) bool { return r.Fault == int(i) })]
		m.from, m.to = planned.From, planned.To
	}
	inj.tellFault(now, i, max(m.broker, nodeID(eventlog.Nobody)), true)
	inj.addMove(now, m, tally.TaskOf(f))
}

func (inj *injector) addMove(now sim.Time, m move, task tally.Task) {
	m.task = len(inj.faults.work.Moves)
	inj.faults.work.Moves = append(inj.faults.work.Moves, task)
	for p := range inj.plan.partitions {
		if id := kafka.PartitionID(p); m.broker < 0 && m.to[p] != nil || m.broker >= 0 && inj.cluster.replicaOn(id, int(m.broker)) >= 0 {
			m.open = append(m.open, id)
		}
	}
	if inj.faults.moves = append(inj.faults.moves, m); len(inj.faults.moves) == 1 {
		inj.engine.Schedule(now, evMove, 0, 0)
	}
}

// onMove takes each move a step further. When one is through its throttle goes, as with kafka-reassign-partitions --verify.
func (inj *injector) onMove(now sim.Time) {
	for i := 0; i < len(inj.faults.moves); i++ {
		m := &inj.faults.moves[i]
		if m.broker >= 0 {
			inj.replace(now, m)
		} else {
			inj.reassign(now, m, inj.faults.moves[:i])
		}
		if !m.begun || len(m.open) > 0 || m.broker >= 0 && !(m.back && inj.cluster.current(m.broker)) {
			continue
		}
		inj.endMove(now, m)
		inj.faults.moves = slices.Delete(inj.faults.moves, i, i+1)
		i--
		inj.throttle()
	}
	if len(inj.faults.moves) > 0 {
		inj.engine.Schedule(now.Add(moveLook), evMove, 0, 0)
	}
}

// endMove notes that a move is through, and stops the broker that it was to empty.
func (inj *injector) endMove(now sim.Time, m *move) {
	if inj.faults.work.Moves[m.task].To = sinceStart(now); m.fault < 0 {
		return
	}
	inj.tellFault(now, m.fault, max(m.broker, nodeID(eventlog.Nobody)), false)
	if f := &inj.plan.spec.Faults[m.fault]; f.Kind == scenario.RemoveBroker {
		b := nodeID(f.Target.Node - 1)
		inj.faults.removed = append(inj.faults.removed, b)
		inj.servers.stopBroker(now, b)
	}
}

// reassign asks the controller to move partitions once earlier moves of them are through, and sees which have arrived.
func (inj *injector) reassign(now sim.Time, m *move, earlier []move) {
	c := &inj.cluster.control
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
	inj.throttle()
	inj.servers.changes = inj.servers.changes[:0]
	for _, p := range m.open {
		inj.servers.changes = c.machine.Reassign(p, m.to[p], inj.servers.changes)
	}
	inj.servers.writeControl(now, noMessage)
}

// replace stops a broker, in order if it can be, gives it an empty machine, and sees which of its replicas are in sync again.
func (inj *injector) replace(now sim.Time, m *move) {
	b := m.broker
	if !m.begun {
		m.begun, m.starts = true, sim.Never
		inj.throttle()
		if inj.net.processes[b].up {
			inj.cluster.noteFault(now, b)
			if inj.net.processes[b].paused || !inj.servers.hearsController(b) {
				inj.servers.crashBroker(now, b, false)
			} else if inj.net.brokers[b].life != lifeStopping {
				inj.servers.stopBroker(now, b)
			}
		}
	}
	if m.starts == sim.Never && !inj.net.processes[b].up {
		m.starts = max(now, inj.net.brokers[b].gone).Add(m.away)
		inj.wipe(b)
	}
	if !m.back && now >= m.starts {
		m.back = true
		inj.servers.bringBack(now, b)
	}
	if m.back && inj.cluster.current(b) {
		m.open = slices.DeleteFunc(m.open, func(p kafka.PartitionID) bool {
			s := &inj.cluster.control.image[p]
			return (s.ISR | s.Absent).Has(inj.cluster.replicas[inj.cluster.replicaOn(p, int(b))].index)
		})
	}
}

// throttle lists the replicas of the moves under way as Kafka's tool does: those that a partition has as leaders, and those
// that it gets as followers (ReassignPartitionsCommand.calculateLeaderThrottles, calculateFollowerThrottles). A broker has
// one rate, that of the latest move.
func (inj *injector) throttle() {
	for r := range inj.cluster.replicas {
		inj.cluster.replicas[r].throttled = 0
	}
	for i := range inj.faults.moves {
		m := &inj.faults.moves[i]
		if !m.begun || m.throttle == scenario.Unthrottled {
			continue
		}
		if inj.servers.throttles == nil {
			inj.servers.throttles = make([]throttles, inj.plan.brokers)
		}
		for r := range inj.cluster.replicas {
			rep := &inj.cluster.replicas[r]
			if list := inj.listOf(m, rep); list != 0 {
				rep.throttled |= list
				inj.servers.throttles[rep.broker].rate = m.throttle
			}
		}
	}
}

// listOf is the list of throttled replicas on which a move puts one; 0: none.
func (inj *injector) listOf(m *move, rep *replica) uint8 {
	p, id := rep.partition, kafka.BrokerID(rep.broker+1)
	switch {
	case m.broker == rep.broker:
		return throttledFollower
	case m.broker >= 0:
		if r := inj.cluster.replicaOn(p, int(m.broker)); r >= 0 && !inj.cluster.control.image[p].Absent.Has(inj.cluster.replicas[r].index) {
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
func (inj *injector) checkDisks(now sim.Time) {
	if !inj.plan.disks {
		return
	}
	for b := range inj.net.brokers {
		size, used := inj.plan.cluster.Brokers[b].Hardware.Disk, int64(0)
		if size == 0 || !inj.net.brokers[b].ready {
			continue
		}
		for _, r := range inj.cluster.hosts[b] {
			used += inj.cluster.replicas[r].log.diskUsage(now, int64(inj.net.processes[b].inc))
		}
		if inj.faults.work.Use(sinceStart(now), float64(used)/float64(size)) {
			if r := inj.recorder; r != nil {
				r.FullDisks = append(r.FullDisks, eventlog.FullDisk{At: sinceStart(now), Broker: int32(b)})
			}
			inj.crashServer(now, nodeID(b), false)
		}
	}
}
