package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// stopStage is how far a member is with closing in the ordinary way.
type stopStage uint8

const (
	notStopping stopStage = iota
	lastPoll              // its application finishes what it has polled
	leaving               // its client commits and leaves the group
)

// stopMember closes a member in the ordinary way: the application finishes what it
// has in hand, then closes its client, as a loop does that is told to end between
// two polls.
func (cl *clients) stopMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stop != notStopping {
		return
	}
	m.stop = lastPoll
	// Spring's sleep ends when its container stops (ListenerUtils.stoppableSleep).
	if (!m.processing || m.sleeps() && len(m.backoff.rest) == 0) && m.committing == 0 {
		cl.closeMember(now, i)
	}
}

// closeMember is the client's close: nothing more is fetched or handed out, what
// was processed is committed, and the group is left (AbstractCoordinator.close,
// ConsumerCoordinator.close; kgo Client.Close, groupConsumer.leave). The process
// ends when the coordinator has answered.
func (cl *clients) closeMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	m.stop = leaving
	if m.seek.number != 0 { // the LeaveGroup looks for itself
		cl.endSeek(now, i)
	}
	m.polling, m.processing = false, false
	for b := range m.sources {
		m.sources[b].inFlight, m.sources[b].session = false, 0
	}
	for k := range m.owned {
		o := &m.owned[k]
		o.stopped = true
		cl.dropChunks(i, o.flat)
		o.buffered = 0
		cl.stopConsuming(now, m.group, o.flat)
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnClose(now, out)
	})
}

// leftGroup ends the process of a member whose client has done what it has to do at
// its close: it has left, or has nobody to tell.
func (cl *clients) leftGroup(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stop != leaving || m.goodbye != 0 {
		return
	}
	if s := m.machine.State(); s != groups.MemberLeft && s != groups.MemberFenced {
		return
	}
	back := m.returns
	cl.endMember(now, i)
	if back {
		cl.engine.Schedule(now, evMemberStart, m.node, 0)
	}
}

// goodbyeDone notes that a request has been answered, if it is the LeaveGroup.
func (m *memberState) goodbyeDone(sequence int64) {
	if m.goodbye == sequence {
		m.goodbye = 0
	}
}

// restartMember starts the process of a member again, which joins after the group's startup.
func (cl *clients) restartMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if startup := cl.plan.spec.Groups[m.group].Startup; startup > 0 {
		cl.engine.Schedule(now.Add(startup), evScaled, m.node, 0)
		return
	}
	cl.bringMemberBack(now, i)
}

// bringMemberBack starts a member again, if it is still wanted; one that is still closing
// comes back when it is gone.
func (cl *clients) bringMemberBack(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !cl.cluster.consumers.scaling[m.group].wants(now, m.number) {
		return
	}
	if m.down {
		cl.startMember(now, i)
		return
	}
	m.returns = m.stop != notStopping
}
