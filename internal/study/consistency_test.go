package study_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/consistency"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// checkAgreesWithItself checks a result and its summary for contradictions, and returns the summary.
func checkAgreesWithItself(t *testing.T, set *result.Set) string {
	t.Helper()
	var text strings.Builder
	err := render.WriteTerminal(&text, set, render.TerminalOptions{})
	if err := errors.Join(err, consistency.Check(set), consistency.CheckGroupSizes(set, text.String())); err != nil {
		t.Errorf("%v\n%s", err, &text)
	}
	return text.String()
}

func TestAutoscaledGroupAgreesWithItself(t *testing.T) {
	t.Parallel()
	set := runWith(
		t,
		"testdata/consistency/lag-exceeds-delivery-latency.yaml",
		study.Options{Model: models.Options{Plane: modelname.Flow}},
	)
	checkAgreesWithItself(t, set)
	lag := set.MeasuredWait("lag.time", wait.Max)
	if latency := set.MeasuredWait("delivery.latency", wait.Max); !slices.Equal(latency.Parts, lag.Parts) {
		t.Errorf("the longest latency consists of %v, but the peak lag of %v", latency.Parts, lag.Parts)
	}
}

func TestYearOfAMirrorGetsAVerdict(t *testing.T) {
	t.Parallel()
	set := mustRunWithoutCause(t, "testdata/consistency/year-of-a-mirror.yaml")
	checkAgreesWithItself(t, set)
	if o := &set.Objectives[0]; o.Verdict == result.NoData {
		t.Errorf("no verdict: %s", o.Words)
	}
}

func TestYearOfAPipelineIsExplained(t *testing.T) {
	t.Parallel()
	set := runWith(t, "../../models/testdata/regressions/year-of-wiped-copies.yaml", study.Options{})
	checkAgreesWithItself(t, set)
	if set.Cause == nil || set.Cause.Why == "" {
		t.Errorf("the cause is %+v", set.Cause)
	}
}

const onlyTheYearLoses = "testdata/consistency/only-the-year-loses.yaml"

func TestHeadlineDoesNotDenyTheLossBelowIt(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, objective := range map[string]string{
		"year":       "durability.acked.nines{period=year} >= 1",
		"worst case": "loss.worst.acked{faults=1} < 1000000000",
		"neither":    "records.lost.acked == 0",
	} {
		set := mustRunWithoutCause(t, onlyTheYearLoses, "objectives=['"+objective+"']")
		headline, _, _ := strings.Cut(checkAgreesWithItself(t, set), "\n\n")
		messages.Check(t, name, headline)
	}
}

func TestOperatorKeepsTheNines(t *testing.T) {
	t.Parallel()
	const nines = "durability.acked.nines{period=year}"
	want := mustMean(t, mustRunWithoutCause(t, onlyTheYearLoses), nines)
	for _, restart := range []string{"in_sync", "strimzi"} {
		set := mustRunWithoutCause(t, onlyTheYearLoses, "cluster.operator.restart="+restart)
		if got := mustMean(t, set, nines); got != want {
			t.Errorf("%v nines with restart: %s, and %v without an operator", got, restart, want)
		}
	}
}

const rollDoesNotWait = "testdata/consistency/roll-does-not-wait.yaml"

func TestRollingRestartWithoutWaitingFails(t *testing.T) {
	t.Parallel()
	spec, err := kafkasim.Load(rollDoesNotWait)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return p.Kind == diag.RestartDoesNotWait }) {
		t.Errorf("the scenario has only the warnings %v", spec.Warnings)
	}
	if o := &mustRunWithoutCause(t, rollDoesNotWait).Objectives[0]; o.Verdict != fail {
		t.Errorf("%s: %s", o.Verdict, o.Words)
	}
}

// A broker misses 60 MB in 30 s. With 3 MB/s to spare, it needs about 20 s to catch up.
func TestWarnsOnceIfABrokerStopsTooEarly(t *testing.T) {
	t.Parallel()
	for override, want := range map[string]int{
		"faults.0.pause=0 s": 1, "faults.0.pause=2 s": 1, "faults.0.pause=1 min": 0,
		"cluster.operator.restart=in_sync": 0,
	} {
		for _, model := range []string{modelname.Batch, modelname.Flow} {
			set := runWith(
				t,
				rollDoesNotWait,
				study.Options{Model: models.Options{Plane: model}, Skip: withoutCause},
				override,
				"runs=1",
				"objectives=[]",
				"duration=3 min",
				"faults.0.at=10 s",
				"faults.0.duration=30 s",
				"producers.shop.rate=20/s",
				"producers.shop.record_size=100 KB",
				"cluster.hardware={profile: i3en.2xlarge, network: 5 MB/s}",
			)
			got := slices.DeleteFunc(
				set.Warnings,
				func(w diag.Warning) bool { return w.Kind != diag.RestartDoesNotWait },
			)
			if len(got) != want {
				t.Errorf("%s model with %s: got %q, want %d warnings", model, override, got, want)
			}
		}
	}
}
