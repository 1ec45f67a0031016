package render

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// yearsInWords say what years of failures cost: nines with their interval, and what a usual and a bad
// run of years is like.
func yearsInWords(set *result.Set) []statement {
	span := "a year"
	if s := set.Years.Span; math.Abs(s-1) > 0.01 {
		if whole := math.Round(s); math.Abs(s-whole) < 0.01*whole { // a year has 8,760 hours, or 8,766
			s = whole
		}
		span = result.Quantity(s, "") + " years"
	}
	answered, unanswered := set.Confirmations()
	all := []statement{
		{lead: "Durable", words: ninesInWords(set, "durability.acked.nines", "acknowledged records") + "; " + ninesInWords(set, "durability.end_to_end.nines", "all that is offered")},
		{lead: "In " + span, words: usualYear(set)},
		{lead: "Monitored", words: monitored(set)},
	}
	const unheard = "nobody is told what is lost with acks=0, and years do not count it"
	switch {
	case unanswered && !answered:
		all = []statement{{"Durable", "not known: " + unheard, unsure}}
	case unanswered:
		all = append(all, statement{"Unheard", unheard, unsure})
	}
	if m, found := set.Metric("produce.availability"); found && m.Mean < 1 {
		waits := func(available float64) float64 { return (1 - available) * set.Years.Span * scenario.Year.Seconds() }
		all = append(all, statement{lead: "Writes", words: fmt.Sprintf("an average partition accepts none for %s (%s)",
			result.Quantity(waits(m.Mean), "s"), result.QuantityInterval(result.Interval{Low: waits(m.CI95.High), High: waits(m.CI95.Low)}, "s"))})
	}
	if set.Cause != nil {
		all = append(all, causeInWords(set)...)
	}
	return all
}

func ninesInWords(set *result.Set, name, of string) string {
	m, found := set.Metric(name)
	switch {
	case !found || math.IsNaN(m.Mean):
		return "nothing of " + of + " is lost"
	case m.Bound:
		return fmt.Sprintf("at least %s nines of %s", result.Quantity(m.Mean, ""), of)
	}
	return fmt.Sprintf("%s nines of %s (%s)", result.Quantity(m.Mean, ""), of, result.QuantityInterval(m.CI95, ""))
}

// usualYear says how often nothing is lost, and else how much.
func usualYear(set *result.Set) string {
	m, found := set.Metric("records.lost.acked")
	p, known := set.Metric("loss.probability")
	if !found || !known {
		return ""
	}
	if p.Mean == 0 {
		words := "no acknowledged record is lost in any incident that was simulated" + set.TruncationClause()
		if p.CI95.High > 0 {
			words += "; the probability of any loss is below " + probability(p.CI95.High)
		}
		return words
	}
	if p.Mean < 0.5 {
		return fmt.Sprintf("an acknowledged record is lost with a probability of %s; on average %s are", probability(p.Mean), records(m.Mean))
	}
	values := result.Observed(m.Column("value"))
	return fmt.Sprintf("usually %s are lost, and in one of 20 more than %s", records(stats.Median(values)), records(stats.Quantile(values, 0.95)))
}

func probability(p float64) string {
	if p < 1e-4 && p > 0 {
		return fmt.Sprintf("%.2g", p)
	}
	return result.Percent(p)
}

func records(n float64) string {
	if n < 1 && n > 0 {
		return result.Number(n) + " acknowledged records"
	}
	return result.Number(math.Round(n)) + " acknowledged records"
}

// monitored is durability as producers see it, who count what they could not send.
func monitored(set *result.Set) string {
	all := meanOf(set, "records.generated")
	failed := meanOf(set, "records.lost.buffer") + meanOf(set, "records.lost.expired")
	missed := meanOf(set, "records.lost.acked")
	if all == 0 {
		return ""
	}
	words := "producers that count what they could not send see no loss at all"
	if failed > 0 {
		words = fmt.Sprintf("producers that count what they could not send see %s nines", result.Number(math.Round(-100*math.Log10(failed/all))/100))
	}
	if missed >= 1 {
		words += fmt.Sprintf("; they miss %s", records(missed))
	}
	return words
}

// yearTables are what was lost by what, and the same under other assumptions.
func yearTables(set *result.Set) []*table {
	y := set.Years
	if answered, unanswered := set.Confirmations(); y == nil || unanswered && !answered {
		return nil
	}
	parts := &table{title: "loss by cause", heads: []head{{"a run has", 1}, {"records lost", 0}, {"95 % interval", 2}, {"share", 0}}}
	all := 0.0
	for i := range y.Parts {
		all += y.Parts[i].Records
	}
	for i := range y.Parts {
		p := &y.Parts[i]
		lost := result.Number(p.Records)
		if p.Records == 0 {
			lost = "< " + result.Number(p.CI95.High)
		}
		parts.rows = append(parts.rows, row{name: p.Cause + " · " + p.Lost, figures: []string{result.Number(p.Often), lost, result.QuantityInterval(p.CI95, "records"), share(p.Records, all)}})
	}
	cases := &table{title: "sensitivity", heads: []head{{"acknowledged", 0}, {"95 % interval", 1}, {"end to end", 0}, {"any loss", 2}}}
	for i := range y.Cases {
		c := &y.Cases[i]
		cases.rows = append(cases.rows, row{name: c.Name, figures: []string{
			nines(&c.Acked), result.QuantityInterval(c.Acked.CI95, ""), nines(&c.EndToEnd), probability(c.AnyLoss),
		}})
	}
	return []*table{parts, cases}
}

func nines(n *result.YearNines) string {
	if math.IsNaN(n.Mean) {
		return "≥ " + result.Quantity(n.CI95.Low, "")
	}
	return result.Quantity(n.Mean, "")
}

// years writes them.
func (p *page) years() {
	for _, t := range yearTables(p.set) {
		p.add(t)
	}
}

func yearSection(p *page) section {
	var blocks []block
	for _, t := range yearTables(p.set) {
		blocks = append(blocks, block{table: t})
	}
	return section{"years", "What years are made of", blocks}
}
