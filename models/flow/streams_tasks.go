package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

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
	group            *consumerGroup
	fullRestoreTime  time.Duration  // time to restore one task from scratch
	secondsPerRecord float64        // seconds to restore one changelog record
	replicas         [][]stateStore // by task, sorted by pod
	restoredAt       []sim.Time     // by task: when its owner finishes restoring it
	incarnations     []int64        // by member: its incarnation when its pod was last checked
	probeAt          sim.Time       // the next probing rebalance, or Never
}

// A stateStore is one pod's replica of a task's state.
type stateStore struct {
	pod         int
	role        storeRole
	restoreLeft time.Duration // restore time remaining as of the time in from
	from        sim.Time      // when restoring starts; for an unassigned store, when it was closed
}

// storeRole is ordered by priority: a pod restores its active tasks first.
type storeRole uint8

const (
	activeStore storeRole = iota
	standbyStore
	unassignedStore
)

// stateCleanupDelay is how long an unassigned store stays on disk: the default of
// state.cleanup.delay.ms (StreamsConfig.java).
const stateCleanupDelay = 10 * time.Minute

// newTaskStores returns the state stores of a Kafka Streams group and installs the Streams task
// assignor.
func (g *consumerGroup) newTaskStores(load time.Duration) *taskStores {
	s := &taskStores{
		group: g, fullRestoreTime: load, secondsPerRecord: max(g.recordBytes, 1) / float64(g.spec.State.Restore), probeAt: sim.Never,
		replicas: make([][]stateStore, len(g.partitions)), restoredAt: make([]sim.Time, len(g.partitions)), incarnations: make([]int64, g.spec.MaxMembers()),
	}
	g.membership.Assign = s.assign
	return s
}

// remainingRestoreTime returns the time that a store still needs to catch up.
func (s *taskStores) remainingRestoreTime(task int, r *stateStore, now sim.Time) time.Duration {
	if r.role != unassignedStore {
		return max(0, r.restoreLeft-max(0, now.Sub(r.from)))
	}
	x, missed := &s.group.partitions[task], 0.0
	for k := range s.group.streams {
		if in := &s.group.streams[k]; in.topic == x.topic {
			missed += in.partitionShare(x.number) * in.records(r.from, now)
		}
	}
	return r.restoreLeft + time.Duration(min(missed*s.secondsPerRecord, (s.fullRestoreTime-r.restoreLeft).Seconds())*float64(time.Second))
}

// changelogLag converts a restore time to a number of changelog records.
func (s *taskStores) changelogLag(left time.Duration) int64 {
	return int64(math.Ceil(left.Seconds() / s.secondsPerRecord))
}

// assign computes the plan of a rebalance, and starts restoring the replicas that it assigns.
func (s *taskStores) assign(now sim.Time, roster *groups.Roster) *groups.Plan {
	group := groups.StreamsGroup{Config: s.group.spec.Config.Streams, Replicas: make([][]groups.TaskReplica, len(s.replicas)), EmptyLag: s.changelogLag(s.fullRestoreTime)}
	if s.group.membership.IsForming { // the run has not begun, so restoring takes no time
		now = 0
		clear(s.replicas)
	}
	threads := make([][]groups.Owner, s.group.spec.MaxPods())
	for i, m := range roster.Members {
		pod := s.group.spec.PodOf(int(m.Key.Member))
		threads[pod] = append(threads[pod], groups.Owner(i))
	}
	var pods []int // pod number of each instance
	for pod := range threads {
		if len(threads[pod]) > 0 {
			s.wipeIfRestarted(pod, now)
			pods, group.Instances = append(pods, pod), append(group.Instances, threads[pod])
		}
	}
	for t := range s.replicas {
		s.replicas[t] = slices.DeleteFunc(s.replicas[t], func(r stateStore) bool {
			return r.role == unassignedStore && now.Sub(r.from) > stateCleanupDelay
		})
		for i := range s.replicas[t] {
			if instance, present := slices.BinarySearch(pods, s.replicas[t][i].pod); present {
				group.Replicas[t] = append(group.Replicas[t], groups.TaskReplica{Instance: instance, Lag: s.changelogLag(s.remainingRestoreTime(t, &s.replicas[t][i], now))})
			}
		}
	}
	tasks, probe := group.PlaceTasks()
	for t := range tasks {
		s.applyPlacement(t, &tasks[t], pods, now)
	}
	s.scheduleRestores(now)
	if s.probeAt = sim.Never; probe && group.Config.ProbingInterval < sim.Never.Sub(now) {
		s.probeAt = now.Add(group.Config.ProbingInterval)
	}
	return group.AssignToThreads(roster, tasks, s.group.spec.Protocol == scenario.Cooperative)
}

