package plot

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// A CalibrationPoint holds a value measured on real Kafka and the value that the calibrated model gives for
// it, in base units.
type CalibrationPoint struct {
	Category         string // name of the point's category, which determines the marker's color and shape
	Measured, Fitted float64
	// LogStdErr is the standard error of the logarithm of Measured, or 0 if it is unknown.
	LogStdErr float64
}

// An AgreementChart plots predictions against measurements on logarithmic axes, with a band around the diagonal.
type AgreementChart struct {
	Name, Title, Subtitle string
	Unit, XLabel, YLabel  string
	BandFactor            float64
	BandLabel             string
}

// Figure plots the points that are positive and finite. It returns nil if there are none.
func (a AgreementChart) Figure(fitPoints []CalibrationPoint) *Figure {
	low, high := math.Inf(1), 0.0
	var groups []string
	var kept []CalibrationPoint
	for _, p := range fitPoints {
		if !(p.Measured > 0 && p.Fitted > 0) || math.IsInf(p.Measured, 0) || math.IsInf(p.Fitted, 0) {
			continue
		}
		kept = append(kept, p)
		low = min(low, p.Measured, p.Fitted)
		high = max(high, p.Measured, p.Fitted)
		groups = lists.AppendNew(groups, p.Category)
	}
	if len(kept) == 0 {
		return nil
	}
	p := NewPanel()
	p.X.Label.Text = a.XLabel
	p.Y.Label.Text = a.YLabel
	low, high = low/1.3, high*1.3
	band := a.BandFactor
	outline := plotter.XYs{
		{X: low, Y: low / band}, {X: high, Y: high / band}, {X: high, Y: high * band}, {X: low, Y: low * band},
	}
	p.Add(&plotter.Polygon{XYs: []plotter.XYs{outline}, Color: TranslucentBlue})
	p.Add(&plotter.Line{XYs: plotter.XYs{{X: low, Y: low}, {X: high, Y: high}}, Color: MutedColour, Width: 0.8})
	// Set the axis ranges last, because adding the band widens them.
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Scale = plot.LogScale{}
		axis.Tick.Marker = LogTicks{a.Unit}
		axis.Min, axis.Max = low, high
	}

	f := &Figure{
		Name: a.Name, Title: a.Title, Subtitle: a.Subtitle, Width: 560, Height: 480,
		LegendEntries: []LegendEntry{AreaLegend(a.BandLabel, TranslucentBlue)},
		Draw:          p.Draw,
	}
	for i, g := range groups {
		style := categoryMarkerStyle(i)
		if len(groups) > 1 {
			f.LegendEntries = append(f.LegendEntries, DotLegend(g, style))
		}
		for _, point := range kept {
			if point.Category == g {
				p.Add(&calibrationPointMarker{point, style})
			}
		}
	}
	return f
}

// categoryMarkerStyle returns the marker style for the ith category of points. Categories differ in
// both color and shape.
func categoryMarkerStyle(i int) draw.GlyphStyle {
	shapes := []draw.GlyphDrawer{
		draw.CircleGlyph{},
		draw.BoxGlyph{},
		draw.TriangleGlyph{},
		draw.PyramidGlyph{},
		draw.RingGlyph{},
		draw.CrossGlyph{},
	}
	return draw.GlyphStyle{
		Color: SeriesPalette[i%len(SeriesPalette)], Radius: 3, Shape: shapes[(i+i/len(SeriesPalette))%len(shapes)],
	}
}

// A calibrationPointMarker draws a CalibrationPoint with its error bar.
type calibrationPointMarker struct {
	CalibrationPoint
	style draw.GlyphStyle
}

// Plot implements plot.Plotter.
func (m *calibrationPointMarker) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	at := vg.Point{X: x(m.Measured), Y: y(m.Fitted)}
	if m.LogStdErr > 0 {
		factor := math.Exp(1.96 * m.LogStdErr)
		low := max(m.Measured/factor, p.X.Min)
		high := min(m.Measured*factor, p.X.Max)
		c.StrokeLine2(draw.LineStyle{Color: m.style.Color, Width: 0.7}, x(low), at.Y, x(high), at.Y)
	}
	c.DrawGlyph(m.style, at)
}
