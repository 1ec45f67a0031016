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

// A faultMark shows an injected fault or a firing alert on a time chart: a dashed line at its
// start, shading while it lasts, and a label.
type faultMark struct {
	startSeconds, endSeconds float64 // start and end of the fault; the end is infinite if the fault never heals
	label                    string
	description              string // tooltip text: the fault's kind and target, or the alert's name
	labelRow                 int    // text row of the label, counted from the top; rows keep labels from overlapping
	isAlert                  bool   // whether the mark shows a firing alert rather than an injected fault
}

// maxLabelRows is the number of rows over which fault labels are staggered.
const maxLabelRows = 4

func faultMarks(faults []result.Fault) []*faultMark {
	var out []*faultMark
	for i := range faults {
		f := &faults[i]
		mark := &faultMark{startSeconds: f.At.Seconds(), endSeconds: math.Inf(1), description: f.Words, labelRow: i % maxLabelRows}
		mark.label, _, _ = strings.Cut(f.Words, ":")
		if f.Until != result.NoEndTime {
			mark.endSeconds = f.Until.Seconds()
		}
		out = append(out, mark)
	}
	return out
}

// alertMarks returns chart markers for the first few alerts that an injected fault triggers, each
// at its median firing time. It returns nil if the scenario has random faults, because they have no
// fixed time.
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
			startSeconds: first + float64(a.After.P50), endSeconds: math.Inf(1), label: a.Rule, description: "the alert " + a.Rule, labelRow: min(len(faults), maxLabelRows) + i, isAlert: true,
		})
	}
	return marks
}

// Plot implements plot.Plotter.
func (f *faultMark) Plot(c draw.Canvas, p *plot.Plot) {
	if f.startSeconds > p.X.Max {
		return
	}
	x, _ := p.Transforms(&c)
	at := x(f.startSeconds)
	if f.endSeconds <= p.X.Max {
		c.SetColor(faultShade())
		c.Fill(vg.Rectangle{Min: vg.Point{X: at, Y: c.Min.Y}, Max: vg.Point{X: x(f.endSeconds), Y: c.Max.Y}}.Path())
	}
	colour, dash := violet(), vg.Length(3)
	if f.isAlert {
		colour, dash = textColour(), 1
	}
	c.StrokeLine2(draw.LineStyle{Color: colour, Width: 1, Dashes: []vg.Length{dash, 2}}, at, c.Min.Y, at, c.Max.Y)
	style := textStyle(tickFontSize, colour, false)
	left := at + 3
	if width := style.Width(f.label); left+width > c.Max.X {
		left = max(at-3-width, c.Min.X)
	}
	drawLabel(c, style, vg.Point{X: left, Y: c.Max.Y - vg.Length(1+10*f.labelRow)}, f.label)
}

// drawLabel draws text on a translucent background, so that it stays legible on top of lines.
func drawLabel(c draw.Canvas, style draw.TextStyle, at vg.Point, text string) {
	c.SetColor(labelBackground())
	c.Fill(vg.Rectangle{
		Min: vg.Point{X: at.X - 1, Y: at.Y - style.Font.Size}, Max: vg.Point{X: at.X + style.Width(text) + 1, Y: at.Y + 1},
	}.Path())
	c.FillText(style, at, text)
}

// describeEventAt returns tooltip text if the fault began or ended in the interval (at−step, at],
// in seconds, and "" otherwise.
func (f *faultMark) describeEventAt(at, step float64) string {
	switch {
	case f.startSeconds > at-step && f.startSeconds <= at:
		return f.description + " begins at " + result.FormatQuantity(f.startSeconds, "s")
	case f.endSeconds > at-step && f.endSeconds <= at:
		return f.description + " ends at " + result.FormatQuantity(f.endSeconds, "s")
	}
	return ""
}
