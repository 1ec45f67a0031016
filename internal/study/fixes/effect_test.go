package fixes

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestEffectsQuoteTheFigureThatDecided(t *testing.T) {
	t.Parallel()
	const lag = metricname.LagTime
	judged := func(flow, window float64) *variant {
		set := &result.Set{Replications: 1, Metrics: []result.Metric{{Name: lag, Kind: result.Distribution}}}
		set.Metrics[0].Samples = []result.PerRunValues{{Name: "max", Values: []float64{flow}}}
		set.Objectives = []result.ObjectiveResult{{Metric: lag, Verdict: result.Pass, Observed: window}}
		set.BatchCheck = &result.BatchCheck{Figures: []result.BatchFigure{
			{Metric: lag, Statistic: "max", InWindows: []float64{window}, Outside: []float64{0}},
		}}
		return originalVariant(nil, set)
	}
	original := judged(44, 45)
	s := &search{original: original, set: original.runs[0].Set}
	st := &step{round: &round{from: original, goal: new(goal)}, variant: judged(70, 72)}

	e := s.measureEffect(st, rerun.MeasureOf(lag, wait.Max))
	if e.ValueBeforeFix != 45 || e.ValueAfterFix != 72 {
		t.Errorf("got the effect %+v, want 45 and 72 s", e)
	}

	side := s.measureEffect(st, rerun.MeasureOf(metricname.ProduceStall, wait.Max)).SideEffects
	if len(side) != 1 || side[0].Before != 45 || side[0].After != 72 {
		t.Errorf("got the side effects %+v, want 45 and 72 s", side)
	}
}
