// Package markov computes how often all replicas of a replica set are down at once, and other
// events that are too rare to simulate directly. It solves a small Markov chain exactly where
// possible, and otherwise uses importance sampling.
//
// A ReplicaSet describes the replicas of a partition and their outages. SimulateLossPaths returns
// how, and how often, the outages take down all replicas. Rates are per year of 8,760 hours.
package markov

import (
	"fmt"
	"math"
)

// A rateMatrix is a continuous-time Markov chain. Element [i][j] is the transition rate from state
// i to state j, in any unit of time. The diagonal is ignored.
//
// Its computations use no subtraction, so a result of 1e-16 has as many correct digits as one of
// 0.1.
type rateMatrix [][]float64

// mustBeValid panics unless the matrix is square and its rates are finite and non-negative.
func (r rateMatrix) mustBeValid() {
	for i, row := range r {
		if len(row) != len(r) {
			panic(fmt.Sprintf("markov: state %d has rates to %d of %d states", i, len(row), len(r)))
		}
		for j, rate := range row {
			if i != j && !(rate >= 0 && rate <= math.MaxFloat64) {
				panic(fmt.Sprintf("markov: the rate from state %d to %d is %g", i, j, rate))
			}
		}
	}
}
