package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (c *conditions) brokerApproximations() []approximation {
	return []approximation{
		{
			applies: c.query.HasFaultOfKind(scenario.BrokerPause) &&
				slices.ContainsFunc(c.spec.Producers, func(p scenario.Producer) bool {
					return clientrules.ProducerOf(p.Client).Keyless == clientrules.StickyByBytes && p.Keys.Count == 0 &&
						p.Config.Acks == scenario.AcksLeader
				}),
			metrics: []string{metricname.ProduceStall}, bias: result.TooLow, factor: 7,
			reason: "Without keys, franz-go writes to one partition at a time. " +
				"It may reach a paused leader sooner and " +
				"wait for it longer than in the model.",
		},
		{
			applies: c.hasProducers, bias: result.TooLow,
			metrics:    []string{metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite},
			statistics: []string{"p99", "max"},
			reason:     "Broker traffic is computed from average rates, without bursts of a few seconds.",
		},
		{
			applies: c.hasProducers, bias: result.TooLow, metrics: []string{metricname.BrokerUtilizationPeak},
			reason: "Utilization is computed from average rates, without bursts of a few seconds.",
		},
		{
			applies:    c.hasBrokerFault,
			bias:       result.TooLow,
			metrics:    []string{metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite},
			statistics: []string{"mean"},
			reason:     "After a very short outage, the model ignores the traffic that the broker needs to catch up.",
		},
		{
			applies: c.hasReassignment, metrics: []string{metricname.NetworkOut},
			reason: "After a reassignment, the preferred leader takes over at once instead of at the controller's " +
				"next check.",
		},
		{
			applies: c.hasReassignment, bias: result.TooHigh, metrics: []string{metricname.BrokerUtilizationPeak},
			reason: "A small replica counts as written to disk when it is copied, although the page cache spreads " +
				"the writes.",
		},
		{
			applies: c.hasReplicationThrottle, bias: result.TooLow,
			metrics: []string{
				metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency,
				metricname.LagTime, metricname.LagRecords,
			},
			statistics: []string{"value", "p99", "max"},
			reason: "A replication throttle works in bursts and can hold up a partition for several seconds. " +
				"The model uses an even rate.",
		},
		{
			applies: c.losesOnlyReplica,
			metrics: []string{
				metricname.RecordsTruncated, metricname.RecordsLostAcked, metricname.ProduceLatency,
				metricname.LagTime,
			},
			reason: "A partition loses its only replica. The amount of unflushed data and the time until clients " +
				"reconnect are estimates.",
		},
	}
}

