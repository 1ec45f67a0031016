package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const fixLabel = "Fix"

// SuggestedFix returns the steps of the first fix in a result's report that overrides can apply, or nil
// if there is none. The overrides of the last step include those of the others.
func SuggestedFix(set *result.Set) []result.Fix {
	if set.Cause == nil {
		return nil
	}
	fixes := (&listedCause{Cause: set.Cause, source: set}).fixes()
	first := slices.IndexFunc(fixes, func(f result.Fix) bool { return len(f.Overrides) > 0 })
	if first < 0 {
		return nil
	}
	return fixes[first : lastStepIndex(fixes, first)+1]
}

// fixes returns the fixes that a report shows. For a year, it omits those without a tested benefit, because a change
// that prevents one incident may make others worse.
func (c *listedCause) fixes() []result.Fix {
	if c.source.Plane != modelname.Yearly {
		return c.Cures
	}
	return slices.DeleteFunc(slices.Clone(c.Cures), func(f result.Fix) bool { return f.Improvement == "" })
}

// lastStepIndex returns the index of the last step that builds on fixes[i], or i if none does.
func lastStepIndex(fixes []result.Fix, i int) int {
	for i+1 < len(fixes) && fixes[i+1].StepNumber > fixes[i].StepNumber {
		i++
	}
	return i
}

func (c *listedCause) flagsOfFirstFix() []string {
	fixes := c.fixes()
	if len(fixes) == 0 {
		return nil
	}
	return fixes[lastStepIndex(fixes, 0)].OverrideFlags()
}

// summarizeFixes returns the lines of some fixes: the change, effect and trade-off of each step. The last step of a fix
// also has the losses that remain, and the flags of all steps.
func (c *listedCause) summarizeFixes(fixes []result.Fix, followsAnother bool) (lines []SummaryLine) {
	for i := range fixes {
		fix := &fixes[i]
		last := &fixes[lastStepIndex(fixes, i)]
		remaining := c.describeRemainingLoss(last)

		// All steps of a fix are needed, so they share the colour of their combined outcome.
		style := StyleSuccess
		if e := last.Effect; remaining != "" || (e != nil && (e.FailsObjective || e.HidesProblem)) {
			style = StyleNormal
		}
		change := fix.Headline()
		if fix.StepNumber <= 1 && (i > 0 || followsAnother) {
			change = "alternatively, " + change
		}

		lines = append(lines, SummaryLine{Label: fixLabel, Text: change, Style: style})
		lines = append(lines, lineIfAny("Effect", fix.Improvement)...) // It may name objectives that still fail.
		if fix == last && remaining != "" {
			lines = append(lines, SummaryLine{Label: "Remaining", Text: remaining, Style: StyleError})
		}
		lines = append(lines, lineIfAny("Trade-off", fix.TradeOff)...)
		if fix == last {
			lines = append(lines, summarizeFlags(fix)...)
		}
	}
	return lines
}

// summarizeFlags returns a line for each flag of a fix. Many flags share a line, because none can be left out.
func summarizeFlags(fix *result.Fix) (lines []SummaryLine) {
	const maxLines = 8
	flags := fix.OverrideFlags()
	if len(flags) > maxLines {
		flags = []string{strings.Join(flags, " ")}
	}
	for _, flag := range flags {
		lines = append(lines, SummaryLine{Label: SuggestedFlagLabel, Text: flag})
	}
	return lines
}

// describeRemainingLoss describes the records that are still lost after a fix for a loss, or returns "". The trade-off
// of any other fix names the losses that it adds.
func (c *listedCause) describeRemainingLoss(fix *result.Fix) string {
	if fix.Effect == nil || !isLoss(c.Metric) {
		return ""
	}
	var all []string
	for _, kind := range lossKinds {
		for _, loss := range fix.Effect.RemainingLosses {
			if loss.Metric == kind.metric {
				text := kind.clause("about ", float64(loss.MeanRecordsPerRun))
				text += PrefixIfAny(" on ", formatTopicNames(c.source, loss.Topics))
				all = append(all, text+PrefixIfAny(". Cause: ", loss.Cause))
			}
		}
	}
	return strings.Join(all, ". Also, ")
}

// summarizeNoFix returns a line if the search found no fix, with the changes that it tried.
func (c *listedCause) summarizeNoFix() []SummaryLine {
	const maxTried = 4
	none := c.NoFix
	switch {
	case none == nil || len(c.fixes()) > 0:
		return nil
	case none.IsSkipped:
		const text = "faults and fixes were not tested, because no objective failed and tests could take " +
			"long. To test them, add an objective that fails, and keep a run below 20 CPU seconds"
		return lineIfAny(fixLabel, text)
	}

	tried := strings.Join(format.Abbreviate(none.Tried, maxTried, maxTried-1), "; ")
	text := cmp.Or(none.Advice, "none found") + PrefixIfAny(". These changes did not help: ", tried)
	switch {
	case none.Untried > 0:
		text += ". The search reached its work limit before it could test " +
			format.Count(none.Untried, "possible change")
	case tried == "" && none.Advice == "":
		text += ". The search has no setting to try for this objective"
	}
	return lineIfAny(fixLabel, text)
}

// fixIntervalSection has the range in which the figure of each fix should fall with another seed.
func fixIntervalSection(set *result.Set) Section {
	s := foldedSection("fix-intervals", "Effect of the fixes with another seed")
	s.AddRows([]string{"Fix", "before", "after", "95 % interval"})
	for _, c := range collectCauses(set) {
		for _, fix := range c.fixes() {
			e := fix.Effect
			if e == nil || e.IsProvenLossless || e.ValueAfterFix == 0 || !e.PredictionInterval[1].Known() {
				continue
			}
			figure := func(value result.Figure) string { return result.FormatFigure(e.Metric, value) }
			interval := figure(e.PredictionInterval[0]) + " … " + figure(e.PredictionInterval[1])
			s.AddRows([]string{fix.Headline(), figure(e.ValueBeforeFix), figure(e.ValueAfterFix), interval})
		}
	}
	return s
}
