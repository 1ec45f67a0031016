package rerun

import (
	"context"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

// workToDecide is the total work up to which runs are added. Half as many runs again are always allowed, because a
// count that must be 0 needs 29 instead of 20.
const workToDecide = 8 * work.PerCPUSecond

// UntilDecided returns options that add runs while an objective is undecided and that is cheap. They are unchanged if
// the user has set the number of runs.
func UntilDecided(spec *scenario.Spec, options models.Options) models.Options {
	if spec.MayAddRuns {
		options.KeepsSamples = true
		options.DesiredRunCount = func(done *result.Set) int { return nextRunCount(spec, done) }
	}
	return options
}

func nextRunCount(spec *scenario.Spec, done *result.Set) int {
	const maxOverestimate = 4 // of the runs that an interval needs
	runs := done.Replications
	if done.Years != nil { // The precision of a year comes from its incidents.
		return runs
	}
	perRun := done.Work.Total()/work.Units(runs) + workPerMetric*work.Units(len(done.Metrics))
	affordable := max(int(workToDecide/max(perRun, minWorkPerRerun)), spec.Replications*3/2)
	if len(done.Incidents) > 0 { // Many more runs would only repeat the flow model's samples.
		affordable = min(affordable, 2*scenario.DefaultRuns)
	}
	next := runs
	for _, o := range objectives.EvaluateBeforeWindows(done, spec) {
		switch {
		case o.Needs <= runs:
		case o.Basis == result.ByRuns && o.Needs <= affordable: // The count is exact.
			next = max(next, o.Needs)
		case o.Basis != result.ByRuns && o.Needs <= maxOverestimate*affordable:
			// Each round widens the interval, so there should be few.
			next = max(next, min(affordable, max(2*runs, o.Needs)))
		}
	}
	return next
}

// RunInFull simulates a changed scenario as the original command would, without evaluating it. It returns nil if that
// fails, or if all calls together would exceed the allowance. The result of a scenario with a precision depends on the
// clock, so it returns nil for that too.
func (r *Rerunner) RunInFull(ctx context.Context, changed *scenario.Spec, allowance work.Units) *result.Set {
	runs := changed.Replications
	cost := work.Units(runs)*max(r.runCost, r.changedCost/r.changedRuns) + r.baselineCost
	if r.set.BatchCheck != nil && len(changed.Objectives) > 0 {
		cost += r.set.BatchCheck.Work
	}
	if r.workOfFullRuns+cost > allowance || changed.Precision != nil {
		return nil
	}
	before, _ := models.ChooseModel(r.spec, modelname.Auto)
	if after, _ := models.ChooseModel(changed, modelname.Auto); after != before {
		return nil
	}
	options := models.Options{Plane: r.set.Plane, Workers: BatchSize, Cache: r.Cache}
	set, err := models.Simulate(progress.Silence(ctx), changed, UntilDecided(changed, options))
	if err != nil {
		return nil
	}
	r.workOfFullRuns += r.meter.Add(set.Work)
	if r.AddWindows != nil && len(changed.Objectives) > 0 && r.AddWindows(progress.Silence(ctx), changed, set) != nil {
		return nil
	}
	if set.BatchCheck != nil {
		r.workOfFullRuns += set.BatchCheck.Work
	}
	return set
}

// ChargeContinuation charges the budget for the longer runs of a changed scenario.
func (r *Rerunner) ChargeContinuation(c *result.Continuation) { r.spent += r.meter.Add(c.Work) }
