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

// A timeChart plots several time series in one figure, with markers for faults and other events.
type timeChart struct {
	unit    string
	lines   []chartLine
	markers []marker
	xAxis   timeAxis
	yLimit  float64 // value at which the y axis ends if a line exceeds it; 0 if the axis covers all values
}

// newTimeChart returns a chart of a scenario's run that marks the warm-up, the faults and the end of
// the load.
func newTimeChart(about *result.About, unit string, lines ...chartLine) *timeChart {
	faults := slices.Clone(about.Faults)
	rackNoun := about.RackNoun()
	for i := range faults {
		faults[i] = *faults[i].WithRackNoun(rackNoun)
	}
	return &timeChart{
		unit:    unit,
		lines:   lines,
		markers: append(faultMarkers(faults), phaseMarkers(about)...),
		xAxis:   timeAxisOf(about.Clock()),
	}
}

// A timeAxis defines how a chart labels time.
type timeAxis struct {
	label      string
	ticker     plot.Ticker
	formatTime func(at float64) string // formats a time given in seconds since the start of the run
}

// timeAxisOf returns an axis that shows times in the same way as the text of a report.
func timeAxisOf(clock result.Clock) timeAxis {
	const minClockAxisLength = 2 * time.Minute // A shorter run would have fewer than two ticks.
	label := func(at float64) string { return clock.Format(secondsToDuration(at)) }
	switch {
	case clock.HasTimeOfDay && clock.RunLength >= minClockAxisLength:
		return timeAxis{"time of day", timeOfDayTicks{clock.StartTimeOfDay}, label}
	case clock.RunLength > 24*time.Hour:
		return timeAxis{"time since start [h]", hourTicks{}, label}
	case clock.RunLength >= time.Hour:
		return timeAxis{"time since start [hh:mm]", timeOfDayTicks{}, label}
	case clock.RunLength >= format.MinRunLengthInMinutes:
		return timeAxis{"time since start [min]", minuteTicks{}, label}
	}
	return timeAxis{
		"time since start [s]",
		linearTicks{},
		func(at float64) string { return format.TimeInRun(secondsToDuration(at), 0) },
	}
}

// A chartLine is one time series in a chart, with its label and style.
type chartLine struct {
	*timeSeries
	label          string
	colour         color.NRGBA
	bandColour     color.NRGBA // fill color of the line's min-max band; fully transparent for no band
	bandLegendNoun string      // noun that completes the band's legend text, such as "runs" in "range over runs"
	dashPattern    []vg.Length
}

// yAxisHeadroomFactor is the height of the y axis relative to the highest value.
const yAxisHeadroomFactor = 1.05

// maxTooltips is the maximum number of tooltips along a chart's time axis.
const maxTooltips = 120

// toFigure returns the chart as a Figure, or nil if none of its lines has a value.
func (ch *timeChart) toFigure(name, title, subtitle string) *Figure {
	shown := ch.lines[:0]
	for _, l := range ch.lines {
		if l.timeSeries != nil && l.hasValues() {
			shown = append(shown, l)
		}
	}
	ch.lines = shown
	if len(shown) == 0 {
		return nil
	}
	f := &Figure{Name: name, Title: title, Subtitle: subtitle, width: figureWidth, height: timeChartHeight}
	f.legendEntries = ch.legend()
	ch.attachPanel(f, ch.buildPanel(), ch.tooltips)
	return f
}

func (ch *timeChart) legend() (entries []legendEntry) {
	for _, l := range ch.lines {
		entries = append(entries, lineLegend(l.label, l.colour, l.dashPattern...))
		if l.bandColour.A > 0 {
			entries = append(entries, areaLegend("range over "+l.bandLegendNoun, l.bandColour))
		}
	}
	return entries
}

