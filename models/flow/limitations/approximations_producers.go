package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (c *conditions) producerApproximations() []approximation {
	leaderChanges := c.hasBrokerFault || c.hasReassignment
	return []approximation{
		{
			applies: c.hasKeylessProducer && c.hasWriteStall,
			metrics: []string{
				metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LagRecords,
				metricname.LagTime, metricname.LagCommitted, metricname.LagDrain,
			},
			reason: "Producers without keys avoid a stalled partition. The records that still reach it are " +
				"estimated from the partitioner's weights.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges, bias: result.TooHigh,
			metrics: []string{metricname.RecordsLostUnconfirmed}, factor: 3,
			reason: "With acks=0, the number of records that are sent to a former leader is an estimate.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges,
			metrics: []string{
				metricname.RecordsDelivered, metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines,
			},
			reason: "The losses of a producer with acks=0 are counted only for the first seconds after a leader " +
				"change.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall,
			metrics: []string{metricname.RecordsLostExpired, metricname.RecordsLostBuffer, metricname.RecordsAcked},
			reason: "Records queue up in the application while a commit is blocked. The model estimates how fast " +
				"they are sent afterwards, and how many a failed transaction loses.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall && c.hasConsumers,
			metrics: []string{metricname.DeliveryLatency, metricname.LagTime, metricname.LagRecords},
			reason: "Blocked transactions delay a share of the records in every partition. The model delays that " +
				"share of the partitions instead.",
		},
		{
			applies: c.mayLoseQuorum && c.hasWriteStall, bias: result.TooHigh,
			metrics: []string{metricname.RecordsLostExpired}, factor: 3,
			reason: "Without a controller, the ISR cannot shrink. Some of the records that expire meanwhile count as " +
				"lost, although they are in the log.",
		},
		{
			applies: mayExpireWithoutQuorum(c.spec), metrics: []string{metricname.RecordsPhantom}, factor: 3,
			reason: "Without a controller, requests time out and are retried. The model estimates how many of their " +
				"batches reach the log before they expire.",
		},
		{
			applies: c.stopsCombinedQuorum, bias: result.TooHigh,
			metrics: []string{
				metricname.ProduceStall, metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LagTime,
				metricname.LagRecords, metricname.LeaderlessTime,
			},
			reason: "The stopped broker is also needed for the controller quorum. When it restarts, the model may " +
				"make it wait for its old session to expire.",
		},
		{
			applies: c.HasThrottledProducer && c.hasReassignment, bias: result.TooLow, factor: 3,
			metrics: []string{metricname.LagTime}, statistics: []string{"max"},
			reason: "A quota applies on each broker, and the model does not change it when partitions move.",
		},
		{
			applies: c.HasThrottledProducer,
			metrics: []string{
				metricname.ProduceLatency, metricname.DeliveryLatency, metricname.ProduceStall, metricname.LagTime,
				metricname.LagRecords, metricname.ThrottledTime, metricname.RecordsAcked, metricname.RecordsDelivered,
				metricname.RecordsInFlightAtEnd, metricname.ConsumersTime,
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
	requests := []string{metricname.RequestsLatency, metricname.RequestsFailed, metricname.RequestsDropped}
	return []approximation{
		{
			applies: hasSynchronous && len(c.spec.Topics) > 1, bias: result.TooHigh,
			metrics: []string{metricname.ProduceRate, metricname.RecordsGenerated},
			reason:  "The latency of a producer with arrivals: after_ack is measured without the load of other topics.",
		},
		{
			applies: hasSynchronous && c.hasBrokerFault,
			metrics: []string{
				metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LagTime, metricname.LagRecords,
				metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed, metricname.RecordsLostAcked,
			},
			reason: "A producer with arrivals: after_ack has few records in flight, but faults are timed with a " +
				"steady flow of records.",
		},
		{
			applies: c.HasSynchronousProducerNearQuota,
			metrics: []string{
				metricname.ProduceRate, metricname.RecordsGenerated, metricname.ProduceLatency,
				metricname.ProduceStall, metricname.LagTime,
			},
			reason: "A producer with arrivals: after_ack waits for one throttling broker at a time, but the model " +
				"gives it the quota of all brokers.",
		},
		{
			applies: c.HasOversizedRecordsThatFailOthers, bias: result.TooLow,
			metrics: []string{metricname.RecordsLostExpired},
			reason: "A record that is too large also fails the rest of its transaction, or of its batch in " +
				"franz-go and librdkafka. The model counts only the record.",
		},
		{
			applies: c.ScalesServicesDown, metrics: requests,
			reason: "The services get too many calls to simulate each one, so their instances and rates are scaled " +
				"down together.",
		},
		{
			applies: c.FeedsServiceCallsThroughRollout, bias: result.TooHigh, metrics: []string{metricname.ServiceBusy},
			reason: "After a rollback, the services that consumers call keep the load that the rollout would have " +
				"caused.",
		},
		{
			applies: c.HasThrottledService, metrics: requests,
			reason: "A service exceeds its quota. Each broker throttles it in bursts, but the model uses an even rate.",
		},
		{
			applies: c.CallsPublishingService, bias: result.TooLow,
			metrics: []string{metricname.RecordsGenerated, metricname.DeliveryLatency},
			reason: "A group calls a service that publishes. Repeated calls, and the usual wait for an " +
				"acknowledgement, are left out.",
		},
		{
			applies: c.HasPublishingLoop, bias: result.TooLow,
			metrics: []string{metricname.RecordsGenerated, metricname.LagRecords, metricname.LagTime},
			reason: "A group reads the records that its own calls publish, so they multiply without end. The model " +
				"follows only the first rounds.",
		},
	}
}

// outboxApproximations lists the limitations that concern the relays of outboxes.
func (c *conditions) outboxApproximations() []approximation {
	isDisturbed := c.spec.HasOutbox() && len(c.spec.Faults) > 0
	hasCheckpoints := slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
		return x.CheckpointInterval > 0
	})
	return []approximation{
		{
			applies: isDisturbed,
			metrics: []string{
				metricname.ProduceLatency, metricname.DeliveryLatency, metricname.LagRecords, metricname.LagTime,
				metricname.LagCommitted, metricname.LagDrain,
			},
			reason: "The speed at which an outbox relay catches up is estimated, " +
				"and the records that it repeats add no load.",
		},
		{
			applies: isDisturbed,
			metrics: []string{
				metricname.RecordsDuplicatedProduced,
				metricname.RecordsDuplicatedConsumed,
				metricname.RecordsOutOfOrder,
			},
			reason: "The requests that an outbox relay has in flight are estimated from its healthy latency. " +
				"Records that " +
				"it repeats after an aborted transaction are left out.",
		},
		{
			applies: hasCheckpoints && c.hasBrokerFault,
			bias:    result.TooHigh,
			metrics: []string{metricname.RecordsLostAcked},
			reason: "A relay that crashes repeats the records since its last checkpoint. " +
				"Those that the brokers had lost " +
				"still count as lost.",
		},
	}
}

func (c *conditions) partitionCostApproximations() []approximation {
	return []approximation{{
		applies: slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
			return classify.HasManyPartitions(c.spec, &x)
		}),
		bias: result.TooLow, metrics: []string{metricname.ProduceLatency, metricname.DeliveryLatency},
		reason: "Many partitions make each request slower. The model includes the resulting queues only if " +
			"connections are near their limit.",
	}}
}
