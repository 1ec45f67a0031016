package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// Subtypes of msgGroupRequest, stored in message.subtype.
const (
	groupMembershipRequest uint8 = iota + 1
	groupFindCoordinator
)

// Approximate message sizes, record sizes and delays of the group coordinator. An order of
// magnitude is enough for messages that are sent only every few seconds.
const (
	groupRequestBytes         = 300
	offsetRecordBytes         = 120
	offsetsBatchOverheadBytes = 70
	coordinatorRetryBackoff   = 100 * time.Millisecond
	offsetsLoadBytesPerSecond = 100e6 // rate at which a new coordinator reads its offsets partition
	offsetsLoadFixedTime      = 5 * time.Millisecond
)

// newGroupPayload allocates the payload for a group request and its response.
func (s *servers) newGroupPayload() groupCallID {
	c := &s.cluster.consumers
	if n := len(c.freeCoordinatorCallIDs); n > 0 {
		id := c.freeCoordinatorCallIDs[n-1]
		c.freeCoordinatorCallIDs = c.freeCoordinatorCallIDs[:n-1]
		return id
	}
	c.coordinatorCalls = append(c.coordinatorCalls, coordinatorCall{})
	return groupCallID(len(c.coordinatorCalls) - 1)
}

func (s *servers) freeGroupPayload(id groupCallID) {
	s.cluster.consumers.freeCoordinatorCallIDs = append(s.cluster.consumers.freeCoordinatorCallIDs, id)
}

// freeGroupMessage frees a group message and its payload.
func (s *servers) freeGroupMessage(id msgID) {
	s.freeGroupPayload(s.net.messages[id].groupPayloadID)
	s.net.freeMessage(id)
}

// onGroupRequest handles a FindCoordinator or group membership request on a broker.
func (s *servers) onGroupRequest(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	i := s.memberOf(m.from)
	group := s.cluster.consumers.members[i].groupIndex
	g := &s.cluster.consumers.groups[group]
	if m.requestSubtype == groupFindCoordinator {
		m.coordinator = s.groupCoordinatorSeenBy(m.to, group)
		s.net.replyToRequest(id, msgGroupReply, 100, now)
		return
	}
	call := &s.cluster.consumers.coordinatorCalls[m.groupPayloadID]
	if g.coordinator != m.to {
		call.response = notCoordinatorResponse(&call.request)
		if call.request.Kind == groups.GroupHeartbeat && s.isStaleCoordinator(m.to, group) {
			call.response.Error = groups.NoGroupError
		}
		s.net.replyToRequest(id, msgGroupReply, 100, now)
		return
	}
	g.pendingRequests = append(g.pendingRequests, id)
	g.lastRequestAt = now
	s.runCoordinatorStateMachine(now, group,
		func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
			return machine.OnRequest(now, call.request, out)
		})
}

// notCoordinatorResponse returns the NOT_COORDINATOR response to a group request.
func notCoordinatorResponse(r *groups.GroupRequest) groups.GroupResponse {
	return groups.GroupResponse{
		Kind:       r.Kind,
		Error:      groups.NotCoordinator,
		Key:        r.Key,
		Generation: groups.NoGeneration,
		Leader:     groups.NoMember(),
		Sequence:   r.Sequence,
	}
}

// groupCoordinatorSeenBy returns a group's coordinator according to broker b, which is the leader of the
// group's offsets partition in b's metadata, or -1 if there is none (KafkaApis.getCoordinator).
func (s *servers) groupCoordinatorSeenBy(b nodeID, group int) nodeID {
	p := s.cluster.consumers.groups[group].offsetsPartition
	if p < 0 {
		return -1
	}
	state := &s.cluster.partitionStates[int(b)*len(s.topology.partitions)+int(p)]
	if state.Leader == kafka.NoReplica {
		return -1
	}
	return nodeID(s.cluster.replicaAssignments[p][state.Leader]) - 1
}

// isStaleCoordinator reports whether broker b still acts as a group's coordinator although another
// broker has taken over, because b was partitioned or paused. A stale coordinator answers
// heartbeats and appends commits to a log that has no followers. Rebalances on a stale coordinator
// are not modeled: it rejects those requests.
func (s *servers) isStaleCoordinator(b nodeID, group int) bool {
	g := &s.cluster.consumers.groups[group]
	return g.coordinator >= 0 && g.coordinator != b && s.cluster.actsAsLeader(b, g.offsetsPartition)
}

