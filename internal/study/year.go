package study

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/flow/pending"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// CheckYear returns an error if an objective or a requested analysis needs a year that cannot be simulated.
func CheckYear(spec *scenario.Spec, requested ...scenario.Analysis) error {
	if !slices.Contains(spec.FurtherAnalyses(requested...), scenario.OneYear) {
		return nil
	}
	if _, err := models.ChooseModel(spec.ForAnalysis(scenario.OneYear), modelname.Yearly); err != nil {
		return fmt.Errorf("cannot simulate the year: %w", err)
	}
	return nil
}

func (r *Result) yearPart(ctx context.Context) (part, error) {
	year, whyNot, err := r.simulateYear(ctx)
	return func(to *Result) {
		to.Set.Yearly = year
		to.Set.WhyNoYear = whyNot
	}, err
}

// simulateYear returns the year, if one is needed, or the reason why it cannot be simulated. It adds rounds of
// incidents while an objective is undecided. After an error, it returns the last complete round.
func (r *Result) simulateYear(ctx context.Context) (set *result.Set, whyNot string, err error) {
	o := &r.options
	if !slices.Contains(r.Spec.FurtherAnalyses(o.Analyses...), scenario.OneYear) {
		return nil, "", nil
	}
	if rejection := CheckYear(r.Spec, scenario.OneYear); rejection != nil {
		return nil, rejection.Error(), nil //nolint:nilerr // the other objectives are still answered
	}

	year := r.Spec.ForAnalysis(scenario.OneYear)
	options := o.modelOptions(modelname.Yearly)
	options.SamplingProgress = o.Model.SamplingProgress
	options.RefinesFailedSends = o.Model.RefinesFailedSends
	if pending.HaveEqualPeaks(r.Spec, year) { // The scenario's own runs may have measured it.
		options.PeakOf = r.Spec
	}
	var previous *result.Set
	options.DesiredRunCount = func(done *result.Set) int {
		// The model reads the stored verdicts to choose what it refines.
		if done.AddedRounds < budget.YearRounds &&
			slices.ContainsFunc(objectives.Evaluate(done, year), needsMoreSamples) {
			previous = done
			return 2 * done.Replications
		}
		return done.Replications
	}

	set, err = o.Simulate(ctx, year, options)
	if err != nil {
		set = previous
	}
	if set != nil {
		set.Objectives = nil // They are listed with those of the scenario's own runs.
	}
	return set, "", err
}

// needsMoreSamples reports whether only the sampling error leaves an objective undecided.
func needsMoreSamples(o result.ObjectiveResult) bool {
	return o.Verdict == result.Inconclusive && o.Withheld == result.NoData
}
