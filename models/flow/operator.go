package flow

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A clusterOperator runs the operator of one cluster inside the catch-up simulation, because its
// decisions depend on which replicas are in sync. Package operator makes the decisions, as in the
// batch model. Each broker that it stops or replaces becomes a brokerFault.
type clusterOperator struct {
	*operator.Operator
	config             *scenario.Cluster
	pendingRestarts    []*scenario.Fault // rolling restarts that have not been requested yet, in time order
	restartFaults      []*scenario.Fault // rolling restarts that are requested and not finished; the first is in progress
	replacements       []*brokerFault
	lastCommittedState *operator.ClusterState // latest observation while a controller was active
	action             operator.Action        // result of the latest poll, to be applied when the step ends
	checkedUntil       sim.Time               // the scenario's faults up to this time have been checked for targets that are down

	// These slices are indexed by global broker ID.
	isRemoved, hasLostLeadership []bool
	isLeaderCandidate            []bool       // the broker has lost its leadership and is fully in sync again
	electionTimes                [][]sim.Time // when the operator made the broker the leader of its partitions again

	activeControllerID int // in combined mode, the broker that leads the quorum, from 1; 0 if there is none
}

// startOperator starts the cluster's operator, if it has one.
func (cs *catchUpSimulator) startOperator() {
	config := &cs.spec.Clusters[cs.clusterIndex]
	if config.Operator == nil {
		return
	}
	n := cs.cluster.BrokerCount() + 1
	o := &clusterOperator{
		Operator: operator.New(*config.Operator, len(cs.brokers)), config: config, checkedUntil: -1,
		isRemoved: make([]bool, n), hasLostLeadership: make([]bool, n), isLeaderCandidate: make([]bool, n), electionTimes: make([][]sim.Time, n),
	}
	for i := range cs.spec.Faults {
		if f := &cs.spec.Faults[i]; cs.spec.IsOperatorRestart(f) && f.Target.Cluster == cs.clusterIndex {
			o.pendingRestarts = append(o.pendingRestarts, f)
		}
	}
	slices.SortStableFunc(o.pendingRestarts, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	cs.operator, cs.operators[cs.clusterIndex] = o, o
}

// pollOperator lets the operator observe the cluster from now on. It returns the time of the
// operator's next action or of the next change of a broker's state, but at most until.
func (cs *catchUpSimulator) pollOperator(until sim.Time) sim.Time {
	// During a long wait, the operator is polled less often, which delays an action by at most 0.1 %
	// of that wait.
	const pollsPerWait = 1000
	o := cs.operator
	if o == nil {
		return until
	}
	state, validUntil := cs.clusterStateForOperator()
	if until = min(until, validUntil); len(o.pendingRestarts) > 0 {
		until = min(until, sim.Time(o.pendingRestarts[0].At))
	}
	for at := cs.now; at < until; {
		interval := operator.PollInterval
		if at > cs.now {
			interval = max(interval, (at.Sub(0)-o.Log[len(o.Log)-1].At)/pollsPerWait)
		}
		at = min(until, at.Add(interval))
		// The time of StartBroker is already part of the fault that stopped the broker.
		if action := o.Reconcile(at.Sub(0), state); action.Kind != operator.Wait && action.Kind != operator.StartBroker {
			o.action = action
			return at
		}
	}
	return until
}

// applyOperatorAction carries out the action that pollOperator found, and starts the scenario's
// faults that are due.
func (cs *catchUpSimulator) applyOperatorAction() {
	o := cs.operator
	if o == nil {
		return
	}
	broker := kafka.BrokerID(cs.cluster.BrokerIDOffset(cs.clusterIndex) + o.action.TargetID)
	switch o.action.Kind {
	case operator.StopBroker:
		cs.stopBroker(broker, o.restartFaults[0])
	case operator.ReplaceBroker:
		cs.replaceBroker(broker)
	case operator.ElectLeaders:
		for _, b := range cs.brokers {
			if o.isLeaderCandidate[b] && cs.hasController() {
				o.hasLostLeadership[b], o.electionTimes[b] = false, append(o.electionTimes[b], cs.now)
			}
		}
	case operator.FinishRollingRestart:
		cs.clusterOperations.RollingRestarts[o.action.TargetID].FinishedAt, o.restartFaults = cs.now.Sub(0), o.restartFaults[1:]
	case operator.Wait, operator.StartBroker:
	}
	o.action = operator.Action{}
	for ; len(o.pendingRestarts) > 0 && sim.Time(o.pendingRestarts[0].At) <= cs.now; o.pendingRestarts = o.pendingRestarts[1:] {
		cs.requestRollingRestart(o.pendingRestarts[0])
	}
	cs.checkTargetsOfDueFaults()
}

func (cs *catchUpSimulator) requestRollingRestart(f *scenario.Fault) {
	roll := operator.RollingRestart{ID: len(cs.clusterOperations.RollingRestarts), Downtime: f.Duration, PauseBetweenBrokers: f.Pause}
	for _, b := range targetBrokers(&cs.cluster, &f.Target, nil, cs.now, nil) { // A rolling restart has no random target.
		roll.BrokerIDs = append(roll.BrokerIDs, int(b)-cs.cluster.BrokerIDOffset(cs.clusterIndex))
	}
	cs.clusterOperations.RollingRestarts = append(cs.clusterOperations.RollingRestarts, tally.NewTaskForFault(f))
	cs.operator.restartFaults = append(cs.operator.restartFaults, f)
	cs.operator.RequestRollingRestart(roll)
}

// stopBroker adds the fault for one step of the rolling restart f.
func (cs *catchUpSimulator) stopBroker(broker kafka.BrokerID, f *scenario.Fault) {
	b := restartStep(&cs.cluster, f, broker, cs.now)
	b.isOperatorStop = true
	cs.addFault(&b, nil)
}

// replaceBroker adds the fault that replaces a broker with an empty one. It takes the place of the
// fault that has kept the broker from serving.
func (cs *catchUpSimulator) replaceBroker(broker kafka.BrokerID) {
	f := &scenario.Fault{At: cs.now.Sub(0), Kind: scenario.ReplaceBroker, Topic: -1, Move: &scenario.ReplicaMove{Throttle: cs.operator.config.Operator.Throttle}}
	b := &brokerFault{at: cs.now, kind: scenario.BrokerStop, brokers: []kafka.BrokerID{broker}, scenarioFault: f, replacementFault: f}
	var tasks []int
	for _, outage := range slices.Clone(cs.faults) {
		if !slices.Contains(outage.brokers, broker) || outage.at > cs.now || cs.now >= fetchResumeTime(&cs.cluster, outage) {
			continue
		}
		if outage.at <= b.at {
			b.at, b.kind = outage.at, outage.kind
		}
		if len(outage.brokers) == 1 { // Otherwise the controllers stay down with the other brokers.
			b.failedControllerIDs = outage.failedControllerIDs
		}
		tasks = append(tasks, cs.removeBrokerFromFault(outage, broker)...)
	}
	b.downtime = max(cs.now.Sub(b.at), operator.PollInterval)
	tasks = append(tasks, len(cs.clusterOperations.Reassignments))
	cs.clusterOperations.Reassignments = append(cs.clusterOperations.Reassignments, tally.NewBrokerReplacementTask(f.At))
	cs.operator.replacements = append(cs.operator.replacements, b)
	cs.addFault(b, tasks)
}

// losesLastReplica reports whether all other replicas of some partition fail before the replacement b
// has caught up. Only then does its empty disk lose records.
func (cs *catchUpSimulator) losesLastReplica(b *brokerFault) bool {
	survives := func(broker kafka.BrokerID) bool {
		return !slices.ContainsFunc(cs.faults, func(x *brokerFault) bool {
			return x.at <= b.inSyncAt() && b.restartAt() < x.inSyncAt() && slices.Contains(x.brokers, broker)
		})
	}
	return slices.ContainsFunc(cs.replicasByPartition, func(replicas []kafka.BrokerID) bool {
		return b.affectsAnyBroker(replicas) && !slices.ContainsFunc(replicas, func(x kafka.BrokerID) bool { return !slices.Contains(b.brokers, x) && survives(x) })
	})
}

// addFault adds a fault that the operator causes, and the catch-up that follows it. The end of the
// catch-up finishes the given entries of ClusterOperations.Reassignments.
func (cs *catchUpSimulator) addFault(b *brokerFault, tasks []int) {
	cs.faults, cs.regularLoad.validUntil = append(cs.faults, b), cs.now
	if !b.needsCatchUp() {
		return
	}
	cs.delayRegistration(b)
	job := catchUpJob{fault: b.replacementFault, taskIndexes: tasks, dueAt: fetchResumeTime(&cs.cluster, b), brokerFault: b}
	i := len(cs.jobs)
	for i > 0 && cs.jobs[i-1].dueAt > job.dueAt {
		i--
	}
	cs.jobs = slices.Insert(cs.jobs, i, job)
}

// removeBrokerFromFault removes a broker from a fault whose catch-up has not started. A fault
// without brokers is dropped, and the tasks that its catch-up would have finished are returned.
func (cs *catchUpSimulator) removeBrokerFromFault(b *brokerFault, broker kafka.BrokerID) (tasks []int) {
	cs.regularLoad.validUntil = cs.now
	if b.brokers = slices.DeleteFunc(slices.Clone(b.brokers), func(x kafka.BrokerID) bool { return x == broker }); len(b.brokers) > 0 {
		return nil
	}
	cs.faults = slices.DeleteFunc(cs.faults, func(x *brokerFault) bool { return x == b })
	if i := slices.IndexFunc(cs.jobs, func(j catchUpJob) bool { return j.brokerFault == b }); i >= 0 {
		tasks, cs.jobs = cs.jobs[i].taskIndexes, slices.Delete(cs.jobs, i, i+1)
	}
	return tasks
}

// checkTargetsOfDueFaults handles the scenario's faults that begin now and hit a broker that is down
// because of the operator, which was not known when their targets were resolved. As in the batch
// model, such a broker is skipped, unless the fault replaces it.
func (cs *catchUpSimulator) checkTargetsOfDueFaults() {
	from := cs.operator.checkedUntil
	cs.operator.checkedUntil = cs.now
	isDue := func(b *brokerFault) bool {
		return from < b.at && b.at <= cs.now && !b.isOperatorStop && classify.IsBrokerFault(b.kind) && cs.isInCluster(b)
	}
	if !slices.ContainsFunc(cs.faults, isDue) {
		return
	}
	for _, b := range slices.Clone(cs.faults) {
		if isDue(b) {
			cs.checkTargets(b)
		}
	}
}

func (cs *catchUpSimulator) checkTargets(b *brokerFault) {
	for _, broker := range b.brokers {
		i := slices.IndexFunc(cs.faults, func(x *brokerFault) bool {
			return (x.at < b.at || x.at == b.at && x.isOperatorStop) && b.at < x.restartAt() &&
				classify.IsBrokerFault(x.kind) && slices.Contains(x.brokers, broker)
		})
		switch {
		case i < 0:
		case b.replacementFault == nil:
			cs.removeBrokerFromFault(b, broker)
		default:
			outage := cs.faults[i]
			b.at, b.kind, b.downtime = outage.at, outage.kind, b.downtime+b.at.Sub(outage.at)
			tasks := cs.removeBrokerFromFault(outage, broker)
			if k := slices.IndexFunc(cs.jobs, func(j catchUpJob) bool { return j.brokerFault == b }); k >= 0 {
				cs.jobs[k].taskIndexes = append(cs.jobs[k].taskIndexes, tasks...)
			}
		}
	}
	for i := 0; len(b.brokers) == 0 && i < len(cs.spec.Faults); i++ {
		if f := &cs.spec.Faults[i]; f == b.scenarioFault && !slices.Contains(cs.warnings, skippedFaultWarning(i, f)) {
			cs.warnings = append(cs.warnings, skippedFaultWarning(i, f))
		}
	}
}

// assumeReplacement ends a long outage at the time when the cluster's operator will normally replace
// its brokers, so that later faults can hit them again. restorePlannedDowntimes undoes this before
// the operator runs.
func (sm *simulation) assumeReplacement(b brokerFault) brokerFault {
	if len(b.brokers) == 0 {
		return b
	}
	if c := &sm.spec.Clusters[sm.cluster.ClusterOf(b.brokers[0])]; c.HasAutomaticBrokerReplacement() &&
		classify.IsBrokerFault(b.kind) && b.downtime > c.Operator.ReplaceAfter {
		b.plannedDowntime, b.downtime = b.downtime, c.Operator.ReplaceAfter
	}
	return b
}

func (sm *simulation) restorePlannedDowntimes() {
	for i := range sm.brokerFaults {
		if b := &sm.brokerFaults[i]; b.plannedDowntime > 0 {
			b.downtime, b.plannedDowntime = b.plannedDowntime, 0
		}
	}
}

// storeOperatorFaults replaces the run's broker faults with the list that the operator has changed.
func (cs *catchUpSimulator) storeOperatorFaults() {
	if cs.operator == nil {
		return
	}
	for _, b := range cs.operator.replacements {
		if cs.losesLastReplica(b) {
			b.kind = scenario.DiskLoss
		}
	}
	all := make([]brokerFault, len(cs.faults))
	for i, b := range cs.faults {
		all[i] = *b
	}
	slices.SortStableFunc(all, func(a, b brokerFault) int { return cmp.Compare(a.at, b.at) })
	markQuorumLoss(&cs.cluster, cs.spec, all)
	cs.brokerFaults = all
}

// isSeparatedByOperator reports whether one of two faults is a step of an operator's rolling restart,
// and the earlier fault is over in all partitions that the later one hits. Such faults are separate
// incidents, however soon they follow each other.
func isSeparatedByOperator(c *topology.Topology, earlier, later *brokerFault) bool {
	if !earlier.isOperatorStop && !later.isOperatorStop || len(earlier.brokers) == 0 || later.at < servingAt(c, earlier) {
		return false
	}
	return !slices.ContainsFunc(earlier.partitionCatchUps, func(x partitionCatchUp) bool {
		return later.at < fetchResumeTime(c, earlier).Add(x.duration) && later.affectsAnyBroker(c.Replicas(x.partition))
	})
}

// operatorElectionTime returns the first time after at when the operator makes a broker the leader
// of its partitions again.
func (sm *simulation) operatorElectionTime(broker kafka.BrokerID, at sim.Time) sim.Time {
	if o := sm.operators[sm.cluster.ClusterOf(broker)]; o != nil {
		if i := slices.IndexFunc(o.electionTimes[broker], func(t sim.Time) bool { return t > at }); i >= 0 {
			return o.electionTimes[broker][i]
		}
	}
	return sim.Never
}

// operatorLog returns the logs of all operators in time order. With several clusters, each goal
// starts with the name of its cluster.
func (sm *simulation) operatorLog() (all []operator.Entry) {
	for _, o := range sm.operators {
		for i := 0; o != nil && i < len(o.Log); i++ {
			if all = append(all, o.Log[i]); len(sm.spec.Clusters) > 1 {
				all[len(all)-1].Goal = o.config.Name + ": " + o.Log[i].Goal
			}
		}
	}
	slices.SortStableFunc(all, func(a, b operator.Entry) int { return cmp.Compare(a.At, b.At) })
	return all
}
