package result_test

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// newResultWithGauge builds a result with one run for each given value of the gauge produce.stall.
// It returns the result and its produce.stall metric.
func newResultWithGauge(t *testing.T, values ...float64) (*result.Set, *result.Metric) {
	t.Helper()
	var all []*resulttest.RunBuilder
	for _, v := range values {
		all = append(all, resulttest.NewRunBuilder().WithValue("produce.stall", v))
	}
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), all...)
	return s, mustMetric(t, s, "produce.stall")
}

// shuffledRange returns the numbers from 1 to n in a fixed, unsorted order. n must not be a
// multiple of 7.
func shuffledRange(n int) []float64 {
	out := make([]float64, n)
	for i := range out {
		out[i] = float64(i*7%n + 1)
	}
	return out
}

func newInterval(low, high float64) result.Interval { return result.Interval{Low: low, High: high} }

func sameInterval(a, b result.Interval) bool {
	return approxEqual(a.Low, b.Low) && approxEqual(a.High, b.High)
}

// The ranks of the confidence limits of a median are tabulated in Conover, Practical Nonparametric
// Statistics, 1999: 6 and 15 for n = 20. The other expected values were computed from the binomial
// distribution.
func TestQuantilesOverRunsAreOrderStatistics(t *testing.T) {
	t.Parallel()
	nan := math.NaN()
	for _, c := range []struct {
		n    int
		q    float64
		want float64
		ci   result.Interval
	}{
		{20, 0.5, 10, newInterval(6, 15)},
		{6, 0.5, 3, newInterval(1, 6)},
		{5, 0.5, 3, newInterval(nan, nan)},
		// The interval has no upper end: all 20 values are below the quantile with probability 0.99^20 = 0.82.
		{20, 0.99, 20, newInterval(19, nan)},
		{20, 0.01, 1, newInterval(nan, 2)},
		// 369 values are enough for an upper confidence limit, because 0.99^369 = 0.0245 < 0.025.
		{369, 0.99, 366, newInterval(361, 369)},
		{1, 0.5, 1, newInterval(nan, nan)},
	} {
		s, m := newResultWithGauge(t, shuffledRange(c.n)...)
		if e := s.EstimateQuantile(m, c.q); e.Value != c.want || !sameInterval(e.CI95, c.ci) || e.RunCount != c.n {
			t.Errorf("%v-quantile of %d: %+v, want %v %v", c.q, c.n, e, c.want, c.ci)
		}
	}
}

// In a bootstrap resample of 20 sorted values, the maximum is at most the k-th value with
// probability (k/20)^20. That is 0.0115 for k = 16 and 0.0388 for k = 17, so the 95 % interval
// starts at the 17th value.
func TestEstimateMinAndMax(t *testing.T) {
	t.Parallel()
	s, m := newResultWithGauge(t, shuffledRange(20)...)
	if e := s.EstimateMax(m); e.Value != 20 || e.CI95 != newInterval(17, 20) {
		t.Errorf("greatest: %+v", e)
	}
	if e := s.EstimateMin(m); e.Value != 1 || e.CI95 != newInterval(1, 4) {
		t.Errorf("least: %+v", e)
	}
	s, m = newResultWithGauge(t, 3, 1, math.NaN(), 2)
	if e := s.EstimateMax(m); e.Value != 3 || e.RunCount != 3 || e.CI95.Known() {
		t.Errorf("greatest of 3 with a gap: %+v", e)
	}
	s, m = newResultWithGauge(t, math.NaN(), math.NaN())
	if e := s.EstimateMin(m); !math.IsNaN(e.Value) || e.RunCount != 0 || e.CI95.Known() {
		t.Errorf("least of nothing: %+v", e)
	}
}

func TestDistributionMinAndMaxCoverAllObservations(t *testing.T) {
	t.Parallel()
	var all []*resulttest.RunBuilder
	for i := range 20 {
		all = append(all, resulttest.NewRunBuilder().WithDistribution("lag.records", int64(100+i), int64(1000+i)))
	}
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), all...)
	m := mustMetric(t, s, "lag.records")
	if e := s.EstimateMax(m); e.Value != 1019 || e.CI95 != newInterval(1016, 1019) {
		t.Errorf("greatest: %+v", e)
	}
	if e := s.EstimateMin(m); e.Value != 100 || e.CI95 != newInterval(100, 103) {
		t.Errorf("least: %+v", e)
	}
}

