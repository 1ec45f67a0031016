package impact

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"math"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Numbers of partitions that are simulated for each replica placement. Each consumer finds a new
// leader independently, so more partitions are simulated for a placement whose leader fails.
const (
	partitionsPerFailedLeaderPlacement   = 4
	partitionsPerFailedFollowerPlacement = 2
	// When producers can avoid stalled partitions, each affected replica placement gets only
	// reducedPartitionsPerPlacement partitions, next to defaultHealthyPartitions unaffected ones.
	// This reflects that one broker holds only a small share of a cluster's partitions. With equal
	// numbers, a Java producer loses 20 % too many records to a paused leader.
	reducedPartitionsPerPlacement = 2
	defaultHealthyPartitions      = 16
	// manyPlacementsThreshold is the number of distinct replica placements above which only one
	// partition is simulated for each. So many placements arise when several brokers fail in turn,
	// and random variation then averages out across the placements.
	manyPlacementsThreshold = 8
)

const (
	// incidentWarmup is how long a reduced scenario runs before the first fault. It exceeds the 5 s
	// for which franz-go keeps metadata before it refreshes, so that the metadata can be of any
	// age.
	incidentWarmup = 8 * time.Second
	// maxRecoveryTime limits how long a reduced scenario runs after the last fault, as does the
	// duration of the full scenario. The run ends earlier once the cluster has recovered as far as
	// it can.
	maxRecoveryTime = 5 * time.Minute
	// unreachableSessionTimeout is a consumer session timeout that is longer than any sampled
	// incident. Sessions must not expire there, because the flow model simulates rebalances itself.
	unreachableSessionTimeout = time.Hour
	// defaultFetchMaxWait is Kafka's default for how long a broker holds a fetch that finds no
	// records.
	defaultFetchMaxWait = 500 * time.Millisecond
	// defaultInitialRebalanceDelay is Kafka's default for group.initial.rebalance.delay.ms.
	defaultInitialRebalanceDelay = 3 * time.Second
	// minReducedBrokers is the minimum number of brokers in a reduced scenario, if the full
	// scenario has that many. The extra brokers hold no partitions. They exist because clients
	// request metadata from a random broker, and only a few should pick an unresponsive one.
	minReducedBrokers = 12
	// maxProducerInstances limits the producer instances in a reduced scenario. Instances are
	// independent, so losses are scaled up if the full scenario has more.
	maxProducerInstances = 8
	// maxRecordSizeForStallTiming caps the record size in simulations that only measure stall
	// times. A restarted broker then has little to replicate; the flow model computes the catch-up
	// itself. A record of this size fills a producer batch, as a larger record would.
	maxRecordSizeForStallTiming = 16 * unit.KiB
)

