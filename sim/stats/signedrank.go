package stats

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/distuv"
)

// maxDifferencesForExactTest is the largest number of differences for which the distribution of the
// signed-rank statistic is computed exactly, which takes about a millisecond.
const maxDifferencesForExactTest = 100

// WilcoxonSignedRank performs the Wilcoxon signed-rank test on independent paired differences. The null
// hypothesis is that their distribution is symmetric about 0, as it is when both values of a pair
// come from the same distribution. The statistic is the sum of the ranks, by absolute value, of the
// positive differences. Ties get their average rank, zeros are dropped, and infinite differences
// rank highest.
//
// The p-value is two-sided and assumes that both signs are equally likely for each absolute value.
// It is exact, including ties, for up to 100 differences, and otherwise uses the normal
// approximation with a continuity correction. The result is NaN if all differences are 0. A NaN
// difference causes a panic.
//
// Source: Wilcoxon, Individual comparisons by ranking methods, Biometrics Bulletin 1 (1945); for
// ties and the normal approximation: Lehmann, Nonparametrics (1975), section 3.2.
func WilcoxonSignedRank(differences []float64) TestResult {
	ranks, sum := doubledRanks(differences)
	if len(ranks) == 0 {
		return noDataResult()
	}
	rankTotal := 0
	for _, r := range ranks {
		rankTotal += r
	}
	// distance of the statistic from its mean, multiplied by 4 so that it is an integer
	deviation := max(2*sum-rankTotal, rankTotal-2*sum)
	result := TestResult{Statistic: float64(sum) / 2}
	if len(ranks) <= maxDifferencesForExactTest {
		result.P = exactSignedRankP(ranks, rankTotal, deviation)
		result.Exact = true
		return result
	}
	squares := 0.0
	for _, r := range ranks {
		squares += float64(r) * float64(r)
	}
	// The statistic changes in steps of at least the smallest rank, so the continuity correction is
	// half of the smallest rank. The variance of the statistic is Σ rank²/4.
	z := max(float64(deviation-slices.Min(ranks)), 0) / math.Sqrt(squares)
	result.P = min(2*distuv.UnitNormal.CDF(-z), 1)
	return result
}

// doubledRanks returns twice the rank, by absolute value, of each nonzero difference, so that tied
// ranks are integers. It also returns the sum of these values for the positive differences.
func doubledRanks(differences []float64) (ranks []int, positiveSum int) {
	sorted := slices.DeleteFunc(sortedCopy(differences), func(d float64) bool { return d == 0 })
	slices.SortStableFunc(sorted, func(a, b float64) int { return cmp.Compare(math.Abs(a), math.Abs(b)) })
	for first := 0; first < len(sorted); {
		end := first
		for end < len(sorted) && math.Abs(sorted[end]) == math.Abs(sorted[first]) {
			end++
		}
		for _, d := range sorted[first:end] {
			ranks = append(ranks, first+1+end)
			if d > 0 {
				positiveSum += first + 1 + end
			}
		}
		first = end
	}
	return ranks, positiveSum
}

// exactSignedRankP returns the probability that the sum of a uniformly random subset of ranks is at
// least deviation/2 away from rankTotal/2.
func exactSignedRankP(ranks []int, rankTotal, deviation int) float64 {
	distribution := make([]float64, rankTotal+1) // probability of each rank sum
	distribution[0] = 1
	maxSum := 0
	for _, r := range ranks {
		maxSum += r
		for s := maxSum; s >= 0; s-- {
			distribution[s] /= 2
			if s >= r {
				distribution[s] += distribution[s-r] / 2
			}
		}
	}
	p := 0.0
	for s, probability := range distribution {
		if 2*s-rankTotal >= deviation || rankTotal-2*s >= deviation {
			p += probability
		}
	}
	return min(p, 1)
}

// MinSignedRankP returns the smallest p-value that WilcoxonSignedRank can yield for n differences, which
// occurs when all have the same sign.
func MinSignedRankP(n int) float64 { return min(math.Ldexp(1, 1-n), 1) }

// MinMannWhitneyP returns the smallest p-value that MannWhitney can yield for samples of n and m
// values, which occurs when the samples do not overlap.
func MinMannWhitneyP(n, m int) float64 {
	if n == 0 || m == 0 {
		return 1
	}
	logPermutations, _ := math.Lgamma(float64(n + m + 1))
	a, _ := math.Lgamma(float64(n + 1))
	b, _ := math.Lgamma(float64(m + 1))
	return min(2*math.Exp(a+b-logPermutations), 1)
}
