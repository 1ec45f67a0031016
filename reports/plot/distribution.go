package plot

import (
	"fmt"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A distribution holds the histogram and quantiles of one metric. It is drawn as a histogram above
// a plot of the cumulative distribution function.
type distribution struct {
	unit                   string
	binEdges, binFractions []float64
	// the metric's value in each replication, sorted; nil if it has many values per replication
	sortedValuesPerRun []float64
}

// distributionOverRuns bins the values of a metric that has one value per replication.
func distributionOverRuns(values []float64, m *result.Metric) *distribution {
	sorted := slices.Sorted(slices.Values(values))
	low, high := sorted[0], sorted[len(sorted)-1]
	const maxBins = 24
	bins := min(maxBins, max(int(math.Sqrt(float64(len(sorted)))*2), 5))
	width := (high - low) / float64(bins)
	if m.Kind == result.Count { // Round the bin width up, because counts are integers.
		width = math.Ceil(width)
	}
	d := &distribution{unit: m.Unit, sortedValuesPerRun: sorted}
	if !(width > 0) {
		d.binEdges = []float64{low, high}
		d.binFractions = []float64{1}
		return d
	}
	for i := 0; i == 0 || d.binEdges[i-1] < high; i++ {
		d.binEdges = append(d.binEdges, low+float64(i)*width)
	}
	d.binFractions = make([]float64, len(d.binEdges)-1)
	for _, v := range sorted {
		i := min(int((v-low)/width), len(d.binFractions)-1)
		d.binFractions[i] += 1 / float64(len(sorted))
	}
	return d
}

// markers returns a marker for the main quantiles, the metric's theoretical bound and its objectives.
func (d *distribution) markers(set *result.Set, m *result.Metric) (markers []Marker) {
	add := func(name string, value float64, text func(float64, string) string, colour color.NRGBA) {
		markers = append(markers, instantMarker(value, name+" "+text(value, d.unit), colour))
	}
	if bound := theoreticalBound(set, m); bound > 0 {
		add("bound", bound, format.Quantity, Orange)
	}
	for i := range set.Objectives {
		if o := &set.Objectives[i]; o.Metric == m.Name && o.Limit > 0 {
			add("objective", o.Limit, format.Quantity, Orange)
		}
	}
	for _, q := range m.Quantiles {
		// A metric with one value per replication has no quantile above p95.
		if slices.Contains([]float64{0.5, 0.9, 0.99, 0.999}, q.P) || (q.P == 0.95 && d.sortedValuesPerRun != nil) {
			add(fmt.Sprintf("p%.5g", 100*q.P), q.Value, format.ApproximateQuantity, MutedColour)
		}
	}
	return markers
}

func (d *distribution) toFigure(set *result.Set, m *result.Metric) *Figure {
	const height = 210
	description := "all observations in " + format.Count(set.Replications, runNoun(set))
	if d.sortedValuesPerRun != nil {
		description = "one value per " + runNoun(set) + ", " + format.Count(len(d.sortedValuesPerRun), runNoun(set))
	}
	fitAxis := FitLinearAxis
	if d.hasLogarithmicBins() {
		fitAxis = FitAxis
	}

	markers := d.markers(set, m)
	values := append(lists.Map(markers, func(m Marker) float64 { return m.start }), d.binEdges...)
	histogram := newSharePanel("share [%]", 108*slices.Max(d.binFractions))
	histogram.Add(PlotterFunc(d.drawBins), markerList(markers))
	cdf := newSharePanel("cumulative [%]", 100)
	cdf.X.Label.Text = fitAxis(&cdf.X, d.unit, result.DropNaN(values)).AxisLabel()
	cdf.Add(&plotter.Line{XYs: d.cumulativeCurve(cdf.X.Max), Color: Blue, Width: 1.6}, markerList(markers),
		PlotterFunc(d.addTooltips))

	definition, _ := scenario.MetricByName(result.BaseName(m.Name))
	f := &Figure{
		Name:        "distribution-" + m.Name,
		Title:       m.Name,
		Subtitle:    description,
		HTMLCaption: definition.Description + "; " + description,
		Width:       FigureWidth,
		Height:      height,
	}
	f.StackPanels([]*plot.Plot{histogram, cdf}, markers)
	return f
}

func newSharePanel(label string, maxPercent float64) *plot.Plot {
	p := NewPanel()
	p.Y.Label.Text = label
	p.Y.Tick.Marker = LinearTicks{TargetIntervalCount: NarrowPanelTickCount}
	p.Y.Min, p.Y.Max = 0, maxPercent
	return p
}

// drawBins draws the percentage of observations in each bin.
func (d *distribution) drawBins(area draw.Canvas, p *plot.Plot) {
	_, y := p.Transforms(&area)
	for i, share := range d.binFractions {
		if bin := Strip(area, p, d.binEdges[i], d.binEdges[i+1]); share > 0 {
			FillRectangle(area, Blue, bin.Min, vg.Point{X: bin.Max.X, Y: max(y(100*share), bin.Min.Y+0.5)})
		}
	}
	d.addTooltips(area, p)
}

// cumulativeCurve returns the percentage of observations at or below each value, up to the given one.
func (d *distribution) cumulativeCurve(end float64) plotter.XYs {
	line := plotter.XYs{{X: d.binEdges[0], Y: 0}}
	step := 100 / float64(len(d.sortedValuesPerRun))
	for i, v := range d.sortedValuesPerRun {
		line = append(line, plotter.XY{X: v, Y: step * float64(i)}, plotter.XY{X: v, Y: step * float64(i+1)})
	}

	sum := 0.0
	for i := 0; i < len(d.binFractions) && d.sortedValuesPerRun == nil; i++ {
		sum += d.binFractions[i]
		line = append(line, plotter.XY{X: d.upperEdge(i), Y: 100 * min(sum, 1)})
	}
	return append(line, plotter.XY{X: end, Y: 100})
}

// hasLogarithmicBins reports whether the bins grow by more than the rounding of their edges explains.
func (d *distribution) hasLogarithmicBins() bool {
	e, n := d.binEdges, len(d.binEdges)
	return n > 3 && e[n-1]-e[n-2] > 2*(e[2]-e[1])
}

// upperEdge returns the largest value of a bin. Logarithmic bins can follow one for the values that are exactly 0.
func (d *distribution) upperEdge(bin int) float64 {
	if d.binEdges[bin] == 0 && d.hasLogarithmicBins() {
		return 0
	}
	return d.binEdges[bin+1]
}

// addTooltips gives each bin a tooltip with its range and its share of the observations.
func (d *distribution) addTooltips(area draw.Canvas, p *plot.Plot) {
	sum := 0.0
	for i, share := range d.binFractions {
		sum += share
		low, high := d.binEdges[i], d.upperEdge(i)
		span := format.Interval(low, high, d.unit)
		if high == 0 {
			span = "exactly 0"
		}
		addTooltip(Strip(area, p, low, d.binEdges[i+1]), fmt.Sprintf("%s: %s\nat most %s: %s",
			span, format.Percent(share), format.Quantity(high, d.unit), format.Percent(min(sum, 1))))
	}
}
