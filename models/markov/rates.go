// Package markov says how often all copies of a replica set are away at once, and
// other things that are too rare to wait for: exactly where a small Markov chain
// says it, else by simulation that makes the rare thing frequent and weighs it.
//
// A Set is the copies of a partition and what takes them away; Paths is how, and how
// often, that takes all of them. Rates are a year, of 8,760 hours.
package markov

import (
	"fmt"
	"math"
)

// Rates is a continuous-time Markov chain: Rates[i][j] is the rate at which state i
// turns into state j, in whatever unit of time the caller thinks. What stands on the
// diagonal does not count.
//
// Nothing is ever subtracted from anything, so that 1e-16 comes out with as many right
// digits as 0.1.
type Rates [][]float64

// check panics unless the rates are square, finite and not negative.
func (r Rates) check() {
	for i, row := range r {
		if len(row) != len(r) {
			panic(fmt.Sprintf("chain: state %d has rates to %d of %d states", i, len(row), len(r)))
		}
		for j, rate := range row {
			if i != j && !(rate >= 0 && rate <= math.MaxFloat64) {
				panic(fmt.Sprintf("chain: the rate from state %d to %d is %g", i, j, rate))
			}
		}
	}
}
