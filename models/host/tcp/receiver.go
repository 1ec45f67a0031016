package tcp

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

const (
	// maxQuickAcks is how many segments are acknowledged singly after a duplicate or a pause (TCP_MAX_QUICKACKS).
	maxQuickAcks = 16
	// Behind a gap, all but the first duplicateThreshold segments share one acknowledgement per third of a round trip,
	// or per millisecond (tcp_comp_sack_rtt_percent, tcp_comp_sack_delay_ns).
	sackDelayDivisor = 3
	maxSackDelay     = time.Millisecond
)

// An acknowledgement is a receiver's report to the sender.
type acknowledgement struct {
	expected int // first segment that has not arrived
	highest  int // segment after the highest one that has arrived
	// arrivals is the number of segments that have arrived. It stands for the SACK blocks, because each segment
	// stores its place in the order of arrival.
	arrivals     int
	echo         sim.Time // the timestamp that the receiver echoes (RFC 7323, section 4.3)
	hasDuplicate bool     // a segment arrived twice (D-SACK, RFC 2883)
}

// A receiver is the receiving half of a socket.
type receiver struct {
	report         acknowledgement
	reported       int // report.expected in the latest packet
	deliveredBytes int64
	unackedBytes   int64
	quickAcks      int
	acksOfGap      int // acknowledgements of segments behind the current gap
	lastDataAt     sim.Time
	ackAt          sim.Time // when a delayed acknowledgement is due, or Never
	isInteractive  bool     // the process answers quickly, so acknowledgements wait for its data (tcp_event_data_sent)
}

// receiveSegment stores the data of a packet, and reports whether it is acknowledged at once (tcp_data_queue).
func (e *endpoint) receiveSegment(p *packet) (needsAck bool) {
	r := &e.report
	from := &e.peer.sender
	// tcp_sequence rejects older segments before tcp_replace_ts_recent.
	if p.segment <= e.reported && p.segment+1 >= e.reported {
		r.echo = p.sentAt
	}
	if e.ackAt == sim.Never {
		e.ackAt = e.expiry(DelayedAck)
	}
	if p.segment < r.expected || from.segment(p.segment).arrivalOrder > 0 {
		r.hasDuplicate = true
		e.isInteractive = false
		e.quickAcks = maxQuickAcks
		return true
	}
	if e.now.Sub(e.lastDataAt) > e.rtt.timeout {
		e.quickAcks = maxQuickAcks
	}
	hadGap := r.highest > r.expected
	before := e.deliveredBytes
	r.arrivals++
	r.highest = max(r.highest, p.segment+1)
	e.lastDataAt = e.now
	from.segment(p.segment).arrivalOrder = r.arrivals
	for ; r.expected < r.highest && from.segment(r.expected).arrivalOrder > 0; r.expected++ {
		e.deliveredBytes = from.segment(r.expected).end
	}
	return e.needsImmediateAck(e.deliveredBytes-before, hadGap)
}

// needsImmediateAck reports whether a new segment that has delivered the given bytes is acknowledged at once. That is
// the case around a gap, for every second full segment, and for the end of a message to a process that does not
// answer quickly (__tcp_ack_snd_check, tcp_cleanup_rbuf).
func (e *endpoint) needsImmediateAck(bytes int64, hadGap bool) bool {
	e.unackedBytes += bytes
	if bytes > 0 {
		e.acksOfGap = 0
	}
	switch {
	case e.quickAcks > 0 && !e.isInteractive:
		e.quickAcks--
		return true
	case bytes > 0:
		return hadGap || e.unackedBytes > SegmentBytes || (bytes < SegmentBytes && !e.isInteractive)
	case e.acksOfGap < duplicateThreshold:
		e.acksOfGap++
		return true
	}
	e.ackAt = min(e.ackAt, e.now.Add(min(e.rtt.smoothed/sackDelayDivisor, maxSackDelay)))
	return false
}

// acknowledge returns the acknowledgement for a packet that is sent now.
func (r *receiver) acknowledge() acknowledgement {
	a := r.report
	r.reported = a.expected
	r.unackedBytes = 0
	r.ackAt = sim.Never
	r.report.hasDuplicate = false
	return a
}
