package render

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// outcomeLineBuilders returns the functions that produce the lines below the verdict of a short report.
func outcomeLineBuilders(set *result.Set, findings []finding) []summaryLineBuilder {
	if set.Years != nil {
		return append(detailLineBuilders(set), summarizeYearlyTables, listWorstCase)
	}
	delays := func(set *result.Set) []summaryLine {
		return slices.Concat(listLag(set, findings), listConsumers(set), listWriteStalls(set, findings))
	}
	return slices.Concat(
		[]summaryLineBuilder{listYearlyDurability, listWorstCase}, leadingFeatureLineBuilders,
		[]summaryLineBuilder{listLosses, listTruncation, delays, listUncleanElections, summarizeDuplicates},
		trailingFeatureLineBuilders,
	)
}

// isInHeadline reports whether the headline of resultVerdict is the first finding, and that is about the given metric.
func isInHeadline(set *result.Set, findings []finding, metric string) bool {
	if len(findings) == 0 || !slices.Contains(findings[0].metrics, metric) || set.UnsurvivedFault() != "" ||
		describeEndlessFailure(set) != "" {
		return false
	}
	if failed := objectivesWithVerdict(set, result.Fail); len(failed) > 0 {
		return slices.ContainsFunc(failed, findings[0].explains)
	}
	return set.SurvivedFault() == "" && (len(set.Objectives) == 0 || isOutageUndecided(set))
}

// listLosses returns a line for each kind of loss, and one that compares the loss of acknowledged records with its
// calculated bound.
func listLosses(set *result.Set) (lines []summaryLine) {
	if set.MeanOrZero(metricname.RecordsGenerated) == 0 {
		return nil
	}
	lines = summarizeEachLoss(set, format.ApproximateQuantity)
	if len(lines) == 0 {
		lines = summarizeUnknownLoss(set)
	}
	if len(lines) == 0 {
		subject := "nothing"
		if set.TruncatedAfterReading() > 0 {
			subject = "no unread records"
		}
		lines = []summaryLine{{label: "Lost", text: subject + runCountSuffix(set)}}
	}
	if text := describeLossBound(set); text != "" {
		lines = append(lines, summaryLine{label: "Loss bound", text: text})
	}
	return lines
}

// describeLossBound returns the calculated bound on the loss of acknowledged records, beside the simulated loss. It
// returns "" if there is no bound, or if it is 0 and not part of the answer for a day with faults.
func describeLossBound(set *result.Set) string {
	bound, isKnown := guarantee.LossBound(set)
	worst := set.MaxOrZero(metricname.RecordsLostAcked)
	switch {
	case !isKnown, bound == 0 && !isDay(set):
		return ""
	case bound == 0:
		return "0: the scenario's own faults cannot lose an acknowledged record"
	case worst == 0 && guarantee.LacksOnlyELR(set):
		return "no acknowledged records were lost. " + missingELRNote
	}
	text := format.ApproximateQuantity(bound, "records") + " acknowledged records (calculated, loose)"
	if worst > 0 && set.Replications > 1 {
		text += "; the worst run lost " + format.ApproximateQuantity(worst, "records")
	}
	return text
}

func listTruncation(set *result.Set) []summaryLine {
	count := set.TruncatedAfterReading()
	if count == 0 {
		return nil
	}
	const state = "that consumers had already read"
	text := formatLossPerRun(set, count, nounPhrase{"record", state}, nounPhrase{"records", state})
	return []summaryLine{{truncationLabel(set), text, styleWarning}}
}

func truncationLabel(set *result.Set) string {
	if set.HasDestroyedPrimary() {
		return "Destroyed"
	}
	return "Truncated"
}

// listLag returns the lines on the peak lag and on stranded groups. If the headline has the peak, the line has only
// the recovery.
func listLag(set *result.Set, findings []finding) []summaryLine {
	lag := set.MaxOrZero(metricname.LagTime)
	if lag < minNoticeableSeconds {
		return summarizeLag(set)
	}
	label := mostLaggingGroupLabel(set)
	note := lagShorterThanOutageNote(set, lag)
	var lines []summaryLine
	if !isInHeadline(set, findings, metricname.LagTime) || findings[0].labels != label || note != "" {
		group, _ := result.LabelValue(label, "group")
		verb := "peaks at "
		if hasEndlessLag(set, label) {
			verb = "reaches "
		}
		text := verb + format.ApproximateQuantity(lag, "s") + peakLagTimeSuffix(set, label) +
			prefixIfAny(" in group ", group) + mainReasonSuffix(set, metricname.LagTime+label)
		lines = []summaryLine{{label: "Lag", text: text + note}}
	} else if at, found := catchUpTime(set, label); found {
		lines = []summaryLine{{label: "Recovery", text: "the group caught up at " + formatSampledTime(set, at)}}
	}
	return append(lines, summarizeStrandedGroups(set)...)
}

