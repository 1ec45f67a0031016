package timelapse

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A rig is the services of a scenario without Kafka: requests and records come at rates that are set from outside.
type rig struct {
	spec    *scenario.Spec
	engine  sim.Engine
	run     *services.Run
	now     sim.Time
	until   sim.Time // the rates hold
	sources []source // the scenario's requests, then the records of its groups
	groups  []group
	members []member
	draws   rng.Stream

	made      []float64     // requests by caller, since somebody has last cleared them
	published []float64     // records by service, as well
	before    []float64     // by service: the seconds from their requests to these records, together
	busy      []float64     // thread-seconds by service, until the last look
	queued    []int         // by instance: at how many looks in a row calls have waited for a thread
	brief     time.Duration // a wait that does not count for that
	// answer is after how long a service hears of what it publishes, and whether that has gone well.
	answer func(now sim.Time, service int) (time.Duration, bool)
}

// A source is what comes at a rate.
type source struct {
	rate float64 // a second
	left float64 // of its integral until the next one
	even bool
}

// A group is consumers that call services.
type group struct {
	first, count, turn int     // in rig.members
	done               float64 // records
}

// A member polls what waits for it, and polls again when all of that is done, as in the batch plane.
type member struct {
	group         int
	waiting       int // at the brokers
	polled, works int // records in hand that have no thread yet, and those that have
}

// Kinds of events.
const (
	evService sim.Kind = iota
	evComes            // entity: a source
	evAnswer           // entity: 1 if all went well; argument: the ticket
)

// newRig has so many members of each group.
func (p *Plan) newRig(members []int, seed uint64, ended func(now, since sim.Time, caller int, how services.End)) *rig {
	const briefs = 20 // in a look: one call in a hundred too many makes so long a wait within the warm-up
	spec := p.spec
	r := &rig{
		spec: spec, brief: p.look / briefs, draws: rng.New(seed, "services", "lapse"), made: make([]float64, len(spec.Requests)),
		published: make([]float64, len(spec.Services)), before: make([]float64, len(spec.Services)), busy: make([]float64, len(spec.Services)),
	}
	for i := range spec.Requests {
		r.sources = append(r.sources, source{even: spec.Requests[i].Arrivals == scenario.Even})
	}
	calls := make([][]int, len(spec.Groups))
	for g := range spec.Groups {
		calls[g] = spec.Groups[g].Processing.Calls
		r.sources, r.groups = append(r.sources, source{}), append(r.groups, group{first: len(r.members), count: members[g]})
		for range members[g] {
			r.members = append(r.members, member{group: g})
		}
	}
	for i := range r.sources {
		r.sources[i].left = r.gap(i)
	}
	r.run = services.New(services.Options{
		Services: spec.Services, Requests: spec.Requests, Readers: calls, Seed: seed, Outside: r, Ended: ended,
		Engine: &r.engine, Kind: evService, Warm: sim.Never, End: sim.Never,
	})
	r.queued = make([]int, r.run.Instances())
	return r
}

func (r *rig) gap(source int) float64 {
	if r.sources[source].even {
		return 1
	}
	return r.draws.Exp()
}

// look lets time pass at a load, and returns for how many seconds each service's threads were busy in it.
func (r *rig) look(load []float64, d time.Duration) []float64 {
	r.until = r.now.Add(d)
	for i := range r.sources {
		r.sources[i].rate = load[i]
		r.expect(r.now, i)
	}
	for at, _ := r.engine.PeekTime(); at <= r.until; at, _ = r.engine.PeekTime() {
		switch e, _ := r.engine.Next(); e.Kind {
		case evService:
			r.run.On(e.At, e.Entity, e.Arg)
		case evComes:
			r.comes(e.At, int(e.Entity))
		case evAnswer:
			r.run.Published(e.At, e.Arg, e.Entity == 1)
		}
	}
	r.now = r.until
	for i := range r.queued {
		if r.queued[i]++; r.run.Oldest(i) > r.now.Add(-r.brief) {
			r.queued[i] = 0
		}
	}
	busy := make([]float64, len(r.busy))
	for i, s := range r.run.Used(r.now) {
		busy[i], r.busy[i] = s.Busy-r.busy[i], s.Busy
	}
	return busy
}

// expect plans what comes next from a source, if that is while its rate holds.
func (r *rig) expect(now sim.Time, i int) {
	s := &r.sources[i]
	if rest := s.rate * r.until.Sub(now).Seconds(); s.left >= rest {
		s.left -= rest
		return
	}
	r.engine.Schedule(min(r.until, now.Add(time.Duration(s.left/s.rate*float64(time.Second)))), evComes, sim.Entity(i), 0)
	s.left = r.gap(i)
}

func (r *rig) comes(now sim.Time, source int) {
	r.expect(now, source)
	if source < len(r.made) {
		r.made[source]++
		r.run.Request(now, source)
		return
	}
	if g := &r.groups[source-len(r.made)]; g.count > 0 {
		g.turn = (g.turn + 1) % g.count
		r.members[g.first+g.turn].waiting++
		r.work(now, g.first+g.turn)
	}
}

// largestPoll is how many records of a poll are simulated where a client has no limit: so many that the wait for the
// last of them hardly counts.
const largestPoll = 2000

func pollOf(g *scenario.Group) int { return int(min(max(1, g.Config.MaxPollRecords), largestPoll)) }

// work lets a member's free threads take records, from a new poll if the last one is done.
func (r *rig) work(now sim.Time, i int) {
	m := &r.members[i]
	g := &r.spec.Groups[m.group]
	if m.polled+m.works == 0 {
		m.polled = min(m.waiting, pollOf(g))
		m.waiting -= m.polled
	}
	for ; m.polled > 0 && m.works < max(1, g.Processing.Threads); m.polled, m.works = m.polled-1, m.works+1 {
		r.run.Ask(now.Add(g.Processing.Time), m.group, int32(i), 0)
	}
}

// Answered is services.Outside's. Members here have no rule for failures, and call until they succeed.
func (r *rig) Answered(now sim.Time, who int32, _ int64, _ bool) {
	r.members[who].works--
	r.groups[r.members[who].group].done++
	r.work(now, int(who))
}

// Publish is services.Outside's.
func (r *rig) Publish(now sim.Time, p services.Publication) {
	r.published[p.Service]++
	r.before[p.Service] += now.Sub(p.Since).Seconds()
	after, good := r.answer(now, p.Service)
	if !good {
		r.engine.Schedule(now.Add(after), evAnswer, 0, p.Ticket)
		return
	}
	r.engine.Schedule(now.Add(after), evAnswer, 1, p.Ticket)
}

// flood gives the members of a group more than they will ever do.
func (r *rig) flood(group int) {
	g := &r.groups[group]
	for i := g.first; i < g.first+g.count; i++ {
		r.members[i].waiting = math.MaxInt / 2
		r.work(r.now, i)
	}
}

// change begins or ends a fault.
func (r *rig) change(f *scenario.Fault, begins bool) {
	for n := range r.spec.Services[f.Target.Service].Instances {
		switch {
		case f.Target.Node != 0 && f.Target.Node != n+1:
		case begins:
			r.run.Break(r.now, f.Target.Service, n, services.TroubleOf(f))
		default:
			r.run.Heal(f.Target.Service, n, services.TroubleOf(f))
		}
	}
}
