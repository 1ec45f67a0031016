package batch

import (
	"cmp"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A partitionStatus is what blocks a group's partition or, if nothing does, who reads it from where.
type partitionStatus struct {
	blocker    wait.Event
	member     memberID
	broker     nodeID
	isRetrying bool // a failed record is fetched again and again, without a backoff
}

// partitionWaits holds the accounting of one partition of a group.
type partitionWaits struct {
	status       partitionStatus
	statuses     history[partitionStatus]
	wasAssigned  bool
	silentBroker nodeID       // the broker that last failed to answer
	follower     nodeID       // the follower from which the partition was last seen to be read
	retryAt      sim.Time     // end of the backoff of a failed record that blocks the partition
	retriedTo    kafka.Offset // the offset after the latest failed record that had no backoff
	hasNoOffset  bool         // the owner has stopped, because auto.offset.reset is none
	abortedTo    kafka.Offset // earlier records may have been processed in aborted transactions

	backlog    *wait.Clock // the waits before archivedTo, while the partition had a backlog; nil if it never had one
	archivedTo sim.Time
}

// setStatus records the status of a partition from now on.
func (w *groupWaits) setStatus(now sim.Time, k groupPartitionID, status partitionStatus) {
	if p := &w.partitions[k]; p.status != status {
		p.status = status
		w.needsScan = w.needsScan || status.blocker != ""
		if status.blocker == wait.RequestTimeout || status.blocker == wait.LeaderFailover {
			p.silentBroker = status.broker
		}
		p.statuses.trim(now)
		p.statuses.set(now, status)
	}
}

// readStatus returns the status of a partition that consumer i reads from broker b.
func (w *groupWaits) readStatus(i memberID, o *ownedPartition, b nodeID) partitionStatus {
	return partitionStatus{
		member:     i,
		broker:     b,
		isRetrying: o.processedOffset >= 0 && o.processedOffset+1 == w.partitions[o.groupPartitionIndex].retriedTo,
	}
}

// noteRetry records that consumer i fetches a partition again from the given offset and time, after a failure.
func (c *cluster) noteRetry(i memberID, o *ownedPartition, offset kafka.Offset, at sim.Time) {
	now := c.engine.Now()
	w := &c.consumers.groups[c.consumers.members[i].groupIndex].waits
	p := &w.partitions[o.groupPartitionIndex]
	p.retryAt = at
	if at <= now {
		p.retriedTo = offset + 1
	}
	status := w.readStatus(i, o, p.status.broker)
	if at > now {
		status.blocker = wait.FailedRecord
	}
	w.setStatus(now, o.groupPartitionIndex, status)
}

// scanPartitions updates the status of a group's partitions at a sampling tick. Blockers have too many
// sources for a hook in each, and last much longer than a tick. A fetch response with records ends them
// at once. At every ticksPerArchive-th tick, the scan also archives the waits of backlogs.
func (cl *clients) scanPartitions(now sim.Time, group int) {
	c := cl.cluster
	g := &c.consumers.groups[group]
	isArchiving := c.metrics.samplingTickCount%ticksPerArchive == 0
	if (!g.waits.needsScan && !isArchiving) || cl.explainsOnlyStalls() {
		return
	}
	g.waits.needsScan = false
	census := groupCensus{clients: cl, now: now, group: group}
	for k := range groupPartitionID(len(g.waits.partitions)) {
		p := &g.waits.partitions[k]
		partition := cl.topology.groups[group].partitions[k].partition
		leader, hasLeader := c.leaderOf(partition)
		// Its log is unknown.
		isOffline := !hasLeader || noLeaderStages.has(c.writes.partitions[partition].outages.open.stage)
		if isOffline || leader.log.endOffset > c.processedOffset(g, k) || p.status.blocker != "" {
			g.waits.setStatus(now, k, census.statusOf(k))
			g.waits.needsScan = g.waits.needsScan || p.status.blocker != ""
		}
		if isArchiving && (isOffline || p.status.blocker != "" || c.hasOldBacklog(now, group, k, leader)) {
			c.archiveWaits(now, group, k)
		}
	}
}

// A groupCensus finds the statuses of a group's partitions at one instant.
type groupCensus struct {
	*clients
	now     sim.Time
	group   int
	absence wait.Event // the result of whyUnassigned, once it is known
}

func (s *groupCensus) state() *groupState { return &s.cluster.consumers.groups[s.group] }

func (s *groupCensus) members() []memberState {
	gp := &s.topology.groups[s.group]
	return s.cluster.consumers.members[gp.firstMember:][:gp.maxMembers]
}

// statusOf returns the status of a partition. The order of the checks is the precedence of the reasons.
func (s *groupCensus) statusOf(k groupPartitionID) partitionStatus {
	g := s.state()
	if g.sharePartitions != nil {
		return s.statusOfSharePartition(k)
	}
	i := g.ownerByPartition[k]
	if i < 0 {
		return s.statusWithoutOwner(k)
	}
	m := &s.cluster.consumers.members[i]
	o := &m.ownedPartitions[m.ownedIndexByPartition[k]]
	hasRecords := o.bufferedChunkCount > 0 || o.processedOffset < o.polledOffset
	status := g.waits.readStatus(i, o, max(0, m.fetchSource(o)))
	if m.fetchSource(o) != m.leaderByPartition[k] {
		g.waits.partitions[k].follower = status.broker
	}
	switch {
	case m.hasForwardingFailed && m.hasOversizedRecord:
		status.blocker = wait.OversizedRecord
	case m.hasForwardingFailed:
		status.blocker = wait.FailedForwarding
	case o.isConsumptionStopped && g.waits.partitions[k].hasNoOffset:
		status.blocker = wait.StuckMember
	case s.net.processes[m.node].paused, o.isConsumptionStopped, o.fetchOffset == positionUnknown,
		!hasRecords && s.isCutOff(m):
		status.blocker = s.whyUnassigned()
	case m.syncCommitID != 0 && m.coordinator < 0 && !m.isExactlyOnce():
		status.blocker = wait.BlockedCommit
	case m.syncCommitID != 0 && m.coordinator >= 0 && s.servers.isUnresponsiveTo(m.coordinator, m.node):
		status.blocker = wait.RequestTimeout
	case !hasRecords:
		status.blocker = s.fetchBlocker(m, o)
	}
	return status
}

func (s *groupCensus) statusWithoutOwner(k groupPartitionID) partitionStatus {
	event := s.whyUnassigned()
	g := s.state()
	at := &s.topology.partitions[s.topology.groups[s.group].partitions[k].partition]
	isNew := !g.waits.partitions[k].wasAssigned &&
		at.numberInTopic >= s.topology.topics[at.topicIndex].initialPartitionCount
	if isNew && event == g.waits.trigger && g.stateMachine.State() == groups.GroupStable {
		event = wait.UnknownPartition
	}
	return partitionStatus{blocker: event}
}

// statusOfSharePartition returns what a share group's oldest unprocessed record of a partition waits for. If a running
// member has acquired the record, the wait is attributed to that member. Otherwise it is attributed to a running
// member that is assigned the partition, preferably one that waits in poll.
func (s *groupCensus) statusOfSharePartition(k groupPartitionID) partitionStatus {
	x := &s.state().sharePartitions[k]
	members := s.members()
	var reader *memberState
	for n := range members {
		m := &members[n]
		if m.ownedIndexByPartition[k] >= 0 && s.isRunning(m) && (reader == nil || m.isWaitingInPoll) {
			reader = m
		}
	}
	if reader == nil {
		return s.statusWithoutOwner(k)
	}
	status := partitionStatus{member: s.memberOf(reader.node), broker: max(0, reader.leaderByPartition[k])}
	holder, isAcquired := x.HolderOf(s.state().processedOffsets[k])
	switch _, canAcquire := x.NextOffset(); {
	case !canAcquire && reader.isWaitingInPoll, isAcquired && !s.isRunning(&s.cluster.consumers.members[holder]):
		status.blocker = wait.LockedRecords
	case isAcquired:
		status.member = memberID(holder)
		return status
	case !x.isLoaded:
		status.blocker = wait.StaleMetadata
	case reader.share.awaitsWrite(int(status.broker)):
		status.blocker = reader.share.sessions[status.broker].writeBlocker
	}
	status.blocker = cmp.Or(s.fetchBlocker(reader, &reader.ownedPartitions[reader.ownedIndexByPartition[k]]),
		status.blocker)
	return status
}

// fetchBlocker returns what prevents a consumer from fetching a partition, or "".
func (s *groupCensus) fetchBlocker(m *memberState, o *ownedPartition) wait.Event {
	outage := s.cluster.currentOutage(o.partition)
	if noLeaderStages.has(outage) {
		return outage.event()
	}
	leader, _ := s.cluster.leaderOf(o.partition)
	b := m.fetchSource(o)
	g := s.state()
	isFollowerRead := b != m.leaderByPartition[o.groupPartitionIndex]
	isRetrying := g.waits.partitions[o.groupPartitionIndex].retryAt > s.now
	switch {
	case b >= 0 && s.servers.isUnresponsiveTo(b, m.node):
		return wait.RequestTimeout
	case b >= 0 && b != leader.broker && s.cluster.actsAsLeader(b, o.partition):
		return wait.FormerLeader
	case b != leader.broker && !isFollowerRead, o.positionValidation != positionValidated, o.needsLeaderLookup,
		o.nextFetchAt > s.now && !isRetrying:
		return wait.StaleMetadata
	case outage != stageNone && leader.highWatermark <= s.cluster.processedOffset(g, o.groupPartitionIndex):
		return outage.event() // A new leader's high watermark can be below records that were readable.
	}
	stage := s.net.fetchPathOf(m.node, b).stages.valueAt(s.now)
	if stage == stageThrottled || stage == stageDeadConnection {
		return stage.event()
	}
	if isRetrying {
		return wait.FailedRecord
	}
	return ""
}

// actsAsLeader reports whether broker b answers the requests for a partition as its leader.
func (c *cluster) actsAsLeader(b nodeID, p kafka.PartitionID) bool {
	r := c.replicaOnBroker(p, int(b))
	return r >= 0 && c.replicas[r].role == roleLeader
}

// isCutOff reports whether network faults separate a consumer from all brokers.
func (s *groupCensus) isCutOff(m *memberState) bool {
	for b := range s.topology.clusterOf(m.node).brokerNodes() {
		if s.net.canReach(m.node, b) {
			return false
		}
	}
	return true
}

func (s *groupCensus) isRunning(m *memberState) bool {
	return !m.down && !s.net.processes[m.node].paused && m.stateMachine.State() != groups.MemberFenced && !s.isCutOff(m)
}

// whyUnassigned returns why a partition of the group has no working owner.
func (s *groupCensus) whyUnassigned() wait.Event {
	if s.absence == "" {
		s.absence = s.findAbsence()
	}
	return s.absence
}

func (s *groupCensus) findAbsence() wait.Event {
	g := s.state()
	count := s.countMembers()
	switch {
	case count.running == 0 && count.cutOff > 0: // No other consumer could take over.
		return wait.RequestTimeout
	case g.stateMachine.MemberCount() > count.liveSessions && s.cluster.runningMemberCount(s.group) > 0:
		// The partition, or the rebalance, waits for the other sessions to expire.
		return wait.SessionTimeout
	case count.stuck > 0:
		return wait.StuckMember
	case count.running == 0 && count.starting > 0:
		return wait.MemberStarting
	case count.running == 0 && count.withoutNode > 0:
		return wait.NoNode
	case count.running == 0:
		return wait.MembersDown
	case g.stateMachine.State() == groups.GroupDead || g.coordinator < 0 ||
		s.servers.isUnresponsiveTo(g.coordinator, noNode):
		return wait.CoordinatorFailover
	}
	return g.waits.trigger
}

// memberCounts counts the consumers of a group by their condition.
type memberCounts struct{ running, liveSessions, stuck, cutOff, starting, withoutNode int }

func (s *groupCensus) countMembers() (count memberCounts) {
	members := s.members()
	scaler := &s.cluster.consumers.scalerByGroup[s.group]
	for n := range members {
		m := &members[n]
		switch readyAt := scaler.readyAtByMember[n]; {
		case s.isRunning(m):
			s.countRunningMember(&count, m)
		case !m.down && s.isCutOff(m):
			count.cutOff++
		case !m.down || n >= scaler.desiredMemberCount:
		case readyAt > s.now.Add(m.config.Startup):
			count.withoutNode++
		case readyAt > s.now, m.waits.startingFrom > 0 && m.waits.startingFrom <= s.now:
			count.starting++
		}
	}
	return count
}

func (s *groupCensus) countRunningMember(count *memberCounts, m *memberState) {
	count.running++
	key := m.stateMachine.Key()
	// A static member gets it only when the join ends.
	awaitsMemberID := key.Incarnation == 0 && m.stateMachine.State() == groups.MemberJoining
	if !awaitsMemberID && !s.state().stateMachine.HasMember(key) {
		return
	}
	count.liveSessions++
	if m.isProcessing && m.downstreamDependency.hangsUntil > s.now {
		count.stuck++
	}
}

// noteShareStateWait records what holds up a write of broker b to a share coordinator, for the member that awaits it.
func (s *servers) noteShareStateWait(r *shareStateRequest, b nodeID) {
	if len(r.acks) == 0 {
		return
	}
	session := &s.cluster.consumers.members[r.member].share.sessions[b]
	if outage := s.cluster.currentOutage(r.partition.statePartition); (noLeaderStages | minISRStages).has(outage) {
		session.writeBlocker = outage.event()
	} else if r.coordinator != nil && s.isUnresponsiveTo(r.coordinator.broker, b) {
		session.writeBlocker = wait.RequestTimeout
	}
}
