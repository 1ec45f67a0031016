package batch

import (
	"math"
	"sync"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Linux TCP retransmits unacknowledged data after tcp.MinRTO plus the smoothed round-trip time. The
// second retransmission follows after the same interval, because the first is a loss probe that
// does not count toward the backoff. After that the interval doubles each time
// (net/ipv4/tcp_output.c, tcp_schedule_loss_probe and tcp_send_loss_probe; net/ipv4/tcp_timer.c,
// tcp_retransmit_timer).
const (
	tcpRetriesBeforeBackoff = 1
	// tcpOrphanTimeout is how long the kernel retransmits the data of a socket that its process has closed:
	// the sum of the first timeout and 8 doubled ones (net/ipv4/tcp_timer.c, tcp_orphan_retries and
	// retransmits_timed_out). At its next timer, the kernel discards the socket instead.
	tcpOrphanTimeout = (2<<8 - 1) * tcp.MinRTO
)

// A lognormal delay is approximated by latencyQuantileCount equally likely values. Value i is the
// quantile at probability (i+½)/latencyQuantileCount. The largest value is at z = 3.66, so the tail
// is represented down to a probability of 1.2e-4.
const (
	latencyTableIndexBits = 12
	latencyQuantileCount  = 1 << latencyTableIndexBits
)

// A latencyQuantileTable approximates a lognormal delay by equally likely values, in nanoseconds. A
// constant delay has a single value, which leaves more of the CPU cache to the other tables.
type latencyQuantileTable []int32

// at returns the delay that 64 random bits select.
func (t latencyQuantileTable) at(bits uint64) time.Duration {
	return time.Duration(t[int(bits>>(64-latencyTableIndexBits))&(len(t)-1)])
}

// normalQuantiles returns the standard normal quantile of each entry of a table. Every scenario needs several tables.
var normalQuantiles = sync.OnceValue(func() []float64 {
	quantiles := make([]float64, latencyQuantileCount)
	for i := range quantiles {
		quantiles[i] = distuv.UnitNormal.Quantile((float64(i) + 0.5) / latencyQuantileCount)
	}
	return quantiles
})

func newLatencyTable(latency scenario.Latency, scale float64) latencyQuantileTable {
	sigma := 0.0
	count := 1
	if latency.P99 > latency.Median {
		sigma = math.Log(float64(latency.P99)/float64(latency.Median)) / rng.StdNormalP99
		count = latencyQuantileCount
	}
	t := make(latencyQuantileTable, count)
	for i, z := range normalQuantiles()[:count] {
		t[i] = int32(min(math.MaxInt32, scale*float64(latency.Median)*math.Exp(sigma*z)))
	}
	return t
}

// rttMatrixRow returns a node's row in the round-trip time matrix. Each server has its own row, and all
// clients share one.
func (n *network) rttMatrixRow(node nodeID) int {
	return int(min(node, n.serverCount))
}

// send makes the sending process transmit a message no earlier than ready.
func (n *network) send(id msgID, ready sim.Time) {
	m := &n.messages[id]
	switch {
	case !n.isClient(m.from):
		n.transmit(id, ready)
	case ready > n.engine.Now():
		m.sentAt = sim.Never
		m.leftMachineAt = sim.Never
		n.engine.Schedule(ready, evClientSend, m.from, int64(id))
	default:
		m.sentAt = sim.Never
		m.leftMachineAt = sim.Never
		n.sendFromClient(ready, id)
	}
}

// sendFromClient charges a client the CPU time for sending a request and then transmits the request.
func (n *network) sendFromClient(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.machines.hasSharedCPU(m.to) && n.enqueueIfCPUBusy(now, int(m.to), id, evClientSend, m.from) {
		return
	}
	m.wasGrantedCPUCore = false
	done := n.spendClientCPU(now, m.to, m.from)
	n.transmit(id, done.Add(n.drawClientDelay(m.to, m.rngIndex)))
}

// spendClientCPU charges a broker's machine for one message of a client that shares it, and returns when that is done.
func (n *network) spendClientCPU(now sim.Time, broker, client nodeID) sim.Time {
	roundTrip := n.clientCPUTime(broker, client)
	if n.lean.isOn {
		n.lean.addLoad(now, roundTrip/clientCPUPerDirectionDivisor)
	}
	return n.machines.SpendClientCPU(int(broker), client, now, roundTrip)
}

// transmit puts a message on the network. The message leaves the process at ready, leaves the
// machine once the NIC has sent it, and arrives half a round trip later.
func (n *network) transmit(id msgID, ready sim.Time) {
	m := &n.messages[id]
	m.sentAt = ready
	m.leftMachineAt = ready
	n.inFlightMeter.onSend(m)
	skippedTime := n.leaveMachine(m)
	arrive := m.leftMachineAt.Add(skippedTime + n.drawMessageDelay(m))
	if m.trace != nil {
		n.traceDelay(m, arrive.Add(-n.linkDelay(m.from, m.to)), arrive, stageLinkDelay, m.brokerEnd())
	}
	if n.isClient(m.to) {
		arrive = arrive.Add(n.drawClientDelay(m.from, m.rngIndex))
		n.usage.ofClient(m.from, m.to).networkBytes += m.bytes
		if p := &n.processes[m.to]; m.kind == msgProduceReply && p.firstAckDelay > 0 {
			n.traceDelay(m, arrive, arrive.Add(p.firstAckDelay), stageLinkDelay, m.brokerEnd())
			arrive = arrive.Add(p.firstAckDelay)
			p.firstAckDelay = 0
		}
	}
	var windowDelay, lossDelay time.Duration
	if m.bytes > n.windowBounds.smallestBytes && m.kind != msgProduce { // receiveAtBroker limits requests.
		windowDelay = n.flowControlDelay(m, n.windowBytes(m))
		n.traceDelay(m, arrive, arrive.Add(windowDelay), stageSocketBuffer, m.brokerEnd())
		arrive = arrive.Add(windowDelay)
	}
	if n.rackIndexByNode[m.from] != n.rackIndexByNode[m.to] {
		n.countCrossZoneBytes(m)
	}
	if n.linkFaults != nil {
		if c := n.lossyConnectionOf(m); c != nil {
			n.sendOnLossyConnection(c, id, arrive, windowDelay)
			return
		}
	}
	if n.linkFaultCount > 0 {
		f := &n.linkFaults[n.linkIndex(m.from, m.to)]
		if f.blockingFaultCount > 0 {
			n.blockMessage(id, m.leftMachineAt)
			return
		}
		delay := n.drawLinkFaultDelay(f, m.rngIndex)
		n.traceDelay(m, arrive, arrive.Add(delay), stageLinkDelay, m.brokerEnd())
		arrive = arrive.Add(delay)
	}
	if n.lastRetransmitAt > 0 {
		lossDelay = n.congestionDelay(m)
		n.traceDelay(m, arrive, arrive.Add(lossDelay), stagePacketLoss, m.brokerEnd())
		arrive = arrive.Add(lossDelay)
	}
	if path := n.pathOfFetch(m); path != nil {
		path.noteTransit(m, arrive, windowDelay, lossDelay)
	}
	n.scheduleArrival(arrive, id)
}

// leaveMachine passes a message through the NIC of its sender, if that is a broker. In a lean run, it may return the
// time of the stages that the message skips instead.
func (n *network) leaveMachine(m *message) (skippedTime time.Duration) {
	if m.isControlPlane() {
		return 0
	}
	isFromBroker := m.from < n.brokerCount
	if isFromBroker {
		n.brokers[m.from].bytesOut += m.bytes
	}
	if n.lean.isOn {
		if delay, isSkipping := n.chargeLeanMessage(m); isSkipping {
			return delay
		}
	}
	if isFromBroker {
		m.leftMachineAt = n.machines.SendOnNIC(int(m.from), m.sentAt, m.bytes)
		n.traceDelay(m, m.sentAt, m.leftMachineAt, stageNetwork, m.from)
	}
	return 0
}

// blockMessage holds a message back from the given time until its network partition heals.
func (n *network) blockMessage(id msgID, from sim.Time) {
	n.messages[id].blockedByNetworkFault = true
	n.blockedMessages = append(n.blockedMessages, id)
	n.pathOfFetch(&n.messages[id]).enter(from, stageDeadConnection)
}

// scheduleArrival schedules a message's arrival, no earlier than that of previous messages on the
// same connection.
func (n *network) scheduleArrival(at sim.Time, id msgID) {
	m := &n.messages[id]
	if m.conn >= 0 {
		last := n.connections.lastArrival(m, n.isClient(m.to))
		at = max(at, *last)
		*last = at
	}
	n.engine.Schedule(at, evMessageArrival, m.to, int64(id))
}

// isClient reports whether a node is a producer or consumer. Clients connect only to brokers.
func (n *network) isClient(node nodeID) bool { return node >= n.serverCount }

// clientCPUTime returns the CPU time that a client spends on one request to broker b and its
// response.
func (n *network) clientCPUTime(b, client nodeID) time.Duration {
	h := n.machines.host.Hardware(int(b))
	if h.ClientCPU == 0 && h.JavaClientCPU == 0 {
		return 0
	}
	return host.ColocatedClientCPU(h, n.clientLibrary(client))
}

// clientLibrary returns the Kafka client library that a client node uses.
func (n *network) clientLibrary(node nodeID) scenario.Client {
	if int(node) >= n.topology.firstMemberNode {
		return n.topology.spec.Groups[n.topology.members[n.memberOf(node)].groupIndex].Client
	}
	return n.topology.spec.Producers[n.topology.producers[n.producerOf(node)].specIndex].Client
}

// drawClientDelay draws the time that a client of broker b takes to send a request or to deliver a
// response to the application.
func (n *network) drawClientDelay(b nodeID, stream int32) time.Duration {
	return n.drawDelayFromTable(n.preparedScenario.clientDelayByBroker[b], stream)
}

// drawMessageDelay draws the one-way network delay of a message.
func (n *network) drawMessageDelay(m *message) time.Duration {
	return n.drawOneWayDelay(m.from, m.to, m.rngIndex)
}

// drawOneWayDelay draws the network delay between two nodes, which is half the round-trip time
// between their racks and regions.
func (n *network) drawOneWayDelay(from, to nodeID, stream int32) time.Duration {
	return n.delayFromRandomBits(from, to, n.latencyRNGs[stream].Uint64())
}

// delayFromRandomBits maps 64 random bits to a one-way delay between two nodes.
func (n *network) delayFromRandomBits(from, to nodeID, bits uint64) time.Duration {
	rtt := &n.preparedScenario.networkDelayTables[n.rttMatrixRow(from)*int(n.serverCount+1)+n.rttMatrixRow(to)]
	if n.rackIndexByNode[from] == n.rackIndexByNode[to] {
		return rtt.sameRack.at(bits)
	}
	return rtt.crossRack.at(bits) + n.linkDelay(from, to)
}

// linkDelay returns the one-way delay between the regions of two nodes. Only a client can be in another region than its
// peer, and clients are numbered after servers.
func (n *network) linkDelay(a, b nodeID) time.Duration {
	client := &n.topology.nodes[max(a, b)]
	if client.coordinating != nil && client.coordinating == n.topology.clusterOf(min(a, b)) {
		return client.coordinatorLinkDelay
	}
	return client.linkDelay
}

// A retransmitTimer models a kernel's TCP retransmission schedule. It fires after initialTimeout,
// then retriesBeforeBackoff more times at the same interval, and then doubles the interval each time.
type retransmitTimer struct {
	initialTimeout       time.Duration
	retriesBeforeBackoff int
	kernelTickOffset     time.Duration // offset of the kernel's clock ticks
	// a new connection attempt restarts the retransmission schedule after this time; 0 means never
	connectTimeout time.Duration
}

// firstRetransmitAfter returns the time of the first TCP retransmission at or after heal, the end
// of a network partition. The message was first transmitted at time sent.
func (t *retransmitTimer) firstRetransmitAfter(sent, heal sim.Time) sim.Time {
	at := sent
	first := tcp.RoundUpToTick(t.initialTimeout)
	wait := first
	for n := 0; at < heal; n++ {
		at = tcp.TimerExpiry(at, wait, t.kernelTickOffset)
		if n >= t.retriesBeforeBackoff {
			wait = min(2*wait, tcp.MaxRTO)
		}
		if t.connectTimeout > 0 && at >= sent.Add(t.connectTimeout) {
			sent = sent.Add(t.connectTimeout)
			at = sent
			wait = first
			n = -1
		}
	}
	return at
}

// A socket is one end of a connection.
type socket struct {
	conn connID
	node nodeID
}

// retransmitTimerStarts returns when each socket sent the oldest of its blocked messages. A socket has only one
// retransmission timer, which later data does not restart (RFC 6298, section 5). Once the oldest segment is
// acknowledged, the others follow without a further timeout.
func (n *network) retransmitTimerStarts() map[socket]sim.Time {
	starts := map[socket]sim.Time{}
	for _, id := range n.blockedMessages {
		if m := &n.messages[id]; m.conn >= 0 && m.connectTimeout == 0 {
			if at, ok := starts[socket{m.conn, m.from}]; !ok || m.leftMachineAt < at {
				starts[socket{m.conn, m.from}] = m.leftMachineAt
			}
		}
	}
	return starts
}

// dataRetransmitTimer returns a node's retransmission schedule for data whose smoothed round-trip
// time is rtt.
func (n *network) dataRetransmitTimer(node nodeID, rtt time.Duration) retransmitTimer {
	return retransmitTimer{
		initialTimeout:       tcp.MinRTO + rtt,
		retriesBeforeBackoff: tcpRetriesBeforeBackoff,
		kernelTickOffset:     n.kernelClockPhase(node),
	}
}

// synRetransmitTimer returns a node's SYN retransmission schedule, for a process that abandons each
// connection attempt after connectTimeout.
func (n *network) synRetransmitTimer(node nodeID, connectTimeout time.Duration) retransmitTimer {
	return retransmitTimer{
		initialTimeout:       tcp.SYNTimeout,
		retriesBeforeBackoff: tcp.SYNRetriesBeforeBackoff,
		kernelTickOffset:     n.kernelClockPhase(node),
		connectTimeout:       connectTimeout,
	}
}

// reconnectTime returns when a server reconnects after a network partition. The server starts
// connecting at time from, and the partition ends at time heal. Each attempt lasts twice as long as
// the previous one (socket.connection.setup.timeout.ms and its maximum, ±20 %;
// ClusterConnectionStates).
//
// If cycle is positive, the server is active only during the first half of each cycle. It detects a
// timeout at the end of an active half and starts the next attempt with the next cycle. If cycle is
// 0, the server tries continuously.
func (n *network) reconnectTime(stream int32, node nodeID, from, heal sim.Time, cycle time.Duration) sim.Time {
	timer := n.synRetransmitTimer(node, 0)
	for attempt := int32(0); ; attempt++ {
		timeout := producer.ExponentialBackoff(&n.latencyRNGs[stream], scenario.Java, connectionSetupTimeout,
			maxConnectionSetupTimeout, attempt)
		if cycle > 0 {
			timeout = (timeout + cycle/2 + cycle - 1).Truncate(cycle) - cycle/2
		}
		if at := timer.firstRetransmitAfter(from, heal); at < from.Add(timeout) {
			return at
		}
		from = from.Add(timeout + cycle/2)
	}
}

// kernelClockPhase returns the random offset of the clock ticks of a node's kernel.
func (n *network) kernelClockPhase(node nodeID) time.Duration {
	clock := rng.New(n.seed, entityName("kernel", n.rttMatrixRow(node)+1), "clock")
	return clock.UniformDuration(0, tcp.LongestTimerStep)
}

// isLostInSenderCrash reports whether a message never left its sender, because the process died
// before handing it to the kernel or the machine died before the NIC sent it.
func (n *network) isLostInSenderCrash(m *message) bool {
	p := &n.processes[m.from]
	if m.fromIncarnation > p.lastDeadIncarnation {
		return false
	}
	if m.fromIncarnation < p.lastDeadIncarnation {
		return true // Treat the message as lost, because the sender has died at least twice since sending it.
	}
	if p.diedWithMachine {
		return m.leftMachineAt >= p.diedAt
	}
	return m.sentAt >= p.diedAt
}

// isHeldByPausedSender reports whether the sender was paused before the message left its process.
// Such a message is sent when the process resumes.
func (n *network) isHeldByPausedSender(m *message) bool {
	p := &n.processes[m.from]
	return p.paused && m.sentAt > p.pausedAt && m.fromIncarnation == p.incarnation
}

// isControlPlane reports whether a message travels between a broker and a controller. Such messages
// are few and small and have dedicated threads at both ends, so they do not compete with client and
// replication traffic for the NIC or the CPU.
func (m *message) isControlPlane() bool {
	return m.kind == msgControllerRequest || m.kind == msgControllerReply
}

// onMessageArrival handles a message that reaches the kernel of its receiver.
func (n *network) onMessageArrival(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.isLostInSenderCrash(m) || n.isLostWithOrphanedSocket(m) {
		n.handler.dropMessage(now, id)
		return
	}
	if n.isHeldByPausedSender(m) {
		p := &n.processes[m.from]
		p.deferredEvents = append(p.deferredEvents, sim.Event{Kind: evMessageArrival, Entity: m.to, Arg: int64(id)})
		return
	}
	if n.linkFaultCount > 0 && n.linkFaults[n.linkIndex(m.from, m.to)].blockingFaultCount > 0 && m.leftMachineAt < now {
		// Hold the message back, because a network partition began while it was in transit.
		n.blockMessage(id, now)
		return
	}
	to := &n.processes[m.to]
	if !to.up || m.toIncarnation != to.incarnation || n.isPortClosed(m) {
		if to.hostUp {
			n.sendTCPReset(now, id)
		} else {
			n.handler.dropMessage(now, id)
		}
		return
	}
	if n.isResponseOnClosedConnection(m) {
		n.handler.dropMessage(now, id)
		return
	}
	if m.to < n.brokerCount && !m.isControlPlane() {
		n.enterMachine(now, id)
		return
	}
	switch {
	case to.paused:
		to.deferredEvents = append(to.deferredEvents, sim.Event{Kind: evHandleMessage, Entity: m.to, Arg: int64(id)})
	case n.isClient(m.to):
		n.receiveAtClient(now, id)
	default:
		n.handler.handleMessage(now, id)
	}
}

// enterMachine passes a message through the NIC of the broker that receives it.
func (n *network) enterMachine(now sim.Time, id msgID) {
	m := &n.messages[id]
	b := int(m.to)
	in := now
	if !n.lean.skipsHardware(now) {
		in = n.machines.ReceiveOnNIC(b, now, m.bytes)
	}
	n.brokers[b].bytesIn += m.bytes
	if m.conn >= 0 {
		// Keep messages in order on each connection. A small message can overtake large ones
		// only if they use other connections.
		c := &n.connections.all[m.conn]
		in = max(in, c.lastReceivedAt)
		c.lastReceivedAt = in
	}
	n.traceDelay(m, now, in, stageNetwork, m.to)
	if n.isClient(m.from) {
		n.traceClientRequest(m, now, in)
	}
	if in > now {
		n.engine.Schedule(in, evTakeRequestFromSocket, m.to, int64(id))
		return
	}
	n.receiveAtBroker(now, id)
}

// receiveAtClient charges a client the CPU time for a response and then passes the response to its
// handler.
func (n *network) receiveAtClient(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.machines.hasSharedCPU(m.from) && n.enqueueIfCPUBusy(now, int(m.from), id, evClientReceive, m.to) {
		return
	}
	m.wasGrantedCPUCore = false
	done := n.spendClientCPU(now, m.from, m.to)
	if m.conn >= 0 {
		last := n.connections.lastArrival(m, true)
		*last = max(*last, done)
	}
	if done > now {
		n.engine.Schedule(done, evHandleMessage, m.to, int64(id))
		return
	}
	n.handler.handleMessage(now, id)
}

// isPortClosed reports whether a message is a request to a broker that has not opened its port yet.
// A broker opens its port when it is about to be unfenced (BrokerServer.startup,
// SocketServer.enableRequestProcessing). Until then it may still consider itself the leader from
// its previous incarnation, and must not act as one.
func (n *network) isPortClosed(m *message) bool {
	if m.to >= n.brokerCount || n.isServing(m.to) {
		return false
	}
	switch m.kind { //nolint:exhaustive // other messages are responses, or are for the controller in the same process
	case msgProduce, msgReplicaFetch, msgConsumerFetch, msgMetadata, msgConnect, msgGroupRequest, msgOffsetCommit,
		msgOffsetFetch, msgValidateOffset:
		return true
	default:
		return false
	}
}

// sendTCPReset responds with a TCP reset to a message whose host is up but whose process is not
// listening. The reset reaches the sender half a round trip later.
func (n *network) sendTCPReset(now sim.Time, id msgID) {
	m := &n.messages[id]
	arrive := now.Add(n.drawOneWayDelay(m.to, m.from, m.rngIndex))
	if m.conn >= 0 && n.isClient(m.from) {
		// Delay the reset until the dead process's last response in transit has arrived.
		arrive = max(arrive, n.lastResponseArrival(m.conn))
	}
	n.engine.Schedule(arrive, evConnectionReset, m.from, int64(id))
}

// A connectionReset identifies a connection that a broker has closed.
type connectionReset struct {
	client, broker nodeID
	incarnation    incarnation
}

// scheduleClientReset makes a client notice a closed connection at the given time.
func (n *network) scheduleClientReset(at sim.Time, r connectionReset) {
	n.engine.Schedule(at, evClientConnectionReset, r.client, int64(r.broker)<<32|int64(r.incarnation))
}

// A process is the liveness state of a server or client process.
type process struct {
	up                  bool
	hostUp              bool
	paused              bool
	votesInQuorum       bool // the node's controller, if any, has started and takes part in elections
	diedWithMachine     bool
	incarnation         incarnation // number of the current process on the node; incremented at every start
	lastDeadIncarnation incarnation // incarnation of the process that died most recently; -1 if none has died
	diedAt              sim.Time
	pausedAt            sim.Time
	deferredEvents      []sim.Event   // events that occurred while the process was paused
	firstAckDelay       time.Duration // how long a producer's callback for its next acknowledgement blocks it
}

func (n *network) incarnationOf(node nodeID) incarnation { return n.processes[node].incarnation }

// killProcess terminates a node's process. If machineLost is set, its host goes down too.
func (n *network) killProcess(now sim.Time, node nodeID, machineLost bool) {
	p := &n.processes[node]
	if p.paused {
		n.pausedProcessCount--
	}
	p.up = false
	p.paused = false
	p.votesInQuorum = false
	p.lastDeadIncarnation = p.incarnation
	p.diedAt = now
	p.diedWithMachine = machineLost
	if machineLost {
		p.hostUp = false
	}
	for _, e := range p.deferredEvents {
		switch e.Kind {
		case evMessageArrival, evHandleMessage, evTakeRequestFromSocket, evNetworkThreadRead, evPassRequestToIOThread,
			evSendResponse, evClientSend, evClientReceive:
			n.handler.dropMessage(now, msgID(e.Arg))
		case evConnectionReset:
			n.handler.releaseMessage(msgID(e.Arg))
		}
	}
	p.deferredEvents = p.deferredEvents[:0]
}

// startProcess starts a new incarnation of a node's process.
func (n *network) startProcess(node nodeID) {
	p := &n.processes[node]
	p.incarnation++
	p.up = true
	p.hostUp = true
	p.paused = false
}

// pauseProcess suspends a process without closing its sockets, like SIGSTOP.
func (n *network) pauseProcess(now sim.Time, node nodeID) {
	p := &n.processes[node]
	if !p.paused {
		n.pausedProcessCount++
	}
	p.paused = true
	p.pausedAt = now
}

// resumeProcess resumes a paused process and reschedules its deferred events, in order, at now.
func (n *network) resumeProcess(now sim.Time, node nodeID) {
	p := &n.processes[node]
	if p.paused {
		n.pausedProcessCount--
	}
	p.paused = false
	for _, e := range p.deferredEvents {
		n.engine.Schedule(now, e.Kind, e.Entity, e.Arg)
	}
	p.deferredEvents = p.deferredEvents[:0]
}
