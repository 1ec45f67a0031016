package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A brokerFault is a fault that takes brokers down, with its target resolved to broker IDs.
type brokerFault struct {
	at                  sim.Time
	kind                scenario.FaultKind
	downtime            time.Duration      // how long the brokers are down; Forever if they never return
	logRecoveryTime     time.Duration      // duration of the log recovery after an unclean shutdown
	registrationWait    time.Duration      // how long the restarted brokers wait for a reachable controller
	timeSinceLastAppend time.Duration      // time since the logs last grew, if the fault interrupts a recovery
	catchUpTime         time.Duration      // time that the slowest partition needs to catch up; Forever if it never does
	partitionCatchUps   []partitionCatchUp // catch-up time of each partition that needs any, sorted by partition
	brokers             []kafka.BrokerID
	failedControllerIDs []int // IDs of the controllers that fail too, numbered from 101 as in the batch model
	scenarioFault       *scenario.Fault
	partition           *networkPartition // the network partition that cuts off the brokers, whose processes keep running; nil for other faults
	canRejoinAt         sim.Time          // first time with an active controller after the brokers have caught up; 0 if unknown
	replacementFault    *scenario.Fault   // fault that replaces the broker with an empty machine, or nil
	isDiskFull          bool              // the brokers halt because their disks are full
	isOperatorStop      bool              // the fault is a step of an operator's rolling restart
	previousBroker      kafka.BrokerID    // in a rolling restart, the broker of the previous step; NoBroker for the first
	plannedDowntime     time.Duration     // downtime without an operator, while targets are resolved; see assumeReplacement
}

// restartAt returns the time at which the brokers are running again.
func (b *brokerFault) restartAt() sim.Time {
	if b.downtime == scenario.Forever {
		return sim.Never
	}
	return b.at.Add(b.downtime)
}

// logRecoveryEnd returns the time at which the brokers finish log recovery.
func (b *brokerFault) logRecoveryEnd() sim.Time { return b.restartAt().Add(b.logRecoveryTime) }

// outOfSyncTime returns the time from the fault until the brokers have caught up.
func (b *brokerFault) outOfSyncTime() time.Duration {
	if b.downtime == scenario.Forever || b.catchUpTime == scenario.Forever {
		return scenario.Forever
	}
	return b.outOfSyncTimeWith(b.catchUpTime)
}

// outOfSyncTimeWith returns the time from the fault until a catch-up of the given length has ended.
// Without a catch-up, the wait for a controller is left to the sampled incident.
func (b *brokerFault) outOfSyncTimeWith(catchUp time.Duration) time.Duration {
	if catchUp > 0 {
		catchUp += b.registrationWait
	}
	return b.downtime + b.logRecoveryTime + catchUp
}

// inSyncAt returns the time at which the brokers have caught up.
func (b *brokerFault) inSyncAt() sim.Time { return b.at.Add(b.outOfSyncTime()) }

// keepsRunning reports whether the brokers' processes survive the fault, so that they need no restart.
func (b *brokerFault) keepsRunning() bool {
	return b.kind == scenario.BrokerPause || b.partition != nil
}

