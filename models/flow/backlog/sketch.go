package backlog

import (
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// AddUniformDistribution adds values that are uniformly distributed between from and to to a sketch, with a
// total weight of records.
func AddUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64) {
	addUniformDistribution(s, from, to, records, 1)
}

func addUniformDistribution(s *stats.Sketch, from, to time.Duration, records float64, times uint64) {
	for point := range UniformPoints(from, to, records) {
		s.Add(int64(point.Value), point.Weight*times)
	}
}

// A UniformBuffer counts repeated calls of AddUniformDistribution, and makes them at once. In a rebalance, hundreds of
// members process polls with the same latencies. Sketches hold integers, so the result is exactly the same.
type UniformBuffer struct {
	slots [uniformBufferSlots]repeatedUniform
}

// uniformBufferSlots is a prime, because times are often multiples of a step. It exceeds the number of different polls
// that follow a rebalance.
const uniformBufferSlots = 61

type repeatedUniform struct {
	sketch   *stats.Sketch
	from, to time.Duration
	records  float64
	times    uint64
}

// Add is like AddUniformDistribution, but the sketch is incomplete until Flush is called.
func (b *UniformBuffer) Add(s *stats.Sketch, from, to time.Duration, records float64) {
	x := &b.slots[uint64(from+2*to)%uniformBufferSlots]
	if x.from != from || x.to != to || x.records != records || x.sketch != s {
		x.flush()
		x.sketch = s
		x.from = from
		x.to = to
		x.records = records
	}
	x.times++
}

// Flush completes the sketches.
func (b *UniformBuffer) Flush() {
	for i := range b.slots {
		b.slots[i].flush()
	}
}

func (x *repeatedUniform) flush() {
	if x.times > 0 {
		addUniformDistribution(x.sketch, x.from, x.to, x.records, x.times)
		x.times = 0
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
		points := 8
		width := 1.0 / 8
		// Use a single value if the interval is narrower than the sketch's resolution.
		if near := from / 64; from == to || (to-from < near && from-to < near) {
			points = 1
			width = 1
		}
		added := uint64(0)
		for i := range points {
			position := float64((float64(i) + 0.5) * width)
			// Round the running total so that the weights add up to records.
			total := uint64(float64(records*float64(i+1)*width) + 0.5)
			if total > added &&
				!yield(Point{position, max(from+time.Duration(position*float64(to-from)), 0), total - added}) {
				return
			}
			added = total
		}
	}
}
