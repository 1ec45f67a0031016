package parse

import (
	"errors"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// defaultIdle is --scale-down-unneeded-time of Kubernetes' Cluster Autoscaler.
const defaultIdle = 10 * time.Minute

// A nodePool is what makes groups share their nodes.
type nodePool struct {
	name    string
	cluster int            // of those without a name
	nodes   scenario.Nodes // what all its groups say alike
	first   string
}

// nodes finds the pool of a group.
func (s *resolver) nodes(g *scenario.Group, v *value[fileNodes]) *scenario.Nodes {
	f := &v.is
	if !v.known || !f.members.known || !f.start.known {
		return nil
	}
	n := scenario.Nodes{Members: f.members.is, Start: f.start.is, Idle: f.idle.or(defaultIdle), EvictAfter: f.evictAfter.is}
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
		s.problem(f.spare.node.at, "spare: these nodes have room for more than %s members; keep fewer", quantity.FormatInt(maxSpareRoom))
	}
	return &n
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
func (s *resolver) nodeTargetOf(t scenario.Target, w written) (scenario.Target, error) {
	t, err := s.memberTarget(t, w)
	if err == nil && !s.file.consumers.is[t.Group].is.nodes.given() {
		err = errors.New("names a group without nodes; give it some, as in nodes: {members: 8, start: 3 min}")
	}
	return t, err
}
