package faults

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

// A BrokerFault is a fault that takes brokers down, with its target resolved to broker IDs.
type BrokerFault struct {
	At                  sim.Time
	Kind                scenario.FaultKind
	Downtime            time.Duration      // how long the brokers are down; Forever if they never return
	logRecoveryTime     time.Duration      // duration of the log recovery after an unclean shutdown
	RegistrationWait    time.Duration      // how long the restarted brokers wait for a reachable controller
	timeSinceLastAppend time.Duration      // time since the logs last grew, if the fault interrupts a recovery
	CatchUpTime         time.Duration      // time that the slowest partition needs to catch up; Forever if it never does
	PartitionCatchUps   []PartitionCatchUp // catch-up time of each partition that needs any, sorted by partition
	Brokers             []kafka.BrokerID
	FailedControllerIDs []int // IDs of the controllers that fail too, numbered from 101 as in the batch model
	ScenarioFault       *scenario.Fault
	// the network partition that cuts off the brokers, whose processes keep running; nil for other faults
	Partition        *NetworkPartition
	CanRejoinAt      sim.Time        // first time with an active controller after the brokers have caught up; 0 if unknown
	ReplacementFault *scenario.Fault // fault that replaces the broker with an empty machine, or nil
	IsDiskFull       bool            // the brokers halt because their disks are full
	IsOperatorStop   bool            // the fault is a step of an operator's rolling restart
	previousBroker   kafka.BrokerID  // in a rolling restart, the broker of the previous step; NoBroker for the first
	plannedDowntime  time.Duration   // downtime without an operator, while targets are resolved; see assumeReplacement
}

// RestartAt returns the time at which the brokers are running again.
func (b *BrokerFault) RestartAt() sim.Time {
	if b.Downtime == scenario.Forever {
		return sim.Never
	}
	return b.At.Add(b.Downtime)
}

// LogRecoveryEnd returns the time at which the brokers finish log recovery.
func (b *BrokerFault) LogRecoveryEnd() sim.Time { return b.RestartAt().Add(b.logRecoveryTime) }

// OutOfSyncTime returns the time from the fault until the brokers have caught up.
func (b *BrokerFault) OutOfSyncTime() time.Duration {
	if b.Downtime == scenario.Forever || b.CatchUpTime == scenario.Forever {
		return scenario.Forever
	}
	return b.outOfSyncTimeWith(b.CatchUpTime)
}

// outOfSyncTimeWith returns the time from the fault until a catch-up of the given length has ended.
// Without a catch-up, the wait for a controller is left to the sampled incident.
func (b *BrokerFault) outOfSyncTimeWith(catchUp time.Duration) time.Duration {
	if catchUp > 0 {
		catchUp += b.RegistrationWait
	}
	return b.Downtime + b.logRecoveryTime + catchUp
}

// InSyncAt returns the time at which the brokers have caught up.
func (b *BrokerFault) InSyncAt() sim.Time { return b.At.Add(b.OutOfSyncTime()) }

// KeepsRunning reports whether the brokers' processes survive the fault, so that they need no restart.
func (b *BrokerFault) KeepsRunning() bool {
	return b.Kind == scenario.BrokerPause || b.Partition != nil
}

