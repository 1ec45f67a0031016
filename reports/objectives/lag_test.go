package objectives_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

func TestLagQuantileMustHoldForEveryGroup(t *testing.T) {
	t.Parallel()
	spiky := append(slices.Repeat([]int64{10}, 199), 90_000)
	steady := slices.Repeat([]int64{5000}, 200)
	runs := make([]*resulttest.RunBuilder, 8)
	for i := range runs { // The metric without a label copies the group with the highest peak.
		runs[i] = resulttest.NewRunBuilder().WithRecordCount("records.generated", 1000).WithDistribution("lag.records",
			spiky...).
			WithDistribution("lag.records{group=spiky}", spiky...).WithDistribution("lag.records{group=steady}",
			steady...)
	}
	runVerdictCases(t, []verdictCase{
		{"one group exceeds the limit", quantileObjective(0.9, "lag.records", opLess, 1000), runs, result.Fail, 0},
		{"both are within the limit", quantileObjective(0.9, "lag.records", opLess, 6000), runs, result.Pass, 0},
		{
			"a label selects one group",
			quantileObjective(0.9, "lag.records{group=spiky}", opLess, 1000),
			runs,
			result.Pass,
			0,
		},
	})
}
