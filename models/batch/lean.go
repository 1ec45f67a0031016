package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A lean run (scenario.LeanMode) has the same messages, state machines, links and disks as a full one. But while the
// brokers are nearly idle, a message does not queue for their NICs and threads. The mean time of those stages is added
// to its time in transit instead, so that it needs a single event.
//
// The stages are simulated whenever they can decide an outcome:
//
//   - throughout a scenario that leanModeOf rejects,
//   - around the start and end of each fault, and after each change of the metadata, where requests race with a
//     crash or with a new leader epoch, and
//   - while the load could form a queue (addLoad).
//
// Skipped messages do not advance a broker's garbage collection, whose short pauses therefore fall into those periods.

const (
	// faultLeadTime is how long before a fault starts or ends the stages are simulated. It covers the messages that are
	// in flight at that moment.
	faultLeadTime = 100 * time.Millisecond
	// raceDuration is how long they are simulated after a fault or a step of a metadata change. Brokers act 30 to 100 ms
	// after a change (the hardware profile container).
	raceDuration = 500 * time.Millisecond

	// A lean run treats all brokers as a single core in series with a single NIC, which can only overstate their
	// load. It may keep that server busy for 1/leanHeadroom of the time, and exceed that by a burst of maxLeanBurst.
	leanHeadroom = 2
	maxLeanBurst = 10 * time.Millisecond

	// maxLeanJitter limits the 99th percentile of the random delays that a lean run omits or replaces by their means.
	// It is the default of retry.backoff.ms, the shortest of the clients' timers for failures.
	maxLeanJitter = 100 * time.Millisecond

	// lossCheckInterval replaces metricSampleInterval in a run that only counts losses.
	lossCheckInterval = time.Second
)

// leanFaultKinds lists the faults that stop or disconnect a process, or change a setting. The others slow something
// down, move data, or have steps at times that are not known in advance.
var leanFaultKinds = []scenario.FaultKind{
	scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss, scenario.DiskLoss,
	scenario.RackLoss, scenario.ControllerCrash, scenario.NetworkPartition, scenario.ConsumerCrash,
	scenario.ConsumerPause, scenario.ProducerCrash, scenario.ConfigChange,
}

// leanModeOf returns the mode that spec requests, or NotLean if its hardware can decide the outcome at any load.
// Standby clusters and full disks also need every sampling tick.
func leanModeOf(spec *scenario.Spec) scenario.LeanMode {
	if spec.Lean == scenario.NotLean || len(spec.Clusters) > 1 || len(spec.Services) > 0 {
		return scenario.NotLean
	}

	needsHardware := func(f scenario.Fault) bool { return !slices.Contains(leanFaultKinds, f.Kind) }
	hasProduceQuota := func(p scenario.Producer) bool { return p.Config.Quota.LimitsProducers() }
	hasFetchQuota := func(g scenario.Group) bool { return g.Config.Quota.LimitsConsumers() }
	hasJitter := func(b scenario.Broker) bool {
		return max(b.Hardware.GCPause.P99, b.Hardware.Wakeup.P99, b.Hardware.ReplicaDelay.P99) > maxLeanJitter
	}
	cluster := &spec.Clusters[0]
	if cluster.IsStretched() || spec.HasDiskCapacityLimit() || slices.ContainsFunc(cluster.Brokers, hasJitter) ||
		slices.ContainsFunc(spec.Faults, needsHardware) || slices.ContainsFunc(spec.Producers, hasProduceQuota) ||
		slices.ContainsFunc(spec.Groups, hasFetchQuota) {
		return scenario.NotLean
	}
	return spec.Lean
}

// leanState determines when a run skips the brokers' NICs and threads. The zero value never does.
type leanState struct {
	isOn          bool
	hardwareUntil sim.Time // the stages are simulated before this time
	busyUntil     sim.Time // when the server of addLoad is idle again
	// skippedEvents counts the events that a full run would have had in addition. They are charged as work, so that
	// a budget pays for as many runs in either mode.
	skippedEvents uint64

	meanWakeUps, meanFetcherDelays []time.Duration // by broker
}

