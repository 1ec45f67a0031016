package advice

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// describeFixEffect describes how a fix changes its metric, as in "writes stall for up to 2 s
// instead of 9 s". The prediction interval is left to the details of a report.
func describeFixEffect(e *result.FixEffect) string {
	runs := format.Count(e.Runs, "test run")
	if isDurationMetric(e.Metric) {
		return describeDelayReduction(e) + " (" + runs + ")"
	}
	noun, outcome := metricNounAndOutcome(e.Metric)
	counted, none := noun+"s "+outcome, "no "+noun+"s are "+outcome
	if outcome == "" {
		counted, none = noun+"s", "there are no "+noun+"s"
	}
	if e.Metric == explain.MetricCleanerBacklog {
		return fmt.Sprintf("the cleaner's backlog falls from %s to %s (%s)", format.RoundedBytes(float64(e.ValueBeforeFix)), format.RoundedBytes(float64(e.ValueAfterFix)), runs)
	}
	if e.IsProvenLossless {
		return none + " (proven for these faults)"
	}
	if e.ValueAfterFix == 0 && e.ValueBeforeFix < 1 { // A fraction of a record per run would only confuse.
		return none + " in " + runs
	}
	before, after := format.RoundedCount(float64(e.ValueBeforeFix)), format.RoundedCount(float64(e.ValueAfterFix))
	return fmt.Sprintf("the number of %s falls from %s to %s per run (%s)", counted, before, after, runs)
}

func describeDelayReduction(e *result.FixEffect) string {
	before, after := format.RoundedSeconds(float64(e.ValueBeforeFix)), "up to "+format.RoundedSeconds(float64(e.ValueAfterFix))
	if !isLargeEnoughToReport(e.Metric, float64(e.ValueAfterFix)) {
		after = "less than " + format.Duration(explain.MinReportedDelay)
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
	if isLossMetric(metric) || metric == explain.MetricLossBound || before == 0 || after > before/2 {
		return ""
	}
	return ". Lost records fall from " + format.RoundedCount(before) + " to " + format.RoundedCount(after) + " per run"
}

// describeConsumerHours returns the measured cost of an autoscaler change, to append to its
// trade-off. It returns "" for less than an hour, or if the cost does not change.
func describeConsumerHours(previous, changed *scenarioWithFixes) string {
	hours := func(v *scenarioWithFixes) float64 {
		return format.RoundSignificant(v.estimateMetric(metricname.ConsumersTime)/time.Hour.Seconds(), 3)
	}
	before, after, unit := hours(previous), hours(changed), changed.originalResult.ConsumerHoursUnit()
	subject := "The consumers then use"
	if len(previous.appliedFlags) > 0 { // Users know only their current usage, not that of an intermediate step.
		before = format.RoundSignificant(changed.originalResult.MeanOrZero(metricname.ConsumersTime)/time.Hour.Seconds(), 3)
		subject = "With all changes so far, the consumers use"
	}
	if before < 1 || before == after {
		return ""
	}
	text := fmt.Sprintf(". %s %s %s instead of %s", subject, format.Number(after), unit, format.Number(before))
	if after < before {
		text += ", because a group that catches up sooner also scales down sooner"
	}
	return text
}

// metricNounAndOutcome returns the noun for the things that a metric counts, such as "record", and
// the phrase for what happened to them, such as "written twice". The phrase is empty if the noun
// includes it.
func metricNounAndOutcome(metric string) (noun, outcome string) {
	noun = "record"
	switch {
	case isWindowMetric(metric):
		return strings.TrimPrefix(metric, "windows.") + " window result", ""
	case metric == explain.MetricWrongResults:
		return "wrong result", ""
	case metric == metricname.RequestsFailed:
		return "failed request", ""
	case metric == metricname.RecordsLostAcked:
		noun = "acknowledged record"
	case strings.HasPrefix(metric, "requests."):
		noun = "request"
	}
	outcome, ok := map[string]string{
		metricname.RecordsLostBuffer:      "dropped by full producer buffers",
		metricname.RecordsLostExpired:     "lost to producer timeouts or errors",
		metricname.RecordsLostUnconfirmed: "lost with acks=0",
		metricname.RecordsLostClientCrash: "lost in producer crashes",
		metricname.RecordsLostRetention:   "deleted before they are read",
		metricname.RecordsLostSkipped:     "skipped by consumers",
		explain.MetricDuplicatedProduced:  "written twice",
		explain.MetricDuplicatedConsumed:  "processed twice",
		explain.MetricLossBound:           "at risk",
		explain.MetricSuperseded:          "superseded before they are read",
		metricname.RequestsDropped:        "dropped",
		explain.MetricOpenRequests:        "still open at the end",
	}[metric]
	if !ok {
		outcome = "lost"
	}
	return noun, outcome
}

// describeExtraRebalances returns a sentence to append to the trade-off of an autoscaler change, if
// the number of rebalances exceeds the original one by at least a quarter and by at least 10.
func describeExtraRebalances(changed *scenarioWithFixes) string {
	before, after := changed.originalResult.MeanOrZero(metricname.Rebalances), changed.estimateMetric(metricname.Rebalances)
	if after >= max(before+10, 1.25*before) {
		return fmt.Sprintf(". There are %.0f rebalances instead of %.0f", after, before)
	}
	return ""
}
