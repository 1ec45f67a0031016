package study

import (
	"cmp"
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulateRuns returns the scenario's own runs, or after an error those that have finished.
func (r *Result) simulateRuns(ctx context.Context) (*result.Set, error) {
	o := &r.options
	simulate := keepLastRound(o.Simulate)
	spec := r.Spec
	model := o.Model

	switch {
	case o.Runs != nil:
		return o.Runs, nil
	case o.Effort == budget.Screening:
		chosen, _ := models.ChooseModel(spec, model.Plane) // simulate reports the error.
		model.Plane = cmp.Or(chosen, model.Plane)          // The choice depends on the number of runs.
		spec = spec.WithRuns(1)
	case model.DesiredRunCount != nil:
	case spec.Precision != nil:
		return simulateUntilPrecise(ctx, simulate, spec, model)
	case spec.MayAddRuns:
		model.KeepsSamples = true
		model.DesiredRunCount = func(done *result.Set) int { return nextRunCount(spec, done) }
	}

	set, err := simulate(ctx, spec, model)
	if set != nil && o.Extends != nil {
		set.AddedRounds = o.Extends.Set.AddedRounds + 1
	}
	return set, err
}

// keepLastRound returns a simulator that falls back to its last complete round, marked as partial, if an unfinished
// round has fewer runs. The flow and yearly models can start each round from scratch.
func keepLastRound(simulate models.Simulator) models.Simulator {
	return func(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
		var last *result.Set
		if next := options.DesiredRunCount; next != nil {
			options.DesiredRunCount = func(done *result.Set) int {
				last = done
				return next(done)
			}
		}

		set, err := simulate(ctx, spec, options)
		if last != nil && (set == nil || set.Replications < last.Replications) {
			set = last
			set.Partial = true
		}
		return set, err
	}
}

// nextRunCount adds runs while an objective is undecided and that is cheap.
func nextRunCount(spec *scenario.Spec, done *result.Set) int {
	const maxOverestimate = 4 // of the runs that an interval needs
	runs := done.Replications
	if done.Years != nil { // The precision of a year comes from its incidents.
		return runs
	}

	// Half as many runs again are always allowed, because a count that must be 0 needs 29 instead of 20.
	affordable := max(int(budget.AddedRuns/rerun.CostPerRun(done)), spec.Replications*3/2)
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

// simulateUntilPrecise doubles the runs until the scenario's precision is reached. If its max_time elapses first, the
// result is partial. The yearly model finishes each round that it has started, because it has no result before that.
func simulateUntilPrecise(
	ctx context.Context, simulate models.Simulator, spec *scenario.Spec, options models.Options,
) (*result.Set, error) {
	limited, cancel := context.WithTimeout(ctx, spec.Precision.MaxTime)
	defer cancel()

	isPrecise := false
	options.DesiredRunCount = func(done *result.Set) int {
		isPrecise = done.RelativeError(spec.Precision.Metric) <= spec.Precision.RelativeError
		if isPrecise || limited.Err() != nil {
			return done.Replications
		}
		return 2 * done.Replications
	}

	chosen, _ := models.ChooseModel(spec, options.Plane) // simulate reports the error.
	ofRuns := limited
	if chosen == modelname.Yearly {
		ofRuns = ctx
	}
	set, err := simulate(ofRuns, spec, options)
	if ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) {
		err = ctx.Err()
	}
	if set == nil || set.Replications == 0 {
		return nil, cmp.Or(
			err,
			errors.New("the time limit expired before the first run finished; increase precision.max_time"),
		)
	}
	set.Partial = err != nil || (!isPrecise && limited.Err() != nil)
	return set, err
}
