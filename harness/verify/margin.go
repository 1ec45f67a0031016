package verify

import "math"

// relativeIntervalTolerance is how far a measured value may lie outside its prediction interval
// without failing its metric, as a fraction of the nearest bound. For example, 15.04 s instead of
// at most 15.01 s changes no decision.
const relativeIntervalTolerance = 0.01

// relativeMeasurementResolution is how far a measured time or ratio may lie outside its prediction
// interval and still count as inside, as a fraction of the nearest bound. The length of a 5 s
// injected fault on real Kafka is accurate only to a millisecond, and so are the values that depend
// on it. Counts are exact.
const relativeMeasurementResolution = 0.0002

// isOutsideTolerance reports whether a value lies outside the prediction interval by more than
// relativeIntervalTolerance.
func (r *MetricRow) isOutsideTolerance(value float64) bool {
	return r.relativeDistanceFromInterval(value) > relativeIntervalTolerance
}

// intervalContains reports whether a value lies in the prediction interval, allowing for the
// measurement resolution.
func (r *MetricRow) intervalContains(value float64) bool {
	if r.Unit != "s" && r.Unit != "ratio" {
		return r.relativeDistanceFromInterval(value) == 0
	}
	return r.relativeDistanceFromInterval(value) <= relativeMeasurementResolution
}

// intervalContainsExactly reports whether a value lies in the prediction interval, without allowing for the
// measurement resolution.
func (r *MetricRow) intervalContainsExactly(value float64) bool {
	return float64(r.IntervalLow) <= value && value <= float64(r.IntervalHigh)
}

// relativeDistanceFromInterval returns how far a value lies outside the prediction interval, as a
// fraction of the nearest bound. For a ratio, it divides by the smaller of the bound and 1 − bound,
// because 99.9 % availability means ten times the downtime of 99.99 %. The distance from a bound of
// zero is infinite, so that one lost record never matches a prediction of no loss.
func (r *MetricRow) relativeDistanceFromInterval(value float64) float64 {
	// Clamp value to the prediction interval to find the nearest point inside it.
	bound := min(max(value, float64(r.IntervalLow)), float64(r.IntervalHigh))
	if value == bound {
		return 0
	}
	size := math.Abs(bound)
	if r.Unit == "ratio" {
		size = min(size, math.Abs(1-bound))
	}
	return math.Abs(value-bound) / size
}
