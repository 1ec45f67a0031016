package stats

import (
	"fmt"
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// bruteForceSignedRankP computes the signed-rank p-value by enumeration: the fraction of all sign
// assignments whose statistic is at least as far from its mean as the observed one.
func bruteForceSignedRankP(differences []float64) float64 {
	var sizes []float64
	for _, d := range differences {
		if d != 0 {
			sizes = append(sizes, math.Abs(d))
		}
	}
	statistic := func(positive func(i int) bool) float64 {
		w := 0.0
		for i, size := range sizes {
			if !positive(i) {
				continue
			}
			for _, other := range sizes { // Add the rank of this absolute value, using the average rank for ties.
				switch {
				case other < size:
					w++
				case other == size:
					w += 0.5
				}
			}
			w += 0.5
		}
		return w
	}
	n := len(sizes)
	middle := float64(n*(n+1)) / 4
	var observed []float64
	for _, d := range differences {
		if d != 0 {
			observed = append(observed, d)
		}
	}
	deviation := math.Abs(statistic(func(i int) bool { return observed[i] > 0 }) - middle)
	hits := 0.0
	for set := range uint64(1) << n {
		if math.Abs(statistic(func(i int) bool { return set>>i&1 == 1 })-middle) >= deviation-1e-9 {
			hits++
		}
	}
	return hits / math.Ldexp(1, n)
}

func TestSignedRankEqualsEnumeration(t *testing.T) {
	s := rng.New(1, "signed rank", "samples")
	for _, n := range []int{1, 2, 5, 8, 11} {
		for _, shift := range []float64{0, 0.8, 3} {
			d := normalSample(&s, n, shift)
			assertNear(t, fmt.Sprintf("p of %d differences around %g", n, shift), WilcoxonSignedRank(d).P,
				bruteForceSignedRankP(d), 1e-12)
			for i := range d { // Round the differences to create ties and zeros.
				d[i] = math.Round(2 * d[i])
			}
			if got := WilcoxonSignedRank(d); !math.IsNaN(got.P) {
				assertNear(t, fmt.Sprintf("p of %v", d), got.P, bruteForceSignedRankP(d), 1e-12)
			}
		}
	}
}

// The data are the depression scale factors from Hollander and Wolfe, Nonparametric Statistical
// Methods (1973), page 29: statistic 40, one-sided p = 0.01953. This is also the first example of
// R's wilcox.test.
func TestSignedRankMatchesPublishedExample(t *testing.T) {
	first := []float64{1.83, 0.50, 1.62, 2.48, 1.68, 1.88, 1.55, 3.06, 1.30}
	second := []float64{0.878, 0.647, 0.598, 2.05, 1.06, 1.29, 1.06, 3.14, 1.29}
	d := make([]float64, len(first))
	for i := range d {
		d[i] = first[i] - second[i]
	}
	got := WilcoxonSignedRank(d)
	assertNear(t, "the statistic", got.Statistic, 40, 0)
	assertNear(t, "p", got.P, 2*0.01953, 0.00001)
	for i := range d {
		d[i] = -d[i]
	}
	assertNear(t, "the statistic the other way round", WilcoxonSignedRank(d).Statistic, 5, 0)
	assertNear(t, "p the other way round", WilcoxonSignedRank(d).P, got.P, 1e-15)
}

// The table holds the critical values for a two-sided test at 5 %: the largest value of the smaller
// rank sum that is significant (Wilcoxon and Wilcox, Some Rapid Approximate Statistical Procedures,
// 1964).
func TestSignedRankMatchesCriticalValueTable(t *testing.T) {
	for n, critical := range map[int]int{
		6:  0,
		7:  2,
		8:  3,
		9:  5,
		10: 8,
		11: 10,
		12: 13,
		13: 17,
		14: 21,
		15: 25,
		16: 29,
		17: 34,
		18: 40,
		19: 46,
		20: 52,
		25: 89,
	} {
		if p := WilcoxonSignedRank(differencesWithRankSum(n, critical)).P; !(p <= 0.05) {
			t.Errorf("%d differences with a rank sum of %d: p = %.4f, want at most 0.05", n, critical, p)
		}
		if p := WilcoxonSignedRank(differencesWithRankSum(n, critical+1)).P; !(p > 0.05) {
			t.Errorf("%d differences with a rank sum of %d: p = %.4f, want more than 0.05", n, critical+1, p)
		}
	}
}

// differencesWithRankSum returns the numbers 1 to n, with some of them negated so that the ranks of
// the negative numbers add up to sum. It negates the largest possible numbers first.
func differencesWithRankSum(n, sum int) []float64 {
	d := make([]float64, n)
	for i := n; i >= 1; i-- {
		d[i-1] = float64(i)
		if i <= sum {
			d[i-1] = -d[i-1]
			sum -= i
		}
	}
	return d
}

// The test compares the normal approximation with the exact p-value for 100 differences, with and
// without ties, at p above 0.001. The approximation may be at most 2% too low, since that causes
// false positives, and at most 15% too high. It tends to be too high because the normal
// distribution has slightly heavier tails. The continuity correction is also too large when groups
// of tied values differ in size.
func TestSignedRankNormalApproximationAccuracy(t *testing.T) {
	for _, shift := range []float64{0, 0.05, 0.1} {
		for _, resolution := range []float64{1e-9, 0.5} {
			s := rng.New(8, "signed rank", fmt.Sprint(shift, resolution))
			d := normalSample(&s, maxDifferencesForExactTest, shift)
			for i := range d {
				// Round to the middle of each step, so that no difference is zero.
				d[i] = (math.Floor(d[i]/resolution) + 0.5) * resolution
			}
			ranks, sum := doubledRanks(d)
			rankTotal := 0
			squares := 0.0
			for _, r := range ranks {
				rankTotal += r
				squares += float64(r) * float64(r)
			}
			deviation := max(2*sum-rankTotal, rankTotal-2*sum)
			got := WilcoxonSignedRank(append(d, 0)) // Append a zero difference, which the signed-rank test must ignore.
			if !got.Exact {
				t.Fatal("not exact at its greatest size")
			}
			normal := math.Erfc(float64(deviation-ranks[0]) / math.Sqrt(squares) / math.Sqrt2)
			if !(got.P >= 0.001) {
				t.Fatalf("p = %g is too small to say anything", got.P)
			}
			if ratio := normal / got.P; !(ratio >= 0.98 && ratio <= 1.15) {
				t.Errorf("shift %g, grain %g: the normal law's p is %g, the exact one %g",
					shift, resolution, normal, got.P)
			}
		}
	}
	// With more differences than the exact test supports, the normal approximation is used. This
	// case has 400 differences, of which 25 % are positive.
	many := make([]float64, 400)
	for i := range many {
		many[i] = 1
		if i%4 != 0 {
			many[i] = -1
		}
	}
	got := WilcoxonSignedRank(many)
	// With equal absolute values this is a sign test, whose exact p-value is 2 P(X <= 100) = 4.5e-24.
	if got.Exact || !(got.P > 0 && got.P <= 1e-20) {
		t.Errorf("100 of 400 signs: %v", got)
	}
}

func TestSignedRankEdgeCases(t *testing.T) {
	if got := WilcoxonSignedRank([]float64{0, 0}); !math.IsNaN(got.P) {
		t.Errorf("only zeros: %v, want no data", got)
	}
	inf := math.Inf(1)
	if got := WilcoxonSignedRank([]float64{inf, inf, 1, 2, 3, 4}); got.P != MinSignedRankP(6) || got.Statistic != 21 {
		t.Errorf("infinite differences: %v", got)
	}
	// With equal absolute values, the test reduces to the sign test. For 5 positive signs out of 6,
	// p = 2·7/64.
	assertNear(t, "p of equal sizes", WilcoxonSignedRank([]float64{1, 1, -1, 1, 1, 1}).P, 14./64, 1e-15)
	assertNear(t, "the least p of 5", MinSignedRankP(5), 0.0625, 0)
	assertNear(t, "the least p of 0", MinSignedRankP(0), 1, 0)
	assertNear(t, "the least p of 5 and 5", MinMannWhitneyP(5, 5),
		MannWhitney([]float64{1, 2, 3, 4, 5}, []float64{6, 7, 8, 9, 10}).P, 1e-12)
	assertNear(t, "the least p of nothing", MinMannWhitneyP(0, 5), 1, 0)
}

// For samples from the same distribution, the rank tests reject at the 5 % level as often as their
// exact distribution predicts, within four standard errors. For a shift of one standard deviation
// of the paired difference, the t-test has a power of 0.988 with 20 pairs. The signed-rank test has
// an asymptotic efficiency of 0.955 relative to the t-test, so its power should be at least 0.95,
// again within four standard errors.
func TestRankTestFalsePositiveRateAndPower(t *testing.T) {
	effort.Long(t)
	const n = 20
	s := rng.New(3, "tests", "size")
	// rejectionRate returns the fraction of simulated sample pairs for which test yields p <= 0.05.
	// Each value has its own noise with a standard deviation of 1. Both values of a pair also share
	// noise with a standard deviation of sharedStdDev, as with common random numbers. Values are
	// rounded to resolution to create ties.
	rejectionRate := func(runs int, shift, sharedStdDev, resolution float64, test func(a, b []float64) float64) float64 {
		k := 0.0
		for range runs {
			a, b := normalSample(&s, n, 0), normalSample(&s, n, shift)
			for i := range a {
				common := sharedStdDev * s.Norm()
				a[i], b[i] = math.Round((a[i]+common)/resolution)*resolution,
					math.Round((b[i]+common)/resolution)*resolution
			}
			if test(a, b) <= 0.05 {
				k++
			}
		}
		return k / float64(runs)
	}
	paired := func(a, b []float64) float64 {
		d := make([]float64, len(a))
		for i := range d {
			d[i] = b[i] - a[i]
		}
		return WilcoxonSignedRank(d).P
	}
	unpaired := func(a, b []float64) float64 { return MannWhitney(a, b).P }
	const fine, coarse = 1e-9, 2.
	// Use fewer runs for the unpaired Mann-Whitney test, because it is slower.
	pairedRuns := 2000
	unpairedRuns := 400
	tolerance := func(runs int) float64 { return 4 * math.Sqrt(0.05*0.95/float64(runs)) }
	// The expected false positive rate of the signed-rank test is 4.84% rather than 5%, because its
	// statistic is discrete. That is the probability that the smaller rank sum of 20 differences is
	// at most 52.
	assertNear(t, "the size of the signed-rank test", rejectionRate(pairedRuns, 0, 3, fine, paired), 0.0484,
		tolerance(pairedRuns))
	assertNear(t, "the size of Mann-Whitney's", rejectionRate(unpairedRuns, 0, 0, fine, unpaired), 0.05,
		tolerance(unpairedRuns))
	if got := rejectionRate(pairedRuns, 0, 3, coarse, paired); !(got <= 0.05+tolerance(pairedRuns)) {
		t.Errorf("the signed-rank test with many ties rejects %.4f of equal laws", got)
	}
	if got := rejectionRate(unpairedRuns, 0, 0, coarse, unpaired); !(got <= 0.05+tolerance(unpairedRuns)) {
		t.Errorf("Mann-Whitney's test with many ties rejects %.4f of equal laws", got)
	}
	// standard deviation of the difference between two values with independent unit noise
	const oneStdDevShift = math.Sqrt2
	if got := rejectionRate(pairedRuns, oneStdDevShift, 3, fine, paired); !(got >= 0.95-tolerance(pairedRuns)) {
		t.Errorf("the signed-rank test sees a shift of one deviation in %.3f, want at least 0.95", got)
	}
	// The noise shared within pairs hides the shift from the unpaired test.
	if got := rejectionRate(unpairedRuns, oneStdDevShift, 3, fine, unpaired); !(got <= 0.5) {
		t.Errorf("Mann-Whitney's test sees it in %.3f although pairs are spread three times as wide", got)
	}
}

// The expected values for the four hypotheses were computed by hand.
func TestHolmAdjust(t *testing.T) {
	got := HolmAdjustPValues([]float64{0.01, 0.04, 0.03, 0.005})
	want := []float64{0.03, 0.06, 0.06, 0.02}
	for i := range want {
		assertNear(t, fmt.Sprintf("the adjusted p of hypothesis %d", i), got[i], want[i], 1e-12)
	}
	if len(HolmAdjustPValues(nil)) != 0 {
		t.Error("nothing was adjusted to something")
	}
}

func TestMedian(t *testing.T) {
	inf := math.Inf(1)
	for _, c := range []struct {
		values []float64
		want   float64
	}{
		{[]float64{3}, 3}, {[]float64{4, 1, 3}, 3}, {[]float64{4, 1, 3, 2}, 2.5}, {[]float64{inf, 1, inf, inf}, inf},
	} {
		if got := Median(c.values); got != c.want {
			t.Errorf("the median of %v is %v, want %v", c.values, got, c.want)
		}
	}
	if got := Median(nil); !math.IsNaN(got) {
		t.Errorf("the median of nothing is %v", got)
	}
}
