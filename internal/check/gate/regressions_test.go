package gate

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestImprovementThatLooksEqualIsNotReported(t *testing.T) {
	t.Parallel()
	for after, want := range map[result.Figure]bool{0.99990701: false, 0.99995: true} {
		row := compare.Row{
			Unit: "ratio", RelativeChange: result.Figure(math.NaN()),
			EstimateA: compare.Estimate{Value: 0.999907}, EstimateB: compare.Estimate{Value: after},
		}
		if isWorthReporting(&row) != want {
			t.Errorf("%s: reported is %v", describeRow(&row), !want)
		}
	}
}
