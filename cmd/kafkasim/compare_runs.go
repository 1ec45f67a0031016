package main

import (
	"context"

	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// readAndStudySides returns the inputs with their results. It creates the output files before it simulates.
func (s *session) readAndStudySides(ctx context.Context, names []string, o *compareOptions) ([]comparisonInput, error) {
	sides, err := s.readComparisonInputs(names, o)
	if err != nil {
		return nil, err
	}
	if err := o.createOutputs(s); err != nil {
		return nil, err
	}
	return sides, s.studySides(ctx, sides, o)
}

// studySides judges the inputs that are scenarios, and explains a pair if the HTML report is requested.
func (s *session) studySides(ctx context.Context, sides []comparisonInput, o *compareOptions) error {
	var simulated []*comparisonInput
	var variants []vary.Variant
	var analyses []scenario.Analysis // Both sides get those of either, so that their figures can be compared.
	for i := range sides {
		side := &sides[i]
		if side.spec == nil {
			for _, saved := range side.Set.Objectives {
				analysis, _ := scenario.AnalysisOf(saved.Metric)
				analyses = append(analyses, analysis)
			}
			continue
		}
		side.spec.MayAddRuns = side.mayAddRuns // The count was set by alignSeedAndRunCount, and not by the user.
		simulated = append(simulated, side)
		variants = append(variants, vary.Variant{Spec: side.spec, Label: side.spec.Name})
		analyses = append(analyses, side.spec.FurtherAnalyses()...)
	}

	options := study.Options{Analyses: analyses, WorstCaseUse: study.ForComparison}
	isPair := len(sides) == 2
	if !isPair {
		options.WorstCaseUse = study.ForObjectiveValues
	}
	judged, err := s.judgeVariants(ctx, variants, options, o)
	for i := 0; i < len(judged) && err == nil; i++ {
		side := simulated[i]
		side.Files = side.spec.Files
		side.Set = judged[i].Set
		if isPair && o.report.path != "" {
			side.Set, err = s.explain(ctx, judged[i], o.quiet)
		}
	}
	return err
}

// judgeVariants calls vary.Judge with the session's simulator and progress display.
func (s *session) judgeVariants(
	ctx context.Context, variants []vary.Variant, options study.Options, o *compareOptions,
) ([]*study.Result, error) {
	options.Model = o.model()
	options.Skip[study.Windows] = options.Skip[study.Windows] || o.skipsWindows()
	judge := func(spec *scenario.Spec, label string, options study.Options) (*study.Result, error) {
		return s.judgeDespiteFailure(ctx, spec, options, s.newProgressDisplay(spec, o.quiet).named(label))
	}
	return vary.Judge(variants, options, judge)
}

func (o *compareOptions) model() models.Options {
	return models.Options{Plane: o.modelName, Workers: o.parallelism, RefinesFailedSends: o.regressionThreshold != ""}
}

func (o *compareOptions) skipsWindows() bool {
	return study.IsModelFixed(o.modelName) && !o.isModelAutomatic
}
