package plot

import (
	"image/color"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// VerificationTimeCharts plots each time series that was both predicted and measured. A chart shows
// the mean and range of the simulated runs, the mean and range of the measured runs, and the
// injected faults.
func VerificationTimeCharts(s *verify.ScenarioResult) []*Figure {
	if s.PlotData == nil {
		return nil
	}
	var figures []*Figure
	for i := range s.PlotData.TimeSeries {
		l := &s.PlotData.TimeSeries[i]
		if f := newVerificationTimeChart(s.PlotData, l).toFigure("time-"+l.Name, l.Name+" over time",
			s.Name); f != nil {
			figures = append(figures, f)
		}
	}
	return figures
}

func newVerificationTimeChart(data *verify.PlotData, l *verify.SeriesComparison) *timeChart {
	about := data.About()
	return newTimeChart(&about, seriesUnit(l.Name),
		chartLine{
			timeSeries:     seriesFromBand(data, &l.Predicted),
			label:          "predicted mean",
			colour:         blue,
			bandColour:     translucentBlue,
			bandLegendNoun: "runs",
		},
		chartLine{
			timeSeries:     seriesFromBand(data, &l.Measured),
			label:          "measured mean",
			colour:         orange,
			bandColour:     translucentOrange,
			bandLegendNoun: "repetitions",
		})
}

// figureWidth is the width of a figure on a page, in points. A phone shows one figure at this size,
// and a desktop shows two side by side at 150 %.
const figureWidth = 380

// A timeSeries holds the minimum, mean and maximum of a series at sample times given in seconds.
// Missing values are NaN.
type timeSeries struct {
	timesSeconds, minValues, meanValues, maxValues []float64
}

// hasValues reports whether the series has at least one value that is not NaN.
func (t *timeSeries) hasValues() bool {
	return slices.ContainsFunc(t.meanValues, func(v float64) bool { return !math.IsNaN(v) })
}

// seriesFromResult converts a series of a result to a timeSeries.
func seriesFromResult(set *result.Set, s *result.SeriesSummary) *timeSeries {
	t := &timeSeries{minValues: s.Min, meanValues: s.Mean, maxValues: s.Max}
	for i := range s.Mean {
		t.timesSeconds = append(t.timesSeconds, (set.Grid.Start + time.Duration(i)*set.Grid.Step).Seconds())
	}
	return t
}

// seriesFromBand converts a verification's predicted or measured series, with its minimum and
// maximum, to a timeSeries.
func seriesFromBand(p *verify.PlotData, b *verify.SeriesWithRange) *timeSeries {
	t := &timeSeries{minValues: toFloats(b.Low), meanValues: toFloats(b.Mean), maxValues: toFloats(b.High)}
	for i := range t.meanValues {
		t.timesSeconds = append(t.timesSeconds, float64(p.SeriesStartSeconds)+float64(i)*float64(p.SeriesStepSeconds))
	}
	return t
}

func toFloats(numbers []result.Figure) []float64 {
	out := make([]float64, len(numbers))
	for i, n := range numbers {
		out[i] = float64(n)
	}
	return out
}

// lastTimeWithValue returns the last sample time that has a value.
func (t *timeSeries) lastTimeWithValue() float64 {
	last := t.timesSeconds[0]
	for i, v := range t.meanValues {
		if !math.IsNaN(v) {
			last = t.timesSeconds[i]
		}
	}
	return last
}

// dropValuesAfter marks the values after a time as missing.
func (t *timeSeries) dropValuesAfter(seconds float64) {
	for i, at := range t.timesSeconds {
		if at > seconds {
			t.minValues[i] = math.NaN()
			t.meanValues[i] = math.NaN()
			t.maxValues[i] = math.NaN()
		}
	}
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

// seriesUnit returns the unit of a time series, which is normally the unit of its metric. Record
// counts are plotted as rates. A series that is not in the metric catalogue, such as "leaderless",
// counts partitions.
func seriesUnit(name string) string {
	base, _ := result.SplitMetricName(name)
	known, found := scenario.MetricByName(base)
	switch {
	case !found:
		return "partitions"
	case strings.HasPrefix(base, "records."):
		return "records/s"
	}
	return known.Unit
}

func (t *timeSeries) toRangeBand(scale float64, colour color.Color) *rangeBand {
	scaled := func(values []float64) []float64 {
		out := make([]float64, len(values))
		for i, v := range values {
			out[i] = v * scale
		}
		return out
	}
	return &rangeBand{
		xValues:       t.timesSeconds,
		lowerYValues:  scaled(t.minValues),
		upperYValues:  scaled(t.maxValues),
		setFillColour: func(c draw.Canvas) { c.SetColor(colour) },
	}
}

// lineSegments returns one line for each contiguous range in which the mean has values.
func (t *timeSeries) lineSegments(scale float64, style draw.LineStyle) []plot.Plotter {
	var out []plot.Plotter
	var segment plotter.XYs
	flush := func() {
		if len(segment) > 0 {
			out = append(out, &plotter.Line{XYs: segment, LineStyle: style})
		}
		segment = nil
	}
	for i, v := range t.meanValues {
		if math.IsNaN(v) {
			flush()
			continue
		}
		segment = append(segment, plotter.XY{X: t.timesSeconds[i], Y: v * scale})
	}
	flush()
	return out
}

// constantLike returns a series with the sample times of t and a constant value.
func (t *timeSeries) constantLike(value float64) *timeSeries {
	flat := slices.Repeat([]float64{value}, len(t.timesSeconds))
	return &timeSeries{timesSeconds: t.timesSeconds, minValues: flat, meanValues: flat, maxValues: flat}
}
