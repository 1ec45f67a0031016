package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// acksZeroNote explains why the yearly model cannot give the durability of records sent with acks=0.
const acksZeroNote = "the yearly model does not count records that are lost with acks=0"

// unavailableSeconds converts the availability of writes to the downtime of an average partition in
// the simulated period.
func unavailableSeconds(set *result.Set, availability float64) float64 {
	return (1 - availability) * set.Years.Span * scenario.Year.Seconds()
}

// yearlyFindings returns the findings of the yearly model: silent loss, records that producers fail
// to send, and write downtime.
func yearlyFindings(set *result.Set) []finding {
	period := set.Years.DescribePeriod()
	all := []finding{yearlyLossFinding(set)}
	if unsent := set.MeanOrZero(metricname.RecordsLostClientCrash); unsent >= 1.5 {
		value := format.ApproximateQuantity(unsent, "records")
		all = append(all, finding{
			clause:  "producers that go down lose about " + value + " unsent records " + period,
			metrics: []string{metricname.RecordsLostClientCrash},
			figures: []keyFigure{{label: "Unsent records", value: value, note: period}},
		})
	}
	failed := set.MeanOrZero(metricname.RecordsLostBuffer) + set.MeanOrZero(metricname.RecordsLostExpired)
	if failed >= 1.5 {
		value := format.ApproximateQuantity(failed, "records")
		all = append(all, finding{
			clause:  "producers fail to send about " + value + " records " + period,
			metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			figures: []keyFigure{{label: "Rejected records", value: value, note: period}},
		})
	}
	if m, found := set.Metric(metricname.ProduceAvailability); found && m.Mean < 1 {
		value := format.ApproximateQuantity(unavailableSeconds(set, m.Mean), "s")
		all = append(all, finding{
			clause: "an average partition is unavailable for " + value + " " + period, metrics: []string{m.Name},
			hasOutcomeLine: true,
			figures:        []keyFigure{{label: "Write downtime", value: value, note: "per partition, " + period}},
		})
	}
	return all
}

// yearlyLossFinding reports the loss of acknowledged records in the yearly model.
func yearlyLossFinding(set *result.Set) finding {
	hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes()
	if hasAcksZeroProducers && !hasAckedProducers {
		return finding{clause: "the nines are unknown, because " + acksZeroNote, style: styleWarning}
	}
	period := set.Years.DescribePeriod()
	mean := set.MeanOrZero(metricname.RecordsLostAcked)
	probability := set.MeanOrZero(metricname.LossProbability)
	f := finding{
		clause: "no simulated incident loses an acknowledged record", style: styleSuccess, chart: lossByCauseChart,
		metrics: []string{
			metricname.RecordsLostAcked, metricname.DurabilityAcked, metricname.DurabilityAckedNines,
			metricname.LossProbability,
		},
		figures: []keyFigure{
			{
				label: "Acknowledged records lost",
				value: format.ApproximateQuantity(mean, "records"),
				note:  "on average, " + period,
			},
		},
	}
	switch {
	case probability >= 0.5:
		f.clause = recordLossKinds[0].clause("about ", mean) + " " + period
		f.style = styleError
	case probability > 0:
		f.clause = "the chance of losing acknowledged records is " + format.Probability(probability) + " " + period
		f.style = styleWarning
		f.figures = append(f.figures, keyFigure{
			label: "Chance of any loss", value: format.Probability(probability), note: period,
		})
	case hasAcksZeroProducers:
		f.clause = f.clause + ", but " + acksZeroNote
		f.style = styleWarning
	}
	if nines, isKnown := ninesKeyFigure(set); isKnown {
		if m, _ := set.Metric(metricname.DurabilityAckedNines); !m.Bound {
			f.clause += " (" + nines.value + " of durability)"
		}
		f.figures = slices.Insert(f.figures, 1, nines)
	}
	return f
}

