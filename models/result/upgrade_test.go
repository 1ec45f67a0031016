package result_test

import (
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestWarningsOfFormat1GetAKind(t *testing.T) {
	t.Parallel()
	const onset, runs = ", first about 1 h into the run", " (in 1 of 3 runs)"
	overload := diag.Warning{Kind: diag.BrokersOverloaded, Subject: "network in", Detail: onset, RunCountSuffix: runs}
	for text, want := range map[string]diag.Warning{
		"1 broker is overloaded (bottleneck: network in)" + onset + runs: overload,
		"1 broker gets more than its network in can do" + onset + runs:   overload,
		"3 brokers get more than their network in can do" + onset + runs: overload,
		"repetition 2 was disturbed: it was late: 3 s (twice) (in 1 of 3 replications)": {
			Kind:           diag.MeasurementDisturbed,
			Number:         2,
			Detail:         "it was late: 3 s (twice)",
			RunCountSuffix: " (in 1 of 3 replications)",
		},
		"the throttle of 1 MB/s is below the traffic, so the reassignment never finishes": {
			Kind: diag.ThrottleTooLow,
		},
		"the reassign of line 9 had not finished when the load ended, so reassign.time has no value": {
			Kind: diag.ReassignmentUnfinished,
		},
		"a broker stopped because its disk was full": {
			Kind: diag.Unclassified,
		},
	} {
		want.Text = text
		if got := result.UpgradeWarnings([]string{text})[0]; got != want {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}

// Results of format 1 may have only sentences. Their wordings here must never be edited.
func TestResultOfFormat1GetsFacts(t *testing.T) {
	t.Parallel()
	const stored = `{"version": "1", "origin": "simulated", "replications": 1,
"about": {"duration": 60, "warmup": 0, "faults": [{"at": 5, "until": null, "words": "consumer crash: member 1 of up"}]},
"metrics": {}, "warnings": ["1 broker gets more than its disk can do"], "waits": [{"metric": "lag.time"}],
"objectives": [{"verdict": "fail", "ci95": [null, null], "words": "exceeded in 1 of 1 run; run 1 had 2"}],
"operator": [{"at": 0, "state": "all is well", "step": "nothing"}, {"at": 9, "state": "1 broker gone", "step": "replace broker 2"}],
"cause": {"run": 1, "why": "down fell behind when member 1 of up was killed at 5 s",
  "others": [{"why": "writes stalled for up to 9 s (topic orders)"}]}}`
	set, err := result.Read(strings.NewReader(stored))
	if err != nil {
		t.Fatal(err)
	}
	fault := set.About.Faults[0]
	got := []any{
		fault.Kind, fault.Target, set.Objectives[0].Basis, set.Operator[0].Facts, set.Operator[1].Facts,
		set.Cause.Facts, set.Cause.Others[0].Facts,
		set.Warnings[0].Kind, set.Waits[0].Statistic, math.IsNaN(set.Objectives[0].Limit),
	}
	want := []any{
		scenario.ConsumerCrash, "member 1 of up", result.ByExceedingRuns,
		operator.EntryFacts{Step: operator.Idle, IsHealthy: true},
		operator.EntryFacts{Step: operator.Replacement, ReplacedBroker: 2},
		result.CauseFacts{Form: "lag"},
		result.CauseFacts{Form: result.NamesStall},
		diag.BrokersOverloaded, wait.Max, true,
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	written := mustWriteJSON(t, set)
	if again, err := result.Read(strings.NewReader(written)); err != nil || mustWriteJSON(t, again) != written {
		t.Errorf("the upgraded result changes when it is read again (%v):\n%s", err, written)
	}
}
