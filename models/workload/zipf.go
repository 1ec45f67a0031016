package workload

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An aliasTable implements Walker's alias method in Vose's form (Vose, A linear algorithm for
// generating random numbers with a given distribution, IEEE Trans. Software Eng. 17(9), 1991). A
// draw takes one random word and no logarithm, regardless of the skew.
type aliasTable struct {
	keepProbability []float64 // per column of the alias table, the probability of returning the column's own key
	aliasKey        []int32   // per column of the alias table, the key to return instead of the column's own
}

// newAliasTable builds an alias table. It overwrites weights, which becomes part of the table.
func newAliasTable(weights []float64, sum float64) *aliasTable {
	count := len(weights)
	t := &aliasTable{keepProbability: weights, aliasKey: make([]int32, count)}
	small := make([]int32, 0, count)
	large := make([]int32, 0, count)
	for i := range t.keepProbability {
		t.keepProbability[i] *= float64(count) / sum
		t.aliasKey[i] = int32(i)
		if t.keepProbability[i] < 1 {
			small = append(small, int32(i))
		} else {
			large = append(large, int32(i))
		}
	}
	for len(small) > 0 && len(large) > 0 {
		s := small[len(small)-1]
		l := large[len(large)-1]
		small = small[:len(small)-1]
		t.aliasKey[s] = l
		t.keepProbability[l] -= 1 - t.keepProbability[s]
		if t.keepProbability[l] < 1 {
			large = large[:len(large)-1]
			small = append(small, l)
		}
	}
	for _, i := range small { // Rounding errors can leave some columns unpaired; make them always return their own key.
		t.keepProbability[i] = 1
	}
	return t
}

func (t *aliasTable) next(stream *rng.Stream) int32 {
	x := stream.Float64() * float64(len(t.keepProbability))
	i := min(int(x), len(t.keepProbability)-1)
	if x-float64(i) < t.keepProbability[i] {
		return int32(i)
	}
	return t.aliasKey[i]
}

// A zipfSampler draws Zipf-distributed keys without a table, by rejection-inversion (Hörmann and
// Derflinger, Rejection-inversion to generate variates from monotone discrete distributions, ACM
// Trans. Modeling and Computer Simulation 6(3), 1996). The area under x^-skew is divided into
// vertical strips, and the strip that ends at k+½ belongs to key k-1. The sampler picks a uniform
// point in the area. It accepts the key if the point lies in the last part of its strip, of area
// k^-skew.
type zipfSampler struct {
	skew, keyCount   float64
	minArea, maxArea float64 // bounds of the area under x^-skew from which uniform points are drawn
}

func newZipfSampler(k scenario.KeyDistribution) *zipfSampler {
	z := &zipfSampler{skew: k.Skew, keyCount: float64(k.Count)}
	z.minArea = z.areaUpTo(1.5) - 1
	z.maxArea = z.areaUpTo(z.keyCount + 0.5)
	return z
}

func (z *zipfSampler) next(stream *rng.Stream) int32 {
	for {
		at := z.minArea + float64(stream.Float64()*(z.maxArea-z.minArea))
		k := min(max(1, math.Round(z.invertAreaUpTo(at))), z.keyCount)
		if at >= z.areaUpTo(k+0.5)-math.Pow(k, -z.skew) {
			return int32(k) - 1
		}
	}
}

// areaUpTo returns the area under x^-skew from 1 to x: (x^(1-skew) - 1)/(1-skew), or ln x for skew
// 1.
func (z *zipfSampler) areaUpTo(x float64) float64 {
	log := math.Log(x)
	if z.skew == 1 {
		return log
	}
	return math.Expm1((1-z.skew)*log) / (1 - z.skew)
}

// invertAreaUpTo returns the x at which areaUpTo equals area.
func (z *zipfSampler) invertAreaUpTo(area float64) float64 {
	if z.skew == 1 {
		return math.Exp(area)
	}
	return math.Exp(math.Log1p(max(-1, (1-z.skew)*area)) / (1 - z.skew))
}