// resolveBrokerFaults resolves the targets of the scenario's broker faults and returns them in time
// order, together with the crashes in diskFull. It also resolves the controller faults and network
// partitions, and stores them in sm. It returns a warning for each fault that has no live target.
func (sm *simulation) resolveBrokerFaults(diskFull []brokerFault, random *rng.Stream) (all []brokerFault, warnings []diag.Warning) {
	spec, c := sm.spec, &sm.cluster
	all, sm.controllerOutages, sm.networkPartitions = slices.Clone(diskFull), nil, nil
	sm.pendingRestarts = nil
	faults := make([]int, 0, len(spec.Faults))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; classify.IsBrokerFault(f.Kind) && f.Target.Kind != scenario.TargetGroupMember ||
			classify.IsControllerFault(f) || classify.IsPartitionFault(f) {
			faults = append(faults, i)
		}
	}
	slices.SortStableFunc(faults, func(a, b int) int { return int(spec.Faults[a].At - spec.Faults[b].At) })
	for _, group := range groupSimultaneousFaults(spec, faults) {
		f := &spec.Faults[group[0]]
		all = sm.appendRestartsUntil(all, sim.Time(f.At))
		var skipReason string
		c.SetPlacementToTime(sim.Time(f.At))
		switch {
		case classify.IsPartitionFault(f):
			all, skipReason = sm.appendNetworkPartition(all, f, random)
		case classify.IsControllerFault(f):
			all, skipReason = sm.appendControllerFault(all, f)
		default:
			all, skipReason = sm.appendBrokerFault(all, group, random)
		}
		if skipReason == "" {
			continue
		}
		if w := describeSkippedFault(group[0], f, skipReason); !slices.Contains(warnings, w) {
			warnings = append(warnings, w)
		}
	}
	all = sm.appendRestartsUntil(all, sim.Never)
	runEnd := sim.Time(spec.Duration + spec.Drain) // Drop faults after the end of the run, which a slow rolling restart can produce.
	all = slices.DeleteFunc(all, func(b brokerFault) bool { return b.at >= runEnd })
	slices.SortStableFunc(all, func(a, b brokerFault) int { return int(a.at - b.at) })
	markQuorumLoss(c, spec, all)
	return all, warnings
}

// targetIsDown is the reason for skipping a fault whose target is not running.
const targetIsDown = "its target is already down"

// appendBrokerFault resolves the targets of a group of identical faults and appends them to all as
// one fault. The second result is the reason why the fault was skipped, if it was.
func (sm *simulation) appendBrokerFault(all []brokerFault, group []int, random *rng.Stream) ([]brokerFault, string) {
	spec, f := sm.spec, &sm.spec.Faults[group[0]]
	at, controllerIDs := sim.Time(f.At), votersInLostRack(&spec.Clusters[f.Target.Cluster], f)
	var brokers []kafka.BrokerID
	for _, k := range group {
		brokers = append(brokers, targetBrokers(&sm.cluster, &spec.Faults[k].Target, all, at, random)...)
	}
	slices.Sort(brokers)
	brokers = slices.Compact(brokers)
	skipReason := targetIsDown
	for _, id := range f.AffectedControllerIDs(&spec.Clusters[f.Target.Cluster], &f.Target, 0) {
		if sm.stopController(f, id-firstControllerID) {
			skipReason = ""
		}
	}
	switch {
	case len(brokers) == 0 && f.Target.Kind == scenario.TargetRack: // The rack holds only controllers.
		return all, ""
	case f.Kind == scenario.ReplaceBroker && len(brokers) > 0:
		all = appendBrokerReplacement(spec, all, f, brokers[0])
		interruptRecovery(all[:len(all)-1], &all[len(all)-1])
		return all, ""
	case f.Kind == scenario.RollingRestart:
		sm.pendingRestarts = append(sm.pendingRestarts, sm.appendRollingRestart(nil, f, brokers))
		return all, ""
	}
	if brokers = slices.DeleteFunc(brokers, func(b kafka.BrokerID) bool { return isDown(all, b, at) }); len(brokers) == 0 {
		return all, skipReason
	}
	return sm.appendFaultWithLogRecovery(all, brokerFault{at: at, kind: f.Kind, downtime: f.Duration, brokers: brokers, failedControllerIDs: controllerIDs, scenarioFault: f}), ""
}

