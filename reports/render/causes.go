package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

const whyLabel = "Why"

// A listedCause is the cause of a problem in the scenario's own runs, in its year or in its worst case.
type listedCause struct {
	*result.Cause
	source *result.Set             // the result whose runs tested the fixes
	missed *result.ObjectiveResult // the objective that the cause explains; may be nil
	lines  []SummaryLine           // they describe the cause
}

// listCauses returns the causes that the summary shows, each with its first fix, and a section with all others.
func listCauses(set *result.Set) (shown, more Section) {
	more = foldedSection("more-causes", moreCausesTitle)
	main, others := selectCauses(set)
	main, cut := splitAt(main, maxCauses)

	for i := range main {
		c := &main[i]
		fixes := c.fixes()
		first, alternatives := splitAt(fixes, lastStepIndex(fixes, 0)+1)
		if c.missed == nil && len(set.Objectives) > 0 { // The user has accepted this problem.
			first, alternatives = nil, fixes
		}

		lines := slices.Concat(c.introduce(set), c.lines, c.summarizeFixes(first, false))
		if c.missed != nil || len(set.Objectives) == 0 {
			lines = append(lines, c.summarizeNoFix()...)
		}
		shown.Blocks = append(shown.Blocks, NewSection("", lines))
		if len(alternatives) > 0 {
			further := append(c.introduce(set), c.summarizeFixes(alternatives, len(first) > 0)...)
			more.Blocks = append(more.Blocks, NewSection("", further))
		}
	}
	closing := append(suggestTuning(set), lineIfAny("Causes", referTo(moreCausesTitle, len(cut)))...)
	shown.Blocks = append(shown.Blocks, NewSection("", closing))

	for _, c := range slices.Concat(cut, others) {
		lines := slices.Concat(c.introduce(set), c.lines, c.summarizeFixes(c.fixes(), false), c.summarizeNoFix())
		more.Blocks = append(more.Blocks, NewSection("", lines))
	}
	return shown, more
}

// selectCauses separates the causes that belong in the summary. They are those of the missed objectives that need a fix
// of their own. If none is missed, they are that of the worst outcome and those of any larger loss.
func selectCauses(set *result.Set) (main, others []listedCause) {
	all := collectCauses(set)
	isAnyMissed := slices.ContainsFunc(all, func(c listedCause) bool { return c.missed != nil })
	var flags []string
	for i, c := range all {
		isMain := i == 0 || (isLoss(c.Metric) && set.MeanOrZero(c.Metric) >= set.MeanOrZero(all[0].Metric))
		if isAnyMissed {
			own := c.flagsOfFirstFix()
			hasNewFlag := slices.ContainsFunc(own, func(flag string) bool { return !slices.Contains(flags, flag) })
			isMain = c.missed != nil && (len(main) == 0 || hasNewFlag || c.NoFix != nil)
			flags = append(flags, own...)
		}

		if isMain {
			main = append(main, c)
		} else {
			others = append(others, c)
		}
	}
	return main, others
}

// collectCauses returns the causes in the scenario's own runs, and then those of the year and of the worst case.
func collectCauses(set *result.Set) (all []listedCause) {
	if set.Cause != nil {
		for i, c := range set.Cause.WithOthers() {
			if i == 0 || !repeatsRootCause(set, c) {
				all = append(all, newOwnCause(set, c))
			}
		}
	}

	if year := set.Yearly; year != nil && year.Cause != nil {
		text := "in the kind of incident that contributes most, " + cmp.Or(year.Cause.Why, "the cause is unknown")
		text += PrefixIfAny(". The year's losses by kind of incident: ", describeLargestYearlyCauses(year, true))
		all = append(all, listedCause{year.Cause, year, firstMissedObjective(set, year), lineIfAny(whyLabel, text)})
	}

	if loss := failedWorstLoss(set); loss != nil {
		c := &result.Cause{Metric: loss.Measure.Metric(), Why: loss.Cause, Cures: loss.Cures, NoFix: loss.NoFix}
		lines := summarizeSequence(loss.WorstLoss)
		if len(c.Cures) > 0 { // A tested fix replaces the prevention.
			lines = lines[:len(lines)-1]
		}
		missed, _ := lists.Find(objectivesWithVerdict(set, result.Fail), func(o result.ObjectiveResult) bool {
			analysis, _ := scenario.AnalysisOf(o.Metric)
			return analysis.SearchedFaults() > 0
		})
		all = append(all, listedCause{c, set, &missed, lines})
	}
	return all
}

