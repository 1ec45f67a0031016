package services

import (
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// A load is requests from outside, and what became of them.
type load struct {
	arrivals workload.Arrivals
	waiting  int64 // for a retry
	buffer   int64
	seen     tally.Requests

	backingOff map[mergeKey]callID // the requests whose backoff began in slot, while very many wait
	slot       sim.Time
}

// nextRequest plans the next request, if it comes before their end.
func (r *Run) nextRequest(i int) {
	if at := r.loads[i].arrivals.Next(); at < r.o.End-r.o.Start {
		r.o.Engine.Schedule(r.o.Start+at, r.o.Kind, sim.Entity(i), requestComes<<lifeBits)
	}
}

func (r *Run) onRequest(now sim.Time, i int) {
	r.nextRequest(i)
	r.Request(now, i)
}

// Ask has a reader call its services, from an instant on. Outside.Answered has who and tag when all have answered,
// or one has failed and the reader does not insist.
func (r *Run) Ask(at sim.Time, reader int, who int32, tag int64) {
	id := r.newCall()
	c := &r.calls[id]
	c.party, c.caller, c.who, c.tag = partyID(len(r.o.Services)+len(r.loads)+reader), -1, who, tag
	r.schedule(at, callRetries, id)
}

// ends is the last answer to who calls from outside, or the last failure.
func (r *Run) ends(now sim.Time, id callID, good bool) {
	c := &r.calls[id]
	caller, since, who, tag, weight := c.caller, c.since, c.who, c.tag, c.weight
	r.drop(id)
	if caller < 0 {
		r.o.Outside.Answered(now, who, tag, good)
		return
	}
	seen := &r.loads[caller].seen
	if !good {
		seen.Failed += weight
		r.tell(now, since, caller, Failed, weight)
		return
	}
	seen.Answered++
	r.tell(now, since, caller, Answered, 1)
	if since >= r.o.Warm {
		seen.Latency.Add(int64(now.Sub(since)), 1)
	}
}

func (r *Run) tell(now, since sim.Time, caller int32, how End, requests int64) {
	if r.o.Ended == nil {
		return
	}
	for range requests {
		r.o.Ended(now, since, int(caller), how)
	}
}

// mayWait lets a request wait for a retry, or drops it where too many do. Of a merged request, as many wait as there is room for.
func (r *Run) mayWait(now sim.Time, id callID) bool {
	c := &r.calls[id]
	l := &r.loads[c.caller]
	if excess := c.weight - (l.buffer - l.waiting); excess > 0 {
		l.seen.Dropped += excess
		r.tell(now, c.since, c.caller, Dropped, excess)
		if c.weight -= excess; c.weight == 0 {
			r.drop(id)
			return false
		}
	}
	l.waiting += c.weight
	return true
}

// Requests says what has become of each of Options.Requests by now.
func (r *Run) Requests() []tally.Requests {
	all := make([]tally.Requests, len(r.loads))
	for i := range r.loads {
		all[i] = r.loads[i].seen
	}
	for i := range r.calls {
		if c := &r.calls[i]; c.used && c.isRequest() {
			all[c.caller].InFlight += c.weight
		}
	}
	return all
}

// SoFar is how many requests came and were answered until now.
func (r *Run) SoFar() (total, answered int64) {
	for i := range r.loads {
		total, answered = total+r.loads[i].seen.Total, answered+r.loads[i].seen.Answered
	}
	return total, answered
}
