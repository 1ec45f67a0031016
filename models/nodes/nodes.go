// Package nodes is the machines that group members run on: who gets room at once, and who waits for a new node. Seconds
// and days both ask it.
//
// Members fill the oldest nodes first. Spare room is kept as Kubernetes' Cluster Autoscaler does it with placeholder
// pods ("overprovisioning" in its FAQ): whoever takes some starts at once, and a new node is ordered in the same moment. A node
// is removed when it is empty and has not been needed for a while; members are never moved to empty one.
//
// It schedules nothing. Who asks for room is told at once when it will be there, and whom somebody else's leaving
// lets in sooner is told to the one who reports that. Times of calls never fall.
package nodes

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Member is one pod of a group of the scenario, by its number from 0. A pod may run several consumers.
type Member struct{ Group, Number int }

// A Start is when a member has room.
type Start struct {
	Member
	At sim.Time
}

// Pools are the nodes of all groups of a run. A nil one has room for everybody at once.
type Pools struct {
	spec    *scenario.Spec
	pools   []pool
	seats   [][]seat        // by group and member; nil: the group has no nodes
	longest []time.Duration // by group: of the waits that are over
}

// A seat is where a member runs or is going to.
type seat struct {
	node  *node // nil: it has none
	asked sim.Time
}

// New packs the members that a run begins with. It returns nil if no group has nodes.
func New(spec *scenario.Spec, begin sim.Time) *Pools {
	var p *Pools
	for g := range spec.Groups {
		n := spec.Groups[g].Nodes
		if n == nil {
			continue
		}
		if p == nil {
			p = &Pools{spec: spec, seats: make([][]seat, len(spec.Groups)), longest: make([]time.Duration, len(spec.Groups))}
		}
		for len(p.pools) <= n.Pool {
			p.pools = append(p.pools, pool{is: n, ends: begin.Add(spec.Duration)})
		}
		p.seats[g] = make([]seat, spec.Groups[g].MostPods())
		for i := range spec.Groups[g].Pods() {
			p.seats[g][i] = seat{p.poolOf(g).pack(begin, Member{g, i}), begin}
		}
	}
	if p != nil {
		p.keepSpare(begin)
	}
	return p
}

// keepSpare adds the room that groups keep free to the nodes that a run begins with.
func (p *Pools) keepSpare(begin sim.Time) {
	for g := range p.spec.Groups {
		switch n := p.spec.Groups[g].Nodes; {
		case n == nil:
		case n.Reserved:
			for range n.Spare * n.Members {
				p.poolOf(g).pack(begin, Member{g, placeholder})
			}
		default:
			p.poolOf(g).spare += n.Spare * n.Members
		}
	}
	for i := range p.pools {
		for x := &p.pools[i]; x.free < x.spare; {
			x.add(begin, begin)
		}
	}
}

func (p *Pools) poolOf(group int) *pool { return &p.pools[p.spec.Groups[group].Nodes.Pool] }

func (p *Pools) has(group int) bool { return p != nil && p.seats[group] != nil }

// Ask finds room for a member, and returns when that is there.
func (p *Pools) Ask(now sim.Time, m Member) sim.Time {
	if !p.has(m.Group) {
		return now
	}
	s := &p.seats[m.Group][m.Number]
	if s.node == nil {
		x := p.poolOf(m.Group)
		x.shrink(now)
		*s = seat{x.place(now, m, p.spec.Groups[m.Group].Nodes.Reserved), now}
		x.settle(now)
	}
	return max(now, s.node.ready)
}

// Ready is from when on a member has room: Never if it has asked for none, or has lost it.
func (p *Pools) Ready(m Member) sim.Time {
	if !p.has(m.Group) {
		return 0
	}
	if n := p.seats[m.Group][m.Number].node; n != nil {
		return n.ready
	}
	return sim.Never
}

// Release frees the room of a member. Moved says that one who waits gets it, and so starts sooner.
func (p *Pools) Release(now sim.Time, m Member) (sooner Start, moved bool) {
	if !p.has(m.Group) || p.seats[m.Group][m.Number].node == nil {
		return Start{}, false
	}
	x, n := p.poolOf(m.Group), p.seats[m.Group][m.Number].node
	x.shrink(now)
	p.unseat(now, m)
	x.leave(n, m)
	if sooner.Member, moved = x.refill(now, n); moved {
		s := &p.seats[sooner.Group][sooner.Number]
		sooner.At, s.node = max(now, n.ready), n
		p.longest[sooner.Group] = max(p.longest[sooner.Group], now.Sub(s.asked))
	}
	x.settle(now)
	return sooner, moved
}

// unseat ends a member's stay, or its wait.
func (p *Pools) unseat(now sim.Time, m Member) {
	s := &p.seats[m.Group][m.Number]
	p.longest[m.Group] = max(p.longest[m.Group], min(now, s.node.ready).Sub(s.asked))
	s.node = nil
}

// Nowhere is why a fault that loses no member is skipped.
const Nowhere = "the first member of its group runs on no node"

// Lose takes away the node that a fault names, and returns the members that were on it and when they ask for room again.
// There are none if the first member of the group runs nowhere. A node that is back before another one can be takes
// that one's place.
func (p *Pools) Lose(now sim.Time, f *scenario.Fault) (lost []Member, again sim.Time) {
	if p.Ready(Member{f.Target.Group, 0}) > now {
		return nil, now
	}
	x, n := p.poolOf(f.Target.Group), p.seats[f.Target.Group][0].node
	x.shrink(now)
	x.remove(now, n)
	if f.Duration < x.is.EvictAfter+x.is.Start {
		x.add(now, now.Add(f.Duration))
	}
	for _, m := range n.members {
		if m.Number == placeholder {
			x.place(now, m, false)
			continue
		}
		p.unseat(now, m)
		lost = append(lost, m)
	}
	x.settle(now)
	return lost, now.Add(min(x.is.EvictAfter, f.Duration))
}

// Colocated returns the members on the node that runs the first member of a group, including that
// member. It returns none if that member is not running.
func (p *Pools) Colocated(now sim.Time, group int) (members []Member) {
	if p.Ready(Member{group, 0}) > now {
		return nil
	}
	for _, m := range p.seats[group][0].node.members {
		if m.Number != placeholder {
			members = append(members, m)
		}
	}
	return members
}

// Report writes into a sheet, which has its groups, what has been counted until the end of the run.
func (p *Pools) Report(end sim.Time, s *tally.Sheet) {
	if p == nil {
		return
	}
	paid := make([]float64, len(p.pools))
	for i := range p.pools {
		paid[i] = p.pools[i].seconds(end)
		s.NodeSeconds += paid[i]
	}
	for g := range p.seats {
		if p.has(g) {
			s.Groups[g].NodeWait, s.Groups[g].NodeSeconds = p.longest[g], paid[p.spec.Groups[g].Nodes.Pool]
		}
		for _, x := range p.seats[g] {
			if x.node != nil {
				s.Groups[g].NodeWait = max(s.Groups[g].NodeWait, min(end, x.node.ready).Sub(x.asked))
			}
		}
	}
}
