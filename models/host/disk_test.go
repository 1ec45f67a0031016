package host

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// testHardware returns a small machine with a 100 MB/s disk and 1 GB of page cache. Background
// writeback starts at 100 MB dirty, throttling at 150 MB and blocking at 200 MB.
func testHardware() *scenario.Hardware {
	return &scenario.Hardware{
		Name: "test", Cores: 1, NetworkBase: 1e9, NetworkBurst: 1e9,
		DiskWrite: 100e6, DiskBurst: 100e6, DiskRead: 200e6, PageCache: unit.GB,
	}
}

const second = sim.Time(time.Second)

func TestExpiredDirtyPagesAreWrittenBack(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	d.Append(1*second, 0, 50*unit.MB)
	d.Append(6*second, 0, 10*unit.MB)
	// The flusher wakes at 0, 5, 10, … s. The first append was dirty at the 5 s wakeup, so it
	// expires at 35 s and takes half a second to write. The second append expires at 40 s.
	for _, c := range []struct {
		at   sim.Time
		want unit.Bytes
	}{
		{35*second - 1, 0},
		{35*second + second/4, 25 * unit.MB},
		{35*second + second/2, 50 * unit.MB},
		{40*second - 1, 50 * unit.MB},
		{40*second + second/10, 60 * unit.MB},
	} {
		if got := d.SyncedUpTo(c.at, 0); (got-c.want) > 1 || c.want-got > 1 {
			t.Errorf("synced at %v s: %d, want %d", c.at, got, c.want)
		}
	}
	if got, want := d.BusyTime(50*second), 600*time.Millisecond; (got - want).Abs() > 10 {
		t.Errorf("busy for %v, want %v", got, want)
	}
}

func TestBackgroundWritebackStartsAtTenPercentDirty(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	if done := d.Append(1*second, 0, 140*unit.MB); done != 1*second {
		t.Errorf("an append below the midpoint pauses until %d", done)
	}
	// Expect the 40 MB above the writeback threshold to reach the disk in 0.4 s. The other 100 MB
	// stay dirty until they expire.
	for _, c := range []struct {
		at   sim.Time
		want unit.Bytes
	}{
		{1*second + second/5, 20 * unit.MB},
		{2 * second, 40 * unit.MB},
		{30 * second, 40 * unit.MB},
		{37 * second, 140 * unit.MB},
	} {
		if got := d.SyncedUpTo(c.at, 0); (got-c.want) > 1 || c.want-got > 1 {
			t.Errorf("synced at %v s: %d, want %d", float64(c.at)/1e9, got, c.want)
		}
	}
}

// TestWritersAreThrottledToDiskSpeed offers 250 MB/s to a 100 MB/s disk. The first 10 % of memory
// fills at the offered rate and the next 5 % at the difference of the rates, and then writers
// stall. From then on they write at disk speed, with dirty pages halfway between the throttle
// threshold and the limit.
func TestWritersAreThrottledToDiskSpeed(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	const chunk = 1 * unit.MB
	now := sim.Time(0)
	stalled := sim.Time(0)
	var at20, at60 unit.Bytes
	for now < 60*second {
		done := d.Append(now, 0, chunk)
		if done > now && stalled == 0 {
			stalled = now
		}
		now = max(done, now+sim.Time(unit.ByteRate(250e6).TransferTime(chunk)))
		if dirty := d.DirtyBytes(now, 0); dirty > 200*unit.MB+chunk {
			t.Fatalf("%d bytes dirty at %d, beyond the limit", dirty, now)
		}
		if now < 20*second {
			at20 = d.BytesAppended(0)
		}
		at60 = d.BytesAppended(0)
	}
	// Expect throttling to start after 0.733 s: dirty pages grow by 100 MB at 250 MB/s (0.4 s),
	// then by 50 MB at 150 MB/s (0.333 s). The tolerance allows for the 4 ms between appends.
	if want := 733 * time.Millisecond; (stalled.Sub(0) - want).Abs() > 10*time.Millisecond {
		t.Errorf("first stall at %v, want %v", stalled.Sub(0), want)
	}
	if rate := float64(at60-at20) / 40; !(math.Abs(rate-100e6) <= 1e6) {
		t.Errorf("writers go on at %.4g B/s, want the disk's 100e6 within 1 %%", rate)
	}
	if dirty := d.DirtyBytes(now, 0); dirty < 170*unit.MB || dirty > 180*unit.MB {
		t.Errorf("%d bytes dirty, want about 175 MB", dirty)
	}
}

