package result_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestWarningsOfEarlierReleasesGetAKind(t *testing.T) {
	t.Parallel()
	const onset, runs = ", first about 1 h into the run", " (in 1 of 3 runs)"
	overload := diag.Warning{Kind: diag.BrokersOverloaded, Subject: "network in", Detail: onset, RunCountSuffix: runs}
	for text, want := range map[string]diag.Warning{
		"1 broker is overloaded (bottleneck: network in)" + onset + runs: overload,
		"1 broker gets more than its network in can do" + onset + runs:   overload,
		"3 brokers get more than their network in can do" + onset + runs: overload,
		"repetition 2 was disturbed: it was late: 3 s (twice) (in 1 of 3 replications)": {
			Kind: diag.MeasurementDisturbed, Number: 2, Detail: "it was late: 3 s (twice)", RunCountSuffix: " (in 1 of 3 replications)",
		},
		"the throttle of 1 MB/s is below the traffic, so the reassignment never finishes":            {Kind: diag.ThrottleTooLow},
		"the reassign of line 9 had not finished when the load ended, so reassign.time has no value": {Kind: diag.ReassignmentUnfinished},
		"a broker stopped because its disk was full":                                                 {Kind: diag.Unclassified},
	} {
		want.Text = text
		if got := result.ParseStoredWarnings([]string{text}, nil)[0]; got != want {
			t.Errorf("got %#v, want %#v", got, want)
		}
	}
}

// The JSON has no key for the repetition and the reason of a disturbance, so this test fails if its
// warning is reworded and the reader does not recognize the new wording.
func TestWarningsSurviveJSON(t *testing.T) {
	t.Parallel()
	run := resulttest.NewRunBuilder().Build(0)
	run.AddWarnings(diag.BrokersOverloaded.Warning("any wording"), result.DisturbedMeasurementWarning(1, "late: 3 s (twice)"))
	b := result.NewBuilder(resulttest.NewExampleHeader())
	for _, r := range []result.Replication{run, resulttest.NewRunBuilder().Build(1)} {
		if err := b.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	set := b.Build()
	text := mustWriteJSON(t, set)
	read, err := result.Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(read.Warnings, set.Warnings) || !read.HasOverloadedBrokers() {
		t.Errorf("read %#v, want %#v", read.Warnings, set.Warnings)
	}
	_, err = result.Read(strings.NewReader(strings.Replace(text, `"brokers_overloaded",`, "", 1)))
	if err == nil || !strings.Contains(err.Error(), "warning_kinds") {
		t.Errorf("a result with too few kinds gives the error %v", err)
	}
}

// The JSON stores only the words of a fault. A report must describe it alike before and after storing.
func TestStoredFaultsAreDescribedLikeThoseOfTheScenario(t *testing.T) {
	t.Parallel()
	for _, shipped := range scenarios.Embedded() {
		spec, problems := scenarios.Parse(shipped.Name, shipped.Source, nil)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		for i := range spec.Faults {
			want := result.NewFault(spec, &spec.Faults[i])
			about := result.About{Faults: []result.Fault{{Words: want.Words}}}
			about.RestoreFaultKinds()
			got := &about.Faults[0]
			if got.Kind != want.Kind || got.Describe() != want.Describe() || got.SetsUncleanElection != want.SetsUncleanElection {
				t.Errorf("%s: restored %+v, want %+v", shipped.Name, got, want)
			}
		}
	}
}
