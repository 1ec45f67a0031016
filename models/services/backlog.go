package services

import (
	"math/bits"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A service's queue has no limit, so an overloaded service collects millions of calls. To keep the
// memory bounded, similar waiting calls are merged into one call with a weight. They are split
// again, one at a time, as threads become free. No request is lost or rejected by this, and the
// times of merged calls differ by about a thousandth of their wait.
const (
	defaultMergeThreshold = 1 << 18 // calls in memory (about 23 MB) before merging starts
	// mergePrecisionBits is the time precision of merged calls: a queue's wait is divided into up
	// to 2^mergePrecisionBits slots.
	mergePrecisionBits = 11
	// deadlineCheckInterval is the longest time for which a split call leaves an event in the
	// engine.
	deadlineCheckInterval = time.Second
)

// A mergeKey is equal for calls that can be merged.
type mergeKey struct {
	caller               int32
	failedAttempts       int32 // -1 if the caller has abandoned the call
	sentAt, requestStart sim.Time
}

// roundToSlot rounds a time down to a slot whose width is 2^-precision to 2^(1-precision) times
// scale.
func roundToSlot(at sim.Time, scale time.Duration, precision int) sim.Time {
	shift := max(0, bits.Len64(uint64(scale))-precision)
	return at >> shift << shift
}

// mergeQueues merges the calls in all queues. It lowers the precision for the rest of the run if
// there are so many instances and callers that too many calls remain.
func (r *Run) mergeQueues(now sim.Time) {
	r.hasMerged = true
	for {
		left := 0
		for i := range r.instances {
			left += r.mergeQueue(now, &r.instances[i])
		}
		if left <= r.mergeThreshold/4 || r.mergePrecision == 1 {
			break
		}
		r.mergePrecision--
	}
	// Merging early from now on keeps the calls in the CPU cache.
	r.nextMergeAt = max(r.mergeThreshold/16, 2*r.liveCalls)
}

// mergeQueue merges the calls in one queue, and returns how many mergeable calls remain. Calls from
// services and consumers stay separate while they are awaited, as threads limit their number.
func (r *Run) mergeQueue(now sim.Time, inst *instance) int {
	if inst.queueHead == noCall {
		return 0
	}
	wait, kept := now.Sub(r.calls[inst.queueHead].sentAt), make(map[mergeKey]callID)
	link := &inst.queueHead
	for id := *link; id != noCall; id = *link {
		c := &r.calls[id]
		if key, ok := r.queueKey(now, c, wait); ok {
			if into, found := kept[key]; found {
				*link = c.next
				r.setWeight(into, r.calls[into].weight+c.weight)
				r.freeWithParent(id)
				continue
			}
			kept[key] = id
		}
		inst.queueTail, link = id, &c.next
	}
	return len(kept)
}

// mergeIntoLast merges a call that arrives at a long queue into the last one there, and reports
// whether it did. This is a shortcut that saves most of the work of mergeQueues.
func (r *Run) mergeIntoLast(now sim.Time, inst *instance, id callID) bool {
	wait := now.Sub(r.calls[inst.queueHead].sentAt)
	key, mergeable := r.queueKey(now, &r.calls[id], wait)
	if last, ok := r.queueKey(now, &r.calls[inst.queueTail], wait); !mergeable || !ok || key != last {
		return false
	}
	r.setWeight(inst.queueTail, r.calls[inst.queueTail].weight+r.calls[id].weight)
	r.freeWithParent(id)
	return true
}

// queueKey returns the key of a call in a queue whose oldest call has waited for wait.
func (r *Run) queueKey(now sim.Time, c *call, wait time.Duration) (key mergeKey, mergeable bool) {
	key = mergeKey{caller: c.caller, failedAttempts: -1}
	if c.parent != noCall {
		parent := &r.calls[c.parent]
		if !parent.isRequest() {
			return key, false
		}
		key.failedAttempts, wait = parent.failedAttempts, min(wait, r.participants[parent.participant].timeout)
	}
	key.sentAt, key.requestStart = roundToSlot(c.sentAt, wait, r.mergePrecision), roundToSlot(c.requestStart, max(wait, now.Sub(c.requestStart)), r.mergePrecision)
	return key, true
}

// setWeight sets the weight of a call and of the request that waits for it, if any.
func (r *Run) setWeight(id callID, weight int64) {
	c := &r.calls[id]
	c.weight = weight
	if c.parent != noCall {
		r.calls[c.parent].weight = weight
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

// split moves part of a call's weight to a new copy of the call, which it returns.
func (r *Run) split(id callID, weight int64) callID {
	part := r.newCall()
	c, p := &r.calls[id], &r.calls[part]
	life, listed := p.generation, p.inWorkingList
	*p = *c
	p.generation, p.inWorkingList, p.next, p.weight = life, listed, noCall, weight
	c.weight -= weight
	return part
}

// splitOne separates one call, with its request, from a merged call at an instance.
func (r *Run) splitOne(now sim.Time, id callID) callID {
	one := r.split(id, 1)
	if parent := r.calls[id].parent; parent != noCall {
		request := r.split(parent, 1)
		r.calls[one].parent, r.calls[request].child = request, one
		r.scheduleDeadline(now, one)
	}
	return one
}

// scheduleDeadline schedules the timeout of a call that was split off. Such a call cannot join its
// participant's timeoutQueue, which is ordered by deadline.
func (r *Run) scheduleDeadline(now sim.Time, id callID) {
	if deadline := r.deadline(id); deadline != sim.Never {
		r.schedule(max(now, min(deadline, now.Add(deadlineCheckInterval))), evDeadline, id)
	}
}

// deadline returns when the caller abandons a call. It returns sim.Never if the call has no timeout
// or has already been abandoned.
func (r *Run) deadline(id callID) sim.Time {
	c := &r.calls[id]
	if c.parent == noCall || r.participants[r.calls[c.parent].participant].timeout == forever {
		return sim.Never
	}
	return c.sentAt.Add(r.participants[r.calls[c.parent].participant].timeout)
}

func (r *Run) onDeadline(now sim.Time, id callID) {
	if now < r.deadline(id) {
		r.scheduleDeadline(now, id)
		return
	}
	r.abandonCall(now, id)
}

// spreadRetry divides the retry of a merged request evenly over the instances of the service. The
// last share stays with the request.
func (r *Run) spreadRetry(now sim.Time, id callID) {
	to := r.participants[r.calls[id].participant].downstream[0]
	for left := int64(r.participants[to].instanceCount); left > 1 && r.calls[id].weight > 1; left-- {
		r.sendCall(now, r.split(id, (r.calls[id].weight+left-1)/left))
	}
}

// mergeBackoff merges a request that begins its backoff into a similar one that has just begun its
// own, and reports whether it did.
func (r *Run) mergeBackoff(now sim.Time, id callID) bool {
	c := &r.calls[id]
	l, backoff := &r.sources[c.caller], r.participants[c.participant].backoff
	if l.awaitingRetry <= int64(r.mergeThreshold/4) {
		return false
	}
	// A slot is shorter than the backoff, so the requests of the current slot are all still waiting.
	if current := roundToSlot(now, backoff, mergePrecisionBits); l.backingOff == nil || current != l.backoffSlot {
		l.backingOff, l.backoffSlot = make(map[mergeKey]callID), current
	}
	key := mergeKey{failedAttempts: c.failedAttempts, requestStart: roundToSlot(c.requestStart, max(backoff, now.Sub(c.requestStart)), mergePrecisionBits)}
	into, found := l.backingOff[key]
	if !found {
		l.backingOff[key] = id
		return false
	}
	r.calls[into].weight += c.weight
	r.freeCall(id)
	return true
}
