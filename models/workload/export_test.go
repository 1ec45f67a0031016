package workload

import "github.com/kafkasim/kafkasim/sim"

// InverseIntegral returns the first time at which Integral reaches n, rounded to the nanosecond, or
// sim.Never if it never does.
func (c *Curve) InverseIntegral(n float64) sim.Time {
	t, _ := c.invertIntegralFrom(curvePosition{}, n)
	return t
}
