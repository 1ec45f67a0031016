package verify

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Verifications of format 1 may have only sentences. Their wordings here must never be edited.
func TestOnlyScenarioWithoutStoredFactsDerivesThemFromWords(t *testing.T) {
	t.Parallel()
	const sentences = `"words": ["Missed: produce.stall.", "Far off: leader.failover p50."],
"warnings": ["measured: repetition 2 was disturbed: it was late", "measured: another"],
"doubts": ["1 broker is overloaded (bottleneck: disk): the cause is catch-up traffic or reads from disk, ` +
		`and its effect on producers is not simulated"],
"picture": {"faults": [{"at": 5, "until": null, "words": "broker crash: broker 1"}]}`
	v, err := Read(strings.NewReader(`{"verdict": "fail", "method": {"confidence": 0.95}, "scenarios": [{` +
		sentences + `}, {` + sentences + `, "facts": {}}]}`))
	if err != nil {
		t.Fatal(err)
	}
	got := []any{v.Scenarios[0].Facts, v.Scenarios[0].PlotData.Faults[0].Kind, v.Scenarios[1].Facts}
	want := []any{
		ScenarioFacts{FailedPredictions: []int{1}, Disturbances: []int{0}, HasModelCaveat: true},
		scenario.BrokerCrash,
		ScenarioFacts{},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNewerFormatIsRejected(t *testing.T) {
	t.Parallel()
	_, err := Read(strings.NewReader(`{"format": 3, "verdict": "fail", "method": {"confidence": 0.95}}`))
	if err == nil || !strings.Contains(err.Error(), "format 3") {
		t.Errorf("got the error %v", err)
	}
}
