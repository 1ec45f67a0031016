package result_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Every sentence has a wording that the reader does not know, or one that would mislead it.
func TestKindsAndFactsSurviveJSONWithAnyWording(t *testing.T) {
	t.Parallel()
	const words = "any wording"
	set := newExampleResult(t)
	set.Warnings = []diag.Warning{
		{Kind: diag.BrokersOverloaded, Text: words, Subject: "cpu", Detail: ", at noon", RunCountSuffix: "wording"},
		{Kind: diag.MeasurementDisturbed, Text: words, Number: 2, Detail: "late"},
		diag.FaultSkipped.Warning("repetition 3 was disturbed: no"),
	}
	set.About.Faults = nil
	for _, shipped := range scenarios.Embedded() {
		spec, problems := parse.Scenario(shipped.Name, shipped.Source, parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		for _, f := range result.NewAbout(spec).Faults {
			f.Words = words
			set.About.Faults = append(set.About.Faults, f)
		}
	}
	set.About.Random = []string{words}
	set.About.RandomKinds = []scenario.FaultKind{scenario.DiskLoss}
	set.Objectives[0].Words = words
	set.Objectives[0].Basis = result.ByProof
	set.Objectives[1].Words = "held in 2 of 2 runs"
	set.Objectives[1].Basis = result.ByEstimate
	set.Operator = []operator.Entry{{
		At: time.Second, Goal: words, State: words, Step: words,
		Facts: operator.EntryFacts{Step: operator.Replacement, ReplacedBroker: 2, IsHealthy: true},
	}}
	set.Cause = &result.Cause{
		Run:   1,
		Why:   words,
		Facts: result.CauseFacts{Form: result.NamesStall},
		Others: []result.OtherCause{
			{Why: words, Facts: result.CauseFacts{Form: result.NamesStall}},
			{Why: "g fell behind"},
		},
	}
	read, err := result.Read(strings.NewReader(mustWriteJSON(t, set)))
	if err != nil {
		t.Fatal(err)
	}
	factsOf := func(s *result.Set) []any {
		return []any{
			s.Warnings, s.About.Faults, s.About.RandomKinds, s.Objectives[0].Basis, s.Objectives[1].Basis,
			s.Operator, s.Cause.Facts, s.Cause.Others,
		}
	}
	for i, want := range factsOf(set) {
		if got := factsOf(read)[i]; !reflect.DeepEqual(got, want) {
			t.Errorf("read %#v, want %#v", got, want)
		}
	}
}

func TestWarningListsMustHaveEqualLengths(t *testing.T) {
	t.Parallel()
	for key, lists := range map[string]string{
		"warning_kinds": `"warning_kinds": ["a"]`,
		"warning_facts": `"warning_kinds": ["a", "b"], "warning_facts": [{}]`,
	} {
		text := `{"version": "1", "origin": "simulated", "metrics": {}, "warnings": ["x", "y"], ` + lists + "}"
		if _, err := result.Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("too few %s give the error %v", key, err)
		}
	}
}
