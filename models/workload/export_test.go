package workload

import "github.com/kafkasim/kafkasim/sim"

// Inverse returns the first time at which Integral reaches n, rounded to the nanosecond, or
// sim.Never if it never does.
func (u *Curve) Inverse(n float64) sim.Time {
	t, _ := u.inverseFrom(curvePosition{}, n)
	return t
}
