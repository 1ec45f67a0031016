package plot

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
)

const (
	// minVisibleFraction is the part of a chart's height that a reason must reach to be drawn.
	minVisibleFraction = 0.01
	// maxTimelineSeconds is ten years. Only a damaged file has a longer timeline.
	maxTimelineSeconds = 10 * 365 * 24 * 3600
	// bandNumberSize is the width and height of the number that identifies a band, in points.
	bandNumberSize = 10
)

// WaitChart plots the longest wait of each interval of a run as a stack of its reasons, with the
// largest at the bottom. The bands are numbered as in the legend, so that they can be identified without
// color. It returns nil if the timeline is nil or empty.
func WaitChart(about *result.About, t *wait.Timeline, name, title, caption string) *Figure {
	stack := newWaitStack(t)
	if stack == nil {
		return nil
	}
	f := &Figure{Name: name, Title: title, HTMLCaption: caption, Width: FigureWidth, Height: timeChartHeight}
	f.Subtitle = Ellipsize(TextStyle(subtitleFontSize, MutedColour, false), caption, FigureWidth-2*marginPoints)
	for i := range stack.bands {
		f.LegendEntries = append(f.LegendEntries, numberedLegend(i+1, stack.bands[i].Label, stack.bands[i].Colour))
	}
	ch := NewTimeChart(about, "s", stack.bands...)
	unit := DisplayUnitFor("s", stack.peakSeconds)
	stack.scale = unit.ConversionFactor
	p := ch.newTimePanel(unit)
	p.X.Min = 0
	p.X.Max = max(about.Duration.Seconds(), stack.step*float64(stack.intervalCount))
	p.Y.Min = 0
	p.Y.Max = stack.peakSeconds * stack.scale * yAxisHeadroomFactor
	p.Add(stack)
	ch.attachPanel(f, p, func(p *plot.Plot, c draw.Canvas) []tooltip { return stack.tooltips(ch, p, c) })
	return f
}

// A waitStack draws the reasons of a timeline on top of each other.
type waitStack struct {
	bands         []ChartLine // from the bottom; the values are seconds, or NaN if the reason did not occur
	step          float64     // the length of an interval in seconds
	intervalCount int
	peakSeconds   float64
	scale         float64 // converts seconds to the unit of the y axis
}

// newWaitStack returns nil if there is nothing to draw.
func newWaitStack(t *wait.Timeline) *waitStack {
	if t == nil {
		return nil
	}
	s := &waitStack{step: t.Step}
	for _, series := range t.Series {
		s.intervalCount = max(s.intervalCount, len(series.Seconds))
	}
	totals := make([]float64, s.intervalCount)
	for _, series := range t.Series {
		values := slices.Repeat([]float64{math.NaN()}, s.intervalCount)
		for i, seconds := range series.Seconds {
			if seconds > 0 {
				values[i] = seconds
				totals[i] += seconds
			}
		}
		style := StyleOfReason(series.Reason)
		s.bands = append(s.bands, ChartLine{
			TimeSeries: &TimeSeries{MinValues: values, MeanValues: values, MaxValues: values},
			Label:      style.Label, Colour: style.colour,
		})
	}
	s.peakSeconds = maxOrZero(totals)
	peakOf := func(l ChartLine) float64 { return maxOrZero(l.MeanValues) }
	s.bands = slices.DeleteFunc(s.bands, func(l ChartLine) bool {
		return peakOf(l) <= minVisibleFraction*s.peakSeconds
	})
	slices.SortStableFunc(s.bands, func(a, b ChartLine) int { return cmp.Compare(peakOf(b), peakOf(a)) })
	if len(s.bands) == 0 || !(s.step > 0) || s.step*float64(s.intervalCount) > maxTimelineSeconds {
		return nil
	}
	return s
}

// Plot implements plot.Plotter.
func (s *waitStack) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	totals := make([]float64, s.intervalCount)
	bands := make([][]vg.Rectangle, len(s.bands))
	for b := range s.bands {
		for i, seconds := range s.bands[b].MeanValues {
			bottom := totals[i]
			if seconds > 0 {
				totals[i] += seconds
			}
			bands[b] = append(bands[b], vg.Rectangle{
				Min: vg.Point{X: x(s.step * float64(i)), Y: y(bottom * s.scale)},
				Max: vg.Point{X: x(s.step * float64(i+1)), Y: y(totals[i] * s.scale)},
			})
		}
		c.SetColor(s.bands[b].Colour)
		c.Fill(outlineOfColumns(bands[b]))
	}
	drawBandNumbers(c, bands)
}

