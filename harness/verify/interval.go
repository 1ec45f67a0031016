package verify

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Confidence and significance levels, and minimum sample sizes. The package comment explains them.
const (
	confidenceLevel           = 0.95 // probability with which a prediction interval should contain a measured value
	alpha                     = 1 - confidenceLevel
	pooledSignificanceLevel   = 0.03
	scenarioSignificanceLevel = 0.01
	metricSignificanceLevel   = 0.01
	// accuracyGoalSignificanceLevel is the significance level for the accuracy goal that intervals cover
	// 95 % (docs/contract.md).
	accuracyGoalSignificanceLevel = 0.05
	minSimulatedRuns              = 39 // fewest simulated runs that can give a 95 % prediction interval: ⌈2/0.05⌉ − 1
	// minRepetitions is the fewest runs on real Kafka for a verdict, because a single run could be a fluke.
	minRepetitions = 2
)

// roundingEpsilon keeps a product that should be a whole number from being rounded to the wrong
// integer because of floating-point error.
const roundingEpsilon = 1e-9

// computePredictionInterval sets the interval in which the value of one further run should lie. It
// also sets the median and quantiles of the predicted values.
func (r *metricRowState) computePredictionInterval() {
	n := float64(r.PredictedValueCount)
	excludedFraction, guaranteed := tailFraction(r.effectiveSampleSize())
	at := max(int(excludedFraction*(n+1)+roundingEpsilon), 1)
	r.IntervalLow = result.Figure(r.sortedPredictedValues[at-1])
	r.IntervalHigh = result.Figure(r.sortedPredictedValues[len(r.sortedPredictedValues)-at])
	r.GuaranteedCoverage = result.Figure(guaranteed)
	r.PredictedMedian = result.Figure(stats.Median(r.sortedPredictedValues))
	for _, p := range reportedQuantiles() {
		r.Quantiles = append(r.Quantiles, Quantile{P: p, Value: result.Figure(quantile(r.sortedPredictedValues, p))})
	}
}

// tailFraction returns the fraction of the sorted samples that a prediction interval excludes at
// each end. It also returns the coverage probability that the interval guarantees with n
// independent samples.
func tailFraction(n float64) (fraction, guaranteed float64) {
	left := math.Floor(alpha/2*(n+1) + roundingEpsilon)
	if left < 1 {
		// Exclude nothing, because with so few samples even the full range covers less than 95 %.
		return 0, max(1-2/(n+1), 0)
	}
	fraction = left / (n + 1)
	return fraction, 1 - 2*fraction
}

// effectiveSampleSize returns how many independent samples the simulated runs are worth. Runs that
// share a hardware profile are correlated, so the result can be less than the number of runs.
func (r *metricRowState) effectiveSampleSize() float64 {
	n := float64(r.PredictedValueCount)
	if len(r.predictedByHardwareProfile) < 2 {
		return n
	}
	return n / (1 + float64((n/float64(len(r.predictedByHardwareProfile))-1)*r.intraclassCorrelation))
}

// intraclassCorrelation returns the fraction of the variance of values that lies between groups,
// from a one-way analysis of variance. The result is never negative. It is 0 for a single group,
// where it cannot be estimated.
//
// Source: Donner, A review of inference procedures for the intraclass correlation coefficient in
// the one-way random effects model, International Statistical Review 54 (1986), section 2.
func intraclassCorrelation(values [][]float64) float64 {
	var groups, total, squaredSizes, all, between, squares float64
	for _, group := range values {
		if len(group) == 0 {
			continue
		}
		n := float64(len(group))
		s := 0.0
		for _, v := range group {
			s += v
			squares += float64(v * v)
		}
		groups++
		total += n
		squaredSizes += float64(n * n)
		all += s
		between += s * s / n
	}
	if groups < 2 || total <= groups {
		return 0
	}
	meanBetween := (between - all*all/total) / (groups - 1)
	meanWithin := (squares - between) / (total - groups)
	size := (total - squaredSizes/total) / (groups - 1)
	if spread := meanBetween + float64((size-1)*meanWithin); spread > 0 {
		return min(max((meanBetween-meanWithin)/spread, 0), 1)
	}
	return 0
}

// reportedQuantiles returns the quantile levels stored for each prediction, which are enough to
// plot its distribution.
func reportedQuantiles() []float64 {
	out := []float64{0, 0.01, 0.025, 0.05}
	for p := 10; p <= 90; p += 10 {
		out = append(out, float64(p)/100)
	}
	return append(out, 0.95, 0.975, 0.99, 1)
}

// quantile returns the smallest sorted value that is greater than or equal to a fraction p of the
// values.
func quantile(sorted []float64, p float64) float64 {
	return sorted[max(int(math.Ceil(p*float64(len(sorted))-roundingEpsilon)), 1)-1]
}
