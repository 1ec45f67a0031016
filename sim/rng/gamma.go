package rng

import (
	"fmt"
	"math"
)

// gammaSqueeze is the constant of the quick acceptance test in Gamma, from Marsaglia and Tsang.
const gammaSqueeze = 0.0331

// Gamma returns a positive, gamma distributed number with the given shape and a scale of 1. For a whole shape,
// that is the sum of so many draws of Exp. The cost does not depend on the shape. It panics unless shape is positive.
//
// Source: Marsaglia and Tsang, A simple method for generating gamma variables, ACM TOMS 26(3), 2000.
func (s *Stream) Gamma(shape float64) float64 {
	switch {
	case !(shape > 0):
		panic(fmt.Sprintf("rng: Gamma needs a positive shape, got %g", shape))
	case shape == 1:
		return s.Exp()
	case shape < 1:
		return max(math.SmallestNonzeroFloat64, s.Gamma(shape+1)*math.Exp(-s.Exp()/shape))
	}
	d := shape - 1.0/3
	c := 1 / math.Sqrt(9*d)
	for {
		x := s.Norm()
		v := 1 + float64(c*x)
		if v <= 0 {
			continue
		}
		v = float64(v * v * v)
		x = float64(x * x)
		u := s.Float64InOpenInterval()
		if u < 1-float64(gammaSqueeze*x*x) || math.Log(u) < x/2+float64(d*(1-v+math.Log(v))) {
			return float64(d * v)
		}
	}
}

// Beta returns a beta distributed number in [0, 1]. For whole a and b, that is the a-th smallest of a+b−1 uniform
// numbers. It panics unless a and b are positive.
//
// Source: Devroye, Non-Uniform Random Variate Generation, 1986, ch. IX.4.
func (s *Stream) Beta(a, b float64) float64 {
	x := s.Gamma(a)
	return x / (x + s.Gamma(b))
}