// ninesKeyFigure returns the durability of acknowledged records.
func ninesKeyFigure(set *result.Set) (figure keyFigure, isKnown bool) {
	m, found := set.Metric(metricname.DurabilityAckedNines)
	if !found || math.IsNaN(m.Mean) {
		return keyFigure{}, false
	}
	value, isLowerBound := m.SingleValue()
	nines := format.ApproximateQuantity(value, "") + " nines"
	if isLowerBound {
		nines = "≥ " + nines
	}
	return keyFigure{
		label: "Durability " + set.Years.DescribePeriod(),
		value: nines,
		note:  "of acknowledged records",
	}, true
}

// lossByCauseChart plots the kinds of incident that lose the most records, with their frequency. It
// returns nil if none loses any.
func lossByCauseChart(set *result.Set) *plot.Figure {
	const maxRows = 6
	period := set.Years.DescribePeriod()
	chart := plot.BarChart{
		Title:   "Largest causes of lost and rejected records",
		Columns: []plot.BarColumn{{Title: "records " + period}, {Title: "incidents " + period}},
	}
	for _, p := range set.Years.Parts {
		if p.Records <= 0 || len(chart.Rows) == maxRows {
			continue
		}
		chart.Rows = append(chart.Rows, plot.BarRow{Name: describeLossCause(&p)})
		chart.Columns[0].Bars = append(chart.Columns[0].Bars, plot.Bar{
			Value: p.Records, Label: format.ApproximateQuantity(p.Records, "records"),
		})
		chart.Columns[1].Bars = append(chart.Columns[1].Bars, plot.Bar{
			Value: p.Often, Label: format.ApproximateQuantity(p.Often, ""),
		})
	}
	return chart.Figure()
}

// describeLossCause returns the cause of a loss and how the records are lost, as in "a bad roll-out
// (buffer full)".
func describeLossCause(p *result.LossByCause) string {
	kinds := map[string]string{
		"lost.acked":        "silent loss",
		"lost.buffer":       "buffer full",
		"lost.expired":      "timed out",
		"lost.client_crash": "producer down",
	}
	return scenario.FailureCauseTitle(p.Cause) + " (" + cmp.Or(kinds[p.Lost], strings.TrimPrefix(p.Lost, "lost.")) + ")"
}

// summarizeYearlyModelResult returns the summary lines for a result of the yearly model. They give the
// durability in nines with its confidence interval, the expected record loss, and the time for
// which writes are unavailable.
func summarizeYearlyModelResult(set *result.Set) []summaryLine {
	hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes()
	lines := []summaryLine{
		{label: "Durability", text: describeNinesMetric(set, metricname.DurabilityAckedNines,
			"acknowledged records") + "; " +
			describeNinesMetric(set, metricname.DurabilityEndToEndNines, "all records")},
		{label: "Lost", text: describeTypicalYearlyLoss(set)},
		{label: "Monitoring", text: describeDurabilitySeenByProducers(set)},
	}
	if text := describeYearlyTruncation(set); text != "" {
		lines = slices.Insert(lines, 2, summaryLine{label: "Deleted", text: text})
	}
	if hasAcksZeroProducers && !hasAckedProducers {
		lines = []summaryLine{{"Durability", "unknown: " + acksZeroNote, styleWarning}}
	}
	lines = append(lines, summarizeUncountedRecords(set)...)
	if m, found := set.Metric(metricname.ProduceAvailability); found && m.Mean < 1 {
		interval := result.Interval{
			Low: unavailableSeconds(set, m.CI95.High), High: unavailableSeconds(set, m.CI95.Low),
		}
		text := "an average partition is unavailable for " +
			format.RoundedQuantity(unavailableSeconds(set, m.Mean), "s") + " " + set.Years.DescribePeriod()
		if format.RoundedQuantity(interval.Low, "s") != format.RoundedQuantity(interval.High, "s") {
			text += " (" + format.RoundedInterval(interval.Low, interval.High, "s") + ")"
		}
		lines = append(lines, summaryLine{label: "Writes", text: text})
	}
	return lines
}

