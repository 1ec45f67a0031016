package limitations

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// failedSendMetrics lists the metrics that count the sends which a producer gives up.
var failedSendMetrics = []string{
	metricname.RecordsLostExpired,
	metricname.RequestsFailed,
	metricname.RequestsAvailability,
}

// givesUpAfterTimeouts reports whether a producer can run out of retries while a broker is merely slow or unreachable.
// Otherwise its delivery timeout expires first, which the flow model applies itself.
func givesUpAfterTimeouts(p *scenario.Producer) bool {
	c := &p.Config
	return clientrules.GivesUpEarly(p) &&
		(clientrules.ProducerOf(p.Client).ConnectUsesRetry ||
			(float64(c.Retries)+1)*c.RequestTimeout.Seconds() < c.DeliveryTimeout.Seconds())
}

// silencesBroker reports whether a fault leaves a client's requests unanswered instead of refusing them.
func silencesBroker(f *scenario.Fault) bool {
	return f.Kind == scenario.BrokerPause || f.Kind == scenario.MachineLoss || f.Kind == scenario.RackLoss ||
		classify.IsPartitionFault(f)
}

// failsBatchesInTurn reports whether each of a partition's small batches uses up its retries before the next one is
// tried. In a long outage, the queue then outlasts the drain.
func failsBatchesInTurn(p *scenario.Producer) bool {
	rules := clientrules.ProducerOf(p.Client)
	return clientrules.GivesUpEarly(p) && rules.OneBatchInFlight && rules.ClosesAfterLinger
}

// mayGiveUpInSlowdown reports whether a degradation, a reassignment or a change of settings can exhaust some retries.
func (s scopeQuery) mayGiveUpInSlowdown() bool {
	return s.hasProducer(givesUpAfterTimeouts) ||
		(s.hasProducer(clientrules.GivesUpEarly) && s.HasFaultOfKind(scenario.ConfigChange))
}

// failedSendOmissions lists when the flow model misses the sends that a producer gives up. It takes them from sampled
// broker faults, and only for producers that send independently to their own topics.
func (s scopeQuery) failedSendOmissions() []omission {
	isUncounted := func(p *scenario.Producer) bool {
		return clientrules.GivesUpEarly(p) &&
			(!classify.SendsIndependently(p) || p.Standby != nil || s.HasFaultOfKind(scenario.ClusterEvacuation))
	}
	timesOutConnects := func(f *scenario.Fault) bool {
		return slowsNetwork(f) && s.hasProducer(func(p *scenario.Producer) bool {
			return clientrules.ProducerOf(p.Client).ConnectUsesRetry &&
				guarantee.LongestRequestDelay(f) >= p.Config.ConnectTimeout
		})
	}
	hasPartition := s.HasFault(classify.IsPartitionFault)
	return []omission{
		{
			(hasPartition || s.HasFault(classify.StopsBrokers)) && s.hasProducer(isUncounted), failedSendMetrics,
			"the flow model does not count the exhausted retries of a producer that has transactions, waits for each " +
				"acknowledgement or switches clusters",
		},
		{
			(hasPartition || s.HasFault(s.mayCauseRetries) || s.HasFault(timesOutConnects)) &&
				s.hasProducer(givesUpAfterTimeouts),
			failedSendMetrics,
			"the flow model does not count the sends that run out of retries on a slow, lossy or partitioned network",
		},
	}
}

// producerLibraryApproximations returns the limits that follow from the producer rules in package clientrules.
func (c *conditions) producerLibraryApproximations() []approximation {
	has := func(matches func(*scenario.Producer, *clientrules.Producer) bool) bool {
		return slices.ContainsFunc(c.spec.Producers, func(p scenario.Producer) bool {
			return matches(&p, new(clientrules.ProducerOf(p.Client)))
		})
	}
	return []approximation{
		{
			applies: c.hasBrokerFault &&
				has(func(p *scenario.Producer, _ *clientrules.Producer) bool { return clientrules.GivesUpEarly(p) }),
			metrics: []string{metricname.RecordsLostExpired, metricname.ProduceStall},
			reason: "When a producer runs out of retries depends on its rate and on which brokers answer its " +
				"metadata requests. " +
				"The model takes both from a small sample of the cluster.",
		},
		{
			applies: c.hasBrokerFault && has(func(p *scenario.Producer, r *clientrules.Producer) bool {
				return r.ClosesAfterLinger && p.Config.Acks == scenario.AcksNone
			}),
			metrics: []string{metricname.RecordsLostUnconfirmed},
			reason: "A closed connection costs one batch, however many partitions use it. " +
				"The model assumes that at most " +
				strconv.Itoa(impact.MaxPartitionsPerConnection) + " do.",
		},
		{
			applies: c.hasBrokerFault &&
				has(func(_ *scenario.Producer, r *clientrules.Producer) bool { return r.KeepsSilentConnection }),
			metrics: []string{metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency},
			bias:    result.TooHigh,
			reason: "The model assumes that a producer has just refreshed its metadata when a broker stops " +
				"responding, " +
				"and that a retry stays with its partition.",
		},
		{
			applies: c.hasBrokerFault &&
				has(func(_ *scenario.Producer, r *clientrules.Producer) bool { return r.SendsEachRecord }),
			metrics: []string{metricname.RecordsLostAcked, metricname.LagRecords},
			reason: "A producer with one record per request sends its backlog slowly. " +
				"The model scales the effects from a sampled rate.",
		},
		{
			applies: c.query.HasFault(silencesBroker) && has(func(_ *scenario.Producer, r *clientrules.Producer) bool {
				return r.WaitsForLookup && !r.PrefersConnectedBroker
			}),
			metrics: []string{
				metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LagTime,
			},
			statistics: []string{"value", "max"}, bias: result.TooLow, factor: 2,
			reason: "After a timeout, a producer may ask the silent broker for metadata, " +
				"and wait for a second timeout. " +
				"The few samples of an incident can all miss that case.",
		},
		{
			applies: c.hasBrokerFault &&
				has(func(_ *scenario.Producer, r *clientrules.Producer) bool { return r.GrowsOneBatch }),
			metrics: []string{metricname.ProduceLatency, metricname.DeliveryLatency}, bias: result.TooLow,
			reason: "The model ignores that a full batch for a stalled partition blocks the sends to all other " +
				"partitions.",
		},
		{
			applies: has(func(p *scenario.Producer, _ *clientrules.Producer) bool {
				return p.Keys.Hash == kafkaconfig.NoKeyHash && c.spec.Topics[p.Topic].Config.IsCompacted()
			}),
			metrics: []string{metricname.CompactionBacklog}, bias: result.TooLow,
			reason: "A producer that ignores keys leaves a record of each key in every partition, " +
				"but the model keeps one in all.",
		},
	}
}
