package result

import "math"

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
