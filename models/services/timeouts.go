package services

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const forever = scenario.Forever

// A pendingAttempt is a call whose caller waits for it until a deadline.
type pendingAttempt struct {
	deadline   sim.Time
	call       callID
	generation uint32
}

// A timeoutQueue holds the outstanding call attempts of one service or request source. They all
// have the same timeout, so the oldest expires first and one timer event suffices for the whole
// queue.
type timeoutQueue struct {
	attempts      []pendingAttempt
	head          int // index of the oldest entry in attempts
	lenAfterPrune int // number of attempts left after finished ones were last pruned
}

// add appends an attempt and reports whether the caller must schedule a timeout event for it.
func (p *timeoutQueue) add(t pendingAttempt, calls []call) bool {
	const pruneAbove = 1 << 16
	if len(p.attempts)-p.head > max(pruneAbove, 2*p.lenAfterPrune) {
		// With a long timeout, most attempts finish long before they expire, so remove the finished
		// ones. Keep the oldest attempt, because the scheduled timeout event belongs to it.
		open := slices.DeleteFunc(p.attempts[p.head+1:], func(t pendingAttempt) bool {
			return calls[t.call].generation != t.generation
		})
		p.attempts = p.attempts[:p.head+1+len(open)]
		p.lenAfterPrune = len(open)
	}
	if p.head > len(p.attempts)/2 {
		p.attempts, p.head = p.attempts[:copy(p.attempts, p.attempts[p.head:])], 0
	}
	p.attempts = append(p.attempts, t)
	return len(p.attempts)-p.head == 1
}

// onTimeoutCheck abandons a participant's expired attempts and schedules a check for the next
// deadline.
func (r *Run) onTimeoutCheck(now sim.Time, caller participantID) {
	p := &r.callParticipants[caller].pendingTimeouts
	for p.head < len(p.attempts) {
		t := p.attempts[p.head]
		c := &r.calls[t.call]
		isAwaited := c.generation == t.generation && c.parentCall != noCall
		if isAwaited && t.deadline > now {
			r.opts.Engine.Schedule(t.deadline, r.opts.EventKind, caller, evTimeoutCheck<<callGenerationBits)
			return
		}
		// Abandon the call before advancing head, so that a retry does not schedule a second timeout event.
		if isAwaited {
			r.abandonCall(now, t.call)
			p = &r.callParticipants[caller].pendingTimeouts
		}
		p.head++
	}
}

// abandonCall fails the current attempt of a call's parent. The service keeps working on the
// abandoned call.
func (r *Run) abandonCall(now sim.Time, id callID) {
	parent := r.calls[id].parentCall
	r.endAttempt(now, id)
	r.calls[id].parentCall = noCall
	r.calls[parent].childCall = noCall
	r.onAttemptFailed(now, parent, r.timeoutOf(id))
}
