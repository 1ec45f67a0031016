package flow

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A lodging is the nodes that a group runs on.
type lodging struct {
	pools *nodes.Pools // nil: there is always room
	group int
	day   *day
}

func (l *lodging) pod(number int) nodes.Member { return nodes.Member{Group: l.group, Number: number} }

// findRoom starts a pod when a node has room for it.
func (g *readers) findRoom(pod int) {
	g.startAt(g.lodging.pools.Ask(g.now, g.lodging.pod(pod)), pod)
}

func (g *readers) startAt(room sim.Time, pod int) {
	for i := range g.spec.ConsumersOf(pod) {
		g.expect(memberFault{at: room.Add(g.spec.Startup), member: int32(i), what: memberStarts})
	}
}

// cancelStart cancels the pending start of a pod.
func (g *readers) cancelStart(pod int) {
	g.coming = slices.DeleteFunc(g.coming, func(f memberFault) bool { return f.what == memberStarts && g.spec.PodOf(int(f.member)) == pod })
}

// freeRoom gives the room of a pod that is no longer wanted to a waiting pod of any group.
func (g *readers) freeRoom(pod int) {
	if next, moved := g.lodging.pools.Release(g.now, g.lodging.pod(pod)); moved {
		other := g.lodging.day.groups[next.Group]
		other.cancelStart(next.Number)
		other.startAt(next.At, next.Number)
	}
}

// loseNode kills the members of a node, of whichever group, and lets them look for room again.
func (g *readers) loseNode(fault int) {
	d, f := g.lodging.day, &g.faults[fault]
	lost, again := g.lodging.pools.Lose(g.now, f)
	if len(lost) == 0 {
		d.warnings = append(d.warnings, fmt.Sprintf("fault %d (line %d) at %s was skipped: %s", fault+1, f.Line, f.At, nodes.Nowhere))
	}
	for _, m := range lost {
		other := d.groups[m.Group]
		other.cancelStart(m.Number)
		for i := range other.spec.ConsumersOf(m.Number) {
			if other.crew.Members[i].Up {
				other.expect(memberFault{at: g.now, member: int32(i), what: memberDies})
			}
			other.expect(memberFault{at: again, member: int32(i), what: memberMoves})
		}
	}
}

// happenToNode does what a change has to do with nodes, and reports whether that is all.
func (g *readers) happenToNode(f *memberFault) bool {
	l, pod := &g.lodging, g.spec.PodOf(int(f.member))
	switch f.what { //nolint:exhaustive // the others happen wherever a member runs
	case nodeIsLost:
		g.loseNode(f.fault)
		return true
	case memberMoves:
		if int(f.member) < g.wanted() && l.pools.Ready(l.pod(pod)) == sim.Never {
			g.findRoom(pod)
		}
		return true
	case memberStarts: // the end of another fault does not end the wait for a node
		return l.pools.Ready(l.pod(pod)) > g.now
	}
	return false
}

// turns are the groups in the order in which they go through the day. Those that share their nodes take what the
// others leave, so they do it together; no other group reads what they write.
func turns(spec *scenario.Spec, order []int) (all [][]int) {
	var pools [][]int
	for _, g := range order {
		if !spec.SharesNodes(g) {
			all = append(all, []int{g})
			continue
		}
		pool := spec.Groups[g].Nodes.Pool
		for len(pools) <= pool {
			pools = append(pools, nil)
		}
		pools[pool] = append(pools[pool], g)
	}
	return append(all, pools...)
}
