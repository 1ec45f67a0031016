package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// objectiveValue estimates the quantity that the scenario's i-th objective checks. It returns NaN
// if no run has it. For a changed scenario, a quantile is approximated by the mean of the per-run
// quantiles.
func (s *sample) objectiveValue(i int) float64 {
	if s.sets == nil {
		if i >= len(s.set.Objectives) {
			return math.NaN()
		}
		return s.set.Objectives[i].Observed
	}
	var values []float64
	for _, set := range s.sets {
		if len(set.Objectives) == 0 {
			objectives.Evaluate(set, s.spec)
		}
		if value := set.Objectives[i].Observed; !math.IsNaN(value) {
			values = append(values, value)
		}
	}
	switch aggregate := s.spec.Objectives[i].Aggregate; {
	case len(values) == 0:
		return math.NaN()
	case aggregate == scenario.AggregateMax:
		return slices.Max(values)
	case aggregate == scenario.AggregateMin:
		return slices.Min(values)
	}
	return s.stratifiedMean(values)
}

// violates reports whether a known value is on the wrong side of an objective's limit.
func violates(o *scenario.Objective, value float64) bool {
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

// isWithinObjectives reports whether a lag or stall needs no fix: an objective sets an upper limit on it, and no
// objective that it affects is violated. An objective for one group or topic counts only if that one is the worst.
func (s *sample) isWithinObjectives(metric string) bool {
	if !isDurationMetric(metric) {
		return false
	}
	isLimited := false
	for i := range s.spec.Objectives {
		o := &s.spec.Objectives[i]
		if !explain.AffectsObjective(metric, o.Metric) {
			continue
		}
		value := s.objectiveValue(i)
		if violates(o, value) {
			return false
		}
		name, _ := result.SplitName(o.Metric)
		if name == metric && !math.IsNaN(value) && violates(o, math.Inf(1)) && s.estimate(o.Metric) >= s.estimate(metric) {
			isLimited = true
		}
	}
	return isLimited
}

// describeFailingObjectives returns a clause that names the objectives that the sample still
// violates on the metrics that the steps reduce, or "". It is appended to the gain of the last
// step.
func (s *sample) describeFailingObjectives(steps ...result.Fix) string {
	var failing []string
	for i := range s.spec.Objectives {
		o := &s.spec.Objectives[i]
		name, _ := result.SplitName(o.Metric)
		if slices.ContainsFunc(steps, func(c result.Fix) bool { return c.Effect.Metric == name }) && violates(o, s.objectiveValue(i)) {
			failing = append(failing, o.Expression)
		}
	}
	switch len(failing) {
	case 0:
		return ""
	case 1:
		return "; the " + result.FormatNames("objective", failing) + " still fails"
	}
	return "; the " + result.FormatNames("objective", failing) + " still fail"
}
