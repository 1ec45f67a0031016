package plan

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestObjectivesAreHeeded: consumers that may lag for five minutes cannot be away for ten, and
// brokers whose machines shall be half idle over the day are larger.
func TestObjectivesAreHeeded(t *testing.T) {
	t.Parallel()
	d := asked()
	d.Fill(Load{Peak: 200 * mb, Swing: 4, Retention: day})
	d.Heed([]scenario.Objective{
		{Aggregate: scenario.AggregateMax, Metric: "lag.time{group=a}", Op: scenario.OpLess, Value: 300},
		{Aggregate: scenario.AggregateMax, Metric: "lag.drain", Op: scenario.OpLess, Value: 600},
		{Metric: "broker.utilization", Op: scenario.OpLessEqual, Value: 0.25},
		{Metric: "records.generated", Op: scenario.OpGreater, Value: 1},
	})
	if d.Away != 3*time.Minute || d.Level != 10*time.Minute {
		t.Errorf("away for %v, level after %v", d.Away, d.Level)
	}
	plans, _ := Choose(AWS(), d)
	for _, u := range plans[0].Uses {
		if u.State == Whole && u.Resource <= CPU && u.Share()*d.Mean > 0.25 {
			t.Errorf("%v is in use for %.2f of the day", u.Resource, u.Share()*d.Mean)
		}
	}
}
