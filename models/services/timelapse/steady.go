package timelapse

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A State is what services meet for a while.
type State struct {
	load   []float64 // a second: requests by caller, then records by group
	broken []*scenario.Fault
	// A state with members asks how fast so many of a group work who have a backlog.
	group, members int
}

// Key is the same for states that are, where acknowledgements take as long.
func (s *State) Key(acks [][]time.Duration) string {
	parts := []any{s.load, s.group, s.members}
	for _, times := range acks {
		if len(times) > 0 {
			parts = append(parts, times[0], times[len(times)-1])
		}
	}
	for _, f := range s.broken {
		parts = append(parts, f.Target.Service, f.Target.Node, services.TroubleOf(f))
	}
	return fmt.Sprint(parts...)
}

// A Steady is how services fare in a state. It is shared: who asked must not change it.
type Steady struct {
	keepUp    bool // else nothing more is known
	ends      []ends
	busy      []float64 // threads by service, for each of the load's requests and records a second
	published []float64 // by service: records for each call that its requests should lead to
	before    []float64 // by service: seconds from a request to its record, on average
	effort    float64   // of a state with members: seconds that one takes for a record
}

// ends are what became of a caller's requests.
type ends struct {
	count   [services.Dropped + 1]float64
	latency stats.Sketch
}

func (e *ends) all() float64 { return sum(e.count[:]) }

// add adds others, as so many.
func (e *ends) add(o *ends, as float64) {
	if o.all() == 0 {
		e.count[services.Answered] += as // too few to meet one in what is simulated
		return
	}
	for how, n := range o.count {
		e.count[how] += n * as / o.all()
	}
	e.latency.Blend(&o.latency, 1, o.count[services.Answered]*as/o.all())
}

const (
	// warmLooks go by before anything counts: services begin without anything to do.
	warmLooks = 5
	// enough are the requests and records of a state that are simulated, if they come within mostLooks: a failure in
	// 10,000 is met five times.
	enough    = 50_000
	mostLooks = 3600
	// slowest is the effort of members that get nothing done, in seconds.
	slowest = 3600
)

// Steady simulates a state. Acks are as in Day.
func (p *Plan) Steady(s *State, acks [][]time.Duration) *Steady {
	out := &Steady{ends: make([]ends, len(p.curves))}
	members := slices.Clone(p.members)
	if s.members > 0 {
		members[s.group] = s.members
	}
	counts, seed := false, rng.New(p.spec.Seed, "services", s.Key(nil)) // loads that are near each other must not have the same luck
	r := p.newRig(members, seed.Uint64(), func(now, since sim.Time, caller int, how services.End) {
		if counts {
			out.ends[caller].note(how, now.Sub(since), 1)
		}
	})
	r.answer = func(_ sim.Time, service int) (time.Duration, bool) { return drawn(acks[service], &r.draws), true }
	for _, f := range s.broken {
		r.change(f, true)
	}
	if s.members > 0 {
		out.effort = p.effort(r, s)
		return out
	}
	r.look(s.load, warmLooks*p.look)
	r.clear()
	counts, out.busy = true, make([]float64, len(r.busy))
	queued, looks := make([]int, len(r.queued)), 0
	for ; looks < leastLooks || looks < mostLooks && sum(s.load)*(time.Duration(looks)*p.look).Seconds() < enough; looks++ {
		for i, busy := range r.look(s.load, p.look) {
			out.busy[i] += busy
		}
		for i, inARow := range r.queued {
			queued[i] += min(1, inARow)
		}
		if slices.Max(r.queued) > 2*leastLooks {
			return out
		}
	}
	// An instance that gets more than it can do has a queue at nearly every look, however slowly that grows.
	out.keepUp = 4*slices.Max(queued) < 3*looks && !p.lags(r)
	p.sumUp(out, r, sum(s.load)*(time.Duration(looks)*p.look).Seconds())
	return out
}

// sumUp relates what a rig has counted to how many requests and records came.
func (p *Plan) sumUp(out *Steady, r *rig, came float64) {
	for i := range out.busy {
		calls := 0.0
		for caller, n := range r.made {
			calls += n * p.paths[caller][i]
		}
		share := r.published[i] / max(1, calls)
		if calls == 0 || share > 0.99 && share < 1.01 { // some were under way at either end
			share = 1
		}
		out.busy[i] /= max(1, came)
		out.published, out.before = append(out.published, share), append(out.before, r.before[i]/max(1, r.published[i]))
	}
}

// effort is how many seconds members with a backlog take for a record.
func (p *Plan) effort(r *rig, s *State) float64 {
	const polls = 5 // of each member: threads are idle at the end of one, and at no other time
	g, poll := &r.groups[s.group], float64(s.members*pollOf(&p.spec.Groups[s.group]))
	r.flood(s.group)
	r.look(s.load, p.look)
	from, looks := g.done, 0
	for ; looks < mostLooks/leastLooks && g.done-from < max(polls*poll, enough/leastLooks); looks++ {
		r.look(s.load, p.look)
	}
	return min(slowest, float64(s.members*looks)*p.look.Seconds()/(g.done-from))
}

// lags says whether a group has a backlog, with which it takes more of a service than usual from others.
func (p *Plan) lags(r *rig) bool {
	return slices.ContainsFunc(r.members, func(m member) bool { return p.beside[m.group] && m.waiting > pollOf(&p.spec.Groups[m.group]) })
}

func (e *ends) note(how services.End, took time.Duration, weight int64) {
	if e.count[how] += float64(weight); how == services.Answered {
		e.latency.Add(int64(took), uint64(weight))
	}
}

// clear lets a rig count anew.
func (r *rig) clear() {
	clear(r.made)
	clear(r.published)
	clear(r.before)
}

// drawn is one of some durations; 0 if there are none.
func drawn(of []time.Duration, draws *rng.Stream) time.Duration {
	if len(of) == 0 {
		return 0
	}
	return of[draws.IntN(len(of))]
}

func sum(values []float64) (all float64) {
	for _, v := range values {
		all += v
	}
	return all
}

func rateOf(n float64, d time.Duration) unit.Rate { return unit.Rate(n / d.Seconds()) }
