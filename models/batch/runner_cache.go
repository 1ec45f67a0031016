package batch

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/cache"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// A cachedRun holds everything that callers can read after a run.
type cachedRun[T any] struct {
	value T
	waits measuredWaits
	// faultLines is nil unless the run has warnings, which can quote the line of a fault.
	faultLines []int
}

// A meteredRun is a replication with the results of a meter.
type meteredRun[T any] struct {
	replication result.Replication
	partitions  []T
}

// loadOrSimulate returns the result of simulate from the cache of ctx, or calls it. The type of the result identifies
// the measurement, and arguments are its inputs besides the scenario, the run's index and the selected waits.
//
// After a hit, r.world does not describe the run. So simulate must call r.run, and return all that its caller needs.
func loadOrSimulate[T any](
	ctx context.Context, r *Runner, index int, arguments any, simulate func(context.Context) (T, error),
) (T, error) {
	spec := r.model.prepared.topology.originalSpec
	inputs := []any{runInputsOf(spec), index, r.keptWaits, arguments}
	isValid := func(run *cachedRun[T]) bool {
		return run.faultLines == nil || slices.Equal(run.faultLines, spec.FaultLines())
	}

	run, err := cache.GetValid(ctx, inputs, isValid, func(ctx context.Context) (run cachedRun[T], err error) {
		if run.value, err = simulate(ctx); err != nil {
			return run, err
		}
		run.waits = r.world.cluster.measuredWaits()
		if len(r.world.warnings) > 0 {
			run.faultLines = spec.FaultLines()
		}
		return run, nil
	})

	r.keptWaits = WaitSelection{}
	r.latestWaits = run.waits
	if err == nil {
		progress.Finish(ctx)
	}
	return run.value, err
}

// runInputsOf also removes the fleets, whose rate of re-replication only the flow model uses. A scenario and its year
// then share their samples without faults.
func runInputsOf(spec *scenario.Spec) *scenario.Spec {
	inputs := spec.RunInputs()
	for i := range inputs.Clusters {
		inputs.Clusters[i].Fleet = scenario.FailurePreset{}
	}
	return inputs
}
