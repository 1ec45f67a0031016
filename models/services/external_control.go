package services

import "github.com/kafkasim/kafkasim/sim"

// A RequestOutcome is the final result of a request.
type RequestOutcome uint8

// The request outcomes.
const (
	Answered RequestOutcome = iota
	Failed                  // the request's last attempt failed
	Dropped                 // the request was discarded because the retry buffer was full
)

// StartRequest starts an external request at now. caller is an index into the sources' Routes.
// Use it when Options.RequestRateCurves is nil, so that the Run generates no requests itself.
func (r *Run) StartRequest(now sim.Time, caller int) {
	r.requestSources[caller].counts.Total++
	id := r.newCall()
	c := &r.calls[id]
	c.executingParticipant = participantID(len(r.opts.Services) + caller)
	c.requestSourceIndex = int32(caller)
	c.requestStartedAt = now
	r.callDownstream(now, id)
}

// InstanceCount returns the total number of instances of all services. OldestQueuedRequestStart,
// HalveBacklog and DoubleAbandonedBacklog index the instances consecutively from 0.
func (r *Run) InstanceCount() int { return len(r.instances) }

// OldestQueuedRequestStart returns the start time of the request whose call is first in an instance's
// queue. It returns 0 if that call comes from a consumer, and sim.Never if the queue is empty.
func (r *Run) OldestQueuedRequestStart(instance int) sim.Time {
	if first := r.instances[instance].queueHead; first != noCall {
		return r.calls[first].requestStartedAt
	}
	return sim.Never
}

// HalveBacklog removes half of the calls that can accumulate without limit in an instance's queue.
// These are calls that their caller has abandoned, and calls of requests without a timeout. No
// outcome is reported for a removed request.
func (r *Run) HalveBacklog(instance int) {
	// carry holds the remainder from halving the previous entry's count.
	inst := &r.instances[instance]
	carry := int64(0)
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if c.parentCall == noCall || (r.calls[c.parentCall].isExternalRequest() &&
			r.callParticipants[r.calls[c.parentCall].executingParticipant].timeout == forever) {
			left := (c.mergedCallCount + carry) / 2
			carry = (c.mergedCallCount + carry) % 2
			if left == 0 {
				*link = c.next
				r.freeCallAndParent(id)
				continue
			}
			r.setMergedCount(id, left)
		}
		inst.queueTail = id
		link = &c.next
	}
}

// DoubleAbandonedBacklog doubles the number of calls in an instance's queue whose caller has
// already timed out.
func (r *Run) DoubleAbandonedBacklog(instance int) {
	for id := r.instances[instance].queueHead; id != noCall; id = r.calls[id].next {
		if c := &r.calls[id]; c.parentCall == noCall {
			c.mergedCallCount *= 2
		}
	}
}
