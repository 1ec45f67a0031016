package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// startMember starts a group member's process and its client.
func (cl *clients) startMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !m.down {
		return
	}
	cl.net.start(m.node)
	cl.tellLife(now, m.node, eventlog.Started)
	m.down, m.failed = false, false
	if m.writer >= 0 {
		cl.restartProducer(now, m.writer)
		m = &cl.cluster.consumers.members[i]
	}
	m.coordinator, m.coordinatorInc = -1, 0
	m.findTries++
	m.finding = 0
	m.seek.number = 0
	m.kgo.forget(cl.plan.brokers)
	m.java.forget()
	m.committing, m.revoking = 0, 0
	m.metadata = metadataState{asked: -1, answered: -1}
	if now < sim.Time(prologue) {
		m.metadata.older = cl.metadataAge(nameOf("member/"+m.config.Name, m.number), cl.plan.groups[m.group].grows, m.config.Config.MetadataMaxAge)
	}
	for b := range m.sources {
		m.sources[b].peer.inc = notConnected
	}
	for k := range m.leader {
		m.leader[k], m.epoch[k] = -1, replication.NoEpoch
	}
	m.commitAt = now.Add(cl.firstCommit(now, m))
	if m.config.Commit == scenario.CommitAfterProcessing {
		cl.engine.Schedule(m.commitAt, evCommitDue, m.node, int64(cl.net.processes[m.node].inc))
	}
	if now.Sub(sim.Time(prologue)) >= cl.plan.groups[m.group].migrates {
		migrated := cl.plan.spec.Migrated(m.group)
		m.machine.Migrate(groups.MemberOf(&migrated, m.number, cl.plan.topicsOf(m.group)))
	}
	cl.wantMetadata(now, i, refreshNow)
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.Start(now, out)
	})
	cl.enterPoll(now, i)
}

// firstCommit is how long after its start a member's first automatic commit is
// due: the interval. A member that is there when the scenario begins was started
// long before, so that its commits have any phase by then: its own, or that of the
// whole group where a rebalance sets it (commitDue).
func (cl *clients) firstCommit(now sim.Time, m *memberState) time.Duration {
	interval := m.config.Config.AutoCommitInterval
	if now >= sim.Time(prologue) || interval <= 0 {
		return interval
	}
	number := m.number
	if m.config.Client == scenario.Java && m.config.Protocol != scenario.ConsumerProtocol {
		number = 0
	}
	phase := rng.New(cl.seed, nameOf("member/"+m.config.Name, number), "commit phase")
	return phase.UniformDuration(0, interval)
}

// crashMember kills a member: what it had processed counts, the rest of its poll
// is forgotten, and the group hears of it when the session ends.
func (cl *clients) crashMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	if m.processing && (m.config.Writer == nil || m.config.Delivery != scenario.AtMostOnce) { // else nobody will copy it
		cl.deliver(now, i)
	}
	cl.endMember(now, i)
}

// endMember is the end of a member's process: what its client held is gone.
func (cl *clients) endMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	how := eventlog.Died
	if m.stop == leaving {
		how = eventlog.Exited
	}
	cl.tellLife(now, m.node, how)
	m.down = true
	m.stop, m.goodbye, m.returns = notStopping, 0, false
	m.committing, m.revoking = 0, 0
	m.dropAutoCommit()
	cl.dropWork(now, i)
	if m.copies = m.copies[:0]; m.writer >= 0 {
		cl.crashProducer(now, m.writer)
	}
	m.polling, m.processing = false, false
	m.polls++
	for len(m.owned) > 0 {
		cl.giveUp(now, i, m.owned[len(m.owned)-1].flat)
	}
	for _, c := range m.buffered[m.head:] {
		cl.freeChunk(c)
	}
	m.buffered, m.head = m.buffered[:0], 0
	for b := range m.sources {
		s := &m.sources[b]
		s.inFlight, s.session = false, 0
		if s.parked != noMessage {
			cl.net.free(s.parked)
			s.parked = noMessage
		}
	}
	m.machine.Crash()
	m.finding, m.seek.number = 0, 0
	cl.metadataAsked[m.node]++
	cl.net.die(now, m.node, false)
}

