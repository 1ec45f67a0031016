package render

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// acksZeroNote explains why the yearly model cannot give the durability of records sent with acks=0.
const acksZeroNote = "the yearly estimate does not count records that are lost with acks=0"

// BeforeBeingRead qualifies every figure of durability.acked.
const BeforeBeingRead = "before being read"

// Calculated losses and chances can be arbitrarily small. Below these limits, their digits are of no use.
const (
	MinShownRecords = 0.001
	minShownChance  = 1e-9
)

// FormatMeanLoss formats an expected number of records, which may be a tiny fraction.
func FormatMeanLoss(records float64) string {
	if records > 0 && records < MinShownRecords {
		return "< " + format.Number(MinShownRecords)
	}
	return formatCount(records)
}

func formatChance(p float64) string {
	if p > 0 && p < minShownChance {
		return "< " + format.Probability(minShownChance)
	}
	return format.Probability(p)
}

// formatFrequency formats a number of incidents per period. That of a rare incident equals its chance.
func formatFrequency(incidents float64) string {
	if incidents > 0 && incidents < 1e-4 {
		return formatChance(incidents)
	}
	return format.ApproximateQuantity(incidents, "")
}

// UnavailableSeconds converts the availability of writes to the downtime of an average partition in
// the simulated period.
func UnavailableSeconds(set *result.Set, availability float64) float64 {
	return (1 - availability) * set.Years.Span * scenario.Year.Seconds()
}

// yearlyFindings returns the findings of the yearly model: the loss of acknowledged records with the nines of kind d,
// the records that producers do not write, and the downtime.
func yearlyFindings(set *result.Set, d *result.Durability) []finding {
	hasAckedProducers, hasAcksZeroProducers := set.ProducerAckModes()
	all := []finding{yearlyRemovalFinding(set), yearlyUnreadLossFinding(set)}
	if d == result.AckedDurability {
		slices.Reverse(all)
	}
	all[1].isMinor = true
	switch {
	case hasAcksZeroProducers && !hasAckedProducers:
		all = []finding{{clause: "the nines are unknown, because " + acksZeroNote, style: StyleWarning}}
	case hasAcksZeroProducers && all[0].style == StyleSuccess:
		all[0].clause += ", but " + acksZeroNote
		all[0].style = StyleWarning
	}
	for i := range all {
		all[i].isInTable = true // The nines stand for them.
	}

	period := " " + set.Years.DescribePeriod()
	if unsent := set.MeanOrZero(metricname.RecordsLostClientCrash); unsent >= 1.5 {
		all = append(all, finding{
			label: lostLabel, clause: lossKindOf(metricname.RecordsLostClientCrash).clause("about ", unsent) + period,
			metrics: []string{metricname.RecordsLostClientCrash},
		})
	}
	failed := set.MeanOrZero(metricname.RecordsLostBuffer) + set.MeanOrZero(metricname.RecordsLostExpired)
	if failed >= 1.5 {
		all = append(all, finding{
			label:  failedSendsLabel,
			clause: "producers have about " + formatCountOf(failed, "failed send") + period,
			metrics: []string{
				metricname.RecordsLostBuffer,
				metricname.RecordsLostExpired,
			},
			isInTable: len(topicLabels(set)) > 0,
		})
	}
	if clause := describeYearlyDowntime(set); clause != "" {
		all = append(all, finding{label: "Writes", clause: clause, metrics: []string{metricname.ProduceAvailability}})
	}
	return all
}

// yearlyRemovalFinding reports the acknowledged records that leave the log, whether or not they were read.
func yearlyRemovalFinding(set *result.Set) finding {
	period := " " + set.Years.DescribePeriod()
	nines := describePooledNines(set, result.StoredDurability)
	if nines == "" {
		return finding{clause: "no record is acknowledged", style: StyleWarning}
	}

	f := finding{
		clause:  "the durability" + period + " is " + nines,
		metrics: removalMetrics, style: StyleSuccess, chart: lossByCauseChart,
	}
	if m, found := set.Metric(metricname.RecordsTruncated); found && m.Mean >= 1 {
		records := formatCountOf(m.Mean, "acknowledged record")
		f.clause = "failures remove an average of " + records + " from the log" + period + " (" + nines + ")"
		f.style = StyleError
		if 2*countNonZeroRuns(m) <= set.Replications {
			f.details = "A typical year loses none, because the average comes from rare incidents."
			f.style = StyleWarning
		}
	}
	return f
}

