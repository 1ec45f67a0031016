package nodes

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// placeholder is the number of what holds the room of one member for a group that has reserved it.
const placeholder = -1

// A node is there, or has been ordered.
type node struct {
	ordered, ready sim.Time
	members        []Member // in the order in which they came
}

// A pool is nodes that are alike.
type pool struct {
	is       *scenario.Nodes
	nodes    []*node    // in the order in which they are ready
	free     int        // room on all of them
	spare    int        // room that is kept free for whoever comes first
	unneeded []sim.Time // since when it could do without one empty node, without two, and so on
	ends     sim.Time   // of the time that is paid for
	paid     float64    // seconds of nodes that are gone
}

// add orders a node.
func (x *pool) add(now, ready sim.Time) *node {
	at := len(x.nodes)
	for at > 0 && x.nodes[at-1].ready > ready {
		at--
	}
	x.nodes, x.free = slices.Insert(x.nodes, at, &node{ordered: now, ready: ready}), x.free+x.is.Members
	return x.nodes[at]
}

func (x *pool) remove(now sim.Time, n *node) {
	x.nodes = slices.DeleteFunc(x.nodes, func(o *node) bool { return o == n })
	x.free -= x.is.Members - len(n.members)
	x.paid += x.price(n, now)
}

// price is for how many seconds a node has been paid by a time.
func (x *pool) price(n *node, until sim.Time) float64 {
	return max(0, min(until, x.ends).Sub(n.ordered).Seconds())
}

// seconds are those of all nodes by the end of the run.
func (x *pool) seconds(end sim.Time) float64 {
	x.shrink(end)
	sum := x.paid
	for _, n := range x.nodes {
		sum += x.price(n, end)
	}
	return sum
}

func (x *pool) enter(n *node, m Member) *node {
	n.members, x.free = append(n.members, m), x.free-1
	return n
}

func (x *pool) leave(n *node, m Member) {
	at := slices.Index(n.members, m)
	n.members, x.free = slices.Delete(n.members, at, at+1), x.free+1
}

// pack puts one of those that a run begins with behind the others.
func (x *pool) pack(begin sim.Time, m Member) *node {
	if x.free == 0 {
		x.add(begin, begin)
	}
	return x.enter(x.nodes[len(x.nodes)-1], m)
}

// place gives a member the room that is ready first. If its group had reserved that, the placeholder looks for new room.
func (x *pool) place(now sim.Time, m Member, reserved bool) *node {
	held := Member{m.Group, placeholder}
	for _, n := range x.nodes {
		if len(n.members) < x.is.Members {
			return x.enter(n, m)
		}
		if reserved && slices.Contains(n.members, held) {
			x.leave(n, held)
			x.enter(n, m)
			x.place(now, held, false)
			return n
		}
	}
	return x.enter(x.add(now, now.Add(x.is.Start)), m)
}

// refill gives room that has become free on a node to the member that has waited longest for a later one, and returns
// it. Else the last placeholder moves there, so that it keeps no node from being empty.
func (x *pool) refill(now sim.Time, to *node) (Member, bool) {
	later := x.nodes[slices.Index(x.nodes, to)+1:]
	for _, n := range later {
		if n.ready <= max(now, to.ready) {
			continue
		}
		if at := slices.IndexFunc(n.members, func(m Member) bool { return m.Number != placeholder }); at >= 0 {
			m := n.members[at]
			x.leave(n, m)
			x.enter(to, m)
			return m, true
		}
	}
	for _, n := range slices.Backward(later) {
		if at := slices.IndexFunc(n.members, func(m Member) bool { return m.Number == placeholder }); at >= 0 {
			m := n.members[at]
			x.leave(n, m)
			x.enter(to, m)
			break
		}
	}
	return Member{}, false
}

// settle orders what is missing of the spare room, and notes how many nodes are not needed from now on.
func (x *pool) settle(now sim.Time) {
	for x.free < x.spare {
		x.add(now, now.Add(x.is.Start))
	}
	most, empty := (x.free-x.spare)/x.is.Members, 0
	for i := len(x.nodes) - 1; i >= 0 && empty < most; i-- {
		if len(x.nodes[i].members) == 0 {
			empty++
		}
	}
	for len(x.unneeded) < empty {
		x.unneeded = append(x.unneeded, now)
	}
	x.unneeded = x.unneeded[:empty]
}

// shrink removes the nodes whose time has run out by now, the newest first.
func (x *pool) shrink(now sim.Time) {
	for ; len(x.unneeded) > 0 && x.unneeded[0].Add(x.is.Idle) <= now; x.unneeded = x.unneeded[1:] {
		last := len(x.nodes) - 1
		for len(x.nodes[last].members) > 0 {
			last--
		}
		x.remove(x.unneeded[0].Add(x.is.Idle), x.nodes[last])
	}
}
