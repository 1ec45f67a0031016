package sim

import "time"

// An eventQueue holds pending events. Most of them happen within moments, with few
// others before them, and wait in a short sorted list; timers, of which there are
// many, wait in a heap. Where an event waits changes nothing of the order.
type eventQueue struct {
	soon  [mostSoon]listed // the earliest last
	count int              // of soon
	later eventHeap
	order uint64 // of the next event to be pushed
}

// At 10,000 records/s on three brokers, 97 % of events are scheduled less than 3 ms ahead,
// with fewer than 14 before them. Runs were 1 % slower with 2 ms, and 2 % with 0.5 ms.
const (
	moments  = Time(10 * time.Millisecond)
	mostSoon = 16
)

type listed struct {
	key
	payload
}

func (q *eventQueue) len() int { return q.count + q.later.len() }

// push adds an event that is scheduled at now.
func (q *eventQueue) push(now, at Time, p payload) {
	if q.order >= maxOrder {
		panic("sim: more than 2^40 events scheduled in one run")
	}
	x := key{uint64(at), q.order << slotBits}
	q.order++
	if at-now >= moments || q.count == mostSoon {
		q.later.push(x, p)
		return
	}
	i := q.count
	for ; i > 0 && q.soon[i-1].at <= x.at; i-- {
		q.soon[i] = q.soon[i-1]
	}
	q.soon[i] = listed{x, p}
	q.count++
}

// heapFirst says whether the earliest event is in the heap.
func (q *eventQueue) heapFirst() bool {
	return q.later.settle() && (q.count == 0 || before(q.later.keys[root], q.soon[q.count-1].key) != 0)
}

// pop removes the earliest event; false if there is none.
func (q *eventQueue) pop() (Event, bool) {
	switch {
	case q.heapFirst():
		return q.later.pop(), true
	case q.count == 0:
		return Event{}, false
	}
	q.count--
	x := &q.soon[q.count]
	return x.event(x.key), true
}

// peek is the instant of the earliest event; Never if there is none.
func (q *eventQueue) peek() Time {
	switch {
	case q.heapFirst():
		return Time(q.later.keys[root].at)
	case q.count == 0:
		return Never
	}
	return Time(q.soon[q.count-1].at)
}
