// Package services is services that call each other and wait for the answer: instances, their
// threads and queues, timeouts and retries, and who asks them from outside. It runs within
// another model's events and knows nothing of what else happens there.
//
// A call takes a thread of one instance for its own time and for as long as it waits for the calls that it
// makes, one after the other. Calls go to instances in turn, and wait there for a free thread in the order in
// which they came. Who gives up a call does not stop the work on it: that is how retries can keep a service down
// whose trouble is over (Bronson et al., Metastable Failures in Distributed Systems, HotOS '21).
//
// Queues have no limit. Very long ones are stored as merged calls (backlog.go), so that memory stays bounded.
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

// Options say what there is, and in whose events it runs.
type Options struct {
	Services []scenario.Service
	Requests []scenario.Requests
	Curves   []*workload.Curve // rates of Requests; nil: they are made with Run.Request
	Readers  [][]int           // the services that each of those calls who do so with Ask
	GivesUp  []bool            // by reader: a call that fails ends what it has asked for; else, and where this is nil, it is repeated
	Seed     uint64
	Outside  Outside                                        // nil: nobody publishes, and there are no Readers
	Ended    func(now, since sim.Time, caller int, how End) // is told of each request; may be nil

	Engine *sim.Engine
	Kind   sim.Kind // of all its events, which go to On
	Start  sim.Time // when requests begin to come
	Warm   sim.Time // from when on latencies count
	End    sim.Time // of the requests
}

// Outside is what services have to do with what they know nothing of.
type Outside interface {
	// Publish takes what a call publishes. Whoever does so tells with Published how it ended.
	Publish(now sim.Time, p Publication)
	// Answered ends what Ask began.
	Answered(now sim.Time, who int32, tag int64, good bool)
}

// A Publication is what a call publishes.
type Publication struct {
	Service, Instance int
	Caller            int      // whose request it comes from, in Options.Requests; -1: nobody's
	Since             sim.Time // when that was first made
	Ticket            int64    // for Published
}

// A Run is the services of one replication.
type Run struct {
	o         Options
	parties   []party // services, then requests, then readers
	instances []instance
	calls     []call
	unused    callID   // the first of those that can be used again
	working   []callID // calls that have had a thread since the last Used; far fewer than wait in an overload
	scratch   []callID
	loads     []load

	live       int  // calls in use
	mergeAbove int  // the constant, except in tests
	nextMerge  int  // the value of live at which queues are merged next
	merging    bool // they have been merged before
	precision  int  // of merged calls, in bits
}

// What events happen to: indices in Run.calls and Run.parties.
type (
	callID  = sim.Entity
	partyID = sim.Entity
)

const nobody callID = -1

// A party is who makes calls: a service, or somebody outside.
type party struct {
	calls   []int
	timeout time.Duration
	retries int
	backoff time.Duration
	tries   patience

	// Of a service.
	publishes    bool
	first, count int32 // instances
	turn         int32 // whose turn it is
	network      time.Duration
	time         law
	draws        rng.Stream
	used         time.Duration // of threads, while there were requests
}

// New returns services that have nothing to do yet, and schedules the first requests.
func New(o Options) *Run {
	r := &Run{o: o, unused: nobody, mergeAbove: mergeAbove, nextMerge: mergeAbove, precision: timeBits}
	for i := range o.Services {
		s := &o.Services[i]
		r.parties = append(r.parties, party{
			calls: s.Calls, timeout: s.Timeout, retries: s.Retries, backoff: s.Backoff, first: int32(len(r.instances)), count: int32(s.Instances),
			network: s.Network, publishes: s.Publishes != nil, time: newLaw(&s.Time), draws: rng.New(o.Seed, "service/"+s.Name, "times"),
		})
		for range s.Instances {
			r.instances = append(r.instances, instance{service: int32(i), free: int32(s.Threads), first: nobody, last: nobody, slow: 1, works: 1})
		}
	}
	for i := range o.Requests {
		q := &o.Requests[i]
		r.parties = append(r.parties, party{calls: []int{q.To}, timeout: q.Timeout, retries: q.Retries, backoff: q.Backoff})
		r.loads = append(r.loads, load{buffer: int64(q.Buffer)})
		if o.Curves != nil {
			r.loads[i].arrivals = workload.NewArrivals(o.Curves[i], q.Arrivals, 0, 1, rng.New(o.Seed, "requests/"+q.Name, "arrivals"))
			r.nextRequest(i)
		}
	}
	for i, calls := range o.Readers {
		p := party{calls: calls, timeout: forever, retries: math.MaxInt32, backoff: scenario.CallAgain}
		if o.GivesUp != nil && o.GivesUp[i] {
			p.retries = 0
		}
		r.parties = append(r.parties, p)
	}
	return r
}

// What an event is about.
const (
	requestComes  int64 = iota // entity: which requests
	triesAge                   // entity: whose tries; the oldest may have taken too long
	callComes                  // entity: a call, as in all that follow; it has come through the network
	callWorked                 // its own work is done
	answerComes                // its answer has come through the network
	callRetries                // it tries again, or for the first time
	callPublished              // what it published is there
	callRefused                // or is not
	callDeadline               // it was split from a merged call, and its caller may have waited too long
)

const lifeBits = 32

// schedule plans what a call does next. If it has ended by then, nothing happens.
func (r *Run) schedule(at sim.Time, what int64, id callID) {
	r.o.Engine.Schedule(at, r.o.Kind, id, what<<lifeBits|int64(r.calls[id].life))
}

// On lets an event happen, with its entity and its argument.
func (r *Run) On(now sim.Time, id sim.Entity, arg int64) {
	what := arg >> lifeBits
	switch what {
	case requestComes:
		r.onRequest(now, int(id))
		return
	case triesAge:
		r.onAge(now, id)
		return
	}
	if r.calls[id].life != uint32(arg) {
		return
	}
	switch what {
	case callWorked:
		r.worked(now, id)
	case callComes:
		r.arrive(now, id)
	case answerComes:
		r.deliver(now, id)
	case callRetries:
		r.retry(now, id)
	case callPublished, callRefused:
		r.finish(now, id, what == callPublished)
	case callDeadline:
		r.onDeadline(now, id)
	}
}

// Used says how much of the time of its threads each service has used by now.
func (r *Run) Used(now sim.Time) []tally.Service {
	all := make([]tally.Service, len(r.o.Services))
	r.working = slices.DeleteFunc(r.working, func(id callID) bool {
		c := &r.calls[id]
		if c.listed = c.there && c.begun != sim.Never; c.listed {
			r.charge(now, c)
			c.begun = max(c.begun, now)
		}
		return !c.listed
	})
	for i := range all {
		s := &r.o.Services[i]
		all[i] = tally.Service{Threads: float64(s.Instances*s.Threads) * min(now, r.o.End).Sub(r.o.Start).Seconds(), Busy: r.parties[i].used.Seconds()}
	}
	return all
}

// Busy is which share of a service's threads is busy now.
func (r *Run) Busy(service int) float64 {
	s, free := &r.o.Services[service], 0
	for _, at := range r.instances[r.parties[service].first:][:s.Instances] {
		free += int(at.free)
	}
	return 1 - float64(free)/float64(s.Instances*s.Threads)
}

// Idle says whether nothing is under way.
func (r *Run) Idle() bool { return r.live == 0 }
