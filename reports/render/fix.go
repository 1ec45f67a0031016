package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	fixLabel           = "Fix"
	remainingLossLabel = "Still lost"
	effectLabel        = "Effect"
	tradeOffLabel      = "Trade-off"
)

// summarizeFixes returns summary lines for the configuration changes (fixes) that were tested
// against a cause. Each fix is shown with its benefit, its trade-off and the command-line
// flags that apply it. If a fix consists of several successive changes, the records that are still
// lost and the flags of all changes are shown after the last one.
func summarizeFixes(set *result.Set, c *result.Cause) []SummaryLine {
	var lines []SummaryLine
	fixes := reportableFixes(set, c)
	if none := c.NoFix; len(fixes) == 0 && none != nil {
		const maxTried = 4
		return []SummaryLine{{Label: fixLabel, Text: describeNoFix(none, maxTried)}}
	}
	for i := range fixes {
		fix := &fixes[i]
		if i > 0 && fix.StepNumber == 0 && fix.NeedsHardware == fixes[i-1].NeedsHardware {
			// Unnumbered fixes are alternatives. Show only the best that needs new hardware and the
			// best that does not.
			continue
		}
		line := SummaryLine{Label: fixLabel, Text: fix.Headline(), Style: StyleSuccess}
		if i > 0 && fix.StepNumber == 1 {
			line.Text = "alternatively, " + line.Text
		}
		remaining := describeRemainingLoss(set, fix)
		last := lastStepIndex(fixes, i)
		if leavesProblem(set, &fixes[last]) {
			// All steps of a fix are needed, so they share the colour of their combined outcome.
			line.Style = StyleNormal
		}
		lines = append(lines, line)
		if fix.Improvement != "" {
			lines = append(lines, SummaryLine{Label: effectLabel, Text: fix.Improvement, Style: line.Style})
		}
		isLast := i == last
		if isLast && remaining != "" {
			lines = append(lines, SummaryLine{Label: remainingLossLabel, Text: remaining, Style: StyleError})
		}
		lines = append(lines, SummaryLine{Label: tradeOffLabel, Text: fix.TradeOff})
		if isLast {
			lines = append(lines, summarizeFlags(fix)...)
		}
	}
	return lines
}

// leavesProblem reports whether records are still lost after a fix, an objective still fails, or the fix only
// hides the problem.
func leavesProblem(set *result.Set, fix *result.Fix) bool {
	e := fix.Effect
	return describeRemainingLoss(set, fix) != "" || (e != nil && (e.FailsObjective || e.HidesProblem))
}

// describeNoFix states that the search found no fix, and names up to maxTried of the changes that it tried.
func describeNoFix(none *result.NoFix, maxTried int) string {
	if none.IsSkipped {
		return "faults and fixes were not tested, because no objective failed and tests could take long. " +
			"To test them, add an objective that fails, and keep a run below 20 CPU seconds"
	}
	text := cmp.Or(none.Advice, "none found")
	if len(none.Tried) > 0 {
		text += ". These changes did not help: " +
			strings.Join(format.Abbreviate(none.Tried, maxTried, maxTried-1), "; ")
	}
	switch {
	case none.Untried > 0:
		text += ". The search reached its work limit before it could test " +
			format.Count(none.Untried, "possible change")
	case len(none.Tried) == 0 && none.Advice == "":
		text += ". The search has no setting to try for this objective"
	}
	return text
}

// lastStepIndex returns the index of the last step that builds on fixes[i], or i if none does.
func lastStepIndex(fixes []result.Fix, i int) int {
	for i+1 < len(fixes) && fixes[i+1].StepNumber > fixes[i].StepNumber {
		i++
	}
	return i
}

