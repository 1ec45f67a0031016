package impact

import (
	"math"
	"math/bits"
	"reflect"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// topicClients describes the producers and consumer groups of one topic. Clients with the same
// configuration are merged into one entry.
type topicClients struct {
	// one producer per configuration, with the instances and peak rates of all that share it
	distinctProducerConfigs []scenario.Producer
	configIndexByProducer   []int // for each producer of the topic, an index into distinctProducerConfigs
	producerIndexes         []int // for each producer of the topic, an index into Spec.Producers
	producerInstanceCount   int   // total number of instances of the topic's producers
	isForwardedTo           bool  // the producers stand for a forwarding group
	drawsRanges             bool  // the batch model would draw the records of all producers as ranges
	distinctConsumerGroups  []scenario.Group
	maxMembers              int           // of the largest group
	configIndexByGroup      []int         // for each group of the topic, an index into distinctConsumerGroups
	names                   originalNames // of the first client with each configuration
	maxRequestTimeout       time.Duration // longest time that any client waits for an unresponsive broker
	// maxMetadataAge is the longest time that any producer goes without refreshing its metadata
	// when no request fails.
	maxMetadataAge time.Duration
}

// clientsByTopic returns the clients of each topic of spec.
func clientsByTopic(spec *scenario.Spec) []topicClients {
	topics := make([]topicClients, len(spec.Topics))
	forwarders := make([]*scenario.Producer, len(spec.Topics))
	for i := range spec.Groups {
		if w := spec.Groups[i].Writer; w != nil {
			forwarders[w.Topic] = clientrules.WithUnlimitedRetries(w)
		}
	}
	drawsRanges := batch.DrawsRanges(spec)
	for t, producers := range producersByTopic(spec) {
		topics[t].producerIndexes = producers
		topics[t].drawsRanges = len(producers) > 0 &&
			!slices.ContainsFunc(producers, func(i int) bool { return !drawsRanges[i] })
		for _, i := range producers {
			p := spec.Producers[i]
			if w := forwarders[t]; w != nil && !slices.Contains(p.TopicIndexes(), t) {
				p.Client = w.Client
				p.Config = w.Config
				p.Instances = w.Instances
				p.CommitEvery = w.CommitEvery
				topics[t].isForwardedTo = true
			}
			p.Rate = scenario.RateCurve{
				Shape:   scenario.ConstantRate,
				Peak:    EstimatePeakRate(spec, &spec.Producers[i]) / unit.Rate(len(p.TopicIndexes())),
				Weekend: 1,
			}
			topics[t].addProducer(p)
			kinds := topics[t].configIndexByProducer
			topics[t].names.addOnce(reducedProducerName(kinds[len(kinds)-1]), p.Name)
		}
	}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			topics[t].addGroup(withGenericRack(spec, spec.Groups[i]))
			kinds := topics[t].configIndexByGroup
			topics[t].names.addOnce(reducedGroupName(kinds[len(kinds)-1]), spec.Groups[i].Name)
		}
	}
	return topics
}

