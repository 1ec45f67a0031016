package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	alertsTitle         = "Alerts"
	maxSummaryAlerts    = 4 // the alerts that get their own lines in the summary
	maxRuleNamesPerLine = 6
	maxAlertInstances   = 3 // the label sets that a line lists
)

// summarizeAlerts returns summary lines about which alert rules fired and when, which stayed
// silent, and which could not be evaluated.
func summarizeAlerts(set *result.Set) (lines SummaryList) {
	add := func(s Style, text string) {
		lines = append(lines, SummaryLine{Label: alertsTitle, Text: text, Style: s})
	}
	var fired, rest []result.Alert
	for _, a := range result.MergeAlertsByName(set.Alerts) {
		if !a.Blind && (a.Fired > 0 || len(result.DropNaN(a.Due)) > 0) {
			fired = append(fired, a)
		} else {
			rest = append(rest, a)
		}
	}
	slices.SortStableFunc(fired, func(a, b result.Alert) int { return cmp.Compare(alertSortKey(&a), alertSortKey(&b)) })
	shown, others := splitAt(fired, maxSummaryAlerts)
	for i := range shown {
		lines = append(lines, describeAlertFirings(&shown[i], describeTriggeringFault(&set.About, i == 0))...)
	}
	lines = append(lines, lineIfAny(alertsTitle, referTo(alertsTitle, len(others)))...)

	silent := slices.DeleteFunc(slices.Clone(rest), func(a result.Alert) bool { return a.Blind || a.Error != "" })
	for _, forConsumerGroups := range []bool{true, false} {
		matching := slices.DeleteFunc(slices.Clone(silent), func(a result.Alert) bool {
			return a.Groups != forConsumerGroups
		})
		if missed := describeUndetectedProblem(set, forConsumerGroups); len(matching) > 0 && missed != "" {
			add(StyleWarning, joinRuleNames(matching)+" never fired, although "+missed)
			silent = slices.DeleteFunc(silent, func(a result.Alert) bool { return a.Groups == forConsumerGroups })
		}
	}
	if len(silent) > 0 {
		add(StyleNormal, joinRuleNames(silent)+" never fired")
	}
	for _, text := range SummarizeUnevaluatedRules(result.MergeAlertsByName(set.Alerts)) {
		add(StyleWarning, text)
	}
	return lines
}

// describeAlertFirings returns summary lines for an alert's firings: those caused by the injected
// fault, those caused by another problem in the scenario, and false alarms.
func describeAlertFirings(a *result.Alert, fault string) (lines []SummaryLine) {
	if text := describeFaultDetection(a, fault); text != "" {
		lines = append(lines, SummaryLine{Label: alertsTitle, Text: text})
	}
	if text := a.DescribeProblemsWithoutFault(); text != "" {
		lines = append(lines, SummaryLine{
			Label: alertsTitle, Text: buildAlertSentence(a, result.CausedByOtherProblem, text),
		})
	}
	for _, text := range describeFalseAlarms(a) {
		lines = append(lines, SummaryLine{Label: alertsTitle, Text: text, Style: StyleWarning})
	}
	return lines
}

// alertSortKey returns the key by which the summary orders alerts. Alerts triggered by an injected
// fault come first, by detection time. They are followed by alerts that report another problem,
// then by false alarms, and finally by pending alerts.
func alertSortKey(a *result.Alert) float64 {
	switch {
	case a.After.P50.Known():
		return float64(a.After.P50)
	case a.DescribeProblemsWithoutFault() != "":
		return math.MaxFloat64 / 2
	case a.Fired > 0:
		return math.MaxFloat64
	}
	return math.Inf(1)
}

// describeTriggeringFault returns a phrase that names the injected fault from which alert detection
// times are measured.
func describeTriggeringFault(about *result.About, detailed bool) string {
	switch {
	case len(about.Faults) != 1 || len(about.Random) > 0:
		return "the first fault"
	case detailed && !about.HasScheduledFault(scenario.ConfigChange, scenario.AddPartitions): // These end in a list.
		return about.Faults[0].Describe()
	}
	return "the fault"
}

