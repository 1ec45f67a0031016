package gate

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/result"
)

// A Figure is one number of a scenario, as people read it in a diff.
type Figure struct{ Name, Value string }

// A shown figure is a metric's mean a run, its pooled ratio, or a quantile of it.
type shown struct {
	metric   string
	quantile float64 // 0: the mean
	column   string  // how the title names the quantile
}

// mainFigures are those of a baseline: what was lost, for how long nobody wrote, how far
// behind readers were, and what that cost.
func mainFigures() []shown {
	return []shown{
		{"records.generated", 0, ""},
		{"records.lost.acked", 0, ""},
		{"records.lost.buffer", 0, ""},
		{"records.lost.expired", 0, ""},
		{"records.lost.unconfirmed", 0, ""},
		{"records.lost.client_crash", 0, ""},
		{"records.lost.retention", 0, ""},
		{"records.lost.skipped", 0, ""},
		{"records.duplicated.produced", 0, ""},
		{"records.duplicated.consumed", 0, ""},
		{"records.out_of_order", 0, ""},
		{"durability.acked", 0, ""},
		{"durability.end_to_end", 0, ""},
		{"produce.availability", 0, ""},
		{"produce.stall", 0, ""},
		{"produce.latency", 0.99, "p99"},
		{"delivery.latency", 0.99, "p99"},
		{"lag.time", 1, "max"},
		{"lag.drain", 0, ""},
		{"consumers.time", 0, ""},
	}
}

// compared are the rows that may make a change worse.
func compared() []string {
	titles := make([]string, 0, len(mainFigures()))
	for _, f := range mainFigures() {
		titles = append(titles, f.title())
	}
	return titles
}

// comparedPerTopic returns patterns for the same rows of each topic.
func comparedPerTopic() []string {
	titles := make([]string, 0, len(mainFigures()))
	for _, f := range mainFigures() {
		f.metric += "{*topic=*}"
		titles = append(titles, f.title())
	}
	return titles
}

func (f shown) title() string {
	if f.column == "" {
		return f.metric
	}
	return f.metric + " " + f.column
}

// Figures are a result's main figures; what was not observed, and counts of nothing, are left out.
func Figures(set *result.Set) []Figure {
	var all []Figure
	for _, f := range mainFigures() {
		m, found := set.Metric(f.metric)
		if !found {
			continue
		}
		value := m.Mean
		if f.quantile > 0 {
			value = quantileOf(m, f.quantile)
		}
		if text := result.Quantity(value, m.Unit); value == value && (value != 0 || m.Kind != result.Count) { // not NaN
			all = append(all, Figure{f.title(), text})
		}
	}
	return all
}

// quantileOf is a quantile that a metric lists, or what lies nearest above it.
func quantileOf(m *result.Metric, p float64) float64 {
	for _, q := range m.Quantiles {
		if q.P >= p {
			return q.Value
		}
	}
	if n := len(m.Quantiles); n > 0 {
		return m.Quantiles[n-1].Value
	}
	return m.Mean
}

// changed are the figures that differ, in words; one that is not there is 0.
func changed(before map[string]string, after []Figure) []string {
	now := map[string]string{}
	for _, f := range after {
		now[f.Name] = f.Value
	}
	var words []string
	for _, f := range mainFigures() {
		name := f.title()
		if was, is := cmp.Or(before[name], "0"), cmp.Or(now[name], "0"); was != is {
			words = append(words, name+" "+was+" → "+is)
		}
	}
	return words
}
