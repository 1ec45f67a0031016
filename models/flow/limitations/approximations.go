// Package limitations lists what the flow model gets wrong or leaves out for a scenario, so that reports
// can say so. An approximation is a metric that is only estimated roughly. An omission is an effect that
// is not computed at all, so an objective on its metric cannot pass.
//
// The package reads the scenario and the Facts that the model derives from it. It has no state, and does
// not affect any simulated figure.
package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Facts are the properties of a scenario that only the flow model's own preparation can determine.
type Facts struct {
	MayOverloadBrokers bool // the mean load can exceed the brokers' capacity, with all zones or without one
	HasBusyConnections bool // the connections of some cluster are near their limit
	HasCleanedTopic    bool // log cleaners are simulated for some topic

	HasThrottledProducer              bool // a producer exceeds its quota
	HasSynchronousProducerNearQuota   bool
	HasOversizedRecordsThatFailOthers bool // they also fail the rest of their batch or transaction
	LosesProducers                    bool // a fault takes producer instances down

	PeakInputRateByGroup []float64 // upper bound on the records/s that each consumer group receives
	HasGroupNearQuota    bool
	ReadsCleanedTopic    bool // a group reads a topic whose log cleaners are simulated
	HasCoarseRetries     bool // a group has too many blocking retries to simulate each one
	HasPooledForwarding  bool // a group that shares a node pool forwards records to another group

	HasThrottledService             bool // a service that publishes exceeds its quota
	ScalesServicesDown              bool // services get too many calls to simulate each one
	FeedsServiceCallsThroughRollout bool // a rollout that can be rolled back publishes while groups call services
	CallsPublishingService          bool // a group calls a service that publishes
	HasPublishingLoop               bool // a group reads the records that its own calls publish
}

// Approximations lists the metrics that can differ from the batch model's in a scenario by more than the
// tolerances in docs/accuracy.md. TestFlowModelAgreesWithBatchModel (package models) fails for any
// difference that is not listed, and for a headline figure that differs by more than its factor.
func Approximations(spec *scenario.Spec, facts *Facts) (list []result.Approximation) {
	c := newConditions(spec, facts)
	for _, a := range slices.Concat(
		c.brokerApproximations(), c.producerApproximations(), c.sourceApproximations(), c.consumerApproximations(),
		c.tieredApproximations(), c.groupFeatureApproximations(), c.compactionApproximations(),
		c.outageApproximations(), c.clientAndTopicFaultApproximations(), c.operatorApproximations(),
		c.linkApproximations(), c.rackApproximations(), c.overloadApproximations(),
		c.partitionCostApproximations(), c.degradationApproximations(),
	) {
		if a.applies {
			list = append(list, result.Approximation{
				Metrics: a.metrics, Statistics: a.statistics, Bias: a.bias, Factor: a.factor, Reason: a.reason,
			})
		}
	}
	return list
}

// An approximation describes a known limitation of the flow model and whether it applies to the
// scenario.
type approximation struct {
	applies             bool
	metrics, statistics []string
	bias                result.Bias
	factor              float64 // the largest measured ratio to the batch model's figure, rounded up, if it exceeds 2
	reason              string
}