// summarizeUncountedRecords returns lines on the losses and duplicates that the figures of a yearly result omit.
func summarizeUncountedRecords(set *result.Set) (lines []summaryLine) {
	if hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes(); hasAckedProducers && hasAcksZeroProducers {
		lines = append(lines, summaryLine{"Not counted", acksZeroNote, styleWarning})
	}
	if groups := set.Years.UncountedDuplicates; len(groups) > 0 {
		text := "the duplicates of " + format.List(groups) +
			", because the yearly model does not follow exactly-once transactions"
		lines = append(lines, summaryLine{"Not counted", text, styleWarning})
	}
	return lines
}

func describeNinesMetric(set *result.Set, name, recordsDescription string) string {
	m, found := set.Metric(name)
	switch {
	case !found || math.IsNaN(m.Mean):
		return "no loss of " + recordsDescription
	case m.Bound:
		return fmt.Sprintf(
			"at least %s nines %s for %s",
			format.RoundedQuantity(m.Mean, ""),
			describePeriod(set),
			recordsDescription,
		)
	}
	text := format.RoundedQuantity(m.Mean, "") + " nines " + describePeriod(set) + " for " + recordsDescription
	if format.RoundedQuantity(m.CI95.Low, "") == format.RoundedQuantity(m.CI95.High, "") {
		return text
	}
	return text + " (" + format.RoundedInterval(m.CI95.Low, m.CI95.High, "") + ")"
}

// describeTypicalYearlyLoss describes the probability of losing an acknowledged record in the
// simulated period. If that probability is 50 % or more, it gives the median and 95th percentile of
// the number of lost records instead.
func describeTypicalYearlyLoss(set *result.Set) string {
	m, found := set.Metric(metricname.RecordsLostAcked)
	p, known := set.Metric(metricname.LossProbability)
	if !found || !known {
		return ""
	}
	if p.Mean == 0 {
		text := "no simulated incident lost an acknowledged record"
		if p.CI95.High > 0 {
			text += "; the chance of any loss is below " + format.Probability(p.CI95.High) + " " +
				set.Years.DescribePeriod()
		}
		return text
	}
	if p.Mean < 0.5 {
		period := set.Years.DescribePeriod()
		usual := "years"
		if set.Years.Span < 0.99 {
			usual = "runs"
		}
		return fmt.Sprintf("most %s lose no acknowledged records. The chance of a loss is %s %s, "+
			"and the long-term average is %s records %s",
			usual, format.Probability(p.Mean), period, format.ApproximateQuantity(m.Mean, "records"), period)
	}
	values := result.DropNaN(m.PerRunValues("value"))
	return fmt.Sprintf("typically %s %s, with a 5 %% chance of more than %s",
		formatAckedRecords(stats.Median(values)), set.Years.DescribePeriod(),
		format.ApproximateQuantity(stats.Quantile(values, 0.95), "records"))
}

// describeYearlyTruncation describes the acknowledged records that are removed from the log after all
// groups have read them. It states if their mean comes from rare incidents. It returns "" if there
// are none.
func describeYearlyTruncation(set *result.Set) string {
	if set.DescribeTruncatedRecords() == "" {
		return ""
	}
	truncated, _ := set.Metric(metricname.RecordsTruncated)
	mean := format.ApproximateQuantity(truncated.Mean-set.MeanOrZero(metricname.RecordsLostAcked),
		"records") + " records " + set.Years.DescribePeriod()
	if stats.Median(result.DropNaN(truncated.PerRunValues("value"))) > 0 {
		return "Incidents delete an average of " + mean +
			" that consumers have already read. These records do not count as lost."
	}
	return "Rare incidents delete old records that consumers have already read. These records do not count as lost. " +
		"The long-term average is " + mean + ", but most years have no such incident."
}

func formatAckedRecords(n float64) string {
	return format.ApproximateQuantity(n, "records") + " acknowledged records"
}

