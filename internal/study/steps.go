package study

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

// A step identifies one of the long parts of a study.
type step int

const (
	runsStep step = iota
	windowsStep
	yearStep
	worstCaseStep
	explanationStep
	stepCount
)

// A part stores what a step has found in a result.
type part func(*Result)

func noPart(*Result) {}

// A stepGroup runs steps that depend only on the scenario's own runs.
type stepGroup struct {
	isConcurrent bool
	input        *Result // what the steps read; it never changes
	running      bug.WaitGroup

	mutex  sync.Mutex // guards the following
	output *Result
	errs   [stepCount]error
}

// newStepGroup returns a group that adds its parts to r, and the context for its steps.
func (r *Result) newStepGroup(ctx context.Context) (*stepGroup, context.Context) {
	g := &stepGroup{isConcurrent: r.options.canOverlapSteps(ctx), input: r.clone(), output: r}
	if workers := r.options.Model.Workers; workers > 0 {
		ctx = parallel.WithPool(ctx, workers)
	}
	return g, ctx
}

// canOverlapSteps reports whether steps may run side by side.
func (o *Options) canOverlapSteps(ctx context.Context) bool {
	_, hasDeadline := ctx.Deadline()
	switch {
	case hasDeadline, o.HasTimeLimit: // Steps that share the time could all remain unfinished.
		return false
	case o.StopsAtFailure: // The windows decide whether the other steps run.
		return false
	case o.Effort == budget.Thorough: // The memory guard gives all free memory to the windows.
		return false
	}
	return o.Model.Workers > 1
}

// start begins a step. Unless the group is concurrent, it waits for the step, and skips it if the context has ended an
// earlier one. A step that fails or panics does not affect the others.
func (g *stepGroup) start(ctx context.Context, s step, find func(*Result, context.Context) (part, error)) {
	run := func() {
		store := noPart
		err := bug.Catch(func() (err error) {
			store, err = find(g.input, g.input.progress.begin(ctx, s))
			return err
		})
		g.input.progress.end(s)

		g.mutex.Lock()
		defer g.mutex.Unlock()
		store(g.output)
		g.errs[s] = err
		if err == nil {
			g.output.announceVerdicts(s)
		} else {
			g.output.noteUnfinished(ctx, s)
		}
	}

	if g.isConcurrent {
		g.running.Go(run)
	} else if g.wait() == nil || ctx.Err() == nil {
		run()
	}
}

// noteUnfinished stores why a step has no part, or only some of it.
func (r *Result) noteUnfinished(ctx context.Context, s step) {
	outcome := "failed"
	if ctx.Err() != nil && errors.Is(context.Cause(ctx), ctx.Err()) {
		outcome = "was interrupted"
	}

	switch set := r.Set; s {
	case windowsStep:
		set.Warnings = append(slices.Clip(set.Warnings), diag.ExactUnfinished.Warningf(
			"the check in the batch model %s, so some figures come from the flow model alone", outcome))
	case yearStep:
		set.WhyNoYear = "the simulation of the year " + outcome
	case worstCaseStep:
		set.WhyNoWorstCase = "the search for the worst case " + outcome
	case runsStep, explanationStep, stepCount:
	}
}

// wait returns when the started steps have ended, with the first error in the order of the steps.
func (g *stepGroup) wait() error {
	g.running.Wait()
	return cmp.Or(g.errs[:]...)
}

// announceVerdicts passes the verdicts that a finished step has decided to Options.OnVerdict, and to the estimate.
func (r *Result) announceVerdicts(finished step) {
	options := &r.options
	if options.OnVerdict == nil && options.TimeEstimate == nil {
		return
	}

	for _, o := range objectives.Verdicts(r.Set, r.Spec) {
		if decidingStep(&o) != finished {
			continue
		}
		if o.IsBeyondLimit() && !options.SkipCause && !options.SkipSearch {
			options.TimeEstimate.expectFix(finished)
		}
		if options.OnVerdict != nil {
			options.OnVerdict(o)
		}
	}
}

// decidingStep returns the last step that can change a verdict.
func decidingStep(o *result.ObjectiveResult) step {
	analysis, _ := scenario.AnalysisOf(o.Metric)
	switch {
	case analysis == scenario.OneYear:
		return yearStep
	case analysis.SearchedFaults() > 0:
		return worstCaseStep
	case o.Basis == result.ByProof:
		return runsStep
	}
	return windowsStep
}
