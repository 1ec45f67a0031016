package services

import (
	"github.com/kafkasim/kafkasim/sim"
)

// A call is one that a service works on, or a request from outside with all its tries.
type call struct {
	since    sim.Time // when the request that it comes from was first made
	asked    sim.Time // when it was sent to its instance
	weight   int64    // how many merged calls it stands for; 1 once it has a thread
	tag      int64    // of Ask, with who
	begun    sim.Time // when it got its thread; Never: it has none
	listed   bool     // its place is in Run.working
	by       callID   // who waits for it, or nobody
	asks     callID   // what it waits for, or nobody
	next     callID   // behind it in its instance's queue; of an unused one: the next unused
	party    partyID  // whose it is
	caller   int32    // whose request it comes from; -1: nobody's
	who      int32
	instance int32  // -1: it comes from outside
	life     uint32 // grows with each use
	tries    int32  // that have failed, of its present step
	step     int32  // in party.calls
	used     bool
	there    bool // at its instance: it waits for a thread, or has one
	posted   bool // it waits for what it has published
	good     bool // its answer, on the way back
}

// isRequest reports whether the call is a request from outside, and not a service's call or a consumer's.
func (c *call) isRequest() bool { return c.instance < 0 && c.caller >= 0 }

// newCall is a call, with nothing of an earlier one but its life.
func (r *Run) newCall() callID {
	id := r.unused
	if id == nobody {
		r.calls = append(r.calls, call{life: 1})
		id = callID(len(r.calls) - 1)
	} else {
		r.unused = r.calls[id].next
	}
	c := &r.calls[id]
	r.live++
	*c = call{life: c.life, listed: c.listed, weight: 1, begun: sim.Never, by: nobody, asks: nobody, next: nobody, instance: -1, used: true}
	return id
}

// drop ends a call.
func (r *Run) drop(id callID) {
	c := &r.calls[id]
	r.live--
	c.life++
	c.used, c.there, c.next = false, false, r.unused
	r.unused = id
}

// proceed lets a call go on when its last step is done.
func (r *Run) proceed(now sim.Time, id callID) {
	c := &r.calls[id]
	switch {
	case int(c.step) < len(r.parties[c.party].calls):
		r.ask(now, id)
	case c.instance < 0:
		r.ends(now, id, true)
	case r.parties[c.party].publishes:
		c.posted = true
		at := int(c.instance - r.parties[c.party].first)
		r.o.Outside.Publish(now, Publication{int(c.party), at, int(c.caller), c.since, int64(id)<<lifeBits | int64(c.life)})
	default:
		r.finish(now, id, true)
	}
}

// Published tells how a publication has ended. Who waits for it goes on after what happens now.
func (r *Run) Published(now sim.Time, ticket int64, good bool) {
	id, what := callID(ticket>>lifeBits), callPublished
	if !good {
		what = callRefused
	}
	if r.calls[id].life == uint32(ticket) {
		r.schedule(now, what, id)
	}
}

// ask has a call make the next one that it needs.
func (r *Run) ask(now sim.Time, by callID) {
	if r.live >= r.nextMerge {
		r.mergeQueues(now)
	}
	if r.calls[by].weight > 1 {
		r.spread(now, by)
	}
	r.send(now, by)
}

// send makes a call to the next instance in turn.
func (r *Run) send(now sim.Time, by callID) {
	id := r.newCall()
	asker, c := &r.calls[by], &r.calls[id]
	p := &r.parties[asker.party]
	to := partyID(p.calls[asker.step])
	s := &r.parties[to]
	asker.asks, c.by, c.party, c.instance = id, by, to, s.first+s.turn
	c.since, c.caller, c.asked, c.weight = asker.since, asker.caller, now, asker.weight
	if s.turn++; s.turn == s.count {
		s.turn = 0
	}
	if p.timeout < forever {
		if p.tries.add(try{now.Add(p.timeout), id, c.life}, r.calls) {
			r.o.Engine.Schedule(now.Add(p.timeout), r.o.Kind, asker.party, triesAge<<lifeBits)
		}
	}
	if s.network > 0 {
		r.schedule(now.Add(s.network), callComes, id)
		return
	}
	r.arrive(now, id)
}

