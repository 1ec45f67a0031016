package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// startMember starts a group member's process and its client.
func (w *membership) startMember(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if !m.down {
		return
	}
	w.start(m.node)
	w.tellLife(now, m.node, eventlog.Started)
	m.down, m.failed = false, false
	if m.writer >= 0 {
		w.restartProducer(now, m.writer)
		m = &w.consumers.members[i]
	}
	m.coordinator, m.coordinatorInc = -1, 0
	m.findTries++
	m.finding = 0
	m.seek.number = 0
	m.kgo.forget(w.plan.brokers)
	m.java.forget()
	m.committing, m.revoking = 0, 0
	m.metadata = metadataState{asked: -1, answered: -1}
	if now < sim.Time(prologue) {
		m.metadata.older = w.metadataAge(nameOf("member/"+m.config.Name, m.number), w.plan.groups[m.group].grows, m.config.Config.MetadataMaxAge)
	}
	for b := range m.sources {
		m.sources[b].peer.inc = notConnected
	}
	for k := range m.leader {
		m.leader[k], m.epoch[k] = -1, replication.NoEpoch
	}
	m.commitAt = now.Add(w.firstCommit(now, m))
	if m.config.Commit == scenarios.CommitAfterProcessing {
		w.engine.Schedule(m.commitAt, evCommitDue, m.node, int64(w.processes[m.node].inc))
	}
	if now.Sub(sim.Time(prologue)) >= w.plan.groups[m.group].migrates {
		migrated := w.plan.spec.Migrated(m.group)
		m.machine.Migrate(groups.MemberOf(&migrated, m.number, w.plan.topicsOf(m.group)))
	}
	w.wantMetadata(now, i, refreshNow)
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.Start(now, out)
	})
	w.enterPoll(now, i)
}

// firstCommit is how long after its start a member's first automatic commit is
// due: the interval. A member that is there when the scenario begins was started
// long before, so that its commits have any phase by then: its own, or that of the
// whole group where a rebalance sets it (commitDue).
func (w *membership) firstCommit(now sim.Time, m *memberState) time.Duration {
	interval := m.config.Config.AutoCommitInterval
	if now >= sim.Time(prologue) || interval <= 0 {
		return interval
	}
	number := m.number
	if m.config.Client == scenarios.Java && m.config.Protocol != scenarios.ConsumerProtocol {
		number = 0
	}
	phase := rng.New(w.seed, nameOf("member/"+m.config.Name, number), "commit phase")
	return phase.UniformDuration(0, interval)
}

// crashMember kills a member: what it had processed counts, the rest of its poll
// is forgotten, and the group hears of it when the session ends.
func (w *membership) crashMember(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if m.down {
		return
	}
	if m.processing && (m.config.Writer == nil || m.config.Delivery != scenarios.AtMostOnce) { // else nobody will copy it
		w.deliver(now, i)
	}
	w.endMember(now, i)
}

// endMember is the end of a member's process: what its client held is gone.
func (w *membership) endMember(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	how := eventlog.Died
	if m.stop == leaving {
		how = eventlog.Exited
	}
	w.tellLife(now, m.node, how)
	m.down = true
	m.stop, m.goodbye, m.returns = notStopping, 0, false
	m.committing, m.revoking = 0, 0
	m.dropAutoCommit()
	w.dropWork(now, i)
	if m.copies = m.copies[:0]; m.writer >= 0 {
		w.crashProducer(now, m.writer)
	}
	m.polling, m.processing = false, false
	m.polls++
	for len(m.owned) > 0 {
		w.giveUp(now, i, m.owned[len(m.owned)-1].flat)
	}
	for _, c := range m.buffered[m.head:] {
		w.freeChunk(c)
	}
	m.buffered, m.head = m.buffered[:0], 0
	for b := range m.sources {
		s := &m.sources[b]
		s.inFlight, s.session = false, 0
		if s.parked != noMessage {
			w.free(s.parked)
			s.parked = noMessage
		}
	}
	m.machine.Crash()
	m.finding, m.seek.number = 0, 0
	w.metadataAsked[m.node]++
	w.die(now, m.node, false)
}

