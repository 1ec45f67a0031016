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
		return drawLognormal(s, p.Time, p.P99)
	case scenario.FixedDistribution:
	}
	return p.Time
}

// drawLognormal returns a lognormally distributed duration with the given mean and 99th percentile.
func drawLognormal(s *rng.Stream, mean, p99 time.Duration) time.Duration {
	sigma := rng.LognormalSigma(float64(mean), float64(p99))
	return time.Duration(float64(mean) * math.Exp(sigma*s.Norm()-sigma*sigma/2))
}
