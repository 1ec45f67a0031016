package consumers

import (
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A memberEvent is a scheduled event for one member of a group, or for all members that the group
// has when it occurs.
type memberEvent struct {
	at             sim.Time
	member         int32
	kind           memberEventKind
	slowdownFactor float64  // slowdown factor of a slow_downstream fault
	faultIndex     int      // index into Spec.Faults, for faultOnAllMembers, nodeFails and zoneFails
	outageEnd      sim.Time // end of the outage; set only for clusterGoesDown and memberHangs events
	isHostLost     bool     // the member crashes with its machine, so its connections stay open
	isKilled       bool     // the member crashes because its grace period has ended
	action         func()   // if not nil, the event only calls this function
}

type memberEventKind uint8

const (
	memberCrashes memberEventKind = iota + 1
	memberLeaves
	memberStarts
	memberPauses
	memberResumes
	memberSlowdownStarts
	memberSlowdownEnds
	faultOnAllMembers
	clusterGoesDown
	connectivityChanges // a member loses or regains its connection to a broker
	serviceLatencyChanges
	nodeFails
	memberRescheduled // the member moves to another node
	zoneFails
	memberHangs
	memberHangEnds
)

// scheduleMemberFaults schedules the scenario's faults that affect members of the group. A fault on all
// members is expanded only when it occurs, because an autoscaler may change the group's size.
func (g *group) scheduleMemberFaults(spec *scenario.Spec) {
	g.pods.scheduleZoneOutages(g, spec)
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch begins, _ := memberEventKindsForFault(f.Kind); {
		case f.Kind == scenario.NodeLoss && f.Target.Group == g.index:
			g.scheduleEvent(memberEvent{at: sim.Time(f.At), kind: nodeFails, faultIndex: i})
		case begins == 0:
		case f.Target.IncludesAllClientsOf(g.spec.Cluster),
			f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == g.index && f.Target.Node == 0:
			// Schedule it now, so that a poll that begins earlier allows for it.
			if f.Kind == scenario.SlowDownstream && g.autoscaler == nil {
				g.scheduleFaultOnAllMembers(f)
				break
			}
			g.scheduleEvent(memberEvent{at: sim.Time(f.At), kind: faultOnAllMembers, faultIndex: i})
		case f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == g.index:
			g.scheduleFault(f, int32(f.Target.Node-1), sim.Time(f.At))
		}
	}
}

// scheduleFault schedules the start and the end of a fault for one member, and returns the end
// time.
func (g *group) scheduleFault(f *scenario.Fault, member int32, at sim.Time) sim.Time {
	begins, ends := memberEventKindsForFault(f.Kind)
	g.scheduleEvent(memberEvent{
		at:             at,
		member:         member,
		kind:           begins,
		slowdownFactor: f.Factor,
		outageEnd:      at.Add(min(f.Duration, quantity.MaxDuration)),
	})
	reassignsTasks := ends == memberStarts && g.spec.CanReassignConnectTasks()
	if reassignsTasks {
		g.connectTaskRestartTime = g.spec.ConnectTaskRestartTime(f, at.Sub(0), g.connectTaskRestartTime)
		if g.connectTaskRestartTime != scenario.Forever {
			g.scheduleEvent(memberEvent{at: sim.Time(g.connectTaskRestartTime), member: member, kind: ends})
		}
	}
	if f.Duration == scenario.Forever {
		return at
	}
	endsAt := at.Add(f.Duration)
	if ends == memberStarts {
		endsAt = endsAt.Add(g.spec.Startup)
	}
	// A record that begins during the fault stays slow until it is done.
	if ends == memberSlowdownEnds && !g.drawn.isEnabled() {
		endsAt = max(endsAt,
			at.Add(timespan.Scale(time.Second,
				min(g.spec.Processing.Time.Seconds()*f.Factor, quantity.MaxDuration.Seconds()))))
	}
	if !reassignsTasks {
		g.scheduleEvent(memberEvent{at: endsAt, member: member, kind: ends, slowdownFactor: f.Factor})
	}
	return endsAt
}

// scheduleFaultOnAllMembers schedules a fault for all current members.
func (g *group) scheduleFaultOnAllMembers(f *scenario.Fault) {
	if f.Kind == scenario.RollingRestart {
		g.restartPods(f, 0, g.desiredMemberCount())
		return
	}
	for i := range int32(g.desiredMemberCount()) {
		g.scheduleFault(f, i, max(g.now, sim.Time(f.At)))
	}
}

