package tcp

import "time"

// InitialWindow is the congestion window of a new connection, in segments (TCP_INIT_CWND, RFC 6928).
const InitialWindow = 10

// A congestionWindow limits the segments in flight by the rules of Reno (RFC 5681, section 3.1).
type congestionWindow struct {
	size, threshold int
	credit          int  // segments delivered since the window last grew above the threshold
	hasHistory      bool // the connection carried traffic before the simulation began

	// The window grows only if the latest round trip used it (tcp_cwnd_validate).
	roundEnd, mostOutstanding int
	wasFull                   bool

	// These refer to the latest reduction.
	formerSize, formerThreshold         int
	deliveredInRecovery, sentInRecovery int
}

// start sets the window for the first message. A connection with a history has grown it to fit such messages.
func (w *congestionWindow) start(bytes int64) {
	if w.hasHistory {
		w.size = max(w.size, int((bytes+SegmentBytes-1)/SegmentBytes))
	}
}

// restartAfterIdle halves the window for each timeout without data, down to its initial size (tcp_cwnd_restart).
func (w *congestionWindow) restartAfterIdle(idle, timeout time.Duration) {
	if idle > timeout {
		w.threshold = w.rememberedThreshold()
		w.size = max(w.size>>(idle/timeout), min(w.size, InitialWindow))
	}
}

// rememberedThreshold returns a threshold from which slow start returns to most of the window (tcp_current_ssthresh).
func (w *congestionWindow) rememberedThreshold() int { return max(w.threshold, w.size/2+w.size/4) }

// noteUse records how much of the window is in use. The segments from first up to next are outstanding.
func (w *congestionWindow) noteUse(first, next, inFlight int) {
	if isFull := inFlight >= w.size; first >= w.roundEnd || isFull || (!w.wasFull && next-first > w.mostOutstanding) {
		w.roundEnd = next
		w.mostOutstanding = next - first
		w.wasFull = isFull
	}
}

// grow adds a segment for each delivered one up to the threshold, and then one per round trip (tcp_reno_cong_avoid).
func (w *congestionWindow) grow(delivered int) {
	if !w.wasFull && (w.size >= w.threshold || w.size >= 2*w.mostOutstanding) {
		return
	}
	inSlowStart := max(0, min(delivered, w.threshold-w.size))
	w.size += inSlowStart
	w.credit = w.credit + delivered - inSlowStart
	w.size, w.credit = w.size+w.credit/w.size, w.credit%w.size
}

// halveThreshold begins a reduction (tcp_init_cwnd_reduction, tcp_reno_ssthresh).
func (w *congestionWindow) halveThreshold() {
	w.formerSize = w.size
	w.formerThreshold = w.rememberedThreshold()
	w.threshold = max(2, w.size/2)
	w.credit = 0
	w.deliveredInRecovery = 0
	w.sentInRecovery = 0
}

// reduce moves the window toward the threshold in proportion to the delivered segments (RFC 6937, tcp_cwnd_reduction).
func (w *congestionWindow) reduce(inFlight, delivered int, isProgressing bool) {
	w.deliveredInRecovery += delivered
	allowed := (w.threshold*w.deliveredInRecovery+w.formerSize-1)/w.formerSize - w.sentInRecovery
	if inFlight <= w.threshold {
		allowed = max(w.deliveredInRecovery-w.sentInRecovery, delivered)
		if isProgressing {
			allowed++
		}
		allowed = min(allowed, w.threshold-inFlight)
	}
	w.size = max(1, inFlight+max(allowed, 1-min(1, w.sentInRecovery)))
}

// undoReduction restores the window from before the latest reduction (tcp_undo_cwnd_reduction).
func (w *congestionWindow) undoReduction() {
	w.size = max(w.size, w.formerSize)
	w.threshold = max(w.threshold, w.formerThreshold)
}