// arrive is a call at its instance, where it waits for a thread.
func (r *Run) arrive(now sim.Time, id callID) {
	c := &r.calls[id]
	at := &r.instances[c.instance]
	c.there = at.down == 0
	for c.weight > 1 && c.there && at.free > 0 {
		at.free--
		r.begin(now, r.splitOne(now, id))
		c = &r.calls[id]
	}
	switch {
	case !c.there: // nothing listens
		r.answer(now, id, false)
	case at.free > 0:
		at.free--
		r.begin(now, id)
	case at.first == nobody:
		at.first, at.last = id, id
	case r.merging && r.mergeIntoLast(now, at, id):
	default:
		r.calls[at.last].next, at.last = id, id
	}
}

// begin gives a call its thread.
func (r *Run) begin(now sim.Time, id callID) {
	c := &r.calls[id]
	if c.begun = now; !c.listed {
		c.listed, r.working = true, append(r.working, id)
	}
	s := &r.parties[c.party]
	r.schedule(now.Add(r.instances[c.instance].takes(s.time.draw(&s.draws))), callWorked, id)
}

// worked is the end of a call's own work.
func (r *Run) worked(now sim.Time, id callID) {
	c := &r.calls[id]
	if works := r.instances[c.instance].works; works < 1 && !r.parties[c.party].draws.Bernoulli(works) {
		r.finish(now, id, false)
		return
	}
	r.proceed(now, id)
}

// finish frees a call's thread, as its answer is there.
func (r *Run) finish(now sim.Time, id callID, good bool) {
	c := &r.calls[id]
	r.charge(now, c)
	c.begun, c.there = sim.Never, false
	at := &r.instances[c.instance]
	switch next := at.first; {
	case next == nobody:
		at.free++
	case r.calls[next].weight > 1:
		r.begin(now, r.splitOne(now, next))
	default:
		at.first = r.calls[next].next
		r.begin(now, next)
	}
	r.answer(now, id, good)
}

// answer sends a call's answer.
func (r *Run) answer(now sim.Time, id callID, good bool) {
	c := &r.calls[id]
	c.good = good
	if network := r.parties[c.party].network; network > 0 {
		r.schedule(now.Add(network), answerComes, id)
		return
	}
	r.deliver(now, id)
}

// charge counts the time of a call's thread, from begin to now.
func (r *Run) charge(now sim.Time, c *call) {
	if from, until := max(c.begun, r.o.Start), min(now, r.o.End); until > from {
		r.parties[c.party].used += until.Sub(from)
	}
}

// deliver takes a call's answer to who waits for it.
func (r *Run) deliver(now sim.Time, id callID) {
	by, good := r.calls[id].by, r.calls[id].good
	r.drop(id)
	if by == nobody {
		return
	}
	c := &r.calls[by]
	c.asks = nobody
	if !good {
		r.failed(now, by)
		return
	}
	c.step++
	c.tries = 0
	r.proceed(now, by)
}

// failed is a try that had an error, or no answer in time.
func (r *Run) failed(now sim.Time, id callID) {
	c := &r.calls[id]
	p := &r.parties[c.party]
	c.tries++
	switch {
	case int(c.tries) <= p.retries && p.backoff == 0:
		r.ask(now, id)
	case int(c.tries) <= p.retries:
		if c.isRequest() && (!r.mayWait(now, id) || r.mergeBackoff(now, id)) {
			return
		}
		r.schedule(now.Add(p.backoff), callRetries, id)
	case c.instance < 0:
		r.ends(now, id, false)
	default:
		r.finish(now, id, false)
	}
}

// retry is the end of a pause before another try.
func (r *Run) retry(now sim.Time, id callID) {
	if c := &r.calls[id]; c.isRequest() {
		r.loads[c.caller].waiting -= c.weight
	}
	r.ask(now, id)
}
