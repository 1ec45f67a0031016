package services

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A call is one entry in Run.calls. It is either a call that a service instance handles, or an
// external request together with all of its retries.
type call struct {
	requestStartedAt     sim.Time      // when the originating request was first made
	sentAt               sim.Time      // when the call was sent to its instance
	mergedCallCount      int64         // number of identical calls merged into this entry; 1 once the call has a thread
	consumerCallTag      int64         // the tag passed to Run.CallFromConsumer
	threadAcquiredAt     sim.Time      // when the call got a thread; sim.Never if it has none
	workDoneAt           sim.Time      // when the call's own service time ended
	publishedAt          sim.Time      // when the call passed its record to Kafka
	publishingAtArrival  time.Duration // the total of its instance's publishingClock when the call arrived
	wait                 Wait          // the steps that the call has finished
	isInThreadHolderList bool          // whether this entry is listed in Run.callsHoldingThreads
	parentCall           callID        // the call that waits for this one, or noCall
	childCall            callID        // the call that this one waits for, or noCall
	next                 callID        // next call in the instance's queue, or in the free list
	executingParticipant participantID // the service or external caller that executes this call
	requestSourceIndex   int32         // index of the originating request's route; -1 if there is none
	consumerID           int32
	instanceIndex        int32   // index into Run.instances; -1 for an external request
	generation           uint32  // incremented each time this entry is freed, to detect stale events
	failedAttempts       int32   // number of failed attempts at the current downstream call
	downstreamCallIndex  int32   // position of the current call in the list of downstream services to call
	failure              failure // how the call, or its latest attempt at a downstream call, failed
	inUse                bool
	isQueuedOrRunning    bool // whether the call is queued or running at its service instance
	awaitsPublish        bool // whether the call is waiting for Kafka to acknowledge its published record
	isWrong              bool // whether the result of this call, or of a call that it made, is wrong
	succeeded            bool // whether the call succeeded; set when its response is sent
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
	*c = call{
		generation:           c.generation,
		isInThreadHolderList: c.isInThreadHolderList,
		mergedCallCount:      1,
		threadAcquiredAt:     sim.Never,
		parentCall:           noCall,
		childCall:            noCall,
		next:                 noCall,
		instanceIndex:        -1,
		inUse:                true,
	}
	return id
}

// freeCall returns a call's entry to the free list and invalidates its pending events.
func (r *Run) freeCall(id callID) {
	c := &r.calls[id]
	r.liveCallCount--
	c.generation++
	c.inUse = false
	c.isQueuedOrRunning = false
	c.next = r.freeListHead
	r.freeListHead = id
}

// runNextStepOfCall continues a call after its previous step: it makes the next downstream call,
// publishes a record, or finishes.
func (r *Run) runNextStepOfCall(now sim.Time, id callID) {
	c := &r.calls[id]
	switch {
	case int(c.downstreamCallIndex) < len(r.callParticipants[c.executingParticipant].downstreamServiceIndices):
		r.callDownstream(now, id)
	case c.instanceIndex < 0:
		r.completeRequest(now, id, true)
	case r.callParticipants[c.executingParticipant].publishesToKafka:
		c.awaitsPublish = true
		c.publishedAt = now
		r.instances[c.instanceIndex].publishing.addThreads(now, 1)
		at := int(c.instanceIndex - r.callParticipants[c.executingParticipant].firstInstanceIndex)
		route := Route{Source: -1}
		if c.requestSourceIndex >= 0 {
			route = r.requestSources[c.requestSourceIndex].Route
		}
		c.wait.Record = r.opts.Environment.Publish(now, PublishedRecord{
			int(c.executingParticipant), at, route.Source, c.requestStartedAt,
			int64(id)<<callGenerationBits | int64(c.generation), route.Path == ShadowPath, r.waitOfRequest(now, id),
		})
		r.instances[c.instanceIndex].publishing.latestRecord = c.wait.Record
	default:
		r.finishCall(now, id, true)
	}
}

