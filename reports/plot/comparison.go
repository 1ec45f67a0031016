package plot

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// ComparisonFigures overlays the time series of results A and B: acknowledged records, consumer lag, group
// size and unwritable partitions. It returns a figure for each series in which the results differ.
func ComparisonFigures(a, b *result.Set) []*Figure {
	var figures []*Figure
	for _, metric := range []struct{ base, title, unit string }{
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
			if base != metric.base {
				continue
			}
			title := metric.title
			if group != "" {
				title += ", " + group
			}
			if f := seriesComparisonFigure(a, b, name, title, metric.unit); f != nil && len(figures) < maxComparisonFigures {
				figures = append(figures, f)
			}
		}
	}
	return figures
}

// maxComparisonFigures is the maximum number of figures on a page that compares two results.
const maxComparisonFigures = 8

// seriesComparisonFigure plots the named series of both results. It returns nil if they are identical or
// either result lacks the series.
func seriesComparisonFigure(a, b *result.Set, name, title, unit string) *Figure {
	inA, hasA := a.SeriesByName(name)
	inB, hasB := b.SeriesByName(name)
	if !hasA || !hasB || slices.EqualFunc(inA.Mean, inB.Mean, func(x, y float64) bool { return x == y || x != x && y != y }) {
		return nil
	}
	ch := &timeChart{unit: unit, warmup: a.About.Warmup, loadDuration: a.About.Duration, lines: []chartLine{
		{timeSeries: seriesFromResult(a, inA), label: "A", colour: orange()},
		{timeSeries: seriesFromResult(b, inB), label: "B", colour: blue()},
	}}
	if slices.Equal(a.About.Faults, b.About.Faults) {
		ch.faults = a.About.Faults
	}
	return ch.toFigure("comparison-"+name, title, "means over runs", timeChartHeight)
}
