package services

import (
	"github.com/kafkasim/kafkasim/sim"
)

// A call is either a call that a service instance handles, or an external request with all of its
// attempts.
type call struct {
	requestStart   sim.Time      // when the originating request was first made
	sentAt         sim.Time      // when the call was sent to its instance
	weight         int64         // number of merged calls that this one represents; 1 once it has a thread
	tag            int64         // the tag passed to Run.CallFromConsumer
	startedAt      sim.Time      // when the call got a thread; sim.Never if it has none
	inWorkingList  bool          // this slot is listed in Run.working
	parent         callID        // the call that waits for this one, or noCall
	child          callID        // the call that this one waits for, or noCall
	next           callID        // next call in the instance's queue, or in the free list
	participant    participantID // the service or external caller that executes this call
	caller         int32         // index of the originating request source; -1 if there is none
	consumerID     int32
	instance       int32  // index into Run.instances; -1 for an external request
	generation     uint32 // incremented each time the slot is reused
	failedAttempts int32  // failed attempts of the current step
	step           int32  // index into the participant's downstream services
	inUse          bool
	atInstance     bool // the call is queued or running at its instance
	awaitsPublish  bool // the call is waiting for its published record to be acknowledged
	succeeded      bool // outcome of the call while its response is in transit
}

// isRequest reports whether the call is an external request, rather than a call from a service or a
// consumer.
func (c *call) isRequest() bool { return c.instance < 0 && c.caller >= 0 }

// newCall allocates a call. A reused slot is reset, except for its generation and its entry in
// Run.working.
func (r *Run) newCall() callID {
	id := r.freeList
	if id == noCall {
		r.calls = append(r.calls, call{generation: 1})
		id = callID(len(r.calls) - 1)
	} else {
		r.freeList = r.calls[id].next
	}
	c := &r.calls[id]
	r.liveCalls++
	*c = call{generation: c.generation, inWorkingList: c.inWorkingList, weight: 1, startedAt: sim.Never, parent: noCall, child: noCall, next: noCall, instance: -1, inUse: true}
	return id
}

// freeCall returns a call's slot to the free list and invalidates its pending events.
func (r *Run) freeCall(id callID) {
	c := &r.calls[id]
	r.liveCalls--
	c.generation++
	c.inUse, c.atInstance, c.next = false, false, r.freeList
	r.freeList = id
}

// runNextStep continues a call after its previous step: it makes the next downstream call,
// publishes a record, or finishes.
func (r *Run) runNextStep(now sim.Time, id callID) {
	c := &r.calls[id]
	switch {
	case int(c.step) < len(r.participants[c.participant].downstream):
		r.callDownstream(now, id)
	case c.instance < 0:
		r.completeRequest(now, id, true)
	case r.participants[c.participant].publishes:
		c.awaitsPublish = true
		at := int(c.instance - r.participants[c.participant].firstInstance)
		r.opts.Environment.Publish(now, Publication{int(c.participant), at, int(c.caller), c.requestStart, int64(id)<<generationBits | int64(c.generation)})
	default:
		r.finishCall(now, id, true)
	}
}

// CompletePublish reports the outcome of a Publication. The waiting call resumes after the events
// that are already scheduled for now.
func (r *Run) CompletePublish(now sim.Time, ticket int64, succeeded bool) {
	id, event := callID(ticket>>generationBits), evPublishAcked
	if !succeeded {
		event = evPublishFailed
	}
	if r.calls[id].generation == uint32(ticket) {
		r.schedule(now, event, id)
	}
}

// callDownstream makes the next downstream call on behalf of parent.
func (r *Run) callDownstream(now sim.Time, parent callID) {
	if r.liveCalls >= r.nextMergeAt {
		r.mergeQueues(now)
	}
	if r.calls[parent].weight > 1 {
		r.spreadRetry(now, parent)
	}
	r.sendCall(now, parent)
}

// sendCall sends a new call to the next instance of the downstream service, in round-robin order.
func (r *Run) sendCall(now sim.Time, parent callID) {
	id := r.newCall()
	parentCall, c := &r.calls[parent], &r.calls[id]
	p := &r.participants[parentCall.participant]
	to := participantID(p.downstream[parentCall.step])
	s := &r.participants[to]
	parentCall.child, c.parent, c.participant, c.instance = id, parent, to, s.firstInstance+s.nextInstance
	c.requestStart, c.caller, c.sentAt, c.weight = parentCall.requestStart, parentCall.caller, now, parentCall.weight
	if s.nextInstance++; s.nextInstance == s.instanceCount {
		s.nextInstance = 0
	}
	if p.timeout < forever {
		if p.timeouts.add(attempt{now.Add(p.timeout), id, c.generation}, r.calls) {
			r.opts.Engine.Schedule(now.Add(p.timeout), r.opts.EventKind, parentCall.participant, evTimeoutCheck<<generationBits)
		}
	}
	if s.networkDelay > 0 {
		r.schedule(now.Add(s.networkDelay), evCallArrival, id)
		return
	}
	r.onCallArrival(now, id)
}

