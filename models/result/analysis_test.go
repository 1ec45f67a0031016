package result_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestScenarioAndResultAgreeOnWhatIsOneYear(t *testing.T) {
	t.Parallel()
	for hours, want := range map[int]bool{8736: false, 8760: true, 8766: true, 17520: false} {
		spec := scenario.Spec{
			Duration: time.Duration(hours) * time.Hour,
			Faults:   []scenario.Fault{{Process: &scenario.FaultProcess{}}},
		}
		set := &result.Set{Years: &result.YearlyResult{Span: spec.Duration.Hours() / scenario.Year.Hours()}}
		if spec.IsAnalysis(scenario.OneYear) != want || (set.OfAnalysis(scenario.OneYear) == set) != want {
			t.Errorf("%d h: want %v from both the scenario and its result", hours, want)
		}
	}
}

func TestIntervalIsBelowOnlyDisjointOnes(t *testing.T) {
	t.Parallel()
	low := result.Interval{Low: 1, High: 2}
	bound := result.Interval{Low: 3, High: math.NaN()}
	if !low.IsBelow(bound) || bound.IsBelow(low) || low.IsBelow(low) || low.IsBelow(result.UnknownInterval()) {
		t.Errorf("want only %v below %v", low, bound)
	}
}
