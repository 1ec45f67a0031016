package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoReloadWait is how long franz-go waits before it retries a partition whose position could not
// be validated or listed, whatever the error (consumer.go listOrEpoch).
const kgoReloadWait = time.Second

// A validationState is the progress of a franz-go consumer's check that a new leader's log still
// contains what it has consumed (OffsetForLeaderEpoch, KIP-320). The partition is not fetched until
// the check succeeds.
type validationState uint8

const (
	validated validationState = iota
	validationDue
	validationInFlight // the OffsetForLeaderEpoch request is in flight
	validationBackoff  // the request failed and will be retried
)

// moveCursor updates a franz-go consumer's leader and epoch for a partition, and reports whether
// the change restarts its consumer session (topics_and_partitions.go migrateCursorTo).
func (m *memberState) moveCursor(flat int32, leader nodeID, epoch kafka.LeaderEpoch) bool {
	known := m.leaders[flat] >= 0
	if known && m.leaders[flat] == leader && m.leaderEpochs[flat] == epoch {
		return false
	}
	m.leaders[flat], m.leaderEpochs[flat] = leader, epoch
	if at := m.ownedIndex[flat]; known && at >= 0 {
		m.owned[at].requireValidation()
	}
	return known
}

// requireValidation marks the partition's position, if it has one, for validation. Every position
// has a leader epoch to validate, whether it came from consuming, from a commit or from
// ListOffsets.
func (o *ownedPartition) requireValidation() {
	if o.fetchOffset >= 0 {
		o.validation = validationDue
	}
}

// restartSession restarts a franz-go consumer session, which happens whenever any partition changes
// leader (consumer.go stopSession, startNewSession). Fetches in flight are cancelled and their
// connections closed, buffered data is dropped, and all backoffs end.
func (cl *clients) restartSession(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range m.fetchSources {
		s := &m.fetchSources[b]
		if s.inFlight {
			s.inFlight, s.requestID, s.conn.incarnation = false, 0, notConnected
		}
		s.retryAt = min(s.retryAt, now)
	}
	for _, c := range m.fetchBuffer[m.bufferHead:] {
		cl.freeChunk(c)
	}
	m.fetchBuffer, m.bufferHead = m.fetchBuffer[:0], 0
	for k := range m.owned {
		o := &m.owned[k]
		o.fetchingFrom, o.bufferedChunks, o.retryAt = -1, 0, min(o.retryAt, now)
		if o.fetchOffset >= 0 {
			o.fetchOffset, o.fetchedEpoch = o.polledOffset, o.polledEpoch
		}
		if o.validation != validated {
			o.validation = validationDue
		}
	}
}

// validatePositions starts the validations that are due. If its metadata is older than
// metadata_min_age, franz-go refreshes it first and sends the validations when the response arrives
// (consumer.go listOrEpoch).
func (cl *clients) validatePositions(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if now < m.metadata.lastResponseAt.Add(m.config.Config.MetadataMinAge) {
		cl.sendValidations(now, i)
		return
	}
	for k := range m.owned {
		if m.owned[k].validation == validationDue {
			cl.refreshMetadata(now, i, refreshIfOld)
			return
		}
	}
}

// sendValidations sends one OffsetForLeaderEpoch request to each leader of a partition whose
// validation is due.
func (cl *clients) sendValidations(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range nodeID(cl.topology.brokerCount) {
		id := noMessage
		for k := range m.owned {
			o := &m.owned[k]
			if o.validation != validationDue || m.leaders[o.flatPartition] != b {
				continue
			}
			if id == noMessage {
				id = cl.net.newMessage(msgValidateOffset, m.node, b)
				cl.net.lastTicket++
			}
			o.validation, o.validationID = validationInFlight, cl.net.lastTicket
			msg := &cl.net.messages[id]
			msg.parts = append(msg.parts, partitionData{partition: o.partition, groupPartition: o.flatPartition, leaderEpoch: m.leaderEpochs[o.flatPartition]})
		}
		if id == noMessage {
			continue
		}
		msg := &cl.net.messages[id]
		msg.requestNumber = cl.net.lastTicket
		msg.bytes = 60 + 30*int64(len(msg.parts))
		cl.net.attachToConnection(id, cl.kgoConnID(now, m, b))
		to := cl.useKgoConn(now, m.node, b, &m.kgo.conns[b])
		msg.toIncarnation, msg.connectTimeout = to.incarnation, to.dialTimeout
		cl.engine.Schedule(now.Add(to.requestTimeout), evValidationTimer, m.node, msg.requestNumber)
		cl.net.send(id, to.readyAt)
	}
}

// onValidationRequest handles an OffsetForLeaderEpoch request at a broker, which checks that it
// leads each partition in the client's epoch (KafkaApis.handleOffsetForLeaderEpochRequest). In this
// model, a diverged log is reported by the following fetch.
func (cl *clients) onValidationRequest(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	for k := range m.parts {
		cl.servers.leaderForFetch(&m.parts[k], int(m.to))
	}
	cl.net.reply(id, msgValidateOffsetReply, 60+30*int64(len(m.parts)), now)
}

// onValidationResponse handles an OffsetForLeaderEpoch response at a consumer.
func (cl *clients) onValidationResponse(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i, ticket := cl.memberOf(msg.to), msg.requestNumber
	m := &cl.cluster.consumers.members[i]
	m.kgo.conns[msg.from].lastUsedAt = now
	for k := range msg.parts {
		at := m.ownedIndex[msg.parts[k].groupPartition]
		if at < 0 || m.owned[at].validationID != ticket || m.owned[at].validation != validationInFlight {
			continue
		}
		if msg.parts[k].errorCode == fetchOK {
			m.owned[at].validation = validated
		}
	}
	cl.net.freeMessage(id)
	cl.backOffValidations(now, i, ticket)
	cl.maybeFetch(now, i)
}

// backOffValidations schedules a retry for the partitions that the given request failed to
// validate.
func (cl *clients) backOffValidations(now sim.Time, i memberID, ticket int64) {
	m := &cl.cluster.consumers.members[i]
	failed := false
	for k := range m.owned {
		if o := &m.owned[k]; o.validationID == ticket && o.validation == validationInFlight {
			o.validation, failed = validationBackoff, true
		}
	}
	if failed {
		cl.engine.Schedule(now.Add(kgoReloadWait), evValidationTimer, m.node, ticket)
	}
}

// onValidationTimer handles either the end of the backoff after a failed validation or the timeout
// of a validation request.
func (cl *clients) onValidationTimer(now sim.Time, i memberID, ticket int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	paused := false
	for k := range m.owned {
		if o := &m.owned[k]; o.validationID == ticket && o.validation == validationBackoff {
			o.validation, paused = validationDue, true
		}
	}
	if paused {
		cl.validatePositions(now, i)
		return
	}
	cl.backOffValidations(now, i, ticket)
}

// isFranzGo reports whether the consumer uses the franz-go client.
func (m *memberState) isFranzGo() bool { return m.config.Client == scenario.FranzGo }
