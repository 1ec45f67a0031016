package plot

import (
	"math"
	"slices"

	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"

	"github.com/kafkasim/kafkasim/models/result"
)

// A TimeSeries holds the minimum, mean and maximum of a series at sample times given in seconds.
// Missing values are NaN. A series without a range has neither minimum nor maximum.
type TimeSeries struct {
	TimesSeconds, MinValues, MeanValues, MaxValues []float64
}

// hasValues reports whether the series is not nil, and has at least one value that is not NaN.
func (t *TimeSeries) hasValues() bool {
	return t != nil && slices.ContainsFunc(t.MeanValues, func(v float64) bool { return !math.IsNaN(v) })
}

// SeriesFromResult converts a series of a result to a TimeSeries.
func SeriesFromResult(set *result.Set, s *result.SeriesSummary) *TimeSeries {
	t := &TimeSeries{MinValues: s.Min, MeanValues: s.Mean, MaxValues: s.Max}
	for i := range s.Mean {
		t.TimesSeconds = append(t.TimesSeconds, set.Grid.At(i).Seconds())
	}
	return t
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

// segments returns the points of each contiguous range of values.
func (t *TimeSeries) segments(values []float64) (all []plotter.XYs) {
	for i, v := range values {
		if math.IsNaN(v) {
			continue
		}
		if i == 0 || math.IsNaN(values[i-1]) {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], plotter.XY{X: t.TimesSeconds[i], Y: v})
	}
	return all
}

// bandOutlines returns the outlines of the areas between the minimum and the maximum.
func (t *TimeSeries) bandOutlines() (outlines []plotter.XYs) {
	upper, lower := t.segments(t.MaxValues), t.segments(t.MinValues)
	for i := range min(len(upper), len(lower)) {
		slices.Reverse(lower[i])
		outlines = append(outlines, slices.Concat(upper[i], lower[i]))
	}
	return outlines
}

// limitLine returns a dashed line with the sample times of t and a constant value.
func (t *TimeSeries) limitLine(label string, value float64) ChartLine {
	flat := &TimeSeries{TimesSeconds: t.TimesSeconds, MeanValues: slices.Repeat([]float64{value}, len(t.TimesSeconds))}
	return ChartLine{TimeSeries: flat, Label: label, Colour: Orange, DashPattern: []vg.Length{5, 2}}
}
