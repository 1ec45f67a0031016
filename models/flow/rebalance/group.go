// Package rebalance simulates the members of a consumer group and their coordinator for the flow
// model. It runs Kafka's state machines (models/kafka/groups) only while the membership is
// changing.
package rebalance

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Group simulates the members of a consumer group and their coordinator with Kafka's state
// machines (models/kafka/groups). Its internal clock is suspended while the group is quiescent, so
// hours without a rebalance cost nothing. This is safe because every deadline in the state machines
// is relative to a message. Call Wake before applying any event to the group.
type Group struct {
	config           *scenario.Group
	oneWayDelay      time.Duration // latency of one message, including its handling
	queue            eventQueue
	clockOffset      time.Duration // simulation time minus the event queue's clock
	coordinator      *groups.Group
	Members          []Member
	simulated        []int32 // running members that are not cohort followers
	cohort           cohort
	payloads         []eventPayload
	freePayloads     []int32  // unused indexes of payloads
	suspended        bool     // the event queue's clock is stopped
	outageEnd        sim.Time // no broker is reachable before this time
	generationKnown  bool     // the members know the latest generation
	lastHeartbeat    sim.Time // last heartbeat or SyncGroup response, by the event queue's clock
	deadMembers      []deadMember
	OwnershipChanges []OwnershipChange     // accumulated until the caller clears them
	memberEffects    []groups.MemberEffect // scratch buffer, reused between calls
	groupEffects     []groups.GroupEffect  // scratch buffer, reused between calls

	IsForming bool // FormGroup is running, and the clock is not yet simulation time
	// Assign is the task assignor of a Kafka Streams group. It must be set before FormGroup is
	// called for such a group.
	Assign func(now sim.Time, roster *groups.Roster) *groups.Plan
}

// A deadMember is a crashed, paused or closed member that the coordinator still lists but that
// sends no heartbeats. Its session expires in simulation time, because the group's own clock may be
// suspended.
type deadMember struct {
	key           groups.MemberKey
	sessionEnd    sim.Time
	lastHeartbeat sim.Time // last common heartbeat before the member became unresponsive
}

// A Member is the consumer client of one group member.
type Member struct {
	machine         groups.Member
	Incarnation     int64 // incremented whenever the process starts or ends
	Up              bool
	Paused          bool
	Leaving         bool          // the member is closing its client
	deferredEvents  []sim.Event   // events that arrived while the member was paused
	RestartPending  bool          // the member restarts as soon as it has left
	PollTime        time.Duration // processing time per poll; 0 if the member waits for records
	pollNumber      int64         // sequence number of the current poll
	rebalanceCommit sim.Time      // last commit triggered by a rebalance, in simulation time

	inCohort bool             // the member is simulated through the cohort's representative
	assigned []int32          // latest assignment, valid while inCohort is set
	key      groups.MemberKey // member key for the coordinator, valid while inCohort is set
}

// An eventPayload holds the request, response or timer of a pending event.
type eventPayload struct {
	request     groups.GroupRequest
	response    groups.GroupResponse
	timer       groups.GroupTimer
	incarnation int64 // incarnation of the member's process
}

// An OwnershipChange records that a member gains or loses a partition, which is identified by its
// index within the group.
type OwnershipChange struct {
	At        sim.Time // simulation time
	Partition int32
	Member    int32
	Assigned  bool
	Commit    sim.Time // time of the commit before a revocation, or Never if there was none
}

const (
	evRequest          sim.Kind = iota + 1 // Arg: payload index
	evResponse                             // Arg: payload index
	evTimer                                // Arg: payload index
	evStored                               // Arg: version of the group metadata record
	evCoordinatorFound                     // Arg: incarnation, also for evWake, evRevoked and evClose
	evWake
	evRevoked
	evClose
	evPoll         // Arg: poll number
	eventKindCount // array size, not an event kind
)

// New returns a group whose members have not started yet.
func New(config *scenario.Group, cluster *scenario.Cluster, topics []groups.TopicPartitions, oneWayDelay time.Duration) *Group {
	c := &Group{config: config, oneWayDelay: oneWayDelay, queue: newEventQueue(), coordinator: groups.NewGroup(groups.NewGroupConfig(config, cluster, topics))}
	c.Members = make([]Member, config.MaxMembers())
	for i := range c.Members {
		member := groups.NewMemberConfig(config, i, topics)
		if config.HasWarmups() {
			member.Assign = func(roster *groups.Roster) *groups.Plan { return c.Assign(c.now(), roster) }
		}
		c.Members[i].machine = *groups.NewMember(member)
	}
	c.applyGroupEffects(c.coordinator.Load(0, c.groupEffects[:0]))
	return c
}

