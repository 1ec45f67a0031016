package setup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/sim"
)

// SaturationTolerance is the relative rounding error allowed when a load is compared with a capacity.
const SaturationTolerance = 1e-6

// FirstTimeAbove returns, to a millisecond, the first time between low and high at which a
// growing count exceeds the target, or high if it never does.
func FirstTimeAbove(low, high sim.Time, target float64, count func(at sim.Time) float64) sim.Time {
	for high.Sub(low) > time.Millisecond {
		if middle := low + (high-low)/2; count(middle) > target+backlog.Epsilon {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

func RoundToInt(v float64) int64 { return int64(v + 0.5) }

// AllRecordsFractionThreshold is the smallest fraction that counts as all of a producer's records.
// It is just below 1 to allow for rounding errors.
const AllRecordsFractionThreshold = 1 - 1e-6

// DivideByWeight divides records in proportion to weights, or evenly if all weights are 0.
func DivideByWeight(records int64, weights []float64) []int64 {
	total := 0.0
	for _, w := range weights {
		total += w
	}
	parts := make([]float64, len(weights))
	for k, w := range weights {
		if parts[k] = float64(records) / float64(len(weights)); total > 0 {
			parts[k] = float64(records) * (w / total)
		}
	}
	return RoundKeepingSum(parts, func(n *float64) float64 { return *n })
}

// RoundKeepingSum rounds one count of each topic such that the results add up to the rounded sum.
// Otherwise a loss of less than half a record in each of many topics would disappear.
func RoundKeepingSum[T any](topics []T, countOf func(*T) float64) []int64 {
	return RoundSumsDown(0.5, topics, countOf)
}

// RoundSumsDown is like RoundKeepingSum, but adds an offset from 0 to 1 to the sum and rounds down. With
// a uniformly random offset, each result has the mean of its count.
func RoundSumsDown[T any](offset float64, topics []T, countOf func(*T) float64) []int64 {
	rounded, sum := make([]int64, len(topics)), 0.0
	for k := range topics {
		before := int64(sum + offset)
		sum += countOf(&topics[k])
		rounded[k] = int64(sum+offset) - before
	}
	return rounded
}

func MapSlice[T any](values []T, f func(*T) float64) []float64 {
	mapped := make([]float64, len(values))
	for k := range values {
		mapped[k] = f(&values[k])
	}
	return mapped
}
