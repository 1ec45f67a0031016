package groups

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The default task assignor of Kafka Streams (KIP-441; HighAvailabilityTaskAssignor.java and
// TaskMovement.java in streams/.../internals/assignment). It places stateful tasks on instances, and
// then on the threads of each instance. Each partition of the group is one task.
//
// Kafka orders instances by their random process id. Here the caller chooses the order.

// A TaskReplica is an instance's local copy of a task's state.
type TaskReplica struct {
	Instance int
	Lag      int64 // changelog records that the replica has yet to restore
}

// A Placement lists the instances that run a task.
type Placement struct {
	Active   int
	Standbys []int // instances with a standby or warm-up replica
}

func (p *Placement) hasInstance(instance int) bool {
	return p.Active == instance || slices.Contains(p.Standbys, instance)
}

// StreamsGroup is the input from which the leader of a Kafka Streams group places tasks.
type StreamsGroup struct {
	Config    scenario.StreamsConfig
	Instances [][]Owner       // the threads of each instance, as positions in the roster; none is empty
	Replicas  [][]TaskReplica // by task, in the order of instances
	EmptyLag  int64           // the lag of an instance that has no replica of a task
}

// PlaceTasks assigns tasks to instances, starting from a balanced placement. A task whose intended
// instance has not caught up stays on one that has, and a limited number of such tasks get a
// warm-up replica. The probe result reports whether the placement is provisional, so that a probing
// rebalance must follow.
func (s *StreamsGroup) PlaceTasks() (tasks []Placement, probe bool) {
	p := taskPlacer{StreamsGroup: s, tasks: make([]Placement, len(s.Replicas)), load: make([]int, len(s.Instances)), warmupsLeft: s.Config.MaxWarmups}
	p.balance()
	// Tasks with the fewest caught-up instances get the warm-up replicas first.
	order := make([]int, len(p.tasks))
	for t := range order {
		order[t] = t
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(p.countCaughtUp(a), p.countCaughtUp(b)) })
	warming := make([]int, len(p.tasks))
	for _, t := range order {
		warming[t] = p.deferActiveMove(t)
	}
	for _, t := range order {
		for _, instance := range slices.Clone(p.tasks[t].Standbys) {
			if instance != warming[t] {
				p.deferStandbyMove(t, instance)
			}
		}
	}
	return p.tasks, p.needsProbing
}

// noInstance is returned when no suitable instance exists.
const noInstance = -1

// taskPlacer holds a placement under construction.
type taskPlacer struct {
	*StreamsGroup
	tasks        []Placement
	load         []int // active and standby tasks, by instance
	warmupsLeft  int   // warm-up replicas that may still be assigned
	needsProbing bool
}

// balance assigns the active tasks to the instances round-robin, regardless of where they ran
// before, and puts each standby on the least loaded instance that does not have the task.
func (p *taskPlacer) balance() {
	var turns []int // round-robin order; each instance appears once per thread
	for round, more := 0, true; more; round++ {
		more = false
		for i, threads := range p.Instances {
			if round < len(threads) {
				turns, more = append(turns, i), true
			}
		}
	}
	for t := range p.tasks {
		p.tasks[t].Active = turns[t%len(turns)]
		p.load[p.tasks[t].Active]++
	}
	for t := range p.tasks {
		for range min(p.Config.Standbys, len(p.Instances)-1) {
			best := noInstance
			for i := range p.Instances {
				if p.isLessLoaded(i, best) && !p.tasks[t].hasInstance(i) {
					best = i
				}
			}
			p.addStandby(t, best)
		}
	}
}

// isLessLoaded reports whether instance a has fewer tasks per thread than b, which may be
// noInstance.
func (p *taskPlacer) isLessLoaded(a, b int) bool {
	return b == noInstance || p.load[a]*len(p.Instances[b]) < p.load[b]*len(p.Instances[a])
}

func (p *taskPlacer) addStandby(task, instance int) {
	p.tasks[task].Standbys = append(p.tasks[task].Standbys, instance)
	p.load[instance]++
}

// countCaughtUp counts the replicas of a task that are within acceptable.recovery.lag.
func (p *taskPlacer) countCaughtUp(task int) (n int) {
	for _, r := range p.Replicas[task] {
		if r.Lag <= p.Config.AcceptableLag {
			n++
		}
	}
	return n
}

