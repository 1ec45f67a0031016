package rebalance

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A crowd is members to whom the same happens at the same time, as it does to most of a large
// group in every rebalance. One of them, its model, is played for all. The others follow: they
// give up and get partitions, each its own, when the model does. Who is to do anything else goes
// its own way from then on, as the model's twin, until the group is at rest again.
type crowd struct {
	model     int32
	followers int
	roster    []groups.MemberSubscription // that the last leader was told, for its memory
	others    []int32                     // the same
}

// Size is the number of members that the coordinator knows.
func (c *Crew) Size() int { return c.group.Members() + c.crowd.followers }

// startAll runs the processes of the first members of a group that has none.
func (c *Crew) startAll(members int) {
	if members == 0 {
		return
	}
	c.Start(0)
	for i := 1; i < members; i++ {
		m := &c.Members[i]
		m.Up, m.follows = true, true
		m.Life++
	}
	c.crowd.model, c.crowd.followers = 0, members-1
}

// fallIn lets members follow who go on alike, which nobody does whose heartbeats have a phase of their own.
func (c *Crew) fallIn() {
	if c.config.Protocol == scenario.ConsumerProtocol || c.agenda.lines[crewRequest].waits() || c.agenda.lines[crewResponse].waits() {
		return
	}
	if c.crowd.followers == 0 {
		first := int32(len(c.Members))
		for _, i := range c.played {
			if i < first && c.follows(i) {
				first = i
			}
		}
		if int(first) == len(c.Members) {
			return
		}
		c.crowd.model = first
	}
	model := &c.Members[c.crowd.model]
	c.played = slices.DeleteFunc(c.played, func(i int32) bool {
		m := &c.Members[i]
		if i == c.crowd.model || !c.follows(i) || !m.machine.InStep(&model.machine) || m.machine.Key() == c.group.Leader() {
			return false
		}
		m.follows, m.assigned, m.key = true, m.machine.Owned(), m.machine.Key()
		c.group.Forget(m.key)
		c.crowd.followers++
		return true
	})
}

// follows reports whether a member that is played could follow another one.
func (c *Crew) follows(i int32) bool {
	m := &c.Members[i]
	return !m.Frozen && !m.Leaves && m.Work == 0 && m.machine.InPoll() && len(m.machine.Owned()) > 0
}

// single lets a member go its own way from now on.
func (c *Crew) single(i int32) {
	if i == c.crowd.model && c.crowd.followers > 0 {
		heir := int32(0)
		for !c.Members[heir].follows {
			heir++
		}
		c.succeed(heir)
		return
	}
	m, model := &c.Members[i], &c.Members[c.crowd.model]
	if !m.follows {
		return
	}
	m.follows = false
	c.crowd.followers--
	of := model.machine.Key()
	key := c.keyOf(i, of)
	m.machine, m.commit = model.machine.Twin(key, m.assigned), model.commit
	m.cycles++
	c.group.Twin(of, key, m.assigned)
	c.copyCalls(c.crowd.model, i)
	c.played = append(c.played, i)
	c.memberDid(i, m.machine.OnWake(c.agenda.now, c.wishes[:0]))
}

// keyOf is as whom the coordinator would know a follower of a model that it knows as this one. Who
// has followed since it started has got its id when the model did.
func (c *Crew) keyOf(i int32, model groups.MemberKey) groups.MemberKey {
	key := c.Members[i].key
	if key.Incarnation == groups.NoIncarnation || model.Incarnation == groups.NoIncarnation {
		return groups.MemberKey{Member: groups.MemberID(i), Incarnation: model.Incarnation}
	}
	return key
}

// succeed makes a follower the model of the others.
func (c *Crew) succeed(i int32) {
	c.single(i)
	c.crowd.model = i
}

// copyCalls lets everything that is on its way from or to a member be so for its twin too.
func (c *Crew) copyCalls(from, to int32) {
	m := &c.Members[to]
	for _, kind := range []sim.Kind{crewRequest, crewResponse, crewFound, crewRevoked} {
		l := &c.agenda.lines[kind]
		for at := l.head; at < len(l.events); at++ {
			e := l.events[at]
			if e.Entity != sim.Entity(from) {
				continue
			}
			e.Entity = sim.Entity(to)
			switch kind {
			case crewRequest:
				e.Arg = c.keep(call{request: c.calls[e.Arg].request.Twin(m.machine.Key(), m.assigned), turn: m.Life})
			case crewResponse:
				e.Arg = c.keep(call{response: c.calls[e.Arg].response.Twin(m.machine.Key()), turn: m.Life})
			default:
				e.Arg = m.Life
			}
			at++
			l.events = slices.Insert(l.events, at, e)
		}
	}
}

// complete is what the leader is told, with the followers in it: each says of itself what the
// model does, but for its partitions.
func (c *Crew) complete(roster *groups.Roster) *groups.Roster {
	if c.crowd.followers == 0 || roster == nil {
		return roster
	}
	var model groups.MemberSubscription
	for _, m := range roster.Members {
		if m.Key.Member == groups.MemberID(c.crowd.model) { // the last one is its present life
			model = m
		}
	}
	all, rest := c.crowd.roster[:0], roster.Members
	for i := range c.Members {
		m, id := &c.Members[i], groups.MemberID(i)
		for len(rest) > 0 && rest[0].Key.Member <= id {
			all, rest = append(all, rest[0]), rest[1:]
		}
		if !m.follows {
			continue
		}
		x := model
		x.Key = c.keyOf(int32(i), model.Key)
		if len(x.Owned) > 0 {
			x.Owned = m.assigned
		}
		all = append(all, x)
	}
	c.crowd.roster = append(all, rest...)
	return &groups.Roster{Members: c.crowd.roster}
}

// divide looks at a new plan for members of the crowd that are to do something else than most:
// those keep what they have, or get some if they have given up all.
func (c *Crew) divide(plan *groups.Plan) {
	if c.crowd.followers == 0 {
		return
	}
	model := &c.Members[c.crowd.model].machine
	key, had := model.Key(), model.Owned()
	others, heir, strays := c.crowd.others[:0], int32(-1), false
	for at, k := range plan.Members {
		i := int32(k.Member)
		m := &c.Members[i]
		if k != key && (!m.follows || k != c.keyOf(i, key)) {
			continue
		}
		m.key = k
		before, after := m.assigned, plan.OwnedAt(at)
		if k == key {
			before = had
		}
		usual := len(after) > 0
		if len(had) > 0 {
			usual = slices.Equal(before, after)
		}
		switch {
		case k == key:
			strays = !usual
		case !usual:
			others = append(others, i)
		default:
			m.assigned, heir = after, i
		}
	}
	c.crowd.others = others
	for _, i := range others {
		c.single(i)
	}
	if strays && heir >= 0 {
		c.succeed(heir)
	}
}
