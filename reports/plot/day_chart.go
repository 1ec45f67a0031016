package plot

import (
	"math"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// The layout of a DayChart, in points.
const (
	dayTitleHeight  = 20
	dayCurveHeight  = 32
	dayEventsHeight = 9
	dayPanelHeight  = dayTitleHeight + dayCurveHeight + dayEventsHeight
	dayAxisHeight   = 19 // The title of the axis also uses the margin.
	dayLeftMargin   = 43
	dayRightMargin  = 4
)

// A dayChart draws panels one below the other, on one time axis.
type dayChart struct {
	*TimeChart // has the time axis and the markers
	grid       result.Grid
	panels     []dayPanel
	scale      *plot.Plot // maps times to positions, and is not drawn
	lane       *labelLane
}

// DayChart plots the traffic, consumers, lag and under-replicated partitions of a long run, and marks its faults,
// rebalances and unclean elections. It shows the highest value of any run, as the key figures do. lagLabel selects a
// group, as in "{group=billing}". DayChart returns nil for a short run, and for a result without time series.
func DayChart(set *result.Set, lagLabel string) *Figure {
	if !HasDayChart(set) {
		return nil
	}
	ch := &dayChart{TimeChart: NewTimeChart(&set.About, ""), grid: set.Grid, panels: dayPanels(set, lagLabel)}
	caption := "Steps of " + format.RoundedDuration(set.Grid.Step)
	if set.Replications > 1 {
		caption += ", each with the highest value of " + format.Count(set.Replications, runNoun(set))
	}
	return ch.figure("day", "Traffic, consumers, lag and replication", caption, 0)
}

// HasDayChart reports whether a result is long, and has a time series of its traffic.
func HasDayChart(set *result.Set) bool {
	return set.About.Duration >= result.MinLongRun && set.Grid.Count >= 2 &&
		maxOrZero(highestValues(set, metricname.RecordsGenerated, nil)) > 0
}

// figure returns the chart from the given second on, or nil if it has no panels.
func (ch *dayChart) figure(name, title, caption string, from float64) *Figure {
	if len(ch.panels) == 0 {
		return nil
	}
	ch.scale = plot.New()
	ch.scale.X.Min = from
	ch.scale.X.Max = ch.timeOf(ch.grid.Count - 1)
	ch.lane = newLabelLane(ch.scale, ch.Markers, FigureWidth-2*marginPoints-dayLeftMargin-dayRightMargin)

	return &Figure{
		Name:        name,
		Title:       title,
		Subtitle:    caption,
		HTMLCaption: caption,
		Width:       FigureWidth,
		Height:      ch.lane.height() + dayPanelHeight*vg.Length(len(ch.panels)) + dayAxisHeight,
		Draw:        ch.draw,
	}
}

// timeOf returns the time of a point of the grid, in seconds.
func (ch *dayChart) timeOf(point int) float64 { return max(0, ch.grid.At(point).Seconds()) }

func (ch *dayChart) xOf(c draw.Canvas, point int) vg.Length {
	return c.X(max(0, ch.scale.X.Norm(ch.timeOf(point))))
}

func (ch *dayChart) draw(body draw.Canvas) {
	area := draw.Crop(body, dayLeftMargin, -dayRightMargin, dayAxisHeight, -ch.lane.height())
	ch.drawTimeAxis(area)
	ch.addTooltips(area)
	linkTimeAxis(area, ch.scale)
	markerList(ch.Markers).Plot(area, ch.scale)
	ch.lane.draw(area)
	for i := range ch.panels {
		c := area
		c.Max.Y -= dayPanelHeight*vg.Length(i) + dayTitleHeight
		c.Min.Y = c.Max.Y - dayCurveHeight
		ch.drawPanel(c, &ch.panels[i])
	}
}

func (ch *dayChart) drawTimeAxis(area draw.Canvas) {
	style := TextStyle(TickFontSize, MutedColour, false)
	style.XAlign = draw.XCenter
	area.FillText(style, vg.Point{X: area.Center().X, Y: area.Min.Y - 15}, ch.XAxis.label)
	style.Handler = tickHandler{style.Handler}
	for _, tick := range ch.XAxis.ticker.Ticks(ch.scale.X.Min, ch.scale.X.Max) {
		x := area.X(ch.scale.X.Norm(tick.Value))
		area.StrokeLine2(draw.LineStyle{Color: GridColour, Width: 0.4}, x, area.Min.Y, x, area.Max.Y)
		area.FillText(style, vg.Point{X: x, Y: area.Min.Y - 1}, tick.Label)
	}
}

// drawPanel draws a panel's curve in c, its title above c and its events below c.
func (ch *dayChart) drawPanel(c draw.Canvas, p *dayPanel) {
	top := max(maxOrZero(p.values), p.limit)
	drawValueAxis(c, top, p.unit)
	titleEnd := c.Max.X
	if p.limit > 0 {
		y := c.Y(p.limit / top)
		line := draw.LineStyle{Color: Orange, Width: 1, Dashes: []vg.Length{5, 2}}
		c.StrokeLine2(line, c.Min.X, y, c.Max.X, y)
		key := drawPanelKey(c, "objective "+format.Seconds(p.limit))
		c.StrokeLine2(line, key.X-10, key.Y, key.X+2, key.Y)
		titleEnd = key.X - 14
	}
	if top > 0 {
		ch.drawCurve(c, p, top)
	}
	if len(p.events.counts) > 0 {
		key := drawPanelKey(c, p.events.name)
		p.events.drawSymbol(c, key)
		titleEnd = key.X - 8
	}
	for i, count := range p.events.counts {
		if count > 0 && i < ch.grid.Count {
			p.events.drawSymbol(c, vg.Point{X: (ch.xOf(c, i-1) + ch.xOf(c, i)) / 2, Y: c.Min.Y - dayEventsHeight/2.})
		}
	}
	title := TextStyle(LabelFontSize, TextColour, true)
	at := vg.Point{X: c.Min.X - dayLeftMargin, Y: c.Max.Y + dayTitleHeight - 1}
	drawLabel(c, title, at, p.title)
	at.X += title.Width(p.title) + 5
	note := TextStyle(LabelFontSize, MutedColour, false)
	drawLabel(c, note, at, Ellipsize(note, p.note, titleEnd-at.X))
}

// drawValueAxis labels the bottom of a panel with 0, and its top with the given value.
func drawValueAxis(c draw.Canvas, top float64, unit string) {
	style := TextStyle(TickFontSize, MutedColour, false)
	style.XAlign = draw.XRight
	style.YAlign = draw.YCenter
	c.StrokeLine2(draw.LineStyle{Color: MutedColour, Width: 0.5}, c.Min.X, c.Min.Y, c.Max.X, c.Min.Y)
	c.FillText(style, vg.Point{X: c.Min.X - 3, Y: c.Min.Y}, "0")
	if top == 0 {
		return
	}
	label := format.WholeNumber(top)
	switch {
	case unit == "s":
		label = format.ApproximateQuantity(top, unit)
	case strings.HasPrefix(unit, "records"):
		label = formatTick(format.RoundSignificant(top, 2), unit)
	}
	c.StrokeLine2(draw.LineStyle{Color: GridColour, Width: 0.4}, c.Min.X, c.Max.Y, c.Max.X, c.Max.Y)
	c.FillText(style, vg.Point{X: c.Min.X - 3, Y: c.Max.Y}, label)
}

// drawPanelKey writes text at the right end of a panel's title, and returns the place for its symbol.
func drawPanelKey(c draw.Canvas, text string) vg.Point {
	style := TextStyle(TickFontSize, TextColour, false)
	at := vg.Point{X: c.Max.X - style.Width(text), Y: c.Max.Y + dayTitleHeight - 2}
	drawLabel(c, style, at, text)
	return vg.Point{X: at.X - 6, Y: at.Y - TickFontSize/2 - 1}
}

// drawCurve draws the values of a panel as a line above a shaded area. top is the value at the top of c.
func (ch *dayChart) drawCurve(c draw.Canvas, p *dayPanel, top float64) {
	var points []vg.Point
	for i, v := range p.values {
		if math.IsNaN(v) {
			continue
		}
		if p.isStepped {
			points = append(points, vg.Point{X: ch.xOf(c, i-1), Y: c.Y(v / top)})
		}
		points = append(points, vg.Point{X: ch.xOf(c, i), Y: c.Y(v / top)})
	}
	shade := p.colour
	shade.A = 0x33
	base := []vg.Point{{X: points[len(points)-1].X, Y: c.Min.Y}, {X: points[0].X, Y: c.Min.Y}}
	c.FillPolygon(shade, append(base, points...))
	c.StrokeLines(draw.LineStyle{Color: p.colour, Width: 1.2}, points)
}

func (e *dayEvents) drawSymbol(c draw.Canvas, at vg.Point) {
	if e.isRare {
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: Orange, Radius: 4.5, Shape: draw.PyramidGlyph{}}, at)
		return
	}
	c.StrokeLine2(draw.LineStyle{Color: TextColour, Width: 0.5}, at.X, at.Y-2.5, at.X, at.Y+2.5)
}

