package stats

import (
	"fmt"
	"math"
	"math/bits"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// arrangements is the naive twin of an exact test: the share of all ways to
// call n of the pooled values a, whose statistic is at least extreme.
func arrangements(a, b []float64, extreme func(a, b []float64) bool) float64 {
	pooled := append(append([]float64{}, a...), b...)
	hits, all := 0.0, 0.0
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
		all++
		if extreme(x, y) {
			hits++
		}
	}
	return hits / all
}

func sample(s *rng.Stream, n int, shift float64) []float64 {
	values := make([]float64, n)
	for i := range values {
		values[i] = s.Norm() + shift
	}
	return values
}

func TestExactTestsEqualEnumeration(t *testing.T) {
	s := rng.New(1, "tests", "samples")
	for _, size := range [][2]int{{1, 1}, {1, 6}, {3, 4}, {5, 5}, {6, 4}, {7, 6}} {
		for _, shift := range []float64{0, 1, 3} {
			a, b := sample(&s, size[0], 0), sample(&s, size[1], shift)
			what := fmt.Sprintf("%d and %d values, shift %g", size[0], size[1], shift)
			u := MannWhitney(a, b)
			middle := float64(size[0]*size[1]) / 2
			near(t, "Mann-Whitney's p of "+what, u.P, min(arrangements(a, b, func(x, y []float64) bool {
				return math.Abs(MannWhitney(x, y).Statistic-middle) >= math.Abs(u.Statistic-middle)-1e-9
			}), 1), 1e-12)
			if !u.Exact {
				t.Errorf("%s: not exact", what)
			}
		}
	}
}

// TestMannWhitneyAsPublished: Hollander and Wolfe, Nonparametric Statistical
// Methods (1973), page 69, permeability of the amnion: U = 35, one-sided
// p = 0.1272 (also the example of R's wilcox.test).
func TestMannWhitneyAsPublished(t *testing.T) {
	term := []float64{0.80, 0.83, 1.89, 1.04, 1.45, 1.38, 1.91, 1.64, 0.73, 1.46}
	early := []float64{1.15, 0.88, 0.90, 0.74, 1.21}
	got := MannWhitney(term, early)
	near(t, "U", got.Statistic, 35, 0)
	near(t, "p", got.P, 2*0.1272, 0.0001)
	near(t, "U the other way round", MannWhitney(early, term).Statistic, 15, 0)
	near(t, "p the other way round", MannWhitney(early, term).P, got.P, 1e-12)
}

// TestMannWhitneyWithTies compares with all arrangements.
func TestMannWhitneyWithTies(t *testing.T) {
	a, b := []float64{1, 2, 2, 3, 3, 4, 5}, []float64{2, 3, 4, 4, 6, 7}
	got := MannWhitney(a, b)
	middle := 7 * 6 / 2.
	want := arrangements(a, b, func(x, y []float64) bool {
		return math.Abs(MannWhitney(x, y).Statistic-middle) >= math.Abs(got.Statistic-middle)-1e-9
	})
	near(t, "p with ties", got.P, want, 1e-12)
	if !got.Exact {
		t.Error("p with ties is not exact")
	}
	// Three against three can show no less than 2/20, however clear it looks.
	if got := MannWhitney([]float64{0, 0, 0}, []float64{1, 1, 1}); got.P != 0.1 {
		t.Errorf("three against three: %v", got)
	}
	if got := MannWhitney([]float64{1, 1, 1}, []float64{1, 1}); got.P != 1 || got.Statistic != 3 {
		t.Errorf("equal values: %v", got)
	}
}

// TestTestsKeepTheirLevel: under the hypothesis p <= α comes up with
// probability α at most, and hardly less: within four standard errors.
func TestTestsKeepTheirLevel(t *testing.T) {
	effort.Slow(t)
	s := rng.New(1, "tests", "level")
	samples := float64(effort.Choose(0, 1000, 2000))
	slack := 4 * math.Sqrt(0.05*0.95/samples)
	for _, c := range []struct {
		name string
		test func(shift float64) TestResult
	}{
		{"Mann-Whitney, exact", func(d float64) TestResult { return MannWhitney(sample(&s, 20, 0), sample(&s, 15, d)) }},
		{"Mann-Whitney", func(d float64) TestResult { return MannWhitney(sample(&s, 40, 0), sample(&s, 30, d)) }},
	} {
		rejected, found := 0, 0
		for range int(samples) {
			if c.test(0).P <= 0.05 {
				rejected++
			}
			if c.test(2).P <= 0.0001 {
				found++
			}
		}
		if level := float64(rejected) / samples; math.Abs(level-0.05) > slack {
			t.Errorf("%s: rejects with probability %.4f at level 0.05", c.name, level)
		}
		// Two standard deviations apart, samples of this size are told apart.
		if power := float64(found) / samples; power < 0.8 {
			t.Errorf("%s: finds a large difference with probability %.3f only", c.name, power)
		}
	}
}

func TestNoDataIsNoResult(t *testing.T) {
	if r := MannWhitney(nil, []float64{1}); !math.IsNaN(r.P) || !math.IsNaN(r.Statistic) {
		t.Errorf("the test of nothing gives %v", r)
	}
}
