package plot

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A TimeChart plots several time series in one figure, with markers for faults and other events.
type TimeChart struct {
	Unit    string
	Lines   []ChartLine
	Markers []Marker
	XAxis   TimeAxis
	yLimit  float64 // value at which the y axis ends if a line exceeds it; 0 if the axis covers all values
}

// NewTimeChart returns a chart of a scenario's run that marks the warm-up, the faults and the end of
// the load.
func NewTimeChart(about *result.About, unit string, lines ...ChartLine) *TimeChart {
	faults := slices.Clone(about.Faults)
	rackNoun := about.RackNoun()
	for i := range faults {
		faults[i] = *faults[i].WithRackNoun(rackNoun)
	}
	return &TimeChart{
		Unit:    unit,
		Lines:   lines,
		Markers: append(FaultMarkers(faults), phaseMarkers(about)...),
		XAxis:   TimeAxisOf(about.Clock()),
	}
}

// A TimeAxis defines how a chart labels time.
type TimeAxis struct {
	label      string
	ticker     plot.Ticker
	formatTime func(at float64) string // formats a time given in seconds since the start of the run
}

// TimeAxisOf returns an axis that shows times in the same way as the text of a report.
func TimeAxisOf(clock result.Clock) TimeAxis {
	const minClockAxisLength = 2 * time.Minute // A shorter run would have fewer than two ticks.
	label := func(at float64) string { return clock.Format(secondsToDuration(at)) }
	switch {
	case clock.HasTimeOfDay && clock.RunLength >= minClockAxisLength:
		return TimeOfDayAxis(clock.StartTimeOfDay, clock.Format)
	case clock.RunLength > 24*time.Hour:
		return TimeAxis{"time since start [h]", LinearTicks{Unit: DisplayUnit{1. / 3600, "h"}}, label}
	case clock.RunLength >= time.Hour:
		return TimeAxis{"time since start [hh:mm]", timeOfDayTicks{}, label}
	case clock.RunLength >= format.MinRunLengthInMinutes:
		return TimeAxis{"time since start [min]", LinearTicks{Unit: DisplayUnit{1. / 60, "min"}}, label}
	}
	return TimeAxis{
		"time since start [s]",
		LinearTicks{},
		func(at float64) string { return format.TimeInRun(secondsToDuration(at), 0) },
	}
}

// TimeOfDayAxis returns an axis with the times of day of a run that begins at start. formatTime formats a time since
// the start of the run.
func TimeOfDayAxis(start time.Duration, formatTime func(time.Duration) string) TimeAxis {
	label := func(at float64) string { return formatTime(secondsToDuration(at)) }
	return TimeAxis{"time of day", timeOfDayTicks{start}, label}
}

// A ChartLine is one time series in a chart, with its label and style.
type ChartLine struct {
	*TimeSeries
	Label          string
	Colour         color.NRGBA
	BandColour     color.NRGBA // fill color of the line's min-max band; fully transparent for no band
	BandLegendNoun string      // noun that completes the band's legend text, such as "runs" in "range over runs"
	DashPattern    []vg.Length
}

// addRangeOverRuns gives the line a band if the result has several runs.
func (l *ChartLine) addRangeOverRuns(set *result.Set, colour color.NRGBA) {
	if set.Replications > 1 {
		l.BandColour = colour
		l.BandLegendNoun = runNoun(set) + "s"
	}
}

// timeChartHeight is the height of a time chart's panel, in points.
const timeChartHeight = 145

// yAxisHeadroomFactor is the height of the y axis relative to the highest value.
const yAxisHeadroomFactor = 1.05

// maxTooltips is the maximum number of tooltips along a chart's time axis.
const maxTooltips = 120

// ToFigure returns the chart as a Figure, or nil if none of its lines has a value.
func (ch *TimeChart) ToFigure(name, title, subtitle string) *Figure {
	ch.Lines = slices.DeleteFunc(ch.Lines, func(l ChartLine) bool { return !l.hasValues() })
	if len(ch.Lines) == 0 {
		return nil
	}
	f := &Figure{Name: name, Title: title, Subtitle: subtitle, Width: FigureWidth, Height: timeChartHeight}
	f.LegendEntries = ch.Legend()
	f.StackPanels([]*plot.Plot{ch.BuildPanel()}, ch.Markers)
	return f
}

// Legend returns an entry for each line and each visible band.
func (ch *TimeChart) Legend() (entries []LegendEntry) {
	for _, l := range ch.Lines {
		entries = append(entries, LineLegend(l.Label, l.Colour, l.DashPattern...))
		if l.BandColour.A > 0 {
			entries = append(entries, AreaLegend("range over "+l.BandLegendNoun, l.BandColour))
		}
	}
	return entries
}

