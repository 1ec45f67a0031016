package kafkasim

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulateToPrecision simulates spec. If spec has precision:, it doubles the number of runs until
// the metric is precise enough. If max_time is over first, the result is partial.
func simulateToPrecision(ctx context.Context, simulate models.Simulator, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	asked := spec.Precision
	if asked == nil {
		return simulate(ctx, spec, options)
	}
	limited, cancel := context.WithTimeout(ctx, asked.MaxTime)
	defer cancel()
	if plane, err := models.ChoosePlane(spec, options.Plane); err == nil && plane == "years" {
		return simulateYearsToPrecision(ctx, limited, simulate, spec, options)
	}
	var last *result.Set // of a whole doubling
	options.More = func(done *result.Set) int {
		last = done
		if done.RelativeError(asked.Metric) <= asked.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := simulate(limited, spec, options)
	if ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
		return set, err
	}
	if set == nil || last != nil && set.Replications < last.Replications { // a day begins each doubling anew
		set = last
	}
	if set == nil || set.Replications == 0 {
		return set, errors.New("time was up before the first run was done; give precision a longer max_time")
	}
	set.Partial = true
	return set, nil
}

// simulateYearsToPrecision always finishes the first pass of the yearly model, because there is no
// result before it. It starts further passes only until limited ends.
func simulateYearsToPrecision(ctx, limited context.Context, simulate models.Simulator, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	var last *result.Set
	late := false
	options.More = func(done *result.Set) int {
		last, late = done, limited.Err() != nil
		if late || done.RelativeError(spec.Precision.Metric) <= spec.Precision.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := simulate(ctx, spec, options)
	if set == nil {
		set = last // an interrupt ends the next one
	}
	if set != nil {
		set.Partial = err != nil || late && set.RelativeError(spec.Precision.Metric) > spec.Precision.RelativeError
	}
	return set, err
}
