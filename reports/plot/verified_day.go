package plot

import (
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The layout of a verified day, in points.
const (
	verifiedDayHeight   = 400
	verifiedDayPanelGap = 6
)

// verifiedDayFigures plots the predicted and measured traffic, consumers and lag of each group on one time axis.
// Only scenarios with an autoscaler have these series.
func verifiedDayFigures(s *verify.ScenarioResult) (figures []*Figure) {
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

func verifiedDayFigure(s *verify.ScenarioResult, group string) *Figure {
	data := s.PlotData
	var ch *timeChart
	var panels []*plot.Plot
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
		for _, l := range ch.lines {
			l.dropValuesAfter(float64(data.DurationSeconds))
		}
		p := ch.buildPanel()
		p.Y.Label.Text = quantity.title + "\n[" + p.Y.Label.Text + "]"
		panels = append(panels, p)
	}
	f := &Figure{
		Name:  "day-" + group,
		Title: "Predicted and measured on real Kafka",
		Subtitle: s.Name + ", group " + group + ": " + format.Count(s.SimulatedRuns, "run") + ", " +
			format.Count(s.MeasuredRuns, "repetition"),
		width:         figureWidth,
		height:        verifiedDayHeight,
		legendEntries: ch.legend(),
	}
	f.stackPanels(panels, ch.markers)
	return f
}

// stackPanels makes a figure draw panels one below the other, with the time axis of the last.
func (f *Figure) stackPanels(panels []*plot.Plot, markers []marker) {
	last := panels[len(panels)-1]
	for _, p := range panels[:len(panels)-1] {
		p.X = last.X
		p.X.Label.Text = ""
	}
	lane := newLabelLane(panels[0], markers)
	f.height += lane.height() + f.extraLegendHeight()
	f.draw = func(c draw.Canvas) {
		tiles := draw.Tiles{Rows: len(panels), Cols: 1, PadTop: lane.height(), PadY: verifiedDayPanelGap}
		rows := plot.Align(slices.Collect(slices.Chunk(panels, 1)), tiles, c)
		for i, p := range panels {
			p.Draw(rows[i][0])
		}
		lane.draw(panels[0].DataCanvas(rows[0][0]))
	}
}
