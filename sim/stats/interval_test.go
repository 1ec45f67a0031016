package stats

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/sim/rng"
)

func assertNear(t *testing.T, label string, got, want, tolerance float64) {
	t.Helper()
	if !(math.Abs(got-want) <= tolerance) {
		t.Errorf("%s = %.8g, want %.8g", label, got, want)
	}
}

// The expected values are from Newcombe, Two-sided confidence intervals for the single proportion,
// Statistics in Medicine 17 (1998), table I, which gives four decimals.
func TestClopperPearsonMatchesPublishedValues(t *testing.T) {
	for _, c := range []struct {
		k, n int
		want Interval
	}{
		{81, 263, Interval{0.2527, 0.3676}},
		{15, 148, Interval{0.0578, 0.1617}},
		{0, 20, Interval{0, 0.1684}},
		{1, 29, Interval{0.0009, 0.1776}},
	} {
		got := ClopperPearsonInterval(c.k, c.n, 0.95)
		assertNear(t, "low", got.Low, c.want.Low, 0.00005001)
		assertNear(t, "high", got.High, c.want.High, 0.00005001)
	}
	if got := ClopperPearsonInterval(0, 0, 0.95); got != (Interval{0, 1}) {
		t.Errorf("without trials: %v", got)
	}
	none := ClopperPearsonInterval(0, 30, 0.95)
	all := ClopperPearsonInterval(30, 30, 0.95)
	if none.Low != 0 || all.High != 1 {
		t.Errorf("none of 30: %v, all of 30: %v", none, all)
	}
	assertNear(t, "mirror image", all.Low, 1-none.High, 1e-12)
	// With no successes, the upper bound has the closed form 1 − (α/2)^(1/n).
	assertNear(t, "Clopper-Pearson of 0 of 20", ClopperPearsonInterval(0, 20, 0.95).High, 1-math.Pow(0.025, 1./20),
		1e-12)
}

// The test sums the binomial probabilities of all outcomes whose interval contains p. Nothing is
// simulated, so the tolerance covers only rounding.
func TestClopperPearsonCoverage(t *testing.T) {
	const n = 40
	minCoverage := 1.0
	for p := 0.005; p < 1; p += 0.005 {
		coverage := 0.0
		for k := range n + 1 {
			mass := binomialCDF(k, n, p)
			if k > 0 {
				mass -= binomialCDF(k-1, n, p)
			}
			if ClopperPearsonInterval(k, n, 0.95).Contains(p) {
				coverage += mass
			}
		}
		minCoverage = min(minCoverage, coverage)
	}
	if !(minCoverage >= 0.95-1e-9) {
		t.Errorf("Clopper-Pearson covers with %.4f somewhere", minCoverage)
	}
}

func TestZeroEventUpperBound(t *testing.T) {
	assertNear(t, "bound at 1 trial", ZeroEventUpperBound(1, 0.95), 0.95, 1e-15)
	assertNear(t, "bound at 2 trials", ZeroEventUpperBound(2, 0.95), 1-math.Sqrt(0.05), 1e-15)
	assertNear(t, "bound at 1e9 trials, rule of three", ZeroEventUpperBound(1_000_000_000, 0.95)*1e9, -math.Log(0.05),
		1e-8)
	if got := ZeroEventUpperBound(0, 0.95); got != 1 {
		t.Errorf("bound without trials = %g", got)
	}
	// An event whose probability equals the bound occurs in none of the trials with probability
	// exactly α.
	assertNear(t, "α", math.Pow(1-ZeroEventUpperBound(37, 0.9), 37), 0.1, 1e-14)
}

