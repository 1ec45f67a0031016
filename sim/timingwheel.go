package sim

import (
	"math"
	"math/bits"
)

// A timingWheel holds the events that are due soon, which are most events. It divides time into
// slots, keeps a sorted list for each, and finds the first occupied slot in two levels of bit sets.
// Adding and removing an event therefore take constant time (Varghese and Lauck, "Hashed and
// hierarchical timing wheels", 1987).
type timingWheel struct {
	occupiedGroups uint64 // bit g is set if occupiedSlots[g] is not 0
	events         []wheelEvent
	count          int
	// The earliest event is looked up in advance, so that the CPU can overlap the search with a handler.
	earliestAt    uint64 // valid only if count is not 0
	earliest      wheelIndex
	firstFree     wheelIndex
	occupiedSlots [wheelGroupCount]uint64
	firstInSlot   [wheelGroupCount * slotsPerGroup]wheelIndex // valid only for occupied slots
}

// A slot lasts 16 µs, which is about the time between two events of a cluster that serves 15,000
// requests/s. A group of slots lasts 1 ms, and the wheel reaches 66 ms into the future.
const (
	slotDurationBits = 14
	slotsPerGroup    = 64
	wheelGroupCount  = 64
	groupDuration    = slotsPerGroup << slotDurationBits
	// maxEventsAheadInSlot limits the search for an event's position in a crowded slot.
	maxEventsAheadInSlot = 8
)

// A wheelIndex is an index into timingWheel.events. Entry 0 is unused, so that 0 can end a list.
type wheelIndex uint16

// A wheelEvent repeats the fields of eventPayload, so that next fits into their padding.
type wheelEvent struct {
	eventKey
	arg    int64
	entity Entity
	kind   Kind
	next   wheelIndex // in the same slot, or in the free list
}

func (x *wheelEvent) toEvent() Event {
	return Event{At: Time(x.at), Kind: x.kind, Entity: x.entity, Arg: x.arg}
}

func slotOf(at uint64) uint64 { return at >> slotDurationBits % (wheelGroupCount * slotsPerGroup) }

// tryPush adds an event behind all others that are not later. It returns false if the event is too far
// in the future or the wheel has no room for it.
func (w *timingWheel) tryPush(now Time, key eventKey, p eventPayload) bool {
	if key.at/groupDuration-uint64(now)/groupDuration >= wheelGroupCount || (w.firstFree == 0 && !w.grow()) {
		return false
	}
	slot := slotOf(key.at)
	next := wheelIndex(0)
	link := &w.firstInSlot[slot]
	group := slot / slotsPerGroup
	bit := uint64(1) << (slot % slotsPerGroup)
	if w.occupiedSlots[group]&bit != 0 {
		for ahead := 0; *link != 0 && w.events[*link].at <= key.at; ahead++ {
			if ahead == maxEventsAheadInSlot {
				return false
			}
			link = &w.events[*link].next
		}
		next = *link
	}
	earliest := w.earliest
	earliestAt := w.earliestAt
	if w.count == 0 {
		earliestAt = math.MaxUint64
	}
	if key.at < earliestAt {
		earliest = w.firstFree
	}
	w.earliest = earliest
	w.earliestAt = min(earliestAt, key.at)
	x := &w.events[w.firstFree]
	*link, w.firstFree = w.firstFree, x.next
	x.eventKey = key
	x.arg = p.arg
	x.entity = p.entity
	x.kind = p.kind
	x.next = next
	w.occupiedSlots[group] |= bit
	w.occupiedGroups |= 1 << group
	w.count++
	return true
}

// grow adds an entry to the empty free list, and reports whether an index was left for it.
func (w *timingWheel) grow() bool {
	index := max(1, len(w.events))
	if index > math.MaxUint16 {
		return false
	}
	for len(w.events) <= index {
		w.events = append(w.events, wheelEvent{})
	}
	w.firstFree = wheelIndex(index)
	return true
}

// first returns the earliest event. The wheel must not be empty.
func (w *timingWheel) first() *wheelEvent { return &w.events[w.earliest] }

// removeFirst removes the earliest event.
func (w *timingWheel) removeFirst() {
	x := w.first()
	slot := slotOf(x.at)
	group := slot / slotsPerGroup
	slots := w.occupiedSlots[group]
	groups := w.occupiedGroups
	if x.next == 0 {
		slots &= slots - 1
	}
	if slots == 0 {
		groups &^= 1 << group
	}
	w.occupiedSlots[group] = slots
	w.occupiedGroups = groups
	w.firstInSlot[slot] = x.next
	x.next = w.firstFree
	w.firstFree = w.earliest
	w.count--
	if w.count == 0 {
		return
	}
	group = (group + uint64(bits.TrailingZeros64(bits.RotateLeft64(groups, -int(group))))) % wheelGroupCount
	w.earliest = w.firstInSlot[group*slotsPerGroup+uint64(bits.TrailingZeros64(w.occupiedSlots[group]))%slotsPerGroup]
	w.earliestAt = w.first().at
}

// all yields the events in no particular order.
func (w *timingWheel) all(yield func(Event) bool) {
	for group, slots := range &w.occupiedSlots {
		for ; slots != 0; slots &= slots - 1 {
			for i := w.firstInSlot[group*slotsPerGroup+bits.TrailingZeros64(slots)]; i != 0; i = w.events[i].next {
				if !yield(w.events[i].toEvent()) {
					return
				}
			}
		}
	}
}

// reset empties the wheel and keeps its allocated memory.
func (w *timingWheel) reset() {
	w.occupiedGroups = 0
	w.events = w.events[:0]
	w.count = 0
	w.firstFree = 0
	clear(w.occupiedSlots[:])
}
