package host

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// MaxBrokersPerDisk is the maximum number of brokers that can share a Disk.
const MaxBrokersPerDisk = 64

// These ratios are the fractions of available memory that are dirty when Linux starts background
// writeback (vm.dirty_background_ratio), throttles writing processes (the midpoint), and blocks
// them (vm.dirty_ratio). See Documentation/admin-guide/sysctl/vm.rst and mm/page-writeback.c in
// Linux.
const (
	dirtyBackgroundRatio = 0.10
	dirtyThrottleRatio   = 0.15
	dirtyLimitRatio      = 0.20
)

// Linux writes back pages that have been dirty for 30 s (vm.dirty_expire_centisecs) and checks for
// them every 5 s (vm.dirty_writeback_centisecs).
const (
	dirtyPageExpiry = 30 * time.Second
	flusherPeriod   = 5 * time.Second
	// MeanUnflushedTime is the mean age of the oldest write that a machine loses with its power, unless memory is short.
	MeanUnflushedTime = dirtyPageExpiry + flusherPeriod/2
	// flusherWakeupsUntilPageExpiry is the number of flusher wakeups before a dirty page is written back.
	flusherWakeupsUntilPageExpiry = int(dirtyPageExpiry / flusherPeriod)
)

// DirtyHeadroomBytes returns how many bytes a machine can append beyond what its disk writes before
// Linux throttles the writers, given a steady load in bytes/s.
func DirtyHeadroomBytes(h *scenario.Hardware, load float64) float64 {
	memory := float64(h.PageCache)
	return dirtyThrottleRatio*memory - min(dirtyBackgroundRatio*memory, load*dirtyPageExpiry.Seconds()/2)
}

// ThrottledDirtyBytes returns how many bytes are dirty while Linux limits writers to the speed of
// the disk (see throttleWriter).
func ThrottledDirtyBytes(h *scenario.Hardware) float64 {
	return (dirtyThrottleRatio + dirtyLimitRatio) / 2 * float64(h.PageCache)
}

// maxThrottlePause is the longest single pause that Linux imposes on a writer (MAX_PAUSE in
// mm/page-writeback.c).
const maxThrottlePause = 200 * time.Millisecond

// A Disk is a volume behind a write-back page cache. Appended bytes go to memory and become dirty.
// They are written back when too many are dirty or when they expire, in the order in which each
// broker appended them. Writeback is advanced in closed form on each call, so it needs no events. A
// call with a time earlier than that of a previous call is treated as made at the later time. A
// Disk holds no pointers, so copying it makes an independent snapshot.
//
// The model omits that the kernel writes back file by file rather than in append order, so in
// reality a byte may be persisted before one appended a few seconds earlier. The logs of brokers
// that share a disk are written back in proportion to their pending bytes.
type Disk struct {
	// rate limiter for disk I/O, in bytes written; reads are converted to equivalent writes
	throughputBucket         TokenBucket
	writeToReadRateRatio     float64 // the disk's write throughput divided by its read throughput
	slowdownFactor           float64 // factor ≥ 1 by which all disk operations are slowed
	seekSeconds              float64 // seek time before each read
	pageCacheBytes           float64 // page cache size for all brokers on this disk together
	brokerCount              int
	now                      sim.Time
	nextFlusherWakeup        sim.Time // next time that the kernel flusher runs
	pendingReadAndFsyncBytes float64  // queued read and fsync work, as the bytes that could be written in the same time
	// bytes of unfinished fsyncs, which Linux counts toward the dirty limit (NR_WRITEBACK)
	bytesBeingFsynced float64
	throttledUntil    sim.Time // when the last throttled writer resumes
	busyTime          time.Duration
	logsByBroker      [MaxBrokersPerDisk]brokerLogDiskState
}

// A brokerLogDiskState tracks all data that one broker appends to a disk, as byte positions in
// append order. Invariants: syncedUpTo ≤ writebackUpTo ≤ appendedBytes, and bytesFsyncedOutOfOrder
// ≤ appendedBytes − syncedUpTo.
type brokerLogDiskState struct {
	appendedBytes          float64
	writebackUpTo          float64 // position in append order up to which bytes are scheduled for writeback
	syncedUpTo             float64 // position in append order up to which bytes are on disk
	bytesFsyncedOutOfOrder float64 // bytes beyond syncedUpTo that an fsync has already persisted
	cacheBytes             float64 // page cache size available to this broker
	firstCacheablePosition float64 // lowest position that can be in the page cache; a power loss raises it
	bytesWritten           float64 // total bytes written to disk
	// appendedBytesAtFlusherWakeups holds the value of appendedBytes at recent wakeups of the
	// kernel flusher, oldest first. Bytes below the first element are 30 s old at the next wakeup.
	appendedBytesAtFlusherWakeups [flusherWakeupsUntilPageExpiry]float64
}