// pauseMember freezes a member's process.
func (w *membership) pauseMember(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	w.freeze(now, m.node)
	if m.writer >= 0 {
		w.freeze(now, w.producerNode(m.writer))
	}
	w.tellLife(now, m.node, eventlog.Froze)
	for k := range m.owned {
		w.stopConsuming(now, m.group, m.owned[k].flat)
	}
}

// resumeMember lets a frozen member go on, in the middle of what it was doing.
func (w *membership) resumeMember(now sim.Time, i memberID) {
	m := &w.consumers.members[i]
	if p := &w.processes[m.node]; p.paused {
		w.replanWork(p.pausedAt, now, i)
	}
	w.thaw(now, m.node)
	if m.writer >= 0 {
		w.thaw(now, w.producerNode(m.writer))
	}
	w.tellLife(now, m.node, eventlog.Resumed)
}

// onMemberWake is a wake-up of a member's machine.
func (w *membership) onMemberWake(now sim.Time, i memberID, at int64) {
	m := &w.consumers.members[i]
	if m.down || int64(m.wakeAt) != at {
		return
	}
	w.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnWake(now, out)
	})
	w.tryConsume(now, i)
}

// emptyPoll is how soon a Java application that got nothing polls again: the
// timeout of its poll. 100 ms is what Kafka's own examples have.
const emptyPoll = 100 * time.Millisecond

// onCommitDue is kgo's commit timer, and for Java the empty poll at which the
// interval is found to be over. If a Java application is at work then, its next
// poll commits and begins the interval anew (autoCommit).
func (w *membership) onCommitDue(now sim.Time, i memberID, inc int64) {
	m := &w.consumers.members[i]
	if m.down || m.stop == leaving || int64(w.processes[m.node].inc) != inc {
		return
	}
	next := now.Add(m.config.Config.AutoCommitInterval)
	if m.config.Client == scenarios.Java {
		if m.polling {
			w.autoCommit(now, i)
		}
		if m = &w.consumers.members[i]; m.commitDue() > now {
			next = m.commitDue()
		}
		next = max(next, now.Add(emptyPoll))
	} else {
		w.commitTick(now, i)
	}
	w.engine.Schedule(next, evCommitDue, m.node, inc)
}

// onCommitSilent gives up the commit that somebody waits for.
func (w *membership) onCommitSilent(now sim.Time, i memberID, ticket int64) {
	w.commitAnswered(now, i, ticket, groups.CoordinatorNotAvailable)
}

// onGroupSilent is the end of a member's patience with one group request.
func (w *membership) onGroupSilent(now sim.Time, i memberID, arg int64) {
	m := &w.consumers.members[i]
	if m.down || m.answered >= arg || m.seek.number != 0 { // who seeks its coordinator has no request under way
		return
	}
	w.coordinatorLost(now, i)
}

// resetMembers tells the members that fetch from a dead process, or have it as
// their coordinator.
func (w *membership) resetMembers(now sim.Time, b nodeID) {
	for i := range w.consumers.members {
		m := &w.consumers.members[i]
		if !m.down && (m.sources[b].inFlight || m.coordinator == b) && w.reachable(b, m.node) {
			w.engine.Schedule(now.Add(w.delayBetween(b, m.node, int32(m.node))), evClientReset, m.node, int64(b)<<32|int64(w.processes[b].inc))
		}
	}
}

// memberReset is a broker's process closing its connections to a member.
func (w *membership) memberReset(now sim.Time, node, b nodeID, inc incarnation) {
	i := w.memberOf(node)
	m := &w.consumers.members[i]
	if m.down {
		return
	}
	w.sourceFailed(now, i, b)
	if m = &w.consumers.members[i]; m.coordinator == b && m.coordinatorInc == inc {
		m.kgo.peers[b].inc = notConnected
		w.coordinatorLost(now, i)
	}
}