// describeDurabilitySeenByProducers describes the durability that producer-side monitoring would report,
// which counts only the records that producers failed to send.
func describeDurabilitySeenByProducers(set *result.Set) string {
	generated := set.MeanOrZero(metricname.RecordsGenerated)
	failed := set.MeanOrZero(metricname.RecordsLostBuffer) + set.MeanOrZero(metricname.RecordsLostExpired)
	missed := set.MeanOrZero(metricname.RecordsLostAcked)
	if generated == 0 {
		return ""
	}
	text := "producer error metrics would show no loss"
	if failed > 0 {
		text = fmt.Sprintf("producer error metrics would suggest a durability of %s nines %s",
			format.Number(math.Round(-100*math.Log10(failed/generated))/100), describePeriod(set))
	}
	if missed >= 1 {
		text += ". They count only failed sends, not acknowledged records that are lost later"
	}
	return text
}

// yearlyModelTables returns two tables for a result of the yearly model: loss by cause, and sensitivity to
// the assumptions.
func yearlyModelTables(set *result.Set) []*table {
	y := set.Years
	hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes()
	if y == nil || (hasAcksZeroProducers && !hasAckedProducers) {
		return nil
	}
	byCause := &table{
		title:   "loss by cause",
		headers: []columnHeader{{"incidents", 1}, {"records lost", 0}, {"95 % interval", 2}, {"share", 0}},
	}
	total := 0.0
	for i := range y.Parts {
		total += y.Parts[i].Records
	}
	for i := range y.Parts {
		p := &y.Parts[i]
		lost := format.RoundedQuantity(p.Records, "records")
		if p.Records == 0 {
			lost = "< " + format.Number(p.CI95.High)
		}
		byCause.rows = append(byCause.rows, tableRow{
			name: describeLossCause(p),
			cells: []string{
				format.RoundedQuantity(p.Often, ""),
				lost,
				format.RoundedInterval(p.CI95.Low, p.CI95.High, "records"),
				formatShareOfLoss(p.Records, total),
			},
		})
	}
	sensitivity := &table{
		title: "sensitivity, " + set.Years.DescribePeriod(),
		headers: []columnHeader{
			{"acked nines", 0}, {"95 % interval", 1}, {"end-to-end nines", 0}, {"any loss", 2},
		},
		hasTwoLineHeaders: true,
	}
	for i := range y.Cases {
		c := &y.Cases[i]
		sensitivity.rows = append(sensitivity.rows, tableRow{name: c.Name, cells: []string{
			formatNinesEstimate(&c.Acked),
			format.RoundedInterval(c.Acked.CI95.Low, c.Acked.CI95.High, ""),
			formatNinesEstimate(&c.EndToEnd),
			format.Probability(c.AnyLoss),
		}})
	}
	return []*table{byCause, sensitivity}
}

func formatNinesEstimate(n *result.NinesEstimate) string {
	if math.IsNaN(n.Mean) {
		return "≥ " + format.RoundedQuantity(n.CI95.Low, "")
	}
	return format.RoundedQuantity(n.Mean, "")
}

// formatShareOfLoss formats part as a percentage of total, without the digits of a negligible share.
func formatShareOfLoss(part, total float64) string {
	switch {
	case !(total > 0), part == 0: // Without a simulated loss, only an upper bound is known.
		return ""
	case part > 0 && part < 0.001*total:
		return "< 0.1 %"
	}
	return format.ApproximateQuantity(part/total, "ratio")
}

func yearlyModelSection(set *result.Set) section {
	s := section{id: "years", title: "Causes and sensitivity"}
	for _, t := range yearlyModelTables(set) {
		s.blocks = append(s.blocks, t)
	}
	return s
}

// rateEffectSection shows which failure rate decides the nines of a result, or of the year beside it.
func rateEffectSection(set *result.Set) section {
	s := section{id: "rates", title: "Which assumption decides the nines", visibility: inPagesOnly}
	if y := set.YearlyBreakdown(); y != nil && len(y.RateEffects) > 0 {
		s.blocks = []block{chartGrid{build: func() []*plot.Figure { return rateEffectCharts(set) }}}
	}
	return s
}

func rateEffectCharts(set *result.Set) []*plot.Figure {
	return plot.RateEffects(cmp.Or(set.Yearly, set))
}
