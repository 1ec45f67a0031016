package statestore

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// taskStores tracks the state stores of a Kafka Streams group: which pods have a replica of each
// task, and how much each has left to restore. It provides the input of the task assignor and
// triggers the probing rebalances that the assignor requests. Each partition is one task.
//
// A changelog is assumed to receive one record of the input's size for each input record. A replica
// that has caught up stays caught up for as long as it is assigned.
type taskStores struct {
	*restorer
	restoreSecondsPerRecord float64        // seconds to restore one changelog record
	storesByTask            [][]stateStore // replicas of each task's state store, sorted by pod
	restoreEndByTask        []sim.Time     // time at which each task's owner finishes restoring it
	// each member's process incarnation when its pod was last checked for a restart
	incarnationByMember    []int64
	nextProbingRebalanceAt sim.Time // time of the next probing rebalance, or Never
}

// A stateStore is one pod's replica of a task's state.
type stateStore struct {
	pod                     int
	role                    storeRole
	remainingRestoreTime    time.Duration // restore time remaining at restoreStartOrCloseTime
	restoreStartOrCloseTime sim.Time      // when restoring starts; for an unassigned store, when it was closed
}

// A storeRole says whether a state store is active, standby or unassigned. The values are ordered
// by priority: a pod restores its active tasks first.
type storeRole uint8

const (
	activeStore storeRole = iota
	standbyStore
	unassignedStore
)

// stateCleanupDelay is how long an unassigned store stays on disk: the default of
// state.cleanup.delay.ms (StreamsConfig.java).
const stateCleanupDelay = 10 * time.Minute

// remainingRestoreTime returns the time that a store still needs to catch up.
func (s *taskStores) remainingRestoreTime(task int, r *stateStore, now sim.Time) time.Duration {
	if r.role != unassignedStore {
		return max(0, r.remainingRestoreTime-max(0, now.Sub(r.restoreStartOrCloseTime)))
	}
	missed := s.tasks.RecordsBetween(task, timespan.Span{From: r.restoreStartOrCloseTime, To: now})
	seconds := min(missed*s.restoreSecondsPerRecord, (s.fullRestoreTime - r.remainingRestoreTime).Seconds())
	return r.remainingRestoreTime + time.Duration(seconds*float64(time.Second))
}

// changelogLag converts a restore time to a number of changelog records.
func (s *taskStores) changelogLag(left time.Duration) int64 {
	return int64(math.Ceil(left.Seconds() / s.restoreSecondsPerRecord))
}

// assignTasks computes the task assignment for a rebalance, and starts restoring the state stores
// that it assigns.
func (s *taskStores) assignTasks(now sim.Time, roster *groups.GroupMemberList) *groups.GroupAssignment {
	s.updateRestoreTime(s.runningMemberLimit)
	group := groups.StreamsGroup{
		Config: s.spec.Config.Streams, ReplicasByTask: make([][]groups.TaskReplica, len(s.storesByTask)),
		LagWithoutLocalState: s.changelogLag(s.fullRestoreTime),
	}
	if s.membership.IsForming { // The group is forming before the run, so start at time 0 without any state stores.
		now = 0
		clear(s.storesByTask)
	}
	threads := make([][]groups.OwnerIndex, s.spec.MaxPods())
	for i, m := range roster.Members {
		pod := s.spec.PodOfConsumer(int(m.Key.Member))
		threads[pod] = append(threads[pod], groups.OwnerIndex(i))
	}
	var pods []int // pod number of each Kafka Streams instance
	for pod := range threads {
		if len(threads[pod]) > 0 {
			s.wipeIfRestarted(pod, now)
			pods = append(pods, pod)
			group.ThreadsByInstance = append(group.ThreadsByInstance, threads[pod])
		}
	}
	for t := range s.storesByTask {
		s.storesByTask[t] = slices.DeleteFunc(s.storesByTask[t], func(r stateStore) bool {
			return r.role == unassignedStore && now.Sub(r.restoreStartOrCloseTime) > stateCleanupDelay
		})
		for i := range s.storesByTask[t] {
			if instance, present := slices.BinarySearch(pods, s.storesByTask[t][i].pod); present {
				group.ReplicasByTask[t] = append(group.ReplicasByTask[t], groups.TaskReplica{
					InstanceIndex: instance,
					ChangelogLag:  s.changelogLag(s.remainingRestoreTime(t, &s.storesByTask[t][i], now)),
				})
			}
		}
	}
	tasks, probe := group.PlaceTasks()
	for t := range tasks {
		s.applyPlacement(t, &tasks[t], pods, now)
	}
	s.scheduleRestores(now)
	s.nextProbingRebalanceAt = sim.Never
	if probe && group.Config.ProbingInterval < sim.Never.Sub(now) {
		s.nextProbingRebalanceAt = now.Add(group.Config.ProbingInterval)
	}
	return group.AssignToThreads(roster, tasks, s.spec.Protocol == scenario.Cooperative)
}

