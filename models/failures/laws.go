package failures

import (
	"math"
	"time"

	"gonum.org/v1/gonum/mathext"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// nextUp draws the time from a unit's return to its next failure.
func nextUp(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	switch p.Law {
	case scenario.WeibullFaults:
		return saturate(weibullScale(p) * math.Pow(s.Exp(), 1/p.Shape))
	case scenario.LognormalFaults:
		return s.LognormalDuration(p.Median, p.P99)
	case scenario.ExponentialFaults, scenario.TracedFaults:
	}
	return exponential(p, s)
}

// exponential draws a time between failures that is as long at any age.
func exponential(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	if p.PerYear > 0 {
		return saturate(s.Exp() * p.MeanUp())
	}
	return s.ExpDuration(p.MTBF)
}

// firstUp draws the time from the start of a run to a unit's first failure. A run begins on any
// day of a cluster that has run for long, and not with new machines: what is left then of the
// time between two failures has the density (1 − F(t)) / mean, the equilibrium law of a renewal
// process, with which failures are as frequent at the start as later.
func firstUp(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	switch p.Law {
	case scenario.WeibullFaults:
		// With F(t) = 1 − exp(−(t/scale)^k), (t/scale)^k has a gamma law of shape 1/k.
		return saturate(weibullScale(p) * math.Pow(mathext.GammaIncRegInv(1/p.Shape, s.OpenFloat64()), 1/p.Shape))
	case scenario.LognormalFaults:
		// The time that a moment falls into is as much likelier as it is longer, which makes its
		// median larger by exp(σ²); any part of it may be over.
		sigma := math.Log(float64(p.P99)/float64(p.Median)) / rng.Z99
		return saturate(float64(p.Median) * math.Exp(sigma*sigma+sigma*s.Norm()) * s.Float64())
	case scenario.ExponentialFaults, scenario.TracedFaults:
	}
	return exponential(p, s)
}

// weibullScale is the scale of the law with this mean, which is scale × Γ(1 + 1/k).
func weibullScale(p *scenario.FaultProcess) float64 {
	return float64(p.MTBF) / math.Gamma(1+1/p.Shape)
}

// timeAway draws for how long a unit is away, at least a nanosecond.
func timeAway(d *scenario.RandomDuration, s *rng.Stream) time.Duration {
	switch d.Distribution {
	case scenario.ExponentialTime:
		return max(1, s.ExpDuration(d.Mean))
	case scenario.LognormalTime:
		return max(1, s.LognormalDuration(d.Median, d.P99))
	case scenario.FixedTime:
	}
	return d.Mean
}

// saturate rounds x to a duration; what does not fit becomes the longest one.
func saturate(x float64) time.Duration {
	if x >= math.MaxInt64 {
		return math.MaxInt64
	}
	return time.Duration(x)
}
