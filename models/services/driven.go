package services

import "github.com/kafkasim/kafkasim/sim"

// An End is what became of a request.
type End uint8

// The ends.
const (
	Answered End = iota
	Failed       // its last try did
	Dropped      // too many others waited for a retry
)

// Request makes a request now. It is for who has given no Options.Curves.
func (r *Run) Request(now sim.Time, caller int) {
	r.loads[caller].seen.Total++
	id := r.newCall()
	c := &r.calls[id]
	c.party, c.caller, c.since = partyID(len(r.o.Services)+caller), int32(caller), now
	r.ask(now, id)
}

// Instances is how many all services have. Oldest, Thin and Thicken number them through, from 0.
func (r *Run) Instances() int { return len(r.instances) }

// Oldest is when the request was made whose call waits longest for a thread of an instance; 0 if that is a reader's,
// and Never if none waits.
func (r *Run) Oldest(instance int) sim.Time {
	if first := r.instances[instance].first; first != nobody {
		return r.calls[first].since
	}
	return sim.Never
}

// Thin takes away every second of the calls that can pile up at an instance without limit: those that nobody waits
// for any more, and those of requests that never give up, which then have no end.
func (r *Run) Thin(instance int) {
	at, carry := &r.instances[instance], int64(0) // carry is 1 after an odd number of calls
	link := &at.first
	for id := *link; id != nobody; id = *link {
		c := &r.calls[id]
		if c.by == nobody || r.calls[c.by].isRequest() && r.parties[r.calls[c.by].party].timeout == forever {
			left := (c.weight + carry) / 2
			carry = (c.weight + carry) % 2
			if left == 0 {
				*link = c.next
				r.dropWithCaller(id)
				continue
			}
			r.setWeight(id, left)
		}
		at.last, link = id, &c.next
	}
}

// Thicken doubles the calls that wait at an instance and that nobody waits for any more.
func (r *Run) Thicken(instance int) {
	for id := r.instances[instance].first; id != nobody; id = r.calls[id].next {
		if c := &r.calls[id]; c.by == nobody {
			c.weight *= 2
		}
	}
}
