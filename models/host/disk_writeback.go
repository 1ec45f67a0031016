package host

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// dirtyBytes returns how many bytes of the stream are only in memory.
func (s *stream) dirtyBytes() float64 { return s.appended - s.synced - s.fsyncedAhead }

// markClean clears the dirty state of the stream, because all of its bytes have been either
// persisted or lost.
func (s *stream) markClean() {
	s.synced, s.writebackUpTo, s.fsyncedAhead = s.appended, s.appended, 0
}

// writeBack persists the given share of the bytes scheduled for writeback, oldest first. It skips
// bytes that an fsync has already persisted, which are assumed to be spread evenly.
func (s *stream) writeBack(share float64) {
	bytes, passed := s.pendingWriteback(), s.writebackUpTo-s.synced
	if share < 1 {
		bytes, passed = share*bytes, share*passed
		s.synced += passed
	} else {
		s.synced = s.writebackUpTo
	}
	s.fsyncedAhead = max(0, s.fsyncedAhead-(passed-bytes))
	s.bytesWritten += bytes
	if s.synced >= s.appended {
		s.markClean()
	}
}

// pendingWriteback returns how many bytes are scheduled for writeback but not yet on disk.
func (s *stream) pendingWriteback() float64 {
	span := s.appended - s.synced
	if span <= 0 {
		return 0
	}
	return (s.writebackUpTo - s.synced) * s.dirtyBytes() / span
}

func (d *Disk) dirtyBytes() float64 {
	sum := 0.0
	for i := range d.logs[:d.streamCount] {
		sum += d.logs[i].dirtyBytes()
	}
	return sum
}

func (d *Disk) pendingWriteback() float64 {
	sum := 0.0
	for i := range d.logs[:d.streamCount] {
		sum += d.logs[i].pendingWriteback()
	}
	return sum
}

// contentionFactor returns the factor by which a read or fsync is slowed: 2 while writeback takes
// half of the disk, and 1 otherwise.
func (d *Disk) contentionFactor() float64 {
	if d.pendingWriteback() > 0 {
		return 2
	}
	return 1
}

// currentWriteRate returns the disk's write rate in bytes/s, before any slowdown.
func (d *Disk) currentWriteRate() float64 {
	if d.bucket.credit > 0 {
		return d.bucket.Peak
	}
	return d.bucket.Base
}

// writebackSeconds returns how many seconds it takes to write back bytes if no new requests arrive.
// Writeback gets half of the disk while reads and fsyncs are in progress.
func (d *Disk) writebackSeconds(bytes float64) float64 {
	return d.bucket.SecondsFor(min(2*bytes, bytes+d.foregroundWork/2)) * d.slowdown
}

// startBackgroundWriteback schedules the dirty bytes above the background threshold for writeback.
// Each stream contributes in proportion to its bytes that are not yet scheduled.
func (d *Disk) startBackgroundWriteback(dirty float64) {
	excess := dirty - dirtyBackgroundRatio*d.pageCacheBytes
	if excess <= 0 {
		return
	}
	unwritten := d.pendingWriteback()
	if unwritten >= excess {
		return
	}
	share := (excess - unwritten) / (dirty - unwritten)
	for i := range d.logs[:d.streamCount] {
		s := &d.logs[i]
		s.writebackUpTo += share * (s.appended - s.writebackUpTo)
	}
}

// runFlusher simulates one wakeup of the kernel flusher, which schedules bytes that were dirty 30 s
// ago for writeback.
func (d *Disk) runFlusher() {
	for i := range d.logs[:d.streamCount] {
		s := &d.logs[i]
		s.writebackUpTo = max(s.writebackUpTo, s.appendedAtWakeups[0])
		copy(s.appendedAtWakeups[:], s.appendedAtWakeups[1:])
		s.appendedAtWakeups[wakeupsUntilExpiry-1] = s.appended
	}
	d.nextFlusherWakeup = d.nextFlusherWakeup.Add(flusherPeriod)
}

// advance runs the disk until now and returns now. Time never moves backwards: if the disk is
// already past now, advance returns that later time.
func (d *Disk) advance(now sim.Time) sim.Time {
	now = max(now, d.now)
	for d.nextFlusherWakeup <= now {
		if d.isIdle() {
			// On an idle disk a flusher wakeup only resets the history, so skip all wakeups at
			// once.
			late := now.Sub(d.nextFlusherWakeup) % flusherPeriod
			d.idleUntil(now)
			d.nextFlusherWakeup = now.Add(flusherPeriod - late)
			return now
		}
		d.workUntil(d.nextFlusherWakeup)
		d.runFlusher()
	}
	d.workUntil(now)
	return now
}

// isIdle reports whether nothing is dirty and no read or fsync is pending.
func (d *Disk) isIdle() bool { return d.foregroundWork == 0 && d.dirtyBytes() == 0 }

// idleUntil advances an idle disk to until, accruing burst credit.
func (d *Disk) idleUntil(until sim.Time) {
	for i := range d.logs[:d.streamCount] {
		s := &d.logs[i]
		for w := range s.appendedAtWakeups {
			s.appendedAtWakeups[w] = s.appended
		}
	}
	d.bucket.Advance(until.Sub(d.now).Seconds(), 0)
	d.now = until
}

// workUntil runs the disk up to until; no new writeback may be scheduled before then. The disk
// first serves reads and fsyncs with writeback at half speed, then finishes the writeback, and then
// idles.
func (d *Disk) workUntil(until sim.Time) {
	for d.now < until {
		left := until.Sub(d.now).Seconds() / d.slowdown // remaining seconds, scaled to normal disk speed
		background := d.pendingWriteback()
		if d.foregroundWork == 0 && background == 0 {
			d.bucket.Advance(left*d.slowdown, 0)
			d.now = until
			return
		}
		work := min(d.bucket.MaxAmountIn(left), d.workUntilNextPhase(background))
		took := min(left, d.bucket.SecondsFor(work))
		d.bucket.Advance(took, work)
		d.applyWork(work, background)
		if took >= left {
			d.busyTime += until.Sub(d.now)
			d.now = until
			return
		}
		span := min(ceilNanos(took*d.slowdown), until.Sub(d.now))
		d.busyTime += span
		d.now = d.now.Add(max(span, time.Nanosecond))
	}
}

// workUntilNextPhase returns how much work the disk does before either the pending reads and fsyncs
// or the pending writeback are finished.
func (d *Disk) workUntilNextPhase(background float64) float64 {
	if d.foregroundWork == 0 {
		return background
	}
	if background == 0 {
		return d.foregroundWork
	}
	return min(d.foregroundWork, 2*background)
}

// byteTolerance is the floating-point error allowed in sums of bytes.
const byteTolerance = 1e-3

// applyWork divides work between reads and fsyncs on one hand and writeback on the other. The cost
// of reads and fsyncs already includes the half that goes to writeback.
func (d *Disk) applyWork(work, background float64) {
	written := work
	if d.foregroundWork > 0 {
		d.foregroundWork -= work
		if d.foregroundWork < byteTolerance {
			d.foregroundWork = 0
		}
		written = work / 2
	}
	if background == 0 {
		return
	}
	share := written / background
	if background-written < byteTolerance {
		share = 1
	}
	for i := range d.logs[:d.streamCount] {
		d.logs[i].writeBack(share)
	}
}
