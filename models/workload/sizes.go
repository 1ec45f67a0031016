package workload

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A SizeSampler draws record sizes, which are either fixed or lognormal.
type SizeSampler struct {
	fixedSize unit.Bytes // size of every record; 0 if sizes are lognormal
	mu, sigma float64    // mean and standard deviation of ln(size in bytes)
}

// NewSizeSampler returns a sampler with r's mean and 99th percentile. It panics if no such
// distribution exists (rng.LognormalSigma).
func NewSizeSampler(r scenario.RecordSize) SizeSampler {
	if r.Mean < 1 || (!r.Fixed && r.P99 < r.Mean) {
		panic(fmt.Sprintf("workload: record sizes of mean %d and 99th percentile %d", r.Mean, r.P99))
	}
	if r.Fixed || r.P99 == r.Mean {
		return SizeSampler{fixedSize: r.Mean}
	}
	sigma := rng.LognormalSigma(float64(r.Mean), float64(r.P99))
	return SizeSampler{mu: math.Log(float64(r.Mean)) - sigma*sigma/2, sigma: sigma}
}

// Mean returns the mean size in bytes.
func (s *SizeSampler) Mean() float64 {
	if s.fixedSize > 0 {
		return float64(s.fixedSize)
	}
	return math.Exp(s.mu + s.sigma*s.sigma/2)
}

// RelativeVariance returns the variance of the sizes divided by their squared mean.
func (s *SizeSampler) RelativeVariance() float64 { return math.Expm1(s.sigma * s.sigma) }

// PracticalMaxSize returns the size that only one in a billion records exceeds.
func (s *SizeSampler) PracticalMaxSize() unit.Bytes {
	if s.fixedSize > 0 {
		return s.fixedSize
	}
	return unit.Bytes(math.Exp(s.mu + float64(6*s.sigma)))
}

// FractionAbove returns the fraction of records that are larger than size.
func (s *SizeSampler) FractionAbove(size unit.Bytes) float64 {
	switch {
	case s.fixedSize > size:
		return 1
	case s.fixedSize > 0:
		return 0
	}
	return math.Erfc((math.Log(float64(size))-s.mu)/(s.sigma*math.Sqrt2)) / 2
}

// Next draws a size of at least one byte.
func (s *SizeSampler) Next(stream *rng.Stream) unit.Bytes {
	if s.fixedSize > 0 {
		return s.fixedSize
	}
	return max(1, unit.Bytes(math.Round(math.Exp(s.mu+float64(s.sigma*stream.Norm())))))
}
