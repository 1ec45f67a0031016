package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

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

// RateEffects returns charts of how far each uncertain failure rate moves the nines of a result's year. The end-to-end
// nines have a chart only if an objective names them.
func RateEffects(set *result.Set) (figures []*Figure) {
	year := cmp.Or(set.Yearly, set)
	if year.Years == nil {
		return nil
	}
	durability := objectives.LeadingDurability(year)
	leading := tornado{estimate: year.MeanOrZero(durability.Nines)}
	all := tornado{estimate: year.MeanOrZero(metricname.DurabilityEndToEndNines)}
	for _, e := range year.Years.RateEffects {
		nines := e.Stored
		if durability == result.AckedDurability {
			nines = e.Acked
		}
		leading.add(e.Name, nines)
		all.add(e.Name, e.EndToEnd)
	}

	if len(leading.bars) > 0 {
		figures = append(figures, leading.figure("rates-stored", "Nines by failure rate"))
	}
	isNamed := func(o result.ObjectiveResult) bool { return strings.HasPrefix(o.Metric, metricname.DurabilityEndToEnd) }
	if len(all.bars) > 0 && slices.ContainsFunc(set.Objectives, isNamed) {
		figures = append(figures, all.figure("rates-end-to-end", "End-to-end nines by failure rate"))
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
	const minSpan = 0.1 // nines
	origin := t.estimate - minSpan/2
	for _, bar := range t.bars {
		origin = min(origin, bar.from)
	}

	chart := BarChart{
		Title:   title,
		Caption: "Each bar varies one rate from its low to its high estimate. Measure the top one first.",
	}
	column := BarColumn{
		Title: "the line is at " + ninesLabel(t.estimate) + " nines", FullScale: minSpan, baseline: t.estimate - origin,
	}
	for _, bar := range t.bars {
		label := strings.Join(slices.Compact([]string{ninesLabel(bar.from), ninesLabel(bar.to)}), " to ")
		chart.Rows = append(chart.Rows, BarRow{Name: bar.name})
		column.Bars = append(column.Bars, Bar{start: bar.from - origin, Value: bar.to - origin, Label: label})
	}
	chart.Columns = []BarColumn{column}

	f := chart.Figure()
	f.Name = name
	return f
}

func ninesLabel(nines float64) string {
	if nines > result.MaxMeaningfulNines {
		return objectives.FormatNines(nines, false)
	}
	return fmt.Sprintf("%.2f", nines)
}
