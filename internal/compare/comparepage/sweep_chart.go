package comparepage

import (
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// maxVariantComparisonFigures is the maximum number of figures in the report of `kafkasim compare
// --vary`.
const maxVariantComparisonFigures = 6

// VariantComparisonFigures plots the lag and size of each consumer group over time, with one line
// for each scenario variant of `kafkasim compare --vary`. It omits series that are the same for all
// variants.
func VariantComparisonFigures(t *vary.Table) []*plot.Figure {
	var figures []*plot.Figure
	for _, metric := range []struct{ base, title, unit string }{
		{metricname.LagTime, "Consumer lag", "s"},
		{metricname.ConsumersMembers, "Group size", "members"},
	} {
		for _, s := range plot.SeriesWithLabel(t.Runs[0].Set, metric.base, "group") {
			f := variantComparisonFigure(t, s.Name, metric.title+" of "+plot.LineLabel(s.Name, "group"), metric.unit)
			if f != nil && len(figures) < maxVariantComparisonFigures {
				figures = append(figures, f)
			}
		}
	}
	return figures
}

// variantComparisonFigure plots the named series of all runs, or returns nil if it is the same in all of
// them.
func variantComparisonFigure(t *vary.Table, name, title, unit string) *plot.Figure {
	ch := plot.NewTimeChart(&t.Runs[0].Set.About, unit)
	differ := false
	for i := range t.Runs[:min(len(t.Runs), plot.MaxLinesPerChart)] {
		set := t.Runs[i].Set
		s, found := set.SeriesByName(name)
		if !found {
			continue
		}
		l := plot.ChartLine{
			TimeSeries: plot.SeriesFromResult(set, s), Label: t.RowName(i),
			Colour: plot.SeriesPalette[i%len(plot.SeriesPalette)],
		}
		if i >= len(plot.SeriesPalette) {
			l.DashPattern = append(l.DashPattern, vg.Length(1+i/len(plot.SeriesPalette)), 2)
		}
		if len(ch.Lines) > 0 {
			differ = differ || !slices.Equal(ch.Lines[0].MeanValues, l.MeanValues)
		}
		ch.Lines = append(ch.Lines, l)
	}
	if !differ {
		return nil
	}
	return ch.ToFigure("varied-"+name, title, t.Scenario+"; mean of all runs")
}
