package services

import (
	"github.com/kafkasim/kafkasim/sim"
)

// A call is one entry in Run.calls. It is either a call that a service instance handles, or an
// external request together with all of its retries.
type call struct {
	requestStart         sim.Time      // when the originating request was first made
	sentAt               sim.Time      // when the call was sent to its instance
	mergedCount          int64         // number of merged calls that this entry stands for; 1 once it has a thread
	consumerCallTag      int64         // the tag passed to Run.CallFromConsumer
	threadAcquiredAt     sim.Time      // when the call got a thread; sim.Never if it has none
	isInThreadHolderList bool          // this entry is listed in Run.callsHoldingThreads
	parent               callID        // the call that waits for this one, or noCall
	child                callID        // the call that this one waits for, or noCall
	next                 callID        // next call in the instance's queue, or in the free list
	executor             participantID // the service or external caller that executes this call
	requestSourceIndex   int32         // index of the originating request source; -1 if there is none
	consumerID           int32
	instanceIndex        int32  // index into Run.instances; -1 for an external request
	generation           uint32 // incremented each time this entry is freed, to detect stale events
	failedAttempts       int32  // failed attempts of the current downstream call
	downstreamCallIndex  int32  // index of the current downstream call among the executor's downstream services
	inUse                bool
	isQueuedOrRunning    bool // the call is queued or running at its instance
	awaitsPublish        bool // the call is waiting for its published record to be acknowledged
	succeeded            bool // outcome of the call while its response is in transit
}

// isExternalRequest reports whether the call is an external request, rather than a call from a service or a
// consumer.
func (c *call) isExternalRequest() bool { return c.instanceIndex < 0 && c.requestSourceIndex >= 0 }

// newCall allocates an entry in Run.calls and returns its ID. A reused entry is reset, except for
// its generation counter and its membership in Run.callsHoldingThreads.
func (r *Run) newCall() callID {
	id := r.freeListHead
	if id == noCall {
		r.calls = append(r.calls, call{generation: 1})
		id = callID(len(r.calls) - 1)
	} else {
		r.freeListHead = r.calls[id].next
	}
	c := &r.calls[id]
	r.liveCallCount++
	*c = call{generation: c.generation, isInThreadHolderList: c.isInThreadHolderList, mergedCount: 1, threadAcquiredAt: sim.Never, parent: noCall, child: noCall, next: noCall, instanceIndex: -1, inUse: true}
	return id
}

// freeCall returns a call's entry to the free list and invalidates its pending events.
func (r *Run) freeCall(id callID) {
	c := &r.calls[id]
	r.liveCallCount--
	c.generation++
	c.inUse, c.isQueuedOrRunning, c.next = false, false, r.freeListHead
	r.freeListHead = id
}

// runNextStep continues a call after its previous step: it makes the next downstream call,
// publishes a record, or finishes.
func (r *Run) runNextStep(now sim.Time, id callID) {
	c := &r.calls[id]
	switch {
	case int(c.downstreamCallIndex) < len(r.participants[c.executor].downstreamServiceIndices):
		r.callDownstream(now, id)
	case c.instanceIndex < 0:
		r.completeRequest(now, id, true)
	case r.participants[c.executor].publishesToKafka:
		c.awaitsPublish = true
		at := int(c.instanceIndex - r.participants[c.executor].firstInstance)
		r.opts.Environment.Publish(now, PublishedRecord{int(c.executor), at, int(c.requestSourceIndex), c.requestStart, int64(id)<<callGenerationBits | int64(c.generation)})
	default:
		r.finishCall(now, id, true)
	}
}

// CompletePublish reports whether Kafka acknowledged the record that a service published. The call
// that waits for the record resumes after the events that are already scheduled for now.
func (r *Run) CompletePublish(now sim.Time, ticket int64, succeeded bool) {
	id, event := callID(ticket>>callGenerationBits), evPublishAcked
	if !succeeded {
		event = evPublishFailed
	}
	if r.calls[id].generation == uint32(ticket) {
		r.schedule(now, event, id)
	}
}

// callDownstream makes the next downstream call on behalf of parent.
func (r *Run) callDownstream(now sim.Time, parent callID) {
	if r.liveCallCount >= r.callCountForNextMerge {
		r.mergeQueuedCalls(now)
	}
	if r.calls[parent].mergedCount > 1 {
		r.spreadMergedRetryOverInstances(now, parent)
	}
	r.sendCall(now, parent)
}

