package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// minNoticeableSeconds is the shortest stall, lag or wait that the summary reports.
const minNoticeableSeconds = 1

// A finding is one notable outcome of a result, such as lost records or a write stall. The summary reports it once: in
// the headline, in a table, or in a line of its own.
type finding struct {
	label   string   // of its line
	clause  string   // the outcome in the present tense, such as "writes stall for up to 30 s"
	details string   // sentences that qualify the clause; may be empty
	metrics []string // unlabelled names of the metrics whose objectives the finding explains
	labels  string   // labels of the metric that the clause reports, such as "{group=billing}"
	records float64  // the number of lost records that the clause reports, or 0
	style   Style
	chart   chartBuilder // builds the chart that shows the outcome; may be nil

	isAboutLoss         bool
	isOnlyRisk          bool // whether the loss is possible, but did not occur
	isAboutWindows      bool
	isMinor             bool // whether it is the headline only if it explains a failed objective
	isInTable           bool // whether the finding needs no line
	isOfFurtherAnalysis bool // whether the finding is about the year or the worst case beside the result
}

func (f *finding) isAbout(metric string) bool { return slices.Contains(f.metrics, metric) }

// explains reports whether the finding states why an objective fails.
func (f *finding) explains(o result.ObjectiveResult) bool {
	name, labels := result.SplitMetricName(o.Metric)
	return f.isAbout(name) && ((labels == "" && !f.isOfFurtherAnalysis) || labels == f.labels)
}

func (f *finding) summaryLine() SummaryLine {
	text := strings.TrimSuffix(f.clause+PrefixIfAny(". ", f.details), ".")
	return SummaryLine{Label: f.label, Text: text, Style: f.style}
}

// collectFindings returns a result's findings, most important first. Those that explain a failed
// objective come before all others.
func collectFindings(set *result.Set) []finding {
	all := slices.Concat(regionFindings(set), windowFindings(set), lossFindings(set), overloadFindings(set),
		rolloutFindings(set), requestFindings(set), operationFindings(set), offlineFindings(set), delayFindings(set),
		compactionFindings(set), removalFindings(set), riskFindings(set), countFindings(set), failedYearlyFindings(set))
	if set.Years != nil {
		all = yearlyFindings(set, judgedDurability(set))
	}
	all = append(all, failedWorstCaseFindings(set)...)

	failed := objectivesWithVerdict(set, result.Fail)
	var first, rest []finding
	for _, f := range all {
		if slices.ContainsFunc(failed, f.explains) {
			f.isMinor = false
			f.style = StyleError
			first = append(first, f)
		} else {
			rest = append(rest, f)
		}
	}
	return append(largestLossFirst(first), largestLossFirst(rest)...)
}

// largestLossFirst sorts the findings that count lost records. The others keep their places.
func largestLossFirst(all []finding) []finding {
	losses := slices.DeleteFunc(slices.Clone(all), func(f finding) bool { return f.records == 0 })
	slices.SortStableFunc(losses, func(a, b finding) int { return cmp.Compare(b.records, a.records) })
	for i := range all {
		if all[i].records != 0 {
			all[i], losses = losses[0], losses[1:]
		}
	}
	return all
}

func overloadFindings(set *result.Set) []finding {
	if !set.HasOverloadedBrokers() {
		return nil
	}
	clause := "the load exceeds the brokers' capacity"
	if !set.HasWarning(diag.BrokersOverloaded) {
		clause = "catch-up traffic or reads from disk overload the brokers"
	}
	return []finding{{label: "Overload", clause: clause, style: StyleError, chart: plot.WritesLeadChart}}
}

// requestFindings reports the requests to simulated application services that get no answer.
func requestFindings(set *result.Set) []finding {
	total := set.MeanOrZero(metricname.RequestsTotal)
	if set.MeanOrZero(metricname.RequestsAnswered) == total {
		return nil
	}

	var parts []string
	for _, kind := range []struct{ metric, outcome string }{
		{metricname.RequestsDropped, " are dropped"},
		{metricname.RequestsFailed, " fail"},
		{metricname.RequestsInFlightAtEnd, " are still in flight at the end"},
	} {
		if n := set.MeanOrZero(kind.metric); n > 0 {
			parts = append(parts, formatCount(n)+kind.outcome)
		}
	}

	share := 1 - set.MeanOrZero(metricname.RequestsAnswered)/total
	return []finding{{
		label:   "Requests",
		clause:  format.ApproximateQuantity(share, "ratio") + " of requests get no answer",
		details: "Of " + formatCount(total) + " requests, " + format.List(parts) + ".",
		metrics: []string{metricname.RequestsAvailability, metricname.RequestsDropped, metricname.RequestsFailed},
		style:   StyleError,
		chart:   plot.RequestsLeadChart,
		isMinor: set.MeanOrZero(metricname.RequestsDropped)+set.MeanOrZero(metricname.RequestsFailed) == 0,
	}}
}

// delayFindings reports write stalls and consumer lag. Lag that is no longer than a stall would
// explain is minor, and lag that is much longer comes first.
func delayFindings(set *result.Set) (all []finding) {
	const dominantRatio = 3
	stall := set.MaxOrZero(metricname.ProduceStall)
	if stall >= minNoticeableSeconds {
		topics := formatTopicNames(set, set.StalledTopics())
		details := describeSlowWrites(set, stall)
		all = append(all, finding{
			label:   "Writes",
			clause:  "writes" + PrefixIfAny(" to ", topics) + " stall for up to " + formatDelay(stall),
			details: details, isInTable: details == "" && isWholeTable(topicLabels(set), maxTopicRows),
			metrics: []string{metricname.ProduceStall}, style: StyleWarning, chart: plot.WritesLeadChart,
		})
	}

	label := reportedLagLabel(set)
	lag := set.MaxOrZero(metricname.LagTime + label)
	if lag < minNoticeableSeconds {
		return all
	}
	f := lagFinding(set, label)
	if lag > dominantRatio*stall {
		return slices.Insert(all, 0, f)
	}
	f.isMinor = lag < 1.5*stall
	return append(all, f)
}

// describeSlowWrites returns a sentence if the longest stall misrepresents the writes, and otherwise "". Any
// acknowledgement ends a stall, so a slow partition has only short stalls while records queue up in its producers. If
// its batches expire in flight, it has a long stall although it keeps writing.
func describeSlowWrites(set *result.Set, stallSeconds float64) string {
	const minLatencyToStallRatio = 10
	latency := set.MaxOrZero(metricname.ProduceLatency)
	wasAvailable := len(set.About.Faults)+len(set.About.Random) == 0 &&
		set.MeanOrZero(metricname.LeaderlessTime)+set.MeanOrZero(metricname.UnderMinISRTime) == 0

	switch {
	case latency >= minLatencyToStallRatio*stallSeconds:
		return "They are also slow, so records wait up to " + formatDelay(latency) + " for their acknowledgement."
	case wasAvailable && set.MeanOrZero(metricname.RecordsPhantom) > 0 && stallSeconds > latency:
		return "That partition is online, but so slow that its records time out before their acknowledgement."
	}
	return ""
}