// describeFaultDetection describes how long after the injected fault an alert fired or, if it is
// still pending, would fire. It returns "" if the fault did not trigger the alert.
func describeFaultDetection(a *result.Alert, cause string) string {
	if n := a.RunsWithFaultDetected(); n > 0 {
		text := "fired " + format.RoundedSeconds(float64(a.After.P50)) + " after " + cause
		if n < a.Faulted {
			text += fmt.Sprintf(", in %d of %s", n, format.Count(a.Faulted, "run"))
		} else if latest := format.RoundedSeconds(float64(a.After.Max)); latest !=
			format.RoundedSeconds(float64(a.After.P50)) {
			text += " (at most " + latest + ")"
		}
		return buildAlertSentence(a, result.CausedByFault, text)
	}
	if due := result.SummarizeAlertDelays(a.Due); due.P50.Known() {
		text := "was still pending when the load ended; it would fire " + format.RoundedSeconds(float64(due.P50)) +
			" after " + cause + " if the problem persisted"
		return buildAlertSentence(a, result.PendingAfterFault, text)
	}
	return ""
}

// buildAlertSentence builds a sentence about the instances (label sets) of an alert that have the given
// cause. A single instance becomes the grammatical subject. Several instances are listed at the end
// of the sentence.
func buildAlertSentence(a *result.Alert, cause result.AlertCause, predicate string) string {
	switch names := a.InstanceNames(cause); len(names) {
	case 0:
		return a.Title() + " " + predicate
	case 1:
		return a.InstanceTitle(names[0]) + " " + predicate
	default:
		for i := range names {
			names[i] = "{" + names[i] + "}"
		}
		return a.Title() + " " + predicate + "; instances: " + joinWithLimit(names, maxAlertInstances)
	}
}

// describeFalseAlarms returns a sentence for each reason why an alert was a false alarm.
func describeFalseAlarms(a *result.Alert) (sentences []string) {
	for _, cause := range []result.AlertCause{result.FiresWithoutFault, result.PendingBeforeFault} {
		if len(a.InstanceNames(cause)) > 0 {
			sentences = append(sentences,
				buildAlertSentence(a, cause, "is a false alarm: "+cause.FalseAlarmReason()))
		}
	}
	switch {
	case a.False > 0 && len(sentences) == 0:
		text := fmt.Sprintf("fired %s in %s while nothing was broken",
			format.Times(a.False), format.Count(a.Runs, "run"))
		sentences = append(sentences, buildAlertSentence(a, result.FiredWhileHealthy, text))
	case len(a.InstanceNames(result.FiredWhileHealthy)) > 0:
		sentences = append(sentences,
			buildAlertSentence(a, result.FiredWhileHealthy, "fired while nothing was broken"))
	}
	return sentences
}

// describeUndetectedProblem describes a problem that should have triggered an alert rule that never
// fired. It considers consumer lag if forConsumerGroups is set, and otherwise lost records and
// stalled writes. It returns "" if there was no significant problem.
func describeUndetectedProblem(set *result.Set, forConsumerGroups bool) string {
	const pagingThresholdSeconds = 10 // A lag or write stall that is shorter than this is not worth an alert.
	group, hasGroup := result.LabelValue(mostLaggingGroupLabel(set), "group")
	if lag := set.MaxOrZero(metricname.LagTime); forConsumerGroups && hasGroup && lag >= pagingThresholdSeconds {
		return group + " was " + format.RoundedSeconds(lag) + " behind"
	}
	if forConsumerGroups ||
		slices.ContainsFunc(set.Alerts, func(a result.Alert) bool {
			return !a.Blind && a.RunsWithFaultDetected() > 0
		}) {
		return ""
	}
	if lostFraction(set) > 0 {
		return "records were lost"
	}
	if stall := set.MaxOrZero(metricname.ProduceStall); stall >= pagingThresholdSeconds {
		return "writes stalled for " + format.RoundedSeconds(stall)
	}
	return ""
}

func joinRuleNames(alerts []result.Alert) string {
	var names []string
	for i := range alerts {
		names = append(names, alerts[i].Rule)
	}
	return joinWithLimit(names, maxRuleNamesPerLine)
}

// joinWithLimit joins items as in "a, b and c". If there are more than limit items, the last entry
// is a count of the omitted items, as in "a, b and 3 more".
func joinWithLimit(items []string, limit int) string {
	return format.List(format.Abbreviate(items, limit, limit-1))
}

