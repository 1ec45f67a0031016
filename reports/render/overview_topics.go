package render

import (
	"cmp"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// topicTable has a row for each topic that producers send to.
func topicTable(set *result.Set) *overviewTable {
	var columns []overviewColumn
	if year := yearOf(set); year != nil {
		columns = append(columns, ninesColumn(year, judgedDurability(set)), failedSendsColumn(year))
	}
	if loss := set.MainWorstLoss(); loss != nil {
		columns = append(columns, worstLossColumn(&set.WorstCases[len(set.WorstCases)-1], loss.Measure))
	}
	// The latencies are of interest, and have room, only beside a run of minutes in which no writes stall.
	showsLatency := len(columns) == 0 && !isDay(set) && set.MaxOrZero(metricname.ProduceStall) < minNoticeableSeconds
	if set.Years == nil {
		columns = append(columns, ackedLossColumn(set), stallColumn(set))
	}
	if showsLatency {
		columns = append(columns, latencyColumn(set, "p99 write", metricname.ProduceLatency),
			latencyColumn(set, "p99 end to end", metricname.DeliveryLatency))
	}
	return newOverviewTable(set, "topic", topicLabels(set), columns)
}

// topicLabels returns the labels of the topics that producers send to.
func topicLabels(set *result.Set) []string {
	return slices.DeleteFunc(labelsWithKey(set, metricname.RecordsGenerated, "topic"), func(l string) bool {
		return set.MeanOrZero(metricname.RecordsGenerated+l) == 0
	})
}

// yearOf returns the result of the yearly model, which is set or the year beside it. It returns nil if there is none.
func yearOf(set *result.Set) *result.Set {
	if year := cmp.Or(set.Yearly, set); year.Years != nil {
		return year
	}
	return nil
}

// judgedDurability returns the durability of the year that the first screen shows. That is the leading one, unless
// the objectives limit only the loss before being read.
func judgedDurability(set *result.Set) *result.Durability {
	isJudged := func(d *result.Durability) bool {
		return slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
			source, _ := set.Source(o.Metric)
			return source.Years != nil && result.DurabilityOf(o.Metric) == d
		})
	}
	if isJudged(result.AckedDurability) && !isJudged(result.StoredDurability) {
		return result.AckedDurability
	}
	return objectives.LeadingDurability(yearOf(set))
}

func ninesColumn(year *result.Set, d *result.Durability) overviewColumn {
	cell := func(labels string) (string, float64) {
		m, found := year.Metric(d.Nines + labels)
		if hasAckedProducers, _ := year.ProducerAckModes(); !found || math.IsNaN(m.Mean) || !hasAckedProducers {
			return "", 0
		}
		nines, isLowerBound := m.SingleValue()
		return objectives.FormatRoundedNines(nines, isLowerBound), max(0, result.MaxMeaningfulNines-nines)
	}
	return overviewColumn{
		header: "nines " + year.Years.DescribePeriod(), metric: d.Nines, analysis: scenario.OneYear, cell: cell,
	}
}

func failedSendsColumn(year *result.Set) overviewColumn {
	cell := func(labels string) (string, float64) {
		if _, found := year.Metric(metricname.RecordsLostExpired + labels); !found {
			return "", 0
		}
		failed := year.SumOfMeans(result.FailedSendMetricNames, labels)
		if failed > 0 && failed < 1 {
			return "< 1", 0
		}
		return formatCount(failed), 0 // The loss of acknowledged records orders the rows.
	}
	return overviewColumn{header: "failed sends " + year.Years.DescribePeriod(), cell: cell}
}

