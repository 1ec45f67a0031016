package services

import (
	"math/bits"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A service's queue has no limit, so an overloaded service collects millions of calls. To keep
// memory bounded, similar waiting calls are merged into one entry with a count. They are split off
// again, one at a time, as threads become free. Merging loses and rejects no request, and the times
// of merged calls differ by about a thousandth of their wait.
const (
	// defaultCallMergeThreshold is the number of calls in memory (about 23 MB) at which merging of queued calls starts.
	defaultCallMergeThreshold = 1 << 18
	// mergeTimePrecisionBits determines how close in time calls must be to be merged. A queue's
	// waiting time is divided into up to 2^mergeTimePrecisionBits time buckets.
	mergeTimePrecisionBits = 11
	// deadlineCheckInterval is the longest time between timeout checks for a call that was split
	// from a merged call. It limits how long a finished call leaves a stale event in the event
	// queue.
	deadlineCheckInterval = time.Second
)

// A callMergeKey is equal for waiting calls that are similar enough to be stored as one entry.
type callMergeKey struct {
	requestSourceIndex   int32
	failedAttempts       int32 // failed attempts of the request so far; -1 if the caller has abandoned the call
	sentAt, requestStart sim.Time
}

// roundDownToTimeBucket rounds a time down to the start of its bucket. The bucket width is the
// power of two between scale/2^precision and twice that.
func roundDownToTimeBucket(at sim.Time, scale time.Duration, precision int) sim.Time {
	shift := max(0, bits.Len64(uint64(scale))-precision)
	return at >> shift << shift
}

// mergeQueuedCalls merges similar waiting calls in the queues of all instances, to save memory. If
// too many calls remain, because there are many instances and request sources, it lowers the time
// precision for the rest of the run.
func (r *Run) mergeQueuedCalls(now sim.Time) {
	r.hasMergedCalls = true
	for {
		left := 0
		for i := range r.instances {
			left += r.mergeQueuedCallsOfInstance(now, &r.instances[i])
		}
		if left <= r.callMergeThreshold/4 || r.mergePrecisionInBits == 1 {
			break
		}
		r.mergePrecisionInBits--
	}
	// Lower the threshold for later merges, so that the stored calls fit in the CPU cache.
	r.callCountForNextMerge = max(r.callMergeThreshold/16, 2*r.liveCallCount)
}

// mergeQueuedCallsOfInstance merges similar calls in one instance's queue to save memory, and
// returns how many mergeable entries remain. It skips calls that a service or consumer still waits
// for, because the callers' thread counts already limit their number.
func (r *Run) mergeQueuedCallsOfInstance(now sim.Time, inst *serviceInstance) int {
	if inst.queueHead == noCall {
		return 0
	}
	wait := now.Sub(r.calls[inst.queueHead].sentAt)
	kept := make(map[callMergeKey]callID)
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if key, ok := r.mergeKeyOfQueuedCall(now, c, wait); ok {
			if into, found := kept[key]; found {
				*link = c.next
				r.setMergedCount(into, r.calls[into].mergedCallCount+c.mergedCallCount)
				r.freeCallAndParent(id)
				continue
			}
			kept[key] = id
		}
		inst.queueTail = id
		link = &c.next
	}
	return len(kept)
}

// mergeIntoQueueTail merges a newly arrived call into the last call of the instance's queue if they
// are similar, and reports whether it did. This shortcut saves most of the work of
// mergeQueuedCalls.
func (r *Run) mergeIntoQueueTail(now sim.Time, inst *serviceInstance, id callID) bool {
	wait := now.Sub(r.calls[inst.queueHead].sentAt)
	key, mergeable := r.mergeKeyOfQueuedCall(now, &r.calls[id], wait)
	if last, ok := r.mergeKeyOfQueuedCall(now, &r.calls[inst.queueTail], wait); !mergeable || !ok || key != last {
		return false
	}
	r.setMergedCount(inst.queueTail, r.calls[inst.queueTail].mergedCallCount+r.calls[id].mergedCallCount)
	r.freeCallAndParent(id)
	return true
}

// mergeKeyOfQueuedCall returns the merge key of a queued call and whether the call may be merged at
// all. wait is how long the oldest call in the queue has waited.
func (r *Run) mergeKeyOfQueuedCall(now sim.Time, c *call, wait time.Duration) (key callMergeKey, mergeable bool) {
	key = callMergeKey{requestSourceIndex: c.requestSourceIndex, failedAttempts: -1}
	if c.parentCall != noCall {
		parent := &r.calls[c.parentCall]
		if !parent.isExternalRequest() {
			return key, false
		}
		key.failedAttempts = parent.failedAttempts
		wait = min(wait, r.callParticipants[parent.executingParticipant].timeout)
	}
	key.sentAt = roundDownToTimeBucket(c.sentAt, wait, r.mergePrecisionInBits)
	key.requestStart = roundDownToTimeBucket(c.requestStartedAt, max(wait, now.Sub(c.requestStartedAt)),
		r.mergePrecisionInBits)
	return key, true
}

