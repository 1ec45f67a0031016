package load

// A blockedInterval is a period during which a produce call was blocked, in Unix nanoseconds.
type blockedInterval struct{ startNanos, endNanos int64 }

// A blockedTimeTracker records the periods during which the produce calls of a producer instance
// were blocked.
type blockedTimeTracker struct {
	intervals  []blockedInterval // periods in which produce calls blocked, oldest first
	totalNanos int64             // total duration of the stored intervals
}

// add records that a call blocked during the given interval. Intervals must be added in order and
// must not overlap.
func (b *blockedTimeTracker) add(from, to int64) {
	b.intervals = append(b.intervals, blockedInterval{from, to})
	b.totalNanos += to - from
}

// blockedNanosSince returns the nanoseconds for which produce calls were blocked after the given
// time. It discards earlier intervals, so the time must not decrease from one call to the next.
func (b *blockedTimeTracker) blockedNanosSince(at int64) int64 {
	for len(b.intervals) > 0 && b.intervals[0].endNanos <= at {
		b.totalNanos -= b.intervals[0].endNanos - b.intervals[0].startNanos
		b.intervals = b.intervals[1:]
	}
	if len(b.intervals) > 0 && b.intervals[0].startNanos < at {
		return b.totalNanos - (at - b.intervals[0].startNanos)
	}
	return b.totalNanos
}
