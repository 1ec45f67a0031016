package sim

import "fmt"

// Kind identifies the type of an event. The model that schedules events defines and handles the
// kinds; the engine only stores and hashes them.
type Kind uint16

// An Entity is the index of the model object that an event applies to.
type Entity int32

// An Event is something that happens to one entity of the model at a point in simulated time.
type Event struct {
	At     Time
	Kind   Kind
	Entity Entity // index of the model object that the event applies to; included in the engine's fingerprint
	Arg    int64  // argument whose meaning depends on the event's Kind; not hashed into the engine's fingerprint
}

// An Engine holds the clock and the pending events of one run. Events fire in time order, and
// events with equal times fire in the order in which they were scheduled. Scheduling an event in
// the past is a bug in the model and panics.
//
// The zero value is an engine at time 0 with no events. Events cannot be canceled: let a stale
// event fire, and discard it using a generation number in Arg. An Engine must not be copied and is
// not safe for concurrent use.
type Engine struct {
	now          Time
	firedCount   uint64
	fingerprint  uint64
	nextSequence uint64 // sequence number of the next scheduled event
	// The heap holds the events that the wheel rejects, which are mostly timers. The firing order does
	// not depend on where an event is stored.
	heap eventHeap
	// front holds an event that was imminent and ahead of all in the wheel when it was scheduled. In a small
	// cluster, that is the case for most events, which then bypass the wheel.
	front      wheelEvent
	frontCount int // 0 or 1
	wheel      timingWheel
}

// Now returns the time of the most recently fired event.
func (e *Engine) Now() Time { return e.now }

// Len returns the number of pending events.
func (e *Engine) Len() int { return e.frontCount + e.wheel.count + e.heap.len() }

// FiredCount returns the number of events that have fired.
func (e *Engine) FiredCount() uint64 { return e.firedCount }

// Fingerprint returns a rolling hash of the time, kind and entity of every fired event, in order.
// Two runs with equal fingerprints fired the same events. The hash is not cryptographic.
func (e *Engine) Fingerprint() uint64 { return e.fingerprint }

// Schedule adds an event at time at. It panics if at is before Now or is Never, if more than 2²⁴
// events are pending, or if more than 2⁴⁰ are scheduled in one run.
func (e *Engine) Schedule(at Time, kind Kind, entity Entity, arg int64) {
	if at < e.now || at == Never {
		e.panicInvalidTime(at, kind, entity)
	}
	if e.nextSequence >= maxEventSequenceNumber {
		panic("sim: more than 2^40 events scheduled in one run")
	}
	key := eventKey{uint64(at), e.nextSequence << payloadIndexBits}
	payload := eventPayload{arg, entity, kind}
	e.nextSequence++
	if e.frontCount == 0 && at-e.now < groupDuration && (e.wheel.count == 0 || key.at < e.wheel.earliestAt) {
		e.front.eventKey = key
		e.front.arg = arg
		e.front.entity = entity
		e.front.kind = kind
		e.frontCount = 1
	} else if !e.wheel.tryPush(e.now, key, payload) {
		e.heap.push(key, payload)
	}
}

func (e *Engine) panicInvalidTime(at Time, kind Kind, entity Entity) {
	if at == Never {
		panic(fmt.Sprintf("sim: event of kind %d for entity %d scheduled at Never; it is %v", kind, entity, e.now))
	}
	panic(fmt.Sprintf("sim: event of kind %d for entity %d scheduled in the past: at %v (%d ns), and it is %v (%d ns)",
		kind, entity, at, int64(at), e.now, int64(e.now)))
}

// Next removes the earliest event, advances the clock to its time, and returns it. If no event is
// pending, it returns false and changes nothing.
func (e *Engine) Next() (Event, bool) {
	var event Event
	soonest := e.soonest()
	switch {
	case e.heap.ensureRoot() && (soonest == nil || firesBefore(e.heap.keys[heapRootIndex], soonest.eventKey) != 0):
		event = e.heap.pop()
	case soonest == nil:
		return Event{}, false
	case soonest == &e.front:
		event = soonest.toEvent()
		e.frontCount = 0
	default:
		event = soonest.toEvent()
		e.wheel.removeFirst()
	}
	e.now = event.At
	e.firedCount++
	e.fingerprint = mixEventIntoFingerprint(e.fingerprint, event)
	return event, true
}

// soonest returns the earliest event outside the heap, or nil. An event in the wheel with the time of the front one was
// scheduled after it.
func (e *Engine) soonest() *wheelEvent {
	switch {
	case e.frontCount > 0 && (e.wheel.count == 0 || e.front.at <= e.wheel.earliestAt):
		return &e.front
	case e.wheel.count > 0:
		return e.wheel.first()
	}
	return nil
}

// NextEventTime returns the time of the earliest pending event, or Never and false if there is none.
func (e *Engine) NextEventTime() (Time, bool) {
	at := Never
	if soonest := e.soonest(); soonest != nil {
		at = Time(soonest.at)
	}
	if e.heap.ensureRoot() {
		at = min(at, Time(e.heap.keys[heapRootIndex].at))
	}
	return at, at != Never
}

// PendingEvents yields the events that have not fired yet, in no particular order.
func (e *Engine) PendingEvents(yield func(Event) bool) {
	if e.frontCount > 0 && !yield(e.front.toEvent()) {
		return
	}
	for event := range e.wheel.all {
		if !yield(event) {
			return
		}
	}
	if e.heap.ensureRoot() {
		for _, k := range e.heap.keys[heapRootIndex:] {
			if !yield(e.heap.payloads[k.payloadIndex()].toEvent(k)) {
				return
			}
		}
	}
}

// Reset returns the engine to time 0 with no events, and keeps its allocated memory.
func (e *Engine) Reset() {
	e.now = 0
	e.firedCount = 0
	e.fingerprint = 0
	e.nextSequence = 0
	e.frontCount = 0
	e.heap.reset()
	e.wheel.reset()
}

// mixEventIntoFingerprint mixes an event into the fingerprint h. Each step (addition, xor, multiplication by
// an odd number, xor with a right shift) is a bijection of h, so no event can erase the effect of
// earlier events. The addition ensures that even an all-zero event changes a zero hash. The
// constants come from Philox4x64: they are odd and have about half of their bits set.
func mixEventIntoFingerprint(h uint64, event Event) uint64 {
	h = (h + 0x9E3779B97F4A7C15 ^ uint64(event.At)) * 0xD2E7470EE14C6C93
	h ^= h >> 32
	h = (h ^ (uint64(event.Kind)<<32 | uint64(uint32(event.Entity)))) * 0xCA5A826395121157
	return h ^ h>>29
}
