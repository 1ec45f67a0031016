package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// runNewestMessageFirstProbability is the probability that a process runs its most recently queued message
// next instead of a random one. It models Linux letting a waking thread preempt a running one. On
// Kafka 4.3.1 brokers that shared two busy cores, two in three threads were preempted, 60 µs after
// they started. Values from 0.95 to 1 fit healthy runs at up to 10,000 records/s equally well; at
// 0.9 the latency tails are too short.
const runNewestMessageFirstProbability = 0.98

// A cpuRunQueue holds the work waiting for CPU cores that several processes share.
type cpuRunQueue struct {
	fairScheduler  host.FairScheduler
	waitersByNode  []waiterQueue // each node's messages that are waiting for a CPU core
	waitingNodes   []int32       // nodes that have queued work
	nextDispatchAt sim.Time      // time at which queued work next gets a CPU core; Never if the queue is empty
	random         rng.Stream
	resetRetryAt   map[connectionReset]sim.Time // time of the latest retry scheduled for each reset
}

func newCPURunQueue(nodes int, random rng.Stream) *cpuRunQueue {
	return &cpuRunQueue{
		fairScheduler:  host.NewFairScheduler(nodes),
		waitersByNode:  make([]waiterQueue, nodes),
		nextDispatchAt: sim.Never,
		random:         random,
		resetRetryAt:   map[connectionReset]sim.Time{},
	}
}

// hasSharedCPU reports whether other processes run on the cores of broker b. Dedicated cores serve work in FIFO
// order and need no run queue.
func (m *machines) hasSharedCPU(b nodeID) bool { return m.runQueues[b] != nil }

// chargeFairScheduler adds work to the CPU time that a node has used on the cores of broker b, if those
// cores are shared.
func (m *machines) chargeFairScheduler(b int, node nodeID, work time.Duration) {
	if q := m.runQueues[b]; q != nil {
		q.fairScheduler.ChargeCPUTime(int32(node), work)
	}
}

// enqueueIfCPUBusy queues a message if the shared cores of broker b are busy, and reports whether
// it did. When a core becomes free, an event of the given kind is dispatched for the message in
// node's process.
func (n *network) enqueueIfCPUBusy(now sim.Time, b int, id msgID, kind sim.Kind, node nodeID) bool {
	q := n.machines.runQueues[b]
	if n.messages[id].wasGrantedCPUCore || (n.isClient(node) && n.machines.host.Hardware(b).ClientCPU == 0) {
		return false
	}
	freeAt := n.machines.host.CPUAvailableAt(now, b)
	if freeAt == now && len(q.waitingNodes) == 0 {
		return false
	}
	if q.waitersByNode[node].count == 0 {
		q.waitingNodes = append(q.waitingNodes, int32(node))
	}
	m := &n.messages[id]
	lane := waiterLane{m.kind, m.from, m.to}
	q.waitersByNode[node].push(cpuWaiter{message: id, eventKind: kind, since: now, lane: lane})
	if freeAt < q.nextDispatchAt {
		q.nextDispatchAt = freeAt
		n.engine.Schedule(freeAt, evCPUAvailable, sim.Entity(b), 0)
	}
	return true
}

// onCPUAvailable hands the free cores of broker b to queued work.
func (n *network) onCPUAvailable(now sim.Time, b nodeID) {
	q := n.machines.runQueues[b]
	if q.nextDispatchAt != now {
		return
	}
	freeAt := n.machines.host.CPUAvailableAt(now, int(b))
	for len(q.waitingNodes) > 0 && freeAt == now {
		node, t := q.popWaiter()
		n.traceCPUDelay(&n.messages[t.message], t.since, now, n.brokerOf(&n.messages[t.message], node))
		n.messages[t.message].wasGrantedCPUCore = !n.processes[node].paused
		n.handler.dispatch(sim.Event{At: now, Kind: t.eventKind, Entity: node, Arg: int64(t.message)})
		freeAt = n.machines.host.CPUAvailableAt(now, int(b))
	}
	q.nextDispatchAt = sim.Never
	if len(q.waitingNodes) > 0 {
		q.nextDispatchAt = freeAt
		n.engine.Schedule(freeAt, evCPUAvailable, b, 0)
	}
}

// brokerOf returns the broker on whose cores a node handles m.
func (n *network) brokerOf(m *message, node nodeID) nodeID {
	if n.isClient(node) {
		return m.brokerEnd()
	}
	return node
}

// popWaiter removes and returns the message that runs next. A message never overtakes an older
// one with the same kind, sender and receiver.
func (q *cpuRunQueue) popWaiter() (node nodeID, next cpuWaiter) {
	index := q.fairScheduler.PickNext(q.waitingNodes)
	node = nodeID(q.waitingNodes[index])
	waiting := &q.waitersByNode[node]
	lane := waiting.newestLane()
	// Leader changes run on a thread that is already awake, so they get no wake-up priority.
	isCPUBound := lane.kind == msgLeaderChange
	if waiting.count > 1 && (isCPUBound || !q.random.Bernoulli(runNewestMessageFirstProbability)) {
		lane = waiting.laneAt(q.random.IntN(waiting.count))
	}
	next = waiting.pop(lane)
	if waiting.count == 0 {
		q.waitingNodes = slices.Delete(q.waitingNodes, index, index+1)
	}
	return node, next
}

// hasResponseWaitingForCPU reports whether a response from broker b is queued for a CPU core in the
// client's process.
func (n *network) hasResponseWaitingForCPU(b, client nodeID) bool {
	q := n.machines.runQueues[b]
	return q != nil && slices.ContainsFunc(q.waitersByNode[client].lanes, func(l laneEnds) bool { return l.from == b })
}

// deferResetUntilCPUAvailable retries a reset when a core is next idle. Each request on a closed connection causes a
// reset. The resets share one retry, or the number of events would be quadratic in the time that the cores are busy.
func (n *network) deferResetUntilCPUAvailable(now sim.Time, r connectionReset) {
	q := n.machines.runQueues[r.broker]
	at := n.machines.host.CPUAvailableAt(now, int(r.broker))
	if at > now && q.resetRetryAt[r] == at { // A retry that is due now may have fired already.
		return
	}
	q.resetRetryAt[r] = at
	n.scheduleClientReset(at, r)
}
