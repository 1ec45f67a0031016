package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A span is a time interval. Lists of spans are sorted and disjoint.
type span struct{ from, to sim.Time }

// unionSpans returns the union of spans that may be unsorted and may overlap.
func unionSpans(spans []span) []span {
	sorted := slices.Clone(spans)
	slices.SortFunc(sorted, func(a, b span) int { return int(a.from - b.from) })
	var list []span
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
func intersectSpans(a, b []span) []span {
	var list []span
	for _, x := range a {
		for _, y := range b {
			if from, to := max(x.from, y.from), min(x.to, y.to); from < to {
				list = append(list, span{from, to})
			}
		}
	}
	return list
}

// subtractSpans returns the parts of list that are not covered by less.
func subtractSpans(list, less []span) []span {
	var left []span
	for _, x := range list {
		for _, y := range less {
			if y.to <= x.from || y.from >= x.to {
				continue
			}
			if x.from < y.from {
				left = append(left, span{x.from, y.from})
			}
			x.from = min(y.to, x.to)
		}
		if x.from < x.to {
			left = append(left, x)
		}
	}
	return left
}
