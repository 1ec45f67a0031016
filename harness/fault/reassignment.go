package fault

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Admin is the set of administrative operations that are used to operate a cluster.
type Admin interface {
	// DescribePartitions returns the unfenced brokers and the partitions of all topics, including
	// internal ones, grouped by topic.
	DescribePartitions(ctx context.Context) (serving []int, partitions []Partition, err error)
	// Reassign starts a reassignment of the given partitions to their listed replicas.
	Reassign(ctx context.Context, to []Partition) error
	// Throttle limits the replication rate of the given leader and follower replicas until lift is
	// called.
	Throttle(ctx context.Context, rate unit.ByteRate, leaders, followers []Partition) (lift func(context.Context) error, err error)
	// ElectPreferredLeaders triggers a preferred leader election.
	ElectPreferredLeaders(ctx context.Context) error
}

// A Partition is the state of a partition as reported by the brokers.
type Partition struct {
	Name               string // topic name
	TopicIndex, Number int    // a TopicIndex beyond Spec.Topics means an internal topic
	Leader             int    // broker ID; 0 if there is no leader
	Replicas, ISR      []int
	ReplicationFactor  int // replica count outside of a reassignment
}

func (p Partition) withReplicas(replicas []int) Partition {
	p.Replicas = replicas
	return p
}

func (p Partition) isSamePartition(other Partition) bool {
	return p.Name == other.Name && p.Number == other.Number
}

// A Task is a long-running operation: a reassignment, a broker replacement or a rolling restart by
// the operator.
type Task struct {
	FaultIndex     int       // index into Spec.Faults; -1 if the operator replaces a broker
	Start, End     time.Time // End is zero if the task has not finished
	replacedBroker int       // ID of the broker being replaced; 0 if none
}

// Tasks returns the tasks that have been started so far.
func (e *Executor) Tasks() []Task {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Clone(e.tasks)
}

func (e *Executor) beginTask(t Task) (number int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.tasks = append(e.tasks, t)
	return len(e.tasks) - 1
}

func (e *Executor) endTask(number int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.tasks[number].End = time.Now()
}

// throttleRemovalTimeout limits how long removing a throttle may take, even after the run has
// ended.
const throttleRemovalTimeout = 15 * time.Second

// withThrottle runs do under a replication throttle and removes the throttle afterwards. The time
// spent setting the throttle does not count toward the task's duration.
func (e *Executor) withThrottle(ctx context.Context, task int, rate unit.ByteRate, leaders, followers []Partition, do func() error) error {
	if rate == scenario.Unthrottled {
		return do()
	}
	requestedAt := time.Now()
	lift, err := e.testbed.Throttle(ctx, rate, leaders, followers)
	if err != nil {
		return err
	}
	e.mutex.Lock()
	e.tasks[task].Start = e.tasks[task].Start.Add(time.Since(requestedAt))
	e.mutex.Unlock()
	err = do()
	liftCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), throttleRemovalTimeout)
	defer cancel()
	return errors.Join(err, lift(liftCtx))
}

// awaitReassignments waits until no relevant partition is being reassigned, and returns all
// partitions. settled is false if ctx is done first.
func (e *Executor) awaitReassignments(ctx context.Context, isRelevant func(Partition) bool) (all []Partition, settled bool) {
	settled = e.await(ctx, func() (_ bool, err error) {
		_, all, err = e.testbed.DescribePartitions(ctx)
		return !slices.ContainsFunc(all, func(p Partition) bool { return len(p.Replicas) > p.ReplicationFactor && isRelevant(p) }), err
	})
	return all, settled
}

// reassign reassigns partitions using the same plan as the simulation models, and waits for the
// reassignment to complete.
func (e *Executor) reassign(ctx context.Context, i int, f *scenario.Fault) error {
	task := e.beginTask(Task{FaultIndex: i, Start: time.Now()})
	all, settled := e.awaitReassignments(ctx, func(p Partition) bool { return f.Move.Topics == nil || slices.Contains(f.Move.Topics, p.TopicIndex) })
	if !settled {
		return nil
	}
	assignments, topics := make([][]int, len(all)), make([]int, len(all))
	for p := range all {
		assignments[p], topics[p] = all[p].Replicas, all[p].TopicIndex
	}
	var from, to, added []Partition
	for p, replicas := range scenario.PlanReassignment(e.spec, f, assignments, topics) {
		if replicas != nil {
			from, to = append(from, all[p]), append(to, all[p].withReplicas(replicas))
			added = append(added, all[p].withReplicas(slices.DeleteFunc(slices.Clone(replicas), func(b int) bool { return slices.Contains(assignments[p], b) })))
		}
	}
	brokers := f.Move.Fill
	if f.Kind == scenario.RemoveBroker {
		brokers = []int{f.Target.Node}
	}
	e.recordInjected(i, time.Now(), brokers)
	return e.withThrottle(ctx, task, f.Move.Throttle, from, added, func() error {
		if err := e.testbed.Reassign(ctx, to); err != nil || !e.awaitPartitions(ctx, to, func(current, want Partition) bool { return slices.Equal(current.Replicas, want.Replicas) }) {
			return err
		}
		e.endTask(task)
		if f.Kind != scenario.RemoveBroker {
			return nil
		}
		return e.decommissionBroker(ctx, f.Target.Node)
	})
}

