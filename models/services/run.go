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
//
// Each call carries a Wait, which tells the time in services from that in Kafka and names the slowest service.
package services

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Options configures the services to simulate and the event engine that runs them.
type Options struct {
	Services          []scenario.Service
	RequestSources    []scenario.RequestSource
	RequestRateCurves []*workload.Curve // rate of each request source; if nil, start requests with Run.StartRequest
	// how each service is scaled down to the instances in Services; nil at full size
	Reductions            []*Reduction
	ServicesCalledByGroup [][]int // the services that each consumer group calls
	SkipsRetriesByGroup   []bool  // per consumer group, whether failed calls are not retried; nil retries all
	Seed                  uint64
	// handler of published records and consumer responses; may be nil if there are none
	Environment Environment
	// called with each request's route and outcome; may be nil
	OnRequestEnd func(now, since sim.Time, caller int, outcome RequestOutcome, failure way.Count)
	// called for each request whose latency is recorded; may be nil
	OnLatency func(now, since sim.Time, route Route, wait Wait)

	Engine    *sim.Engine
	EventKind sim.Kind // event kind that the Run schedules; the caller must pass such events to Run.HandleEvent
	Start     sim.Time // when requests start to arrive
	WarmupEnd sim.Time // end of the warm-up; only requests that start from then on record their latency
	End       sim.Time // when requests stop arriving
}

// Environment connects the services to the surrounding model, which handles published records and
// runs the consumers.
type Environment interface {
	// Publish accepts a record from a call. The implementation must report the outcome with
	// Run.CompletePublish. It may return an ID of the record for Wait.Record.
	Publish(now sim.Time, p PublishedRecord) (recordID int32)
	// OnResponse reports the outcome of a call that was started with Run.CallFromConsumer.
	OnResponse(now sim.Time, consumerID int32, tag int64, succeeded bool)
}

// A PublishedRecord is a Kafka record that a service publishes while handling a call.
type PublishedRecord struct {
	ServiceIndex, InstanceIndex int
	// index of the originating request's source in Options.RequestSources; -1 if none
	RequestSourceIndex int
	RequestStart       sim.Time // when the originating request was first made
	CompletionTicket   int64    // identifier of the waiting call, to be passed to Run.CompletePublish
	IsShadow           bool     // whether the originating request is a shadow request
	Wait               Wait     // what the originating request has waited for so far
}

// A Run holds the state of all services during one simulation run.
type Run struct {
	answeredWait Wait // of the latest answered request
	opts         Options
	// everything that makes calls: the services, then the request sources, then the consumer groups
	callParticipants    []callParticipant
	instances           []serviceInstance
	calls               []call
	freeListHead        callID   // index of the first reusable entry in calls; noCall if there is none
	callsHoldingThreads []callID // calls that have held a thread since the last ThreadUsage call
	scratchCallIDs      []callID
	requestSources      []requestSource // one per route

	liveCallCount         int  // number of elements of the calls slice that are in use
	callMergeThreshold    int  // call count above which waiting calls are merged; only tests change it
	callCountForNextMerge int  // value of liveCallCount at which waiting calls are next merged
	hasMergedCalls        bool // whether queued calls have been merged at least once in this run
	mergePrecisionInBits  int  // time precision of merged calls, in bits
}

// A callID is an index into Run.calls, and a participantID is an index into Run.callParticipants.
// Events use them as their entity.
type (
	callID        = sim.Entity
	participantID = sim.Entity
)

const noCall callID = -1

// A callParticipant is anything that makes calls: a service, a request source or a consumer group.
type callParticipant struct {
	downstreamServiceIndices []int
	timeout                  time.Duration
	maxRetries               int
	retryBackoff             time.Duration
	pendingTimeouts          timeoutQueue
	// how long its calls took, by the slowest service of each; nil except for consumer groups
	timeByService []time.Duration

	// The remaining fields are set only for services, not for request sources or consumer groups.
	publishesToKafka bool
	// index of the service's first instance in Run.instances, and its number of instances
	firstInstanceIndex, instanceCount int32
	nextRoundRobinInstance            int32      // round-robin position within the service's instances
	reduction                         *Reduction // nil at full size
	nextPoolInstance                  int32      // round-robin position within the reduction's pool
	networkDelay                      time.Duration
	serviceTime                       serviceTimeDistribution
	random, wrongResults              rng.Stream
	busyTime                          time.Duration // thread time used between Options.Start and Options.End
}

// New returns a Run with idle services and schedules the first requests.
func New(o Options) *Run {
	r := &Run{
		opts:                  o,
		freeListHead:          noCall,
		callMergeThreshold:    defaultCallMergeThreshold,
		callCountForNextMerge: defaultCallMergeThreshold,
		mergePrecisionInBits:  mergeTimePrecisionBits,
	}
	for i := range o.Services {
		s := &o.Services[i]
		r.callParticipants = append(r.callParticipants, callParticipant{
			downstreamServiceIndices: s.Calls,
			timeout:                  s.Timeout,
			maxRetries:               s.Retries,
			retryBackoff:             s.Backoff,
			firstInstanceIndex:       int32(len(r.instances)),
			instanceCount:            int32(s.Instances),
			networkDelay:             s.Network,
			publishesToKafka:         s.Publishes != nil,
			serviceTime:              newServiceTimeDistribution(&s.Time),
			random:                   rng.New(o.Seed, "service/"+s.Name, "times"),
			wrongResults:             rng.New(o.Seed, "service/"+s.Name, "wrong results"),
		})
		for range s.Instances {
			r.instances = append(r.instances, serviceInstance{
				serviceIndex:   int32(i),
				threadCount:    int32(s.Threads),
				freeThreads:    int32(s.Threads),
				queueHead:      noCall,
				queueTail:      noCall,
				slowdownFactor: 1,
				successRate:    1,
				correctRate:    1,
			})
		}
		if o.Reductions != nil {
			r.applyReduction(i, o.Reductions[i])
		}
	}
	for _, route := range Routes(o.RequestSources) {
		r.addRoute(route)
	}
	for i, calls := range o.ServicesCalledByGroup {
		p := callParticipant{
			downstreamServiceIndices: calls,
			timeout:                  forever,
			maxRetries:               math.MaxInt32,
			retryBackoff:             scenario.DefaultServiceCallBackoff,
		}
		p.timeByService = make([]time.Duration, len(o.Services))
		if o.SkipsRetriesByGroup != nil && o.SkipsRetriesByGroup[i] {
			p.maxRetries = 0
		}
		r.callParticipants = append(r.callParticipants, p)
	}
	return r
}

