package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// readers is the day of one consumer group: who reads which partition, and what waits.
// While nothing is amiss it goes from one event to the next; else it steps, in steps that
// are short beside the age of what waits.
type readers struct {
	spec    *scenario.Group
	streams []reading
	parts   []readPart
	members []reader
	crew    *rebalance.Crew
	least   time.Duration // that a step takes while members only work off what comes
	adrift  bool          // its members find no coordinator, or leave as fast as they come
	busy    []int32       // members that have a backlog
	twins   []twins       // of them, in the step at hand
	twinOf  []int32       // by place in busy
	firsts  []int32       // of twins
	apart   bool          // something has happened to a busy member by itself since they were found
	shut    []int32       // partitions that nobody reads
	opened  bool          // some of them can just be read again
	slowed  int           // members whose work takes longer than usual
	now     sim.Time
	brought []float64 // by stream, in the step at hand
	open    []float64 // by stream: the part that members get
	heavy   []float64 // by stream: at least as much as any of them gets that has no backlog
	closed  span      // for which missed is known
	missed  []float64 // by stream: what it brought then
	lighter bool      // one gets less than before, so that heavy may be too much
	calm    sim.Time  // until then all keep up if they go on as they are
	pace    pace
	size    float64 // of a record that it gets, on average
	link    time.Duration
	draws   rng.Stream
	seen    readersSeen
	ends    []readEnd // by stream
	state   *keeper   // nil: it keeps none
	logs    []logStart
	faults  []scenario.Fault
	coming  []memberFault // in the order of time
	idle    float64       // the chance that a member waits for records when it is frozen
	tasks   time.Duration // when those of lost workers of Kafka Connect start again
	scaling *scaling      // nil: no autoscaler
	commits commits
	trail   trail // where it forwards what it reads
	archive archive
	lodging lodging
	ration  ration
	course  course
}

// A reading is a stream that a group reads.
type reading struct {
	*stream
	topic   int     // its place among the group's topics
	skipped float64 // the share of its records that are in aborted transactions, which the group skips
}

// A readPart is a partition as its group sees it.
type readPart struct {
	topic, number int
	owner         int32    // noOwner: nobody's
	since         sim.Time // nobody has read it since; Never: somebody does
	hidden        sim.Time // until then nobody sees what is new in it
	arrived       sim.Time // no record that waits has been there for longer, though it was offered before
	ready         sim.Time // its owner can read from then on
	orphan        sim.Time // it has had no owner since; Never: it has
	left          []layer  // what its last owner left
	usual         float64  // of it: no more than readers have under way who keep up
	jumps         bool     // its position is deleted, and its next owner begins at the end
	misses        int      // fetches that go by before its owner's asks for it
}

const noOwner int32 = -1

// A reader is a member's application.
type reader struct {
	weights  []float64 // by stream: the part that its open partitions bring
	queue    queue     // at the brokers
	buffer   queue     // in its client
	hand     []layer   // the poll that it works on
	held     float64   // records in hand
	begun    sim.Time  // its work on the poll
	until    sim.Time
	busy     bool
	asleep   sleeper
	slow     float64  // by which a fault stretches its work
	phase    sim.Time // of its automatic commits
	done     float64  // processed since the last commit
	commitAt sim.Time // the next one, while it is busy
	commit   sim.Time // the last one for the sake of a rebalance
	fetches  float64  // seconds that a record takes that comes from a disk; 0: less than the work
	throttle float64  // seconds that its quota lets a record take, in the step at hand
}

