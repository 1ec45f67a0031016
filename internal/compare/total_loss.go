package compare

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// testTotalLoss sets c.TotalLoss if every run of one result loses more records than any run of the
// other, and that is significant. It is for comparisons with too few runs for any row to be
// significant. No other test can then succeed, so its p-value needs no adjustment.
//
// The test is the exact Mann-Whitney test, which gives p = 2/70 for 4 runs of each. It is conservative
// for paired runs, because their shared random numbers make the losses of A and B more alike.
func (c *Comparison) testTotalLoss(rows []*rowWithSamples) {
	total := rowWithSamples{
		valuesA:         make([]float64, c.A.Replications),
		valuesB:         make([]float64, c.B.Replications),
		betterDirection: scenario.LessIsBetter,
		Row: Row{
			Metric:          lossMetricFamily,
			Statistic:       "value",
			Unit:            "records",
			BetterDirection: scenario.LessIsBetter.String(),
			Estimator:       "median",
		},
	}
	for _, r := range rows {
		if strings.HasPrefix(r.Metric, lossMetricFamily+".") && r.Metric == r.unlabeledMetricName {
			addElementwise(total.valuesA, r.valuesA)
			addElementwise(total.valuesB, r.valuesB)
		}
	}
	a, b := total.valuesA, total.valuesB
	isSeparated := slices.Min(a) > slices.Max(b) || slices.Min(b) > slices.Max(a) // false if a run has no value
	if !isSeparated || stats.MinMannWhitneyP(len(a), len(b)) > c.SignificanceLevel {
		return
	}
	total.EstimateA, total.EstimateB = medianEstimate(a), medianEstimate(b)
	total.computeDifference()
	total.computeSampleSize()
	total.runRankTest()
	total.AdjustedPValue = total.PValue
	total.setVerdict(c.SignificanceLevel)
	c.TotalLoss = &total.Row
	c.Methodology = append(c.Methodology,
		fmt.Sprintf("The runs are too few for that test, so the total of lost records is tested on its own "+
			"(Mann-Whitney test, p = %s).",
			format.Significant(float64(total.PValue), 2)))
}

// lossMetricFamily is the common prefix of the metrics that count lost records.
const lossMetricFamily = "records.lost" // name: the row of their sum

func addElementwise(sums, values []float64) {
	for i := range sums {
		sums[i] += values[i]
	}
}
