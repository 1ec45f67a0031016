package sizing

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestLagAndUtilizationObjectivesConstrainCapacityPlan checks that a five-minute lag objective shortens a ten-minute
// consumer outage, and that a limit on daily utilization leads to larger brokers.
func TestLagAndUtilizationObjectivesConstrainCapacityPlan(t *testing.T) {
	t.Parallel()
	d := typicalDemand()
	d.SetLoad(DailyLoad{Peak: 200 * mbPerSecond, PeakToTrough: 4, Retention: day})
	d.ApplyObjectives([]scenario.Objective{
		{Aggregate: scenario.AggregateMax, Metric: "lag.time{group=a}", Op: scenario.OpLess, Value: 300},
		{Aggregate: scenario.AggregateMax, Metric: "lag.drain", Op: scenario.OpLess, Value: 600},
		{Metric: "broker.utilization", Op: scenario.OpLessEqual, Value: 0.25},
		{Metric: "records.generated", Op: scenario.OpGreater, Value: 1},
	})
	if d.ToleratedConsumerOutage != 3*time.Minute || d.MaxCatchUpTime != 10*time.Minute {
		t.Errorf("away for %v, level after %v", d.ToleratedConsumerOutage, d.MaxCatchUpTime)
	}
	plans, _ := ChoosePlans(AWSCatalogue(), d)
	for _, u := range plans[0].ResourceUsages {
		if u.State == Healthy && u.Resource <= CPU && !(u.Utilization()*d.MeanToPeakRatio <= 0.25) {
			t.Errorf("%v is in use for %.2f of the day", u.Resource, u.Utilization()*d.MeanToPeakRatio)
		}
	}
}
