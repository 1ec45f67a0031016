package plot

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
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
		return TimeAxis{"time since start [h]", hourTicks{}, label}
	case clock.RunLength >= time.Hour:
		return TimeAxis{"time since start [hh:mm]", timeOfDayTicks{}, label}
	case clock.RunLength >= format.MinRunLengthInMinutes:
		return TimeAxis{"time since start [min]", minuteTicks{}, label}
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

// yAxisHeadroomFactor is the height of the y axis relative to the highest value.
const yAxisHeadroomFactor = 1.05

// maxTooltips is the maximum number of tooltips along a chart's time axis.
const maxTooltips = 120

// ToFigure returns the chart as a Figure, or nil if none of its lines has a value.
func (ch *TimeChart) ToFigure(name, title, subtitle string) *Figure {
	shown := ch.Lines[:0]
	for _, l := range ch.Lines {
		if l.TimeSeries != nil && l.hasValues() {
			shown = append(shown, l)
		}
	}
	ch.Lines = shown
	if len(shown) == 0 {
		return nil
	}
	f := &Figure{Name: name, Title: title, Subtitle: subtitle, Width: FigureWidth, Height: timeChartHeight}
	f.LegendEntries = ch.Legend()
	ch.attachPanel(f, ch.BuildPanel(), ch.tooltips)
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

// attachPanel makes a figure draw a panel below the labels of the chart's markers. The figure must
// already have its legend.
func (ch *TimeChart) attachPanel(f *Figure, p *plot.Plot, tooltips func(*plot.Plot, draw.Canvas) []tooltip) {
	lane := newLabelLane(p, ch.Markers)
	f.Height += lane.height() + f.extraLegendHeight()
	f.Draw = func(c draw.Canvas) {
		body := draw.Crop(c, 0, 0, 0, -lane.height())
		p.Draw(body)
		area := p.DataCanvas(body)
		lane.draw(area)
		f.setTimeAxis(p, area)
	}
	f.tooltips = func(c draw.Canvas) []tooltip {
		return tooltips(p, p.DataCanvas(draw.Crop(c, 0, 0, 0, -lane.height())))
	}
}

// setTimeAxis records where the time axis of p was drawn.
func (f *Figure) setTimeAxis(p *plot.Plot, area draw.Canvas) {
	f.timeAxis = fmt.Sprintf("%g %g %.5g %.5g", p.X.Min, p.X.Max, area.Min.X.Points(), area.Max.X.Points())
}

// yAxisUnitAndMax returns the display unit of the y axis and the largest value drawn. A line's
// min-max band is included only if the band is visible.
func (ch *TimeChart) yAxisUnitAndMax() (m DisplayUnit, maxValue float64) {
	for i := range ch.Lines {
		if l := &ch.Lines[i]; l.BandColour.A > 0 {
			maxValue = max(maxValue, maxOrZero(l.MaxValues))
		} else {
			maxValue = max(maxValue, maxOrZero(l.MeanValues))
		}
	}
	if ch.yLimit > 0 {
		maxValue = min(maxValue, ch.yLimit)
	}
	return DisplayUnitFor(ch.Unit, maxValue), maxValue
}

// newTimePanel returns a panel with the chart's axes, grid and markers, but without ranges or data.
func (ch *TimeChart) newTimePanel(yUnit DisplayUnit) *plot.Plot {
	p := NewPanel()
	p.X.Label.Text = ch.XAxis.label
	p.Y.Label.Text = yUnit.name()
	p.X.Tick.Marker = ch.XAxis.ticker
	p.Y.Tick.Marker = LinearTicks{}
	p.Add(NewGrid())
	for i := range ch.Markers {
		p.Add(&ch.Markers[i])
	}
	return p
}

// BuildPanel returns the axes, markers and lines of the chart, which must have a line.
func (ch *TimeChart) BuildPanel() *plot.Plot {
	m, maxValue := ch.yAxisUnitAndMax()
	p := ch.newTimePanel(m)
	first := &ch.Lines[0]
	p.X.Min, p.X.Max = first.TimesSeconds[0], first.TimesSeconds[0]
	for i := range ch.Lines {
		p.X.Min = min(p.X.Min, ch.Lines[i].TimesSeconds[0])
		p.X.Max = max(p.X.Max, ch.Lines[i].lastTimeWithValue())
	}
	p.Y.Min, p.Y.Max = 0, maxValue*m.ConversionFactor*yAxisHeadroomFactor
	if p.Y.Max == 0 {
		p.Y.Max = 1
	}
	if m.symbol == "partitions" || m.symbol == "records" || m.symbol == "members" {
		p.Y.Max = max(p.Y.Max, 5) // Extend the axis to at least 5, so that a count gets whole-number ticks.
	}
	yMax := p.Y.Max
	for i := range ch.Lines {
		if l := &ch.Lines[i]; l.BandColour.A > 0 {
			p.Add(&rangeBand{TimeSeries: l.TimeSeries, scale: m.ConversionFactor, colour: l.BandColour})
		}
	}
	for i := range ch.Lines {
		l := &ch.Lines[i]
		p.Add(l.TimeSeries.lineSegments(m.ConversionFactor, draw.LineStyle{
			Color: l.Colour, Width: 1.4, Dashes: l.DashPattern,
		})...)
	}
	p.Y.Max = yMax // Restore the limit, because adding a line extends the axis to its highest value.
	return p
}

// tooltips divides the chart into vertical strips and returns a tooltip with the values in each.
func (ch *TimeChart) tooltips(p *plot.Plot, c draw.Canvas) []tooltip {
	x, _ := p.Transforms(&c)
	first := &ch.Lines[0]
	last := 0
	for last+1 < len(first.TimesSeconds) && first.TimesSeconds[last+1] <= p.X.Max {
		last++
	}
	stride := (last + maxTooltips) / maxTooltips
	var out []tooltip
	for i := 0; i <= last; i += stride {
		at := first.TimesSeconds[i]
		step := (p.X.Max - p.X.Min) / math.Max(float64(last), 1) * float64(stride)
		box := vg.Rectangle{
			Min: vg.Point{X: max(x(at-step/2), c.Min.X), Y: c.Min.Y},
			Max: vg.Point{X: min(x(at+step/2), c.Max.X), Y: c.Max.Y},
		}
		if text := ch.tooltipText(i, at, step); box.Max.X > box.Min.X && text != "" {
			out = append(out, tooltip{box, text})
		}
	}
	return out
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
		if l.MinValues[i] < l.MaxValues[i] {
			text += " (" + format.Interval(l.MinValues[i], l.MaxValues[i], ch.Unit) + ")"
		}
		lines = append(lines, text)
	}
	if len(lines) == 1 {
		return ""
	}
	for k := range ch.Markers {
		if event := ch.Markers[k].describeEventAt(at, step, ch.XAxis.formatTime); event != "" {
			lines = append(lines, event)
		}
	}
	return strings.Join(lines, "\n")
}

