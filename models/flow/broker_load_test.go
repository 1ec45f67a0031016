package flow

import (
	"context"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// In sixBrokerScenario, each broker receives 20 MB/s: 40,000 records/s of 1 KB with a replication
// factor of 3.
const sixBrokerScenario = `scenario: six
duration: 10 h
cluster: {brokers: 6, racks: 3, hardware: {profile: i3en.2xlarge, network: 1000 MB/s, disk_write: 100 MB/s}}
topics: [{name: t, partitions: 60, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 40k/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 0.01 ms}}]
`

// newTestSimulation returns a simulation without an incident sampler.
func newTestSimulation(t *testing.T, text string, overrides ...string) *simulation {
	t.Helper()
	return newSimulation(context.Background(), &New(flowtest.ParseSpec(t, text, overrides...)).precomputed, nil, 1)
}

// TestDiskOverloadsWhenBurstCreditRunsOut uses a disk with a baseline of 10 MB/s that can burst to
// 30 MB/s for half an hour. A load of 20 MB/s uses credit at half that rate, so the credit lasts
// one hour.
func TestDiskOverloadsWhenBurstCreditRunsOut(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	use := func(overrides ...string) (*tally.Counts, []diag.Warning) {
		d := newTestSimulation(t, sixBrokerScenario, append(overrides, "cluster.hardware.disk_write", "10 MB/s")...)
		s := new(tally.Counts)
		if err := d.producers.Simulate(nil); err != nil {
			t.Fatal(err)
		}
		d.results.FillBrokerLoad(s, d.load.SteadyIntervals(nil))
		return s, d.Warnings()
	}
	_, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min")
	if len(warnings) != 1 || warnings[0].Kind != diag.BrokersOverloaded {
		t.Fatalf("got the warnings %q, want one about an overload", warnings)
	}
	messages.Check(t, "no credit left", warnings[0].Text)
	s, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min", "duration",
		"50 min")
	if len(warnings) > 0 || !(s.PeakUtilization.BusyFraction <= 0.7) {
		t.Errorf("as long as there is credit the day warns %q, and %.0f %% of the disk are in use; want two thirds",
			warnings, 100*s.PeakUtilization.BusyFraction)
	}
}
