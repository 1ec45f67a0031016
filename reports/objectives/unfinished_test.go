package objectives

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestOneUnfinishedRunPreventsAPass has one run in ten that had not finished after 100 s, while the others meet the objective.
func TestOneUnfinishedRunPreventsAPass(t *testing.T) {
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
		j := judgement{set: new(result.Set), objective: &c.objective, metric: &result.Metric{Unit: "s", Unfinished: result.Unfinished{Runs: 1, AtLeast: 100}}}
		j.set.Replications = 10
		if got := j.withUnfinished(answer{verdict: result.Pass}); got.verdict != c.want {
			t.Errorf("%+v: %s (%s), want %s", c.objective, got.verdict, got.words, c.want)
		}
	}
}
