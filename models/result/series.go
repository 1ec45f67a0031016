package result

import (
	"math"
	"slices"
)

// A seriesAccumulator aggregates one time series over runs, separately for each sample time.
type seriesAccumulator struct {
	name                  string
	sum, minimum, maximum []float64
	runCountBySampleTime  []float64 // number of runs that have a value at each sample time
}

// add accumulates one run's time series and skips NaN values. The series of different runs may
// differ in length, because a series ends when its run does.
func (c *seriesAccumulator) add(values []float64) {
	if missing := len(values) - len(c.runCountBySampleTime); missing > 0 {
		for _, column := range []*[]float64{&c.sum, &c.minimum, &c.maximum, &c.runCountBySampleTime} {
			*column = append(*column, make([]float64, missing)...)
		}
	}
	for i, v := range values {
		if math.IsNaN(v) {
			continue
		}
		if c.runCountBySampleTime[i] == 0 {
			c.minimum[i] = v
			c.maximum[i] = v
		}
		c.runCountBySampleTime[i]++
		c.sum[i] += v
		c.minimum[i], c.maximum[i] = min(c.minimum[i], v), max(c.maximum[i], v)
	}
}

func (c *seriesAccumulator) summary() SeriesSummary {
	s := SeriesSummary{
		Name: c.name,
		Mean: slices.Clone(c.sum),
		Min:  slices.Clone(c.minimum),
		Max:  slices.Clone(c.maximum),
	}
	for i, n := range c.runCountBySampleTime {
		if n == 0 {
			s.Mean[i] = math.NaN()
			s.Min[i] = math.NaN()
			s.Max[i] = math.NaN()
			continue
		}
		s.Mean[i] /= n
	}
	return s
}
