package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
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
	reduced := mustParse(t, text)
	explicit := mustParse(t, text, "runs=20")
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

func TestDefaultRunsFallWithTheNumberOfIncidents(t *testing.T) {
	t.Parallel()
	const outage = "{at: 6 h, kind: zone_loss, target: zone a, duration: 10 min}"
	text := large.DistinctTopicsScenario(700, 10)
	runsWith := func(fault string) int { return mustParse(t, strings.Replace(text, outage, fault, 1)).Replications }
	one, zone := runsWith(outage), runsWith("{at: 6 h, kind: rolling_restart, target: zone a}")
	if all := runsWith("{at: 6 h, kind: rolling_restart}"); all >= zone || zone >= one {
		t.Errorf("an outage has %d runs, a restart of one zone %d, and a restart of all brokers %d", one, zone, all)
	}
	if n := runsWith(outage + ", {at: 7 h, kind: rolling_restart, target: members of g0}"); n != one {
		t.Errorf("a restart of consumers changes the runs from %d to %d", one, n)
	}
	if n := runsWith("{process: exponential, mtbf: 1 h, each: broker, kind: broker_crash, duration: 1 min}"); n != 6 {
		t.Errorf("hundreds of random crashes have %d runs, want 6", n)
	}
}
