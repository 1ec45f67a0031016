package comparepage

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A point is an option or a tried setting.
type point struct {
	x, y  float64
	kind  string // its entry in the legend
	label string
}

// The kinds of points.
const (
	triedFailing = "tried, fails"
	triedPassing = "tried, passes"
	ruledOut     = "ruled out"
	otherOption  = "option"
	today        = "today"
	recommended  = "recommended"
)

func colourOf(kind string) color.NRGBA {
	return map[string]color.NRGBA{
		triedFailing: plot.TranslucentOrange, triedPassing: plot.Blue, ruledOut: plot.Orange, otherOption: plot.Blue,
		today: plot.TextColour, recommended: plot.SeriesPalette[2],
	}[kind]
}

func glyphOf(kind string) draw.GlyphStyle {
	style := map[string]draw.GlyphStyle{
		triedFailing: {Radius: 2, Shape: draw.CircleGlyph{}},
		triedPassing: {Radius: 2, Shape: draw.RingGlyph{}},
		ruledOut:     {Radius: 4, Shape: draw.PyramidGlyph{}},
		otherOption:  {Radius: 3.5, Shape: draw.CircleGlyph{}},
		today:        {Radius: 4, Shape: draw.BoxGlyph{}},
		recommended:  {Radius: 5, Shape: draw.CircleGlyph{}},
	}[kind]
	style.Color = colourOf(kind)
	return style
}

// tradeOffFigure plots the options and the tried settings. It returns nil if fewer than two have both figures.
func tradeOffFigure(t *options.Table) *plot.Figure {
	const height = 215
	tradeOff := t.TradeOff()
	if tradeOff == nil {
		return nil
	}
	all := pointsOf(t, tradeOff)
	finite := lists.Filter(all, func(p point) bool { return !math.IsNaN(p.x+p.y) && !math.IsInf(p.x+p.y, 0) })
	s := &scatter{points: finite, limit: tradeOff.Limit, isHigherBetter: tradeOff.IsHigherBetter}
	if len(s.points) < 2 {
		return nil
	}

	p := plot.NewPanel()
	p.Add(s)
	p.X.Label.Text = tradeOff.X.Title +
		render.PrefixIfAny(" ", fitAxis(&p.X, tradeOff.X, lists.Map(s.points, func(p point) float64 { return p.x })))
	p.Y.Label.Text = fitAxis(&p.Y, tradeOff.Y, // The chart's title names this figure.
		append(lists.Map(s.points, func(p point) float64 { return p.y }), s.limit))

	f := &plot.Figure{
		Name: "trade-off", Title: render.CapitalizeWords(tradeOff.Y.Title) + " against " + tradeOff.X.Title,
		Width: plot.FigureWidth, Height: height, Draw: p.Draw,
	}
	if len(s.points) < len(all) {
		f.HTMLCaption = "Options that lack one of these figures are left out."
	}
	for _, kind := range []string{recommended, today, otherOption, ruledOut, triedPassing, triedFailing} {
		if slices.ContainsFunc(s.points, func(p point) bool { return p.kind == kind }) {
			f.LegendEntries = append(f.LegendEntries, plot.DotLegend(kind, glyphOf(kind)))
		}
	}
	if len(s.frontier()) > 1 {
		f.LegendEntries = append(f.LegendEntries, plot.LineLegend("best trade-offs", plot.MutedColour))
	}
	if !math.IsNaN(s.limit) {
		f.LegendEntries = append(f.LegendEntries, plot.LineLegend("limit", plot.Orange, 4, 3))
	}
	return f
}

// pointsOf returns the tried settings first, so that the options cover them.
func pointsOf(t *options.Table, tradeOff *options.TradeOff) (points []point) {
	const maxLabels = 10
	for i := 0; t.Search != nil && i < len(t.Search.Tried); i++ {
		tried := &t.Search.Tried[i]
		p := point{x: t.BillOf(tried), y: tried.PeakLag, kind: triedFailing}
		if tried.Passes {
			p.kind = triedPassing
		}
		points = append(points, p)
	}

	for i := range t.Rows {
		p := point{tradeOff.X.Cells[i].Value, tradeOff.Y.Cells[i].Value, kindOf(t, i), t.Rows[i].Name}
		if tradeOff.Y.Unit == "nines" {
			p.y = min(p.y, result.MaxMeaningfulNines)
		}
		if len(t.Rows) > maxLabels && p.kind != recommended && p.kind != today {
			p.label = ""
		}
		points = append(points, p)
	}
	return points
}

func kindOf(t *options.Table, row int) string {
	switch {
	case t.Recommended != nil && row == *t.Recommended && !t.KeepsToday:
		return recommended
	case t.TodayRow != nil && row == *t.TodayRow:
		return today
	case t.Rows[row].IsRuledOut():
		return ruledOut
	}
	return otherOption
}

// fitAxis sets the range and the ticks of an axis, and returns its unit unless the column's title has that.
func fitAxis(axis *gonum.Axis, c *options.Column, values []float64) string {
	unit := plot.FitAxis(axis, c.Unit, result.DropNaN(values))
	if c.Unit == "records" || c.Unit == "nines" || c.Unit == "factor" {
		return ""
	}
	return unit.AxisLabel()
}

// A scatter draws points with their frontier and a limit.
type scatter struct {
	points         []point
	limit          float64
	isHigherBetter bool
}

// frontier returns the points that no other point beats in both figures, from left to right.
func (s *scatter) frontier() (best []point) {
	harm := func(p point) float64 {
		if s.isHigherBetter {
			return -p.y
		}
		return p.y
	}
	byX := func(a, b point) int { return cmp.Or(cmp.Compare(a.x, b.x), cmp.Compare(harm(a), harm(b))) }

	for _, p := range slices.SortedStableFunc(slices.Values(s.points), byX) {
		if len(best) == 0 || harm(p) < harm(best[len(best)-1]) {
			best = append(best, p)
		}
	}
	return best
}

// Plot implements plot.Plotter.
func (s *scatter) Plot(c draw.Canvas, panel *gonum.Plot) {
	x, y := panel.Transforms(&c)
	locate := func(p point) vg.Point { return vg.Point{X: x(p.x), Y: y(p.y)} }

	if !math.IsNaN(s.limit) {
		at := y(s.limit)
		c.StrokeLine2(draw.LineStyle{Color: plot.Orange, Width: 1, Dashes: []vg.Length{4, 3}}, c.Min.X, at, c.Max.X, at)
	}
	c.StrokeLines(draw.LineStyle{Color: plot.MutedColour, Width: 0.8}, lists.Map(s.frontier(), locate))

	for _, p := range s.points {
		c.DrawGlyph(glyphOf(p.kind), locate(p))
		if p.label != "" {
			drawPointLabel(c, locate(p), &p)
		}
	}
}

// drawPointLabel draws a label beside a point, towards the middle of the canvas.
func drawPointLabel(c draw.Canvas, at vg.Point, p *point) {
	const gap = 7
	style := plot.TextStyle(plot.TickFontSize, plot.TextColour, p.kind == recommended)
	style.YAlign = draw.YBottom
	offset := vg.Point{X: gap}
	if at.X > c.Center().X {
		style.XAlign = draw.XRight
		offset.X = -gap
	}
	plot.PlaceLabel(c, style, at.Add(offset), plot.Ellipsize(style, p.label, c.Size().X/2-gap))
}
