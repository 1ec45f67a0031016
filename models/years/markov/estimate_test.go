package markov

import (
	"math"
	"testing"
)

// TestEstimateHandlesTinyWeights checks that weights whose squares underflow a float64 are still
// counted correctly.
func TestEstimateHandlesTinyWeights(t *testing.T) {
	noHit := math.Inf(-1)
	e := estimateFromWeights([]float64{-600, noHit, -600 + math.Log(3), noHit}, []float64{1, 1, 1, 1})
	checkClose(t, "value", e.Value, math.Exp(-600), 1e-12)
	checkClose(t, "largest share", e.LargestWeightShare, 0.75, 1e-12)
	checkClose(t, "effective hits", e.EffectiveSampleSize, 16.0/10, 1e-12)
	if e.RunsWithEvent != 2 || e.RunCount != 4 || e.Warning() == "" {
		t.Errorf("two hits of four runs: %+v, %q", e, e.Warning())
	}
	none := estimateFromWeights([]float64{noHit, noHit}, []float64{1, 1})
	if none.Warning() == "" || !math.IsInf(none.Interval.High, 1) {
		t.Errorf("no hit is taken for an answer: %+v", none)
	}
}
