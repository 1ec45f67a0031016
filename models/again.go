package models

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Again runs replication number (from 0) of spec by itself: the result is of that one alone. It is
// the same as in Simulate; of a day only those incidents are simulated that it draws.
func Again(ctx context.Context, spec *scenario.Spec, options Options, number int) (*result.Set, error) {
	name, err := ChoosePlane(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	run, err := newPlane(spec, name, options)
	if err != nil {
		return nil, err
	}
	builder := result.NewBuilder(header(spec, name, options, run.grid))
	if err := replicate(ctx, run, number, number+1, options, builder.Add); err != nil {
		return nil, err
	}
	return builder.Set(), nil
}

// Count is a faster Again. The flow model leaves out the time series, the load of brokers, and the latency
// and lag that clients have without any fault. Its counts of records are the same as in Again.
func Count(ctx context.Context, spec *scenario.Spec, options Options, number int) (*result.Set, error) {
	name, err := ChoosePlane(spec, options.Plane)
	if err != nil || name != "flow" {
		return Again(ctx, spec, options, number)
	}
	day := flow.New(spec)
	sheet, err := day.NewRunner(newMarket(spec, options)).Tally(ctx, number)
	if err != nil {
		return nil, err
	}
	builder := result.NewBuilder(header(spec, name, options, day.Grid()))
	if err := builder.Add(result.Replication{Index: number, Observations: sheet.Observations()}); err != nil {
		return nil, err
	}
	return builder.Set(), nil
}
