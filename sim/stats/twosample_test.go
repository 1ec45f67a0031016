package stats

import (
	"fmt"
	"math"
	"math/bits"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// permutationTestPValue computes an exact p-value by enumeration: the fraction of all splits of the pooled
// values into samples of the original sizes for which isExtreme is true.
func permutationTestPValue(a, b []float64, isExtreme func(a, b []float64) bool) float64 {
	pooled := append(append([]float64{}, a...), b...)
	hits := 0.0
	total := 0.0
	for set := range uint64(1) << len(pooled) {
		if bits.OnesCount64(set) != len(a) {
			continue
		}
		var x, y []float64
		for i, v := range pooled {
			if set>>i&1 == 1 {
				x = append(x, v)
			} else {
				y = append(y, v)
			}
		}
		total++
		if isExtreme(x, y) {
			hits++
		}
	}
	return hits / total
}

func normalSample(s *rng.Stream, n int, shift float64) []float64 {
	values := make([]float64, n)
	for i := range values {
		values[i] = s.Norm() + shift
	}
	return values
}

func TestExactMannWhitneyPValueMatchesBruteForce(t *testing.T) {
	s := rng.New(1, "tests", "samples")
	for _, size := range [][2]int{{1, 1}, {1, 6}, {3, 4}, {5, 5}, {6, 4}, {7, 6}} {
		for _, shift := range []float64{0, 1, 3} {
			a := normalSample(&s, size[0], 0)
			b := normalSample(&s, size[1], shift)
			label := fmt.Sprintf("%d and %d values, shift %g", size[0], size[1], shift)
			u := MannWhitney(a, b)
			middle := float64(size[0]*size[1]) / 2
			assertNear(t, "Mann-Whitney's p of "+label, u.P, min(permutationTestPValue(a, b, func(x, y []float64) bool {
				return math.Abs(MannWhitney(x, y).Statistic-middle) >= math.Abs(u.Statistic-middle)-1e-9
			}), 1), 1e-12)
			if !u.Exact {
				t.Errorf("%s: not exact", label)
			}
		}
	}
}

// The data on the permeability of the amnion are from Hollander and Wolfe, Nonparametric
// Statistical Methods (1973), page 69: U = 35, one-sided p = 0.1272. This is also an example of R's
// wilcox.test.
func TestMannWhitneyMatchesPublishedExample(t *testing.T) {
	term := []float64{0.80, 0.83, 1.89, 1.04, 1.45, 1.38, 1.91, 1.64, 0.73, 1.46}
	early := []float64{1.15, 0.88, 0.90, 0.74, 1.21}
	got := MannWhitney(term, early)
	assertNear(t, "U", got.Statistic, 35, 0)
	assertNear(t, "p", got.P, 2*0.1272, 0.0001)
	assertNear(t, "U the other way round", MannWhitney(early, term).Statistic, 15, 0)
	assertNear(t, "p the other way round", MannWhitney(early, term).P, got.P, 1e-12)
}

// The p-value with ties must equal the one from enumerating all permutations.
func TestMannWhitneyWithTies(t *testing.T) {
	a, b := []float64{1, 2, 2, 3, 3, 4, 5}, []float64{2, 3, 4, 4, 6, 7}
	got := MannWhitney(a, b)
	middle := 7 * 6 / 2.
	want := permutationTestPValue(a, b, func(x, y []float64) bool {
		return math.Abs(MannWhitney(x, y).Statistic-middle) >= math.Abs(got.Statistic-middle)-1e-9
	})
	assertNear(t, "p with ties", got.P, want, 1e-12)
	if !got.Exact {
		t.Error("p with ties is not exact")
	}
	// With three values per sample, the p-value cannot be below 2/20, however clearly the samples
	// differ.
	if got := MannWhitney([]float64{0, 0, 0}, []float64{1, 1, 1}); got.P != 0.1 {
		t.Errorf("three against three: %v", got)
	}
	if got := MannWhitney([]float64{1, 1, 1}, []float64{1, 1}); got.P != 1 || got.Statistic != 3 {
		t.Errorf("equal values: %v", got)
	}
}

// Under the null hypothesis, p <= α occurs with a probability close to α, within four standard
// errors.
func TestMannWhitneyHoldsSignificanceLevel(t *testing.T) {
	effort.Long(t)
	s := rng.New(1, "tests", "level")
	samples := 1000.0
	tolerance := 4 * math.Sqrt(0.05*0.95/samples)
	for _, c := range []struct {
		name string
		test func(shift float64) TestResult
	}{
		{
			"Mann-Whitney, exact",
			func(d float64) TestResult { return MannWhitney(normalSample(&s, 20, 0), normalSample(&s, 15, d)) },
		},
		{
			"Mann-Whitney",
			func(d float64) TestResult { return MannWhitney(normalSample(&s, 40, 0), normalSample(&s, 30, d)) },
		},
	} {
		rejected := 0
		detected := 0
		for range int(samples) {
			if c.test(0).P <= 0.05 {
				rejected++
			}
			if c.test(2).P <= 0.0001 {
				detected++
			}
		}
		if level := float64(rejected) / samples; !(math.Abs(level-0.05) <= tolerance) {
			t.Errorf("%s: rejects with probability %.4f at level 0.05", c.name, level)
		}
		// Samples of this size should reveal a shift of two standard deviations.
		if power := float64(detected) / samples; !(power >= 0.8) {
			t.Errorf("%s: finds a large difference with probability %.3f only", c.name, power)
		}
	}
}

func TestMannWhitneyOnEmptySampleReturnsNaN(t *testing.T) {
	if r := MannWhitney(nil, []float64{1}); !math.IsNaN(r.P) || !math.IsNaN(r.Statistic) {
		t.Errorf("the test of nothing gives %v", r)
	}
}
