package plot

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Marker shows an event on a time chart, such as a fault, or a value of a distribution: a vertical line, shading
// while the event lasts, and a label above the chart.
type Marker struct {
	start, end    float64 // in base units; an event without a duration or without an end has an infinite end
	label         string
	description   string // subject of the tooltip; "" for no tooltip
	colour, shade color.NRGBA
}

// instantMarker returns a marker for an event that has no duration.
func instantMarker(at float64, label string, colour color.NRGBA) Marker {
	return Marker{start: at, end: math.Inf(1), label: label, colour: colour}
}

// FaultMarkers returns a marker for each fault. If there are several faults, their labels omit the
// targets to save space.
func FaultMarkers(faults []result.Fault) []Marker {
	var markers []Marker
	for _, f := range faults {
		m := instantMarker(f.At.Seconds(), f.Words, violet)
		m.description = f.Words
		m.shade = faultShade
		if len(faults) > 1 {
			m.label = f.ShortName()
			if f.Kind == scenario.NetworkPartition { // A "partition" could be that of a topic.
				m.label = "network partition"
			}
		}
		if f.Until != result.NoEndTime {
			m.end = f.Until.Seconds()
		}
		markers = append(markers, m)
	}
	return markers
}

// phaseMarkers marks the warm-up period, which latency, lag and stall metrics exclude, and the time
// at which producers stop.
func phaseMarkers(about *result.About) (markers []Marker) {
	if about.Warmup > 0 {
		markers = append(markers, Marker{
			end: about.Warmup.Seconds(), label: "warm-up", colour: MutedColour, shade: warmupShade,
		})
	}
	if about.Duration > 0 {
		markers = append(markers, instantMarker(about.Duration.Seconds(), "load ends", MutedColour))
	}
	return markers
}

// maxAlertMarkers is the number of alerts that a chart marks.
const maxAlertMarkers = 4

// alertMarkers marks the first few alerts that an injected fault triggers, each at its median firing
// time. It returns nil if the scenario has random faults, because they have no fixed time.
func alertMarkers(set *result.Set) (markers []Marker) {
	faults := set.About.Faults
	if len(faults) == 0 || len(set.About.Random) > 0 {
		return nil
	}
	first := slices.MinFunc(faults, func(a, b result.Fault) int { return cmp.Compare(a.At, b.At) }).At.Seconds()
	fired := slices.DeleteFunc(result.MergeAlertsByName(set.Alerts), func(a result.Alert) bool {
		return a.Blind || !a.After.P50.Known()
	})
	slices.SortStableFunc(fired, func(a, b result.Alert) int { return cmp.Compare(a.After.P50, b.After.P50) })
	for _, a := range fired[:min(len(fired), maxAlertMarkers)] {
		m := instantMarker(first+float64(a.After.P50), "alert "+a.Rule, TextColour)
		m.description = "the alert " + a.Rule
		markers = append(markers, m)
	}
	return markers
}

func (m *Marker) lineStyle() draw.LineStyle {
	return draw.LineStyle{Color: m.colour, Width: 0.8, Dashes: []vg.Length{3, 2}}
}

// isVisible reports whether the marker starts within the time axis of p. The end of the load is not
// visible in a chart that ends with it.
func (m *Marker) isVisible(p *plot.Plot) bool {
	return m.start < p.X.Max &&
		(m.start >= p.X.Min || (m.end > p.X.Min && !math.IsInf(m.end, 1)))
}

// A markerList draws the lines and shades of markers. A labelLane draws their labels.
type markerList []Marker

// Plot implements plot.Plotter.
func (list markerList) Plot(c draw.Canvas, p *plot.Plot) {
	x, _ := p.Transforms(&c)
	for _, m := range list {
		if !m.isVisible(p) {
			continue
		}
		at := x(max(m.start, p.X.Min))
		if !math.IsInf(m.end, 1) {
			FillRectangle(c, m.shade, vg.Point{X: at, Y: c.Min.Y}, vg.Point{X: x(min(m.end, p.X.Max)), Y: c.Max.Y})
		}
		c.StrokeLine2(m.lineStyle(), at, c.Min.Y, at, c.Max.Y)
	}
}

