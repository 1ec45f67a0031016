package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/placement"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A topology lists and numbers the nodes, topics, partitions and clients of a scenario. It is
// shared by all replications and is read-only.
//
// Nodes are numbered from 0: the brokers of all clusters first, then dedicated controllers, then producer
// instances, then group members. In combined mode the controllers are the brokers themselves.
type topology struct {
	// the scenario as the user wrote it, without the added producers and retry topics
	originalSpec *scenario.Spec
	// specWithStandbyGroups plus standby writers, and the producers and retry topics of groups
	spec                  *scenario.Spec
	specWithStandbyGroups *scenario.Spec // see topology_standby.go
	standbyGroups         scenario.StandbyGroups
	// number of producers in the scenario; standby writers and then the producers of groups follow them
	scenarioProducerCount    int
	producerOfStandbyWriter  []int
	clusters                 []*clusterInfo
	nodes                    []nodeInfo
	brokers                  []scenario.Broker // of all clusters, indexed by node
	serverNames              eventlog.Entities // has no partitions or clients
	brokerCount              int
	brokerAndControllerCount int         // number of brokers plus dedicated controllers
	maxReplicaFetchers       int         // the largest num.replica.fetchers of any cluster
	topics                   []topicInfo // the scenario's topics, followed by retry and internal topics
	partitions               []partitionInfo
	producers                []producerInfo // one entry per producer instance
	members                  []memberInfo   // one entry per group member
	groups                   []groupInfo
	replicaCount             int
	firstProducerNode        int // node ID of the first producer instance
	firstMemberNode          int // node ID of the first group member
	nodeCount                int
	subscriptionCount        int // number of (group, topic) pairs
	// whether tracked records keep their sizes, for splitting and forwarding
	keepsRecordSizes       bool
	leanMode               scenario.LeanMode // see leanModeOf
	ticksPerInvariantCheck int64             // sampling ticks between two invariant checks
	// at least one client or the replica traffic is encrypted
	usesTLS       bool
	hasDiskLimits bool                                    // at least one broker has a disk of limited size
	reassignments []scenario.Reassignment[kafka.BrokerID] // reassignments planned for the current run
}

// A topicInfo describes a topic and the range of partition IDs that it occupies.
type topicInfo struct {
	name                  string
	cluster               *clusterInfo
	internal              bool
	tracksRecords         bool // see mustTrackRecords
	firstPartition        kafka.PartitionID
	partitionCount        int // final number of partitions, including those that an add_partitions fault creates
	initialPartitionCount int // number of partitions at the start of the run
	replicationFactor     int
	config                scenario.TopicConfig
	subscriberGroupMask   uint32 // bit mask of the consumer groups that subscribe to the topic
	subscribers           []topicSubscriber
	producerCount         int // number of producer instances that write to the topic
	// isMinISRChangedByFault reports whether a fault in the scenario changes min.insync.replicas.
	isMinISRChangedByFault bool
	// usedInternalPartitions lists the partition numbers of an internal topic that some client uses. Only
	// those partitions are simulated.
	usedInternalPartitions []int
	// configured partition count of an internal topic, including partitions that are not simulated
	configuredPartitionCount int
}

// A topicSubscriber is a group that consumes a topic.
type topicSubscriber struct {
	groupIndex                 int
	firstPartitionIndexInGroup int32 // index of the topic's first partition in groupInfo.partitions
}

// A partitionInfo describes one partition of a topic.
type partitionInfo struct {
	topicIndex    int
	numberInTopic int               // partition number within the topic
	firstReplica  int               // replicaID of the partition's first replica
	idInCluster   kafka.PartitionID // its ID at its cluster's controller
}

// A producerInfo describes one producer instance.
type producerInfo struct {
	specIndex         int // index into Spec.Producers of the producer under which its records count
	writerIndex       int // that of the producer which has its topic and location; it differs only for a standby writer
	instanceIndex     int
	indexInTopic      int               // index among the producer instances of the same topic
	member            memberID          // consumer whose records this instance forwards, or -1
	txnStatePartition kafka.PartitionID // partition of __transaction_state; -1 if not transactional
}

// A memberInfo describes one consumer group member.
type memberInfo struct {
	groupIndex   int
	indexInGroup int        // zero-based position of the member in its consumer group
	producer     producerID // producer instance that forwards the member's records, or -1
}

// A groupInfo describes one consumer group.
type groupInfo struct {
	// the group of the scenario whose work its members do; identity, ways and paths refer to it
	scenarioIndex   int
	firstMember     int  // memberID of the group's first member
	maxMembers      int  // largest size that the group can reach
	gainsPartitions bool // a subscribed topic gains partitions during the run
	// when the group switches rebalance protocol (Spec.ProtocolMigrationTime)
	protocolMigrationAt time.Duration
	// the group's bit in recordRange.processedByGroupMask; groups that share a topic have different bits
	processedByBitIndex uint
	// all partitions that the group consumes, indexed by groupPartitionID
	partitions []subscribedPartition
	// number of partitions of scenario topics; retry topic partitions follow them
	nonRetryPartitionCount int
	// the group's partition of __consumer_offsets; -1 if that topic cannot be created
	offsetsPartition kafka.PartitionID
	// index of the group's first (group, topic) pair; the pairs of its other topics follow
	firstSubscriptionIndex int
	// number of (partition, producer instance) pairs for which record order is checked
	partitionProducerPairCount int
}

