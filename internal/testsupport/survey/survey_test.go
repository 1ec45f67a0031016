package survey

import (
	"slices"
	"testing"
)

// A failureRecorder records a failure instead of failing the test.
type failureRecorder struct {
	testing.TB
	hasFailed bool
}

func (r *failureRecorder) Errorf(string, ...any) { r.hasFailed = true }

func TestRegressionTestFailsUnlessGapsAreAsListed(t *testing.T) {
	t.Setenv(firstSeedVariable, "")
	s := New(t, Range(1, 2), Gaps{{1, "agrees"}: "lag"})
	for _, c := range []struct {
		seed  int
		gap   string
		fails bool
	}{{1, "lag", false}, {1, "lag, loss", true}, {1, "", true}, {2, "", false}, {2, "lag", true}} {
		r := &failureRecorder{TB: t}
		s.Check(r, c.seed, "agrees", c.gap)
		if r.hasFailed != c.fails {
			t.Errorf("seed %d with the gap %q: failed = %t, want %t", c.seed, c.gap, r.hasFailed, c.fails)
		}
	}
}

func TestMeasurementCountsGapsOfFreshSeeds(t *testing.T) {
	t.Setenv(firstSeedVariable, "70")
	t.Setenv(seedCountVariable, "2")
	s := New(t, Range(1, 5), nil)
	s.Check(t, 70, "agrees", "lag")
	s.Check(t, 71, "agrees", "")
	if !slices.Equal(s.Seeds, []int{70, 71}) || s.held["agrees"] != 1 || s.checked["agrees"] != 2 {
		t.Errorf("the seeds are %v, and %v of %v hold", s.Seeds, s.held, s.checked)
	}
}
