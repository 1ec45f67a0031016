package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// explainLossMetric explains how the kind of record loss that a metric counts can occur in Kafka.
func explainLossMetric(name string) string {
	switch strings.TrimPrefix(name, "records.lost.") {
	case "acked":
		return "The producer was told that these records are safe. Their leader had them and the next leader had not: " +
			"with acks=1 a leader acknowledges before its followers have fetched, an unclean election puts a replica in charge that " +
			"lacks them, a lost machine takes what was not yet on the disk."
	case "buffer":
		return "The producer's buffer was full, and a record that found no room in max.block.ms was dropped by its application: " +
			"writes stalled, or were slower than the offered load, for longer than the buffer lasts."
	case "expired":
		return "The producer gave up: delivery.timeout.ms passed, or an error was final, before an acknowledgement came; the record is not in the log."
	case "unconfirmed":
		return "Sent with acks=0: nobody was asked whether the record arrived, and it is not in the log."
	case "client_crash":
		return "The process of the producer died with these records in its memory, or was down when they were offered."
	case "retention":
		return "The log was cut by retention before a group had read these records."
	case "skipped":
		return "A consumer committed its offsets before it had processed these records, and then died or lost the partition: the next owner begins behind them."
	}
	return ""
}

// recordLossEntries returns a report entry for each kind of record loss that occurred in any run.
func (p *printer) recordLossEntries() []recordLossEntry {
	generated := math.NaN()
	if m, found := p.results.Metric("records.generated"); found {
		generated = m.Mean
	}
	var all []recordLossEntry
	for _, name := range result.LostRecordMetricNames() {
		m, found := p.results.Metric(name)
		if !found || !(m.Mean > 0) {
			continue
		}
		n := 0
		for _, v := range m.PerRunValues("value") {
			if v > 0 {
				n++
			}
		}
		l := recordLossEntry{metricName: name, explanation: explainLossMetric(name), statistics: []namedValue{
			{"mean a run", result.FormatNumber(m.Mean)},
			{"95 % interval", result.FormatInterval(m.CI95, m.Unit)},
			{"worst", result.FormatQuantity(worstRunValue(m, false), m.Unit)},
			{"share of all records", formatPercentOfTotal(m.Mean, generated)},
			{"lost something", fmt.Sprintf("%d of %s", n, result.FormatCount(p.results.Replications, "run"))},
		}}
		if name == "records.lost.acked" {
			l.statistics = append(l.statistics, namedValue{"at most (bound)", p.formatAckedLossUpperBound()})
		}
		all = append(all, l)
	}
	return all
}

// formatAckedLossUpperBound formats the upper bound on the number of acknowledged records that the
// injected faults of a run can lose. It shows the mean over all runs and, if it is higher, the
// maximum.
func (p *printer) formatAckedLossUpperBound() string {
	m, found := p.results.Metric("loss.bound.acked")
	if !found || math.IsNaN(m.Mean) {
		return ""
	}
	text, highest := result.FormatNumber(m.Mean), worstRunValue(m, false)
	if highest > m.Mean {
		text += ", worst " + result.FormatNumber(highest)
	}
	return text
}

// lossSummaryBlocks returns paragraphs on whether records were lost and how certain that result is.
func (p *printer) lossSummaryBlocks(losses []recordLossEntry) []contentBlock {
	var sentences []string
	lostAcked := false
	for i := range losses {
		lostAcked = lostAcked || losses[i].metricName == "records.lost.acked"
	}
	if len(losses) == 0 {
		sentences = append(sentences, fmt.Sprintf("Nothing was lost in %s%s.", result.FormatCount(p.results.Replications, "run"), p.results.DescribeTruncatedRecords()))
	} else if !lostAcked {
		sentences = append(sentences, "No acknowledged record was lost"+p.results.DescribeTruncatedRecords()+".")
	}
	if sentences = append(sentences, p.describeAckedLossUpperBound()); !p.isAckedLossImpossible() {
		sentences = append(sentences, p.describeLossProbability(), p.describeDurabilityNines())
	}
	var out []contentBlock
	for _, w := range sentences {
		if w != "" {
			out = append(out, paragraphBlock(w))
		}
	}
	return out
}

// describeLossProbability returns a sentence with the probability that a run loses an acknowledged
// record.
func (p *printer) describeLossProbability() string {
	m, found := p.results.Metric("loss.probability")
	if !found || !m.CI95.Known() {
		return ""
	}
	if m.Mean == 0 {
		return fmt.Sprintf("The probability that a run loses an acknowledged record is at most %s (at 95 %%): none of %s did.",
			result.FormatPercent(m.CI95.High), result.FormatCount(p.results.Replications, "run"))
	}
	return fmt.Sprintf("The probability that a run loses an acknowledged record is %s (95 %% interval %s).",
		result.FormatPercent(m.Mean), result.FormatInterval(m.CI95, "ratio"))
}

// isAckedLossImpossible reports whether the upper bound on lost acknowledged records is 0 in every run.
// In that case statistical estimates of loss add nothing.
func (p *printer) isAckedLossImpossible() bool {
	m, found := p.results.Metric("loss.bound.acked")
	return found && worstRunValue(m, false) == 0
}

// describeAckedLossUpperBound returns a sentence with the proven upper bound on the number of
// acknowledged records that the injected faults can lose.
func (p *printer) describeAckedLossUpperBound() string {
	m, found := p.results.Metric("loss.bound.acked")
	if !found || math.IsNaN(m.Mean) {
		return ""
	}
	highest := worstRunValue(m, false)
	switch {
	case p.isAckedLossImpossible():
		return "The faults of a run cannot cost an acknowledged record: that is proven and not estimated (loss.bound.acked is 0)."
	case highest > m.Mean:
		return fmt.Sprintf("At the very most, proven and not estimated, the faults of a run can cost %s acknowledged records in the worst run, and %s in the mean over runs (loss.bound.acked).",
			result.FormatNumber(highest), result.FormatNumber(m.Mean))
	}
	return fmt.Sprintf("At the very most, proven and not estimated, the faults of a run can cost %s acknowledged records (loss.bound.acked).", result.FormatNumber(highest))
}

// describeDurabilityNines returns a sentence with the durability of acknowledged records, in nines.
func (p *printer) describeDurabilityNines() string {
	m, found := p.results.Metric("durability.acked.nines")
	switch {
	case !found || math.IsNaN(m.Mean):
		return ""
	case m.Bound:
		return "Durability of acknowledged records: at least " + result.FormatNumber(m.Mean) + " nines; more runs may prove more."
	}
	return fmt.Sprintf("Durability of acknowledged records: %s nines (95 %% interval %s).", result.FormatNumber(m.Mean), result.FormatInterval(m.CI95, m.Unit))
}