// IsQuiescent reports whether the group is stable or empty and has no rebalance activity pending.
func (c *Group) IsQuiescent() bool {
	if c.suspended { // only a quiescent group is suspended
		return true
	}
	if c.coordinator.State() != groups.GroupStable && c.coordinator.State() != groups.GroupEmpty {
		return false
	}
	live := 0
	for _, i := range c.simulated {
		m := &c.Members[i]
		if m.Paused {
			continue
		}
		if live++; m.Leaving || !m.machine.IsIdle() || m.machine.Generation() != c.coordinator.Generation() {
			return false
		}
	}
	for i := range c.deadMembers {
		if c.coordinator.HasMember(c.deadMembers[i].key) {
			live++
		}
	}
	return live == c.coordinator.MemberCount()
}

// NextDeadline returns the next time at which a quiescent group changes without outside input,
// because a session expires or a cluster outage ends.
func (c *Group) NextDeadline() sim.Time {
	at := sim.Never
	if len(c.deadMembers) > 0 {
		at = c.deadMembers[0].sessionEnd
	}
	if c.outageEnd > 0 {
		at = min(at, c.outageEnd)
	}
	return at
}

// Run advances the group to the given simulation time.
func (c *Group) Run(until sim.Time) {
	if c.outageEnd > 0 && c.outageEnd <= until {
		c.advanceTo(max(c.outageEnd, c.now()))
		c.outageEnd, c.suspended = 0, false
	}
	for len(c.deadMembers) > 0 && c.deadMembers[0].sessionEnd <= until {
		x := c.deadMembers[0]
		c.advanceTo(max(x.sessionEnd, c.now()))
		c.deadMembers = c.deadMembers[1:]
		if c.coordinator.HasMember(x.key) {
			c.Wake(c.now().Sub(x.lastHeartbeat))
			// For the other members, a session timeout has the same effect as a LeaveGroup request.
			c.applyGroupEffects(c.coordinator.OnRequest(c.queue.now, groups.GroupRequest{Kind: groups.LeaveGroup, Key: x.key}, c.groupEffects[:0]))
		}
	}
	c.advanceTo(until)
}

// advanceTo processes events up to the given time, assuming that no session expires. A quiescent
// group is suspended after its next heartbeats.
func (c *Group) advanceTo(until sim.Time) {
	for !c.suspended {
		e, ok := c.queue.popNext(until.Add(-c.clockOffset))
		if !ok {
			return
		}
		c.handle(&e)
		if c.suspended = c.generationKnown && !c.queue.fifos[evResponse].hasEvents() && c.IsQuiescent(); c.suspended {
			c.mergeIntoCohort()
		}
	}
	c.clockOffset = until.Sub(c.queue.now)
}

// Wake restarts the clock of a suspended group. after is the time since the members' last
// heartbeats at which the group continues.
func (c *Group) Wake(after time.Duration) {
	if !c.suspended || c.outageEnd > 0 {
		return
	}
	interval := c.config.Config.HeartbeatInterval
	ahead := (after - c.queue.now.Sub(c.lastHeartbeat)) % interval
	if ahead < 0 {
		ahead += interval
	}
	now := c.now()
	for until := c.queue.now.Add(ahead); ; {
		e, ok := c.queue.popNext(until)
		if !ok {
			break
		}
		c.handle(&e)
	}
	c.clockOffset = now.Sub(c.queue.now)
	c.suspended = false
	c.mergeIntoCohort()
}

// DisconnectUntil leaves the members without any broker until the given time. Like kgo clients,
// they drop their partitions and rejoin afterwards. Their sessions start afresh with the restarted
// coordinator.
func (c *Group) DisconnectUntil(until sim.Time) {
	for _, i := range slices.Clone(c.simulated) {
		if m := &c.Members[i]; !m.Paused {
			c.applyMemberEffects(i, m.machine.OnDisconnect(c.queue.now, c.memberEffects[:0]))
			c.applyMemberEffects(i, m.machine.OnRequestFailed(c.queue.now, c.memberEffects[:0]))
		}
	}
	c.outageEnd, c.suspended = max(c.outageEnd, until), true
}

// now returns the current simulation time.
func (c *Group) now() sim.Time { return c.queue.now.Add(c.clockOffset) }