// sendCall sends a new call to the next instance of the downstream service, in round-robin order.
func (r *Run) sendCall(now sim.Time, parent callID) {
	id := r.newCall()
	parentCall, c := &r.calls[parent], &r.calls[id]
	p := &r.participants[parentCall.executor]
	to := participantID(p.downstreamServiceIndices[parentCall.downstreamCallIndex])
	s := &r.participants[to]
	parentCall.child, c.parent, c.executor, c.instanceIndex = id, parent, to, s.firstInstance+s.nextInstance
	c.requestStart, c.requestSourceIndex, c.sentAt, c.mergedCount = parentCall.requestStart, parentCall.requestSourceIndex, now, parentCall.mergedCount
	if s.nextInstance++; s.nextInstance == s.instanceCount {
		s.nextInstance = 0
	}
	if p.timeout < forever {
		if p.pendingTimeouts.add(pendingAttempt{now.Add(p.timeout), id, c.generation}, r.calls) {
			r.opts.Engine.Schedule(now.Add(p.timeout), r.opts.EventKind, parentCall.executor, evTimeoutCheck<<callGenerationBits)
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
	inst := &r.instances[c.instanceIndex]
	c.isQueuedOrRunning = inst.activeCrashFaultCount == 0
	for c.mergedCount > 1 && c.isQueuedOrRunning && inst.freeThreads > 0 {
		inst.freeThreads--
		r.startWork(now, r.splitOffSingleCall(now, id))
		c = &r.calls[id]
	}
	switch {
	case !c.isQueuedOrRunning: // the instance is down
		r.sendResponse(now, id, false)
	case inst.freeThreads > 0:
		inst.freeThreads--
		r.startWork(now, id)
	case inst.queueHead == noCall:
		inst.queueHead, inst.queueTail = id, id
	case r.hasMergedCalls && r.mergeIntoQueueTail(now, inst, id):
	default:
		r.calls[inst.queueTail].next, inst.queueTail = id, id
	}
}

// startWork starts a call's own work on a thread.
func (r *Run) startWork(now sim.Time, id callID) {
	c := &r.calls[id]
	if c.threadAcquiredAt = now; !c.isInThreadHolderList {
		c.isInThreadHolderList, r.callsHoldingThreads = true, append(r.callsHoldingThreads, id)
	}
	s := &r.participants[c.executor]
	r.schedule(now.Add(r.instances[c.instanceIndex].scaledWorkTime(s.serviceTime.draw(&s.random))), evWorkDone, id)
}

// onWorkDone handles the end of a call's own work, which may fail at the instance's error rate.
func (r *Run) onWorkDone(now sim.Time, id callID) {
	c := &r.calls[id]
	if successRate := r.instances[c.instanceIndex].successRate; successRate < 1 && !r.participants[c.executor].random.Bernoulli(successRate) {
		r.finishCall(now, id, false)
		return
	}
	r.runNextStep(now, id)
}

// finishCall releases a call's thread to the next queued call and sends the response.
func (r *Run) finishCall(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	r.recordThreadTime(now, c)
	c.threadAcquiredAt, c.isQueuedOrRunning = sim.Never, false
	inst := &r.instances[c.instanceIndex]
	switch next := inst.queueHead; {
	case next == noCall:
		inst.freeThreads++
	case r.calls[next].mergedCount > 1:
		r.startWork(now, r.splitOffSingleCall(now, next))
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
	if network := r.participants[c.executor].networkDelay; network > 0 {
		r.schedule(now.Add(network), evResponseArrival, id)
		return
	}
	r.deliverResponse(now, id)
}

// recordThreadTime adds the time for which a call has held its thread to the service's busy time.
func (r *Run) recordThreadTime(now sim.Time, c *call) {
	if from, until := max(c.threadAcquiredAt, r.opts.Start), min(now, r.opts.End); until > from {
		r.participants[c.executor].busyTime += until.Sub(from)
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
	c.downstreamCallIndex++
	c.failedAttempts = 0
	r.runNextStep(now, parent)
}

// onAttemptFailed handles an attempt that returned an error or timed out, by retrying or failing
// the call.
func (r *Run) onAttemptFailed(now sim.Time, id callID) {
	c := &r.calls[id]
	p := &r.participants[c.executor]
	c.failedAttempts++
	switch {
	case int(c.failedAttempts) <= p.maxRetries && p.backoff == 0:
		r.callDownstream(now, id)
	case int(c.failedAttempts) <= p.maxRetries:
		if c.isExternalRequest() && (!r.admitToRetryBuffer(now, id) || r.mergeBackingOffRequest(now, id)) {
			return
		}
		r.schedule(now.Add(p.backoff), evRetry, id)
	case c.instanceIndex < 0:
		r.completeRequest(now, id, false)
	default:
		r.finishCall(now, id, false)
	}
}

// retryCall makes the next attempt of a call after its backoff.
func (r *Run) retryCall(now sim.Time, id callID) {
	if c := &r.calls[id]; c.isExternalRequest() {
		r.requestSources[c.requestSourceIndex].requestsAwaitingRetry -= c.mergedCount
	}
	r.callDownstream(now, id)
}
