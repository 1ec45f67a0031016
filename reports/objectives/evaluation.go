package objectives

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An evaluation holds one objective and the data that it is evaluated against.
type evaluation struct {
	set           *result.Set
	coverage      *recordCoverage
	metric        *result.Metric
	objective     *scenario.Objective
	acceptFewRuns bool // an objective that holds in every run passes, however few runs there are
}

const nothingObservedReason = "no run had anything to observe"

// evaluatePlain evaluates an objective without an aggregate function.
func (ev *evaluation) evaluatePlain() outcome {
	if ev.metric.Kind == result.Distribution {
		return outcome{reason: "a distribution has no single value: ask for mean(), median(), max(), p99() or another quantile"}
	}
	e := ev.set.EstimateMean(ev.metric)
	required, exact := ev.requiredCount()
	switch {
	case e.Replications == 0:
		return outcome{reason: nothingObservedReason}
	case exact:
		return ev.evaluateEveryRun(e, required)
	case ev.areRunsIdentical(e):
		return ev.evaluateIdenticalRuns(e)
	}
	return ev.evaluateByInterval(e, 2)
}

// requiredCount returns the value that a count must have in every run, and whether the objective
// allows only that value. It relies on counts being non-negative integers.
func (ev *evaluation) requiredCount() (float64, bool) {
	o := ev.objective
	if ev.metric.Kind != result.Count {
		return 0, false
	}
	requiresZero := o.Op == scenario.OpLessEqual && o.Value == 0
	if o.Aggregate == scenario.AggregateMax {
		return 0, requiresZero || o.Op == scenario.OpEqual && o.Value == 0 || o.Op == scenario.OpLess && o.Value <= 1
	}
	return o.Value, requiresZero || o.Op == scenario.OpEqual
}

// evaluateMean evaluates an objective on the mean. For a distribution, that is the mean of all
// observations; otherwise it is the value that a plain objective uses.
func (ev *evaluation) evaluateMean() outcome {
	e := ev.set.EstimateMean(ev.metric)
	switch {
	case e.Replications == 0:
		return outcome{reason: nothingObservedReason}
	case ev.areRunsIdentical(e):
		return ev.evaluateIdenticalRuns(e)
	}
	return ev.evaluateByInterval(e, 2)
}

// areRunsIdentical reports whether all runs with an observation have the same value, so that the
// interval has zero width.
func (ev *evaluation) areRunsIdentical(e result.Estimate) bool {
	return e.Replications > 1 && e.CI95.Low == e.CI95.High
}

// evaluateEveryRun evaluates a count that must have the required value in every run.
func (ev *evaluation) evaluateEveryRun(e result.Estimate, required float64) outcome {
	exceptions, first := 0, -1
	values := ev.set.Values(ev.metric)
	for i, v := range values {
		if !math.IsNaN(v) && v != required {
			if exceptions++; first < 0 {
				first = i
			}
		}
	}
	if exceptions == 0 {
		return ev.heldInEveryRun(e, minRunsWithoutException)
	}
	reason := "exceeded"
	if values[first] < required {
		reason = "missed"
	}
	reason += fmt.Sprintf(" in %d of %s, first in run %d with %s", exceptions, result.Plural(e.Replications, "run"), first+1, ev.formatValue(values[first]))
	return outcome{verdict: result.Fail, estimate: e, reason: reason}
}

// heldInEveryRun returns the outcome for an objective that holds in every run. With fewer than
// minRuns runs it is inconclusive, unless acceptFewRuns is set.
func (ev *evaluation) heldInEveryRun(e result.Estimate, minRuns int) outcome {
	out := outcome{verdict: result.Pass, estimate: e, reason: fmt.Sprintf("held in %d of %s", e.Replications, result.Plural(e.Replications, "run"))}
	if unobserved := ev.set.Replications - e.Replications; unobserved > 0 {
		out.reason += fmt.Sprintf("; %s had nothing to observe", result.Plural(unobserved, "other"))
	}
	if e.Replications < minRuns && !ev.acceptFewRuns {
		out.markNeedsRuns(minRuns)
	}
	return out
}

// evaluateIdenticalRuns evaluates an objective on a metric that has the same value in every run.
func (ev *evaluation) evaluateIdenticalRuns(e result.Estimate) outcome {
	if satisfies(e.Value, ev.objective.Op, ev.objective.Value) {
		return ev.heldInEveryRun(e, result.MinRunsForQuantiles)
	}
	out := outcome{verdict: result.Fail, estimate: e, reason: "the same in " + result.Plural(e.Replications, "run")}
	if e.Replications < result.MinRunsForQuantiles {
		out.markNeedsRuns(result.MinRunsForQuantiles)
	}
	return out
}

// evaluateExtreme evaluates an objective on a maximum or a minimum.
func (ev *evaluation) evaluateExtreme(e result.Estimate, isMax bool) outcome {
	if e.Replications == 0 {
		return outcome{reason: nothingObservedReason}
	}
	if required, exact := ev.requiredCount(); exact {
		return ev.evaluateEveryRun(e, required)
	}
	op, limit := ev.objective.Op, ev.objective.Value
	if final, verdict := isDecidedByExtreme(e.Value, isMax, op, limit); final {
		return outcome{verdict: verdict, estimate: e, reason: ev.describeDecidingRuns(e, isMax, verdict)}
	}
	switch {
	case op == scenario.OpEqual || op == scenario.OpNotEqual:
		return ev.evaluateByInterval(e, result.MinRunsForQuantiles)
	case satisfies(e.Value, op, limit):
		return ev.heldInEveryRun(e, result.MinRunsForQuantiles)
	}
	out := outcome{verdict: result.Fail, estimate: e, reason: "reached in none of " + result.Plural(e.Replications, "run")}
	if e.Replications < result.MinRunsForQuantiles {
		out.markNeedsRuns(result.MinRunsForQuantiles)
	}
	return out
}

