package models

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// RerunWithout repeats one run of original, which is a result of spec, without some of its faults. number
// is the zero-based number of the run, and leftOut holds indexes into spec.Faults. Leaving out a random
// fault removes all of its occurrences. The model is that of original, and Options.Plane is ignored.
//
// The rerun has the same seed and the same random faults. The remaining faults hit the same brokers and
// controllers, and the flow model uses the same samples for incidents that have not changed. Only if
// original was read from a file are the targets and samples chosen again.
//
// Brokers that a left-out add_brokers fault would have filled stay in the cluster without replicas. The
// remaining reassignments keep their destinations.
func RerunWithout(
	ctx context.Context, spec *scenario.Spec, options Options, original *result.Set, number int, leftOut []int,
) (*result.Set, error) {
	choices := original.ChoicesByRun[number]
	faults, sources := FaultsOfRun(spec, number, choices)
	declared := *spec
	run := *spec
	declared.Faults = nil
	run.Faults = nil
	for i := range spec.Faults {
		if !slices.Contains(leftOut, i) {
			declared.Faults = append(declared.Faults, spec.Faults[i])
		}
	}
	for i := range faults {
		if !slices.Contains(leftOut, sources[i]) {
			run.Faults = append(run.Faults, faults[i])
		}
	}
	// The sampler gets the declared faults, because it rounds the times between random faults but not
	// between scheduled ones.
	options.repeats = &repeatedRun{declared: &declared, samples: choices.Samples}
	return rerunInModelOf(ctx, &run, options, original, number)
}

// RerunWithoutFaults is like RerunWithout, but leaves out all scheduled and random faults, and the brokers
// that they add.
func RerunWithoutFaults(
	ctx context.Context, spec *scenario.Spec, options Options, original *result.Set, number int,
) (*result.Set, error) {
	return rerunInModelOf(ctx, excerpt.WithoutFaults(spec), options, original, number)
}

// FaultsOfRun returns the scheduled and random faults of one run with the targets that it chose, and for each
// the index of the fault in spec that it comes from.
func FaultsOfRun(spec *scenario.Spec, number int, choices result.Choices) (faults []scenario.Fault, sources []int) {
	faults, sources = failures.FaultsOfRun(spec, rng.DeriveSeed(spec.Seed, uint64(number)))
	pinTargets(faults, choices.Targets)
	return faults, sources
}

// RerunWithSamples is like Rerun, but the flow model uses the given samples for the incidents that they match.
// declared is the scenario before its random faults were drawn.
func RerunWithSamples(
	ctx context.Context, spec, declared *scenario.Spec, options Options, number int, samples []result.SampleChoice,
) (*result.Set, error) {
	options.repeats = &repeatedRun{declared: declared, samples: samples}
	return Rerun(ctx, spec, options, number)
}

// A repeatedRun holds what the flow model needs to repeat the samples of an earlier run.
type repeatedRun struct {
	declared *scenario.Spec // the scenario before its random faults were drawn
	samples  []result.SampleChoice
}

func rerunInModelOf(
	ctx context.Context, spec *scenario.Spec, options Options, original *result.Set, number int,
) (*result.Set, error) {
	options.Plane = original.Plane
	if options.Plane != modelname.Batch && options.Plane != modelname.Flow {
		return nil, fmt.Errorf("scenario %s: only a run of the batch or flow model can be repeated without its faults",
			spec.Name)
	}
	return Rerun(ctx, spec, options, number)
}

// pinTargets replaces targets such as "leader of events-0" with the nodes that they selected.
func pinTargets(faults []scenario.Fault, resolved []result.ResolvedTarget) {
	for _, r := range resolved {
		f := &faults[r.Fault]
		f.Between = [2][]scenario.Target{slices.Clone(f.Between[0]), slices.Clone(f.Between[1])}
		t := f.Targets()[r.Position]
		kind := scenario.TargetBroker
		if t.Kind == scenario.TargetActiveController {
			kind = scenario.TargetController
		}
		*t = scenario.Target{Kind: kind, Cluster: t.Cluster, Node: r.Node}
	}
}
