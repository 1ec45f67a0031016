package models

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Simulator is a function that runs a scenario: Simulate itself, or a wrapper or replacement with
// the same signature.
type Simulator func(ctx context.Context, spec *scenario.Spec, o Options) (*result.Set, error)

// SimulateOnHardwareProfiles runs a scenario on each of several equally plausible hardware profiles, so
// that the results include the uncertainty of a calibration. Each profile gets its own seed and an
// equal share of the runs, rounded up.
func SimulateOnHardwareProfiles(
	ctx context.Context,
	simulate Simulator,
	machines []scenario.Hardware,
	spec *scenario.Spec,
	runs int,
	o Options,
) ([]*result.Set, error) {
	runsPerMachine := (runs + len(machines) - 1) / len(machines)
	report := o.Progress
	ctx = progress.BeginPhase(ctx, simulationPhase)
	sets := make([]*result.Set, 0, len(machines))
	for i := range machines {
		variant := spec.WithHardware(&machines[i])
		variant.SHA256 = spec.SHA256 // Keep the original hash, because only the hardware estimate differs.
		variant.Replications = runsPerMachine
		variant.Seed = rng.DeriveSeed(spec.Seed, uint64(i))
		variant.Precision = nil
		if report != nil {
			o.Progress = func(done, _ int) { report(i*runsPerMachine+done, runsPerMachine*len(machines)) }
		}
		set, err := simulate(progress.Merge(ctx, 1/float64(len(machines))), variant, o)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", spec.Name, err)
		}
		sets = append(sets, set)
	}
	return sets, nil
}