// linkTimeAxis records where the time axis of p is drawn, for the cursor of the replay.
func linkTimeAxis(area draw.Canvas, p *plot.Plot) {
	sheetOf(area).timeAxis = fmt.Sprintf("%g %g %.5g %.5g", p.X.Min, p.X.Max, area.Min.X, area.Max.X)
}

// newTimePanel returns a panel with the chart's time axis and markers, but without ranges or data.
func (ch *TimeChart) newTimePanel() *plot.Plot {
	p := NewPanel()
	p.X.Label.Text = ch.XAxis.label
	p.X.Tick.Marker = ch.XAxis.ticker
	p.Add(markerList(ch.Markers), PlotterFunc(linkTimeAxis))
	return p
}

// fitValueAxis makes the y axis reach from 0 to just above a peak. Adding a line afterwards can extend it.
func (ch *TimeChart) fitValueAxis(p *plot.Plot, peak float64) {
	unit := displayUnitFor(ch.Unit, peak)
	p.Y.Label.Text = unit.name()
	p.Y.Tick.Marker = LinearTicks{Unit: unit}
	p.Y.Min = 0
	p.Y.Max = cmp.Or(peak*yAxisHeadroomFactor, 1/unit.factor)
	if ch.Unit == "partitions" || ch.Unit == "records" || ch.Unit == "members" {
		p.Y.Max = max(p.Y.Max, 5) // Extend the axis to at least 5, so that a count gets whole-number ticks.
	}
}

// BuildPanel returns the axes, markers and lines of the chart, which must have a line.
func (ch *TimeChart) BuildPanel() *plot.Plot {
	p := ch.newTimePanel()
	for _, l := range ch.Lines {
		if l.BandColour.A > 0 {
			p.Add(&plotter.Polygon{XYs: l.bandOutlines(), Color: l.BandColour})
		}
	}
	for _, l := range ch.Lines {
		p.X.Min = min(p.X.Min, l.TimesSeconds[0])
		for _, segment := range l.segments(l.MeanValues) {
			p.Add(&plotter.Line{XYs: segment, Color: l.Colour, Width: 1.4, Dashes: l.DashPattern})
		}
	}
	p.Add(PlotterFunc(ch.addTooltips))

	peak := max(0, p.Y.Max)
	ch.fitValueAxis(p, min(peak, cmp.Or(ch.yLimit, peak)))
	return p
}

// addTooltips divides the chart into vertical strips, and gives each a tooltip with its values.
func (ch *TimeChart) addTooltips(area draw.Canvas, p *plot.Plot) {
	times := lists.Filter(ch.Lines[0].TimesSeconds, func(at float64) bool { return at <= p.X.Max })
	stride := (len(times) + maxTooltips - 1) / maxTooltips
	step := (p.X.Max - p.X.Min) / float64(max(len(times)-1, 1)) * float64(stride)
	for i := 0; i < len(times); i += stride {
		addTooltip(Strip(area, p, times[i]-step/2, times[i]+step/2), ch.tooltipText(i, times[i], step))
	}
}

// tooltipText returns the tooltip for sample i, with one line per series and per fault or alert
// event. It returns "" if no series has a value there.
func (ch *TimeChart) tooltipText(i int, at, step float64) string {
	lines := []string{"at " + ch.XAxis.formatTime(at)}
	for k := range ch.Lines {
		l := &ch.Lines[k]
		if i >= len(l.MeanValues) || math.IsNaN(l.MeanValues[i]) {
			continue
		}
		text := l.Label + " " + formatChartValue(l.MeanValues[i], ch.Unit)
		if l.MinValues != nil && l.MinValues[i] < l.MaxValues[i] {
			text += " (" + format.Interval(l.MinValues[i], l.MaxValues[i], ch.Unit) + ")"
		}
		lines = append(lines, text)
	}
	if len(lines) == 1 {
		return ""
	}
	return strings.Join(append(lines, ch.describeEvents(at, step)...), "\n")
}

// describeEvents returns a line for each marked event that began or ended in the interval (at−step, at], in seconds.
func (ch *TimeChart) describeEvents(at, step float64) (lines []string) {
	for _, m := range ch.Markers {
		switch {
		case m.description == "":
		case m.start > at-step && m.start <= at:
			lines = append(lines, m.description+" begins at "+ch.XAxis.formatTime(m.start))
		case m.end > at-step && m.end <= at:
			lines = append(lines, m.description+" ends at "+ch.XAxis.formatTime(m.end))
		}
	}
	return lines
}

// formatChartValue formats a value with its unit, shortening "records/s" to "/s".
func formatChartValue(v float64, unit string) string {
	if unit == "records/s" {
		return format.Number(v) + "/s"
	}
	return format.Quantity(v, unit)
}
