package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/kafkasim/kafkasim/models/result"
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
// nines have a chart only if they differ from those of the acknowledged records.
func RateEffects(set *result.Set) (figures []*Figure) {
	const minDifference = 0.05
	if set.Years == nil {
		return nil
	}
	acked := tornado{estimate: set.MeanOrZero(metricname.DurabilityAckedNines)}
	all := tornado{estimate: set.MeanOrZero(metricname.DurabilityEndToEndNines)}
	for _, e := range set.Years.RateEffects {
		acked.add(e.Name, e.Acked)
		all.add(e.Name, e.EndToEnd)
	}
	if len(acked.bars) > 0 {
		figures = append(figures, acked.figure("rates-acked", "Nines of acknowledged records, by failure rate"))
	}
	if len(all.bars) > 0 && (len(acked.bars) == 0 || math.Abs(all.estimate-acked.estimate) > minDifference) {
		figures = append(figures, all.figure("rates-end-to-end", "End-to-end nines, by failure rate"))
	}
	return figures
}

func (t *tornado) add(name string, nines [2]result.Figure) {
	if from := float64(slices.Min(nines[:])); !math.IsNaN(from) && t.estimate > 0 {
		t.bars = append(t.bars, tornadoBar{name, from, float64(slices.Max(nines[:]))})
	}
}

func (t *tornado) figure(name, title string) *Figure {
	slices.SortStableFunc(t.bars, func(a, b tornadoBar) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	f := &Figure{
		Name: name, Title: title, width: figureWidth, draw: t.draw,
		HTMLCaption: "Each bar varies one rate from its low to its high estimate. Measure the top one first.",
	}
	f.height = f.titleHeight() + 2*marginPoints + 6 + vg.Length(barRowHeight*(len(t.bars)+1))
	return f
}

func (t *tornado) draw(c draw.Canvas) {
	const minSpan = 0.1 // nines
	names := barNameStyle(BarRow{})
	values := textStyle(tickFontSize, textColour, false)
	low, high := t.estimate-minSpan/2, t.estimate+minSpan/2
	nameWidth := vg.Length(0)
	for _, bar := range t.bars {
		low, high = min(low, bar.from), max(high, bar.to)
		nameWidth = max(nameWidth, names.Width(bar.name))
	}
	valueWidth := values.Width("10.00") + 2*barColumnInset
	left := c.Min.X + nameWidth + valueWidth
	xOf := func(nines float64) vg.Length {
		return left + (c.Max.X-valueWidth-left)*vg.Length((nines-low)/(high-low))
	}
	top := c.Max.Y
	for _, bar := range t.bars {
		top -= barRowHeight
		c.StrokeLine2(draw.LineStyle{Color: gridColour, Width: 0.6}, c.Min.X, top, c.Max.X, top)
		c.FillText(names, vg.Point{X: c.Min.X, Y: top - 2.5}, bar.name)
		box := vg.Rectangle{
			Min: vg.Point{X: xOf(bar.from), Y: top - barRowHeight + 3.5}, Max: vg.Point{X: xOf(bar.to), Y: top - 3.5},
		}
		Bar{}.draw(c, box, blue)
		if from, to := fmt.Sprintf("%.2f", bar.from), fmt.Sprintf("%.2f", bar.to); from != to {
			c.FillText(values, vg.Point{X: box.Min.X - barColumnInset - values.Width(from), Y: top - 3}, from)
			c.FillText(values, vg.Point{X: box.Max.X + barColumnInset, Y: top - 3}, to)
		}
	}
	centre := xOf(t.estimate)
	heading := fmt.Sprintf("%.2f nines", t.estimate)
	c.FillText(barHeadingStyle(), vg.Point{X: centre - barHeadingStyle().Width(heading)/2, Y: c.Max.Y - 3}, heading)
	c.StrokeLine2(draw.LineStyle{Color: textColour, Width: 0.8}, centre, c.Max.Y-barRowHeight, centre, top-barRowHeight)
}
