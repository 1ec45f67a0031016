package host

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A naiveDisk is a reference model of one broker's page cache that advances in small ticks. It
// keeps a list of dirty chunks, and writes the oldest while too much is dirty or while a flusher
// wakeup has found it dirty for 30 s.
type naiveDisk struct {
	chunks      []dirtyChunk
	syncedBytes float64
	burstCredit float64 // remaining burst credit in bytes
	// dirty bytes that were at least 30 s old at the last flusher wakeup and are not yet written
	expiredBytes     float64
	pendingReadBytes float64
}

type dirtyChunk struct {
	dirtiedAt sim.Time
	bytes     float64
}

func (n *naiveDisk) dirtyBytes() float64 {
	sum := 0.0
	for _, p := range n.chunks {
		sum += p.bytes
	}
	return sum
}

const naiveDiskTickInterval = 200 * time.Microsecond

func (n *naiveDisk) tick(now sim.Time, base, burst, capacity float64) {
	if int64(now)%int64(flusherPeriod) < int64(naiveDiskTickInterval) {
		n.expiredBytes = 0
		for _, p := range n.chunks {
			if now.Sub(p.dirtiedAt) >= dirtyPageExpiry {
				n.expiredBytes += p.bytes
			}
		}
	}
	rate := base
	if n.burstCredit > 0 {
		rate = burst
	}
	seconds := naiveDiskTickInterval.Seconds()
	wanted := max(n.expiredBytes, n.dirtyBytes()-100e6)
	work := min(rate*seconds, wanted+n.pendingReadBytes)
	spent := work
	if n.pendingReadBytes > 0 {
		n.pendingReadBytes = max(0, n.pendingReadBytes-work)
		work /= 2
	}
	work = min(work, max(0, wanted))
	n.burstCredit = min(capacity, max(0, n.burstCredit+base*seconds-spent))
	n.expiredBytes = max(0, n.expiredBytes-work)
	n.syncedBytes += work
	for work > 0 {
		w := min(work, n.chunks[0].bytes)
		n.chunks[0].bytes -= w
		work -= w
		if n.chunks[0].bytes <= 0 {
			n.chunks = n.chunks[1:]
		}
	}
}

// TestDiskMatchesTickSimulation compares the closed-form Disk with naiveDisk. The workload has
// append bursts that exceed the background threshold, pauses in which pages expire, exhausted burst
// credit and concurrent reads.
func TestDiskMatchesTickSimulation(t *testing.T) {
	h := testHardware()
	h.DiskBurst = 200e6
	h.DiskCredit = 2 * time.Second
	const capacity = 100e6 * 2
	d := NewDisk(h, 1, 0)
	naive := naiveDisk{burstCredit: capacity}
	random := rng.New(1, "disk", "twin")
	next := sim.Time(0)
	now := sim.Time(0)
	worst := 0.0
	passed := 0
	aged := 0
	lowest := float64(capacity)
	for now < 400*second {
		for next <= now {
			b := unit.Bytes(random.IntN(15_000_000))
			d.Append(now, 0, b)
			naive.chunks = append(naive.chunks, dirtyChunk{now, float64(b)})
			if random.Bernoulli(0.2) {
				d.Read(now, b)
				cost := float64(b) / 2
				if naive.expiredBytes > 0 || naive.dirtyBytes() > 100e6 {
					cost *= 2
				}
				naive.pendingReadBytes += cost
			}
			gap := random.ExpDuration(50 * time.Millisecond)
			if random.Bernoulli(0.01) {
				gap = 45 * time.Second
			}
			next = now.Add(gap)
		}
		if naive.dirtyBytes() > 100e6 {
			passed++
		}
		if naive.expiredBytes > 0 {
			aged++
		}
		naive.tick(now, 100e6, 200e6, capacity)
		lowest = min(lowest, naive.burstCredit)
		now = now.Add(naiveDiskTickInterval)
		worst = max(worst, float64(absDiff(d.SyncedUpTo(now, 0), unit.Bytes(naive.syncedBytes))))
	}
	// naiveDisk makes each writeback decision up to one tick late, which is 40 kB at burst speed,
	// and corrects the error at its next decision. The tolerance of ten ticks, 400 kB, is far below
	// the error that a wrong writeback rule would cause.
	if !(worst <= 400e3) {
		t.Errorf("synced positions differ by up to %.0f bytes", worst)
	}
	if passed == 0 || aged == 0 || !(lowest <= 0) {
		t.Errorf("the comparison shows nothing: %d ticks over the threshold, %d with old pages, credit down to %g",
			passed, aged, lowest)
	}
}