// isDecidedByExtreme reports whether an observed maximum or minimum settles `extreme op limit`
// regardless of further runs, and returns the verdict. The true maximum is at least the observed
// one, and the true minimum at most the observed one.
func isDecidedByExtreme(observed float64, isMax bool, op scenario.Op, limit float64) (bool, result.Verdict) {
	possible := result.Interval{Low: observed, High: math.Inf(1)}
	if !isMax {
		possible = result.Interval{Low: math.Inf(-1), High: observed}
	}
	v := intervalVerdict(possible, op, limit)
	return v != result.Inconclusive, v
}

// describeDecidingRuns describes how many runs had an extreme value that settles the objective.
func (ev *evaluation) describeDecidingRuns(e result.Estimate, isMax bool, verdict result.Verdict) string {
	op, verb := ev.objective.Op, "reached"
	if verdict == result.Fail {
		verb = "missed"
		if isMax {
			verb = "exceeded"
		}
	}
	if op == scenario.OpEqual { // only values beyond the limit in the direction of the extreme settle it
		op = scenario.OpGreaterEqual
		if isMax {
			op = scenario.OpLessEqual
		}
	}
	values := ev.set.Values(ev.metric)
	if ev.metric.Kind == result.Distribution && isMax {
		values = ev.metric.Column("max")
	}
	runs := 0
	for _, v := range result.DropNaN(values) {
		if satisfies(v, op, ev.objective.Value) == (verdict == result.Pass) {
			runs++
		}
	}
	if runs == 0 { // the minimum of a distribution is not stored per run
		return verb + " in at least one run"
	}
	return fmt.Sprintf("%s in %d of %s", verb, runs, result.Plural(e.Replications, "run"))
}

// evaluateQuantile evaluates an objective on the q-quantile.
func (ev *evaluation) evaluateQuantile(q float64) outcome {
	e := ev.set.EstimateQuantile(ev.metric, q)
	distribution := ev.metric.Kind == result.Distribution
	switch {
	case e.Replications == 0 && distribution && len(result.DropNaN(ev.metric.Column("mean"))) > 0:
		return outcome{reason: "a result file does not hold this quantile; run the scenario to judge it"}
	case e.Replications == 0:
		return outcome{reason: nothingObservedReason}
	case !e.CI95.Known() && e.Replications >= result.MinRunsForQuantiles && distribution:
		return outcome{verdict: result.Inconclusive, estimate: e, reason: "a result file does not hold the interval; run the scenario to judge it"}
	case distribution:
		return ev.evaluateByInterval(e, result.MinRunsForQuantiles)
	}
	if minRuns := ev.minRunsForQuantile(e, q); minRuns > e.Replications {
		out := outcome{estimate: e, reason: result.Plural(e.Replications, "run") + " cannot tell what so rare a run is like"}
		out.markNeedsAtLeast(minRuns)
		return out
	}
	return ev.evaluateByInterval(e, result.MinRunsForQuantiles)
}

// evaluateProbability evaluates an objective on P(metric op value).
func (ev *evaluation) evaluateProbability() outcome {
	if ev.metric.Kind == result.Distribution {
		return outcome{reason: "a distribution has no single value a run to compare"}
	}
	o := ev.objective
	e := ev.set.EstimateShare(ev.metric, func(v float64) bool { return satisfies(v, o.InnerOp, o.InnerValue) })
	if e.Replications == 0 {
		return outcome{reason: nothingObservedReason}
	}
	out := outcome{
		verdict: intervalVerdict(e.CI95, o.Op, o.Value), estimate: e,
		reason: fmt.Sprintf("seen in %.0f of %s", e.Value*float64(e.Replications), result.Plural(e.Replications, "run")),
	}
	if out.verdict == result.Inconclusive {
		out.markNeedsAbout(runsForProbability(e, o.Value))
	}
	return out
}

// evaluateByInterval evaluates an objective by its confidence interval alone. minRuns is the number
// of runs that an interval requires.
func (ev *evaluation) evaluateByInterval(e result.Estimate, minRuns int) outcome {
	out := outcome{estimate: e}
	if !e.CI95.Known() {
		out.reason = result.Plural(e.Replications, "run") + " cannot tell"
		out.markNeedsAtLeast(minRuns)
		return out
	}
	out.verdict = intervalVerdict(e.CI95, ev.objective.Op, ev.objective.Value)
	switch {
	case out.verdict == result.Inconclusive && ev.usesZeroLossRule():
		out.reason = fmt.Sprintf("no loss in %s; up to %s of runs may still lose something", result.Plural(e.Replications, "run"), formatShareUpperBound(e.Replications))
		out.markNeedsAbout(ev.estimateRunsNeeded(e))
	case out.verdict == result.Inconclusive:
		out.reason = fmt.Sprintf("the interval of %s includes %s", result.Plural(e.Replications, "run"), ev.formatValue(ev.objective.Value))
		out.markNeedsAbout(ev.estimateRunsNeeded(e))
	case e.Replications < ev.set.Replications:
		out.reason = fmt.Sprintf("%d of %s had something to observe", e.Replications, result.Plural(ev.set.Replications, "run"))
	}
	return out
}

func (ev *evaluation) formatValue(v float64) string { return result.FormatQuantity(v, ev.metric.Unit) }
