package objectives

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An objectiveEvaluator holds one objective and the results that it is evaluated against.
type objectiveEvaluator struct {
	results         *result.Set
	trafficCoverage *trafficCoverage
	metric          *result.Metric
	objective       *scenario.Objective
	isExpectation   bool // An expectation concerns the simulated runs, and not the real system.
	// if true, an objective that holds in every run passes, however few runs there are
	ignoreMinRunCount bool
}

const nothingObservedReason = "no run has a value for this metric"

func (ev *objectiveEvaluator) evaluateWithoutAggregate() objectiveOutcome {
	if ev.metric.Kind == result.Distribution {
		return objectiveOutcome{
			reason: "this metric is a distribution; use mean(), median(), max(), p99() or another quantile",
		}
	}
	e := ev.results.EstimateMean(ev.metric)
	required, exact := ev.requiredExactCount()
	switch {
	case e.RunCount == 0:
		return objectiveOutcome{reason: nothingObservedReason}
	case exact:
		return ev.evaluateValueInEveryRun(e, required)
	}
	return ev.evaluateMean()
}

// requiredExactCount returns the value that a count must have in every run, and whether the objective
// allows only that value. It relies on counts being non-negative integers.
func (ev *objectiveEvaluator) requiredExactCount() (float64, bool) {
	o := ev.objective
	if ev.metric.Kind != result.Count {
		return 0, false
	}
	requiresZero := o.Op == scenario.OpLessEqual && o.Value == 0
	if o.Aggregate == scenario.AggregateMax {
		return 0, requiresZero || (o.Op == scenario.OpEqual && o.Value == 0) ||
			(o.Op == scenario.OpLess && o.Value <= 1)
	}
	return o.Value, requiresZero || o.Op == scenario.OpEqual
}

// evaluateMean evaluates an objective on a metric's mean. For a distribution, the mean is taken
// over all observations. For other metrics, it is the same estimate that an objective without an
// aggregate function uses.
func (ev *objectiveEvaluator) evaluateMean() objectiveOutcome {
	e := ev.results.EstimateMean(ev.metric)
	switch {
	case e.RunCount == 0:
		return objectiveOutcome{reason: nothingObservedReason}
	case ev.isPerfectionRefuted():
		return ev.evaluateValueInEveryRun(e, ev.objective.Value)
	case e.RunCount > 1 && e.CI95.Low == e.CI95.High: // All runs with an observation have the same value.
		return ev.evaluateIdenticalRuns(e)
	}
	return ev.evaluateByConfidenceInterval(e, 2)
}

// isPerfectionRefuted reports whether the objective requires a mean of 0, or a ratio of 100 %, and a run has another
// value. No metric is negative and no ratio exceeds 1, so further runs cannot make up for it.
func (ev *objectiveEvaluator) isPerfectionRefuted() bool {
	o := ev.objective
	requiresZero := o.Value == 0 && (o.Op == scenario.OpEqual || o.Op == scenario.OpLessEqual)
	requiresAll := ev.metric.Kind == result.Ratio && o.Value == 1 &&
		(o.Op == scenario.OpEqual || o.Op == scenario.OpGreaterEqual)
	return (requiresZero || requiresAll) &&
		slices.ContainsFunc(result.DropNaN(ev.meanOfEachRun()), func(v float64) bool { return v != o.Value })
}

// meanOfEachRun returns the metric's value in each run, or its mean if it is a distribution.
func (ev *objectiveEvaluator) meanOfEachRun() []float64 {
	if ev.metric.Kind == result.Distribution {
		return ev.metric.PerRunValues("mean")
	}
	return ev.results.Values(ev.metric)
}

// evaluateValueInEveryRun evaluates a metric that must have the required value in every run.
func (ev *objectiveEvaluator) evaluateValueInEveryRun(e result.Estimate, required float64) objectiveOutcome {
	exceptions := 0
	worst := -1
	values := ev.meanOfEachRun()
	for i, v := range values {
		if !math.IsNaN(v) && v != required {
			exceptions++
			if worst < 0 || math.Abs(v-required) > math.Abs(values[worst]-required) {
				worst = i
			}
		}
	}
	if exceptions == 0 {
		return ev.outcomeIfHeldInEveryRun(e, ev.runsToRuleOutViolation())
	}
	reason := "exceeded"
	basis := result.ByExceedingRuns
	if values[worst] < required {
		reason = "missed"
		basis = result.ByRuns
	}
	reason += fmt.Sprintf(" in %d of %s; run %d had %s",
		exceptions, format.Count(e.RunCount, "run"), worst+1, ev.formatValue(values[worst]))
	if ev.metric.Unit == "records" && strings.HasPrefix(ev.metric.Name, "records.lost") {
		reason += " lost " + map[bool]string{true: "record", false: "records"}[values[worst] == 1]
	}
	return objectiveOutcome{verdict: result.Fail, estimate: e, reason: reason, basis: basis}
}

