package comparepage

import (
	"image/color"
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// timeFigures plots the series in which the options differ, with a line for each option.
func timeFigures(t *options.Table) (figures []*plot.Figure) {
	const maxFigures = 8
	for _, metric := range []struct{ base, title, unit string }{
		{metricname.LagTime, "Consumer lag", "s"},
		{metricname.ConsumersMembers, "Group size", "members"},
		{metricname.RecordsAcked, "Acknowledged records per second", "records/s"},
		{metricname.Leaderless, "Partitions without a leader", "partitions"},
		{metricname.UnderMinISR, "Partitions under min ISR", "partitions"},
	} {
		series := t.Rows[0].Set.Series
		for i := range series {
			name := series[i].Name
			base, labels := result.SplitMetricName(name)
			group, isOfGroup := result.LabelValue(labels, "group")
			if base != metric.base || (labels != "" && !isOfGroup) || len(figures) == maxFigures {
				continue
			}
			if chart := timeChart(t, name, metric.unit); chart != nil {
				title := metric.title + render.PrefixIfAny(" of ", group)
				figures = append(figures, chart.ToFigure("comparison-"+name, title, "mean of all runs"))
			}
		}
	}
	return figures
}

// styledLine returns the line of an option, without its data. The recommended option and today's have their colours of
// the trade-off plot. No other line has the colour of a recommended or ruled-out option.
func styledLine(t *options.Table, row int) plot.ChartLine {
	line := plot.ChartLine{Label: t.Rows[row].Heading}
	if kind := kindOf(t, row); kind == recommended || kind == today {
		line.Colour = colourOf(kind)
		return line
	}

	palette := lists.Filter(plot.SeriesPalette, func(c color.NRGBA) bool {
		return c != colourOf(recommended) && c != colourOf(ruledOut)
	})
	line.Colour = palette[row%len(palette)]
	if row >= len(palette) {
		line.DashPattern = []vg.Length{vg.Length(1 + row/len(palette)), 2}
	}
	return line
}

// timeChart returns nil if the series is the same in all options.
func timeChart(t *options.Table, name, unit string) *plot.TimeChart {
	about := t.Rows[0].Set.About
	var lines []plot.ChartLine
	differs := false
	for i := range min(len(t.Rows), plot.MaxLinesPerChart) {
		r := &t.Rows[i]
		s, found := r.Set.SeriesByName(name)
		if !found || len(r.MoreRuns) > 0 || t.LacksWindows(name, r.Set) {
			continue
		}
		if !slices.Equal(about.Faults, r.Set.About.Faults) {
			about.Faults = nil
		}

		line := styledLine(t, i)
		line.TimeSeries = plot.SeriesFromResult(r.Set, s)
		lines = append(lines, line)
		differs = differs || slices.Compare(lines[0].MeanValues, line.MeanValues) != 0
	}

	if !differs {
		return nil
	}
	return plot.NewTimeChart(&about, unit, lines...)
}