func worstLossColumn(w *result.WorstCase, m result.LossMeasure) overviewColumn {
	cell := func(labels string) (string, float64) {
		switch records, isProven := w.LossOfTopic(labels, m); {
		case math.IsNaN(records):
			return "", 0
		case records > 0 && w.IsLowerBoundOfTopic(labels, m): // With "at least", the table would not fit in 80 columns.
			return "≥ " + formatCount(records), records
		case records > 0:
			return formatCount(records), records
		case isProven:
			return "0 (proven)", 0
		case w.IsLowerBoundOfTopic(labels, m):
			return "unknown", 0
		}
		return "0 found", 0
	}
	return overviewColumn{
		header: "records lost to worst " + format.Count(w.Faults, "fault"), metric: m.Metric(),
		analysis: scenario.WorstOf(w.Faults), isPeak: true, cell: cell,
	}
}

func ackedLossColumn(set *result.Set) overviewColumn {
	cell := func(labels string) (string, float64) {
		text, harm := countCell(set, metricname.RecordsLostAcked+labels)
		if harm == 0 && text != "" && set.HasUnsimulatedOverload() {
			return "unknown", 0
		}
		return text, harm
	}
	return overviewColumn{
		header: "acked records lost" + perRunSuffix(set),
		metric: metricname.RecordsLostAcked,
		cell:   cell,
	}
}

func latencyColumn(set *result.Set, header, metric string) overviewColumn {
	cell := func(labels string) (string, float64) {
		m, found := set.Metric(metric + labels)
		if !found || math.IsNaN(m.StoredQuantile(0.99)) {
			return "", 0
		}
		return format.ApproximateQuantity(m.StoredQuantile(0.99), "s"), 0
	}
	return overviewColumn{header: header, cell: cell}
}

func stallColumn(set *result.Set) overviewColumn {
	cell := func(labels string) (string, float64) {
		if set.MaxOrZero(metricname.ProduceStall) < minNoticeableSeconds {
			return "", 0
		}
		stall := set.MaxOrZero(metricname.ProduceStall + labels)
		return formatDelay(stall), stall
	}
	return overviewColumn{header: "longest stall", metric: metricname.ProduceStall, isPeak: true, cell: cell}
}

// formatDelay formats a stall or a lag, without the digits of one that is not noticeable.
func formatDelay(seconds float64) string {
	if seconds < minNoticeableSeconds {
		return "< " + format.Seconds(minNoticeableSeconds)
	}
	return format.ApproximateQuantity(seconds, "s")
}

// describePeriods returns a note on the columns of a year and of a run, if the table has both.
func describePeriods(set *result.Set) string {
	if set.Yearly == nil || len(set.About.Faults) == 0 {
		return ""
	}
	return "A run is " + format.DurationInTwoUnits(set.About.Duration) +
		" with the scenario's faults. The year has random failures instead."
}

// describeNines returns a note on what the nines of some topics count. It is empty without a year.
func describeNines(set *result.Set, labels []string) string {
	const minEffect = 0.3 // in nines, a factor of 2
	const maxTopics = 4
	year := yearOf(set)
	if year == nil {
		return ""
	}
	d := judgedDurability(set)
	if d == result.AckedDurability {
		return "These nines count only the records that are lost before being read."
	}

	var parts []string
	for _, l := range labels {
		with, hasWith := year.NinesByHumanError(d.Nines+l, true)
		without, hasWithout := year.NinesByHumanError(d.Nines+l, false)
		if !hasWith || !hasWithout || !(min(without.Mean, result.MaxMeaningfulNines)-with.Mean >= minEffect) {
			continue
		}
		other := without
		if year.Years.HumanError.IsExcluded {
			other = with
		}
		parts = append(parts, objectives.FormatRoundedNines(other.SingleValue())+" for "+nameInLabels(l, "topic"))
	}
	if len(parts) == 0 {
		return ""
	}

	condition := "Without"
	if year.Years.HumanError.IsExcluded {
		condition = "With"
	}
	parts, rest := splitAt(parts, maxTopics)
	text := condition + " human errors that wipe disks, the nines would be " + format.List(parts) + "."
	if len(rest) > 0 {
		text += " The JSON result has " + format.Count(len(rest), "more topic") + "."
	}
	return text
}