// yearlyUnreadLossFinding reports the acknowledged records that are lost before every group has read them.
func yearlyUnreadLossFinding(set *result.Set) finding {
	period := " " + set.Years.DescribePeriod()
	f := finding{
		clause:  "no acknowledged record is lost " + BeforeBeingRead,
		metrics: ackedLossMetrics, style: StyleSuccess, chart: lossByCauseChart,
	}
	switch probability := set.MeanOrZero(metricname.LossProbability); {
	case probability >= 0.5:
		mean := set.MeanOrZero(metricname.RecordsLostAcked)
		f.clause = lossKindOf(metricname.RecordsLostAcked).clause("about ", mean) + period + " " + BeforeBeingRead
		f.style = StyleError
	case probability > 0:
		f.clause = "the chance that records are lost " + BeforeBeingRead + " is " + formatChance(probability) + period
		f.style = StyleWarning
	}
	if nines := describePooledNines(set, result.AckedDurability); nines != "" {
		f.clause += " (" + nines + ")"
	}
	return f
}

// describePooledNines returns a durability of all topics together. It returns "" if that is unknown.
func describePooledNines(set *result.Set, d *result.Durability) string {
	m, found := set.Metric(d.Nines)
	if !found || math.IsNaN(m.Mean) {
		return ""
	}
	nines := objectives.FormatRoundedNines(m.SingleValue()) + " nines"
	if len(topicLabels(set)) > 1 {
		nines += " across all topics"
	}
	return nines
}

// describeYearlyDowntime returns a clause on how long partitions reject writes, or "" if they never do.
func describeYearlyDowntime(set *result.Set) string {
	m, found := set.Metric(metricname.ProduceAvailability)
	if !found || !(m.Mean < 1) {
		return ""
	}
	downtime := format.ApproximateQuantity(UnavailableSeconds(set, m.Mean), "s")
	return "an average partition is unavailable for " + downtime + " " + set.Years.DescribePeriod()
}

// summarizeYearlyCauses returns lines with the largest causes of a yearly result's losses, and the range of its nines.
func summarizeYearlyCauses(set *result.Set) []SummaryLine {
	if hasAckedProducers, _ := set.ProducerAckModes(); set.Years == nil || !hasAckedProducers {
		return nil
	}
	lines := lineIfAny("Causes", describeLargestYearlyCauses(set, result.IsAnyBeyondLimit(set.Objectives)))

	var nines []float64
	for i := range set.Years.Cases {
		n := ninesOfCase(&set.Years.Cases[i], judgedDurability(set))
		if n.CI95.Low > result.MaxMeaningfulNines {
			nines = append(nines, n.CI95.Low)
		} else if !math.IsNaN(n.Mean) {
			nines = append(nines, n.Mean)
		}
	}
	if len(nines) < 2 || slices.Min(nines) > result.MaxMeaningfulNines {
		return lines
	}
	least := objectives.FormatRoundedNines(slices.Min(nines), false)
	most := objectives.FormatRoundedNines(slices.Max(nines), false)
	text := least + " to " + most + " nines " + set.Years.DescribePeriod() + ", depending on the assumed failure rates"
	return append(lines, SummaryLine{Label: "Range", Text: text})
}

// describeLargestYearlyCauses lists the kinds of incident that lose the most records, with their shares.
func describeLargestYearlyCauses(set *result.Set, hasFailedObjective bool) string {
	const maxCauses, minShare = 3, 0.01
	parts := leadingYearlyCauses(set, hasFailedObjective)
	total := sumLosses(parts)
	var causes []string
	for i := range parts {
		if p := &parts[i]; p.Records > minShare*total && len(causes) < maxCauses {
			causes = append(causes, formatShareOfLoss(p.Records, total)+" from "+describeLossCause(p))
		}
	}
	return format.List(causes)
}

// leadingYearlyCauses returns the causes of the stored nines. It returns those of the losses and failed sends instead
// if another kind of loss fails an objective, or if hardly any record leaves the log.
func leadingYearlyCauses(set *result.Set, hasFailedObjective bool) []result.LossByCause {
	isAboutStored := set.MeanOrZero(metricname.RecordsTruncated) >= 1
	if hasFailedObjective && set.Cause != nil {
		isAboutStored = strings.HasPrefix(set.Cause.Metric, metricname.RecordsTruncated)
	}
	if isAboutStored && len(set.Years.Truncations) > 0 {
		return set.Years.Truncations
	}
	return set.Years.Parts
}

// lossByCauseChart plots the kinds of incident that lose the most records, with their frequency. It
// returns nil if none loses any.
func lossByCauseChart(set *result.Set) *plot.Figure {
	causes := leadingYearlyCauses(set, result.IsAnyBeyondLimit(set.Objectives))
	return plotLossByCause(set, "Largest causes of losses and failed sends", causes)
}

func plotLossByCause(set *result.Set, title string, causes []result.LossByCause) *plot.Figure {
	const maxRows = 6
	period := set.Years.DescribePeriod()
	chart := plot.BarChart{
		Title:   title,
		Columns: []plot.BarColumn{{Title: "records " + period}, {Title: "incidents " + period}},
	}
	for _, p := range causes {
		if p.Records < MinShownRecords || len(chart.Rows) == maxRows {
			continue
		}
		chart.Rows = append(chart.Rows, plot.BarRow{Name: describeLossCause(&p)})
		chart.Columns[0].Bars = append(chart.Columns[0].Bars, plot.Bar{
			Value: p.Records, Label: formatCount(p.Records),
		})
		chart.Columns[1].Bars = append(chart.Columns[1].Bars, plot.Bar{
			Value: p.Often, Label: formatFrequency(p.Often),
		})
	}
	return chart.Figure()
}

