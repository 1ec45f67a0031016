package objectives

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// limitsLagOfEachGroup reports whether an objective needs to be evaluated for each consumer group. Without
// a label, a lag metric describes the group with the highest peak, which need not have the highest mean
// or quantile.
func limitsLagOfEachGroup(o *scenario.Objective) bool {
	isLag := o.Metric == metricname.LagRecords || o.Metric == metricname.LagTime || o.Metric == metricname.LagCommitted
	isTypicalValue := o.Aggregate == scenario.AggregateMean || o.Aggregate == scenario.AggregateMedian ||
		o.Aggregate == scenario.AggregateQuantile
	return isLag && isTypicalValue && isUpperLimit(o.Op)
}

// evaluateWorstGroup evaluates the objective on each of the labelled metrics. It returns the outcome with
// the worst verdict and, among those, the highest value. A group without data counts only if none has data.
func (ev *objectiveEvaluator) evaluateWorstGroup(groups []result.Metric) result.ObjectiveResult {
	outcomes := make([]result.ObjectiveResult, len(groups))
	for i := range groups {
		objective := *ev.objective
		own := *ev
		objective.Metric = groups[i].Name
		own.objective = &objective
		outcomes[i] = evaluateObjective(&own)
	}
	severity := []result.Verdict{result.NoData, result.Pass, result.Inconclusive, result.Fail}
	worst := slices.MaxFunc(outcomes, func(a, b result.ObjectiveResult) int {
		return cmp.Or(slices.Index(severity, a.Verdict)-slices.Index(severity, b.Verdict),
			cmp.Compare(a.Observed, b.Observed))
	})
	if group, found := result.LabelValue(worst.Metric, "group"); found && worst.Verdict != result.NoData {
		worst.WorstGroup = group
		worst.Words = strings.TrimPrefix(worst.Words+"; the worst group is "+group, "; ")
	}
	worst.Metric = ev.objective.Metric
	return worst
}
