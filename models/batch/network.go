package batch

import (
	"math"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Linux's TCP sends again what is not acknowledged after 200 ms plus the smoothed time
// that acknowledgements take; after the same time once more, since the first was a probe
// that the back-off does not count; and then after twice the wait each time. A SYN is
// repeated each second, and only after the fifth time the waits double, since kernel 6.5
// (net/ipv4/tcp_output.c, tcp_schedule_loss_probe and tcp_send_loss_probe;
// net/ipv4/tcp_timer.c, tcp_retransmit_timer; TCP_RTO_MIN, TCP_TIMEOUT_INIT,
// tcp_syn_linear_timeouts).
const (
	tcpRetransmit    = 200 * time.Millisecond
	tcpRepeats       = 1
	tcpSYNRetransmit = time.Second
	tcpSYNRepeats    = 4
	tcpLongest       = 120 * time.Second // TCP_RTO_MAX
	// tcpDelayedAck is when a receiver acknowledges at the latest that has nothing to
	// send, to which the acknowledgement would be added (TCP_DELACK_MIN).
	tcpDelayedAck = 40 * time.Millisecond
	// tcpSmoothing: a new one counts an eighth (RFC 6298).
	tcpSmoothing = 8
)

// Kafka's socket buffers: what a receiver lets a sender have on the way
// (socket.receive.buffer.bytes of a broker and its socket.send.buffer.bytes,
// replica.socket.receive.buffer.bytes, and receive.buffer.bytes of a Java
// consumer; kgo leaves its own to the kernel, which lets them grow).
const (
	brokerWindow   = 100 << 10
	replicaWindow  = 64 << 10
	consumerWindow = 64 << 10
)

// latencySteps is the number of equally likely delays that stand for a
// lognormal: quantiles (i + ½)/latencySteps. The largest lies at z = 3.66, which
// keeps the tail to 1.2e-4.
const (
	latencyBits  = 12
	latencySteps = 1 << latencyBits
)

// A latencyTable is a lognormal delay as equally likely values, in ns.
type latencyTable [latencySteps]int32

func newLatencyTable(law scenario.Latency, share float64) *latencyTable {
	sigma := 0.0
	if law.P99 > law.Median {
		sigma = math.Log(float64(law.P99)/float64(law.Median)) / rng.Z99
	}
	t := new(latencyTable)
	for i := range t {
		z := distuv.UnitNormal.Quantile((float64(i) + 0.5) / latencySteps)
		t[i] = int32(min(math.MaxInt32, share*float64(law.Median)*math.Exp(sigma*z)))
	}
	return t
}

// class is the row of a node in the matrix of round-trip times: each server has its own, and
// all clients share one.
func (n *network) class(node nodeID) int { return min(int(node), n.plan.servers) }

// send lets a process send a message from ready on.
func (n *network) send(id msgID, ready sim.Time) {
	m := &n.messages[id]
	switch {
	case !n.client(m.from):
		n.ship(id, ready)
	case ready > n.engine.Now():
		m.sentAt, m.leftAt = sim.Never, sim.Never
		n.engine.Schedule(ready, evLeave, m.from, int64(id))
	default:
		m.sentAt, m.leftAt = sim.Never, sim.Never
		n.leave(ready, id)
	}
}

// leave is a client's work on a request that it sends.
func (n *network) leave(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.waits(now, int(m.to), id, evLeave, m.from) {
		return
	}
	m.turn = false
	n.ship(id, n.machines.Client(int(m.to), m.from, now, n.clientCost(m.to, m.from)).Add(n.clientDelay(m.to, m.stream)))
}

// ship puts a message on the network: it leaves the process at ready, the machine when
// its NIC has sent it, and arrives half a round trip later.
func (n *network) ship(id msgID, ready sim.Time) {
	m := &n.messages[id]
	m.sentAt, m.leftAt = ready, ready
	n.stages.sent(m)
	if int(m.from) < n.plan.brokers && !m.outOfBand() {
		m.leftAt = n.machines.NetworkOut(int(m.from), ready, m.bytes)
		n.brokers[m.from].bytesOut += m.bytes
	}
	arrive := m.leftAt.Add(n.latency(m))
	if n.client(m.to) {
		arrive = arrive.Add(n.clientDelay(m.from, m.stream))
	}
	if m.bytes > replicaWindow {
		arrive = arrive.Add(n.windowWait(m, n.window(m)))
	}
	if n.linkFaults > 0 {
		f := &n.links[n.link(m.from, m.to)]
		if f.cuts > 0 {
			m.stuck = true
			n.stuck = append(n.stuck, id)
			return
		}
		arrive = arrive.Add(n.linkDelay(f, m.stream))
	}
	n.arriveAt(arrive, id)
}

// arriveAt lets a message arrive, behind those that were sent on its connection before.
func (n *network) arriveAt(at sim.Time, id msgID) {
	m := &n.messages[id]
	if m.conn >= 0 {
		last := n.connections.arrival(m, n.client(m.to))
		at = max(at, *last)
		*last = at
	}
	n.engine.Schedule(at, evArrive, m.to, int64(id))
}

// client says whether a node is a client. Clients talk to brokers only.
func (n *network) client(node nodeID) bool { return int(node) >= n.plan.servers }

// clientCost is the processor time that a request to broker b and its answer take a client.
func (n *network) clientCost(b, client nodeID) time.Duration {
	h := n.machines.host.Hardware(int(b))
	if h.JavaClientCPU > 0 && n.library(client) == scenario.Java {
		return h.JavaClientCPU
	}
	return h.ClientCPU
}

// library is whose client a client node is.
func (n *network) library(node nodeID) scenario.Client {
	if int(node) >= n.plan.memberAt {
		return n.plan.spec.Groups[n.plan.members[n.memberOf(node)].group].Client
	}
	return n.plan.spec.Producers[n.plan.producers[n.producerOf(node)].producer].Client
}

// clientDelay draws how long a client that talks to broker b takes to send a request,
// or to hand on its answer.
func (n *network) clientDelay(b nodeID, stream int32) time.Duration {
	return n.drawn(n.shared.clients[b], stream)
}

// latency draws the one-way delay of a message.
func (n *network) latency(m *message) time.Duration {
	return n.delayBetween(m.from, m.to, m.stream)
}

// delayBetween draws a one-way delay between two nodes: half the round trip of
// their racks.
func (n *network) delayBetween(from, to nodeID, stream int32) time.Duration {
	return n.delayDrawn(from, to, n.netStreams[stream].Uint64())
}

// delayDrawn is the delay that a random word stands for.
func (n *network) delayDrawn(from, to nodeID, word uint64) time.Duration {
	rtt := &n.shared.rtts[n.class(from)*(n.plan.servers+1)+n.class(to)]
	table := rtt.cross
	if n.rack[from] == n.rack[to] {
		table = rtt.same
	}
	return time.Duration(table[word>>(64-latencyBits)])
}

// windowWait is how much longer than its first bytes a message takes because its
// receiver's socket buffer holds only window bytes: for each further one the
// sender waits for a round trip, as far as sending the last one took less. A
// broker is at one end at least.
func (n *network) windowWait(m *message, window int64) time.Duration {
	rounds := (m.bytes - 1) / window
	if rounds <= 0 {
		return 0
	}
	b := m.to
	if int(b) >= n.plan.brokers {
		b = m.from
	}
	rtt := 2 * n.latency(m)
	if n.linkFaults > 0 {
		rtt += 2 * n.links[n.link(m.from, m.to)].delay
	}
	wait := rtt - n.machines.host.Hardware(int(b)).NetworkBurst.TimeFor(unit.Bytes(window))
	return time.Duration(rounds) * max(0, wait)
}

// window is the size of the receiver's socket buffer where somebody reads it all
// the time; a broker that does not, at a connection that it has muted, is
// handle's to know.
func (n *network) window(m *message) int64 {
	if m.kind == msgFetchReply {
		return replicaWindow
	}
	if m.kind != msgConsumeReply {
		return math.MaxInt64
	}
	if n.library(m.to) == scenario.FranzGo {
		return brokerWindow
	}
	return consumerWindow
}

// A tcpTimer is how a kernel repeats what is not acknowledged: after first, as often
// again after the same time as repeats says, and then after twice the wait each time.
type tcpTimer struct {
	first   time.Duration
	repeats int
	phase   time.Duration // of the kernel's clock
	attempt time.Duration // after which all of it begins anew; 0: never
}

// A kernel's timers fire at edges of its clock, which are the further apart the longer the
// wait is: 4 ms up to 63 of these, and then eight times as many each time. A timer whose
// time is an edge fires at the next one (kernel/time/timer.c, calc_index, at 250 Hz).
const (
	kernelTick  = 4 * time.Millisecond
	kernelSpan  = 63 * kernelTick
	kernelLevel = 8
)

// fires is when a kernel's timer fires that is set at a moment.
func (t *tcpTimer) fires(set sim.Time, wait time.Duration) sim.Time {
	edge := kernelTick
	for span := kernelSpan; wait >= span; span *= kernelLevel {
		edge *= kernelLevel
	}
	due := time.Duration(set) + wait + t.phase
	return sim.Time(due.Truncate(edge) + edge - t.phase)
}

// afterHeal is when a message that was first sent at sent, and lost for as long
// as the cut lasted, gets through: at the first retransmission after the heal.
func (t *tcpTimer) afterHeal(sent, heal sim.Time) sim.Time {
	at := sent
	first := (t.first + kernelTick - 1).Truncate(kernelTick)
	wait := first
	for n := 0; at < heal; n++ {
		at = t.fires(at, wait)
		if n >= t.repeats {
			wait = min(2*wait, tcpLongest)
		}
		if t.attempt > 0 && at >= sent.Add(t.attempt) {
			sent = sent.Add(t.attempt)
			at, wait, n = sent, first, -1
		}
	}
	return at
}

// dataTimer is how a node's kernel repeats data that takes rtt to be acknowledged.
func (n *network) dataTimer(node nodeID, rtt time.Duration) tcpTimer {
	return tcpTimer{first: tcpRetransmit + rtt, repeats: tcpRepeats, phase: n.kernelPhase(node)}
}

// synTimer is how it repeats its SYN, for a process that gives up each attempt to connect
// after the same time.
func (n *network) synTimer(node nodeID, attempt time.Duration) tcpTimer {
	return tcpTimer{first: tcpSYNRetransmit, repeats: tcpSYNRepeats, phase: n.kernelPhase(node), attempt: attempt}
}

// reconnects is when a server's process reaches a node that it has tried to connect to since
// from, through a cut that heals at heal: each attempt lasts twice as long as the one
// before (socket.connection.setup.timeout.ms and …max.ms, ±20 %; ClusterConnectionStates).
// One that tries only in the first half of each turn notices at the end of such a half that
// an attempt is over, and begins the next with the next turn; turn is 0 for who always tries.
func (n *network) reconnects(stream int32, node nodeID, from, heal sim.Time, turn time.Duration) sim.Time {
	timer := n.synTimer(node, 0)
	for attempt := int32(0); ; attempt++ {
		over := producer.BackOff(&n.netStreams[stream], scenario.Java, connectSetup, connectSetupMax, attempt)
		if turn > 0 {
			over = (over + turn/2 + turn - 1).Truncate(turn) - turn/2
		}
		if at := timer.afterHeal(from, heal); at < from.Add(over) {
			return at
		}
		from = from.Add(over + turn/2)
	}
}

// kernelPhase is where the edges of a kernel's clock lie.
func (n *network) kernelPhase(node nodeID) time.Duration {
	clock := rng.New(n.seed, nameOf("kernel", n.class(node)+1), "clock")
	return clock.UniformDuration(0, kernelTick*kernelLevel*kernelLevel*kernelLevel)
}

// lostOnTheWay says whether a message never left its sender: the process died
// before it was handed to the kernel, or the machine before the NIC sent it.
func (n *network) lostOnTheWay(m *message) bool {
	p := &n.processes[m.from]
	if m.fromInc > p.diedInc {
		return false
	}
	if m.fromInc < p.diedInc {
		return true // an older life: its machine has been gone for long
	}
	if p.diedMachine {
		return m.leftAt >= p.diedAt
	}
	return m.sentAt >= p.diedAt
}

// held says whether a message was to leave a process that froze first; it then
// leaves when the process goes on.
func (n *network) held(m *message) bool {
	p := &n.processes[m.from]
	return p.paused && m.sentAt > p.pausedAt && m.fromInc == p.inc
}

// outOfBand says whether a message competes with clients and replication for neither NIC nor
// CPU: those between a broker and the controllers are few and small, and have threads of
// their own at both ends.
func (m *message) outOfBand() bool { return m.kind == msgControl || m.kind == msgControlReply }

// onArrive takes a message from the wire at its receiver's kernel.
func (n *network) onArrive(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.lostOnTheWay(m) {
		n.handler.dropped(now, id)
		return
	}
	if n.held(m) {
		p := &n.processes[m.from]
		p.deferred = append(p.deferred, sim.Event{Kind: evArrive, Entity: m.to, Arg: int64(id)})
		return
	}
	if n.linkFaults > 0 && n.links[n.link(m.from, m.to)].cuts > 0 && m.leftAt < now {
		// Cut while it was under way.
		m.stuck = true
		n.stuck = append(n.stuck, id)
		return
	}
	to := &n.processes[m.to]
	if !to.up || m.toInc != to.inc || n.closed(m) {
		if to.hostUp {
			n.refuse(now, id)
		} else {
			n.handler.dropped(now, id)
		}
		return
	}
	if n.unheard(m) {
		n.handler.dropped(now, id)
		return
	}
	if int(m.to) < n.plan.brokers && !m.outOfBand() {
		b := int(m.to)
		in := n.machines.NetworkIn(b, now, m.bytes)
		n.brokers[b].bytesIn += m.bytes
		if m.conn >= 0 {
			// Small messages pass large ones of other connections, and none of their own.
			c := &n.connections.all[m.conn]
			in = max(in, c.received)
			c.received = in
		}
		if in > now {
			n.engine.Schedule(in, evReceive, m.to, int64(id))
			return
		}
		n.receive(now, id)
		return
	}
	switch {
	case to.paused:
		to.deferred = append(to.deferred, sim.Event{Kind: evProcess, Entity: m.to, Arg: int64(id)})
	case n.client(m.to):
		n.takeAnswer(now, id)
	default:
		n.handler.process(now, id)
	}
}

// takeAnswer is a client's work on an answer that it gets.
func (n *network) takeAnswer(now sim.Time, id msgID) {
	m := &n.messages[id]
	if n.waits(now, int(m.from), id, evTake, m.to) {
		return
	}
	m.turn = false
	done := n.machines.Client(int(m.from), m.to, now, n.clientCost(m.from, m.to))
	if m.conn >= 0 {
		last := n.connections.arrival(m, true)
		*last = max(*last, done)
	}
	if done > now {
		n.engine.Schedule(done, evProcess, m.to, int64(id))
		return
	}
	n.handler.process(now, id)
}

// closed says whether a message is a request to a broker that has not opened its
// port yet: it does so when it is about to be unfenced (BrokerServer.startup,
// SocketServer.enableRequestProcessing). Until then it may take itself for the
// leader that it was in its last life, and must not act as one.
func (n *network) closed(m *message) bool {
	if int(m.to) >= n.plan.brokers || n.serving(m.to) {
		return false
	}
	switch m.kind { //nolint:exhaustive // the others are answers, or for the controller that is in the same process
	case msgProduce, msgFetch, msgConsume, msgMetadata, msgConnect, msgGroup, msgCommit, msgOffsets, msgValidate:
		return true
	default:
		return false
	}
}

// refuse answers a message to a process that is not there on a host that is: a
// reset reaches the sender half a round trip later.
func (n *network) refuse(now sim.Time, id msgID) {
	m := &n.messages[id]
	arrive := now.Add(n.delayBetween(m.to, m.from, m.stream))
	if m.conn >= 0 && n.client(m.from) {
		// Behind the last answer of the dead process that is on the way to the client.
		arrive = max(arrive, n.lastAnswer(m.conn))
	}
	n.engine.Schedule(arrive, evReset, m.from, int64(id))
}

// A process is a server or a client as the network sees it.
type process struct {
	up          bool
	hostUp      bool
	paused      bool
	votes       bool // its controller, if it has one, has started and takes part in elections
	diedMachine bool
	inc         incarnation // incarnation; grows with each start
	diedInc     incarnation // the incarnation that died last; -1: none
	diedAt      sim.Time
	pausedAt    sim.Time
	deferred    []sim.Event // what happened to it while it was frozen
}

func (n *network) incarnation(node nodeID) incarnation { return n.processes[node].inc }

// die ends a process; with machine, its host vanishes too.
func (n *network) die(now sim.Time, node nodeID, machine bool) {
	p := &n.processes[node]
	if p.paused {
		n.frozen--
	}
	p.up, p.paused, p.votes = false, false, false
	p.diedInc, p.diedAt, p.diedMachine = p.inc, now, machine
	if machine {
		p.hostUp = false
	}
	for _, e := range p.deferred {
		switch e.Kind {
		case evArrive, evProcess, evReceive, evRead, evWork, evRespond, evLeave, evTake:
			n.handler.dropped(now, msgID(e.Arg))
		case evReset:
			n.handler.freeAny(msgID(e.Arg))
		}
	}
	p.deferred = p.deferred[:0]
}

// start begins a new incarnation.
func (n *network) start(node nodeID) {
	p := &n.processes[node]
	p.inc++
	p.up, p.hostUp, p.paused = true, true, false
}

// freeze stops a process without closing its sockets.
func (n *network) freeze(now sim.Time, node nodeID) {
	p := &n.processes[node]
	if !p.paused {
		n.frozen++
	}
	p.paused, p.pausedAt = true, now
}

// thaw lets a process go on: everything that happened to it meanwhile happens
// now, in order.
func (n *network) thaw(now sim.Time, node nodeID) {
	p := &n.processes[node]
	if p.paused {
		n.frozen--
	}
	p.paused = false
	for _, e := range p.deferred {
		n.engine.Schedule(now, e.Kind, e.Entity, e.Arg)
	}
	p.deferred = p.deferred[:0]
}
