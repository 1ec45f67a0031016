package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// A stopStage is a stage of a consumer's graceful shutdown.
type stopStage uint8

const (
	notStopping       stopStage = iota
	finishingLastPoll           // the application finishes its polled records
	leavingGroup                // the client commits and leaves the group
)

// stopMember shuts a consumer down gracefully. The application finishes its polled records and then
// closes the client, like a poll loop that checks a stop flag between polls.
func (cl *clients) stopMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stopStage != notStopping {
		return
	}
	m.stopStage = finishingLastPoll
	// Spring interrupts a backoff sleep when its container stops (ListenerUtils.stoppableSleep).
	if (!m.processing || m.isSleeping() && len(m.backoff.remainingRecords) == 0) && m.syncCommitID == 0 {
		cl.closeMember(now, i)
	}
}

// closeMember closes a consumer's client: it stops fetching and returning records, commits the
// processed offsets and leaves the group (AbstractCoordinator.close, ConsumerCoordinator.close;
// franz-go Client.Close, groupConsumer.leave). The process exits when the coordinator has
// responded.
func (cl *clients) closeMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.stopStage = leavingGroup
	if m.lookup.retryID != 0 { // LeaveGroup does its own coordinator lookup
		cl.endCoordinatorLookup(now, i)
	}
	m.polling, m.processing = false, false
	for b := range m.fetchSources {
		m.fetchSources[b].inFlight, m.fetchSources[b].requestID = false, 0
	}
	for k := range m.owned {
		o := &m.owned[k]
		o.stopped = true
		cl.dropBufferedData(i, o.flatPartition)
		o.bufferedChunks = 0
		cl.markUnconsumed(now, m.group, o.flatPartition)
	}
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnClose(now, out)
	})
}

// exitIfLeftGroup ends the process of a closing consumer once it has left the group or has no
// coordinator to notify.
func (cl *clients) exitIfLeftGroup(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stopStage != leavingGroup || m.leaveSequence != 0 {
		return
	}
	if s := m.stateMachine.State(); s != groups.MemberLeft && s != groups.MemberFenced {
		return
	}
	restart := m.restartAfterClose
	cl.exitMember(now, i)
	if restart {
		cl.engine.Schedule(now, evMemberStart, m.node, 0)
	}
}

// clearPendingLeave marks the pending LeaveGroup request as answered if it has the given sequence
// number.
func (m *memberState) clearPendingLeave(sequence int64) {
	if m.leaveSequence == sequence {
		m.leaveSequence = 0
	}
}

// restartMember restarts a consumer's process. The consumer joins its group after the group's
// startup time.
func (cl *clients) restartMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if startup := cl.topology.spec.Groups[m.group].Startup; startup > 0 {
		cl.engine.Schedule(now.Add(startup), evReconcileMember, m.node, 0)
		return
	}
	cl.startMemberIfWanted(now, i)
}

// startMemberIfWanted starts a consumer again, unless the group has been scaled down below it. A
// consumer that is still closing restarts after it exits.
func (cl *clients) startMemberIfWanted(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !cl.cluster.consumers.scaling[m.group].shouldRun(now, m.number) {
		return
	}
	if m.down {
		cl.startMember(now, i)
		return
	}
	m.restartAfterClose = m.stopStage != notStopping
}
