package sim

import (
	"math"
	"time"
)

// Time is a point in simulated time, in nanoseconds since the start of the run. It ranges from 0 to
// Never, about 292 years later.
type Time int64

// Never is a time later than any event. Scheduling an event at Never panics, so a caller that needs
// no event must not schedule one.
const Never Time = math.MaxInt64

// Add returns t + d, or Never if the sum overflows. Never plus any duration is Never.
func (t Time) Add(d time.Duration) Time {
	if t == Never || (t+Time(d) < t && d > 0) {
		return Never
	}
	return t + Time(d)
}

// Sub returns the duration t − u, which is negative if t is before u. Both times must be between 0
// and Never.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Seconds returns t in seconds, or +Inf for Never.
func (t Time) Seconds() float64 {
	if t == Never {
		return math.Inf(1)
	}
	return float64(t) / float64(time.Second)
}

// String formats t as a duration since the start, such as 1m30.5s, or as "never".
func (t Time) String() string {
	if t == Never {
		return "never"
	}
	return time.Duration(t).String()
}
