package result_test

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

// TestHistogramCountsEachObservationOnce checks that the bins cover all observations, that each
// observation is in exactly one bin, that bins of integers are at least 1 wide, that zeros get
// their own bin on a logarithmic scale, and that the number of bins stays small.
func TestHistogramCountsEachObservationOnce(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		metric  string
		values  []int64
		maxBins int
		edges   []float64 // expected bin edges; nil skips the check
	}{
		{"one value", "lag.records", []int64{7}, 1, []float64{7, 7}},
		{"nothing but zero", "lag.records", []int64{0, 0}, 1, []float64{0, 0}},
		{"small whole numbers", "lag.records", []int64{0, 1, 1, 2, 3}, 3, []float64{0, 1, 2, 3}},
		{"zero and a wide range", "lag.records", []int64{0, 0, 1, 10, 5000}, 61, nil},
		{"latencies over four decades", "produce.latency", []int64{1e6, 2e6, 3e6, 5e9, 10e9}, 60, nil},
		{"a narrow range", "produce.latency", []int64{9_800_000_000, 9_900_000_000, 9_990_000_000}, 1, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
				resulttest.NewRunBuilder().WithDistribution(c.metric, c.values...))
			h := mustMetric(t, s, c.metric).Histogram
			sum := 0.0
			for _, share := range h.Shares {
				sum += share
			}
			// The tolerance only allows for rounding errors in the sum of the bin fractions.
			if !(math.Abs(sum-1) <= 1e-12) || len(h.Edges) != len(h.Shares)+1 || len(h.Shares) > c.maxBins ||
				!slices.IsSorted(h.Edges) {
				t.Errorf("%d bins that hold %v: %+v", len(h.Shares), sum, h)
			}
			if c.edges != nil && !slices.Equal(h.Edges, c.edges) {
				t.Errorf("edges %v, want %v", h.Edges, c.edges)
			}
			m := mustMetric(t, s, c.metric)
			first, last := h.Edges[0], h.Edges[len(h.Edges)-1]
			if first != m.Quantiles[0].Value || last != m.Quantiles[len(m.Quantiles)-1].Value {
				t.Errorf("the bins run from %v to %v, the observations from %+v", first, last, m.Quantiles)
			}
		})
	}
	empty := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
		resulttest.NewRunBuilder().WithDistribution("produce.latency"))
	if h := mustMetric(t, empty, "produce.latency").Histogram; h != nil {
		t.Errorf("a histogram of nothing: %+v", h)
	}
}

// TestHistogramBinFractions checks that ten latencies of 1 ms and thirty of 1 s fall into the first and
// the last logarithmic bin.
func TestHistogramBinFractions(t *testing.T) {
	t.Parallel()
	values := slices.Concat(slices.Repeat([]int64{1e6}, 10), slices.Repeat([]int64{1e9}, 30))
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
		resulttest.NewRunBuilder().WithDistribution("produce.latency", values...))
	h := mustMetric(t, s, "produce.latency").Histogram
	if n := len(h.Shares); n != 60 || h.Shares[0] != 0.25 || h.Shares[n-1] != 0.75 {
		t.Errorf("shares %v", h.Shares)
	}
}
