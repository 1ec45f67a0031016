package batch

import (
	"strconv"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// entityName returns a name such as "broker/2", which identifies an entity's random streams.
func entityName(kind string, number int) string { return kind + "/" + strconv.Itoa(number) }

// handleMessage passes a message to its handler once the receiver has spent the CPU time for it.
func (w *world) handleMessage(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	if p := &w.net.processes[m.to]; !p.up || p.incarnation != m.toIncarnation {
		w.dropMessage(now, id)
		return
	}
	switch m.kind { //nolint:exhaustive // handleInfrequentMessage handles the other kinds
	case msgProduce:
		w.servers.onProduce(now, id)
	case msgProduceReply:
		w.clients.onProduceReply(now, id)
	case msgReplicaFetch:
		w.servers.onReplicaFetch(now, id)
	case msgReplicaFetchReply:
		w.servers.onReplicaFetchResponse(now, id)
	case msgConsumerFetch:
		w.servers.onConsumerFetch(now, id)
	case msgConsumerFetchReply:
		w.clients.onConsumerFetchReply(now, id)
	default:
		w.handleInfrequentMessage(now, id)
	}
}

func (w *world) handleInfrequentMessage(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	switch m.kind { //nolint:exhaustive // handleMessage handles the frequent kinds
	case msgMetadata:
		w.clients.onMetadataRequest(now, id)
	case msgMetadataReply:
		w.clients.onMetadataReply(now, id)
	case msgValidateOffset:
		w.clients.onValidationRequest(now, id)
	case msgValidateOffsetReply:
		w.clients.onValidationResponse(now, id)
	case msgConnect:
		w.net.replyToRequest(id, msgConnected, 80, now)
	case msgConnected:
		w.clients.onConnected(now, id)
	case msgGroupRequest:
		w.servers.onGroupRequest(now, id)
	case msgGroupReply:
		w.clients.onGroupReply(now, id)
	case msgOffsetCommit:
		w.servers.onOffsetCommit(now, id)
	case msgOffsetCommitReply:
		w.clients.onCommitReply(now, id)
	case msgOffsetFetch:
		w.servers.onOffsetFetch(now, id)
	case msgOffsetFetchReply:
		w.clients.onOffsetFetchReply(now, id)
	case msgControllerRequest:
		w.servers.onControllerRequest(now, id)
	case msgControllerReply:
		w.servers.onControllerResponse(now, id)
	case msgLeaderChange:
		w.servers.onLeaderChangeStep(now, id)
	default:
		panic("batch: a message of kind " + strconv.Itoa(int(m.kind)))
	}
}

// advanceMessageToNextStage moves a message to its next stage inside a process. It drops the message if the
// process has died or restarted in the meantime.
func (w *world) advanceMessageToNextStage(now sim.Time, id msgID, kind sim.Kind) {
	m := &w.net.messages[id]
	node := m.to
	inc := m.toIncarnation
	if kind == evSendResponse || kind == evClientSend {
		node = m.from
		inc = m.fromIncarnation
	}
	if p := &w.net.processes[node]; !p.up || p.incarnation != inc {
		w.dropMessage(now, id)
		return
	}
	switch kind {
	case evTakeRequestFromSocket:
		w.net.receiveAtBroker(now, id)
	case evNetworkThreadRead:
		w.net.runNetworkThread(now, id)
	case evPassRequestToIOThread:
		w.net.runIOThread(now, id)
	case evSendResponse:
		w.net.sendResponse(now, id)
	case evClientSend:
		w.net.sendFromClient(now, id)
	case evClientReceive:
		w.net.receiveAtClient(now, id)
	}
}

// dropMessage disposes of a message that will never be read because its sender or receiver is gone.
// The node that is waiting for it detects the loss through its own timeout.
func (w *world) dropMessage(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	switch m.kind { //nolint:exhaustive // other messages only need to be released
	case msgControllerRequest, msgControllerReply:
		// The controller's host is gone, so the broker keeps trying to connect until the connection
		// setup timeout of 10 s ± 20 % expires (kafka.md J.9).
		wait := w.net.latencyRNGs[m.rngIndex].UniformDuration(connectionSetupTimeout*8/10, connectionSetupTimeout*12/10)
		w.engine.Schedule(now.Add(wait), evControllerUnreachable, m.from, int64(id))
	default:
		w.net.pathOfFetch(m).enter(now, stageDeadConnection)
		w.releaseMessage(id)
	}
}

// onGroupConnectionReset handles a reset of a member's connection to its coordinator, or to the
// broker that it sent FindCoordinator to.
func (w *world) onGroupConnectionReset(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	i := w.memberOf(m.from)
	node := m.from
	isFindCoordinator := m.requestSubtype == groupFindCoordinator && m.kind == msgGroupRequest
	number := m.requestNumber
	w.servers.freeGroupMessage(id)
	if isFindCoordinator {
		w.engine.Schedule(now.Add(w.cluster.consumers.members[i].config.Config.RetryBackoff), evFindCoordinatorRetry,
			node, number)
		return
	}
	w.clients.onCoordinatorLost(now, i)
}

// releaseMessage frees a message of any kind. For a group coordinator request or response, it also
// frees the attached payload.
func (w *world) releaseMessage(id msgID) {
	switch w.net.messages[id].kind { //nolint:exhaustive // other messages have no attached state to free
	case msgGroupRequest, msgGroupReply, msgOffsetCommit, msgOffsetCommitReply:
		w.servers.freeGroupMessage(id)
	default:
		w.net.freeMessage(id)
	}
}

// onConnectionReset notifies the sender of a message that its connection was reset.
func (w *world) onConnectionReset(now sim.Time, id msgID) {
	m := &w.net.messages[id]
	if p := &w.net.processes[m.from]; !p.up || p.incarnation != m.fromIncarnation {
		w.releaseMessage(id)
		return
	}
	node := m.from
	peer := m.to
	inc := m.toIncarnation
	switch m.kind { //nolint:exhaustive // other messages are responses to a peer that is down
	case msgProduce:
		w.net.freeMessage(id)
		w.clients.onClientConnReset(now, node, peer, inc)
	case msgConnect:
		attempt := m.requestNumber
		w.net.freeMessage(id)
		w.clients.onConnectFailed(now, node, peer, attempt, producer.ConnectionRefused)
	case msgReplicaFetch:
		f := m.fetcher
		requestNumber := m.requestNumber
		w.net.freeMessage(id)
		if s := &w.net.fetchers[f]; s.requestInFlight && int64(s.requestNumber) == requestNumber {
			w.servers.failFetcher(now, f, w.topology.clusterOf(node).Config.ReplicaFetchBackoff)
		}
	case msgConsumerFetch:
		i := w.memberOf(node)
		requestNumber := m.requestNumber
		w.net.freeMessage(id)
		if s := &w.cluster.consumers.members[i].fetchStateByBroker[peer]; s.inFlight && s.requestID == requestNumber {
			w.clients.onConsumerFetchFailed(now, i, peer)
		}
	case msgMetadata:
		number := m.requestNumber
		sharesConnection := m.conn >= 0 && int(node) < w.topology.firstMemberNode
		w.net.freeMessage(id)
		if sharesConnection { // The metadata request shared its connection with produce requests, so fail those too.
			w.clients.onClientConnReset(now, node, peer, inc)
			return
		}
		w.clients.onMetadataFailed(now, node, number)
	case msgValidateOffset:
		i := w.memberOf(node)
		ticket := m.requestNumber
		w.net.freeMessage(id)
		w.cluster.consumers.members[i].kgo.conns[peer].incarnation = notConnected
		w.clients.scheduleValidationRetry(now, i, ticket)
	case msgGroupRequest, msgOffsetCommit:
		w.onGroupConnectionReset(now, id)
	case msgOffsetFetch:
		w.net.freeMessage(id)
		w.clients.onCoordinatorLost(now, w.memberOf(node))
	case msgControllerRequest:
		w.servers.onControllerRequestLost(id)
	default:
		w.releaseMessage(id) // Free the response, because the client that it was meant for no longer exists.
	}
}
