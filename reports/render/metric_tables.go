package render

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writeRecordCounts writes a table of how many records were generated, and how many were
// acknowledged, delivered, lost and so on.
func (p *printer) writeRecordCounts() {
	t, zeroMetrics := p.recordCountsTable()
	p.writeTable(t)
	p.writeAlwaysZeroMetricNames(zeroMetrics)
}

// writeAlwaysZeroMetricNames lists on one line the metrics that are 0 in every run.
func (p *printer) writeAlwaysZeroMetricNames(names []string) {
	if len(names) > 0 {
		p.writeParagraph(allZeroLabel, styleFaint, strings.Join(names, ", "))
	}
}

// allZeroLabel starts the line that lists the metrics that are 0 in every run.
const allZeroLabel = "all zero: "

// recordCountsTable returns the table of record counts by outcome. It also returns the names of the
// counts that the table omits because they are 0 in every run.
func (p *printer) recordCountsTable() (t *table, zeroMetrics []string) {
	t = &table{
		title:   "records",
		headers: []columnHeader{{"mean", 0}, {"95 % interval", 1}, {"share", 2}, {"worst", 3}},
	}
	generated := math.NaN()
	if m, found := p.results.Metric("records.generated"); found {
		generated = m.Mean
	}
	for _, name := range append(result.RecordCountMetricNames(), result.ProcessingFailureMetricNames()...) {
		m, found := p.results.Metric(name)
		shortName := strings.TrimPrefix(name, "records.")
		switch {
		case !found:
		case m.Mean == 0 && !isCountShownWhenZero(shortName):
			zeroMetrics = append(zeroMetrics, shortName)
		case !math.IsNaN(m.Mean):
			t.rows = append(t.rows, tableRow{name: shortName, cells: []string{
				result.FormatNumber(m.Mean),
				result.FormatInterval(m.CI95, m.Unit),
				formatPercentOfTotal(m.Mean, generated),
				result.FormatQuantity(worstRunValue(m, isHigherBetter(shortName)), m.Unit),
			}, style: recordCountStyle(shortName, m.Mean)})
		}
	}
	return t, zeroMetrics
}

// isCountShownWhenZero reports whether the table of record counts shows the named count even when
// it is 0.
func isCountShownWhenZero(shortName string) bool {
	switch shortName {
	case "generated", "acked", "delivered", "lost.acked":
		return true
	}
	return false
}

func isHigherBetter(shortName string) bool {
	return shortName == "generated" || shortName == "acked" || shortName == "delivered"
}

func recordCountStyle(shortName string, mean float64) style {
	if strings.HasPrefix(shortName, "lost.") && mean > 0 {
		return styleError
	}
	return styleNormal
}

func formatPercentOfTotal(part, whole float64) string {
	if !(whole > 0) {
		return ""
	}
	return result.FormatPercent(part / whole)
}

// worstRunValue returns a metric's value in the worst run, or NaN if the metric was never observed.
func worstRunValue(m *result.Metric, higherIsBetter bool) float64 {
	values := result.DropNaN(m.PerRunValues("value"))
	switch {
	case len(values) == 0:
		return math.NaN()
	case higherIsBetter:
		return slices.Min(values)
	}
	return slices.Max(values)
}

// writePercentileTables writes the percentiles of latency, load and lag, pooled over all observations.
func (p *printer) writePercentileTables() {
	for _, t := range p.percentileTables() {
		p.writeTable(t)
	}
}

// percentileTables returns two percentile tables: one for distributions of durations and one for
// all other distributions.
func (p *printer) percentileTables() (tables []*table) {
	for _, group := range []struct {
		title string
		unit  func(string) bool
	}{
		{"times", func(unit string) bool { return unit == "s" }},
		{"load and lag", func(unit string) bool { return unit != "s" }},
	} {
		t := &table{
			title:   group.title,
			headers: []columnHeader{{"p50", 1}, {"p99", 0}, {"p99.9", 2}, {"max", 0}, {"mean", 3}},
		}
		for _, baseName := range p.baseMetricNames() {
			metrics := p.metricsToShow(baseName)
			for _, m := range metrics {
				if m.Kind != result.Distribution || !group.unit(m.Unit) || math.IsNaN(m.Mean) {
					continue
				}
				name, indent := metricRowLabel(m, metrics[0])
				t.rows = append(t.rows, tableRow{name: name, indentWidth: indent, cells: []string{
					formatQuantile(m, 0.5), formatQuantile(m, 0.99), formatQuantile(m, 0.999), formatQuantile(m, 1),
					result.FormatQuantity(m.Mean, m.Unit),
				}})
			}
		}
		tables = append(tables, t)
	}
	return tables
}

