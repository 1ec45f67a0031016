package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// observed estimates the quantity that the scenario's i-th objective judges. It is NaN if no run has it.
// For a changed scenario, a quantile is approximated by the mean of that quantile in each run.
func (s *sample) observed(i int) float64 {
	if s.sets == nil {
		if i >= len(s.set.Objectives) {
			return math.NaN()
		}
		return s.set.Objectives[i].Observed
	}
	var values []float64
	for _, set := range s.sets {
		if len(set.Objectives) == 0 {
			objectives.Judge(set, s.spec)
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
	return s.mean(values)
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

// isAllowed reports whether a lag or stall needs no fix: an objective sets an upper limit on it, and no
// objective that it affects is violated. An objective for one group or topic counts only if that one is the worst.
func (s *sample) isAllowed(metric string) bool {
	if !isTime(metric) {
		return false
	}
	isLimited := false
	for i := range s.spec.Objectives {
		o := &s.spec.Objectives[i]
		if !explain.Affects(metric, o.Metric) {
			continue
		}
		value := s.observed(i)
		if violates(o, value) {
			return false
		}
		name, _ := result.SplitName(o.Metric)
		if name == metric && !math.IsNaN(value) && violates(o, math.Inf(1)) && s.figure(o.Metric) >= s.figure(metric) {
			isLimited = true
		}
	}
	return isLimited
}

// stillFailing returns the words to append to the gain of the last step if the sample violates objectives on
// the metrics that the steps reduce, or else "".
func (s *sample) stillFailing(steps ...result.Cure) string {
	var failing []string
	for i := range s.spec.Objectives {
		o := &s.spec.Objectives[i]
		name, _ := result.SplitName(o.Metric)
		if slices.ContainsFunc(steps, func(c result.Cure) bool { return c.Effect.Metric == name }) && violates(o, s.observed(i)) {
			failing = append(failing, o.Expression)
		}
	}
	switch len(failing) {
	case 0:
		return ""
	case 1:
		return "; the " + result.Named("objective", failing) + " still fails"
	}
	return "; the " + result.Named("objective", failing) + " still fail"
}
