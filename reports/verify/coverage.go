package verify

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A nullDistribution is the resampled distribution of the number of misses, assuming that the
// intervals miss a given fraction of the values. Each resample is stored as its excess over the
// expected number of misses.
type nullDistribution struct {
	missRate     float64 // expected fraction of values outside their interval
	excessMisses []float64
}

func newNullDistribution(missRate float64, draws int) nullDistribution {
	return nullDistribution{missRate, make([]float64, draws)}
}

func (n nullDistribution) add(other nullDistribution) {
	for i, v := range other.excessMisses {
		n.excessMisses[i] += v
	}
}

// pValue returns the probability of at least the given number of misses among values. The
// measurement counts as one more resample.
func (n nullDistribution) pValue(values, misses int) float64 {
	if values == 0 {
		return math.NaN()
	}
	excess := float64(misses) - n.missRate*float64(values)
	atLeast := 1
	for _, e := range n.excessMisses {
		if e >= excess-roundingEpsilon {
			atLeast++
		}
	}
	return float64(atLeast) / float64(len(n.excessMisses)+1)
}

// minCovered returns the smallest number of covered values whose p-value is above level.
func (n nullDistribution) minCovered(values int, level float64) int {
	sorted := slices.Clone(n.excessMisses)
	slices.Sort(sorted)
	covered := values
	for covered > 0 {
		excess := float64(values-covered+1) - n.missRate*float64(values)
		below, _ := slices.BinarySearch(sorted, excess-roundingEpsilon)
		if float64(len(sorted)-below+1)/float64(len(sorted)+1) <= level {
			break
		}
		covered--
	}
	return covered
}

// sampleNullDistributions resamples the number of misses in a scenario's counted rows, overall and
// per metric, for intervals with the given miss rate. Each resample treats randomly chosen
// replications of one Set as the measured repetitions.
func (s *comparedScenario) sampleNullDistributions(missRate float64, resamples int, seed uint64) (all nullDistribution, byMetric map[string]nullDistribution) {
	all, byMetric = newNullDistribution(missRate, resamples), map[string]nullDistribution{}
	var counted []*row
	for _, r := range s.rows {
		if !r.Counted {
			continue
		}
		counted = append(counted, r)
		if _, known := byMetric[r.baseName]; !known {
			byMetric[r.baseName] = newNullDistribution(missRate, resamples)
		}
	}
	stream := rng.New(seed, "compare/"+s.in.Measured.Scenario, "misses")
	chosen := make([]int, s.in.Measured.Replications)
	var order []int
	for b := range resamples {
		set := s.chooseSet(&stream)
		order = chooseReplications(chosen, order, s.in.Predicted[set].Replications, &stream)
		for _, r := range counted {
			e := r.excessMisses(missRate, set, chosen, &stream)
			all.excessMisses[b] += e
			byMetric[r.baseName].excessMisses[b] += e
		}
	}
	return all, byMetric
}

// chooseSet returns the index of a random predicted Set, weighted by its number of replications.
func (s *comparedScenario) chooseSet(stream *rng.Stream) int {
	at := stream.IntN(s.in.totalReplications())
	for i, p := range s.in.Predicted {
		if at < p.Replications {
			return i
		}
		at -= p.Replications
	}
	panic("verify: no Set has this replication")
}

// chooseReplications fills chosen with distinct random replications of a Set that has n. If n is
// too small, replications are reused, which overstates the correlation between repetitions and
// makes the test conservative. order is a scratch buffer, which is returned for reuse.
func chooseReplications(chosen, order []int, n int, stream *rng.Stream) []int {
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

// excessMisses ranks each chosen replication of a Set among the other samples and returns the
// number of misses minus the number expected at missRate.
func (r *row) excessMisses(missRate float64, set int, chosen []int, stream *rng.Stream) float64 {
	ranks := r.ranks[set]
	taken := 0
	for i, c := range chosen {
		if ranks[c] > 0 && !slices.Contains(chosen[:i], c) {
			taken++
		}
	}
	others := float64(r.Observed - taken)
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
		// The level is uniform on (0, 1) if the chosen replication is exchangeable with the others.
		level := (float64(below) + stream.Float64()) / (others + 1)
		excess -= missRate
		if level < missRate/2 || level > 1-missRate/2 {
			excess++
		}
	}
	return excess
}
