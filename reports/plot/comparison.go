package plot

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// Comparison draws result B over result A: what was acknowledged, how far readers were behind, and
// partitions that nobody could write to, each where the two differ.
func Comparison(a, b *result.Set) []*Figure {
	var figures []*Figure
	for _, of := range []struct{ base, title, unit string }{
		{"records.acked", "Records acknowledged a second", "records/s"},
		{"lag.time", "Age of the oldest unprocessed record", "s"},
		{"consumers.members", "Members", "members"},
		{"leaderless", "Partitions without a leader", "partitions"},
		{"under_min_isr", "Partitions under min ISR", "partitions"},
	} {
		for i := range a.Series {
			name := a.Series[i].Name
			base, group := name, ""
			if cut, _, labelled := strings.Cut(name, "{"); labelled {
				base, group = cut, lineLabel(name, "group")
				if group == "" {
					continue
				}
			}
			if base != of.base {
				continue
			}
			title := of.title
			if group != "" {
				title += ", " + group
			}
			if f := compared(a, b, name, title, of.unit); f != nil && len(figures) < mostCompared {
				figures = append(figures, f)
			}
		}
	}
	return figures
}

// mostCompared is how many figures a page of two results has at most.
const mostCompared = 8

// compared draws a series of both; nil where they are the same, or one has none.
func compared(a, b *result.Set, name, title, unit string) *Figure {
	inA, hasA := a.SeriesNamed(name)
	inB, hasB := b.SeriesNamed(name)
	if !hasA || !hasB || slices.EqualFunc(inA.Mean, inB.Mean, func(x, y float64) bool { return x == y || x != x && y != y }) {
		return nil
	}
	ch := &chart{unit: unit, warmup: a.About.Warmup, load: a.About.Duration, lines: []chartLine{
		{timeLine: seriesLine(a, inA), label: "A", colour: orange()},
		{timeLine: seriesLine(b, inB), label: "B", colour: blue()},
	}}
	if slices.Equal(a.About.Faults, b.About.Faults) {
		ch.faults = a.About.Faults
	}
	return ch.figure("comparison-"+name, title, "means over runs", timeHeight)
}
