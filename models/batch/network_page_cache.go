package batch

import "sort"

// A diskReadHistory tracks the data that a broker has read back from disk. Reads evict the oldest
// cached pages just as appends do, so one consumer of old records can force consumers with less lag
// to read from disk too.
type diskReadHistory struct {
	reads      []diskReadCounters // the broker's byte counters at the start of its disk reads, oldest first
	totalBytes int64
}

// A diskReadCounters holds the total bytes that a broker had appended and had read from disk when a read
// began.
type diskReadCounters struct{ appendedBytes, bytesReadBefore int64 }

func (r *diskReadHistory) recordRead(appended, bytes int64) {
	if n := len(r.reads); n == 0 || r.reads[n-1].appendedBytes < appended {
		r.reads = append(r.reads, diskReadCounters{appended, r.totalBytes})
	}
	r.totalBytes += bytes
}

// bytesReadSince returns the number of bytes read from disk since the data at position was
// appended.
func (r *diskReadHistory) bytesReadSince(position int64) int64 {
	if n := len(r.reads); n == 0 || r.reads[n-1].appendedBytes < position {
		return 0
	}
	return r.totalBytes -
		r.reads[sort.Search(len(r.reads),
			func(i int) bool { return r.reads[i].appendedBytes >= position })].bytesReadBefore
}
