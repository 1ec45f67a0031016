package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoOffsetLookupRetryDelay is how long franz-go waits before it retries a failed ListOffsets or
// OffsetForLeaderEpoch request for a partition, whatever the error (consumer.go listOrEpoch).
const kgoOffsetLookupRetryDelay = time.Second

// A positionValidationState is the progress of a franz-go consumer's check that a new leader's log
// still contains the records already consumed (OffsetForLeaderEpoch, KIP-320). The partition is not
// fetched until the check succeeds.
type positionValidationState uint8

const (
	positionValidated positionValidationState = iota
	validationDue
	validationInFlight // the OffsetForLeaderEpoch request is in flight
	validationBackoff  // the OffsetForLeaderEpoch request failed and will be retried after a backoff
)

// updateKgoPartitionLeader updates a franz-go consumer's leader and epoch for a partition, and reports whether
// the change restarts its consumer session (topics_and_partitions.go migrateCursorTo).
func (m *memberState) updateKgoPartitionLeader(groupPartition int32, leader nodeID, epoch kafka.LeaderEpoch) bool {
	known := m.leaderByPartition[groupPartition] >= 0
	if known && m.leaderByPartition[groupPartition] == leader && m.leaderEpochs[groupPartition] == epoch {
		return false
	}
	m.leaderByPartition[groupPartition] = leader
	m.leaderEpochs[groupPartition] = epoch
	if at := m.ownedIndexByPartition[groupPartition]; known && at >= 0 {
		m.ownedPartitions[at].requireValidation()
	}
	return known
}

// requireValidation marks the partition's position to be checked for log truncation
// (OffsetForLeaderEpoch). It does nothing if the position is not an offset yet. Every offset has a
// leader epoch to check, whether it came from consuming, from a commit or from ListOffsets.
func (o *ownedPartition) requireValidation() {
	if o.fetchOffset >= 0 {
		o.positionValidation = validationDue
	}
}

// restartKgoConsumerSession restarts a franz-go consumer session, which happens whenever any partition changes
// leader (consumer.go stopSession, startNewSession). Fetches in flight are cancelled and their
// connections closed, buffered data is dropped, and all backoffs end.
func (cl *clients) restartKgoConsumerSession(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range m.fetchStateByBroker {
		s := &m.fetchStateByBroker[b]
		if s.inFlight {
			s.inFlight = false
			s.requestID = 0
			s.conn.incarnation = notConnected
		}
		s.nextFetchAt = min(s.nextFetchAt, now)
	}
	for _, c := range m.fetchBuffer[m.fetchBufferHead:] {
		cl.releaseFetchResponse(c.fetchResponseID)
	}
	m.fetchBuffer = m.fetchBuffer[:0]
	m.fetchBufferHead = 0
	for k := range m.ownedPartitions {
		o := &m.ownedPartitions[k]
		o.pendingFetchBroker = -1
		o.bufferedChunkCount = 0
		o.nextFetchAt = min(o.nextFetchAt, now)
		if o.fetchOffset >= 0 {
			o.fetchOffset = o.polledOffset
			o.fetchedEpoch = o.polledEpoch
		}
		if o.positionValidation != positionValidated {
			o.positionValidation = validationDue
		}
	}
}

// validatePositions starts the OffsetForLeaderEpoch checks that are due for a consumer's
// partitions. If the consumer's metadata is older than metadata_min_age, franz-go refreshes it
// first and sends the checks when the response arrives (consumer.go listOrEpoch).
func (cl *clients) validatePositions(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if now < m.metadata.lastResponseAt.Add(m.config.Config.MetadataMinAge) {
		cl.sendPositionValidations(now, i)
		return
	}
	for k := range m.ownedPartitions {
		if m.ownedPartitions[k].positionValidation == validationDue {
			cl.refreshMetadata(now, i, refreshMetadataIfOld)
			return
		}
	}
}