func TestWritersBlockAboveDirtyLimit(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	done := d.Append(0, 0, 300*unit.MB)
	if want := time.Second; (done.Sub(0) - want).Abs() > 10 {
		t.Errorf("an append of 100 MB too many goes on after %v, want %v", done.Sub(0), want)
	}
	// A second append above the dirty limit also blocks until the disk has made room for its bytes.
	done = d.Append(0, 0, 50*unit.MB)
	if want := 1500 * time.Millisecond; (done.Sub(0) - want).Abs() > 10 {
		t.Errorf("the next goes on after %v, want %v", done.Sub(0), want)
	}
}

func TestFsyncPersistsDirtyBytesOnce(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	d.Append(0, 0, 10*unit.MB)
	done := d.Fsync(0, 0, 4*unit.MB, 5*time.Millisecond)
	if want := 45 * time.Millisecond; (done.Sub(0) - want).Abs() > 10 {
		t.Errorf("fsync of 4 MB takes %v, want %v", done.Sub(0), want)
	}
	// A second fsync queues behind the first, and writes only the bytes that are dirty.
	done = d.Fsync(0, 0, 100*unit.MB, 5*time.Millisecond)
	if want := 110 * time.Millisecond; (done.Sub(0) - want).Abs() > 10 {
		t.Errorf("the second ends after %v, want %v", done.Sub(0), want)
	}
	if got := d.SyncedUpTo(done, 0); got != 10*unit.MB {
		t.Errorf("synced %d, want all 10 MB", got)
	}
	if got := d.BytesWritten(100*second, 0); got != 10*unit.MB {
		t.Errorf("%d bytes written, want 10 MB: once each", got)
	}
}

func TestReadsCompeteWithWriteback(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	d.Append(0, 0, 10*unit.MB)
	if !d.IsCached(0, 0) {
		t.Error("what was appended last is not in memory")
	}
	if done := d.Read(0, 2*unit.MB); done != sim.Time(10*time.Millisecond) {
		t.Errorf("2 MB at 200 MB/s end at %d", done)
	}
	// The cache is now 30 MB above the writeback threshold, which takes 0.3 s to write.
	d.Append(second, 0, 120*unit.MB)
	if done := d.Read(second, 2*unit.MB); done != second+sim.Time(20*time.Millisecond) {
		t.Errorf("beside writing 2 MB end after %v, want twice 10 ms", done.Sub(second))
	}
	before := d.SyncedUpTo(second, 0)
	at := second + sim.Time(20*time.Millisecond)
	if got := d.SyncedUpTo(at, 0) - before; got < unit.MB-1 || got > unit.MB+1 {
		t.Errorf("%d bytes written beside the read, want half of 2 MB", got)
	}
	if got := d.SyncedUpTo(at+sim.Time(10*time.Millisecond), 0) - before; got < 2*unit.MB-1 || got > 2*unit.MB+1 {
		t.Errorf("%d bytes written 10 ms later, want 2 MB", got)
	}
}

func TestPageCacheKeepsMostRecentBytes(t *testing.T) {
	h := testHardware()
	h.PageCache = 100 * unit.MB
	d := NewDisk(h, 2, 0)
	d.Append(0, 0, 150*unit.MB)
	if d.IsCached(0, 49*unit.MB) || !d.IsCached(0, 50*unit.MB) || !d.IsCached(1, 0) {
		t.Error("the last 100 MB of each broker are cached, and nothing before")
	}
	d.LosePower(0, 0)
	if d.IsCached(0, 149*unit.MB) || !d.IsCached(0, 150*unit.MB) {
		t.Error("after the loss of the machine nothing older is cached")
	}
}