// A subscribedPartition is an entry in the list of partitions that a group consumes.
type subscribedPartition struct {
	partition         kafka.PartitionID
	subscriptionIndex int // index of the (group, topic) pair
	// index of this partition's first (partition, producer instance) pair, for ordering checks
	firstProducerPairIndex int
	shareStatePartition    kafka.PartitionID // partition of __share_group_state; -1 for a consumer group
}

// maxGroupsPerTopic is the largest number of consumer groups that can subscribe to one topic. Each
// group needs one bit of recordRange.processedByGroupMask.
const maxGroupsPerTopic = 32

// newTopology numbers the nodes, topics, partitions and clients of spec.
func newTopology(spec *scenario.Spec) (*topology, error) {
	p := unnumberedTopology(spec)
	p.addServers()
	for i := range p.spec.Topics {
		t := &p.spec.Topics[i]
		p.addTopic(topicInfo{
			name:                  t.Name,
			cluster:               p.clusters[t.Cluster],
			partitionCount:        p.spec.FinalPartitionCount(i),
			initialPartitionCount: t.Partitions,
			replicationFactor:     t.ReplicationFactor,
			config:                t.Config,
		})
	}
	for i := range spec.Faults {
		for _, c := range spec.Faults[i].Change {
			if c.Name == "min.insync.replicas" {
				p.topics[spec.Faults[i].Topic].isMinISRChangedByFault = true
			}
		}
	}
	p.usesTLS = slices.ContainsFunc(spec.Clusters, func(c scenario.Cluster) bool { return c.Config.ReplicationTLS }) ||
		slices.ContainsFunc(p.spec.Producers, func(x scenario.Producer) bool { return x.Config.TLS }) ||
		slices.ContainsFunc(p.spec.Groups, func(g scenario.Group) bool { return g.Config.TLS })
	p.hasDiskLimits = spec.HasDiskCapacityLimit()
	p.keepsRecordSizes = p.isGroupWriter(len(p.spec.Producers) - 1)
	// These include the retry topics, but not __consumer_offsets, which is always merged.
	for t := range p.spec.Topics {
		p.keepsRecordSizes, p.topics[t].tracksRecords = p.keepsRecordSizes || p.maySplitBatches(t),
			p.mustTrackRecords(t)
	}
	if err := p.addClients(); err != nil {
		return nil, err
	}
	ticks := int64((spec.Duration + spec.Drain) / metricSampleInterval)
	skipped := max(ticks/maxInvariantChecks, ticks*int64(len(p.partitions))/maxPartitionInvariantChecks)
	p.ticksPerInvariantCheck = min(1+skipped, int64(time.Second/metricSampleInterval))
	p.leanMode = leanModeOf(spec)
	if p.leanMode != scenario.NotLean {
		p.ticksPerInvariantCheck = int64(maxTimeBetweenFullChecks / metricSampleInterval)
	}
	return p, nil
}

// These limit the invariant checks of a run, and their sum over its partitions. Without them, the checks would take a
// tenth of a long, mostly idle run, and more with many partitions. They still run at least once per simulated second.
const (
	maxInvariantChecks          = 4000
	maxPartitionInvariantChecks = 2_000_000
)

// withRandomFaults returns a copy of the topology whose spec includes the random faults drawn for seed.
func (p *topology) withRandomFaults(seed uint64) *topology {
	run := *p
	run.spec = failures.SampleRandomFaults(p.spec, seed)
	return &run
}

// addTopic appends a topic and assigns IDs to its partitions and replicas.
func (p *topology) addTopic(t topicInfo) {
	t.firstPartition = kafka.PartitionID(len(p.partitions))
	for i := range t.partitionCount {
		idInCluster := kafka.PartitionID(len(t.cluster.partitions))
		t.cluster.partitions = append(t.cluster.partitions, kafka.PartitionID(len(p.partitions)))
		p.partitions = append(p.partitions, partitionInfo{
			topicIndex: len(p.topics), numberInTopic: i, firstReplica: p.replicaCount, idInCluster: idInCluster,
		})
		p.replicaCount += t.replicationFactor
	}
	p.topics = append(p.topics, t)
}

