// Package rebalance is the consumers of a group and their coordinator in a day: Kafka's own machines
// (models/kafka/groups), played only while something happens to them.
package rebalance

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Crew is the members of a group and their coordinator, run by Kafka's own rules
// (models/kafka/groups). Its clock stands still while the group is at rest: every deadline of the
// machines counts from a message, so none of them notices, and hours without a rebalance
// cost nothing. Whoever tells it of something calls wake first.
type Crew struct {
	config  *scenario.Group
	link    time.Duration // a message's way, with its handling
	agenda  agenda
	slept   time.Duration // by which the day is ahead of the agenda's clock
	group   *groups.Group
	Members []Member
	played  []int32 // members with a process that follow nobody
	crowd   crowd
	calls   []call
	unused  []int32  // of calls
	asleep  bool     // its clock stands still
	alone   sim.Time // until then there is no broker
	beaten  bool     // its members know the last generation
	beat    sim.Time // when they have last heard of it or sent heartbeats, by the agenda's clock
	silent  []silence
	Moves   []Move                // since they were last taken
	wishes  []groups.MemberEffect // of the call at hand; kept for its memory
	orders  []groups.GroupEffect  // the same

	Gathering bool // Gather is running, and the clock is not the day's yet
	// Assign is the task assignor of a Kafka Streams group. It must be set before such a group gathers.
	Assign func(now sim.Time, roster *groups.Roster) *groups.Plan
}

// A silence is a member without a process that works, from whom the coordinator hears
// nothing. Its session ends by the day's clock, as the group may be at rest meanwhile.
type silence struct {
	key  groups.MemberKey
	ends sim.Time
	beat sim.Time // when all members sent their last heartbeats before it began
}

// A Member is a member's client.
type Member struct {
	machine groups.Member
	Life    int64 // of its process
	Up      bool
	Frozen  bool
	Leaves  bool          // it closes its client
	piled   []sim.Event   // what has reached it while it is frozen
	Returns bool          // as soon as it has left
	Work    time.Duration // on a poll; 0: the member waits for records
	cycles  int64         // number of the poll under way
	commit  sim.Time      // the last one for the sake of a rebalance, by the day's clock

	follows  bool             // the model of the crowd; while it does:
	assigned []int32          // its last assignment
	key      groups.MemberKey // as whom the coordinator would know it
}

// A call is a group request, its answer or a timer on their way.
type call struct {
	request  groups.GroupRequest
	response groups.GroupResponse
	timer    groups.GroupTimer
	turn     int64 // life of the member's process
}

// A Move is a partition, by its number in the group, that a member gets or gives up.
type Move struct {
	At        sim.Time // of the day
	Partition int32
	Member    int32
	Owns      bool
	Commit    sim.Time // it gives it up, and committed then for that; Never: it did not
}

const (
	crewRequest  sim.Kind = iota + 1 // Arg: call
	crewResponse                     // Arg: call
	crewTimer                        // Arg: call
	crewStored                       // Arg: version of the record
	crewFound                        // Arg: life, like all that follow
	crewWake
	crewRevoked
	crewClose
	crewPoll  // Arg: number of the poll
	crewKinds // how many there are, and none
)

// New returns a group whose members have not started yet.
func New(config *scenario.Group, cluster *scenario.Cluster, topics []groups.TopicPartitions, link time.Duration) *Crew {
	c := &Crew{config: config, link: link, agenda: newAgenda(), group: groups.NewGroup(groups.GroupOf(config, cluster, topics))}
	c.Members = make([]Member, config.MostMembers())
	for i := range c.Members {
		member := groups.MemberOf(config, i, topics)
		if config.HasWarmups() {
			member.Assign = func(roster *groups.Roster) *groups.Plan { return c.Assign(c.now(), roster) }
		}
		c.Members[i].machine = *groups.NewMember(member)
	}
	c.groupDid(c.group.Load(0, c.orders[:0]))
	return c
}

// AtRest reports whether nothing will happen to the group by itself.
func (c *Crew) AtRest() bool {
	if c.asleep { // which it is only at rest
		return true
	}
	if c.group.State() != groups.GroupStable && c.group.State() != groups.GroupEmpty {
		return false
	}
	live := 0
	for _, i := range c.played {
		m := &c.Members[i]
		if m.Frozen {
			continue
		}
		if live++; m.Leaves || !m.machine.AtRest() || m.machine.Generation() != c.group.Generation() {
			return false
		}
	}
	for i := range c.silent {
		if c.group.Has(c.silent[i].key) {
			live++
		}
	}
	return live == c.group.Members()
}

// Until is when something happens to a group at rest though nobody tells it anything: a session ends, or there is a
// broker again.
func (c *Crew) Until() sim.Time {
	at := sim.Never
	if len(c.silent) > 0 {
		at = c.silent[0].ends
	}
	if c.alone > 0 {
		at = min(at, c.alone)
	}
	return at
}

