package main

import (
	"context"
	"errors"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulatePrecisely runs a scenario and, where it asks for that, adds replications in doublings
// until a metric is known well enough or time is up: then the result is partial.
func (s *session) simulatePrecisely(ctx context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	asked := spec.Precision
	if asked == nil {
		return s.simulate(ctx, spec, options)
	}
	limited, cancel := context.WithTimeout(ctx, asked.MaxTime)
	defer cancel()
	if plane, err := models.ChoosePlane(spec, options.Plane); err == nil && plane == "years" {
		return s.yearsPrecisely(ctx, limited, spec, options)
	}
	var last *result.Set // of a whole doubling
	options.More = func(done *result.Set) int {
		last = done
		if done.RelativeError(asked.Metric) <= asked.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := s.simulate(limited, spec, options)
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

// yearsPrecisely lets the first sum over incidents end, as there is nothing to tell before, and makes it
// more precise while there is time.
func (s *session) yearsPrecisely(ctx, limited context.Context, spec *scenario.Spec, options models.Options) (*result.Set, error) {
	var last *result.Set
	late := false
	options.More = func(done *result.Set) int {
		last, late = done, limited.Err() != nil
		if late || done.RelativeError(spec.Precision.Metric) <= spec.Precision.RelativeError {
			return done.Replications
		}
		return 2 * done.Replications
	}
	set, err := s.simulate(ctx, spec, options)
	if set == nil {
		set = last // an interrupt ends the next one
	}
	if set != nil {
		set.Partial = err != nil || late && set.RelativeError(spec.Precision.Metric) > spec.Precision.RelativeError
	}
	return set, err
}
