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

// taskStores tracks the state stores of a Kafka Streams group: which pods have a replica of each task,
// and how much each has left to restore. It feeds the task assignor, and triggers the probing
// rebalances that the assignor asks for. Each partition is one task.
//
// A changelog is assumed to get one record of the input's size for each input record. A replica that
// has caught up stays caught up for as long as it is assigned.
type taskStores struct {
	g        *readers
	load     time.Duration // time to restore one task from scratch
	record   float64       // seconds to restore one changelog record
	replicas [][]store     // by task, in the order of pods
	restored []sim.Time    // by task: when its owner finishes restoring it
	lives    []int64       // by member: its incarnation when its pod was last checked
	probeAt  sim.Time      // the next probing rebalance, or Never
}

// A store is one pod's replica of a task's state.
type store struct {
	pod  int
	role storeRole
	left time.Duration // restore time that remains at from
	from sim.Time      // when restoring starts; for an unassigned store, when it was closed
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

// newTaskStores makes the group assign its tasks as Kafka Streams does.
func (g *readers) newTaskStores(load time.Duration) *taskStores {
	s := &taskStores{
		g: g, load: load, record: max(g.size, 1) / float64(g.spec.State.Restore), probeAt: sim.Never,
		replicas: make([][]store, len(g.parts)), restored: make([]sim.Time, len(g.parts)), lives: make([]int64, g.spec.MostMembers()),
	}
	g.crew.Assign = s.assign
	return s
}

// remaining is the time that a store needs to catch up from now on.
func (s *taskStores) remaining(task int, r *store, now sim.Time) time.Duration {
	if r.role != unassignedStore {
		return max(0, r.left-max(0, now.Sub(r.from)))
	}
	x, missed := &s.g.parts[task], 0.0
	for k := range s.g.streams {
		if in := &s.g.streams[k]; in.topic == x.topic {
			missed += in.share(x.number) * in.records(r.from, now)
		}
	}
	return r.left + time.Duration(min(missed*s.record, (s.load-r.left).Seconds())*float64(time.Second))
}

// lag converts a restore time to changelog records.
func (s *taskStores) lag(left time.Duration) int64 {
	return int64(math.Ceil(left.Seconds() / s.record))
}

// assign computes the plan of a rebalance, and starts restoring the replicas that it assigns.
func (s *taskStores) assign(now sim.Time, roster *groups.Roster) *groups.Plan {
	group := groups.StreamsGroup{Config: s.g.spec.Config.Streams, Replicas: make([][]groups.TaskReplica, len(s.replicas)), EmptyLag: s.lag(s.load)}
	if s.g.crew.Gathering { // the run has not begun, so restoring takes no time
		now = 0
		clear(s.replicas)
	}
	threads := make([][]groups.Owner, s.g.spec.MostPods())
	for i, m := range roster.Members {
		pod := s.g.spec.PodOf(int(m.Key.Member))
		threads[pod] = append(threads[pod], groups.Owner(i))
	}
	var pods []int // by instance
	for pod := range threads {
		if len(threads[pod]) > 0 {
			s.wipeIfRestarted(pod, now)
			pods, group.Instances = append(pods, pod), append(group.Instances, threads[pod])
		}
	}
	for t := range s.replicas {
		s.replicas[t] = slices.DeleteFunc(s.replicas[t], func(r store) bool {
			return r.role == unassignedStore && now.Sub(r.from) > stateCleanupDelay
		})
		for i := range s.replicas[t] {
			if instance, present := slices.BinarySearch(pods, s.replicas[t][i].pod); present {
				group.Replicas[t] = append(group.Replicas[t], groups.TaskReplica{Instance: instance, Lag: s.lag(s.remaining(t, &s.replicas[t][i], now))})
			}
		}
	}
	tasks, probe := group.PlaceTasks()
	for t := range tasks {
		s.place(t, &tasks[t], pods, now)
	}
	s.schedule(now)
	if s.probeAt = sim.Never; probe && group.Config.ProbingInterval < sim.Never.Sub(now) {
		s.probeAt = now.Add(group.Config.ProbingInterval)
	}
	return group.Plan(roster, tasks, s.g.spec.Protocol == scenario.Cooperative)
}

// place gives the stores of a task their new roles.
func (s *taskStores) place(task int, p *groups.Placement, pods []int, now sim.Time) {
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

// find returns the position of a pod's store among the replicas of a task.
func (s *taskStores) find(task, pod int) (at int, found bool) {
	return slices.BinarySearchFunc(s.replicas[task], pod, func(r store, pod int) int { return cmp.Compare(r.pod, pod) })
}

// setRole changes the role of a pod's store, and creates an empty store if the pod has none.
func (s *taskStores) setRole(task, pod int, role storeRole, now sim.Time) {
	at, found := s.find(task, pod)
	r := store{pod: pod, role: role, from: now}
	if found {
		r.left = s.remaining(task, &s.replicas[task][at], now)
		s.replicas[task][at] = r
		return
	}
	if !s.g.crew.Gathering {
		r.left = s.load
	}
	s.replicas[task] = slices.Insert(s.replicas[task], at, r)
}

// wipeIfRestarted empties the stores of a pod whose consumers have all restarted since the last check,
// and reports whether it did. A pod does not keep its disk.
func (s *taskStores) wipeIfRestarted(pod int, now sim.Time) bool {
	up, survived := false, false
	for i := range s.g.spec.ConsumersOf(pod) {
		if m := &s.g.crew.Members[i]; m.Up {
			up, survived = true, survived || m.Life == s.lives[i]
			s.lives[i] = m.Life
		}
	}
	if !up || survived || s.g.crew.Gathering {
		return false
	}
	for t := range s.replicas {
		if at, found := s.find(t, pod); found {
			s.replicas[t][at].left, s.replicas[t][at].from = s.load, now
		}
	}
	return true
}

// schedule plans the remaining restores. Each consumer of a pod restores one store at a time: active
// tasks first, and among equals the store that is closest to done.
func (s *taskStores) schedule(now sim.Time) {
	type job struct {
		task int
		*store
	}
	var jobs []job
	for t := range s.replicas {
		for i := range s.replicas[t] {
			if r := &s.replicas[t][i]; r.role != unassignedStore {
				if r.left, r.from = s.remaining(t, r, now), now; r.left > 0 {
					jobs = append(jobs, job{t, r})
				}
			}
		}
	}
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Or(cmp.Compare(a.role, b.role), cmp.Compare(a.left, b.left)) })
	spec := s.g.spec
	busy := make([]time.Duration, spec.MostMembers())
	for _, j := range jobs {
		consumers := busy[j.pod*spec.PerPod():][:spec.PerPod()]
		next := &consumers[slices.Index(consumers, slices.Min(consumers))]
		j.from, *next = now.Add(*next), *next+j.left
		if owner := s.g.parts[j.task].owner; owner != noOwner && spec.PodOf(int(owner)) == j.pod && s.restored[j.task] > now {
			s.setRestored(j.task, j.from.Add(j.left))
		}
	}
}

