package stats

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"
)

// A TestResult is the outcome of a hypothesis test. P is the p-value: the probability under the
// null hypothesis of a statistic at least as extreme as the observed one. It is NaN if there is no
// data.
type TestResult struct {
	Statistic float64
	P         float64
	Exact     bool // whether the p-value is exact rather than a large-sample approximation
}

// noDataResult returns the result of a test on an empty sample.
func noDataResult() TestResult { return TestResult{Statistic: math.NaN(), P: math.NaN()} }

// sortedCopy returns a sorted copy of values. It panics if a value is NaN.
func sortedCopy(values []float64) []float64 {
	sorted := slices.Clone(values)
	slices.Sort(sorted)
	// Check only the first element for NaN, because slices.Sort puts NaNs first.
	if len(sorted) > 0 && math.IsNaN(sorted[0]) {
		panic("stats: NaN in a sample; leave out what was not observed")
	}
	return sorted
}

// maxPairsForExactMannWhitney is the largest product of the two sample sizes for which MannWhitney
// computes an exact p-value. At this size, the computation takes milliseconds.
const maxPairsForExactMannWhitney = 400

// MannWhitney performs the Mann-Whitney U test of whether two samples of independent values come
// from the same distribution, against the alternative that one tends to be larger. U is the number
// of pairs in which the value from a is larger, with ties counting as one half, so U/(n×m)
// estimates the probability that it is larger.
//
// The p-value is two-sided: the probability of a U at least as far from n×m/2. It is exact,
// including ties, for small samples, and otherwise uses the normal approximation with tie and
// continuity corrections. The result is NaN if either sample is empty. A NaN value causes a panic.
//
// Source: Mann and Whitney, On a test of whether one of two random variables is stochastically
// larger than the other, Annals of Mathematical Statistics 18 (1947); for ties: Lehmann,
// Nonparametrics (1975), section 1.4.
func MannWhitney(a, b []float64) TestResult {
	if len(a) == 0 || len(b) == 0 {
		return noDataResult()
	}
	a, b = sortedCopy(a), sortedCopy(b)
	u, ties := uStatistic(a, b)
	n := len(a)
	m := len(b)
	pairs := float64(n) * float64(m)
	total := float64(n + m)
	if n*m <= maxPairsForExactMannWhitney {
		return TestResult{Statistic: u, P: exactMannWhitneyP(a, b, math.Abs(u-pairs/2)), Exact: true}
	}
	variance := pairs / 12 * (total + 1 - ties/(total*(total-1)))
	if variance <= 0 { // Return a p-value of 1, because zero variance means that all values are equal.
		return TestResult{Statistic: u, P: 1}
	}
	z := max(math.Abs(u-pairs/2)-0.5, 0) / math.Sqrt(variance)
	return TestResult{Statistic: u, P: min(2*distuv.UnitNormal.CDF(-z), 1)}
}

// uStatistic returns the Mann-Whitney U of two sorted samples, and the tie term Σ t³ − t over
// groups of t equal values.
func uStatistic(a, b []float64) (u, ties float64) {
	for i, j := 0, 0; i < len(a) || j < len(b); {
		at := math.Inf(1)
		if i < len(a) {
			at = a[i]
		}
		if j < len(b) {
			at = min(at, b[j])
		}
		firstA := i
		firstB := j
		for i < len(a) && a[i] == at {
			i++
		}
		for j < len(b) && b[j] == at {
			j++
		}
		inA := float64(i - firstA)
		inB := float64(j - firstB)
		u += inA*float64(firstB) + inA*inB/2
		t := inA + inB
		ties += t*t*t - t
	}
	return u, ties
}

// exactMannWhitneyP returns the probability that U is at least deviation away from its mean. Under
// the null hypothesis, the smaller sample is a uniformly random subset of the pooled values. The
// function counts the subsets by size and rank sum, adding one value at a time. Ranks are doubled
// so that tied ranks are integers.
//
// Source: Streitberg and Röhmel, Exact distributions for permutation and rank tests, Statistical
// Software Newsletter 12 (1986): the shift algorithm.
func exactMannWhitneyP(a, b []float64, deviation float64) float64 {
	size := min(len(a), len(b))
	pooled := slices.Concat(a, b)
	slices.Sort(pooled)
	maxSum := size * 2 * len(pooled)    // upper bound on the sum of doubled ranks of any subset of the pooled values
	counts := make([][]float64, size+1) // counts[k][s] is the number of k-element subsets whose doubled ranks sum to s
	for i := range counts {
		counts[i] = make([]float64, maxSum+1)
	}
	counts[0][0] = 1
	for first := 0; first < len(pooled); {
		end := first
		for end < len(pooled) && pooled[end] == pooled[first] {
			end++
		}
		for at := first; at < end; at++ {
			addRankToSubsetCounts(counts[:min(at+1, size)+1], first+1+end)
		}
		first = end
	}
	extreme := 0.0
	total := 0.0
	// expected sum of the smaller sample's doubled ranks under the null hypothesis
	middle := float64(size) * float64(len(pooled)+1)
	for sum, count := range counts[size] {
		if math.Abs(float64(sum)-middle) >= 2*deviation {
			extreme += count
		}
		total += count
	}
	return extreme / total
}

// addRankToSubsetCounts updates the subset counts to include one more value with the given doubled
// rank.
func addRankToSubsetCounts(counts [][]float64, rank int) {
	for i := len(counts) - 1; i > 0; i-- {
		for sum := len(counts[i]) - 1; sum >= rank; sum-- {
			counts[i][sum] += counts[i-1][sum-rank]
		}
	}
}
