package generate

import (
	"cmp"
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// maxFeaturesPerScenario limits the number of features in a generated scenario. More features cover
// more pairs per run, but they also mask each other more often. For example, an early fault may
// leave no broker running for a later fault to affect.
const maxFeaturesPerScenario = 24

// maxFaultsPerScenario returns the maximum number of faults in a generated scenario. It is lower
// for the yearly model, which simulates every pair of faults.
func maxFaultsPerScenario(model string) int {
	if model == "years" {
		return 2
	}
	return 5
}

// PairwiseScenarios yields scenarios that together cover every pair of non-conflicting features (a
// covering array). Each pair is either part of a scenario that the target accepts, or is yielded
// alone with its RejectionError set. A single feature that the target rejects is yielded once, with
// its RejectionError set, and is not paired.
//
// Scenarios are built greedily, as in AETG (Cohen, Dalal, Fredman and Patton, 1997): start from an
// uncovered pair, then keep adding the feature that covers the most new pairs.
func (c *FeatureCatalog) PairwiseScenarios(target TestTarget) iter.Seq[Scenario] {
	return func(yield func(Scenario) bool) {
		var usable []int
		for i := range c.features {
			if s := c.scenarioWithFeatures(target, 0, []int{i}); s.RejectionError == nil {
				usable = append(usable, i)
			} else if !yield(s) {
				return
			}
		}
		covered := pairCoverage{}
		for seed, pair := range c.shuffledCompatiblePairs(target.Model, usable) {
			if covered[pair] {
				continue
			}
			row, s := c.addFeaturesGreedily(target, uint64(seed), pair[:], usable, maxFeaturesPerScenario, covered.countNewPairs)
			covered.markPairsCovered(row)
			if !yield(s) {
				return
			}
		}
	}
}

// A pairCoverage is the set of feature pairs that the scenarios generated so far contain.
type pairCoverage map[[2]int]bool

// countNewPairs returns how many uncovered feature pairs would be covered by adding the candidate
// to the features in row.
func (c pairCoverage) countNewPairs(row []int, candidate int) (pairs int) {
	for _, i := range row {
		if !c[sortedPair(i, candidate)] {
			pairs++
		}
	}
	return pairs
}

func (c pairCoverage) markPairsCovered(row []int) {
	for _, i := range row {
		for _, j := range row {
			c[sortedPair(i, j)] = true
		}
	}
}

// RandomScenario returns a scenario with 1 to 10 random features that the target accepts. Unlike
// the pairwise scenarios, it leaves most keys at their defaults.
func (c *FeatureCatalog) RandomScenario(target TestTarget, seed uint64) Scenario {
	random := rng.New(seed, target.Model, "features")
	order, priority := make([]int, len(c.features)), make([]int, len(c.features))
	for i := range order {
		order[i], priority[i] = i, 1+random.IntN(1<<30)
		if c.features[i].patch["faults"] != nil { // favour faults: they are a sixth of all features but should be a third of those chosen
			priority[i] = max(priority[i], 1+random.IntN(1<<30))
		}
	}
	_, s := c.addFeaturesGreedily(target, seed, nil, order, 1+random.IntN(10), func(_ []int, candidate int) int { return priority[candidate] })
	return s
}

func sortedPair(i, j int) [2]int { return [2]int{min(i, j), max(i, j)} }

// shuffledCompatiblePairs returns all pairs of the given features that do not conflict, in a
// reproducible random order.
func (c *FeatureCatalog) shuffledCompatiblePairs(model string, features []int) [][2]int {
	var pairs [][2]int
	random := rng.New(1, model, "pairs")
	for n, i := range features {
		for _, j := range features[:n] {
			if !c.conflictsByFeaturePair[sortedPair(i, j)] {
				pairs = append(pairs, sortedPair(i, j))
				other := random.IntN(len(pairs))
				pairs[other], pairs[len(pairs)-1] = pairs[len(pairs)-1], pairs[other]
			}
		}
	}
	return pairs
}

// addFeaturesGreedily adds candidates to row, the list of a scenario's features, in order of
// decreasing gain. It skips candidates that would make the target reject the scenario, and stops at
// limit features. If the target rejects the initial row, the row is returned unchanged.
func (c *FeatureCatalog) addFeaturesGreedily(target TestTarget, seed uint64, row, candidates []int, limit int, gain func(row []int, candidate int) int) ([]int, Scenario) {
	best := c.scenarioWithFeatures(target, seed, row)
	candidates = slices.Clone(candidates)
	for best.RejectionError == nil && len(row) < limit {
		candidates = slices.DeleteFunc(candidates, func(i int) bool { return !c.canAddFeature(target.Model, row, i) })
		if len(candidates) == 0 {
			break
		}
		next := slices.MaxFunc(candidates, func(a, b int) int { return cmp.Compare(gain(row, a), gain(row, b)) })
		if gain(row, next) == 0 {
			break
		}
		longer := append(slices.Clone(row), next)
		if s := c.scenarioWithFeatures(target, seed, longer); s.RejectionError == nil {
			row, best = longer, s
		}
		candidates = slices.DeleteFunc(candidates, func(i int) bool { return i == next })
	}
	return row, best
}

// canAddFeature reports whether the candidate can join the features in row without conflicting with
// one of them or exceeding the limit on faults.
func (c *FeatureCatalog) canAddFeature(model string, row []int, candidate int) bool {
	faults := 0
	for _, i := range row {
		if i == candidate || c.conflictsByFeaturePair[sortedPair(i, candidate)] {
			return false
		}
		if c.features[i].patch["faults"] != nil {
			faults++
		}
	}
	return faults < maxFaultsPerScenario(model) || c.features[candidate].patch["faults"] == nil
}