// summarizeFlags returns a summary line for each flag of a fix. It shortens a long list of overrides.
func summarizeFlags(fix *result.Fix) (lines []SummaryLine) {
	const maxListed, listedIfShortened = 8, 4
	flags := fix.OverrideFlags()
	for i, flag := range flags {
		if i == listedIfShortened && len(fix.Overrides) > maxListed {
			return append(lines, SummaryLine{
				Text: fmt.Sprintf("and %d more flags, which the HTML, Markdown and JSON reports list", len(flags)-i),
			})
		}
		lines = append(lines, SummaryLine{Label: SuggestedFlagLabel, Text: flag})
	}
	return lines
}

// reportableFixes returns the suggested configuration changes (fixes) that a report shows. For the
// yearly model, it omits fixes without a tested benefit. The reason is that a change that prevents
// one incident may make other incidents worse.
func reportableFixes(set *result.Set, c *result.Cause) []result.Fix {
	if set.Plane != modelname.Yearly {
		return c.Cures
	}
	return slices.DeleteFunc(slices.Clone(c.Cures), func(f result.Fix) bool { return f.Improvement == "" })
}

// describeRemainingLoss describes the records that are still lost after a fix is applied. It
// returns "" if there are none.
func describeRemainingLoss(set *result.Set, fix *result.Fix) string {
	if fix.Effect == nil {
		return ""
	}
	var all []string
	for _, kind := range RecordLossKinds {
		for _, loss := range fix.Effect.RemainingLosses {
			if loss.Metric != kind.MetricName {
				continue
			}
			text := formatLossPerRun(set, float64(loss.MeanRecordsPerRun), kind.singularDescription,
				kind.PluralDescription)
			// The verdict has the longer lists.
			if topics := formatTopicNames(set, loss.Topics); topics != "" && len(loss.Topics) <= 3 {
				text += ", in " + topics
			}
			if loss.Cause != "" && !slices.ContainsFunc(set.Cause.Others, func(other result.OtherCause) bool {
				return other.Why == loss.Cause
			}) {
				text += ". Cause: " + loss.Cause
			}
			all = append(all, text)
		}
	}
	return strings.Join(all, ". Also ")
}

// formatLossPerRun formats a mean number of lost records without fractions of a record.
func formatLossPerRun(set *result.Set, mean float64, singular, plural nounPhrase) string {
	switch count := format.ApproximateQuantity(mean, "records"); {
	case count == "1":
		return "1 " + singular.perRun(set)
	case mean < 1:
		return "a few " + plural.String() + " in some runs"
	default:
		return count + " " + plural.perRun(set)
	}
}

// formatTopicNames formats topics as in "topics a and b". It returns "" if the scenario has only
// one topic.
func formatTopicNames(set *result.Set, topics []string) string {
	count := 0
	all := set.LabelledMetrics(metricname.RecordsGenerated)
	for i := range all {
		if _, found := result.LabelValue(all[i].Name, "topic"); found {
			count++
		}
	}
	if count < 2 {
		return ""
	}
	if len(topics) == count && count > 3 {
		return fmt.Sprintf("all %d topics", count)
	}
	return format.Names("topic", topics)
}

// lossTopicsSuffix returns a phrase such as ", in topic a" for the "Lost" line of the summary. It
// names the topics in which the given loss metric is not zero, and is "" if there are none to name.
func lossTopicsSuffix(set *result.Set, metric string) string {
	if names := formatTopicNames(set, set.TopicsWithLoss(metric)); names != "" {
		return ", in " + names
	}
	return ""
}

// causeTopicsSuffix returns a sentence such as ". This affected topic a" for the "Why" line of the summary. It
// names the topics that the root cause affected, and is "" if there are none to name.
func causeTopicsSuffix(set *result.Set) string {
	c := set.Cause
	topics := c.Topics
	if set.Years != nil { // The topic of one replayed incident says nothing about the others.
		return ""
	}
	isDestroyed := c.Metric == metricname.RecordsLostAcked && set.HasDestroyedPrimary()
	if isDestroyed || (len(topics) == 0 && slices.Contains(result.LostRecordMetricNames, c.Metric)) {
		topics = set.TopicsWithLoss(c.Metric)
	}
	if names := formatTopicNames(set, topics); names != "" {
		return ". This affected " + names
	}
	return ""
}
