// Package nodes models the Kubernetes nodes that consumer pods run on: which pods start immediately
// and which wait for a new node. Both the batch model and the flow model use it.
//
// Pods fill the oldest nodes first. Spare capacity is kept with placeholder pods, as in the
// Kubernetes Cluster Autoscaler ("overprovisioning" in its FAQ): a pod that takes spare capacity
// starts immediately, and a new node is requested at the same moment. A node is removed when it is
// empty and has been unneeded for a while. Pods are never moved to empty a node.
//
// The package schedules no events. Schedule immediately returns when a pod can start, and Release
// returns any waiting pod that can now start sooner. The times passed to successive calls must not
// decrease.
package nodes

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Member identifies one pod of a consumer group by group index and zero-based pod index. A pod
// may run several consumers.
type Member struct{ Group, Index int }

// A PodStart is the time at which a pod's node is ready for it.
type PodStart struct {
	Member
	At sim.Time
}

// Pools holds the node pools of all consumer groups in a run. A nil *Pools has unlimited capacity,
// so every pod starts immediately.
type Pools struct {
	spec        *scenario.Spec
	pools       []pool
	assignments [][]assignment  // indexed by group and pod; nil for a group without nodes
	longestWait []time.Duration // longest completed wait for a node, per group
}

// An assignment is the node on which a pod runs or will run.
type assignment struct {
	node        *node // nil if the pod has no node
	requestedAt sim.Time
}

// New returns the node pools with the initial pods packed onto nodes. It returns nil if no group
// has nodes.
func New(spec *scenario.Spec, begin sim.Time) *Pools {
	var p *Pools
	for g := range spec.Groups {
		n := spec.Groups[g].Nodes
		if n == nil {
			continue
		}
		if p == nil {
			p = &Pools{spec: spec, assignments: make([][]assignment, len(spec.Groups)), longestWait: make([]time.Duration, len(spec.Groups))}
		}
		for len(p.pools) <= n.Pool {
			p.pools = append(p.pools, pool{config: n, billingEnd: begin.Add(spec.Duration)})
		}
		p.assignments[g] = make([]assignment, spec.Groups[g].MaxPods())
		for i := range spec.Groups[g].InitialPods() {
			p.assignments[g][i] = assignment{p.poolOf(g).packInitialPod(begin, Member{g, i}), begin}
		}
	}
	if p != nil {
		p.addSpareCapacity(begin)
	}
	return p
}

// addSpareCapacity adds the spare capacity that the groups keep free to the initial nodes.
func (p *Pools) addSpareCapacity(begin sim.Time) {
	for g := range p.spec.Groups {
		switch n := p.spec.Groups[g].Nodes; {
		case n == nil:
		case n.Reserved:
			for range n.Spare * n.Members {
				p.poolOf(g).packInitialPod(begin, Member{g, placeholderIndex})
			}
		default:
			p.poolOf(g).spareSlots += n.Spare * n.Members
		}
	}
	for i := range p.pools {
		for x := &p.pools[i]; x.freeSlots < x.spareSlots; {
			x.addNode(begin, begin)
		}
	}
}

func (p *Pools) poolOf(group int) *pool { return &p.pools[p.spec.Groups[group].Nodes.Pool] }

func (p *Pools) hasNodes(group int) bool { return p != nil && p.assignments[group] != nil }

// Schedule assigns a pod to a node and returns when that node is ready.
func (p *Pools) Schedule(now sim.Time, m Member) sim.Time {
	if !p.hasNodes(m.Group) {
		return now
	}
	s := &p.assignments[m.Group][m.Index]
	if s.node == nil {
		x := p.poolOf(m.Group)
		x.removeIdleNodes(now)
		*s = assignment{x.placePod(now, m, p.spec.Groups[m.Group].Nodes.Reserved), now}
		x.reconcileSpare(now)
	}
	return max(now, s.node.readyAt)
}

