package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A statefulGroupTracker tracks which members of a stateful group hold the state of each partition.
// All partitions have equally large state. A new owner restores the state before it consumes, and
// continues from the last checkpoint. A member that regains a partition without having restarted
// still has its state.
type statefulGroupTracker struct {
	restoreTime            time.Duration // time to restore the state of one partition
	stateHolderByPartition []stateHolder // the member that last restored each partition's state
	restoreEndByMember     []sim.Time    // time at which each member finishes its queued restores
	// taskStores tracks the state stores of a Kafka Streams group, which does not use
	// stateHolderByPartition or restoreEndByMember. It is nil in any other group.
	taskStores *taskStores
}

// A stateHolder identifies the member that last restored a partition's state.
type stateHolder struct {
	member      int32
	incarnation int64 // incarnation of the member's process
}

// newStatefulGroupTracker returns the state tracker of a group, or nil if the group is stateless.
func (g *Group) newStatefulGroupTracker() *statefulGroupTracker {
	state := g.Spec.State
	if state == nil {
		return nil
	}
	k := &statefulGroupTracker{
		restoreTime:            state.Restore.TransferTime(state.Size / unit.Bytes(len(g.Partitions))),
		stateHolderByPartition: make([]stateHolder, len(g.Partitions)), restoreEndByMember: make([]sim.Time, g.Spec.MaxMembers()),
	}
	if g.Spec.UsesWarmupReplicas() {
		k.taskStores = g.newTaskStores(k.restoreTime)
	}
	return k
}

// setStateHolder records that a member holds the state of partition p.
func (t *statefulGroupTracker) setStateHolder(g *Group, p, member int32) {
	if t != nil {
		t.stateHolderByPartition[p] = stateHolder{member, g.Membership.Members[member].Incarnation}
	}
}

// delayUntilRestored delays a partition that is assigned to a member at the given time until the
// member has restored its state.
func (g *Group) delayUntilRestored(p, member int32, at sim.Time) {
	if g.Spec.UsesWarmupReplicas() {
		g.stateTracker.taskStores.activateTask(int(p), int(member), at)
		return
	}
	g.Partitions[p].consumableAt = max(g.Partitions[p].consumableAt, g.stateTracker.restorePartition(g, p, member, at))
}

// restorePartition queues the restore of a partition's state on a member, and returns when it
// finishes. A member restores one partition at a time.
func (t *statefulGroupTracker) restorePartition(g *Group, p, member int32, at sim.Time) sim.Time {
	if t == nil {
		return at
	}
	if slices.Contains(g.growth.unwrittenPartitions, p) ||
		t.stateHolderByPartition[p] == (stateHolder{}) && g.growth.createdCounts != nil {
		t.setStateHolder(g, p, member) // An added partition has no state yet.
		return at
	}
	if holder := (stateHolder{member, g.Membership.Members[member].Incarnation}); t.stateHolderByPartition[p] != holder {
		g.changelog.updateRestoreTime(g)
		t.stateHolderByPartition[p] = holder
		g.changelog.addRestore(max(t.restoreEndByMember[member], at), t.restoreTime)
		t.restoreEndByMember[member] = max(t.restoreEndByMember[member], at).Add(t.restoreTime)
		return t.restoreEndByMember[member]
	}
	x := &g.Partitions[p] // The member still has the state, so drop the redelivered records that it already includes.
	x.backlog = slices.DeleteFunc(x.backlog, func(l backlog.Range) bool { return l.Redelivered })
	return at
}

// minCommitInterval is the lower bound on the commit interval. Committing more often does not
// reduce duplicates below the size of one poll.
const minCommitInterval = 100 * time.Millisecond

// commitInterval returns the time between two commits of a member, or between two checkpoints for a
// stateful group.
func (g *Group) commitInterval() time.Duration {
	if g.Spec.State != nil {
		return g.Spec.State.Checkpoint
	}
	if g.Spec.Delivery == scenario.ExactlyOnce {
		return g.Spec.Writer.CommitEvery
	}
	// The member commits every poll, so auto.commit.interval.ms does not apply.
	if g.Spec.Commit != scenario.CommitAfterProcessing {
		return minCommitInterval
	}
	return max(g.Spec.Config.AutoCommitInterval, minCommitInterval)
}
