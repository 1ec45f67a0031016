package study

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// explainAddedYear returns set.Yearly with the cause of its failed objectives, if there are any.
func explainAddedYear(ctx context.Context, set *result.Set) (year *result.Set, err error) {
	failed := slices.DeleteFunc(slices.Clone(set.Objectives), func(o result.ObjectiveResult) bool {
		source, _ := set.Source(o.Metric)
		return source != set.Yearly || !o.IsBeyondLimit()
	})
	if len(failed) == 0 {
		return set.Yearly, nil
	}

	year = new(*set.Yearly)
	year.Cause, err = replay.YearlyCause(ctx, year, failed)
	return year, err
}

// findCauses returns the root cause, followed by the others.
func (r *Result) findCauses(ctx context.Context) ([]*explain.Explanation, error) {
	causes := explain.Causes(r.Spec, r.Set)
	if len(causes) == 0 || !r.isWorthExtraRuns() || !explain.IsQuickToReplay(r.Set) {
		return causes, nil
	}
	return causes, r.AddTimeline(ctx, causes[0], causes[0].Subject.Run-1)
}

// isWorthExtraRuns reports whether a result gets a timeline and tests of its faults and fixes. It does if an objective
// fails, if anything is lost, or if its runs are quick.
func (r *Result) isWorthExtraRuns() bool {
	const maxRecordsOfSmallRun = 1_000_000
	set := r.Set
	losses := slices.Concat(result.LostRecordMetricNames, explain.UnansweredRequestMetrics)

	switch {
	case set.Plane != modelname.Batch,
		result.IsAnyBeyondLimit(set.Objectives),
		explain.MetricWithLargestMean(set, losses) != "":
		return true
	case set.MaxOrZero(metricname.RecordsGenerated) <= maxRecordsOfSmallRun:
		return rerun.BatchCost(r.Spec) <= budget.SmallRun
	}
	return rerun.BatchCost(r.Spec) <= budget.QuickRun
}
