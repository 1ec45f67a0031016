package scrape

import (
	"math"
	"slices"
)

// A Line is a time series with one value per scrape, or NaN where there is no value. Most lines
// stay constant for hours, so only their changes are stored. The zero Line has no values.
type Line struct {
	changePoints []int // scrapes at which the value changes, ascending; the first value also applies to earlier scrapes
	values       []float64
	valueAt      func(k int) float64 // if set, computes the value at each scrape in place of the stored changes
}

// Continuous returns a line whose value may change at every scrape and is computed on demand.
func Continuous(at func(k int) float64) Line { return Line{valueAt: at} }

// Constant returns a line that always has the value v.
func Constant(v float64) Line { return Line{changePoints: []int{0}, values: []float64{v}} }

// Stepped returns a line whose value can change only at the given scrapes.
func Stepped(changes []int, at func(k int) float64) Line {
	var l Line
	l.Add(0, at(0))
	for _, k := range slices.Compact(slices.Sorted(slices.Values(changes))) {
		if k > 0 {
			l.Add(k, at(k))
		}
	}
	return l
}

// Derived returns a line computed by at, which must depend only on the given input lines.
func Derived(at func(k int) float64, inputs ...Line) Line {
	var changes []int
	for i := range inputs {
		if inputs[i].valueAt != nil {
			return Continuous(at)
		}
		if len(inputs[i].changePoints) > 1 {
			changes = append(changes, inputs[i].changePoints[1:]...)
		}
	}
	return Stepped(changes, at)
}

// Add records the value at scrape k, which must be later than all scrapes added before.
func (l *Line) Add(k int, v float64) {
	if n := len(l.values); n == 0 || math.Float64bits(l.values[n-1]) != math.Float64bits(v) {
		l.changePoints, l.values = append(l.changePoints, k), append(l.values, v)
	}
}

// At returns the value at scrape k.
func (l *Line) At(k int) float64 {
	switch {
	case l.valueAt != nil:
		return l.valueAt(k)
	case len(l.values) == 1:
		return l.values[0]
	case len(l.values) == 0:
		return math.NaN()
	}
	i, _ := slices.BinarySearch(l.changePoints, k+1)
	return l.values[max(i-1, 0)]
}

// IsConstant reports whether the line is known to have the same value at all scrapes in [from, to].
func (l *Line) IsConstant(from, to int) bool {
	i, _ := slices.BinarySearch(l.changePoints, from+1)
	i = max(i, 1)
	return l.valueAt == nil && (i >= len(l.changePoints) || l.changePoints[i] > to)
}

// IsAbsent reports whether the line is known to have no value at any scrape.
func (l *Line) IsAbsent() bool {
	return l.valueAt == nil && !slices.ContainsFunc(l.values, func(v float64) bool { return !math.IsNaN(v) })
}

// maskedBy returns a line that equals l where mask is 1 and is NaN elsewhere.
func (l Line) maskedBy(mask Line) Line {
	if mask.valueAt == nil && len(mask.values) == 1 && mask.values[0] == 1 {
		return l
	}
	return Derived(func(k int) float64 {
		if mask.At(k) != 1 {
			return math.NaN()
		}
		return l.At(k)
	}, l, mask)
}

// indicator returns a line that is 1 where the value of l satisfies predicate and 0 elsewhere.
func (l Line) indicator(predicate func(v float64) bool) Line {
	return Derived(func(k int) float64 { return BoolToFloat(predicate(l.At(k))) }, l)
}

// BoolToFloat returns 1 for true and 0 for false.
func BoolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// sumLines returns the sum of lines over count scrapes, skipping NaN values. If any line is
// continuous, the sums for all scrapes are computed once, one line at a time, and cached.
func sumLines(lines []Line, count int) Line {
	var totals []float64
	add := func(totals []float64, from int) {
		for i := range lines {
			for k := range totals {
				if v := lines[i].At(from + k); !math.IsNaN(v) {
					totals[k] += v
				}
			}
		}
	}
	anyContinuous := slices.ContainsFunc(lines, func(l Line) bool { return l.valueAt != nil })
	return Derived(func(k int) float64 {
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
	}, lines...)
}
