package consumers

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
)

// TestBacklogMatchesClosedFormSolution sends 6,000 records/s for ten minutes, and then 1,200, to
// four members that together can process 4,000. All members lag identically.
func TestBacklogMatchesClosedFormSolution(t *testing.T) {
	t.Parallel()
	const burst = "{shape: steps, steps: [{at: 0 s, rate: 1200/s}, {at: 10 min, rate: 6000/s}, {at: 20 min, " +
		"rate: 1200/s}]}"
	g := parseAndSimulateGroup(t, flowtest.OneHourScenario, "producers.p.rate", burst)
	throughput := 4 * g.usualThroughput()
	burstSeconds := 10 * time.Minute.Seconds()
	peakLag := (6000 - throughput) * burstSeconds
	drain, _ := g.metrics.lagPeak.DrainTime()
	records := float64(g.metrics.DeliveryLatencyByTopic[0].Count())
	for _, l := range g.metrics.lagFreeLoadHistogram.Buckets {
		records += l.RecordCount
	}
	for _, x := range []struct {
		what                 string
		got, want, tolerance float64
	}{
		// The tolerance is one 5 s simulation step, in which the backlog grows by 2,000 records/s.
		{"records behind", float64(g.metrics.LagRecords.Max()), peakLag, 2000 * 5},
		// The last record of the burst waits for the whole backlog. The tolerance is one simulation
		// step, a fortieth of that wait, in which the lag falls by 2.3 s per second.
		{
			"longest wait",
			time.Duration(g.metrics.LagTime.Max()).Seconds(),
			peakLag / throughput,
			2.3 * peakLag / throughput / 40,
		},
		// A backlog counts as drained when a tenth of it remains.
		{"drain", drain.Seconds(), 0.9 * peakLag / (throughput - 1200), 15},
		{"records delivered", records, 1200*3000 + 6000*burstSeconds, 1000},
	} {
		if !(math.Abs(x.got-x.want) <= x.tolerance) {
			t.Errorf("%s: %.6g, want %.6g ± %.3g", x.what, x.got, x.want, x.tolerance)
		}
	}
	first := &g.members[0]
	for i := range g.members {
		if m := &g.members[i]; m.pollEnd != first.pollEnd {
			t.Errorf("member %d ended its last poll at %v, member 0 at %v", i, m.pollEnd, first.pollEnd)
		}
	}
}