// describeLossCause returns the cause of a loss and how the records are lost, as in "a bad roll-out
// (producer down)".
func describeLossCause(p *result.LossByCause) string {
	if "records."+p.Lost == metricname.RecordsTruncated { // These causes are never listed beside other kinds of loss.
		return scenario.FailureCauseTitle(p.Cause)
	}
	kinds := map[string]string{
		"lost.acked":        "acked records lost",
		"lost.buffer":       "failed sends, buffer full",
		"lost.expired":      "failed sends, timed out",
		"lost.client_crash": "producer down",
	}
	return scenario.FailureCauseTitle(p.Cause) + " (" + cmp.Or(kinds[p.Lost], strings.TrimPrefix(p.Lost, "lost.")) + ")"
}

// summarizeUncountedRecords returns lines on the losses and duplicates that the figures of a year omit.
func summarizeUncountedRecords(set *result.Set) (lines []SummaryLine) {
	year := yearOf(set)
	if year == nil {
		return nil
	}
	if _, hasAcksZeroProducers := year.ProducerAckModes(); hasAcksZeroProducers {
		lines = append(lines, SummaryLine{Label: "Not counted", Text: acksZeroNote, Style: StyleWarning})
	}
	if groups := year.Years.UncountedDuplicates; len(groups) > 0 {
		text := "the duplicates of " + format.List(groups) +
			", because the yearly estimate does not follow exactly-once transactions"
		lines = append(lines, SummaryLine{Label: "Not counted", Text: text, Style: StyleWarning})
	}
	return lines
}

// NinesIntervalSuffix returns an interval in parentheses after a space, or "" if it adds nothing to the figure.
func NinesIntervalSuffix(ci result.Interval, isLowerBound bool) string {
	interval := objectives.FormatNinesInterval(ci)
	if isLowerBound || interval == "" ||
		objectives.FormatNines(ci.Low, false) == objectives.FormatNines(ci.High, false) {
		return ""
	}
	return " (" + interval + ")"
}

func sumLosses(causes []result.LossByCause) (records float64) {
	for i := range causes {
		records += causes[i].Records
	}
	return records
}

// lossByCauseTable omits the causes whose loss is negligible both in records and as a share.
func lossByCauseTable(title string, causes []result.LossByCause) *Table {
	const minShare = 0.01
	t := &Table{
		Title:   title,
		Headers: []string{"incidents", "records", "95 % interval", "share"},
	}
	total := sumLosses(causes)
	for i := range causes {
		p := &causes[i]
		lost := format.RoundedQuantity(p.Records, "records")
		interval := format.RoundedInterval(p.CI95.Low, p.CI95.High, "records")
		switch {
		case p.CI95.High < MinShownRecords && p.Records < minShare*total:
			continue
		case p.Records < MinShownRecords:
			lost = "< " + format.RoundedQuantity(max(MinShownRecords, p.CI95.High), "records")
			interval = ""
		}
		t.Rows = append(t.Rows, TableRow{
			Name:  describeLossCause(p),
			Cells: []string{formatFrequency(p.Often), lost, interval, formatShareOfLoss(p.Records, total)},
		})
	}
	return t
}

// sensitivityTable has the nines of kind d with other failure rates.
func sensitivityTable(y *result.YearlyResult, d *result.Durability) *Table {
	t := &Table{
		Title:   "sensitivity, " + y.DescribePeriod(),
		Headers: []string{"nines", "95 % interval", "chance of unread loss"},
	}
	for i := range y.Cases {
		c := &y.Cases[i]
		n := ninesOfCase(c, d)
		t.Rows = append(t.Rows, TableRow{Name: c.Name, Cells: []string{
			formatNinesEstimate(n), objectives.FormatNinesInterval(n.CI95), formatChance(c.AnyLoss.Mean),
		}})
	}
	return t
}

func ninesOfCase(c *result.SensitivityCase, d *result.Durability) *result.NinesEstimate {
	if d == result.AckedDurability || c.Stored == nil {
		return &c.Acked
	}
	return c.Stored
}

func formatNinesEstimate(n *result.NinesEstimate) string {
	if math.IsNaN(n.Mean) {
		return objectives.FormatNines(n.CI95.Low, true)
	}
	return objectives.FormatNines(n.Mean, false)
}

// formatShareOfLoss formats part as a percentage of total, without the digits of a negligible share.
func formatShareOfLoss(part, total float64) string {
	switch {
	case !(total > 0), part == 0: // Without a simulated loss, only an upper bound is known.
		return ""
	case part > 0 && part < 0.001*total:
		return "< 0.1 %"
	case part > 0.999*total:
		return "100 %"
	}
	return format.ApproximateQuantity(part/total, "ratio")
}