func TestFractionOfRunsHasClopperPearsonInterval(t *testing.T) {
	t.Parallel()
	s, m := newResultWithGauge(t, shuffledRange(20)...)
	// The upper Clopper-Pearson limit for 0 of 20 is 1 − 0.025^(1/20).
	if e := s.EstimateFractionOfRuns(m, func(v float64) bool { return v > 20 }); e.Value != 0 ||
		!sameInterval(e.CI95, newInterval(0, 0.168433)) {
		t.Errorf("none: %+v", e)
	}
	e := s.EstimateFractionOfRuns(m, func(v float64) bool { return v > 18 })
	if e.Value != 0.1 || !sameInterval(e.CI95, newInterval(0.012349, 0.316983)) {
		t.Errorf("2 of 20: %+v", e)
	}
}

func TestRunWithoutLossHasInfiniteDurabilityNines(t *testing.T) {
	t.Parallel()
	s := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runsWithLoss(8, 1000, 40, 0, 400)...)
	m := mustMetric(t, s, "durability.acked.nines")
	if e := s.EstimateMin(m); e.Value != 2 || e.RunCount != 8 {
		t.Errorf("least nines: %+v, want the 2 of the worst replication", e)
	}
	if e := s.EstimateMax(m); !math.IsInf(e.Value, 1) {
		t.Errorf("greatest nines: %+v", e)
	}
	if e := s.EstimateFractionOfRuns(m, func(v float64) bool { return v >= 2.5 }); e.Value != 7.0/8 {
		t.Errorf("share with 2.5 nines: %+v", e)
	}
}

// newResultWithCorrelatedLatencies returns a result of n runs with 40 latencies each. Every latency
// is the product of two lognormal factors, one drawn per run and one per value, so the latencies
// within a run are correlated.
func newResultWithCorrelatedLatencies(t *testing.T, seed uint64, n int) (*result.Set, *result.Metric) {
	t.Helper()
	stream := rng.New(seed, "cluster", "values")
	h := resulttest.NewExampleHeader()
	h.Seed = seed
	var all []*resulttest.RunBuilder
	for range n {
		level := 0.5 * stream.Norm()
		values := make([]int64, 40)
		for i := range values {
			values[i] = int64(1e6 * math.Exp(level+0.5*stream.Norm()))
		}
		all = append(all, resulttest.NewRunBuilder().WithDistribution("produce.latency", values...))
	}
	s := resulttest.NewResultSet(t, h, all...)
	return s, mustMetric(t, s, "produce.latency")
}

// TestBootstrapIntervalCoversTrueQuantile checks how often the 95 % bootstrap interval contains the
// true quantile, which is that of a lognormal distribution with σ = √(0.5² + 0.5²). Each of the 200
// trials has only 12 runs of skewed data, so the expected coverage is about 93 %. The test requires
// 87 %, which is 3 standard errors (1.9 % each) lower. An interval that treated a trial's 480
// values as independent would cover the quantile in only about half of the trials.
func TestBootstrapIntervalCoversTrueQuantile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ q, z float64 }{{0.5, 0}, {0.9, 1.2815516}} {
		truth := 1e-3 * math.Exp(c.z*math.Sqrt(0.5))
		covered := 0
		width := 0.0
		for seed := range uint64(200) {
			s, m := newResultWithCorrelatedLatencies(t, seed, 12)
			e := s.EstimateQuantile(m, c.q)
			if e.CI95.Low <= truth && truth <= e.CI95.High {
				covered++
			}
			width += (e.CI95.High - e.CI95.Low) / truth / 200
		}
		t.Logf("q %v: covered %d of 200, mean width %.2f of the value", c.q, covered, width)
		if covered < 174 || !(width <= 1.5) {
			t.Errorf("q %v: covered %d of 200, mean width %.2f", c.q, covered, width)
		}
	}
}

func TestBootstrapIsDeterministicAndNeedsEnoughRuns(t *testing.T) {
	t.Parallel()
	s, m := newResultWithCorrelatedLatencies(t, 3, 8)
	first := s.EstimateQuantile(m, 0.99)
	if again := s.EstimateQuantile(m, 0.99); again != first {
		t.Errorf("%+v, then %+v", first, again)
	}
	few, metric := newResultWithCorrelatedLatencies(t, 3, 5)
	if e := few.EstimateQuantile(metric, 0.99); e.CI95.Known() || math.IsNaN(e.Value) {
		t.Errorf("5 replications: %+v, want a value without an interval", e)
	}
}