// newReaders returns a group whose members are all there and have nothing to catch up on.
func newReaders(spec *scenario.Spec, group int, streams []stream, link time.Duration, seed uint64) *readers {
	config := &spec.Groups[group]
	g := &readers{spec: config, least: spec.Duration / mostSteps}
	topics := make([]groups.TopicPartitions, 0, len(config.Topics))
	for k, t := range config.Topics {
		g.parts = slices.Grow(g.parts, spec.Topics[t].Partitions)
		for n := range spec.Topics[t].Partitions {
			g.parts = append(g.parts, readPart{topic: k, number: n, owner: noOwner, since: 0, orphan: 0})
		}
		for i := range streams {
			if streams[i].topic == t {
				g.streams = append(g.streams, reading{stream: &streams[i], topic: k, skipped: streams[i].skippedBy(spec, config)})
			}
		}
		topics = append(topics, groups.TopicPartitions(spec.Topics[t].Partitions))
	}
	g.brought, g.open, g.heavy = make([]float64, len(g.streams)), make([]float64, len(g.streams)), make([]float64, len(g.streams))
	g.missed, g.size = make([]float64, len(g.streams)), g.recordSize()
	g.ends, g.link, g.pace = make([]readEnd, len(g.streams)), link, paceOf(config, link)
	g.crew = rebalance.New(config, &spec.Clusters[config.Cluster], topics, link)
	g.adrift = !spec.Clusters[config.Cluster].GroupsStart()
	g.state = g.newKeeper()
	g.logs = g.newLogs(spec, seed)
	g.draws = rng.New(seed, "group/"+config.Name, "phases")
	g.seen.samples = rng.New(seed, "group/"+config.Name, "samples")
	g.scaling = newScaling(config, len(g.streams), len(g.parts), seed)
	g.members = make([]reader, config.MostMembers())
	weights := make([]float64, len(g.members)*len(g.streams))
	for i := range g.members {
		g.members[i] = reader{
			weights: weights[i*len(g.streams):][:len(g.streams)], slow: 1,
			phase: sim.Time(g.draws.UniformDuration(0, g.commitInterval())),
		}
	}
	return g
}

// gather lets the group form before the load begins.
func (g *readers) gather() {
	if g.adrift {
		for i := range g.spec.Members {
			g.crew.Members[i].Up = true
		}
	} else {
		g.adrift = !g.crew.Gather(g.spec.Members)
	}
	for _, m := range g.crew.Moves {
		g.parts[m.Partition].owner = noOwner
		if m.Owns {
			g.parts[m.Partition].owner = m.Member
		}
	}
	g.crew.Moves = g.crew.Moves[:0]
	for p := range g.parts {
		x := &g.parts[p]
		if x.since, x.orphan = 0, 0; x.owner != noOwner {
			x.since, x.orphan = sim.Never, sim.Never
			g.weigh(int32(p), x.owner, 1)
			g.state.has(g, int32(p), x.owner)
		} else {
			g.shut = append(g.shut, int32(p))
		}
	}
	g.seen.rebalancesBefore = g.crew.Rebalances()
	g.seen.noteMembers(g)
}

// wanted is how many consumers the group is to have now.
func (g *readers) wanted() int {
	if g.scaling != nil {
		return g.scaling.asked * g.spec.PerPod()
	}
	return g.spec.Members
}

// weigh adds a partition to what a member gets, or takes it away.
func (g *readers) weigh(p, member int32, sign float64) {
	x := &g.parts[p]
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			w, part := &g.members[member].weights[k], sign*s.share(x.number)
			if *w += part; *w < 1e-12 { // what sums of parts leave
				*w = 0
			}
			g.open[k] += part
			g.lighter, g.commits.stale, g.calm = g.lighter || sign < 0, true, 0
			g.heavy[k] = max(g.heavy[k], *w)
		}
	}
}

// arrives is what a member gets in the step at hand.
func (g *readers) arrives(m *reader) float64 {
	sum := 0.0
	for k, n := range g.brought {
		sum += m.weights[k] * n
	}
	return sum
}

// until lets the group's day go on.
func (g *readers) until(end sim.Time) {
	for g.now < end {
		if at := g.calmUntil(end); at > g.now {
			g.rest(at)
			continue
		}
		if at := g.idleUntil(end); at > g.now {
			for _, p := range g.shut {
				g.parts[p].since = max(g.parts[p].since, at)
			}
			g.rest(at)
			continue
		}
		step, moment := g.stride()
		g.step(min(end, g.now.Add(step)), moment)
	}
}

