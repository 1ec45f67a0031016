package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// mostAlerts is how many alerts have a statement of their own in the first lines, and mostNames how many one of them lists.
const mostAlerts, mostNames = 4, 6

// mostInstances is how many label sets a statement lists, and mostInstancesInFull how many a note below the table does.
const mostInstances, mostInstancesInFull = 3, 20

// alertsInWords say which rules fired and when, which did not, and which cannot be judged.
func alertsInWords(set *result.Set) (all []statement) {
	say := func(s style, words string) { all = append(all, statement{"Alerts", words, s}) }
	var fired, rest []result.Alert
	for _, a := range result.ByName(set.Alerts) {
		if !a.Blind && (a.Fired > 0 || len(result.Observed(a.Due)) > 0) {
			fired = append(fired, a)
		} else {
			rest = append(rest, a)
		}
	}
	slices.SortStableFunc(fired, func(a, b result.Alert) int { return cmp.Compare(soonness(&a), soonness(&b)) })
	for i := range fired[:min(len(fired), mostAlerts)] {
		all = append(all, describeFiring(&fired[i], faultAsCause(&set.About, i == 0))...)
	}
	others := fired[min(len(fired), mostAlerts):]
	if credited := slices.DeleteFunc(slices.Clone(others), isOnlyFalse); len(credited) > 0 {
		say(normal, "also firing or pending: "+ruleNames(credited))
	}
	if noisy := slices.DeleteFunc(slices.Clone(others), func(a result.Alert) bool { return !isOnlyFalse(a) }); len(noisy) > 0 {
		say(unsure, "only false alarms: "+ruleNames(noisy))
	}
	silent := slices.DeleteFunc(slices.Clone(rest), func(a result.Alert) bool { return a.Blind || a.Error != "" })
	for _, ofGroups := range []bool{true, false} {
		some := slices.DeleteFunc(slices.Clone(silent), func(a result.Alert) bool { return a.Groups != ofGroups })
		if missed := missedInWords(set, ofGroups); len(some) > 0 && missed != "" {
			say(unsure, ruleNames(some)+" never fired, although "+missed)
			silent = slices.DeleteFunc(silent, func(a result.Alert) bool { return a.Groups == ofGroups })
		}
	}
	if len(silent) > 0 {
		say(normal, ruleNames(silent)+" never fired")
	}
	for _, words := range unjudged(result.ByName(set.Alerts)) {
		say(unsure, words)
	}
	return all
}

// describeFiring says when an alert fired for the fault, for other trouble, and without a reason.
func describeFiring(a *result.Alert, fault string) (all []statement) {
	if words := firedInWords(a, fault); words != "" {
		all = append(all, statement{"Alerts", words, normal})
	}
	if words := a.DescribeTrouble(); words != "" {
		all = append(all, statement{"Alerts", withInstances(a, result.ScenarioTrouble, words, mostInstances), normal})
	}
	for _, words := range describeFalseAlarms(a, mostInstances) {
		all = append(all, statement{"Alerts", words, unsure})
	}
	return all
}

func isOnlyFalse(a result.Alert) bool {
	return a.False > 0 && a.Caught() == 0 && len(result.Observed(a.Due)) == 0 && a.DescribeTrouble() == ""
}

// soonness orders alerts: those that a fault set off, then those that report other trouble, then false
// ones, then pending ones.
func soonness(a *result.Alert) float64 {
	switch {
	case a.After.P50.Known():
		return float64(a.After.P50)
	case a.DescribeTrouble() != "":
		return math.MaxFloat64 / 2
	case a.Fired > 0:
		return math.MaxFloat64
	}
	return math.Inf(1)
}

// faultAsCause is what the times of alerts count from.
func faultAsCause(about *result.About, inFull bool) string {
	switch {
	case len(about.Faults) != 1 || len(about.Random) > 0:
		return "the first fault"
	case inFull && !strings.Contains(about.Faults[0].InWords(), ":"):
		return about.Faults[0].InWords()
	}
	return "the fault"
}

// clockTime writes seconds as people say how long an alert took: 2 min 15 s.
func clockTime(seconds float64) string {
	switch s := int(math.Round(seconds)); {
	case math.IsNaN(seconds) || s >= 600:
		return rough(math.Round(seconds/60)*60, "s")
	case s < 60:
		return fmt.Sprintf("%d s", s)
	case s%60 == 0:
		return fmt.Sprintf("%d min", s/60)
	default:
		return fmt.Sprintf("%d min %d s", s/60, s%60)
	}
}