func TestMeanInterval(t *testing.T) {
	// The mean is 3, the standard error is √(2.5/5), and t(0.975, 4) = 2.776445105.
	i := MeanInterval([]float64{1, 2, 3, 4, 5}, 0.95)
	assertNear(t, "low", i.Low, 3-2.776445105*math.Sqrt(0.5), 1e-8)
	assertNear(t, "high", i.High, 3+2.776445105*math.Sqrt(0.5), 1e-8)
	for _, values := range [][]float64{nil, {7}} {
		if got := MeanInterval(values, 0.95); got != UnboundedInterval() {
			t.Errorf("interval of %v = %v, want it unbounded", values, got)
		}
	}
	if got := MeanInterval([]float64{7, 7, 7}, 0.95); got != (Interval{7, 7}) {
		t.Errorf("interval of equal values = %v", got)
	}
	if UnboundedInterval().Contains(math.NaN()) || !UnboundedInterval().Contains(1e300) {
		t.Error("Contains")
	}
}

// measureCoverage returns the fraction of 4,000 simulated samples whose interval contains the true
// value. Its standard error is √(0.95 × 0.05/4000) = 0.0034, so four standard errors are 0.014.
func measureCoverage(name string, truth float64, interval func(s *rng.Stream) Interval) float64 {
	const samples = 4000
	s := rng.New(1, "coverage", name)
	hits := 0
	for range samples {
		if interval(&s).Contains(truth) {
			hits++
		}
	}
	return float64(hits) / samples
}

func TestConfidenceIntervalCoverage(t *testing.T) {
	normal := func(n int) func(s *rng.Stream) []float64 {
		return func(s *rng.Stream) []float64 {
			values := make([]float64, n)
			for i := range values {
				values[i] = s.Norm()
			}
			return values
		}
	}
	assertNear(t, "coverage of a mean of 5", measureCoverage("mean", 0, func(s *rng.Stream) Interval {
		return MeanInterval(normal(5)(s), 0.95)
	}), 0.95, 0.014)
	// Each of 30 simulated runs has a denominator of 50 to 150, and a numerator that is 5% to 15%
	// of it. With only 30 runs, RatioInterval's approximation (the delta method) loses up to one
	// percentage point of coverage. The test therefore accepts a coverage that is 0.01 lower than
	// usual.
	ratio := measureCoverage("ratio", 0.1, func(s *rng.Stream) Interval {
		var numerators, denominators []float64
		for range 30 {
			n := 50 + float64(s.IntN(101))
			p := 0.05 + 0.1*s.Float64()
			denominators = append(denominators, n)
			numerators = append(numerators, n*p)
		}
		return RatioInterval(numerators, denominators, 0.95)
	})
	assertNear(t, "coverage of a ratio", ratio, 0.945, 0.019)
	// The 2nd and 9th of 10 sorted values enclose the median with probability 1 − 2·11/2¹⁰ =
	// 0.9785.
	assertNear(t, "coverage of a median of 10", measureCoverage("median", 0, func(s *rng.Stream) Interval {
		return QuantileInterval(normal(10)(s), 0.5, 0.95)
	}), 0.9785, 0.010)
}

func TestRatioInterval(t *testing.T) {
	// If all denominators are 1, the ratio interval equals the interval of the mean.
	numerators := []float64{1, 2, 3, 4, 5}
	ones := []float64{1, 1, 1, 1, 1}
	got := RatioInterval(numerators, ones, 0.95)
	want := MeanInterval(numerators, 0.95)
	assertNear(t, "low", got.Low, want.Low, 1e-12)
	assertNear(t, "high", got.High, want.High, 1e-12)
	// Computed by hand: the ratio is 6/6 = 1, the residuals are −1, 0 and 1, s² = 1, the mean
	// denominator is 2, and t(0.975, 2) = 4.302652730.
	got = RatioInterval([]float64{1, 2, 3}, []float64{2, 2, 2}, 0.95)
	assertNear(t, "half width", got.High-1, 4.302652730*math.Sqrt(1./3)/2, 1e-8)
	if got := RatioInterval([]float64{1}, []float64{2}, 0.95); got != UnboundedInterval() {
		t.Errorf("of one pair: %v", got)
	}
	if got := RatioInterval([]float64{0, 0}, []float64{0, 0}, 0.95); got != UnboundedInterval() {
		t.Errorf("of 0/0: %v", got)
	}
	if got := RatioInterval([]float64{0, 0}, []float64{5, 7}, 0.95); got != (Interval{0, 0}) {
		t.Errorf("of no event: %v", got)
	}
}