// resolveBrokerFaults resolves the targets of the scenario's broker faults and returns them in time
// order, together with the crashes in diskFull. It also resolves the controller faults and network
// partitions, and stores them in st. It returns a warning for each fault that has no live target.
func (st *Stage) resolveBrokerFaults(diskFull []BrokerFault, random *rng.Stream) (all []BrokerFault, warnings []diag.Warning) {
	spec, c := st.Spec, &st.Cluster
	all, st.controllerOutages, st.networkPartitions = slices.Clone(diskFull), nil, nil
	st.pendingRestarts = nil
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
		all = st.appendRestartsUntil(all, sim.Time(f.At))
		var skipReason string
		c.SetPlacementToTime(sim.Time(f.At))
		switch {
		case classify.IsPartitionFault(f):
			all, skipReason = st.appendNetworkPartition(all, f, random)
		case classify.IsControllerFault(f):
			all, skipReason = st.appendControllerFault(all, f)
		default:
			all, skipReason = st.appendBrokerFault(all, group, random)
		}
		if skipReason == "" {
			continue
		}
		if w := DescribeSkippedFault(group[0], f, skipReason); !slices.Contains(warnings, w) {
			warnings = append(warnings, w)
		}
	}
	all = st.appendRestartsUntil(all, sim.Never)
	// Drop faults after the end of the run, which a slow rolling restart can produce.
	runEnd := sim.Time(spec.Duration + spec.Drain)
	all = slices.DeleteFunc(all, func(b BrokerFault) bool { return b.At >= runEnd })
	slices.SortStableFunc(all, func(a, b BrokerFault) int { return int(a.At - b.At) })
	markQuorumLoss(c, spec, all)
	return all, warnings
}

// targetIsDown is the reason for skipping a fault whose target is not running.
const targetIsDown = "its target is already down"

