package plot

import (
	"image/color"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
)

// A TimeSeries holds the minimum, mean and maximum of a series at sample times given in seconds.
// Missing values are NaN.
type TimeSeries struct {
	TimesSeconds, MinValues, MeanValues, MaxValues []float64
}

// hasValues reports whether the series has at least one value that is not NaN.
func (t *TimeSeries) hasValues() bool {
	return slices.ContainsFunc(t.MeanValues, func(v float64) bool { return !math.IsNaN(v) })
}

// SeriesFromResult converts a series of a result to a TimeSeries.
func SeriesFromResult(set *result.Set, s *result.SeriesSummary) *TimeSeries {
	t := &TimeSeries{MinValues: s.Min, MeanValues: s.Mean, MaxValues: s.Max}
	for i := range s.Mean {
		t.TimesSeconds = append(t.TimesSeconds, (set.Grid.Start + time.Duration(i)*set.Grid.Step).Seconds())
	}
	return t
}

func (t *TimeSeries) lastTimeWithValue() float64 {
	last := t.TimesSeconds[0]
	for i, v := range t.MeanValues {
		if !math.IsNaN(v) {
			last = t.TimesSeconds[i]
		}
	}
	return last
}

// maxOrZero returns the largest of values, ignoring NaN, or 0 if none is positive.
func maxOrZero(values []float64) float64 {
	m := 0.0
	for _, v := range values {
		if v > m {
			m = v
		}
	}
	return m
}

// lineSegments returns one line for each contiguous range in which the mean has values.
func (t *TimeSeries) lineSegments(scale float64, style draw.LineStyle) []plot.Plotter {
	var out []plot.Plotter
	var segment plotter.XYs
	flush := func() {
		if len(segment) > 0 {
			out = append(out, &plotter.Line{XYs: segment, LineStyle: style})
		}
		segment = nil
	}
	for i, v := range t.MeanValues {
		if math.IsNaN(v) {
			flush()
			continue
		}
		segment = append(segment, plotter.XY{X: t.TimesSeconds[i], Y: v * scale})
	}
	flush()
	return out
}

// constantLike returns a series with the sample times of t and a constant value.
func (t *TimeSeries) constantLike(value float64) *TimeSeries {
	flat := slices.Repeat([]float64{value}, len(t.TimesSeconds))
	return &TimeSeries{TimesSeconds: t.TimesSeconds, MinValues: flat, MeanValues: flat, MaxValues: flat}
}

// A rangeBand fills the area between the minimum and the maximum of a series.
type rangeBand struct {
	*TimeSeries
	scale  float64 // converts the values to the unit of the y axis
	colour color.Color
}

// Plot implements plot.Plotter. It fills each contiguous range of points that have values.
func (b *rangeBand) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	c.SetColor(b.colour)
	for i := 0; i < len(b.TimesSeconds); {
		if math.IsNaN(b.MinValues[i]) {
			i++
			continue
		}
		n := i
		var path vg.Path
		for ; n < len(b.TimesSeconds) && !math.IsNaN(b.MinValues[n]); n++ {
			point := vg.Point{X: x(b.TimesSeconds[n]), Y: y(float64(b.MaxValues[n] * b.scale))}
			if n == i {
				path.Move(point)
			} else {
				path.Line(point)
			}
		}
		for k := n - 1; k >= i; k-- {
			path.Line(vg.Point{X: x(b.TimesSeconds[k]), Y: y(float64(b.MinValues[k] * b.scale))})
		}
		path.Close()
		c.Fill(path)
		i = n
	}
}
