// Package services simulates services that call each other synchronously: their instances, thread
// pools, queues, timeouts and retries, and the external requests that drive them. It runs inside
// another model's event loop and is independent of that model.
//
// A call holds a thread of one instance for its own service time and while it waits for its
// downstream calls, which it makes one after another. Calls are sent to instances round-robin and
// wait for a thread in FIFO order. A caller that abandons a call does not stop the work on it,
// which is how retries can keep a service down after the original fault has ended (Bronson et al.,
// Metastable Failures in Distributed Systems, HotOS '21).
//
// Queues have no limit. Very long ones are stored as merged calls (backlog.go), so that memory
// stays bounded.
package services

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Options configures the services to simulate and the event engine that runs them.
type Options struct {
	Services        []scenario.Service
	Requests        []scenario.RequestSource
	Curves          []*workload.Curve // rate of each of Requests; if nil, use Run.StartRequest
	ConsumerCalls   [][]int           // the services that each consumer group calls
	ConsumerGivesUp []bool            // per group, whether a failed call is final; if false or nil, it is retried
	Seed            uint64
	Environment     Environment                                                   // may be nil if nothing publishes and ConsumerCalls is empty
	OnRequestEnd    func(now, since sim.Time, caller int, outcome RequestOutcome) // called with each request's outcome; may be nil

	Engine    *sim.Engine
	EventKind sim.Kind // kind of all scheduled events; pass them to Run.HandleEvent
	Start     sim.Time // when requests start to arrive
	WarmupEnd sim.Time // latency is recorded for requests that start at or after this time
	End       sim.Time // when requests stop arriving
}

// Environment connects the services to the surrounding model, which handles published records and
// runs the consumers.
type Environment interface {
	// Publish accepts a record from a call. The implementation must report the outcome with
	// Run.CompletePublish.
	Publish(now sim.Time, p Publication)
	// OnResponse reports the outcome of a call that was started with Run.CallFromConsumer.
	OnResponse(now sim.Time, consumerID int32, tag int64, succeeded bool)
}

// A Publication is a record that a service publishes while handling a call.
type Publication struct {
	Service, Instance int
	Caller            int      // index into Options.Requests of the originating request; -1 if none
	RequestStart      sim.Time // when the originating request was first made
	Ticket            int64    // identifies the publication to Run.CompletePublish
}

// A Run holds the state of all services during one replication.
type Run struct {
	opts         Options
	participants []participant // services, then request sources, then consumer groups
	instances    []instance
	calls        []call
	freeList     callID   // first call slot that is free for reuse
	working      []callID // calls that have held a thread since the last ThreadUsage call
	scratch      []callID
	sources      []requestSource

	liveCalls      int  // number of call slots in use
	mergeThreshold int  // defaultMergeThreshold, except in tests
	nextMergeAt    int  // value of liveCalls at which queues are next merged
	hasMerged      bool // queues have been merged at least once in this run
	mergePrecision int  // time precision of merged calls, in bits
}

// The entities that events refer to: indices into Run.calls and Run.participants.
type (
	callID        = sim.Entity
	participantID = sim.Entity
)

const noCall callID = -1

// A participant is anything that makes calls: a service, a request source or a consumer group.
type participant struct {
	downstream []int
	timeout    time.Duration
	retries    int
	backoff    time.Duration
	timeouts   timeoutQueue

	// The remaining fields apply only to services.
	publishes                    bool
	firstInstance, instanceCount int32 // the service's range in Run.instances
	nextInstance                 int32 // round-robin position within the service's instances
	networkDelay                 time.Duration
	serviceTime                  timeDistribution
	random                       rng.Stream
	busyTime                     time.Duration // thread time used between Options.Start and Options.End
}

