package verify

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// evenlySpaced returns 400 evenly spaced values from low to high, as the per-run values of a single
// statistic.
func evenlySpaced(low, high float64) [][]float64 {
	values := make([]float64, 400)
	for i := range values {
		values[i] = low + (high-low)*float64(i)/float64(len(values)-1)
	}
	return [][]float64{values}
}

// TestValueSlightlyOutsidePredictionIntervalPasses uses three measured values beyond all 400
// simulated values, which is highly significant (P = 2e-7). Even so, the metric fails only if a
// measured value lies outside the prediction interval by more than 1 %.
func TestValueSlightlyOutsidePredictionIntervalPasses(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name, metric string
		low, high    float64 // range of the predicted values
		measured     []float64
		want         Verdict
	}{
		{"15.04 s for 15.01 s", "produce.stall", 14.99, 15.01, []float64{15.02, 15.03, 15.04}, Pass},
		{"14.9 s for 14.99 s", "produce.stall", 14.99, 15.01, []float64{14.9, 14.95, 14.9}, Pass},
		{"one of three is 2 % longer", "produce.stall", 14.99, 15.01, []float64{15.02, 15.03, 15.32}, Fail},
		{
			"a thousandth of the time without writes",
			"produce.availability",
			0.93331,
			0.93332,
			[]float64{0.93325, 0.93329, 0.93325},
			Pass,
		},
		{"three nines for four", "produce.availability", 0.99989, 0.99991, []float64{0.999, 0.9991, 0.999}, Fail},
		{"a share near 0", "produce.availability", 0.001, 0.0011, []float64{0.0012, 0.0012, 0.0013}, Fail},
		{"not always for always", "produce.availability", 1, 1, []float64{0.99999, 0.99999, 0.99998}, Fail},
		{"one lost record for none", "records.lost.acked", 0, 0, []float64{1, 1, 1}, Fail},
		{"two elections for one", "elections.clean", 1, 1, []float64{2, 2, 2}, Fail},
		{"38 records for 37", "records.lost.acked", 37, 37, []float64{38, 38, 38}, Fail},
		{"60,100 records for 60,000", "records.generated", 59_000, 60_000, []float64{60_100, 60_050, 60_100}, Pass},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			v := verifySamples(t, map[string][][]float64{c.metric: evenlySpaced(c.low, c.high)},
				map[string][][]float64{c.metric: {c.measured}})
			r := findRow(t, v, c.metric)
			if r.Verdict != c.want {
				t.Errorf("%s, want %s; %d of %d missed",
					r.Verdict, c.want, r.ValuesOutsideTolerance, r.MeasuredValueCount)
			}
			if r.ValuesInsideInterval != 0 || !(r.AdjustedPValue <= metricSignificanceLevel) {
				t.Errorf("%d covered with P %v, want none with less than %v",
					r.ValuesInsideInterval, r.AdjustedPValue, metricSignificanceLevel)
			}
			if failed := v.Scenarios[0].Facts.FailedPredictions; (len(failed) == 1) != (c.want == Fail) {
				t.Errorf("sentences %v of %q are about failures", failed, v.Scenarios[0].Explanation)
			}
			messages.Check(t, fmt.Sprint(c.want), v.Explanation[1]) // It follows the sentence on the coverage.
		})
	}
}

// TestIntervalAllowsForMeasurementResolution checks that a 5 s fault that lasts 0.1 ms longer gives the
// predicted availability, and that a stall of 4.9995 s matches a prediction of 5 s. Record counts
// must match exactly.
func TestIntervalAllowsForMeasurementResolution(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		metric    string
		predicted float64
		measured  []float64
		covered   int
	}{
		{"produce.availability", 1 - 5.0/75, []float64{1 - 5.0001/75, 1 - 4.9999/75, 1 - 5.01/75}, 2},
		{"produce.stall", 5, []float64{4.9995, 5.0009, 5.01}, 2},
		{"produce.stall", 0, []float64{0, 1e-9, 1e-9}, 1},
		{"records.generated", 60_000, []float64{60_001, 59_999, 60_000}, 1},
	} {
		v := verifySamples(t, map[string][][]float64{c.metric: evenlySpaced(c.predicted, c.predicted)},
			map[string][][]float64{c.metric: {c.measured}})
		if r := findRow(t, v, c.metric); r.ValuesInsideInterval != c.covered {
			t.Errorf("%s, told as %v: %d of %v are covered, want %d",
				c.metric, c.predicted, r.ValuesInsideInterval, c.measured, c.covered)
		}
	}
}

// TestBiasedValuesInsidePredictionIntervalPass uses ten measured values in the top 4 % of the
// predicted range. The rank test is significant, but the metric passes because all values lie
// inside the prediction interval.
func TestBiasedValuesInsidePredictionIntervalPass(t *testing.T) {
	t.Parallel()
	v := verifySamples(t, map[string][][]float64{"produce.stall": evenlySpaced(5, 10)}, map[string][][]float64{
		"produce.stall": constantSamples(9.82, 10),
	})
	r := findRow(t, v, "produce.stall")
	if r.Verdict != Pass || r.ValuesInsideInterval != 10 || !(r.AdjustedPValue <= metricSignificanceLevel) ||
		v.Verdict != Pass {
		t.Errorf("%s with %d covered and P %v, altogether %s",
			r.Verdict, r.ValuesInsideInterval, r.AdjustedPValue, v.Verdict)
	}
	golden.NewMessages(t).Check(t, "explanation", strings.Join(v.Scenarios[0].Explanation, "\n"))
}
