package overload

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
)

// notePreference records how an adaptive partitioner has divided its records among saturated and other leaders in a
// period. It extends the previous preference while the division hardly changes.
func (w *writer) notePreference(period timespan.Span, partitions int) {
	if !w.isAdaptive || !w.isLimited {
		return
	}
	multipleOf := func(l *leaderLane) float64 { return w.queue.AcceptedMultipleIn(l.start, l.width) }
	differs := func(l *leaderLane, weight float64) bool {
		return math.Abs(multipleOf(l)-weight) > recordstream.SteeringPrecision
	}
	if !slices.ContainsFunc(w.lanes, func(l *leaderLane) bool { return differs(l, 1) }) {
		return
	}

	if n := len(w.preferences); n > 0 && w.preferences[n-1].To == period.From {
		last := &w.preferences[n-1]
		hasChanged := func(l *leaderLane) bool {
			return slices.ContainsFunc(l.partitions, func(p int) bool { return differs(l, last.Weights[p]) })
		}
		if !slices.ContainsFunc(w.lanes, hasChanged) {
			last.To = period.To
			return
		}
	}

	weights := slices.Repeat([]float64{1}, partitions)
	for _, l := range w.lanes {
		for _, p := range l.partitions {
			weights[p] = multipleOf(l)
		}
	}
	w.preferences = append(w.preferences, recordstream.Preference{Span: period, Weights: weights})
}
