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

// A replicaTransfer is an operation that re-replicates partitions: either a reassignment to other
// brokers or the replacement of a broker's machine.
type replicaTransfer struct {
	taskIndex         int   // index into Operations.Reassignments
	faultIndex        int32 // -1 if the operator started the transfer
	throttle          unit.ByteRate
	started           bool
	from, to          [][]kafka.BrokerID // per partition: the replicas before and after a reassignment
	pendingPartitions []kafka.PartitionID

	replacedBroker nodeID        // -1 for a reassignment
	downtime       time.Duration // how long the replaced broker has no machine
	restartAt      sim.Time      // when the new machine starts; Never while the old one is still running
	restarted      bool
}

// transferPollInterval is the interval at which the progress of reassignments and broker
// replacements is checked.
const transferPollInterval = 50 * time.Millisecond

// beginTransfer starts a fault that reassigns partitions or replaces a broker.
func (inj *injector) beginTransfer(now sim.Time, i int32, f *scenario.Fault) {
	m := replicaTransfer{faultIndex: i, throttle: f.Move.Throttle, replacedBroker: -1}
	if f.Kind == scenario.ReplaceBroker {
		nodes, reason := inj.resolveTarget(f, &f.Target)
		if reason != "" {
			inj.warnFaultSkipped(i, f, reason)
			return
		}
		m.replacedBroker, m.downtime = nodes[0], f.Move.Away
	} else {
		planned := inj.topology.reassignments[slices.IndexFunc(inj.topology.reassignments, func(r scenario.Reassignment[kafka.BrokerID]) bool { return r.FaultIndex == int(i) })]
		m.from, m.to = planned.From, planned.To
	}
	inj.recordFault(now, i, max(m.replacedBroker, nodeID(eventlog.None)), true)
	inj.addTransfer(now, m, tally.NewFaultTask(f))
}

func (inj *injector) addTransfer(now sim.Time, m replicaTransfer, task tally.Task) {
	m.taskIndex = len(inj.faults.operations.Reassignments)
	inj.faults.operations.Reassignments = append(inj.faults.operations.Reassignments, task)
	for p := range inj.topology.partitions {
		if id := kafka.PartitionID(p); m.replacedBroker < 0 && m.to[p] != nil || m.replacedBroker >= 0 && inj.cluster.replicaOn(id, int(m.replacedBroker)) >= 0 {
			m.pendingPartitions = append(m.pendingPartitions, id)
		}
	}
	if inj.faults.transfers = append(inj.faults.transfers, m); len(inj.faults.transfers) == 1 {
		inj.engine.Schedule(now, evReassignmentPoll, 0, 0)
	}
}

// pollTransfers advances every reassignment and broker replacement in progress. When one finishes,
// its throttle is removed, as with kafka-reassign-partitions --verify.
func (inj *injector) pollTransfers(now sim.Time) {
	for i := 0; i < len(inj.faults.transfers); i++ {
		m := &inj.faults.transfers[i]
		if m.replacedBroker >= 0 {
			inj.advanceReplacement(now, m)
		} else {
			inj.advanceReassignment(now, m, inj.faults.transfers[:i])
		}
		if !m.started || len(m.pendingPartitions) > 0 || m.replacedBroker >= 0 && !(m.restarted && inj.cluster.isRegisteredProcess(m.replacedBroker)) {
			continue
		}
		inj.finishTransfer(now, m)
		inj.faults.transfers = slices.Delete(inj.faults.transfers, i, i+1)
		i--
		inj.updateThrottles()
	}
	if len(inj.faults.transfers) > 0 {
		inj.engine.Schedule(now.Add(transferPollInterval), evReassignmentPoll, 0, 0)
	}
}

// finishTransfer stores the end time of a transfer. For remove_broker, it also stops the emptied
// broker.
func (inj *injector) finishTransfer(now sim.Time, m *replicaTransfer) {
	if inj.faults.operations.Reassignments[m.taskIndex].To = sinceStart(now); m.faultIndex < 0 {
		return
	}
	inj.recordFault(now, m.faultIndex, max(m.replacedBroker, nodeID(eventlog.None)), false)
	if f := &inj.topology.spec.Faults[m.faultIndex]; f.Kind == scenario.RemoveBroker {
		b := nodeID(f.Target.Node - 1)
		inj.faults.removedBrokers = append(inj.faults.removedBrokers, b)
		inj.servers.stopBroker(now, b)
	}
}