// SummarizeUnevaluatedRules briefly lists the alert rules that failed to evaluate or that have a
// selector matching no time series. Users need this warning, because such a rule may stay silent
// even when the cluster is unhealthy.
func SummarizeUnevaluatedRules(alerts []result.Alert) (sentences []string) {
	// rule names and unmatched selectors: [0] of partly evaluated rules, [1] of unevaluated rules
	var rules, selectors [2][]string
	listed := [2]map[string]bool{{}, {}}
	similarSeriesBySelector := map[string][]string{}
	for i := range alerts {
		a := &alerts[i]
		kind := 0
		if a.Error != "" {
			sentences = append(sentences, a.Rule+" cannot be evaluated: "+a.Error)
		}
		if a.Blind {
			kind = 1
		}
		if len(a.Unknown) > 0 {
			rules[kind] = append(rules[kind], a.Rule)
		}
		for _, text := range a.Unknown {
			if !listed[kind][text] {
				listed[kind][text] = true
				similarSeriesBySelector[text] = a.Nearest[text]
				selectors[kind] = append(selectors[kind], text)
			}
		}
	}
	for kind, suffix := range slices.Backward([]string{" only partly evaluated", " not evaluated"}) {
		if len(rules[kind]) > 0 {
			sentences = append(sentences, joinWithLimit(rules[kind], maxSummaryAlerts)+suffix+": no series matches "+
				formatUnmatchedSelectors(selectors[kind], similarSeriesBySelector))
		}
	}
	return sentences
}

// formatUnmatchedSelectors lists up to three PromQL selectors that match no time series, and
// suggests similar series that do exist. A single selector gets all its suggestions. If there are
// several selectors, each gets only its first suggestion.
func formatUnmatchedSelectors(selectors []string, similarSeriesBySelector map[string][]string) string {
	items := make([]string, len(selectors))
	for i, text := range selectors {
		series := similarSeriesBySelector[text]
		if len(selectors) > 1 {
			series = series[:min(len(series), 1)]
		}
		one := result.Alert{Unknown: []string{text}, Nearest: map[string][]string{text: series}}
		items[i] = one.DescribeUnmatchedSelectors()
	}
	return joinWithLimit(items, 3)
}

// DescribeUnevaluatedRules explains, rule by rule, which alert rules failed to evaluate or have
// selectors that match no series.
func DescribeUnevaluatedRules(alerts []result.Alert) (sentences []string) {
	for _, a := range result.MergeAlertsByName(alerts) {
		if a.Error != "" {
			sentences = append(sentences, a.Rule+" cannot be evaluated: "+a.Error)
		}
		text := " only partly evaluated"
		if a.Blind {
			text = " not evaluated"
		}
		if len(a.Unknown) > 0 {
			sentences = append(sentences, a.Rule+text+": no series matches "+a.DescribeUnmatchedSelectors())
		}
	}
	return sentences
}

// alertsTable returns a table with one row for each alert that could be evaluated.
func alertsTable(alerts []result.Alert) *Table {
	t := &Table{
		Title:             "rule",
		Headers:           []string{"runs fired", "median delay", "max delay", "false alarms"},
		HasTwoLineHeaders: true,
	}
	for i := range alerts {
		if a := &alerts[i]; !a.Blind {
			after := format.RoundedSeconds(float64(a.After.P50))
			if a.RunsWithFaultDetected() == 0 && len(result.DropNaN(a.Due)) > 0 {
				after = "pending"
			}
			t.Rows = append(t.Rows, TableRow{Name: a.Title(), Cells: []string{
				fmt.Sprintf("%d of %d", a.Fired, a.Runs),
				after,
				format.RoundedSeconds(float64(a.After.Max)),
				format.Number(float64(a.False)),
			}})
		}
	}
	return t
}

// alertSection returns the table of all alerts, with the rules that could not be evaluated.
func alertSection(set *result.Set) Section {
	if len(set.Alerts) == 0 {
		return Section{}
	}
	return foldedSection("alerts", alertsTitle, alertsTable(set.Alerts),
		FaintParagraph("Times are measured from the start of the first fault. "+
			"A false alarm is a firing without a fault or other problem, counted over all runs."),
		Bullets(StyleWarning, DescribeUnevaluatedRules(set.Alerts)...))
}