// Run lets the group go on until a time of the day.
func (c *Crew) Run(until sim.Time) {
	if c.alone > 0 && c.alone <= until {
		c.pass(max(c.alone, c.now()))
		c.alone, c.asleep = 0, false
	}
	for len(c.silent) > 0 && c.silent[0].ends <= until {
		x := c.silent[0]
		c.pass(max(x.ends, c.now()))
		c.silent = c.silent[1:]
		if c.group.Has(x.key) {
			c.Wake(c.now().Sub(x.beat))
			// What the end of a session does to the others is what leaving does.
			c.groupDid(c.group.OnRequest(c.agenda.now, groups.GroupRequest{Kind: groups.LeaveGroup, Key: x.key}, c.orders[:0]))
		}
	}
	c.pass(until)
}

// pass lets time pass in which no session ends. A group at rest sleeps from its next
// heartbeats on.
func (c *Crew) pass(until sim.Time) {
	for !c.asleep {
		e, some := c.agenda.next(until.Add(-c.slept))
		if !some {
			return
		}
		c.handle(&e)
		if c.asleep = c.beaten && !c.agenda.lines[crewResponse].waits() && c.AtRest(); c.asleep {
			c.fallIn()
		}
	}
	c.slept = until.Sub(c.agenda.now)
}

// Wake lets a sleeping group go on as it is so long after its last heartbeats.
func (c *Crew) Wake(after time.Duration) {
	if !c.asleep || c.alone > 0 {
		return
	}
	interval := c.config.Config.HeartbeatInterval
	ahead := (after - c.agenda.now.Sub(c.beat)) % interval
	if ahead < 0 {
		ahead += interval
	}
	now := c.now()
	for until := c.agenda.now.Add(ahead); ; {
		e, some := c.agenda.next(until)
		if !some {
			break
		}
		c.handle(&e)
	}
	c.slept = now.Sub(c.agenda.now)
	c.asleep = false
	c.fallIn()
}

// Desert leaves members without a broker until a time. They give up what they have, as kgo's do, and begin to join again
// then; their sessions begin anew with a coordinator that has.
func (c *Crew) Desert(until sim.Time) {
	for _, i := range slices.Clone(c.played) {
		if m := &c.Members[i]; !m.Frozen {
			c.memberDid(i, m.machine.OnDisconnect(c.agenda.now, c.wishes[:0]))
			c.memberDid(i, m.machine.OnRequestFailed(c.agenda.now, c.wishes[:0]))
		}
	}
	c.alone, c.asleep = max(c.alone, until), true
}

// now is the time of the day.
func (c *Crew) now() sim.Time { return c.agenda.now.Add(c.slept) }

// Start runs a member's process; that of one that still leaves when it has left.
func (c *Crew) Start(i int32) {
	m := &c.Members[i]
	if m.Up {
		m.Returns = m.Leaves
		return
	}
	m.Up, m.Frozen, m.Leaves, m.Returns, m.Work = true, false, false, false, 0
	m.Life++
	c.played = append(c.played, i)
	now := c.agenda.now
	c.memberDid(i, m.machine.Start(now, c.wishes[:0]))
	c.memberDid(i, m.machine.OnPoll(now, c.wishes[:0]))
}

// fallSilent begins the time after which the coordinator gives a member up: the session
// timeout since its last heartbeat, which all members of a generation send together, or
// since its last commit, so long ago. In the consumer protocol its own last heartbeat counts alone.
func (c *Crew) fallSilent(i int32, commit time.Duration) {
	m, beat := &c.Members[i].machine, c.agenda.now.Sub(c.beat)%c.config.Config.HeartbeatInterval
	quiet := min(beat, commit)
	if c.config.Protocol == scenario.ConsumerProtocol {
		quiet = m.SinceReport(c.agenda.now)
	}
	x := silence{key: m.Key(), beat: c.now().Add(-beat), ends: c.now().Add(c.config.Config.SessionTimeout - quiet)}
	at := len(c.silent)
	for at > 0 && c.silent[at-1].ends > x.ends {
		at--
	}
	c.silent = slices.Insert(c.silent, at, x)
}

// Crash ends a member's process, so long after its last commit.
func (c *Crew) Crash(i int32, commit time.Duration) {
	m := &c.Members[i]
	if !m.Up {
		return
	}
	c.single(i)
	c.give(i, m.machine.Owned(), false, sim.Never)
	c.fallSilent(i, commit)
	c.ends(i)
	m.machine.Crash()
}

// Leave lets a member close its client when it has done the poll in hand. Its process
// ends when it has left.
func (c *Crew) Leave(i int32, poll time.Duration) {
	if m := &c.Members[i]; m.Up && !m.Leaves {
		c.single(i)
		m.Leaves = true
		c.agenda.after(poll, crewClose, sim.Entity(i), m.Life)
	}
}

