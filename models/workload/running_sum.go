package workload

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A runningSum is the sequence of partial sums of independent gamma distributed terms, such as the gaps between
// Poisson arrivals. It draws only the sums that are asked for, in any order, and later answers agree with earlier ones.
//
// A sum of gamma terms is gamma distributed. Between two known sums, the fraction of their difference that the first
// terms contribute is beta distributed (Devroye, Non-Uniform Random Variate Generation, 1986, ch. V.2 and IX.3).
type runningSum struct {
	mean   float64 // of a term
	shape  float64 // of a term, which is its squared mean divided by its variance; 0 if all terms are equal
	random *rng.Stream
	known  []partialSum // ordered by count, and never empty
}

// A partialSum is the sum of the first count terms.
type partialSum struct {
	count int64
	sum   float64
}

func newRunningSum(start, mean, shape float64, random *rng.Stream) runningSum {
	return runningSum{mean: mean, shape: shape, random: random, known: []partialSum{{0, start}}}
}

// sumOf returns the sum of the first count terms.
func (r *runningSum) sumOf(count int64) float64 {
	if r.shape == 0 {
		return r.known[0].sum + float64(float64(count)*r.mean)
	}
	i := r.indexOfCount(count)
	switch low := r.known[i]; {
	case low.count == count:
		return low.sum
	case i+1 == len(r.known):
		r.known = append(r.known, r.drawAfter(low, count))
	default:
		r.known = slices.Insert(r.known, i+1, r.drawBetween(low, r.known[i+1], count))
	}
	return r.known[i+1].sum
}

// indexOfCount returns the index of the last known sum of at most count terms.
func (r *runningSum) indexOfCount(count int64) int {
	i := 0
	for i+1 < len(r.known) && r.known[i+1].count <= count {
		i++
	}
	return i
}

// countWithin returns the largest number of terms whose sum is at most limit. It narrows two sums that enclose the
// limit by interpolation search, which takes about log₂ log₂ n draws for n terms between them.
func (r *runningSum) countWithin(limit float64) int64 {
	if limit < r.known[0].sum {
		return r.known[0].count
	}
	if r.shape == 0 {
		return int64((limit - r.known[0].sum) / r.mean)
	}
	for last := r.known[len(r.known)-1]; last.sum <= limit; {
		last = r.drawAfter(last, last.count+1+int64(math.Ceil((limit-last.sum)/r.mean)))
		r.known = append(r.known, last)
	}
	i := 0
	for r.known[i+1].sum <= limit {
		i++
	}
	low, high := r.known[i], r.known[i+1]
	for high.count-low.count > 1 {
		expected := int64(float64(high.count-low.count-1) * (limit - low.sum) / (high.sum - low.sum))
		if middle := r.drawBetween(low, high, min(low.count+1+expected, high.count-1)); middle.sum <= limit {
			low = middle
		} else {
			high = middle
		}
	}
	if high.count < r.known[i+1].count {
		r.known = slices.Insert(r.known, i+1, high)
	}
	if low.count > r.known[i].count {
		r.known = slices.Insert(r.known, i+1, low)
	}
	return low.count
}

func (r *runningSum) drawAfter(low partialSum, count int64) partialSum {
	return partialSum{count, low.sum + r.random.Gamma(float64(count-low.count)*r.shape)*r.mean/r.shape}
}

func (r *runningSum) drawBetween(low, high partialSum, count int64) partialSum {
	fraction := r.random.Beta(float64(count-low.count)*r.shape, float64(high.count-count)*r.shape)
	return partialSum{count, min(high.sum, low.sum+float64(fraction*(high.sum-low.sum)))}
}

// forgetBefore frees the sums of fewer than count terms, which must not be asked for afterwards.
func (r *runningSum) forgetBefore(count int64) {
	if i := r.indexOfCount(count); i > 0 {
		r.known = slices.Delete(r.known, 0, i)
	}
}
