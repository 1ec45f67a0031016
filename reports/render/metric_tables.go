package render

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// metricTableBlocks returns the tables of all metrics. Metrics that are 0 in every run are listed on
// one line below their table.
func metricTableBlocks(set *result.Set) []Block {
	allZero := func(names []string) Paragraph { return Paragraph{"always 0: ", StyleFaint, strings.Join(names, ", ")} }
	counts, zeroCounts := recordCountsTable(set)
	blocks := []Block{counts, allZero(zeroCounts)}
	for _, t := range percentileTables(set) {
		blocks = append(blocks, t)
	}
	others, zeroOthers := otherMetricsTable(set)
	return append(blocks, durabilityTable(set), Section{Blocks: []Block{others, allZero(zeroOthers)}})
}

// recordCountsTable returns the table of record counts by outcome. It also returns the names of the
// counts that the table omits because they are 0 in every run.
func recordCountsTable(set *result.Set) (t *Table, zeroMetrics []string) {
	t = &Table{
		Title:   "records",
		Headers: []string{"mean", "95 % interval", "share", "worst"},
	}
	generated := math.NaN()
	if m, found := set.Metric(metricname.RecordsGenerated); found {
		generated = m.Mean
	}
	for _, name := range slices.Concat(result.RecordCountMetricNames, result.ProcessingFailureMetricNames,
		[]string{metricname.RecordsLate}) {
		m, found := set.Metric(name)
		shortName := strings.TrimPrefix(name, "records.")
		switch {
		case !found:
		case m.Mean == 0 && !isCountShownWhenZero(shortName):
			zeroMetrics = append(zeroMetrics, shortName)
		case m.Mean > 0 && m.CI95.High < MinShownRecords:
			t.Rows = append(t.Rows, TableRow{Name: shortName, Cells: []string{FormatMeanLoss(m.Mean), "", "", ""}})
		case !math.IsNaN(m.Mean):
			t.Rows = append(t.Rows, TableRow{Name: shortName, Cells: []string{
				format.Number(m.Mean),
				format.Interval(m.CI95.Low, m.CI95.High, m.Unit),
				formatPercentOfTotal(m.Mean, generated),
				format.Quantity(worstRunValue(m, isHigherBetter(shortName)), m.Unit),
			}, Style: recordCountStyle(shortName, m.Mean)})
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

func recordCountStyle(shortName string, mean float64) Style {
	if strings.HasPrefix(shortName, "lost.") && mean > 0 {
		return StyleError
	}
	return StyleNormal
}

func formatPercentOfTotal(part, whole float64) string {
	if !(whole > 0) {
		return ""
	}
	return format.Percent(part / whole)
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

// percentileTables returns two percentile tables: one for distributions of durations and one for
// all other distributions.
func percentileTables(set *result.Set) (tables []*Table) {
	for _, group := range []struct {
		title string
		unit  func(string) bool
	}{
		{"times", func(unit string) bool { return unit == "s" }},
		{"load and lag", func(unit string) bool { return unit != "s" }},
	} {
		t := &Table{
			Title:   group.title,
			Headers: []string{"p50", "p99", "p99.9", "max", "mean"},
		}
		for _, baseName := range baseMetricNames(set) {
			metrics := metricsToShow(set, baseName)
			for _, m := range metrics {
				if m.Kind != result.Distribution || !group.unit(m.Unit) || math.IsNaN(m.Mean) {
					continue
				}
				name, indent := metricRowLabel(m, metrics[0])
				t.Rows = append(t.Rows, TableRow{Name: name, IndentWidth: indent, Cells: []string{
					formatQuantile(m, 0.5), formatQuantile(m, 0.99), formatQuantile(m, 0.999), formatQuantile(m, 1),
					format.Quantity(m.Mean, m.Unit),
				}})
			}
		}
		tables = append(tables, t)
	}
	return tables
}

func formatQuantile(m *result.Metric, q float64) string {
	return format.Quantity(m.StoredQuantile(q), m.Unit)
}

// baseMetricNames returns the distinct names of the result's metrics, without labels, in the order
// in which scenario.Metrics lists them.
func baseMetricNames(set *result.Set) []string {
	var out []string
	for _, known := range scenario.Metrics {
		if _, found := set.Metric(known.Name); found || len(set.LabelledMetrics(known.Name)) > 0 {
			out = append(out, known.Name)
		}
	}
	return out
}

func durabilityTable(set *result.Set) *Table {
	period := "per run"
	if set.Years != nil {
		period = set.Years.DescribePeriod()
	}
	t := &Table{
		Title:   "durability " + period,
		Headers: []string{"", "95 % interval"},
	}
	for _, baseName := range []string{
		metricname.DurabilityStored, metricname.DurabilityAcked, metricname.DurabilityEndToEnd,
		metricname.LossProbability, metricname.LossBoundAcked,
	} {
		for _, name := range []string{baseName, baseName + ".nines"} { // name: only the durabilities have nines
			metrics := metricsToShow(set, name)
			for _, m := range metrics {
				if math.IsNaN(m.Mean) {
					continue
				}
				shown, indent := metricRowLabel(m, metrics[0])
				t.Rows = append(t.Rows, TableRow{Name: shown, IndentWidth: indent, Cells: durabilityCells(m)})
				if m.Name == metricname.DurabilityAcked { // A longer name would displace the intervals.
					t.Rows = append(
						t.Rows,
						TableRow{Name: "(" + BeforeBeingRead + ")", IndentWidth: 2, Cells: []string{"", ""}},
					)
				}
			}
		}
	}
	return t
}

func durabilityCells(m *result.Metric) []string {
	const maxRatio = 1 - result.MinMeaningfulLoss
	switch {
	case m.Unit == "nines" && (m.Mean > result.MaxMeaningfulNines || m.CI95.High > result.MaxMeaningfulNines):
		return []string{objectives.FormatNines(m.Mean, m.Bound), objectives.FormatNinesInterval(m.CI95)}
	case result.DurabilityOf(m.Name) != nil && m.Unit == "ratio" && m.CI95.Low > maxRatio && m.CI95.Low < 1:
		return []string{"> 99.9999999999 %", ""}
	case strings.HasPrefix(m.Name, metricname.LossProbability) && m.Mean > 0 && m.CI95.High < 1e-4:
		return []string{formatChance(m.Mean), ""}
	}
	if m.Bound && m.Mean < 1 { // Less than one nine reflects only the number of runs.
		return []string{"no loss", "too few runs"}
	}
	if m.Bound {
		return []string{"≥ " + format.Quantity(m.Mean, m.Unit) + " (bound)", ""}
	}
	// Without a loss, the interval reflects only the number of runs.
	if m.Unit == "ratio" && m.Mean == 1 && m.CI95.Low < 0.9 {
		return []string{format.Quantity(m.Mean, m.Unit), "too few runs"}
	}
	return []string{format.Quantity(m.Mean, m.Unit), format.Interval(m.CI95.Low, m.CI95.High, m.Unit)}
}

// otherMetricsTable returns a table of the metrics that have one value per run, except record
// counts and durability. It also returns the names of the metrics that the table omits because they
// are always 0.
func otherMetricsTable(set *result.Set) (t *Table, zeroMetrics []string) {
	t = &Table{
		Title:   "per run",
		Headers: []string{"mean", "95 % interval", "worst"},
	}
	for _, baseName := range baseMetricNames(set) {
		if !belongsInOtherMetricsTable(baseName) {
			continue
		}
		metrics := metricsToShow(set, baseName)
		for _, m := range metrics {
			switch {
			case m.Kind == result.Distribution || math.IsNaN(m.Mean):
			case m.Mean == 0 && m == metrics[0]:
				zeroMetrics = append(zeroMetrics, m.Name)
			case m.Mean == 0:
			default:
				name, indent := metricRowLabel(m, metrics[0])
				if isSummedOverPartitions(baseName) {
					name += " over partitions"
				}
				t.Rows = append(t.Rows, TableRow{Name: name, IndentWidth: indent, Cells: []string{
					format.Quantity(m.Mean, m.Unit),
					format.Interval(m.CI95.Low, m.CI95.High, m.Unit),
					format.Quantity(worstRunValue(m, m.Kind == result.Ratio), m.Unit),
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
	case metricname.LeaderlessTime, metricname.UnderReplicatedTime, metricname.UnderMinISRTime:
		return true
	}
	return false
}

// belongsInOtherMetricsTable reports whether a metric belongs in neither the table of record counts
// nor the durability table.
func belongsInOtherMetricsTable(baseName string) bool {
	return !strings.HasPrefix(baseName, "records.") && !strings.HasPrefix(baseName, "durability.") &&
		!strings.HasPrefix(baseName, "loss.")
}

// metricsToShow returns the overall metric with the given name, followed by its breakdowns by
// label, such as one metric per topic. A breakdown is included only if it adds information and is
// short enough to read.
func metricsToShow(set *result.Set, base string) []*result.Metric {
	const maxLabelValues = 8
	var shown []*result.Metric
	labelled := set.LabelledMetrics(base)
	total, found := set.Metric(base)
	if !found {
		for i := range labelled[:min(len(labelled), maxLabelValues)] {
			shown = append(shown, &labelled[i])
		}
		return shown
	}
	countByLabel := map[string]int{} // number of labelled metrics for each label name, such as "topic"
	for i := range labelled {
		countByLabel[result.FirstLabelKey(labelled[i].Name)]++
	}
	shown = append(shown, total)
	for i := range labelled {
		m := &labelled[i]
		// Skip a label that has only one value, because that metric would repeat the total. Also
		// skip per-broker metrics and labels with many values; they appear only in the JSON.
		key := result.FirstLabelKey(m.Name)
		if countByLabel[key] > 1 && countByLabel[key] <= maxLabelValues && key != "broker" {
			shown = append(shown, m)
		}
	}
	return shown
}

// metricRowLabel returns the row name and indentation for a metric. A labelled metric that follows
// another with the same base name is indented and shows only its labels.
func metricRowLabel(m *result.Metric, first *result.Metric) (name string, indent int) {
	base, labels := result.SplitMetricName(m.Name)
	if m == first || labels == "" {
		return m.Name, 0
	}
	if firstBase, _ := result.SplitMetricName(first.Name); firstBase != base {
		return m.Name, 0
	}
	return strings.Trim(labels, "{}"), 2
}
