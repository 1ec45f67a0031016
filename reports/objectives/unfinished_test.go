package objectives

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An objective with an upper limit on a duration cannot pass if the timed activity, such as a
// reassignment, was unfinished in any run. Here it is unfinished after 100 s in one run out of ten,
// and the other runs meet the objective.
func TestUpperLimitObjectiveDoesNotPassWithUnfinishedRun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		objective scenario.Objective
		want      result.Verdict
	}{
		{scenario.Objective{Aggregate: scenario.AggregateMax, Op: scenario.OpLess, Value: 90}, result.Fail},
		{scenario.Objective{Aggregate: scenario.AggregateMax, Op: scenario.OpLess, Value: 200}, result.Inconclusive},
		{scenario.Objective{Aggregate: scenario.AggregateMean, Op: scenario.OpLess, Value: 90}, result.Inconclusive},
		{
			scenario.Objective{
				Aggregate: scenario.AggregateProbability, Op: scenario.OpLess, Value: 0.5, InnerOp: scenario.OpGreater,
			},
			result.Inconclusive,
		},
		{scenario.Objective{Aggregate: scenario.AggregateMin, Op: scenario.OpGreater, Value: 10}, result.Pass},
	} {
		ev := objectiveEvaluator{
			results:   new(result.Set),
			objective: &c.objective,
			metric:    &result.Metric{Unit: "s", Unfinished: result.UnfinishedRuns{Runs: 1, MinElapsedSeconds: 100}},
		}
		ev.results.Replications = 10
		got := decide(&c.objective, ev.includeElapsedTime(objectiveOutcome{verdict: result.Pass}),
			ev.unfinishedActivities())
		if got.verdict != c.want {
			t.Errorf("%+v: %s (%s), want %s", c.objective, got.verdict, got.reason, c.want)
		}
	}
}