// NewDisk returns an idle, empty disk with hardware h. brokers is the number of brokers that share
// the disk, usually 1. The kernel flusher first wakes at time phase and then every 5 s. NewDisk
// panics if h was not validated or there are more than MaxBrokersPerDisk brokers.
func NewDisk(h *scenario.Hardware, brokers int, phase time.Duration) Disk {
	if brokers < 1 || brokers > MaxBrokersPerDisk {
		panic(fmt.Sprintf("host: a disk under %d brokers; it must be under 1 to %d", brokers, MaxBrokersPerDisk))
	}
	if phase < 0 || phase >= flusherPeriod {
		panic(fmt.Sprintf("host: flusher phase %v; it must be 0 to %v", phase, flusherPeriod))
	}
	d := Disk{
		throughputBucket: NewTokenBucket(float64(h.DiskWrite), float64(h.DiskBurst),
			float64(h.DiskBurst-h.DiskWrite)*h.DiskCredit.Seconds()),
		writeToReadRateRatio: float64(h.DiskWrite) / float64(h.DiskRead),
		slowdownFactor:       1,
		seekSeconds:          h.DiskSeek.Seconds(),
		pageCacheBytes:       float64(h.PageCache) * float64(brokers),
		brokerCount:          brokers,
		nextFlusherWakeup:    sim.Time(phase),
	}
	for i := range d.logsByBroker[:brokers] {
		d.logsByBroker[i].cacheBytes = float64(h.PageCache)
	}
	return d
}

// Append adds b bytes to the log of broker s at time now, and returns when the writing thread can
// continue. While few bytes are dirty, it continues immediately. Above the throttle threshold it is
// paused, and at the dirty limit it waits until the disk has made room. The bytes count as appended
// at now.
func (d *Disk) Append(now sim.Time, s int, b unit.Bytes) (done sim.Time) {
	now = d.advanceTo(now)
	if dirty := d.addDirtyBytes(s, float64(b)) + d.bytesBeingFsynced; dirty > dirtyThrottleRatio*d.pageCacheBytes {
		return d.throttleWriter(now, dirty, float64(b))
	}
	return now
}

// addDirtyBytes appends to the log of broker s without throttling, and returns the disk's dirty bytes.
func (d *Disk) addDirtyBytes(s int, bytes float64) float64 {
	d.logsByBroker[s].appendedBytes += bytes
	dirty := d.dirtyBytes()
	d.startBackgroundWriteback(dirty)
	return dirty
}

// ThrottleRatio returns the multiple of the disk's speed to which Linux limits writers while the given
// bytes are dirty. It is +Inf up to the throttle threshold.
func (d *Disk) ThrottleRatio(dirty float64) float64 {
	threshold := float64(dirtyThrottleRatio * d.pageCacheBytes)
	limit := float64(dirtyLimitRatio * d.pageCacheBytes)
	if dirty <= threshold {
		return math.Inf(1)
	}
	return 2 * (limit - dirty) / (limit - threshold)
}

// throttleWriter returns when a writer of b bytes resumes while dirty bytes exceed the throttle
// threshold. Linux limits all writers together to twice the disk speed at the threshold, to the
// disk speed halfway to the dirty limit, and to zero at the limit, and pauses each writer for its
// share (balance_dirty_pages). Above the limit, writers wait until the disk has made room.
func (d *Disk) throttleWriter(now sim.Time, dirty, b float64) sim.Time {
	limit := dirtyLimitRatio * d.pageCacheBytes
	room := d.ThrottleRatio(dirty)
	if rate := room * d.currentWriteRate() / d.slowdownFactor; rate > 0 {
		// A write can be paused once per page (balance_dirty_pages_ratelimited), so a large one is still
		// held to the speed of the disk.
		longest := max(maxThrottlePause.Seconds(), b*room/rate)
		d.throttledUntil = max(d.throttledUntil, now).Add(secondsToDurationCeil(min(b/rate, longest)))
	}
	if dirty > limit {
		d.throttledUntil = max(d.throttledUntil, now.Add(secondsToDurationCeil(d.writebackSeconds(dirty-limit))))
	}
	return d.throttledUntil
}

