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

// StartRequest starts an external request at now. caller is an index into Options.Requests. Use it
// when Options.RequestRateCurves is nil, so that the Run generates no requests itself.
func (r *Run) StartRequest(now sim.Time, caller int) {
	r.requestSources[caller].counts.Total++
	id := r.newCall()
	c := &r.calls[id]
	c.executor, c.requestSourceIndex, c.requestStart = participantID(len(r.opts.Services)+caller), int32(caller), now
	r.callDownstream(now, id)
}

// InstanceCount returns the total number of instances of all services. OldestQueuedRequestStart,
// HalveBacklog and DoubleAbandonedBacklog index the instances consecutively from 0.
func (r *Run) InstanceCount() int { return len(r.instances) }

// OldestQueuedRequestStart returns the start time of the request whose call is first in an instance's
// queue. It returns 0 if that call comes from a consumer, and sim.Never if the queue is empty.
func (r *Run) OldestQueuedRequestStart(instance int) sim.Time {
	if first := r.instances[instance].queueHead; first != noCall {
		return r.calls[first].requestStart
	}
	return sim.Never
}

// HalveBacklog removes half of the calls that can accumulate without limit in an instance's queue.
// These are calls that their caller has abandoned, and calls of requests without a timeout. No
// outcome is reported for a removed request.
func (r *Run) HalveBacklog(instance int) {
	inst, carry := &r.instances[instance], int64(0) // carry is 1 after an odd number of calls
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if c.parent == noCall || r.calls[c.parent].isExternalRequest() && r.participants[r.calls[c.parent].executor].timeout == forever {
			left := (c.mergedCount + carry) / 2
			carry = (c.mergedCount + carry) % 2
			if left == 0 {
				*link = c.next
				r.freeWithParent(id)
				continue
			}
			r.setMergedCount(id, left)
		}
		inst.queueTail, link = id, &c.next
	}
}

// DoubleAbandonedBacklog doubles the number of calls in an instance's queue whose caller has
// already timed out.
func (r *Run) DoubleAbandonedBacklog(instance int) {
	for id := r.instances[instance].queueHead; id != noCall; id = r.calls[id].next {
		if c := &r.calls[id]; c.parent == noCall {
			c.mergedCount *= 2
		}
	}
}
