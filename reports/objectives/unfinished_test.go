package objectives

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// In one run out of ten, the timed activity is still unfinished after 100 s. The other runs meet
// the objective.
func TestUpperLimitObjectiveDoesNotPassWithUnfinishedRun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		objective scenario.Objective
		want      result.Verdict
	}{
		{scenario.Objective{Aggregate: scenario.AggregateMax, Op: scenario.OpLess, Value: 90}, result.Fail},
		{scenario.Objective{Aggregate: scenario.AggregateMax, Op: scenario.OpLess, Value: 200}, result.Inconclusive},
		{scenario.Objective{Aggregate: scenario.AggregateMean, Op: scenario.OpLess, Value: 90}, result.Inconclusive},
		{scenario.Objective{Aggregate: scenario.AggregateProbability, Op: scenario.OpLess, Value: 0.5}, result.Inconclusive},
		{scenario.Objective{Aggregate: scenario.AggregateMin, Op: scenario.OpGreater, Value: 10}, result.Pass},
	} {
		ev := objectiveEvaluator{results: new(result.Set), objective: &c.objective, metric: &result.Metric{Unit: "s", Unfinished: result.UnfinishedRuns{Runs: 1, MinElapsedSeconds: 100}}}
		ev.results.Replications = 10
		if got := ev.adjustForUnfinishedRuns(objectiveOutcome{verdict: result.Pass}); got.verdict != c.want {
			t.Errorf("%+v: %s (%s), want %s", c.objective, got.verdict, got.reason, c.want)
		}
	}
}