// sendPositionValidations sends one OffsetForLeaderEpoch request to each leader of a partition whose
// validation is due.
func (cl *clients) sendPositionValidations(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range cl.topology.clusterOf(m.node).brokerNodes() {
		id := noMessage
		for k := range m.ownedPartitions {
			o := &m.ownedPartitions[k]
			if o.positionValidation != validationDue || m.leaderByPartition[o.groupPartitionIndex] != b {
				continue
			}
			if id == noMessage {
				id = cl.net.newMessage(msgValidateOffset, m.node, b)
				cl.net.lastRequestID++
			}
			o.positionValidation = validationInFlight
			o.validationID = cl.net.lastRequestID
			msg := &cl.net.messages[id]
			msg.partitions = append(msg.partitions, partitionData{
				partition:      o.partition,
				groupPartition: o.groupPartitionIndex,
				leaderEpoch:    m.leaderEpochs[o.groupPartitionIndex],
			})
		}
		if id == noMessage {
			continue
		}
		msg := &cl.net.messages[id]
		msg.requestNumber = cl.net.lastRequestID
		msg.bytes = 60 + 30*int64(len(msg.partitions))
		cl.net.attachToConnection(id, cl.kgoConnID(now, m, b))
		to := cl.getOrOpenKgoConn(now, m.node, b, &m.kgo.conns[b])
		msg.toIncarnation = to.incarnation
		msg.connectTimeout = to.dialTimeout
		cl.engine.Schedule(now.Add(to.requestTimeout), evOffsetValidationTimer, m.node, msg.requestNumber)
		cl.net.send(id, to.readyAt)
	}
}

// onValidationRequest handles an OffsetForLeaderEpoch request at a broker, which checks that it
// leads each partition in the client's epoch (KafkaApis.handleOffsetForLeaderEpochRequest). In this
// model, a diverged log is reported by the following fetch.
func (cl *clients) onValidationRequest(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	for k := range m.partitions {
		cl.servers.leaderForFetch(&m.partitions[k], int(m.to))
	}
	cl.net.replyToRequest(id, msgValidateOffsetReply, 60+30*int64(len(m.partitions)), now)
}

// onValidationResponse handles an OffsetForLeaderEpoch response at a consumer.
func (cl *clients) onValidationResponse(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i := cl.memberOf(msg.to)
	requestID := msg.requestNumber
	m := &cl.cluster.consumers.members[i]
	m.kgo.conns[msg.from].lastUsedAt = now
	for k := range msg.partitions {
		at := m.ownedIndexByPartition[msg.partitions[k].groupPartition]
		if at < 0 || m.ownedPartitions[at].validationID != requestID ||
			m.ownedPartitions[at].positionValidation != validationInFlight {
			continue
		}
		if msg.partitions[k].errorCode == fetchOK {
			m.ownedPartitions[at].positionValidation = positionValidated
		}
	}
	cl.net.freeMessage(id)
	cl.scheduleValidationRetry(now, i, requestID)
	cl.maybeFetch(now, i)
}

// scheduleValidationRetry schedules a retry for the partitions that the given request failed to
// validate.
func (cl *clients) scheduleValidationRetry(now sim.Time, i memberID, requestID int64) {
	m := &cl.cluster.consumers.members[i]
	failed := false
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.validationID == requestID && o.positionValidation == validationInFlight {
			o.positionValidation = validationBackoff
			failed = true
		}
	}
	if failed {
		cl.engine.Schedule(now.Add(kgoOffsetLookupRetryDelay), evOffsetValidationTimer, m.node, requestID)
	}
}

// onValidationTimer handles either the end of the backoff after a failed validation or the timeout
// of a validation request.
func (cl *clients) onValidationTimer(now sim.Time, i memberID, requestID int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	wasBackingOff := false
	for k := range m.ownedPartitions {
		if o := &m.ownedPartitions[k]; o.validationID == requestID && o.positionValidation == validationBackoff {
			o.positionValidation = validationDue
			wasBackingOff = true
		}
	}
	if wasBackingOff {
		cl.validatePositions(now, i)
		return
	}
	cl.scheduleValidationRetry(now, i, requestID)
}