// Start starts a member's process. If the member is still leaving, it restarts once it has left.
func (c *Group) Start(i int32) {
	m := &c.Members[i]
	if m.Up {
		m.RestartPending = m.Leaving
		return
	}
	m.Up, m.Paused, m.Leaving, m.RestartPending, m.PollTime = true, false, false, false, 0
	m.Incarnation++
	c.simulated = append(c.simulated, i)
	now := c.queue.now
	c.applyMemberEffects(i, m.machine.Start(now, c.memberEffects[:0]))
	c.applyMemberEffects(i, m.machine.OnPoll(now, c.memberEffects[:0]))
}

// startSessionTimeout schedules the session expiry of a member that stops responding. The timeout
// counts from the member's last heartbeat, which all members of a generation send together, or from
// its last commit, sinceCommit ago, if that is later. With the consumer protocol, only the member's
// own last heartbeat counts.
func (c *Group) startSessionTimeout(i int32, sinceCommit time.Duration) {
	m, sinceHeartbeat := &c.Members[i].machine, c.queue.now.Sub(c.lastHeartbeat)%c.config.Config.HeartbeatInterval
	sinceContact := min(sinceHeartbeat, sinceCommit)
	if c.config.Protocol == scenario.ConsumerProtocol {
		sinceContact = m.SinceLastHeartbeat(c.queue.now)
	}
	x := deadMember{key: m.Key(), lastHeartbeat: c.now().Add(-sinceHeartbeat), sessionEnd: c.now().Add(c.config.Config.SessionTimeout - sinceContact)}
	at := len(c.deadMembers)
	for at > 0 && c.deadMembers[at-1].sessionEnd > x.sessionEnd {
		at--
	}
	c.deadMembers = slices.Insert(c.deadMembers, at, x)
}

// Crash kills a member's process. sinceCommit is the time since the member's last commit.
func (c *Group) Crash(i int32, sinceCommit time.Duration) {
	m := &c.Members[i]
	if !m.Up {
		return
	}
	c.detachFromCohort(i)
	c.changeOwnership(i, m.machine.Owned(), false, sim.Never)
	c.startSessionTimeout(i, sinceCommit)
	c.endProcess(i)
	m.machine.Crash()
}

// Leave makes a member close its client after the remaining time of its current poll. The process
// ends when the member has left.
func (c *Group) Leave(i int32, poll time.Duration) {
	if m := &c.Members[i]; m.Up && !m.Leaving {
		c.detachFromCohort(i)
		m.Leaving = true
		c.queue.scheduleAfter(poll, evClose, sim.Entity(i), m.Incarnation)
	}
}

// onMemberLeft ends the process of a member that has closed its client. Static members and Kafka
// Streams members send no LeaveGroup request, so the coordinator keeps them for one session timeout
// after their last commit.
func (c *Group) onMemberLeft(i int32) {
	m := &c.Members[i]
	if c.config.Config.StaticMembership || c.config.Config.StaysOnClose {
		c.startSessionTimeout(i, 0)
	}
	c.endProcess(i)
	if m.RestartPending {
		c.Start(i)
	}
}

// endProcess marks a member's process as terminated.
func (c *Group) endProcess(i int32) {
	m := &c.Members[i]
	m.Up = false
	m.Incarnation++
	c.simulated = slices.DeleteFunc(c.simulated, func(k int32) bool { return k == i })
}

// EnforceRebalance makes the group's leader start a rebalance. A leader that is down does nothing,
// but its absence leads to a rebalance as well.
func (c *Group) EnforceRebalance() {
	for _, i := range c.simulated {
		if m := &c.Members[i]; m.machine.Key() == c.coordinator.Leader() && !m.Paused {
			c.detachFromCohort(i)
			c.applyMemberEffects(i, m.machine.EnforceRebalance(c.queue.now, c.memberEffects[:0]))
			return
		}
	}
}

// Pause suspends a member's process. sinceCommit is the time since the member's last commit. The
// member keeps its partitions until the group reassigns them.
func (c *Group) Pause(i int32, sinceCommit time.Duration) {
	if m := &c.Members[i]; m.Up && !m.Paused {
		c.detachFromCohort(i)
		m.Paused = true
		c.startSessionTimeout(i, sinceCommit)
	}
}

// Owned returns the partitions that a member's client believes it owns.
func (c *Group) Owned(i int32) []int32 { return c.Members[i].machine.Owned() }

