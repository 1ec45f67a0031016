package stratified

import (
	"math"
	"testing"
)

func TestErrorsOfSharedDrawsAddOrCancel(t *testing.T) {
	t.Parallel()
	a := MeanOf([]Observation{{1, 0}, {3, 1}})
	independent := MeanOf([]Observation{{1, 2}, {3, 3}})
	bulk := MeanOf([]Observation{{10, 4}, {30, 5}, {50, 6}, {70, 7}})
	// a has a standard error of 1. Student's t at 2.5 % is 12.706 with one degree of freedom, and 4.303 with two.
	for name, c := range map[string]struct{ got, want float64 }{
		"margin":                    {a.Margin(0.025), 12.706},
		"sum of the same draws":     {a.Plus(1, a).Variance(), 4},
		"paired difference":         {a.Plus(-1, a).Margin(0.025), 0},
		"independent difference":    {a.Plus(-1, independent).Margin(0.025), 4.303 * math.Sqrt2},
		"margin of the same draws":  {a.Plus(1, a).Margin(0.025), 2 * 12.706},
		"difference in one stratum": {bulk.Plus(1, a).Plus(-1, bulk).Margin(0.025), 12.706},
		"systematic error":          {Estimate{SystematicError: 1}.Margin(0.025), 1.96},
	} {
		if !(math.Abs(c.got-c.want) < 0.001) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}