// addProducer adds p with an unbounded buffer, no delivery timeout and no quota, because the flow
// model accounts for those limits itself.
func (c *topicClients) addProducer(p scenario.Producer) {
	p = withoutSkippedWrites(StandaloneProducer(p))
	p.Config.BufferMemory = scenario.Unbounded
	p.Config.BufferRecords = scenario.Unbounded
	p.Config.MaxBlock = scenario.Forever
	p.Config.DeliveryTimeout = scenario.Forever
	// The flow model sends the failed records of an outbox again.
	p.HasOutbox = false
	p.CheckpointInterval = 0
	kind := slices.IndexFunc(c.distinctProducerConfigs, func(o scenario.Producer) bool {
		o.Instances = p.Instances
		o.Rate = p.Rate
		return reflect.DeepEqual(o, p)
	})
	if kind < 0 {
		kind = len(c.distinctProducerConfigs)
		c.distinctProducerConfigs = append(c.distinctProducerConfigs, p)
	} else {
		c.distinctProducerConfigs[kind].Instances += p.Instances
		c.distinctProducerConfigs[kind].Rate.Peak += p.Rate.Peak
	}
	c.configIndexByProducer = append(c.configIndexByProducer, kind)
	c.producerInstanceCount += p.Instances
	c.maxRequestTimeout = max(c.maxRequestTimeout, p.Config.RequestTimeout+p.Config.RequestOverhead)
	if clientrules.ProducerOf(p.Client).KeepsSilentConnection { // Only a periodic refresh ends its wait.
		c.maxRequestTimeout = max(c.maxRequestTimeout,
			min(p.Config.MetadataMaxAge, simulatedWaitLimit)+p.Config.RequestTimeout)
	}
	c.maxMetadataAge = max(c.maxMetadataAge, p.Config.MetadataMaxAge)
}

// withoutSkippedWrites returns p with a release of its library that writes all requests, as the flow model assumes.
func withoutSkippedWrites(p scenario.Producer) scenario.Producer {
	if clientrules.SkipsWrites(&p) {
		p.ClientVersion = kafkaconfig.LibraryVersion{2}
	}
	return p
}

// StandaloneProducer returns p for a reduced scenario with one topic: without a name, a quota, hot keys, or any
// reference to the rest of its scenario.
func StandaloneProducer(p scenario.Producer) scenario.Producer {
	p.Name = ""
	p.Topic = 0
	p.Topics = nil
	p.Standby = nil
	p.Settings = nil
	p.Options = nil
	p.Zones = nil
	p.Config.Quota = scenario.Quota{}
	p.Location = nil // A sample has one cluster, and the flow model adds the links.
	// Use Poisson arrivals, because the scaled-down scenario has no service calls to trigger sends.
	if p.Arrivals == scenario.SendPerServiceCall {
		p.Arrivals = scenario.PoissonArrivals
	}
	if p.Keys.Count > 0 {
		p.Keys = scenario.KeyDistribution{Count: evenSpreadKeyCount}
		p.Sessions = nil
	}
	return p
}

// evenSpreadKeyCount is enough distinct keys to give each partition its share of the records to
// within a few percent.
const evenSpreadKeyCount = 10_000

// addGroup adds the consumer group g to the topic's clients, with zero processing time and a
// session timeout that never expires.
func (c *topicClients) addGroup(g scenario.Group) {
	c.maxMembers = max(c.maxMembers, g.MaxMembers())
	g = StandaloneGroup(g)
	g.Config.SessionTimeout = unreachableSessionTimeout
	kind := 0
	for kind < len(c.distinctConsumerGroups) && !reflect.DeepEqual(c.distinctConsumerGroups[kind], g) {
		kind++
	}
	if kind == len(c.distinctConsumerGroups) {
		c.distinctConsumerGroups = append(c.distinctConsumerGroups, g)
	}
	c.configIndexByGroup = append(c.configIndexByGroup, kind)
	c.maxRequestTimeout = max(c.maxRequestTimeout, g.Config.RequestTimeout)
}

// StandaloneGroup is like StandaloneProducer. The group has no members yet, and processes records at once.
func StandaloneGroup(g scenario.Group) scenario.Group {
	g.Name = ""
	g.Cluster = 0
	g.Topics = []int{0}
	g.Members = 0
	g.Settings = nil
	g.Autoscaler = nil
	g.Startup = 0
	g.Forward = nil
	g.Writer = nil
	g.State = nil
	g.Nodes = nil
	g.Concurrency = 0
	g.MembersAreConsumers = false
	g.Zones = nil
	g.Windows = nil
	makeReadable(&g)
	if g.Delivery == scenario.ExactlyOnce { // Without its producer, the group commits each poll directly.
		g.Delivery = 0
	}
	g.Processing = scenario.Processing{Distribution: scenario.FixedDistribution, Threads: 1}
	g.WorkerSession = 0
	g.Config.Quota = scenario.Quota{}
	return g
}

