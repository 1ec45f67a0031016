package render

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A countKind is a metric that counts records, and the words for it.
type countKind struct {
	metric, label string
	clauseFormat  string // its arguments are the count, the plural ending, and "is" or "are"
}

const (
	lostLabel        = "Lost"
	failedSendsLabel = "Failed sends"
)

// lossKinds lists all kinds of record loss, most severe first.
var lossKinds = []countKind{
	{metricname.RecordsLostAcked, lostLabel, "%[1]s acknowledged record%[2]s %[3]s lost"},
	{metricname.RecordsLostBuffer, failedSendsLabel, "full producer buffers cause %[1]s failed send%[2]s"},
	{metricname.RecordsLostExpired, failedSendsLabel, "timeouts or errors cause %[1]s failed send%[2]s"},
	{metricname.RecordsLostUnconfirmed, lostLabel, "%[1]s record%[2]s sent with acks=0 %[3]s lost"},
	{metricname.RecordsLostClientCrash, lostLabel, "producers that go down lose %[1]s unsent record%[2]s"},
	{metricname.RecordsLostRetention, lostLabel, "retention deletes %[1]s unread record%[2]s"},
	{metricname.RecordsLostSkipped, lostLabel, "consumers skip %[1]s record%[2]s"},
}

func lossKindOf(metric string) *countKind {
	return &lossKinds[slices.IndexFunc(lossKinds, func(k countKind) bool { return k.metric == metric })]
}

// otherCountKinds lists what else can happen to records.
var otherCountKinds = []countKind{
	{metricname.RecordsSuperseded, "Superseded", "compaction removes %[1]s unread record%[2]s"},
	{metricname.RecordsDuplicatedProduced, "Duplicates", "%[1]s record%[2]s %[3]s written twice"},
	{metricname.RecordsDuplicatedConsumed, "Duplicates", "%[1]s record%[2]s %[3]s processed twice"},
	{metricname.RecordsLate, "Late", "%[1]s record%[2]s %[3]s dropped after the grace period"},
	{metricname.RecordsOutOfOrder, "Reordered", "%[1]s record%[2]s %[3]s processed out of order"},
	{metricname.RecordsRetried, "Failures", "%[1]s record%[2]s %[3]s retried after failing in a consumer"},
	{metricname.RecordsDeadLettered, "Failures", "%[1]s record%[2]s %[3]s dead-lettered"},
}

// clause returns a clause such as "about 5 acknowledged records are lost". qualifier precedes a count above 1.
func (k *countKind) clause(qualifier string, count float64) string {
	switch text := formatCount(count); {
	case text == "1":
		return fmt.Sprintf(k.clauseFormat, "a single", "", "is")
	case count < 1: // A fraction of a record would only confuse.
		return fmt.Sprintf(k.clauseFormat, "a few", "s", "are") + " in some runs"
	default:
		return fmt.Sprintf(k.clauseFormat, qualifier+text, "s", "are")
	}
}

// findingIn returns the finding on a count, unless that is 0. It has the worst run of a rare count, whose mean is not
// typical of any run.
func (k *countKind) findingIn(set *result.Set, topics string) (f finding, found bool) {
	m, found := set.Metric(k.metric)
	if !found || !(m.Mean > 0) {
		return f, false
	}

	where := PrefixIfAny(" on ", topics)
	f = finding{label: k.label, clause: k.clause("about ", m.Mean) + where, metrics: []string{k.metric}}
	if isRare(m) {
		runs := fmt.Sprintf(" in %d of %d runs", countNonZeroRuns(m), set.Replications)
		f.clause = k.clause("up to ", worstRunValue(m, false)) + where + runs
	}
	return f, true
}

// lossFindings returns a finding for each kind of record loss that occurred.
func lossFindings(set *result.Set) (all []finding) {
	for _, kind := range lossKinds {
		f, found := kind.findingIn(set, formatTopicNames(set, set.TopicsWithLoss(kind.metric)))
		if !found {
			continue
		}

		f.style = StyleError
		f.isAboutLoss = true
		f.chart = plot.WritesLeadChart
		f.metrics = append(f.metrics, metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines)
		f.records = set.MeanOrZero(kind.metric)
		switch kind.metric {
		case metricname.RecordsLostAcked:
			f.isInTable = isWholeTable(topicLabels(set), maxTopicRows)
			f.metrics = append(f.metrics, ackedLossMetrics...)
			if set.TruncatedAfterReading() == 0 {
				f.metrics = append(f.metrics, removalMetrics...)
			}
		case metricname.RecordsLostBuffer, metricname.RecordsLostExpired:
			f.details = describeExtrapolation(set, kind.metric)
		case metricname.RecordsLostRetention, metricname.RecordsLostSkipped:
			f.chart = lagChart(mostLaggingGroupLabel(set))
		}
		all = append(all, f)
	}
	return all
}

// The metrics that count the acknowledged records that are lost before being read, and all that leave the log.
var (
	ackedLossMetrics = []string{
		metricname.RecordsLostAcked, metricname.DurabilityAcked, metricname.DurabilityAckedNines,
		metricname.LossProbability,
	}
	removalMetrics = []string{
		metricname.RecordsTruncated,
		metricname.DurabilityStored,
		metricname.DurabilityStoredNines,
	}
)

