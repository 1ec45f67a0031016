package workload

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A curvePosition is a point on a curve from which a search can continue: a segment, an offset into
// it, and the integral up to that point.
type curvePosition struct {
	segment       int
	offsetSeconds float64 // time since the start of the segment
	integral      float64
}

// inverseFrom returns the first time at which Integral reaches n, rounded to the nanosecond, or
// sim.Never if it never does. It starts searching at from and requires n ≥ from.integral. It also
// returns the position of the result.
func (u *Curve) inverseFrom(from curvePosition, n float64) (sim.Time, curvePosition) {
	if n > u.totalRecords || len(u.segments) == 0 {
		return sim.Never, from
	}
	i := from.segment
	for i+1 < len(u.segments) && u.segments[i+1].recordsBefore < n {
		i++
	}
	s := &u.segments[i]
	if i > from.segment {
		from = curvePosition{segment: i, integral: s.recordsBefore}
	}
	if n > from.integral {
		from.offsetSeconds = u.solveForOffset(s, from.offsetSeconds, n-from.integral, n-s.recordsBefore)
		from.integral = n
	}
	return s.from.Add(time.Duration(math.Round(from.offsetSeconds * 1e9))), from
}

// solveForOffset finds the offset x > low at which the segment's integral equals records, of which
// remaining lie after low. It uses Newton's method within a bracket, and bisects whenever a step
// leaves the bracket or is not less than half the previous step. It stops at a tenth of a
// nanosecond or at the limit of floating-point precision.
func (u *Curve) solveForOffset(s *segment, low, remaining, records float64) float64 {
	if !s.isDiurnal && len(s.poly) == 1 {
		return min(low+remaining/s.poly[0], s.seconds)
	}
	high := s.seconds
	x := low + (high-low)/2
	if rate := u.segmentRate(s, low); rate > 0 {
		x = min(x, low+remaining/rate)
	}
	step := high - low
	for range 200 {
		excess := u.segmentIntegral(s, x) - records
		switch {
		case excess > 0:
			high = x
		case excess < 0:
			low = x
		default:
			return x
		}
		next := x - excess/u.segmentRate(s, x)
		if !(next > low && next < high && math.Abs(next-x) < step/2) { // this also catches a rate of 0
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
