package plot

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// ComparisonFigures overlays the time series of results A and B: acknowledged records, consumer lag, group
// size and unwritable partitions. It returns a figure for each series in which the results differ.
func ComparisonFigures(a, b *result.Set) []*Figure {
	var figures []*Figure
	for _, metric := range []struct{ base, title, unit string }{
		{metricname.RecordsAcked, "Acknowledged records per second", "records/s"},
		{metricname.LagTime, "Consumer lag", "s"},
		{metricname.ConsumersMembers, "Group size", "members"},
		{metricname.Leaderless, "Partitions without a leader", "partitions"},
		{metricname.UnderMinISR, "Partitions under min ISR", "partitions"},
	} {
		for i := range a.Series {
			name := a.Series[i].Name
			base, _, isLabelled := strings.Cut(name, "{")
			group := LineLabel(name, "group")
			if base != metric.base || (isLabelled && group == "") {
				continue
			}
			title := metric.title
			if group != "" {
				title += " of " + group
			}
			f := seriesComparisonFigure(a, b, name, title, metric.unit)
			if f != nil && len(figures) < maxComparisonFigures {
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
	if !hasA || !hasB ||
		slices.EqualFunc(inA.Mean, inB.Mean, func(x, y float64) bool { return x == y || (x != x && y != y) }) {
		return nil
	}
	about := a.About
	if !slices.Equal(a.About.Faults, b.About.Faults) {
		about.Faults = nil
	}
	ch := NewTimeChart(&about, unit,
		ChartLine{TimeSeries: SeriesFromResult(a, inA), Label: "A", Colour: Orange},
		ChartLine{TimeSeries: SeriesFromResult(b, inB), Label: "B", Colour: Blue})
	return ch.ToFigure("comparison-"+name, title, "mean of all runs")
}
