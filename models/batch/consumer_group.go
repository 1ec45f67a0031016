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

// startMember starts a consumer's process and its Kafka client.
func (cl *clients) startMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if !m.down {
		return
	}
	cl.net.startProcess(m.node)
	cl.recordProcessEvent(now, m.node, eventlog.Started)
	m.down, m.hasFailed = false, false
	if m.producer >= 0 {
		cl.restartProducer(now, m.producer)
		m = &cl.cluster.consumers.members[i]
	}
	m.coordinator, m.coordinatorIncarnation = -1, 0
	m.findCoordinatorAttempts++
	m.findCoordinatorID = 0
	m.lookup.retryID = 0
	m.kgo.reset(cl.topology.brokerCount)
	m.java.reset()
	m.syncCommitID, m.revokeCommitID = 0, 0
	m.metadata = metadataState{lastRequestEnd: -1, lastResponseAt: -1}
	if now < sim.Time(prologueDuration) {
		m.metadata.extraAge = cl.drawMetadataAge(entityName("member/"+m.config.Name, m.number), cl.topology.groups[m.group].gainsPartitions, m.config.Config.MetadataMaxAge)
	}
	for b := range m.fetchSources {
		m.fetchSources[b].conn.incarnation = notConnected
	}
	for k := range m.leaders {
		m.leaders[k], m.leaderEpochs[k] = -1, replication.NoEpoch
	}
	m.nextAutoCommitAt = now.Add(cl.firstAutoCommitDelay(now, m))
	if m.config.Commit == scenario.CommitAfterProcessing {
		cl.engine.Schedule(m.nextAutoCommitAt, evCommitDue, m.node, int64(cl.net.processes[m.node].incarnation))
	}
	if now.Sub(sim.Time(prologueDuration)) >= cl.topology.groups[m.group].migratesAt {
		migrated := cl.topology.spec.MigratedGroup(m.group)
		m.stateMachine.Migrate(groups.NewMemberConfig(&migrated, m.number, cl.topology.finalPartitionCounts(m.group)))
	}
	cl.refreshMetadata(now, i, refreshNow)
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.Start(now, out)
	})
	cl.enterPoll(now, i)
}

// firstAutoCommitDelay returns the time from a consumer's start to its first automatic commit,
// which is normally the commit interval. A consumer that exists when the scenario begins is assumed
// to have started long before, so it gets a random phase. The whole group shares one phase if a
// rebalance restarts the interval (see autoCommitDueAt).
func (cl *clients) firstAutoCommitDelay(now sim.Time, m *memberState) time.Duration {
	interval := m.config.Config.AutoCommitInterval
	if now >= sim.Time(prologueDuration) || interval <= 0 {
		return interval
	}
	number := m.number
	if m.config.Client == scenario.Java && m.config.Protocol != scenario.ConsumerProtocol {
		number = 0
	}
	phase := rng.New(cl.seed, entityName("member/"+m.config.Name, number), "commit phase")
	return phase.UniformDuration(0, interval)
}

// crashMember kills a consumer. Records that it has finished count as processed, and the rest of
// its poll is discarded. The coordinator notices the crash when the session times out.
func (cl *clients) crashMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	if m.processing && (m.config.Writer == nil || m.config.Delivery != scenario.AtMostOnce) { // an at-most-once forwarder never forwards these records
		cl.settlePolledRecords(now, i)
	}
	cl.exitMember(now, i)
}

// exitMember ends a consumer's process and discards all of its client state.
func (cl *clients) exitMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	exitKind := eventlog.Killed
	if m.stopStage == leavingGroup {
		exitKind = eventlog.Exited
	}
	cl.recordProcessEvent(now, m.node, exitKind)
	m.down = true
	m.stopStage, m.leaveSequence, m.restartAfterClose = notStopping, 0, false
	m.syncCommitID, m.revokeCommitID = 0, 0
	m.dropAutoCommit()
	cl.settleTxnOnExit(now, i)
	if m.forwarded = m.forwarded[:0]; m.producer >= 0 {
		cl.crashProducer(now, m.producer)
	}
	m.polling, m.processing = false, false
	m.pollGeneration++
	for len(m.owned) > 0 {
		cl.releasePartition(now, i, m.owned[len(m.owned)-1].flatPartition)
	}
	for _, c := range m.fetchBuffer[m.bufferHead:] {
		cl.freeChunk(c)
	}
	m.fetchBuffer, m.bufferHead = m.fetchBuffer[:0], 0
	for b := range m.fetchSources {
		s := &m.fetchSources[b]
		s.inFlight, s.requestID = false, 0
		if s.parkedFetch != noMessage {
			cl.net.freeMessage(s.parkedFetch)
			s.parkedFetch = noMessage
		}
	}
	m.stateMachine.Crash()
	m.findCoordinatorID, m.lookup.retryID = 0, 0
	cl.metadataRequestNumbers[m.node]++
	cl.net.killProcess(now, m.node, false)
}

