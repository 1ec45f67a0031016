package study_test

import (
	"math"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func flowCase(name string) string { return filepath.Join("testdata", "flow", name+".yaml") }

// The batch model fails each of these when the healthy time after the fault is left out.
func TestHealthyDaysDoNotHideAFailure(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	for _, name := range []string{
		"exact-does-not-decide", "flow-misses-duplicates", "flow-misses-eviction", "flow-misses-restart-lag",
		"flow-misses-slow-records",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cache := new(models.Cache)
			options := study.Options{Skip: study.Steps{study.Fixes: true}, Model: models.Options{Cache: cache}}
			set := runWith(t, flowCase(name), options)
			wantVerdicts(t, set, fail)
			if set.Plane != modelname.Flow || set.Cause.Objective != 1 || set.Cause.Kind == "" {
				t.Errorf("the %s model gives the cause %+v", set.Plane, set.Cause)
			}
			alone := runWith(
				t,
				flowCase(name),
				study.Options{Model: models.Options{Plane: modelname.Flow, Cache: cache}, Skip: withoutCause},
			)
			if alone.Exact != nil || objectives.ExitCode(alone.Objectives) == 0 {
				t.Errorf("the flow model alone has %d windows and the verdicts %+v", len(alone.Exact), alone.Objectives)
			}
		})
	}
}

// The broker is fenced after 7 to 9 s, and its clients need another second or two.
func TestQuietHoursNeedTheBatchModelOnlyAroundTheFault(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	set := runWith(t, flowCase("hours-slower-than-days"), study.Options{Skip: withoutCause},
		"objectives=[max(produce.stall) < 12 s, p99(lag.time) < 1 s, records.duplicated.consumed == 0]")
	wantVerdicts(t, set, pass)
	if set.Plane != modelname.Flow || len(set.Exact) != 1 {
		t.Errorf("the %s model ran, with %d windows", set.Plane, len(set.Exact))
	}
}

// Two windows of about 100 s make up a fifth of the run.
func TestWindowsGiveTheFiguresOfTheWholeRun(t *testing.T) {
	t.Parallel()
	const pause = "kind: consumer_pause, target: members of billing, duration: 30 s"
	flags := []string{
		"duration=16 min", "runs=6", "faults=[{at: 2 min, " + pause + "}, {at: 9 min, " + pause + "}]",
		"objectives=[max(lag.records) < 1, mean(delivery.latency) < 1 ms]",
	}
	path := flowCase("hours-slower-than-days")
	ofBatch := study.Options{Skip: withoutCause, Model: models.Options{Plane: modelname.Batch}}
	whole := runWith(t, path, ofBatch, flags...)
	windows := runWith(
		t,
		path,
		study.Options{Model: models.Options{Plane: modelname.Flow}, Effort: budget.Thorough, Skip: withoutCause},
		flags...)
	for i := range nonempty.List(t, whole.Objectives) {
		f := &windows.BatchCheck.Figures[i]
		got := f.Combine(slices.Max(f.InWindows), f.Outside[0])
		// The 600 arrivals of a pause have a standard deviation of 4 %.
		if want := whole.Objectives[i].Observed; !(math.Abs(got-want) <= 0.15*want) || !f.IsComplete {
			t.Errorf("got %+v, want %v", f, want)
		}
	}
}

// Each record takes 200 ms for 3 h, which is 1.8 % of the week. The windows have only the start and the end of that.
func TestWindowsDoNotClearALongSlowdown(t *testing.T) {
	t.Parallel()
	set := runWith(t, flowCase("flow-misses-slow-records"), study.Options{Skip: withoutCause},
		"runs=6", "faults.0.duration=3 h", "cluster.hardware.calibrated=true",
		"objectives=[p99(delivery.latency) < 150 ms]")
	if o := set.Objectives[0]; o.Verdict == pass {
		t.Errorf("it passes: %+v", o)
	}
}