// resetLeanState prepares a lean run. It does nothing for a full one.
func (n *network) resetLeanState() {
	if n.topology.leanMode == scenario.NotLean {
		return
	}

	n.lean.isOn = true
	for b := range n.brokerCount {
		h := n.machines.host.Hardware(int(b))
		n.lean.meanWakeUps = append(n.lean.meanWakeUps, h.Wakeup.Mean())
		n.lean.meanFetcherDelays = append(n.lean.meanFetcherDelays, h.ReplicaDelay.Mean())
	}
	for _, at := range FaultBoundaryTimes(n.topology.spec.Faults) {
		n.engine.Schedule(sim.Time(prologueDuration).Add(at-faultLeadTime), evFaultApproaches, 0, 0)
	}
}

// countsOnlyLosses reports whether the run omits time series, waits, and all sampled metrics except lag.
func (e *env) countsOnlyLosses() bool {
	return e.topology.leanMode == scenario.LeanForLosses && e.partitionMeter == nil
}

func (l *leanState) skipsHardware(now sim.Time) bool { return l.isOn && now >= l.hardwareUntil }

// expectRace simulates the hardware from now until raceDuration after the given time.
func (l *leanState) expectRace(at sim.Time) {
	l.hardwareUntil = max(l.hardwareUntil, at.Add(raceDuration))
}

// addLoad accounts for the CPU and NIC time of any broker. Once the load exceeds its limits, the hardware is simulated
// until the excess has been worked off.
func (l *leanState) addLoad(now sim.Time, work time.Duration) {
	l.busyUntil = max(l.busyUntil, now).Add(leanHeadroom * work)
	if l.busyUntil.Sub(now) > leanHeadroom*maxLeanBurst {
		l.hardwareUntil = max(l.hardwareUntil, l.busyUntil)
	}
}

// chargeLeanMessage adds a message to the load of a lean run, and reports whether it skips the brokers' hardware. The
// delay is the time that it would spend there without any queue.
func (n *network) chargeLeanMessage(m *message) (delay time.Duration, isSkipping bool) {
	b := int(m.brokerEnd())
	h := n.machines.host.Hardware(b)
	fixed, cpu, background := n.machines.splitRequestCPUTime(b, m.bytes)
	cpu += n.tlsCPUTime(b, m)
	if !n.isClient(m.to) {
		cpu += fixed + n.partitionCPUTime(b, m)
	}

	now := n.engine.Now()
	n.lean.addLoad(now, cpu+background+h.NetworkBase.TransferTime(unit.Bytes(m.bytes)))
	if !n.lean.skipsHardware(now) {
		return 0, false
	}

	// A request wakes a network thread and an I/O thread. A response wakes a network thread, and a follower's fetcher.
	delay = cpu + h.NetworkBurst.TransferTime(unit.Bytes(m.bytes)) + n.lean.meanWakeUps[b]
	if !n.isClient(m.to) {
		delay += n.lean.meanWakeUps[m.to]
	}
	if m.kind == msgReplicaFetchReply {
		delay += n.lean.meanFetcherDelays[m.to]
	}
	return delay, true
}

// skipsThreads reports whether a broker handles or sends a message at once. A message that has been granted a shared
// core must use it.
func (n *network) skipsThreads(now sim.Time, m *message) bool {
	return n.lean.skipsHardware(now) && !m.wasGrantedCPUCore
}

// handleWithoutThreads passes a message that a broker has received to its handler.
func (n *network) handleWithoutThreads(now sim.Time, id msgID) {
	m := &n.messages[id]
	n.lean.skippedEvents++ // evHandleMessage
	if m.kind != msgReplicaFetchReply {
		n.lean.skippedEvents++ // evPassRequestToIOThread
	}
	n.machines.host.CountRequest(now, int(m.to))
	n.handler.handleMessage(now, id)
}
