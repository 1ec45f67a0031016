package verifypage

import (
	"fmt"
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
)

// VerificationOverviewFigure plots the measured values of each metric that counts toward the
// verification verdict, relative to the metric's prediction interval. It returns nil if there is no
// such metric.
func VerificationOverviewFigure(s *verify.ScenarioResult) *plot.Figure {
	var rows []*verify.MetricRow
	for i := range s.Rows {
		if s.Rows[i].CountsInVerdict {
			rows = append(rows, &s.Rows[i])
		}
	}
	if len(rows) == 0 {
		return nil
	}
	f := &plot.Figure{
		Name: "overview", Title: s.Name + ": " + string(s.Verdict),
		Subtitle: fmt.Sprintf("%d of %d measured values are inside their 95 %% interval",
			s.Summary.ValuesInsideInterval, s.Summary.MeasuredValueCount),
		Width: plot.FigureWidth, Height: vg.Length(overviewRowHeight * (len(rows) + 1)),
		LegendEntries: []plot.LegendEntry{
			plot.AreaLegend("95 % interval for one repetition", plot.TranslucentBlue),
			plot.LineLegend("predicted median", plot.Blue),
			plot.DotLegend("measured, inside", insideIntervalDotStyle),
			plot.DotLegend("outside", outsideIntervalDotStyle),
			plot.DotLegend("off scale", offScaleDotStyle),
		},
		Draw: func(c draw.Canvas) { drawOverview(c, rows) },
	}
	return f
}

// overviewRowHeight is the height of one row, in points, including its text and the interval below
// it.
const overviewRowHeight = 27

var (
	insideIntervalDotStyle  = draw.GlyphStyle{Color: plot.TextColour, Radius: 2.2, Shape: draw.CircleGlyph{}}
	outsideIntervalDotStyle = draw.GlyphStyle{Color: plot.Orange, Radius: 2.8, Shape: draw.BoxGlyph{}}
	offScaleDotStyle        = draw.GlyphStyle{Color: plot.Orange, Radius: 3.6, Shape: draw.PyramidGlyph{}}
)

// overviewAxisLimitInHalfWidths is how far the overview figure's axis extends on each side of a
// prediction interval's midpoint. The unit is half the width of the interval.
const overviewAxisLimitInHalfWidths = 3.0

// drawOverview draws each row's name and values, and below them its prediction interval with a dot for each
// measurement.
func drawOverview(c draw.Canvas, rows []*verify.MetricRow) {
	name := plot.TextStyle(plot.LabelFontSize, plot.TextColour, false)
	figure := plot.TextStyle(plot.LabelFontSize-0.5, plot.MutedColour, false)
	x := func(v float64) vg.Length {
		return c.Min.X +
			(c.Max.X-c.Min.X)*vg.Length((v+overviewAxisLimitInHalfWidths)/(2*overviewAxisLimitInHalfWidths))
	}
	head := plot.TextStyle(plot.LabelFontSize-0.5, plot.MutedColour, true)
	head.XAlign = draw.XRight
	c.FillText(head, vg.Point{X: c.Max.X, Y: c.Max.Y}, "interval → measured median")
	top := c.Max.Y - overviewRowHeight/2
	bottom := top - vg.Length(overviewRowHeight*len(rows))
	for i, r := range rows {
		y := top - vg.Length(overviewRowHeight*i)
		text := r.FormatInterval() + " → " + format.Quantity(float64(r.MeasuredMedian), r.Unit)
		c.FillText(name, vg.Point{X: c.Min.X, Y: y},
			plot.Ellipsize(name, r.Title(), c.Max.X-c.Min.X-figure.Width(text)-8))
		right := figure
		right.XAlign = draw.XRight
		c.FillText(right, vg.Point{X: c.Max.X, Y: y}, text)
		middle := y - plot.LabelFontSize - 8
		for v := -overviewAxisLimitInHalfWidths; v <= overviewAxisLimitInHalfWidths; v++ {
			c.StrokeLine2(draw.LineStyle{Color: plot.GridColour, Width: 0.4}, x(v), middle-5, x(v), middle+5)
		}
		drawOverviewRow(c, r, x, middle)
	}
	foot := plot.TextStyle(plot.TickFontSize, plot.MutedColour, false)
	foot.XAlign = draw.XCenter
	c.FillText(foot, vg.Point{X: (c.Min.X + c.Max.X) / 2, Y: bottom - 3},
		"Each row is scaled to the width of its interval.")
}

func drawOverviewRow(c draw.Canvas, r *verify.MetricRow, x func(float64) vg.Length, y vg.Length) {
	low, high := float64(r.IntervalLow), float64(r.IntervalHigh)
	middle := (low + high) / 2
	half := (high - low) / 2
	position := func(v float64) float64 {
		switch {
		case half > 0:
			return (v - middle) / half
		case v == middle:
			return 0
		}
		return math.Copysign(math.Inf(1), v-middle)
	}
	plot.FillRectangle(c, plot.TranslucentBlue, vg.Point{X: x(-1), Y: y - 4.5}, vg.Point{X: x(1), Y: y + 4.5})
	c.StrokeLine2(draw.LineStyle{Color: plot.Blue, Width: 1.6}, x(position(float64(r.PredictedMedian))), y-4.5,
		x(position(float64(r.PredictedMedian))), y+4.5)
	for _, v := range result.DropNaN(toFloats(r.Measured)) {
		at := position(v)
		style := insideIntervalDotStyle
		switch {
		case math.Abs(at) > overviewAxisLimitInHalfWidths:
			at = math.Copysign(overviewAxisLimitInHalfWidths, at)
			style = offScaleDotStyle
		case v < low || v > high:
			style = outsideIntervalDotStyle
		}
		c.DrawGlyph(style, vg.Point{X: x(at), Y: y})
	}
}
