package flow

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A memberFault is something that happens to one member of a group, or a fault of the
// scenario that happens to all that it then has.
type memberFault struct {
	at     sim.Time
	member int32
	what   memberChange
	factor float64  // of a slow downstream
	fault  int      // of the scenario, for all members or a node
	until  sim.Time // there is no broker
}

type memberChange uint8

const (
	memberDies memberChange = iota + 1
	memberLeaves
	memberStarts
	memberFreezes
	memberThaws
	memberSlows
	memberRecovers
	allMembers
	brokersEnd
	servicesChange
	nodeIsLost
	memberMoves // to another node
)

// expectFaults notes the faults of a scenario that hit members of the group. Which members it
// will have is open where an autoscaler decides.
func (g *readers) expectFaults(spec *scenario.Spec, group int) {
	g.faults = spec.Faults
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch begins, _ := changesOf(f.Kind); {
		case f.Kind == scenario.NodeLoss && f.Target.Group == group:
			g.expect(memberFault{at: sim.Time(f.At), what: nodeIsLost, fault: i})
		case begins == 0:
		case f.Target.HasClientsOf(g.spec.Cluster), f.Target.Kind == scenario.TargetMember && f.Target.Group == group && f.Target.Node == 0:
			g.expect(memberFault{at: sim.Time(f.At), what: allMembers, fault: i})
		case f.Target.Kind == scenario.TargetMember && f.Target.Group == group:
			g.expectFault(f, int32(f.Target.Node-1), sim.Time(f.At))
		}
	}
}

// expectFault notes how a fault begins and ends for a member, and returns when it has ended.
func (g *readers) expectFault(f *scenario.Fault, member int32, at sim.Time) sim.Time {
	begins, ends := changesOf(f.Kind)
	g.expect(memberFault{at: at, member: member, what: begins, factor: f.Factor})
	moves := ends == memberStarts && g.spec.MovesTasks()
	if moves {
		g.tasks = g.spec.TasksReturn(f, at.Sub(0), g.tasks)
		g.expect(memberFault{at: sim.Time(g.tasks), member: member, what: ends})
	}
	if f.Duration == scenario.Forever {
		return at
	}
	back := at.Add(f.Duration)
	if ends == memberStarts {
		back = back.Add(g.spec.Startup)
	}
	if !moves {
		g.expect(memberFault{at: back, member: member, what: ends, factor: f.Factor})
	}
	return back
}

// hitAll lets a fault happen to all members that the group has, one pod after the other if it is a
// rolling one.
func (g *readers) hitAll(f *scenario.Fault) {
	at := g.now
	for i := range g.wanted() {
		back := g.expectFault(f, int32(i), at)
		if f.Kind == scenario.RollingRestart && g.spec.PodOf(i+1) != g.spec.PodOf(i) {
			at = back.Add(f.Pause)
		}
	}
}

// expect puts something that will happen behind all that happens before it or at that time.
func (g *readers) expect(f memberFault) {
	at := sort.Search(len(g.coming), func(i int) bool { return g.coming[i].at > f.at })
	g.coming = slices.Insert(g.coming, at, f)
}

// changesOf is how a fault begins and ends for the members that it hits; 0: it hits none.
func changesOf(kind scenario.FaultKind) (begins, ends memberChange) {
	switch kind { //nolint:exhaustive // the others do not happen to members
	case scenario.ConsumerCrash:
		return memberDies, memberStarts
	case scenario.ConsumerStop, scenario.RollingRestart:
		return memberLeaves, memberStarts
	case scenario.ConsumerPause:
		return memberFreezes, memberThaws
	case scenario.SlowDownstream:
		return memberSlows, memberRecovers
	}
	return 0, 0
}

