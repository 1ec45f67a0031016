package objectives

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// withholdOmitted gives an objective no data if the model does not compute its metric, or a loss from
// which the metric follows. A failure stands if what was left out could only make it worse.
func (ev *objectiveEvaluator) withholdOmitted(out objectiveOutcome) objectiveOutcome {
	name, label := result.SplitMetricName(ev.metric.Name)
	losses := slices.DeleteFunc(slices.Clone(result.LostRecordMetricNames), func(loss string) bool {
		return !isReducedBy(name, loss) && name != metricname.RecordsDelivered && name != metricname.RegionsLost &&
			(name != metricname.LossProbability || loss != metricname.RecordsLostAcked)
	})
	if metric, _ := scenario.MetricByName(name); slices.Contains(metric.AllowedLabels, "producer") {
		for i := range losses { // The losses have the same labels as the metric.
			losses[i] += label
		}
	}
	omission := ev.results.FindOmission(append(losses, ev.metric.Name)...)
	if omission == nil && comparesWithZero(ev.objective) {
		omission = ev.results.FindNegligibleOmission(ev.metric.Name)
	}
	if omission == nil || (out.verdict == result.Fail && ev.isTooHarmful(out.estimate.Value)) {
		return out
	}
	return objectiveOutcome{reason: omission.Reason + ev.batchModelAdvice()}
}

// comparesWithZero reports whether an objective compares its metric with 0.
func comparesWithZero(o *scenario.Objective) bool {
	if o.Aggregate == scenario.AggregateProbability {
		return o.InnerValue == 0
	}
	return o.Value == 0
}

func isUpperLimit(op scenario.ComparisonOp) bool {
	return op == scenario.OpLess || op == scenario.OpLessEqual
}

// isTooHarmful reports whether a failed objective fails because its metric shows too much harm, and not
// too little.
func (ev *objectiveEvaluator) isTooHarmful(observed float64) bool {
	name, _ := result.SplitMetricName(ev.metric.Name)
	metric, _ := scenario.MetricByName(name)
	o := ev.objective
	isTooHigh := isUpperLimit(o.Op) || (o.Op == scenario.OpEqual && observed > o.Value)
	if o.Aggregate == scenario.AggregateProbability && (isUpperLimit(o.InnerOp) || o.InnerOp == scenario.OpEqual) {
		isTooHigh = !isTooHigh
	}
	return isTooHigh != (metric.Direction == scenario.MoreIsBetter)
}