// overloadApproximations returns the limitations that apply if the mean load of a cluster's brokers
// can exceed their capacity, with all brokers up or after the loss of a zone.
func (c *conditions) overloadApproximations() []approximation {
	applies := c.MayOverloadBrokers
	return []approximation{
		{
			applies: applies,
			metrics: []string{
				metricname.ProduceLatency, metricname.ProduceStall, metricname.DeliveryLatency, metricname.LagTime,
				metricname.LagRecords,
				metricname.RecordsLostBuffer,
			},
			reason: "The load can exceed the brokers' sustained capacity. The model divides that capacity evenly " +
				"and ignores request timeouts and retries.",
		},
		{
			applies: applies, metrics: []string{metricname.ProduceStall}, factor: 3,
			reason: "The stalls of an overloaded broker depend on the order in which it serves its connections.",
		},
		{
			applies: applies, bias: result.TooLow,
			metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			reason: "The model uses saturated network links fully. In the batch model, a link that is saturated in " +
				"both directions carries 10 to 25 % less.",
		},
		{
			applies: applies || c.query.HasFault(classify.IsDegradation),
			metrics: []string{metricname.ProduceStall, metricname.RecordsAcked, metricname.RecordsPhantom},
			reason: "If a backlog reaches delivery.timeout.ms, batches also expire in flight. How many are still " +
				"acknowledged is an estimate.",
		},
		{
			applies: applies && c.HasCleanedTopic,
			metrics: []string{metricname.ProduceLatency, metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			reason: "A busy log cleaner is assumed to take a third of a saturated disk. In the batch model it " +
				"takes 5 to 50 %.",
		},
		{
			applies: applies && len(c.spec.Groups) > 0, bias: result.TooLow,
			metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			reason:  "Consumers that read old records from a saturated disk do not slow down its writes.",
		},
	}
}

// degradationApproximations lists the limitations of network delay, packet loss, slow disks and
// slow CPUs.
func (c *conditions) degradationApproximations() []approximation {
	isBusy := c.HasBusyConnections
	isDegraded := isBusy || c.query.HasFault(classify.IsDegradation)
	return []approximation{
		{
			applies: isBusy, bias: result.TooHigh,
			metrics: []string{metricname.UnderReplicatedTime, metricname.UnderMinISRTime, metricname.ISRShrinks},
			reason: "While the load exceeds what their connections carry, followers fall behind as fast as at its " +
				"peak.",
		},
		{
			applies: isDegraded,
			metrics: []string{
				metricname.ProduceLatency, metricname.DeliveryLatency, metricname.ProduceStall,
				metricname.RecordsLostBuffer, metricname.LagTime,
				metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain,
			},
			reason: "A cluster that is degraded or has busy connections is sampled briefly. Queues are extrapolated " +
				"from its throughput, and rare long delays are missed.",
		},
		{
			applies: c.query.HasFault(classify.IsDegradation), metrics: []string{metricname.LagRecords},
			statistics: []string{"max"}, factor: 4,
			reason: "A slow broker releases records in bursts, whose size is only estimated.",
		},
		{
			applies: isDegraded && c.LosesProducers, bias: result.TooLow,
			metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			reason: "The throughput of a degraded cluster is sampled with the connections of all producer " +
				"instances, even while some are down.",
		},
		{
			applies: c.query.HasFault(slowsNetwork),
			bias:    result.TooLow,
			metrics: []string{
				metricname.Rebalances, metricname.ISRShrinks, metricname.UnderReplicatedTime,
				metricname.RecordsDuplicatedProduced,
				metricname.RecordsDuplicatedConsumed,
			},
			reason: "Timeouts on a slow or lossy network cause no rebalances or elections, and duplicates only if " +
				"writes queue up. Rare ISR changes are missed.",
		},
		{
			applies: isDegraded,
			metrics: []string{
				metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite, metricname.BrokerUtilization,
				metricname.BrokerUtilizationPeak,
			},
			reason: "A degraded broker's load leaves out its lag as a follower, its catch-up and the CPU time per " +
				"request.",
		},
	}
}

// operatorApproximations returns the limitations that apply to operators and to logs that start
// full.
func (c *conditions) operatorApproximations() []approximation {
	hasCluster := func(is func(c scenario.Cluster) bool) bool { return slices.ContainsFunc(c.spec.Clusters, is) }
	return []approximation{
		{
			applies: c.query.HasFault(c.spec.IsOperatorRestart),
			metrics: []string{metricname.RestartTime},
			reason: "Each broker takes the median time to stop and start, and the operator does not wait for " +
				"Kafka's internal topics.",
		},
		{
			applies: hasCluster(func(c scenario.Cluster) bool { return c.FullLogs }) &&
				c.query.HasFault(func(f *scenario.Fault) bool { return f.Kind.Traits().DestroysData }),
			bias: result.TooLow, metrics: []string{metricname.RecordsLostAcked, metricname.RecordsTruncated},
			reason: "If a partition loses all replicas, only the records of this run count as lost, although its " +
				"log started full.",
		},
		{
			applies: c.spec.HasDiskCapacityLimit() &&
				(c.query.HasFaultOfKind(scenario.ReplaceBroker) ||
					hasCluster(func(c scenario.Cluster) bool { return c.HasAutomaticBrokerReplacement() })),
			bias: result.TooLow, metrics: []string{
				metricname.UnderReplicatedTime, metricname.UnderMinISRTime,
				metricname.ProduceStall,
			},
			reason: "If a broker is replaced after its disk was full, the disk of the replacement does not fill up " +
				"again.",
		},
	}
}
