package markov

import (
	"math"
	"testing"
)

// TestWeightsOfAnySize: weights whose squares are below the smallest number there is count as they should.
func TestWeightsOfAnySize(t *testing.T) {
	never := math.Inf(-1)
	e := weigh([]float64{-600, never, -600 + math.Log(3), never}, []float64{1, 1, 1, 1})
	same(t, "value", e.Value, math.Exp(-600), 1e-12)
	same(t, "largest share", e.Largest, 0.75, 1e-12)
	same(t, "effective hits", e.Effective, 16.0/10, 1e-12)
	if e.Hits != 2 || e.Runs != 4 || e.Doubt() == "" {
		t.Errorf("two hits of four runs: %+v, %q", e, e.Doubt())
	}
	none := weigh([]float64{never, never}, []float64{1, 1})
	if none.Doubt() == "" || !math.IsInf(none.Interval.High, 1) {
		t.Errorf("no hit is taken for an answer: %+v", none)
	}
}
