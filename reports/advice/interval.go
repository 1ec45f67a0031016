package advice

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

const (
	confidence = 0.95
	tail       = (1 - confidence) / 2
	// flowIncidents is the number of simulated incidents from which the runs of the flow model draw
	// (models/impact). Another seed has other incidents, which adds to the variance of any mean.
	flowIncidents = 20
	// timeResolution is the least half-width of the interval of a time, as a share of it. Timeouts make
	// a few runs agree more closely than the next ones will.
	timeResolution = 0.05
)

// predict returns the 95 % prediction interval for the figure of a changed scenario: the range in which
// the figure falls when the scenario is run with another seed.
//
// With n runs in the sample and m in the result, the mean of m future runs lies within
// t·s·√(1/n + 1/m) of the sample's mean, and all m lie below mean + t'·s·√(1 + 1/n), where t' has the
// tail probability divided by m. Source: Hahn and Meeker, Statistical Intervals, 1991, chapter 4.
func predict(previous, changed *sample, metric string) result.Interval {
	values := changed.values(metric)
	if len(values) < 2 {
		return result.NoInterval()
	}
	n, m := float64(len(values)), float64(changed.set.Replications)
	mean, variance := sum(values)/n, 0.0
	for _, v := range values {
		variance += float64((v - mean) * (v - mean) / (n - 1))
	}
	share := 1/n + 1/m
	if len(changed.set.Incidents) > 0 {
		share += 2.0 / flowIncidents
	}
	t, figure := stats.StudentT(len(values)-1, tail), changed.figure(metric)
	if isTime(metric) {
		low := mean - float64(t*math.Sqrt(variance*share)) // a maximum is never below the mean
		high := mean + float64(stats.StudentT(len(values)-1, tail/m)*math.Sqrt(variance*(1+1/n)))
		if !isNoticeable(metric, figure) {
			return result.Interval{Low: 0, High: max(high, explain.WorthTelling.Seconds())}
		}
		return result.Interval{Low: max(0, min(low, (1-timeResolution)*figure)), High: max(high, (1+timeResolution)*figure)}
	}
	// Records arrive at random, so a count varies at least as much as a Poisson count does.
	half := float64(t * math.Sqrt(max(variance, mean)*share))
	high := figure + half
	if slices.Contains(values, 0) {
		high = max(high, intermittentLimit(values, max(slices.Max(previous.values(metric)), worstIn(changed.set, metric))))
	}
	return result.Interval{Low: max(0, figure-half), High: high}
}

// intermittentLimit bounds the mean of a count that is zero in some runs, for which Student's interval is
// too narrow. It allows for more affected runs like the worst one seen (Clopper and Pearson's limit of their
// share), and for rare runs, none of which was seen, that are as bad as the worst one without the change.
func intermittentLimit(values []float64, worstWithout float64) float64 {
	n := len(values)
	affected := len(slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v == 0 }))
	seen := stats.ClopperPearsonInterval(affected, n, confidence).High * slices.Max(values)
	return max(seen, sum(values)/float64(n)+float64(stats.UpperBound(n, confidence)*worstWithout))
}

// worstIn is a metric's greatest value in any run of a result.
func worstIn(set *result.Set, metric string) float64 {
	return valueIn(set, metric, worstRun(set, metric))
}
