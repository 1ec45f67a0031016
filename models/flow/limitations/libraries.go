package limitations

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// givesUpEarly reports whether a producer's library fails records during an outage without a delivery timeout.
func givesUpEarly(p *scenario.Producer) bool {
	rules := clientrules.ProducerOf(p.Client)
	return rules.Steps == clientrules.CommonSteps && (p.Config.Retries < math.MaxInt32 || rules.Leaderless != clientrules.WaitForLeader)
}

// hasUncountedFailures reports whether the flow model may miss the sends that a producer gives up. It takes them from
// sampled broker faults, and only for producers that send independently.
func (s scopeQuery) hasUncountedFailures() bool {
	return s.hasProducer(func(p *scenario.Producer) bool {
		return givesUpEarly(p) && (!classify.SendsIndependently(p) || s.HasFault(classify.IsPartitionFault))
	})
}

// producerLibraryApproximations returns the limits that follow from the rules of clientrules.CommonSteps.
func (c *conditions) producerLibraryApproximations() []approximation {
	has := func(matches func(*scenario.Producer, *clientrules.Producer) bool) bool {
		return slices.ContainsFunc(c.spec.Producers, func(p scenario.Producer) bool { return matches(&p, new(clientrules.ProducerOf(p.Client))) })
	}
	return []approximation{
		{
			applies: c.hasBrokerFault && has(func(p *scenario.Producer, _ *clientrules.Producer) bool { return givesUpEarly(p) }),
			metrics: []string{metricname.RecordsLostExpired, metricname.ProduceStall},
			reason: "When a producer runs out of retries depends on its rate and on which brokers answer its metadata requests. " +
				"The model takes both from a small sample of the cluster.",
		},
		{
			applies: c.hasBrokerFault && has(func(p *scenario.Producer, r *clientrules.Producer) bool {
				return r.ClosesAfterLinger && p.Config.Acks == scenario.AcksNone
			}),
			metrics: []string{metricname.RecordsLostUnconfirmed},
			reason:  "A closed connection costs one batch, however many partitions use it. The model assumes that at most 16 do.",
		},
		{
			applies: c.hasBrokerFault && has(func(_ *scenario.Producer, r *clientrules.Producer) bool { return r.KeepsSilentConnection }),
			metrics: []string{metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency}, bias: result.TooHigh,
			reason: "The model assumes that a producer has just refreshed its metadata when a broker stops responding, " +
				"and that a retry stays with its partition.",
		},
		{
			applies: c.hasBrokerFault && has(func(p *scenario.Producer, _ *clientrules.Producer) bool { return p.Config.Library.BatchRecords == 1 }),
			metrics: []string{metricname.RecordsLostAcked, metricname.LagRecords},
			reason:  "A producer with one record per request sends its backlog slowly. The model scales the effects from a sampled rate.",
		},
		{
			applies: c.hasBrokerFault && has(func(_ *scenario.Producer, r *clientrules.Producer) bool { return r.GrowsOneBatch }),
			metrics: []string{metricname.ProduceLatency, metricname.DeliveryLatency}, bias: result.TooLow,
			reason: "The model ignores that a full batch for a stalled partition blocks the sends to all other partitions.",
		},
		{
			applies: has(func(p *scenario.Producer, _ *clientrules.Producer) bool {
				return p.Keys.Hash == kafkaconfig.NoKeyHash && c.spec.Topics[p.Topic].Config.IsCompacted()
			}),
			metrics: []string{metricname.CompactionBacklog}, bias: result.TooLow,
			reason: "A producer that ignores keys leaves a record of each key in every partition, but the model keeps one in all.",
		},
	}
}
