package measure

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestCPUTimeIsInterpolatedBetweenSamples reads one node's CPU time from the usage samples of two
// nodes, which were taken one second apart.
func TestCPUTimeIsInterpolatedBetweenSamples(t *testing.T) {
	t.Parallel()
	zero := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	var usage []ledger.ResourceUsageSample
	for i := range 3 {
		at := zero.Add(time.Duration(i) * time.Second)
		usage = append(usage, ledger.ResourceUsageSample{At: at, NodeID: 1, CPUTime: time.Duration(i*i) * time.Second},
			ledger.ResourceUsageSample{At: at, NodeID: 2, CPUTime: time.Hour})
	}
	for _, c := range []struct {
		at, want time.Duration
		known    bool
	}{
		{-1, 0, false},
		{0, 0, true},
		{250 * time.Millisecond, 250 * time.Millisecond, true},
		{1500 * time.Millisecond, 2500 * time.Millisecond, true},
		{2 * time.Second, 0, false},
	} {
		if got, known := cpuTimeAt(usage, 1, zero.Add(c.at)); got != c.want || known != c.known {
			t.Errorf("after %v node 1 had used %v (known: %v), want %v (%v)", c.at, got, known, c.want, c.known)
		}
	}
}

// TestOverheadCPUExcludesBrokersAndClients models 10 s of load with 20 s of host CPU time: 5 s for
// other virtual machines, 5 s for each of two brokers and 2 s for each of two clients. The
// remaining 1 s is overhead.
func TestOverheadCPUExcludesBrokersAndClients(t *testing.T) {
	t.Parallel()
	zero := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	r := repetition{spec: &scenario.Spec{Clusters: []scenario.Cluster{{Brokers: make([]scenario.Broker, 2)}}}}
	r.observations.ScenarioStart, r.observations.LoadEnd = zero, zero.Add(10*time.Second)
	for i := -2; i <= 12; i++ {
		at := zero.Add(time.Duration(i) * time.Second)
		elapsed := time.Duration(i+2) * time.Second
		r.observations.ClockSamples = append(r.observations.ClockSamples, ledger.ClockSample{
			WallTime: at, TotalCPUTime: time.Hour + elapsed*2, ExternalCPUTime: elapsed / 2,
		})
		for node := 1; node <= 2 && i < 10; node++ { // Stop sampling the brokers when the load ends at 10 s.
			r.observations.UsageSamples = append(r.observations.UsageSamples, ledger.ResourceUsageSample{
				At: at, NodeID: node, CPUTime: elapsed / 2,
			})
		}
	}
	client := journal.File{
		Entries: []journal.Entry{
			{Kind: journal.ClientReady, Offset: 7}, {Kind: journal.ResourceUsage, Offset: int64(2 * time.Second)},
		},
	}
	r.observations.Journals = []journal.File{client, client}
	r.recordOverheadCPU()
	if got := r.readings.BackgroundCoresUsed; len(got) != 1 || !(math.Abs(got[0]-0.1) <= 1e-9) {
		t.Errorf("%v processors, want 0.1", got)
	}
	// No overhead is recorded if the host does not report its CPU time.
	for i := range r.observations.ClockSamples {
		r.observations.ClockSamples[i].TotalCPUTime = 0
	}
	r.recordOverheadCPU()
	if len(r.readings.BackgroundCoresUsed) != 1 {
		t.Errorf("%v processors of a machine that does not say", r.readings.BackgroundCoresUsed)
	}
}