// happen lets a fault happen to a member now.
func (g *readers) happen(f *memberFault) {
	if f.what == allMembers {
		g.hitAll(&g.faults[f.fault])
		return
	}
	if f.what == memberStarts && int(f.member) >= g.wanted() {
		return // the autoscaler has done without it meanwhile
	}
	if g.happenToNode(f) {
		return
	}
	m, c := &g.members[f.member], &g.crew.Members[f.member]
	if g.adrift {
		c.Up = f.what == memberStarts || c.Up && f.what != memberDies && f.what != memberLeaves
		g.seen.noteMembers(g)
		return
	}
	g.calm = 0
	g.crew.Wake(time.Duration(g.draws.Float64() * float64(g.spec.Config.HeartbeatInterval)))
	switch f.what {
	case allMembers, servicesChange, nodeIsLost, memberMoves: // they are done before, or happen to no one member
	case brokersEnd:
		g.miss(f.until)
	case memberDies:
		g.engage(f.member)
		// A day knows how large polls are, and not when each begins.
		work := m.until.Sub(m.begun)
		m.begun = g.now.Add(-time.Duration(g.draws.Float64() * float64(work)))
		m.until = m.begun.Add(work)
		g.crew.Crash(f.member, g.now.Sub(m.lastCommit(g, g.now)))
		g.takeMoves()
		m.hand, m.held, g.apart = m.hand[:0], 0, true
	case memberLeaves:
		g.crew.Leave(f.member, m.stillWorks(g.now))
	case memberStarts:
		g.crew.Start(f.member)
	case memberFreezes:
		if c.Up && !c.Frozen {
			g.engage(f.member)
			g.crew.Freeze(f.member, g.now.Sub(m.lastCommit(g, g.now)))
			g.standStill(f.member)
		}
	case memberThaws:
		if c.Frozen {
			g.goOn(f.member)
		}
	case memberSlows:
		m.slow *= f.factor
		g.slowed++
	case memberRecovers:
		m.slow /= f.factor
		g.slowed--
	}
	g.seen.noteMembers(g)
}

// stillWorks is how long a member needs for the poll that it has in hand.
func (m *reader) stillWorks(now sim.Time) time.Duration {
	if m.held == 0 {
		return 0
	}
	return max(0, m.until.Sub(now))
}

// A course is what is left of a group's day: its load until loadEnds, then what still waits.
type course struct {
	troubles       []trouble
	loadEnds, last sim.Time
}

// liveTogether takes groups through their day, always the one first to which something happens next.
func liveTogether(groups ...*readers) {
	for {
		var first *readers
		soonest := sim.Never
		for _, g := range groups {
			if next := g.next(); next < soonest {
				first, soonest = g, next
			}
		}
		if first == nil {
			break
		}
		first.reach(soonest)
	}
	for _, g := range groups {
		g.seen.noteMembers(g)
		g.seen.progress.mark(g, g.now, g.now) // the final counts hold for all later points
		g.leave()
	}
}

// next is when something happens to the group; Never: its day is over.
func (g *readers) next() sim.Time {
	c := &g.course
	next := c.loadEnds
	if g.now >= c.loadEnds {
		if g.now >= c.last || len(g.busy) == 0 && len(g.shut) == 0 {
			return sim.Never
		}
		next = min(g.now.Add(time.Second), c.last)
	}
	if len(c.troubles) > 0 {
		next = min(next, c.troubles[0].from)
	}
	if len(g.coming) > 0 {
		next = min(next, g.coming[0].at)
	}
	return min(next, g.scaling.next(), g.state.nextProbe(g.now))
}

// reach lets the day go on until then, and lets it happen.
func (g *readers) reach(next sim.Time) {
	g.until(next)
	for len(g.coming) > 0 && g.coming[0].at <= g.now {
		f := g.coming[0]
		g.coming = g.coming[1:]
		if f.what == servicesChange {
			g.repace()
		} else {
			g.happen(&f)
		}
	}
	for c := &g.course; len(c.troubles) > 0 && c.troubles[0].from <= g.now; c.troubles = c.troubles[1:] {
		g.withhold(&c.troubles[0])
	}
	g.probe()
	for g.scaling.next() <= g.now {
		g.look()
	}
}

// A trouble keeps a partition's records from its readers because of brokers.
type trouble struct {
	from      sim.Time
	partition int32    // its number in the group
	hidden    sim.Time // until then nobody sees what is new in it
	copies    bool     // its records are a group's, which are as old as they have been there
	lost      sim.Time // what its producers offer until then never comes, as they give it up
	unread    float64  // records that waited in it before
	ready     []comeback
	draw      int  // which of ready is the first member's
	fails     bool // its owner: all that it has is withheld
}

// A comeback is when a reader can read again.
type comeback struct {
	at      sim.Time
	visible sim.Time // from then on its waiting records count as lag; 0: from the trouble's hidden
}
