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
func (g *Group) scheduleMemberFaults(spec *scenario.Spec) {
	g.pods.scheduleZoneOutages(g, spec)
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch begins, _ := memberEventKindsForFault(f.Kind); {
		case f.Kind == scenario.NodeLoss && f.Target.Group == g.index:
			g.scheduleEvent(memberEvent{at: sim.Time(f.At), kind: nodeFails, faultIndex: i})
		case begins == 0:
		case f.Target.IncludesAllClientsOf(g.Spec.Cluster),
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
func (g *Group) scheduleFault(f *scenario.Fault, member int32, at sim.Time) sim.Time {
	begins, ends := memberEventKindsForFault(f.Kind)
	g.scheduleEvent(memberEvent{
		at: at, member: member, kind: begins, slowdownFactor: f.Factor, outageEnd: at.Add(min(f.Duration, quantity.MaxDuration)),
	})
	reassignsTasks := ends == memberStarts && g.Spec.CanReassignConnectTasks()
	if reassignsTasks {
		g.connectTaskRestartTime = g.Spec.ConnectTaskRestartTime(f, at.Sub(0), g.connectTaskRestartTime)
		g.scheduleEvent(memberEvent{at: sim.Time(g.connectTaskRestartTime), member: member, kind: ends})
	}
	if f.Duration == scenario.Forever {
		return at
	}
	endsAt := at.Add(f.Duration)
	if ends == memberStarts {
		endsAt = endsAt.Add(g.Spec.Startup)
	}
	if ends == memberSlowdownEnds && !g.drawn.isPerRecord { // A record that begins during the fault stays slow until it is done.
		endsAt = max(endsAt,
			at.Add(timespan.Scale(time.Second, min(g.Spec.Processing.Time.Seconds()*f.Factor, quantity.MaxDuration.Seconds()))))
	}
	if !reassignsTasks {
		g.scheduleEvent(memberEvent{at: endsAt, member: member, kind: ends, slowdownFactor: f.Factor})
	}
	return endsAt
}

// scheduleFaultOnAllMembers schedules a fault for all current members.
func (g *Group) scheduleFaultOnAllMembers(f *scenario.Fault) {
	if f.Kind == scenario.RollingRestart {
		g.restartPods(f, 0, g.desiredMemberCount())
		return
	}
	for i := range int32(g.desiredMemberCount()) {
		g.scheduleFault(f, i, max(g.Now, sim.Time(f.At)))
	}
}

// scheduleEvent inserts an event after all pending events with the same or an earlier time.
func (g *Group) scheduleEvent(f memberEvent) {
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
func (g *Group) applyEvent(f *memberEvent) {
	if f.kind == faultOnAllMembers {
		g.scheduleFaultOnAllMembers(&g.faults[f.faultIndex])
		return
	}
	if f.kind == memberStarts && int(f.member) >= g.desiredMemberCount() {
		return // Do not start a member that the autoscaler has removed in the meantime.
	}
	if g.connectivity.deferStartUntilReconnect(g, f) || g.pods.applyZoneEvent(g, f) || g.pods.applyNodeEvent(g, f) {
		return
	}
	if g.failedToForm {
		c := &g.Membership.Members[f.member]
		c.Up = f.kind == memberStarts || c.Up && f.kind != memberCrashes && f.kind != memberLeaves
		g.Metrics.recordMemberCount(g)
		return
	}
	g.keepsUpUntil = 0
	g.resumeMembershipClock()
	if g.Share != nil {
		g.Share.onMemberEvent(f)
	}
	g.changeMember(f)
	g.Metrics.recordMemberCount(g)
}

// changeMember applies an event to a member of a group that has formed.
func (g *Group) changeMember(f *memberEvent) {
	m, c := &g.Members[f.member], &g.Membership.Members[f.member]
	switch f.kind {
	// applyEvent or its caller handles these.
	case faultOnAllMembers, serviceLatencyChanges, nodeFails, zoneFails, memberRescheduled:
	case connectivityChanges:
		g.connectivity.update(g)
	case clusterGoesDown:
		g.handleClusterOutage(f.outageEnd)
	case memberCrashes:
		g.crashMember(f.member)
	case memberLeaves:
		g.Membership.CloseMember(f.member, m.remainingPollTime(g.Now))
	case memberStarts:
		g.Membership.StartMember(f.member)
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
		m.isNewlySlowed, g.identical.isStale = g.drawn.hasEvictions && !g.drawn.isPerRecord, true
		g.slowedMemberCount++
	case memberSlowdownEnds:
		m.slowdownFactor /= f.slowdownFactor
		g.slowedMemberCount--
	}
}

// crashMember stops a member without a commit or a LeaveGroup request.
func (g *Group) crashMember(member int32) {
	m := &g.Members[member]
	g.transactions.leaveOpenUntilEvent(g, member, memberStarts)
	g.markLagging(member)
	m.hangsUntil, m.commitReturnsAt = 0, 0
	// With an even flow, the start times of polls do not vary, so the crash comes at a random point of the
	// poll.
	if !g.drawn.isActive {
		work := m.pollEnd.Sub(m.pollStart)
		m.pollStart = g.Now.Add(-time.Duration(g.random.Float64() * float64(work)))
		m.pollEnd = m.pollStart.Add(work)
	}
	g.Membership.CrashMember(member, g.Now.Sub(m.LastCommitTime(g, g.Now)))
	g.applyOwnershipChanges()
	m.currentPollRecords, m.pollRecordCount, g.identical.isStale = m.currentPollRecords[:0], 0, true
	m.busy, m.revokedRecordCount = timespan.Span{}, 0
}

// remainingPollTime returns how long the member needs to finish its current poll.
func (m *Member) remainingPollTime(now sim.Time) time.Duration {
	if m.pollRecordCount == 0 {
		return max(0, m.busy.To.Sub(now))
	}
	return max(0, m.pollEnd.Sub(now))
}

// A GroupTimeline holds a group's pending read outages and end times. The load stops at LoadEnd,
// and the group may drain its backlog until RunEnd.
type GroupTimeline struct {
	ReadOutages     []effects.ReadOutage
	LoadEnd, RunEnd sim.Time
}

// nextEventTime returns the time of the group's next event, or Never if the group has finished.
func (g *Group) nextEventTime() sim.Time {
	c := &g.Timeline
	next := c.LoadEnd
	if g.Now >= c.LoadEnd {
		if g.Now >= c.RunEnd || len(g.LaggingMembers) == 0 && len(g.BlockedPartitions) == 0 && g.Share.holdsNoLocks() {
			return sim.Never
		}
		next = min(g.Now.Add(time.Second), c.RunEnd)
	}
	if len(c.ReadOutages) > 0 {
		next = min(next, c.ReadOutages[0].From)
	}
	if len(g.pendingEvents) > 0 {
		next = min(next, g.pendingEvents[0].at)
	}
	return min(next, g.autoscaler.nextEvaluation(), g.state.NextProbingRebalance(g.Now))
}

// advanceAndApplyEvents advances the group to the given time and applies all events that are due.
func (g *Group) advanceAndApplyEvents(next sim.Time) {
	g.advanceTo(next)
	for len(g.pendingEvents) > 0 && g.pendingEvents[0].at <= g.Now {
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
	for c := &g.Timeline; len(c.ReadOutages) > 0 && c.ReadOutages[0].From <= g.Now; c.ReadOutages = c.ReadOutages[1:] {
		g.blockPartition(&c.ReadOutages[0])
	}
	g.triggerProbingRebalance()
	for g.autoscaler.nextEvaluation() <= g.Now {
		g.autoscaler.evaluate(g)
	}
}

// scheduleAction schedules a function to run when the group reaches the given time.
func (g *Group) scheduleAction(at sim.Time, action func()) {
	g.scheduleEvent(memberEvent{at: at, action: action})
}

// resumeMembershipClock lets the group protocol run, at a random point of the heartbeat interval.
func (g *Group) resumeMembershipClock() {
	if !g.failedToForm {
		g.Membership.ResumeClock(time.Duration(g.random.Float64() * float64(g.Spec.Config.HeartbeatInterval)))
	}
}
