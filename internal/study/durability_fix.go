package study

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/fixes"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// addDurabilityFix stores a fix beside the causes of the missed objectives on the year and the worst case.
func (r *Result) addDurabilityFix(ctx context.Context) error {
	set := r.Set
	if r.options.Skip[Fixes] || !result.IsAnyBeyondLimit(set.Objectives) {
		return nil
	}

	ctx = progress.BeginSearch(ctx, "searching for a fix")
	rerunner := NewRerunner(r.Spec, set, r.options)
	outcomes, err := fixes.SearchDurability(ctx, rerunner, r.Spec, set, set.Cause.MetObjectives())
	if err != nil {
		return err
	}

	// Explain has given the year a new cause, but the worst cases are still those of the judged result.
	set.WorstCases = slices.Clone(set.WorstCases)
	for i := range set.WorstCases {
		set.WorstCases[i].Topics = slices.Clone(set.WorstCases[i].Topics)
	}

	for i, outcome := range outcomes {
		analysis, metric := scenario.AnalysisOf(set.Objectives[i].Metric)
		year, _ := set.Source(set.Objectives[i].Metric)
		switch w := set.WorstCaseOf(analysis).ScopeOf(metric); {
		case outcome.Cures == nil && outcome.NoFix == nil:
		case w != nil:
			loss := w.Loss(result.LossMeasureOf(metric))
			loss.Cures = outcome.Cures
			loss.NoFix = outcome.NoFix
		case year.Cause != nil && year.Cause.Cures == nil: // A missed objective on losses comes first in the causes.
			year.Cause.Cures = outcome.Cures
			year.Cause.NoFix = outcome.NoFix
		}
	}
	return nil
}

// judgeAnalyses implements rerun.Rerunner.JudgeAnalyses for a judged result.
func judgeAnalyses(
	ctx context.Context, judged *result.Set, o Options, changed *scenario.Spec, indexes []int,
) ([]result.ObjectiveResult, error) {
	spec := new(*changed)
	spec.Objectives = nil
	for _, i := range indexes {
		spec.Objectives = append(spec.Objectives, changed.Objectives[i])
	}

	options := Options{Model: o.modelOptions(judged.Plane), WorstCaseShare: o.WorstCaseShare}
	set, err := repeatAnalyses(ctx, spec, judged, options)
	if err != nil {
		return nil, err
	}

	all := make([]result.ObjectiveResult, len(changed.Objectives))
	for k, verdict := range objectives.Verdicts(set, spec) {
		all[indexes[k]] = verdict
	}
	return all, nil
}

// repeatAnalyses returns a copy of a result with the year and the worst case of a changed scenario. The lags that raise
// the bounds of the worst case remain those of the result's runs.
func repeatAnalyses(ctx context.Context, changed *scenario.Spec, judged *result.Set, o Options) (*result.Set, error) {
	if judged.Plane == modelname.Yearly {
		r, err := Judge(progress.Merge(ctx, 1), changed, o)
		return r.Set, err
	}

	r := newResult(changed, o)
	r.Set = new(*judged)
	r.Set.WorstCases = nil
	// What the runs lost before the change would count as a worst case after it.
	r.Set.Metrics = slices.DeleteFunc(slices.Clone(judged.Metrics), func(m result.Metric) bool {
		name, _ := result.SplitMetricName(m.Name)
		return name == metricname.RecordsLostAcked || name == metricname.RecordsTruncated
	})
	for _, step := range []func(context.Context) (part, error){r.yearPart, r.worstCasePart} {
		store, err := step(progress.Merge(ctx, 0.5))
		if err != nil {
			return nil, err
		}
		store(r)
	}
	return r.Set, nil
}
