package services

import "github.com/kafkasim/kafkasim/sim"

// A RequestOutcome is the final result of a request.
type RequestOutcome uint8

// The request outcomes.
const (
	Answered RequestOutcome = iota
	Failed                  // the last attempt failed
	Dropped                 // the retry buffer was full
)

// StartRequest starts a request from the given caller at now. Use it when Options.Curves is nil.
func (r *Run) StartRequest(now sim.Time, caller int) {
	r.sources[caller].counts.Total++
	id := r.newCall()
	c := &r.calls[id]
	c.participant, c.caller, c.requestStart = participantID(len(r.opts.Services)+caller), int32(caller), now
	r.callDownstream(now, id)
}

// InstanceCount returns the total number of instances of all services. OldestQueuedSince,
// HalveBacklog and DoubleBacklog index the instances consecutively from 0.
func (r *Run) InstanceCount() int { return len(r.instances) }

// OldestQueuedSince returns the start time of the request whose call is first in an instance's
// queue. It returns 0 if that call comes from a consumer, and sim.Never if the queue is empty.
func (r *Run) OldestQueuedSince(instance int) sim.Time {
	if first := r.instances[instance].queueHead; first != noCall {
		return r.calls[first].requestStart
	}
	return sim.Never
}

// HalveBacklog removes every second call among those that can accumulate without limit at an
// instance: abandoned calls, and calls of requests without a timeout. Requests that are removed get
// no outcome.
func (r *Run) HalveBacklog(instance int) {
	inst, carry := &r.instances[instance], int64(0) // carry is 1 after an odd number of calls
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if c.parent == noCall || r.calls[c.parent].isRequest() && r.participants[r.calls[c.parent].participant].timeout == forever {
			left := (c.weight + carry) / 2
			carry = (c.weight + carry) % 2
			if left == 0 {
				*link = c.next
				r.freeWithParent(id)
				continue
			}
			r.setWeight(id, left)
		}
		inst.queueTail, link = id, &c.next
	}
}

// DoubleBacklog doubles the abandoned calls in an instance's queue.
func (r *Run) DoubleBacklog(instance int) {
	for id := r.instances[instance].queueHead; id != noCall; id = r.calls[id].next {
		if c := &r.calls[id]; c.parent == noCall {
			c.weight *= 2
		}
	}
}
