package study

import (
	"context"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// phaseShares has the rough share of a step's remaining work that each of its phases takes. The windows and the
// explanation have about three phases, and the runs and the year may add rounds.
var phaseShares = [stepCount]float64{
	runsStep: 0.95, windowsStep: 0.5, yearStep: 0.8, worstCaseStep: 1, explanationStep: 0.5,
}

// A progressTracker combines the progress of a study's steps. It is safe for concurrent use.
type progressTracker struct {
	onProgress func(fraction float64) // may be nil

	mutex     sync.Mutex
	isRunning [stepCount]bool
	left      [stepCount]float64 // expected work
	done      float64
}

func newProgressTracker(spec *scenario.Spec, o *Options) *progressTracker {
	t := &progressTracker{onProgress: o.OnProgress}
	if o.OnProgress != nil {
		for s, units := range expectedWork(spec, o) {
			t.left[s] = float64(units)
		}
	}
	return t
}

// expectedWork estimates the steps of Run from their budgets. Only the proportions matter.
func expectedWork(spec *scenario.Spec, o *Options) (expected [stepCount]work.Units) {
	const year = 2 * budget.Year // The first sample is not part of the budget.
	expected[runsStep] = budget.AddedRuns

	model, _ := models.ChooseModel(spec, o.Model.Plane) // The runs report the error.
	switch {
	case model == modelname.Batch:
		expected[runsStep] = work.Units(batch.EstimateWork(spec) * float64(spec.Replications))
	case model == modelname.Yearly:
		expected[runsStep] = year
	case o.wantsWindows():
		expected[windowsStep] = budget.WindowsOfVerdict
	}

	if slices.Contains(spec.FurtherAnalyses(o.Analyses...), scenario.OneYear) {
		expected[yearStep] = year
	}
	searches := []work.Units{budget.OneFault, budget.TwoFaults, budget.ThreeFaults}
	for _, units := range searches[:spec.SearchedFaults(o.Analyses...)] {
		expected[worstCaseStep] += units
	}
	expected[explanationStep] = min(expected[runsStep], budget.MaxAllowance)
	return expected
}

// begin returns the context for a step. The observer of ctx expects one phase at a time, so it receives those of the
// first step that is running.
func (t *progressTracker) begin(ctx context.Context, s step) context.Context {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.isRunning[s] = true

	var workOfPhase, previous float64
	var forward func(fraction float64)
	return progress.Observe(ctx, func(phase progress.Phase, fraction float64) {
		t.mutex.Lock()
		defer t.mutex.Unlock()
		if fraction == 0 {
			workOfPhase = phaseShares[s] * t.left[s]
			previous = 0
			forward = nil
		}

		if step(slices.Index(t.isRunning[:], true)) == s {
			if forward == nil {
				forward = forwardPhase(ctx, phase, previous)
			}
			forward(fraction)
		}
		t.advance(s, float64(workOfPhase*(fraction-previous)))
		previous = fraction
	})
}

// forwardPhase begins a phase in ctx for what is left of another, and returns a function that reports on it.
func forwardPhase(ctx context.Context, phase progress.Phase, done float64) func(fraction float64) {
	begin := progress.BeginPhase
	if phase.MayEndEarly {
		begin = progress.BeginSearch
	}
	ctx = begin(ctx, phase.Name)
	return func(fraction float64) { progress.Report(ctx, (fraction-done)/(1-done)) }
}

// end notes that steps have ended or will not run. Their unused work does not count as done, because that would
// overstate the speed.
func (t *progressTracker) end(steps ...step) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, s := range steps {
		t.isRunning[s] = false
		t.left[s] = 0
	}
}

// advance counts work of a step as done. The caller holds the mutex.
func (t *progressTracker) advance(s step, units float64) {
	units = min(units, t.left[s])
	t.left[s] -= units
	t.done += units

	total := t.done
	for _, left := range t.left {
		total += left
	}
	if t.onProgress != nil && total > 0 {
		t.onProgress(t.done / total)
	}
}
