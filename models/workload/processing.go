package workload

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// DrawProcessingTime returns a random processing time for one record.
func DrawProcessingTime(s *rng.Stream, p *scenario.Processing) time.Duration {
	switch p.Distribution {
	case scenario.ExponentialDistribution:
		return s.ExpDuration(p.Time)
	case scenario.LognormalDistribution:
		return time.Duration(lognormalTimeOf(p).at(s.Norm()))
	case scenario.FixedDistribution:
	}
	return p.Time
}

// A ProcessingSampler draws the processing times of consecutive records as sums.
//
// A sum of exponential times is gamma distributed. A sum of lognormal times has no closed form, and its tail comes from
// single slow records. The records above the 99th percentile are therefore drawn one by one, at geometrically
// distributed distances. The sum of those between them is drawn from the gamma distribution with its mean and variance.
type ProcessingSampler struct {
	Processing *scenario.Processing
	Random     *rng.Stream
	Limit      time.Duration // of a sum

	isSlowNext bool // the next record is above the 99th percentile
}

// slowShare is the fraction of records whose time exceeds the 99th percentile.
const slowShare = 0.01

// Next returns the total time of the next n records, where n is at most count. Only a lognormal distribution gives
// fewer than count. The caller must then ask for the remaining records.
func (s *ProcessingSampler) Next(count int32) (n int32, total time.Duration) {
	if count == 1 && !s.isSlowNext {
		return 1, DrawProcessingTime(s.Random, s.Processing)
	}
	n = count
	sum := float64(count) * float64(s.Processing.Time)
	switch s.Processing.Distribution {
	case scenario.ExponentialDistribution:
		sum = s.Random.Gamma(float64(count)) * float64(s.Processing.Time)
	case scenario.LognormalDistribution:
		n, sum = s.nextLognormal(count)
	case scenario.FixedDistribution:
	}
	return n, time.Duration(min(sum, float64(s.Limit)))
}

func (s *ProcessingSampler) nextLognormal(count int32) (n int32, sum float64) {
	if !s.isSlowNext {
		n = int32(min(float64(count), s.Random.Exp()/-math.Log1p(-slowShare)))
	}
	s.isSlowNext = n > 0 && n < count
	law := lognormalTimeOf(s.Processing)
	switch n {
	case 0:
		return 1, law.exceededBy(slowShare * s.Random.Float64InOpenInterval())
	case 1:
		return 1, law.exceededBy(slowShare + float64((1-slowShare)*s.Random.Float64InOpenInterval()))
	}
	mean := law.momentBelowP99(1)
	scale := law.momentBelowP99(2)/mean - mean // the variance divided by the mean
	if scale <= 0 {
		return n, float64(n) * mean
	}
	return n, s.Random.Gamma(float64(n)*mean/scale) * scale
}

// A lognormalTime is the distribution of a processing time in nanoseconds.
type lognormalTime struct{ mean, sigma float64 }

func lognormalTimeOf(p *scenario.Processing) lognormalTime {
	return lognormalTime{float64(p.Time), rng.LognormalSigma(float64(p.Time), float64(p.P99))}
}

// at returns the time that corresponds to a value of the standard normal distribution.
func (l lognormalTime) at(z float64) float64 { return l.mean * math.Exp(l.sigma*z-l.sigma*l.sigma/2) }

// exceededBy returns the time that the given fraction of records exceeds.
func (l lognormalTime) exceededBy(fraction float64) float64 {
	const smallestFraction = 0x1p-53 // that Erfcinv resolves
	return l.at(math.Sqrt2 * math.Erfcinv(2*min(max(fraction, smallestFraction), 1-smallestFraction)))
}

// momentBelowP99 returns the mean of the k-th power of the times below the 99th percentile. The partial moment
// E[Xᵏ; Z < z] is E[Xᵏ]·Φ(z − kσ), which follows from completing the square in the normal density.
func (l lognormalTime) momentBelowP99(k float64) float64 {
	whole := math.Pow(l.mean, k) * math.Exp(k*(k-1)*l.sigma*l.sigma/2)
	return whole * math.Erfc((float64(k*l.sigma)-rng.StdNormalP99)/math.Sqrt2) / 2 / (1 - slowShare)
}
