package remotereads

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/sim"
)

// newLaggingReaders returns a reader for each of two groups that lag by an hour. A partition receives 1 MB/s,
// and its last ten minutes are on the brokers' disks. The object store is down in the third hour.
func newLaggingReaders(t *testing.T, now sim.Time) (pool *Pool, readers [2]*Reader) {
	t.Helper()
	run := flowtest.NewRun(flowtest.ParseSpec(t, `scenario: tiered
duration: 3 h
cluster: {brokers: 3, config: {remote.log.storage.system.enable: true}}
topics: [{name: t, partitions: 12, replication_factor: 3, config: {remote.storage.enable: true}}]
producers: [{name: p, topic: t, rate: 12k/s, record_size: 1 KB}]
consumers:
  - {group: a, topics: [t], members: 4, processing: 1 ms, client: franz-go}
  - {group: b, topics: [t], members: 4, processing: 1 ms, client: franz-go}
faults: [{at: 2 h, kind: object_store_outage, duration: 1 h}]
`))
	pool = NewPool(Input{
		Run:           run,
		UploadBacklog: func(int, sim.Time) float64 { return 0 },
		LocalBytes:    func(_ int, rate, _ float64, _ sim.Time) float64 { return 600 * rate },
	})
	for i := range readers {
		readers[i] = pool.NewReader(i, 1000, &now)
		if !readers[i].BeginStep(time.Hour, func(_ int, from, to sim.Time) float64 {
			return 1e6 * to.Sub(from).Seconds()
		}) {
			t.Fatal("no record is remote")
		}
	}
	return pool, readers
}

func TestSlowMemberReadsAtItsOwnRateUnlessTheStoreIsDown(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		now  time.Duration
		want float64
	}{{90 * time.Minute, 1000}, {150 * time.Minute, 0}} {
		_, readers := newLaggingReaders(t, sim.Time(c.now))
		r := readers[0]
		if !r.IsRemote(0, sim.Time(c.now-601*time.Second)) || r.IsRemote(0, sim.Time(c.now-599*time.Second)) {
			t.Errorf("at %v: want exactly the records older than ten minutes to be remote", c.now)
		}
		r.AddPartition(0, 1)
		r.Allocate(4, func(int32) float64 { return 1000 })
		if got := r.Rates(); !(math.Abs(got[0]-c.want) <= 1e-6) || got[1] != 0 { // Allow for rounding only.
			t.Errorf("at %v: the members read %v B/s, want %g for the first and 0 for the others", c.now, got, c.want)
		}
	}
}

func TestReadsAreSpreadOverTheBrokers(t *testing.T) {
	t.Parallel()
	const now = sim.Time(90 * time.Minute)
	pool, readers := newLaggingReaders(t, now)
	readers[0].Record(now.Add(10*time.Second), 30_000, 0)
	readers[1].Record(now.Add(10*time.Second), 60_000, 0)
	// Three brokers read 90 MB in 10 s. The tolerance allows for rounding only.
	if got := pool.ReadRate(1, now); !(math.Abs(got-3e6) <= 1e-3) || readers[0].Bytes != 30e6 {
		t.Errorf("a broker reads %g B/s and the first group %g B, want 3 MB/s and 30 MB", got, readers[0].Bytes)
	}
}
