package main

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/exact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// addExactWindows adds the comparison of --exact to a result, with a progress display of its own. For a result of
// another model than the flow model, it reports why there is nothing to compare.
func (s *session) addExactWindows(ctx context.Context, spec *scenario.Spec, set *result.Set, o *runOptions) error {
	switch set.Plane {
	case modelname.Batch:
		s.logf("%s: --exact adds nothing, because the batch model has simulated every request of this scenario",
			spec.Name)
		return nil
	case modelname.Yearly:
		s.logf("%s: --exact does not apply to the yearly model; schedule the fault in a scenario of a day instead",
			spec.Name)
		return nil
	}
	collectGarbageEagerly()
	displayed := *spec
	displayed.Name += " --exact"
	p := s.newProgressDisplay(&displayed, o.quiet)
	observed, stop := p.start(ctx)
	admit := func(bytesPerRun unit.Bytes, workers int) (int, error) {
		return s.admitRuns(memoryDemand{
			name:        displayed.Name,
			bytesPerRun: bytesPerRun,
			workers:     workers,
			advice:      "reduce the producers' rate or the duration of the faults, or remove --exact",
		})
	}
	err := exact.AddComparison(observed, spec, set, s.modelOptions(o, p), admit)
	stop()
	p.endRuns()
	if err != nil && ctx.Err() != nil {
		return &exitError{
			exitInterrupted,
			fmt.Errorf("%s: interrupted during --exact; the rest of the result is complete", spec.Name),
		}
	}
	return err
}
