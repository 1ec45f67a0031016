package parse

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) objectives() {
	s.spec.Objectives = s.objectivesOf(&s.file.objectives, "objective")
	s.spec.Expect = s.objectivesOf(&s.file.expect, "expect")
}

// objectivesOf reads a list of them; key is what messages begin with.
func (s *resolver) objectivesOf(list *value[[]value[string]], key string) (read []scenario.Objective) {
	for i := range list.is {
		v := &list.is[i]
		if !v.known {
			continue
		}
		objective, err := s.objective(v.is)
		if err != nil {
			s.problem(v.node.at, "%s: %v", key, err)
			continue
		}
		read = append(read, objective)
	}
	return read
}

// Op texts, longest first, so that <= is not read as <.
func ops() []word[scenario.Op] {
	return enumWords(scenario.OpLessEqual, scenario.OpGreaterEqual, scenario.OpEqual, scenario.OpNotEqual, scenario.OpLess, scenario.OpGreater)
}

// cutOp cuts text at its first comparison outside braces.
func cutOp(text string) (left string, op scenario.Op, right string, err error) {
	braces := 0
	for i := range len(text) {
		switch text[i] {
		case '{':
			braces++
		case '}':
			braces--
		}
		if braces > 0 {
			continue
		}
		for _, w := range ops() {
			if strings.HasPrefix(text[i:], w.text) {
				return strings.TrimSpace(text[:i]), w.is, strings.TrimSpace(text[i+len(w.text):]), nil
			}
		}
	}
	if strings.Contains(text, "=") && braces == 0 {
		return text, 0, "", fmt.Errorf("%s has a single =; write == for equal", quantity.Quote(text))
	}
	return text, 0, "", fmt.Errorf("%s has no comparison; write one of <, <=, >, >=, ==, !=, as in durability.acked.nines >= 5", quantity.Quote(text))
}

// objective reads one of these:
//
//	metric op value
//	aggregate(metric) op value      aggregate: mean, min, max, median, p99, p99.9
//	P(metric op value) op value     the share of replications
//	alert(rule) < time              or == none
//
// where metric is a name, or a name with labels as in lag.records{group=g}.
func (s *resolver) objective(text string) (scenario.Objective, error) {
	o := scenario.Objective{Expression: text}
	if err := metricFirst(text); err != nil {
		return o, err
	}
	function, inner, rest, called, err := cutCall(text)
	if err != nil {
		return o, err
	}
	if called && function == "alert" {
		return alertObjective(o, inner, rest)
	}
	if called && function == "P" {
		return s.probability(o, inner, rest)
	}
	left, op, right, err := cutOp(text)
	if called {
		left, op, right, err = cutOp(rest)
		if m, insideOp, value, inside := cutOp(inner); inside == nil && err != nil {
			return o, fmt.Errorf("the comparison stands behind the parenthesis; write %s(%s) %v %s", function, m, insideOp, value)
		}
		if err == nil && left != "" {
			err = fmt.Errorf("%s stands between the aggregate and the comparison; write %s(%s) %v %s", quantity.Quote(left), function, inner, op, right)
		}
		left = inner
	}
	if err != nil {
		return o, err
	}
	if called {
		if o.Aggregate, o.Quantile, err = aggregate(function); err != nil {
			return o, err
		}
	}
	m, err := s.metricReference(left)
	if err != nil {
		return o, err
	}
	o.Metric, o.Op = m.text, op
	if err := fits(m.metric, o.Aggregate); err != nil {
		return o, err
	}
	o.Value, err = parseMetricValue(m.metric, right)
	return o, err
}

// metricFirst refuses a comparison that begins with the value, and turns it round.
func metricFirst(text string) error {
	value, op, metric, err := cutOp(text)
	if number, _ := quantity.CutNumber(value); err != nil || number == "" || metric == "" {
		return nil //nolint:nilerr // what else is wrong is said where it is read
	}
	switch op {
	case scenario.OpLess:
		op = scenario.OpGreater
	case scenario.OpLessEqual:
		op = scenario.OpGreaterEqual
	case scenario.OpGreater:
		op = scenario.OpLess
	case scenario.OpGreaterEqual:
		op = scenario.OpLessEqual
	case scenario.OpEqual, scenario.OpNotEqual:
	}
	return fmt.Errorf("write the metric first: %s %v %s", metric, op, value)
}

