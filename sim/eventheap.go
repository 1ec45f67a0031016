package sim

import "math/bits"

// An eventHeap holds pending events in a 4-ary min-heap of 16-byte keys. The payloads are stored in
// a separate slice, so that the four children compared in a sift-down share one cache line. In
// benchmarks this was as fast as or faster than 32-byte heap items, with the largest gain at a
// million pending events.
//
// Entries 0 to 2 of keys are unused. With the root at index 3, the children of j are 4j−8 to 4j−5,
// and each group of four starts at a multiple of four.
//
// Removing the earliest event leaves the root vacant instead of moving the last element there.
// Handling an event usually schedules a new event that is due soon. The new event takes the vacant
// root and sifts down a short way, rather than sifting up from the bottom.
type eventHeap struct {
	keys         []eventKey
	payloads     []eventPayload
	freeListHead int32 // head of the free list of payloads, as index + 1; 0 if the list is empty
	isRootVacant bool  // the root event was popped and has not been replaced yet
}

const heapRootIndex = 3

// An eventKey orders events by time, and by scheduling order for equal times. sequenceAndPayloadIndex holds
// the sequence number in its high bits and the index of the event's payload in its low bits.
type eventKey struct {
	// time at which the event fires; unsigned, because simulated times are never negative
	at                      uint64
	sequenceAndPayloadIndex uint64
}

// These constants limit an eventHeap to 2²⁴ pending events and 2⁴⁰ events per run. Firing 2⁴⁰
// events would take days of CPU time.
const (
	payloadIndexBits       = 24
	maxPendingEvents       = 1 << payloadIndexBits
	maxEventSequenceNumber = 1 << (64 - payloadIndexBits)
)

// An eventPayload is an event without its time. In an unused entry of eventHeap.payloads, arg links
// to the next unused entry.
type eventPayload struct {
	arg    int64
	entity Entity
	kind   Kind
}

func (p *eventPayload) toEvent(k eventKey) Event {
	return Event{At: Time(k.at), Kind: p.kind, Entity: p.entity, Arg: p.arg}
}

// firesBefore returns 1 if a fires before b, and 0 otherwise. It compares the keys as 128-bit
// numbers, using the borrow of their difference. This avoids a branch that the CPU would mispredict
// half of the time.
func firesBefore(a, b eventKey) uint64 {
	_, borrow := bits.Sub64(a.sequenceAndPayloadIndex, b.sequenceAndPayloadIndex, 0)
	_, borrow = bits.Sub64(a.at, b.at, borrow)
	return borrow
}

func (h *eventHeap) len() int {
	n := max(len(h.keys)-heapRootIndex, 0)
	if h.isRootVacant {
		n--
	}
	return n
}

// ensureRoot fills a vacant root with the last event, and reports whether the heap has any events.
// keys[heapRootIndex] may be read only after it returns true.
func (h *eventHeap) ensureRoot() bool {
	if h.isRootVacant {
		h.fillVacantRoot()
	}
	return len(h.keys) > heapRootIndex
}

func (h *eventHeap) fillVacantRoot() {
	h.isRootVacant = false
	last := len(h.keys) - 1
	x := h.keys[last]
	h.keys = h.keys[:last]
	if last > heapRootIndex {
		siftDown(h.keys, x)
	}
}

func (k eventKey) payloadIndex() uint64 { return k.sequenceAndPayloadIndex & (maxPendingEvents - 1) }

// push adds an event to the heap. It stores the payload in an unused entry of payloads, and that
// entry's index in the event's key.
func (h *eventHeap) push(x eventKey, p eventPayload) {
	slot := h.freeListHead - 1
	if slot >= 0 {
		h.freeListHead = int32(h.payloads[slot].arg)
		h.payloads[slot] = p
	} else {
		slot = h.appendPayload(p)
	}
	x.sequenceAndPayloadIndex |= uint64(slot)
	if h.isRootVacant {
		h.isRootVacant = false
		siftDown(h.keys, x)
		return
	}
	h.keys = append(h.keys, x)
	siftUp(h.keys, x)
}

// appendPayload appends p to the heap's payloads and returns its index.
func (h *eventHeap) appendPayload(p eventPayload) int32 {
	if len(h.payloads) == maxPendingEvents {
		panic("sim: more than 2^24 events pending")
	}
	if len(h.keys) < heapRootIndex {
		h.keys = append(h.keys, make([]eventKey, heapRootIndex)...)
	}
	h.payloads = append(h.payloads, p)
	return int32(len(h.payloads) - 1)
}

// siftUp inserts x by moving the vacancy at the end of keys up to x's position in the heap.
func siftUp(keys []eventKey, x eventKey) {
	hole := len(keys) - 1
	for hole > heapRootIndex {
		parent := hole/4 + 2
		if firesBefore(x, keys[parent]) == 0 {
			break
		}
		keys[hole] = keys[parent]
		hole = parent
	}
	keys[hole] = x
}

// pop removes and returns the earliest event. ensureRoot must have returned true.
func (h *eventHeap) pop() Event {
	slot := h.keys[heapRootIndex].payloadIndex()
	event := h.payloads[slot].toEvent(h.keys[heapRootIndex])
	h.payloads[slot].arg = int64(h.freeListHead)
	h.freeListHead = int32(slot) + 1
	h.isRootVacant = true
	return event
}

// siftDown inserts x by moving the vacancy at the root down along the earliest children to x's
// position in the heap.
func siftDown(keys []eventKey, x eventKey) {
	hole := heapRootIndex
	for {
		first := 4*hole - 8
		if first+4 > len(keys) {
			break
		}
		c := (*[4]eventKey)(keys[first:])
		left := firesBefore(c[1], c[0])
		right := 2 + firesBefore(c[3], c[2])
		best := left ^ (left^right)&-firesBefore(c[right&3], c[left&3])
		if firesBefore(x, c[best&3]) != 0 {
			keys[hole] = x
			return
		}
		keys[hole] = c[best&3]
		hole = first + int(best)
	}
	// Finish with a plain loop, because the node reached here has fewer than four children.
	best := hole
	earliest := x
	for i := 4*hole - 8; i < len(keys); i++ {
		if firesBefore(keys[i], earliest) != 0 {
			best = i
			earliest = keys[i]
		}
	}
	keys[hole] = earliest
	keys[best] = x
}

// reset empties the heap and keeps its allocated memory.
func (h *eventHeap) reset() {
	*h = eventHeap{keys: h.keys[:min(heapRootIndex, len(h.keys))], payloads: h.payloads[:0]}
}
