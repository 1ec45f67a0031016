package plot

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A sheet is the canvas on which every figure is drawn. It omits a tick label that would overprint an earlier label.
// Any other text is always drawn, so it needs its own space, as in a labelLane, or PlaceLabel.
type sheet struct {
	vg.CanvasSizer
	angle    float64 // of the text that is being drawn
	isTick   bool    // whether that text is a tick label
	labels   []drawnLabel
	tooltips []tooltip
	timeAxis string // of a time chart: the first and last time in seconds, and their x coordinates
}

type drawnLabel struct {
	box      vg.Rectangle
	length   vg.Length // along its baseline
	overlaps bool      // whether it touches an earlier label, which is a fault in the layout
}

// A tickHandler draws tick labels, which a sheet may thin out.
type tickHandler struct{ text.Handler }

// Draw implements text.Handler.
func (h tickHandler) Draw(c vg.Canvas, label string, style text.Style, at vg.Point) {
	s := sheetOf(c)
	s.isTick = true
	h.Handler.Draw(c, label, style, at)
	s.isTick = false
}

// A tooltip is a region of a figure that shows text when the pointer hovers over it.
type tooltip struct {
	box  vg.Rectangle
	text string
}

// sheetOf returns the sheet from which a canvas was cropped.
func sheetOf(c vg.Canvas) *sheet {
	switch c := c.(type) {
	case draw.Canvas:
		return sheetOf(c.Canvas)
	case *draw.Canvas:
		return sheetOf(c.Canvas)
	}
	s, _ := c.(*sheet)
	return s
}

// Rotate implements vg.Canvas. Only text is rotated, each between a Push and a Pop.
func (s *sheet) Rotate(angle float64) {
	s.angle = angle
	s.CanvasSizer.Rotate(angle)
}

// Pop implements vg.Canvas.
func (s *sheet) Pop() {
	s.angle = 0
	s.CanvasSizer.Pop()
}

// FillString implements vg.Canvas. It moves a label that crosses the left or right edge onto the sheet.
func (s *sheet) FillString(face font.Face, at vg.Point, text string) {
	// The letters of Liberation Sans reach this far from the baseline, relative to the font size.
	const descent, ascent = 0.21, 0.73
	length := face.Width(text)
	if width, _ := s.Size(); s.angle == 0 {
		at.X = max(0, min(at.X, width-length))
	}

	a := s.unrotate(at.X, at.Y-descent*face.Font.Size)
	b := s.unrotate(at.X+length, at.Y+ascent*face.Font.Size)
	box := vg.Rectangle{
		Min: vg.Point{X: min(a.X, b.X), Y: min(a.Y, b.Y)}, Max: vg.Point{X: max(a.X, b.X), Y: max(a.Y, b.Y)},
	}
	if isFree := s.isFree(box); isFree || !s.isTick {
		s.labels = append(s.labels, drawnLabel{box, length, !isFree})
		s.CanvasSizer.FillString(face, at, text)
	}
}

func (s *sheet) unrotate(x, y vg.Length) vg.Point {
	sin, cos := math.Sincos(s.angle)
	return vg.Point{X: x, Y: y}.Scale(vg.Length(cos)).Add(vg.Point{X: -y, Y: x}.Scale(vg.Length(sin)))
}

// isFree reports whether a box is clear of all labels.
func (s *sheet) isFree(box vg.Rectangle) bool {
	const gap = 2.5 // Labels that are closer in a line read as one.
	return !slices.ContainsFunc(s.labels, func(l drawnLabel) bool {
		return box.Min.X < l.box.Max.X+gap && l.box.Min.X < box.Max.X+gap &&
			box.Min.Y < l.box.Max.Y && l.box.Min.Y < box.Max.Y
	})
}

// PlaceLabel draws text at a point or, if that is taken, in the nearest free line towards the middle of c.
func PlaceLabel(c draw.Canvas, style draw.TextStyle, at vg.Point, text string) {
	step := style.Font.Size + 2
	if at.Y > c.Center().Y {
		step = -step
	}
	for !sheetOf(c).isFree(style.Rectangle(text).Add(at)) {
		at.Y += step
	}
	c.FillText(style, at, text)
}

// drawLabel draws text on a translucent background, so that it stays legible on top of lines.
func drawLabel(c draw.Canvas, style draw.TextStyle, at vg.Point, text string) {
	FillRectangle(c, labelBackground,
		vg.Point{X: at.X - 1, Y: at.Y - style.Font.Size}, vg.Point{X: at.X + style.Width(text) + 1, Y: at.Y + 1})
	c.FillText(style, at, text)
}

// FillRectangle fills the rectangle between two corners.
func FillRectangle(c draw.Canvas, colour color.Color, low, high vg.Point) {
	c.SetColor(colour)
	c.Fill(vg.Rectangle{Min: low, Max: high}.Path())
}

// addTooltip shows text while the pointer is over c.
func addTooltip(c draw.Canvas, text string) {
	if s := sheetOf(c); text != "" && c.Max.X > c.Min.X {
		s.tooltips = append(s.tooltips, tooltip{c.Rectangle, text})
	}
}

// Strip returns the part of a plot area between two values of the x axis, at least wide enough to be visible.
func Strip(area draw.Canvas, p *plot.Plot, from, to float64) draw.Canvas {
	const minWidth = 1.5
	x, _ := p.Transforms(&area)
	left, right := x(from), x(to)
	extra := max(0, minWidth-(right-left)) / 2
	return draw.Crop(area, max(0, left-extra-area.Min.X), min(0, right+extra-area.Max.X), 0, 0)
}

// A PlotterFunc is a function that draws in the plot area of a panel.
type PlotterFunc func(area draw.Canvas, p *plot.Plot)

// Plot implements plot.Plotter.
func (f PlotterFunc) Plot(area draw.Canvas, p *plot.Plot) { f(area, p) }