// outcomeIfHeldInEveryRun returns the outcome for an objective that holds in every run. With fewer than
// minRuns runs it is inconclusive, unless ignoreMinRunCount is set.
func (ev *objectiveEvaluator) outcomeIfHeldInEveryRun(e result.Estimate, minRuns int) objectiveOutcome {
	out := objectiveOutcome{
		verdict: result.Pass, estimate: e, basis: result.ByRuns,
		reason: fmt.Sprintf("held in %d of %s", e.RunCount, format.Count(e.RunCount, "run")),
	}
	if unobserved := ev.results.Replications - e.RunCount; unobserved > 0 {
		out.reason += fmt.Sprintf("; %s had no value", format.Count(unobserved, "other"))
	}
	if e.RunCount < minRuns && !ev.ignoreMinRunCount {
		out.markNeedsExactRunCount(minRuns)
	}
	return out
}

// evaluateIdenticalRuns evaluates an objective on a metric that has the same value in every run.
func (ev *objectiveEvaluator) evaluateIdenticalRuns(e result.Estimate) objectiveOutcome {
	if satisfiesLimit(e.Value, ev.objective.Op, ev.objective.Value) {
		return ev.outcomeIfHeldInEveryRun(e, result.MinRunsForQuantileInterval)
	}
	out := objectiveOutcome{verdict: result.Fail, estimate: e, reason: "the same in " + format.Count(e.RunCount, "run")}
	name, _ := result.SplitMetricName(ev.metric.Name)
	isCalculated := name == metricname.LossBoundAcked && e.RunCount > 1 // Equal values are then no coincidence.
	if e.RunCount < result.MinRunsForQuantileInterval && !isCalculated {
		out.markNeedsExactRunCount(result.MinRunsForQuantileInterval)
	}
	return out
}

func (ev *objectiveEvaluator) evaluateMaxOrMin(e result.Estimate, isMax bool) objectiveOutcome {
	if e.RunCount == 0 {
		return objectiveOutcome{reason: nothingObservedReason}
	}
	if required, exact := ev.requiredExactCount(); exact {
		return ev.evaluateValueInEveryRun(e, required)
	}
	op := ev.objective.Op
	limit := ev.objective.Value
	// Further runs can only raise a maximum or lower a minimum, so the observed one may already decide.
	possible := result.Interval{Low: e.Value, High: math.Inf(1)}
	if !isMax {
		possible = result.Interval{Low: math.Inf(-1), High: e.Value}
	}
	if verdict := intervalVerdict(possible, op, limit); verdict != result.Inconclusive {
		reason, basis := ev.describeDecidingRuns(e, isMax, verdict)
		return objectiveOutcome{verdict: verdict, estimate: e, reason: reason, basis: basis}
	}
	switch {
	case op == scenario.OpEqual || op == scenario.OpNotEqual:
		return ev.evaluateByConfidenceInterval(e, result.MinRunsForQuantileInterval)
	case satisfiesLimit(e.Value, op, limit):
		return ev.outcomeIfHeldInEveryRun(e, result.MinRunsForQuantileInterval)
	}
	out := objectiveOutcome{
		verdict: result.Fail, estimate: e, reason: "reached in none of " + format.Count(e.RunCount, "run"),
	}
	if e.RunCount < result.MinRunsForQuantileInterval {
		out.markNeedsExactRunCount(result.MinRunsForQuantileInterval)
	}
	return out
}

// describeDecidingRuns describes in how many runs the maximum or minimum was far enough past the
// limit to decide the verdict, as in "exceeded in 1 of 7 runs".
func (ev *objectiveEvaluator) describeDecidingRuns(
	e result.Estimate,
	isMax bool,
	verdict result.Verdict,
) (string, result.VerdictBasis) {
	op := ev.objective.Op
	verb := "reached"
	basis := result.ByEstimate
	if verdict == result.Fail {
		verb = "missed"
		basis = result.ByRuns
		if isMax {
			verb = "exceeded"
			basis = result.ByExceedingRuns
		}
	}
	// Replace == with an inequality, to count only the runs above the limit for max() or below it for min().
	if op == scenario.OpEqual {
		op = scenario.OpGreaterEqual
		if isMax {
			op = scenario.OpLessEqual
		}
	}
	values := ev.results.Values(ev.metric)
	if ev.metric.Kind == result.Distribution && isMax {
		values = ev.metric.PerRunValues("max")
	}
	runs := stats.CountFunc(result.DropNaN(values), func(v float64) bool {
		return satisfiesLimit(v, op, ev.objective.Value) == (verdict == result.Pass)
	})
	if runs == 0 { // Omit the run count, which is unknown because a distribution's per-run minimums are not stored.
		return verb + " in at least one run", basis
	}
	return fmt.Sprintf("%s in %d of %s", verb, runs, format.Count(e.RunCount, "run")), basis
}

