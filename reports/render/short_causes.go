package render

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A listedCause is a cause with the lines that describe it.
type listedCause struct {
	*result.Cause
	source *result.Set // the result whose runs tested the fixes
	lines  []summaryLine
}

// causesOfMissedObjectives returns those of the scenario's own runs, of the year and of the worst case.
func causesOfMissedObjectives(set *result.Set) (all []listedCause) {
	if set.Cause != nil && missesObjectiveOn(set, set) {
		all = append(all, listedCause{set.Cause, set, listRootCause(set)})
		for _, other := range reportedOtherCauses(set) {
			if other.Objective > 0 {
				lines := []summaryLine{{label: "Why", text: describeProblemAndCause(set, other)}}
				all = append(all, listedCause{other.AsCause(), set, lines})
			}
		}
	}
	if year := set.Yearly; year != nil && year.Cause != nil {
		all = append(all, listedCause{year.Cause, year, listYearlyCause(year)})
	}
	if c := worstCaseCause(set); c != nil {
		lines := summarizeSequence(failedWorstLoss(set).WorstLoss)
		if len(c.Cures) > 0 { // A tested fix replaces the prevention.
			lines = lines[:len(lines)-1]
		}
		all = append(all, listedCause{c, set, lines})
	}
	return all
}

// missesObjectiveOn is like failsObjectiveOn, but includes the objectives that a figure misses without a definite
// verdict. A result that was read from a file records those only in its cause.
func missesObjectiveOn(set, source *result.Set) bool {
	o := set.ObjectiveOf(source.Cause)
	return failsObjectiveOn(set, source) || (o != nil && o.Verdict != result.Pass)
}

// leadsWith reports whether shortCause describes a cause of the scenario's own runs.
func leadsWith(set *result.Set, c *result.Cause) bool {
	missed := causesOfMissedObjectives(set)
	return c == set.Cause && (len(missed) == 0 || missed[0].Cause == c)
}

// shortCause returns the lines on the cause of the first missed objective and on its fix, followed by the fixes that
// other objectives need. If none is missed, it returns the root cause, with a fix only if there are no objectives.
func shortCause(set *result.Set, b brevity) summaryList {
	if set.Replications == 0 {
		return nil
	}
	missed := causesOfMissedObjectives(set)

	lines := summarizeTraffic(&set.About)
	if !b.has(omitsFaults) && (len(missed) == 0 || missed[0].Cause == set.Cause) {
		lines = summarizeFaults(set)
		if c := set.Cause; c != nil && c.Faults != nil && len(c.Faults) == 0 { // Otherwise they would seem to matter.
			lines = append(lines, summarizeFaultsLeftOut(set, c)...)
		}
	}

	switch {
	case len(missed) > 0:
		lines = slices.Concat(lines, missed[0].lines, listBestFix(missed[0].source, missed[0].Cause, b))
		for _, other := range missed[1:] {
			lines = append(lines, listFurtherFix(other, lines)...)
		}
	case set.Cause == nil:
		lines = append(lines, summarizeRootCause(set)...)
	case len(set.Objectives) == 0:
		lines = slices.Concat(lines, listRootCause(set), listBestFix(set, set.Cause, b))
	default:
		lines = append(lines, listRootCause(set)...)
	}
	return lines
}

// listFurtherFix returns the changes, trade-offs and flags of a cause's first fix, unless the earlier lines have all
// its flags.
func listFurtherFix(c listedCause, earlier []summaryLine) (lines []summaryLine) {
	isNew := false
	for _, line := range listBestFix(c.source, c.Cause, complete) {
		switch line.label {
		case fixLabel:
			lines = append(lines, summaryLine{label: otherCauseLabel, text: line.text})
		case tradeOffLabel, "":
			lines = append(lines, line)
		case suggestedFlagLabel:
			lines = append(lines, line)
			isNew = isNew || !slices.Contains(earlier, line)
		}
	}
	if !isNew {
		return nil
	}
	return lines
}

// listRootCause returns the lines on the root cause.
func listRootCause(set *result.Set) []summaryLine {
	c := set.Cause
	if c == nil {
		return summarizeRootCause(set)
	}
	lines := summarizeMainCauses(set)
	if losses := lossFindings(set); set.Years == nil && c.Objective == 0 && c.Why != "" && len(losses) == 1 &&
		slices.Contains(losses[0].metrics, c.Metric) { // The only loss needs no introduction.
		lines = []summaryLine{{label: "Why lost", text: c.Why + causeTopicsSuffix(set)}}
	}
	return lines
}

// listBestFix returns the lines of all steps of a cause's first fix.
func listBestFix(set *result.Set, c *result.Cause, b brevity) []summaryLine {
	fixes := reportableFixes(set, c)
	if len(fixes) == 0 {
		return summarizeFixes(set, c)
	}
	best := *c
	best.Cures = fixes[:lastStepIndex(fixes, 0)+1]
	best.Cures = withShortEffect(best.Cures, b)

	lines := summarizeFixes(set, &best)
	if !slices.Contains(result.LostRecordMetricNames, c.Metric) { // The trade-off names a loss that the fix adds.
		lines = slices.DeleteFunc(lines, func(line summaryLine) bool { return line.label == remainingLossLabel })
	}
	return lines
}

// withShortEffect returns the steps of a fix with a single short effect, if b asks for that and the fix leaves no
// problem.
func withShortEffect(steps []result.Fix, b brevity) []result.Fix {
	first, last := steps[0].Effect, steps[len(steps)-1].Effect
	if first == nil || last == nil || last.FailsObjective || last.HidesProblem || first.Metric != last.Metric {
		return steps
	}

	part, outcome := shortensEffect, ", which meets the objective"
	switch n := len(last.MetObjectives); {
	case n == 0:
		part, outcome = shortensOpenEffect, " in "+format.Count(last.Runs, "test run")
	case n > 1:
		outcome = ", which meets " + format.Count(n, "objective")
	}
	if !b.has(part) {
		return steps
	}

	steps = slices.Clone(steps)
	for i := range steps {
		steps[i].Improvement = ""
	}
	before := result.FormatFigure(first.Metric, first.ValueBeforeFix)
	after := result.FormatFigure(last.Metric, last.ValueAfterFix)
	steps[len(steps)-1].Improvement = after + " instead of " + before + outcome + prefixIfAny(". ", last.Caveat)
	return steps
}

// furtherCausesSection has the lines of causeLineBuilders that neither the first screen of a page nor its section on the
// root cause shows.
func furtherCausesSection(set *result.Set) section {
	s := section{id: "further-causes", title: "Further findings", visibility: inPagesOnly, isCollapsed: true}
	if set.Cause == nil {
		return s
	}
	var texts []string
	shown := shortCause(set, omitsFaults)
	for i, c := range set.Cause.WithOthers() {
		for _, line := range summarizeFaultsLeftOut(set, c) {
			if o := set.ObjectiveOf(c); i > 0 && o != nil {
				line.text += " (objective " + o.Expression + ")"
			}
			if !slices.Contains(shown, line) {
				texts = append(texts, line.text+".")
			}
		}
	}
	for _, other := range reportedOtherCauses(set) {
		texts = append(texts, capitalizeWords(describeProblemAndCause(set, other))+".")
	}
	s.blocks = []block{bullets(styleNormal, texts...)}
	return s
}
