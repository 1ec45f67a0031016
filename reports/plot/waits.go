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
	f := &Figure{
		Name: name, Title: title, Subtitle: caption, HTMLCaption: caption, Width: FigureWidth, Height: timeChartHeight,
	}
	for i := range stack.bands {
		f.LegendEntries = append(f.LegendEntries, numberedLegend(i+1, stack.bands[i].Label, stack.bands[i].Colour))
	}

	stack.chart = NewTimeChart(about, "s", stack.bands...)
	p := stack.chart.newTimePanel()
	p.X.Min = 0
	p.X.Max = max(about.Duration.Seconds(), stack.step*float64(stack.intervalCount))
	stack.chart.fitValueAxis(p, stack.peakSeconds)
	p.Add(stack)
	f.StackPanels([]*plot.Plot{p}, stack.chart.Markers)
	return f
}

// A waitStack draws the reasons of a timeline on top of each other.
type waitStack struct {
	bands         []ChartLine // from the bottom; the values are seconds, or NaN if the reason did not occur
	step          float64     // the length of an interval in seconds
	intervalCount int
	peakSeconds   float64
	chart         *TimeChart // has the bands as its lines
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
			TimeSeries: &TimeSeries{MeanValues: values},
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
		var path vg.Path // Rectangles that are filled one by one would show seams.
		for i, seconds := range s.bands[b].MeanValues {
			column := vg.Rectangle{
				Min: vg.Point{X: x(s.step * float64(i)), Y: y(totals[i])},
				Max: vg.Point{X: x(s.step * float64(i+1)), Y: y(totals[i])},
			}
			if seconds > 0 {
				totals[i] += seconds
				column.Max.Y = y(totals[i])
				path = append(path, column.Path()...)
			}
			bands[b] = append(bands[b], column)
		}
		c.SetColor(s.bands[b].Colour)
		c.Fill(path)
	}

	for b, columns := range bands {
		numberBand(c, columns, b+1)
	}
	for i := range s.intervalCount {
		end := s.step * float64(i+1)
		addTooltip(Strip(c, p, end-s.step, end), s.chart.tooltipText(i, end, s.step))
	}
}

// numberBand draws the number of a band inside it or, for a narrow spike, beside it.
func numberBand(c draw.Canvas, columns []vg.Rectangle, number int) {
	if at, fits := placeBandNumber(columns); fits {
		drawBandNumber(c, at, number)
		return
	}

	spike := slices.MaxFunc(columns, func(a, b vg.Rectangle) int { return cmp.Compare(a.Size().Y, b.Size().Y) })
	at := vg.Point{X: spike.Max.X + 2, Y: centerOf(spike).Y + TickFontSize/2}
	if at.X+bandNumberSize > c.Max.X {
		at.X = spike.Min.X - bandNumberSize
	}
	style, text := TextStyle(TickFontSize, TextColour, false), strconv.Itoa(number)
	if spike.Size().Y > bandNumberSize && sheetOf(c).isFree(style.Rectangle(text).Add(at)) {
		drawLabel(c, style, at, text)
	}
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
