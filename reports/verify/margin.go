package verify

import "math"

// missMargin is how far a value may lie outside its interval without being a miss in its row's
// verdict, as a fraction of the nearest bound. For example, 15.04 s instead of at most 15.01 s
// changes no decision.
const missMargin = 0.01

// measurementResolution is how far a time or ratio may lie outside its interval and still be
// covered, as a fraction of the nearest bound. A 5 s fault on real Kafka is accurate only to a
// millisecond, and so are the values that depend on its length. Counts are exact.
const measurementResolution = 0.0002

// isMiss reports whether a value lies outside the interval by more than missMargin.
func (r *Row) isMiss(value float64) bool { return r.relativeDistance(value) > missMargin }

// covers reports whether a value lies in the interval, within the measurement resolution.
func (r *Row) covers(value float64) bool {
	if r.Unit != "s" && r.Unit != "ratio" {
		return r.relativeDistance(value) == 0
	}
	return r.relativeDistance(value) <= measurementResolution
}

// relativeDistance returns how far a value lies outside the interval, as a fraction of the nearest
// bound. For a ratio, it uses the smaller of the bound and its complement, because 99.9 %
// availability means ten times the downtime of 99.99 %. The distance from a bound of zero is
// infinite, because one lost record must not pass for none.
func (r *Row) relativeDistance(value float64) float64 {
	bound := min(max(value, float64(r.Low)), float64(r.High)) // equals value if value is inside the interval
	if value == bound {
		return 0
	}
	size := math.Abs(bound)
	if r.Unit == "ratio" {
		size = min(size, math.Abs(1-bound))
	}
	return math.Abs(value-bound) / size
}
