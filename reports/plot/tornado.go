package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A tornado has a bar for each assumption, from the fewest to the most nines that its range gives.
type tornado struct {
	estimate float64
	bars     []tornadoBar
}

type tornadoBar struct {
	name     string
	from, to float64
}

// RateEffects returns charts of how far each uncertain failure rate moves the nines of a yearly result. The end-to-end
// nines have a chart only if they differ from the stored nines.
func RateEffects(set *result.Set) (figures []*Figure) {
	const minDifference = 0.05
	if set.Years == nil {
		return nil
	}
	durability := objectives.LeadingDurability(set)
	name := "rates-stored"
	title := "Nines of stored records, by failure rate"
	if durability == result.AckedDurability {
		name = "rates-acked"
		title = "Nines before being read, by failure rate"
	}
	leading := tornado{estimate: set.MeanOrZero(durability.Nines)}
	all := tornado{estimate: set.MeanOrZero(metricname.DurabilityEndToEndNines)}
	for _, e := range set.Years.RateEffects {
		nines := e.Stored
		if durability == result.AckedDurability {
			nines = e.Acked
		}
		leading.add(e.Name, nines)
		all.add(e.Name, e.EndToEnd)
	}
	if len(leading.bars) > 0 {
		figures = append(figures, leading.figure(name, title))
	}
	if len(all.bars) > 0 && (len(leading.bars) == 0 || math.Abs(all.estimate-leading.estimate) > minDifference) {
		figures = append(figures, all.figure("rates-end-to-end", "End-to-end nines, by failure rate"))
	}
	return figures
}

// add skips a rate whose nines are unknown, or over 12 in its whole range.
func (t *tornado) add(name string, nines [2]result.Figure) {
	if from := float64(slices.Min(nines[:])); from <= result.MaxMeaningfulNines && t.estimate > 0 {
		t.bars = append(t.bars, tornadoBar{name, from, float64(slices.Max(nines[:]))})
	}
}

func (t *tornado) figure(name, title string) *Figure {
	slices.SortStableFunc(t.bars, func(a, b tornadoBar) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	f := &Figure{
		Name: name, Title: title, Width: FigureWidth, Draw: t.draw,
		HTMLCaption: "Each bar varies one rate from its low to its high estimate. Measure the top one first.",
	}
	f.Height = f.titleHeight() + 2*marginPoints + 6 + vg.Length(barRowHeight*(len(t.bars)+1))
	return f
}

func ninesLabel(nines float64) string {
	if nines > result.MaxMeaningfulNines {
		return objectives.FormatNines(nines, false)
	}
	return fmt.Sprintf("%.2f", nines)
}

func (t *tornado) draw(c draw.Canvas) {
	const minSpan = 0.1 // nines
	names := barNameStyle(BarRow{})
	values := TextStyle(TickFontSize, TextColour, false)
	low, high := t.estimate-minSpan/2, t.estimate+minSpan/2
	nameWidth := vg.Length(0)
	for _, bar := range t.bars {
		low, high = min(low, bar.from), max(high, bar.to)
		nameWidth = max(nameWidth, names.Width(bar.name))
	}
	valueWidth := values.Width(ninesLabel(max(10, high))) + 2*barColumnInset
	left := c.Min.X + nameWidth + valueWidth
	xOf := func(nines float64) vg.Length {
		return left + (c.Max.X-valueWidth-left)*vg.Length((nines-low)/(high-low))
	}
	top := c.Max.Y
	for _, bar := range t.bars {
		top -= barRowHeight
		c.StrokeLine2(draw.LineStyle{Color: GridColour, Width: 0.6}, c.Min.X, top, c.Max.X, top)
		c.FillText(names, vg.Point{X: c.Min.X, Y: top - 2.5}, bar.name)
		box := vg.Rectangle{
			Min: vg.Point{X: xOf(bar.from), Y: top - barRowHeight + 3.5}, Max: vg.Point{X: xOf(bar.to), Y: top - 3.5},
		}
		Bar{}.draw(c, box, Blue)
		if from, to := ninesLabel(bar.from), ninesLabel(bar.to); from != to {
			c.FillText(values, vg.Point{X: box.Min.X - barColumnInset - values.Width(from), Y: top - 3}, from)
			c.FillText(values, vg.Point{X: box.Max.X + barColumnInset, Y: top - 3}, to)
		}
	}
	centre := xOf(t.estimate)
	heading := ninesLabel(t.estimate) + " nines"
	c.FillText(barHeadingStyle(), vg.Point{X: centre - barHeadingStyle().Width(heading)/2, Y: c.Max.Y - 3}, heading)
	c.StrokeLine2(draw.LineStyle{Color: TextColour, Width: 0.8}, centre, c.Max.Y-barRowHeight, centre, top-barRowHeight)
}
