package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// estimateObjectiveMetric estimates the quantity that the scenario's i-th objective checks. It returns NaN
// if no run observed that quantity. For a scenario with fixes applied, a quantile is approximated
// by the mean of the per-run quantiles.
func (v *scenarioWithFixes) estimateObjectiveMetric(i int) float64 {
	if v.resultsByRun == nil {
		if i >= len(v.originalResult.Objectives) {
			return math.NaN()
		}
		return v.originalResult.Objectives[i].Observed
	}
	var values []float64
	for _, set := range v.resultsByRun {
		if len(set.Objectives) == 0 {
			objectives.Evaluate(set, v.spec)
		}
		if value := set.Objectives[i].Observed; !math.IsNaN(value) {
			values = append(values, value)
		}
	}
	switch aggregate := v.spec.Objectives[i].Aggregate; {
	case len(values) == 0:
		return math.NaN()
	case aggregate == scenario.AggregateMax:
		return slices.Max(values)
	case aggregate == scenario.AggregateMin:
		return slices.Min(values)
	}
	return v.stratifiedMean(values)
}

// violatesObjective reports whether a known value is on the wrong side of an objective's limit.
func violatesObjective(o *scenario.Objective, value float64) bool {
	switch o.Op {
	case scenario.OpLess:
		return value >= o.Value
	case scenario.OpLessEqual:
		return value > o.Value
	case scenario.OpGreater:
		return value <= o.Value
	case scenario.OpGreaterEqual:
		return value < o.Value
	case scenario.OpEqual:
		return value < o.Value || value > o.Value
	case scenario.OpNotEqual:
	}
	return value == o.Value
}

// isWithinObjectives reports whether a lag or stall is acceptable and needs no fix. That is the
// case if an objective sets an upper limit on the metric and no objective that the metric affects
// is violated. A limit for a single group or topic counts only if that group or topic has the worst
// value.
func (v *scenarioWithFixes) isWithinObjectives(metric string) bool {
	if !isDurationMetric(metric) {
		return false
	}
	isLimited := false
	for i := range v.spec.Objectives {
		o := &v.spec.Objectives[i]
		if !explain.AffectsObjective(metric, o.Metric) {
			continue
		}
		value := v.estimateObjectiveMetric(i)
		if violatesObjective(o, value) {
			return false
		}
		name, _ := result.SplitMetricName(o.Metric)
		if name == metric && !math.IsNaN(value) && violatesObjective(o, math.Inf(1)) && v.estimateMetric(o.Metric) >= v.estimateMetric(metric) {
			isLimited = true
		}
	}
	return isLimited
}

// addObjectiveOutcome appends the outcome of the objectives to the effect of the last fix, if any.
func (v *scenarioWithFixes) addObjectiveOutcome(fixes []result.Fix) {
	if n := len(fixes); n > 0 {
		fixes[n-1].Improvement += v.describeObjectiveOutcome(fixes...)
	}
}

// describeObjectiveOutcome returns a sentence to append to the effect of the last of the given
// fixes. It names the objectives that still fail, or reports that all objectives or those of a lag or
// stall are now met on average. It returns "" if neither applies.
func (v *scenarioWithFixes) describeObjectiveOutcome(steps ...result.Fix) string {
	metric := steps[len(steps)-1].Effect.Metric
	if len(v.spec.Objectives) > 1 && v.meetsAllObjectives() {
		return ". No objective fails in these runs"
	}
	if failing := v.describeFailingObjectives(steps...); failing != "" || !v.isWithinObjectives(metric) {
		return failing
	}
	var met, failing []string
	for i := range v.spec.Objectives {
		o, value := &v.spec.Objectives[i], v.estimateObjectiveMetric(i)
		switch name, _ := result.SplitMetricName(o.Metric); {
		case math.IsNaN(value):
		case name != metric && violatesObjective(o, value):
			failing = append(failing, o.Expression)
		case name == metric || i < len(v.originalResult.Objectives) && v.originalResult.Objectives[i].IsMissed():
			met = append(met, o.Expression)
		}
	}
	return ". The fix meets the " + format.Names("objective", met) + describeStillFailing(failing)
}

// meetsAllObjectives reports whether the fixed scenario has a value for each objective, and violates none,
// although the original scenario fails at least one.
func (v *scenarioWithFixes) meetsAllObjectives() bool {
	for i := range v.spec.Objectives {
		if value := v.estimateObjectiveMetric(i); math.IsNaN(value) || violatesObjective(&v.spec.Objectives[i], value) {
			return false
		}
	}
	return slices.ContainsFunc(v.originalResult.Objectives, func(o result.ObjectiveResult) bool { return o.IsMissed() })
}

// describeFailingObjectives names the objectives that still fail after the given fixes, considering
// only the metrics that those fixes target. It returns a sentence to append to the description of the
// last fix's effect, or "" if none fails.
func (v *scenarioWithFixes) describeFailingObjectives(steps ...result.Fix) string {
	var failing []string
	for i := range v.spec.Objectives {
		o := &v.spec.Objectives[i]
		name, _ := result.SplitMetricName(o.Metric)
		if slices.ContainsFunc(steps, func(c result.Fix) bool { return c.Effect.Metric == name }) && violatesObjective(o, v.estimateObjectiveMetric(i)) {
			failing = append(failing, o.Expression)
		}
	}
	return describeStillFailing(failing)
}

// describeStillFailing returns a sentence that names the failing objectives, or "" if there are none.
func describeStillFailing(failing []string) string {
	switch len(failing) {
	case 0:
		return ""
	case 1:
		return ". The " + format.Names("objective", failing) + " still fails"
	}
	return ". The " + format.Names("objective", failing) + " still fail"
}
