package result

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A metricSummarizer computes the statistics of metrics from their per-run values. It caches
// results because many metrics of a large scenario have the same value in every run, such as losses
// that are always 0.
type metricSummarizer struct {
	studentTIntervals stats.IntervalCalculator
	// cached statistics of metrics with the same value in every run, keyed by that value's bits
	statsByConstantValue map[uint64]perRunStats
	// cache of confidence intervals, keyed by the numbers of successes and trials
	binomialIntervals map[[2]int]Interval
	scratchSketch     stats.Sketch // reusable buffer for merging the quantile sketches of all runs
}

// perRunStats holds the statistics of a metric that has one value per replication.
type perRunStats struct {
	perRunValues []PerRunValues
	quantiles    []Quantile
	mean         float64
	ci95         Interval
}

// summarize computes a Metric from the accumulated values. The confidence interval of a mean is
// Student's t interval over runs. A ratio metric is Σ numerators / Σ denominators, with the
// interval of a ratio estimator. The mean of a distribution is treated as a ratio too: Σ
// value·weight / Σ weight.
func (c *metricAccumulator) summarize(sz *metricSummarizer) Metric {
	m := Metric{
		Name:       c.name,
		Unit:       c.unit,
		Kind:       c.kind,
		Mean:       math.NaN(),
		CI95:       UnknownInterval(),
		Unfinished: c.unfinishedRuns,
	}
	switch c.kind {
	case Count, Gauge:
		f := sz.summarize(c.valueByRun)
		m.Samples = f.perRunValues
		m.Quantiles = f.quantiles
		m.Mean = f.mean
		m.CI95 = f.ci95
	case Ratio:
		m.Samples = []PerRunValues{{"value", clipWithoutCopy(c.valueByRun)}}
		m.Quantiles = quantilesOfRunValues(c.valueByRun)
		m.Mean, m.CI95 = ratioOfTotals(c.numerators, c.denominators, &sz.studentTIntervals)
		m.CI95 = m.CI95.clamp(1)
	case Distribution:
		c.distribution.summarizeInto(&m, sz)
	}
	return m
}

// summarize computes the statistics of values, which has one element per replication.
func (sz *metricSummarizer) summarize(values []float64) perRunStats {
	value, isConstant := commonValueBits(values)
	if isConstant {
		if f, cached := sz.statsByConstantValue[value]; cached {
			return f
		}
	}
	f := perRunStats{
		perRunValues: []PerRunValues{{"value", clipWithoutCopy(values)}},
		quantiles:    quantilesOfRunValues(values),
		mean:         math.NaN(),
		ci95:         UnknownInterval(),
	}
	if observed := DropNaN(values); len(observed) > 0 {
		f.mean = stats.Mean(observed)
		f.ci95 = fromStatsInterval(sz.studentTIntervals.MeanInterval(observed, confidenceLevel))
		if slices.Min(observed) >= 0 {
			// Clamp the interval at 0, because non-negative values cannot have a negative mean.
			f.ci95 = f.ci95.clamp(math.Inf(1))
		}
	}
	if isConstant {
		if sz.statsByConstantValue == nil {
			sz.statsByConstantValue = map[uint64]perRunStats{}
		}
		sz.statsByConstantValue[value] = f
	}
	return f
}

// binomialInterval returns the Clopper-Pearson interval for k successes in n trials.
func (sz *metricSummarizer) binomialInterval(k, n int) Interval {
	i, cached := sz.binomialIntervals[[2]int{k, n}]
	if !cached {
		exact := stats.ClopperPearsonInterval(k, n, confidenceLevel)
		i = Interval{exact.Low, exact.High}
		if sz.binomialIntervals == nil {
			sz.binomialIntervals = map[[2]int]Interval{}
		}
		sz.binomialIntervals[[2]int{k, n}] = i
	}
	return i
}

// commonValueBits reports whether values is non-empty and all its elements are identical. If so, it
// also returns the IEEE 754 bits of the common value.
func commonValueBits(values []float64) (value uint64, isConstant bool) {
	for i, v := range values {
		if i == 0 {
			value = math.Float64bits(v)
		} else if math.Float64bits(v) != value {
			return 0, false
		}
	}
	return value, len(values) > 0
}

