package services

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const forever = scenario.Forever

// A try is a call that somebody waits for until a time.
type try struct {
	until sim.Time
	call  callID
	life  uint32
}

// A patience is the tries of one party. All have the same timeout, so the oldest is the first whose time is over,
// and one event is enough for all of them.
type patience struct {
	tries []try
	first int // of tries
	kept  int // the length of tries after the last removal of those that have ended
}

// add takes a try, and says whether an event is needed for it.
func (p *patience) add(t try, calls []call) bool {
	const pruneAbove = 1 << 16
	if len(p.tries)-p.first > max(pruneAbove, 2*p.kept) {
		// With a long timeout, most tries have ended long before it. The first one stays, as it has the event.
		open := slices.DeleteFunc(p.tries[p.first+1:], func(t try) bool { return calls[t.call].life != t.life })
		p.tries, p.kept = p.tries[:p.first+1+len(open)], len(open)
	}
	if p.first > len(p.tries)/2 {
		p.tries, p.first = p.tries[:copy(p.tries, p.tries[p.first:])], 0
	}
	p.tries = append(p.tries, t)
	return len(p.tries)-p.first == 1
}

// onAge gives up what a party has waited for too long, and looks again when the next one would be.
func (r *Run) onAge(now sim.Time, party partyID) {
	p := &r.parties[party].tries
	for p.first < len(p.tries) {
		t := p.tries[p.first]
		c := &r.calls[t.call]
		waits := c.life == t.life && c.by != nobody
		if waits && t.until > now {
			r.o.Engine.Schedule(t.until, r.o.Kind, party, triesAge<<lifeBits)
			return
		}
		if waits { // it gets a new try, behind this one, which must not ask for an event of its own
			r.giveUp(now, t.call)
			p = &r.parties[party].tries
		}
		p.first++
	}
}

// giveUp fails the try of a call's caller. The work on the call goes on.
func (r *Run) giveUp(now sim.Time, id callID) {
	by := r.calls[id].by
	r.calls[id].by, r.calls[by].asks = nobody, nobody
	r.failed(now, by)
}
