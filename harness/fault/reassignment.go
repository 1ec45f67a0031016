package fault

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ClusterAdmin is the set of Kafka admin operations that reassignments, broker replacements and the
// Kubernetes operator need.
type ClusterAdmin interface {
	// DescribePartitions returns the unfenced brokers and the partitions of all topics, including
	// internal ones, grouped by topic.
	DescribePartitions(ctx context.Context) (serving []int, partitions []Partition, err error)
	// StartReassignment starts a reassignment of the given partitions to their listed replicas.
	StartReassignment(ctx context.Context, to []Partition) error
	// ThrottleReplication limits the replication rate of the given leader and follower replicas.
	// The throttle stays in place until the returned function is called.
	ThrottleReplication(
		ctx context.Context,
		rate unit.ByteRate,
		leaders, followers []Partition,
	) (lift func(context.Context) error, err error)
	// ElectPreferredLeaders triggers a preferred leader election.
	ElectPreferredLeaders(ctx context.Context) error
}

// A Partition is the state of a partition as reported by the brokers.
type Partition struct {
	TopicName               string
	TopicIndex, PartitionID int // TopicIndex is an index into Spec.Topics, or larger for an internal topic
	Leader                  int // broker ID; 0 if there is no leader
	Replicas, ISR           []int
	ReplicationFactor       int // number of replicas that the partition has when it is not being reassigned
}

func (p Partition) withReplicas(replicas []int) Partition {
	p.Replicas = replicas
	return p
}

func (p Partition) isSamePartition(other Partition) bool {
	return p.TopicName == other.TopicName && p.PartitionID == other.PartitionID
}

// An AdminTask is a long-running operation on the cluster: a partition reassignment, a broker
// replacement or a rolling restart by the Kubernetes operator.
type AdminTask struct {
	FaultIndex       int       // index into Spec.Faults; -1 for a replacement that the operator initiated
	Start, End       time.Time // when the task started and finished; End is zero while it is running
	replacedBrokerID int       // ID of the broker being replaced; 0 if none
}

// AdminTasks returns the reassignments, broker replacements and operator rolling restarts that have
// been started so far.
func (e *Executor) AdminTasks() []AdminTask {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Clone(e.adminTasks)
}

func (e *Executor) beginAdminTask(t AdminTask) (taskIndex int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.adminTasks = append(e.adminTasks, t)
	return len(e.adminTasks) - 1
}

func (e *Executor) endAdminTask(taskIndex int) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.adminTasks[taskIndex].End = time.Now()
}

// throttleRemovalTimeout limits how long the removal of a replication throttle may take. The
// removal is attempted even if the run has been canceled.
const throttleRemovalTimeout = 15 * time.Second

// withReplicationThrottle sets a replication throttle, calls do, and then removes the throttle. The
// time spent setting the throttle is excluded from the duration of the admin task.
func (e *Executor) withReplicationThrottle(
	ctx context.Context,
	task int,
	rate unit.ByteRate,
	leaders, followers []Partition,
	do func() error,
) error {
	if rate == scenario.Unthrottled {
		return do()
	}
	requestedAt := time.Now()
	lift, err := e.testbed.ThrottleReplication(ctx, rate, leaders, followers)
	if err != nil {
		return err
	}
	e.mutex.Lock()
	e.adminTasks[task].Start = e.adminTasks[task].Start.Add(time.Since(requestedAt))
	e.mutex.Unlock()
	err = do()
	liftCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), throttleRemovalTimeout)
	defer cancel()
	return errors.Join(err, lift(liftCtx))
}

// awaitReassignments waits until no partition selected by isRelevant is being reassigned, and
// returns all partitions. settled is false if ctx is done first.
func (e *Executor) awaitReassignments(
	ctx context.Context,
	isRelevant func(Partition) bool,
) (all []Partition, settled bool) {
	settled = e.pollUntil(ctx, func() (_ bool, err error) {
		_, all, err = e.testbed.DescribePartitions(ctx)
		return !slices.ContainsFunc(all, func(p Partition) bool {
			return len(p.Replicas) > p.ReplicationFactor && isRelevant(p)
		}), err
	})
	return all, settled
}

// injectReassignment moves partitions to the same target replicas that the simulation would choose,
// and waits for the reassignment to complete.
func (e *Executor) injectReassignment(ctx context.Context, i int, f *scenario.Fault) error {
	task := e.beginAdminTask(AdminTask{FaultIndex: i, Start: time.Now()})
	all, settled := e.awaitReassignments(ctx, func(p Partition) bool {
		return f.Move.Topics == nil || slices.Contains(f.Move.Topics, p.TopicIndex)
	})
	if !settled {
		return nil
	}
	assignments := make([][]int, len(all))
	topics := make([]int, len(all))
	for p := range all {
		assignments[p] = all[p].Replicas
		topics[p] = all[p].TopicIndex
	}
	var from, to, added []Partition
	for p, replicas := range scenario.PlanReassignment(e.spec, f, assignments, topics) {
		if replicas != nil {
			from, to = append(from, all[p]), append(to, all[p].withReplicas(replicas))
			added = append(added, all[p].withReplicas(slices.DeleteFunc(slices.Clone(replicas), func(b int) bool {
				return slices.Contains(assignments[p], b)
			})))
		}
	}
	brokers := f.Move.Fill
	if f.Kind == scenario.RemoveBroker {
		brokers = []int{f.Target.Node}
	}
	e.recordFaultInjected(i, time.Now(), brokers)
	return e.withReplicationThrottle(ctx, task, f.Move.Throttle, from, added, func() error {
		if err := e.testbed.StartReassignment(ctx, to); err != nil || !e.awaitPartitionStates(ctx, to,
			func(current, want Partition) bool { return slices.Equal(current.Replicas, want.Replicas) }) {
			return err
		}
		e.endAdminTask(task)
		if f.Kind != scenario.RemoveBroker {
			return nil
		}
		return e.decommissionBroker(ctx, f.Target.Node)
	})
}