// setRestored changes when a task's owner can start to process it.
func (s *taskStores) setRestored(task int, at sim.Time) {
	x := &s.g.parts[task]
	if x.ready <= s.restored[task] { // otherwise a broker fault delays the partition for longer
		x.ready = at
	}
	x.ready, s.restored[task] = max(x.ready, at), at
}

// take delays a task that a member has just received until the member's pod has restored it.
func (s *taskStores) take(task, member int, at sim.Time) {
	pod := s.g.spec.PodOf(member)
	// A static member that restarts gets its tasks back without a rebalance.
	wiped := s.wipeIfRestarted(pod, at)
	if i, found := s.find(task, pod); wiped || !found || s.replicas[task][i].role != activeStore {
		s.setRole(task, pod, activeStore, at)
		s.schedule(at)
	}
	i, _ := s.find(task, pod)
	r := &s.replicas[task][i]
	s.setRestored(task, max(at, r.from.Add(r.left)))
}

// nextProbe is the earliest time at which a probing rebalance can be due, including one that a
// rebalance after now schedules.
func (k *keeper) nextProbe(now sim.Time) sim.Time {
	if k == nil || k.streams == nil {
		return sim.Never
	}
	return min(k.streams.probeAt, now.Add(min(k.streams.g.spec.Config.Streams.ProbingInterval, 24*time.Hour)))
}

// probe starts a probing rebalance if one is due.
func (g *readers) probe() {
	if g.state.nextProbe(g.now) > g.now {
		return
	}
	g.state.streams.probeAt, g.calm = sim.Never, 0
	g.crew.Wake(time.Duration(g.draws.Float64() * float64(g.spec.Config.HeartbeatInterval)))
	g.crew.EnforceRebalance()
}
