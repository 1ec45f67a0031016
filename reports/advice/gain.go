package advice

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// significantDigits is the precision of the counts that describe a fix's effect. The run summary
// uses the same precision.
const significantDigits = 3

// describeFixEffect describes how a fix changes its metric, as in "writes stall for up to 2 s
// instead of 9 s". The text is printed after the description of the fix.
func describeFixEffect(e *result.FixEffect) string {
	if isDurationMetric(e.Metric) {
		return describeDelayReduction(e) + " (" + describeRunCountAndInterval(e, "s") + ")"
	}
	noun, outcome := metricNounAndOutcome(e.Metric)
	before, after := result.FormatNumber(roundForDisplay(e.ValueBeforeFix)), roundForDisplay(e.ValueAfterFix)
	switch {
	case e.IsProvenLossless:
		return fmt.Sprintf("no %ss are %s, instead of %s per run (proven for these faults)", noun, outcome, before)
	case after == 0:
		text := fmt.Sprintf("no %ss were %s in %s, instead of %s per run", noun, outcome, result.FormatCount(e.Runs, "test run"), before)
		if high := e.PredictionInterval[1]; high.Known() {
			text += " (95 % interval 0 … " + result.FormatNumber(roundForDisplay(high)) + ")"
		}
		return text
	case after == 1:
		return fmt.Sprintf("1 %s is %s per run instead of %s (%s)", noun, outcome, before, describeRunCountAndInterval(e, ""))
	}
	return fmt.Sprintf("%s %ss are %s per run instead of %s (%s)", result.FormatNumber(after), noun, outcome, before, describeRunCountAndInterval(e, ""))
}

func describeDelayReduction(e *result.FixEffect) string {
	before, after := result.FormatQuantity(result.RoundSeconds(float64(e.ValueBeforeFix)), "s"), "up to "+result.FormatQuantity(result.RoundSeconds(float64(e.ValueAfterFix)), "s")
	if !isLargeEnoughToReport(e.Metric, float64(e.ValueAfterFix)) {
		after = "less than " + result.FormatQuantity(explain.MinReportedDelay.Seconds(), "s")
	}
	if e.Metric == explain.MetricStall {
		return "writes stall for " + after + " instead of " + before
	}
	return "consumers lag by " + after + " instead of " + before
}

// describeRunCountAndInterval formats the number of test runs behind an effect and, if known, its 95 %
// interval.
func describeRunCountAndInterval(e *result.FixEffect, unit string) string {
	runs := result.FormatCount(e.Runs, "test run")
	if !e.PredictionInterval[1].Known() {
		return runs
	}
	interval := result.Interval{Low: roundForDisplay(e.PredictionInterval[0]), High: roundForDisplay(e.PredictionInterval[1])}
	if unit == "s" {
		interval = result.Interval{Low: result.RoundSeconds(float64(e.PredictionInterval[0])), High: result.RoundSeconds(float64(e.PredictionInterval[1]))}
	}
	return runs + "; 95 % interval " + result.FormatInterval(interval, unit)
}

func roundForDisplay(f result.Figure) float64 {
	return result.RoundSignificant(float64(f), significantDigits)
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
