package parse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// followed is a metric of a manifest in the language's keys.
type followed struct {
	entries []entry
	own     bool // the scenario says beside from what it is
	how     targetType
}

// gathered is what becomes of the values that a metric has for several partitions.
type gathered uint8

const (
	added gathered = iota + 1
	averaged
	greatest
)

// targetType is how a HorizontalPodAutoscaler takes a metric's value.
type targetType uint8

const (
	utilization  targetType = iota + 1
	averageValue            // divided among the members
	wholeValue              // against the target as it is
	ofEachPod               // each member has one of its own, and they are averaged
)

// measured is the metric of the language that comes of a signal's values.
func (s signal) measured(by gathered) string {
	switch {
	case s.is != "lag" || s.of == ofMember:
		return s.is
	case s.of == ofWorst || s.of == ofPartition && by == greatest:
		return "max_lag"
	case s.of == ofPartition && by == averaged:
		return "average_lag"
	}
	return "total_lag"
}

// recognized finds what a metric measures: by its name, or as the scenario says it beside from.
func (r *reader) recognized(m *manifest, name *node) (s signal, known bool) {
	s, known = signalCalled(name.text)
	if name == m.renamed {
		guess, _ := byItsWords(name.text)
		return signal{name: name.text, is: m.own.get("metric").text, unit: cmp.Or(s.unit, guess.unit), of: ofMember}, true
	}
	if known && s.is == "" {
		m.left = append(m.left, note{name.at, quantity.Quote(name.text) + " is not modelled"})
		return s, false
	}
	if known {
		return s, true
	}
	guess, ran := byItsWords(name.text)
	if !ran {
		m.left = append(m.left, note{name.at, quantity.Quote(name.text) + " is no metric that is known here; say what it measures in the scenario, beside from, as in metric: lag (one of " + strings.Join(autoscale.SignalNames(), ", ") + ")"})
		return s, false
	}
	for _, is := range autoscale.Signals() {
		if is.Name == guess.is {
			r.doubts = append(r.doubts, note{name.at, quantity.Quote(name.text) + " is no metric that is known here, and taken for " + is.Doc +
				". Write what it is beside from, as in metric: " + is.Name + " (one of " + strings.Join(autoscale.SignalNames(), ", ") + ")"})
		}
	}
	return guess, true
}

// follow adds what a manifest follows by a name, and its target.
func (r *reader) follow(m *manifest, s signal, name, target *node, by gathered, how targetType) {
	amount, err := parseQuantity(target.text)
	if err != nil {
		r.problem(target.at, "the target of %s: %s %v", name.text, quantity.Quote(target.text), err)
		return
	}
	metric, text := s.measured(by), plainNumberOf(amount)
	switch metric {
	case "lag_time":
		text += " " + cmp.Or(s.unit, "s")
		if s.of == ofPartition && by != greatest {
			r.doubts = append(r.doubts, note{name.at, quantity.Quote(name.text) + " has a time for each partition, and what is added up or averaged is none. " +
				"Here it is the time of the partition that is furthest behind, which other metrics tell, such as kafka_consumergroup_group_max_lag_seconds"})
		}
	case "records_per_second":
		text += "/s"
	case "total_lag":
		if strings.HasSuffix(squashed(name.text), "lagmax") && by == added && !m.gives("metric") {
			m.notes = append(m.notes, note{name.at, quantity.Quote(name.text) + " is taken for the lag of all partitions, as prometheus-adapter's own rules add them up; if yours takes the largest, write metric: max_lag beside from"})
		}
	}
	if metric == "total_lag" && how != 0 {
		metric = "lag" // which is the group's for a HorizontalPodAutoscaler
	}
	kind := ""
	switch shared := slices.Contains([]string{"lag", "records_per_second"}, metric); {
	case how == wholeValue && shared:
		kind = "value"
	case how == averageValue && !shared:
		kind = "average_value"
	}
	m.follows(metric, text, kind, name.at, target.at)
	last := &m.metrics[len(m.metrics)-1]
	last.own, last.how = name == m.renamed, how
}

// follows adds a metric in the language's own words.
func (m *manifest) follows(metric, target, kind string, name, at place) {
	one := manifest{}
	one.say("metric", metric, name)
	one.say("target", target, at)
	if kind != "" {
		one.say("metric_type", kind, at)
	}
	m.metrics = append(m.metrics, followed{entries: one.entries})
}

// settle makes keys of the metrics: one is the autoscaler's own, the others stand beside it. What is
// left out is a problem if nothing else is followed.
func (r *reader) settle(m *manifest) {
	for _, n := range m.left {
		if len(m.metrics) == 0 && !m.reads {
			r.problem(n.at, "%s", n.text)
			continue
		}
		r.doubts = append(r.doubts, note{n.at, n.text + ". It is left out here, and an HPA takes the largest answer of all metrics"})
	}
	if len(m.metrics) == 0 {
		return
	}
	first := -1
	if !m.reads {
		first = max(0, slices.IndexFunc(m.metrics, func(f followed) bool { return f.own }))
		m.entries = append(m.entries, m.metrics[first].entries...)
	}
	also := &node{kind: listNode, at: m.metrics[0].entries[0].at}
	for i, f := range m.metrics {
		if i != first {
			also.items = append(also.items, &node{kind: mapNode, at: f.entries[0].at, entries: f.entries})
		}
	}
	if len(also.items) > 0 {
		m.set("also", also)
	}
}

// given is the value of a key of the language that the scenario has, or else the file; nil without.
func (m *manifest) given(key string) *node {
	if own := m.own.get(key); own != nil {
		return own
	}
	return (&node{entries: m.entries}).get(key)
}

func (m *manifest) gives(key string) bool { return m.given(key) != nil }

// rename finds which of several metrics the scenario means by metric: beside from. The first that is
// not known is, or else the first that is not cpu.
func (m *manifest) rename(names []*node) {
	if m.own.get("metric") == nil {
		return
	}
	for _, other := range []func(s signal, known bool) bool{
		func(_ signal, known bool) bool { return !known },
		func(s signal, _ bool) bool { return s.is != "cpu" && s.is != "" },
	} {
		for _, name := range names {
			if name != nil && m.renamed == nil && other(signalCalled(name.text)) {
				m.renamed = name
			}
		}
	}
}

// plainNumberOf writes a number as a scenario has it.
func plainNumberOf(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
