package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A cpuWaiter is a message waiting for a CPU core, and the event to dispatch when it gets one.
type cpuWaiter struct {
	message   msgID
	eventKind sim.Kind
	since     sim.Time
	lane      waiterLane

	isRemoved  bool
	nextInLane int
}

// A waiterLane is shared by the messages that must not overtake each other.
type waiterLane struct {
	kind     messageKind
	from, to nodeID
}

// A waiterQueue holds the waiters of one node in arrival order. A client without a limit on its requests can queue
// hundreds of thousands after an outage, so the usual operations do not scan them.
type waiterQueue struct {
	entries []cpuWaiter // the last one is never removed
	count   int         // of the entries that are not removed
	lanes   []laneEnds  // those that have a waiter
	// countByBlock divides count among the blocks of waiterBlockSize entries, so that laneAt can skip them.
	countByBlock []int
}

// waiterBlockSize is about the square root of a long queue, which minimizes the steps of laneAt.
const waiterBlockSize = 512

// laneEnds holds the indexes of a lane's oldest and newest entry.
type laneEnds struct {
	waiterLane
	oldest, newest int
}

func (q *waiterQueue) push(w cpuWaiter) {
	at := len(q.entries)
	q.entries = append(q.entries, w)
	q.count++
	if at/waiterBlockSize == len(q.countByBlock) {
		q.countByBlock = append(q.countByBlock, 0)
	}
	q.countByBlock[at/waiterBlockSize]++

	if i := q.laneIndex(w.lane); i >= 0 {
		q.entries[q.lanes[i].newest].nextInLane = at
		q.lanes[i].newest = at
	} else {
		q.lanes = append(q.lanes, laneEnds{w.lane, at, at})
	}
}

func (q *waiterQueue) laneIndex(lane waiterLane) int {
	return slices.IndexFunc(q.lanes, func(l laneEnds) bool { return l.waiterLane == lane })
}

func (q *waiterQueue) newestLane() waiterLane { return q.entries[len(q.entries)-1].lane }

// laneAt returns the lane of the waiter that has the given number of older ones.
func (q *waiterQueue) laneAt(older int) waiterLane {
	block := 0
	for ; older >= q.countByBlock[block]; block++ {
		older -= q.countByBlock[block]
	}

	for i := block * waiterBlockSize; ; i++ {
		if q.entries[i].isRemoved {
			continue
		}
		if older == 0 {
			return q.entries[i].lane
		}
		older--
	}
}

// pop removes and returns the oldest waiter of a lane, which must have one.
func (q *waiterQueue) pop(lane waiterLane) cpuWaiter {
	i := q.laneIndex(lane)
	ends := &q.lanes[i]
	w := q.entries[ends.oldest]
	q.entries[ends.oldest].isRemoved = true
	q.count--
	q.countByBlock[ends.oldest/waiterBlockSize]--
	if ends.oldest == ends.newest {
		q.lanes = slices.Delete(q.lanes, i, i+1)
	} else {
		ends.oldest = w.nextInLane
	}

	for len(q.entries) > 0 && q.entries[len(q.entries)-1].isRemoved {
		q.entries = q.entries[:len(q.entries)-1]
	}
	if len(q.entries) > 2*q.count {
		q.compact()
	}
	return w
}

func (q *waiterQueue) forEachMessage(visit func(msgID)) {
	for _, w := range q.entries {
		if !w.isRemoved {
			visit(w.message)
		}
	}
}

// compact drops the removed entries.
func (q *waiterQueue) compact() {
	entries := q.entries
	*q = waiterQueue{entries: entries[:0], lanes: q.lanes[:0], countByBlock: q.countByBlock[:0]}
	for _, w := range entries {
		if !w.isRemoved {
			q.push(w)
		}
	}
}
