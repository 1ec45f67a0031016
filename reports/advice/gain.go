package advice

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
)

// significantDigits is the precision of the numbers in the description of a gain. It matches the
// summary of a result.
const significantDigits = 3

// describeGain describes the effect of a fix. The text follows the description of the change.
func describeGain(e *result.Effect) string {
	if isDurationMetric(e.Metric) {
		return describeTimeGain(e) + " (" + describeEvidence(e, "s") + ")"
	}
	noun, outcome := metricNounAndOutcome(e.Metric)
	before, after := result.FormatNumber(roundFigure(e.Before)), roundFigure(e.After)
	switch {
	case e.Proven:
		return fmt.Sprintf("no %ss are %s, instead of %s per run (proven for these faults)", noun, outcome, before)
	case after == 0:
		text := fmt.Sprintf("no %ss were %s in %s, instead of %s per run", noun, outcome, result.Plural(e.Runs, "test run"), before)
		if high := e.Interval[1]; high.Known() {
			text += " (95 % interval 0 … " + result.FormatNumber(roundFigure(high)) + ")"
		}
		return text
	case after == 1:
		return fmt.Sprintf("1 %s is %s per run instead of %s (%s)", noun, outcome, before, describeEvidence(e, ""))
	}
	return fmt.Sprintf("%s %ss are %s per run instead of %s (%s)", result.FormatNumber(after), noun, outcome, before, describeEvidence(e, ""))
}

func describeTimeGain(e *result.Effect) string {
	before, after := result.FormatQuantity(roundFigure(e.Before), "s"), "up to "+result.FormatQuantity(roundFigure(e.After), "s")
	if !isNoticeable(e.Metric, float64(e.After)) {
		after = "less than " + result.FormatQuantity(explain.MinReportedDelay.Seconds(), "s")
	}
	if e.Metric == explain.MetricStall {
		return "writes stall for " + after + " instead of " + before
	}
	return "consumers lag by " + after + " instead of " + before
}

// describeEvidence formats the number of test runs behind an effect and, if known, its 95 %
// interval.
func describeEvidence(e *result.Effect, unit string) string {
	runs := result.Plural(e.Runs, "test run")
	if !e.Interval[1].Known() {
		return runs
	}
	interval := result.Interval{Low: roundFigure(e.Interval[0]), High: roundFigure(e.Interval[1])}
	return runs + "; 95 % interval " + result.FormatInterval(interval, unit)
}

func roundFigure(f result.Figure) float64 {
	return result.RoundSignificant(float64(f), significantDigits)
}

// metricNounAndOutcome returns what a metric counts, and what happened to each.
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
		"records.lost.expired":           "given up by producers",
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
