package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A timeSpan is a time interval. Lists of time spans are sorted and disjoint.
type timeSpan struct{ from, to sim.Time }

// unionSpans returns the union of spans that may be unsorted and may overlap.
func unionSpans(spans []timeSpan) []timeSpan {
	sorted := slices.Clone(spans)
	slices.SortFunc(sorted, func(a, b timeSpan) int { return int(a.from - b.from) })
	var list []timeSpan
	for _, x := range sorted {
		switch n := len(list); {
		case x.to <= x.from:
		case n > 0 && x.from <= list[n-1].to:
			list[n-1].to = max(list[n-1].to, x.to)
		default:
			list = append(list, x)
		}
	}
	return list
}

// intersectSpans returns the intersection of two lists of spans.
func intersectSpans(a, b []timeSpan) []timeSpan {
	var list []timeSpan
	for _, x := range a {
		for _, y := range b {
			if from, to := max(x.from, y.from), min(x.to, y.to); from < to {
				list = append(list, timeSpan{from, to})
			}
		}
	}
	return list
}

// subtractSpans returns the parts of the time spans in list that no span in excluded covers.
func subtractSpans(list, excluded []timeSpan) []timeSpan {
	var left []timeSpan
	for _, x := range list {
		for _, y := range excluded {
			if y.to <= x.from || y.from >= x.to {
				continue
			}
			if x.from < y.from {
				left = append(left, timeSpan{x.from, y.from})
			}
			x.from = min(y.to, x.to)
		}
		if x.from < x.to {
			left = append(left, x)
		}
	}
	return left
}

// contains reports whether the span includes the given time.
func (s timeSpan) contains(at sim.Time) bool { return s.from <= at && at < s.to }

// overlaps reports whether two spans have any time in common.
func (s timeSpan) overlaps(other timeSpan) bool { return max(s.from, other.from) < min(s.to, other.to) }
