package backlog

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// AddUniformDistribution adds values that are uniformly distributed between from and to to a sketch, with a
// total weight of records.
func AddUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	for point := range UniformPoints(from, to, records) {
		s.Add(int64(point.Value), point.Weight)
	}
}

// A Point is one of the values that represent a uniform distribution.
type Point struct {
	Position float64 // between the two ends, from 0 to 1
	Value    time.Duration
	Weight   uint64
}

// UniformPoints yields the values that AddUniformDistribution adds.
func UniformPoints(from, to time.Duration, records float64) iter.Seq[Point] {
	return func(yield func(Point) bool) {
		points, width := 8, 1.0/8
		// Use a single value if the interval is narrower than the sketch's resolution.
		if near := from / 64; from == to || to-from < near && from-to < near {
			points, width = 1, 1
		}
		added := uint64(0)
		for i := range points {
			position := float64((float64(i) + 0.5) * width)
			// Round the running total so that the weights add up to records.
			total := uint64(float64(records*float64(i+1)*width) + 0.5)
			if total > added && !yield(Point{position, max(from+time.Duration(position*float64(to-from)), 0), total - added}) {
				return
			}
			added = total
		}
	}
}
