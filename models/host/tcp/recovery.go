package tcp

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A phase is a sender's state of loss recovery (tcp_ca_state).
type phase uint8

const (
	noRecovery      phase = iota
	fastRecovery          // later segments have revealed a loss
	timeoutRecovery       // the retransmission timer has expired
)

// A timerKind is the purpose of a sender's only timer.
type timerKind uint8

const (
	noTimer timerKind = iota
	retransmitTimer
	probeTimer
	reorderTimer
)

const (
	// duplicateThreshold is the number of later segments that prove a loss at once (RFC 5681, section 3.2).
	duplicateThreshold = 3
	// minTimerWait is added to the probe and reorder timers (TCP_TIMEOUT_MIN_US).
	minTimerWait = 2 * time.Millisecond
)

// recovery is the state with which a sender detects and repairs losses.
type recovery struct {
	phase       phase
	recoveryEnd int  // the phase ends when all segments before this one are acknowledged
	isBackedOff bool // the oldest segment has timed out

	// These describe the most recently sent of the segments that have arrived (RACK, RFC 8985, section 6.2).
	latestOrder int
	latestRTT   time.Duration

	probeEnd      int // segment after those that an unresolved loss probe covers, or noSegment
	isProbeResend bool

	// These detect a recovery in which only acknowledgements were lost.
	firstResentAt      sim.Time
	unconfirmedResends int  // retransmissions that the receiver has not reported as duplicates
	mayBeSpurious      bool // F-RTO has not seen a real loss yet (RFC 5682)
}

func (e *endpoint) setTimer(kind timerKind, wait time.Duration) {
	e.timer = kind
	e.timerAt = e.expiry(max(1, wait))
}

func (e *endpoint) timeUntilTimeout() time.Duration {
	return e.segments[0].sentAt.Add(e.rtt.timeout).Sub(e.now)
}

// restartRetransmitTimer starts a whole timeout, or the rest of it if another timer has replaced it (tcp_rearm_rto).
func (e *endpoint) restartRetransmitTimer() {
	switch {
	case len(e.segments) == 0:
		e.timer = noTimer
		e.timerAt = sim.Never
	case e.timer == probeTimer || e.timer == reorderTimer:
		e.setTimer(retransmitTimer, e.timeUntilTimeout())
	default:
		e.setTimer(retransmitTimer, e.rtt.timeout)
	}
}

// scheduleProbe sets the timer of a tail loss probe unless a loss is suspected already, and reports whether it did.
// A single segment waits longer, because its acknowledgement may be delayed (tcp_schedule_loss_probe).
func (e *endpoint) scheduleProbe(limit time.Duration) bool {
	if len(e.segments) == 0 || e.phase != noRecovery || e.counts[sacked] > 0 {
		return false
	}
	wait := 2*e.rtt.smoothed + minTimerWait
	if len(e.segments) == 1 {
		wait = 2*e.rtt.smoothed + MinRTO
	}
	if limit > 0 {
		wait = min(wait, limit)
	}
	e.setTimer(probeTimer, wait)
	return true
}

func (e *endpoint) onTimer() {
	switch e.timer {
	case probeTimer:
		e.sendProbe()
	case reorderTimer: // tcp_rack_reo_timeout
		e.restartRetransmitTimer()
		if e.markLostSegments() > 0 && e.phase == noRecovery {
			e.beginFastRecovery()
			e.window.reduce(e.counts[inFlight], 1, false)
		}
		e.sendSegments()
	case retransmitTimer, noTimer:
		e.onTimeout()
	}
}

// sendProbe sends a new segment, or else the last one again, unless an earlier probe is unresolved
// (tcp_send_loss_probe).
func (e *endpoint) sendProbe() {
	if e.probeEnd == noSegment {
		e.isProbeResend = !e.canSendNewSegment()
		if e.isProbeResend {
			e.retransmit(e.next() - 1)
		} else {
			e.sendNewSegment()
		}
		e.probeEnd = e.next()
	}
	e.setTimer(retransmitTimer, e.rtt.timeout)
}

// endProbe halves the window if a probe turns out to have repaired a loss (tcp_process_tlp_ack).
func (e *endpoint) endProbe(a *acknowledgement, outcome ackOutcome) {
	switch {
	case e.probeEnd == noSegment || a.expected < e.probeEnd:
	case !e.isProbeResend || a.hasDuplicate:
		e.probeEnd = noSegment
	case a.expected > e.probeEnd && outcome.hasAdvanced:
		e.window.halveThreshold()
		e.window.size = e.window.threshold
		e.probeEnd = noSegment
	}
}

