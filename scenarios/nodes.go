package scenarios

import (
	"errors"
	"slices"
	"time"
)

// Nodes are the machines that the members of a group run on, as those of a node pool in Kubernetes.
type Nodes struct {
	Pool       int           // groups with the same number share their nodes; from 0, without gaps
	Members    int           // pods that a node has room for
	Start      time.Duration // from the order for a node until members can start on it
	Idle       time.Duration // after which an empty node that nobody needs is removed
	EvictAfter time.Duration // from the loss of a node until its members look for another one
	Spare      int           // nodes whose room is kept free
	Reserved   bool          // that room is this group's alone
}

// defaultIdle is --scale-down-unneeded-time of Kubernetes' Cluster Autoscaler.
const defaultIdle = 10 * time.Minute

type fileNodes struct {
	members, spare          value[int]
	start, idle, evictAfter value[time.Duration]
	reserved                value[bool]
	pool                    value[string]
}

func nodesShape(f *fileNodes) shape {
	return shape{"nodes", []field{
		{"members", "how many members a node has room for, or pods if the group has a concurrency", true, wholeForm(&f.members, 1, maxClients)},
		{"start", "how long a new node takes until members can start on it, as in 3 min", true, durationForm(&f.start, 0)},
		{"spare", "how many empty nodes are kept ready; a new one is ordered as soon as their room is used; 0", false, wholeForm(&f.spare, 0, maxSpare)},
		{"reserved", "whether the spare room is for this group alone, and not for whichever group of the pool comes first; false", false, flagForm(&f.reserved)},
		{"pool", "groups with the same name here share their nodes; without one, all groups of a cluster whose nodes are alike", false, nameForm(&f.pool)},
		{"idle", "after how long an empty node that nobody needs is removed; 10 min", false, durationForm(&f.idle, 0)},
		{"evict_after", "from the loss of a node until its members are started elsewhere; 0 s", false, durationForm(&f.evictAfter, 0)},
	}}
}

// maxSpare is far above what anybody keeps empty, and maxSpareRoom is the same in members.
const (
	maxSpare     = 1_000
	maxSpareRoom = maxClients
)

// A nodePool is what makes groups share their nodes.
type nodePool struct {
	name    string
	cluster int   // of those without a name
	nodes   Nodes // what all its groups say alike
	first   string
}

// nodes finds the pool of a group.
func (s *resolver) nodes(g *Group, v *value[fileNodes]) *Nodes {
	f := &v.is
	if !v.known || !f.members.known || !f.start.known {
		return nil
	}
	n := Nodes{Members: f.members.is, Start: f.start.is, Idle: f.idle.or(defaultIdle), EvictAfter: f.evictAfter.is}
	pool := slices.IndexFunc(s.pools, func(p nodePool) bool {
		return p.name == f.pool.is && (p.name != "" || p.cluster == g.Cluster && p.nodes == n)
	})
	switch {
	case pool < 0:
		pool, s.pools = len(s.pools), append(s.pools, nodePool{f.pool.is, g.Cluster, n, g.Name})
	case s.pools[pool].nodes != n:
		s.problem(f.pool.node.at, "pool: group %s describes the nodes of %s differently; give both the same members, start, idle and evict_after, or another pool",
			s.pools[pool].first, f.pool.is)
	}
	n.Pool, n.Spare, n.Reserved = pool, f.spare.is, f.reserved.is
	switch {
	case n.Reserved && n.Spare == 0 && f.spare.given() == f.spare.known:
		s.problem(f.reserved.node.at, "reserved: there is no spare room to reserve; write spare: 1, or more")
	case n.Spare*n.Members > maxSpareRoom:
		s.problem(f.spare.node.at, "spare: these nodes have room for more than %s members; keep fewer", spellWhole(maxSpareRoom))
	}
	return &n
}

// SharesNodes reports whether another group runs on the nodes of this one.
func (s *Spec) SharesNodes(group int) bool {
	own := s.Groups[group].Nodes
	for i := range s.Groups {
		if n := s.Groups[i].Nodes; own != nil && n != nil && i != group && n.Pool == own.Pool {
			return true
		}
	}
	return false
}

// nodesUnsupported notes what does not go with nodes.
func (s *resolver) nodesUnsupported(group int, f *fileConsumer) {
	g := &s.spec.Groups[group]
	switch {
	case g.Nodes == nil:
	case g.MovesTasks():
		s.unsupported(f.nodes.node, "nodes for tasks of Kafka Connect, which move to other workers instead of waiting for one; leave nodes out")
	case g.Forward != nil && s.spec.SharesNodes(group):
		s.onlyBatch(f.nodes.node, "a group that forwards what it reads and shares its nodes (pool: NAME gives it its own)")
	}
}

// nodeTargetOf is the node that the first member of a group runs on.
func (s *resolver) nodeTargetOf(t Target, w written) (Target, error) {
	t, err := s.memberTarget(t, w)
	if err == nil && !s.file.consumers.is[t.Group].is.nodes.given() {
		err = errors.New("names a group without nodes; give it some, as in nodes: {members: 8, start: 3 min}")
	}
	return t, err
}