// runCoordinatorStateMachine passes an input to a group's coordinator state machine and applies the resulting
// effects.
func (s *servers) runCoordinatorStateMachine(
	now sim.Time,
	group int,
	input func(g *groups.Group, out []groups.GroupEffect) []groups.GroupEffect,
) {
	out := input(s.cluster.consumers.groups[group].stateMachine, s.cluster.consumers.groupEffectsBuffer[:0])
	// Detach the shared buffer, because applying an effect may call this function recursively.
	s.cluster.consumers.groupEffectsBuffer = nil
	rejectedVersion := int32(-1)
	for k := range out {
		e := &out[k]
		switch e.Kind {
		case groups.SendGroupResponse:
			if e.RecordVersion == rejectedVersion {
				e.Response.Error = groups.CoordinatorNotAvailable
			}
			s.respondToGroupRequest(now, group, &e.Response, e.RecordVersion > 0)
		case groups.StoreGroupRecord:
			if !s.storeGroupMetadata(now, group, e) {
				rejectedVersion = e.RecordVersion
			}
		case groups.ScheduleGroupTimer:
			s.scheduleGroupTimer(group, e.Timer)
		}
	}
	s.cluster.consumers.groupEffectsBuffer = out
	if g := &s.cluster.consumers.groups[group]; g.offsetExpiry.Observe(now, g.stateMachine, g.lastRequestAt) {
		s.scheduleOffsetExpiry(group)
	}
	s.cluster.countRebalances(now, group)
	s.logGroupState(now, group)
}

// scheduleGroupTimer schedules a timer that a group's coordinator has requested.
func (s *servers) scheduleGroupTimer(group int, t groups.GroupTimer) {
	s.groupTimers[s.groupTimerCount] = t
	s.engine.Schedule(max(s.engine.Now(), t.At), evGroupTimer, sim.Entity(group), s.groupTimerCount)
	s.groupTimerCount++
}

// onGroupTimer passes an expired timer to a group's coordinator. The timer is deferred while the
// coordinator's broker is paused.
func (s *servers) onGroupTimer(now sim.Time, group int, timer int64) {
	t := s.groupTimers[timer]
	delete(s.groupTimers, timer)
	s.runCoordinatorStateMachine(now, group, func(g *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
		before := g.MemberCount()
		out = g.OnTimer(now, t, out)
		if t.Kind == groups.SessionTimer && g.MemberCount() < before {
			m := &s.cluster.consumers.members[s.topology.groups[group].firstMember+int(t.Key.Member)]
			trigger := wait.RebalanceAfterFailure
			// It is busy with a record.
			if m.stateMachine.HoldsHeartbeats() && !m.down && !m.fetchLoop.isHalted() &&
				!s.net.processes[m.node].paused {
				trigger = wait.RebalanceAfterEviction
				m.waits.wasEvictedWhileBusy = true
				m.fetchLoop.isRejected = true
			}
			s.cluster.noteDeparture(m, trigger)
		}
		return out
	})
}

// respondToGroupRequest sends the response to a pending group request. Responses to heartbeats, and
// to joins that wrote a record, wait until the offsets partition is replicated.
func (s *servers) respondToGroupRequest(now sim.Time, group int, r *groups.GroupResponse, wroteRecord bool) {
	g := &s.cluster.consumers.groups[group]
	for k, id := range g.pendingRequests {
		m := &s.net.messages[id]
		call := &s.cluster.consumers.coordinatorCalls[m.groupPayloadID]
		if call.request.Key.Member != r.Key.Member || call.request.Sequence != r.Sequence {
			continue
		}
		g.pendingRequests = append(g.pendingRequests[:k], g.pendingRequests[k+1:]...)
		call.response = *r
		if (r.Kind == groups.GroupHeartbeat || (r.Kind == groups.JoinGroup && wroteRecord)) &&
			(r.Error == groups.NoGroupError || r.Error == groups.RebalanceInProgress) {
			s.respondAfterPendingWrites(now, g, id)
			return
		}
		s.net.replyToRequest(id, msgGroupReply, groupRequestBytes, now)
		return
	}
}

// respondAfterPendingWrites delays a response until the coordinator's earlier records are
// committed, or until offsets.commit.timeout.ms expires (CoordinatorRuntime,
// CoordinatorWriteEvent). kgo's log shows this while a dead follower is still in the ISR:
// heartbeats fail after 5 s with COORDINATOR_NOT_AVAILABLE.
func (s *servers) respondAfterPendingWrites(now sim.Time, g *groupState, id msgID) {
	m := &s.net.messages[id]
	m.partitions = append(m.partitions[:0], partitionData{partition: g.offsetsPartition})
	s.awaitOffsetsReplication(now, s.cluster.replicaOnBroker(g.offsetsPartition, int(m.to)), id)
}

