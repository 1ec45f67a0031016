package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxSummaryAlerts is the number of alerts that get their own line in a report's summary.
// maxRuleNamesPerLine is the number of alert rule names that one summary line may list.
const maxSummaryAlerts, maxRuleNamesPerLine = 4, 6

// maxAlertInstancesInSummary is the number of alert instances (label sets) that a summary line
// lists. maxAlertInstancesInNote is the number that a note below the alerts table lists.
const maxAlertInstancesInSummary, maxAlertInstancesInNote = 3, 20

// summarizeAlerts returns summary lines about which alert rules fired and when, which stayed
// silent, and which could not be evaluated.
func summarizeAlerts(set *result.Set) (lines []SummaryLine) {
	add := func(s Style, text string) { lines = append(lines, SummaryLine{Label: "Alerts", Text: text, Style: s}) }
	var fired, rest []result.Alert
	for _, a := range result.MergeAlertsByName(set.Alerts) {
		if !a.Blind && (a.Fired > 0 || len(result.DropNaN(a.Due)) > 0) {
			fired = append(fired, a)
		} else {
			rest = append(rest, a)
		}
	}
	slices.SortStableFunc(fired, func(a, b result.Alert) int { return cmp.Compare(alertSortKey(&a), alertSortKey(&b)) })
	for i := range fired[:min(len(fired), maxSummaryAlerts)] {
		lines = append(lines, describeAlertFirings(&fired[i], describeTriggeringFault(&set.About, i == 0))...)
	}
	others := fired[min(len(fired), maxSummaryAlerts):]
	if genuine := slices.DeleteFunc(slices.Clone(others), hasOnlyFalseAlarms); len(genuine) > 0 {
		add(StyleNormal, "also firing or pending: "+joinRuleNames(genuine))
	}
	noisy := slices.DeleteFunc(slices.Clone(others), func(a result.Alert) bool { return !hasOnlyFalseAlarms(a) })
	if len(noisy) > 0 {
		add(StyleWarning, "only false alarms: "+joinRuleNames(noisy))
	}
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
		lines = append(lines, SummaryLine{Label: "Alerts", Text: text})
	}
	if text := a.DescribeProblemsWithoutFault(); text != "" {
		lines = append(lines, SummaryLine{
			Label: "Alerts", Text: buildAlertSentence(a, result.CausedByOtherProblem, text, maxAlertInstancesInSummary),
		})
	}
	for _, text := range describeFalseAlarms(a, maxAlertInstancesInSummary) {
		lines = append(lines, SummaryLine{Label: "Alerts", Text: text, Style: StyleWarning})
	}
	return lines
}

func hasOnlyFalseAlarms(a result.Alert) bool {
	return a.False > 0 && a.RunsWithFaultDetected() == 0 && len(result.DropNaN(a.Due)) == 0 &&
		a.DescribeProblemsWithoutFault() == ""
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
		return buildAlertSentence(a, result.CausedByFault, text, maxAlertInstancesInSummary)
	}
	if due := result.SummarizeAlertDelays(a.Due); due.P50.Known() {
		text := "was still pending when the load ended; it would fire " + format.RoundedSeconds(float64(due.P50)) +
			" after " + cause + " if the problem persisted"
		return buildAlertSentence(a, result.PendingAfterFault, text, maxAlertInstancesInSummary)
	}
	return ""
}

// buildAlertSentence builds a sentence about the instances (label sets) of an alert that have the given
// cause. A single instance becomes the grammatical subject. Several instances are listed at the end
// of the sentence, up to limit.
func buildAlertSentence(a *result.Alert, cause result.AlertCause, predicate string, limit int) string {
	switch names := a.InstanceNames(cause); len(names) {
	case 0:
		return a.Title() + " " + predicate
	case 1:
		return a.InstanceTitle(names[0]) + " " + predicate
	default:
		for i := range names {
			names[i] = "{" + names[i] + "}"
		}
		return a.Title() + " " + predicate + "; instances: " + joinWithLimit(names, limit)
	}
}

