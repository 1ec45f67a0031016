package markov

import (
	"math"
	"slices"
)

// meanFirstPassageTime returns the mean time to get from state 0 to state to, or +Inf if the chain
// may never get there.
//
// It eliminates states one by one, together with the time spent in them, until only the two remain.
// With rates q, exit rates s and mean times h, s[i]·h[i] = time[i] + Σ q[i][j]·h[j]; substituting
// h[k] leaves an equation of the same form without k. An exit rate is computed as a sum of rates
// and never as a difference, which preserves accuracy.
//
// Sources: Grassmann, Taksar, Heyman, Regenerative analysis and steady state distributions for
// Markov chains, Operations Research 33 (1985); Dayar and Akar, Computing moments of first passage
// times to a subset of states in Markov chains, SIAM Journal on Matrix Analysis and Applications 27
// (2005).
func (r rateMatrix) meanFirstPassageTime(to int) float64 {
	const from = 0
	r.mustBeValid()
	if from == to {
		return 0
	}
	rates := make(rateMatrix, len(r))
	time := make([]float64, len(r))
	remaining := make([]int, len(r)) // indexes of the Markov chain's states that are not yet eliminated
	for i := range r {
		rates[i] = slices.Clone(r[i])
		remaining[i] = i
		time[i] = 1
	}
	absorbing := make([]bool, len(r)) // for each state, whether the Markov chain never leaves it
	for k := len(rates) - 1; k >= 0; k-- {
		if k == from || k == to {
			continue
		}
		exits, exitRate := outgoingTransitions(rates[k], remaining, k)
		if exitRate == 0 {
			absorbing[k] = true
			continue
		}
		remaining = slices.DeleteFunc(remaining, func(i int) bool { return i == k })
		for _, i := range remaining {
			if i == to || absorbing[i] || rates[i][k] == 0 {
				continue
			}
			ratio := rates[i][k] / exitRate
			time[i] += float64(ratio * time[k])
			for _, j := range exits {
				rates[i][j] += float64(ratio * rates[k][j])
			}
		}
	}
	exits, exitRate := outgoingTransitions(rates[from], remaining, from)
	if slices.ContainsFunc(exits, func(j int) bool { return absorbing[j] }) {
		return math.Inf(1)
	}
	return time[from] / exitRate
}

// outgoingTransitions returns the states that can be reached directly from state k, among those not
// yet eliminated, and the total rate to them. The row argument holds the transition rates out of k.
func outgoingTransitions(row []float64, remaining []int, k int) (exits []int, sum float64) {
	for _, j := range remaining {
		if j != k && row[j] > 0 {
			exits = append(exits, j)
			sum += row[j]
		}
	}
	return exits, sum
}