func (ev *objectiveEvaluator) evaluateQuantile(q float64) objectiveOutcome {
	e := ev.results.EstimateQuantile(ev.metric, q)
	distribution := ev.metric.Kind == result.Distribution
	switch {
	case e.RunCount == 0 && distribution && len(result.DropNaN(ev.metric.PerRunValues("mean"))) > 0:
		return objectiveOutcome{reason: "the result file does not store this quantile; run the scenario to evaluate it"}
	case e.RunCount == 0:
		return objectiveOutcome{reason: nothingObservedReason}
	case !e.CI95.Known() && e.RunCount >= result.MinRunsForQuantileInterval && distribution:
		return objectiveOutcome{
			verdict:  result.Inconclusive,
			estimate: e,
			reason:   "the result file does not store the confidence interval; run the scenario to evaluate it",
		}
	case distribution:
		return ev.evaluateByConfidenceInterval(e, result.MinRunsForQuantileInterval)
	}
	if minRuns := ev.minRunsForQuantile(e, q); minRuns > e.RunCount {
		out := objectiveOutcome{
			estimate: e, reason: format.Count(e.RunCount, "run") + " cannot estimate such an extreme quantile",
		}
		out.markNeedsMinRunCount(minRuns)
		return out
	}
	return ev.evaluateByConfidenceInterval(e, result.MinRunsForQuantileInterval)
}

// evaluateProbability evaluates an objective on P(metric op value).
func (ev *objectiveEvaluator) evaluateProbability() objectiveOutcome {
	if ev.metric.Kind == result.Distribution {
		return objectiveOutcome{reason: "P() needs one value per run, but this metric is a distribution"}
	}
	o := ev.objective
	e := ev.results.EstimateFractionOfRuns(ev.metric, func(v float64) bool {
		return satisfiesLimit(v, o.InnerOp, o.InnerValue)
	})
	if e.RunCount == 0 {
		return objectiveOutcome{reason: nothingObservedReason}
	}
	widened := ev.widenForAddedRounds(e)
	out := objectiveOutcome{
		verdict: intervalVerdict(widened.CI95, o.Op, o.Value), estimate: e,
		reason: fmt.Sprintf("seen in %.0f of %s", e.Value*float64(e.RunCount), format.Count(e.RunCount, "run")),
	}
	if out.verdict == result.Inconclusive {
		out.markNeedsEstimatedRunCount(runsNeededForProbability(widened, o.Value))
	}
	return out
}

// isExpectedYearlyLoss reports whether the objective limits a mean loss in the yearly model. Its
// interval comes from the simulated incidents, whose number does not depend on the number of runs.
func (ev *objectiveEvaluator) isExpectedYearlyLoss() bool {
	name := ev.metric.Name
	aggregate := ev.objective.Aggregate
	isLoss := strings.HasPrefix(name, "durability.") || strings.HasPrefix(name, "records.lost.") ||
		strings.HasPrefix(name, metricname.LossProbability) || strings.HasPrefix(name, metricname.RecordsTruncated)
	return ev.results.Years != nil && isLoss &&
		(aggregate == scenario.AggregateNone || aggregate == scenario.AggregateMean)
}

// evaluateByConfidenceInterval evaluates an objective by its confidence interval alone. minRuns is the number
// of runs that an interval requires.
func (ev *objectiveEvaluator) evaluateByConfidenceInterval(e result.Estimate, minRuns int) objectiveOutcome {
	out := objectiveOutcome{estimate: e}
	if !e.CI95.Known() {
		out.reason = format.Count(e.RunCount, "run") + " cannot give a confidence interval"
		out.markNeedsMinRunCount(minRuns)
		return out
	}
	e = ev.widenForAddedRounds(e)
	out.verdict = intervalVerdict(e.CI95, ev.objective.Op, ev.objective.Value)
	switch {
	case out.verdict == result.Inconclusive && ev.isExpectedYearlyLoss():
		out.reason = "too few incidents were simulated to decide. To simulate more, " +
			"add a `precision` key to the scenario"
	case out.verdict == result.Inconclusive && ev.usesZeroObservedLossBound():
		out.reason = fmt.Sprintf("no loss in %s, but a rare loss is not ruled out", format.Count(e.RunCount, "run"))
		out.markNeedsEstimatedRunCount(ev.estimateRunsNeeded(e))
	case out.verdict == result.Inconclusive:
		out.reason = fmt.Sprintf("after %s, the true value may be above or below %s",
			format.Count(e.RunCount, "run"), ev.formatValue(ev.objective.Value))
		out.markNeedsEstimatedRunCount(ev.estimateRunsNeeded(e))
	case e.RunCount < ev.results.Replications:
		out.reason = fmt.Sprintf("%d of %s had a value", e.RunCount, format.Count(ev.results.Replications, "run"))
	}
	return out
}

func (ev *objectiveEvaluator) formatValue(v float64) string {
	return format.Quantity(v, ev.metric.Unit)
}
