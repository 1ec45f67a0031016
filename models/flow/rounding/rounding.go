// Package rounding turns the fractional counts of the flow model into whole records, and defines the
// tolerances with which the stages compare them. It has no state.
package rounding

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/sim"
)

// SaturationTolerance is the relative rounding error allowed when a load is compared with a capacity.
const SaturationTolerance = 1e-6

// AllRecordsFractionThreshold is the smallest fraction that counts as all of a producer's records.
// It is just below 1 to allow for rounding errors.
const AllRecordsFractionThreshold = 1 - 1e-6

// KeepingSum rounds one count of each topic such that the results add up to the rounded sum.
// Otherwise a loss of less than half a record in each of many topics would disappear.
func KeepingSum[T any](topics []T, countOf func(*T) float64) []int64 {
	return SumsDown(0.5, topics, countOf)
}

// SumsDown is like KeepingSum, but adds an offset from 0 to 1 to the sum and rounds down. With
// a uniformly random offset, each result has the mean of its count.
func SumsDown[T any](offset float64, topics []T, countOf func(*T) float64) []int64 {
	rounded := make([]int64, len(topics))
	sum := 0.0
	for k := range topics {
		before := int64(sum + offset)
		sum += countOf(&topics[k])
		rounded[k] = int64(sum+offset) - before
	}
	return rounded
}

// ToInt rounds a count that is not negative to the nearest integer.
func ToInt(v float64) int64 { return int64(v + 0.5) }

// DivideByWeight divides records among topics in proportion to their weights, or evenly if all weights are 0.
func DivideByWeight[T any](records int64, topics []T, weightOf func(*T) float64) []int64 {
	total := 0.0
	for k := range topics {
		total += weightOf(&topics[k])
	}
	parts := make([]float64, len(topics))
	for k := range topics {
		parts[k] = float64(records) / float64(len(topics))
		if total > 0 {
			parts[k] = float64(records) * (weightOf(&topics[k]) / total)
		}
	}
	return KeepingSum(parts, func(n *float64) float64 { return *n })
}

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
