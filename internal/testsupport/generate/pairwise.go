package generate

import (
	"cmp"
	"iter"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// maxFeaturesPerScenario limits the number of features in a generated scenario. More features cover
// more pairs per run, but they also mask each other more often. For example, an early fault may
// leave no broker running for a later fault to affect.
const maxFeaturesPerScenario = 24

// maxFaultsPerScenario returns the maximum number of faults in a generated scenario. It is lower
// for the yearly model, which simulates every pair of faults.
func maxFaultsPerScenario(model string) int {
	if model == modelname.Yearly {
		return 2
	}
	return 5
}

// PairwiseScenarios yields test scenarios that together cover every pair of non-conflicting
// features (a covering array). The target is the model or command under test. If the target rejects
// a pair of features, the pair is yielded as a scenario of its own with RejectionError set. If it
// rejects a single feature, that feature is yielded once with RejectionError set, and is never
// paired.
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
		covered := coveredFeaturePairs{}
		for seed, pair := range c.shuffledCompatiblePairs(target.Model, usable) {
			if covered[pair] {
				continue
			}
			row, s := c.addFeaturesGreedily(target, uint64(seed), pair[:], usable, maxFeaturesPerScenario,
				covered.countNewPairs)
			covered.markPairsCovered(row)
			if !yield(s) {
				return
			}
		}
	}
}

// A coveredFeaturePairs is the set of feature pairs that the scenarios generated so far contain.
type coveredFeaturePairs map[[2]int]bool

// countNewPairs returns how many feature pairs would be covered for the first time if the candidate
// feature were added to a scenario. row holds the indexes of the scenario's current features.
func (c coveredFeaturePairs) countNewPairs(row []int, candidate int) (pairs int) {
	for _, i := range row {
		if !c[sortedPair(i, candidate)] {
			pairs++
		}
	}
	return pairs
}

func (c coveredFeaturePairs) markPairsCovered(row []int) {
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
	order := make([]int, len(c.features))
	priority := make([]int, len(c.features))
	for i := range order {
		order[i] = i
		priority[i] = 1 + random.IntN(1<<30)
		// Raise the priority of faults, which are a sixth of all features but should be a third of those chosen.
		if c.features[i].yamlPatch["faults"] != nil {
			priority[i] = max(priority[i], 1+random.IntN(1<<30))
		}
	}
	_, s := c.addFeaturesGreedily(target, seed, nil, order, 1+random.IntN(10), func(_ []int, candidate int) int {
		return priority[candidate]
	})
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

// addFeaturesGreedily extends row, the feature indexes of one scenario, to at most limit features.
// It always adds the candidate for which the gain function returns the highest score. It skips a
// candidate if the tested model or command would then reject the scenario. If the initial row is
// already rejected, it is returned unchanged.
func (c *FeatureCatalog) addFeaturesGreedily(
	target TestTarget,
	seed uint64,
	row, candidates []int,
	limit int,
	gain func(row []int, candidate int) int,
) ([]int, Scenario) {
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
			row = longer
			best = s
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
		if c.features[i].yamlPatch["faults"] != nil {
			faults++
		}
	}
	return faults < maxFaultsPerScenario(model) || c.features[candidate].yamlPatch["faults"] == nil
}
