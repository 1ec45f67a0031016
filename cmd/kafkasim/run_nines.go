package main

import (
	"context"
	"fmt"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// specForNines returns the scenario that --nines simulates. The objectives and alert rules apply
// only to the main result.
func specForNines(spec *scenario.Spec) *scenario.Spec {
	yearly := spec.ExtendedToYears(1)
	yearly.Objectives = nil
	yearly.Alerts = nil
	return yearly
}

// checkNinesSupport returns an error if --nines is set and the yearly model cannot run one of the scenarios.
func checkNinesSupport(specs []*scenario.Spec, o *runOptions) error {
	if !o.addsNines {
		return nil
	}
	for _, spec := range specs {
		if err := checkModelSupport([]*scenario.Spec{specForNines(spec)}, modelname.Yearly); err != nil {
			return &exitError{exitInvalidInput, fmt.Errorf("--nines: %w", err)}
		}
	}
	return nil
}

// addNines adds the yearly result of --nines to a result, with a progress display of its own.
func (s *session) addNines(ctx context.Context, spec *scenario.Spec, set *result.Set, o *runOptions) error {
	if set.Plane == modelname.Yearly {
		s.logf("%s: --nines adds nothing, because this result already comes from the yearly model", spec.Name)
		return nil
	}
	if set.HardwareGuess != nil { // A year of overload takes minutes to simulate, and describes no real cluster.
		s.logf("%s: --nines adds nothing, because the default hardware is the bottleneck; name your hardware first",
			spec.Name)
		return nil
	}
	yearly := specForNines(spec)
	displayed := *yearly
	displayed.Name += " --nines"
	options := kafkasim.Options{Plane: modelname.Yearly, Workers: o.parallelism}
	yearlySet, err := s.simulateForVerdicts(ctx, yearly, options, s.newProgressDisplay(&displayed, o.quiet), nil)
	switch {
	case err == nil:
		set.Yearly = yearlySet
	case ctx.Err() != nil:
		return &exitError{
			exitInterrupted,
			fmt.Errorf("%s: interrupted during --nines; the rest of the result is complete", spec.Name),
		}
	}
	return err
}