// scheduleEvent inserts an event after all pending events with the same or an earlier time.
func (g *group) scheduleEvent(f memberEvent) {
	at := sort.Search(len(g.pendingEvents), func(i int) bool { return g.pendingEvents[i].at > f.at })
	g.pendingEvents = slices.Insert(g.pendingEvents, at, f)
}

// memberEventKindsForFault returns the events with which a kind of fault starts and ends for a member. Both
// are 0 if the fault does not affect members.
func memberEventKindsForFault(kind scenario.FaultKind) (begins, ends memberEventKind) {
	switch kind { //nolint:exhaustive // other faults do not affect group members
	case scenario.ConsumerCrash:
		return memberCrashes, memberStarts
	case scenario.ConsumerStop, scenario.RollingRestart:
		return memberLeaves, memberStarts
	case scenario.ConsumerPause:
		return memberPauses, memberResumes
	case scenario.SlowDownstream:
		return memberSlowdownStarts, memberSlowdownEnds
	case scenario.ConsumerHang:
		return memberHangs, memberHangEnds
	}
	return 0, 0
}

// applyEvent applies a member event at the current time.
func (g *group) applyEvent(f *memberEvent) {
	if f.kind == faultOnAllMembers {
		g.scheduleFaultOnAllMembers(&g.faults[f.faultIndex])
		return
	}
	if f.kind == memberStarts && int(f.member) >= g.desiredMemberCount() {
		return // Do not start a member that the autoscaler has removed in the meantime.
	}
	if f.kind == memberStarts && !g.residence.running.Contains(g.now) {
		return
	}
	if g.connectivity.deferStartUntilReconnect(g, f) || g.pods.applyZoneEvent(g, f) || g.pods.applyNodeEvent(g, f) {
		return
	}
	if g.failedToForm {
		c := &g.membership.Members[f.member]
		c.Up = f.kind == memberStarts || (c.Up && f.kind != memberCrashes && f.kind != memberLeaves)
		g.metrics.recordMemberCount(g)
		return
	}
	g.keepsUpUntil = 0
	g.resumeMembershipClock()
	g.notifyShareGroup(f)
	g.waits.noteMemberEvent(g, f)
	g.changeMember(f)
	g.metrics.recordMemberCount(g)
}

// changeMember applies an event to a member of a group that has formed.
func (g *group) changeMember(f *memberEvent) {
	m := &g.members[f.member]
	c := &g.membership.Members[f.member]
	switch f.kind {
	// applyEvent or its caller handles these.
	case faultOnAllMembers, serviceLatencyChanges, nodeFails, zoneFails, memberRescheduled:
	case connectivityChanges:
		g.connectivity.update(g)
	case clusterGoesDown:
		g.handleClusterOutage(f.outageEnd)
	case memberCrashes:
		m.hasExceededGrace = f.isKilled
		g.crashMember(f.member)
	case memberLeaves:
		g.stopMember(f.member)
	case memberStarts:
		g.membership.StartMember(f.member)
	case memberPauses:
		if c.Up && !c.Paused {
			g.pauseMember(f.member)
		}
	case memberResumes:
		if c.Paused {
			g.resumeMember(f.member)
		}
	case memberHangs:
		g.hangMember(f.member, f.outageEnd)
	case memberHangEnds:
		g.endHang(f.member)
	case memberSlowdownStarts:
		m.slowdownFactor *= f.slowdownFactor
		g.waits.noteSlowdown(g, f.member)
		m.isNewlySlowed = g.drawn.hasEvictions && !g.drawn.isEnabled()
		g.identical.isStale = true
		g.slowedMemberCount++
		g.hasBeenSlowed = true
		if m.isNewlySlowed { // The phases of the members' batch calls keep them from being evicted together.
			g.awaitFullBatch(m)
		}
	case memberSlowdownEnds:
		m.slowdownFactor /= f.slowdownFactor
		g.waits.noteSlowdown(g, f.member)
		g.slowedMemberCount--
	}
}

// stopMember lets a member finish its poll and leave. It is killed if it still runs after its pod's grace period.
func (g *group) stopMember(member int32) {
	c := &g.membership.Members[member]
	grace := g.spec.Pods.TerminationGrace
	g.membership.CloseMember(member, g.members[member].remainingPollTime(g.now))
	if grace == scenario.Forever {
		return
	}

	stopped := c.Incarnation
	g.scheduleAction(g.now.Add(grace), func() {
		if !c.Up || c.Incarnation != stopped {
			return
		}
		if c.RestartPending {
			g.scheduleEvent(memberEvent{at: g.now, member: member, kind: memberStarts})
		}
		g.applyEvent(&memberEvent{at: g.now, member: member, kind: memberCrashes, isKilled: true})
	})
}