// addRoute adds the caller of a route. If the Run generates requests, it schedules the first one.
func (r *Run) addRoute(route Route) {
	i := len(r.requestSources)
	q := &r.opts.RequestSources[route.Source]
	caller := callParticipant{
		downstreamServiceIndices: []int{route.Service},
		timeout:                  q.Timeout,
		maxRetries:               q.Retries,
		retryBackoff:             q.Backoff,
	}
	if route.Path == ShadowPath {
		caller.maxRetries = 0
	}
	r.callParticipants = append(r.callParticipants, caller)
	r.requestSources = append(r.requestSources, requestSource{Route: route, retryBufferSize: int64(q.Buffer)})
	switch {
	case r.opts.RequestRateCurves == nil:
	case route.Path == OldPath:
		r.requestSources[i].arrivals = workload.NewArrivalGenerator(r.opts.RequestRateCurves[i], q.Arrivals, 0, 1,
			rng.New(r.opts.Seed, "requests/"+q.Name, "arrivals"))
		r.scheduleNextRequest(i)
	case route.Path == NewPath:
		r.requestSources[route.Source].rollout = &rollout{
			NewValidator(q, r.opts.Seed), i, rng.New(r.opts.Seed, "requests/"+q.Name, "users"),
		}
	}
}

// The event types. An event's entity is a call unless noted otherwise.
const (
	// evRequestArrival fires when an external request arrives; the event's entity is the index of its request source.
	evRequestArrival int64 = iota
	// evTimeoutCheck fires when a caller's oldest outstanding call may have timed out; the event's entity
	// identifies the caller.
	evTimeoutCheck
	evCallArrival       // a call reaches its instance over the network
	evWorkDone          // a call's service time has elapsed
	evResponseArrival   // a call's response reaches its parent over the network
	evRetry             // a call makes a retry, or a consumer's call makes its first attempt
	evPublishAcked      // a call's published record was acknowledged
	evPublishFailed     // a call's published record was rejected
	evSplitCallDeadline // a call that was split from a merged queue entry may have timed out
	// evThreadIdleEnds fires when a thread of a scaled-down instance is available again; the entity is the instance.
	evThreadIdleEnds
)

const callGenerationBits = 32

// scheduleCallEvent schedules an event for a call. The event is ignored if the call has ended by then.
func (r *Run) scheduleCallEvent(at sim.Time, event int64, id callID) {
	r.opts.Engine.Schedule(at, r.opts.EventKind, id, event<<callGenerationBits|int64(r.calls[id].generation))
}

// HandleEvent processes an event of kind Options.EventKind, given its entity and argument.
func (r *Run) HandleEvent(now sim.Time, id sim.Entity, arg int64) {
	event := arg >> callGenerationBits
	switch event {
	case evRequestArrival:
		r.onRequest(now, int(id))
		return
	case evTimeoutCheck:
		r.onTimeoutCheck(now, id)
		return
	case evThreadIdleEnds:
		if inst := &r.instances[id]; inst.incarnation == uint32(arg) {
			r.releaseThread(now, inst)
		}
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
		r.retryCall(now, id)
	case evPublishAcked:
		r.finishCall(now, id, true)
	case evPublishFailed:
		r.calls[id].failHere(way.PublishFailed)
		r.finishCall(now, id, false)
	case evSplitCallDeadline:
		r.onSplitCallDeadline(now, id)
	}
}

// ThreadUsage returns the available and the busy thread time of each service up to now.
func (r *Run) ThreadUsage(now sim.Time) []tally.Service {
	all := make([]tally.Service, len(r.opts.Services))
	r.callsHoldingThreads = slices.DeleteFunc(r.callsHoldingThreads, func(id callID) bool {
		c := &r.calls[id]
		c.isInThreadHolderList = c.isQueuedOrRunning && c.threadAcquiredAt != sim.Never
		if c.isInThreadHolderList {
			r.recordThreadTime(now, c)
			c.threadAcquiredAt = max(c.threadAcquiredAt, now)
		}
		return !c.isInThreadHolderList
	})
	for i := range all {
		s := &r.opts.Services[i]
		all[i] = tally.Service{
			AvailableThreadSeconds: float64(s.Instances*s.Threads) * min(now, r.opts.End).Sub(r.opts.Start).Seconds(),
			BusyThreadSeconds:      r.callParticipants[i].busyTime.Seconds(),
		}
	}
	return all
}

// BusyThreadFraction returns the fraction of a service's threads that are busy now.
func (r *Run) BusyThreadFraction(service int) float64 {
	s := &r.opts.Services[service]
	free := 0
	for _, inst := range r.instances[r.callParticipants[service].firstInstanceIndex:][:s.Instances] {
		free += int(inst.freeThreads)
	}
	return 1 - float64(free)/float64(s.Instances*s.Threads)
}

// IsIdle reports whether no call or request is in progress.
func (r *Run) IsIdle() bool { return r.liveCallCount == 0 }
