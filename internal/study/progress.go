package study

import (
	"context"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/sim/progress"
)

// A progressTracker combines the progress of a study's steps. It is safe for concurrent use.
type progressTracker struct {
	estimate *TimeEstimate // may be nil

	mutex     sync.Mutex
	isRunning Steps
}

// begin returns the context for a step. The observer of ctx expects one phase at a time, so it receives those of the
// first step that is running.
func (t *progressTracker) begin(ctx context.Context, s Step) context.Context {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.isRunning[s] = true
	t.estimate.begin(s)

	var previous float64
	var forward func(fraction float64)
	return progress.Observe(ctx, func(phase progress.Phase, fraction float64) {
		t.estimate.observe(s, fraction)

		t.mutex.Lock()
		defer t.mutex.Unlock()
		if fraction == 0 {
			previous = 0
			forward = nil
		}

		if Step(slices.Index(t.isRunning[:], true)) == s {
			if forward == nil {
				forward = forwardPhase(ctx, phase, previous)
			}
			forward(fraction)
		}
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

// end notes that steps have ended or will not run.
func (t *progressTracker) end(steps ...Step) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	for _, s := range steps {
		t.isRunning[s] = false
		t.estimate.end(s)
	}
}