// reducedSpec returns the scaled-down scenario that is simulated for k: a few partitions for each
// replica placement, on as few brokers as necessary. It uses generic names, so that topics with the
// same settings share cached simulations.
func (s *Sampler) reducedSpec(k *sampleKey) *scenario.Spec {
	original := &s.spec.Topics[k.topicIndex]
	healthyBrokers := s.healthyBrokerCount(k)
	cluster := s.reducedCluster(original.Cluster, k.affectedBrokerCount+healthyBrokers)
	if racks := cluster.Racks(); k.affectedBrokersShareRack && len(racks) > 1 {
		for i := range cluster.Brokers {
			cluster.Brokers[i].Rack = racks[0]
			if i >= k.affectedBrokerCount {
				cluster.Brokers[i].Rack = racks[1+i%(len(racks)-1)]
			}
		}
	}
	if k.startsWithFirstController {
		cluster.FirstActiveVoter = 1
	}
	topic := *original
	topic.Name = "topic"
	topic.Cluster = 0
	topic.Settings = nil
	topic.Config = WithoutLogCleanup(topic.Config)
	topic.Assignment = k.replicaAssignment(topic.ReplicationFactor, healthyBrokers)
	topic.Partitions = len(topic.Assignment)
	s.matchShareOfStaleRefreshes(k, topic.Assignment, len(cluster.Brokers))
	cluster.RandomMetadataAges = s.spec.HasRandomMetadataAges() && slices.ContainsFunc(k.faults, isPartition) &&
		!s.needsOnlyMeans
	cluster.OmittedReplicasPerBroker = s.omittedReplicasPerBroker(k)
	spec := &scenario.Spec{
		Name: "slice", Source: "slice", Warmup: k.warmup, Drain: time.Minute, Replications: 1,
		Seed:     rng.DeriveSeed(s.spec.Seed, k.faultHash()),
		Clusters: []scenario.Cluster{cluster}, Topics: []scenario.Topic{topic},
		Producers: s.reducedProducers(k, k.rate()*unit.Rate(topic.Partitions)),
		Groups:    s.reducedGroups(k.topicIndex, topic.Partitions),
	}
	s.placeFollowerReaders(spec, k)
	for _, f := range k.faults {
		f.At += k.warmup
		f.Elapsed = 0
		f.Between = [2][]scenario.Target{
			k.expandWildcardTargets(f.Between[0], spec), k.expandWildcardTargets(f.Between[1], spec),
		}
		spec.Faults = append(spec.Faults, f)
	}
	for i := range spec.Groups {
		keepShareStateWritable(&spec.Groups[i], k.affectedBrokerCount, len(s.spec.Clusters[original.Cluster].Brokers))
		g := &spec.Groups[i]
		if slices.ContainsFunc(k.faults, isPartition) {
			// The flow model simulates the refreshes that lead consumers away from a deposed leader.
			g.Config.MetadataMaxAge = scenario.Forever
		}
		if clientrules.AwaitsCommits(g) && !slices.ContainsFunc(k.faults, separatesClients) {
			commitPeriodically(g) // The flow model blocks commits, because it has the real coordinator.
		}
	}
	if instants := batch.FaultBoundaryTimes(spec.Faults); len(instants) > 0 {
		spec.Duration = instants[len(instants)-1] + min(maxRecoveryTime, s.wholeLength)
	}
	return spec
}

// commitPeriodically replaces a group's synchronous commits with periodic ones.
func commitPeriodically(g *scenario.Group) {
	if g.Commit == scenario.CommitBeforeProcessing || g.Config.Library.CommitsEachCall {
		g.Config.AutoCommitInterval = cmp.Or(g.Config.AutoCommitInterval, time.Second)
		g.Config.Library.CommitsEachCall = false
		g.Config.Library.AutoOffsetStore = false
		g.Delivery = 0
	}
	g.Commit = scenario.CommitAfterProcessing
	g.KeepsSession = clientrules.OfConsumer(g.Client).RejoinsAsNewMember
}

// WithoutLogCleanup disables compaction, retention and tiered storage, which the flow model simulates itself.
func WithoutLogCleanup(c scenario.TopicConfig) scenario.TopicConfig {
	c.Compaction.Policy = kafkaconfig.CleanupDelete
	c.Tiered.Enabled = false
	c.RetentionTime = scenario.Forever
	c.RetentionBytes = scenario.Unbounded
	return c
}

// keepShareStateWritable lets __share_group_state survive the failure of the given number of brokers. In a reduced
// cluster, its replicas would fail together far more often than in the full one. The flow model has the real
// placement, and adds the stalls below the minimum ISR itself. The state is left alone if every broker of the full
// cluster has a replica of it, because the sample then overstates nothing.
func keepShareStateWritable(g *scenario.Group, failedBrokers, fullClusterSize int) {
	if c := &g.Config.Share; g.IsShareGroup() && failedBrokers > 1 && fullClusterSize > c.StateReplicationFactor {
		c.StateReplicationFactor = max(c.StateReplicationFactor, failedBrokers+1)
		c.StateMinISR = 1
	}
}

