package advice

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

func isWindowMetric(metric string) bool { return slices.Contains(explain.WindowMetrics(), metric) }

// describeWindowCosts returns the measured cost of a fix for window results, to append to its
// trade-off: the growth of the state and of the median delay of results.
func describeWindowCosts(previous, changed *scenarioWithFixes) (text string) {
	const minGrowth = 1.05
	if before, after := previous.estimateMetric(metricname.WindowsState), changed.estimateMetric(metricname.WindowsState); after > minGrowth*before {
		text = ". The state grows from " + format.RoundedBytes(before) + " to " + format.RoundedBytes(after)
	}
	if before, after := previous.medianWindowDelay(), changed.medianWindowDelay(); before > 0 && after > minGrowth*before {
		text += ". Results are final after " + format.RoundedSeconds(float64(result.Figure(after))) + " instead of " + format.RoundedSeconds(float64(result.Figure(before)))
	}
	return text
}

// medianWindowDelay returns the median of windows.delay in the first run, or NaN or 0 if no window
// closed.
func (s *scenarioWithFixes) medianWindowDelay() float64 {
	set := s.originalResult
	if len(s.resultsByRun) > 0 {
		set = s.resultsByRun[0]
	}
	if m, found := set.Metric(metricname.WindowsDelay); found && len(m.PerRunValues("p50")) > 0 {
		return m.PerRunValues("p50")[0]
	}
	return 0
}

// remainingWindowMetric returns a metric of incorrect window results that is still positive and
// that no objective allows, or "".
func (s *scenarioWithFixes) remainingWindowMetric() string {
	for _, metric := range explain.WindowMetrics() {
		if s.estimateMetric(metric) > 0 && !s.isWithinObjectives(metric) {
			return metric
		}
	}
	return ""
}
