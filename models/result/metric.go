package result

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats"
)

// A summary makes metrics of what a Builder keeps, and remembers what it found out: a large
// scenario has many columns of one value again and again, such as losses that never came up.
type summary struct {
	student stats.Student
	same    map[uint64]figures  // of columns that are one value, by its bits
	chances map[[2]int]Interval // by successes and trials
	pooled  stats.Sketch        // memory for what a pool holds
}

// figures are what follows from one value a replication.
type figures struct {
	samples   []Column
	quantiles []Quantile
	mean      float64
	ci95      Interval
}

// metric summarizes a column. Formulas: the interval of a mean is Student's t
// over replications, that of a pooled ratio is the ratio of totals; the mean of
// a distribution is a ratio of totals, Σ value·weight over Σ weight.
func (c *column) metric(by *summary) Metric {
	m := Metric{Name: c.name, Unit: c.unit, Kind: c.kind, Mean: math.NaN(), CI95: NoInterval(), Unfinished: c.unfinished}
	switch c.kind {
	case Count, Gauge:
		f := by.figures(c.value)
		m.Samples, m.Quantiles, m.Mean, m.CI95 = f.samples, f.quantiles, f.mean, f.ci95
	case Ratio:
		m.Samples = []Column{{"value", upToNow(c.value)}}
		m.Quantiles = overReplications(c.value)
		m.Mean, m.CI95 = ratioOfTotals(c.numerator, c.denominator, &by.student)
		m.CI95 = m.CI95.within(1)
	case Distribution:
		c.spread.metric(&m, by)
	}
	return m
}

// figures summarizes one value a replication.
func (by *summary) figures(values []float64) figures {
	value, one := oneValue(values)
	if one {
		if f, known := by.same[value]; known {
			return f
		}
	}
	f := figures{samples: []Column{{"value", upToNow(values)}}, quantiles: overReplications(values), mean: math.NaN(), ci95: NoInterval()}
	if observed := Observed(values); len(observed) > 0 {
		f.mean, f.ci95 = mean(observed), known(by.student.MeanInterval(observed, confidence))
		if slices.Min(observed) >= 0 {
			f.ci95 = f.ci95.within(math.Inf(1)) // what is never negative has no negative mean
		}
	}
	if one {
		if by.same == nil {
			by.same = map[uint64]figures{}
		}
		by.same[value] = f
	}
	return f
}

// chance is the interval of Clopper and Pearson for a probability that came true in k of n.
func (by *summary) chance(k, n int) Interval {
	i, known := by.chances[[2]int{k, n}]
	if !known {
		exact := stats.ClopperPearsonInterval(k, n, confidence)
		i = Interval{exact.Low, exact.High}
		if by.chances == nil {
			by.chances = map[[2]int]Interval{}
		}
		by.chances[[2]int{k, n}] = i
	}
	return i
}

// oneValue returns the bits of the value that all values are, if they are one.
func oneValue(values []float64) (value uint64, one bool) {
	for i, v := range values {
		if i == 0 {
			value = math.Float64bits(v)
		} else if math.Float64bits(v) != value {
			return 0, false
		}
	}
	return value, len(values) > 0
}

func (d *spread) metric(m *Metric, by *summary) {
	m.Samples = []Column{
		{"p50", upToNow(d.p50)},
		{"p99", upToNow(d.p99)},
		{"max", upToNow(d.max)},
		{"mean", upToNow(d.mean)},
	}
	all := &by.pooled
	all.Reset()
	d.pool.addTo(all)
	if all.Count() == 0 {
		return
	}
	shares := pooledQuantiles()
	m.Quantiles = make([]Quantile, len(shares))
	for i, value := range all.Quantiles(shares) {
		m.Quantiles[i] = Quantile{P: shares[i], Value: value / d.scale}
	}
	m.Histogram = histogramOf(all, d.scale)
	_, m.CI95 = ratioOfTotals(d.sum, d.weight, &by.student)
	m.Mean = all.Mean() / d.scale
	m.CI95 = m.CI95.within(math.Inf(1)) // sketches hold nothing negative
	m.spread = &spread{min: upToNow(d.min), mean: upToNow(d.mean), scale: d.scale, pool: d.pool.clone()}
}

// pooledQuantiles are those that a distribution's quantiles list.
func pooledQuantiles() []float64 {
	return []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.999, 0.9999, 1}
}

// overReplications are the quantiles of one value a replication: each is the
// least value that the share P of replications does not exceed.
func overReplications(values []float64) []Quantile {
	observed := Observed(values) // a copy
	if len(observed) == 0 {
		return nil
	}
	slices.Sort(observed)
	shares := [...]float64{0, 0.05, 0.25, 0.5, 0.75, 0.95, 1}
	out := make([]Quantile, len(shares))
	for i, p := range shares {
		out[i] = Quantile{P: p, Value: stats.SortedQuantile(observed, p)}
	}
	return out
}

// ratioOfTotals is Σ numerators over Σ denominators with its interval, over
// the replications whose denominator is not 0.
func ratioOfTotals(numerators, denominators []float64, student *stats.Student) (float64, Interval) {
	var y, x []float64
	for i, d := range denominators {
		if d > 0 {
			y, x = append(y, numerators[i]), append(x, d)
		}
	}
	if len(x) == 0 {
		return math.NaN(), NoInterval()
	}
	return total(y) / total(x), known(student.RatioInterval(y, x, confidence))
}

func total(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum
}

func mean(values []float64) float64 { return total(values) / float64(len(values)) }

// upToNow are the values that are there; a Builder that goes on only appends others behind them.
func upToNow(values []float64) []float64 { return slices.Clip(values) }