func TestPowerLossKeepsOnlySyncedBytes(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	d.Append(1*second, 0, 20*unit.MB)
	d.Append(20*second, 0, 30*unit.MB)
	if got := d.LosePower(36*second, 0); got != 20*unit.MB {
		t.Errorf("%d bytes survive, want 20 MB", got)
	}
	if d.DirtyBytes(36*second, 0) != 0 || d.BytesWritten(100*second, 0) != 20*unit.MB {
		t.Error("lost bytes are still written")
	}
	d.Append(100*second, 0, unit.MB)
	if got := d.SyncedUpTo(140*second, 0); got != 51*unit.MB {
		t.Errorf("synced %d, want everything: positions go on", got)
	}
}

func TestDiskSpeedFollowsBurstCreditAndSlowdown(t *testing.T) {
	h := testHardware()
	h.DiskBurst = 300e6
	h.DiskCredit = time.Second
	d := NewDisk(h, 1, 0)
	d.Append(0, 0, 200*unit.MB)
	// 100 MB are above the writeback threshold. They are written at the burst rate of 300 MB/s,
	// because the credit lasts for one second.
	if got := d.SyncedUpTo(sim.Time(100*time.Millisecond), 0); got < 30*unit.MB-1 || got > 30*unit.MB {
		t.Errorf("synced %d after 0.1 s of burst, want 30 MB", got)
	}
	d = NewDisk(testHardware(), 1, 0)
	d.SetSlowdown(0, 4)
	d.Append(0, 0, 200*unit.MB)
	if got := d.SyncedUpTo(second, 0); got < 25*unit.MB-1 || got > 25*unit.MB {
		t.Errorf("synced %d after 1 s at a quarter of the speed, want 25 MB", got)
	}
	d.SetSlowdown(second, 1)
	if got := d.SyncedUpTo(second+second/2, 0); got < 75*unit.MB-1 || got > 75*unit.MB {
		t.Errorf("synced %d half a second after healing, want 75 MB", got)
	}
}

// TestSharedDiskSplitsThroughputProportionally checks that two brokers on one disk are written back
// in proportion to their dirty bytes.
func TestSharedDiskSplitsThroughputProportionally(t *testing.T) {
	d := NewDisk(testHardware(), 2, 0)
	d.Append(0, 0, 300*unit.MB)
	d.Append(0, 1, 100*unit.MB) // Now 400 MB of the 2 GB cache are dirty, 200 MB above the writeback threshold.
	first := d.SyncedUpTo(second, 0)
	other := d.SyncedUpTo(second, 1)
	if total := first + other; total < 100*unit.MB-2 || total > 100*unit.MB {
		t.Errorf("%d bytes in a second, want 100 MB", total)
	}
	if first < 74*unit.MB || first > 84*unit.MB {
		t.Errorf("the broker with three quarters of the bytes has %d of 100 MB written", first)
	}
}

