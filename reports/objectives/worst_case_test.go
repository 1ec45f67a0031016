package objectives

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestWorstCaseIsProvenOnlyByABoundWithinTheLimit(t *testing.T) {
	t.Parallel()
	objective := scenario.Objective{Op: scenario.OpLess, Value: 100}
	for _, c := range []struct {
		name         string
		found, bound float64
		verdict      result.Verdict
		isProven     bool
	}{
		{"both within the limit", 10, 50, result.Pass, true},
		{"bound above the limit", 10, 500, result.Pass, false},
		{"unknown bound", 10, math.NaN(), result.Pass, false},
		{"bound contradicted by a run", 60, 50, result.Pass, false},
		{"loss above the limit", 200, 500, result.Fail, false},
	} {
		loss := result.WorstLoss{Found: c.found, Bound: result.Figure(c.bound)}
		got := evaluateWorstLoss(&objective, &result.WorstCase{Tried: 1}, &loss)
		if got.verdict != c.verdict || (got.basis == result.ByProof) != c.isProven {
			t.Errorf("%s: got %s: %s", c.name, got.verdict, got.reason)
		}
	}
}

func TestLimitWithoutLossPassesOnlyByProof(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		op           scenario.ComparisonOp
		limit, bound float64
		want         result.Verdict
	}{
		{scenario.OpEqual, 0, 0, result.Pass},
		{scenario.OpEqual, 0, 500, result.Inconclusive},
		{scenario.OpEqual, 0, math.NaN(), result.Inconclusive},
		{scenario.OpLess, 1, 500, result.Inconclusive},
		{scenario.OpLess, 100, 500, result.Pass},
	} {
		worst := &result.WorstCase{Faults: 1, Tried: 1, Acked: result.WorstLoss{Bound: result.Figure(c.bound)}}
		judge := newWorstCaseJudge(new(result.Set), new(scenario.Spec), worst)
		got := judge(&scenario.Objective{Metric: "loss.worst.acked", Op: c.op, Value: c.limit})
		if got.Verdict != c.want {
			t.Errorf("%v %g with a bound of %g: %s (%s)", c.op, c.limit, c.bound, got.Verdict, got.Words)
		}
	}
}
