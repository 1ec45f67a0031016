package host

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// dirtyBytes returns how many bytes of the broker's log are only in memory.
func (s *brokerLogDiskState) dirtyBytes() float64 {
	return s.appendedBytes - s.syncedUpTo - s.bytesFsyncedOutOfOrder
}

// markClean clears the dirty state of the broker's log, because all of its bytes have been either
// persisted or lost.
func (s *brokerLogDiskState) markClean() {
	s.syncedUpTo = s.appendedBytes
	s.writebackUpTo = s.appendedBytes
	s.bytesFsyncedOutOfOrder = 0
}

// writeBack persists the given fraction of the bytes scheduled for writeback, oldest first. It
// skips bytes that an fsync has already persisted, which are assumed to be spread evenly.
func (s *brokerLogDiskState) writeBack(fraction float64) {
	bytes := s.pendingWritebackBytes()
	passed := s.writebackUpTo - s.syncedUpTo
	if fraction < 1 {
		bytes = fraction * bytes
		passed = fraction * passed
		s.syncedUpTo += passed
	} else {
		s.syncedUpTo = s.writebackUpTo
	}
	s.bytesFsyncedOutOfOrder = max(0, s.bytesFsyncedOutOfOrder-(passed-bytes))
	s.bytesWritten += bytes
	if s.syncedUpTo >= s.appendedBytes {
		s.markClean()
	}
}

// pendingWritebackBytes returns how many bytes are scheduled for writeback but not yet on disk.
func (s *brokerLogDiskState) pendingWritebackBytes() float64 {
	span := s.appendedBytes - s.syncedUpTo
	if span <= 0 {
		return 0
	}
	return (s.writebackUpTo - s.syncedUpTo) * s.dirtyBytes() / span
}

func (d *Disk) dirtyBytes() float64 {
	sum := 0.0
	for i := range d.logsByBroker[:d.brokerCount] {
		sum += d.logsByBroker[i].dirtyBytes()
	}
	return sum
}

func (d *Disk) pendingWritebackBytes() float64 {
	sum := 0.0
	for i := range d.logsByBroker[:d.brokerCount] {
		sum += d.logsByBroker[i].pendingWritebackBytes()
	}
	return sum
}

// contentionFactor returns the factor by which a read or fsync is slowed: 2 while writeback takes
// half of the disk, and 1 otherwise.
func (d *Disk) contentionFactor() float64 {
	if d.pendingWritebackBytes() > 0 {
		return 2
	}
	return 1
}

// currentWriteRate returns the disk's write rate in bytes/s, before any slowdown.
func (d *Disk) currentWriteRate() float64 {
	if d.throughputBucket.credit > 0 {
		return d.throughputBucket.PeakRate
	}
	return d.throughputBucket.BaseRate
}

// writebackSeconds returns how many seconds it takes to write back bytes if no new requests arrive.
// Writeback gets half of the disk while reads and fsyncs are in progress.
func (d *Disk) writebackSeconds(bytes float64) float64 {
	return d.throughputBucket.SecondsToSpend(min(2*bytes, bytes+d.pendingReadAndFsyncBytes/2)) * d.slowdownFactor
}

// startBackgroundWriteback schedules the dirty bytes above the background threshold for writeback.
// Each broker's log contributes in proportion to its bytes that are not yet scheduled.
func (d *Disk) startBackgroundWriteback(dirty float64) {
	excess := dirty - dirtyBackgroundRatio*d.pageCacheBytes
	if excess <= 0 {
		return
	}
	unwritten := d.pendingWritebackBytes()
	if unwritten >= excess {
		return
	}
	share := (excess - unwritten) / (dirty - unwritten)
	for i := range d.logsByBroker[:d.brokerCount] {
		s := &d.logsByBroker[i]
		s.writebackUpTo += share * (s.appendedBytes - s.writebackUpTo)
	}
}

// runFlusher simulates one wakeup of the kernel flusher, which schedules bytes that were dirty 30 s
// ago for writeback.
func (d *Disk) runFlusher() {
	for i := range d.logsByBroker[:d.brokerCount] {
		s := &d.logsByBroker[i]
		s.writebackUpTo = max(s.writebackUpTo, s.appendedBytesAtFlusherWakeups[0])
		copy(s.appendedBytesAtFlusherWakeups[:], s.appendedBytesAtFlusherWakeups[1:])
		s.appendedBytesAtFlusherWakeups[flusherWakeupsUntilPageExpiry-1] = s.appendedBytes
	}
	d.nextFlusherWakeup = d.nextFlusherWakeup.Add(flusherPeriod)
}