// appendBrokerFault resolves the targets of a group of identical faults and appends them to all as
// one fault. The second result is the reason why the fault was skipped, if it was.
func (st *Stage) appendBrokerFault(all []BrokerFault, group []int, random *rng.Stream) ([]BrokerFault, string) {
	spec, f := st.Spec, &st.Spec.Faults[group[0]]
	at, controllerIDs := sim.Time(f.At), votersInLostRack(&spec.Clusters[f.Target.Cluster], f)
	var brokers []kafka.BrokerID
	for _, k := range group {
		brokers = append(brokers, TargetBrokers(&st.Cluster, &spec.Faults[k].Target, all, at, random)...)
	}
	slices.Sort(brokers)
	brokers = slices.Compact(brokers)
	skipReason := targetIsDown
	for _, id := range f.AffectedControllerIDs(&spec.Clusters[f.Target.Cluster], &f.Target, 0) {
		if st.stopController(f, id-FirstControllerID) {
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
		st.pendingRestarts = append(st.pendingRestarts, st.appendRollingRestart(nil, f, brokers))
		return all, ""
	}
	if brokers = slices.DeleteFunc(brokers, func(b kafka.BrokerID) bool { return IsDown(all, b, at) }); len(brokers) == 0 {
		return all, skipReason
	}
	return st.appendFaultWithLogRecovery(all, BrokerFault{
		At: at, Kind: f.Kind, Downtime: f.Duration, Brokers: brokers, FailedControllerIDs: controllerIDs, ScenarioFault: f,
	}), ""
}

// appendRestartsUntil appends the steps of rolling restarts that begin by the given time. A rolling
// restart waits until the previous broker is running again, pauses, and then waits while the next broker
// is paused or not running (advanceBrokerRollingRestart in models/batch). A network partition can delay both
// brokers further.
func (st *Stage) appendRestartsUntil(all []BrokerFault, until sim.Time) []BrokerFault {
	for i, steps := range st.pendingRestarts {
		for ; len(steps) > 0; steps = steps[1:] {
			at, pause := steps[0].At, steps[0].ScenarioFault.Pause
			if previous := steps[0].previousBroker; previous != kafka.NoBroker {
				at = st.registrationTime(all, previous, nextRunningTime(&st.Cluster, all, previous, at.Add(-pause))).Add(pause)
			}
			next := steps[0].Brokers[0]
			if at = st.handoverTime(all, next, nextRunningTime(&st.Cluster, all, next, at)); at > until || at == sim.Never {
				break
			}
			delay := at.Sub(steps[0].At)
			for k := 0; delay > 0 && k < len(steps); k++ {
				steps[k].At = steps[k].At.Add(delay)
			}
			all = st.appendFaultWithLogRecovery(all, steps[0])
		}
		st.pendingRestarts[i] = steps
	}
	return all
}

// nextRunningTime returns the first time from at on at which a broker has started and is not paused.
func nextRunningTime(c *topology.Topology, all []BrokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	for i := range all {
		b := &all[i]
		if b.Partition != nil || b.At > at || !slices.Contains(b.Brokers, broker) {
			continue
		}
		runsAt := b.LogRecoveryEnd()
		if !b.KeepsRunning() {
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
			if other.Kind == f.Kind && other.Duration == f.Duration && other.Target.Kind == f.Target.Kind &&
				other.Target.Cluster == f.Target.Cluster {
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

// SkippedFaultWarning returns the warning for fault i, whose target is already down.
func SkippedFaultWarning(i int, f *scenario.Fault) diag.Warning {
	return DescribeSkippedFault(i, f, targetIsDown)
}

// DescribeSkippedFault returns the warning for fault i, which was skipped for the given reason.
func DescribeSkippedFault(i int, f *scenario.Fault, reason string) diag.Warning {
	if f.IsSampled {
		return diag.FaultSkipped.Warning(scenario.SkippedRandomFaultsWarning)
	}
	return diag.FaultSkipped.Warningf("fault %d (line %d) at %s was skipped: %s", i+1, f.Line, f.At, reason)
}

// markQuorumLoss finds the faults that cost a cluster its controller quorum in combined mode, where
// controllers run inside brokers. It stores the failed controllers in each such fault. If the
// quorum survives, another controller takes over within about 3 s (kafka.md A.8), and the flow
// model ignores that delay.
func markQuorumLoss(c *topology.Topology, spec *scenario.Spec, all []BrokerFault) {
	for i := range all {
		b := &all[i]
		voters := colocatedControllers(c, spec, b)
		if len(voters) == 0 {
			continue
		}
		clusterIndex, down := c.ClusterOf(b.Brokers[0]), slices.Clone(voters)
		for k := range all {
			if x := &all[k]; x.At < b.RestartAt() && b.At < x.RestartAt() && c.ClusterOf(x.Brokers[0]) == clusterIndex {
				down = append(down, colocatedControllers(c, spec, x)...)
			}
		}
		slices.Sort(down)
		if 2*len(slices.Compact(down)) >= spec.Clusters[clusterIndex].VoterCount() {
			b.FailedControllerIDs = voters
		}
	}
}

// colocatedControllers returns the controllers that run in the brokers of a fault, with the IDs
// that the batch model uses for them.
func colocatedControllers(c *topology.Topology, spec *scenario.Spec, b *BrokerFault) []int {
	clusterIndex := c.ClusterOf(b.Brokers[0])
	if spec.Clusters[clusterIndex].Controllers > 0 || b.Partition != nil {
		return nil
	}
	var voters []int
	for i, v := range spec.Clusters[clusterIndex].VoterBrokerIndexes() {
		if slices.Contains(b.Brokers, kafka.BrokerID(c.BrokerIDOffset(clusterIndex)+v+1)) {
			voters = append(voters, FirstControllerID+i)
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
			voters = append(voters, FirstControllerID+i)
		}
	}
	return voters
}

// IsDown reports whether a broker is down at the given time.
func IsDown(all []BrokerFault, broker kafka.BrokerID, at sim.Time) bool {
	return ActiveFaultIndex(all, broker, at) >= 0
}

// ActiveFaultIndex returns the index of the fault that keeps a broker down at the given time, or
// -1. A broker that is only cut off is not down.
func ActiveFaultIndex(all []BrokerFault, broker kafka.BrokerID, at sim.Time) int {
	return slices.IndexFunc(all, func(b BrokerFault) bool {
		return b.At <= at && at < b.RestartAt() && b.Partition == nil && slices.Contains(b.Brokers, broker)
	})
}

// FirstLiveReplica returns the first replica of a partition that is neither down nor recovering at
// the given time, or NoBroker.
func FirstLiveReplica(c *topology.Topology, p int32, all []BrokerFault, at sim.Time) kafka.BrokerID {
	for _, b := range c.Replicas(p) {
		if !slices.ContainsFunc(all, func(x BrokerFault) bool {
			return x.At <= at && at < x.LogRecoveryEnd() && slices.Contains(x.Brokers, b)
		}) {
			return b
		}
	}
	return kafka.NoBroker
}

// TargetBrokers returns the brokers that a fault target selects at the given time.
func TargetBrokers(c *topology.Topology, t *scenario.Target, all []BrokerFault, at sim.Time, random *rng.Stream) []kafka.BrokerID {
	switch t.Kind { //nolint:exhaustive // other targets select several brokers, or select none and were rejected earlier
	case scenario.TargetBroker:
		return []kafka.BrokerID{kafka.BrokerID(c.BrokerIDOffset(t.Cluster) + t.Node)}
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		p := int32(c.FirstPartition(t.Topic) + t.Partition)
		leader := FirstLiveReplica(c, p, all, at)
		if t.Kind == scenario.TargetLeaderOf && leader != kafka.NoBroker {
			return []kafka.BrokerID{leader}
		}
		for _, b := range c.Replicas(p) {
			if b != leader && !IsDown(all, b, at) {
				return []kafka.BrokerID{b}
			}
		}
		return nil
	case scenario.TargetRandomBroker:
		brokers := slices.DeleteFunc(c.BrokersOf(t.Cluster), func(b kafka.BrokerID) bool { return IsDown(all, b, at) })
		if len(brokers) == 0 {
			return nil
		}
		return []kafka.BrokerID{brokers[random.IntN(len(brokers))]}
	}
	return slices.DeleteFunc(c.BrokersOf(t.Cluster), func(b kafka.BrokerID) bool {
		return t.Kind == scenario.TargetRack && c.Broker(b).Rack != t.Rack
	})
}

// ResolveTargets determines which brokers and controllers each fault hits, in addition to the crashes in
// diskFull. It replaces the result of an earlier call, and returns a warning for each fault without a target.
func (st *Stage) ResolveTargets(diskFull []BrokerFault) (warnings []diag.Warning) {
	targets := rng.New(st.Seed, "faults", "random targets")
	st.brokerFaults, warnings = st.resolveBrokerFaults(st.withRestartsAfterOutage(diskFull), &targets)
	return warnings
}

// appendBrokerReplacement appends the fault for a broker that is replaced with an empty machine. If the
// broker is already down, the replacement ends that outage; otherwise the broker shuts down
// cleanly. The fault counts as a disk loss if the other replicas might not have all the data.
func appendBrokerReplacement(spec *scenario.Spec, all []BrokerFault, f *scenario.Fault, broker kafka.BrokerID) []BrokerFault {
	at := sim.Time(f.At)
	b := BrokerFault{
		At: at, Kind: scenario.BrokerStop, Downtime: max(f.Move.Away, time.Second), Brokers: []kafka.BrokerID{
			broker,
		}, ScenarioFault: f, ReplacementFault: f,
	}
	if i := ActiveFaultIndex(all, broker, at); i >= 0 {
		old := all[i]
		b.At, b.Kind, b.Downtime, b.FailedControllerIDs = old.At, old.Kind, b.Downtime+at.Sub(old.At), old.FailedControllerIDs
		if all[i].Brokers = slices.DeleteFunc(slices.Clone(old.Brokers), func(x kafka.BrokerID) bool {
			return x == broker
		}); len(all[i].Brokers) == 0 {
			all = slices.Delete(all, i, i+1)
		}
	}
	hasUnreplicatedTopic := slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool { return t.ReplicationFactor == 1 })
	if hasUnreplicatedTopic || slices.ContainsFunc(all, func(x BrokerFault) bool { return x.At <= at && at < x.RestartAt() }) {
		b.Kind = scenario.DiskLoss
	}
	return append(all, b)
}
