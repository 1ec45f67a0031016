package rng

import (
	"math"
	"testing"
)

// The fraction of n draws below x has a standard deviation of √(p(1−p)/n), where p is the distribution function
// at x. The tolerance is five standard deviations.
func TestGammaAndBetaMatchTheirDistributionFunctions(t *testing.T) {
	const n = 50_000
	erlang := func(shape int) func(float64) float64 { // the chance of at least shape Poisson arrivals
		return func(x float64) float64 {
			below := 0.0
			for k := range shape {
				logFactorial, _ := math.Lgamma(float64(k + 1))
				below += math.Exp(float64(k)*math.Log(x) - x - logFactorial)
			}
			return 1 - below
		}
	}
	for _, c := range []struct {
		name string
		draw func(*Stream) float64
		cdf  func(float64) float64
		at   []float64
	}{
		{
			"gamma 1/2",
			func(s *Stream) float64 { return s.Gamma(0.5) },
			func(x float64) float64 { return math.Erf(math.Sqrt(x)) },
			[]float64{0.001, 0.2, 3},
		},
		{"gamma 2", func(s *Stream) float64 { return s.Gamma(2) }, erlang(2), []float64{0.1, 1, 2, 7}},
		{"gamma 1000", func(s *Stream) float64 { return s.Gamma(1000) }, erlang(1000), []float64{930, 1000, 1070}},
		{
			"beta 1 9",
			func(s *Stream) float64 { return s.Beta(1, 9) },
			func(x float64) float64 { return 1 - math.Pow(1-x, 9) },
			[]float64{0.01, 0.1, 0.4},
		},
		{
			"beta 2 2",
			func(s *Stream) float64 { return s.Beta(2, 2) },
			func(x float64) float64 { return x * x * (3 - 2*x) },
			[]float64{0.05, 0.3, 0.9},
		},
	} {
		s := New(1, "gamma", c.name)
		below := make([]float64, len(c.at))
		for range n {
			x := c.draw(&s)
			for i, at := range c.at {
				if x <= at {
					below[i]++
				}
			}
		}
		for i, at := range c.at {
			if got, p := below[i]/n, c.cdf(at); !(math.Abs(got-p) <= 5*math.Sqrt(p*(1-p)/n)) {
				t.Errorf("%s: %g of the draws are at most %g, want %g", c.name, got, at, p)
			}
		}
	}
}