// ReadyAt returns when a pod's node is ready, or sim.Never if the pod is not scheduled or has lost
// its node.
func (p *Pools) ReadyAt(m Member) sim.Time {
	if !p.hasNodes(m.Group) {
		return 0
	}
	if n := p.assignments[m.Group][m.Index].node; n != nil {
		return n.readyAt
	}
	return sim.Never
}

// Release frees a pod's slot on its node. If a waiting pod takes over the slot, moved is true and
// promoted holds that pod's earlier start.
func (p *Pools) Release(now sim.Time, m Member) (promoted PodStart, moved bool) {
	if !p.hasNodes(m.Group) || p.assignments[m.Group][m.Index].node == nil {
		return PodStart{}, false
	}
	x, n := p.poolOf(m.Group), p.assignments[m.Group][m.Index].node
	x.removeIdleNodes(now)
	p.unassign(now, m)
	x.removePod(n, m)
	if promoted.Member, moved = x.fillFreedSlot(now, n); moved {
		s := &p.assignments[promoted.Group][promoted.Index]
		promoted.At, s.node = max(now, n.readyAt), n
		p.longestWait[promoted.Group] = max(p.longestWait[promoted.Group], now.Sub(s.requestedAt))
	}
	x.reconcileSpare(now)
	return promoted, moved
}

// unassign removes a running or waiting pod from its node and records how long it waited.
func (p *Pools) unassign(now sim.Time, m Member) {
	s := &p.assignments[m.Group][m.Index]
	p.longestWait[m.Group] = max(p.longestWait[m.Group], min(now, s.node.readyAt).Sub(s.requestedAt))
	s.node = nil
}

// NoNodeReason explains why a node fault that affects no pod is skipped.
const NoNodeReason = "the first member of its group runs on no node"

// LoseNode removes the node that a fault targets. It returns the pods that were on the node and the
// time at which they are rescheduled. No pods are returned if the group's first pod is not running.
// If the node recovers before a replacement could start, it takes the place of the replacement.
func (p *Pools) LoseNode(now sim.Time, f *scenario.Fault) (lost []Member, rescheduleAt sim.Time) {
	if p.ReadyAt(Member{f.Target.Group, 0}) > now {
		return nil, now
	}
	x, n := p.poolOf(f.Target.Group), p.assignments[f.Target.Group][0].node
	x.removeIdleNodes(now)
	x.removeNode(now, n)
	if f.Duration < x.config.EvictAfter+x.config.Start {
		x.addNode(now, now.Add(f.Duration))
	}
	for _, m := range n.members {
		if m.Index == placeholderIndex {
			x.placePod(now, m, false)
			continue
		}
		p.unassign(now, m)
		lost = append(lost, m)
	}
	x.reconcileSpare(now)
	return lost, now.Add(min(x.config.EvictAfter, f.Duration))
}

// ColocatedMembers returns the pods on the node that runs the first pod of a group, including that
// pod. It returns none if that pod is not running.
func (p *Pools) ColocatedMembers(now sim.Time, group int) (members []Member) {
	if p.ReadyAt(Member{group, 0}) > now {
		return nil
	}
	for _, m := range p.assignments[group][0].node.members {
		if m.Index != placeholderIndex {
			members = append(members, m)
		}
	}
	return members
}

// Report writes the node time and the longest waits up to the end of the run into s, whose Groups
// must already be allocated.
func (p *Pools) Report(end sim.Time, s *tally.Counts) {
	if p == nil {
		return
	}
	nodeSeconds := make([]float64, len(p.pools))
	for i := range p.pools {
		nodeSeconds[i] = p.pools[i].totalNodeSeconds(end)
		s.NodeSeconds += nodeSeconds[i]
	}
	for g := range p.assignments {
		if p.hasNodes(g) {
			s.Groups[g].NodeWait, s.Groups[g].NodeSeconds = p.longestWait[g], nodeSeconds[p.spec.Groups[g].Nodes.Pool]
		}
		for _, x := range p.assignments[g] {
			if x.node != nil {
				s.Groups[g].NodeWait = max(s.Groups[g].NodeWait, min(end, x.node.readyAt).Sub(x.requestedAt))
			}
		}
	}
}
