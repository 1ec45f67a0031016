package advice

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/models/result"
)

// digits is the number of significant digits in a gain, as in the first lines of a result.
const digits = 3

// gainOf describes the effect of a step, to follow the description of the change.
func gainOf(e *result.Effect) string {
	if isTime(e.Metric) {
		return timeGain(e) + " (" + evidence(e, "s") + ")"
	}
	noun, outcome := countedAs(e.Metric)
	before, after := result.Number(rounded(e.Before)), rounded(e.After)
	switch {
	case e.Proven:
		return fmt.Sprintf("no %ss are %s, instead of %s per run (proven for these faults)", noun, outcome, before)
	case after == 0:
		words := fmt.Sprintf("no %ss were %s in %s, instead of %s per run", noun, outcome, result.Counted(e.Runs, "test run"), before)
		if high := e.Interval[1]; high.Known() {
			words += " (95 % interval 0 … " + result.Number(rounded(high)) + ")"
		}
		return words
	case after == 1:
		return fmt.Sprintf("1 %s is %s per run instead of %s (%s)", noun, outcome, before, evidence(e, ""))
	}
	return fmt.Sprintf("%s %ss are %s per run instead of %s (%s)", result.Number(after), noun, outcome, before, evidence(e, ""))
}

func timeGain(e *result.Effect) string {
	before, after := result.Quantity(rounded(e.Before), "s"), "up to "+result.Quantity(rounded(e.After), "s")
	if !isNoticeable(e.Metric, float64(e.After)) {
		after = "less than " + result.Quantity(explain.WorthTelling.Seconds(), "s")
	}
	if e.Metric == explain.Stall {
		return "writes stall for " + after + " instead of " + before
	}
	return "consumers lag by " + after + " instead of " + before
}

// evidence gives the interval of a figure and the number of runs behind it.
func evidence(e *result.Effect, unit string) string {
	runs := result.Counted(e.Runs, "test run")
	if !e.Interval[1].Known() {
		return runs
	}
	interval := result.Interval{Low: rounded(e.Interval[0]), High: rounded(e.Interval[1])}
	return runs + "; 95 % interval " + result.QuantityInterval(interval, unit)
}

func rounded(f result.Figure) float64 { return result.Round(float64(f), digits) }

// countedAs returns what a metric counts, and what happened to each.
func countedAs(metric string) (noun, outcome string) {
	noun = "record"
	switch {
	case metric == lostAcked:
		noun = "acknowledged record"
	case strings.HasPrefix(metric, "requests."):
		noun = "request"
	}
	outcome, known := map[string]string{
		"records.lost.buffer":       "dropped by full producer buffers",
		"records.lost.expired":      "given up by producers",
		"records.lost.unconfirmed":  "lost with acks=0",
		"records.lost.client_crash": "lost in producer crashes",
		"records.lost.retention":    "deleted before they are read",
		"records.lost.skipped":      "skipped by consumers",
		explain.DuplicatedProduced:  "written twice",
		explain.DuplicatedConsumed:  "processed twice",
		explain.AtRisk:              "at risk",
		"requests.dropped":          "dropped",
		"requests.failed":           "given up",
		explain.Open:                "still open at the end",
	}[metric]
	if !known {
		outcome = "lost"
	}
	return noun, outcome
}
