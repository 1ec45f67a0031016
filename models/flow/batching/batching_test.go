package batching

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
)

// Each of two instances sends 600 records/s to 12 partitions, so a partition gets one of its records every 20 ms.
// The tolerances cover rounding errors only.
func TestKeysSpreadRecordsOverBatches(t *testing.T) {
	t.Parallel()
	spec := flowtest.ParseSpec(t, flowtest.OneHourScenario, "producers.p.instances", "2", "producers.p.client", "java")
	s := &flowtest.NewScenario(spec).Streams[0]
	if gap := RecordGap(spec, s, 0, 0); !(math.Abs(gap-1.0/600) < 1e-12) {
		t.Errorf("without keys, the records of a batch are %g s apart, want 1/600", gap)
	}
	spec.Producers[0].Keys.Count = 1000 // The stream keeps its even shares.
	if gap := RecordGap(spec, s, 0, 0); !(math.Abs(gap-0.02) < 1e-12) {
		t.Errorf("with keys, the records of a batch are %g s apart, want 0.02", gap)
	}
	if got, want := ChanceOfWriting(s, &spec.Producers[0], 0, 12), 1-1/math.E; !(math.Abs(got-want) < 1e-12) {
		t.Errorf("12 records reach a partition with probability %g, want %g", got, want)
	}
}

// A batch of n records that arrive a second apart stays open for n - 1 of every n seconds. Long after a stall
// has begun, the batch that is open at the cutoff therefore takes (n - 1)² / 2n further seconds with it.
func TestBatchExpiresWithItsOldestRecord(t *testing.T) {
	t.Parallel()
	p := &flowtest.ParseSpec(t, flowtest.OneHourScenario, "producers.p.client", "java").Producers[0]
	stall := flowtest.Seconds(0, 3000)
	n := setup.RecordsPerFullBatch(p)
	oneByOne := stall.To.Add(-p.Config.DeliveryTimeout)
	if got := ExpiryCutoff(p, stall, 0); got != oneByOne {
		t.Errorf("single records expire until %v, want %v", got, oneByOne)
	}
	got := ExpiryCutoff(p, stall, 1).Sub(oneByOne)
	want := timespan.Scale(time.Second, (n-1)*(n-1)/(2*n))
	if !(n >= 2) || !flowtest.IsNear(got, want, time.Microsecond) {
		t.Errorf("batches of %g records move the cutoff by %v, want %v", n, got, want)
	}
}