// firedInWords describes what the faults made an alert do; "": nothing.
func firedInWords(a *result.Alert, cause string) string {
	if n := a.Caught(); n > 0 {
		words := "fired " + clockTime(float64(a.After.P50)) + " after " + cause
		if n < a.Faulted {
			words += fmt.Sprintf(", in %d of %s", n, result.Counted(a.Faulted, "run"))
		} else if latest := clockTime(float64(a.After.Max)); latest != clockTime(float64(a.After.P50)) {
			words += ", at the latest " + latest
		}
		return withInstances(a, result.CausedByFault, words, mostInstances)
	}
	if due := result.AlertTimesOf(a.Due); due.P50.Known() {
		words := "was still pending when the load ended; it fires " + clockTime(float64(due.P50)) + " after " + cause + " if that lasts"
		return withInstances(a, result.PendingAfterFault, words, mostInstances)
	}
	return ""
}

// withInstances makes a sentence about the instances of an alert that have a cause. A single instance
// is its subject, and several follow it.
func withInstances(a *result.Alert, cause result.AlertCause, predicate string, most int) string {
	switch names := a.InstanceNames(cause); len(names) {
	case 0:
		return a.Title() + " " + predicate
	case 1:
		return a.InstanceTitle(names[0]) + " " + predicate
	default:
		for i := range names {
			names[i] = "{" + names[i] + "}"
		}
		return a.Title() + " " + predicate + "; instances: " + someOf(names, most)
	}
}

// describeFalseAlarms returns a sentence for each reason why an alert was a false alarm.
func describeFalseAlarms(a *result.Alert, most int) (sentences []string) {
	for _, cause := range []result.AlertCause{result.FiresWithoutFault, result.PendingBeforeFault} {
		if len(a.InstanceNames(cause)) > 0 {
			sentences = append(sentences, withInstances(a, cause, "is a false alarm: "+cause.Reason(), most))
		}
	}
	switch {
	case a.False > 0 && len(sentences) == 0:
		words := fmt.Sprintf("fired %s in %s while nothing was broken", timesInWords(a.False), result.Counted(a.Runs, "run"))
		sentences = append(sentences, withInstances(a, result.NothingBroken, words, most))
	case len(a.InstanceNames(result.NothingBroken)) > 0:
		sentences = append(sentences, withInstances(a, result.NothingBroken, "fired while nothing was broken", most))
	}
	return sentences
}

// describeInstances returns the notes below the table of alerts: the instances that its rows do not
// name, and the reasons for false alarms.
func describeInstances(alerts []result.Alert) (sentences []string) {
	for i := range alerts {
		a := &alerts[i]
		if a.Blind {
			continue
		}
		if slices.ContainsFunc(a.InstanceNames(result.CausedByFault), func(name string) bool { return name != a.Stream }) {
			sentences = append(sentences, withInstances(a, result.CausedByFault, "detected the fault", mostInstancesInFull))
		}
		if words := a.DescribeTrouble(); words != "" {
			sentences = append(sentences, withInstances(a, result.ScenarioTrouble, words, mostInstancesInFull))
		}
		sentences = append(sentences, describeFalseAlarms(a, mostInstancesInFull)...)
	}
	return sentences
}

func timesInWords(n int) string {
	if n == 1 {
		return "once"
	}
	return result.Number(float64(n)) + " times"
}

// missedInWords is what silent rules about groups, or about the cluster, might have told; "": nothing to speak of.
func missedInWords(set *result.Set, ofGroups bool) string {
	const worthAPage = 10 // seconds
	if groups := set.Labelled("lag.time"); ofGroups && len(groups) > 0 && worstOf(set, "lag.time") >= worthAPage {
		worst := slices.MaxFunc(groups, func(a, b result.Metric) int { return cmp.Compare(set.Greatest(&a).Value, set.Greatest(&b).Value) })
		_, group, _ := strings.Cut(strings.TrimSuffix(worst.Name, "}"), "group=")
		return group + " was " + clockTime(worstOf(set, worst.Name)) + " behind"
	}
	if ofGroups || slices.ContainsFunc(set.Alerts, func(a result.Alert) bool { return !a.Blind && a.Caught() > 0 }) {
		return ""
	}
	if slices.ContainsFunc(result.LostNames(), func(name string) bool { return meanOf(set, name) > 0 }) {
		return "records were lost"
	}
	if stall := worstOf(set, "produce.stall"); stall >= worthAPage {
		return "writes stalled for " + clockTime(stall)
	}
	return ""
}

func ruleNames(alerts []result.Alert) string {
	var names []string
	for i := range alerts {
		names = append(names, alerts[i].Rule)
	}
	return someOf(names, mostNames)
}

// someOf is a list in a sentence, with at most so many of its items.
func someOf(items []string, most int) string {
	if len(items) > most {
		items = append(slices.Clone(items[:most-1]), fmt.Sprintf("%d more", len(items)-most+1))
	}
	if last := len(items) - 1; last > 0 {
		return strings.Join(items[:last], ", ") + " and " + items[last]
	}
	return strings.Join(items, "")
}