// removalFindings reports the acknowledged records that leave the log after consumers have read them.
func removalFindings(set *result.Set) []finding {
	const negligibleShare = 0.001
	count := set.TruncatedAfterReading()
	lost := set.MeanOrZero(metricname.RecordsLostAcked)
	if count <= negligibleShare*lost {
		return nil
	}

	kind := countKind{clauseFormat: "%[1]s acknowledged record%[2]s %[3]s removed from the log"}
	if set.HasDestroyedPrimary() {
		kind.clauseFormat += " with the primary cluster"
	}
	f := finding{
		label: "Removed", clause: kind.clause("about ", count) + " after being read",
		style: StyleWarning, isAboutLoss: true, chart: plot.WritesLeadChart,
	}
	if lost == 0 { // Otherwise the count is only a part of these metrics.
		f.metrics = removalMetrics
	}
	return []finding{f}
}

// riskFindings reports acknowledged records that were not lost, but could have been with another timing.
func riskFindings(set *result.Set) []finding {
	hasLoss := set.MeanOrZero(metricname.RecordsLostAcked)+set.MeanOrZero(metricname.RecordsTruncated) > 0
	if hasLoss || set.MaxOrZero(metricname.LossBoundAcked) == 0 {
		return nil
	}

	atRisk, topics, isFromAcksOne := guarantee.RecordsAtRisk(set)
	clause := "acknowledged records might be lost"
	if isFromAcksOne {
		clause = "producers with acks=1 can lose acknowledged records"
	}

	details := "No run lost any, but up to " + format.UpperBound(atRisk, "records") + " were at risk."
	isOnBound := func(o result.ObjectiveResult) bool { return result.BaseName(o.Metric) == metricname.LossBoundAcked }
	switch {
	case slices.ContainsFunc(objectivesWithVerdict(set, result.Fail), isOnBound): // It has the figure, and gets a fix.
		details = "No run lost any, but another timing could."
	case isFromAcksOne:
		details += " To protect them, use acks=all with three replicas and min.insync.replicas=2."
	case set.MaxOrZero(metricname.DiskUsed) >= 1:
		details += " Full disks can stop every replica of a partition, which leaves its records unreadable."
	}
	return []finding{{
		label: "At risk", clause: clause + PrefixIfAny(" on ", formatTopicNames(set, topics)), details: details,
		metrics: []string{metricname.LossBoundAcked}, style: StyleWarning, chart: plot.WritesLeadChart,
		isAboutLoss: true, isOnlyRisk: true,
	}}
}

// countFindings reports otherCountKinds. Only superseded records and several duplicates are worth a headline.
func countFindings(set *result.Set) (all []finding) {
	for _, kind := range otherCountKinds {
		f, found := kind.findingIn(set, "")
		if !found {
			continue
		}
		isMajor := kind.metric == metricname.RecordsSuperseded || result.HasPrefix(kind.metric, "records.duplicated.")
		f.isMinor = !isMajor || set.MeanOrZero(kind.metric) < 1.5
		f.isInTable = kind.metric == metricname.RecordsDuplicatedConsumed &&
			isWholeTable(groupLabels(set), maxGroupRows)
		f.style = StyleWarning
		all = append(all, f)
	}
	return all
}

// summarizeUnknownLoss returns a line if the result lacks a kind of loss.
func summarizeUnknownLoss(set *result.Set) []SummaryLine {
	reason := ""
	if o := set.FindOmission(result.LostRecordMetricNames...); o != nil {
		reason = o.Reason
	}
	if set.HasUnsimulatedOverload() {
		reason = "the effect of the overload on producers is not simulated"
	}
	if reason == "" || set.Years != nil {
		return nil
	}

	subject := "unknown"
	if lostFraction(set) > 0 {
		subject = "possibly more"
	}
	return []SummaryLine{{Label: lostLabel, Text: subject + ", because " + reason, Style: StyleWarning}}
}

// lostFraction returns the fraction of the generated records that were lost in any way.
func lostFraction(set *result.Set) float64 {
	return min(1, lostRecords(set, "")/max(1, set.MeanOrZero(metricname.RecordsGenerated)))
}

// lostRecords returns the mean number of records with the given labels that a run loses in any way.
func lostRecords(set *result.Set, labels string) (lost float64) {
	for _, kind := range lossKinds {
		lost += set.MeanOrZero(kind.metric + labels)
	}
	return lost
}

// isRare reports whether the mean of a count is not typical of any run.
func isRare(m *result.Metric) bool {
	return stats.IsRare(m.PerRunValues("value")) || (countNonZeroRuns(m) > 0 && m.Mean < 1)
}

// countNonZeroRuns returns the number of runs in which a metric is positive.
func countNonZeroRuns(m *result.Metric) int {
	return stats.CountFunc(m.PerRunValues("value"), func(v float64) bool { return v > 0 })
}

func formatCount(n float64) string { return format.ApproximateQuantity(n, "records") }

// formatCountOf returns a rounded count with a noun, such as "1,200 users".
func formatCountOf(n float64, noun string) string {
	if count := formatCount(n); count != "1" {
		return count + " " + noun + "s"
	}
	return "1 " + noun
}

// formatTopicNames formats topics as in "topics a and b". It returns "" if the scenario has only one topic.
func formatTopicNames(set *result.Set, topics []string) string {
	const maxWidth = 60 // Longer lists would fill the headline.
	names := format.Names("topic", topics)
	switch count := len(labelsWithKey(set, metricname.RecordsGenerated, "topic")); {
	case count < 2:
		return ""
	case len(topics) == count && count > 3:
		return fmt.Sprintf("all %d topics", count)
	case len(topics) > 1 && displayWidth(names) > maxWidth:
		return "topic " + topics[0] + " and " + format.Count(len(topics)-1, "other")
	}
	return names
}