// healthyBrokerCount returns how many unaffected brokers hold replicas in a reduced scenario. With one for each
// replica, the reduced cluster can be larger than the full one. That matters to franz-go, which requests metadata
// from all brokers in turn, and would meet an unresponsive one too rarely. It also matters to producers whose metadata
// requests wait behind stalled writes, because they would find an idle broker too often.
func (s *Sampler) healthyBrokerCount(k *sampleKey) int {
	topic := &s.spec.Topics[k.topicIndex]
	clients := &s.topicClientsByIndex[k.topicIndex]
	asksInTurn := slices.ContainsFunc(clients.distinctProducerConfigs, func(p scenario.Producer) bool {
		return clientrules.ProducerOf(p.Client).Metadata == clientrules.MetadataAfterMinAge
	}) ||
		slices.ContainsFunc(clients.distinctConsumerGroups, func(g scenario.Group) bool {
			return clientrules.OfConsumer(g.Client).Metadata == clientrules.MetadataAfterMinAge
		})
	isUnresponsive := func(f scenario.Fault) bool { return isPause(f) || f.Kind == scenario.MachineLoss }
	sharesConnections := slices.ContainsFunc(clients.distinctProducerConfigs, func(p scenario.Producer) bool {
		rules := clientrules.ProducerOf(p.Client)
		return rules.Steps == clientrules.CommonSteps && !rules.OnlyOnTimer
	})
	if (!sharesConnections && (!asksInTurn || !slices.ContainsFunc(k.faults, isUnresponsive))) ||
		k.unaffectedPartitionCount > 0 {
		return topic.ReplicationFactor
	}
	count := max(1, len(s.spec.Clusters[topic.Cluster].Brokers)-k.affectedBrokerCount)
	for _, c := range k.placementClasses {
		count = max(count, strings.Count(string(c), "\x00"))
	}
	return min(count, topic.ReplicationFactor)
}

func isPartition(f scenario.Fault) bool { return f.Kind == scenario.NetworkPartition }

func separatesOnlyServers(f scenario.Fault) bool { return isPartition(f) && !separatesClients(f) }

func separatesClients(f scenario.Fault) bool {
	return slices.ContainsFunc(slices.Concat(f.Between[:]...), func(t scenario.Target) bool {
		return t.Kind == scenario.TargetClients || t.Kind == scenario.TargetProducer ||
			t.Kind == scenario.TargetGroupMember
	})
}

// expandWildcardTargets replaces the targets in one side of a network partition that stand for all
// unaffected brokers, all producers or all consumers of a reduced scenario.
func (k *sampleKey) expandWildcardTargets(side []scenario.Target, spec *scenario.Spec) []scenario.Target {
	var expanded []scenario.Target
	for _, t := range side {
		switch t.Kind { //nolint:exhaustive // other targets are no wildcards
		case scenario.TargetEachBroker:
			for b := k.affectedBrokerCount + 1; b <= len(spec.Clusters[0].Brokers); b++ {
				expanded = append(expanded, scenario.Target{Kind: scenario.TargetBroker, Node: b})
			}
		case scenario.TargetProducer:
			for i := range spec.Producers {
				expanded = append(expanded, scenario.Target{Kind: t.Kind, Producer: i})
			}
		case scenario.TargetGroupMember:
			for i := range spec.Groups {
				expanded = append(expanded, scenario.Target{Kind: t.Kind, Group: i})
			}
		default:
			expanded = append(expanded, t)
		}
	}
	return expanded
}

// faultHash hashes the kind, start and targets of the faults, but not their duration or the load.
// The hash seeds the simulation, so incidents that differ only in duration or load use the same
// random numbers.
func (k *sampleKey) faultHash() uint64 {
	h := fnv.New64a()
	for i := range k.faults {
		f := &k.faults[i]
		_, _ = fmt.Fprintf(h, "%d %d %v %v\n", f.Kind, f.At, formatTargets(f.Target)[0], [][]string{
			formatTargets(f.Between[0]...), formatTargets(f.Between[1]...),
		})
	}
	return h.Sum64()
}

