package workload

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A curvePosition is a point on a curve from which a search can continue: a segment, an offset into
// it, and the integral up to that point.
type curvePosition struct {
	segmentIndex      int
	offsetSeconds     float64 // time since the start of the segment
	cumulativeRecords float64
}

// invertIntegralFrom returns the first time at which the curve's Integral reaches n records,
// rounded to the nanosecond, or sim.Never if it never does. It starts searching at from and
// requires n ≥ from.cumulativeRecords. It also returns the position of the result.
func (c *Curve) invertIntegralFrom(from curvePosition, n float64) (sim.Time, curvePosition) {
	if n > c.totalRecords || len(c.segments) == 0 {
		return sim.Never, from
	}
	i := from.segmentIndex
	for i+1 < len(c.segments) && c.segments[i+1].recordsBefore < n {
		i++
	}
	s := &c.segments[i]
	if i > from.segmentIndex {
		from = curvePosition{segmentIndex: i, cumulativeRecords: s.recordsBefore}
	}
	if n > from.cumulativeRecords {
		from.offsetSeconds = c.solveForOffset(s, from.offsetSeconds, n-from.cumulativeRecords, n-s.recordsBefore)
		from.cumulativeRecords = n
	}
	return s.from.Add(time.Duration(math.Round(from.offsetSeconds * 1e9))), from
}

// solveForOffset returns the time in seconds, from the start of segment s, at which the segment's
// integral reaches records. low is a known earlier time, and remaining is the number of records
// between low and the result. The function uses Newton's method within a bracket, and bisects
// whenever a step leaves the bracket or is not less than half the previous step. It stops at a
// tenth of a nanosecond or at the limit of floating-point precision.
func (c *Curve) solveForOffset(s *curveSegment, low, remaining, records float64) float64 {
	if !s.isDiurnal && len(s.polynomialCoefficients) == 1 {
		return min(low+remaining/s.polynomialCoefficients[0], s.durationSeconds)
	}
	high := s.durationSeconds
	x := low + (high-low)/2
	if rate := c.segmentRate(s, low); rate > 0 {
		x = min(x, low+remaining/rate)
	}
	step := high - low
	for range 200 {
		excess := c.segmentIntegral(s, x) - records
		switch {
		case excess > 0:
			high = x
		case excess < 0:
			low = x
		default:
			return x
		}
		next := x - excess/c.segmentRate(s, x)
		// Bisect if the Newton step leaves the bracket, shrinks too slowly, or is infinite because the rate is 0.
		if !(next > low && next < high && math.Abs(next-x) < step/2) {
			next = low + (high-low)/2
		}
		step = math.Abs(next - x)
		if step < 1e-10 || next == low || next == high {
			return next
		}
		x = next
	}
	return x
}