// New returns a Run with idle services and schedules the first requests.
func New(o Options) *Run {
	r := &Run{opts: o, freeList: noCall, mergeThreshold: defaultMergeThreshold, nextMergeAt: defaultMergeThreshold, mergePrecision: mergePrecisionBits}
	for i := range o.Services {
		s := &o.Services[i]
		r.participants = append(r.participants, participant{
			downstream: s.Calls, timeout: s.Timeout, retries: s.Retries, backoff: s.Backoff, firstInstance: int32(len(r.instances)), instanceCount: int32(s.Instances),
			networkDelay: s.Network, publishes: s.Publishes != nil, serviceTime: newTimeDistribution(&s.Time), random: rng.New(o.Seed, "service/"+s.Name, "times"),
		})
		for range s.Instances {
			r.instances = append(r.instances, instance{service: int32(i), freeThreads: int32(s.Threads), queueHead: noCall, queueTail: noCall, slowdown: 1, successRate: 1})
		}
	}
	for i := range o.Requests {
		q := &o.Requests[i]
		r.participants = append(r.participants, participant{downstream: []int{q.To}, timeout: q.Timeout, retries: q.Retries, backoff: q.Backoff})
		r.sources = append(r.sources, requestSource{retryBufferSize: int64(q.Buffer)})
		if o.Curves != nil {
			r.sources[i].arrivals = workload.NewArrivals(o.Curves[i], q.Arrivals, 0, 1, rng.New(o.Seed, "requests/"+q.Name, "arrivals"))
			r.scheduleNextRequest(i)
		}
	}
	for i, calls := range o.ConsumerCalls {
		p := participant{downstream: calls, timeout: forever, retries: math.MaxInt32, backoff: scenario.DefaultCallBackoff}
		if o.ConsumerGivesUp != nil && o.ConsumerGivesUp[i] {
			p.retries = 0
		}
		r.participants = append(r.participants, p)
	}
	return r
}

// The event types. An event's entity is a call unless noted otherwise.
const (
	evRequestArrival  int64 = iota // a request arrives; the entity is its source
	evTimeoutCheck                 // the oldest attempt may have expired; the entity is a participant
	evCallArrival                  // a call reaches its instance over the network
	evWorkDone                     // a call's own work is finished
	evResponseArrival              // a call's response reaches its parent over the network
	evRetry                        // a call makes its next or first attempt
	evPublishAcked                 // a call's published record was acknowledged
	evPublishFailed                // a call's published record was rejected
	evDeadline                     // a call that was split from a merged call may have expired
)

const generationBits = 32

// schedule schedules an event for a call. The event is ignored if the call has ended by then.
func (r *Run) schedule(at sim.Time, event int64, id callID) {
	r.opts.Engine.Schedule(at, r.opts.EventKind, id, event<<generationBits|int64(r.calls[id].generation))
}

// HandleEvent processes an event of kind Options.EventKind, given its entity and argument.
func (r *Run) HandleEvent(now sim.Time, id sim.Entity, arg int64) {
	event := arg >> generationBits
	switch event {
	case evRequestArrival:
		r.onRequest(now, int(id))
		return
	case evTimeoutCheck:
		r.onTimeoutCheck(now, id)
		return
	}
	if r.calls[id].generation != uint32(arg) {
		return
	}
	switch event {
	case evWorkDone:
		r.onWorkDone(now, id)
	case evCallArrival:
		r.onCallArrival(now, id)
	case evResponseArrival:
		r.deliverResponse(now, id)
	case evRetry:
		r.retry(now, id)
	case evPublishAcked, evPublishFailed:
		r.finishCall(now, id, event == evPublishAcked)
	case evDeadline:
		r.onDeadline(now, id)
	}
}

// ThreadUsage returns the available and the busy thread time of each service up to now.
func (r *Run) ThreadUsage(now sim.Time) []tally.Service {
	all := make([]tally.Service, len(r.opts.Services))
	r.working = slices.DeleteFunc(r.working, func(id callID) bool {
		c := &r.calls[id]
		if c.inWorkingList = c.atInstance && c.startedAt != sim.Never; c.inWorkingList {
			r.recordThreadTime(now, c)
			c.startedAt = max(c.startedAt, now)
		}
		return !c.inWorkingList
	})
	for i := range all {
		s := &r.opts.Services[i]
		all[i] = tally.Service{ThreadSeconds: float64(s.Instances*s.Threads) * min(now, r.opts.End).Sub(r.opts.Start).Seconds(), BusySeconds: r.participants[i].busyTime.Seconds()}
	}
	return all
}

// BusyFraction returns the fraction of a service's threads that are busy now.
func (r *Run) BusyFraction(service int) float64 {
	s, free := &r.opts.Services[service], 0
	for _, inst := range r.instances[r.participants[service].firstInstance:][:s.Instances] {
		free += int(inst.freeThreads)
	}
	return 1 - float64(free)/float64(s.Instances*s.Threads)
}

// IsIdle reports whether no call or request is in progress.
func (r *Run) IsIdle() bool { return r.liveCalls == 0 }