// setMergedCount sets how many identical calls one queue entry represents. If an external request
// waits for the call, its count is set too.
func (r *Run) setMergedCount(id callID, weight int64) {
	c := &r.calls[id]
	c.mergedCallCount = weight
	if c.parentCall != noCall {
		r.calls[c.parentCall].mergedCallCount = weight
	}
}

// freeCallAndParent frees a call and the request that waits for it, if any.
func (r *Run) freeCallAndParent(id callID) {
	parent := r.calls[id].parentCall
	r.freeCall(id)
	if parent != noCall {
		r.freeCall(parent)
	}
}

// splitMergedCall moves weight of the calls that a merged entry stands for to a new entry, and
// returns the new entry.
func (r *Run) splitMergedCall(id callID, weight int64) callID {
	part := r.newCall()
	c := &r.calls[id]
	p := &r.calls[part]
	generation := p.generation
	listed := p.isInThreadHolderList
	*p = *c
	p.generation = generation
	p.isInThreadHolderList = listed
	p.next = noCall
	p.mergedCallCount = weight
	c.mergedCallCount -= weight
	return part
}

// splitOffSingleCall separates one call from a merged entry at an instance and returns it. The
// request that waits for the call is split off too.
func (r *Run) splitOffSingleCall(now sim.Time, id callID) callID {
	one := r.splitMergedCall(id, 1)
	if parent := r.calls[id].parentCall; parent != noCall {
		request := r.splitMergedCall(parent, 1)
		r.calls[one].parentCall = request
		r.calls[request].childCall = one
		r.scheduleSplitCallDeadline(now, one)
	}
	return one
}

// scheduleSplitCallDeadline schedules the timeout of a call that was split from a merged call. Such a call
// cannot be appended to its caller's timeoutQueue, which must stay ordered by deadline.
func (r *Run) scheduleSplitCallDeadline(now sim.Time, id callID) {
	if deadline := r.callDeadline(id); deadline != sim.Never {
		r.scheduleCallEvent(max(now, min(deadline, now.Add(deadlineCheckInterval))), evSplitCallDeadline, id)
	}
}

// callDeadline returns when the caller abandons a call. It returns sim.Never if the call has no timeout
// or has already been abandoned.
func (r *Run) callDeadline(id callID) sim.Time {
	c := &r.calls[id]
	if c.parentCall == noCall || r.callParticipants[r.calls[c.parentCall].executingParticipant].timeout == forever {
		return sim.Never
	}
	return c.sentAt.Add(r.callParticipants[r.calls[c.parentCall].executingParticipant].timeout)
}

func (r *Run) onSplitCallDeadline(now sim.Time, id callID) {
	if now < r.callDeadline(id) {
		r.scheduleSplitCallDeadline(now, id)
		return
	}
	r.abandonCall(now, id)
}

// spreadMergedRetryOverInstances divides a retry that represents several merged requests evenly
// over the instances of the called service. It sends one portion to each instance but the last. The
// remaining portion stays in entry id, and the calling function sends it.
func (r *Run) spreadMergedRetryOverInstances(now sim.Time, id callID) {
	to := r.callParticipants[r.calls[id].executingParticipant].downstreamServiceIndices[0]
	for left := int64(r.callParticipants[to].instanceCount); left > 1 && r.calls[id].mergedCallCount > 1; left-- {
		r.sendCall(now, r.splitMergedCall(id, (r.calls[id].mergedCallCount+left-1)/left))
	}
}

// mergeBackingOffRequest merges a request that starts its retry backoff into a similar request
// whose backoff started at nearly the same time. It reports whether the request was merged.
func (r *Run) mergeBackingOffRequest(now sim.Time, id callID) bool {
	c := &r.calls[id]
	src := r.retryBufferOwner(c)
	backoff := r.callParticipants[c.executingParticipant].retryBackoff
	if src.requestsAwaitingRetry <= int64(r.callMergeThreshold/4) {
		return false
	}
	// Start a new map for each time bucket. A bucket is shorter than the backoff, so every request
	// in the map is still waiting and can be merged into.
	current := roundDownToTimeBucket(now, backoff, mergeTimePrecisionBits)
	if src.backingOffRequestsByKey == nil || current != src.backoffBucketStart {
		src.backingOffRequestsByKey = make(map[callMergeKey]callID)
		src.backoffBucketStart = current
	}
	key := callMergeKey{
		requestSourceIndex: c.requestSourceIndex,
		failedAttempts:     c.failedAttempts,
		requestStart: roundDownToTimeBucket(c.requestStartedAt, max(backoff, now.Sub(c.requestStartedAt)),
			mergeTimePrecisionBits),
	}
	into, found := src.backingOffRequestsByKey[key]
	if !found {
		src.backingOffRequestsByKey[key] = id
		return false
	}
	r.calls[into].mergedCallCount += c.mergedCallCount
	r.freeCall(id)
	return true
}