// formatTargets formats a fixed list of fields of each target, so that adding a field to Target
// does not change the random numbers of the flow and yearly models.
func formatTargets(targets ...scenario.Target) []string {
	formatted := make([]string, len(targets))
	for i, t := range targets {
		formatted[i] = fmt.Sprintf("{%s %d %d %d %d %d %d %d %s}",
			t.Kind, t.Cluster, t.Node, t.Topic, t.Partition, t.Group, t.Producer, t.Service, t.Rack)
	}
	return formatted
}

// reducedCluster returns a copy of a cluster with at least the given number of brokers. Its
// controllers are dedicated, so the caller decides whether a fault affects one.
func (s *Sampler) reducedCluster(clusterIndex, brokers int) scenario.Cluster {
	c := s.spec.Clusters[clusterIndex]
	c.Name = ""
	c.Settings = nil
	c.Operator = nil
	c.BalancedLeaders = false
	c.EstablishedProducers = c.HasEstablishedProducers()
	c.RandomMetadataAges = false
	c.FullLogs = false // The flow model adds the time of a log recovery itself.
	c.Controllers = c.VoterCount()
	c.Combined = 0
	c.Added = 0
	racks := c.Racks()
	c.ControllerRacks = make([]string, c.Controllers)
	for i := range c.ControllerRacks {
		c.ControllerRacks[i] = racks[i%len(racks)]
	}
	machine := *c.Brokers[0].Hardware
	machine.Disk = 0 // Do not limit disk space here, because the flow model tracks it.
	c.OmittedPartitionsPerFetcher = s.omittedPartitionsPerFetcher(clusterIndex)
	brokers = max(brokers, min(len(c.Brokers), minReducedBrokers))
	c.Brokers = make([]scenario.Broker, brokers)
	for i := range c.Brokers {
		c.Brokers[i] = scenario.Broker{ID: i + 1, Rack: racks[i%len(racks)], Hardware: &machine}
	}
	c.Config.OffsetsReplicationFactor = min(c.Config.OffsetsReplicationFactor, brokers)
	c.Config.AutoLeaderRebalance = false // Disable preferred leader election here, because the flow model schedules it.
	// The flow model expires committed offsets itself.
	c.Config.OffsetsRetention = scenario.Forever
	// Groups must have formed when the sample begins. The flow model applies a longer delay itself.
	c.Config.GroupInitialRebalance = min(c.Config.GroupInitialRebalance, defaultInitialRebalanceDelay)
	c.Config = WithLongPollFollowers(c.Config, defaultFetchMaxWait)
	return c
}

// omittedPartitionsPerFetcher returns the size of the full cluster's follower fetch sessions. So that
// similar clusters share simulations, it is rounded to a power of √2, and to 0 if the partitions cost
// less than the rest of a fetch.
func (s *Sampler) omittedPartitionsPerFetcher(cluster int) int {
	h := s.spec.Clusters[cluster].Brokers[0].Hardware
	_, partitions := s.spec.FollowerSessions(cluster)
	if time.Duration(partitions)*h.CPUPerPartition <= 2*h.CPUPerRequest {
		return 0
	}
	return int(roundToPowerOfSqrt2(partitions))
}

// roundToPowerOfSqrt2 returns the power of √2 that is nearest to x on a logarithmic scale, or 0 if x is 0.
func roundToPowerOfSqrt2(x float64) float64 { return math.Exp2(math.Round(2*math.Log2(x)) / 2) }