// crashMember stops a member without a commit or a LeaveGroup request.
func (g *group) crashMember(member int32) {
	m := &g.members[member]
	g.transactions.leaveOpenUntilEvent(g, member, memberStarts)
	g.markLagging(member)
	m.hangsUntil = 0
	m.commitReturnsAt = 0
	// With an even flow, the start times of polls do not vary, so the crash comes at a random point of the
	// poll. The last poll of a stopping member is known.
	if !g.drawn.isActive && !g.membership.Members[member].Leaving {
		work := m.pollEnd.Sub(m.pollStart)
		m.pollStart = g.now.Add(-time.Duration(g.random.Float64() * float64(work)))
		m.pollEnd = m.pollStart.Add(work)
	}
	g.membership.CrashMember(member, g.now.Sub(m.lastCommitTime(g, g.now)))
	g.applyOwnershipChanges()
	m.currentPollRecords = m.currentPollRecords[:0]
	m.pollRecordCount = 0
	g.identical.isStale = true
	m.busy = timespan.Span{}
	m.revokedRecordCount = 0
}

// remainingPollTime returns how long the member needs to finish its current poll.
func (m *member) remainingPollTime(now sim.Time) time.Duration {
	if m.pollRecordCount == 0 {
		return max(0, m.busy.To.Sub(now))
	}
	return max(0, m.pollEnd.Sub(now))
}

// A groupTimeline holds a group's pending read outages and end times. The load stops at loadEnd,
// and the group may drain its backlog until runEnd.
type groupTimeline struct {
	readOutages     []effects.ReadOutage
	loadEnd, runEnd sim.Time
}

// addReadOutages adds outages while the group is prepared.
func (t *groupTimeline) addReadOutages(outages ...effects.ReadOutage) {
	t.readOutages = append(t.readOutages, outages...)
}

// nextEventTime returns the time of the group's next event, or Never if the group has finished.
func (g *group) nextEventTime() sim.Time {
	c := &g.timeline
	next := c.loadEnd
	if g.now >= c.loadEnd {
		hasBacklog := len(g.laggingMembers) > 0 || len(g.blockedPartitions) > 0 || g.uneven.awaitsFlushes()
		if g.now >= c.runEnd || g.isAbsent() || (!hasBacklog && !g.share.HoldsLocks()) {
			return sim.Never
		}
		next = min(g.now.Add(time.Second), c.runEnd)
	}
	if len(c.readOutages) > 0 {
		next = min(next, c.readOutages[0].From)
	}
	if len(g.pendingEvents) > 0 {
		next = min(next, g.pendingEvents[0].at)
	}
	return min(next, g.nextAutoscalerWakeUp(), g.state.NextProbingRebalance(g.now))
}

// advanceAndApplyEvents advances the group to the given time and applies all events that are due.
func (g *group) advanceAndApplyEvents(next sim.Time) {
	g.advanceTo(next)
	g.autoscaler.skipMissedEvaluations(g)
	for len(g.pendingEvents) > 0 && g.pendingEvents[0].at <= g.now {
		f := g.pendingEvents[0]
		g.pendingEvents = g.pendingEvents[1:]
		switch {
		case f.action != nil:
			f.action()
		case f.kind == serviceLatencyChanges:
			g.services.updateWait(g)
		default:
			g.applyEvent(&f)
		}
	}
	for c := &g.timeline; len(c.readOutages) > 0 && c.readOutages[0].From <= g.now; c.readOutages = c.readOutages[1:] {
		g.blockPartition(&c.readOutages[0])
	}
	g.triggerProbingRebalance()
	for g.autoscaler.nextEvaluation() <= g.now {
		g.autoscaler.evaluate(g)
	}
}

// scheduleAction schedules a function to run when the group reaches the given time.
func (g *group) scheduleAction(at sim.Time, action func()) {
	g.scheduleEvent(memberEvent{at: at, action: action})
}

// resumeMembershipClock lets the group protocol run, at a random point of the heartbeat interval.
func (g *group) resumeMembershipClock() {
	if !g.failedToForm {
		g.membership.ResumeClock(time.Duration(g.random.Float64() * float64(g.spec.Config.HeartbeatInterval)))
	}
}