// rest lets time pass in which nothing piles up.
func (g *readers) rest(until sim.Time) {
	g.seen.rest(g, until)
	g.crew.Run(until)
	g.now = until
}

// Lengths of a step: as short as a sample of the truth model, or as long as it takes an
// autoscaler to look again.
const (
	shortest = 50 * time.Millisecond
	longest  = 15 * time.Second
	// moments is how many of them are a step, and calmest how long it is at most for that, while
	// members only work off what comes to all of their partitions alike: each does so by itself.
	moments = 4
	calmest = 5 * time.Second
	// parts is how many steps make up the age of the oldest record that waits: nothing is
	// then known worse than by 1 in so many.
	parts = 40
	// mostSteps is how many a group takes that lags a little all the time: in a year one is of 3 s.
	mostSteps = 10_000_000
)

// stride is the length of the next step, and of a moment of it: what comes in a moment is as
// good as there when it begins.
func (g *readers) stride() (step, moment time.Duration) {
	if g.adrift { // nobody will ever read what waits, and nothing scales by it
		step = min(max(g.age()/parts, longest), usualStep)
		return step, step
	}
	if g.opened { // what has come there is old, and may be done after a few samples of the truth model
		return 2 * shortest, 2 * shortest
	}
	moment = min(max(g.age()/parts, shortest), longest)
	if !g.crew.AtRest() {
		moment = min(moment, 4*shortest)
		return moment, moment
	}
	if step = g.unseen(); step > moment {
		return step, step
	}
	if len(g.shut) > 0 || slices.ContainsFunc(g.unlike(), func(i int32) bool { return !g.members[i].plain() }) {
		return moment, moment
	}
	step = max(moment, min(moments*moment, calmest), g.least)
	return step, step / moments
}

// unseen is how long all goes on as it is for a group that reads what it can, and cannot see the rest, as brokers
// are away: whole steps of the shortest length, as a partition opens at the end of one. It is no longer than that where
// somebody would notice more.
func (g *readers) unseen() time.Duration {
	if len(g.busy) > 0 || len(g.shut) == 0 || g.seen.last.lag > 0 || g.seen.last.age > 0 {
		return shortest
	}
	until := min(g.now.Add(usualStep), g.crew.Until())
	if g.spec.Forward != nil {
		until = min(until, g.now.Add(trailStep))
	}
	if g.now < g.seen.warm {
		until = min(until, g.seen.warm)
	}
	for _, p := range g.shut {
		x := &g.parts[p]
		if len(x.left) > 0 {
			return shortest
		}
		until = min(until, x.hidden)
	}
	for i := range g.logs {
		until = min(until, g.logs[i].nextLook(g.now))
	}
	if step := (until.Sub(g.now) - 1).Truncate(shortest); step > shortest && g.keepsUp(g.now.Add(step)) {
		return step
	}
	return shortest
}

// age is that of the oldest record that waits.
func (g *readers) age() time.Duration {
	first := g.now
	for _, i := range g.unlike() {
		m := &g.members[i]
		first = min(first, m.queue.oldest(g.now), m.buffer.oldest(g.now), oldest(m.hand, g.now))
	}
	for _, p := range g.shut {
		x := &g.parts[p]
		first = min(first, oldest(x.left, g.now))
		if x.hidden <= g.now {
			first = min(first, max(x.since, x.arrived))
		}
	}
	return g.now.Sub(first)
}

// calmAhead is how far calmUntil looks beyond what it is asked for, as an autoscaler asks again soon.
const calmAhead = 10 * time.Minute

// calmUntil is how long everybody goes on to read what comes as it comes: now, where
// somebody does not.
func (g *readers) calmUntil(end sim.Time) sim.Time {
	if len(g.busy) > 0 || len(g.shut) > 0 || !g.crew.AtRest() {
		return g.now
	}
	if end <= g.calm {
		return end
	}
	if ahead := g.now.Add(calmAhead); end < ahead && g.keepsUp(ahead) {
		g.calm = ahead
		return end
	}
	for span := end.Sub(g.now); ; span /= 4 {
		if span < longest {
			span = min(longest, end.Sub(g.now))
		}
		if g.keepsUp(g.now.Add(span)) {
			return g.now.Add(span)
		}
		if span <= longest {
			return g.now
		}
	}
}

