package render

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// rolloutFindings reports the wrong results that reached users, and the outcome of a rollout.
func rolloutFindings(set *result.Set) []finding {
	_, hasRollout := set.Metric(metricname.RolloutAlarms)
	wrong := set.MeanOrZero(metricname.RequestsWrong)
	users := set.MeanOrZero(metricname.RolloutUsersAffected)
	if !hasRollout && wrong == 0 {
		return nil
	}
	f := finding{
		label: "Rollout",
		metrics: []string{
			metricname.RequestsWrong, metricname.RolloutUsersAffected, metricname.RolloutDetectionTime,
			metricname.RolloutAlarms, metricname.RolloutShare,
		},
		style: StyleError, chart: plot.RequestsLeadChart,
	}
	switch {
	case wrong > 0:
		f.clause = "users get " + formatMeanCount(wrong, "wrong result")
		f.chart = plot.WrongResultsLeadChart
	case users > 0:
		f.clause = "the new path fails to answer " + formatMeanCount(users, "user")
	case set.MeanOrZero(metricname.RolloutAlarms) > 0:
		f.clause = "the rollout is rolled back before it affects any user"
		f.style = StyleWarning
	default:
		f.clause = "the new path serves up to " +
			format.ApproximateQuantity(set.MaxOrZero(metricname.RolloutShare), "ratio") +
			" of users without a wrong result or an alarm"
		f.style = StyleSuccess
		if set.MeanOrZero(metricname.RequestsFailed)+set.MeanOrZero(metricname.RequestsDropped) > 0 {
			f.details = "It answers all of their requests, so any failures are on the old path."
		}
	}
	if hasRollout && f.style != StyleSuccess {
		f.details = format.Capitalize(describeAlarm(set)) + "."
	}
	return []finding{f}
}

// formatMeanCount returns a phrase such as "about 1,200 users" for a mean over the runs.
func formatMeanCount(mean float64, noun string) string { return "about " + formatCountOf(mean, noun) }

// describeAlarm returns a clause on whether and when the validator notices a problem.
func describeAlarm(set *result.Set) string {
	m, found := set.Metric(metricname.RolloutDetectionTime)
	if !found || math.IsNaN(m.Mean) {
		return "no alarm is raised, so the rollout is not rolled back"
	}
	return "the validator raises its alarm after " + format.ApproximateQuantity(m.Mean, "s") +
		observedRunsSuffix(set, m)
}

// summarizeRolloutSteps returns summary lines on each step of a rollout and on the cost of shadowing.
func summarizeRolloutSteps(set *result.Set) (lines []SummaryLine) {
	for step := 1; ; step++ {
		label := metricname.OfStep(step)
		share, found := set.Metric(metricname.RolloutShare + label)
		if !found {
			break
		}
		line := SummaryLine{Label: fmt.Sprintf("Step %d", step), Text: "not reached before the rollback"}
		if !math.IsNaN(share.Mean) {
			line.Text = format.RoundedQuantity(share.Mean, "ratio") + " of users" +
				describeStepImpact(set, label, set.EstimateMax(share).RunCount)
		}
		lines = append(lines, line)
	}
	if n := set.MeanOrZero(metricname.RolloutShadowRequests); n > 0 {
		lines = append(lines, SummaryLine{
			Label: "Shadow",
			Text: format.ApproximateQuantity(n, "records") + " extra requests" + perRunSuffix(set) +
				"; while it runs, shadowing adds " +
				format.ApproximateQuantity(set.MeanOrZero(metricname.RolloutShadowOverhead),
					"ratio") + " to the thread time of the old path",
		})
	}
	return lines
}

// describeStepImpact describes the mean impact of a step in the runs that reached it. The step's
// metrics are 0 in the other runs.
func describeStepImpact(set *result.Set, label string, reachedRuns int) string {
	prefix := ": "
	suffix := perRunSuffix(set)
	scale := float64(set.Replications) / float64(reachedRuns)
	if reachedRuns < set.Replications {
		prefix = fmt.Sprintf(", reached in %d of %d runs: ", reachedRuns, set.Replications)
		suffix = " per run that reached it"
	}
	users := scale * set.MeanOrZero(metricname.RolloutUsersAffected+label)
	wrong := scale * set.MeanOrZero(metricname.RequestsWrong+label)
	switch {
	case users == 0:
		return prefix + "none affected"
	case wrong == 0:
		return prefix + formatMeanCount(users, "user") + " got an error or no response" + suffix
	}
	return prefix + formatMeanCount(users, "user") + " affected and " + formatMeanCount(wrong, "wrong result") + suffix
}
