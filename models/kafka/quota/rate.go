package quota

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// A sampledRate measures a recent per-second rate by keeping one sum per time window. A new window
// starts when a value is recorded after the previous window has ended.
//
// Sources: clients/.../common/metrics/stats/{Rate, SampledStat}.java.
type sampledRate struct {
	samples            []windowSample
	currentSampleIndex int
}

type windowSample struct {
	startedAt, lastRecordedAt sim.Time
	sum                       float64
}

// windowConfig holds the number and length of the windows over which a rate is measured.
type windowConfig struct {
	windowCount  int
	windowLength time.Duration
}

// addValue adds amount to the current window. It keeps w.windowCount + 1 windows, because the
// oldest one partly overlaps the measured period.
func (r *sampledRate) addValue(now sim.Time, w windowConfig, amount float64) {
	switch {
	case len(r.samples) == 0:
		r.samples = append(r.samples, windowSample{startedAt: now})
	case now.Sub(r.samples[r.currentSampleIndex].startedAt) >= w.windowLength:
		r.currentSampleIndex = (r.currentSampleIndex + 1) % (w.windowCount + 1)
		if r.currentSampleIndex == len(r.samples) {
			r.samples = append(r.samples, windowSample{})
		}
		r.samples[r.currentSampleIndex] = windowSample{startedAt: now}
	}
	s := &r.samples[r.currentSampleIndex]
	s.sum += amount
	s.lastRecordedAt = now
}

// sumAndElapsed returns the sum of the values in all unexpired windows, and the time since the
// oldest of those windows started.
func (r *sampledRate) sumAndElapsed(now sim.Time, w windowConfig) (sum float64, elapsed time.Duration) {
	oldest := now
	for i := range r.samples {
		s := &r.samples[i]
		if now.Sub(s.lastRecordedAt) >= time.Duration(w.windowCount)*w.windowLength {
			*s = windowSample{startedAt: now, lastRecordedAt: now}
		}
		sum += s.sum
		oldest = min(oldest, s.startedAt)
	}
	return sum, now.Sub(oldest)
}

// throttleTime returns how long the client must pause for the rate to fall back to bound: (rate −
// bound) / bound × the measured period, in whole milliseconds (server/.../quota/QuotaUtils.java).
// The period is at least w.windowCount − 1 windows, so a client that has been idle may burst that
// many windows' worth of its quota.
func (r *sampledRate) throttleTime(now sim.Time, w windowConfig, bound float64) time.Duration {
	sum, elapsed := r.sumAndElapsed(now, w)
	elapsed += time.Duration(max(0, w.windowCount-1-int(elapsed/w.windowLength))) * w.windowLength
	wait := min(sum/bound-max(elapsed, time.Millisecond).Seconds(), maxThrottleTime.Seconds())
	return time.Duration(max(0, wait) * float64(time.Second)).Round(time.Millisecond)
}

// maxThrottleTime is the largest value that fits in a response's throttle_time_ms.
const maxThrottleTime = (1<<31 - 1) * time.Millisecond
