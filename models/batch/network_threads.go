package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/sim"
)

// receiveAtBroker handles a message that a broker's NIC has delivered. A client connection is muted from
// the start of a request until its response is sent (core/.../network/SocketServer.scala). Other
// messages wait only for the CPU.
func (n *network) receiveAtBroker(now sim.Time, id msgID) {
	m := &n.messages[id]
	if p := &n.processes[m.to]; p.paused {
		p.deferredEvents = append(p.deferredEvents, sim.Event{
			Kind: evTakeRequestFromSocket, Entity: m.to, Arg: int64(id),
		})
		return
	}
	if m.conn >= 0 {
		if n.holdRequestIfMuted(now, id) {
			return
		}
		if m.trace != nil {
			m.trace.activeAt = now
		}
		if wait := n.requestReadDelay(now, m) + n.senderDelay(m); wait > 0 {
			n.traceDelay(m, now, now.Add(wait), stageSocketBuffer, m.to)
			n.engine.Schedule(now.Add(wait), evNetworkThreadRead, m.to, int64(id))
			return
		}
	}
	n.runNetworkThread(now, id)
}

// Each thread reserves CPU time only when the message reaches it. Reserving time in advance would
// leave a core idle that other work could have used.

// mayDelayThreads reports whether anything but their own queues can keep the threads of broker b from starting
// work now.
func (m *machines) mayDelayThreads(now sim.Time, b int) bool {
	return m.hasSharedCPU(nodeID(b)) || m.jvmHeaps[b].isPaused(now)
}

// deferIfThreadCannotRun postpones a message's event until broker b has finished its GC pause or has a free
// core, and reports whether it did. It may be called only if mayDelayThreads is true.
func (n *network) deferIfThreadCannotRun(now sim.Time, b int, id msgID, kind sim.Kind) bool {
	heap := &n.machines.jvmHeaps[b]
	if !heap.isPaused(now) {
		return n.enqueueIfCPUBusy(now, b, id, kind, nodeID(b))
	}
	// Revoke the CPU core, so that the message queues for one again after the GC pause.
	n.messages[id].wasGrantedCPUCore = false
	n.traceCPUDelay(&n.messages[id], now, heap.pauseEnd, nodeID(b))
	n.engine.Schedule(heap.pauseEnd, kind, sim.Entity(b), int64(id))
	return true
}

// runNetworkThread hands a received message to the thread that reads it. A response is handled
// entirely by the thread that sent the request, and evHandleMessage follows. A request is read by a
// network thread, and evPassRequestToIOThread follows.
func (n *network) runNetworkThread(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.skipsThreads(now, m) {
		n.handleWithoutThreads(now, id)
		return
	}
	b := int(m.to)
	if n.machines.mayDelayThreads(now, b) && n.deferIfThreadCannotRun(now, b, id, evNetworkThreadRead) {
		return
	}
	wake := n.drawWakeUpDelay(b, m)
	if m.kind == msgReplicaFetchReply || m.kind == msgControllerReply {
		done := n.machines.SpendCPUHandlingResponse(b, now, m.bytes, n.tlsCPUTime(b, m)+n.partitionCPUTime(b, m), wake)
		if m.kind == msgReplicaFetchReply {
			n.traceCPUWork(m, m.to, now)
			n.traceFetchedBytes(m, m.to)
			done = done.Add(n.drawDelayFromTable(n.preparedScenario.replicaFetcherDelayByBroker[b], m.rngIndex))
		}
		n.engine.Schedule(done, evHandleMessage, m.to, int64(id))
		return
	}
	n.engine.Schedule(n.machines.SpendCPUReadingRequest(b, now, m.bytes, n.tlsCPUTime(b, m), wake),
		evPassRequestToIOThread, m.to, int64(id))
	n.traceCPUWork(m, m.to, now)
}

