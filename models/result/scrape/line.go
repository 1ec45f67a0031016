package scrape

import (
	"math"
	"slices"
)

// A Line is a value at each scrape of a run, NaN where there is none. Most stay as they are for hours, and keep
// their changes alone. The zero Line has no value at all.
type Line struct {
	from   []int // ascending: the scrapes at which it changes; the first value holds before too
	values []float64
	flow   func(k int) float64 // instead, of one that changes all the time
}

// Flowing is a line that changes all the time.
func Flowing(at func(k int) float64) Line { return Line{flow: at} }

// Flat is a line that never changes.
func Flat(v float64) Line { return Line{from: []int{0}, values: []float64{v}} }

// Stepped is a line that changes at some scrapes at most.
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

// Derived is a line that depends on others and on nothing else.
func Derived(at func(k int) float64, from ...Line) Line {
	var changes []int
	for i := range from {
		if from[i].flow != nil {
			return Flowing(at)
		}
		if len(from[i].from) > 1 {
			changes = append(changes, from[i].from[1:]...)
		}
	}
	return Stepped(changes, at)
}

// Add notes the value of a scrape that is later than all before.
func (l *Line) Add(k int, v float64) {
	if n := len(l.values); n == 0 || math.Float64bits(l.values[n-1]) != math.Float64bits(v) {
		l.from, l.values = append(l.from, k), append(l.values, v)
	}
}

// At is the value at scrape k.
func (l *Line) At(k int) float64 {
	switch {
	case l.flow != nil:
		return l.flow(k)
	case len(l.values) == 1:
		return l.values[0]
	case len(l.values) == 0:
		return math.NaN()
	}
	i, _ := slices.BinarySearch(l.from, k+1)
	return l.values[max(i-1, 0)]
}

// Steady reports whether the line is known to have one value from one scrape to another.
func (l *Line) Steady(from, to int) bool {
	i, _ := slices.BinarySearch(l.from, from+1)
	i = max(i, 1)
	return l.flow == nil && (i >= len(l.from) || l.from[i] > to)
}

// Absent reports whether it is known to have no value at all.
func (l *Line) Absent() bool {
	return l.flow == nil && !slices.ContainsFunc(l.values, func(v float64) bool { return !math.IsNaN(v) })
}

// where is the line while another one is 1, and has no value else.
func (l Line) where(shown Line) Line {
	if shown.flow == nil && len(shown.values) == 1 && shown.values[0] == 1 {
		return l
	}
	return Derived(func(k int) float64 {
		if shown.At(k) != 1 {
			return math.NaN()
		}
		return l.At(k)
	}, l, shown)
}

// is says by 1 and 0 whether the values of a line meet a condition.
func (l Line) is(meets func(v float64) bool) Line {
	return Derived(func(k int) float64 { return Flag(meets(l.At(k))) }, l)
}

// Flag is 1 for true and 0 for false.
func Flag(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// sum adds up those of some lines that have a value, at so many scrapes. Where they flow it does so once, a line at a time.
func sum(lines []Line, count int) Line {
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
	flows := slices.ContainsFunc(lines, func(l Line) bool { return l.flow != nil })
	return Derived(func(k int) float64 {
		if k < 0 || !flows {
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