// attachPanel makes a figure draw a panel below the labels of the chart's markers. The figure must
// already have its legend.
func (ch *timeChart) attachPanel(f *Figure, p *plot.Plot, tooltips func(*plot.Plot, draw.Canvas) []tooltip) {
	lane := newLabelLane(p, ch.markers)
	f.height += lane.height() + f.extraLegendHeight()
	f.draw = func(c draw.Canvas) {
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
func (ch *timeChart) yAxisUnitAndMax() (m displayUnit, maxValue float64) {
	for i := range ch.lines {
		if l := &ch.lines[i]; l.bandColour.A > 0 {
			maxValue = max(maxValue, maxOrZero(l.maxValues))
		} else {
			maxValue = max(maxValue, maxOrZero(l.meanValues))
		}
	}
	if ch.yLimit > 0 {
		maxValue = min(maxValue, ch.yLimit)
	}
	return displayUnitFor(ch.unit, maxValue), maxValue
}

// newTimePanel returns a panel with the chart's axes, grid and markers, but without ranges or data.
func (ch *timeChart) newTimePanel(yUnit displayUnit) *plot.Plot {
	p := newPanel()
	p.X.Label.Text = ch.xAxis.label
	p.Y.Label.Text = yUnit.name()
	p.X.Tick.Marker = ch.xAxis.ticker
	p.Y.Tick.Marker = linearTicks{}
	p.Add(newGrid())
	for i := range ch.markers {
		p.Add(&ch.markers[i])
	}
	return p
}

func (ch *timeChart) buildPanel() *plot.Plot {
	m, maxValue := ch.yAxisUnitAndMax()
	p := ch.newTimePanel(m)
	first := &ch.lines[0]
	p.X.Min, p.X.Max = first.timesSeconds[0], first.timesSeconds[0]
	for i := range ch.lines {
		p.X.Min = min(p.X.Min, ch.lines[i].timesSeconds[0])
		p.X.Max = max(p.X.Max, ch.lines[i].lastTimeWithValue())
	}
	p.Y.Min, p.Y.Max = 0, maxValue*m.conversionFactor*yAxisHeadroomFactor
	if p.Y.Max == 0 {
		p.Y.Max = 1
	}
	if m.symbol == "partitions" || m.symbol == "records" || m.symbol == "members" {
		p.Y.Max = max(p.Y.Max, 5) // Extend the axis to at least 5, so that a count gets whole-number ticks.
	}
	yMax := p.Y.Max
	for i := range ch.lines {
		if l := &ch.lines[i]; l.bandColour.A > 0 {
			p.Add(l.timeSeries.toRangeBand(m.conversionFactor, l.bandColour))
		}
	}
	for i := range ch.lines {
		l := &ch.lines[i]
		p.Add(l.timeSeries.lineSegments(m.conversionFactor, draw.LineStyle{
			Color: l.colour, Width: 1.4, Dashes: l.dashPattern,
		})...)
	}
	p.Y.Max = yMax // Restore the limit, because adding a line extends the axis to its highest value.
	return p
}

// tooltips divides the chart into vertical strips and returns a tooltip with the values in each.
func (ch *timeChart) tooltips(p *plot.Plot, c draw.Canvas) []tooltip {
	x, _ := p.Transforms(&c)
	first := &ch.lines[0]
	last := 0
	for last+1 < len(first.timesSeconds) && first.timesSeconds[last+1] <= p.X.Max {
		last++
	}
	stride := (last + maxTooltips) / maxTooltips
	if stride == 0 {
		stride = 1
	}
	var out []tooltip
	for i := 0; i <= last; i += stride {
		at := first.timesSeconds[i]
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
func (ch *timeChart) tooltipText(i int, at, step float64) string {
	lines := []string{"at " + ch.xAxis.formatTime(at)}
	for k := range ch.lines {
		l := &ch.lines[k]
		if i >= len(l.meanValues) || math.IsNaN(l.meanValues[i]) {
			continue
		}
		text := l.label + " " + formatChartValue(l.meanValues[i], ch.unit)
		if l.minValues[i] < l.maxValues[i] {
			text += " (" + format.Interval(l.minValues[i], l.maxValues[i], ch.unit) + ")"
		}
		lines = append(lines, text)
	}
	if len(lines) == 1 {
		return ""
	}
	for k := range ch.markers {
		if event := ch.markers[k].describeEventAt(at, step, ch.xAxis.formatTime); event != "" {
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
	c.SetColor(labelBackground)
	c.Fill(vg.Rectangle{
		Min: vg.Point{X: at.X - 1, Y: at.Y - style.Font.Size},
		Max: vg.Point{X: at.X + style.Width(text) + 1, Y: at.Y + 1},
	}.Path())
	c.FillText(style, at, text)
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
	style := textStyle(tickFontSize, v.style.Color, false)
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

// histogramBars draws the bars of a histogram.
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
