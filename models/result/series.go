package result

import (
	"math"
	"slices"
)

// A seriesColumn aggregates one time series over replications, separately for each grid point.
type seriesColumn struct {
	name                  string
	sum, minimum, maximum []float64
	counts                []float64 // number of replications with a value at each grid point
}

// add adds one replication's values and skips NaN. Replications may differ in length, because a
// series ends when its run does.
func (c *seriesColumn) add(values []float64) {
	if missing := len(values) - len(c.counts); missing > 0 {
		for _, column := range []*[]float64{&c.sum, &c.minimum, &c.maximum, &c.counts} {
			*column = append(*column, make([]float64, missing)...)
		}
	}
	for i, v := range values {
		if math.IsNaN(v) {
			continue
		}
		if c.counts[i] == 0 {
			c.minimum[i], c.maximum[i] = v, v
		}
		c.counts[i]++
		c.sum[i] += v
		c.minimum[i], c.maximum[i] = min(c.minimum[i], v), max(c.maximum[i], v)
	}
}

func (c *seriesColumn) summary() SeriesSummary {
	s := SeriesSummary{
		Name: c.name,
		Mean: slices.Clone(c.sum),
		Min:  slices.Clone(c.minimum),
		Max:  slices.Clone(c.maximum),
	}
	for i, n := range c.counts {
		if n == 0 {
			s.Mean[i], s.Min[i], s.Max[i] = math.NaN(), math.NaN(), math.NaN()
			continue
		}
		s.Mean[i] /= n
	}
	return s
}
