package main

import (
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// monthlyClusterPrice returns the monthly cost of the scenario's cluster on AWS, or 0 if the cost cannot
// be determined.
func monthlyClusterPrice(spec *scenario.Spec) float64 {
	o := defaultPlanOptions()
	q, err := o.planRequestFromSpec(spec)
	if err != nil {
		return 0
	}
	brokers := spec.Clusters[0].Brokers
	return plan.AWSCatalogue().ClusterPrice(&q.Demand, len(brokers), brokers[0].Hardware.Name)
}