// appendRestartsUntil appends the steps of rolling restarts that begin by the given time. A rolling
// restart waits until the previous broker is running again, pauses, and then waits while the next broker
// is paused or not running (advanceBrokerRollingRestart in models/batch). A network partition can delay both
// brokers further.
func (sm *simulation) appendRestartsUntil(all []brokerFault, until sim.Time) []brokerFault {
	for i, steps := range sm.pendingRestarts {
		for ; len(steps) > 0; steps = steps[1:] {
			at, pause := steps[0].at, steps[0].scenarioFault.Pause
			if previous := steps[0].previousBroker; previous != kafka.NoBroker {
				at = sm.registrationTime(all, previous, nextRunningTime(&sm.cluster, all, previous, at.Add(-pause))).Add(pause)
			}
			next := steps[0].brokers[0]
			if at = sm.handoverTime(all, next, nextRunningTime(&sm.cluster, all, next, at)); at > until || at == sim.Never {
				break
			}
			delay := at.Sub(steps[0].at)
			for k := 0; delay > 0 && k < len(steps); k++ {
				steps[k].at = steps[k].at.Add(delay)
			}
			all = sm.appendFaultWithLogRecovery(all, steps[0])
		}
		sm.pendingRestarts[i] = steps
	}
	return all
}

// nextRunningTime returns the first time from at on at which a broker has started and is not paused.
func nextRunningTime(c *topology.Topology, all []brokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	for i := range all {
		b := &all[i]
		if b.partition != nil || b.at > at || !slices.Contains(b.brokers, broker) {
			continue
		}
		runsAt := b.logRecoveryEnd()
		if !b.keepsRunning() {
			runsAt = runsAt.Add(c.Broker(broker).Hardware.CleanLoad.Median)
		}
		at = max(at, runsAt)
	}
	return at
}

// minFaultsToMerge is the smallest number of identical, simultaneous broker faults that are merged
// into one fault with interchangeable brokers. Without merging, the batch model needs one partition
// for each combination of failed brokers, which means hundreds when a whole cluster fails.
const minFaultsToMerge = 6

// groupSimultaneousFaults groups the indexes of identical faults that hit many brokers at the same time.
// Every other fault forms a group of its own.
func groupSimultaneousFaults(spec *scenario.Spec, faults []int) (groups [][]int) {
	grouped := map[int]bool{}
	for n, i := range faults {
		if grouped[i] {
			continue
		}
		f, group := &spec.Faults[i], []int{i}
		for _, k := range faults[n+1:] {
			other := &spec.Faults[k]
			if other.At != f.At || f.Target.Kind != scenario.TargetBroker || classify.IsPartitionFault(f) ||
				f.Kind == scenario.ReplaceBroker || f.Kind == scenario.RollingRestart {
				break
			}
			if other.Kind == f.Kind && other.Duration == f.Duration && other.Target.Kind == f.Target.Kind && other.Target.Cluster == f.Target.Cluster {
				group = append(group, k)
			}
		}
		if len(group) < minFaultsToMerge {
			group = group[:1]
		}
		for _, k := range group {
			grouped[k] = true
		}
		groups = append(groups, group)
	}
	return groups
}

// skippedFaultWarning returns the warning for fault i, whose target is already down.
func skippedFaultWarning(i int, f *scenario.Fault) diag.Warning {
	return describeSkippedFault(i, f, targetIsDown)
}

// describeSkippedFault returns the warning for fault i, which was skipped for the given reason.
func describeSkippedFault(i int, f *scenario.Fault, reason string) diag.Warning {
	if f.IsSampled {
		return diag.FaultSkipped.Warning(scenario.SkippedRandomFaultsWarning)
	}
	return diag.FaultSkipped.Warningf("fault %d (line %d) at %s was skipped: %s", i+1, f.Line, f.At, reason)
}

// markQuorumLoss finds the faults that cost a cluster its controller quorum in combined mode, where
// controllers run inside brokers. It stores the failed controllers in each such fault. If the
// quorum survives, another controller takes over within about 3 s (kafka.md A.8), and the flow
// model ignores that delay.
func markQuorumLoss(c *topology.Topology, spec *scenario.Spec, all []brokerFault) {
	for i := range all {
		b := &all[i]
		voters := colocatedControllers(c, spec, b)
		if len(voters) == 0 {
			continue
		}
		clusterIndex, down := c.ClusterOf(b.brokers[0]), slices.Clone(voters)
		for k := range all {
			if x := &all[k]; x.at < b.restartAt() && b.at < x.restartAt() && c.ClusterOf(x.brokers[0]) == clusterIndex {
				down = append(down, colocatedControllers(c, spec, x)...)
			}
		}
		slices.Sort(down)
		if 2*len(slices.Compact(down)) >= spec.Clusters[clusterIndex].VoterCount() {
			b.failedControllerIDs = voters
		}
	}
}

