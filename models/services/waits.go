package services

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A Wait describes what a call has waited for, including the calls that it made. The time that its fields
// do not cover was spent in services.
type Wait struct {
	// Publishing is the time spent waiting for Kafka, or for a thread of an instance whose threads did.
	Publishing time.Duration
	// Backoff is the time between the attempts of an external request.
	Backoff time.Duration
	Service int32 // index of the service that took the longest
	// Record is the record with the longest part of Publishing, or one of the same instance. It is valid
	// only if Publishing is positive.
	Record      int32
	serviceTime time.Duration // the time that is due to Service
}

// add adds the wait of a step that follows.
func (w *Wait) add(step *Wait) {
	if step.Publishing > w.Publishing {
		w.Record = step.Record
	}
	w.Publishing += step.Publishing
	switch {
	case step.Service == w.Service:
		w.serviceTime += step.serviceTime
	case step.serviceTime > w.serviceTime:
		w.Service = step.Service
		w.serviceTime = step.serviceTime
	}
}

// A publishingClock measures for how long the threads of an instance have waited for Kafka.
type publishingClock struct {
	threadCount  int32
	latestRecord int32
	total        time.Duration // summed over the threads, up to changedAt
	changedAt    sim.Time
}

func (p *publishingClock) totalAt(now sim.Time) time.Duration {
	return p.total + time.Duration(p.threadCount)*now.Sub(p.changedAt)
}

func (p *publishingClock) addThreads(now sim.Time, count int32) {
	p.total = p.totalAt(now)
	p.changedAt = now
	p.threadCount += count
}

// queueWait returns the wait of a call that has been queued until now. All threads were busy in that
// time, so it is divided as their time was.
func (r *Run) queueWait(now sim.Time, c *call) Wait {
	inst := &r.instances[c.instanceIndex]
	publishing := (inst.publishing.totalAt(now) - c.publishingAtArrival) / time.Duration(inst.threadCount)
	return Wait{
		Publishing: min(publishing, now.Sub(c.sentAt)),
		Service:    inst.serviceIndex,
		Record:     inst.publishing.latestRecord,
	}
}

// waitSoFar returns the wait of a call to a service from when it was sent until now.
func (r *Run) waitSoFar(now sim.Time, id callID) Wait {
	c := &r.calls[id]
	w := c.wait
	switch {
	case !c.isQueuedOrRunning: // The call or its response is in transit.
	case c.threadAcquiredAt == sim.Never:
		w = r.queueWait(now, c)
	case c.childCall != noCall:
		child := r.waitSoFar(now, c.childCall)
		w.add(&child)
	case c.awaitsPublish:
		w.Publishing += now.Sub(c.publishedAt)
	}
	// The time in the queue is due to the slowest service of the call, because that one holds the threads.
	w.serviceTime = max(w.serviceTime, now.Sub(c.sentAt)-w.Publishing)
	return w
}

// endAttempt adds the wait of a call to that of its parent, which no longer waits for it.
func (r *Run) endAttempt(now sim.Time, id callID) {
	w := r.waitSoFar(now, id)
	parent := &r.calls[r.calls[id].parentCall]
	parent.wait.add(&w)
	if times := r.callParticipants[parent.executingParticipant].timeByService; times != nil {
		times[w.Service] += now.Sub(r.calls[id].sentAt)
	}
}

// waitOfRequest returns the wait of the external request or consumer that a call belongs to, until now.
func (r *Run) waitOfRequest(now sim.Time, id callID) Wait {
	for r.calls[id].parentCall != noCall {
		id = r.calls[id].parentCall
	}
	if r.calls[id].instanceIndex >= 0 { // The caller has abandoned the call.
		return r.waitSoFar(now, id)
	}
	w, child := r.calls[id].wait, r.waitSoFar(now, r.calls[id].childCall)
	w.add(&child)
	return w
}

// SlowestServiceOf returns the index of the service for which the calls of a consumer group have waited
// the longest. The group must call a service.
func (r *Run) SlowestServiceOf(group int) int {
	p := &r.callParticipants[len(r.opts.Services)+len(r.requestSources)+group]
	if longest := slices.Max(p.timeByService); longest > 0 {
		return slices.Index(p.timeByService, longest)
	}
	return p.downstreamServiceIndices[0]
}

// AnsweredWait returns the wait of the request that Options.OnRequestEnd reports as answered.
func (r *Run) AnsweredWait() *Wait { return &r.answeredWait }