// makeReadable replaces settings that would keep a simulated group from reading. The flow model
// blocks such a group itself.
func makeReadable(g *scenario.Group) {
	if g.Config.ResetNone {
		g.Config.ResetNone = false
		g.Config.ResetEarliest = true
	}
}

// peakRate returns the highest rate of c. It never returns 0, because callers divide by it.
func peakRate(c *scenario.RateCurve) unit.Rate {
	return max(unit.Rate(c.PeakWithoutBursts()), 1e-9)
}

// simulatedProducerFraction returns the fraction of the topic's producer instances that is
// simulated. At most maxProducerInstances are simulated.
func (c *topicClients) simulatedProducerFraction() float64 {
	return min(1, maxProducerInstances/float64(max(1, c.producerInstanceCount)))
}

// log2Rate returns the base-2 logarithm of a rate in records/s per partition. It first raises the
// rate to the lowest rate that is simulated for these clients.
func (c *topicClients) log2Rate(rate unit.Rate) float64 {
	return max(float64(minLog2Rate-c.rateHalvingsForLargeRecords()), math.Log2(float64(rate)))
}

// rateHalvingsForLargeRecords returns how often the lowest simulated rate, 2^minLog2Rate records/s,
// must be halved so that a partition receives at most 1 MiB/s. Otherwise large records would keep
// the disks of a lightly loaded scenario busy.
func (c *topicClients) rateHalvingsForLargeRecords() int {
	largest := unit.Bytes(0)
	for i := range c.distinctProducerConfigs {
		largest = max(largest, c.distinctProducerConfigs[i].RecordSize.Mean)
	}
	return bits.Len64(uint64(max(largest-1, 0) / (unit.MiB >> minLog2Rate)))
}

// hasAcksOneProducer reports whether any producer uses acks=1.
func (c *topicClients) hasAcksOneProducer() bool {
	return slices.ContainsFunc(c.distinctProducerConfigs, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksLeader
	})
}

// hasAcksAllProducer reports whether any producer uses acks=all.
func (c *topicClients) hasAcksAllProducer() bool {
	return slices.ContainsFunc(c.distinctProducerConfigs, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksAll
	})
}

// sendsBacklogSlowly reports whether any producer is limited by its interpreter and does not use acks=all.
func (c *topicClients) sendsBacklogSlowly() bool {
	return slices.ContainsFunc(c.distinctProducerConfigs, func(p scenario.Producer) bool {
		return clientrules.InterpreterCostOf(&p) != clientrules.InterpreterCost{} && p.Config.Acks != scenario.AcksAll
	})
}

// canAvoidSlowPartitions reports whether any producer sends records without keys and does not use
// acks=all. Without keys, most partitioners stay with one partition, or choose those that respond quickly.
func (c *topicClients) canAvoidSlowPartitions() bool {
	return slices.ContainsFunc(c.distinctProducerConfigs, func(p scenario.Producer) bool {
		ignoresQueues := p.Partitioner == scenario.DefaultPartitioner &&
			clientrules.ProducerOf(p.Client).Keyless.IsPerRecord()
		return p.Keys.Count == 0 && !ignoresQueues && p.Config.Acks != scenario.AcksAll
	})
}

func compressedRecordBytes(p *scenario.Producer) float64 {
	return max(1, float64(p.RecordSize.Mean)*p.Config.CompressionRatio)
}

// StickyBytes returns how much a producer without keys sends to one partition before it moves on.
func StickyBytes(p *scenario.Producer) float64 {
	const maxStickyBytes = 64 << 10 // franz-go's UniformBytesPartitioner
	return max(compressedRecordBytes(p), float64(min(p.Config.BatchSize, maxStickyBytes)))
}