// onTimeout retransmits the oldest segment with the smallest window, and doubles the timeout (tcp_retransmit_timer,
// tcp_enter_loss).
func (e *endpoint) onTimeout() {
	for i := range e.segments {
		if x := &e.segments[i]; x.state == inFlight && (i == 0 || e.now.Sub(x.sentAt) >= e.latestRTT) {
			e.setState(x, lost)
		}
	}
	if e.phase == noRecovery || (e.phase == timeoutRecovery && !e.isBackedOff) {
		e.beginRecovery()
	}
	e.mayBeSpurious = e.phase == noRecovery || e.isBackedOff
	e.phase = timeoutRecovery
	e.recoveryEnd = e.next()
	e.probeEnd = noSegment
	e.isBackedOff = true
	e.window.size = e.counts[inFlight] + 1
	e.window.credit = 0
	e.retransmit(e.first)
	e.rtt.timeout = min(2*e.rtt.timeout, MaxRTO)
	e.setTimer(retransmitTimer, e.rtt.timeout)
}

func (s *sender) beginRecovery() {
	s.window.halveThreshold()
	s.recoveryEnd = s.next()
	s.probeEnd = noSegment
	s.firstResentAt = sim.Never
	s.unconfirmedResends = 0
}

func (s *sender) beginFastRecovery() {
	s.beginRecovery()
	s.phase = fastRecovery
}

// noteDelivery remembers the most recently sent segment that has arrived. A retransmission that is acknowledged
// within less than a round trip does not count (tcp_rack_advance).
func (e *endpoint) noteDelivery(x *segment) {
	if rtt := e.now.Sub(x.sentAt); x.sendOrder > e.latestOrder && (!x.wasResent || rtt >= e.rtt.shortest) {
		e.latestOrder = x.sendOrder
		e.latestRTT = rtt
	}
}

// markLostSegments marks the segments that a later one has overtaken, and returns their number. On little evidence, it
// first waits a quarter of a round trip (tcp_rack_detect_loss, tcp_rack_reo_wnd).
func (e *endpoint) markLostSegments() (count int) {
	allowance := e.latestRTT
	longestWait := time.Duration(0)
	if e.phase == noRecovery && e.counts[sacked] < duplicateThreshold {
		allowance += e.rtt.shortest / 4
	}
	for i := range e.segments {
		switch x := &e.segments[i]; {
		case x.state != inFlight || x.sendOrder >= e.latestOrder:
		case e.now.Sub(x.sentAt) >= allowance:
			e.setState(x, lost)
			count++
		default:
			longestWait = max(longestWait, allowance-e.now.Sub(x.sentAt))
		}
	}
	if longestWait > 0 {
		e.setTimer(reorderTimer, longestWait+minTimerWait)
	}
	return count
}

// updateRecovery ends or begins a recovery after an acknowledgement, and returns the number of segments that it finds
// to be lost (tcp_fastretrans_alert).
func (e *endpoint) updateRecovery(a *acknowledgement, outcome ackOutcome) (newlyLost int) {
	e.isBackedOff = e.isBackedOff && !outcome.hasAdvanced
	if a.hasDuplicate {
		e.unconfirmedResends--
	}
	if e.phase != noRecovery {
		e.maybeEndRecovery(a, outcome)
	}
	if outcome.delivered > 0 && (e.phase != noRecovery || e.counts[sacked] > 0) {
		newlyLost = e.markLostSegments()
	}
	if e.phase == noRecovery && e.counts[lost] > 0 {
		e.beginFastRecovery()
	}
	return newlyLost
}

// maybeEndRecovery ends a recovery that is complete. If the retransmissions were needless, it also restores the window
// (tcp_process_loss, tcp_may_undo).
func (e *endpoint) maybeEndRecovery(a *acknowledgement, outcome ackOutcome) {
	isComplete := e.first >= e.recoveryEnd
	wasNeedless := outcome.hasAdvanced && e.firstResentAt != sim.Never &&
		(e.unconfirmedResends <= 0 || a.echo < e.firstResentAt)
	switch {
	case e.phase == timeoutRecovery && (wasNeedless || (e.mayBeSpurious && outcome.hasOriginalAcked)),
		isComplete && wasNeedless:
		e.window.undoReduction()
		for i := range e.segments {
			if x := &e.segments[i]; x.state == lost {
				e.setState(x, inFlight)
			}
		}
	case !isComplete:
		e.mayBeSpurious = e.mayBeSpurious && outcome.delivered == 0
		return
	case e.phase == fastRecovery:
		e.window.size = e.window.threshold
	}
	e.phase = noRecovery
}
