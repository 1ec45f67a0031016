package kafkasim

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// simulateUntilPrecisionReached simulates spec. If the scenario has a "precision" key, it doubles
// the number of runs until the relative error of the chosen metric is small enough. If max_time
// elapses first, the result is marked as partial. Without that key, it adds runs for undecided objectives.
func simulateUntilPrecisionReached(
	ctx context.Context,
	simulate models.Simulator,
	spec *scenario.Spec,
	options models.Options,
) (*result.Set, error) {
	precision := spec.Precision
	if precision == nil {
		return simulate(ctx, spec, rerun.UntilDecided(spec, options))
	}
	deadlineCtx, cancel := context.WithTimeout(ctx, precision.MaxTime)
	defer cancel()
	if model, err := models.ChooseModel(spec, options.Plane); err == nil && model == modelname.Yearly {
		return runYearlyModelUntilPrecisionReached(ctx, deadlineCtx, simulate, spec, options)
	}
	var last *result.Set // result of the latest completed round of runs; each round doubles the number of runs
	options.DesiredRunCount = func(done *result.Set) int {
		last = done
		if done.RelativeError(precision.Metric) <= precision.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := simulate(deadlineCtx, spec, options)
	if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
		return set, err
	}
	// Fall back to the last completed round if it has more runs; the flow model starts each round from scratch.
	if set == nil || (last != nil && set.Replications < last.Replications) {
		set = last
	}
	if set == nil || set.Replications == 0 {
		return set, errors.New("the time limit expired before the first run finished; increase precision.max_time")
	}
	set.Partial = true
	return set, nil
}

// runYearlyModelUntilPrecisionReached runs the yearly model, and adds rounds of incidents
// until the relative error of the chosen metric is small enough. It always finishes the first
// round, because there is no result before that. It starts no further round after deadlineCtx is
// done.
func runYearlyModelUntilPrecisionReached(
	ctx, deadlineCtx context.Context,
	simulate models.Simulator,
	spec *scenario.Spec,
	options models.Options,
) (*result.Set, error) {
	var last *result.Set
	timedOut := false
	options.DesiredRunCount = func(done *result.Set) int {
		last = done
		timedOut = deadlineCtx.Err() != nil
		if timedOut || done.RelativeError(spec.Precision.Metric) <= spec.Precision.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := simulate(ctx, spec, options)
	if set == nil {
		set = last // The latest round of runs was interrupted, so use the result of the round before it.
	}
	if set != nil {
		set.Partial = err != nil ||
			(timedOut && set.RelativeError(spec.Precision.Metric) > spec.Precision.RelativeError)
	}
	return set, err
}
