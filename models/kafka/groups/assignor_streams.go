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
	Lag      int64 // changelog records that it has yet to restore
}

// A Placement lists the instances that run a task.
type Placement struct {
	Active   int
	Standbys []int // including warm-up replicas
}

func (p *Placement) has(instance int) bool {
	return p.Active == instance || slices.Contains(p.Standbys, instance)
}

// StreamsGroup is what the leader of a Kafka Streams group has to place tasks with.
type StreamsGroup struct {
	Config    scenario.StreamsConfig
	Instances [][]Owner       // the threads of each instance, as positions in the roster; none is empty
	Replicas  [][]TaskReplica // by task, in the order of instances
	EmptyLag  int64           // the lag of an instance that has no replica of a task
}

// PlaceTasks starts from a balanced placement. A task whose intended instance has not caught up stays
// on one that has, and a limited number of such tasks get a warm-up replica. Probe reports whether the
// placement is provisional, so that a probing rebalance must follow.
func (s *StreamsGroup) PlaceTasks() (tasks []Placement, probe bool) {
	p := placer{StreamsGroup: s, tasks: make([]Placement, len(s.Replicas)), load: make([]int, len(s.Instances)), warmups: s.Config.MaxWarmups}
	p.balance()
	// Tasks with the fewest caught-up instances get the warm-up replicas first.
	order := make([]int, len(p.tasks))
	for t := range order {
		order[t] = t
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(p.caughtUp(a), p.caughtUp(b)) })
	warming := make([]int, len(p.tasks))
	for _, t := range order {
		warming[t] = p.deferActive(t)
	}
	for _, t := range order {
		for _, instance := range slices.Clone(p.tasks[t].Standbys) {
			if instance != warming[t] {
				p.deferStandby(t, instance)
			}
		}
	}
	return p.tasks, p.probe
}

// noInstance is the result of a search that found none.
const noInstance = -1

// placer holds a placement under construction.
type placer struct {
	*StreamsGroup
	tasks   []Placement
	load    []int // active and standby tasks, by instance
	warmups int   // warm-up replicas that may still be assigned
	probe   bool
}

// balance deals the active tasks out to the instances in turn, regardless of where they ran before,
// and puts each standby on the least loaded instance that does not have the task.
func (p *placer) balance() {
	var turns []int // each instance once for each of its threads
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
				if p.isLighter(i, best) && !p.tasks[t].has(i) {
					best = i
				}
			}
			p.addStandby(t, best)
		}
	}
}

// isLighter reports whether instance a has fewer tasks per thread than b, which may be noInstance.
func (p *placer) isLighter(a, b int) bool {
	return b == noInstance || p.load[a]*len(p.Instances[b]) < p.load[b]*len(p.Instances[a])
}

func (p *placer) addStandby(task, instance int) {
	p.tasks[task].Standbys = append(p.tasks[task].Standbys, instance)
	p.load[instance]++
}

// caughtUp counts the replicas of a task that are within acceptable.recovery.lag.
func (p *placer) caughtUp(task int) (n int) {
	for _, r := range p.Replicas[task] {
		if r.Lag <= p.Config.AcceptableLag {
			n++
		}
	}
	return n
}

// substitute finds an eligible instance that is better prepared for a task than the intended one: the
// least loaded one that has caught up, or else the one with the smallest lag. It returns noInstance if
// the intended instance has caught up or no other is ahead of it.
func (p *placer) substitute(task, intended int, eligible func(TaskReplica) bool) int {
	least := p.EmptyLag
	if i := slices.IndexFunc(p.Replicas[task], func(r TaskReplica) bool { return r.Instance == intended }); i >= 0 {
		least = p.Replicas[task][i].Lag
	}
	if least <= p.Config.AcceptableLag {
		return noInstance
	}
	ready, nearest := noInstance, noInstance
	for _, r := range p.Replicas[task] {
		switch {
		case !eligible(r):
		case r.Lag <= p.Config.AcceptableLag:
			if p.isLighter(r.Instance, ready) {
				ready = r.Instance
			}
		case r.Lag < least:
			nearest, least = r.Instance, r.Lag
		}
	}
	if ready != noInstance {
		return ready
	}
	return nearest
}

// deferActive keeps a task on a better prepared instance than its intended one, preferring a caught-up
// standby. It returns the instance that got a warm-up replica, or noInstance.
func (p *placer) deferActive(task int) int {
	x := &p.tasks[task]
	intended := x.Active
	source := p.substitute(task, intended, func(r TaskReplica) bool {
		return r.Lag <= p.Config.AcceptableLag && slices.Contains(x.Standbys, r.Instance)
	})
	if source == noInstance {
		source = p.substitute(task, intended, func(TaskReplica) bool { return true })
	}
	if source == noInstance {
		return noInstance
	}
	x.Active, p.probe = source, true
	if i := slices.Index(x.Standbys, source); i >= 0 { // the two swap roles, which needs no warm-up replica
		x.Standbys[i] = intended
		return noInstance
	}
	p.load[source]++
	p.load[intended]--
	if p.warmups == 0 {
		return noInstance
	}
	p.warmups--
	p.addStandby(task, intended)
	return intended
}

// deferStandby does the same for a standby, which stays on its intended instance as a warm-up replica
// if one is left.
func (p *placer) deferStandby(task, intended int) {
	x := &p.tasks[task]
	source := p.substitute(task, intended, func(r TaskReplica) bool { return !x.has(r.Instance) })
	if source == noInstance {
		return
	}
	p.probe = true
	p.addStandby(task, source)
	if p.warmups > 0 {
		p.warmups--
		return
	}
	x.Standbys = slices.DeleteFunc(x.Standbys, func(i int) bool { return i == intended })
	p.load[intended]--
}

// Plan spreads the active tasks of each instance evenly over its threads, and keeps them with their
// present thread where it can. In the cooperative protocol, a task that must change hands has no owner
// until the present one has revoked it and the group rebalances again (StreamsPartitionAssignor.java).
func (s *StreamsGroup) Plan(roster *Roster, tasks []Placement, cooperative bool) *Plan {
	plan := Plan{Members: make([]MemberKey, len(roster.Members)), Owners: slices.Repeat([]Owner{NoOwner}, len(tasks))}
	for i, m := range roster.Members {
		plan.Members[i] = m.Key
	}
	present := presentOwners(roster, len(tasks))
	active := make([][]int, len(s.Instances))
	for t := range tasks {
		active[tasks[t].Active] = append(active[tasks[t].Active], t)
	}
	counts := make([]int, len(roster.Members))
	for i, threads := range s.Instances {
		quota, extra := len(active[i])/len(threads), len(active[i])%len(threads)
		var rest []int
		for _, t := range active[i] {
			owner := present[t]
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
			if counts[owner]++; !cooperative || present[t] == NoOwner || present[t] == owner {
				plan.Owners[t] = owner
			}
		}
	}
	return plan.sorted()
}

// presentOwners returns the member that claims each task. Of several claims the newest counts.
func presentOwners(roster *Roster, tasks int) []Owner {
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
