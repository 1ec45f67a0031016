package verifypage

import (
	"fmt"
	"math"
	"slices"

	gonumplot "gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// predictionPanel plots the predicted cumulative distribution of a per-run statistic, such as p99
// latency. It shows the prediction interval as a band, and each run measured on real Kafka as a
// dot.
func predictionPanel(row *verify.MetricRow) *gonumplot.Plot {
	measured := result.DropNaN(toFloats(row.Measured))
	all := slices.Clone(measured)
	for _, q := range row.Quantiles {
		all = append(all, float64(q.Value))
	}
	p := plot.NewPanel()
	unit := plot.FitLinearAxis(&p.X, row.Unit, all)
	p.X.Label.Text = unit.AxisLabel()
	p.Y.Label.Text = "cumulative probability"
	p.Title.Text = fmt.Sprintf("%d of %d inside", row.ValuesInsideInterval, row.MeasuredValueCount)
	if row.Statistic != "value" {
		p.X.Tick.Marker = plot.LinearTicks{TargetIntervalCount: plot.NarrowPanelTickCount, Unit: unit}
		p.Title.Text = row.Statistic + ": " + p.Title.Text
	}
	if row.ValuesInsideInterval < row.MeasuredValueCount {
		p.Title.TextStyle.Color = plot.Orange
	}
	p.Y.Min, p.Y.Max = 0, 1
	p.Add(plot.PlotterFunc(func(area draw.Canvas, p *gonumplot.Plot) {
		if band := plot.Strip(area, p, float64(row.IntervalLow), float64(row.IntervalHigh)); band.Size().X > 0 {
			plot.FillRectangle(area, plot.TranslucentBlue, band.Min, band.Max)
		}
	}))
	p.Add(&plotter.Line{XYs: cumulativeCurve(row.Quantiles, p.X.Min, p.X.Max), Color: plot.Blue, Width: 1.6})
	dots := make(plotter.XYs, len(measured))
	slices.Sort(measured)
	for i, v := range measured {
		dots[i] = plotter.XY{X: v, Y: (float64(i) + 0.5) / float64(len(measured))}
	}
	p.Add(&plotter.Scatter{XYs: dots, GlyphStyle: measuredDotStyle})
	return p
}

var measuredDotStyle = draw.GlyphStyle{Color: plot.Orange, Radius: 2.6, Shape: draw.CircleGlyph{}}

// cumulativeCurve returns the cumulative distribution function defined by quantiles, from one end of the axis to the
// other.
func cumulativeCurve(quantiles []verify.Quantile, low, high float64) plotter.XYs {
	line := plotter.XYs{{X: low, Y: 0}}
	for i, q := range quantiles {
		if i == 0 {
			line = append(line, plotter.XY{X: float64(q.Value), Y: 0})
		}
		line = append(line, plotter.XY{X: float64(q.Value), Y: q.P})
	}
	return append(line, plotter.XY{X: high, Y: 1})
}

// pooledPercentilePanel plots a metric's predicted and measured percentiles, pooled over all
// observations. There are several predictions, each with randomly sampled hardware parameters. The
// plot shows their median and range. It returns nil if there is no pooled data.
func pooledPercentilePanel(data *verify.PlotData, metric string) *gonumplot.Plot {
	if data == nil {
		return nil
	}
	at := slices.IndexFunc(data.Distributions, func(d verify.PooledDistribution) bool { return d.Metric == metric })
	if at < 0 {
		return nil
	}
	d := &data.Distributions[at]
	p := plot.NewPanel()
	p.Title.Text = "all observations, pooled"
	p.X.Label.Text = "percentile"
	p.X.Tick.Marker = gonumplot.ConstantTicks{
		{Value: 0, Label: "0 %"},
		{Value: percentilePosition(0.5), Label: "50"},
		{Value: 1, Label: "90"},
		{Value: 2, Label: "99"},
		{Value: 3, Label: "99.9"},
		{Value: 4, Label: "99.99"},
		{Value: percentilePosition(1), Label: "max"},
	}
	p.Y.Label.Text = plot.FitAxis(&p.Y, d.Unit, toFloats(slices.Concat(d.Low, d.High, d.Measured))).AxisLabel()

	curve := func(values []result.Figure) (points plotter.XYs) {
		for i, v := range values {
			points = append(points, plotter.XY{X: percentilePosition(d.QuantileLevels[i]), Y: float64(v)})
		}
		return points
	}
	lower := curve(d.Low)
	slices.Reverse(lower)
	p.Add(
		&plotter.Polygon{XYs: []plotter.XYs{append(curve(d.High), lower...)}, Color: plot.TranslucentBlue},
		&plotter.Line{XYs: curve(d.Predicted), Color: plot.Blue, Width: 1.6},
		&plotter.Line{XYs: curve(d.Measured), Color: plot.Orange, Width: 1.6, Dashes: []vg.Length{5, 2}},
	)
	return p
}

// percentilePosition returns the position of quantile p on a percentile axis, which counts its nines.
func percentilePosition(p float64) float64 {
	const positionOfMaximum = 4.7 // It would otherwise lie at infinity.
	return min(-math.Log10(1-min(p, 1)), positionOfMaximum)
}
