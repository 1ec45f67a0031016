package verify

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Targets of the accuracy goal (docs/contract.md).
const (
	maxRelativeError = 0.10 // limit for the relative error of the medians
	maxWidthRatio    = 2.0  // limit for the interval width divided by the measured spread
	timeErrorScale   = 0.05 // seconds; denominator of a time's relative error if the measured median is 0
)

// z975 is the 97.5th percentile of the standard normal distribution.
const z975 = 1.959963984540054

// computeScores sets the row's coverage counts, relative error, interval scores and width ratio.
func (r *row) computeScores() {
	values := result.DropNaN(r.measured)
	slices.Sort(values)
	median := stats.Median(values)
	low, high := float64(r.Low), float64(r.High)
	penalties := 0.0
	for _, v := range values {
		if r.covers(v) {
			r.Covered++
		}
		if r.isMiss(v) {
			r.Missed++
		}
		penalties += intervalScore(low, high, v)
	}
	r.MeasuredMedian = result.Figure(median)
	r.RelativeError = result.Figure(relativeError(float64(r.Median), median, r.Unit))
	r.Score = result.Figure(penalties / float64(len(values)))
	r.ReferenceScore, r.WidthRatio, r.widthRatio = result.UnknownFigure(), result.UnknownFigure(), math.NaN()
	if len(values) < minRepetitions {
		return
	}
	spread := unbiasedStdDev(values)
	half := max(z975*spread, medianTolerance(median, r.Unit))
	reference := 0.0
	for _, v := range values {
		reference += intervalScore(median-half, median+half, v)
	}
	r.ReferenceScore = result.Figure(reference / float64(len(values)))
	switch width := high - low; {
	case spread > 0:
		r.widthRatio = width / (2 * z975 * spread)
		r.WidthRatio = result.Figure(r.widthRatio)
	case width > 0:
		r.widthRatio = math.Inf(1)
	}
}

// intervalScore returns the penalty of an interval for the observed value v: its width plus 2/α
// times the distance by which v lies outside.
//
// Source: Gneiting and Raftery, Strictly proper scoring rules, prediction, and estimation, JASA 102
// (2007), section 6.2.
func intervalScore(low, high, v float64) float64 {
	miss := max(low-v, v-high, 0)
	return high - low + 2/alpha*miss
}

// relativeError returns the relative error of a predicted median, as the accuracy goal defines it.
func relativeError(predicted, measured float64, unit string) float64 {
	off := math.Abs(predicted - measured)
	switch {
	case measured != 0:
		return off / math.Abs(measured)
	case unit == "s":
		return off / timeErrorScale
	}
	return off
}

// medianTolerance returns the largest error of a median that meets the accuracy goal, in the
// metric's unit.
func medianTolerance(median float64, unit string) float64 {
	switch {
	case median != 0:
		return maxRelativeError * math.Abs(median)
	case unit == "s":
		return maxRelativeError * timeErrorScale
	}
	return maxRelativeError
}

// unbiasedStdDev estimates the standard deviation from independent values. Dividing by c₄ =
// √(2/(n−1)) Γ(n/2)/Γ((n−1)/2) makes the estimate unbiased for a normal distribution.
func unbiasedStdDev(values []float64) float64 {
	n := float64(len(values))
	mean := 0.0
	for _, v := range values {
		mean += v
	}
	mean /= n
	squares := 0.0
	for _, v := range values {
		squares += float64((v - mean) * (v - mean))
	}
	upper, _ := math.Lgamma(n / 2)
	lower, _ := math.Lgamma((n - 1) / 2)
	return math.Sqrt(squares/(n-1)) / (math.Sqrt(2/(n-1)) * math.Exp(upper-lower))
}
