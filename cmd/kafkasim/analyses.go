package main

import (
	"context"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study/analyses"
	"github.com/kafkasim/kafkasim/internal/study/exact"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// requestedAnalyses returns the further analyses that the flags ask for.
func (o *runOptions) requestedAnalyses() []scenario.Analysis {
	if o.addsNines {
		return []scenario.Analysis{scenario.OneYear}
	}
	return nil
}

// noteUnusedNinesFlag explains why --nines has added no year to a result, if that is so.
func (s *session) noteUnusedNinesFlag(set *result.Set) {
	switch {
	case set.Yearly != nil:
	case set.Plane == modelname.Yearly:
		s.logf("%s: --nines adds nothing, because this result already comes from the yearly model", set.Scenario)
	case set.HardwareGuess != nil:
		s.logf("%s: --nines adds nothing, because the default hardware is the bottleneck; name your hardware first",
			set.Scenario)
	}
}

// analysisOptions returns the options with which a result that does not come from kafkasim.Run gets its further
// analyses.
func (s *session) analysisOptions(workers int, isModelAutomatic bool) analyses.Options {
	options := analyses.Options{
		Simulator: s.simulate,
		Model:     models.Options{Workers: workers, Version: kafkasim.Version, Cache: &s.incidentCache},
	}
	if isModelAutomatic {
		options.Windows = exact.Options{Mode: exact.IfAffordable, Model: options.Model}
	}
	return options
}

// addComparedAnalyses evaluates the objectives of a simulated side of a comparison. It first runs the analyses that
// the objectives of either side need, so that their figures can be compared.
func (s *session) addComparedAnalyses(
	ctx context.Context,
	side *comparisonInput,
	sides []comparisonInput,
	o *compareOptions,
) error {
	options := s.analysisOptions(o.parallelism, o.isModelAutomatic)
	for i := range sides {
		if sides[i].spec != nil {
			options.Requested = append(options.Requested, sides[i].spec.FurtherAnalyses()...)
			continue
		}
		for _, saved := range sides[i].Set.Objectives {
			analysis, _ := scenario.AnalysisOf(saved.Metric)
			options.Requested = append(options.Requested, analysis)
		}
	}
	options.Requested = analyses.Supported(side.spec, options.Requested)
	return s.showLaterPhases(ctx, side.spec, o.quiet, func(ctx context.Context) error {
		return wrapIfInterrupted(ctx, analyses.Add(ctx, side.spec, side.Set, options))
	})
}
