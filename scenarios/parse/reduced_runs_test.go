package parse

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/large"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestLargeScenarioHasFewerRunsUnlessItSetsThem(t *testing.T) {
	t.Parallel()
	isWarned := func(s *scenario.Spec) bool {
		return slices.ContainsFunc(s.Warnings, func(p scenario.Problem) bool { return p.Kind == diag.FewerRuns })
	}
	if small := mustParse(t, large.DistinctTopicsScenario(100, 10)); small.Replications != 20 || isWarned(small) {
		t.Errorf("100 topics have %d runs and the warnings %v", small.Replications, small.Warnings)
	}
	text := large.DistinctTopicsScenario(700, 10)
	reduced, explicit := mustParse(t, text), mustParse(t, text, "runs=20")
	if n := reduced.Replications; n < 6 || n >= 20 || !isWarned(reduced) {
		t.Errorf("700 topics have %d runs and the warnings %v", n, reduced.Warnings)
	}
	if explicit.Replications != 20 || isWarned(explicit) {
		t.Errorf("runs: 20 gives %d runs and the warnings %v", explicit.Replications, explicit.Warnings)
	}
	if reduced.SHA256 != explicit.SHA256 {
		t.Error("the reduced number of runs changes the hash")
	}
}