// unjudged says of which rules silence means nothing, and why, in short.
func unjudged(alerts []result.Alert) (sentences []string) {
	var rules, selectors [2][]string // of those that see something, and of blind ones
	listed, nearest := [2]map[string]bool{{}, {}}, map[string][]string{}
	for i := range alerts {
		a, kind := &alerts[i], 0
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
				listed[kind][text], nearest[text], selectors[kind] = true, a.Nearest[text], append(selectors[kind], text)
			}
		}
	}
	for kind, words := range slices.Backward([]string{" judged in part", " not judged"}) {
		if len(rules[kind]) > 0 {
			sentences = append(sentences, someOf(rules[kind], mostAlerts)+words+": no series matches "+listSelectors(selectors[kind], nearest))
		}
	}
	return sentences
}

// listSelectors lists a few selectors with their nearest series: all of them for a single selector,
// and otherwise the first.
func listSelectors(selectors []string, nearest map[string][]string) string {
	items := make([]string, len(selectors))
	for i, text := range selectors {
		series := nearest[text]
		if len(selectors) > 1 {
			series = series[:min(len(series), 1)]
		}
		one := result.Alert{Unknown: []string{text}, Nearest: map[string][]string{text: series}}
		items[i] = one.DescribeUnknown()
	}
	return someOf(items, 3)
}

// eachUnjudged says the same in full, rule by rule.
func eachUnjudged(alerts []result.Alert) (sentences []string) {
	for _, a := range result.ByName(alerts) {
		if a.Error != "" {
			sentences = append(sentences, a.Rule+" cannot be evaluated: "+a.Error)
		}
		words := " judged in part"
		if a.Blind {
			words = " not judged"
		}
		if len(a.Unknown) > 0 {
			sentences = append(sentences, a.Rule+words+": no series matches "+a.DescribeUnknown())
		}
	}
	return sentences
}

// alertsTable has a row for each alert that can be judged.
func alertsTable(alerts []result.Alert) *table {
	t := &table{title: "alerts", heads: []head{{"fired in", 0}, {"after", 0}, {"at the latest", 1}, {"false", 0}}}
	for i := range alerts {
		if a := &alerts[i]; !a.Blind {
			after := clockTime(float64(a.After.P50))
			if a.Caught() == 0 && len(result.Observed(a.Due)) > 0 {
				after = "pending"
			}
			t.rows = append(t.rows, row{name: clean(a.Title()), figures: []string{
				fmt.Sprintf("%d of %d", a.Fired, a.Runs), after, clockTime(float64(a.After.Max)), result.Number(float64(a.False)),
			}})
		}
	}
	return t
}

// alerts writes all of them.
func (p *page) alerts() {
	p.add(alertsTable(p.set.Alerts))
	for _, words := range describeInstances(p.set.Alerts) {
		p.paragraph("  ", normal, clean(words))
	}
	for _, words := range eachUnjudged(p.set.Alerts) {
		p.paragraph("! ", unsure, clean(words))
	}
}

func alertSection(p *page) section {
	blocks := []block{{table: alertsTable(p.set.Alerts)}}
	if len(p.set.Alerts) > 0 {
		blocks = append(blocks, marked("", faint, "Times count from the start of the first fault. False: firings without a fault or other trouble, in all runs."))
	}
	for _, words := range describeInstances(p.set.Alerts) {
		blocks = append(blocks, marked("", normal, words))
	}
	for _, words := range eachUnjudged(p.set.Alerts) {
		blocks = append(blocks, marked("Warning: ", unsure, words))
	}
	return section{"alerts", "Alerts", blocks}
}

// alertsOfBoth holds the alerts of two results against each other, by the names of their rules.
func alertsOfBoth(a, b []result.Alert) *table {
	t := &table{title: "alert fires after", heads: []head{{"A", 0}, {"B", 0}}}
	place := map[string]int{}
	for side, alerts := range [][]result.Alert{a, b} {
		for _, x := range result.ByName(alerts) {
			i, known := place[x.Rule]
			if !known {
				i, t.rows = len(t.rows), append(t.rows, row{name: clean(x.Rule), figures: []string{"no such rule", "no such rule"}})
				place[x.Rule] = i
			}
			t.rows[i].figures[side] = alertCell(&x)
		}
	}
	return t
}

// alertCell is what became of an alert, in a few words.
func alertCell(a *result.Alert) string {
	words := "never"
	switch n := a.Caught(); {
	case a.Blind:
		return "no series"
	case a.Error != "" && a.Fired == 0:
		return "fails"
	case n > 0:
		if words = clockTime(float64(a.After.P50)); n < a.Faulted {
			words += fmt.Sprintf(" in %d of %d", n, a.Faulted)
		}
	case a.DescribeTrouble() != "":
		words = "fires without a fault"
	case a.False > 0:
		return fmt.Sprintf("%d false", a.False)
	case len(result.Observed(a.Due)) > 0:
		words = "pending"
	}
	if a.False > 0 {
		words += fmt.Sprintf(", %d false", a.False)
	}
	return words
}
