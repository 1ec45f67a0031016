package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (c *conditions) producerApproximations() []approximation {
	leaderChanges := c.hasBrokerFault || c.hasReassignment
	return []approximation{
		{
			applies: c.hasKeylessProducer && c.hasWriteStall,
			metrics: []string{
				"produce.stall", "produce.latency", "delivery.latency", "lag.records", "lag.time", "lag.committed",
				"lag.drain",
			},
			reason: "Producers without keys avoid a stalled partition. The records that still reach it are " +
				"estimated from the partitioner's weights.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges, bias: result.TooHigh,
			metrics: []string{"records.lost.unconfirmed"}, factor: 3,
			reason: "With acks=0, the number of records that are sent to a former leader is an estimate.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges,
			metrics: []string{"records.delivered", "durability.end_to_end", "durability.end_to_end.nines"},
			reason: "The losses of a producer with acks=0 are counted only for the first seconds after a leader " +
				"change.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall,
			metrics: []string{"records.lost.expired", "records.lost.buffer", "records.acked"},
			reason: "Records queue up in the application while a commit is blocked. The model estimates how fast " +
				"they are sent afterwards, and how many a failed transaction loses.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall && c.hasConsumers,
			metrics: []string{"delivery.latency", "lag.time", "lag.records"},
			reason: "Blocked transactions delay a share of the records in every partition. The model delays that " +
				"share of the partitions instead.",
		},
		{
			applies: c.mayLoseQuorum && c.hasWriteStall, bias: result.TooHigh,
			metrics: []string{"records.lost.expired"}, factor: 3,
			reason: "Without a controller, the ISR cannot shrink. Records that expire meanwhile count as lost, " +
				"although many are in the log.",
		},
		{
			applies: c.stopsCombinedQuorum, bias: result.TooHigh,
			metrics: []string{
				"produce.stall", "produce.latency", "delivery.latency", "lag.time", "lag.records", "leaderless.time",
			},
			reason: "The stopped broker is also needed for the controller quorum. When it restarts, the model may " +
				"make it wait for its old session to expire.",
		},
		{
			applies: c.HasThrottledProducer && c.hasReassignment, bias: result.TooLow, factor: 3,
			metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "A quota applies on each broker, and the model does not change it when partitions move.",
		},
		{
			applies: c.HasThrottledProducer,
			metrics: []string{
				"produce.latency", "delivery.latency", "produce.stall", "lag.time", "lag.records", "throttled.time",
				"records.acked", "records.delivered", "records.in_flight_at_end", "consumers.time",
			},
			reason: "A producer exceeds its quota. Each broker throttles it in bursts, but the model uses an even " +
				"rate for the initial brokers.",
		},
	}
}

// sourceApproximations lists the limitations that concern synchronous producers, oversized records
// and services.
func (c *conditions) sourceApproximations() []approximation {
	hasSynchronous := slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
		return x.Arrivals == scenario.SendAfterAck
	})
	requests := []string{"requests.latency", "requests.failed", "requests.dropped"}
	return []approximation{
		{
			applies: hasSynchronous && len(c.spec.Topics) > 1, bias: result.TooHigh,
			metrics: []string{"produce.rate", "records.generated"},
			reason:  "The latency of a producer with arrivals: after_ack is measured without the load of other topics.",
		},
		{
			applies: hasSynchronous && c.hasBrokerFault,
			metrics: []string{
				"produce.latency", "delivery.latency", "lag.time", "lag.records", "records.duplicated",
				"records.lost.acked",
			},
			reason: "A producer with arrivals: after_ack has few records in flight, but faults are timed with a " +
				"steady flow of records.",
		},
		{
			applies: c.HasSynchronousProducerNearQuota,
			metrics: []string{"produce.rate", "records.generated", "produce.latency", "produce.stall", "lag.time"},
			reason: "A producer with arrivals: after_ack waits for one throttling broker at a time, but the model " +
				"gives it the quota of all brokers.",
		},
		{
			applies: c.HasOversizedRecordsThatFailOthers, bias: result.TooLow,
			metrics: []string{"records.lost.expired"},
			reason: "A record that is too large also fails the rest of its transaction, or of its batch in " +
				"franz-go and librdkafka. The model counts only the record.",
		},
		{
			applies: c.ScalesServicesDown, metrics: requests,
			reason: "The services get too many calls to simulate each one, so their instances and rates are scaled " +
				"down together.",
		},
		{
			applies: c.FeedsServiceCallsThroughRollout, bias: result.TooHigh, metrics: []string{"service.busy"},
			reason: "After a rollback, the services that consumers call keep the load that the rollout would have " +
				"caused.",
		},
		{
			applies: c.HasThrottledService, metrics: requests,
			reason: "A service exceeds its quota. Each broker throttles it in bursts, but the model uses an even rate.",
		},
		{
			applies: c.CallsPublishingService, bias: result.TooLow,
			metrics: []string{"records.generated", "delivery.latency"},
			reason: "A group calls a service that publishes. Repeated calls, and the usual wait for an " +
				"acknowledgement, are left out.",
		},
		{
			applies: c.HasPublishingLoop, bias: result.TooLow,
			metrics: []string{"records.generated", "lag.records", "lag.time"},
			reason: "A group reads the records that its own calls publish, so they multiply without end. The model " +
				"follows only the first rounds.",
		},
	}
}

func (c *conditions) partitionCostApproximations() []approximation {
	return []approximation{{
		applies: slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
			return classify.HasManyPartitions(c.spec, &x)
		}),
		bias: result.TooLow, metrics: []string{"produce.latency", "delivery.latency"},
		reason: "Many partitions make each request slower. The model includes the resulting queues only if " +
			"connections are near their limit.",
	}}
}
