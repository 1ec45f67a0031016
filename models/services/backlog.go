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
	mergeAbove = 1 << 18 // calls in memory, about 23 MB; nothing is merged until a run has this many
	// timeBits is the precision of merged calls: a queue's wait is divided into up to 2^timeBits slots.
	timeBits = 11
	// deadlineCheck is the longest time for which a split call leaves an event in the engine.
	deadlineCheck = time.Second
)

// A mergeKey is equal for calls that can be merged.
type mergeKey struct {
	caller       int32
	tries        int32 // -1 if the caller has given up on the call
	asked, since sim.Time
}

// slot rounds a time down to a slot of 2^-precision to 2^(1-precision) times scale.
func slot(at sim.Time, scale time.Duration, precision int) sim.Time {
	shift := max(0, bits.Len64(uint64(scale))-precision)
	return at >> shift << shift
}

// mergeQueues merges the calls in all queues. It lowers the precision for the rest of the run if
// there are so many instances and callers that too many calls remain.
func (r *Run) mergeQueues(now sim.Time) {
	r.merging = true
	for {
		left := 0
		for i := range r.instances {
			left += r.mergeQueue(now, &r.instances[i])
		}
		if left <= r.mergeAbove/4 || r.precision == 1 {
			break
		}
		r.precision--
	}
	// Merging early from now on keeps the calls in the CPU cache.
	r.nextMerge = max(r.mergeAbove/16, 2*r.live)
}

// mergeQueue merges the calls in one queue, and returns how many mergeable calls remain. Calls from
// services and consumers stay separate while they are awaited, as threads limit their number.
func (r *Run) mergeQueue(now sim.Time, at *instance) int {
	if at.first == nobody {
		return 0
	}
	wait, kept := now.Sub(r.calls[at.first].asked), make(map[mergeKey]callID)
	link := &at.first
	for id := *link; id != nobody; id = *link {
		c := &r.calls[id]
		if key, ok := r.queueKey(now, c, wait); ok {
			if into, found := kept[key]; found {
				*link = c.next
				r.setWeight(into, r.calls[into].weight+c.weight)
				r.dropWithCaller(id)
				continue
			}
			kept[key] = id
		}
		at.last, link = id, &c.next
	}
	return len(kept)
}

// mergeIntoLast merges a call that arrives at a long queue into the last one there, and reports
// whether it did. This is a shortcut that saves most of the work of mergeQueues.
func (r *Run) mergeIntoLast(now sim.Time, at *instance, id callID) bool {
	wait := now.Sub(r.calls[at.first].asked)
	key, mergeable := r.queueKey(now, &r.calls[id], wait)
	if last, ok := r.queueKey(now, &r.calls[at.last], wait); !mergeable || !ok || key != last {
		return false
	}
	r.setWeight(at.last, r.calls[at.last].weight+r.calls[id].weight)
	r.dropWithCaller(id)
	return true
}

// queueKey returns the key of a call in a queue whose oldest call has waited for wait.
func (r *Run) queueKey(now sim.Time, c *call, wait time.Duration) (key mergeKey, mergeable bool) {
	key = mergeKey{caller: c.caller, tries: -1}
	if c.by != nobody {
		by := &r.calls[c.by]
		if !by.isRequest() {
			return key, false
		}
		key.tries, wait = by.tries, min(wait, r.parties[by.party].timeout)
	}
	key.asked, key.since = slot(c.asked, wait, r.precision), slot(c.since, max(wait, now.Sub(c.since)), r.precision)
	return key, true
}

// setWeight sets the weight of a call and of the request that waits for it, if any.
func (r *Run) setWeight(id callID, weight int64) {
	c := &r.calls[id]
	c.weight = weight
	if c.by != nobody {
		r.calls[c.by].weight = weight
	}
}

// dropWithCaller removes a call and the request that waits for it, if any.
func (r *Run) dropWithCaller(id callID) {
	by := r.calls[id].by
	r.drop(id)
	if by != nobody {
		r.drop(by)
	}
}

// split moves part of a call's weight to a new copy of the call, which it returns.
func (r *Run) split(id callID, weight int64) callID {
	part := r.newCall()
	c, p := &r.calls[id], &r.calls[part]
	life, listed := p.life, p.listed
	*p = *c
	p.life, p.listed, p.next, p.weight = life, listed, nobody, weight
	c.weight -= weight
	return part
}

// splitOne separates one call, with its request, from a merged call at an instance.
func (r *Run) splitOne(now sim.Time, id callID) callID {
	one := r.split(id, 1)
	if by := r.calls[id].by; by != nobody {
		request := r.split(by, 1)
		r.calls[one].by, r.calls[request].asks = request, one
		r.awaitDeadline(now, one)
	}
	return one
}

// awaitDeadline schedules the timeout of a call that was split off. Such a call cannot join its
// party's list of tries, which is ordered by deadline.
func (r *Run) awaitDeadline(now sim.Time, id callID) {
	if deadline := r.deadline(id); deadline != sim.Never {
		r.schedule(max(now, min(deadline, now.Add(deadlineCheck))), callDeadline, id)
	}
}

// deadline is when the caller gives up on a call; Never if it does not, or already has.
func (r *Run) deadline(id callID) sim.Time {
	c := &r.calls[id]
	if c.by == nobody || r.parties[r.calls[c.by].party].timeout == forever {
		return sim.Never
	}
	return c.asked.Add(r.parties[r.calls[c.by].party].timeout)
}

func (r *Run) onDeadline(now sim.Time, id callID) {
	if now < r.deadline(id) {
		r.awaitDeadline(now, id)
		return
	}
	r.giveUp(now, id)
}

// spread divides the retry of a merged request evenly over the instances of the service. The last
// share stays with the request.
func (r *Run) spread(now sim.Time, id callID) {
	to := r.parties[r.calls[id].party].calls[0]
	for left := int64(r.parties[to].count); left > 1 && r.calls[id].weight > 1; left-- {
		r.send(now, r.split(id, (r.calls[id].weight+left-1)/left))
	}
}

// mergeBackoff merges a request that begins its backoff into a similar one that has just begun its
// own, and reports whether it did.
func (r *Run) mergeBackoff(now sim.Time, id callID) bool {
	c := &r.calls[id]
	l, backoff := &r.loads[c.caller], r.parties[c.party].backoff
	if l.waiting <= int64(r.mergeAbove/4) {
		return false
	}
	// A slot is shorter than the backoff, so the requests of the current slot are all still waiting.
	if current := slot(now, backoff, timeBits); l.backingOff == nil || current != l.slot {
		l.backingOff, l.slot = make(map[mergeKey]callID), current
	}
	key := mergeKey{tries: c.tries, since: slot(c.since, max(backoff, now.Sub(c.since)), timeBits)}
	into, found := l.backingOff[key]
	if !found {
		l.backingOff[key] = id
		return false
	}
	r.calls[into].weight += c.weight
	r.drop(id)
	return true
}