// omittedReplicasPerBroker returns how many more replicas a broker has in the full cluster than in the reduced
// one, rounded to a power of √2. It returns 0 unless a controlled shutdown can lose records. The old leader
// acknowledges acks=1 writes until it has applied the change of their partition, which takes longer the more
// replicas it has.
func (s *Sampler) omittedReplicasPerBroker(k *sampleKey) int {
	isStop := func(f scenario.Fault) bool { return f.Kind == scenario.BrokerStop }
	if !slices.ContainsFunc(k.faults, isStop) || !s.topicClientsByIndex[k.topicIndex].hasAcksOneProducer() {
		return 0
	}
	cluster := s.spec.Topics[k.topicIndex].Cluster
	replicas := 0.0
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == cluster {
			replicas += float64(t.Partitions*t.ReplicationFactor) / float64(len(s.spec.Clusters[cluster].Brokers))
		}
	}
	for _, c := range k.placementClasses {
		if strings.Contains(string(c), "\x01") {
			replicas -= float64(k.partitionCountForPlacement(c))
		}
	}
	return int(roundToPowerOfSqrt2(max(0, replicas)))
}

// replicaAssignment returns the replica assignment of the simulated topic: first the partitions of
// each affected placement, in order, then the unaffected partitions.
func (k *sampleKey) replicaAssignment(replicationFactor, healthyBrokers int) [][]int {
	var placed [][]int
	place := func(c PlacementClass) {
		replicas := make([]int, replicationFactor)
		turn := len(placed)
		if k.partitionsPerLeader[c] > 0 { // These partitions share their leader.
			turn = slices.Index(k.placementClasses, c)
		}
		for i := range replicas {
			replicas[i] = int(c[i])
			if c[i] == 0 { // Place unaffected replicas round-robin on the unaffected brokers.
				replicas[i] = k.affectedBrokerCount + 1 + (turn+i)%healthyBrokers
			} else if healthyBrokers < replicationFactor { // There is no broker to spare for this replica's turn.
				turn += healthyBrokers - 1
			}
		}
		placed = append(placed, replicas)
	}
	for _, c := range k.placementClasses {
		for range k.partitionCountForPlacement(c) {
			place(c)
		}
	}
	for range k.unaffectedPartitionCount {
		place(PlacementClass(make([]byte, replicationFactor)))
	}
	return placed
}

// partitionCountForPlacement returns how many partitions with the replica placement c are
// simulated.
func (k *sampleKey) partitionCountForPlacement(c PlacementClass) int {
	switch {
	case len(k.placementClasses) > manyPlacementsThreshold:
		return 1
	case k.partitionsPerLeader[c] > 0:
		return k.partitionsPerLeader[c]
	case k.isRateSensitive || len(k.placementClasses) > 2:
		return reducedPartitionsPerPlacement
	case c[0] != 0:
		return partitionsPerFailedLeaderPlacement
	}
	return partitionsPerFailedFollowerPlacement
}

// reducedProducers returns the producers of a scaled-down scenario, with the given total rate. If
// the incident's outcome depends on the record rate, each producer's share of the total matches the
// full scenario within a factor of √2.
func (s *Sampler) reducedProducers(k *sampleKey, rate unit.Rate) []scenario.Producer {
	clients := &s.topicClientsByIndex[k.topicIndex]
	producers := slices.Clone(clients.distinctProducerConfigs)
	total := unit.Rate(0)
	for i := range producers {
		p := &producers[i]
		p.Name = reducedProducerName(i)
		p.Instances = max(1, int(math.Round(float64(p.Instances)*s.simulatedInstanceFraction(k, p))))
		p.Rate.Peak = unit.Rate(math.Exp2(math.Round(math.Log2(float64(p.Rate.Peak / producers[0].Rate.Peak)))))
		// Normalize the producer, so that more topics share cached runs. Keys spread records evenly.
		if !k.isRateSensitive {
			p.Rate.Peak = 1
			p.Keys = scenario.KeyDistribution{Count: evenSpreadKeyCount}
			// Keep sending during a stall, so that every partition shows when it recovers.
			if p.Arrivals == scenario.SendAfterAck {
				p.Arrivals = scenario.PoissonArrivals
			}
			p.Instances = 1 << bits.Len(uint(p.Instances-1))
			size := unit.Bytes(1) << bits.Len64(uint64(p.RecordSize.Mean-1))
			if clientrules.ProducerOf(p.Client).FillsSocket { // Fill the sockets as slowly as in the full scenario.
				size = max(1, size>>-k.log2ConnectionLoad)
			}
			// Cap the record size, except for pauses, where it determines how many records fit in socket buffers.
			if !slices.ContainsFunc(k.faults, isPause) {
				size = min(size, maxRecordSizeForStallTiming)
			}
			p.RecordSize = scenario.RecordSize{Mean: size, Fixed: true}
			p.RecordSize.P99 = p.RecordSize.Mean
			shrinkBatches(p, k.log2PartitionLoad)
		}
		if k.isSteered {
			useOwnPartitioner(p)
		}
		total += p.Rate.Peak
	}
	for i := range producers {
		producers[i].Rate.Peak *= rate / total
	}
	return producers
}

