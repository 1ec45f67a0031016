package consumers

import (
	"github.com/kafkasim/kafkasim/sim"
)

// UnabortedRecordsBetween returns how many records the group receives from the record stream between two
// times.
func (s ConsumedStream) UnabortedRecordsBetween(from, to sim.Time) float64 {
	return (1 - s.AbortedFraction) * s.Stream.RecordsBetween(from, to)
}

// UnabortedRateAt returns how many records per second the group receives from the record stream.
func (s ConsumedStream) UnabortedRateAt(at sim.Time) float64 {
	return (1 - s.AbortedFraction) * s.Stream.RateAt(at)
}

// peakRate returns an upper bound on the records per second that the group receives from the record
// stream between two times.
func (s ConsumedStream) peakRate(from, to sim.Time) float64 {
	return (1 - s.AbortedFraction) * s.Stream.PeakRate(from, to)
}
