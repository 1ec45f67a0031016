package survey

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// A recorder records a failure and the log instead of passing them to the test.
type recorder struct {
	testing.TB
	hasFailed bool
	log       string
}

func (r *recorder) Errorf(string, ...any) { r.hasFailed = true }

func (r *recorder) Logf(format string, args ...any) { r.log += fmt.Sprintf(format+"\n", args...) }

// twoSeeds is declared outside the tests, or command suite would take them for surveys.
var twoSeeds = effort.Counts{First: 1, Quick: 2}

func TestFixedSeedsFailUnlessGapsAreAsListed(t *testing.T) {
	t.Setenv(effort.Variable, effort.QuickTarget)
	s := New(t, twoSeeds)
	s.known = []knownGap{{seed: 1, property: "agrees", gap: "lag"}}
	for _, c := range []struct {
		seed  int
		gap   string
		fails bool
	}{{1, "lag", false}, {1, "lag, loss", true}, {1, "", true}, {2, "", false}, {2, "lag", true}} {
		r := &recorder{TB: t}
		s.Check(r, c.seed, "agrees", c.gap)
		if r.hasFailed != c.fails {
			t.Errorf("seed %d with the gap %q: failed = %t, want %t", c.seed, c.gap, r.hasFailed, c.fails)
		}
	}
}

func TestMeasurementCountsGapsOfFreshSeeds(t *testing.T) {
	t.Setenv(effort.Variable, effort.MeasureTarget(70, 2))
	var r recorder
	t.Run("block", func(t *testing.T) {
		r.TB = t
		s := New(&r, twoSeeds)
		if !slices.Equal(s.Seeds, []int{70, 71}) {
			t.Errorf("the seeds are %v", s.Seeds)
		}
		s.Check(t, 70, "agrees", "lag")
		s.Check(t, 71, "agrees", "")
	})

	rates := Rates{}
	rates.AddLog(r.log + r.log)
	if got := rates["block: agrees"]; got != (Rate{Held: 2, Checked: 4}) {
		t.Errorf("two such blocks have the rates %v", rates)
	}
}
