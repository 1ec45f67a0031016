package study_test

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// With six consumers, the scenario loses 61,000 records in the flow model, and 115,000 in the first run of a window.
func TestLossFromAWindowIsTheMeanOfSeveralRuns(t *testing.T) {
	const fullSizeMean = 92_000 // of 30 batch runs of the minutes around the faults, at the peak rate
	t.Parallel()
	effort.Long(t)

	file := windowCase("crash-at-the-peak")
	set := runWith(t, file, study.Options{Skip: withoutCause},
		"consumers.sessions.autoscaler.max=6", "objectives=[max(lag.time) < 5 min]")

	f := set.BatchCheck.FigureOf(metricname.RecordsLostAcked, wait.Max)
	if f == nil || len(f.Runs()) < 3 {
		t.Fatalf("the loss in the windows is %+v, want three runs", f)
	}
	lost, _ := set.Metric(metricname.RecordsLostAcked)
	if !(math.Abs(lost.Mean-fullSizeMean) <= fullSizeMean/4) { // A single run varies by about a quarter.
		t.Errorf("the loss is %v, want about %v", lost.Mean, fullSizeMean)
	}
	if !(lost.CI95.Low < fullSizeMean && fullSizeMean < lost.CI95.High) {
		t.Errorf("the interval %v excludes %v", lost.CI95, fullSizeMean)
	}
}

func TestEachFaultHasAWindowWithoutObjectives(t *testing.T) {
	t.Parallel()
	effort.Long(t)

	file := windowCase("crash-at-the-peak")
	set := runWith(t, file, study.Options{Skip: withoutCause}, "objectives=[]", "runs=2")
	isSkipped := func(w result.ExactWindow) bool { return w.Skipped != nil && w.Skipped.Kind == result.SkipOverBudget }
	if slices.ContainsFunc(nonempty.List(t, set.Exact), isSkipped) {
		t.Errorf("a window was skipped to save time: %+v", set.Exact)
	}
}
