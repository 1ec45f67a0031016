package rebalance

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// An eventQueue holds the pending events of a group. Message delays and heartbeat intervals are
// constant, so most events are due after all pending events of the same kind. Such events go into
// one FIFO per kind, and only the rest use the engine's heap.
type eventQueue struct {
	now        sim.Time
	fifoByKind [eventKindCount]eventFIFO
	headTimes  [eventKindCount]sim.Time // time of each FIFO's first event, or Never if it is empty
	heap       sim.Engine
}

func newEventQueue() (a eventQueue) {
	for i := range a.headTimes {
		a.headTimes[i] = sim.Never
	}
	return a
}

// An eventFIFO holds events in time order.
type eventFIFO struct {
	events []sim.Event
	head   int
}

func (f *eventFIFO) hasEvents() bool { return f.head < len(f.events) }

func (q *eventQueue) scheduleAfter(d time.Duration, kind sim.Kind, entity sim.Entity, arg int64) {
	q.schedule(q.now.Add(d), kind, entity, arg)
}

func (q *eventQueue) schedule(at sim.Time, kind sim.Kind, entity sim.Entity, arg int64) {
	l := &q.fifoByKind[kind]
	if l.hasEvents() && l.events[len(l.events)-1].At > at {
		q.heap.Schedule(at, kind, entity, arg)
		return
	}
	// Move the pending events to the front of the array instead of growing it.
	if l.head > 0 && len(l.events) == cap(l.events) {
		l.events, l.head = l.events[:copy(l.events, l.events[l.head:])], 0
	}
	l.events = append(l.events, sim.Event{At: at, Kind: kind, Entity: entity, Arg: arg})
	q.headTimes[kind] = l.events[l.head].At
}

// nextTime returns the time of the earliest event, or Never.
func (q *eventQueue) nextTime() sim.Time {
	at := slices.Min(q.headTimes[:])
	if due, ok := q.heap.NextEventTime(); ok {
		return min(at, due)
	}
	return at
}

// popNext removes the earliest event and advances the clock to its time. If no event is due by
// until, it advances the clock to until and returns false.
func (q *eventQueue) popNext(until sim.Time) (sim.Event, bool) {
	at := until + 1
	from := -1
	for i := range q.headTimes {
		if q.headTimes[i] < at {
			at = q.headTimes[i]
			from = i
		}
	}
	if due, ok := q.heap.NextEventTime(); ok && due < at {
		q.now = due
		return q.heap.Next()
	}
	if from < 0 {
		q.now = until
		return sim.Event{}, false
	}
	l := &q.fifoByKind[from]
	e := l.events[l.head]
	l.head++
	if l.hasEvents() {
		q.headTimes[from] = l.events[l.head].At
	} else {
		l.events = l.events[:0]
		l.head = 0
		q.headTimes[from] = sim.Never
	}
	q.now = at
	return e, true
}