// awaitPartitions waits until each wanted partition satisfies matches. It returns false if ctx is
// done first.
func (e *Executor) awaitPartitions(ctx context.Context, wanted []Partition, matches func(is, want Partition) bool) bool {
	wanted = slices.Clone(wanted)
	return e.await(ctx, func() (bool, error) {
		_, all, err := e.testbed.DescribePartitions(ctx)
		wanted = slices.DeleteFunc(wanted, func(want Partition) bool {
			at := slices.IndexFunc(all, want.isSamePartition)
			return at >= 0 && matches(all[at], want)
		})
		return len(wanted) == 0, err
	})
}

// decommissionBroker marks a broker as permanently removed and stops it if it is running.
func (e *Executor) decommissionBroker(ctx context.Context, node int) error {
	e.mutex.Lock()
	e.removedBrokers = append(e.removedBrokers, node)
	e.mutex.Unlock()
	if e.stateOf(node) != nodeRunning {
		return nil
	}
	_, err := e.applyNodeFault(ctx, scenario.BrokerStop, node)
	return err
}

func (e *Executor) isRemoved(node int) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Contains(e.removedBrokers, node)
}

// injectBrokerReplacement replaces the broker that a fault targets.
func (e *Executor) injectBrokerReplacement(ctx context.Context, i int, f *scenario.Fault) error {
	nodes, why, err := e.resolveTarget(ctx, f, &f.Target)
	if why != "" {
		e.recordSkipped(i, why)
	}
	if why != "" || err != nil {
		return err
	}
	e.recordInjected(i, time.Now(), nodes)
	return e.replaceBroker(ctx, e.beginTask(Task{FaultIndex: i, Start: time.Now(), replacedBroker: nodes[0]}), f.Move)
}

// replaceBroker stops the task's broker, restarts it with an empty disk, and waits until it has
// rejoined the ISRs.
func (e *Executor) replaceBroker(ctx context.Context, task int, move *scenario.ReplicaMove) error {
	t := e.Tasks()[task]
	node := t.replacedBroker
	all, settled := e.awaitReassignments(ctx, func(Partition) bool { return false })
	if !settled {
		return nil
	}
	var others, onBroker []Partition
	for _, p := range all {
		if slices.Contains(p.Replicas, node) {
			others, onBroker = append(others, p.withReplicas(slices.DeleteFunc(slices.Clone(p.Replicas), func(b int) bool { return b == node }))), append(onBroker, p.withReplicas([]int{node}))
		}
	}
	return e.withThrottle(ctx, task, move.Throttle, others, onBroker, func() error {
		if err := e.stopAndWipeBroker(ctx, node); err != nil || !SleepUntil(ctx, time.Now().Add(move.Away)) {
			return err
		}
		at, err := e.testbed.Start(ctx, node)
		if err != nil {
			return err
		}
		if e.setState(node, nodeRunning); t.FaultIndex >= 0 {
			e.updateOutcome(t.FaultIndex, func(a *Outcome) { a.HealedAt = at })
		}
		isFenced := func() (bool, error) { current, err := e.testbed.IsServing(ctx, node); return !current, err } // the old incarnation is fenced first
		if e.await(ctx, isFenced) && e.await(ctx, func() (bool, error) { return e.testbed.IsServing(ctx, node) }) &&
			e.awaitPartitions(ctx, onBroker, func(current, _ Partition) bool {
				return slices.Contains(current.ISR, node) || !slices.Contains(current.Replicas, node)
			}) {
			e.endTask(task)
		}
		return nil
	})
}

// stopAndWipeBroker stops a broker, gracefully if it is running, and deletes its data.
func (e *Executor) stopAndWipeBroker(ctx context.Context, node int) (err error) {
	switch e.stateOf(node) {
	case nodeRunning:
		_, err = e.applyNodeFault(ctx, scenario.BrokerStop, node)
	case nodePaused:
		_, err = e.applyNodeFault(ctx, scenario.BrokerCrash, node)
	case nodeStopping, nodeDown:
	}
	if err == nil && e.stateOf(node) == nodeStopping {
		_, err = e.testbed.WaitForExit(ctx, node)
	}
	if err != nil {
		return err
	}
	e.setState(node, nodeDown)
	return e.testbed.DeleteData(ctx, node)
}
