package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func nothing() (float64, result.Interval) { return math.NaN(), result.NoInterval() }

// holds reports whether `value op limit`.
func holds(value float64, op scenario.Op, limit float64) bool {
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
	panic("check: a comparison without an operator")
}

// within is what can be said of `x op limit` when x lies in the interval: Pass
// if it holds for all of it, Fail if for none, else Inconclusive. An end that is
// not known is infinite.
func within(i result.Interval, op scenario.Op, limit float64) result.Verdict {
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
		all, none = low == limit && high == limit, limit < low || limit > high
	case scenario.OpNotEqual:
		all, none = limit < low || limit > high, low == limit && high == limit
	case scenario.OpLess, scenario.OpLessEqual, scenario.OpGreater, scenario.OpGreaterEqual:
		// One-sided comparisons are monotone: the ends speak for what is between.
		atLow, atHigh := holds(low, op, limit), holds(high, op, limit)
		all, none = atLow && atHigh, !atLow && !atHigh
	}
	switch {
	case all:
		return result.Pass
	case none:
		return result.Fail
	}
	return result.Inconclusive
}
