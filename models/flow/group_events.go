package flow

import (
	"slices"
	"sort"
	"time"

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

// scheduleFaults schedules the scenario's faults that affect members of the group. A fault on all
// members is expanded only when it occurs, because an autoscaler may change the group's size.
func (g *consumerGroup) scheduleFaults(spec *scenario.Spec, group int) {
	g.faults = spec.Faults
	g.scheduleZoneOutages(spec, group)
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch begins, _ := memberEventKindsForFault(f.Kind); {
		case f.Kind == scenario.NodeLoss && f.Target.Group == group:
			g.scheduleEvent(memberEvent{at: sim.Time(f.At), kind: nodeFails, faultIndex: i})
		case begins == 0:
		case f.Target.IncludesAllClientsOf(g.spec.Cluster), f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == group && f.Target.Node == 0:
			if f.Kind == scenario.SlowDownstream && g.autoscaler == nil { // Schedule it now, so that a poll that begins earlier allows for it.
				g.scheduleFaultOnAllMembers(f)
				break
			}
			g.scheduleEvent(memberEvent{at: sim.Time(f.At), kind: faultOnAllMembers, faultIndex: i})
		case f.Target.Kind == scenario.TargetGroupMember && f.Target.Group == group:
			g.scheduleFault(f, int32(f.Target.Node-1), sim.Time(f.At))
		}
	}
}

// scheduleFault schedules the start and the end of a fault for one member, and returns the end
// time.
func (g *consumerGroup) scheduleFault(f *scenario.Fault, member int32, at sim.Time) sim.Time {
	begins, ends := memberEventKindsForFault(f.Kind)
	g.scheduleEvent(memberEvent{at: at, member: member, kind: begins, slowdownFactor: f.Factor, outageEnd: at.Add(min(f.Duration, quantity.MaxDuration))})
	reassignsTasks := ends == memberStarts && g.spec.CanReassignConnectTasks()
	if reassignsTasks {
		g.connectTaskRestartTime = g.spec.ConnectTaskRestartTime(f, at.Sub(0), g.connectTaskRestartTime)
		g.scheduleEvent(memberEvent{at: sim.Time(g.connectTaskRestartTime), member: member, kind: ends})
	}
	if f.Duration == scenario.Forever {
		return at
	}
	endsAt := at.Add(f.Duration)
	if ends == memberStarts {
		endsAt = endsAt.Add(g.spec.Startup)
	}
	if ends == memberSlowdownEnds && !g.drawn.isPerRecord { // A record that begins during the fault stays slow until it is done.
		endsAt = max(endsAt, at.Add(timespan.Scale(time.Second, min(g.spec.Processing.Time.Seconds()*f.Factor, quantity.MaxDuration.Seconds()))))
	}
	if !reassignsTasks {
		g.scheduleEvent(memberEvent{at: endsAt, member: member, kind: ends, slowdownFactor: f.Factor})
	}
	return endsAt
}

// scheduleFaultOnAllMembers schedules a fault for all current members.
func (g *consumerGroup) scheduleFaultOnAllMembers(f *scenario.Fault) {
	if f.Kind == scenario.RollingRestart {
		g.restartPods(f, 0, g.desiredMemberCount())
		return
	}
	for i := range int32(g.desiredMemberCount()) {
		g.scheduleFault(f, i, max(g.now, sim.Time(f.At)))
	}
}