// advanceTo runs the disk until now and returns now. Time never moves backwards: if the disk is
// already past now, advance returns that later time.
func (d *Disk) advanceTo(now sim.Time) sim.Time {
	now = max(now, d.now)
	for d.nextFlusherWakeup <= now {
		if d.isIdle() {
			// An idle disk has no dirty pages for the kernel flusher to write, so skip all its
			// wakeups at once.
			late := now.Sub(d.nextFlusherWakeup) % flusherPeriod
			d.idleUntil(now)
			d.nextFlusherWakeup = now.Add(flusherPeriod - late)
			return now
		}
		d.runIOUntil(d.nextFlusherWakeup)
		d.runFlusher()
	}
	d.runIOUntil(now)
	return now
}

// isIdle reports whether nothing is dirty and no read or fsync is pending.
func (d *Disk) isIdle() bool { return d.pendingReadAndFsyncBytes == 0 && d.dirtyBytes() == 0 }

// idleUntil advances an idle disk to until, accruing burst credit.
func (d *Disk) idleUntil(until sim.Time) {
	for i := range d.logsByBroker[:d.brokerCount] {
		s := &d.logsByBroker[i]
		for w := range s.appendedBytesAtFlusherWakeups {
			s.appendedBytesAtFlusherWakeups[w] = s.appendedBytes
		}
	}
	d.throughputBucket.Advance(until.Sub(d.now).Seconds(), 0)
	d.now = until
}

// runIOUntil runs the disk up to until; no new writeback may be scheduled before then. The disk
// first serves reads and fsyncs with writeback at half speed, then finishes the writeback, and then
// idles.
func (d *Disk) runIOUntil(until sim.Time) {
	for d.now < until {
		// seconds left to simulate, converted to seconds at normal disk speed
		left := until.Sub(d.now).Seconds() / d.slowdownFactor
		background := d.pendingWritebackBytes()
		if d.pendingReadAndFsyncBytes == 0 && background == 0 {
			d.throughputBucket.Advance(left*d.slowdownFactor, 0)
			d.now = until
			return
		}
		work := min(d.throughputBucket.MaxAmountIn(left), d.bytesUntilEitherQueueEmpties(background))
		took := min(left, d.throughputBucket.SecondsToSpend(work))
		d.throughputBucket.Advance(took, work)
		d.applyCompletedIO(work, background)
		if took >= left {
			d.busyTime += until.Sub(d.now)
			d.now = until
			return
		}
		span := min(secondsToDurationCeil(took*d.slowdownFactor), until.Sub(d.now))
		d.busyTime += span
		d.now = d.now.Add(max(span, time.Nanosecond))
	}
}

// bytesUntilEitherQueueEmpties returns how much work the disk does before either the pending reads and fsyncs
// or the pending writeback are finished.
func (d *Disk) bytesUntilEitherQueueEmpties(background float64) float64 {
	if d.pendingReadAndFsyncBytes == 0 {
		return background
	}
	if background == 0 {
		return d.pendingReadAndFsyncBytes
	}
	return min(d.pendingReadAndFsyncBytes, 2*background)
}

// byteTolerance is the floating-point error allowed in sums of bytes.
const byteTolerance = 1e-3

// applyCompletedIO accounts for work bytes of finished disk I/O. It reduces the pending reads and
// fsyncs and persists scheduled writeback. While both are pending, writeback gets half of the disk.
// The pending reads and fsyncs were doubled for that when they were queued, so they are reduced by
// the full amount.
func (d *Disk) applyCompletedIO(work, background float64) {
	written := work
	if d.pendingReadAndFsyncBytes > 0 {
		d.bytesBeingFsynced *= max(0, 1-work/d.pendingReadAndFsyncBytes)
		d.pendingReadAndFsyncBytes -= work
		if d.pendingReadAndFsyncBytes < byteTolerance {
			d.pendingReadAndFsyncBytes = 0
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
	for i := range d.logsByBroker[:d.brokerCount] {
		d.logsByBroker[i].writeBack(share)
	}
}