func (d *distributionStats) summarizeInto(m *Metric, sz *metricSummarizer) {
	m.Samples = []PerRunValues{
		{"p50", clipWithoutCopy(d.p50)},
		{"p99", clipWithoutCopy(d.p99)},
		{"max", clipWithoutCopy(d.max)},
		{"mean", clipWithoutCopy(d.mean)},
	}
	merged := &sz.scratchSketch
	merged.Reset()
	d.sketches.mergeInto(merged)
	if merged.Count() == 0 {
		return
	}
	m.Quantiles = make([]Quantile, len(pooledQuantileLevels))
	for i, value := range merged.Quantiles(pooledQuantileLevels) {
		m.Quantiles[i] = Quantile{P: pooledQuantileLevels[i], Value: value / d.sketchUnitsPerMetricUnit}
	}
	m.Histogram = newHistogram(merged, d.sketchUnitsPerMetricUnit)
	_, m.CI95 = ratioOfTotals(d.weightedSums, d.totalWeights, &sz.studentTIntervals)
	m.Mean = merged.Mean() / d.sketchUnitsPerMetricUnit
	m.CI95 = m.CI95.clamp(math.Inf(1)) // Clamp the interval at 0, because a distribution metric has no negative values.
	m.distribution = &distributionStats{
		min:                      clipWithoutCopy(d.min),
		mean:                     clipWithoutCopy(d.mean),
		sketchUnitsPerMetricUnit: d.sketchUnitsPerMetricUnit,
		sketches:                 d.sketches.clone(),
	}
}

// pooledQuantileLevels lists the quantile levels that are reported for a distribution metric.
var pooledQuantileLevels = []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999, 1}

// quantilesOfRunValues returns the quantiles of values, which has one element per run. The
// P-quantile is the smallest value that a fraction P of the runs do not exceed.
func quantilesOfRunValues(values []float64) []Quantile {
	observed := DropNaN(values) // DropNaN returns a copy, so the sort below does not reorder the caller's slice.
	if len(observed) == 0 {
		return nil
	}
	slices.Sort(observed)
	levels := [...]float64{0, 0.05, 0.25, 0.5, 0.75, 0.95, 1}
	out := make([]Quantile, len(levels))
	for i, p := range levels {
		out[i] = Quantile{P: p, Value: stats.SortedQuantile(observed, p)}
	}
	return out
}

// ratioOfTotals returns Σ numerators / Σ denominators and its confidence interval. It skips
// replications whose denominator is 0.
func ratioOfTotals(numerators, denominators []float64, student *stats.IntervalCalculator) (float64, Interval) {
	var y, x []float64
	for i, d := range denominators {
		if d > 0 {
			y = append(y, numerators[i])
			x = append(x, d)
		}
	}
	if len(x) == 0 {
		return math.NaN(), UnknownInterval()
	}
	return stats.Sum(y) / stats.Sum(x), fromStatsInterval(student.RatioInterval(y, x, confidenceLevel))
}

// clipWithoutCopy returns the current values without copying them. This is safe because a Builder only
// ever appends to its slices.
func clipWithoutCopy(values []float64) []float64 { return slices.Clip(values) }

// StoredQuantile returns the q-quantile of a distribution, or NaN if the result does not have it.
func (m *Metric) StoredQuantile(q float64) float64 {
	for _, stored := range m.Quantiles {
		if stored.P == q {
			return stored.Value
		}
	}
	return math.NaN()
}

// Kind is the type of a metric, as defined in the metric catalogue.
type Kind = scenario.MetricKind

// The kinds of metrics. The zero Kind is invalid.
const (
	Count = scenario.CountMetric // a metric with one integer per run
	Gauge = scenario.GaugeMetric // a metric with one real number per run
	// Ratio is a metric with one numerator and denominator per run; the quotient is in [0, 1].
	Ratio        = scenario.RatioMetric
	Distribution = scenario.DistributionMetric // a metric with many values per run, such as a latency
)

// MaxOrZero returns the highest value of a metric in any run, or 0 if the metric has no value.
func (s *Set) MaxOrZero(name string) float64 {
	if m, found := s.Metric(name); found {
		if e := s.EstimateMax(m); e.RunCount > 0 {
			return e.Value
		}
	}
	return 0
}

// MeanOrZero returns the mean of a metric over all runs, or 0 if the metric has no value.
func (s *Set) MeanOrZero(name string) float64 {
	if m, found := s.Metric(name); found && !math.IsNaN(m.Mean) {
		return m.Mean
	}
	return 0
}

// SumOfMeans returns the sum of MeanOrZero over several metrics with the same labels.
func (s *Set) SumOfMeans(names []string, labels string) (sum float64) {
	for _, name := range names {
		sum += s.MeanOrZero(name + labels)
	}
	return sum
}

// IntervalOfYearlySum returns the 95 % interval of SumOfMeans in a year. It is zero for other results.
func (s *Set) IntervalOfYearlySum(names []string, labels string) (sum Interval) {
	for _, name := range names {
		if m, found := s.Metric(name + labels); found && s.Years != nil {
			sum = sum.Plus(Interval{Low: max(0, m.CI95.Low), High: m.CI95.High})
		}
	}
	return sum
}
