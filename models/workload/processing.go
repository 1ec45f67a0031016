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

// DrawTotalProcessingTime returns the sum of the random processing times of count records, or limit if the sum of
// several records exceeds it. Only a lognormal distribution needs a draw for each record.
func DrawTotalProcessingTime(s *rng.Stream, p *scenario.Processing, count int, limit time.Duration) time.Duration {
	if count == 1 {
		return DrawProcessingTime(s, p)
	}
	total := 0.0
	switch p.Distribution {
	case scenario.FixedDistribution:
		total = float64(count) * float64(p.Time)
	case scenario.ExponentialDistribution:
		total = s.Gamma(float64(count)) * float64(p.Time)
	case scenario.LognormalDistribution:
		for range count {
			total += float64(DrawProcessingTime(s, p))
		}
	}
	return time.Duration(min(total, float64(limit)))
}

// drawLognormal returns a lognormally distributed duration with the given mean and 99th percentile.
func drawLognormal(s *rng.Stream, mean, p99 time.Duration) time.Duration {
	sigma := rng.LognormalSigma(float64(mean), float64(p99))
	return time.Duration(float64(mean) * math.Exp(sigma*s.Norm()-sigma*sigma/2))
}
