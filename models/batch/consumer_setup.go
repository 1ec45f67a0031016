package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetConsumers creates the consumer groups and their members for a new replication.
func (cl *clients) resetConsumers() {
	p := cl.topology
	c := &cl.cluster.consumers
	c.nodePools = nodes.New(p.spec, sim.Time(prologueDuration))
	for g := range p.groups {
		gp := &p.groups[g]
		n := len(gp.partitions)
		state := groupState{
			stateMachine:     groups.NewGroup(groups.NewGroupConfig(&p.spec.Groups[g], p.cluster, p.finalPartitionCounts(g))),
			coordinator:      -1,
			offsetsPartition: -1,
			committedOffsets: make([]kafka.Offset, n), processedOffsets: make([]kafka.Offset, n),
			owners: make([]memberID, n), stoppedAt: make([]sim.Time, n), lastDelivered: make([]recordID, gp.orderingPairs),
		}
		if p.offsetsTopic >= 0 {
			state.offsetsPartition = p.topics[p.offsetsTopic].firstPartition + kafka.PartitionID(gp.offsetsPartition)
		}
		if p.spec.Groups[g].Processing.Failing != nil {
			state.failedRecords = map[recordID]retryState{}
		}
		for k := range n {
			state.committedOffsets[k], state.owners[k], state.stoppedAt[k] = -1, -1, sim.Never
		}
		for k := range state.lastDelivered {
			state.lastDelivered[k] = -1
		}
		c.groups = append(c.groups, state)
		c.scaling = append(c.scaling, newGroupScaler(&p.spec.Groups[g], g, cl.seed))
	}
	for i := range p.members {
		cl.addMember(i)
	}
	for g := range p.groups {
		cl.preformGroup(g)
	}
}

// preformGroup puts a group that uses the consumer protocol (KIP-848) into its stable state before
// the scenario begins. Forming it from scratch would take longer than the prologue and would leave
// all heartbeats in phase.
func (cl *clients) preformGroup(group int) {
	gp, spec := &cl.topology.groups[group], &cl.topology.spec.Groups[group]
	machine := cl.cluster.consumers.groups[group].stateMachine
	if gp.gainsPartitions {
		machine.OnTopicMetadata(cl.currentPartitionCounts(group))
	}
	if spec.Protocol != scenario.ConsumerProtocol || cl.topology.offsetsTopic < 0 {
		return
	}
	members := make([]*groups.Member, spec.Members)
	for i := range members {
		members[i] = cl.cluster.consumers.members[gp.firstMember+i].stateMachine
	}
	machine.InitStable(members)
}

// finalPartitionCounts returns the partition count of each of a group's topics, including
// partitions that are added during the run.
func (p *topology) finalPartitionCounts(group int) []groups.TopicPartitions {
	var topics []groups.TopicPartitions
	for _, t := range p.spec.Groups[group].Topics {
		topics = append(topics, groups.TopicPartitions(p.topics[t].partitionCount))
	}
	return topics
}

// currentPartitionCounts returns the current partition count of each of a group's topics.
func (cl *clients) currentPartitionCounts(group int) []groups.TopicPartitions {
	var topics []groups.TopicPartitions
	for _, t := range cl.topology.spec.Groups[group].Topics {
		topics = append(topics, groups.TopicPartitions(cl.visiblePartitions[t]))
	}
	return topics
}

// addMember creates one consumer without starting it.
func (cl *clients) addMember(i int) {
	p := cl.topology
	mp := &p.members[i]
	spec := &p.spec.Groups[mp.group]
	gp := &p.groups[mp.group]
	config := &spec.Config
	n := len(gp.partitions)
	m := memberState{
		group: mp.group, number: mp.indexInGroup, node: nodeID(p.firstMemberNode + i), config: spec, down: true, coordinator: -1, producer: mp.producer,
		ownedIndex: make([]int32, n), leaders: make([]nodeID, n), leaderEpochs: make([]kafka.LeaderEpoch, n),
		fetchSources:     make([]fetchSource, p.brokerCount),
		processingRandom: rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "processing"),
		backoffRandom:    rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "back-off"),
		kgo: kgoClient{
			brokerRotation: brokerRotation{random: rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "any broker")}, conns: make([]kgoConn, p.brokerCount),
			retryBackoff: config.RetryBackoff, retryBackoffMax: config.RetryBackoffMax, requestTimeout: config.RequestTimeout,
			dialTimeout: config.ConnectTimeout,
		},
		java:         javaClient{conns: make([]javaConn, p.brokerCount), random: rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "connections")},
		stateMachine: groups.NewMember(groups.NewMemberConfig(spec, mp.indexInGroup, p.finalPartitionCounts(mp.group))),
	}
	for _, t := range spec.Topics {
		m.knownPartitions += p.topics[t].partitionCount // corrected by the first metadata response
	}
	for k := range m.ownedIndex {
		m.ownedIndex[k] = -1
	}
	for b := range m.fetchSources {
		m.fetchSources[b].parkedFetch, m.fetchSources[b].timeoutAt = noMessage, sim.Never
		m.fetchSources[b].conn.incarnation = notConnected
	}
	cl.cluster.consumers.members = append(cl.cluster.consumers.members, m)
}
