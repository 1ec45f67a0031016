package models

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Simulator is Simulate, or stands in for it.
type Simulator func(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error)

// SimulateOn runs a scenario on each of some machines, one of which it is and nobody knows which:
// each gets an equal part of the runs, at least so many in all, with draws of its own. So the
// results hold the error of a calibration.
func SimulateOn(ctx context.Context, simulate Simulator, machines []scenario.Hardware, spec *scenario.Spec, runs int, o Options) ([]*result.Set, error) {
	each := (runs + len(machines) - 1) / len(machines)
	progress := o.Progress
	sets := make([]*result.Set, 0, len(machines))
	for i := range machines {
		drawn := spec.WithHardware(&machines[i])
		drawn.SHA256 = spec.SHA256 // it is the same scenario, on a machine that is not known exactly
		drawn.Replications, drawn.Seed = each, rng.Derive(spec.Seed, uint64(i))
		drawn.Precision = nil
		if progress != nil {
			o.Progress = func(done, _ int) { progress(i*each+done, each*len(machines)) }
		}
		set, err := simulate(ctx, drawn, o)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", spec.Name, err)
		}
		sets = append(sets, set)
	}
	return sets, nil
}