// pauseMember freezes a member's process.
func (cl *clients) pauseMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	cl.net.freeze(now, m.node)
	if m.writer >= 0 {
		cl.net.freeze(now, cl.producerNode(m.writer))
	}
	cl.tellLife(now, m.node, eventlog.Froze)
	for k := range m.owned {
		cl.stopConsuming(now, m.group, m.owned[k].flat)
	}
}

// resumeMember lets a frozen member go on, in the middle of what it was doing.
func (cl *clients) resumeMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if p := &cl.net.processes[m.node]; p.paused {
		cl.replanWork(p.pausedAt, now, i)
	}
	cl.net.thaw(now, m.node)
	if m.writer >= 0 {
		cl.net.thaw(now, cl.producerNode(m.writer))
	}
	cl.tellLife(now, m.node, eventlog.Resumed)
}

// onMemberWake is a wake-up of a member's machine.
func (cl *clients) onMemberWake(now sim.Time, i memberID, at int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || int64(m.wakeAt) != at {
		return
	}
	cl.drive(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnWake(now, out)
	})
	cl.tryConsume(now, i)
}

// emptyPoll is how soon a Java application that got nothing polls again: the
// timeout of its poll. 100 ms is what Kafka's own examples have.
const emptyPoll = 100 * time.Millisecond

// onCommitDue is kgo's commit timer, and for Java the empty poll at which the
// interval is found to be over. If a Java application is at work then, its next
// poll commits and begins the interval anew (autoCommit).
func (cl *clients) onCommitDue(now sim.Time, i memberID, inc int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stop == leaving || int64(cl.net.processes[m.node].inc) != inc {
		return
	}
	next := now.Add(m.config.Config.AutoCommitInterval)
	if m.config.Client == scenario.Java {
		if m.polling {
			cl.autoCommit(now, i)
		}
		if m = &cl.cluster.consumers.members[i]; m.commitDue() > now {
			next = m.commitDue()
		}
		next = max(next, now.Add(emptyPoll))
	} else {
		cl.commitTick(now, i)
	}
	cl.engine.Schedule(next, evCommitDue, m.node, inc)
}

// onCommitSilent gives up the commit that somebody waits for.
func (cl *clients) onCommitSilent(now sim.Time, i memberID, ticket int64) {
	cl.commitAnswered(now, i, ticket, groups.CoordinatorNotAvailable)
}

// onGroupSilent is the end of a member's patience with one group request.
func (cl *clients) onGroupSilent(now sim.Time, i memberID, arg int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.answered >= arg || m.seek.number != 0 { // who seeks its coordinator has no request under way
		return
	}
	cl.coordinatorLost(now, i)
}

// resetMembers tells the members that fetch from a dead process, or have it as
// their coordinator.
func (cl *clients) resetMembers(now sim.Time, b nodeID) {
	for i := range cl.cluster.consumers.members {
		m := &cl.cluster.consumers.members[i]
		if !m.down && (m.sources[b].inFlight || m.coordinator == b) && cl.net.reachable(b, m.node) {
			cl.engine.Schedule(now.Add(cl.net.delayBetween(b, m.node, int32(m.node))), evClientReset, m.node, int64(b)<<32|int64(cl.net.processes[b].inc))
		}
	}
}

// memberReset is a broker's process closing its connections to a member.
func (cl *clients) memberReset(now sim.Time, node, b nodeID, inc incarnation) {
	i := cl.memberOf(node)
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	cl.sourceFailed(now, i, b)
	if m = &cl.cluster.consumers.members[i]; m.coordinator == b && m.coordinatorInc == inc {
		m.kgo.peers[b].inc = notConnected
		cl.coordinatorLost(now, i)
	}
}
