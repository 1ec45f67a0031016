package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

const otherCauseLabel = "Also"

// summarizeMainCauses returns the lines on the root cause. A cause is preceded by its problem unless
// the verdict makes the problem obvious. If no objective fails and another loss is larger than that of the root
// cause, the cause of the larger loss comes first.
func summarizeMainCauses(set *result.Set) []SummaryLine {
	c := set.Cause
	why := cmp.Or(c.Why, "unknown")
	if i := indexOfLeadingLoss(set); i >= 0 {
		return []SummaryLine{
			{Label: "Problem", Text: describeProblemAndCause(set, &c.Others[i])},
			{Text: describeProblemAndCause(set, &result.OtherCause{Metric: c.Metric, Why: why, Facts: c.Facts})},
		}
	}
	why += causeTopicsSuffix(set)
	if o := set.ObjectiveOf(c); o != nil && o.Verdict == result.Inconclusive && o.Withheld != result.Fail {
		return []SummaryLine{{Label: "Why", Text: "these runs miss the limit of " + o.Expression + ". Cause: " + why}}
	}
	isOneOfSeveralLosses := c.Metric == metricname.RecordsLostSkipped && set.MeanOrZero(metricname.RecordsLostAcked) > 0
	if (len(set.Objectives) > 0 || isOneOfSeveralLosses) && !failsObjectiveOn(set, set) {
		if c.Metric == metricname.LagTime && isLagWithinObjective(set) {
			return []SummaryLine{{Label: "Problem", Text: "some lag remains, within the objective. Cause: " + c.Why}}
		}
		return []SummaryLine{
			{
				Label: "Problem",
				Text:  describeProblemAndCause(set, &result.OtherCause{Metric: c.Metric, Why: why, Facts: c.Facts}),
			},
		}
	}
	return []SummaryLine{{Label: "Why", Text: why}}
}

// summarizeOtherCauses returns a summary line for each problem that summarizeMainCauses leaves out. That of
// an objective is followed by its faults and fixes. If the first wait belongs to one of them, its lines follow too.
func summarizeOtherCauses(set *result.Set) (lines []SummaryLine) {
	if set.Cause == nil {
		return nil
	}
	isWaitShown := set.Cause.Subject == "" || isExplainedByFirstWait(set, set.Cause.Subject, set.Cause.Wait)
	for _, other := range reportedOtherCauses(set) {
		lines = append(lines, SummaryLine{Label: otherCauseLabel, Text: describeProblemAndCause(set, other)})
		lines = append(lines, summarizeFaultsLeftOut(set, other.AsCause())...)
		if !isWaitShown && isExplainedByFirstWait(set, other.Subject, other.Wait) {
			lines = append(lines, summarizeFirstWait(set)...)
			isWaitShown = true
		}
		lines = append(lines, summarizeFixes(set, other.AsCause())...)
	}
	return lines
}

// reportedOtherCauses returns the other causes that add something to summarizeMainCauses.
func reportedOtherCauses(set *result.Set) (others []*result.OtherCause) {
	if set.Cause == nil {
		return nil
	}
	for i := range set.Cause.Others {
		other := &set.Cause.Others[i]
		isRepeated := isPartOfRootCause(set, other) && len(summarizeFixes(set, other.AsCause())) == 0
		if i != indexOfLeadingLoss(set) && !isRepeated {
			others = append(others, other)
		}
	}
	return others
}

// isPartOfRootCause reports whether the root cause ends with another cause, as that of dropped records ends with the
// cause of their stall.
func isPartOfRootCause(set *result.Set, other *result.OtherCause) bool {
	return other.Subject != "" && strings.HasSuffix(strings.ToLower(set.Cause.Why), strings.ToLower(other.Why))
}

// isLagWithinObjective reports whether an objective on lag passes, or lacks only the runs to pass.
func isLagWithinObjective(set *result.Set) bool {
	return slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool {
		lacksOnlyRuns := o.Needs > 0 && !o.IsBeyondLimit() && (o.Basis == result.ByRuns || !o.CI95.Known())
		return o.Metric == metricname.LagTime && (o.Verdict == result.Pass || lacksOnlyRuns)
	})
}

// indexOfLeadingLoss returns the index of the other cause that is shown before the root cause, or -1. That is the first
// loss that is at least as large as the root cause's, if no objective fails.
func indexOfLeadingLoss(set *result.Set) int {
	c, losses := set.Cause, result.LostRecordMetricNames
	if !slices.Contains(losses, c.Metric) || c.Objective != 0 || failsObjectiveOn(set, set) {
		return -1
	}
	return slices.IndexFunc(c.Others, func(other result.OtherCause) bool {
		// Yearly causes are of single incidents.
		isLarge := set.Years != nil || set.MeanOrZero(other.Metric) >= set.MeanOrZero(c.Metric)
		return slices.Contains(losses, other.Metric) && isLarge
	})
}

// describeProblemAndCause names the problem that a metric shows, and then its cause. It returns only the
// cause if that already names the problem, or if there is no description of the problem.
func describeProblemAndCause(set *result.Set, c *result.OtherCause) string {
	metric := c.Metric
	cause := c.Why
	problem := map[string]string{
		metricname.ProduceStall:              "writes stall",
		metricname.RecordsDuplicatedProduced: "some records are written twice",
		metricname.RecordsDuplicatedConsumed: "some records are processed twice",
		metricname.LagTime:                   "consumers fall behind",
	}[metric]
	if set.Years == nil { // The yearly model explains a single incident, which does not have the yearly figures.
		losses := lossFindings(set)
		if i := slices.IndexFunc(losses, func(f finding) bool { return slices.Contains(f.metrics, metric) }); i >= 0 {
			problem = losses[i].clause
			// The verdict has the figure, and the cause names the producers.
			if metric == metricname.RecordsLostClientCrash {
				problem = "unsent records are lost"
			}
		}
	}
	if set.Years != nil && problem != "" {
		problem = "during some incidents, " + problem
	}
	if problem == "" && slices.Contains(result.LostRecordMetricNames, metric) {
		problem = map[bool]string{
			true:  "some incidents lose acknowledged records",
			false: "during some incidents, producers fail to send records",
		}[metric == metricname.RecordsLostAcked]
	}
	if problem == "" && c.Subject != "" && c.Kind == "" { // The cause of a figure does not name it.
		problem = c.Subject + " misses its objective"
	}
	if problem == "" || c.Facts.Form != result.CauseOnly {
		return cause
	}
	if set.Years != nil {
		return problem + ". In one simulated example, " + cause
	}
	return problem + ". Cause: " + cause
}

// failsObjectiveOn reports whether an objective fails on a metric of source, which is set or its yearly result.
func failsObjectiveOn(set, source *result.Set) bool {
	return slices.ContainsFunc(objectivesWithVerdict(set, result.Fail), func(o result.ObjectiveResult) bool {
		from, _ := set.Source(o.Metric)
		return from == source
	})
}