// left ends the process of a member that has closed its client. A static one has told
// nobody, nor has one of Kafka Streams, so that its place is kept for a session after its last commit.
func (c *Crew) left(i int32) {
	m := &c.Members[i]
	if c.config.Config.StaticMembership || c.config.Config.StaysOnClose {
		c.fallSilent(i, 0)
	}
	c.ends(i)
	if m.Returns {
		c.Start(i)
	}
}

// ends is the end of a member's process.
func (c *Crew) ends(i int32) {
	m := &c.Members[i]
	m.Up = false
	m.Life++
	c.played = slices.DeleteFunc(c.played, func(k int32) bool { return k == i })
}

// EnforceRebalance makes the group's leader start a rebalance. A leader that is down does nothing,
// but its absence leads to a rebalance as well.
func (c *Crew) EnforceRebalance() {
	for _, i := range c.played {
		if m := &c.Members[i]; m.machine.Key() == c.group.Leader() && !m.Frozen {
			c.single(i)
			c.memberDid(i, m.machine.EnforceRebalance(c.agenda.now, c.wishes[:0]))
			return
		}
	}
}

// Freeze stops a member's process for a while, so long after its last commit. Its partitions stay with it until
// the group gives them to others.
func (c *Crew) Freeze(i int32, commit time.Duration) {
	if m := &c.Members[i]; m.Up && !m.Frozen {
		c.single(i)
		m.Frozen = true
		c.fallSilent(i, commit)
	}
}

// Owned are the partitions that a member takes for its own.
func (c *Crew) Owned(i int32) []int32 { return c.Members[i].machine.Owned() }

// Thaw lets it go on: what it should have done meanwhile it does now, or where its application has to poll for that,
// after so long.
func (c *Crew) Thaw(i int32, poll time.Duration) {
	m := &c.Members[i]
	if !m.Up || !m.Frozen {
		return
	}
	m.Frozen = false
	c.silent = slices.DeleteFunc(c.silent, func(x silence) bool { return x.key == m.machine.Key() })
	if poll > 0 {
		m.cycles++
		c.memberDid(i, m.machine.OnProcessing(c.agenda.now, c.wishes[:0]))
		c.agenda.after(poll, crewPoll, sim.Entity(i), m.cycles)
	}
	piled := m.piled
	m.piled = nil
	for _, e := range piled {
		if e.At = c.agenda.now; e.Kind == crewClose {
			c.agenda.after(poll, e.Kind, e.Entity, e.Arg)
		} else {
			c.onMember(&e)
		}
	}
	if m.Up {
		c.memberDid(i, m.machine.OnWake(c.agenda.now, c.wishes[:0]))
	}
}

// Occupy says how long a member works on each poll from now on.
func (c *Crew) Occupy(i int32, work time.Duration) {
	m := &c.Members[i]
	idle := m.Work == 0
	if idle && work > 0 {
		c.single(i)
	}
	m.Work = work
	if idle && work > 0 && m.Up && !m.Frozen {
		c.process(i)
	}
}

// process lets a member work on a poll.
func (c *Crew) process(i int32) {
	m := &c.Members[i]
	m.cycles++
	c.memberDid(i, m.machine.OnProcessing(c.agenda.now, c.wishes[:0]))
	c.agenda.after(m.Work, crewPoll, sim.Entity(i), m.cycles)
}

func (c *Crew) handle(e *sim.Event) {
	switch e.Kind {
	case crewRequest:
		c.onRequest(e)
	case crewTimer:
		c.groupDid(c.group.OnTimer(e.At, c.take(e.Arg).timer, c.orders[:0]))
	case crewStored:
		c.groupDid(c.group.OnStored(e.At, int32(e.Arg), groups.NoGroupError, c.orders[:0]))
	default:
		c.onMember(e)
	}
}

// onRequest is a request that reaches the coordinator.
func (c *Crew) onRequest(e *sim.Event) {
	x := c.take(e.Arg)
	c.beaten = x.request.Kind == groups.GroupHeartbeat
	if c.beaten && c.config.Protocol != scenario.ConsumerProtocol { // whose heartbeats keep their phases for good
		c.beat = e.At
	}
	c.groupDid(c.group.OnRequest(e.At, x.request, c.orders[:0]))
}