// CompletePublish notifies the Run of whether Kafka acknowledged a record that a service published.
// The call that waits for the record resumes after the events that are already scheduled for now.
func (r *Run) CompletePublish(now sim.Time, ticket int64, succeeded bool) {
	id := callID(ticket >> callGenerationBits)
	event := evPublishAcked
	if !succeeded {
		event = evPublishFailed
	}
	if r.calls[id].generation == uint32(ticket) {
		r.scheduleCallEvent(now, event, id)
	}
}

// callDownstream makes the next downstream call on behalf of parent.
func (r *Run) callDownstream(now sim.Time, parent callID) {
	if r.liveCallCount >= r.callCountForNextMerge {
		r.mergeQueuedCalls(now)
	}
	if r.calls[parent].mergedCallCount > 1 {
		r.spreadMergedRetryOverInstances(now, parent)
	}
	r.sendCall(now, parent)
}

// sendCall sends a new call to the next instance of the downstream service, in round-robin order.
func (r *Run) sendCall(now sim.Time, parent callID) {
	id := r.newCall()
	parentCall := &r.calls[parent]
	c := &r.calls[id]
	p := &r.callParticipants[parentCall.executingParticipant]
	to := participantID(p.downstreamServiceIndices[parentCall.downstreamCallIndex])
	s := &r.callParticipants[to]
	parentCall.childCall = id
	c.parentCall = parent
	c.executingParticipant = to
	c.instanceIndex = s.nextInstance()
	c.wait.Service = int32(to)
	c.requestStartedAt = parentCall.requestStartedAt
	c.requestSourceIndex = parentCall.requestSourceIndex
	c.sentAt = now
	c.mergedCallCount = parentCall.mergedCallCount
	if p.timeout < forever {
		if p.pendingTimeouts.add(pendingAttempt{now.Add(p.timeout), id, c.generation}, r.calls) {
			r.opts.Engine.Schedule(now.Add(p.timeout), r.opts.EventKind, parentCall.executingParticipant,
				evTimeoutCheck<<callGenerationBits)
		}
	}
	if s.networkDelay > 0 {
		r.scheduleCallEvent(now.Add(s.networkDelay), evCallArrival, id)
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
	c.publishingAtArrival = inst.publishing.totalAt(now)
	for c.mergedCallCount > 1 && c.isQueuedOrRunning && inst.freeThreads > 0 {
		inst.freeThreads--
		r.startCallOnThread(now, r.splitOffSingleCall(now, id))
		c = &r.calls[id]
	}
	switch {
	case !c.isQueuedOrRunning: // The instance is down, so fail the call immediately.
		c.failHere(way.ServiceDown)
		r.sendResponse(now, id, false)
	case inst.freeThreads > 0:
		inst.freeThreads--
		r.startCallOnThread(now, id)
	case inst.queueHead == noCall:
		inst.queueHead = id
		inst.queueTail = id
	case r.hasMergedCalls && r.mergeIntoQueueTail(now, inst, id):
	default:
		r.calls[inst.queueTail].next = id
		inst.queueTail = id
	}
}

// startCallOnThread records that a call has acquired a thread, and schedules the end of its service
// time.
func (r *Run) startCallOnThread(now sim.Time, id callID) {
	c := &r.calls[id]
	c.threadAcquiredAt = now
	if !c.isInThreadHolderList {
		c.isInThreadHolderList = true
		r.callsHoldingThreads = append(r.callsHoldingThreads, id)
	}
	s := &r.callParticipants[c.executingParticipant]
	work := r.instances[c.instanceIndex].scaledWorkTime(s.serviceTime.draw(&s.random))
	if s.publishesToKafka {
		c.wait = r.queueWait(now, c)
	}
	c.wait.serviceTime = work
	r.scheduleCallEvent(now.Add(work), evWorkDone, id)
}

// onWorkDone handles the end of a call's service time. The call fails with the instance's error
// rate, and otherwise continues with its downstream calls.
func (r *Run) onWorkDone(now sim.Time, id callID) {
	c := &r.calls[id]
	c.workDoneAt = now
	successRate := r.instances[c.instanceIndex].successRate
	if successRate < 1 && !r.callParticipants[c.executingParticipant].random.Bernoulli(successRate) {
		c.failHere(way.ServiceError)
		r.finishCall(now, id, false)
		return
	}
	if correctRate := r.instances[c.instanceIndex].correctRate; correctRate < 1 {
		c.isWrong = !r.callParticipants[c.executingParticipant].wrongResults.Bernoulli(correctRate)
	}
	r.runNextStepOfCall(now, id)
}

// finishCall releases a call's thread to the next queued call and sends the response.
func (r *Run) finishCall(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	r.recordThreadTime(now, c)
	if c.awaitsPublish {
		c.wait = r.waitSoFar(now, id)
		r.instances[c.instanceIndex].publishing.addThreads(now, -1)
	}
	c.threadAcquiredAt = sim.Never
	c.isQueuedOrRunning = false
	if inst := &r.instances[c.instanceIndex]; inst.idleTimeRatio > 0 {
		r.idleThreadAfter(now, c)
	} else {
		r.releaseThread(now, inst)
	}
	r.sendResponse(now, id, succeeded)
}

// releaseThread passes a thread of an instance to its next queued call, if there is one.
func (r *Run) releaseThread(now sim.Time, inst *serviceInstance) {
	switch next := inst.queueHead; {
	case next == noCall:
		inst.freeThreads++
	case r.calls[next].mergedCallCount > 1:
		r.startCallOnThread(now, r.splitOffSingleCall(now, next))
	default:
		inst.queueHead = r.calls[next].next
		r.startCallOnThread(now, next)
	}
}

// sendResponse sends a call's response to its parent, after the network delay.
func (r *Run) sendResponse(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	c.succeeded = succeeded
	if network := r.callParticipants[c.executingParticipant].networkDelay; network > 0 {
		r.scheduleCallEvent(now.Add(network), evResponseArrival, id)
		return
	}
	r.deliverResponse(now, id)
}

// recordThreadTime adds the time for which a call has held its thread to the service's busy time.
func (r *Run) recordThreadTime(now sim.Time, c *call) {
	if from, until := max(c.threadAcquiredAt, r.opts.Start), min(now, r.opts.End); until > from {
		r.callParticipants[c.executingParticipant].busyTime += until.Sub(from)
		if c.requestSourceIndex >= 0 {
			r.requestSources[c.requestSourceIndex].busyTime += until.Sub(from)
		}
	}
}

// deliverResponse passes a call's response to its parent, if the parent is still waiting.
func (r *Run) deliverResponse(now sim.Time, id callID) {
	parent := r.calls[id].parentCall
	succeeded := r.calls[id].succeeded
	isWrong := r.calls[id].isWrong
	if parent == noCall {
		r.freeCall(id)
		return
	}
	r.endAttempt(now, id)
	r.freeCall(id)
	c := &r.calls[parent]
	c.childCall = noCall
	if !succeeded {
		r.onAttemptFailed(now, parent, r.calls[id].failure)
		return
	}
	c.downstreamCallIndex++
	c.failedAttempts = 0
	c.isWrong = c.isWrong || isWrong
	r.runNextStepOfCall(now, parent)
}

// onAttemptFailed handles an attempt that returned an error or timed out, by retrying or failing
// the call.
func (r *Run) onAttemptFailed(now sim.Time, id callID, how failure) {
	c := &r.calls[id]
	p := &r.callParticipants[c.executingParticipant]
	c.failedAttempts++
	c.failure = how
	switch {
	case int(c.failedAttempts) <= p.maxRetries && p.retryBackoff == 0:
		r.callDownstream(now, id)
	case int(c.failedAttempts) <= p.maxRetries:
		if c.isExternalRequest() && (!r.admitToRetryBuffer(now, id) || r.mergeBackingOffRequest(now, id)) {
			return
		}
		r.scheduleCallEvent(now.Add(p.retryBackoff), evRetry, id)
	case c.instanceIndex < 0:
		r.completeRequest(now, id, false)
	default:
		r.finishCall(now, id, false)
	}
}

// retryCall makes the next attempt of a call after its backoff.
func (r *Run) retryCall(now sim.Time, id callID) {
	if c := &r.calls[id]; c.isExternalRequest() {
		r.retryBufferOwner(c).requestsAwaitingRetry -= c.mergedCallCount
		c.wait.Backoff += r.callParticipants[c.executingParticipant].retryBackoff
	}
	r.callDownstream(now, id)
}
