package load

// A blockedInterval is a period during which a client call blocked, in Unix nanoseconds.
type blockedInterval struct{ from, to int64 }

// blockedTime tracks when the client calls of a producer instance were blocked.
type blockedTime struct {
	intervals  []blockedInterval // intervals that later queries may still overlap, ascending
	totalNanos int64             // total length of intervals
}

// add records that a call blocked during the given interval. Intervals must be added in order and
// must not overlap.
func (b *blockedTime) add(from, to int64) {
	b.intervals = append(b.intervals, blockedInterval{from, to})
	b.totalNanos += to - from
}

// since returns the nanoseconds spent blocked after the time at. It discards earlier intervals, so
// at must not decrease from one call to the next.
func (b *blockedTime) since(at int64) int64 {
	for len(b.intervals) > 0 && b.intervals[0].to <= at {
		b.totalNanos -= b.intervals[0].to - b.intervals[0].from
		b.intervals = b.intervals[1:]
	}
	if len(b.intervals) > 0 && b.intervals[0].from < at {
		return b.totalNanos - (at - b.intervals[0].from)
	}
	return b.totalNanos
}
