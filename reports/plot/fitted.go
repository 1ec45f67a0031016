package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A CalibrationPoint holds a value measured on real Kafka and the value that the calibrated model gives for
// it, in base units.
type CalibrationPoint struct {
	Category         string // name of the point's category, which determines the marker's color and shape
	Measured, Fitted float64
	// LogStdErr is the standard error of the logarithm of Measured, or 0 if it is unknown.
	LogStdErr float64
}

// FittedVsMeasured plots fitted against measured values on logarithmic axes. The diagonal marks
// equality, and the band around it a difference of at most 10 %. Points that are not positive and
// finite are omitted. It returns nil if no points remain.
func FittedVsMeasured(title, subtitle, unit string, fitPoints []CalibrationPoint) *Figure {
	return agreementChart{
		name: "fitted", title: title, subtitle: subtitle, unit: unit, xLabel: "measured", yLabel: "fitted",
		bandFactor: 1.1, bandLabel: "within 10 %",
	}.figure(fitPoints)
}

// An agreementChart plots predictions against measurements, with a band around the diagonal.
type agreementChart struct {
	name, title, subtitle string
	unit, xLabel, yLabel  string
	bandFactor            float64
	bandLabel             string
}

func (a agreementChart) figure(fitPoints []CalibrationPoint) *Figure {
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
		if !slices.Contains(groups, p.Category) {
			groups = append(groups, p.Category)
		}
	}
	if len(kept) == 0 {
		return nil
	}
	p := newPanel()
	p.X.Label.Text = a.xLabel
	p.Y.Label.Text = a.yLabel
	p.X.Scale = plot.LogScale{}
	p.Y.Scale = plot.LogScale{}
	p.X.Tick.Marker = logTicks{a.unit}
	p.Y.Tick.Marker = logTicks{a.unit}
	low, high = low/1.3, high*1.3
	p.X.Min = low
	p.X.Max = high
	p.Y.Min = low
	p.Y.Max = high
	band := a.bandFactor
	p.Add(
		newGrid(),
		&plotter.Polygon{
			XYs: []plotter.XYs{
				{
					{X: low, Y: low / band},
					{X: high, Y: high / band},
					{X: high, Y: high * band},
					{X: low, Y: low * band},
				},
			},
			Color: translucentBlue,
		},
		&plotter.Line{
			XYs:       plotter.XYs{{X: low, Y: low}, {X: high, Y: high}},
			LineStyle: draw.LineStyle{Color: mutedColour, Width: 0.8},
		},
	)
	// Restore the axis ranges, because adding the band widened them.
	p.X.Min = low
	p.X.Max = high
	p.Y.Min = low
	p.Y.Max = high
	f := &Figure{
		Name: a.name, Title: a.title, Subtitle: a.subtitle, width: 560, height: 560,
		legendEntries: []legendEntry{areaLegend(a.bandLabel, translucentBlue)},
		draw:          func(c draw.Canvas) { p.Draw(c) },
	}
	for i, g := range groups {
		style := categoryMarkerStyle(i)
		if len(groups) > 1 {
			f.legendEntries = append(f.legendEntries, dotLegend(g, style))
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
		Color: seriesPalette[i%len(seriesPalette)], Radius: 3, Shape: shapes[(i+i/len(seriesPalette))%len(shapes)],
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