// awaitPartitionStates waits until matches(current, want) has returned true for each partition in
// wanted. It returns false if ctx is done first.
func (e *Executor) awaitPartitionStates(
	ctx context.Context,
	wanted []Partition,
	matches func(current, want Partition) bool,
) bool {
	wanted = slices.Clone(wanted)
	return e.pollUntil(ctx, func() (bool, error) {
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
	e.removedBrokerIDs = append(e.removedBrokerIDs, node)
	e.mutex.Unlock()
	if e.nodeStateOf(node) != nodeRunning {
		return nil
	}
	_, err := e.applyNodeFault(ctx, scenario.BrokerStop, node)
	return err
}

func (e *Executor) isBrokerRemoved(node int) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return slices.Contains(e.removedBrokerIDs, node)
}

func (e *Executor) injectBrokerReplacement(ctx context.Context, i int, f *scenario.Fault) error {
	nodes, why, err := e.resolveTargetNodes(ctx, f, &f.Target)
	if why != "" {
		e.recordFaultSkipped(i, why)
	}
	if why != "" || err != nil {
		return err
	}
	e.recordFaultInjected(i, time.Now(), nodes)
	return e.replaceBroker(ctx,
		e.beginAdminTask(AdminTask{FaultIndex: i, Start: time.Now(), replacedBrokerID: nodes[0]}), f.Move)
}

// replaceBroker stops the broker that the admin task replaces, restarts it with an empty disk, and
// waits until it has rejoined the ISR of each of its partitions.
func (e *Executor) replaceBroker(ctx context.Context, task int, move *scenario.ReplicaMove) error {
	t := e.AdminTasks()[task]
	node := t.replacedBrokerID
	all, settled := e.awaitReassignments(ctx, func(Partition) bool { return false })
	if !settled {
		return nil
	}
	var others, onBroker []Partition
	for _, p := range all {
		if slices.Contains(p.Replicas, node) {
			others = append(others, p.withReplicas(slices.DeleteFunc(slices.Clone(p.Replicas), func(b int) bool {
				return b == node
			})))
			onBroker = append(onBroker, p.withReplicas([]int{node}))
		}
	}
	return e.withReplicationThrottle(ctx, task, move.Throttle, others, onBroker, func() error {
		if err := e.stopAndWipeBroker(ctx, node); err != nil {
			return err
		}
		// The broker must be fenced first, or its old registration would be mistaken for the new one. Polling begins
		// during the downtime, because the end of another fault can restart the broker early.
		downtime, cancel := context.WithTimeout(ctx, move.Away)
		defer cancel()
		wasFenced := e.awaitFenced(downtime, node)
		<-downtime.Done()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		at, err := e.restartNode(ctx, node, time.Now())
		if err != nil {
			return err
		}
		if t.FaultIndex >= 0 {
			e.updateOutcome(t.FaultIndex, func(a *InjectionOutcome) { a.HealedAt = at })
		}
		if (wasFenced || e.awaitFenced(ctx, node)) &&
			e.pollUntil(ctx, func() (bool, error) { return e.testbed.IsServing(ctx, node) }) &&
			e.awaitPartitionStates(ctx, onBroker, func(current, _ Partition) bool {
				return slices.Contains(current.ISR, node) || !slices.Contains(current.Replicas, node)
			}) {
			e.endAdminTask(task)
		}
		return nil
	})
}

// awaitFenced waits until a broker is not serving. It returns false if ctx is done first.
func (e *Executor) awaitFenced(ctx context.Context, node int) bool {
	return e.pollUntil(ctx, func() (bool, error) {
		isServing, err := e.testbed.IsServing(ctx, node)
		return !isServing, err
	})
}

// stopAndWipeBroker stops a broker, gracefully if it is running, and deletes its data.
func (e *Executor) stopAndWipeBroker(ctx context.Context, node int) (err error) {
	defer e.lockNode(node)()
	switch e.nodeStateOf(node) {
	case nodeRunning:
		_, err = e.applyNodeFault(ctx, scenario.BrokerStop, node)
	case nodePaused:
		_, err = e.applyNodeFault(ctx, scenario.BrokerCrash, node)
	case nodeStopping, nodeDown:
	}
	if err == nil && e.nodeStateOf(node) == nodeStopping {
		_, err = e.testbed.WaitForExit(ctx, node)
	}
	if err != nil {
		return err
	}
	e.setNodeState(node, nodeDown)
	return e.testbed.DeleteData(ctx, node)
}
