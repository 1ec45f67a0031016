package simulated

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func mustParse(t *testing.T, source string, flags ...string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for _, flag := range flags {
		o, err := parse.OverrideFlag(flag)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}

	spec, problems := parse.Scenario("test.yaml", []byte(source), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(parse.RenderProblems([]byte(source), problems))
	}
	return spec
}

func readCase(t *testing.T, name string, flags ...string) *scenario.Spec {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return mustParse(t, string(text), flags...)
}

func TestFlushingProtectsOnlyWhatTheNextLeaderHas(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]int{
		"producers.p.config.acks=1": 0, "producers.p.config.acks=all": 2, "topics.t.replication_factor=1": 2,
	} {
		spec := readCase(t, "flush-acks-1", flag)
		level := weakestGuaranteeLevel(guarantee.ForScenario(spec), guarantee.PowerLossSafety)
		if lost := measure(t, spec, truncated); level != want || (lost > 0) != (want == 0) {
			t.Errorf("%s: level %d with %g truncated records, want level %d", flag, level, lost, want)
		}
	}
}

func TestCleanElectionsStateTheirException(t *testing.T) {
	t.Parallel()
	spec := readCase(t, "clean-leader")
	if !(measure(t, spec, "elections.unclean") > 0) {
		t.Error("no election is unclean")
	}
	all := guarantee.ForScenario(spec)
	g := all[slices.IndexFunc(all, func(g guarantee.Guarantee) bool { return g.Kind == guarantee.CleanElections })]
	promise, _ := g.Summary("rack")
	golden.NewMessages(t).Check(t, "summary", promise)
}

func TestStallBoundAllowsForBothBackoffs(t *testing.T) {
	t.Parallel()
	checkStallBound(t, readCase(t, "stall-above-its-bound"))
}
