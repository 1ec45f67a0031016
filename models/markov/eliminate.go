package markov

import (
	"math"
	"slices"
)

// MeanTime is how long it takes on average from a state to another one: +Inf if the chain
// may never get there.
//
// States are taken out one by one, each with the time that is spent in it, until only the two
// are left. With rates q, exit rates s and mean times h, s[i]·h[i] = time[i] + Σ q[i][j]·h[j];
// putting in h[k] leaves an equation of the same kind without k. What a state is left at is
// the sum of its rates and not a difference, hence the accuracy.
//
// Sources: Grassmann, Taksar, Heyman, Regenerative analysis and steady state distributions for
// Markov chains, Operations Research 33 (1985); Dayar and Akar, Computing moments of first
// passage times to a subset of states in Markov chains, SIAM Journal on Matrix Analysis and
// Applications 27 (2005).
func (r Rates) MeanTime(from, to int) float64 {
	r.check()
	if from == to {
		return 0
	}
	rates := make(Rates, len(r))
	time := make([]float64, len(r))
	left := make([]int, len(r)) // states that are not taken out
	for i := range r {
		rates[i], left[i], time[i] = slices.Clone(r[i]), i, 1
	}
	never := make([]bool, len(r)) // whoever gets there stays
	for k := len(rates) - 1; k >= 0; k-- {
		if k == from || k == to {
			continue
		}
		exits, exit := exitsOf(rates[k], left, k)
		if exit == 0 {
			never[k] = true
			continue
		}
		left = slices.DeleteFunc(left, func(i int) bool { return i == k })
		for _, i := range left {
			if i == to || never[i] || rates[i][k] == 0 {
				continue
			}
			part := rates[i][k] / exit
			time[i] += float64(part * time[k])
			for _, j := range exits {
				rates[i][j] += float64(part * rates[k][j])
			}
		}
	}
	exits, exit := exitsOf(rates[from], left, from)
	if slices.ContainsFunc(exits, func(j int) bool { return never[j] }) {
		return math.Inf(1)
	}
	return time[from] / exit
}

// exitsOf are the states among left, other than k, to which the row has a rate, and the sum of these.
func exitsOf(row []float64, left []int, k int) (exits []int, sum float64) {
	for _, j := range left {
		if j != k && row[j] > 0 {
			exits = append(exits, j)
			sum += row[j]
		}
	}
	return exits, sum
}
