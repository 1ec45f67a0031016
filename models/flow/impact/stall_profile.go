package impact

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// With acks=all and idempotence, a failover neither loses nor duplicates a batch. A sample then measures times, which
// follow from timeouts and backoffs, and losses that are proportional to the rate. Neither depends on how records are
// batched. Consumers do not rebalance in a sample, so their assignor does not matter either.

// negligibleLinger is short compared with a failover. It is the default of retry.backoff.ms.
const negligibleLinger = 100 * time.Millisecond

// WithoutBatching returns a producer's settings in a form for comparing the effects of faults that last for seconds.
// Without acks=all, the size of the batches in flight determines a loss, so it stays.
func WithoutBatching(c scenario.ProducerConfig) scenario.ProducerConfig {
	c.Linger = max(c.Linger, negligibleLinger)
	if c.Acks == scenario.AcksAll {
		c.BatchSize = 0
		c.CompressionRatio = 0
	}
	return c
}

// canShareStalls reports whether the topics of an incident may share a sample if their writes stall alike.
func (s *Sampler) canShareStalls(x *Incident) bool {
	switch {
	case x.PartitionsPerLeader != nil: // These stalls depend on the requests in flight; see reducedPartitionsPerLeader.
		return false
	case len(x.PlacementsOfAllTopics) > manyPlacementsThreshold:
		// Brokers that fail in turn catch up at other times for each topic, so a few topics would share no timeline.
		return s.spec.IsLarge()
	}
	return true
}

// shareStalls takes the representative of each topic, and merges those whose writes stall alike. The one with the most
// producer instances remains, because a stall lasts until the last instance has recovered. The result has
// only the topics that this merges with others.
func (s *Sampler) shareStalls(sampled []int) map[int]int {
	instances := func(topic int) int { return s.topicClientsByIndex[topic].producerInstanceCount }
	distinct := slices.Compact(slices.Sorted(slices.Values(sampled)))

	replacements := map[int]int{}
	for _, cell := range divideIntoCells([][]int{distinct}, s.stallProfile) {
		if len(cell) == 1 {
			continue
		}
		largest := slices.MaxFunc(cell, func(a, b int) int { return instances(a) - instances(b) })
		for _, topic := range cell {
			replacements[topic] = largest
		}
	}
	return replacements
}

// stallProfile returns a text that is equal for topics whose writes stall alike. It is unique if they can do more harm.
func (s *Sampler) stallProfile(topic int) string {
	const fewInstances, fewPartitions = 4, 4 // Below these, each further one changes a stall noticeably.
	clients := &s.topicClientsByIndex[topic]
	if !clients.canOnlyStall() {
		return strconv.Itoa(topic)
	}

	var p profile
	p.addSettings(s.comparableTopic(topic), clients.isForwardedTo)
	p.addSettings(min(clients.producerInstanceCount, fewInstances), s.partitionsPerMember(topic) < fewPartitions)

	for _, x := range clients.distinctProducerConfigs {
		x.RecordSize = scenario.RecordSize{}
		x.Instances = 0
		x.Rate = scenario.RateCurve{}
		x.Keys = scenario.KeyDistribution{} // Such a sample always has keys.
		x.Config = WithoutBatching(x.Config)
		p.addSettings(&x)
	}

	for _, g := range clients.distinctConsumerGroups {
		if !g.IsShareGroup() && !g.Protocol.IsBrokerAssigned() {
			g.Protocol = 0
			g.Config.Assignor = 0
		}
		p.addSettings(&g)
	}
	return p.settings
}

// canOnlyStall reports whether the outcome of a failover is independent of the producers' records and batches.
func (c *topicClients) canOnlyStall() bool {
	return !slices.ContainsFunc(c.distinctProducerConfigs, func(p scenario.Producer) bool {
		isSafe := p.Config.Acks == scenario.AcksAll && p.Config.Idempotence && p.Config.Retries >= math.MaxInt32
		dependsOnSize := clientrules.ProducerOf(p.Client).FillsSocket || p.RecordSize.Mean > maxRecordSizeForStallTiming
		return !isSafe || dependsOnSize || p.Partitioner != scenario.DefaultPartitioner
	})
}