// drawBandNumbers numbers each band that has room. The number of a narrow spike is beside it, unless it
// would cover another number.
func drawBandNumbers(c draw.Canvas, bands [][]vg.Rectangle) {
	var taken []vg.Point
	var narrow []int
	for b, columns := range bands {
		if at, fits := placeBandNumber(columns); fits {
			drawBandNumber(c, at, b+1)
			taken = append(taken, at)
		} else {
			narrow = append(narrow, b)
		}
	}
	for _, b := range narrow {
		spike := slices.MaxFunc(bands[b], func(a, b vg.Rectangle) int { return cmp.Compare(a.Size().Y, b.Size().Y) })
		at := vg.Point{X: spike.Max.X + bandNumberSize/2, Y: centerOf(spike).Y}
		if at.X+bandNumberSize > c.Max.X {
			at.X = spike.Min.X - bandNumberSize/2
		}
		isNear := func(p vg.Point) bool { return max(p.X-at.X, at.X-p.X, p.Y-at.Y, at.Y-p.Y) < bandNumberSize }
		if spike.Size().Y > bandNumberSize && !slices.ContainsFunc(taken, isNear) {
			style := TextStyle(TickFontSize, TextColour, false)
			text := strconv.Itoa(b + 1)
			drawLabel(c, style, vg.Point{X: at.X - style.Width(text)/2, Y: at.Y + TickFontSize/2}, text)
			taken = append(taken, at)
		}
	}
}

// outlineOfColumns returns one closed path around each run of adjacent columns that have a height.
// Separate rectangles would show seams.
func outlineOfColumns(columns []vg.Rectangle) (path vg.Path) {
	for start := 0; start < len(columns); start++ {
		end := start
		for end < len(columns) && columns[end].Size().Y > 0 {
			end++
		}
		if end == start {
			continue
		}
		path.Move(columns[start].Min)
		for _, r := range columns[start:end] {
			path.Line(vg.Point{X: r.Min.X, Y: r.Max.Y})
			path.Line(r.Max)
		}
		for _, r := range slices.Backward(columns[start:end]) {
			path.Line(vg.Point{X: r.Max.X, Y: r.Min.Y})
			path.Line(r.Min)
		}
		path.Close()
		start = end
	}
	return path
}

// placeBandNumber returns the center of the tallest rectangle within a band that is wide enough for a
// number. It returns false if that rectangle is too low.
func placeBandNumber(columns []vg.Rectangle) (at vg.Point, fits bool) {
	tallest := vg.Length(bandNumberSize)
	for start, box := range columns {
		for _, next := range columns[start+1:] {
			if box.Size().X >= bandNumberSize {
				break
			}
			box.Min.Y, box.Max = max(box.Min.Y, next.Min.Y), vg.Point{X: next.Max.X, Y: min(box.Max.Y, next.Max.Y)}
		}
		if size := box.Size(); size.X >= bandNumberSize && size.Y > tallest {
			tallest = size.Y
			at = centerOf(box)
			fits = true
		}
	}
	return at, fits
}

func centerOf(box vg.Rectangle) vg.Point {
	return vg.Point{X: (box.Min.X + box.Max.X) / 2, Y: (box.Min.Y + box.Max.Y) / 2}
}

// drawBandNumber draws in black, because the colors of reasons are the same in both themes.
func drawBandNumber(c draw.Canvas, center vg.Point, number int) {
	style := TextStyle(TickFontSize, color.Black, false)
	style.XAlign = draw.XCenter
	style.YAlign = draw.YCenter
	c.FillText(style, center, strconv.Itoa(number))
}

// numberedLegend returns a legend entry for a band of a waitStack.
func numberedLegend(number int, text string, colour color.Color) LegendEntry {
	return LegendEntry{text, func(c draw.Canvas, box vg.Rectangle) {
		AreaLegend(text, colour).drawSymbol(c, box)
		drawBandNumber(c, centerOf(box), number)
	}}
}

// tooltips returns a tooltip for each interval in which a record waited.
func (s *waitStack) tooltips(ch *TimeChart, p *plot.Plot, c draw.Canvas) (all []tooltip) {
	x, _ := p.Transforms(&c)
	for i := range s.intervalCount {
		start, end := s.step*float64(i), s.step*float64(i+1)
		if text := ch.tooltipText(i, end, s.step); text != "" {
			box := vg.Rectangle{Min: vg.Point{X: x(start), Y: c.Min.Y}, Max: vg.Point{X: x(end), Y: c.Max.Y}}
			all = append(all, tooltip{box, text})
		}
	}
	return all
}
