package backlog

import (
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// AddUniformDistribution adds values that are uniformly distributed between from and to to a sketch, with a
// total weight of records.
func AddUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	points := 8.0
	// Use a single value if the interval is narrower than the sketch's resolution.
	if near := from / 64; from == to || to-from < near && from-to < near {
		points = 1
	}
	for i := 0.0; i < points; i++ {
		at := from + time.Duration((i+0.5)/points*float64(to-from))
		// Round the running total so that the weights add up to records.
		n := uint64(records*(i+1)/points+0.5) - uint64(records*i/points+0.5)
		if n > 0 {
			s.Add(int64(max(at, 0)), n)
		}
	}
}