// advanceReassignment submits a reassignment to the controller once earlier reassignments of the
// same partitions have finished. After that, it removes completed partitions from the pending list.
func (inj *injector) advanceReassignment(now sim.Time, m *replicaTransfer, earlier []replicaTransfer) {
	c := &inj.cluster.controlPlane
	if m.started {
		m.pendingPartitions = slices.DeleteFunc(m.pendingPartitions, func(p kafka.PartitionID) bool {
			latest := c.stateMachine.Partition(p)
			return !latest.IsReassigning() && c.image[p].PartitionEpoch == latest.PartitionEpoch
		})
		return
	}
	if c.active < 0 || slices.ContainsFunc(earlier, func(e replicaTransfer) bool {
		return e.replacedBroker < 0 && slices.ContainsFunc(e.pendingPartitions, func(p kafka.PartitionID) bool { return m.to[p] != nil })
	}) {
		return
	}
	m.started = true
	inj.updateThrottles()
	inj.servers.pendingChanges = inj.servers.pendingChanges[:0]
	for _, p := range m.pendingPartitions {
		inj.servers.pendingChanges = c.stateMachine.Reassign(p, m.to[p], inj.servers.pendingChanges)
	}
	inj.servers.appendMetadata(now, noMessage)
}

// advanceReplacement stops a broker, gracefully if possible, and restarts it with an empty disk.
// After that, it removes partitions from the pending list as they rejoin the ISR.
func (inj *injector) advanceReplacement(now sim.Time, m *replicaTransfer) {
	b := m.replacedBroker
	if !m.started {
		m.started, m.restartAt = true, sim.Never
		inj.updateThrottles()
		if inj.net.processes[b].up {
			inj.cluster.trackBrokerFailure(now, b)
			if inj.net.processes[b].paused || !inj.servers.canReachController(b) {
				inj.servers.crashBroker(now, b, false)
			} else if inj.net.brokers[b].state != brokerStopping {
				inj.servers.stopBroker(now, b)
			}
		}
	}
	if m.restartAt == sim.Never && !inj.net.processes[b].up {
		m.restartAt = max(now, inj.net.brokers[b].exitedAt).Add(m.downtime)
		inj.wipeDisk(b)
	}
	if !m.restarted && now >= m.restartAt {
		m.restarted = true
		inj.servers.restartBroker(now, b)
	}
	if m.restarted && inj.cluster.isRegisteredProcess(b) {
		m.pendingPartitions = slices.DeleteFunc(m.pendingPartitions, func(p kafka.PartitionID) bool {
			s := &inj.cluster.controlPlane.image[p]
			return (s.ISR | s.Absent).Has(inj.cluster.replicas[inj.cluster.replicaOn(p, int(b))].index)
		})
	}
}

// updateThrottles recomputes the throttled replicas of all transfers in progress as Kafka's tool
// does: existing replicas are throttled as leaders, and new replicas as followers
// (ReassignPartitionsCommand.calculateLeaderThrottles, calculateFollowerThrottles). Each broker has
// a single rate, which the latest transfer sets.
func (inj *injector) updateThrottles() {
	for r := range inj.cluster.replicas {
		inj.cluster.replicas[r].throttleFlags = 0
	}
	for i := range inj.faults.transfers {
		m := &inj.faults.transfers[i]
		if !m.started || m.throttle == scenario.Unthrottled {
			continue
		}
		if inj.servers.throttles == nil {
			inj.servers.throttles = make([]replicationThrottle, inj.topology.brokerCount)
		}
		for r := range inj.cluster.replicas {
			rep := &inj.cluster.replicas[r]
			if flag := inj.throttleFlagFor(m, rep); flag != 0 {
				rep.throttleFlags |= flag
				inj.servers.throttles[rep.broker].rate = m.throttle
			}
		}
	}
}

// throttleFlagFor returns throttledLeader or throttledFollower if a transfer throttles the replica,
// and 0 otherwise.
func (inj *injector) throttleFlagFor(m *replicaTransfer, rep *replica) uint8 {
	p, id := rep.partition, kafka.BrokerID(rep.broker+1)
	switch {
	case m.replacedBroker == rep.broker:
		return throttledFollower
	case m.replacedBroker >= 0:
		if r := inj.cluster.replicaOn(p, int(m.replacedBroker)); r >= 0 && !inj.cluster.controlPlane.image[p].Absent.Has(inj.cluster.replicas[r].index) {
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

// stopBrokersWithFullDisks halts each broker whose only log directory is full. In Kafka an append
// fails, the directory goes offline, and a broker without any directory halts
// (LogManager.handleLogDirFailure).
func (inj *injector) stopBrokersWithFullDisks(now sim.Time) {
	if !inj.topology.hasDiskLimits {
		return
	}
	for b := range inj.net.brokers {
		size, used := inj.topology.cluster.Brokers[b].Hardware.Disk, int64(0)
		if size == 0 || !inj.net.brokers[b].logsLoaded {
			continue
		}
		for _, r := range inj.cluster.brokerReplicas[b] {
			used += inj.cluster.replicas[r].log.diskUsage(now, int64(inj.net.processes[b].incarnation))
		}
		if inj.faults.operations.RecordDiskUsage(sinceStart(now), float64(used)/float64(size)) {
			if r := inj.recorder; r != nil {
				r.FullDisks = append(r.FullDisks, eventlog.FullDisk{At: sinceStart(now), Broker: int32(b)})
			}
			inj.crashServer(now, nodeID(b), false)
		}
	}
}
