// Package limitations lists what the flow model gets wrong or leaves out for a scenario, so that reports
// can say so. An approximation is a metric that is only estimated roughly. An omission is an effect that
// is not computed at all, so an objective on its metric cannot pass.
//
// The package reads the scenario, the RunFacts of a run, and the Facts that facts.go derives from the prepared
// setup.Scenario with functions of the stages. It has no state, and does not affect any simulated figure.
// combinations.go warns about features whose interaction is not simulated.
package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Approximations lists the metrics that can differ from the batch model's in a scenario by more than the
// tolerances in models/agreement/README.md. TestFlowModelAgreesWithBatchModel (package models) fails for any
// difference that is not listed, and for a headline figure that differs by more than its factor.
func Approximations(spec *scenario.Spec, facts *Facts) (list []result.Approximation) {
	c := newConditions(spec, facts)
	for _, a := range slices.Concat(
		c.brokerApproximations(), c.producerLibraryApproximations(),
		c.producerApproximations(), c.sourceApproximations(), c.outboxApproximations(), c.consumerApproximations(),
		c.tieredApproximations(), c.groupFeatureApproximations(), c.compactionApproximations(),
		c.outageApproximations(), c.clientAndTopicFaultApproximations(), c.operatorApproximations(),
		c.linkApproximations(), c.forwardingApproximations(), c.rackApproximations(), c.overloadApproximations(),
		c.partitionCostApproximations(), c.degradationApproximations(), c.sizeApproximations(),
	) {
		if a.applies {
			if hasOnlyConsumedDuplicates(a.metrics) && c.query.HasGroup(forwardsRereads) {
				a.metrics = append(slices.Clone(a.metrics), metricname.RecordsDuplicatedProduced)
			}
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