// idleUntil is how long nothing comes for a group that nobody works for and that has nothing
// to do: now, where something does.
func (g *readers) idleUntil(end sim.Time) sim.Time {
	if len(g.busy) > 0 || !g.crew.AtRest() || slices.ContainsFunc(g.shut, func(p int32) bool {
		x := &g.parts[p]
		return x.owner != noOwner || len(x.left) > 0 || g.waits(p, g.now) > 0
	}) {
		return g.now
	}
	for span := end.Sub(g.now); span > 0; span /= 4 {
		if !slices.ContainsFunc(g.streams, func(s reading) bool { return s.highest(g.now, g.now.Add(span)) > 0 }) {
			return g.now.Add(span)
		}
	}
	return g.now
}

// keepsUp reports whether no member gets more than it can process before a time.
func (g *readers) keepsUp(end sim.Time) bool {
	for k := range g.streams {
		g.brought[k] = g.streams[k].highest(g.now, end)
	}
	return !g.overloads(1) && !g.ration.exceeds(g, end)
}

// overloads reports whether some member got more in so many seconds than it can process.
func (g *readers) overloads(seconds float64) bool {
	if g.lighter {
		g.lighter = false
		for k := range g.heavy {
			g.heavy[k] = 0
			for i := range g.members {
				if m := &g.members[i]; !m.busy {
					g.heavy[k] = max(g.heavy[k], m.weights[k])
				}
			}
		}
	}
	most := 0.0 // that one can have got
	for k, n := range g.brought {
		most += g.heavy[k] * n
	}
	usual := g.capacity(&reader{slow: 1})
	if g.slowed == 0 && most < usual*seconds {
		return false
	}
	for i := range g.members {
		m, able := &g.members[i], usual
		if m.slow != 1 {
			able = g.capacity(m)
		}
		if !m.busy && g.arrives(m) >= able*seconds {
			return true
		}
	}
	return false
}

// step lets a short time pass.
func (g *readers) step(next sim.Time, moment time.Duration) {
	g.calm = 0
	defer g.trail.note(g, g.now)
	for k := range g.streams {
		g.brought[k] = g.streams[k].records(g.now, next)
	}
	seconds := next.Sub(g.now).Seconds()
	if g.overloads(seconds) {
		for i := range g.members {
			if m := &g.members[i]; g.arrives(m) >= g.capacity(m)*seconds {
				g.engage(int32(i))
			}
		}
	}
	g.archive.open(g, next)
	g.ration.open(g, next)
	got := g.workAll(next, moment)
	g.ration.close(g, next)
	g.seen.stepped(g, next, got)
	g.retain(g.now, next)
	g.now = next
	g.crew.Run(next)
	g.takeMoves()
	g.reopen()
	g.busy = slices.DeleteFunc(g.busy, func(i int32) bool {
		m := &g.members[i]
		if m.waits() > smallest || m.held > 0 || g.crew.Members[i].Frozen {
			return false
		}
		m.busy, g.apart = false, true
		for k, w := range m.weights {
			g.heavy[k] = max(g.heavy[k], w)
		}
		g.crew.Occupy(i, 0)
		return true
	})
}

// engage gives a member a backlog of its own.
func (g *readers) engage(i int32) {
	m := &g.members[i]
	if m.busy {
		return
	}
	m.busy, g.lighter, g.apart = true, true, true
	g.busy = append(g.busy, i)
	last := m.lastCommit(g, g.now)
	m.commitAt = last.Add(g.commitInterval())
	m.done = g.between(m, last, g.now)
}

// between is what a member gets of its streams from one time to another.
func (g *readers) between(m *reader, from, to sim.Time) float64 {
	sum := 0.0
	for k := range g.streams {
		sum += m.weights[k] * g.streams[k].records(max(from, 0), to)
	}
	return sum
}