// addClients numbers the producer instances, groups and members, and adds the partitions of
// internal topics that they use.
func (p *topology) addClients() error {
	for i := range p.spec.Producers {
		topic := &p.topics[p.spec.Producers[i].Topic]
		for n := range p.spec.Producers[i].Instances {
			p.producers = append(p.producers, producerInfo{
				specIndex:         p.producerOfWriter(i),
				writerIndex:       i,
				instanceIndex:     n,
				indexInTopic:      topic.producerCount,
				member:            -1,
				txnStatePartition: -1,
			})
			topic.producerCount++
		}
	}
	for i := range p.spec.Groups {
		g := &p.spec.Groups[i]
		gp := groupInfo{
			scenarioIndex: p.standbyGroups.DeclaredIndex(i), firstMember: len(p.members), maxMembers: g.MaxMembers(),
			protocolMigrationAt: p.spec.ProtocolMigrationTime(i), offsetsPartition: -1,
		}
		for n := range gp.maxMembers {
			p.members = append(p.members, memberInfo{groupIndex: i, indexInGroup: n, producer: -1})
		}
		if err := p.subscribeGroupToTopics(g, &gp); err != nil {
			return err
		}
		p.groups = append(p.groups, gp)
	}
	for _, c := range p.clusters {
		p.addOffsetsTopic(c)
		p.addTransactionStateTopic(c)
		p.addShareStateTopic(c)
	}
	p.pairMembersWithProducers()
	p.addClientNodes()
	return nil
}

// addOffsetsTopic adds the partitions of a cluster's __consumer_offsets that its groups use.
func (p *topology) addOffsetsTopic(c *clusterInfo) {
	config := &c.Config
	var used []int
	for i := range p.groups {
		if g := &p.spec.Groups[i]; p.spec.CoordinatorCluster(g) == c.index && c.CanCreateOffsetsTopic() {
			p.groups[i].offsetsPartition = kafka.PartitionID(len(p.partitions) +
				addUsedPartition(&used, CoordinatorPartitionFor(g.Name, config.OffsetsPartitions)))
		}
	}
	if len(used) == 0 {
		return
	}
	c.offsetsTopicIndex = len(p.topics)
	p.addTopic(topicInfo{
		name:                     "__consumer_offsets",
		cluster:                  c,
		internal:                 true,
		partitionCount:           len(used),
		initialPartitionCount:    len(used),
		replicationFactor:        config.OffsetsReplicationFactor,
		usedInternalPartitions:   used,
		configuredPartitionCount: config.OffsetsPartitions,
		config: scenario.TopicConfig{
			MinInsyncReplicas: config.OffsetsMinInsyncReplicas,
			UncleanElection:   config.OffsetsUncleanElection,
			RetentionTime:     scenario.Forever,
			RetentionBytes:    scenario.Unbounded,
			SegmentBytes:      100 << 20,
			SegmentTime:       scenario.Forever,
			FlushMessages:     config.OffsetsFlushMessages,
			FlushTime:         config.OffsetsFlushTime,
		},
	})
}

// subscribeGroupToTopics builds a group's list of partitions and assigns the group a bit in
// recordRange.processedByGroupMask.
func (p *topology) subscribeGroupToTopics(g *scenario.Group, gp *groupInfo) (err error) {
	if gp.processedByBitIndex, err = freeGroupBit(g, func(topic int) uint32 {
		return p.topics[topic].subscriberGroupMask
	}); err != nil {
		return err
	}
	gp.firstSubscriptionIndex = p.subscriptionCount
	for _, t := range g.Topics {
		topic := &p.topics[t]
		topic.subscriberGroupMask |= 1 << gp.processedByBitIndex
		gp.gainsPartitions = gp.gainsPartitions || topic.gainsPartitions()
		topic.subscribers = append(topic.subscribers, topicSubscriber{len(p.groups), int32(len(gp.partitions))})
		for i := range topic.partitionCount {
			gp.partitions = append(gp.partitions, subscribedPartition{
				topic.firstPartition + kafka.PartitionID(i), p.subscriptionCount, gp.partitionProducerPairCount, -1,
			})
			gp.partitionProducerPairCount += topic.producerCount
		}
		if t < len(p.originalSpec.Topics) {
			gp.nonRetryPartitionCount = len(gp.partitions)
		}
		p.subscriptionCount++
	}
	return nil
}

// CoordinatorPartitionFor returns the __consumer_offsets partition of a group ID, or the
// __transaction_state partition of a transactional.id: abs(name.hashCode()) mod partitions
// (GroupCoordinatorService.partitionFor, TransactionStateManager.partitionFor).
func CoordinatorPartitionFor(name string, partitions int) int {
	return int(javaHash(name)&0x7fffffff) % partitions
}

// drawReplicaAssignments returns the replica assignment of every partition for one replication, with the
// IDs that the brokers have within their clusters.
func (p *topology) drawReplicaAssignments(seed uint64) [][]kafka.BrokerID {
	out := slices.Concat(placement.Replicas(p.spec, seed)...)
	for i := len(p.spec.Topics); i < len(p.topics); i++ {
		internal := &p.topics[i]
		placed := placement.NewPlacer(internal.cluster.Cluster, internal.name, internal.replicationFactor,
			seed)(internal.configuredPartitionCount)
		for _, n := range internal.usedInternalPartitions {
			out = append(out, placed[n])
		}
	}
	return out
}