// repeatsRootCause reports whether the root cause ends with another cause, as that of failed sends ends with the
// cause of their stall, and that cause has no fix of its own.
func repeatsRootCause(set *result.Set, c *result.Cause) bool {
	isPart := c.Subject != "" && strings.HasSuffix(strings.ToLower(set.Cause.Why), strings.ToLower(c.Why))
	return isPart && len(c.Cures) == 0 && c.NoFix == nil
}

func newOwnCause(set *result.Set, c *result.Cause) listedCause {
	missed := set.ObjectiveOf(c)
	if missed != nil && missed.Verdict == result.Pass {
		missed = nil
	}
	if missed == nil && c == set.Cause { // The number of the objective is optional.
		missed = firstMissedObjective(set, set)
	}

	text := cmp.Or(c.Why, "unknown") + PrefixIfAny(". This affected ", describeAffectedTopics(set, c))
	if c.Faults != nil && len(c.Faults) == 0 && len(set.About.Faults)+len(set.About.Random) > 0 {
		text += ". This also happens without any fault"
	}

	label := whyLabel
	if missed == nil {
		label = labelOfCause(c.Metric)
	}
	return listedCause{c, set, missed, lineIfAny(label, text)}
}

// labelOfCause names the problem of a cause that belongs to no objective.
func labelOfCause(metric string) string {
	switch {
	case slices.Contains(result.FailedSendMetricNames, metric):
		return "Why failed"
	case isLoss(metric) || metric == metricname.RecordsTruncated:
		return "Why lost"
	case result.HasPrefix(metric, "records.duplicated."):
		return "Why twice"
	case result.NameDelay(metric) != "":
		return "Why slow"
	}
	return whyLabel
}

func isLoss(metric string) bool { return slices.Contains(result.LostRecordMetricNames, metric) }

// firstMissedObjective returns the most urgent objective that a figure of source misses, or nil. source is set or its
// year.
func firstMissedObjective(set, source *result.Set) *result.ObjectiveResult {
	for _, o := range objectivesByUrgency(set.Objectives) {
		isMissed := o.Verdict == result.Fail || (source == set.Yearly && o.Verdict == result.Inconclusive)
		if from, _ := set.Source(o.Metric); from == source && isMissed {
			return &o
		}
	}
	return nil
}

// introduce returns a line with the objective of a cause, unless that is the only one that does not pass, and fails.
func (c *listedCause) introduce(set *result.Set) SummaryList {
	unmet := len(set.Objectives) - len(objectivesWithVerdict(set, result.Pass))
	if c.missed == nil || (unmet == 1 && c.missed.Verdict == result.Fail) {
		return nil
	}
	return lineIfAny("Objective", c.missed.Expression)
}

// describeAffectedTopics names the topics in which a cause loses records or stalls writes, or returns "".
func describeAffectedTopics(set *result.Set, c *result.Cause) string {
	if set.Years != nil { // The topic of one replayed incident says nothing about the others.
		return ""
	}
	topics := c.Topics
	isDestroyed := c.Metric == metricname.RecordsLostAcked && set.HasDestroyedPrimary()
	if isDestroyed || (len(topics) == 0 && isLoss(c.Metric)) {
		topics = set.TopicsWithLoss(c.Metric)
	}
	return formatTopicNames(set, topics)
}

// suggestTuning returns a line on `compare --tune` for the first autoscaled group that fails an objective on its lag.
func suggestTuning(set *result.Set) SummaryList {
	for _, o := range objectivesWithVerdict(set, result.Fail) {
		group, hasGroup := result.LabelValue(o.Metric, "group")
		if !hasGroup {
			group, _ = result.LabelValue(mostLaggingGroupLabel(set), "group")
		}

		isOnLag := scenario.IsOfOwnRuns(o.Metric) && result.HasPrefix(o.Metric, "lag.", metricname.DeliveryLatency)
		scalesGroup := func(d result.Decision) bool { return d.Metric != "" && d.Group == group }
		if isOnLag && slices.ContainsFunc(set.Decisions, scalesGroup) {
			command := "kafkasim compare FILE --tune " + result.ShellQuote(group)
			return lineIfAny("Tune", command+" finds the cheapest setting")
		}
	}
	return nil
}
