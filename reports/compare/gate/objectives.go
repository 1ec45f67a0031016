package gate

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A condition is an objective in a normal form, so that objectives that are written differently can
// be compared.
type condition struct {
	scenario.Objective
	subject string // the metric without labels, or alert(RULE)
	labels  []scenario.Label
	metric  scenario.Metric // zero for an alert
}

func conditionOf(o *scenario.Objective) condition {
	c := condition{Objective: *o}
	if o.Alert != nil {
		c.subject, c.labels = "alert("+o.Alert.Rule+")", o.Alert.Labels
		return c
	}
	subject, labels := result.SplitName(o.Metric)
	c.subject = subject
	c.metric, _ = scenario.MetricByName(subject)
	for pair := range strings.SplitSeq(strings.Trim(labels, "{}"), ",") {
		if name, value, found := strings.Cut(pair, "="); found {
			c.labels = append(c.labels, scenario.Label{Name: name, Value: value})
		}
	}
	switch c.Aggregate {
	case scenario.AggregateNone:
		c.Aggregate = scenario.AggregateMean
	case scenario.AggregateMedian:
		c.Aggregate, c.Quantile = scenario.AggregateQuantile, 0.5
	case scenario.AggregateMean, scenario.AggregateMin, scenario.AggregateMax, scenario.AggregateQuantile, scenario.AggregateProbability:
	}
	// No metric is negative, so a mean of 0 means 0 in every run. Counts are whole numbers.
	if c.Op == scenario.OpEqual && c.Value == 0 {
		c.Op = scenario.OpLessEqual
	}
	if c.Aggregate == scenario.AggregateMax && c.metric.Kind == scenario.Count && c.Op == scenario.OpLess && c.Value == 1 {
		c.Op, c.Value = scenario.OpLessEqual, 0
	}
	if c.Aggregate == scenario.AggregateMean && c.Op == scenario.OpLessEqual && c.Value == 0 {
		c.Aggregate = scenario.AggregateMax
	}
	return c
}

func (c condition) metricWithLabels() string {
	if len(c.labels) == 0 {
		return c.subject
	}
	parts := make([]string, len(c.labels))
	for i, l := range c.labels {
		parts[i] = l.Name + "=" + l.Value
	}
	return c.subject + "{" + strings.Join(parts, ",") + "}"
}

// kindOf returns the kind of name that a label holds. Exporters label groups in several ways.
func kindOf(label string) string {
	if strings.Contains(strings.ToLower(label), "group") {
		return "group"
	}
	return label
}

// renamed returns the condition with the names of an aligned scenario.
func (c condition) renamed(names renames) condition {
	c.labels = slices.Clone(c.labels)
	for i, l := range c.labels {
		c.labels[i].Value = names[kindOf(l.Name)].current(l.Value)
	}
	return c
}

func isUpperBound(op scenario.Op) bool { return op == scenario.OpLess || op == scenario.OpLessEqual }

func isLowerBound(op scenario.Op) bool {
	return op == scenario.OpGreater || op == scenario.OpGreaterEqual
}

// isNear reports whether two numbers differ only by rounding, as 99.9 % and 0.999 do.
func isNear(a, b float64) bool { return math.Abs(a-b) <= 1e-15*math.Abs(b) }

// boundImplies reports whether every x with "x op value" also has "x otherOp other".
func boundImplies(op scenario.Op, value float64, otherOp scenario.Op, other float64) bool {
	inclusive := otherOp == scenario.OpLessEqual || otherOp == scenario.OpGreaterEqual
	switch {
	case isNear(value, other):
		return op == otherOp || inclusive && op == scenario.OpEqual ||
			op == scenario.OpLess && otherOp == scenario.OpLessEqual || op == scenario.OpGreater && otherOp == scenario.OpGreaterEqual
	case value < other:
		return isUpperBound(otherOp) && (isUpperBound(op) || op == scenario.OpEqual)
	}
	return isLowerBound(otherOp) && (isLowerBound(op) || op == scenario.OpEqual)
}

// rank places an aggregate between the minimum (0) and the maximum (1). It is NaN for a mean.
func (c condition) rank() float64 {
	switch c.Aggregate {
	case scenario.AggregateMin:
		return 0
	case scenario.AggregateMax:
		return 1
	case scenario.AggregateQuantile:
		return c.Quantile
	case scenario.AggregateNone, scenario.AggregateMean, scenario.AggregateMedian, scenario.AggregateProbability:
	}
	return math.NaN()
}

// implies reports whether c is at least as strict as other.
func (c condition) implies(other condition) bool {
	return c.subject == other.subject && c.covers(other) && c.isAsStrictAs(other)
}

// isAsStrictAs compares the aggregates and limits of two conditions on the same subject.
func (c condition) isAsStrictAs(other condition) bool {
	switch {
	case c.Alert != nil && (c.Alert.Never || other.Alert.Never):
		return c.Alert.Never == other.Alert.Never
	case other.Op == scenario.OpGreaterEqual && other.Value == 0: // always true
		return true
	case !boundImplies(c.Op, c.Value, other.Op, other.Value):
		return false
	case c.Aggregate == scenario.AggregateProbability || other.Aggregate == scenario.AggregateProbability:
		return c.Aggregate == other.Aggregate && c.hasStricterEvent(other)
	case c.Aggregate == other.Aggregate && isNear(c.Quantile, other.Quantile):
		return true
	case isUpperBound(other.Op):
		return c.rank() == 1 || c.rank() > other.rank()
	}
	return isLowerBound(other.Op) && (c.rank() == 0 || c.rank() < other.rank())
}

