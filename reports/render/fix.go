package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// fixesInWords lists the tested changes, each with its gain, its trade-off and all the flags that
// produce that gain. The loss that remains follows the last step of a series of changes.
func fixesInWords(set *result.Set) []statement {
	var all []statement
	cures := curesOf(set)
	for i := range cures {
		cure := &cures[i]
		if i > 0 && cure.Step == 0 && cure.Machines == cures[i-1].Machines {
			continue // a stored result without steps lists alternatives, the best of each kind first
		}
		fix := statement{lead: "Fix", words: cure.Headline(), style: good}
		if i > 0 && cure.Step == 1 {
			fix.words = "alternatively, " + fix.words
		}
		if cure.Gain != "" {
			fix.words += ": " + cure.Gain
		}
		remaining := remainingInWords(set, cure)
		if remaining != "" || cure.Effect != nil && cure.Effect.FailsObjective {
			fix = statement{lead: fix.lead, words: fix.words} // not highlighted, because the problem remains
		}
		all = append(all, fix)
		if isLast := i == len(cures)-1 || cures[i+1].Step <= cure.Step; isLast && remaining != "" {
			all = append(all, statement{"Still lost", remaining, bad})
		}
		all = append(all, statement{lead: "Trade-off", words: cure.Price})
		for _, flag := range cure.Flags() {
			all = append(all, statement{lead: tryLead, words: flag})
		}
	}
	return all
}

// curesOf returns the changes to show. For the yearly model these are only the tested ones, because a
// change that prevents one incident may make others worse.
func curesOf(set *result.Set) []result.Cure {
	if set.Plane != "years" {
		return set.Cause.Cures
	}
	return slices.DeleteFunc(slices.Clone(set.Cause.Cures), func(c result.Cure) bool { return c.Gain == "" })
}

// remainingInWords describes the records that are still lost with a cure, or returns "".
func remainingInWords(set *result.Set, cure *result.Cure) string {
	if cure.Effect == nil {
		return ""
	}
	var all []string
	for _, kind := range lossKinds() {
		for _, loss := range cure.Effect.Remaining {
			if loss.Metric != kind.metric {
				continue
			}
			what := kind.many
			if loss.Mean == 1 {
				what = kind.one
			}
			words := rough(float64(loss.Mean), "records") + " " + aRunOf(set, what)
			if topics := topicNames(set, loss.Topics); topics != "" {
				words += ", in " + topics
			}
			if loss.Why != "" {
				words += " (" + loss.Why + ")"
			}
			all = append(all, words)
		}
	}
	return strings.Join(all, "; ")
}

// topicNames names topics, as in "topics a and b". It returns "" if the scenario has only one topic.
func topicNames(set *result.Set, topics []string) string {
	count := 0
	all := set.Labelled("records.generated")
	for i := range all {
		if _, found := result.LabelValue(all[i].Name, "topic"); found {
			count++
		}
	}
	if count < 2 {
		return ""
	}
	return result.Named("topic", topics)
}

// inTopics is the part of the Lost line that names the topics with a kind of loss, or "".
func inTopics(set *result.Set, metric string) string {
	if names := topicNames(set, result.TopicsWith(metric, set)); names != "" {
		return ", in " + names
	}
	return ""
}

// topicsOfCause is the part of the Why line that names the topics it applies to, or "".
func topicsOfCause(set *result.Set) string {
	c := set.Cause
	topics := c.Topics
	if len(topics) == 0 && slices.Contains(result.LostNames(), c.Metric) {
		topics = result.TopicsWith(c.Metric, set)
	}
	if names := topicNames(set, topics); names != "" {
		return " (" + names + ")"
	}
	return ""
}
