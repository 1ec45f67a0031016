package batch

import (
	"iter"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// historyRetention is how far back a history is complete.
const historyRetention = time.Second

// A history holds the recent values of a variable that changes too often for a wait.Clock. The
// variable has its zero value before the first change.
type history[T comparable] struct {
	changes []valueChange[T] // in time order; the last ones may be in the future
	latest  valueChange[T]   // a copy of the last change, whose entry has usually left the CPU cache
	trimAt  int              // number of changes at which old ones are dropped next
}

type valueChange[T comparable] struct {
	at    sim.Time
	value T
}

// A period is the time from one instant to a later one.
type period struct{ from, to sim.Time }

func (p period) seconds() float64 { return p.to.Sub(p.from).Seconds() }

// overlapSeconds returns how much of the period is between from and to.
func (p period) overlapSeconds(from, to sim.Time) float64 {
	return float64(max(0, min(p.to, to).Sub(max(p.from, from)))) / float64(time.Second)
}

// set gives the variable a value from the given time on. It replaces any later changes.
func (h *history[T]) set(at sim.Time, value T) {
	for len(h.changes) > 0 && h.latest.at >= at {
		h.changes = h.changes[:len(h.changes)-1]
		if len(h.changes) > 0 {
			h.latest = h.changes[len(h.changes)-1]
		}
	}
	if len(h.changes) == 0 || h.latest.value != value {
		h.latest = valueChange[T]{at, value}
		h.changes = append(h.changes, valueChange[T]{at, value})
	}
}

// trim drops the changes that are older than historyRetention, once enough have accumulated.
func (h *history[T]) trim(now sim.Time) {
	if len(h.changes) > h.trimAt {
		h.dropOldChanges(now)
	}
}

func (h *history[T]) dropOldChanges(now sim.Time) {
	const minChangesToTrim = 16
	first := max(0, h.countUntil(now.Add(-historyRetention))-1)
	h.changes = h.changes[:copy(h.changes, h.changes[first:])]
	h.trimAt = max(minChangesToTrim, 2*len(h.changes))
}

// countUntil returns the number of changes at or before t.
func (h *history[T]) countUntil(t sim.Time) int {
	if n := len(h.changes); n == 0 || h.latest.at <= t {
		return n
	}
	low, high := len(h.changes)-1, len(h.changes)-1
	// Search from the end, because most times are recent.
	for step := 1; low > 0 && h.changes[low-1].at > t; step *= 2 {
		low, high = max(0, low-step), low-1
	}
	return low + sort.Search(high-low, func(i int) bool { return h.changes[low+i].at > t })
}

// valueAt returns the value of the variable at time t.
func (h *history[T]) valueAt(t sim.Time) (value T) {
	if n := h.countUntil(t); n > 0 {
		return h.changes[n-1].value
	}
	return value
}

// during divides a period at the changes of the variable, and iterates over the pieces and their values.
func (h *history[T]) during(p period) iter.Seq2[period, T] {
	return func(yield func(period, T) bool) {
		var value T
		next := h.countUntil(p.from)
		if next > 0 {
			value = h.changes[next-1].value
		}
		for ; next < len(h.changes) && h.changes[next].at < p.to; next++ {
			if !yield(period{p.from, h.changes[next].at}, value) {
				return
			}
			p.from = h.changes[next].at
			value = h.changes[next].value
		}
		if p.from < p.to {
			yield(p, value)
		}
	}
}
