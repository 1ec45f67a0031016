package stats

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// Quantile returns the q-quantile of values: the smallest value that is greater than or equal to a
// fraction q of the values, as in Sketch.Quantile. It returns NaN for an empty slice, and panics
// unless q is in [0, 1].
func Quantile(values []float64, q float64) float64 {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	return SortedQuantile(sorted, q)
}

// SortedQuantile is like Quantile, for values that are already in ascending order.
func SortedQuantile(sorted []float64, q float64) float64 {
	checkQuantile(q)
	n := len(sorted)
	if n == 0 {
		return math.NaN()
	}
	return sorted[max(int(math.Ceil(quantileRank(q, float64(n)))), 1)-1]
}

// Median returns the median of values, which for an even count is the mean of the two middle
// values. It returns NaN for an empty slice.
func Median(values []float64) float64 {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	n := len(sorted)
	switch {
	case n == 0:
		return math.NaN()
	case sorted[(n-1)/2] == sorted[n/2]:
		// Return the middle value without averaging if both middle values are equal, even if they are infinite.
		return sorted[n/2]
	}
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}

func checkQuantile(q float64) {
	if !(q >= 0 && q <= 1) {
		panic(fmt.Sprintf("stats: a quantile must lie in [0, 1], got %g", q))
	}
}

// quantileRank returns q × n, the rank of the q-quantile among n values. A result within
// floating-point rounding error of an integer is rounded to that integer. For example, 0.07 × 100
// is 7.000000000000001 in float64, but must select the seventh value, not the eighth.
func quantileRank(q, n float64) float64 {
	x := q * n
	if whole := math.Round(x); math.Abs(x-whole) <= whole*0x1p-52 {
		return whole
	}
	return x
}

// QuantileInterval returns a distribution-free confidence interval for the q-quantile of
// independent values, using two order statistics. Each endpoint is wrong with probability at most
// (1 − confidence)/2. An endpoint is infinite if there are too few values to guarantee this; the
// median needs 6 values at 95 %.
//
// Source: David and Nagaraja, Order Statistics, 3rd edition (2003), section 7.1.
func QuantileInterval(values []float64, q, confidence float64) Interval {
	checkQuantile(q)
	p := tailProbability(confidence)
	n := len(values)
	i := UnboundedInterval()
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	// Find the ranks of the endpoints from the binomial distribution. For n values from a
	// continuous distribution, the number of values below the q-quantile is Binomial(n, q). The
	// r-th smallest value lies above the quantile if that number is less than r.
	low := sort.Search(n, func(k int) bool { return binomialCDF(k, n, q) > p })
	if low > 0 {
		i.Low = sorted[low-1]
	}
	high := sort.Search(n, func(k int) bool { return binomialCDF(k, n, q) >= 1-p })
	if high < n {
		i.High = sorted[high]
	}
	return i
}

// binomialCDF returns P(Bin(n, q) <= k) for k >= 0.
func binomialCDF(k, n int, q float64) float64 {
	if k >= n || q == 0 {
		return 1
	}
	if q == 1 {
		return 0
	}
	return distuv.Binomial{N: float64(n), P: q}.CDF(float64(k))
}

