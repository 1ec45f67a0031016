package result

import (
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An Estimate is an estimated value with its 95 % confidence interval and the number of runs that
// contributed an observation.
type Estimate struct {
	Value    float64 // the estimated value; NaN if no run had an observation
	CI95     Interval
	RunCount int
}

// bootstrapResamples is the number of resamples in a bootstrap. The ends of a 95 % interval are
// then the 26th and the 975th value in sorted order, each uncertain by about 5 ranks.
const bootstrapResamples = 1000

// MinRunsForQuantileInterval is the minimum number of replications that gives a distribution-free 95 %
// confidence interval for a quantile. The extremes of n independent values enclose the true median
// with probability 1 − 2^(1−n), which is 96.9 % for n = 6 and 93.8 % for n = 5.
const MinRunsForQuantileInterval = 6

// Values returns the value of a count, gauge or ratio metric in each run, or nil for a distribution
// metric. For a metric that gives durability in nines, a run that lost nothing yields +Inf. NaN
// means that nothing was observed.
func (s *Set) Values(m *Metric) []float64 {
	values := m.PerRunValues("value")
	base, labels := SplitMetricName(m.Name)
	ratio, isNines := strings.CutSuffix(base, ninesMetricSuffix)
	if !isNines {
		return values
	}
	durability, found := s.Metric(ratio + labels)
	if !found {
		return values
	}
	values = slices.Clone(values)
	for i, v := range durability.PerRunValues("value") {
		if math.IsNaN(values[i]) && !math.IsNaN(v) {
			values[i] = math.Inf(1)
		}
	}
	return values
}

// EstimateMean estimates the mean of m. This is the mean per run for a count or gauge, the ratio of
// the totals of all runs for a ratio, and the mean of all observations for a distribution. An
// objective uses this value unless it names a function such as max.
func (s *Set) EstimateMean(m *Metric) Estimate {
	values := s.Values(m)
	if m.Kind == Distribution {
		values = m.PerRunValues("mean")
	}
	return Estimate{Value: m.Mean, CI95: m.CI95, RunCount: len(DropNaN(values))}
}

// EstimateFractionOfRuns estimates the fraction of runs in which the value of metric m satisfies
// the predicate matches. The confidence interval is a Clopper-Pearson interval. Runs without a
// value are left out. A distribution has no single value per run, so its estimate has no data.
//
// For a result of the yearly model, the probability of losing any acknowledged record is taken from
// the metric loss.probability, which is more precise than counting a few runs.
func (s *Set) EstimateFractionOfRuns(m *Metric, matches func(float64) bool) Estimate {
	if base, labels := SplitMetricName(m.Name); s.Years != nil && base == metricname.RecordsLostAcked && !matches(0) &&
		matches(1) {
		if p, found := s.Metric(metricname.LossProbability + labels); found {
			return Estimate{Value: p.Mean, CI95: p.CI95, RunCount: s.Replications}
		}
	}
	values := DropNaN(s.Values(m))
	if len(values) == 0 {
		return Estimate{Value: math.NaN(), CI95: UnknownInterval()}
	}
	k := stats.CountFunc(values, matches)
	n := len(values)
	return Estimate{
		Value:    float64(k) / float64(n),
		CI95:     fromStatsInterval(stats.ClopperPearsonInterval(k, n, confidenceLevel)),
		RunCount: n,
	}
}

// EstimateMax estimates the maximum of metric m. For a distribution, this is the largest
// observation. For other metrics, it is the largest per-run value.
//
// The confidence interval is a percentile bootstrap over runs, computed in closed form: the maximum
// of a resample is at most the k-th smallest of n values with probability (k/n)^n. The interval
// ends at the observed maximum, so it does not predict values that no run reached. It is unknown
// with fewer than MinRunsForQuantileInterval runs.
func (s *Set) EstimateMax(m *Metric) Estimate {
	values := s.Values(m)
	if m.Kind == Distribution {
		values = m.PerRunValues("max")
	}
	return estimateMax(values)
}

// EstimateMin estimates the minimum of m in the same way as EstimateMax estimates the maximum. For
// a distribution that was read from a file, it returns the minimum without an interval.
func (s *Set) EstimateMin(m *Metric) Estimate {
	values := s.Values(m)
	if m.Kind == Distribution {
		if m.distribution == nil {
			return s.storedQuantile(m, 0)
		}
		values = m.distribution.min
	}
	negated := make([]float64, len(values))
	for i, v := range values {
		negated[i] = -v
	}
	e := estimateMax(negated)
	return Estimate{Value: -e.Value, CI95: Interval{-e.CI95.High, -e.CI95.Low}, RunCount: e.RunCount}
}

func estimateMax(values []float64) Estimate {
	sorted := DropNaN(values)
	slices.Sort(sorted)
	n := len(sorted)
	if n == 0 {
		return Estimate{Value: math.NaN(), CI95: UnknownInterval()}
	}
	e := Estimate{Value: sorted[n-1], CI95: UnknownInterval(), RunCount: n}
	if n >= MinRunsForQuantileInterval {
		k := 1 + sort.Search(n-1, func(i int) bool { return math.Pow(float64(i+1)/float64(n), float64(n)) >= 0.025 })
		e.CI95 = Interval{sorted[k-1], sorted[n-1]}
	}
	return e
}

// EstimateQuantile estimates the q-quantile of metric m, for 0 < q < 1.
//
// For a count, gauge or ratio, the quantile is taken over the per-run values. Its confidence
// interval comes from order statistics and is distribution-free. The interval is open on any side
// where there are too few runs to bound it.
//
// For a distribution, the quantile is taken over all observations. Its confidence interval is a
// bootstrap over runs, seeded from the result's seed. If the result was read from a file, only the
// stored quantiles are available, without intervals.
func (s *Set) EstimateQuantile(m *Metric, q float64) Estimate {
	if m.Kind != Distribution {
		return quantileOverRuns(s.Values(m), q)
	}
	if m.distribution == nil {
		return s.storedQuantile(m, q)
	}
	n := len(DropNaN(m.distribution.mean))
	if n == 0 {
		return Estimate{Value: math.NaN(), CI95: UnknownInterval()}
	}
	e := Estimate{
		Value:    m.distribution.sketches.mergedSketch().Quantile(q) / m.distribution.sketchUnitsPerMetricUnit,
		CI95:     UnknownInterval(),
		RunCount: n,
	}
	if n >= MinRunsForQuantileInterval {
		stream := rng.New(s.Seed, "bootstrap/"+m.Name, "resamples")
		i := stats.BootstrapQuantiles(m.distribution.sketches.sketches, []float64{q}, confidenceLevel,
			bootstrapResamples, &stream)[0]
		e.CI95 = fromStatsInterval(stats.Interval{
			Low:  i.Low / m.distribution.sketchUnitsPerMetricUnit,
			High: i.High / m.distribution.sketchUnitsPerMetricUnit,
		})
	}
	return e
}

// storedQuantile looks up the q-quantile in m.Quantiles. The value is NaN if that quantile is not
// stored.
func (s *Set) storedQuantile(m *Metric, q float64) Estimate {
	e := Estimate{Value: math.NaN(), CI95: UnknownInterval()}
	for _, l := range m.Quantiles {
		if l.P == q {
			e.Value = l.Value
			e.RunCount = len(DropNaN(m.PerRunValues("mean")))
		}
	}
	return e
}

func quantileOverRuns(values []float64, q float64) Estimate {
	observed := DropNaN(values)
	return Estimate{
		Value:    stats.Quantile(observed, q),
		CI95:     fromStatsInterval(stats.QuantileInterval(observed, q, confidenceLevel)),
		RunCount: len(observed),
	}
}

// confidenceLevel is the confidence level of all confidence intervals and of the pass or fail
// verdicts on objectives (docs/contract.md).
const confidenceLevel = 0.95

// fromStatsInterval converts a stats.Interval to an Interval. An unbounded end is infinite in a
// stats.Interval and becomes NaN.
func fromStatsInterval(i stats.Interval) Interval {
	out := Interval{i.Low, i.High}
	if math.IsInf(i.Low, 0) {
		out.Low = math.NaN()
	}
	if math.IsInf(i.High, 0) {
		out.High = math.NaN()
	}
	return out
}

// RelativeError returns half the width of a metric's confidence interval divided by its mean. It
// returns +Inf if the metric or its interval is unknown, or if the mean is 0.
func (s *Set) RelativeError(metric string) float64 {
	m, found := s.Metric(metric)
	if !found {
		return math.Inf(1)
	}
	half := (m.CI95.High - m.CI95.Low) / 2
	if !(half >= 0) || m.Mean == 0 {
		return math.Inf(1)
	}
	return half / math.Abs(m.Mean)
}
