package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// sourceApproximations lists the limitations that concern synchronous producers, oversized records
// and services.
func (p *precomputedScenario) sourceApproximations(c *conditions) []approximation {
	hasSynchronous := slices.ContainsFunc(p.spec.Producers, func(x scenario.Producer) bool { return x.Arrivals == scenario.SendAfterAck })
	hasLimitedService := slices.ContainsFunc(p.producers, func(w producerState) bool { return w.spec.Arrivals == scenario.SendPerServiceCall && w.backlog != nil })
	requests := []string{"requests.latency", "requests.failed", "requests.dropped"}
	return []approximation{
		{
			applies: hasSynchronous && len(p.spec.Topics) > 1, bias: result.TooHigh, metrics: []string{"produce.rate", "records.generated"},
			reason: "The latency of a producer with arrivals: after_ack is measured without the load of other topics.",
		},
		{
			applies: hasSynchronous && c.hasBrokerFault,
			metrics: []string{"produce.latency", "delivery.latency", "lag.time", "lag.records", "records.duplicated", "records.lost.acked"},
			reason:  "A producer with arrivals: after_ack has few records in flight, but faults are timed with a steady flow of records.",
		},
		{
			applies: slices.ContainsFunc(p.producers, func(w producerState) bool {
				return w.spec.Arrivals == scenario.SendAfterAck && w.quota.IsNearLimit(p.streams)
			}),
			metrics: []string{"produce.rate", "records.generated", "produce.latency", "produce.stall", "lag.time"},
			reason:  "A producer with arrivals: after_ack waits for one throttling broker at a time, but the model gives it the quota of all brokers.",
		},
		{
			applies: p.hasOversizedRecordsThatFailOthers(), bias: result.TooLow, metrics: []string{"records.lost.expired"},
			reason: "A record that is too large also fails the rest of its transaction, or of its batch in franz-go and librdkafka. The model counts only the record.",
		},
		{
			applies: p.serviceModel != nil && p.serviceModel.IsScaledDown(), metrics: requests,
			reason: "The services get too many calls to simulate each one, so their instances and rates are scaled down together.",
		},
		{
			applies: p.feedsServiceCallsThroughRollout(), bias: result.TooHigh, metrics: []string{"service.busy"},
			reason: "After a rollback, the services that consumers call keep the load that the rollout would have caused.",
		},
		{
			applies: hasLimitedService, metrics: requests,
			reason: "A service exceeds its quota. Each broker throttles it in bursts, but the model uses an even rate.",
		},
		{
			applies: p.publishingGroups.chainLength > 0, bias: result.TooLow, metrics: []string{"records.generated", "delivery.latency"},
			reason: "A group calls a service that publishes. Repeated calls, and the usual wait for an acknowledgement, are left out.",
		},
		{
			applies: p.publishingGroups.hasLoop, bias: result.TooLow, metrics: []string{"records.generated", "lag.records", "lag.time"},
			reason: "A group reads the records that its own calls publish, so they multiply without end. The model follows only the first rounds.",
		},
	}
}
