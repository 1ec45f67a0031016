package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// An agenda is what comes next in a group. Messages take equally long, and so do the pauses
// between heartbeats: most of what is scheduled is due after all of its kind that waits. It
// stands in a line of its kind, and only the rest goes through the engine's heap.
type agenda struct {
	now    sim.Time
	lines  [crewKinds]line
	due    [crewKinds]sim.Time // the first of each line, Never where none waits: next looks at all of them
	others sim.Engine
}

func newAgenda() (a agenda) {
	for i := range a.due {
		a.due[i] = sim.Never
	}
	return a
}

// A line is events in the order of their times.
type line struct {
	events []sim.Event
	head   int
}

func (l *line) waits() bool { return l.head < len(l.events) }

func (a *agenda) after(d time.Duration, kind sim.Kind, entity sim.Entity, arg int64) {
	a.schedule(a.now.Add(d), kind, entity, arg)
}

func (a *agenda) schedule(at sim.Time, kind sim.Kind, entity sim.Entity, arg int64) {
	l := &a.lines[kind]
	if l.waits() && l.events[len(l.events)-1].At > at {
		a.others.Schedule(at, kind, entity, arg)
		return
	}
	if l.head > 0 && len(l.events) == cap(l.events) { // room without a larger array
		l.events, l.head = l.events[:copy(l.events, l.events[l.head:])], 0
	}
	l.events = append(l.events, sim.Event{At: at, Kind: kind, Entity: entity, Arg: arg})
	a.due[kind] = l.events[l.head].At
}

// next removes the first event and sets the clock to its time; false: there is none until a
// time, which it then is.
func (a *agenda) next(until sim.Time) (sim.Event, bool) {
	at, from := until+1, -1
	for i := range a.due {
		if a.due[i] < at {
			at, from = a.due[i], i
		}
	}
	if due, some := a.others.PeekTime(); some && due < at {
		a.now = due
		return a.others.Next()
	}
	if from < 0 {
		a.now = until
		return sim.Event{}, false
	}
	l := &a.lines[from]
	e := l.events[l.head]
	if l.head++; l.waits() {
		a.due[from] = l.events[l.head].At
	} else {
		l.events, l.head, a.due[from] = l.events[:0], 0, sim.Never
	}
	a.now = at
	return e, true
}