// Resume continues a paused member and delivers its deferred events. Actions that need a poll by
// the application are delayed by the duration poll.
func (c *Group) Resume(i int32, poll time.Duration) {
	m := &c.Members[i]
	if !m.Up || !m.Paused {
		return
	}
	m.Paused = false
	c.deadMembers = slices.DeleteFunc(c.deadMembers, func(x deadMember) bool { return x.key == m.machine.Key() })
	if poll > 0 {
		m.pollNumber++
		c.applyMemberEffects(i, m.machine.OnProcessing(c.queue.now, c.memberEffects[:0]))
		c.queue.scheduleAfter(poll, evPoll, sim.Entity(i), m.pollNumber)
	}
	deferred := m.deferredEvents
	m.deferredEvents = nil
	for _, e := range deferred {
		if e.At = c.queue.now; e.Kind == evClose {
			c.queue.scheduleAfter(poll, e.Kind, e.Entity, e.Arg)
		} else {
			c.onMember(&e)
		}
	}
	if m.Up {
		c.applyMemberEffects(i, m.machine.OnWake(c.queue.now, c.memberEffects[:0]))
	}
}

// SetPollTime sets how long a member spends processing each poll from now on.
func (c *Group) SetPollTime(i int32, work time.Duration) {
	m := &c.Members[i]
	idle := m.PollTime == 0
	if idle && work > 0 {
		c.detachFromCohort(i)
	}
	m.PollTime = work
	if idle && work > 0 && m.Up && !m.Paused {
		c.startProcessing(i)
	}
}

// startProcessing makes a member start to process one poll.
func (c *Group) startProcessing(i int32) {
	m := &c.Members[i]
	m.pollNumber++
	c.applyMemberEffects(i, m.machine.OnProcessing(c.queue.now, c.memberEffects[:0]))
	c.queue.scheduleAfter(m.PollTime, evPoll, sim.Entity(i), m.pollNumber)
}

func (c *Group) handle(e *sim.Event) {
	switch e.Kind {
	case evRequest:
		c.onRequest(e)
	case evTimer:
		c.applyGroupEffects(c.coordinator.OnTimer(e.At, c.takePayload(e.Arg).timer, c.groupEffects[:0]))
	case evStored:
		c.applyGroupEffects(c.coordinator.OnStored(e.At, int32(e.Arg), groups.NoGroupError, c.groupEffects[:0]))
	default:
		c.onMember(e)
	}
}

// onRequest delivers a request to the coordinator.
func (c *Group) onRequest(e *sim.Event) {
	x := c.takePayload(e.Arg)
	c.generationKnown = x.request.Kind == groups.GroupHeartbeat
	if c.generationKnown && c.config.Protocol != scenario.ConsumerProtocol { // with the consumer protocol, each member keeps its own heartbeat phase
		c.lastHeartbeat = e.At
	}
	c.applyGroupEffects(c.coordinator.OnRequest(e.At, x.request, c.groupEffects[:0]))
}

// onMember delivers an event to a member's client.
func (c *Group) onMember(e *sim.Event) {
	m, i := &c.Members[e.Entity], int32(e.Entity)
	incarnation := e.Arg
	if e.Kind == evResponse {
		incarnation = c.payloads[e.Arg].incarnation
	}
	if e.Kind == evPoll {
		incarnation = m.Incarnation // poll events are validated by pollNumber instead
	}
	if !m.Up || m.inCohort || incarnation != m.Incarnation {
		if e.Kind == evResponse {
			c.takePayload(e.Arg)
		}
		return
	}
	if m.Paused {
		if e.Kind != evWake { // Resume wakes the member anyway
			m.deferredEvents = append(m.deferredEvents, *e)
		}
		return
	}
	switch e.Kind {
	case evResponse:
		x := c.takePayload(e.Arg).response
		if x.Kind == groups.SyncGroup { // the heartbeat interval starts at the SyncGroup response
			c.generationKnown, c.lastHeartbeat = true, e.At
		}
		c.applyMemberEffects(i, m.machine.OnResponse(e.At, x, c.memberEffects[:0]))
	case evCoordinatorFound:
		c.applyMemberEffects(i, m.machine.OnCoordinator(e.At, c.memberEffects[:0]))
	case evWake:
		c.applyMemberEffects(i, m.machine.OnWake(e.At, c.memberEffects[:0]))
	case evRevoked:
		c.applyMemberEffects(i, m.machine.OnRevoked(e.At, c.memberEffects[:0]))
	case evClose:
		c.applyMemberEffects(i, m.machine.OnClose(e.At, c.memberEffects[:0]))
	case evPoll:
		if e.Arg != m.pollNumber {
			return
		}
		c.applyMemberEffects(i, m.machine.OnPoll(e.At, c.memberEffects[:0]))
		if m.PollTime > 0 && m.Up {
			c.startProcessing(i)
		}
	}
}

