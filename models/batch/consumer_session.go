package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// kgoReloadWait is how long a partition waits whose position could not be validated or
// listed, whatever the error (consumer.go listOrEpoch).
const kgoReloadWait = time.Second

// A validation is how far a kgo member is with asking a leader that is new to it
// whether the log still holds what it has consumed (OffsetForLeaderEpoch, KIP-320).
// The partition is not fetched before.
type validation uint8

const (
	validated validation = iota
	validationDue
	validationAsked  // the request is under way
	validationPaused // it failed
)

// moveCursor takes over what a kgo member hears of a partition's leader, and reports
// whether that ends its session (topics_and_partitions.go migrateCursorTo).
func (m *memberState) moveCursor(flat int32, leader nodeID, epoch kafka.LeaderEpoch) bool {
	known := m.leader[flat] >= 0
	if known && m.leader[flat] == leader && m.epoch[flat] == epoch {
		return false
	}
	m.leader[flat], m.epoch[flat] = leader, epoch
	if at := m.slot[flat]; known && at >= 0 {
		m.owned[at].mustValidate()
	}
	return known
}

// mustValidate has a position validated, if there is one. It has an epoch to be validated
// with whether it was consumed up to, committed, or found by ListOffsets.
func (o *ownedPartition) mustValidate() {
	if o.fetch >= 0 {
		o.validation = validationDue
	}
}

// restartSession ends a kgo member's consumer session and begins another, as for every
// change of a leader, whichever partition's (consumer.go stopSession, startNewSession):
// fetches under way are cancelled with their connections, fetched data that the
// application has not got is dropped, back-offs and pauses end.
func (cl *clients) restartSession(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range m.sources {
		s := &m.sources[b]
		if s.inFlight {
			s.inFlight, s.session, s.peer.inc = false, 0, notConnected
		}
		s.retryAt = min(s.retryAt, now)
	}
	for _, c := range m.buffered[m.head:] {
		cl.freeChunk(c)
	}
	m.buffered, m.head = m.buffered[:0], 0
	for k := range m.owned {
		o := &m.owned[k]
		o.asked, o.buffered, o.retryAt = -1, 0, min(o.retryAt, now)
		if o.fetch >= 0 {
			o.fetch, o.lastEpoch = o.taken, o.takenEpoch
		}
		if o.validation != validated {
			o.validation = validationDue
		}
	}
}

// validate has positions validated that are due. kgo looks for newer metadata first, if
// what it has is not young: the answer sends them (consumer.go listOrEpoch).
func (cl *clients) validate(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	if now < m.metadata.answered.Add(m.config.Config.MetadataMinAge) {
		cl.sendValidations(now, i)
		return
	}
	for k := range m.owned {
		if m.owned[k].validation == validationDue {
			cl.wantMetadata(now, i, refreshIfOld)
			return
		}
	}
}

// sendValidations asks each leader, one request a broker.
func (cl *clients) sendValidations(now sim.Time, i memberID) {
	m := &cl.cluster.consumers.members[i]
	for b := range nodeID(cl.plan.brokers) {
		id := noMessage
		for k := range m.owned {
			o := &m.owned[k]
			if o.validation != validationDue || m.leader[o.flat] != b {
				continue
			}
			if id == noMessage {
				id = cl.net.newMessage(msgValidate, m.node, b)
				cl.net.tickets++
			}
			o.validation, o.ticket = validationAsked, cl.net.tickets
			msg := &cl.net.messages[id]
			msg.parts = append(msg.parts, part{partition: o.partition, flat: o.flat, epoch: m.epoch[o.flat]})
		}
		if id == noMessage {
			continue
		}
		msg := &cl.net.messages[id]
		msg.number = cl.net.tickets
		msg.bytes = 60 + 30*int64(len(msg.parts))
		cl.net.board(id, cl.peerConnection(now, m, b))
		to := cl.reach(now, m.node, b, &m.kgo.peers[b])
		msg.toInc, msg.dial = to.inc, to.dial
		cl.engine.Schedule(now.Add(to.patience), evMemberValidate, m.node, msg.number)
		cl.net.send(id, to.ready)
	}
}

// onValidate is a broker looking whether it leads what it is asked about, in the epoch
// that the client knows (KafkaApis.handleOffsetForLeaderEpochRequest). Where its log
// has diverged, the fetch that follows tells.
func (cl *clients) onValidate(now sim.Time, id msgID) {
	m := &cl.net.messages[id]
	for k := range m.parts {
		cl.servers.ledFor(&m.parts[k], int(m.to))
	}
	cl.net.reply(id, msgValidated, 60+30*int64(len(m.parts)), now)
}

// onValidated takes the answer to the member.
func (cl *clients) onValidated(now sim.Time, id msgID) {
	msg := &cl.net.messages[id]
	i, ticket := cl.memberOf(msg.to), msg.number
	m := &cl.cluster.consumers.members[i]
	m.kgo.peers[msg.from].used = now
	for k := range msg.parts {
		at := m.slot[msg.parts[k].flat]
		if at < 0 || m.owned[at].ticket != ticket || m.owned[at].validation != validationAsked {
			continue
		}
		if msg.parts[k].code == fetchOK {
			m.owned[at].validation = validated
		}
	}
	cl.net.free(id)
	cl.validationFailed(now, i, ticket)
	cl.tryConsume(now, i)
}

// validationFailed lets the partitions of a request wait that it has not validated.
func (cl *clients) validationFailed(now sim.Time, i memberID, ticket int64) {
	m := &cl.cluster.consumers.members[i]
	failed := false
	for k := range m.owned {
		if o := &m.owned[k]; o.ticket == ticket && o.validation == validationAsked {
			o.validation, failed = validationPaused, true
		}
	}
	if failed {
		cl.engine.Schedule(now.Add(kgoReloadWait), evMemberValidate, m.node, ticket)
	}
}

// onMemberValidate is the end of a pause after a validation that failed, or of the
// patience with one.
func (cl *clients) onMemberValidate(now sim.Time, i memberID, ticket int64) {
	m := &cl.cluster.consumers.members[i]
	if m.down {
		return
	}
	paused := false
	for k := range m.owned {
		if o := &m.owned[k]; o.ticket == ticket && o.validation == validationPaused {
			o.validation, paused = validationDue, true
		}
	}
	if paused {
		cl.validate(now, i)
		return
	}
	cl.validationFailed(now, i, ticket)
}

// franzGo says whether a member is a kgo client.
func (m *memberState) franzGo() bool { return m.config.Client == scenario.FranzGo }