// Fsync forces b dirty bytes of one file of broker s to disk at now, and returns when they are
// persisted. latency is the device's response time, drawn by the caller. SyncedUpTo includes the
// bytes while the fsync is still in progress, so a caller that tracks its own flushed position
// should update it at done.
func (d *Disk) Fsync(now sim.Time, s int, b unit.Bytes, latency time.Duration) (done sim.Time) {
	now = d.advanceTo(now)
	st := &d.logsByBroker[s]
	amount := min(float64(b), st.dirtyBytes())
	st.bytesFsyncedOutOfOrder += amount
	st.bytesWritten += amount
	d.bytesBeingFsynced += amount
	if st.dirtyBytes() < byteTolerance {
		st.markClean()
	}
	d.pendingReadAndFsyncBytes += d.contentionFactor() *
		(amount + latency.Seconds()*d.throughputBucket.BaseRate/d.slowdownFactor)
	return now.Add(
		secondsToDurationCeil(d.throughputBucket.SecondsToSpend(d.pendingReadAndFsyncBytes) * d.slowdownFactor),
	)
}

// Read reads b uncached bytes at now and returns when they are in memory. Reads queue behind other
// reads and fsyncs, and run at half speed during writeback.
func (d *Disk) Read(now sim.Time, b unit.Bytes) (done sim.Time) {
	now = d.advanceTo(now)
	d.pendingReadAndFsyncBytes += d.contentionFactor() *
		(float64(b)*d.writeToReadRateRatio + float64(d.seekSeconds*d.throughputBucket.BaseRate)/d.slowdownFactor)
	return now.Add(
		secondsToDurationCeil(d.throughputBucket.SecondsToSpend(d.pendingReadAndFsyncBytes) * d.slowdownFactor),
	)
}

// IsCached reports whether the byte at position in the log of broker s is in the page cache. The
// cache holds the most recently appended bytes that fit, and nothing from before the last power
// loss.
func (d *Disk) IsCached(s int, position unit.Bytes) bool {
	st := &d.logsByBroker[s]
	return float64(position) >= max(st.firstCacheablePosition, st.appendedBytes-st.cacheBytes)
}

// SyncedUpTo returns the position in append order up to which the bytes of broker s are on disk at
// now and would survive a power loss. Beyond that position only fsynced files survive, which the
// caller must track.
func (d *Disk) SyncedUpTo(now sim.Time, s int) unit.Bytes {
	d.advanceTo(now)
	return unit.Bytes(d.logsByBroker[s].syncedUpTo)
}

// BytesAppended returns the total number of bytes that broker s has appended.
func (d *Disk) BytesAppended(s int) unit.Bytes { return unit.Bytes(d.logsByBroker[s].appendedBytes) }

// DirtyBytes returns how many appended bytes of broker s are not yet on disk at now.
func (d *Disk) DirtyBytes(now sim.Time, s int) unit.Bytes {
	d.advanceTo(now)
	return unit.Bytes(math.Ceil(d.logsByBroker[s].dirtyBytes()))
}

// LosePower drops the page cache of broker s at now: unsynced bytes are lost and nothing remains
// cached. It returns the position up to which the broker's bytes survive. Later positions continue
// from BytesAppended.
func (d *Disk) LosePower(now sim.Time, s int) (survivingBytes unit.Bytes) {
	survivingBytes = d.SyncedUpTo(now, s)
	st := &d.logsByBroker[s]
	st.markClean()
	st.firstCacheablePosition = st.appendedBytes
	return survivingBytes
}

// SetSlowdown makes the disk factor times slower than its profile from now on. A factor of 1
// restores normal speed, and a factor below 1 panics.
func (d *Disk) SetSlowdown(now sim.Time, factor float64) {
	if !(factor >= 1) {
		panic(fmt.Sprintf("host: a disk %g times slower; the factor must be at least 1", factor))
	}
	d.advanceTo(now)
	d.slowdownFactor = factor
}

// BusyTime returns the total time that the disk has been working up to now.
func (d *Disk) BusyTime(now sim.Time) time.Duration {
	d.advanceTo(now)
	return d.busyTime
}

// BytesWritten returns how many bytes of broker s have been written to disk by now.
func (d *Disk) BytesWritten(now sim.Time, s int) unit.Bytes {
	d.advanceTo(now)
	return unit.Bytes(d.logsByBroker[s].bytesWritten)
}
