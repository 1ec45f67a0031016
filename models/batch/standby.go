package batch

import (
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// A failoverState holds the state of the clients that can move to another cluster. It advances at
// the sampling ticks, so its decisions and times have a resolution of metricSampleInterval.
type failoverState struct {
	// by producer of the scenario; nil for one that cannot move, and empty with a single cluster
	routings   []*producerRouting
	groups     []groupFailover // indexed like topology.standbyGroups
	recoveries []*tally.Recovery

	takeovers        []takeover
	missingOriginals map[recordID]bool // the records with copies that count in a recovery point
}

// resetFailovers prepares the failovers of a new run. The groups must have been created.
func (c *cluster) resetFailovers() {
	if len(c.topology.clusters) == 1 {
		return
	}
	c.failovers.missingOriginals = map[recordID]bool{}
	for i := range c.topology.scenarioProducerCount {
		c.failovers.routings = append(c.failovers.routings, newProducerRouting(c.topology, i))
	}
	for i := range c.topology.standbyGroups {
		c.failovers.groups = append(c.failovers.groups, c.newGroupFailover(&c.topology.standbyGroups[i]))
	}
}

// advanceFailovers is called at each sampling tick.
func (cl *clients) advanceFailovers(now sim.Time) {
	if now < sim.Time(prologueDuration) {
		return
	}
	for i := range cl.cluster.failovers.groups {
		cl.cluster.advanceGroupFailover(now, &cl.cluster.failovers.groups[i])
	}
	for _, r := range cl.cluster.failovers.routings {
		if r != nil {
			cl.advanceRouting(now, r)
		}
	}
}

// recoveries returns the RPO and the RTO of each outage and failover that began under load.
func (c *cluster) recoveries() (all []tally.Recovery) {
	for _, r := range c.failovers.recoveries {
		if r.FailedAt < c.topology.spec.Duration {
			all = append(all, *r)
		}
	}
	return all
}

// partitionsOf iterates over the partitions that a topic has at present.
func (e *env) partitionsOf(topic int) iter.Seq[kafka.PartitionID] {
	return func(yield func(kafka.PartitionID) bool) {
		for n := range e.createdPartitionCountByTopic[topic] {
			if !yield(e.topology.topics[topic].firstPartition + kafka.PartitionID(n)) {
				return
			}
		}
	}
}

// canUseBroker reports whether a broker, which may be noNode, responds to a client.
func (c *cluster) canUseBroker(client, b nodeID) bool {
	return b >= 0 && c.isUpAndNotPaused(b) && c.net.canReach(client, b)
}

// canUseLeader reports whether a partition has a leader that responds to a client.
func (c *cluster) canUseLeader(client nodeID, p kafka.PartitionID) bool {
	leader, hasLeader := c.leaderOf(p)
	return hasLeader && leader.role == roleLeader && c.canUseBroker(client, leader.broker)
}

// membersOf returns all members that a group can have.
func (c *cluster) membersOf(group int) []memberState {
	g := &c.topology.groups[group]
	return c.consumers.members[g.firstMember:][:g.maxMembers]
}

// canReadAllPartitions reports whether each partition of a group has a running consumer that has a
// position and can fetch.
func (c *cluster) canReadAllPartitions(group int) bool {
	g := &c.consumers.groups[group]
	info := &c.topology.groups[group]
	for k, x := range info.partitions[:info.nonRetryPartitionCount] {
		canRead := func(m *memberState) bool {
			at := m.ownedIndexByPartition[k]
			hasPosition := m.share != nil || (at >= 0 && m.ownedPartitions[at].fetchOffset >= 0)
			return hasPosition && c.isUpAndNotPaused(m.node) && c.canUseLeader(m.node, x.partition)
		}
		switch owner := g.ownerByPartition[k]; {
		case c.isPartitionNotYetCreated(x.partition), owner >= 0 && canRead(&c.consumers.members[owner]):
		case g.sharePartitions == nil || !c.hasMember(group, canRead):
			return false
		}
	}
	return true
}

func (c *cluster) hasMember(group int, isSelected func(*memberState) bool) bool {
	members := c.membersOf(group)
	for i := range members {
		if isSelected(&members[i]) {
			return true
		}
	}
	return false
}

// currentReadersOf returns the subscribers of a topic, without the groups that have stopped for a
// failover and the standby groups whose failover has not begun.
func (c *cluster) currentReadersOf(topic int) []topicSubscriber {
	return slices.DeleteFunc(slices.Clone(c.topology.topics[topic].subscribers), func(s topicSubscriber) bool {
		declared := c.topology.groups[s.groupIndex].scenarioIndex
		return c.consumers.groups[declared].isSuspended == (declared == s.groupIndex)
	})
}