// applyMemberEffects executes the effects that a member's state machine has returned.
func (c *Group) applyMemberEffects(i int32, effects []groups.MemberEffect) {
	m := &c.Members[i]
	c.memberEffects = effects
	var plan *groups.Plan
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case groups.SendToCoordinator:
			if e.Request.Plan != nil {
				plan = e.Request.Plan
			}
			c.send(evRequest, i, eventPayload{request: e.Request, incarnation: m.Incarnation})
		case groups.FindCoordinator:
			c.queue.scheduleAfter(2*c.oneWayDelay, evCoordinatorFound, sim.Entity(i), m.Incarnation)
		case groups.CommitBeforeRevoke:
			if m.rebalanceCommit = c.now(); e.Stop {
				c.changeOwnership(i, e.Partitions, false, m.rebalanceCommit)
			}
			c.queue.scheduleAfter(2*c.oneWayDelay, evRevoked, sim.Entity(i), m.Incarnation)
		case groups.RevokePartitions:
			c.changeOwnership(i, e.Partitions, false, m.rebalanceCommit)
		case groups.LosePartitions:
			c.changeOwnership(i, e.Partitions, false, sim.Never)
		case groups.AssignPartitions:
			c.changeOwnership(i, e.Partitions, true, sim.Never)
		case groups.WakeMember:
			c.queue.schedule(max(e.At, c.queue.now), evWake, sim.Entity(i), m.Incarnation)
		case groups.MemberFailed:
		}
	}
	if plan != nil {
		c.splitCohortByPlan(plan)
	}
	if m.Up && m.machine.State() == groups.MemberLeft {
		c.onMemberLeft(i)
	}
}

// changeOwnership records that a member gains or loses partitions. If the member represents the
// cohort, the followers gain or lose their own partitions too.
func (c *Group) changeOwnership(i int32, partitions []int32, assigned bool, commit sim.Time) {
	c.recordOwnership(i, partitions, assigned, commit)
	if i != c.cohort.representative || c.cohort.followerCount == 0 {
		return
	}
	for k := range c.Members {
		if m := &c.Members[k]; m.inCohort {
			c.recordOwnership(int32(k), m.assigned, assigned, commit)
		}
	}
}

func (c *Group) recordOwnership(i int32, partitions []int32, assigned bool, commit sim.Time) {
	c.OwnershipChanges = slices.Grow(c.OwnershipChanges, len(partitions))
	for _, p := range partitions {
		c.OwnershipChanges = append(c.OwnershipChanges, OwnershipChange{At: c.now(), Partition: p, Member: i, Assigned: assigned, Commit: commit})
	}
}

// applyGroupEffects executes the effects that the coordinator's state machine has returned.
func (c *Group) applyGroupEffects(effects []groups.GroupEffect) {
	c.groupEffects = effects
	for k := range effects {
		e := &effects[k]
		switch e.Kind {
		case groups.GroupRespond:
			i := int32(e.Response.Key.Member)
			e.Response.Roster = c.addFollowersToRoster(e.Response.Roster)
			c.send(evResponse, i, eventPayload{response: e.Response, incarnation: c.Members[i].Incarnation})
		case groups.GroupStore:
			c.queue.scheduleAfter(c.oneWayDelay, evStored, 0, int64(e.Version))
		case groups.GroupWake:
			c.queue.schedule(max(e.Timer.At, c.queue.now), evTimer, 0, c.storePayload(eventPayload{timer: e.Timer}))
		}
	}
}

// send schedules a message to arrive after the one-way delay.
func (c *Group) send(kind sim.Kind, i int32, x eventPayload) {
	c.queue.scheduleAfter(c.oneWayDelay, kind, sim.Entity(i), c.storePayload(x))
}

// storePayload stores the payload of an event and returns its index.
func (c *Group) storePayload(x eventPayload) int64 {
	if n := len(c.freePayloads); n > 0 {
		at := c.freePayloads[n-1]
		c.freePayloads = c.freePayloads[:n-1]
		c.payloads[at] = x
		return int64(at)
	}
	c.payloads = append(c.payloads, x)
	return int64(len(c.payloads) - 1)
}

// takePayload returns a stored payload and frees its slot.
func (c *Group) takePayload(at int64) eventPayload {
	c.freePayloads = append(c.freePayloads, int32(at))
	return c.payloads[at]
}
