package coldreads

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// newReader returns a Reader for three idle brokers whose disks write 300 MB, their page cache, in 10 s.
func newReader(t *testing.T) Reader {
	t.Helper()
	spec := flowtest.ParseSpec(t, flowtest.OneHourScenario,
		"cluster.hardware", "{profile: i3en.2xlarge, disk_write: 30 MB/s, disk_read: 30 MB/s, page_cache: 300 MB}")
	h := spec.Clusters[0].Brokers[0].Hardware
	return New(1, h, func(kafka.BrokerID) load.MeanBrokerLoad {
		return load.MeanBrokerLoad{Hardware: h, Brokers: []kafka.BrokerID{1, 2, 3}}
	})
}

func seconds(from, to sim.Time) timespan.Span {
	return timespan.Span{From: from * sim.Time(time.Second), To: to * sim.Time(time.Second)}
}

func TestReadsAreLimitedByTheDisks(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	if r.MayRead(9*time.Second) || !r.MayRead(11*time.Second) {
		t.Error("want disk reads only at a lag of more than 10 s")
	}
	for i, wanted := range []float64{200e6, 30e6} {
		step := seconds(sim.Time(i), sim.Time(i+1))
		r.BeginStep(step.From)
		if got := r.Read(step, wanted); !(math.Abs(got-90e6) <= 1) { // Allow for rounding only.
			t.Errorf("three disks deliver %g B/s, want 90 MB/s", got)
		}
	}
	// Each disk reads 30 MB in the first second, and 10 MB in the next.
	got := r.DiskReadLoads
	if len(got) != 1 || got[0].Span != seconds(0, 2) || !(math.Abs(got[0].UniformTraffic.DiskRead-20e6) <= 1) {
		t.Errorf("got the loads %+v, want 20 MB/s for 2 s", got)
	}
}

func TestOnlyReadsDuringOwnLagCompete(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	r.BeginStep(0)
	r.Read(seconds(0, 10), 1e6)
	own := []kafka.BrokerID{1, 2, 3}
	other := []kafka.BrokerID{4}
	got := r.CompetingReads([]load.Extra{
		{Span: seconds(5, 15), Brokers: own}, // The group reads from disk itself.
		{Span: seconds(20, 30), Brokers: own},
		{Span: seconds(25, 35), Brokers: own}, // It overlaps the previous read.
		{Span: seconds(40, 50), Brokers: other},
		{Span: seconds(70, 80), Brokers: own}, // The group has caught up.
	}, seconds(0, 60).Overlaps)
	if len(got) != 1 || got[0].Span != seconds(20, 30) {
		t.Errorf("got %+v, want only the read from 20 s to 30 s", got)
	}
}
