// Package aggregation defines the results of a windowed aggregation and when they are wrong. The batch
// model, the flow model and the harness all score their runs with it.
//
// The aggregation counts the events of each key, with the rules of Kafka Streams
// (KStreamSessionWindowAggregate and KStreamWindowAggregate):
//
//   - Stream time is the highest event time that has been processed in a partition.
//   - A tumbling window [start, end) is closed once end ≤ stream time − grace.
//   - A session window [first event, last event] absorbs the events that are at most the gap away
//     from it. It is closed once its last event < stream time − grace − gap. A closed session has
//     left the store, whose default retention is gap + grace, so nothing merges with it.
//   - An event whose window would be closed is dropped as late.
//   - When a partition moves to a new owner, the store is restored, but the aggregation starts again
//     without a stream time (see Clock). An event whose window has left the store is then not late.
//     It is emitted as a window with a count of 1, which replaces any result with the same bounds.
//
// A Result is the final value of a window. Windows that are open when a run ends count with their
// last value. The expected results are those of processing each generated event exactly once, in
// the order of event time. A result is wrong if no expected result has the same bounds and count.
// An expected result is missing if no result overlaps it.
//
// Expected and Compare score the output of a real application. Session and Aggregator also compute
// the results, from the order in which events are processed, and therefore report causes.
package aggregation

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Result is the final value of one window of a key.
type Result struct {
	// Start and End are the times of a session's first and last events, or the bounds of a tumbling
	// window, whose End is exclusive. Tumbling windows start at multiples of their size.
	Start, End sim.Time
	Count      int64
}

// A Clock holds the two stream times of a partition. They are equal, except after the partition has
// moved to a new owner and until that owner has caught up with the previous one.
type Clock struct {
	// Task is the highest event time that the current owner has processed. It determines which events
	// are late. Kafka Streams neither commits nor restores it (observedStreamTime in
	// KStreamSessionWindowAggregate and AbstractKStreamTimeWindowAggregateProcessor).
	Task sim.Time
	// Store is the highest event time that any owner has processed. It determines which windows are
	// still stored, and is rebuilt from the changelog (observedStreamTime in InMemorySessionStore,
	// InMemoryWindowStore and AbstractRocksDBSegmentedBytesStore).
	Store sim.Time
}

// isStored reports whether the store still contains a window. A window store measures time by the
// starts of its windows, so it keeps a closed window for up to one window size longer.
func (c Clock) isStored(w *scenario.Windows, r Result) bool {
	return windowOf(w, c.Store).Start < ClosesAt(w, r)
}

// windowOf returns the empty window that an event opens if it merges with no other.
func windowOf(w *scenario.Windows, at sim.Time) Result {
	if w.Size == 0 {
		return Result{Start: at, End: at}
	}
	start := at - at%sim.Time(w.Size)
	return Result{Start: start, End: start.Add(w.Size)}
}

// ClosesAt returns the earliest stream time at which a result is final.
func ClosesAt(w *scenario.Windows, r Result) sim.Time {
	if w.Size == 0 {
		return r.End.Add(w.Gap+w.Grace) + 1
	}
	return r.End.Add(w.Grace)
}

// canAbsorb reports whether an event belongs to the window of a result or extends it.
func canAbsorb(w *scenario.Windows, r Result, at sim.Time) bool {
	if w.Size == 0 {
		return r.Start.Add(-w.Gap) <= at && at <= r.End.Add(w.Gap)
	}
	return r.Start <= at && at < r.End
}

// Expected returns the expected results of one key, ordered by time. eventTimes holds the times of
// the key's generated events, in ascending order.
func Expected(w *scenario.Windows, eventTimes []sim.Time) (results []Result) {
	for _, at := range eventTimes {
		if len(results) == 0 || !canAbsorb(w, results[len(results)-1], at) {
			results = append(results, windowOf(w, at))
		}
		r := &results[len(results)-1]
		r.End = max(r.End, at)
		r.Count++
	}
	return results
}

// indexOfExpected returns the index of the last expected result that starts at or before the given
// time, or -1. Every result lies within one expected result.
func indexOfExpected(expected []Result, at sim.Time) int {
	i, _ := slices.BinarySearchFunc(expected, at, func(r Result, at sim.Time) int {
		if r.Start <= at {
			return -1
		}
		return 1
	})
	return i - 1
}

// Compare returns the number of wrong and of missing results of one key. expected is the return
// value of Expected.
func Compare(expected, actual []Result) (wrong, missing int) {
	isEmitted := make([]bool, len(expected))
	for _, r := range actual {
		i := indexOfExpected(expected, r.Start)
		if i < 0 || expected[i] != r {
			wrong++
		}
		if i >= 0 && r.Start <= expected[i].End {
			isEmitted[i] = true
		}
	}
	missing = stats.CountFunc(isEmitted, func(emitted bool) bool { return !emitted })
	return wrong, missing
}
