package verifypage

import (
	"fmt"
	"math"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/sim/format"
)

// VerificationOverviewFigure plots the measured values of each metric that counts toward the
// verification verdict, relative to the metric's prediction interval. It returns nil if there is no
// such metric.
func VerificationOverviewFigure(s *verify.ScenarioResult) *plot.Figure {
	o := overviewChart{}
	for i := range s.Rows {
		if s.Rows[i].CountsInVerdict {
			o.rows = append(o.rows, &s.Rows[i])
		}
	}
	if len(o.rows) == 0 {
		return nil
	}
	f := &plot.Figure{
		Name: "overview", Title: s.Name + ": " + string(s.Verdict),
		Subtitle: fmt.Sprintf("%d of %d measured values are inside their 95 %% interval",
			s.Summary.ValuesInsideInterval, s.Summary.MeasuredValueCount),
		Width: plot.FigureWidth, Height: vg.Length(128 + overviewRowHeight*len(o.rows)),
		LegendEntries: []plot.LegendEntry{
			plot.AreaLegend("95 % interval for one repetition", plot.TranslucentBlue),
			plot.LineLegend("predicted median", plot.Blue),
			plot.DotLegend("measured, inside", insideIntervalDotStyle()),
			plot.DotLegend("outside", outsideIntervalDotStyle()),
			plot.DotLegend("off scale", offScaleDotStyle()),
		},
		Draw: o.draw,
	}
	return f
}

// overviewRowHeight is the height of one row, in points, including its text and the interval below
// it.
const overviewRowHeight = 27

// An overviewChart draws verification rows one below the other.
type overviewChart struct {
	rows []*verify.MetricRow
}

func insideIntervalDotStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: plot.TextColour, Radius: 2.2, Shape: draw.CircleGlyph{}}
}

func outsideIntervalDotStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: plot.Orange, Radius: 2.8, Shape: draw.BoxGlyph{}}
}

func offScaleDotStyle() draw.GlyphStyle {
	return draw.GlyphStyle{Color: plot.Orange, Radius: 3.6, Shape: draw.PyramidGlyph{}}
}

// overviewAxisLimitInHalfWidths is how far the overview figure's axis extends on each side of a
// prediction interval's midpoint. The unit is half the width of the interval.
const overviewAxisLimitInHalfWidths = 3.0

// draw draws each row's name and values, and below them its prediction interval with a dot for each
// measurement.
func (o *overviewChart) draw(c draw.Canvas) {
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
	bottom := top - vg.Length(overviewRowHeight*len(o.rows))
	for i, r := range o.rows {
		y := top - vg.Length(overviewRowHeight*i)
		text := formatIntervalAndMedian(r)
		c.FillText(name, vg.Point{X: c.Min.X, Y: y},
			plot.Ellipsize(name, r.Title(), c.Max.X-c.Min.X-figure.Width(text)-8))
		right := figure
		right.XAlign = draw.XRight
		c.FillText(right, vg.Point{X: c.Max.X, Y: y}, text)
		middle := y - plot.LabelFontSize - 8
		for v := -overviewAxisLimitInHalfWidths; v <= overviewAxisLimitInHalfWidths; v++ {
			c.StrokeLine2(draw.LineStyle{Color: plot.GridColour, Width: 0.4}, x(v), middle-5, x(v), middle+5)
		}
		o.drawRow(c, r, x, middle)
	}
	foot := plot.TextStyle(plot.TickFontSize, plot.MutedColour, false)
	foot.XAlign = draw.XCenter
	c.FillText(foot, vg.Point{X: (c.Min.X + c.Max.X) / 2, Y: bottom - 3},
		"Each row is scaled to the width of its interval.")
}

func (o *overviewChart) drawRow(c draw.Canvas, r *verify.MetricRow, x func(float64) vg.Length, y vg.Length) {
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
	c.SetColor(plot.TranslucentBlue)
	c.Fill(vg.Rectangle{Min: vg.Point{X: x(-1), Y: y - 4.5}, Max: vg.Point{X: x(1), Y: y + 4.5}}.Path())
	c.StrokeLine2(draw.LineStyle{Color: plot.Blue, Width: 1.6}, x(position(float64(r.PredictedMedian))), y-4.5,
		x(position(float64(r.PredictedMedian))), y+4.5)
	for _, v := range measuredValues(r) {
		at := position(v)
		style := insideIntervalDotStyle()
		switch {
		case math.Abs(at) > overviewAxisLimitInHalfWidths:
			at = math.Copysign(overviewAxisLimitInHalfWidths, at)
			style = offScaleDotStyle()
		case v < low || v > high:
			style = outsideIntervalDotStyle()
		}
		c.DrawGlyph(style, vg.Point{X: x(at), Y: y})
	}
}

// formatIntervalAndMedian formats a row's prediction interval and measured median.
func formatIntervalAndMedian(r *verify.MetricRow) string {
	return r.FormatInterval() + " → " + format.Quantity(float64(r.MeasuredMedian), r.Unit)
}
