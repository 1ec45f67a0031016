package advice

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// significantDigits is the precision of the counts that describe a fix's effect. The verdict uses
// the same precision.
const significantDigits = 2

// describeFixEffect describes how a fix changes its metric, as in "writes stall for up to 2 s
// instead of 9 s". The prediction interval is left to the details of a report.
func describeFixEffect(e *result.FixEffect) string {
	runs := result.FormatCount(e.Runs, "test run")
	if isDurationMetric(e.Metric) {
		return describeDelayReduction(e) + " (" + runs + ")"
	}
	noun, outcome := metricNounAndOutcome(e.Metric)
	before, after := formatCount(float64(e.ValueBeforeFix)), formatCount(float64(e.ValueAfterFix))
	switch {
	case e.IsProvenLossless:
		return fmt.Sprintf("no %ss are %s, instead of %s per run (proven for these faults)", noun, outcome, before)
	case e.ValueAfterFix == 0:
		return fmt.Sprintf("no %ss were %s in %s, instead of %s per run", noun, outcome, runs, before)
	case after == "1":
		return fmt.Sprintf("1 %s is %s per run instead of %s (%s)", noun, outcome, before, runs)
	}
	return fmt.Sprintf("%s %ss are %s per run instead of %s (%s)", after, noun, outcome, before, runs)
}

func describeDelayReduction(e *result.FixEffect) string {
	before, after := formatDelay(e.ValueBeforeFix), "up to "+formatDelay(e.ValueAfterFix)
	if !isLargeEnoughToReport(e.Metric, float64(e.ValueAfterFix)) {
		after = "less than " + result.FormatQuantity(explain.MinReportedDelay.Seconds(), "s")
	}
	if e.Metric == explain.MetricStall {
		return "writes stall for " + after + " instead of " + before
	}
	return "consumers lag by " + after + " instead of " + before
}

// describePreventedLoss returns a sentence about the lost records that a fix for a lag, a stall or
// duplicates also prevents. It returns "" unless the fix prevents at least half of the loss.
func describePreventedLoss(previous, changed *scenarioWithFixes, metric string) string {
	var before, after float64
	for _, loss := range explain.LossMetrics() {
		before, after = before+previous.estimateMetric(loss), after+changed.estimateMetric(loss)
	}
	switch {
	case isLossMetric(metric) || metric == explain.MetricLossBound || before == 0 || after > before/2:
		return ""
	case after == 0:
		return ". No records were lost, instead of " + formatCount(before) + " per run"
	}
	return ". The loss falls from " + formatCount(before) + " to " + formatCount(after) + " records per run"
}

// describeConsumerHours returns the measured cost of an autoscaler change, to append to its
// trade-off. It returns "" for less than an hour, or if the cost does not change.
func describeConsumerHours(previous, changed *scenarioWithFixes) string {
	hours := func(v *scenarioWithFixes) float64 {
		return result.RoundSignificant(v.estimateMetric("consumers.time")/time.Hour.Seconds(), 3)
	}
	before, after, unit := hours(previous), hours(changed), "consumer"
	if before < 1 || before == after {
		return ""
	}
	if slices.ContainsFunc(changed.spec.Groups, func(g scenario.Group) bool { return g.Autoscaler != nil && g.Concurrency > 1 }) {
		unit = "pod"
	}
	if after < before {
		return ", but no extra " + unit + "-hours over the whole run"
	}
	return fmt.Sprintf(" (%s %s-hours instead of %s)", result.FormatNumber(after), unit, result.FormatNumber(before))
}

func formatCount(n float64) string {
	return result.FormatNumber(result.RoundSignificant(n, significantDigits))
}

func formatDelay(seconds result.Figure) string {
	return result.FormatQuantity(result.RoundSeconds(float64(seconds)), "s")
}

// metricNounAndOutcome returns the noun for the things that a metric counts, such as "record", and
// the phrase for what happened to them, such as "written twice".
func metricNounAndOutcome(metric string) (noun, outcome string) {
	noun = "record"
	switch {
	case metric == metricLostAcked:
		noun = "acknowledged record"
	case strings.HasPrefix(metric, "requests."):
		noun = "request"
	}
	outcome, ok := map[string]string{
		"records.lost.buffer":            "dropped by full producer buffers",
		"records.lost.expired":           "lost to producer timeouts or errors",
		"records.lost.unconfirmed":       "lost with acks=0",
		"records.lost.client_crash":      "lost in producer crashes",
		"records.lost.retention":         "deleted before they are read",
		"records.lost.skipped":           "skipped by consumers",
		explain.MetricDuplicatedProduced: "written twice",
		explain.MetricDuplicatedConsumed: "processed twice",
		explain.MetricLossBound:          "at risk",
		"requests.dropped":               "dropped",
		"requests.failed":                "given up",
		explain.MetricOpenRequests:       "still open at the end",
	}[metric]
	if !ok {
		outcome = "lost"
	}
	return noun, outcome
}

// describeExtraRebalances returns a sentence to append to the trade-off of an autoscaler change, if
// it raises the number of rebalances by at least a quarter and by at least 10.
func describeExtraRebalances(previous, changed *scenarioWithFixes) string {
	before, after := previous.estimateMetric("rebalances"), changed.estimateMetric("rebalances")
	if after >= max(before+10, 1.25*before) {
		return fmt.Sprintf(". Rebalances rise from %.0f to %.0f", before, after)
	}
	return ""
}
