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
	if set.Years == nil {
		columns = append(columns, ackedLossColumn(set), stallColumn(set))
	}

	labels := slices.DeleteFunc(labelsWithKey(set, metricname.RecordsGenerated, "topic"), func(l string) bool {
		return set.MeanOrZero(metricname.RecordsGenerated+l) == 0
	})
	return newOverviewTable(set, "topic", labels, columns)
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
		failed := year.MeanOrZero(metricname.RecordsLostBuffer+labels) +
			year.MeanOrZero(metricname.RecordsLostExpired+labels)
		if failed > 0 && failed < 1 {
			return "< 1", 0
		}
		return format.ApproximateQuantity(failed, "records"), 0 // The loss of acknowledged records orders the rows.
	}
	return overviewColumn{header: "failed sends " + year.Years.DescribePeriod(), cell: cell}
}

func worstLossColumn(w *result.WorstCase, m result.LossMeasure) overviewColumn {
	cell := func(labels string) (string, float64) {
		switch records, isProven := w.LossOfTopic(labels, m); {
		case math.IsNaN(records):
			return "", 0
		case records > 0:
			text := format.ApproximateQuantity(records, "records")
			return format.AtLeastIf(w.IsLowerBoundOfTopic(labels, m), text), records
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
	period := perRunSuffix(set)
	if set.About.Duration == scenario.Day {
		period = " per day"
	}
	return overviewColumn{
		header: "acked records lost" + period, metric: metricname.RecordsLostAcked, cell: cell,
	}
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

// describeNines returns the note on what the nines of the topics count. It is empty without a year.
func describeNines(set *result.Set) string {
	const minEffect = 0.3 // in nines, a factor of 2
	year := yearOf(set)
	if year == nil {
		return ""
	}
	d := judgedDurability(set)
	if d == result.AckedDurability {
		return "These nines count only the records that are lost before being read."
	}

	with, found := year.NinesByHumanError(d.Nines, true)
	without, _ := year.NinesByHumanError(d.Nines, false)
	switch {
	case !found || without == nil || !(without.Mean-with.Mean >= minEffect):
		return ""
	case year.Years.HumanError.IsExcluded:
		return "A human error that wipes disks would limit the cluster to " +
			objectives.FormatRoundedNines(with.SingleValue()) + " nines."
	}
	return "Without a human error that wipes disks, the cluster has " +
		objectives.FormatRoundedNines(without.SingleValue()) + " nines."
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
			records = format.AtLeastIf(
				w.IsLowerBoundOfTopic(labels, result.Truncation),
				format.ApproximateQuantity(all, "records"),
			)
			most = all
		}
	}
	if most == 0 {
		return ""
	}
	return "Counting records already read, the worst faults remove " + records + " from " + topic + "."
}

// describeUnreadTopics returns a note on the topics without a group, if other topics have one and the table shows a
// loss of stored records that counts only the unread ones.
func describeUnreadTopics(set *result.Set) string {
	loss := set.MainWorstLoss()
	hasWorstLoss := loss != nil && loss.Measure != result.Truncation &&
		set.WorstCases[len(set.WorstCases)-1].Loss(loss.Measure).Found > 0
	hasNines := yearOf(set) != nil && judgedDurability(set) == result.AckedDurability
	if len(set.About.UnreadTopics) == 0 || len(groupTable(set).Rows) == 0 || (!hasWorstLoss && !hasNines) {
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

	causes := slices.DeleteFunc(
		slices.Concat(year.Years.Truncations, year.Years.Parts),
		func(c result.LossByCause) bool {
			return "records."+c.Lost != d.Losses[0]
		},
	)
	return plotLossByCause(year, "Why acknowledged records are lost", causes)
}
