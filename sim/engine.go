package sim

import (
	"fmt"
	"time"
)

// Kind says what an event means. The model that schedules an event defines its
// kinds and switches over them; the engine only carries and hashes them.
type Kind uint16

// An Entity is the index of whom an event happens to.
type Entity int32

// An Event is something that happens at an instant to one entity of the model.
type Event struct {
	At     Time
	Kind   Kind
	Entity Entity // part of the fingerprint
	Arg    int64  // whatever the model needs; not part of the fingerprint
}

// An Engine holds the clock and the pending events of one run. Events fire in
// order of time, and in the order in which they were scheduled where times are
// equal. Scheduling in the past is a bug of the model and panics.
//
// The zero value is an engine at time 0 without events. There is no cancel: let a
// stale event fire and drop it by a generation number in Arg. An Engine is not to be
// copied, nor for concurrent use.
type Engine struct {
	queue       eventQueue
	now         Time
	fired       uint64
	fingerprint uint64
}

// Now is the instant of the event that fired last.
func (e *Engine) Now() Time { return e.now }

// Len is the number of pending events.
func (e *Engine) Len() int { return e.queue.len() }

// Fired is the number of events that have fired.
func (e *Engine) Fired() uint64 { return e.fired }

// Fingerprint is a rolling hash over (time, kind, entity) of every event that
// has fired, in order. Two runs with equal fingerprints took the same path;
// it is no defence against somebody who wants a collision.
func (e *Engine) Fingerprint() uint64 { return e.fingerprint }

// Schedule adds an event at the instant at. It panics if at lies before Now or
// is Never, beyond 2²⁴ pending events, and beyond 2⁴⁰ scheduled in a run.
func (e *Engine) Schedule(at Time, kind Kind, entity Entity, arg int64) {
	if at < e.now || at == Never {
		e.refuse(at, kind, entity)
	}
	e.queue.push(e.now, at, payload{arg: arg, entity: entity, kind: kind})
}

// After adds an event d after Now. It panics if d is negative, or if the
// instant is beyond the end of time.
func (e *Engine) After(d time.Duration, kind Kind, entity Entity, arg int64) {
	e.Schedule(e.now.Add(d), kind, entity, arg)
}

func (e *Engine) refuse(at Time, kind Kind, entity Entity) {
	if at == Never {
		panic(fmt.Sprintf("sim: event of kind %d for entity %d scheduled at Never; it is %v", kind, entity, e.now))
	}
	panic(fmt.Sprintf("sim: event of kind %d for entity %d scheduled in the past: at %v (%d ns), and it is %v (%d ns)",
		kind, entity, at, int64(at), e.now, int64(e.now)))
}

// Next removes the earliest event, moves the clock to it and returns it. It
// returns false, and changes nothing, if no event is pending.
func (e *Engine) Next() (Event, bool) {
	event, some := e.queue.pop()
	if !some {
		return Event{}, false
	}
	e.now = event.At
	e.fired++
	e.fingerprint = fold(e.fingerprint, event)
	return event, true
}

// PeekTime is the instant of the earliest pending event; Never and false if
// there is none.
func (e *Engine) PeekTime() (Time, bool) {
	at := e.queue.peek()
	return at, at != Never
}

// Pending yields the events that are still to fire, in no particular order.
func (e *Engine) Pending(yield func(Event) bool) {
	q := &e.queue
	for _, x := range q.soon[:q.count] {
		if !yield(x.event(x.key)) {
			return
		}
	}
	if q.later.settle() {
		for _, k := range q.later.keys[root:] {
			if !yield(q.later.slab[k.slot()].event(k)) {
				return
			}
		}
	}
}

// Reset makes e an engine at time 0 without events, and keeps its memory.
func (e *Engine) Reset() {
	e.queue.later.reset()
	*e = Engine{queue: eventQueue{later: e.queue.later}}
}

// fold mixes an event into the fingerprint h. Each step is a bijection of h
// (sum, xor, product with an odd number, xor of a right shift), so no event
// can make the hash forget the path before it. The sum lets even an event of
// zeros change a hash of zero. The constants are those of Philox4x64: odd,
// with about half of their bits set.
func fold(h uint64, event Event) uint64 {
	h = (h + 0x9E3779B97F4A7C15 ^ uint64(event.At)) * 0xD2E7470EE14C6C93
	h ^= h >> 32
	h = (h ^ (uint64(event.Kind)<<32 | uint64(uint32(event.Entity)))) * 0xCA5A826395121157
	return h ^ h>>29
}
