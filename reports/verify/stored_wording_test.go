package verify

import (
	"reflect"
	"testing"
)

// Verifications of earlier releases have only sentences. Their wordings here must never be edited.
func TestOnlyScenarioWithoutStoredFactsDerivesThemFromWords(t *testing.T) {
	t.Parallel()
	s := ScenarioResult{
		Explanation: []string{"Missed: produce.stall.", "Far off: leader.failover p50."},
		Warnings:    []string{"measured: repetition 2 was disturbed: it was late", "measured: another"},
		InputAmbiguities: []string{
			"1 broker is overloaded (bottleneck: disk): the cause is catch-up traffic or reads from disk, " +
				"and its effect on producers is not simulated",
		},
	}
	want := ScenarioFacts{FailedPredictions: []int{1}, Disturbances: []int{0}, HasModelCaveat: true}
	if got := s.Facts(); !reflect.DeepEqual(got, want) {
		t.Errorf("derived %+v, want %+v", got, want)
	}
	s.StoredFacts = &ScenarioFacts{}
	if got := s.Facts(); !reflect.DeepEqual(got, ScenarioFacts{}) {
		t.Errorf("got %+v instead of the stored facts", got)
	}
}