// BootstrapQuantiles returns a confidence interval for each quantile in qs of the pooled values of
// independent replications. It resamples the replications with replacement. With 1,000 resamples,
// the endpoints of a 95 % interval are the 25th and the 975th estimate, give or take about 5 ranks.
// Whole replications are resampled because the values within one are correlated, so treating
// records as independent would give far too narrow intervals.
//
// With few replications, bootstrap percentile intervals are too narrow, both by a factor of
// √((n−1)/n) and because they imply a normal distribution. They are therefore widened as in
// Hesterberg, What teachers should know about the bootstrap, The American Statistician 69 (2015),
// "expanded percentile interval". The bootstrap cannot extrapolate beyond the largest observed
// value, so the intervals for high quantiles of few values are too low.
//
// Empty sketches are ignored, and the intervals are unbounded if fewer than two remain. The result
// depends on the state of stream, which the call advances.
func BootstrapQuantiles(
	sketches []*Sketch,
	qs []float64,
	confidence float64,
	resamples int,
	stream *rng.Stream,
) []Interval {
	p := tailProbability(confidence)
	if resamples < 1 {
		panic(fmt.Sprintf("stats: a bootstrap needs at least one resample, got %d", resamples))
	}
	for _, q := range qs {
		checkQuantile(q)
	}
	intervals := make([]Interval, len(qs))
	grid := newBootstrapBucketTable(sketches)
	n := len(grid.weightsBySketch)
	if n < 2 {
		for i := range intervals {
			intervals[i] = UnboundedInterval()
		}
		return intervals
	}
	estimates := make([][]float64, len(qs))
	sums := make([]float64, len(grid.mergedBuckets))
	drawCounts := make([]int, n)
	for range resamples {
		clear(drawCounts)
		for range n {
			drawCounts[stream.IntN(n)]++
		}
		grid.sumResampleWeights(sums, drawCounts)
		for i, q := range qs {
			estimates[i] = append(estimates[i], grid.quantile(sums, q))
		}
	}
	t := StudentTCriticalValue(n-1, p) * math.Sqrt(float64(n)/float64(n-1))
	trimCount := int(distuv.UnitNormal.CDF(-t) * float64(resamples))
	for i, e := range estimates {
		slices.Sort(e)
		intervals[i] = Interval{e[trimCount], e[resamples-1-trimCount]}
	}
	return intervals
}

// A bootstrapBucketTable holds the bucket weights of several non-empty sketches, indexed by the
// buckets of the sketch that results from merging them all. The histogram of a bootstrap resample
// is then a weighted sum of these weights.
type bootstrapBucketTable struct {
	mergedBuckets   []Bucket         // buckets of the merged sketch, in ascending order
	weightsBySketch [][]bucketWeight // bucket weights, one slice per non-empty sketch
}

// A bucketWeight is the weight of one sketch in one bucket of the merged sketch.
type bucketWeight struct {
	mergedBucketIndex int
	weight            float64
}

func newBootstrapBucketTable(sketches []*Sketch) bootstrapBucketTable {
	var merged Sketch
	for _, s := range sketches {
		merged.Merge(s)
	}
	g := bootstrapBucketTable{mergedBuckets: slices.Collect(merged.Buckets())}
	for _, s := range sketches {
		if s.Count() == 0 {
			continue
		}
		var cells []bucketWeight
		at := 0
		for b := range s.Buckets() {
			for g.mergedBuckets[at].High < b.Low {
				at++
			}
			cells = append(cells, bucketWeight{at, float64(b.Weight)})
		}
		g.weightsBySketch = append(g.weightsBySketch, cells)
	}
	return g
}

// sumResampleWeights sets sums to the per-bucket weights of a resample that includes sketch i
// drawCounts[i] times.
func (g *bootstrapBucketTable) sumResampleWeights(sums []float64, drawCounts []int) {
	clear(sums)
	for i, drawCount := range drawCounts {
		if drawCount == 0 {
			continue
		}
		for _, c := range g.weightsBySketch[i] {
			sums[c.mergedBucketIndex] += float64(float64(drawCount) * c.weight)
		}
	}
}

// quantile returns the q-quantile of the per-bucket weights, computed as in Sketch.Quantile.
func (g *bootstrapBucketTable) quantile(sums []float64, q float64) float64 {
	target := quantileRank(q, Sum(sums))
	below := 0.0
	last := math.NaN()
	for i, w := range sums {
		if w == 0 {
			continue
		}
		b := g.mergedBuckets[i]
		if below+w >= target {
			return float64(b.Low) + float64((target-below)/w*float64(b.High-b.Low))
		}
		below += w
		last = float64(b.High)
	}
	return last
}