// onCallArrival handles a call that reaches its instance, where it either gets a thread or joins
// the queue.
func (r *Run) onCallArrival(now sim.Time, id callID) {
	c := &r.calls[id]
	inst := &r.instances[c.instance]
	c.atInstance = inst.activeCrashes == 0
	for c.weight > 1 && c.atInstance && inst.freeThreads > 0 {
		inst.freeThreads--
		r.startWork(now, r.splitOne(now, id))
		c = &r.calls[id]
	}
	switch {
	case !c.atInstance: // the instance is down
		r.sendResponse(now, id, false)
	case inst.freeThreads > 0:
		inst.freeThreads--
		r.startWork(now, id)
	case inst.queueHead == noCall:
		inst.queueHead, inst.queueTail = id, id
	case r.hasMerged && r.mergeIntoLast(now, inst, id):
	default:
		r.calls[inst.queueTail].next, inst.queueTail = id, id
	}
}

// startWork starts a call's own work on a thread.
func (r *Run) startWork(now sim.Time, id callID) {
	c := &r.calls[id]
	if c.startedAt = now; !c.inWorkingList {
		c.inWorkingList, r.working = true, append(r.working, id)
	}
	s := &r.participants[c.participant]
	r.schedule(now.Add(r.instances[c.instance].scaledWorkTime(s.serviceTime.sample(&s.random))), evWorkDone, id)
}

// onWorkDone handles the end of a call's own work, which may fail at the instance's error rate.
func (r *Run) onWorkDone(now sim.Time, id callID) {
	c := &r.calls[id]
	if successRate := r.instances[c.instance].successRate; successRate < 1 && !r.participants[c.participant].random.Bernoulli(successRate) {
		r.finishCall(now, id, false)
		return
	}
	r.runNextStep(now, id)
}

// finishCall releases a call's thread to the next queued call and sends the response.
func (r *Run) finishCall(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	r.recordThreadTime(now, c)
	c.startedAt, c.atInstance = sim.Never, false
	inst := &r.instances[c.instance]
	switch next := inst.queueHead; {
	case next == noCall:
		inst.freeThreads++
	case r.calls[next].weight > 1:
		r.startWork(now, r.splitOne(now, next))
	default:
		inst.queueHead = r.calls[next].next
		r.startWork(now, next)
	}
	r.sendResponse(now, id, succeeded)
}

// sendResponse sends a call's response to its parent, after the network delay.
func (r *Run) sendResponse(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	c.succeeded = succeeded
	if network := r.participants[c.participant].networkDelay; network > 0 {
		r.schedule(now.Add(network), evResponseArrival, id)
		return
	}
	r.deliverResponse(now, id)
}

// recordThreadTime adds the time for which a call has held its thread to the service's busy time.
func (r *Run) recordThreadTime(now sim.Time, c *call) {
	if from, until := max(c.startedAt, r.opts.Start), min(now, r.opts.End); until > from {
		r.participants[c.participant].busyTime += until.Sub(from)
	}
}

// deliverResponse passes a call's response to its parent, if the parent is still waiting.
func (r *Run) deliverResponse(now sim.Time, id callID) {
	parent, succeeded := r.calls[id].parent, r.calls[id].succeeded
	r.freeCall(id)
	if parent == noCall {
		return
	}
	c := &r.calls[parent]
	c.child = noCall
	if !succeeded {
		r.onAttemptFailed(now, parent)
		return
	}
	c.step++
	c.failedAttempts = 0
	r.runNextStep(now, parent)
}

// onAttemptFailed handles an attempt that returned an error or timed out, by retrying or failing
// the call.
func (r *Run) onAttemptFailed(now sim.Time, id callID) {
	c := &r.calls[id]
	p := &r.participants[c.participant]
	c.failedAttempts++
	switch {
	case int(c.failedAttempts) <= p.retries && p.backoff == 0:
		r.callDownstream(now, id)
	case int(c.failedAttempts) <= p.retries:
		if c.isRequest() && (!r.admitToRetryBuffer(now, id) || r.mergeBackoff(now, id)) {
			return
		}
		r.schedule(now.Add(p.backoff), evRetry, id)
	case c.instance < 0:
		r.completeRequest(now, id, false)
	default:
		r.finishCall(now, id, false)
	}
}

// retry makes the next attempt of a call after its backoff.
func (r *Run) retry(now sim.Time, id callID) {
	if c := &r.calls[id]; c.isRequest() {
		r.sources[c.caller].awaitingRetry -= c.weight
	}
	r.callDownstream(now, id)
}
