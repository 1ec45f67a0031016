package generate

import (
	"cmp"
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// maxFeatures limits the features of a scenario. More features cover more pairs per run, but one of
// them then hides the others more often, as when no broker is left for a later fault to hit.
const maxFeatures = 24

// maxFaults limits the faults of a scenario. The yearly model simulates each pair of faults.
func maxFaults(model string) int {
	if model == "years" {
		return 2
	}
	return 5
}

// Pairwise yields a covering array for a target. Each pair of features that do not set the same key
// is either part of a scenario that the target accepts, or yielded by itself with its rejection. A
// feature that the target rejects by itself is yielded once, with its rejection, and not paired.
//
// Rows are built greedily, as in AETG (Cohen, Dalal, Fredman and Patton, 1997): start from an
// uncovered pair, then keep adding the feature that covers the most new pairs.
func (c *Catalog) Pairwise(target Target) iter.Seq[Scenario] {
	return func(yield func(Scenario) bool) {
		var usable []int
		for i := range c.features {
			if s := c.combine(target, 0, []int{i}); s.Rejection == nil {
				usable = append(usable, i)
			} else if !yield(s) {
				return
			}
		}
		covered := pairCoverage{}
		for seed, pair := range c.shuffledPairs(target.Model, usable) {
			if covered[pair] {
				continue
			}
			row, s := c.extendRow(target, uint64(seed), pair[:], usable, maxFeatures, covered.countNewPairs)
			covered.add(row)
			if !yield(s) {
				return
			}
		}
	}
}

// A pairCoverage is the set of feature pairs that earlier rows of the covering array contain.
type pairCoverage map[[2]int]bool

// countNewPairs returns how many uncovered pairs a candidate feature would add to a row.
func (c pairCoverage) countNewPairs(row []int, candidate int) (pairs int) {
	for _, i := range row {
		if !c[pairOf(i, candidate)] {
			pairs++
		}
	}
	return pairs
}

func (c pairCoverage) add(row []int) {
	for _, i := range row {
		for _, j := range row {
			c[pairOf(i, j)] = true
		}
	}
}

// Random returns a scenario with 1 to 10 random features that the target accepts. Unlike the rows of
// Pairwise, it leaves most keys at their defaults.
func (c *Catalog) Random(target Target, seed uint64) Scenario {
	random := rng.New(seed, target.Model, "features")
	order, priority := make([]int, len(c.features)), make([]int, len(c.features))
	for i := range order {
		order[i], priority[i] = i, 1+random.IntN(1<<30)
		if c.features[i].patch["faults"] != nil { // faults are a sixth of the features; make them a third of the picks
			priority[i] = max(priority[i], 1+random.IntN(1<<30))
		}
	}
	_, s := c.extendRow(target, seed, nil, order, 1+random.IntN(10), func(_ []int, candidate int) int { return priority[candidate] })
	return s
}

func pairOf(i, j int) [2]int { return [2]int{min(i, j), max(i, j)} }

// shuffledPairs lists the pairs of features that do not conflict.
func (c *Catalog) shuffledPairs(model string, features []int) [][2]int {
	var pairs [][2]int
	random := rng.New(1, model, "pairs")
	for n, i := range features {
		for _, j := range features[:n] {
			if !c.conflicting[pairOf(i, j)] {
				pairs = append(pairs, pairOf(i, j))
				other := random.IntN(len(pairs))
				pairs[other], pairs[len(pairs)-1] = pairs[len(pairs)-1], pairs[other]
			}
		}
	}
	return pairs
}

// extendRow adds candidate features to a row, highest gain first, for as long as the target accepts
// the result. A row that is rejected from the start is returned unchanged.
func (c *Catalog) extendRow(target Target, seed uint64, row, candidates []int, limit int, gain func(row []int, candidate int) int) ([]int, Scenario) {
	best := c.combine(target, seed, row)
	candidates = slices.Clone(candidates)
	for best.Rejection == nil && len(row) < limit {
		candidates = slices.DeleteFunc(candidates, func(i int) bool { return !c.canAddFeature(target.Model, row, i) })
		if len(candidates) == 0 {
			break
		}
		next := slices.MaxFunc(candidates, func(a, b int) int { return cmp.Compare(gain(row, a), gain(row, b)) })
		if gain(row, next) == 0 {
			break
		}
		longer := append(slices.Clone(row), next)
		if s := c.combine(target, seed, longer); s.Rejection == nil {
			row, best = longer, s
		}
		candidates = slices.DeleteFunc(candidates, func(i int) bool { return i == next })
	}
	return row, best
}

// canAddFeature reports whether a feature can be added to a row without a conflict or too many
// faults.
func (c *Catalog) canAddFeature(model string, row []int, candidate int) bool {
	faults := 0
	for _, i := range row {
		if i == candidate || c.conflicting[pairOf(i, candidate)] {
			return false
		}
		if c.features[i].patch["faults"] != nil {
			faults++
		}
	}
	return faults < maxFaults(model) || c.features[candidate].patch["faults"] == nil
}