// applyPlacement gives the stores of a task their new roles.
func (s *taskStores) applyPlacement(task int, p *groups.Placement, pods []int, now sim.Time) {
	for i := range s.replicas[task] {
		if r := &s.replicas[task][i]; r.role != unassignedStore {
			s.setRole(task, r.pod, unassignedStore, now)
		}
	}
	s.setRole(task, pods[p.Active], activeStore, now)
	for _, instance := range p.Standbys {
		s.setRole(task, pods[instance], standbyStore, now)
	}
}

// findStore returns the position of a pod's store among the replicas of a task.
func (s *taskStores) findStore(task, pod int) (at int, found bool) {
	return slices.BinarySearchFunc(s.replicas[task], pod, func(r stateStore, pod int) int { return cmp.Compare(r.pod, pod) })
}

// setRole changes the role of a pod's store, and creates an empty store if the pod has none.
func (s *taskStores) setRole(task, pod int, role storeRole, now sim.Time) {
	at, found := s.findStore(task, pod)
	r := stateStore{pod: pod, role: role, from: now}
	if found {
		r.restoreLeft = s.remainingRestoreTime(task, &s.replicas[task][at], now)
		s.replicas[task][at] = r
		return
	}
	if !s.group.membership.IsForming {
		r.restoreLeft = s.fullRestoreTime
	}
	s.replicas[task] = slices.Insert(s.replicas[task], at, r)
}

// wipeIfRestarted empties the stores of a pod whose consumers have all restarted since the last check,
// and reports whether it did. A pod does not keep its disk.
func (s *taskStores) wipeIfRestarted(pod int, now sim.Time) bool {
	up, survived := false, false
	for i := range s.group.spec.ConsumersOf(pod) {
		if m := &s.group.membership.Members[i]; m.Up {
			up, survived = true, survived || m.Incarnation == s.incarnations[i]
			s.incarnations[i] = m.Incarnation
		}
	}
	if !up || survived || s.group.membership.IsForming {
		return false
	}
	for t := range s.replicas {
		if at, found := s.findStore(t, pod); found {
			s.replicas[t][at].restoreLeft, s.replicas[t][at].from = s.fullRestoreTime, now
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
	for t := range s.replicas {
		for i := range s.replicas[t] {
			if r := &s.replicas[t][i]; r.role != unassignedStore {
				if r.restoreLeft, r.from = s.remainingRestoreTime(t, r, now), now; r.restoreLeft > 0 {
					jobs = append(jobs, job{t, r})
				}
			}
		}
	}
	slices.SortStableFunc(jobs, func(a, b job) int {
		return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.restoreLeft, b.restoreLeft))
	})
	spec := s.group.spec
	busy := make([]time.Duration, spec.MaxMembers())
	for _, j := range jobs {
		consumers := busy[j.pod*spec.ConsumersPerPod():][:spec.ConsumersPerPod()]
		next := &consumers[slices.Index(consumers, slices.Min(consumers))]
		j.from, *next = now.Add(*next), *next+j.restoreLeft
		if owner := s.group.partitions[j.task].owner; owner != noOwner && spec.PodOf(int(owner)) == j.pod && s.restoredAt[j.task] > now {
			s.setRestored(j.task, j.from.Add(j.restoreLeft))
		}
	}
}

// setRestored sets the time at which a task's owner can start to process the task.
func (s *taskStores) setRestored(task int, at sim.Time) {
	x := &s.group.partitions[task]
	if x.readyAt <= s.restoredAt[task] { // otherwise a broker fault delays the partition for longer
		x.readyAt = at
	}
	x.readyAt, s.restoredAt[task] = max(x.readyAt, at), at
}

// activateTask delays a task that a member has just received until the member's pod has restored
// it.
func (s *taskStores) activateTask(task, member int, at sim.Time) {
	pod := s.group.spec.PodOf(member)
	// A static member that restarts gets its tasks back without a rebalance.
	wiped := s.wipeIfRestarted(pod, at)
	if i, found := s.findStore(task, pod); wiped || !found || s.replicas[task][i].role != activeStore {
		s.setRole(task, pod, activeStore, at)
		s.scheduleRestores(at)
	}
	i, _ := s.findStore(task, pod)
	r := &s.replicas[task][i]
	s.setRestored(task, max(at, r.from.Add(r.restoreLeft)))
}

// nextProbe returns the earliest time at which a probing rebalance can be due, including one that a
// future rebalance schedules.
func (k *groupState) nextProbe(now sim.Time) sim.Time {
	if k == nil || k.taskStores == nil {
		return sim.Never
	}
	return min(k.taskStores.probeAt, now.Add(min(k.taskStores.group.spec.Config.Streams.ProbingInterval, 24*time.Hour)))
}

// triggerProbingRebalance starts a probing rebalance if one is due.
func (g *consumerGroup) triggerProbingRebalance() {
	if g.state.nextProbe(g.now) > g.now {
		return
	}
	g.state.taskStores.probeAt, g.keepsUpUntil = sim.Never, 0
	g.membership.Wake(time.Duration(g.random.Float64() * float64(g.spec.Config.HeartbeatInterval)))
	g.membership.EnforceRebalance()
}