// findSubstitute returns an eligible instance that is better prepared for a task than the intended
// one: the least loaded one that has caught up, or else the one with the smallest lag. It returns
// noInstance if the intended instance has caught up or no other is ahead of it.
func (p *taskPlacer) findSubstitute(task, intended int, eligible func(TaskReplica) bool) int {
	minLag := p.EmptyLag
	if i := slices.IndexFunc(p.Replicas[task], func(r TaskReplica) bool { return r.Instance == intended }); i >= 0 {
		minLag = p.Replicas[task][i].Lag
	}
	if minLag <= p.Config.AcceptableLag {
		return noInstance
	}
	ready, nearest := noInstance, noInstance
	for _, r := range p.Replicas[task] {
		switch {
		case !eligible(r):
		case r.Lag <= p.Config.AcceptableLag:
			if p.isLessLoaded(r.Instance, ready) {
				ready = r.Instance
			}
		case r.Lag < minLag:
			nearest, minLag = r.Instance, r.Lag
		}
	}
	if ready != noInstance {
		return ready
	}
	return nearest
}

// deferActiveMove keeps an active task on a better prepared instance than its intended one,
// preferring a caught-up standby. It returns the instance that got a warm-up replica, or
// noInstance.
func (p *taskPlacer) deferActiveMove(task int) int {
	x := &p.tasks[task]
	intended := x.Active
	source := p.findSubstitute(task, intended, func(r TaskReplica) bool {
		return r.Lag <= p.Config.AcceptableLag && slices.Contains(x.Standbys, r.Instance)
	})
	if source == noInstance {
		source = p.findSubstitute(task, intended, func(TaskReplica) bool { return true })
	}
	if source == noInstance {
		return noInstance
	}
	x.Active, p.needsProbing = source, true
	if i := slices.Index(x.Standbys, source); i >= 0 { // active and standby swap roles, which needs no warm-up replica
		x.Standbys[i] = intended
		return noInstance
	}
	p.load[source]++
	p.load[intended]--
	if p.warmupsLeft == 0 {
		return noInstance
	}
	p.warmupsLeft--
	p.addStandby(task, intended)
	return intended
}

// deferStandbyMove keeps a standby task on a better prepared instance than its intended one. The
// intended instance gets a warm-up replica if the limit allows.
func (p *taskPlacer) deferStandbyMove(task, intended int) {
	x := &p.tasks[task]
	source := p.findSubstitute(task, intended, func(r TaskReplica) bool { return !x.hasInstance(r.Instance) })
	if source == noInstance {
		return
	}
	p.needsProbing = true
	p.addStandby(task, source)
	if p.warmupsLeft > 0 {
		p.warmupsLeft--
		return
	}
	x.Standbys = slices.DeleteFunc(x.Standbys, func(i int) bool { return i == intended })
	p.load[intended]--
}

// AssignToThreads spreads the active tasks of each instance evenly over its threads, keeping tasks
// on their current thread where possible. In the cooperative protocol, a task that must move has no
// owner until the current owner has revoked it and the group rebalances again
// (StreamsPartitionAssignor.java).
func (s *StreamsGroup) AssignToThreads(roster *Roster, tasks []Placement, cooperative bool) *Plan {
	plan := Plan{Members: make([]MemberKey, len(roster.Members)), Owners: slices.Repeat([]Owner{NoOwner}, len(tasks))}
	for i, m := range roster.Members {
		plan.Members[i] = m.Key
	}
	current := currentOwners(roster, len(tasks))
	active := make([][]int, len(s.Instances))
	for t := range tasks {
		active[tasks[t].Active] = append(active[tasks[t].Active], t)
	}
	counts := make([]int, len(roster.Members))
	for i, threads := range s.Instances {
		quota, extra := len(active[i])/len(threads), len(active[i])%len(threads)
		var rest []int
		for _, t := range active[i] {
			owner := current[t]
			if !slices.Contains(threads, owner) || counts[owner] >= quota+min(extra, 1) {
				rest = append(rest, t)
				continue
			}
			if counts[owner] == quota {
				extra--
			}
			plan.Owners[t] = owner
			counts[owner]++
		}
		for _, t := range rest {
			owner := slices.MinFunc(threads, func(a, b Owner) int { return cmp.Compare(counts[a], counts[b]) })
			if counts[owner]++; !cooperative || current[t] == NoOwner || current[t] == owner {
				plan.Owners[t] = owner
			}
		}
	}
	return plan.withMemberIndex()
}

// currentOwners returns the member that claims each task. If there are several claims, the highest
// generation wins.
func currentOwners(roster *Roster, tasks int) []Owner {
	owners := slices.Repeat([]Owner{NoOwner}, tasks)
	for i, m := range roster.Members {
		for _, t := range m.Owned {
			if other := owners[t]; other == NoOwner || roster.Members[other].Generation < m.Generation {
				owners[t] = Owner(i)
			}
		}
	}
	return owners
}
