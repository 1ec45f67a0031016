package rng

import (
	"fmt"
	"math"
	"time"
)

// StdNormalP99 is the 99th percentile of the standard normal distribution.
const StdNormalP99 = 2.3263478740408408

// ExpDuration returns an exponentially distributed duration, rounded to a nanosecond. It panics if
// mean is negative, and returns 0 if mean is 0. It consumes one 64-bit word of the stream.
func (s *Stream) ExpDuration(mean time.Duration) time.Duration {
	if mean < 0 {
		panic(fmt.Sprintf("rng: ExpDuration needs a mean of at least 0, got %v", mean))
	}
	return saturatingDuration(s.Exp() * float64(mean))
}

// UniformDuration returns a uniformly distributed duration in [low, high), or low if the two are
// equal. It panics if high is less than low.
func (s *Stream) UniformDuration(low, high time.Duration) time.Duration {
	if high < low {
		panic(fmt.Sprintf("rng: UniformDuration needs low <= high, got %v and %v", low, high))
	}
	if high == low {
		return low
	}
	return low + time.Duration(s.Uint64N(uint64(high)-uint64(low)))
}

// LognormalDuration returns a lognormally distributed duration with the given median and 99th
// percentile, rounded to a nanosecond: median × (p99/median)^(N/z99), where N is standard normal.
// It panics unless 0 < median <= p99. It consumes one 64-bit word of the stream.
func (s *Stream) LognormalDuration(median, p99 time.Duration) time.Duration {
	if median <= 0 || p99 < median {
		panic(fmt.Sprintf("rng: LognormalDuration needs 0 < median <= p99, got %v and %v", median, p99))
	}
	sigma := math.Log(float64(p99)/float64(median)) / StdNormalP99
	return saturatingDuration(float64(median) * math.Exp(sigma*s.Norm()))
}

// LognormalSigma returns the parameter σ of the lognormal distribution with the given mean and 99th
// percentile, which must be positive and in the same unit. Since ln(p99/mean) = z99·σ − σ²/2, the
// smaller of the two solutions is σ = z99 − √(z99² − 2 ln(p99/mean)). The mean of the logarithm is
// then ln mean − σ²/2. It panics unless mean <= p99 <= exp(z99²/2) · mean, which is 14.96 times the
// mean.
func LognormalSigma(mean, p99 float64) float64 {
	discriminant := StdNormalP99*StdNormalP99 - 2*math.Log(p99/mean)
	if !(mean > 0) || p99 < mean || !(discriminant >= 0) {
		panic(fmt.Sprintf("rng: no lognormal law has mean %g and 99th percentile %g", mean, p99))
	}
	return StdNormalP99 - math.Sqrt(discriminant)
}

// saturatingDuration rounds a non-negative number of nanoseconds to a Duration. On overflow it
// returns the maximum Duration.
func saturatingDuration(x float64) time.Duration {
	if x >= math.MaxInt64 {
		return math.MaxInt64
	}
	return time.Duration(math.Round(x))
}
