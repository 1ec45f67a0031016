package batch

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A connection carries one window per round trip (RFC 7323, section 1.1). scenario.TCPWindows derives
// the window from the socket buffers.

// windowBounds lets most messages skip the lookup of their connection's window.
type windowBounds struct {
	smallestBytes int64
	areAllFast    bool // without a fault, every connection exceeds fastConnectionRate
}

func newWindowBounds(t *topology) windowBounds {
	smallest := unit.Bytes(math.MaxInt64)
	longest := time.Duration(0)
	for _, c := range t.clusters {
		smallest = min(smallest, smallestWindow(t.spec, c.Windows()), smallestWindow(t.spec, c.DistantWindows()))
	}
	for _, b := range t.brokers {
		longest = max(longest, b.Hardware.RTTSameRack.Median, b.Hardware.RTTCrossRack.Median)
	}
	for _, l := range t.spec.Links {
		longest = max(longest, l.RTT)
	}
	return windowBounds{int64(smallest), float64(smallest) > fastConnectionRate*longest.Seconds()}
}

func smallestWindow(spec *scenario.Spec, w scenario.TCPWindows) unit.Bytes {
	smallest := w.Replication()
	for i := range spec.Producers {
		smallest = min(smallest, w.Produce(&spec.Producers[i].Config))
	}
	for i := range spec.Groups {
		smallest = min(smallest, w.Fetch(&spec.Groups[i].Config))
	}
	return smallest
}

// windowBytes returns the window of the connection that carries m. It is math.MaxInt64 for messages
// without records.
func (n *network) windowBytes(m *message) int64 {
	t := n.topology
	node := &t.nodes[max(m.from, m.to)]
	w := node.cluster.DelayedWindows(n.faultDelay(m))
	if node.isRemote() {
		w = node.cluster.DistantWindows()
	}
	switch m.kind { //nolint:exhaustive // other messages are small
	case msgReplicaFetchReply:
		return int64(w.Replication())
	case msgConsumerFetchReply:
		return int64(w.Fetch(&t.spec.Groups[t.members[n.memberOf(m.to)].groupIndex].Config))
	case msgProduce:
		return int64(w.Produce(&t.spec.Producers[t.producers[n.producerOf(m.from)].specIndex].Config))
	}
	return math.MaxInt64
}

// flowControlDelay returns the extra transfer time of a message that exceeds the window of its
// connection. For each additional window, the sender waits one round trip minus the time spent
// sending the previous window. At least one endpoint is a broker.
func (n *network) flowControlDelay(m *message, window int64) time.Duration {
	if m.bytes <= window {
		return 0
	}
	b := m.to
	if b >= n.brokerCount {
		b = m.from
	}
	// The round trips are independent, so their mean varies less than a single one.
	count := (m.bytes - 1) / window
	median := n.medianDelay(m)
	oneWay := median + time.Duration(float64(n.drawMessageDelay(m)-median)/math.Sqrt(float64(count)))
	wait := n.roundTripTime(m, oneWay) - n.machines.host.Hardware(int(b)).NetworkBurst.TransferTime(unit.Bytes(window))
	return time.Duration(count) * max(0, wait)
}

// medianDelay returns the median one-way delay of m's connection without faults.
func (n *network) medianDelay(m *message) time.Duration {
	return n.delayFromRandomBits(m.from, m.to, 1<<63)
}

// roundTripTime returns the round-trip time of m's connection, including any network_delay fault.
func (n *network) roundTripTime(m *message, oneWay time.Duration) time.Duration {
	return 2 * (oneWay + n.faultDelay(m))
}

// faultDelay returns the one-way delay that network_delay faults add to m.
func (n *network) faultDelay(m *message) time.Duration {
	if n.linkFaultCount == 0 {
		return 0
	}
	return n.linkFaults[n.linkIndex(m.from, m.to)].delay
}

// fastConnectionRate is the window per round trip, in bytes/s, above which the requests in flight on a
// connection are not added up. A broker handles a connection's requests one at a time, which is then
// the tighter limit.
const fastConnectionRate = 50e6

// requestReadDelay returns how long a broker that starts to read a client's request waits for its
// last byte. The part of a request beyond the window arrives only while the broker reads it. Over a
// long round trip, earlier requests also use up the window.
func (n *network) requestReadDelay(now sim.Time, m *message) time.Duration {
	if m.bytes <= n.windowBounds.smallestBytes && n.windowBounds.areAllFast && n.linkFaultCount == 0 {
		return 0
	}
	window := n.windowBytes(m)
	wait := n.flowControlDelay(m, window)
	rtt := n.roundTripTime(m, n.medianDelay(m))
	if float64(window) > fastConnectionRate/float64(time.Second)*float64(rtt) {
		return wait
	}
	c := &n.connections.all[m.conn]
	c.windowEmptyAt = max(c.windowEmptyAt, now).Add(time.Duration(float64(rtt) * float64(m.bytes) / float64(window)))
	return max(wait, c.windowEmptyAt.Sub(now)-rtt)
}
