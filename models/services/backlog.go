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
	defaultCallMergeThreshold = 1 << 18 // calls in memory (about 23 MB) before merging starts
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
	failedAttempts       int32 // -1 if the caller has abandoned the call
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
	// After the first merge, merge at a lower call count, so that the stored calls fit in the CPU
	// cache.
	r.callCountForNextMerge = max(r.callMergeThreshold/16, 2*r.liveCallCount)
}

// mergeQueuedCallsOfInstance merges similar calls in one instance's queue, and returns how many
// mergeable entries remain. A call that a service or consumer still waits for is not merged,
// because the callers' thread counts already limit such calls.
func (r *Run) mergeQueuedCallsOfInstance(now sim.Time, inst *instance) int {
	if inst.queueHead == noCall {
		return 0
	}
	wait, kept := now.Sub(r.calls[inst.queueHead].sentAt), make(map[callMergeKey]callID)
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if key, ok := r.mergeKeyOfQueuedCall(now, c, wait); ok {
			if into, found := kept[key]; found {
				*link = c.next
				r.setMergedCount(into, r.calls[into].mergedCount+c.mergedCount)
				r.freeWithParent(id)
				continue
			}
			kept[key] = id
		}
		inst.queueTail, link = id, &c.next
	}
	return len(kept)
}

// mergeIntoQueueTail merges a newly arrived call into the last call of the instance's queue if they
// are similar, and reports whether it did. This shortcut saves most of the work of
// mergeQueuedCalls.
func (r *Run) mergeIntoQueueTail(now sim.Time, inst *instance, id callID) bool {
	wait := now.Sub(r.calls[inst.queueHead].sentAt)
	key, mergeable := r.mergeKeyOfQueuedCall(now, &r.calls[id], wait)
	if last, ok := r.mergeKeyOfQueuedCall(now, &r.calls[inst.queueTail], wait); !mergeable || !ok || key != last {
		return false
	}
	r.setMergedCount(inst.queueTail, r.calls[inst.queueTail].mergedCount+r.calls[id].mergedCount)
	r.freeWithParent(id)
	return true
}

// mergeKeyOfQueuedCall returns the merge key of a queued call and whether the call may be merged at
// all. wait is how long the oldest call in the queue has waited.
func (r *Run) mergeKeyOfQueuedCall(now sim.Time, c *call, wait time.Duration) (key callMergeKey, mergeable bool) {
	key = callMergeKey{requestSourceIndex: c.requestSourceIndex, failedAttempts: -1}
	if c.parent != noCall {
		parent := &r.calls[c.parent]
		if !parent.isExternalRequest() {
			return key, false
		}
		key.failedAttempts, wait = parent.failedAttempts, min(wait, r.participants[parent.executor].timeout)
	}
	key.sentAt, key.requestStart = roundDownToTimeBucket(c.sentAt, wait, r.mergePrecisionInBits), roundDownToTimeBucket(c.requestStart, max(wait, now.Sub(c.requestStart)), r.mergePrecisionInBits)
	return key, true
}

// setMergedCount sets how many merged calls an entry stands for. It sets the same count on the
// request that waits for the call, if any.
func (r *Run) setMergedCount(id callID, weight int64) {
	c := &r.calls[id]
	c.mergedCount = weight
	if c.parent != noCall {
		r.calls[c.parent].mergedCount = weight
	}
}

// freeWithParent frees a call and the request that waits for it, if any.
func (r *Run) freeWithParent(id callID) {
	parent := r.calls[id].parent
	r.freeCall(id)
	if parent != noCall {
		r.freeCall(parent)
	}
}

// splitMergedCall moves weight of the calls that a merged entry stands for to a new entry, and
// returns the new entry.
func (r *Run) splitMergedCall(id callID, weight int64) callID {
	part := r.newCall()
	c, p := &r.calls[id], &r.calls[part]
	generation, listed := p.generation, p.isInThreadHolderList
	*p = *c
	p.generation, p.isInThreadHolderList, p.next, p.mergedCount = generation, listed, noCall, weight
	c.mergedCount -= weight
	return part
}

// splitOffSingleCall separates one call from a merged entry at an instance and returns it. The
// request that waits for the call is split off too.
func (r *Run) splitOffSingleCall(now sim.Time, id callID) callID {
	one := r.splitMergedCall(id, 1)
	if parent := r.calls[id].parent; parent != noCall {
		request := r.splitMergedCall(parent, 1)
		r.calls[one].parent, r.calls[request].child = request, one
		r.scheduleDeadline(now, one)
	}
	return one
}

// scheduleDeadline schedules the timeout of a call that was split from a merged call. Such a call
// cannot be appended to its caller's timeoutQueue, which must stay ordered by deadline.
func (r *Run) scheduleDeadline(now sim.Time, id callID) {
	if deadline := r.deadline(id); deadline != sim.Never {
		r.schedule(max(now, min(deadline, now.Add(deadlineCheckInterval))), evSplitCallDeadline, id)
	}
}

// deadline returns when the caller abandons a call. It returns sim.Never if the call has no timeout
// or has already been abandoned.
func (r *Run) deadline(id callID) sim.Time {
	c := &r.calls[id]
	if c.parent == noCall || r.participants[r.calls[c.parent].executor].timeout == forever {
		return sim.Never
	}
	return c.sentAt.Add(r.participants[r.calls[c.parent].executor].timeout)
}

func (r *Run) onDeadline(now sim.Time, id callID) {
	if now < r.deadline(id) {
		r.scheduleDeadline(now, id)
		return
	}
	r.abandonCall(now, id)
}

// spreadMergedRetryOverInstances divides the retries of merged requests evenly over the instances
// of the called service. It sends all portions but the last, which stays in entry id for the caller
// to send.
func (r *Run) spreadMergedRetryOverInstances(now sim.Time, id callID) {
	to := r.participants[r.calls[id].executor].downstreamServiceIndices[0]
	for left := int64(r.participants[to].instanceCount); left > 1 && r.calls[id].mergedCount > 1; left-- {
		r.sendCall(now, r.splitMergedCall(id, (r.calls[id].mergedCount+left-1)/left))
	}
}

// mergeBackingOffRequest merges a request that starts its retry backoff into a similar request
// whose backoff started at nearly the same time. It reports whether the request was merged.
func (r *Run) mergeBackingOffRequest(now sim.Time, id callID) bool {
	c := &r.calls[id]
	src, backoff := &r.requestSources[c.requestSourceIndex], r.participants[c.executor].backoff
	if src.requestsAwaitingRetry <= int64(r.callMergeThreshold/4) {
		return false
	}
	// A time bucket is shorter than the backoff, so all requests that began backing off in the
	// current bucket are still waiting.
	if current := roundDownToTimeBucket(now, backoff, mergeTimePrecisionBits); src.backingOffRequestsByKey == nil || current != src.backoffBucketStart {
		src.backingOffRequestsByKey, src.backoffBucketStart = make(map[callMergeKey]callID), current
	}
	key := callMergeKey{failedAttempts: c.failedAttempts, requestStart: roundDownToTimeBucket(c.requestStart, max(backoff, now.Sub(c.requestStart)), mergeTimePrecisionBits)}
	into, found := src.backingOffRequestsByKey[key]
	if !found {
		src.backingOffRequestsByKey[key] = id
		return false
	}
	r.calls[into].mergedCount += c.mergedCount
	r.freeCall(id)
	return true
}