// sendDelayedGroupResponse sends a group response that was waiting for the offsets partition to be
// replicated.
func (s *servers) sendDelayedGroupResponse(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	if code := producer.ProduceError(m.partitions[0].errorCode); code != producer.ProduceOK {
		s.cluster.consumers.coordinatorCalls[m.groupPayloadID].response.Error = groupErrorForAppend(code)
	}
	s.net.replyToRequest(id, msgGroupReply, groupRequestBytes, ready)
}

// onCoordinatorElected makes the new leader of an offsets partition the coordinator of that
// partition's groups, and starts loading the partition.
func (s *servers) onCoordinatorElected(now sim.Time, rep *replica) {
	if int(rep.topicIndex) != s.topology.clusterOf(rep.broker).offsetsTopicIndex {
		return
	}
	if !s.net.isServing(rep.broker) {
		return // Wait until the broker has started; onBrokerServing repeats this call if it is still the leader.
	}
	for k := range s.cluster.consumers.groups {
		g := &s.cluster.consumers.groups[k]
		if g.offsetsPartition != rep.partition {
			continue
		}
		if g.coordinator >= 0 {
			g.stateMachine.Crash()
			s.logGroupState(now, k)
		}
		s.failPendingGroupRequests(now, g, rep.broker)
		g.coordinator = rep.broker
		g.stateMachine.BeginLoad()
		g.coordinatorLoadID++
		delay := offsetsLoadFixedTime +
			time.Duration(float64(rep.log.sizeBytes)/offsetsLoadBytesPerSecond*float64(time.Second))
		s.engine.Schedule(now.Add(delay), evGroupLoaded, sim.Entity(k), g.coordinatorLoadID)
	}
}

// onGroupLoaded finishes loading a group's offsets partition and restores the committed offsets from
// its log.
func (s *servers) onGroupLoaded(now sim.Time, group int, load int64) {
	g := &s.cluster.consumers.groups[group]
	if g.coordinatorLoadID != load || g.coordinator < 0 {
		return
	}
	r := s.cluster.replicaOnBroker(g.offsetsPartition, int(g.coordinator))
	for k := range g.committedOffsets {
		g.committedOffsets[k] = -1
	}
	copy(g.committedOffsets, g.importedOffsets)
	for k := range g.sharePartitions {
		g.updateShareOffsets(groupPartitionID(k))
	}
	log := &s.cluster.replicas[r].log
	for _, e := range log.entries {
		b := &s.cluster.batches[e.batch]
		if b.offsetCommitIndex < 0 {
			continue
		}
		if c := &s.cluster.consumers.offsetsTopicRecords[b.offsetCommitIndex]; int(c.groupIndex) == group {
			for _, f := range c.offsets {
				g.committedOffsets[f.groupPartitionIndex] = f.offset
			}
		}
	}
	g.restoreImpliedCommits(log.endOffset)
	if now >= sim.Time(prologueDuration) { // The first coordinator stands for one that has been running.
		s.restartOffsetChecks(now, group)
	}
	s.runCoordinatorStateMachine(now, group,
		func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
			return machine.Load(now, out)
		})
}

// onCoordinatorResigned unloads the groups of an offsets partition whose broker has lost leadership
// or died.
func (s *servers) onCoordinatorResigned(now sim.Time, rep *replica) {
	if int(rep.topicIndex) != s.topology.clusterOf(rep.broker).offsetsTopicIndex {
		return
	}
	for k := range s.cluster.consumers.groups {
		g := &s.cluster.consumers.groups[k]
		if g.offsetsPartition != rep.partition {
			continue
		}
		// Another broker has already become the coordinator, so only fail the pending requests.
		if g.coordinator != rep.broker {
			s.failPendingGroupRequests(now, g, rep.broker)
			continue
		}
		g.coordinatorLoadID++
		if s.net.processes[rep.broker].up {
			s.runCoordinatorStateMachine(now, k,
				func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
					return machine.Unload(out)
				})
		} else {
			g.stateMachine.Crash()
			s.logGroupState(now, k)
		}
		s.failPendingGroupRequests(now, g, rep.broker)
		g.coordinator = -1
	}
}

