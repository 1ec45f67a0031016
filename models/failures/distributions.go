package failures

import (
	"math"
	"time"

	"gonum.org/v1/gonum/mathext"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// sampleUptime returns a random time from a component's recovery to its next failure.
func sampleUptime(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	switch p.Law {
	case scenario.WeibullFaults:
		return saturatingDuration(weibullScale(p) * math.Pow(s.Exp(), 1/p.Shape))
	case scenario.LognormalFaults:
		return s.LognormalDuration(p.Median, p.P99)
	case scenario.ExponentialFaults, scenario.TraceFileFaults:
	}
	return sampleExponentialUptime(p, s)
}

// sampleExponentialUptime returns an exponentially distributed time between failures.
func sampleExponentialUptime(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	if p.PerYear > 0 {
		return saturatingDuration(s.Exp() * p.MeanUptimeNanos())
	}
	return s.ExpDuration(p.MTBF)
}

// sampleTimeToFirstFailure returns a random time from the start of a run to a component's first
// failure. A run starts on a random day in the life of a long-running cluster, not with new
// machines. The remaining uptime therefore has the density (1 − F(t)) / mean, where F is the
// distribution function of uptimes. This equilibrium distribution of a renewal process makes
// failures as frequent at the start as later.
func sampleTimeToFirstFailure(p *scenario.FaultProcess, s *rng.Stream) time.Duration {
	switch p.Law {
	case scenario.WeibullFaults:
		// Invert a gamma distribution. For Weibull uptimes with shape k and remaining uptime t,
		// (t/scale)^k has a gamma distribution with shape 1/k.
		return saturatingDuration(weibullScale(p) *
			math.Pow(mathext.GammaIncRegInv(1/p.Shape, s.Float64InOpenInterval()), 1/p.Shape))
	case scenario.LognormalFaults:
		// A random instant falls into an uptime with a probability proportional to its length,
		// which multiplies the median by exp(σ²). A uniform fraction of that uptime remains.
		sigma := math.Log(float64(p.P99)/float64(p.Median)) / rng.StdNormalP99
		return saturatingDuration(float64(p.Median) * math.Exp(sigma*sigma+sigma*s.Norm()) * s.Float64())
	case scenario.ExponentialFaults, scenario.TraceFileFaults:
	}
	return sampleExponentialUptime(p, s)
}

// weibullScale returns the scale of the Weibull distribution whose mean, scale × Γ(1 + 1/k), is the
// MTBF.
func weibullScale(p *scenario.FaultProcess) float64 {
	return float64(p.MTBF) / math.Gamma(1+1/p.Shape)
}

// sampleDowntime returns a random time for which a failed component is down, at least one
// nanosecond.
func sampleDowntime(d *scenario.RandomDuration, s *rng.Stream) time.Duration {
	switch d.Distribution {
	case scenario.ExponentialDistribution:
		return max(1, s.ExpDuration(d.Mean))
	case scenario.LognormalDistribution:
		return max(1, s.LognormalDuration(d.Median, d.P99))
	case scenario.FixedDistribution:
	}
	return d.Mean
}

// saturatingDuration converts x nanoseconds to a duration, clamping it to the maximum on overflow.
func saturatingDuration(x float64) time.Duration {
	if x >= math.MaxInt64 {
		return math.MaxInt64
	}
	return time.Duration(x)
}

// DowntimeQuantile returns the quantile function of a downtime distribution, in nanoseconds.
func DowntimeQuantile(d *scenario.RandomDuration) func(p float64) float64 {
	switch d.Distribution {
	case scenario.ExponentialDistribution:
		return func(p float64) float64 { return -math.Log1p(-p) * float64(d.Mean) }
	case scenario.LognormalDistribution:
		sigma := math.Log(float64(d.P99)/float64(d.Median)) / rng.StdNormalP99
		return func(p float64) float64 { return float64(d.Median) * math.Exp(sigma*math.Sqrt2*math.Erfinv(2*p-1)) }
	case scenario.FixedDistribution:
	}
	return func(float64) float64 { return float64(d.Mean) }
}
