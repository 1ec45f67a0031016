package verifypage

import (
	"fmt"
	"slices"

	gonumplot "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
)

// VerificationFigures returns all figures that compare a scenario's predictions with measurements
// on real Kafka. These are an overview of the metrics that count toward the verdict, a time chart
// for each series, and a figure for each non-deterministic metric that was both predicted and
// measured.
func VerificationFigures(s *verify.ScenarioResult) []*plot.Figure {
	var figures []*plot.Figure
	if f := VerificationOverviewFigure(s); f != nil {
		figures = append(figures, f)
	}
	figures = append(figures, verifiedDayFigures(s)...)
	figures = append(figures, VerificationTimeCharts(s)...)
	for i := 0; i < len(s.Rows); {
		n := i + 1
		for n < len(s.Rows) && s.Rows[n].Metric == s.Rows[i].Metric {
			n++
		}
		if f := MetricFigure(s, s.Rows[i:n]); f != nil {
			figures = append(figures, f)
		}
		i = n
	}
	return figures
}

// MetricFigure plots the predicted and measured values of one metric. It returns nil if the rows
// are not worth plotting. That is the case if their values are deterministic, duplicate other rows,
// or only count the runs in which an event occurred.
func MetricFigure(s *verify.ScenarioResult, rows []verify.MetricRow) *plot.Figure {
	isShown := func(r verify.MetricRow) bool { return r.CountsInVerdict || isWorthPlotting(&r) }
	if !slices.ContainsFunc(rows, isShown) {
		return nil
	}
	var panels []*gonumplot.Plot
	repetitions := 0
	for i := range rows {
		panels = append(panels, predictionPanel(&rows[i]))
		repetitions = max(repetitions, rows[i].MeasuredValueCount)
	}
	first := &rows[0]
	f := &plot.Figure{
		Name: first.Metric, Title: first.Metric,
		Subtitle: fmt.Sprintf("%s; %s predicted, %s measured", s.Name,
			format.Count(first.PredictedValueCount, "run"), format.Count(repetitions, "repetition")),
		Width: plot.FigureWidth, Height: 190,
		LegendEntries: []plot.LegendEntry{
			plot.LineLegend("predicted", plot.Blue),
			plot.AreaLegend("95 % interval for one repetition", plot.TranslucentBlue),
			plot.DotLegend("measured", measuredDotStyle),
		},
	}
	if len(panels) == 1 {
		f.Draw = panels[0].Draw
		return f
	}
	f.Height = 290
	pooled := pooledPercentilePanel(s.PlotData, first.Metric)
	if pooled != nil {
		f.Height = 480
		f.LegendEntries = append(f.LegendEntries, plot.LineLegend("measured, pooled", plot.Orange, 5, 2))
	}
	f.Draw = func(c draw.Canvas) {
		below := c
		if pooled != nil {
			middle := c.Max.Y - 0.36*(c.Max.Y-c.Min.Y)
			above := c
			above.Min.Y = middle + 8
			pooled.Draw(above)
			below.Max.Y = middle - 8
		}
		drawPanelGrid(below, panels)
	}
	return f
}

// isWorthPlotting reports whether a metric gets a figure although it does not affect the pass/fail
// verdict of a verification. The metric must be informational, have no labels and vary between
// replications.
func isWorthPlotting(r *verify.MetricRow) bool {
	_, labels := result.SplitMetricName(r.Metric)
	n := len(r.Quantiles)
	return r.NotCountedReason == verify.ReasonInformational && labels == "" && n > 0 &&
		r.Quantiles[0].Value < r.Quantiles[n-1].Value
}

// drawPanelGrid draws four panels in a 2×2 grid with aligned axes.
func drawPanelGrid(c draw.Canvas, panels []*gonumplot.Plot) {
	rows := [][]*gonumplot.Plot{panels[:2], panels[2:4]}
	tiles := draw.Tiles{Rows: 2, Cols: 2, PadX: vg.Points(10), PadY: vg.Points(10)}
	for i, line := range gonumplot.Align(rows, tiles, c) {
		for k, part := range line {
			rows[i][k].Draw(part)
		}
	}
}