// failPendingGroupRequests ends the JoinGroup and SyncGroup requests that broker b still holds as a
// former coordinator. A running broker responds with NOT_COORDINATOR when it learns of the change
// (GroupMetadataManager.onUnloaded), which may be after its successor has taken over.
func (s *servers) failPendingGroupRequests(now sim.Time, g *groupState, b nodeID) {
	others := g.pendingRequests[:0]
	for _, id := range g.pendingRequests {
		switch m := &s.net.messages[id]; {
		case m.to != b:
			others = append(others, id)
		case s.net.processes[b].up:
			call := &s.cluster.consumers.coordinatorCalls[m.groupPayloadID]
			call.response = notCoordinatorResponse(&call.request)
			s.net.replyToRequest(id, msgGroupReply, 100, now)
		default:
			s.net.handler.dropMessage(now, id)
		}
	}
	g.pendingRequests = others
}

// appendToOffsetsTopic appends one record to replica r of a __consumer_offsets partition.
func (s *servers) appendToOffsetsTopic(now sim.Time, r replicaID, content commitRecord, bytes int32) {
	c := s.cluster
	index := allocateSlot(&c.consumers.offsetsTopicRecords, &c.consumers.freeOffsetsTopicRecords, 0)
	id := c.allocateBatch()
	c.consumers.offsetsTopicRecords[index] = content
	c.batches[id] = batchState{
		firstRecord:       -1,
		recordCount:       1,
		bytes:             bytes,
		producer:          -1,
		partition:         c.replicas[r].partition,
		offsetCommitIndex: index,
		outcome:           batchFromGroupCoordinator,
	}
	s.logBatchCreated(id)
	s.appendAsLeader(now, r, id)
}

// storeGroupMetadata appends a group metadata record and waits for it to be committed. It returns
// false if the partition cannot accept writes.
func (s *servers) storeGroupMetadata(now sim.Time, group int, e *groups.GroupEffect) bool {
	g := &s.cluster.consumers.groups[group]
	r := s.cluster.replicaOnBroker(g.offsetsPartition, int(g.coordinator))
	rep := &s.cluster.replicas[r]
	if rep.role != roleLeader || !rep.leaderState.HasMinISR() {
		s.onGroupMetadataStored(now, group, e.RecordVersion, groups.CoordinatorNotAvailable)
		return false
	}
	id := s.net.newMessage(msgGroupMetadataWrite, g.coordinator, g.coordinator)
	m := &s.net.messages[id]
	m.groupIndex = int32(group)
	m.groupMetadataVersion = e.RecordVersion
	m.partitions = append(m.partitions, partitionData{partition: g.offsetsPartition})
	s.appendToOffsetsTopic(now, r, commitRecord{groupIndex: int32(group)},
		offsetsBatchOverheadBytes+offsetRecordBytes*e.MemberCount)
	s.awaitOffsetsReplication(now, r, id)
	s.completeReplicaFetches(now)
	return true
}

// awaitOffsetsReplication delays a message until everything appended to replica r is committed, for
// at most offsets.commit.timeout.ms.
func (s *servers) awaitOffsetsReplication(now sim.Time, r replicaID, id msgID) {
	rep := &s.cluster.replicas[r]
	s.awaitHighWatermark(rep, id, 0, rep.log.endOffset, true)
	m := &s.net.messages[id]
	if m.pendingPartitionCount == 0 {
		s.completeDelayedRequest(id, now)
		return
	}
	m.deadline = now.Add(s.topology.clusterOf(rep.broker).Config.OffsetsCommitTimeout)
	s.addToPurgatory(now, int(rep.broker), id)
}

// onGroupMetadataStored passes the result of writing a group metadata record to the coordinator.
func (s *servers) onGroupMetadataStored(now sim.Time, group int, version int32, err groups.GroupError) {
	s.runCoordinatorStateMachine(now, group,
		func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
			return machine.OnStored(now, version, err, out)
		})
}

