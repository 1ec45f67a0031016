package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// summarizeFixes returns summary lines for the tested fixes, each with its gain, its trade-off and
// all the flags needed to get that gain. Any remaining loss is shown after the last step of a
// multi-step fix.
func summarizeFixes(set *result.Set) []summaryLine {
	var lines []summaryLine
	fixes := reportableFixes(set)
	for i := range fixes {
		fix := &fixes[i]
		if i > 0 && fix.Step == 0 && fix.NeedsHardware == fixes[i-1].NeedsHardware {
			continue // a stored result without steps lists alternatives; show only the best of each kind
		}
		line := summaryLine{label: "Fix", text: fix.Headline(), style: styleSuccess}
		if i > 0 && fix.Step == 1 {
			line.text = "alternatively, " + line.text
		}
		if fix.Gain != "" {
			line.text += ": " + fix.Gain
		}
		remaining := describeRemainingLoss(set, fix)
		if remaining != "" || fix.Effect != nil && fix.Effect.FailsObjective {
			line = summaryLine{label: line.label, text: line.text} // not highlighted, because the problem remains
		}
		lines = append(lines, line)
		if isLast := i == len(fixes)-1 || fixes[i+1].Step <= fix.Step; isLast && remaining != "" {
			lines = append(lines, summaryLine{"Still lost", remaining, styleError})
		}
		lines = append(lines, summaryLine{label: "Trade-off", text: fix.Cost})
		for _, flag := range fix.Flags() {
			lines = append(lines, summaryLine{label: tryLabel, text: flag})
		}
	}
	return lines
}

// reportableFixes returns the fixes to show. For the yearly model it returns only the tested ones,
// because a change that prevents one incident may make others worse.
func reportableFixes(set *result.Set) []result.Fix {
	if set.Plane != "years" {
		return set.Cause.Cures
	}
	return slices.DeleteFunc(slices.Clone(set.Cause.Cures), func(c result.Fix) bool { return c.Gain == "" })
}

// describeRemainingLoss describes the records that are still lost after a fix is applied. It
// returns "" if there are none.
func describeRemainingLoss(set *result.Set, fix *result.Fix) string {
	if fix.Effect == nil {
		return ""
	}
	var all []string
	for _, kind := range lossKinds() {
		for _, loss := range fix.Effect.Remaining {
			if loss.Metric != kind.metric {
				continue
			}
			noun := kind.plural
			if loss.Mean == 1 {
				noun = kind.singular
			}
			text := formatRounded(float64(loss.Mean), "records") + " " + insertPerRun(set, noun)
			if topics := formatTopicNames(set, loss.Topics); topics != "" {
				text += ", in " + topics
			}
			if loss.Why != "" {
				text += " (" + loss.Why + ")"
			}
			all = append(all, text)
		}
	}
	return strings.Join(all, "; ")
}

// formatTopicNames formats topics as in "topics a and b". It returns "" if the scenario has only
// one topic.
func formatTopicNames(set *result.Set, topics []string) string {
	count := 0
	all := set.LabelledMetrics("records.generated")
	for i := range all {
		if _, found := result.LabelValue(all[i].Name, "topic"); found {
			count++
		}
	}
	if count < 2 {
		return ""
	}
	return result.FormatNames("topic", topics)
}

// lossTopicsSuffix returns the part of the summary's "Lost" line that names the topics affected by
// a loss metric, or "".
func lossTopicsSuffix(set *result.Set, metric string) string {
	if names := formatTopicNames(set, result.TopicsWithNonzero(metric, set)); names != "" {
		return ", in " + names
	}
	return ""
}

// causeTopicsSuffix returns the part of the summary's "Why" line that names the affected topics, or
// "".
func causeTopicsSuffix(set *result.Set) string {
	c := set.Cause
	topics := c.Topics
	if len(topics) == 0 && slices.Contains(result.LostNames(), c.Metric) {
		topics = result.TopicsWithNonzero(c.Metric, set)
	}
	if names := formatTopicNames(set, topics); names != "" {
		return " (" + names + ")"
	}
	return ""
}