// onMember is something that happens to a member's client.
func (c *Crew) onMember(e *sim.Event) {
	m, i := &c.Members[e.Entity], int32(e.Entity)
	turn := e.Arg
	if e.Kind == crewResponse {
		turn = c.calls[e.Arg].turn
	}
	if e.Kind == crewPoll {
		turn = m.Life // counted by itself
	}
	if !m.Up || m.follows || turn != m.Life {
		if e.Kind == crewResponse {
			c.take(e.Arg)
		}
		return
	}
	if m.Frozen {
		if e.Kind != crewWake { // Thaw wakes it
			m.piled = append(m.piled, *e)
		}
		return
	}
	switch e.Kind {
	case crewResponse:
		x := c.take(e.Arg).response
		if x.Kind == groups.SyncGroup { // heartbeats count from then on
			c.beaten, c.beat = true, e.At
		}
		c.memberDid(i, m.machine.OnResponse(e.At, x, c.wishes[:0]))
	case crewFound:
		c.memberDid(i, m.machine.OnCoordinator(e.At, c.wishes[:0]))
	case crewWake:
		c.memberDid(i, m.machine.OnWake(e.At, c.wishes[:0]))
	case crewRevoked:
		c.memberDid(i, m.machine.OnRevoked(e.At, c.wishes[:0]))
	case crewClose:
		c.memberDid(i, m.machine.OnClose(e.At, c.wishes[:0]))
	case crewPoll:
		if e.Arg != m.cycles {
			return
		}
		c.memberDid(i, m.machine.OnPoll(e.At, c.wishes[:0]))
		if m.Work > 0 && m.Up {
			c.process(i)
		}
	}
}

// memberDid carries out what a member's client asks for.
func (c *Crew) memberDid(i int32, effects []groups.MemberEffect) {
	m := &c.Members[i]
	c.wishes = effects
	var plan *groups.Plan
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case groups.SendToCoordinator:
			if e.Request.Plan != nil {
				plan = e.Request.Plan
			}
			c.send(crewRequest, i, call{request: e.Request, turn: m.Life})
		case groups.FindCoordinator:
			c.agenda.after(2*c.link, crewFound, sim.Entity(i), m.Life)
		case groups.CommitBeforeRevoke:
			if m.commit = c.now(); e.Stop {
				c.give(i, e.Partitions, false, m.commit)
			}
			c.agenda.after(2*c.link, crewRevoked, sim.Entity(i), m.Life)
		case groups.RevokePartitions:
			c.give(i, e.Partitions, false, m.commit)
		case groups.LosePartitions:
			c.give(i, e.Partitions, false, sim.Never)
		case groups.AssignPartitions:
			c.give(i, e.Partitions, true, sim.Never)
		case groups.WakeMember:
			c.agenda.schedule(max(e.At, c.agenda.now), crewWake, sim.Entity(i), m.Life)
		case groups.MemberFailed:
		}
	}
	if plan != nil {
		c.divide(plan)
	}
	if m.Up && m.machine.State() == groups.MemberLeft {
		c.left(i)
	}
}

// give notes that a member gets partitions, or gives them up, and with it those that follow it.
func (c *Crew) give(i int32, partitions []int32, owns bool, commit sim.Time) {
	c.note(i, partitions, owns, commit)
	if i != c.crowd.model || c.crowd.followers == 0 {
		return
	}
	for k := range c.Members {
		if m := &c.Members[k]; m.follows {
			c.note(int32(k), m.assigned, owns, commit)
		}
	}
}

func (c *Crew) note(i int32, partitions []int32, owns bool, commit sim.Time) {
	c.Moves = slices.Grow(c.Moves, len(partitions))
	for _, p := range partitions {
		c.Moves = append(c.Moves, Move{At: c.now(), Partition: p, Member: i, Owns: owns, Commit: commit})
	}
}

// groupDid carries out what the coordinator asks for.
func (c *Crew) groupDid(effects []groups.GroupEffect) {
	c.orders = effects
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case groups.GroupRespond:
			i := int32(e.Response.Key.Member)
			e.Response.Roster = c.complete(e.Response.Roster)
			c.send(crewResponse, i, call{response: e.Response, turn: c.Members[i].Life})
		case groups.GroupStore:
			c.agenda.after(c.link, crewStored, 0, int64(e.Version))
		case groups.GroupWake:
			c.agenda.schedule(max(e.Timer.At, c.agenda.now), crewTimer, 0, c.keep(call{timer: e.Timer}))
		}
	}
}

// send lets something arrive after a message's way.
func (c *Crew) send(kind sim.Kind, i int32, x call) {
	c.agenda.after(c.link, kind, sim.Entity(i), c.keep(x))
}

// keep stores what an event is about.
func (c *Crew) keep(x call) int64 {
	if n := len(c.unused); n > 0 {
		at := c.unused[n-1]
		c.unused = c.unused[:n-1]
		c.calls[at] = x
		return int64(at)
	}
	c.calls = append(c.calls, x)
	return int64(len(c.calls) - 1)
}

// take returns it.
func (c *Crew) take(at int64) call {
	c.unused = append(c.unused, int32(at))
	return c.calls[at]
}