// cutCall takes function(inner) rest apart.
func cutCall(text string) (function, inner, rest string, called bool, err error) {
	open := strings.IndexByte(text, '(')
	if open < 0 {
		return "", "", "", false, nil
	}
	end := strings.IndexByte(text, ')')
	if end < open {
		return "", "", "", false, errors.New("a parenthesis is not closed; write it as in p99(produce.latency) < 50 ms")
	}
	function = strings.TrimSpace(text[:open])
	inner = strings.TrimSpace(text[open+1 : end])
	if strings.ContainsRune(inner, '(') {
		return "", "", "", false, errors.New("aggregates do not nest; write one, as in p99(produce.latency) < 50 ms")
	}
	return function, inner, strings.TrimSpace(text[end+1:]), true, nil
}

func (s *resolver) probability(o scenario.Objective, inner, rest string) (scenario.Objective, error) {
	o.Aggregate = scenario.AggregateProbability
	name, innerOp, innerValue, err := cutOp(inner)
	if err != nil {
		return o, fmt.Errorf("P() needs a comparison inside, as in P(records.lost.acked > 0) <= 1e-6")
	}
	left, op, right, err := cutOp(rest)
	if err != nil || left != "" {
		return o, fmt.Errorf("P(...) is compared with a probability, as in P(%s) <= 1e-6", inner)
	}
	m, err := s.metricReference(name)
	if err != nil {
		return o, err
	}
	o.Metric, o.Op, o.InnerOp = m.text, op, innerOp
	if err := fits(m.metric, o.Aggregate); err != nil {
		return o, err
	}
	if o.InnerValue, err = parseMetricValue(m.metric, innerValue); err != nil {
		return o, err
	}
	o.Value, err = quantity.DecodeRatio(right)
	if err != nil || o.Value < 0 || o.Value > 1 {
		return o, fmt.Errorf("%s is not a probability; write a number from 0 to 1, as in P(%s) <= 1e-6", quantity.Quote(right), inner)
	}
	return o, nil
}

// aggregate reads the name of an aggregate.
func aggregate(name string) (scenario.Aggregate, float64, error) {
	switch name {
	case "mean":
		return scenario.AggregateMean, 0, nil
	case "min":
		return scenario.AggregateMin, 0, nil
	case "max":
		return scenario.AggregateMax, 0, nil
	case "median":
		return scenario.AggregateMedian, 0, nil
	}
	if digits, ok := strings.CutPrefix(name, "p"); ok {
		percent, rest := quantity.CutNumber(digits)
		if v, err := quantity.DecodeNumber(percent); err == nil && rest == "" && v > 0 && v < 100 {
			return scenario.AggregateQuantile, v / 100, nil
		}
	}
	if name == "avg" || name == "average" {
		return 0, 0, errors.New("there is no aggregate avg; write mean")
	}
	return 0, 0, fmt.Errorf("there is no aggregate %s; write mean, min, max, median, a percentile such as p99, or P(...)", quantity.Quote(name))
}

// fits reports why a metric cannot have an aggregate.
func fits(m scenario.Metric, a scenario.Aggregate) error {
	if m.Kind != scenario.DistributionKind {
		return nil
	}
	switch a {
	case scenario.AggregateNone:
		return fmt.Errorf("%s is a distribution, so it needs an aggregate; write mean, min, max, median or a percentile, as in p99(%s)", m.Name, m.Name)
	case scenario.AggregateProbability:
		return fmt.Errorf("%s is a distribution and has no one value a run for P(...); write mean, min, max, median or a percentile, as in p99(%s)", m.Name, m.Name)
	case scenario.AggregateMean, scenario.AggregateMin, scenario.AggregateMax, scenario.AggregateMedian, scenario.AggregateQuantile:
	}
	return nil
}

// parseMetricValue reads a value that the metric is compared with, in base units.
func parseMetricValue(m scenario.Metric, text string) (float64, error) {
	if text == "" {
		return 0, fmt.Errorf("%s is compared with nothing; write %s", m.Name, exampleMetricValue(m))
	}
	var v float64
	var err error
	digits := strings.TrimSpace(strings.TrimPrefix(text, "-"))
	switch m.Unit {
	case "s":
		d, wrong := quantity.DecodeDuration(text)
		v, err = d.Seconds(), wrong
	case "bytes/s":
		v, err = quantity.DecodeByteRate(text)
	case "ratio":
		if v, err = quantity.DecodeRatio(text); err == nil && v > 1 {
			return 0, fmt.Errorf("%s is compared with %s, but is never above 1; write a value such as %s", m.Name, quantity.Quote(text), exampleMetricValue(m))
		}
	case "member-seconds", "node-seconds":
		d, wrong := quantity.DecodeDuration(text)
		v, err = d.Seconds(), wrong
	default:
		number := text
		if m.Unit != "" {
			number = strings.TrimSpace(strings.TrimSuffix(text, m.Unit))
		}
		if v, err = quantity.DecodeNumber(number); err != nil {
			err = errors.New("is not a number")
		}
	}
	switch {
	case err != nil && digits != text:
		return 0, fmt.Errorf("%s is compared with %s, but is never negative; write a value such as %s", m.Name, quantity.Quote(text), exampleMetricValue(m))
	case err != nil:
		return 0, fmt.Errorf("%s is compared with a value that %w", m.Name, shownError{text, err, m})
	}
	return v, nil
}