// pauseMember pauses a consumer's process, including its producer.
func (cl *clients) pauseMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	cl.net.pauseProcess(now, m.node)
	if m.producer >= 0 {
		cl.net.pauseProcess(now, cl.producerNode(m.producer))
	}
	cl.recordProcessEvent(now, m.node, eventlog.Paused)
	for k := range m.owned {
		cl.markUnconsumed(now, m.group, m.owned[k].flatPartition)
	}
}

// resumeMember resumes a paused consumer at the point where it was interrupted.
func (cl *clients) resumeMember(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if p := &cl.net.processes[m.node]; p.paused {
		cl.rescheduleProcessing(p.pausedAt, now, i)
	}
	cl.net.resumeProcess(now, m.node)
	if m.producer >= 0 {
		cl.net.resumeProcess(now, cl.producerNode(m.producer))
	}
	cl.recordProcessEvent(now, m.node, eventlog.Resumed)
}

// onMemberWake handles a timer of a consumer's group state machine.
func (cl *clients) onMemberWake(now sim.Time, i memberID, at int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || int64(m.wakeAt) != at {
		return
	}
	cl.stepMember(now, i, func(machine *groups.Member, out []groups.MemberEffect) []groups.MemberEffect {
		return machine.OnWake(now, out)
	})
	cl.maybeFetch(now, i)
}

// javaPollTimeout is the poll timeout of a Java application, and so the time between two empty
// polls. Kafka's own examples use 100 ms.
const javaPollTimeout = 100 * time.Millisecond

// onAutoCommitDue handles the end of the auto-commit interval: franz-go's commit timer, or the
// first empty Java poll after the interval. A Java application that is busy processing commits and
// restarts the interval at its next poll instead (see maybeAutoCommit).
func (cl *clients) onAutoCommitDue(now sim.Time, i memberID, inc int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.stopStage == leavingGroup || int64(cl.net.processes[m.node].incarnation) != inc {
		return
	}
	next := now.Add(m.config.Config.AutoCommitInterval)
	if m.config.Client == scenario.Java {
		if m.polling {
			cl.maybeAutoCommit(now, i)
		}
		if m = &cl.cluster.consumers.members[i]; m.autoCommitDueAt() > now {
			next = m.autoCommitDueAt()
		}
		next = max(next, now.Add(javaPollTimeout))
	} else {
		cl.onKgoCommitTimer(now, i)
	}
	cl.engine.Schedule(next, evCommitDue, m.node, inc)
}

// onCommitTimeout fails an offset commit whose response has not arrived in time.
func (cl *clients) onCommitTimeout(now sim.Time, i memberID, ticket int64) {
	cl.onCommitResult(now, i, ticket, groups.CoordinatorNotAvailable)
}

// onGroupRequestTimeout treats the coordinator as lost if the group request with sequence number
// arg is still unanswered.
func (cl *clients) onGroupRequestTimeout(now sim.Time, i memberID, arg int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down || m.lastResponseSequence >= arg || m.lookup.retryID != 0 { // no request is in flight during a coordinator lookup
		return
	}
	cl.onCoordinatorLost(now, i)
}

// resetMembers schedules a connection reset for every consumer that is fetching from broker b or
// uses it as coordinator, after the broker's process has died.
func (cl *clients) resetMembers(now sim.Time, b nodeID) {
	for i := range cl.cluster.consumers.members {
		m := &cl.cluster.consumers.members[i]
		if !m.down && (m.fetchSources[b].inFlight || m.coordinator == b) && cl.net.canReach(b, m.node) {
			cl.engine.Schedule(now.Add(cl.net.drawOneWayDelay(b, m.node, int32(m.node))), evClientReset, m.node, int64(b)<<32|int64(cl.net.processes[b].incarnation))
		}
	}
}

// onMemberConnReset handles broker b closing its connections to a consumer.
func (cl *clients) onMemberConnReset(now sim.Time, node, b nodeID, inc incarnation) {
	i := cl.memberOf(node)
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	cl.onConsumerFetchFailed(now, i, b)
	if m = &cl.cluster.consumers.members[i]; m.coordinator == b && m.coordinatorIncarnation == inc {
		m.kgo.conns[b].incarnation = notConnected
		cl.onCoordinatorLost(now, i)
	}
}