// onOffsetCommit handles an OffsetCommit request, which is an acks=all write to the offsets topic
// (kafka.md C.3).
func (s *servers) onOffsetCommit(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	i := s.memberOf(m.from)
	group := s.cluster.consumers.members[i].groupIndex
	g := &s.cluster.consumers.groups[group]
	m.errorCode = uint8(groups.NoGroupError)
	var err groups.GroupError
	switch {
	case g.coordinator == m.to:
		request := s.cluster.consumers.coordinatorCalls[m.groupPayloadID].request
		s.runCoordinatorStateMachine(now, group,
			func(machine *groups.Group, out []groups.GroupEffect) []groups.GroupEffect {
				err, out = machine.OnOffsetCommit(now, request, out)
				return out
			})
	case !s.isStaleCoordinator(m.to, group):
		m.errorCode = uint8(groups.NotCoordinator)
		s.completeOffsetsWrite(id, now)
		return
	}
	m = &s.net.messages[id]
	r := s.cluster.replicaOnBroker(g.offsetsPartition, int(m.to))
	rep := &s.cluster.replicas[r]
	if err == groups.NoGroupError && !rep.leaderState.HasMinISR() {
		err = groups.CoordinatorNotAvailable
	}
	if err != groups.NoGroupError {
		m.errorCode = uint8(err)
		s.completeOffsetsWrite(id, now)
		return
	}
	s.preserveOffsetCommitOrder(m)
	content := commitRecord{groupIndex: int32(group)}
	for k := range m.partitions {
		content.offsets = append(content.offsets, partitionOffset{
			m.partitions[k].groupPartition, m.partitions[k].fromOffset,
		})
		m.partitions[k].partition = g.offsetsPartition
	}
	s.appendToOffsetsTopic(now, r, content, offsetsBatchOverheadBytes+offsetRecordBytes*int32(len(m.partitions)))
	s.awaitOffsetsReplication(now, r, id)
	s.completeReplicaFetches(now)
}

// preserveOffsetCommitOrder prevents an older OffsetCommit from overwriting the offsets of a newer
// commit by the same consumer. A real broker handles the requests of a connection in order. The
// commits of a simulated Java consumer, however, travel independently and can overtake each other.
func (s *servers) preserveOffsetCommitOrder(m *message) {
	latest := &s.cluster.consumers.members[s.memberOf(m.from)].latestCommit
	if m.requestNumber > latest.requestNumber {
		latest.requestNumber = m.requestNumber
		latest.partitions = append(latest.partitions[:0], m.partitions...)
		return
	}
	for k := range m.partitions {
		at := slices.IndexFunc(latest.partitions, func(p partitionData) bool {
			return p.groupPartition == m.partitions[k].groupPartition
		})
		if at >= 0 {
			m.partitions[k].fromOffset = latest.partitions[at].fromOffset
		}
	}
}

// An appendedCommit is an OffsetCommit that a coordinator has written to its log.
type appendedCommit struct {
	requestNumber int64
	partitions    []partitionData
}

// completeOffsetsWrite completes an OffsetCommit or the write of a group metadata record. Offsets
// take effect only if the write was committed.
func (s *servers) completeOffsetsWrite(id msgID, ready sim.Time) {
	m := &s.net.messages[id]
	code := groups.GroupError(m.errorCode)
	if len(m.partitions) > 0 && m.partitions[0].errorCode != uint8(producer.ProduceOK) {
		code = groupErrorForAppend(producer.ProduceError(m.partitions[0].errorCode))
	}
	if m.kind == msgGroupMetadataWrite {
		group := int(m.groupIndex)
		version := m.groupMetadataVersion
		s.net.freeMessage(id)
		s.onGroupMetadataStored(ready, group, version, code)
		return
	}
	m.errorCode = uint8(code)
	s.logOffsetCommit(ready, m, code)
	g := &s.cluster.consumers.groups[s.cluster.consumers.members[s.memberOf(m.from)].groupIndex]
	if code == groups.NoGroupError && g.coordinator == m.to {
		for k := range m.partitions {
			g.applyLoggedCommit(m.partitions[k].groupPartition, m.partitions[k].fromOffset)
		}
	}
	s.net.replyToRequest(id, msgOffsetCommitReply, 100, ready)
}

// groupErrorForAppend maps a failed append to the error that the group coordinator returns
// (CoordinatorOperationExceptionHelper).
func groupErrorForAppend(e producer.ProduceError) groups.GroupError {
	if e == producer.ProduceNotLeader {
		return groups.NotCoordinator
	}
	return groups.CoordinatorNotAvailable
}

// onOffsetFetch responds to an OffsetFetch request with the group's committed offsets.
func (s *servers) onOffsetFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	g := &s.cluster.consumers.groups[s.cluster.consumers.members[s.memberOf(m.from)].groupIndex]
	m.errorCode = uint8(groups.NoGroupError)
	if g.coordinator != m.to || g.stateMachine.State() == groups.GroupDead {
		m.errorCode = uint8(groups.NotCoordinator)
	} else if s.hasUnstableOffsets(m) {
		// This code stands in for UNSTABLE_OFFSET_COMMIT; clients retry both errors.
		m.errorCode = uint8(groups.CoordinatorLoading)
	} else {
		for k := range m.partitions {
			m.partitions[k].fromOffset = g.committedOffsets[m.partitions[k].groupPartition]
		}
	}
	s.net.replyToRequest(id, msgOffsetFetchReply, 60+20*int64(len(m.partitions)), now)
}
