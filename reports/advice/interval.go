package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/sim/stats"
)

const (
	confidenceLevel = 0.95
	tailProbability = (1 - confidenceLevel) / 2
	// flowModelIncidentCount is the number of incidents that the flow model simulates in advance
	// (models/impact) and then reuses at random in its runs. Another seed simulates different
	// incidents, which adds to the variance of any mean.
	flowModelIncidentCount = 20
	// minRelativeHalfWidth is the minimum half-width of the prediction interval for a stall or lag,
	// as a fraction of its value. Stalls that end at a fixed timeout are almost identical in a few
	// runs, so the observed variance understates the variation in further runs.
	minRelativeHalfWidth = 0.05
)

// predictionInterval returns the 95 % prediction interval for a metric of a changed scenario: the
// range in which the metric's mean, or the maximum of a duration, falls when the scenario is run
// with another seed.
//
// Let n be the number of test runs and m the number of runs in the full result. The mean of m
// future runs lies within t·s·√(1/n + 1/m) of the mean of the test runs, and all m values lie below
// mean + t'·s·√(1 + 1/n), where t' has the tail probability divided by m. Source: Hahn and Meeker,
// Statistical Intervals, 1991, chapter 4.
func predictionInterval(previous, changed *scenarioWithFixes, metric string) result.Interval {
	values := changed.metricPerRun(metric)
	if len(values) < 2 {
		return result.UnknownInterval()
	}
	n, m := float64(len(values)), float64(changed.originalResult.Replications)
	mean, variance := sum(values)/n, 0.0
	for _, v := range values {
		variance += float64((v - mean) * (v - mean) / (n - 1))
	}
	varianceFactor := 1/n + 1/m
	if len(changed.originalResult.Incidents) > 0 {
		varianceFactor += 2.0 / flowModelIncidentCount
	}
	t, figure := stats.StudentTCriticalValue(len(values)-1, tailProbability), changed.estimateMetric(metric)
	if isDurationMetric(metric) {
		low := mean - float64(t*math.Sqrt(variance*varianceFactor)) // Use the lower bound of the mean, which is also a lower bound of the maximum.
		high := mean + float64(stats.StudentTCriticalValue(len(values)-1, tailProbability/m)*math.Sqrt(variance*(1+1/n)))
		if !isLargeEnoughToReport(metric, figure) {
			return result.Interval{Low: 0, High: max(high, explain.MinReportedDelay.Seconds())}
		}
		return result.Interval{Low: max(0, min(low, (1-minRelativeHalfWidth)*figure)), High: max(high, (1+minRelativeHalfWidth)*figure)}
	}
	// Use at least the Poisson variance, which equals the mean, because records arrive at random.
	halfWidth := float64(t * math.Sqrt(max(variance, mean)*varianceFactor))
	high := figure + halfWidth
	if slices.Contains(values, 0) {
		high = max(high, meanUpperBoundForSparseCount(values, max(slices.Max(previous.metricPerRun(metric)), worstRunValue(changed.originalResult, metric))))
	}
	return result.Interval{Low: max(0, figure-halfWidth), High: high}
}

// meanUpperBoundForSparseCount returns an upper bound on the mean of a count that is zero in some
// runs. Student's t interval is too narrow for such data. The result is the larger of two bounds.
//
// The first bound takes the Clopper-Pearson upper limit for the fraction of nonzero runs, and
// assumes that each of them equals the largest observed value. The second bound allows for rare,
// unobserved runs with the value worstWithout, which is the worst value without the fix.
func meanUpperBoundForSparseCount(values []float64, worstWithout float64) float64 {
	n := len(values)
	affected := len(slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v == 0 }))
	seen := stats.ClopperPearsonInterval(affected, n, confidenceLevel).High * slices.Max(values)
	return max(seen, sum(values)/float64(n)+float64(stats.ZeroEventUpperBound(n, confidenceLevel)*worstWithout))
}

// worstRunValue returns the greatest value of a metric in any run of a result.
func worstRunValue(set *result.Set, metric string) float64 {
	return metricValueInRun(set, metric, worstRunIndex(set, metric))
}
