package kafkasim

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulateToPrecision simulates spec. If spec has a precision: key, it doubles the number of runs
// until the metric is precise enough. If max_time elapses first, the result is partial.
func simulateToPrecision(ctx context.Context, simulate models.Simulator, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	precision := spec.Precision
	if precision == nil {
		return simulate(ctx, spec, options)
	}
	deadlineCtx, cancel := context.WithTimeout(ctx, precision.MaxTime)
	defer cancel()
	if model, err := models.ChooseModel(spec, options.Plane); err == nil && model == "years" {
		return simulateYearsToPrecision(ctx, deadlineCtx, simulate, spec, options)
	}
	var last *result.Set // result of the last completed doubling
	options.NextReplicationCount = func(done *result.Set) int {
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
	if set == nil || last != nil && set.Replications < last.Replications { // the flow model restarts from zero runs at each doubling
		set = last
	}
	if set == nil || set.Replications == 0 {
		return set, errors.New("time was up before the first run was done; give precision a longer max_time")
	}
	set.Partial = true
	return set, nil
}

// simulateYearsToPrecision runs the yearly model until the metric is precise enough. It always
// finishes the first pass, because there is no result before that, and starts further passes only
// until deadlineCtx is done.
func simulateYearsToPrecision(ctx, deadlineCtx context.Context, simulate models.Simulator, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	var last *result.Set
	timedOut := false
	options.NextReplicationCount = func(done *result.Set) int {
		last, timedOut = done, deadlineCtx.Err() != nil
		if timedOut || done.RelativeError(spec.Precision.Metric) <= spec.Precision.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := simulate(ctx, spec, options)
	if set == nil {
		set = last // a later pass was interrupted, so use the previous one
	}
	if set != nil {
		set.Partial = err != nil || timedOut && set.RelativeError(spec.Precision.Metric) > spec.Precision.RelativeError
	}
	return set, err
}
