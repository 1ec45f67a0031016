package scrape

import (
	"math"
	"slices"
)

// A TimeSeries has one value per Prometheus scrape, or NaN where there is no value. Most series
// stay constant for hours, so only their changes are stored. The zero TimeSeries has no values.
type TimeSeries struct {
	// ascending indices of the scrapes at which the value changes; earlier scrapes take the first value
	changeScrapeIndices []int
	values              []float64
	// optional function that computes the value at scrape k; if set, no values are stored
	valueAt func(k int) float64
}

// ComputedSeries returns a time series whose value may change at every scrape and is computed on
// demand.
func ComputedSeries(at func(k int) float64) TimeSeries { return TimeSeries{valueAt: at} }

// ConstantSeries returns a time series that always has the value v.
func ConstantSeries(v float64) TimeSeries {
	return TimeSeries{changeScrapeIndices: []int{0}, values: []float64{v}}
}

// StepSeries returns a time series whose value can change only at the given scrapes.
func StepSeries(changes []int, at func(k int) float64) TimeSeries {
	var ts TimeSeries
	ts.Add(0, at(0))
	for _, k := range slices.Compact(slices.Sorted(slices.Values(changes))) {
		if k > 0 {
			ts.Add(k, at(k))
		}
	}
	return ts
}

// DerivedSeries returns a time series whose values are computed by the function at. That function
// must depend only on the given input series.
func DerivedSeries(at func(k int) float64, inputs ...TimeSeries) TimeSeries {
	var changes []int
	for i := range inputs {
		if inputs[i].valueAt != nil {
			return ComputedSeries(at)
		}
		if len(inputs[i].changeScrapeIndices) > 1 {
			changes = append(changes, inputs[i].changeScrapeIndices[1:]...)
		}
	}
	return StepSeries(changes, at)
}

// Add records the value at scrape k, which must be later than all scrapes added before.
func (ts *TimeSeries) Add(k int, v float64) {
	if n := len(ts.values); n == 0 || math.Float64bits(ts.values[n-1]) != math.Float64bits(v) {
		ts.changeScrapeIndices = append(ts.changeScrapeIndices, k)
		ts.values = append(ts.values, v)
	}
}

// At returns the value at scrape k.
func (ts *TimeSeries) At(k int) float64 {
	switch {
	case ts.valueAt != nil:
		return ts.valueAt(k)
	case len(ts.values) == 1:
		return ts.values[0]
	case len(ts.values) == 0:
		return math.NaN()
	}
	i, _ := slices.BinarySearch(ts.changeScrapeIndices, k+1)
	return ts.values[max(i-1, 0)]
}

// IsConstant reports whether the series is known to have the same value at all scrapes in [from,
// to].
func (ts *TimeSeries) IsConstant(from, to int) bool {
	i, _ := slices.BinarySearch(ts.changeScrapeIndices, from+1)
	i = max(i, 1)
	return ts.valueAt == nil && (i >= len(ts.changeScrapeIndices) || ts.changeScrapeIndices[i] > to)
}

// IsAbsent reports whether the series is known to have no value at any scrape.
func (ts *TimeSeries) IsAbsent() bool {
	return ts.valueAt == nil && !slices.ContainsFunc(ts.values, func(v float64) bool { return !math.IsNaN(v) })
}

// maskedBy returns a time series that equals ts where mask is 1 and is NaN elsewhere.
func (ts TimeSeries) maskedBy(mask TimeSeries) TimeSeries {
	if mask.valueAt == nil && len(mask.values) == 1 && mask.values[0] == 1 {
		return ts
	}
	return DerivedSeries(func(k int) float64 {
		if mask.At(k) != 1 {
			return math.NaN()
		}
		return ts.At(k)
	}, ts, mask)
}

// indicator returns a time series that is 1 where the value of ts satisfies predicate and 0
// elsewhere.
func (ts TimeSeries) indicator(predicate func(v float64) bool) TimeSeries {
	return DerivedSeries(func(k int) float64 { return BoolToFloat(predicate(ts.At(k))) }, ts)
}

// BoolToFloat returns 1 for true and 0 for false.
func BoolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// sumSeries returns the sum of several time series over count scrapes, skipping NaN values. If any
// input is computed on demand, the sums for all scrapes are computed once, one input at a time, and
// cached.
func sumSeries(inputs []TimeSeries, count int) TimeSeries {
	var totals []float64
	add := func(totals []float64, from int) {
		for i := range inputs {
			for k := range totals {
				if v := inputs[i].At(from + k); !math.IsNaN(v) {
					totals[k] += v
				}
			}
		}
	}
	anyContinuous := slices.ContainsFunc(inputs, func(ts TimeSeries) bool { return ts.valueAt != nil })
	return DerivedSeries(func(k int) float64 {
		if k < 0 || !anyContinuous {
			var total [1]float64
			add(total[:], k)
			return total[0]
		}
		if totals == nil {
			totals = make([]float64, count)
			add(totals, 0)
		}
		return totals[k]
	}, inputs...)
}
