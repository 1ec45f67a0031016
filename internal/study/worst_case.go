package study

import (
	"cmp"
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A WorstCaseUse selects the worst losses that need the full search. The others may be lower bounds.
type WorstCaseUse uint8

// The values of WorstCaseUse.
const (
	ForVerdicts        WorstCaseUse = iota // those on which a verdict depends
	ForObjectiveValues                     // those that an objective limits
	ForComparison                          // all
)

func (u WorstCaseUse) settlementRule() func(*scenario.Objective, result.Interval) bool {
	switch u {
	case ForVerdicts:
		return objectives.IsWorstLossSettled
	case ForObjectiveValues:
		return func(_ *scenario.Objective, possible result.Interval) bool { return possible.High == 0 }
	case ForComparison:
	}
	return nil
}

func (r *Result) worstCasePart(ctx context.Context) (part, error) {
	o := r.options.worstCaseOptions(r.Spec)
	if o.Faults == 0 {
		return noPart, nil
	}
	for i := range r.Spec.Groups {
		o.Lags = append(o.Lags, lossbound.UnexplainedLag(r.Spec, r.Set, r.Spec.Groups[i].Name))
	}

	worst, err := FindWorstCases(ctx, r.Spec, o)
	if err != nil {
		return noPart, err
	}
	return func(to *Result) {
		to.Set.WorstCases = worst.Cases
		to.WorstRuns = worst.Runs
	}, nil
}

// worstCaseOptions returns the options of the search, without the lags.
func (o *Options) worstCaseOptions(spec *scenario.Spec) worstcase.Options {
	return worstcase.Options{
		Faults:       spec.SearchedFaults(o.Analyses...),
		Cache:        o.Model.Cache,
		Workers:      o.Model.Workers,
		BudgetShare:  o.WorstCaseShare,
		TrustsBounds: !o.DistrustsBounds && !LimitsWorstTotal(spec),
		IsSettled:    o.WorstCaseUse.settlementRule(),
	}
}

// LimitsWorstTotal reports whether an objective counts failed sends, which no bound rules out.
func LimitsWorstTotal(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
		return result.BaseName(o.Metric) == metricname.LossWorstTotal
	})
}

// FindWorstCases searches for the worst sequences of faults, and adds the cause of each loss.
func FindWorstCases(ctx context.Context, spec *scenario.Spec, o worstcase.Options) (*worstcase.Outcome, error) {
	outcome, err := worstcase.Search(ctx, spec, o)
	if err != nil {
		return nil, err
	}

	for i := range outcome.Cases {
		for _, scope := range outcome.Cases[i].Scopes() {
			for m := range result.LossMeasureCount {
				for loss := scope.Loss(m); loss != nil && loss.Found > 0; loss = loss.Other {
					loss.Cause = explainWorstLoss(outcome, scope, m, loss)
				}
			}
		}
	}
	return outcome, nil
}

// explainWorstLoss returns the cause of most of a loss. The run contains neither the stored records nor a backlog, so its
// own largest loss can have another cause.
func explainWorstLoss(
	outcome *worstcase.Outcome, scope *result.WorstCase, m result.LossMeasure, loss *result.WorstLoss,
) string {
	run := outcome.Runs[loss.Scenario]
	if loss.NeedsTiming {
		if ofCopy, found := outcome.RunsOfCopies[loss.Scenario]; found {
			return explainLoss(ofCopy, m, "")
		}
		return explainWorstLoss(outcome, scope, result.Truncation, &scope.Truncated)
	}

	switch {
	case loss.Backlog != nil && loss.Backlog.Expired > loss.Found/2:
		return "the faults stalled consumers that were already behind, until retention deleted unread records"
	case loss.OlderRecords <= loss.Found/2:
		return explainLoss(run, m, scope.Labels())
	case loss.DestroysOlderRecords:
		return explainWipe(run, scope)
	}
	return explainLoss(run, result.Truncation, scope.Labels()) // With a backlog, those records are unread.
}

// explainWipe returns the cause of the loss of stored records.
func explainWipe(run worstcase.Run, scope *result.WorstCase) string {
	isDiskLoss := func(w result.WaySummary) bool { return w.Way == way.DiskLoss }
	if !slices.ContainsFunc(run.Set.Ways(metricname.RecordsTruncated+scope.Labels()), isDiskLoss) {
		return "every replica of a partition lost its disk" // The run wrote nothing to that partition.
	}

	wipe := result.RemainingLoss{Metric: metricname.RecordsTruncated, Way: way.DiskLoss}
	if scope.Topic != "" {
		wipe.Topics = []string{scope.Topic}
	}
	return explain.DescribeLoss(run.Spec, run.Set, &wipe)
}

// explainLoss returns the cause that a run would report for a failed objective on its largest loss.
func explainLoss(run worstcase.Run, m result.LossMeasure, labels string) string {
	spec, set := *run.Spec, *run.Set
	counted := lists.Map(m.CountedMetrics(), func(name string) string { return name + labels })
	metric := cmp.Or(explain.MetricWithLargestMean(&set, counted), metricname.RecordsTruncated)

	spec.Objectives = []scenario.Objective{{Metric: metric, Op: scenario.OpEqual}}
	set.Objectives = []result.ObjectiveResult{{Metric: metric, Verdict: result.Fail, Observed: set.MaxOrZero(metric)}}
	return explain.Causes(&spec, &set)[0].Why
}