// mainReasonSuffix returns a phrase such as ", mainly waiting for replication" for a delay whose cause the short report
// leaves out. It returns "" if there is no such cause.
func mainReasonSuffix(set *result.Set, metric string) string {
	if set.Cause == nil {
		return ""
	}
	for i := range set.Cause.Others {
		other := &set.Cause.Others[i]
		if (other.Subject == metric || other.Metric == metric) && other.Kind != "" && isMinorCause(other) {
			return ", mainly " + plot.StyleOfReason(wait.Reason(other.Kind)).Label
		}
	}
	return ""
}

// listConsumers returns a line with the consumer-hours, sizes and rebalances of a day, or of autoscaled groups.
func listConsumers(set *result.Set) []summaryLine {
	hours := formatConsumerHours(set)
	if hours == "" || (!isDay(set) && len(set.Decisions) == 0) {
		return nil
	}
	text := hours + " " + set.ConsumerHoursUnit() + prefixIfAny(", ", describeConsumerActivity(set))
	return []summaryLine{{label: "Consumers", text: text}}
}

// formatConsumerHours returns the mean running time of all consumers in hours, or "" if there are none.
func formatConsumerHours(set *result.Set) string {
	seconds := set.MeanOrZero(metricname.ConsumersTime)
	if seconds == 0 {
		return ""
	}
	return format.RoundedQuantity(seconds/time.Hour.Seconds(), "")
}

// describeConsumerActivity returns a phrase such as "24 to 134 members, 213 rebalances". It may be empty.
func describeConsumerActivity(set *result.Set) string {
	var parts []string
	if nodes := set.MeanOrZero(metricname.NodesTime); nodes > 0 {
		parts = append(parts, format.RoundedQuantity(nodes/time.Hour.Seconds(), "")+" node-hours")
	}
	if len(autoscaledGroups(set)) == 1 && len(set.LabelledMetrics(metricname.ConsumersTime)) <= 1 {
		least, most := groupSizeRange(set, set.Decisions)
		size := set.Decisions[0].DescribeGroupSize(most)
		if least < most {
			size = format.Int(least) + " to " + size
		}
		parts = append(parts, size)
	}
	if n := int(math.Round(set.MeanOrZero(metricname.Rebalances))); n > 0 {
		parts = append(parts, format.Count(n, "rebalance")+describeMostRebalancedGroup(set))
	}
	return strings.Join(parts, ", ")
}

// describeMostRebalancedGroup returns a phrase such as " (760 in group billing)" if one of several groups has
// most of the rebalances.
func describeMostRebalancedGroup(set *result.Set) string {
	groups := set.LabelledMetrics(metricname.Rebalances)
	for _, m := range groups {
		if len(groups) > 1 && m.Mean >= 1 && m.Mean > set.MeanOrZero(metricname.Rebalances)/2 {
			group, _ := result.LabelValue(m.Name, "group")
			return " (" + format.Int(int(math.Round(m.Mean))) + " in group " + group + ")"
		}
	}
	return ""
}

// listWriteStalls returns the lines on the longest write stall, unless the headline or the cause has it, and on
// offline topics.
func listWriteStalls(set *result.Set, findings []finding) (lines []summaryLine) {
	stall := set.MaxOrZero(metricname.ProduceStall)
	slow := describeSlowWrites(set, stall)
	note := lateAcksNote(set, stall)
	isStated := set.UnsurvivedFault() != "" || isInHeadline(set, findings, metricname.ProduceStall)
	if c := set.Cause; c != nil && c.Metric == metricname.ProduceStall && c.Facts.Form == result.NamesStall {
		isStated = isStated || len(set.StalledTopics()) <= 1
	}
	if stall >= minNoticeableSeconds && (!isStated || slow != "" || note != "") {
		text := "stall for up to " + format.ApproximateQuantity(stall, "s") +
			prefixIfAny(" on ", formatTopicNames(set, set.StalledTopics())) +
			mainReasonSuffix(set, metricname.ProduceStall)
		lines = append(lines, summaryLine{label: "Writes", text: cmp.Or(slow, text) + note})
	}
	if text := describeOfflineTopics(set); text != "" {
		lines = append(lines, summaryLine{label: "Leaders", text: text})
	}
	return lines
}

func listUncleanElections(set *result.Set) []summaryLine {
	m, found := set.Metric(metricname.ElectionsUnclean)
	if unexpected := summarizeUncleanElections(set); len(unexpected) > 0 || !found || !(m.Mean > 0) {
		return unexpected
	}
	text := format.Count(int(math.Ceil(set.MaxOrZero(m.Name))), "unclean election")
	if set.Replications > 1 {
		text = "up to " + text + ", in " + format.Int(countNonZeroRuns(m)) + " of " +
			format.Count(set.Replications, "run")
	}
	return []summaryLine{{label: "Elections", text: text}}
}
