package sim

import "time"

// An eventQueue holds pending events. Most events are due very soon, with few others ahead of them,
// and go into a short sorted list. Timers, which are numerous, go into a heap. The firing order
// does not depend on where an event is stored.
type eventQueue struct {
	imminentEvents     [maxImminentEvents]imminentEvent // events that are due soon, sorted with the earliest event last
	imminentEventCount int                              // number of entries used in imminentEvents
	heap               eventHeap
	nextSequence       uint64 // sequence number of the next pushed event
}

// These constants limit the sorted list of imminent events: how far in the future an event may be,
// and how many events the list holds. They are based on measurements at 10,000 records/s on three
// brokers. There, 97% of events are scheduled less than 3 ms ahead, with fewer than 14 events
// before them. Runs were 1% slower with a horizon of 2 ms, and 2% slower with 0.5 ms.
const (
	imminentEventHorizon = Time(10 * time.Millisecond)
	maxImminentEvents    = 16
)

type imminentEvent struct {
	eventKey
	eventPayload
}

func (q *eventQueue) len() int { return q.imminentEventCount + q.heap.len() }

// push adds an event that fires at time at. now is the current time.
func (q *eventQueue) push(now, at Time, p eventPayload) {
	if q.nextSequence >= maxEventSequenceNumber {
		panic("sim: more than 2^40 events scheduled in one run")
	}
	x := eventKey{uint64(at), q.nextSequence << payloadIndexBits}
	q.nextSequence++
	if at-now >= imminentEventHorizon || q.imminentEventCount == maxImminentEvents {
		q.heap.push(x, p)
		return
	}
	i := q.imminentEventCount
	for ; i > 0 && q.imminentEvents[i-1].at <= x.at; i-- {
		q.imminentEvents[i] = q.imminentEvents[i-1]
	}
	q.imminentEvents[i] = imminentEvent{x, p}
	q.imminentEventCount++
}

// isEarliestInHeap reports whether the earliest event is in the heap rather than in the sorted
// list.
func (q *eventQueue) isEarliestInHeap() bool {
	return q.heap.ensureRoot() && (q.imminentEventCount == 0 || firesBefore(q.heap.keys[heapRootIndex], q.imminentEvents[q.imminentEventCount-1].eventKey) != 0)
}

// pop removes and returns the earliest event, or returns false if the queue is empty.
func (q *eventQueue) pop() (Event, bool) {
	switch {
	case q.isEarliestInHeap():
		return q.heap.pop(), true
	case q.imminentEventCount == 0:
		return Event{}, false
	}
	q.imminentEventCount--
	x := &q.imminentEvents[q.imminentEventCount]
	return x.toEvent(x.eventKey), true
}

// peek returns the time of the earliest event, or Never if the queue is empty.
func (q *eventQueue) peek() Time {
	switch {
	case q.isEarliestInHeap():
		return Time(q.heap.keys[heapRootIndex].at)
	case q.imminentEventCount == 0:
		return Never
	}
	return Time(q.imminentEvents[q.imminentEventCount-1].at)
}