// colocatedControllers returns the controllers that run in the brokers of a fault, with the IDs
// that the batch model uses for them.
func colocatedControllers(c *topology.Topology, spec *scenario.Spec, b *brokerFault) []int {
	clusterIndex := c.ClusterOf(b.brokers[0])
	if spec.Clusters[clusterIndex].Controllers > 0 || b.partition != nil {
		return nil
	}
	var voters []int
	for i, v := range spec.Clusters[clusterIndex].VoterBrokerIndexes() {
		if slices.Contains(b.brokers, kafka.BrokerID(c.BrokerIDOffset(clusterIndex)+v+1)) {
			voters = append(voters, firstControllerID+i)
		}
	}
	return voters
}

// votersInLostRack returns the controllers in the rack that a rack loss takes down, or nil for
// other faults.
func votersInLostRack(c *scenario.Cluster, f *scenario.Fault) []int {
	if f.Kind != scenario.RackLoss {
		return nil
	}
	var voters []int
	for i, rack := range c.VoterRacks() {
		if rack == f.Target.Rack {
			voters = append(voters, firstControllerID+i)
		}
	}
	return voters
}

// isDown reports whether a broker is down at the given time.
func isDown(all []brokerFault, broker kafka.BrokerID, at sim.Time) bool {
	return activeFaultIndex(all, broker, at) >= 0
}

// activeFaultIndex returns the index of the fault that keeps a broker down at the given time, or
// -1. A broker that is only cut off is not down.
func activeFaultIndex(all []brokerFault, broker kafka.BrokerID, at sim.Time) int {
	return slices.IndexFunc(all, func(b brokerFault) bool {
		return b.at <= at && at < b.restartAt() && b.partition == nil && slices.Contains(b.brokers, broker)
	})
}

// firstLiveReplica returns the first replica of a partition that is neither down nor recovering at
// the given time, or NoBroker.
func firstLiveReplica(c *topology.Topology, p int32, all []brokerFault, at sim.Time) kafka.BrokerID {
	for _, b := range c.Replicas(p) {
		if !slices.ContainsFunc(all, func(x brokerFault) bool {
			return x.at <= at && at < x.logRecoveryEnd() && slices.Contains(x.brokers, b)
		}) {
			return b
		}
	}
	return kafka.NoBroker
}

// targetBrokers returns the brokers that a fault target selects at the given time.
func targetBrokers(c *topology.Topology, t *scenario.Target, all []brokerFault, at sim.Time, random *rng.Stream) []kafka.BrokerID {
	switch t.Kind { //nolint:exhaustive // other targets select several brokers, or select none and were rejected earlier
	case scenario.TargetBroker:
		return []kafka.BrokerID{kafka.BrokerID(c.BrokerIDOffset(t.Cluster) + t.Node)}
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		p := int32(c.FirstPartition(t.Topic) + t.Partition)
		leader := firstLiveReplica(c, p, all, at)
		if t.Kind == scenario.TargetLeaderOf && leader != kafka.NoBroker {
			return []kafka.BrokerID{leader}
		}
		for _, b := range c.Replicas(p) {
			if b != leader && !isDown(all, b, at) {
				return []kafka.BrokerID{b}
			}
		}
		return nil
	case scenario.TargetRandomBroker:
		brokers := slices.DeleteFunc(c.BrokersOf(t.Cluster), func(b kafka.BrokerID) bool { return isDown(all, b, at) })
		if len(brokers) == 0 {
			return nil
		}
		return []kafka.BrokerID{brokers[random.IntN(len(brokers))]}
	}
	return slices.DeleteFunc(c.BrokersOf(t.Cluster), func(b kafka.BrokerID) bool {
		return t.Kind == scenario.TargetRack && c.Broker(b).Rack != t.Rack
	})
}