// applyPlacement gives the stores of a task their new roles.
func (s *taskStores) applyPlacement(task int, p *groups.TaskPlacement, pods []int, now sim.Time) {
	for i := range s.storesByTask[task] {
		if r := &s.storesByTask[task][i]; r.role != unassignedStore {
			s.setRole(task, r.pod, unassignedStore, now)
		}
	}
	s.setRole(task, pods[p.ActiveInstance], activeStore, now)
	for _, instance := range p.StandbyInstances {
		s.setRole(task, pods[instance], standbyStore, now)
	}
}

// findStore returns the position of a pod's store among the replicas of a task.
func (s *taskStores) findStore(task, pod int) (at int, found bool) {
	return slices.BinarySearchFunc(s.storesByTask[task], pod, func(r stateStore, pod int) int {
		return cmp.Compare(r.pod, pod)
	})
}

// setRole changes the role of a pod's store, and creates an empty store if the pod has none.
func (s *taskStores) setRole(task, pod int, role storeRole, now sim.Time) {
	at, found := s.findStore(task, pod)
	r := stateStore{pod: pod, role: role, restoreStartOrCloseTime: now}
	if found {
		r.remainingRestoreTime = s.remainingRestoreTime(task, &s.storesByTask[task][at], now)
		s.storesByTask[task][at] = r
		return
	}
	if !s.membership.IsForming {
		r.remainingRestoreTime = s.fullRestoreTime
	}
	s.storesByTask[task] = slices.Insert(s.storesByTask[task], at, r)
}

// wipeIfRestarted empties the stores of a pod whose consumers have all restarted since the last check,
// and reports whether it did. A pod does not keep its disk.
func (s *taskStores) wipeIfRestarted(pod int, now sim.Time) bool {
	up := false
	survived := false
	for i := range s.spec.ConsumersOfPod(pod) {
		if m := &s.membership.Members[i]; m.Up {
			up = true
			survived = survived || m.Incarnation == s.incarnationByMember[i]
			s.incarnationByMember[i] = m.Incarnation
		}
	}
	if !up || survived || s.membership.IsForming {
		return false
	}
	for t := range s.storesByTask {
		if at, found := s.findStore(t, pod); found {
			s.storesByTask[t][at].remainingRestoreTime = s.fullRestoreTime
			s.storesByTask[t][at].restoreStartOrCloseTime = now
		}
	}
	return true
}

// scheduleRestores plans the remaining restores. Each consumer of a pod restores one store at a
// time: active tasks first, and among equals the store that is closest to completion.
func (s *taskStores) scheduleRestores(now sim.Time) {
	type job struct {
		task int
		*stateStore
	}
	var jobs []job
	for t := range s.storesByTask {
		for i := range s.storesByTask[t] {
			if r := &s.storesByTask[t][i]; r.role != unassignedStore {
				r.remainingRestoreTime = s.remainingRestoreTime(t, r, now)
				r.restoreStartOrCloseTime = now
				if r.remainingRestoreTime > 0 {
					jobs = append(jobs, job{t, r})
				}
			}
		}
	}
	slices.SortStableFunc(jobs, func(a, b job) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.remainingRestoreTime, b.remainingRestoreTime))
	})
	spec := s.spec
	busy := make([]time.Duration, spec.MaxMembers())
	s.changelog.cancelRestores(now)
	for _, j := range jobs {
		consumers := busy[j.pod*spec.ConsumersPerPod():][:spec.ConsumersPerPod()]
		next := &consumers[slices.Index(consumers, slices.Min(consumers))]
		j.restoreStartOrCloseTime, *next = now.Add(*next), *next+j.remainingRestoreTime
		s.changelog.addRestore(j.restoreStartOrCloseTime, j.remainingRestoreTime)
		if owner, isOwned := s.tasks.Owner(j.task); isOwned && spec.PodOfConsumer(owner) == j.pod &&
			s.restoreEndByTask[j.task] > now {
			s.setRestoredTime(j.task, j.restoreStartOrCloseTime.Add(j.remainingRestoreTime))
		}
	}
}

// activateTask delays a task that a member has just received until the member's pod has restored
// it.
func (s *taskStores) activateTask(task, member int, at sim.Time) {
	pod := s.spec.PodOfConsumer(member)
	// Check for a restart here too, because a static member that restarts gets its tasks back
	// without a rebalance.
	wiped := s.wipeIfRestarted(pod, at)
	if i, found := s.findStore(task, pod); wiped || !found || s.storesByTask[task][i].role != activeStore {
		s.setRole(task, pod, activeStore, at)
		s.scheduleRestores(at)
	}
	i, _ := s.findStore(task, pod)
	r := &s.storesByTask[task][i]
	s.setRestoredTime(task, max(at, r.restoreStartOrCloseTime.Add(r.remainingRestoreTime)))
}

// setRestoredTime sets the time at which a task's owner can start to process the task.
func (s *taskStores) setRestoredTime(task int, at sim.Time) {
	s.tasks.Delay(task, at, s.restoreEndByTask[task])
	s.restoreEndByTask[task] = at
}
