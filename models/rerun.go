package models

import (
	"context"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/cache"
	"github.com/kafkasim/kafkasim/sim/work"
)

// Rerun runs only the replication of spec with the given zero-based number, and returns a result of
// that one run. The run is identical to the one in Simulate. The flow model simulates only the
// incidents that this run draws.
func Rerun(ctx context.Context, spec *scenario.Spec, options Options, number int) (*result.Set, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, err
	}
	prepared, err := prepareModel(spec, name, options)
	if err != nil {
		return nil, err
	}
	builder := result.NewBuilder(newHeader(spec, name, options, prepared.timeSeriesGrid))
	ctx, account := work.Open(ctx)
	if err := runInParallel(ctx, prepared, number, number+1, options, builder.Add); err != nil {
		return nil, err
	}
	set := builder.Build()
	set.Work = account
	return set, nil
}

// RerunCountsOnly is a faster Rerun. The flow model omits the time series, the broker load, and the
// baseline latency and lag of clients. The record counts are the same as in Rerun.
func RerunCountsOnly(ctx context.Context, spec *scenario.Spec, options Options, number int) (*result.Set, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil || name != modelname.Flow {
		return Rerun(ctx, spec, options, number)
	}
	ctx, account := work.Open(ctx)
	sampler := newSampler(spec, options)
	flowModel := newFlowModel(spec, sampler)
	runner := flowModel.NewRunner(sampler)
	run, err := cache.Get(ctx, []any{runner.Inputs(), number}, func(ctx context.Context) (result.Replication, error) {
		counts, err := runner.SimulateRecordCounts(ctx, number)
		if err != nil {
			return result.Replication{}, err
		}
		return result.Replication{Index: number, Observations: counts.MetricObservations(), Ways: counts.Ways()}, nil
	})
	if err != nil {
		return nil, err
	}

	builder := result.NewBuilder(newHeader(spec, name, options, flowModel.TimeGrid()))
	if err := builder.Add(run); err != nil {
		return nil, err
	}
	set := builder.Build()
	set.Work = account
	return set, nil
}
