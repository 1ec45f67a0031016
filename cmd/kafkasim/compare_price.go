package main

import (
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// monthlyPrice is what a scenario's own cluster costs per month on AWS; 0 if it cannot be priced.
func monthlyPrice(spec *scenario.Spec) float64 {
	o := usualPlan()
	q, err := o.questionOf(spec)
	if err != nil {
		return 0
	}
	brokers := spec.Clusters[0].Brokers
	return plan.AWS().Price(&q.Demand, len(brokers), brokers[0].Hardware.Name)
}