// A labelLane holds the labels of a chart's markers. It lies above the plot area, so that no label
// covers a curve, and stacks labels in rows, so that no label covers another.
type labelLane struct {
	labels   []placedLabel
	rowCount int
}

// A placedLabel is a marker's label and its position. Horizontal positions are relative to the left
// edge of the plot area.
type placedLabel struct {
	marker             *Marker
	text               string
	lineX, left, right vg.Length
	row                int // 0 is the row directly above the plot area
}

const (
	maxLabelRows   = 7 // a label that fits in no row is omitted, and remains in the tooltip
	labelRowHeight = 12
	labelPadding   = 3
)

// newLabelLane places labels above a plot area of the given width. It starts with those that the others point at, and
// prefers a row above all labels in the way, so that a marker's line does not cross the labels below its own.
func newLabelLane(p *plot.Plot, markers []Marker, width vg.Length) *labelLane {
	const turningPoint = 0.6 // Beyond this share of the width, all labels point to the left.
	style := TextStyle(TickFontSize, TextColour, false)
	var labels []placedLabel
	for i := range markers {
		m := &markers[i]
		if !m.isVisible(p) {
			continue
		}
		l := placedLabel{marker: m, lineX: width * vg.Length(p.X.Norm(max(m.start, p.X.Min)))}
		l.text = Ellipsize(style, m.label, max(l.lineX, width-l.lineX)-2*labelPadding)
		size := style.Width(l.text) + 2*labelPadding
		l.left = l.lineX
		if l.left+size > width || l.lineX > turningPoint*width {
			l.left -= size
		}
		l.right = l.left + size
		labels = append(labels, l)
	}

	roomAhead := func(l placedLabel) vg.Length {
		if l.left < l.lineX {
			return l.lineX
		}
		return width - l.lineX
	}
	slices.SortStableFunc(labels, func(a, b placedLabel) int { return cmp.Compare(roomAhead(a), roomAhead(b)) })
	lane := &labelLane{}
	for _, l := range labels {
		lane.add(l)
	}
	return lane
}

// add puts a label into the row above the labels that it would overlap, or else into any free row.
func (lane *labelLane) add(l placedLabel) {
	var isTaken [maxLabelRows]bool
	for _, other := range lane.labels {
		if other.left < l.right && l.left < other.right {
			isTaken[other.row] = true
			l.row = max(l.row, other.row+1)
		}
	}
	if l.row == maxLabelRows {
		l.row = slices.Index(isTaken[:], false)
	}
	if l.row >= 0 {
		lane.labels = append(lane.labels, l)
		lane.rowCount = max(lane.rowCount, l.row+1)
	}
}

func (lane *labelLane) height() vg.Length { return labelRowHeight * vg.Length(lane.rowCount) }

// draw draws the labels above the plot area, and extends each marker's line up to its label.
func (lane *labelLane) draw(area draw.Canvas) {
	top := func(l *placedLabel) vg.Length { return area.Max.Y + labelRowHeight*vg.Length(l.row+1) }
	for i := range lane.labels {
		l := &lane.labels[i]
		area.StrokeLine2(l.marker.lineStyle(), area.Min.X+l.lineX, area.Max.Y, area.Min.X+l.lineX, top(l))
	}
	for i := range lane.labels {
		l := &lane.labels[i]
		left := area.Min.X + l.left + labelPadding
		right := area.Min.X + l.right - labelPadding
		FillRectangle(area, backgroundColour,
			vg.Point{X: left - 1, Y: top(l) - labelRowHeight + 2}, vg.Point{X: right + 1, Y: top(l)})
		area.FillText(TextStyle(TickFontSize, l.marker.colour, false), vg.Point{X: left, Y: top(l)}, l.text)
	}
}
