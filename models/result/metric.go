package result

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// A summarizer turns a Builder's columns into metrics. It caches results because a large scenario
// has many identical constant columns, such as losses that are always 0.
type summarizer struct {
	student           stats.IntervalCalculator
	constantColumns   map[uint64]sampleStats // statistics of constant columns, keyed by the bits of the value
	binomialIntervals map[[2]int]Interval    // keyed by the numbers of successes and trials
	scratchSketch     stats.Sketch           // reusable buffer for merging the sketches of a pool
}

// sampleStats holds the statistics of a metric that has one value per replication.
type sampleStats struct {
	samples   []SampleColumn
	quantiles []Quantile
	mean      float64
	ci95      Interval
}

// summarize converts the column to a Metric. The interval of a mean is Student's t interval over
// replications. A pooled ratio is a ratio of totals and has the corresponding interval. The mean of
// a distribution is also a ratio of totals: Σ value·weight over Σ weight.
func (c *metricColumn) summarize(sz *summarizer) Metric {
	m := Metric{Name: c.name, Unit: c.unit, Kind: c.kind, Mean: math.NaN(), CI95: UnknownInterval(), Unfinished: c.unfinished}
	switch c.kind {
	case Count, Gauge:
		f := sz.summarize(c.values)
		m.Samples, m.Quantiles, m.Mean, m.CI95 = f.samples, f.quantiles, f.mean, f.ci95
	case Ratio:
		m.Samples = []SampleColumn{{"value", snapshot(c.values)}}
		m.Quantiles = replicationQuantiles(c.values)
		m.Mean, m.CI95 = ratioOfTotals(c.numerators, c.denominators, &sz.student)
		m.CI95 = m.CI95.clamp(1)
	case Distribution:
		c.distribution.summarizeInto(&m, sz)
	}
	return m
}

// summarize computes the statistics of values, which has one element per replication.
func (sz *summarizer) summarize(values []float64) sampleStats {
	value, isConstant := constantBits(values)
	if isConstant {
		if f, cached := sz.constantColumns[value]; cached {
			return f
		}
	}
	f := sampleStats{samples: []SampleColumn{{"value", snapshot(values)}}, quantiles: replicationQuantiles(values), mean: math.NaN(), ci95: UnknownInterval()}
	if observed := DropNaN(values); len(observed) > 0 {
		f.mean, f.ci95 = meanOf(observed), fromStatsInterval(sz.student.MeanInterval(observed, confidenceLevel))
		if slices.Min(observed) >= 0 {
			f.ci95 = f.ci95.clamp(math.Inf(1)) // non-negative values cannot have a negative mean
		}
	}
	if isConstant {
		if sz.constantColumns == nil {
			sz.constantColumns = map[uint64]sampleStats{}
		}
		sz.constantColumns[value] = f
	}
	return f
}

// binomialInterval returns the Clopper-Pearson interval for k successes in n trials.
func (sz *summarizer) binomialInterval(k, n int) Interval {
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

// constantBits reports whether values is non-empty and all its elements are identical, and returns
// the bits of that value.
func constantBits(values []float64) (value uint64, isConstant bool) {
	for i, v := range values {
		if i == 0 {
			value = math.Float64bits(v)
		} else if math.Float64bits(v) != value {
			return 0, false
		}
	}
	return value, len(values) > 0
}

func (d *distributionStats) summarizeInto(m *Metric, sz *summarizer) {
	m.Samples = []SampleColumn{
		{"p50", snapshot(d.p50)},
		{"p99", snapshot(d.p99)},
		{"max", snapshot(d.max)},
		{"mean", snapshot(d.mean)},
	}
	merged := &sz.scratchSketch
	merged.Reset()
	d.sketches.mergeInto(merged)
	if merged.Count() == 0 {
		return
	}
	levels := pooledQuantileLevels()
	m.Quantiles = make([]Quantile, len(levels))
	for i, value := range merged.Quantiles(levels) {
		m.Quantiles[i] = Quantile{P: levels[i], Value: value / d.unitsPerBase}
	}
	m.Histogram = newHistogram(merged, d.unitsPerBase)
	_, m.CI95 = ratioOfTotals(d.weightedSums, d.totalWeights, &sz.student)
	m.Mean = merged.Mean() / d.unitsPerBase
	m.CI95 = m.CI95.clamp(math.Inf(1)) // sketches hold no negative values
	m.distribution = &distributionStats{min: snapshot(d.min), mean: snapshot(d.mean), unitsPerBase: d.unitsPerBase, sketches: d.sketches.clone()}
}

// pooledQuantileLevels returns the quantile levels that are reported for a distribution metric.
func pooledQuantileLevels() []float64 {
	return []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999, 1}
}

// replicationQuantiles returns the quantiles of values, which has one element per replication. The
// P-quantile is the smallest value that a share P of the replications does not exceed.
func replicationQuantiles(values []float64) []Quantile {
	observed := DropNaN(values) // Observed returns a copy, so sorting it is safe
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
			y, x = append(y, numerators[i]), append(x, d)
		}
	}
	if len(x) == 0 {
		return math.NaN(), UnknownInterval()
	}
	return sumOf(y) / sumOf(x), fromStatsInterval(student.RatioInterval(y, x, confidenceLevel))
}

func sumOf(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}

func meanOf(values []float64) float64 { return sumOf(values) / float64(len(values)) }

// snapshot returns the current values without copying them. This is safe because a Builder only
// ever appends to its slices.
func snapshot(values []float64) []float64 { return slices.Clip(values) }