// shownError names the text that a parser complained about.
type shownError struct {
	text   string
	err    error
	metric scenario.Metric
}

func (e shownError) Error() string {
	message, _, _ := strings.Cut(e.err.Error(), ";")
	return fmt.Sprintf("%s: %s; write %s", message, quantity.Quote(e.text), exampleMetricValue(e.metric))
}

// exampleMetricValue is a value as an objective writes it.
func exampleMetricValue(m scenario.Metric) string {
	switch m.Unit {
	case "s":
		return "a duration such as 50 ms"
	case "bytes/s":
		return "a throughput such as 40 MB/s"
	case "ratio":
		return "a ratio such as 0.999 or 5 %"
	case "member-seconds", "node-seconds":
		return "a duration such as 24 h"
	case "nines":
		return "a number such as 5"
	}
	return "a number such as 100"
}

// A metricRef is a metric with its labels.
type metricRef struct {
	metric scenario.Metric
	text   string // canonical: without spaces, labels in the catalogue's order
}

// metricReference reads a metric's name and labels, and looks up what they name.
func (s *resolver) metricReference(text string) (metricRef, error) {
	name, labels, braced := strings.Cut(text, "{")
	name = strings.TrimSpace(name)
	m, ok := scenario.MetricByName(name)
	if !ok {
		var names []string
		for _, other := range scenario.Metrics() {
			names = append(names, other.Name)
		}
		if name == "" {
			return metricRef{}, errors.New("there is no metric; write one, as in durability.acked.nines >= 5")
		}
		if metric, column, spaced := strings.Cut(name, " "); spaced && slices.Contains(names, metric) {
			return metricRef{}, fmt.Errorf("%s is a metric and a column; write %s(%s)", quantity.Quote(name), strings.TrimSpace(column), metric)
		}
		return metricRef{}, fmt.Errorf("there is no metric %s; %s", quantity.Quote(name), nearestMetrics(name, names))
	}
	ref := metricRef{metric: m, text: m.Name}
	if !braced {
		return ref, nil
	}
	labels, closed := strings.CutSuffix(strings.TrimSpace(labels), "}")
	if !closed {
		return ref, fmt.Errorf("a brace is not closed; write %s{%s=NAME}", m.Name, m.Labels[0])
	}
	return s.labels(ref, labels)
}

// nearestMetrics lists what somebody may have meant.
func nearestMetrics(name string, names []string) string {
	if hint := nearTo(name, names); hint != "" {
		return hint
	}
	// A part of a name, such as latency, is nearer than letters that happen to agree.
	var holding []string
	for _, n := range names {
		if slices.Contains(strings.Split(n, "."), name) {
			holding = append(holding, n)
		}
	}
	if len(holding) > 0 {
		return "did you mean one of " + strings.Join(holding, ", ") + "?"
	}
	slices.SortStableFunc(names, func(a, b string) int { return diag.EditDistance(name, a) - diag.EditDistance(name, b) })
	return "the nearest are " + strings.Join(names[:3], ", ") + "; `kafkasim metrics` lists all"
}

