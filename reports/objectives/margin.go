package objectives

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// margins returns a limitation if the known error of an approximation could overturn a pass or a failure. A factor
// does not move a figure of 0, so `records.lost.acked == 0` keeps its verdict.
func (ev *objectiveEvaluator) margins(out objectiveOutcome) []limitation {
	if !out.isMetSoFar() && out.verdict != result.Fail {
		return nil
	}
	for _, bias := range []result.Bias{result.TooLow, result.TooHigh} {
		factor := ev.largestFactor(bias)
		if factor <= 1 {
			continue
		}
		if ev.evaluateWithError(bias, factor).verdict != out.verdict || ev.couldEqualLimit(out, bias, factor) {
			reason := fmt.Sprintf("this figure can be too %s by a factor of %g%s", bias, factor, ev.batchModelAdvice())
			return []limitation{{status: guessed, reason: reason, mayOverstate: out.verdict == result.Fail}}
		}
	}
	return nil
}

// batchModelAdvice returns a clause to append to a reason, or "" if the batch model cannot help.
func (ev *objectiveEvaluator) batchModelAdvice() string {
	if ev.results.Years != nil || len(ev.trafficCoverage.spec.UnsupportedBy(scenario.BatchModel)) > 0 {
		return ""
	}
	return "; for an exact answer, simulate a few minutes with --plane batch"
}

// evaluateWithError evaluates the objective as if the figure were off by the factor. Moving the
// limit in the direction of the bias has the same effect as correcting every observation.
func (ev *objectiveEvaluator) evaluateWithError(bias result.Bias, factor float64) objectiveOutcome {
	o := *ev.objective
	own := *ev
	own.objective = &o
	if o.Aggregate == scenario.AggregateProbability {
		o.InnerValue = ev.moveLimit(o.InnerValue, bias, factor)
	} else {
		o.Value = ev.moveLimit(o.Value, bias, factor)
	}
	return own.evaluateRuns()
}

// couldEqualLimit reports whether the value that an objective with == or != names lies between the
// figure and the corrected figure.
func (ev *objectiveEvaluator) couldEqualLimit(out objectiveOutcome, bias result.Bias, factor float64) bool {
	o := ev.objective
	if o.Aggregate == scenario.AggregateProbability || (o.Op != scenario.OpEqual && o.Op != scenario.OpNotEqual) {
		return false
	}
	return (out.estimate.Value-o.Value)*(out.estimate.Value-ev.moveLimit(o.Value, bias, factor)) < 0
}

// moveLimit returns the figure that the model reports, at worst, if the real figure equals the limit.
func (ev *objectiveEvaluator) moveLimit(limit float64, bias result.Bias, factor float64) float64 {
	if bias == result.TooLow {
		factor = 1 / factor
	}
	name, _ := result.SplitMetricName(ev.metric.Name)
	switch metric, _ := scenario.MetricByName(name); {
	case metric.Unit == "nines":
		return limit + math.Log10(factor)
	case metric.Kind == scenario.RatioMetric && metric.Direction == scenario.MoreIsBetter:
		return 1 - (1-limit)/factor
	}
	return limit * factor
}

// largestFactor returns the largest known factor by which the objective's figure can have the bias.
func (ev *objectiveEvaluator) largestFactor(bias result.Bias) (factor float64) {
	name, _ := result.SplitMetricName(ev.metric.Name)
	statistics := closestStatistics(ev.objective, ev.metric.Kind)
	for i := range ev.results.Approximations {
		a := &ev.results.Approximations[i]
		hasStatistic := len(a.Statistics) == 0 ||
			slices.ContainsFunc(statistics, func(s string) bool { return slices.Contains(a.Statistics, s) })
		isDirect := hasStatistic && slices.Contains(a.Metrics, name) &&
			(a.Bias == bias || a.Bias == result.TooHighOrLow)
		isDerived := a.Bias != bias &&
			slices.ContainsFunc(a.Metrics, func(loss string) bool { return isReducedBy(name, loss) })
		if isDirect || isDerived {
			factor = max(factor, a.Factor)
		}
	}
	return factor
}

// isReducedBy reports whether a metric is a share of records from which a count of lost records is
// subtracted. The share is too high if the count is too low.
func isReducedBy(metric, loss string) bool {
	switch strings.TrimSuffix(metric, ".nines") {
	case metricname.DurabilityAcked:
		return loss == metricname.RecordsLostAcked
	case metricname.DurabilityEndToEnd:
		return strings.HasPrefix(loss, "records.lost.")
	case metricname.ProduceSuccess:
		return loss == metricname.RecordsLostBuffer || loss == metricname.RecordsLostExpired
	}
	return false
}

// closestStatistics returns the per-run statistics of a metric, such as "p99", that are closest to the
// figure that an objective limits.
func closestStatistics(o *scenario.Objective, kind result.Kind) []string {
	switch {
	case kind != result.Distribution:
		return []string{"value"}
	case o.Aggregate == scenario.AggregateMax:
		return []string{"max"}
	case o.Aggregate == scenario.AggregateQuantile && o.Quantile > 0.99:
		return []string{"p99", "max"}
	case o.Aggregate == scenario.AggregateQuantile && o.Quantile > 0.5:
		return []string{"p99"}
	case o.Aggregate == scenario.AggregateMin, o.Aggregate == scenario.AggregateMedian,
		o.Aggregate == scenario.AggregateQuantile:
		return []string{"p50"}
	}
	return []string{"mean"}
}
