package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
)

// hasBrokerExited reports whether incarnation inc of broker b has exited in a way that the client
// on node can detect: the broker's machine is reachable, closes existing connections and rejects
// new ones.
func (cl *clients) hasBrokerExited(node, b nodeID, inc incarnation) bool {
	p := &cl.net.processes[b]
	return p.hostUp && (!p.up || p.incarnation != inc) && cl.net.canReach(b, node)
}

// sendGroupRequest sends a consumer's group request to its current coordinator. It does nothing if
// the coordinator is unknown.
func (cl *clients) sendGroupRequest(now sim.Time, i memberID, r *groups.GroupRequest) {
	m := &cl.cluster.consumers.members[i]
	if m.coordinator < 0 {
		return
	}
	call := cl.servers.newGroupPayload()
	cl.cluster.consumers.coordinatorCalls[call] = coordinatorCall{request: *r}
	id := cl.net.newMessage(msgGroupRequest, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	msg.requestSubtype = groupMembershipRequest
	msg.groupPayloadID = call
	msg.bytes = groupRequestBytes
	cl.addressToCoordinator(m, msg)
	// franz-go sends JoinGroup and SyncGroup on a separate connection
	if r.Kind != groups.JoinGroup && r.Kind != groups.SyncGroup {
		cl.attachToKgoConn(now, i, id)
	}
	m.groupRequestCount++
	msg.requestNumber = m.groupRequestCount
	timeout := m.stateMachine.RequestTimeout(r.Kind)
	if msg.connectTimeout > 0 {
		timeout = min(timeout, msg.connectTimeout)
	}
	cl.engine.Schedule(now.Add(timeout), evGroupRequestTimeout, m.node, int64(r.Sequence))
	cl.net.send(id, now)
}

// fetchCommittedOffsets sends an OffsetFetch request for the consumer's partitions that have no
// position yet.
func (cl *clients) fetchCommittedOffsets(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if m.share != nil {
		cl.sendShareRequests(now, i) // The partition leaders track the position of a share group.
		return
	}
	if m.coordinator < 0 {
		return
	}
	id := cl.net.newMessage(msgOffsetFetch, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.fetchOffset == positionUnknown {
			msg.partitions = append(msg.partitions, partitionData{
				groupPartition: o.groupPartitionIndex, kafkaProducerID: o.assignmentID,
			})
		}
	}
	if len(msg.partitions) == 0 {
		cl.net.freeMessage(id)
		return
	}
	cl.addressToCoordinator(m, msg)
	cl.attachToKgoConn(now, i, id)
	msg.bytes = 100 + 20*int64(len(msg.partitions))
	cl.net.send(id, now)
}

// commitPositions sends an OffsetCommit for the positions that changed since the last commit. It
// returns the request's ID, or 0 if nothing was sent. If awaited is true, the caller waits for the
// response, so a request timeout is scheduled.
func (cl *clients) commitPositions(now sim.Time, i memberID, awaited bool) int64 {
	m := &cl.cluster.consumers.members[i]
	request, err := m.stateMachine.CommitRequest()
	if err != groups.NoGroupError || m.coordinator < 0 || m.dropsCommits {
		return 0
	}
	m.dropAutoCommit()
	parts := m.appendUncommittedPositions(cl.cluster.consumers.commitPartitionsBuffer[:0])
	cl.cluster.consumers.commitPartitionsBuffer = parts
	if len(parts) == 0 {
		return 0
	}
	m.librdkafka.unansweredPositions = m.librdkafka.unansweredPositions[:0] // This commit supersedes them.
	for k := range parts {
		m.ownedPartitions[m.ownedIndexByPartition[parts[k].groupPartition]].committedOffset = parts[k].fromOffset
	}
	requestID := cl.sendCommit(now, i, &request, parts)
	if awaited {
		m.calls.commitSentAt = now
		m.calls.coordinator = m.coordinator
		m.calls.followsHeartbeat = m.stateMachine.HasUnansweredHeartbeat()
		cl.engine.Schedule(now.Add(m.stateMachine.RequestTimeout(groups.OffsetCommit)), evCommitTimeout, m.node,
			requestID)
	}
	return requestID
}

// sendCommit sends an OffsetCommit to the consumer's coordinator, which must be known, and returns
// the request's ID.
func (cl *clients) sendCommit(now sim.Time, i memberID, request *groups.GroupRequest, parts []partitionData) int64 {
	m := &cl.cluster.consumers.members[i]
	id := cl.net.newMessage(msgOffsetCommit, m.node, m.coordinator)
	msg := &cl.net.messages[id]
	msg.partitions = append(msg.partitions, parts...)
	cl.net.lastRequestID++
	call := cl.servers.newGroupPayload()
	cl.cluster.consumers.coordinatorCalls[call] = coordinatorCall{request: *request}
	msg.groupPayloadID = call
	msg.requestNumber = cl.net.lastRequestID
	cl.addressToCoordinator(m, msg)
	msg.bytes = groupRequestBytes + 20*int64(len(msg.partitions))
	cl.attachToKgoConn(now, i, id)
	requestID := cl.net.lastRequestID
	cl.sendOrHoldCommit(now, m, id)
	return requestID
}

// closeUnlistedFetchConns closes a franz-go consumer's idle fetch connections to brokers that are
// missing from the metadata sent by metadataBroker (client.go updateBrokers, stopForever).
func (cl *clients) closeUnlistedFetchConns(m *memberState, metadataBroker nodeID) {
	for b := range cl.topology.clusterOf(metadataBroker).brokerNodes() {
		if s := &m.fetchStateByBroker[b]; !s.inFlight && !cl.isBrokerInMetadata(metadataBroker, b) {
			s.conn.incarnation = notConnected
		}
	}
}