// addTooltips divides the chart into vertical strips, and gives each a tooltip with its peaks and events.
func (ch *dayChart) addTooltips(area draw.Canvas) {
	last := ch.grid.Count - 1
	stride := (last + maxTooltips - 1) / maxTooltips
	for from := 0; from < last; from += stride {
		to := min(from+stride, last)
		addTooltip(Strip(area, ch.scale, ch.timeOf(from), ch.timeOf(to)), ch.describeSteps(from, to))
	}
}

// describeSteps returns the tooltip for the time between two points.
func (ch *dayChart) describeSteps(from, to int) string {
	start, end := ch.timeOf(from), ch.timeOf(to)
	lines := []string{ch.XAxis.formatTime(start) + " to " + ch.XAxis.formatTime(end)}
	for i := range ch.panels {
		p := &ch.panels[i]
		lines = append(lines, p.title+": "+formatChartValue(maxOrZero(p.values[from+1:to+1]), p.unit))
		count := 0
		for k := from + 1; k <= to && k < len(p.events.counts); k++ {
			count += p.events.counts[k]
		}
		if count > 0 {
			lines = append(lines, format.Capitalize(p.events.name)+": up to "+format.Int(count))
		}
	}
	return strings.Join(append(lines, ch.describeEvents(end, end-start)...), "\n")
}