func formatQuantile(m *result.Metric, q float64) string {
	for _, l := range m.Quantiles {
		if l.P == q {
			return result.FormatQuantity(l.Value, m.Unit)
		}
	}
	return missingValuePlaceholder
}

// baseMetricNames returns the distinct names of the result's metrics, without labels, in the order
// in which scenario.Metrics lists them.
func (p *printer) baseMetricNames() []string {
	var out []string
	for _, known := range scenario.Metrics() {
		if _, found := p.results.Metric(known.Name); found || len(p.results.LabelledMetrics(known.Name)) > 0 {
			out = append(out, known.Name)
		}
	}
	return out
}

// writeDurabilityTable writes the fraction of records that are not lost, also expressed in nines.
func (p *printer) writeDurabilityTable() { p.writeTable(p.durabilityTable()) }

func (p *printer) durabilityTable() *table {
	t := &table{
		title:   "durability",
		headers: []columnHeader{{"", 0}, {"95 % interval", 1}},
	}
	for _, baseName := range []string{"durability.acked", "durability.end_to_end", "loss.probability", "loss.bound.acked"} {
		for _, name := range []string{baseName, baseName + ".nines"} {
			metrics := p.metricsToShow(name)
			for _, m := range metrics {
				if math.IsNaN(m.Mean) {
					continue
				}
				shown, indent := metricRowLabel(m, metrics[0])
				t.rows = append(t.rows, tableRow{name: shown, indentWidth: indent, cells: durabilityCells(m)})
			}
		}
	}
	return t
}

func durabilityCells(m *result.Metric) []string {
	if m.Bound {
		return []string{"≥ " + result.FormatQuantity(m.Mean, m.Unit) + " (bound)", ""}
	}
	return []string{result.FormatQuantity(m.Mean, m.Unit), result.FormatInterval(m.CI95, m.Unit)}
}

// writeOtherMetrics writes the metrics that have one value per run, except record counts and
// durability, which have their own tables. Metrics that are always 0 are listed on one line.
func (p *printer) writeOtherMetrics() {
	t, zeroMetrics := p.otherMetricsTable()
	p.writeTable(t)
	if len(t.rows) == 0 && len(zeroMetrics) > 0 {
		p.writeLine("")
	}
	p.writeAlwaysZeroMetricNames(zeroMetrics)
}

// otherMetricsTable returns a table of the metrics that have one value per run, except record
// counts and durability. It also returns the names of the metrics that the table omits because they
// are always 0.
func (p *printer) otherMetricsTable() (t *table, zeroMetrics []string) {
	t = &table{
		title:   "a run",
		headers: []columnHeader{{"mean", 0}, {"95 % interval", 1}, {"worst", 2}},
	}
	for _, baseName := range p.baseMetricNames() {
		if !belongsInOtherMetricsTable(baseName) {
			continue
		}
		metrics := p.metricsToShow(baseName)
		for _, m := range metrics {
			switch {
			case m.Kind == result.Distribution || math.IsNaN(m.Mean):
			case m.Mean == 0 && m == metrics[0]:
				zeroMetrics = append(zeroMetrics, sanitizeLine(m.Name))
			case m.Mean == 0:
			default:
				name, indent := metricRowLabel(m, metrics[0])
				if isSummedOverPartitions(baseName) {
					name += " over partitions"
				}
				t.rows = append(t.rows, tableRow{name: name, indentWidth: indent, cells: []string{
					result.FormatQuantity(m.Mean, m.Unit),
					result.FormatInterval(m.CI95, m.Unit),
					result.FormatQuantity(worstRunValue(m, m.Kind == result.Ratio), m.Unit),
				}})
			}
		}
	}
	return t, zeroMetrics
}

// isSummedOverPartitions reports whether a metric is a duration summed over partitions. For
// example, 12 partitions that are offline for 8 s count as 96 s.
func isSummedOverPartitions(baseName string) bool {
	switch baseName {
	case "leaderless.time", "under_replicated.time", "under_min_isr.time":
		return true
	}
	return false
}

// belongsInOtherMetricsTable reports whether a metric belongs in neither the table of record counts
// nor the durability table.
func belongsInOtherMetricsTable(baseName string) bool {
	return !strings.HasPrefix(baseName, "records.") && !strings.HasPrefix(baseName, "durability.") && !strings.HasPrefix(baseName, "loss.")
}
