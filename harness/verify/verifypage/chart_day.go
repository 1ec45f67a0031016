package verifypage

import (
	"slices"

	gonumplot "gonum.org/v1/plot"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// verifiedDayHeight is the height of a verified day, in points.
const verifiedDayHeight = 320

// verifiedDayFigures plots the predicted and measured traffic, consumers and lag of each group on one time axis.
// Only scenarios with an autoscaler have these series.
func verifiedDayFigures(s *verify.ScenarioResult) (figures []*plot.Figure) {
	if s.PlotData == nil {
		return nil
	}
	for i := range s.PlotData.TimeSeries {
		name, labels := result.SplitMetricName(s.PlotData.TimeSeries[i].Name)
		group, _ := result.LabelValue(labels, "group")
		if name == metricname.ConsumersMembers {
			figures = append(figures, verifiedDayFigure(s, group))
		}
	}
	return figures
}

func verifiedDayFigure(s *verify.ScenarioResult, group string) *plot.Figure {
	data := s.PlotData
	var ch *plot.TimeChart
	var panels []*gonumplot.Plot
	for _, quantity := range []struct{ title, series string }{
		{"Traffic", metricname.RecordsGenerated},
		{"Consumers", metricname.ConsumersMembers + metricname.OfGroup(group)},
		{"Lag", metricname.LagTime + metricname.OfGroup(group)},
	} {
		i := slices.IndexFunc(data.TimeSeries, func(l verify.SeriesComparison) bool {
			return l.Name == quantity.series
		})
		if i < 0 {
			continue
		}
		ch = newVerificationTimeChart(data, &data.TimeSeries[i])
		// After the load, a mean would cover only the runs that are still draining.
		for _, l := range ch.Lines {
			dropValuesAfter(l.TimeSeries, float64(data.DurationSeconds))
		}
		p := ch.BuildPanel()
		p.Y.Label.Text = quantity.title + "\n[" + p.Y.Label.Text + "]"
		panels = append(panels, p)
	}
	f := &plot.Figure{
		Name:  "day-" + group,
		Title: "Predicted and measured on real Kafka",
		Subtitle: s.Name + ", group " + group + ": " + format.Count(s.SimulatedRuns, "run") + ", " +
			format.Count(s.MeasuredRuns, "repetition"),
		Width:         plot.FigureWidth,
		Height:        verifiedDayHeight,
		LegendEntries: ch.Legend(),
	}
	f.StackPanels(panels, ch.Markers)
	return f
}
