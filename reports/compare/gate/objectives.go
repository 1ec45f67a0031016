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
	subject string // metric name without labels, or alert(RULE)
	labels  []scenario.Label
	metric  scenario.Metric // zero value for an objective on an alert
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
	// Metrics are never negative, so a mean of 0 implies 0 in every run. Counts are integers, so "<
	// 1" equals "<= 0".
	if c.Op == scenario.OpEqual && c.Value == 0 {
		c.Op = scenario.OpLessEqual
	}
	if c.Aggregate == scenario.AggregateMax && c.metric.Kind == scenario.CountMetric && c.Op == scenario.OpLess && c.Value == 1 {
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

// entityKindOf returns the kind of entity that a label names. Exporters use several label names for
// consumer groups, and all of them map to "group".
func entityKindOf(label string) string {
	if strings.Contains(strings.ToLower(label), "group") {
		return "group"
	}
	return label
}

// withRenames returns the condition with its label values translated to the names used by the
// current scenario.
func (c condition) withRenames(names renameTable) condition {
	c.labels = slices.Clone(c.labels)
	for i, l := range c.labels {
		c.labels[i].Value = names[entityKindOf(l.Name)].currentName(l.Value)
	}
	return c
}

func isUpperBound(op scenario.Op) bool { return op == scenario.OpLess || op == scenario.OpLessEqual }

func isLowerBound(op scenario.Op) bool {
	return op == scenario.OpGreater || op == scenario.OpGreaterEqual
}

// isAlmostEqual reports whether two numbers differ only by floating-point rounding, as 99.9 % and
// 0.999 do.
func isAlmostEqual(a, b float64) bool { return math.Abs(a-b) <= 1e-15*math.Abs(b) }

// boundImplies reports whether every x that satisfies "x op value" also satisfies "x otherOp
// other".
func boundImplies(op scenario.Op, value float64, otherOp scenario.Op, other float64) bool {
	inclusive := otherOp == scenario.OpLessEqual || otherOp == scenario.OpGreaterEqual
	switch {
	case isAlmostEqual(value, other):
		return op == otherOp || inclusive && op == scenario.OpEqual ||
			op == scenario.OpLess && otherOp == scenario.OpLessEqual || op == scenario.OpGreater && otherOp == scenario.OpGreaterEqual
	case value < other:
		return isUpperBound(otherOp) && (isUpperBound(op) || op == scenario.OpEqual)
	}
	return isLowerBound(otherOp) && (isLowerBound(op) || op == scenario.OpEqual)
}

// quantileRank returns the condition's aggregate as a quantile, from 0 for the minimum to 1 for the
// maximum. It returns NaN for a mean or a probability.
func (c condition) quantileRank() float64 {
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
	return c.subject == other.subject && c.coversLabelsOf(other) && c.isAsStrictAs(other)
}

// isAsStrictAs reports whether the aggregate and limit of c are at least as strict as those of
// other, which must have the same subject.
func (c condition) isAsStrictAs(other condition) bool {
	switch {
	case c.Alert != nil && (c.Alert.Never || other.Alert.Never):
		return c.Alert.Never == other.Alert.Never
	case other.Op == scenario.OpGreaterEqual && other.Value == 0: // "metric >= 0" is always true
		return true
	case !boundImplies(c.Op, c.Value, other.Op, other.Value):
		return false
	case c.Aggregate == scenario.AggregateProbability || other.Aggregate == scenario.AggregateProbability:
		return c.Aggregate == other.Aggregate && c.hasStricterEvent(other)
	case c.Aggregate == other.Aggregate && isAlmostEqual(c.Quantile, other.Quantile):
		return true
	case isUpperBound(other.Op):
		return c.quantileRank() == 1 || c.quantileRank() > other.quantileRank()
	}
	return isLowerBound(other.Op) && (c.quantileRank() == 0 || c.quantileRank() < other.quantileRank())
}

// hasStricterEvent reports whether the event inside c's P(...) makes it at least as strict as
// other. An upper bound on a probability is stricter for a wider event, and a lower bound for a
// narrower one.
func (c condition) hasStricterEvent(other condition) bool {
	wider, narrower := boundImplies(other.InnerOp, other.InnerValue, c.InnerOp, c.InnerValue), boundImplies(c.InnerOp, c.InnerValue, other.InnerOp, other.InnerValue)
	return wider && narrower || wider && isUpperBound(other.Op) || narrower && isLowerBound(other.Op)
}

// coversLabelsOf reports whether c applies to everything that other's labels select.
func (c condition) coversLabelsOf(other condition) bool {
	subset := func(a, b []scenario.Label) bool {
		return !slices.ContainsFunc(a, func(l scenario.Label) bool { return !slices.Contains(b, l) })
	}
	if c.Alert != nil && !c.Alert.Never { // with more labels, fewer alerts can satisfy the objective
		return subset(other.labels, c.labels)
	}
	wider := c.Alert != nil || c.boundsEveryValue() || c.metric.Kind == scenario.CountMetric && isUpperBound(c.Op) && c.Aggregate != scenario.AggregateProbability
	return subset(c.labels, other.labels) && (wider || len(c.labels) == len(other.labels))
}

// boundsEveryValue reports whether the condition limits every individual value. Such a condition
// holds for the total if and only if it holds for each label value.
func (c condition) boundsEveryValue() bool {
	if c.metric.Kind == scenario.DistributionMetric {
		return c.quantileRank() == 1 && isUpperBound(c.Op) || c.quantileRank() == 0 && isLowerBound(c.Op)
	}
	return c.quantileRank() == 1 && c.Op == scenario.OpLessEqual && c.Value == 0
}

// compareObjectives reports the objectives of a stored scenario that were removed or loosened.
func compareObjectives(from *scenarioNode) {
	current := make([][]condition, len(from.links))
	for i, l := range from.links {
		for k := range l.to.spec.Objectives {
			current[i] = append(current[i], conditionOf(&l.to.spec.Objectives[k]))
		}
	}
	for i := range from.spec.Objectives {
		was := conditionOf(&from.spec.Objectives[i])
		k := findLinkMissingObjective(from, was, current)
		if k < 0 {
			continue
		}
		text := "objective removed: " + was.Expression
		// The objective counts as loosened if a current objective has the same subject and was not
		// already in the baseline.
		if j := slices.IndexFunc(current[k], func(is condition) bool {
			return is.subject == was.subject && !slices.ContainsFunc(from.spec.Objectives, func(o scenario.Objective) bool { return o.Expression == is.Expression })
		}); j >= 0 {
			text = "objective loosened: " + current[k][j].Expression + "; before: " + was.Expression
		}
		c := from.links[k].to.change
		c.Weakened = append(c.Weakened, text)
	}
}

// findLinkMissingObjective returns the index of the link to a successor scenario that lacks a
// stored objective, or -1 if the objective is kept. After a scenario is split, each topic needs the
// objective in at least one of the scenarios that contain the topic.
func findLinkMissingObjective(from *scenarioNode, was condition, current [][]condition) int {
	covered := map[int]bool{}
	var lacking []int
	for k, l := range from.links {
		switch required := requiredConditions(l, was); {
		case len(required) == 0:
		case slices.ContainsFunc(required, func(r condition) bool { return !isImpliedBy(r, current[k], l.to.spec) }):
			lacking = append(lacking, k)
		case was.Alert != nil:
			return -1
		default:
			covered[-1] = true // a successor keeps the objective, even if it shares no topic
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

// requiredConditions returns the conditions that a successor scenario must have to preserve a
// stored condition. There is one for each part of an entity that was split, and none if the
// successor does not have the entity.
func requiredConditions(l *scenarioLink, was condition) []condition {
	isGroupMetric := slices.Contains(was.metric.Labels, "group") && !slices.Contains(was.metric.Labels, "producer")
	if isGroupMetric && len(l.to.spec.Groups) == 0 && len(l.from.links) > 1 {
		return nil
	}
	required := []condition{was}
	for i, label := range was.labels {
		kind := entityKindOf(label.Name)
		if !slices.Contains(namesOf(l.from.spec, kind), label.Value) {
			continue // not a renamable entity: a broker, a resource or an alert label
		}
		successors := l.renames[kind].successors[label.Value]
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

// isImpliedBy reports whether the current conditions together are at least as strict as the
// required one.
func isImpliedBy(required condition, current []condition, spec *scenario.Spec) bool {
	implied := func(r condition) bool {
		return slices.ContainsFunc(current, func(is condition) bool { return is.implies(r) })
	}
	if implied(required) || required.Alert != nil {
		return implied(required)
	}
	for _, kind := range append(entityKinds(), "cluster") {
		names, r := namesOf(spec, kind), required
		at := slices.IndexFunc(r.labels, func(l scenario.Label) bool { return l.Name == kind })
		if at >= 0 && len(names) == 1 { // the label selects the only entity of its kind, so it is redundant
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
