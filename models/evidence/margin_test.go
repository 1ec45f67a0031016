package evidence

import (
	"math"
	"slices"
	"testing"
)

func TestMarginHasAFactorAndAnAmount(t *testing.T) {
	t.Parallel()
	for unit, want := range map[string]float64{"s": 13.3, "records": 43} {
		if got := Margin(1.3).Apply(10, unit); !(math.Abs(got-want) < 1e-9) {
			t.Errorf("10 %s become %v, want %v", unit, got, want)
		}
	}
	if got := Margin(1.3).Apply(0, "records"); got != 0 {
		t.Errorf("0 records become %v", got)
	}
}

// In each case, 90 % of 400 values are covered.
func TestMissesInFewScenariosAreLessSignificant(t *testing.T) {
	t.Parallel()
	for missesPerScenario, want := range map[int]bool{1: false, 2: false, 10: true} {
		scores := slices.Repeat([]Score{{ValueCount: 10}}, 40)
		for i := range 40 / missesPerScenario {
			scores[i].Excesses = slices.Repeat([]Excess{{Unit: "s", Measured: 14, UpperEnd: 10}}, missesPerScenario)
		}
		if got := Margin(1.3).ShareOf(scores); got.CoveredCount != 360 || got.MeetsTarget() != want {
			t.Errorf("%d misses per scenario: %+v, want the target met: %v", missesPerScenario, got, want)
		}
		if got := Margin(1.3).ShareOf(scores[:1]); got.MeetsTarget() {
			t.Errorf("a single scenario meets the target with %+v", got)
		}
		if got := fitMargin(scores); got != 1.4 {
			t.Errorf("the fitted margin is %v, want 15/11 rounded up", got)
		}
	}
}

func TestPoorShareOfFewScenariosMissesTheTarget(t *testing.T) {
	t.Parallel()
	misses := slices.Repeat([]Excess{{Unit: "s", Measured: 14, UpperEnd: 10}}, 9)
	scores := []Score{{ValueCount: 10, Excesses: misses}, {ValueCount: 10, Excesses: misses[:5]}}
	if got := Margin(1.3).ShareOf(scores); got.MeetsTarget() {
		t.Errorf("%+v meets the target", got)
	}
}
