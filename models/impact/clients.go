package impact

import (
	"math"
	"math/bits"
	"reflect"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// topicClients describes the producers and consumer groups of one topic. Clients with the same
// configuration are merged into one kind.
type topicClients struct {
	producerKinds     []scenario.Producer // instances and peak rates are summed per kind
	kindByProducer    []int               // for each producer of the topic, an index into producerKinds
	producerInstances int                 // total over all producers
	groupKinds        []scenario.Group
	kindByGroup       []int         // for each group of the topic, an index into groupKinds
	maxRequestTimeout time.Duration // longest wait of any client for an unresponsive broker
	// maxMetadataAge is the longest time that any producer goes without refreshing its metadata
	// when no request fails.
	maxMetadataAge time.Duration
}

// clientsByTopic returns the clients of each topic of spec.
func clientsByTopic(spec *scenario.Spec) []topicClients {
	topics, forwarders := make([]topicClients, len(spec.Topics)), make([]*scenario.Producer, len(spec.Topics))
	for i := range spec.Groups {
		if w := spec.Groups[i].Writer; w != nil {
			forwarders[w.Topic] = w
		}
	}
	for t, producers := range producersByTopic(spec) {
		for _, i := range producers {
			p := spec.Producers[i]
			if w := forwarders[t]; w != nil && !slices.Contains(p.TopicIndexes(), t) {
				p.Client, p.Config, p.Instances, p.CommitEvery = w.Client, w.Config, w.Instances, w.CommitEvery
			}
			p.Rate = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: peakRate(&p.Rate) / unit.Rate(len(p.TopicIndexes())), Weekend: 1}
			topics[t].addProducer(p)
		}
	}
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			topics[t].addGroup(spec.Groups[i])
		}
	}
	return topics
}

// addProducer adds p with an unbounded buffer, no delivery timeout and no quota, because the flow
// model accounts for those limits itself.
func (c *topicClients) addProducer(p scenario.Producer) {
	p.Name, p.Topic, p.Topics, p.Standby, p.Settings, p.Options = "", 0, nil, nil, nil, nil
	p.Config.BufferMemory, p.Config.BufferRecords = scenario.Unbounded, scenario.Unbounded
	p.Config.MaxBlock, p.Config.DeliveryTimeout, p.Config.Quota = scenario.Forever, scenario.Forever, scenario.Quota{}
	if p.Arrivals == scenario.PerServiceCall { // a reduced scenario has no service requests to publish from
		p.Arrivals = scenario.Poisson
	}
	if p.Keys.Count > 0 {
		p.Keys = scenario.KeyDistribution{Count: evenSpreadKeyCount}
	}
	kind := slices.IndexFunc(c.producerKinds, func(o scenario.Producer) bool {
		o.Instances, o.Rate = p.Instances, p.Rate
		return reflect.DeepEqual(o, p)
	})
	if kind < 0 {
		kind = len(c.producerKinds)
		c.producerKinds = append(c.producerKinds, p)
	} else {
		c.producerKinds[kind].Instances += p.Instances
		c.producerKinds[kind].Rate.Peak += p.Rate.Peak
	}
	c.kindByProducer = append(c.kindByProducer, kind)
	c.producerInstances += p.Instances
	c.maxRequestTimeout = max(c.maxRequestTimeout, p.Config.RequestTimeout+p.Config.RequestOverhead)
	c.maxMetadataAge = max(c.maxMetadataAge, p.Config.MetadataMaxAge)
}

// evenSpreadKeyCount is enough distinct keys to give each partition its share of the records to
// within a few percent.
const evenSpreadKeyCount = 10_000

// addGroup adds g with instant processing and a session timeout that never expires.
func (c *topicClients) addGroup(g scenario.Group) {
	g.Name, g.Cluster, g.Topics, g.Members, g.Settings, g.Autoscaler = "", 0, []int{0}, 0, nil, nil
	g.Startup, g.Forward, g.Writer, g.State, g.Nodes = 0, nil, nil, nil, nil
	g.Concurrency, g.MembersAreConsumers = 0, false
	g.Processing = scenario.Processing{Distribution: scenario.FixedTime, Threads: 1}
	g.Config.SessionTimeout, g.Config.Quota = unreachableSessionTimeout, scenario.Quota{}
	kind := slices.IndexFunc(c.groupKinds, func(o scenario.Group) bool { return reflect.DeepEqual(o, g) })
	if kind < 0 {
		kind = len(c.groupKinds)
		c.groupKinds = append(c.groupKinds, g)
	}
	c.kindByGroup = append(c.kindByGroup, kind)
	c.maxRequestTimeout = max(c.maxRequestTimeout, g.Config.RequestTimeout)
}

// peakRate returns the highest rate of c. It never returns 0, because callers divide by it.
func peakRate(c *scenario.RateCurve) unit.Rate {
	peak := max(c.Peak, 1e-9)
	for _, p := range c.Points {
		peak = max(peak, p.Rate)
	}
	return peak
}

// simulatedInstanceShare returns the fraction of the producer instances that a reduced scenario
// contains.
func (c *topicClients) simulatedInstanceShare() float64 {
	return min(1, maxProducerInstances/float64(max(1, c.producerInstances)))
}

// log2Rate converts a rate in records/s per partition to a fractional load step (its base-2
// logarithm), no lower than the lowest step that is simulated for these clients.
func (c *topicClients) log2Rate(rate unit.Rate) float64 {
	return max(float64(minLog2Rate-c.largeRecordSteps()), math.Log2(float64(rate)))
}

// largeRecordSteps returns by how many steps minLog2Rate must be lowered so that it sends at most 1
// MiB/s to a partition. Otherwise large records would keep the disks of a lightly loaded scenario
// busy.
func (c *topicClients) largeRecordSteps() int {
	largest := unit.Bytes(0)
	for i := range c.producerKinds {
		largest = max(largest, c.producerKinds[i].RecordSize.Mean)
	}
	return bits.Len64(uint64(max(largest-1, 0) / (unit.MiB >> minLog2Rate)))
}

// hasAcksLeader reports whether any producer uses acks=1.
func (c *topicClients) hasAcksLeader() bool {
	return slices.ContainsFunc(c.producerKinds, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksLeader })
}

// hasAcksAll reports whether any producer uses acks=all.
func (c *topicClients) hasAcksAll() bool {
	return slices.ContainsFunc(c.producerKinds, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksAll })
}

// canAvoidSlowPartitions reports whether any producer sends records without keys, and therefore
// chooses partitions itself, while not using acks=all.
func (c *topicClients) canAvoidSlowPartitions() bool {
	return slices.ContainsFunc(c.producerKinds, func(p scenario.Producer) bool {
		return p.Keys.Count == 0 && p.Config.Acks != scenario.AcksAll
	})
}