// runIOThread hands a request that has been read to an I/O thread.
func (n *network) runIOThread(now sim.Time, id msgID) {
	m := &n.messages[id]
	b := int(m.to)
	if n.machines.mayDelayThreads(now, b) && n.deferIfThreadCannotRun(now, b, id, evPassRequestToIOThread) {
		return
	}
	if m.kind == msgLeaderChange {
		m.wasGrantedCPUCore = false
		n.engine.Schedule(n.machines.SpendCPUOnLeaderChange(b, now), evHandleMessage, m.to, int64(id))
		return
	}
	n.engine.Schedule(n.machines.SpendCPUHandlingRequest(b, now, m.bytes, n.partitionCPUTime(b, m),
		n.drawWakeUpDelay(b, m)), evHandleMessage, m.to, int64(id))
	n.traceCPUWork(m, m.to, now)
}

// drawWakeUpDelay draws how long an idle thread of broker b takes to start on a message. The delay
// is 0 if the message has waited in the run queue, because its thread is already awake.
func (n *network) drawWakeUpDelay(b int, m *message) time.Duration {
	wake := n.drawDelayFromTable(n.preparedScenario.threadWakeupDelayByBroker[b], m.rngIndex)
	if m.wasGrantedCPUCore {
		m.wasGrantedCPUCore = false
		return 0
	}
	return wake
}

// drawDelayFromTable draws a delay from table, using the given random stream.
func (n *network) drawDelayFromTable(table latencyQuantileTable, stream int32) time.Duration {
	return table.at(n.latencyRNGs[stream].Uint64())
}

// replyToRequest turns a request into its response and sends it no earlier than ready.
func (n *network) replyToRequest(id msgID, kind messageKind, bytes int64, ready sim.Time) {
	m := &n.messages[id]
	m.from, m.to = m.to, m.from
	m.fromIncarnation, m.toIncarnation = m.toIncarnation, m.fromIncarnation
	m.kind = kind
	m.bytes = bytes
	m.sentAt = sim.Never
	m.leftMachineAt = sim.Never
	switch {
	case m.from >= n.brokerCount || m.isControlPlane():
		n.transmitResponse(id, ready)
	case ready > n.engine.Now():
		n.engine.Schedule(ready, evSendResponse, m.from, int64(id))
	default:
		n.sendResponse(ready, id)
	}
}

// sendResponse hands a response to the network thread that sends it.
func (n *network) sendResponse(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.skipsThreads(now, m) {
		n.transmitResponse(id, now)
		return
	}
	b := int(m.from)
	if n.machines.mayDelayThreads(now, b) && n.deferIfThreadCannotRun(now, b, id, evSendResponse) {
		return
	}
	sent := n.machines.SpendCPUSendingResponse(b, now, m.bytes, n.tlsCPUTime(b, m), n.drawWakeUpDelay(b, m))
	n.traceCPUWork(m, m.from, now)
	if m.kind == msgReplicaFetchReply {
		n.traceFetchedBytes(m, m.from)
	}
	n.transmitResponse(id, sent)
}

// transmitResponse makes a response leave its process at the given time and unmutes its connection.
func (n *network) transmitResponse(id msgID, sent sim.Time) {
	m := &n.messages[id]
	if m.kind == msgReplicaFetchReply {
		s := &n.fetchers[m.fetcher]
		s.lastAnsweredRequest = int32(m.requestNumber)
		s.responseSentAt = sent
		s.requestAckDelay += (min(sent.Sub(s.lastFetchAt), tcp.DelayedAck) - s.requestAckDelay) /
			tcp.RTTSmoothingDivisor
	}
	if m.trace != nil {
		m.trace.servedAt = sent
	}
	if m.conn >= 0 {
		n.afterResponseSent(m.conn, sent)
	}
	n.send(id, sent)
}

// isServing reports whether a broker accepts and handles requests.
func (n *network) isServing(b nodeID) bool {
	state := n.brokers[b].state
	return state == brokerRunning || state == brokerStopping
}