// scheduleEvent inserts an event after all pending events with the same or an earlier time.
func (g *consumerGroup) scheduleEvent(f memberEvent) {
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
func (g *consumerGroup) applyEvent(f *memberEvent) {
	if f.kind == faultOnAllMembers {
		g.scheduleFaultOnAllMembers(&g.faults[f.faultIndex])
		return
	}
	if f.kind == memberStarts && int(f.member) >= g.desiredMemberCount() {
		return // Do not start a member that the autoscaler has removed in the meantime.
	}
	if g.deferStartUntilReconnect(f) || g.applyZoneEvent(f) || g.applyNodeEvent(f) {
		return
	}
	if g.failedToForm {
		c := &g.membership.Members[f.member]
		c.Up = f.kind == memberStarts || c.Up && f.kind != memberCrashes && f.kind != memberLeaves
		g.metrics.recordMemberCount(g)
		return
	}
	g.keepsUpUntil = 0
	g.resumeMembershipClock()
	if g.share != nil {
		g.share.onMemberEvent(f)
	}
	g.changeMember(f)
	g.metrics.recordMemberCount(g)
}

// changeMember applies an event to a member of a group that has formed.
func (g *consumerGroup) changeMember(f *memberEvent) {
	m, c := &g.members[f.member], &g.membership.Members[f.member]
	switch f.kind {
	case faultOnAllMembers, serviceLatencyChanges, nodeFails, zoneFails, memberRescheduled: // applyEvent or its caller handles these.
	case connectivityChanges:
		g.updateConnectivity()
	case clusterGoesDown:
		g.handleClusterOutage(f.outageEnd)
	case memberCrashes:
		g.crashMember(f.member)
	case memberLeaves:
		g.membership.CloseMember(f.member, m.remainingPollTime(g.now))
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
		m.isNewlySlowed, g.identicalMemberSetsStale = g.drawn.hasEvictions && !g.drawn.isPerRecord, true
		g.slowedMemberCount++
	case memberSlowdownEnds:
		m.slowdownFactor /= f.slowdownFactor
		g.slowedMemberCount--
	}
}

// crashMember stops a member without a commit or a LeaveGroup request.
func (g *consumerGroup) crashMember(member int32) {
	m := &g.members[member]
	g.leaveTransactionOpenUntilEvent(member, memberStarts)
	g.markLagging(member)
	m.hangsUntil, m.commitReturnsAt = 0, 0
	if !g.drawn.isActive { // With an even flow, the start times of polls do not vary, so the crash comes at a random point of the poll.
		work := m.pollEnd.Sub(m.pollStart)
		m.pollStart = g.now.Add(-time.Duration(g.random.Float64() * float64(work)))
		m.pollEnd = m.pollStart.Add(work)
	}
	g.membership.CrashMember(member, g.now.Sub(m.lastCommitTime(g, g.now)))
	g.applyOwnershipChanges()
	m.currentPollRecords, m.pollRecordCount, g.identicalMemberSetsStale = m.currentPollRecords[:0], 0, true
	m.busy, m.revokedRecordCount = timespan.Span{}, 0
}

// remainingPollTime returns how long the member needs to finish its current poll.
func (m *consumer) remainingPollTime(now sim.Time) time.Duration {
	if m.pollRecordCount == 0 {
		return max(0, m.busy.To.Sub(now))
	}
	return max(0, m.pollEnd.Sub(now))
}

// A groupTimeline holds a group's pending read outages and end times. The load stops at loadEnd,
// and the group may drain its backlog until runEnd.
type groupTimeline struct {
	readOutages     []readOutage
	loadEnd, runEnd sim.Time
}

// runGroups simulates groups to the end of the run, always advancing the group with the earliest
// next event.
func runGroups(groups ...*consumerGroup) {
	for {
		var first *consumerGroup
		soonest := sim.Never
		for _, g := range groups {
			if next := g.nextEventTime(); next < soonest {
				first, soonest = g, next
			}
		}
		if first == nil {
			break
		}
		first.advanceAndApplyEvents(soonest)
	}
	for _, g := range groups {
		g.metrics.recordMemberCount(g)
		g.metrics.deliveryProgress.appendTimeSeriesPoint(g, g.now, g.now) // Append the final record counts, which also apply to all later points.
		g.countRemainingBacklog()
		g.compacted.finish()
		g.countFailedRecords()
	}
}

// nextEventTime returns the time of the group's next event, or Never if the group has finished.
func (g *consumerGroup) nextEventTime() sim.Time {
	c := &g.timeline
	next := c.loadEnd
	if g.now >= c.loadEnd {
		if g.now >= c.runEnd || len(g.laggingMembers) == 0 && len(g.blockedPartitions) == 0 && g.share.holdsNoLocks() {
			return sim.Never
		}
		next = min(g.now.Add(time.Second), c.runEnd)
	}
	if len(c.readOutages) > 0 {
		next = min(next, c.readOutages[0].from)
	}
	if len(g.pendingEvents) > 0 {
		next = min(next, g.pendingEvents[0].at)
	}
	return min(next, g.autoscaler.nextEvaluation(), g.stateTracker.nextProbingRebalanceTime(g.now))
}

// advanceAndApplyEvents advances the group to the given time and applies all events that are due.
func (g *consumerGroup) advanceAndApplyEvents(next sim.Time) {
	g.advanceTo(next)
	for len(g.pendingEvents) > 0 && g.pendingEvents[0].at <= g.now {
		f := g.pendingEvents[0]
		g.pendingEvents = g.pendingEvents[1:]
		switch {
		case f.action != nil:
			f.action()
		case f.kind == serviceLatencyChanges:
			g.updateServiceWait()
		default:
			g.applyEvent(&f)
		}
	}
	for c := &g.timeline; len(c.readOutages) > 0 && c.readOutages[0].from <= g.now; c.readOutages = c.readOutages[1:] {
		g.blockPartition(&c.readOutages[0])
	}
	g.triggerProbingRebalance()
	for g.autoscaler.nextEvaluation() <= g.now {
		g.evaluateAutoscaler()
	}
}

// A readOutage is a period in which a group cannot consume a partition because of a broker problem.
type readOutage struct {
	from                     sim.Time
	partition                int32    // index into the group's partitions
	recordsVisibleAt         sim.Time // time before which consumers cannot see new records
	isForwarded              bool     // the records come from a forwarding group, so their age counts from when they reach the log
	producerExpiryCutoff     sim.Time // records produced before this time expire in their producers
	recordsUnreadAtStart     float64  // number of records that were unread when the outage began
	waitsForFollower         bool     // the leader appends records, but a failed follower in the ISR holds back the high watermark
	appendedRecords          float64  // records from before producerExpiryCutoff that reach the log nevertheless
	flushSecondsPerRecord    float64  // time in which producers write each waiting record at the end; 0 if all become visible at once
	memberResumeTimes        []consumerResumeTime
	firstMemberResumeIndex   int  // index into memberResumeTimes that the first member uses
	changesLeader            bool // the partition gets a new leader
	blocksAllOwnerPartitions bool // the outage blocks all partitions of the member that owns this partition
}

// A consumerResumeTime is the time at which a consumer can read again after an outage.
type consumerResumeTime struct {
	at           sim.Time
	lagVisibleAt sim.Time // when waiting records start to count as lag; 0 means readOutage.recordsVisibleAt
}
