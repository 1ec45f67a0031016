package rerun

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// Six runs and the two that measure their work come first. Of 45 s, runs of 4 s leave 13 s, and of 25 s nothing.
func TestLargeScenarioLimitsItsRunsAndTheSearchTogether(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		topics, runs, seconds int
		verdict               result.Verdict
		want                  int
	}{
		{7000, 6, 4, result.Fail, 3},
		{7000, 20, 4, result.Fail, 3},
		{7000, 6, 4, result.Pass, 1},
		{7000, 6, 9, result.Fail, 1},
		{1, 6, 4, result.Fail, 7}, // what the two runs leave of budget.Search
	} {
		ctx, run := work.Open(t.Context())
		work.Charge(ctx, work.Units(tc.seconds)*work.PerCPUSecond)
		set := &result.Set{Replications: tc.runs, Objectives: []result.ObjectiveResult{{Verdict: tc.verdict}}}
		b := spending{limit: budget.Search}
		b.allocate(&scenario.Spec{Topics: make([]scenario.Topic, tc.topics)}, set, run, &result.Set{Work: run})
		if got := b.RunsWithinLimit(); got != tc.want {
			t.Errorf("%+v: %d extra runs fit", tc, got)
		}
	}
}
