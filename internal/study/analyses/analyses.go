// Package analyses adds to a result what the scenario's own runs cannot answer, such as its durability over a year.
//
// A new kind of objective needs a value of scenario.Analysis, a place for its result in result.Set.OfAnalysis, and a
// step in Add. Verdicts, comparisons and the CI check find its metrics through result.Set.Source.
package analyses

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/continuation"
	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// Options configure Add.
type Options struct {
	// Requested lists the analyses to run even if no objective needs them.
	Requested []scenario.Analysis
	// OnlyOwnRuns skips the further analyses, so the objectives that need one have no data.
	OnlyOwnRuns bool
	// Simulator is called for each simulation, with a copy of Model.
	Simulator models.Simulator
	Model     models.Options
	// Windows determines whether the batch model checks the faults in a result of the flow model.
	Windows exact.Options
	// Replayer, if set, receives what its FindRootCause needs to explain the failed objectives of the analyses.
	Replayer *replay.Replayer
}

// Check returns an error if a further analysis of the scenario cannot run.
func Check(spec *scenario.Spec, requested ...scenario.Analysis) error {
	if !slices.Contains(spec.FurtherAnalyses(requested...), scenario.OneYear) {
		return nil
	}
	if _, err := models.ChooseModel(spec.ForAnalysis(scenario.OneYear), modelname.Yearly); err != nil {
		return fmt.Errorf("cannot simulate the year: %w", err)
	}
	return nil
}

// Supported returns those of the wanted analyses that can run for a scenario.
func Supported(spec *scenario.Spec, wanted []scenario.Analysis) []scenario.Analysis {
	return slices.DeleteFunc(slices.Clone(wanted), func(a scenario.Analysis) bool { return Check(spec, a) != nil })
}

// Add follows what is open at the end of the runs, runs the further analyses, stores their results in set, and evaluates
// all objectives. After an error, the objectives of the unfinished analyses have no data. Neither have those
// of a year that cannot be simulated, which is not an error.
func Add(ctx context.Context, spec *scenario.Spec, set *result.Set, o Options) error {
	defer objectives.Evaluate(set, spec)
	set.LossBoundAssumesELR = objectives.IsLosslessByAssumedELR(set, spec, "")
	if err := continuation.Add(ctx, spec, set, o.Model.Cache); err != nil {
		return err
	}
	if err := o.Windows.Add(ctx, spec, set); err != nil {
		return err
	}
	if o.Replayer != nil {
		o.Replayer.Windows = o.Windows
		o.Replayer.Windows.Model.Progress = nil
	}
	// A year on overloaded default hardware takes minutes to simulate, and describes no real cluster.
	if o.OnlyOwnRuns || set.HardwareGuess != nil {
		return nil
	}
	var err error
	if rejection := Check(spec, o.Requested...); rejection != nil {
		set.WhyNoYear = rejection.Error()
	} else if slices.Contains(spec.FurtherAnalyses(o.Requested...), scenario.OneYear) {
		set.Yearly, err = simulateYear(ctx, spec.ForAnalysis(scenario.OneYear), &o)
	}
	if faults := spec.SearchedFaults(o.Requested...); faults > 0 && err == nil {
		err = addWorstCases(ctx, spec, set, faults, &o)
	}
	if err != nil {
		return err
	}
	return addRunsWithoutELR(ctx, spec, set, &o)
}