// simulatedInstanceFraction returns the fraction of a producer's instances that a scaled-down scenario has.
func (s *Sampler) simulatedInstanceFraction(k *sampleKey, p *scenario.Producer) float64 {
	switch {
	case k.realRateFraction == 0:
		return s.topicClientsByIndex[k.topicIndex].simulatedProducerFraction()
	case clientrules.FillsBatchPerPartition(p):
		return k.realRateFraction
	}
	return k.realRateFraction * float64(k.unaffectedPartitionCount) / float64(s.spec.Topics[k.topicIndex].Partitions)
}

// reducedGroups returns the consumer groups of a topic, each with one member per partition.
func (s *Sampler) reducedGroups(topic, partitions int) []scenario.Group {
	groups := slices.Clone(s.topicClientsByIndex[topic].distinctConsumerGroups)
	for i := range groups {
		groups[i].Name = reducedGroupName(i)
		groups[i].Members = partitions
		groups[i].Config = WithLongPollFetch(groups[i].Config, defaultFetchMaxWait)
	}
	return groups
}

// WithLongPollFollowers returns c with follower fetches that wait at the leader for the next
// record, for at least the given time. This avoids simulating many empty fetches.
func WithLongPollFollowers(c scenario.BrokerConfig, wait time.Duration) scenario.BrokerConfig {
	if c.ReplicaFetchMinBytes <= 1 {
		c.ReplicaFetchMinBytes = 1
		c.ReplicaFetchWaitMax = max(c.ReplicaFetchWaitMax, min(wait, c.ReplicaLagTimeMax/2))
	}
	return c
}

// WithLongPollFetch returns c with fetches that wait at the broker for the next record. A consumer
// that polls in a tight loop gets the record no sooner and causes a thousand times as many events.
func WithLongPollFetch(c scenario.ConsumerConfig, wait time.Duration) scenario.ConsumerConfig {
	if c.FetchMinBytes <= 1 {
		c.FetchMinBytes = 1
		c.FetchMaxWait = max(c.FetchMaxWait, wait)
	}
	return c
}

// cacheKey returns a scaled-down scenario encoded as JSON. Scenarios with equal keys share their
// simulation results. All brokers have the same hardware, so it is encoded only once.
func cacheKey(spec *scenario.Spec) string {
	cluster := spec.Clusters[0]
	machine := cluster.Brokers[0].Hardware
	cluster.Brokers = slices.Clone(cluster.Brokers)
	for i := range cluster.Brokers {
		cluster.Brokers[i].Hardware = nil
	}
	stripped := *spec
	stripped.Clusters = []scenario.Cluster{cluster}
	text, err := json.Marshal([]any{&stripped, machine})
	if err != nil {
		panic(fmt.Sprintf("impact: a slice without a canonical form: %v", err))
	}
	return string(text)
}