// formatChartValue formats a value with its unit, shortening "records/s" to "/s".
func formatChartValue(v float64, unit string) string {
	if unit == "records/s" {
		return format.Number(v) + "/s"
	}
	return format.Quantity(v, unit)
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

// A verticalLine marks a value in a distribution plot, with an optional label.
type verticalLine struct {
	x        float64
	label    string
	labelRow int // text row of the label: 0 is the top row; negative rows count from the bottom
	style    draw.LineStyle
}

// Plot implements plot.Plotter.
func (v *verticalLine) Plot(c draw.Canvas, p *plot.Plot) {
	if v.x < p.X.Min || v.x > p.X.Max {
		return
	}
	x, _ := p.Transforms(&c)
	at := x(v.x)
	c.StrokeLine2(v.style, at, c.Min.Y, at, c.Max.Y)
	style := TextStyle(TickFontSize, v.style.Color, false)
	left := at + 3
	if width := style.Width(v.label); left+width > c.Max.X {
		left = max(at-3-width, c.Min.X)
	}
	top := c.Max.Y - vg.Length(1+10*v.labelRow)
	if v.labelRow < 0 {
		top = c.Min.Y - vg.Length(10*v.labelRow) + 1
	}
	if v.label != "" {
		drawLabel(c, style, vg.Point{X: left, Y: top}, v.label)
	}
}

type histogramBars struct {
	binEdges, heights []float64
	colour            color.Color
}

// Plot implements plot.Plotter.
func (b *histogramBars) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	c.SetColor(b.colour)
	for i, share := range b.heights {
		if share <= 0 {
			continue
		}
		left, right := x(b.binEdges[i]), x(b.binEdges[i+1])
		if right-left < 1.5 { // Widen a very narrow bar so that it stays visible.
			left, right = (left+right)/2-0.75, (left+right)/2+0.75
		}
		c.Fill(vg.Rectangle{
			Min: vg.Point{X: left, Y: c.Min.Y}, Max: vg.Point{X: right, Y: max(y(share), c.Min.Y+0.5)},
		}.Path())
	}
}

// StackPanels makes a figure draw panels one below the other, with the time axis of the last.
func (f *Figure) StackPanels(panels []*plot.Plot, markers []Marker) {
	const panelGapPoints = 6
	last := panels[len(panels)-1]
	for _, p := range panels[:len(panels)-1] {
		p.X = last.X
		p.X.Label.Text = ""
	}
	lane := newLabelLane(panels[0], markers)
	f.Height += lane.height() + f.extraLegendHeight()
	f.Draw = func(c draw.Canvas) {
		tiles := draw.Tiles{Rows: len(panels), Cols: 1, PadTop: lane.height(), PadY: panelGapPoints}
		rows := plot.Align(slices.Collect(slices.Chunk(panels, 1)), tiles, c)
		for i, p := range panels {
			p.Draw(rows[i][0])
		}
		lane.draw(panels[0].DataCanvas(rows[0][0]))
	}
}
