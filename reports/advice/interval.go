package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/sim/stats"
)

const (
	confidence      = 0.95
	tailProbability = (1 - confidence) / 2
	// flowIncidentCount is the number of simulated incidents from which the runs of the flow model draw
	// (models/impact). Another seed has other incidents, which adds to the variance of any mean.
	flowIncidentCount = 20
	// minRelativeHalfWidth is the minimum half-width of the interval for a duration, relative to
	// that duration. Timeouts make a few runs agree more closely than further runs will.
	minRelativeHalfWidth = 0.05
)

// predictionInterval returns the 95 % prediction interval for the figure of a changed scenario: the range in which
// the figure falls when the scenario is run with another seed.
//
// With n runs in the sample and m in the result, the mean of m future runs lies within
// t·s·√(1/n + 1/m) of the sample's mean, and all m lie below mean + t'·s·√(1 + 1/n), where t' has the
// tail probability divided by m. Source: Hahn and Meeker, Statistical Intervals, 1991, chapter 4.
func predictionInterval(previous, changed *sample, metric string) result.Interval {
	values := changed.values(metric)
	if len(values) < 2 {
		return result.UnknownInterval()
	}
	n, m := float64(len(values)), float64(changed.set.Replications)
	mean, variance := sum(values)/n, 0.0
	for _, v := range values {
		variance += float64((v - mean) * (v - mean) / (n - 1))
	}
	varianceFactor := 1/n + 1/m
	if len(changed.set.Incidents) > 0 {
		varianceFactor += 2.0 / flowIncidentCount
	}
	t, figure := stats.StudentTCriticalValue(len(values)-1, tailProbability), changed.estimate(metric)
	if isDurationMetric(metric) {
		low := mean - float64(t*math.Sqrt(variance*varianceFactor)) // a maximum is never below the mean
		high := mean + float64(stats.StudentTCriticalValue(len(values)-1, tailProbability/m)*math.Sqrt(variance*(1+1/n)))
		if !isNoticeable(metric, figure) {
			return result.Interval{Low: 0, High: max(high, explain.MinReportedDelay.Seconds())}
		}
		return result.Interval{Low: max(0, min(low, (1-minRelativeHalfWidth)*figure)), High: max(high, (1+minRelativeHalfWidth)*figure)}
	}
	// Records arrive at random, so a count varies at least as much as a Poisson count does.
	halfWidth := float64(t * math.Sqrt(max(variance, mean)*varianceFactor))
	high := figure + halfWidth
	if slices.Contains(values, 0) {
		high = max(high, intermittentUpperBound(values, max(slices.Max(previous.values(metric)), worstRunValue(changed.set, metric))))
	}
	return result.Interval{Low: max(0, figure-halfWidth), High: high}
}

// intermittentUpperBound bounds the mean of a count that is zero in some runs, for which Student's
// interval is too narrow. It allows for more affected runs like the worst one observed (the
// Clopper-Pearson limit of their share), and for rare, unobserved runs that are as bad as the worst
// run without the change.
func intermittentUpperBound(values []float64, worstWithout float64) float64 {
	n := len(values)
	affected := len(slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v == 0 }))
	seen := stats.ClopperPearsonInterval(affected, n, confidence).High * slices.Max(values)
	return max(seen, sum(values)/float64(n)+float64(stats.ZeroEventUpperBound(n, confidence)*worstWithout))
}

// worstRunValue returns the greatest value of a metric in any run of a result.
func worstRunValue(set *result.Set, metric string) float64 {
	return valueInRun(set, metric, worstRun(set, metric))
}