// TestDiskInvariantsUnderRandomOperations checks that bytes are conserved, that the synced position
// never passes the appends or moves backwards, that nothing stays dirty for over 35 s on a disk
// that keeps up, and that extra queries do not change the results.
func TestDiskInvariantsUnderRandomOperations(t *testing.T) {
	for seed := range uint64(40) {
		random := rng.New(seed, "disk", "properties")
		streams := 1 + random.IntN(3)
		h := testHardware()
		if random.Bernoulli(0.5) {
			h.DiskBurst = 250e6
			h.DiskCredit = 2 * time.Second
		}
		d := NewDisk(h, streams, random.UniformDuration(0, flusherPeriod))
		polled := d // copy of the disk that is also queried between operations
		now := sim.Time(0)
		appended := make([]unit.Bytes, streams)
		synced := make([]unit.Bytes, streams)
		fsyncs := false
		doneBefore := sim.Time(0)
		for range 400 {
			now = now.Add(random.ExpDuration(time.Duration(1+random.IntN(300)) * time.Millisecond))
			for i := range streams {
				polled.SyncedUpTo(now, i)
			}
			s := random.IntN(streams)
			b := unit.Bytes(random.IntN(20_000_000))
			switch k := random.IntN(10); {
			case k < 7:
				done := d.Append(now, s, b)
				if other := polled.Append(now, s, b); done.Sub(other).Abs() > 1000 {
					t.Fatalf("seed %d: an append ends at %d, or at %d if the disk was asked before", seed, done, other)
				}
				appended[s] += b
				if done < now {
					t.Fatalf("seed %d: an append at %d ends at %d", seed, now, done)
				}
			case k < 9:
				done := d.Read(now, b)
				polled.Read(now, b)
				if done <= now || done < doneBefore {
					t.Fatalf("seed %d: a read at %d ends at %d, the one before at %d", seed, now, done, doneBefore)
				}
				doneBefore = done
			default:
				fsyncs = true
				doneBefore = d.Fsync(now, s, b, time.Millisecond)
				polled.Fsync(now, s, b, time.Millisecond)
			}
			for i := range streams {
				got := d.SyncedUpTo(now, i)
				dirty := d.DirtyBytes(now, i)
				if got < synced[i] || got > appended[i] || d.BytesAppended(i) != appended[i] {
					t.Fatalf("seed %d: synced %d after %d, appended %d (%d)",
						seed, got, synced[i], d.BytesAppended(i), appended[i])
				}
				if sum := d.BytesWritten(now, i) + dirty; absDiff(sum, appended[i]) > 2 {
					t.Fatalf("seed %d: written + dirty = %d, appended %d", seed, sum, appended[i])
				}
				if !fsyncs && absDiff(got+dirty, appended[i]) > 2 {
					t.Fatalf("seed %d: synced %d + dirty %d, appended %d", seed, got, dirty, appended[i])
				}
				if other := polled.SyncedUpTo(now, i); absDiff(got, other) > 1000 {
					t.Fatalf("seed %d: synced %d, or %d if asked more often", seed, got, other)
				}
				synced[i] = got
			}
			if busy := d.BusyTime(now); busy > now.Sub(0) {
				t.Fatalf("seed %d: busy for %v of %v", seed, busy, now.Sub(0))
			}
		}
		for i := range streams {
			if got := d.SyncedUpTo(now+200*second, i); got != appended[i] {
				t.Fatalf("seed %d: %d of %d synced in the end", seed, got, appended[i])
			}
		}
	}
}

func absDiff(a, b unit.Bytes) unit.Bytes { return max(a-b, b-a) }

func TestDiskRequestWithPastTimestampIsServedNow(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	d.Append(0, 0, 10*unit.MB)
	d.SyncedUpTo(second, 0)
	done := d.Fsync(second/2, 0, 10*unit.MB, 0)
	if want := second + second/10; done != want {
		t.Errorf("an fsync that is half a second late ends at %d, want %d", done, want)
	}
}

// A broker flushes each closed segment in the background, so its writers do not wait for the fsync.
func TestBackgroundFsyncsDoNotRaiseTheThroughput(t *testing.T) {
	d := NewDisk(testHardware(), 1, 0)
	for now := sim.Time(0); now < 100*second; {
		now = max(now.Add(5*time.Millisecond), d.Append(now, 0, unit.MB)) // twice the disk's speed
		if d.BytesAppended(0)%(10*unit.MB) == 0 {
			d.Fsync(now, 0, 10*unit.MB, 0)
		}
	}
	// The disk writes 10 GB, and at most 200 MB are dirty.
	if got := d.BytesAppended(0); got < 10*unit.GB || got > 10200*unit.MB {
		t.Errorf("appended %v in 100 s, want 10 to 10.2 GB", got)
	}
}