// describeRoughFailedSends returns a note with the intervals of the first topics whose yearly failed sends are rough.
func describeRoughFailedSends(set *result.Set, labels []string) string {
	const maxTopics = 2
	year := yearOf(set)
	if year == nil {
		return ""
	}

	formatEnd := func(n float64) string { return formatCount(format.RoundSignificant(math.Floor(n), 1)) }
	var parts []string
	for _, l := range labels {
		if i := year.IntervalOfYearlySum(result.FailedSendMetricNames, l); i.IsRough() {
			parts = append(parts, formatEnd(i.Low)+" to "+formatEnd(i.High)+" for "+nameInLabels(l, "topic"))
		}
	}
	if len(parts) == 0 {
		return ""
	}

	parts, rest := splitAt(parts, maxTopics)
	if len(rest) > 0 {
		parts = append(parts, "a wide range for "+format.Count(len(rest), "more topic"))
	}
	return "Rare outages make the failed sends uncertain: " + format.List(parts) + "."
}

// describeWorstTruncation returns a note if the column of the worst case omits most of a topic's loss, because the
// records had been read. It names the topic that loses most.
func describeWorstTruncation(set *result.Set) string {
	const minFactor = 2
	if loss := set.MainWorstLoss(); loss == nil || loss.Measure != result.AckedLoss {
		return ""
	}

	w := &set.WorstCases[len(set.WorstCases)-1]
	var topic, records string
	var most float64
	for _, labels := range labelsWithKey(set, metricname.RecordsGenerated, "topic") {
		unread, _ := w.LossOfTopic(labels, result.AckedLoss)
		if all, _ := w.LossOfTopic(labels, result.Truncation); all > minFactor*unread && all > most {
			topic, _ = result.LabelValue(labels, "topic")
			records = format.AtLeastIf(w.IsLowerBoundOfTopic(labels, result.Truncation), formatCount(all))
			most = all
		}
	}
	if most == 0 {
		return ""
	}
	return "The worst faults remove " + records + " records from " + topic +
		". The table counts only those that had not been read."
}

// describeUnreadTopics returns a note on the topics without a group, if other topics have one and the table shows a
// loss of stored records that counts only the unread ones.
func describeUnreadTopics(set *result.Set) string {
	loss := set.MainWorstLoss()
	hasWorstLoss := loss != nil && loss.Measure != result.Truncation &&
		set.WorstCases[len(set.WorstCases)-1].Loss(loss.Measure).Found > 0
	hasNines := yearOf(set) != nil && judgedDurability(set) == result.AckedDurability
	if len(set.About.UnreadTopics) == 0 || len(groupLabels(set)) == 0 || (!hasWorstLoss && !hasNines) {
		return ""
	}

	var names []string
	for _, labels := range set.About.UnreadTopics {
		names = append(names, nameInLabels(labels, "topic"))
	}
	return "No group reads " + format.Names("topic", names) + ", so even old records there count as unread."
}

// weakestTopicChart plots the yearly loss of the least durable topic by cause. It returns nil if there is no loss.
func weakestTopicChart(set *result.Set) *plot.Figure {
	year := yearOf(set)
	if year == nil {
		return nil
	}
	d := judgedDurability(set)
	topics := topicTable(set)
	if len(topics.labels) > 1 && year.Years.TopicLosses != nil {
		causes := year.Years.TopicLosses[d.Losses[0]+topics.labels[0]]
		return plotLossByCause(year, "Why topic "+topics.Rows[0].Name+" loses acknowledged records", causes)
	}

	isOtherLoss := func(c result.LossByCause) bool { return "records."+c.Lost != d.Losses[0] }
	causes := slices.DeleteFunc(slices.Concat(year.Years.Truncations, year.Years.Parts), isOtherLoss)
	return plotLossByCause(year, "Why acknowledged records are lost", causes)
}
