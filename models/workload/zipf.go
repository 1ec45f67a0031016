package workload

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// An alias is a table of Walker's alias method in Vose's form (Vose, A linear algorithm for
// generating random numbers with a given distribution, IEEE Trans. Software Eng. 17(9), 1991):
// a draw takes one random word whatever the skew, and no logarithm.
type alias struct {
	keep  []float64 // probability of keeping the column drawn
	other []int32   // else this one
}

// newAlias makes the table in the place of the weights.
func newAlias(weights []float64, sum float64) *alias {
	count := len(weights)
	t := &alias{keep: weights, other: make([]int32, count)}
	small, large := make([]int32, 0, count), make([]int32, 0, count)
	for i := range t.keep {
		t.keep[i] *= float64(count) / sum
		t.other[i] = int32(i)
		if t.keep[i] < 1 {
			small = append(small, int32(i))
		} else {
			large = append(large, int32(i))
		}
	}
	for len(small) > 0 && len(large) > 0 {
		s, l := small[len(small)-1], large[len(large)-1]
		small = small[:len(small)-1]
		t.other[s] = l
		t.keep[l] -= 1 - t.keep[s]
		if t.keep[l] < 1 {
			large = large[:len(large)-1]
			small = append(small, l)
		}
	}
	for _, i := range small { // left over by rounding
		t.keep[i] = 1
	}
	return t
}

func (t *alias) next(stream *rng.Stream) int32 {
	x := stream.Float64() * float64(len(t.keep))
	i := min(int(x), len(t.keep)-1)
	if x-float64(i) < t.keep[i] {
		return int32(i)
	}
	return t.other[i]
}

// A zipf draws keys without a table, by rejection-inversion (Hörmann and Derflinger,
// Rejection-inversion to generate variates from monotone discrete distributions, ACM Trans.
// Modeling and Computer Simulation 6(3), 1996): it picks a point under x^-skew, in which key
// k-1 has the piece that ends at k+½, and keeps it if it lies in the last k^-skew of that piece.
type zipf struct {
	skew, count float64
	first, last float64 // where the first piece begins and the last one ends, as areas
}

func newZipf(k scenario.Keys) *zipf {
	z := &zipf{skew: k.Skew, count: float64(k.Count)}
	z.first, z.last = z.area(1.5)-1, z.area(z.count+0.5)
	return z
}

func (z *zipf) next(stream *rng.Stream) int32 {
	for {
		at := z.first + float64(stream.Float64()*(z.last-z.first))
		k := min(max(1, math.Round(z.reach(at))), z.count)
		if at >= z.area(k+0.5)-math.Pow(k, -z.skew) {
			return int32(k) - 1
		}
	}
}

// area is that under x^-skew from 1 to x: (x^(1-skew) - 1)/(1-skew), and ln x at skew 1.
func (z *zipf) area(x float64) float64 {
	log := math.Log(x)
	if z.skew == 1 {
		return log
	}
	return math.Expm1((1-z.skew)*log) / (1 - z.skew)
}

// reach is the x up to which the area is so large.
func (z *zipf) reach(area float64) float64 {
	if z.skew == 1 {
		return math.Exp(area)
	}
	return math.Exp(math.Log1p(max(-1, (1-z.skew)*area)) / (1 - z.skew))
}