// hasStricterEvent compares the events of two P(...) conditions. An upper bound on a probability is
// stricter for a wider event, and a lower bound for a narrower one.
func (c condition) hasStricterEvent(other condition) bool {
	wider, narrower := boundImplies(other.InnerOp, other.InnerValue, c.InnerOp, c.InnerValue), boundImplies(c.InnerOp, c.InnerValue, other.InnerOp, other.InnerValue)
	return wider && narrower || wider && isUpperBound(other.Op) || narrower && isLowerBound(other.Op)
}

// covers reports whether c applies to everything that other's labels select.
func (c condition) covers(other condition) bool {
	subset := func(a, b []scenario.Label) bool {
		return !slices.ContainsFunc(a, func(l scenario.Label) bool { return !slices.Contains(b, l) })
	}
	if c.Alert != nil && !c.Alert.Never { // more labels leave fewer alerts that can satisfy it
		return subset(other.labels, c.labels)
	}
	wider := c.Alert != nil || c.boundsEveryValue() || c.metric.Kind == scenario.Count && isUpperBound(c.Op) && c.Aggregate != scenario.AggregateProbability
	return subset(c.labels, other.labels) && (wider || len(c.labels) == len(other.labels))
}

// boundsEveryValue reports whether the condition holds for a whole exactly if it holds for each part.
func (c condition) boundsEveryValue() bool {
	if c.metric.Kind == scenario.DistributionKind {
		return c.rank() == 1 && isUpperBound(c.Op) || c.rank() == 0 && isLowerBound(c.Op)
	}
	return c.rank() == 1 && c.Op == scenario.OpLessEqual && c.Value == 0
}

// compareObjectives reports the objectives of a stored scenario that were removed or loosened.
func compareObjectives(from *node) {
	current := make([][]condition, len(from.links))
	for i, l := range from.links {
		for k := range l.to.spec.Objectives {
			current[i] = append(current[i], conditionOf(&l.to.spec.Objectives[k]))
		}
	}
	for i := range from.spec.Objectives {
		was := conditionOf(&from.spec.Objectives[i])
		k := linkThatLost(from, was, current)
		if k < 0 {
			continue
		}
		text := "objective removed: " + was.Expression
		// A successor has the same subject and is not itself an objective of the baseline.
		if j := slices.IndexFunc(current[k], func(is condition) bool {
			return is.subject == was.subject && !slices.ContainsFunc(from.spec.Objectives, func(o scenario.Objective) bool { return o.Expression == is.Expression })
		}); j >= 0 {
			text = "objective loosened: " + current[k][j].Expression + "; before: " + was.Expression
		}
		c := from.links[k].to.change
		c.Lost = append(c.Lost, text)
	}
}

// linkThatLost returns the index of a successor that lacks a stored objective, or -1 if the objective
// is kept. After a scenario is split, each topic needs the objective in one of the parts that have it.
func linkThatLost(from *node, was condition, current [][]condition) int {
	covered := map[int]bool{}
	var lacking []int
	for k, l := range from.links {
		switch required := requirements(l, was); {
		case len(required) == 0:
		case slices.ContainsFunc(required, func(r condition) bool { return !isKept(r, current[k], l.to.spec) }):
			lacking = append(lacking, k)
		case was.Alert != nil:
			return -1
		default:
			covered[-1] = true // kept by a successor, even if it has no topic in common
			for _, t := range l.topics {
				covered[t.Before] = true
			}
		}
	}
	for _, k := range lacking {
		for _, t := range from.links[k].topics {
			if !covered[t.Before] {
				return k
			}
		}
	}
	if len(covered) == 0 {
		return 0
	}
	return -1
}

// requirements returns the conditions that a successor needs to keep a stored one: one for each part
// of a subject that was split, and none if the successor does not have the subject.
func requirements(l *link, was condition) []condition {
	ofGroups := slices.Contains(was.metric.Labels, "group") && !slices.Contains(was.metric.Labels, "producer")
	if ofGroups && len(l.to.spec.Groups) == 0 && len(l.from.links) > 1 {
		return nil
	}
	required := []condition{was}
	for i, label := range was.labels {
		kind := kindOf(label.Name)
		if !slices.Contains(namesOf(l.from.spec, kind), label.Value) {
			continue // a broker, a resource, or another label of an alert
		}
		successors := l.names[kind].successors[label.Value]
		if len(successors) == 0 && slices.Contains(namesOf(l.to.spec, kind), label.Value) {
			continue
		}
		var next []condition
		for _, r := range required {
			for _, name := range successors {
				r.labels = slices.Clone(r.labels)
				r.labels[i].Value = name
				next = append(next, r)
			}
		}
		required = next
	}
	return required
}

// isKept reports whether the current conditions together are at least as strict as a required one.
func isKept(required condition, current []condition, spec *scenario.Spec) bool {
	implied := func(r condition) bool {
		return slices.ContainsFunc(current, func(is condition) bool { return is.implies(r) })
	}
	if implied(required) || required.Alert != nil {
		return implied(required)
	}
	for _, kind := range append(entityKinds(), "cluster") {
		names, r := namesOf(spec, kind), required
		at := slices.IndexFunc(r.labels, func(l scenario.Label) bool { return l.Name == kind })
		if at >= 0 && len(names) == 1 { // the label selects everything
			if r.labels = slices.Delete(slices.Clone(r.labels), at, at+1); implied(r) {
				return true
			}
		}
		if at < 0 && (len(names) == 1 || len(names) > 1 && r.boundsEveryValue()) && !slices.ContainsFunc(names, func(name string) bool {
			r.labels = append(slices.Clone(required.labels), scenario.Label{Name: kind, Value: name})
			return !implied(r)
		}) {
			return true
		}
	}
	return false
}
