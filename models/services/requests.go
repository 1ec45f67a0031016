package services

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
)

// A requestSource counts the outcomes of the external requests on one route. The one for a source's
// old path also generates the source's requests, and holds its retry buffer and its rollout.
type requestSource struct {
	Route
	rollout               *rollout      // nil without a rollout, or if the Run does not generate requests
	busyTime              time.Duration // thread time that all services spent on the route
	arrivals              workload.ArrivalGenerator
	requestsAwaitingRetry int64 // number of requests that are backing off before a retry
	retryBufferSize       int64
	counts                tally.RequestCounts

	// requests that began their retry backoff in the current time bucket, for merging under overload
	backingOffRequestsByKey map[callMergeKey]callID
	backoffBucketStart      sim.Time
}

// scheduleNextRequest schedules the next request of source i, unless it would arrive after
// Options.End.
func (r *Run) scheduleNextRequest(i int) {
	if at := r.requestSources[i].arrivals.Next(); at < r.opts.End-r.opts.Start {
		r.opts.Engine.Schedule(r.opts.Start+at, r.opts.EventKind, sim.Entity(i), evRequestArrival<<callGenerationBits)
	}
}

func (r *Run) onRequest(now sim.Time, i int) {
	r.scheduleNextRequest(i)
	if r.requestSources[i].rollout != nil {
		r.routeRequest(now, i)
		return
	}
	r.StartRequest(now, i)
}

// CallFromConsumer makes a consumer of a group call the group's services, starting at the given
// time. Environment.OnResponse receives consumerID and tag when all services have responded, or
// when one has failed and the group does not retry.
func (r *Run) CallFromConsumer(at sim.Time, group int, consumerID int32, tag int64) {
	id := r.newCall()
	c := &r.calls[id]
	c.executingParticipant = participantID(len(r.opts.Services) + len(r.requestSources) + group)
	c.requestSourceIndex = -1
	c.consumerID = consumerID
	c.consumerCallTag = tag
	r.scheduleCallEvent(at, evRetry, id)
}

// completeRequest records the final outcome of an external request or of a consumer's call.
func (r *Run) completeRequest(now sim.Time, id callID, succeeded bool) {
	c := &r.calls[id]
	caller := c.requestSourceIndex
	since := c.requestStartedAt
	consumerID := c.consumerID
	tag := c.consumerCallTag
	weight := c.mergedCallCount
	isWrong := c.isWrong
	how := c.failure
	wait := c.wait
	r.freeCall(id)
	if caller < 0 {
		r.opts.Environment.OnResponse(now, consumerID, tag, succeeded)
		return
	}
	counts := &r.requestSources[caller].counts
	if !succeeded {
		counts.Failed += weight
		failed := r.countOf(how, weight, now.Sub(r.opts.Start))
		counts.FailedWays.Add(failed)
		r.reportOutcome(now, since, caller, Failed, weight, failed)
		return
	}
	counts.Answered++
	if isWrong {
		counts.Wrong++
		r.recordBadResults(now, since, caller, true, 1)
	}
	r.answeredWait = wait
	r.reportOutcome(now, since, caller, Answered, 1, way.Count{})
	if since >= r.opts.WarmupEnd {
		counts.Latency.Add(int64(now.Sub(since)), 1)
		if r.opts.OnLatency != nil {
			r.opts.OnLatency(now, since, r.requestSources[caller].Route, wait)
		}
	}
}

func (r *Run) reportOutcome(now, since sim.Time, caller int32, outcome RequestOutcome, requests int64, how way.Count) {
	if outcome != Answered {
		r.recordBadResults(now, since, caller, false, requests)
	}
	if r.opts.OnRequestEnd == nil {
		return
	}
	for range requests {
		r.opts.OnRequestEnd(now, since, int(caller), outcome, how)
	}
}

// admitToRetryBuffer reserves room for a request that must wait for a retry, and reports whether it
// was admitted. A request that does not fit is dropped. If the entry stands for several merged
// requests, as many are admitted as fit.
func (r *Run) admitToRetryBuffer(now sim.Time, id callID) bool {
	c := &r.calls[id]
	src := r.retryBufferOwner(c)
	if excess := c.mergedCallCount - (src.retryBufferSize - src.requestsAwaitingRetry); excess > 0 {
		counts := &r.requestSources[c.requestSourceIndex].counts
		dropped := r.countOf(c.failure, excess, now.Sub(r.opts.Start))
		counts.Dropped += excess
		counts.DroppedWays.Add(dropped)
		r.reportOutcome(now, c.requestStartedAt, c.requestSourceIndex, Dropped, excess, dropped)
		c.mergedCallCount -= excess
		if c.mergedCallCount == 0 {
			r.freeCall(id)
			return false
		}
	}
	src.requestsAwaitingRetry += c.mergedCallCount
	return true
}

// retryBufferOwner returns the holder of a request's retry buffer, which all routes of a source share.
func (r *Run) retryBufferOwner(c *call) *requestSource {
	return &r.requestSources[r.requestSources[c.requestSourceIndex].Source]
}

// RequestCounts returns the request outcomes so far for each element of Options.RequestSources.
func (r *Run) RequestCounts() []tally.RequestCounts {
	all := make([]RouteCounts, len(r.requestSources))
	for i := range r.requestSources {
		src := &r.requestSources[i]
		all[i] = (RouteCounts{src.counts, src.busyTime.Seconds()})
		if src.rollout != nil {
			all[i].Rollout = src.rollout.Counts
		}
	}
	for i := range r.calls {
		if c := &r.calls[i]; c.inUse && c.isExternalRequest() {
			all[c.requestSourceIndex].InFlight += c.mergedCallCount
		}
	}
	return SumBySource(r.opts.Services, r.opts.RequestSources, all)
}

// RequestTotals returns how many requests have arrived so far, how many have been answered, and
// how many of the answers were wrong.
func (r *Run) RequestTotals() (total, answered, wrong int64) {
	for i := range r.requestSources {
		if src := &r.requestSources[i]; src.Path != ShadowPath {
			total += src.counts.Total
			answered += src.counts.Answered
			wrong += src.counts.Wrong
		}
	}
	return total, answered, wrong
}
