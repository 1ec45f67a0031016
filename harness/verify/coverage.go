package verify

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A nullDistribution describes how many measured values fall outside their prediction intervals by
// chance alone. It is estimated by resampling. For each resample, it stores the number of values
// outside their intervals minus the expected number.
type nullDistribution struct {
	expectedUncoveredFraction float64 // expected fraction of values outside their prediction interval
	excessUncoveredCounts     []float64
}

func newNullDistribution(expectedUncoveredFraction float64, draws int) nullDistribution {
	return nullDistribution{expectedUncoveredFraction, make([]float64, draws)}
}

func (n nullDistribution) add(other nullDistribution) {
	for i, v := range other.excessUncoveredCounts {
		n.excessUncoveredCounts[i] += v
	}
}

// pValue returns the probability that chance alone puts at least misses of the given number of
// measured values outside their prediction intervals. The real measurement counts as one additional
// resample.
func (n nullDistribution) pValue(values, misses int) float64 {
	if values == 0 {
		return math.NaN()
	}
	excess := float64(misses) - n.expectedUncoveredFraction*float64(values)
	atLeast := 1 + stats.CountFunc(n.excessUncoveredCounts, func(e float64) bool { return e >= excess-roundingEpsilon })
	return float64(atLeast) / float64(len(n.excessUncoveredCounts)+1)
}

// minCoveredValuesToPass returns how many of the measured values must lie inside their prediction
// intervals for the p-value to exceed the significance level.
func (n nullDistribution) minCoveredValuesToPass(values int, level float64) int {
	sorted := slices.Clone(n.excessUncoveredCounts)
	slices.Sort(sorted)
	covered := values
	for covered > 0 {
		excess := float64(values-covered+1) - n.expectedUncoveredFraction*float64(values)
		below, _ := slices.BinarySearch(sorted, excess-roundingEpsilon)
		if float64(len(sorted)-below+1)/float64(len(sorted)+1) <= level {
			break
		}
		covered--
	}
	return covered
}

// sampleNullDistributions estimates by resampling how many of a scenario's measured values would
// fall outside their prediction intervals by chance, in total and per metric.
// expectedUncoveredFraction is the fraction of values that the intervals are assumed to exclude.
// Each resample treats randomly chosen simulated runs of one result.Set as the measured
// repetitions.
func (s *comparedScenario) sampleNullDistributions(
	expectedUncoveredFraction float64,
	resamples int,
	seed uint64,
) (all nullDistribution, byMetric map[string]nullDistribution) {
	all = newNullDistribution(expectedUncoveredFraction, resamples)
	byMetric = map[string]nullDistribution{}
	var counted []*metricRowState
	for _, r := range s.rows {
		if !r.CountsInVerdict {
			continue
		}
		counted = append(counted, r)
		if _, known := byMetric[r.baseMetricName]; !known {
			byMetric[r.baseMetricName] = newNullDistribution(expectedUncoveredFraction, resamples)
		}
	}
	stream := rng.New(seed, "compare/"+s.input.Measured.Scenario, "misses")
	chosen := make([]int, s.input.Measured.Replications)
	var order []int
	for b := range resamples {
		set := s.chooseRandomPredictionIndex(&stream)
		order = chooseRandomReplications(chosen, order, s.input.Predicted[set].Replications, &stream)
		for _, r := range counted {
			e := r.excessUncoveredCount(expectedUncoveredFraction, set, chosen, &stream)
			all.excessUncoveredCounts[b] += e
			byMetric[r.baseMetricName].excessUncoveredCounts[b] += e
		}
	}
	return all, byMetric
}

// chooseRandomPredictionIndex returns a random index into ScenarioInput.Predicted. Each result set
// is chosen with a probability proportional to its number of simulated runs.
func (s *comparedScenario) chooseRandomPredictionIndex(stream *rng.Stream) int {
	at := stream.IntN(s.input.totalReplications())
	for i, p := range s.input.Predicted {
		if at < p.Replications {
			return i
		}
		at -= p.Replications
	}
	panic("verify: no Set has this replication")
}

// chooseRandomReplications fills chosen with distinct random indexes of n simulated runs. If n is
// too small, indexes are reused, which overstates the correlation between repetitions and makes the
// test conservative. order is a scratch buffer, which is returned for reuse.
func chooseRandomReplications(chosen, order []int, n int, stream *rng.Stream) []int {
	order = order[:0]
	for i := range n {
		order = append(order, i)
	}
	for i := range chosen {
		if i >= n {
			chosen[i] = chosen[i%n]
			continue
		}
		j := i + stream.IntN(n-i)
		order[i], order[j] = order[j], order[i]
		chosen[i] = order[i]
	}
	return order
}

// excessUncoveredCount treats the chosen simulated runs as if they were measurements, and ranks
// each one among the remaining runs. It returns the number of chosen runs outside the prediction
// interval, minus the expected number. Each run is expected to be outside with probability
// expectedUncoveredFraction.
func (r *metricRowState) excessUncoveredCount(
	expectedUncoveredFraction float64,
	set int,
	chosen []int,
	stream *rng.Stream,
) float64 {
	ranks := r.predictedRanks[set]
	taken := 0
	for i, c := range chosen {
		if ranks[c] > 0 && !slices.Contains(chosen[:i], c) {
			taken++
		}
	}
	others := float64(r.PredictedValueCount - taken)
	excess := 0.0
	for _, c := range chosen {
		if ranks[c] == 0 {
			continue
		}
		below := ranks[c] - 1
		for j, d := range chosen {
			if ranks[d] > 0 && ranks[d] < ranks[c] && !slices.Contains(chosen[:j], d) {
				below--
			}
		}
		// level is the chosen run's rank as a fraction. It is uniform on (0, 1) if that run is
		// exchangeable with the remaining runs.
		level := (float64(below) + stream.Float64()) / (others + 1)
		excess -= expectedUncoveredFraction
		if level < expectedUncoveredFraction/2 || level > 1-expectedUncoveredFraction/2 {
			excess++
		}
	}
	return excess
}
