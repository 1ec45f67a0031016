package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetConsumers creates the consumer groups and their members for a new simulation run.
func (cl *clients) resetConsumers() {
	p := cl.topology
	c := &cl.cluster.consumers
	c.nodePools = nodes.New(p.spec, sim.Time(prologueDuration))
	cl.servers.groupTimers = map[int64]groups.GroupTimer{}
	cl.net.fetchPaths = make([]fetchPath, len(p.members)*p.brokerCount)
	for g := range p.groups {
		gp := &p.groups[g]
		n := len(gp.partitions)
		coordinating := &p.spec.Clusters[p.spec.CoordinatorCluster(&p.spec.Groups[g])]
		state := groupState{
			stateMachine: groups.NewGroup(groups.NewGroupConfig(&p.spec.Groups[g], coordinating,
				p.finalPartitionCounts(g))),
			coordinator:                   -1,
			offsetsPartition:              gp.offsetsPartition,
			sharePartitions:               p.newSharePartitions(g),
			positionHistories:             make([]positionHistory, n),
			committedOffsets:              make([]kafka.Offset, n),
			processedOffsets:              make([]kafka.Offset, n),
			ownerByPartition:              make([]memberID, n),
			consumptionStoppedAt:          make([]sim.Time, n),
			lastNumberByProducerPartition: make([]int64, gp.partitionProducerPairCount),
		}
		state.offsetExpiry = groups.NewOffsetExpiry(p.spec, &p.spec.Groups[g], cl.seed, sim.Time(prologueDuration))
		state.waits = newGroupWaits(&p.spec.Groups[g], n)
		if combinesCalls(&p.spec.Groups[g]) && p.spec.Groups[g].CommitTiming() != scenario.CommitAfterProcessing {
			state.impliedCommits = make([]impliedCommit, n)
			state.waits.hasMixedWork = true
		}
		if p.spec.Groups[g].Processing.Failing != nil {
			state.failedRecords = map[recordID]failedRecordState{}
		}
		for k := range n {
			state.committedOffsets[k] = -1
			state.ownerByPartition[k] = -1
			state.consumptionStoppedAt[k] = sim.Never
		}
		c.groups = append(c.groups, state)
		c.scalerByGroup = append(c.scalerByGroup, newGroupScaler(&p.spec.Groups[g], g, cl.seed))
		c.scalerByGroup[g].deployment = zones.ForGroup(p.spec, g)
	}
	for i := range p.members {
		cl.addMember(i)
	}
	for g := range p.groups {
		cl.initStableGroup(g)
	}
}

// initStableGroup puts a group that uses the consumer protocol (KIP-848) into its stable state
// before the scenario begins. Forming the group from scratch would take longer than the simulated
// setup period before the load starts, and would leave all heartbeats in phase.
func (cl *clients) initStableGroup(group int) {
	gp := &cl.topology.groups[group]
	spec := &cl.topology.spec.Groups[group]
	machine := cl.cluster.consumers.groups[group].stateMachine
	if gp.gainsPartitions {
		machine.OnTopicMetadata(cl.currentPartitionCounts(group))
	}
	if !spec.Protocol.IsBrokerAssigned() || gp.offsetsPartition < 0 || gp.scenarioIndex != group {
		return
	}
	members := make([]*groups.Member, spec.Members)
	for i := range members {
		members[i] = cl.cluster.consumers.members[gp.firstMember+i].stateMachine
	}
	machine.InitAsStableGroup(members)
}

// finalPartitionCounts returns the partition count of each of a group's topics, including
// partitions that are added during the run.
func (p *topology) finalPartitionCounts(group int) []groups.PartitionCount {
	var topics []groups.PartitionCount
	for _, t := range p.spec.Groups[group].Topics {
		topics = append(topics, groups.PartitionCount(p.topics[t].partitionCount))
	}
	return topics
}

// currentPartitionCounts returns the current partition count of each of a group's topics.
func (cl *clients) currentPartitionCounts(group int) []groups.PartitionCount {
	var topics []groups.PartitionCount
	for _, t := range cl.topology.spec.Groups[group].Topics {
		topics = append(topics, groups.PartitionCount(cl.createdPartitionCountByTopic[t]))
	}
	return topics
}

// addMember creates one consumer without starting it.
func (cl *clients) addMember(i int) {
	p := cl.topology
	mp := &p.members[i]
	spec := &p.spec.Groups[mp.groupIndex]
	gp := &p.groups[mp.groupIndex]
	config := &spec.Config
	n := len(gp.partitions)
	m := memberState{
		groupIndex:            mp.groupIndex,
		indexInGroup:          mp.indexInGroup,
		node:                  nodeID(p.firstMemberNode + i),
		config:                spec,
		rules:                 clientrules.OfConsumer(spec.Client),
		commitTiming:          spec.CommitTiming(),
		flush:                 taskFlush{isEnabled: spec.FlushesTasks()},
		down:                  true,
		coordinator:           -1,
		forwardingProducer:    mp.producer,
		ownedIndexByPartition: make([]int32, n),
		leaderByPartition:     make([]nodeID, n),
		leaderEpochs:          make([]kafka.LeaderEpoch, n),
		fetchStateByBroker:    make([]brokerFetchState, p.brokerCount),
		processingRandom:      rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "processing"),
		backoffRandom:         rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "back-off"),
		kgo: kgoClient{
			brokerRotation: brokerRotation{
				seeds:  p.clusterOf(nodeID(p.firstMemberNode + i)).brokerRange,
				random: rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "any broker"),
			},
			conns:           make([]kgoConn, p.brokerCount),
			retryBackoff:    config.RetryBackoff,
			retryBackoffMax: config.RetryBackoffMax,
			requestTimeout:  config.RequestTimeout,
			dialTimeout:     config.ConnectTimeout,
		},
		java: javaClient{
			conns:  make([]javaConn, p.brokerCount),
			random: rng.New(cl.seed, entityName("member/"+spec.Name, mp.indexInGroup), "connections"),
		},
		stateMachine: groups.NewMember(groups.NewMemberConfig(spec, mp.indexInGroup,
			p.finalPartitionCounts(mp.groupIndex))),
	}
	m.fetchesFromFollowers = p.spec.FetchesFromFollowers(spec)
	if spec.IsShareGroup() {
		m.share = &shareConsumer{sessions: make([]shareSession, p.brokerCount)}
	}
	for _, t := range spec.Topics {
		// Start from the final partition count; the first metadata response corrects it.
		m.knownPartitionCount += p.topics[t].partitionCount
	}
	for k := range m.ownedIndexByPartition {
		m.ownedIndexByPartition[k] = -1
	}
	for b := range m.fetchStateByBroker {
		m.fetchStateByBroker[b].delayedFetchRequest = noMessage
		m.fetchStateByBroker[b].timeoutAt = sim.Never
		m.fetchStateByBroker[b].conn.incarnation = notConnected
	}
	cl.cluster.consumers.members = append(cl.cluster.consumers.members, m)
}