func (s *resolver) labels(ref metricRef, text string) (metricRef, error) {
	values := make(map[string]string)
	for pair := range strings.SplitSeq(text, ",") {
		label, name, ok := strings.Cut(pair, "=")
		label, name = strings.TrimSpace(label), strings.TrimSpace(name)
		switch {
		case !ok || name == "":
			return ref, fmt.Errorf("%s is not a label; write it as in %s{%s=NAME}", quantity.Quote(strings.TrimSpace(pair)), ref.metric.Name, ref.metric.Labels[0])
		case !slices.Contains(ref.metric.Labels, label):
			return ref, fmt.Errorf("%s has no label %s; %s", ref.metric.Name, label, didYouMean(label, ref.metric.Labels, "its labels"))
		case values[label] != "":
			return ref, fmt.Errorf("the label %s is given twice; keep one", label)
		}
		if !s.labelled(label, name) && s.noNames[name] {
			return ref, errFollows
		}
		if !s.labelled(label, name) {
			return ref, fmt.Errorf("there is no %s %s; %s", label, quantity.Quote(name), s.near(name, s.labelValues(label), label+"s"))
		}
		values[label] = name
	}
	var parts []string
	for _, label := range ref.metric.Labels {
		if v := values[label]; v != "" {
			parts = append(parts, label+"="+v)
		}
	}
	if own := slices.DeleteFunc(slices.Clone(parts), func(p string) bool { return strings.HasPrefix(p, "cluster=") }); len(own) > 1 {
		return ref, fmt.Errorf("%s is kept by one label at a time, beside cluster; keep one of %s", ref.metric.Name, strings.Join(own, " and "))
	}
	ref.text = ref.metric.Name + "{" + strings.Join(parts, ",") + "}"
	return ref, nil
}

// labelled reports whether the scenario has what a label names.
func (s *resolver) labelled(label, name string) bool {
	found := false
	switch label {
	case "cluster":
		found = slices.Contains(s.clusterNames(), name)
	case "topic":
		found = len(s.topicsNamed[name]) > 0
	case "producer":
		_, found = s.producersNamed[name]
	case "group":
		_, found = s.groupsNamed[name]
	case "service":
		_, found = s.servicesNamed[name]
	case "caller":
		found = slices.ContainsFunc(s.spec.Requests, func(q scenario.Requests) bool { return q.Name == name })
	case "resource":
		found = slices.Contains(resources(), name)
	case "broker":
		id, err := strconv.Atoi(name)
		found = err == nil && id >= 1 && slices.ContainsFunc(s.spec.Clusters, func(c scenario.Cluster) bool { return id <= len(c.Brokers) })
	}
	return found
}

// labelValues are names that a label may have in this scenario, for a message.
func (s *resolver) labelValues(label string) []string {
	switch label {
	case "cluster":
		return s.clusterNames()
	case "topic":
		return firstNames(s.spec.Topics, func(t *scenario.Topic) string { return t.Name })
	case "producer":
		return firstNames(s.spec.Producers, producerName)
	case "group":
		return firstNames(s.spec.Groups, groupName)
	case "service":
		return firstNames(s.spec.Services, serviceName)
	case "caller":
		return firstNames(s.spec.Requests, func(q *scenario.Requests) string { return q.Name })
	case "resource":
		return resources()
	case "broker":
		return firstNames(s.spec.Clusters[0].Brokers, func(b *scenario.Broker) string { return strconv.Itoa(b.ID) })
	}
	return nil
}

// alertObjective reads alert(NAME) < TIME, or alert(NAME) == none.
func alertObjective(o scenario.Objective, inner, rest string) (scenario.Objective, error) {
	name, labels, braced := strings.Cut(inner, "{")
	a := &scenario.AlertObjective{Rule: strings.Trim(name, ` "'`)}
	if a.Rule == "" {
		return o, errors.New("alert() names no rule; write it as in alert(ConsumerLagHigh) < 5 min")
	}
	if braced {
		for pair := range strings.SplitSeq(strings.TrimSuffix(labels, "}"), ",") {
			label, value, is := strings.Cut(pair, "=")
			if !is || strings.HasPrefix(value, "~") || strings.HasSuffix(label, "!") {
				return o, fmt.Errorf("%s is not a label; write it as in alert(%s{consumergroup=billing})", quantity.Quote(strings.TrimSpace(pair)), a.Rule)
			}
			a.Labels = append(a.Labels, scenario.Label{Name: strings.TrimSpace(label), Value: strings.Trim(value, ` "'`)})
		}
	}
	left, op, right, err := cutOp(rest)
	o.Alert, o.Metric, o.Op = a, "alert("+inner+")", op
	switch {
	case err != nil || left != "":
	case op == scenario.OpEqual && right == "none":
		a.Never = true
		return o, nil
	case op == scenario.OpLess || op == scenario.OpLessEqual:
		o.Value, err = parseMetricValue(scenario.Metric{Name: o.Metric, Unit: "s"}, right)
		return o, err
	}
	return o, fmt.Errorf("an alert fires in time or never; write %[1]s < 5 min, or %[1]s == none", o.Metric)
}

// resources are the values of the label resource.
func resources() []string { return []string{"cpu", "network", "disk"} }
