package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/sim"
)

// This file slows down a connection across a link after a network partition has made its sender
// time out. Within a region, the extra round trips are too short to matter. The rules are those of
// TCP Reno (RFC 5681, section 3.1).

// tcpInitialWindow is the congestion window, in bytes, of a connection that has not needed a larger one.
const tcpInitialWindow = tcp.InitialWindow * tcp.SegmentBytes

// A congestionWindow limits the bytes in flight of the end of a connection that sends records. The
// zero value is no limit.
type congestionWindow struct {
	bytes              int64
	slowStartThreshold int64
}

// congestionWindowAfterTimeout returns the window of a sender whose retransmission timer has
// expired. It is one segment, and the threshold is half of the previous window
// (net/ipv4/tcp_input.c, tcp_enter_loss; tcp_cong.c, tcp_reno_ssthresh).
func congestionWindowAfterTimeout(bytesInFlight int64) congestionWindow {
	return congestionWindow{maxSinglePacketBytes, max(tcpInitialWindow, bytesInFlight) / 2}
}

// send returns how many more round trips a message takes than with the window of the socket buffers
// alone. Each full round trip doubles the congestion window up to its threshold, and then adds one
// segment.
func (w *congestionWindow) send(bytes, bufferWindow int64) (extraRoundTrips int64) {
	left := bytes
	for ; w.bytes < bufferWindow && left > w.bytes; extraRoundTrips++ {
		left -= w.bytes
		w.bytes = max(min(2*w.bytes, w.slowStartThreshold), w.bytes+maxSinglePacketBytes)
	}
	return extraRoundTrips + (left-1)/bufferWindow - (bytes-1)/bufferWindow
}

// congestionWindowOf returns the window of a message's sender. It is nil unless the message carries
// records across a link.
func (n *network) congestionWindowOf(m *message) *congestionWindow {
	switch {
	case n.linkDelay(m.from, m.to) == 0:
	case m.kind == msgProduce:
		return &n.connections.all[m.conn].congestionWindow
	case m.kind == msgConsumerFetchReply:
		return n.congestionWindowOfFetches(m.to, m.from)
	}
	return nil
}

// congestionWindowOfFetches returns the window from a broker to a consumer. Fetches are not
// attached to a connection, so it is stored with the consumer's general-purpose one.
func (n *network) congestionWindowOfFetches(consumer, b nodeID) *congestionWindow {
	return &n.connections.all[n.connectionTo(consumer, b)].congestionWindow
}

// shrinkCongestionWindow applies the timeout of a socket's oldest message, which is retransmitted
// at the given time. It has no effect if a consumer has replaced the connection by then.
func (s *servers) shrinkCongestionWindow(m *message, resendAt sim.Time) {
	w := s.net.congestionWindowOf(m)
	if w == nil {
		return
	}
	if m.kind == msgConsumerFetchReply {
		f := &s.cluster.consumers.members[s.net.memberOf(m.to)].fetchStateByBroker[m.from]
		if !f.inFlight || f.sentAt > m.leftMachineAt || f.sentAt.Add(f.requestTimeout) <= resendAt {
			*w = congestionWindow{}
			return
		}
	}
	*w = congestionWindowAfterTimeout(min(m.bytes, s.net.windowBytes(m)))
}

// congestionDelay returns how much longer a message takes because its sender is recovering from a timeout.
func (n *network) congestionDelay(m *message) time.Duration {
	w := n.congestionWindowOf(m)
	if w == nil || w.bytes == 0 {
		return 0
	}
	return time.Duration(w.send(m.bytes, n.windowBytes(m))) * n.roundTripTime(m, n.medianDelay(m))
}

// roundTripAcrossLink returns the median round-trip time of a message's connection if it crosses a
// link, and otherwise 0.
func (n *network) roundTripAcrossLink(m *message) time.Duration {
	if n.linkDelay(m.from, m.to) == 0 {
		return 0
	}
	return 2 * n.medianDelay(m)
}
