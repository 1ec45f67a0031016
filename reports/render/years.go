package render

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// summarizeYearlyModelResult returns the summary lines for a result of the yearly model. They give the
// durability in nines with its confidence interval, the expected record loss, and the time for
// which writes are unavailable.
func summarizeYearlyModelResult(set *result.Set) []summaryLine {
	period := "a year"
	if s := set.Years.Span; math.Abs(s-1) > 0.01 {
		if whole := math.Round(s); math.Abs(s-whole) < 0.01*whole { // Round to whole years, because a year may be given as 8,760 or 8,766 hours.
			s = whole
		}
		period = result.FormatQuantity(s, "") + " years"
	}
	hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes()
	lines := []summaryLine{
		{label: "Durable", text: describeNinesMetric(set, "durability.acked.nines", "acknowledged records") + "; " + describeNinesMetric(set, "durability.end_to_end.nines", "all that is offered")},
		{label: "In " + period, text: describeTypicalYearlyLoss(set)},
		{label: "Monitored", text: describeDurabilitySeenByProducers(set)},
	}
	const acksZeroNote = "nobody is told what is lost with acks=0, and years do not count it"
	switch {
	case hasAcksZeroProducers && !hasAckedProducers:
		lines = []summaryLine{{"Durable", "not known: " + acksZeroNote, styleWarning}}
	case hasAcksZeroProducers:
		lines = append(lines, summaryLine{"Unheard", acksZeroNote, styleWarning})
	}
	if m, found := set.Metric("produce.availability"); found && m.Mean < 1 {
		unavailableSeconds := func(available float64) float64 { return (1 - available) * set.Years.Span * scenario.Year.Seconds() }
		lines = append(lines, summaryLine{label: "Writes", text: fmt.Sprintf("an average partition accepts none for %s (%s)",
			result.FormatQuantity(unavailableSeconds(m.Mean), "s"), result.FormatInterval(result.Interval{Low: unavailableSeconds(m.CI95.High), High: unavailableSeconds(m.CI95.Low)}, "s"))})
	}
	if set.Cause != nil {
		lines = append(lines, summarizeRootCause(set)...)
	}
	return lines
}

func describeNinesMetric(set *result.Set, name, recordsDescription string) string {
	m, found := set.Metric(name)
	switch {
	case !found || math.IsNaN(m.Mean):
		return "nothing of " + recordsDescription + " is lost"
	case m.Bound:
		return fmt.Sprintf("at least %s nines of %s", result.FormatQuantity(m.Mean, ""), recordsDescription)
	}
	return fmt.Sprintf("%s nines of %s (%s)", result.FormatQuantity(m.Mean, ""), recordsDescription, result.FormatInterval(m.CI95, ""))
}

// describeTypicalYearlyLoss describes the probability of losing an acknowledged record in the
// simulated period. If that probability is 50 % or more, it gives the median and 95th percentile of
// the number of lost records instead.
func describeTypicalYearlyLoss(set *result.Set) string {
	m, found := set.Metric("records.lost.acked")
	p, known := set.Metric("loss.probability")
	if !found || !known {
		return ""
	}
	if p.Mean == 0 {
		text := "no acknowledged record is lost in any incident that was simulated" + set.DescribeTruncatedRecords()
		if p.CI95.High > 0 {
			text += "; the probability of any loss is below " + formatProbability(p.CI95.High)
		}
		return text
	}
	if p.Mean < 0.5 {
		return fmt.Sprintf("an acknowledged record is lost with a probability of %s; on average %s are", formatProbability(p.Mean), formatAckedRecords(m.Mean))
	}
	values := result.DropNaN(m.PerRunValues("value"))
	return fmt.Sprintf("usually %s are lost, and in one of 20 more than %s", formatAckedRecords(stats.Median(values)), formatAckedRecords(stats.Quantile(values, 0.95)))
}

func formatProbability(p float64) string {
	if p < 1e-4 && p > 0 {
		return fmt.Sprintf("%.2g", p)
	}
	return result.FormatPercent(p)
}

func formatAckedRecords(n float64) string {
	if n < 1 && n > 0 {
		return result.FormatNumber(n) + " acknowledged records"
	}
	return result.FormatNumber(math.Round(n)) + " acknowledged records"
}

// describeDurabilitySeenByProducers describes the durability that producer-side monitoring would report,
// which counts only the records that producers failed to send.
func describeDurabilitySeenByProducers(set *result.Set) string {
	generated := metricMean(set, "records.generated")
	failed := metricMean(set, "records.lost.buffer") + metricMean(set, "records.lost.expired")
	missed := metricMean(set, "records.lost.acked")
	if generated == 0 {
		return ""
	}
	text := "producers that count what they could not send see no loss at all"
	if failed > 0 {
		text = fmt.Sprintf("producers that count what they could not send see %s nines", result.FormatNumber(math.Round(-100*math.Log10(failed/generated))/100))
	}
	if missed >= 1 {
		text += fmt.Sprintf("; they miss %s", formatAckedRecords(missed))
	}
	return text
}

// yearlyModelTables returns two tables for a result of the yearly model: loss by cause, and sensitivity to
// the assumptions.
func yearlyModelTables(set *result.Set) []*table {
	y := set.Years
	if hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes(); y == nil || hasAcksZeroProducers && !hasAckedProducers {
		return nil
	}
	byCause := &table{title: "loss by cause", headers: []columnHeader{{"a run has", 1}, {"records lost", 0}, {"95 % interval", 2}, {"share", 0}}}
	total := 0.0
	for i := range y.Parts {
		total += y.Parts[i].Records
	}
	for i := range y.Parts {
		p := &y.Parts[i]
		lost := result.FormatNumber(p.Records)
		if p.Records == 0 {
			lost = "< " + result.FormatNumber(p.CI95.High)
		}
		byCause.rows = append(byCause.rows, tableRow{name: p.Cause + " · " + p.Lost, cells: []string{result.FormatNumber(p.Often), lost, result.FormatInterval(p.CI95, "records"), formatPercentOfTotal(p.Records, total)}})
	}
	sensitivity := &table{title: "sensitivity", headers: []columnHeader{{"acknowledged", 0}, {"95 % interval", 1}, {"end to end", 0}, {"any loss", 2}}}
	for i := range y.Cases {
		c := &y.Cases[i]
		sensitivity.rows = append(sensitivity.rows, tableRow{name: c.Name, cells: []string{
			formatNinesEstimate(&c.Acked), result.FormatInterval(c.Acked.CI95, ""), formatNinesEstimate(&c.EndToEnd), formatProbability(c.AnyLoss),
		}})
	}
	return []*table{byCause, sensitivity}
}

func formatNinesEstimate(n *result.NinesEstimate) string {
	if math.IsNaN(n.Mean) {
		return "≥ " + result.FormatQuantity(n.CI95.Low, "")
	}
	return result.FormatQuantity(n.Mean, "")
}

// writeYearlyModelTables writes the loss-by-cause and sensitivity tables of the yearly model.
func (p *printer) writeYearlyModelTables() {
	for _, t := range yearlyModelTables(p.results) {
		p.writeTable(t)
	}
}

func yearlyModelSection(p *printer) section {
	var blocks []contentBlock
	for _, t := range yearlyModelTables(p.results) {
		blocks = append(blocks, contentBlock{table: t})
	}
	return section{"years", "What years are made of", blocks}
}
