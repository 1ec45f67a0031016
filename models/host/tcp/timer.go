package tcp

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

const (
	// MinRTO is the least that the retransmission timeout adds to the smoothed round trip (TCP_RTO_MIN).
	MinRTO = 200 * time.Millisecond
	// MaxRTO is the longest retransmission timeout (TCP_RTO_MAX).
	MaxRTO = 120 * time.Second
	// SYNTimeout is the first timeout of a handshake (TCP_TIMEOUT_INIT).
	SYNTimeout = time.Second
	// SYNRetriesBeforeBackoff is how often SYNTimeout repeats before it doubles
	// (tcp_syn_linear_timeouts, since Linux 6.5).
	SYNRetriesBeforeBackoff = 4
	// DelayedAck is how long a receiver waits for data that can carry its acknowledgement (TCP_DELACK_MIN).
	DelayedAck = 40 * time.Millisecond
	// RTTSmoothingDivisor gives each new sample of the round trip a weight of 1/8 (RFC 6298).
	RTTSmoothingDivisor = 8
)

// Kernel timers are rounded up to the granularity of the timer wheel, which grows with the timeout:
// 4 ms for timeouts of up to 63 ticks, and eight times coarser at each further level. A timer that
// falls exactly on a boundary fires at the next one (kernel/time/timer.c, calc_index, at 250 Hz).
const (
	kernelTick                = 4 * time.Millisecond
	timerWheelFirstLevelRange = 63 * kernelTick
	timerWheelLevelFactor     = 8
	// LongestTimerStep is the granularity of timers of up to MaxRTO.
	LongestTimerStep = kernelTick * timerWheelLevelFactor * timerWheelLevelFactor * timerWheelLevelFactor
)

// RoundUpToTick rounds a timeout up to whole ticks of the kernel's clock.
func RoundUpToTick(d time.Duration) time.Duration { return (d + kernelTick - 1).Truncate(kernelTick) }

// TimerExpiry returns when a kernel timer fires that is set at setAt, on a machine whose ticks have the given offset.
func TimerExpiry(setAt sim.Time, wait, clockOffset time.Duration) sim.Time {
	granularity := kernelTick
	for span := timerWheelFirstLevelRange; wait >= span; span *= timerWheelLevelFactor {
		granularity *= timerWheelLevelFactor
	}
	due := time.Duration(setAt) + wait + clockOffset
	return sim.Time(due.Truncate(granularity) + granularity - clockOffset)
}

// An rttEstimator derives the retransmission timeout from samples of the round trip. Unlike RFC 6298, Linux follows a
// larger deviation at once, and lowers it by only a quarter per round trip (tcp_rtt_estimator).
type rttEstimator struct {
	smoothed, shortest, timeout time.Duration
	// These are four times the mean deviation: its moving average, its peak in this round trip, and the value in use.
	deviation, peak, margin time.Duration
	roundEnd                int // the round trip ends when this segment is acknowledged
}

// newRTTEstimator returns the state after the handshake, or after many equal samples if hasHistory is set.
func newRTTEstimator(rtt time.Duration, hasHistory bool) rttEstimator {
	r := rttEstimator{smoothed: rtt, shortest: rtt}
	if !hasHistory {
		r.deviation = 2 * rtt
	}
	r.peak = max(r.deviation, MinRTO)
	r.margin = r.peak
	r.timeout = min(rtt+r.peak, MaxRTO)
	return r
}

// add applies a sample, which also ends any backoff. The segments from first up to next are outstanding.
func (r *rttEstimator) add(sample time.Duration, first, next int) {
	const deviationDivisor = 4
	difference := sample - r.smoothed
	r.smoothed += difference / RTTSmoothingDivisor
	r.shortest = min(r.shortest, sample)
	change := difference.Abs() - r.deviation/deviationDivisor
	if difference < 0 && change > 0 { // A shorter round trip should not raise the timeout much.
		change /= RTTSmoothingDivisor
	}
	r.deviation += change
	r.peak = max(r.peak, r.deviation)
	r.margin = max(r.margin, r.peak)
	if first > r.roundEnd {
		r.margin -= (r.margin - r.peak) / deviationDivisor
		r.peak = MinRTO
		r.roundEnd = next
	}
	r.timeout = min(r.smoothed+r.margin, MaxRTO)
}
