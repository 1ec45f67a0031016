package nodes

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// placeholderIndex is the Member.Index of a placeholder pod, which reserves one slot for its group.
const placeholderIndex = -1

// A node is a machine that is running or has been requested.
type node struct {
	requestedAt, readyAt sim.Time
	members              []Member // pods on the node, in order of arrival
}

// A pool is a set of identical nodes.
type pool struct {
	config             *scenario.NodePool
	nodes              []*node    // sorted by readyAt
	freeSlots          int        // free pod slots on all nodes
	spareSlots         int        // pod slots to keep free for any group
	unneededSince      []sim.Time // element i is the time since which i+1 empty nodes have been unneeded
	billingEnd         sim.Time   // end of the billed period
	removedNodeSeconds float64    // billed seconds of the nodes that have been removed
}

// addNode requests a node that becomes available at ready.
func (x *pool) addNode(now, ready sim.Time) *node {
	at := len(x.nodes)
	for at > 0 && x.nodes[at-1].readyAt > ready {
		at--
	}
	x.nodes, x.freeSlots = slices.Insert(x.nodes, at, &node{requestedAt: now, readyAt: ready}), x.freeSlots+x.config.Members
	return x.nodes[at]
}

func (x *pool) removeNode(now sim.Time, n *node) {
	x.nodes = slices.DeleteFunc(x.nodes, func(o *node) bool { return o == n })
	x.freeSlots -= x.config.Members - len(n.members)
	x.removedNodeSeconds += x.billedSeconds(n, now)
}

// billedSeconds returns the number of seconds billed for a node up to until.
func (x *pool) billedSeconds(n *node, until sim.Time) float64 {
	return max(0, min(until, x.billingEnd).Sub(n.requestedAt).Seconds())
}

// totalNodeSeconds returns the billed seconds of all nodes up to the end of the run.
func (x *pool) totalNodeSeconds(end sim.Time) float64 {
	x.removeIdleNodes(end)
	sum := x.removedNodeSeconds
	for _, n := range x.nodes {
		sum += x.billedSeconds(n, end)
	}
	return sum
}

func (x *pool) addPod(n *node, m Member) *node {
	n.members, x.freeSlots = append(n.members, m), x.freeSlots-1
	return n
}

func (x *pool) removePod(n *node, m Member) {
	at := slices.Index(n.members, m)
	n.members, x.freeSlots = slices.Delete(n.members, at, at+1), x.freeSlots+1
}

// packInitialPod puts a pod that exists at the start of the run on the last node, adding a node if
// all are full.
func (x *pool) packInitialPod(begin sim.Time, m Member) *node {
	if x.freeSlots == 0 {
		x.addNode(begin, begin)
	}
	return x.addPod(x.nodes[len(x.nodes)-1], m)
}

// placePod puts a pod in the slot that is ready first. If the pod's group had reserved that slot,
// the displaced placeholder is placed elsewhere.
func (x *pool) placePod(now sim.Time, m Member, reserved bool) *node {
	held := Member{m.Group, placeholderIndex}
	for _, n := range x.nodes {
		if len(n.members) < x.config.Members {
			return x.addPod(n, m)
		}
		if reserved && slices.Contains(n.members, held) {
			x.removePod(n, held)
			x.addPod(n, m)
			x.placePod(now, held, false)
			return n
		}
	}
	return x.addPod(x.addNode(now, now.Add(x.config.Start)), m)
}

// fillFreedSlot gives a freed slot to the pod that has waited longest for a later node, and returns
// that pod. If no pod is waiting, it moves the last placeholder into the slot, so that placeholders
// do not keep nodes from emptying.
func (x *pool) fillFreedSlot(now sim.Time, to *node) (Member, bool) {
	later := x.nodes[slices.Index(x.nodes, to)+1:]
	for _, n := range later {
		if n.readyAt <= max(now, to.readyAt) {
			continue
		}
		if at := slices.IndexFunc(n.members, func(m Member) bool { return m.Index != placeholderIndex }); at >= 0 {
			m := n.members[at]
			x.removePod(n, m)
			x.addPod(to, m)
			return m, true
		}
	}
	for _, n := range slices.Backward(later) {
		if at := slices.IndexFunc(n.members, func(m Member) bool { return m.Index == placeholderIndex }); at >= 0 {
			m := n.members[at]
			x.removePod(n, m)
			x.addPod(to, m)
			break
		}
	}
	return Member{}, false
}

// reconcileSpare requests nodes to restore the spare capacity, and records how many empty nodes are
// unneeded from now on.
func (x *pool) reconcileSpare(now sim.Time) {
	for x.freeSlots < x.spareSlots {
		x.addNode(now, now.Add(x.config.Start))
	}
	most, empty := (x.freeSlots-x.spareSlots)/x.config.Members, 0
	for i := len(x.nodes) - 1; i >= 0 && empty < most; i-- {
		if len(x.nodes[i].members) == 0 {
			empty++
		}
	}
	for len(x.unneededSince) < empty {
		x.unneededSince = append(x.unneededSince, now)
	}
	x.unneededSince = x.unneededSince[:empty]
}

// removeIdleNodes removes the empty nodes whose idle timeout has expired by now, newest first.
func (x *pool) removeIdleNodes(now sim.Time) {
	for ; len(x.unneededSince) > 0 && x.unneededSince[0].Add(x.config.Idle) <= now; x.unneededSince = x.unneededSince[1:] {
		last := len(x.nodes) - 1
		for len(x.nodes[last].members) > 0 {
			last--
		}
		x.removeNode(x.unneededSince[0].Add(x.config.Idle), x.nodes[last])
	}
}
