package plot

import (
	"slices"

	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// maxVariantComparisonFigures is the maximum number of figures in the report of `kafkasim compare
// --vary`.
const maxVariantComparisonFigures = 6

// VariantComparisonFigures plots the lag and size of each consumer group over time, with one line
// for each scenario variant of `kafkasim compare --vary`. It omits series that are the same for all
// variants.
func VariantComparisonFigures(t *vary.Table) []*Figure {
	var figures []*Figure
	for _, metric := range []struct{ base, title, unit string }{
		{metricname.LagTime, "Consumer lag", "s"},
		{metricname.ConsumersMembers, "Group size", "members"},
	} {
		for _, s := range (&timeChartBuilder{set: t.Runs[0].Set}).seriesWithLabel(metric.base, "group") {
			f := variantComparisonFigure(t, s.Name, metric.title+" of "+lineLabel(s.Name, "group"), metric.unit)
			if f != nil && len(figures) < maxVariantComparisonFigures {
				figures = append(figures, f)
			}
		}
	}
	return figures
}

// variantComparisonFigure plots the named series of all runs, or returns nil if it is the same in all of
// them.
func variantComparisonFigure(t *vary.Table, name, title, unit string) *Figure {
	ch := newTimeChart(&t.Runs[0].Set.About, unit)
	differ := false
	for i := range t.Runs[:min(len(t.Runs), maxLinesPerChart)] {
		set := t.Runs[i].Set
		s, found := set.SeriesByName(name)
		if !found {
			continue
		}
		l := chartLine{
			timeSeries: seriesFromResult(set, s), label: t.RowName(i), colour: seriesPalette[i%len(seriesPalette)],
		}
		if i >= len(seriesPalette) {
			l.dashPattern = append(l.dashPattern, lengthFromPoints(float64(1+i/len(seriesPalette))), 2)
		}
		if len(ch.lines) > 0 {
			differ = differ || !slices.Equal(ch.lines[0].meanValues, l.meanValues)
		}
		ch.lines = append(ch.lines, l)
	}
	if !differ {
		return nil
	}
	return ch.toFigure("varied-"+name, title, t.Scenario+"; mean of all runs")
}
