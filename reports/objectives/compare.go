package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func satisfiesLimit(value float64, op scenario.ComparisonOp, limit float64) bool {
	switch op {
	case scenario.OpLess:
		return value < limit
	case scenario.OpLessEqual:
		return value <= limit
	case scenario.OpGreater:
		return value > limit
	case scenario.OpGreaterEqual:
		return value >= limit
	case scenario.OpEqual:
		return value == limit
	case scenario.OpNotEqual:
		return value != limit
	}
	panic("objectives: a comparison without an operator")
}

// intervalVerdict evaluates `x op limit` for an x in the interval. It returns Pass if the
// comparison is true for the whole interval, Fail if it is true for no part of it, and otherwise
// Inconclusive. An unknown bound is treated as infinite.
func intervalVerdict(i result.Interval, op scenario.ComparisonOp, limit float64) result.Verdict {
	low, high := i.Low, i.High
	if math.IsNaN(low) {
		low = math.Inf(-1)
	}
	if math.IsNaN(high) {
		high = math.Inf(1)
	}
	var all, none bool
	switch op {
	case scenario.OpEqual:
		all = low == limit && high == limit
		none = limit < low || limit > high
	case scenario.OpNotEqual:
		all = limit < low || limit > high
		none = low == limit && high == limit
	case scenario.OpLess, scenario.OpLessEqual, scenario.OpGreater, scenario.OpGreaterEqual:
		// One-sided comparisons are monotonic, so checking both bounds is enough.
		atLow := satisfiesLimit(low, op, limit)
		atHigh := satisfiesLimit(high, op, limit)
		all = atLow && atHigh
		none = !atLow && !atHigh
	}
	switch {
	case all:
		return result.Pass
	case none:
		return result.Fail
	}
	return result.Inconclusive
}