// describeFalseAlarms returns a sentence for each reason why an alert was a false alarm.
func describeFalseAlarms(a *result.Alert, limit int) (sentences []string) {
	for _, cause := range []result.AlertCause{result.FiresWithoutFault, result.PendingBeforeFault} {
		if len(a.InstanceNames(cause)) > 0 {
			sentences = append(sentences,
				buildAlertSentence(a, cause, "is a false alarm: "+cause.FalseAlarmReason(), limit))
		}
	}
	switch {
	case a.False > 0 && len(sentences) == 0:
		text := fmt.Sprintf("fired %s in %s while nothing was broken",
			format.Times(a.False), format.Count(a.Runs, "run"))
		sentences = append(sentences, buildAlertSentence(a, result.FiredWhileHealthy, text, limit))
	case len(a.InstanceNames(result.FiredWhileHealthy)) > 0:
		sentences = append(sentences,
			buildAlertSentence(a, result.FiredWhileHealthy, "fired while nothing was broken", limit))
	}
	return sentences
}

// describeAlertInstances returns the notes that are printed below the alerts table. They list the
// alert instances (label sets) that the table rows do not name, and the reasons for false alarms.
func describeAlertInstances(alerts []result.Alert) (sentences []string) {
	for i := range alerts {
		a := &alerts[i]
		if a.Blind {
			continue
		}
		if slices.ContainsFunc(a.InstanceNames(result.CausedByFault), func(name string) bool {
			return name != a.Stream
		}) {
			sentences = append(sentences,
				buildAlertSentence(a, result.CausedByFault, "detected the fault", maxAlertInstancesInNote))
		}
		if text := a.DescribeProblemsWithoutFault(); text != "" {
			sentences = append(sentences,
				buildAlertSentence(a, result.CausedByOtherProblem, text, maxAlertInstancesInNote))
		}
		sentences = append(sentences, describeFalseAlarms(a, maxAlertInstancesInNote)...)
	}
	return sentences
}

// describeUndetectedProblem describes a problem that should have triggered an alert rule that never
// fired. It considers consumer lag if forConsumerGroups is set, and otherwise lost records and
// stalled writes. It returns "" if there was no significant problem.
func describeUndetectedProblem(set *result.Set, forConsumerGroups bool) string {
	const pagingThresholdSeconds = 10 // A lag or write stall that is shorter than this is not worth an alert.
	if groups := set.LabelledMetrics(metricname.LagTime); forConsumerGroups && len(groups) > 0 &&
		set.MaxOrZero(metricname.LagTime) >= pagingThresholdSeconds {
		worst := slices.MaxFunc(groups, func(a, b result.Metric) int {
			return cmp.Compare(set.EstimateMax(&a).Value, set.EstimateMax(&b).Value)
		})
		_, group, _ := strings.Cut(strings.TrimSuffix(worst.Name, "}"), "group=")
		return group + " was " + format.RoundedSeconds(set.MaxOrZero(worst.Name)) + " behind"
	}
	if forConsumerGroups ||
		slices.ContainsFunc(set.Alerts, func(a result.Alert) bool {
			return !a.Blind && a.RunsWithFaultDetected() > 0
		}) {
		return ""
	}
	if hasLostRecords(set) {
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
		Title: "rule",
		Headers: []ColumnHeader{
			{"runs fired", 0}, {"median delay", 0}, {"max delay", 1}, {"false alarms", 0},
		},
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

// alertSection returns the alerts table with its notes and warnings.
func alertSection(set *result.Set) Section {
	s := Section{ID: "alerts", Title: "Alerts", Visibility: InFullOutputAndPages}
	if len(set.Alerts) > 0 {
		s.Blocks = []Block{
			alertsTable(set.Alerts),
			FaintParagraph("Times are measured from the start of the first fault. " +
				"A false alarm is a firing without a fault or other problem, counted over all runs."),
			append(Bullets(StyleNormal, describeAlertInstances(set.Alerts)...),
				Bullets(StyleWarning, DescribeUnevaluatedRules(set.Alerts)...)...),
		}
	}
	return s
}
