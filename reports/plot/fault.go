package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
)

// A faultMark shows a fault on a time chart: a dashed line at its start, shading while it lasts,
// and a label with its kind.
type faultMark struct {
	start, end  float64 // in seconds; end is infinite if the fault never heals
	kind        string
	description string // the fault's kind and target
	labelRow    int    // counted from the top, to keep labels from overlapping
	isAlert     bool   // marks a firing alert rather than a fault
}

// maxLabelRows is the number of rows over which fault labels are staggered.
const maxLabelRows = 4

func faultMarks(faults []result.Fault) []*faultMark {
	var out []*faultMark
	for i := range faults {
		f := &faults[i]
		mark := &faultMark{start: f.At.Seconds(), end: math.Inf(1), description: f.Words, labelRow: i % maxLabelRows}
		mark.kind, _, _ = strings.Cut(f.Words, ":")
		if f.Until != result.NoEndTime {
			mark.end = f.Until.Seconds()
		}
		out = append(out, mark)
	}
	return out
}

// alertMarks returns markers for the first few alerts that a fault triggers, each at its median
// firing time. It returns nil if the scenario has random faults, which have no fixed time.
func alertMarks(set *result.Set) (marks []*faultMark) {
	faults := set.About.Faults
	if len(faults) == 0 || len(set.About.Random) > 0 {
		return nil
	}
	first := slices.MinFunc(faults, func(a, b result.Fault) int { return cmp.Compare(a.At, b.At) }).At.Seconds()
	fired := slices.DeleteFunc(result.MergeAlertsByName(set.Alerts), func(a result.Alert) bool { return a.Blind || !a.After.P50.Known() })
	slices.SortStableFunc(fired, func(a, b result.Alert) int { return cmp.Compare(a.After.P50, b.After.P50) })
	for i, a := range fired[:min(len(fired), maxLabelRows)] {
		marks = append(marks, &faultMark{
			start: first + float64(a.After.P50), end: math.Inf(1), kind: a.Rule, description: "the alert " + a.Rule, labelRow: min(len(faults), maxLabelRows) + i, isAlert: true,
		})
	}
	return marks
}

// Plot implements plot.Plotter.
func (f *faultMark) Plot(c draw.Canvas, p *plot.Plot) {
	if f.start > p.X.Max {
		return
	}
	x, _ := p.Transforms(&c)
	at := x(f.start)
	if f.end <= p.X.Max {
		c.SetColor(faultShade())
		c.Fill(vg.Rectangle{Min: vg.Point{X: at, Y: c.Min.Y}, Max: vg.Point{X: x(f.end), Y: c.Max.Y}}.Path())
	}
	colour, dash := violet(), vg.Length(3)
	if f.isAlert {
		colour, dash = textColour(), 1
	}
	c.StrokeLine2(draw.LineStyle{Color: colour, Width: 1, Dashes: []vg.Length{dash, 2}}, at, c.Min.Y, at, c.Max.Y)
	style := textStyle(tickSize, colour, false)
	left := at + 3
	if width := style.Width(f.kind); left+width > c.Max.X {
		left = max(at-3-width, c.Min.X)
	}
	drawLabel(c, style, vg.Point{X: left, Y: c.Max.Y - vg.Length(1+10*f.labelRow)}, f.kind)
}

// drawLabel draws text on a translucent background, so that it stays legible on top of lines.
func drawLabel(c draw.Canvas, style draw.TextStyle, at vg.Point, text string) {
	c.SetColor(labelBackground())
	c.Fill(vg.Rectangle{
		Min: vg.Point{X: at.X - 1, Y: at.Y - style.Font.Size}, Max: vg.Point{X: at.X + style.Width(text) + 1, Y: at.Y + 1},
	}.Path())
	c.FillText(style, at, text)
}

// describeEventAt returns tooltip text if the fault began or ended within the step before at, and
// "" otherwise.
func (f *faultMark) describeEventAt(at, step float64) string {
	switch {
	case f.start > at-step && f.start <= at:
		return f.description + " begins at " + result.FormatQuantity(f.start, "s")
	case f.end > at-step && f.end <= at:
		return f.description + " ends at " + result.FormatQuantity(f.end, "s")
	}
	return ""
}
