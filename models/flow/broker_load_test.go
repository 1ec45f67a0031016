package flow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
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

// TestReturningBrokerCatchUpTime checks that the catch-up time is the missed data divided by the
// spare bandwidth. A broker misses 20 MB/s during its downtime and 5 s of startup, and catches up
// at 100 - 20 MB/s. The page cache absorbs 15 % of its size at once: 7.9 GB of 49 GiB, or 1.6 GB of
// 10 GiB. Leaders read from disk any data that has left their page cache.
func TestReturningBrokerCatchUpTime(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name          string
		fault         faults.BrokerFault
		overrides     []string
		wantDuration  time.Duration
		wantDiskReads bool
	}{
		{
			"one broker", faults.BrokerFault{Downtime: 10 * time.Minute, Brokers: []kafka.BrokerID{2}}, []string{
				"cluster.config.num.replica.fetchers", "8",
			}, (12100 - 7900) * time.Second / 80, false,
		},
		{
			"after half an hour with 10 GiB of memory", faults.BrokerFault{
				Downtime: 30 * time.Minute, Brokers: []kafka.BrokerID{2},
			}, []string{"cluster.hardware.page_cache", "10 GiB"}, (36100 - 1600) * time.Second / 80, true,
		},
		{
			"one without its disks, after three hours", faults.BrokerFault{
				Kind: scenario.DiskLoss, Downtime: time.Hour, Brokers: []kafka.BrokerID{2},
			}, nil, (216100 - 7900) * time.Second / 80, true,
		},
		{
			"a moment", faults.BrokerFault{Downtime: 2 * time.Second, Brokers: []kafka.BrokerID{2}}, []string{
				"producers.p.rate", "100/s",
			}, 0, false,
		},
		// The one surviving broker of three sends the 2 x 40 MB/s that the others missed. Its
		// network has 200 MB/s, minus 40 for consumers and 80 for new records.
		{
			"all but one",
			faults.BrokerFault{Downtime: 10 * time.Minute, Brokers: []kafka.BrokerID{1, 2}},
			[]string{"cluster.brokers", "3", "cluster.hardware.network", "200 MB/s", "cluster.config.num.replica.fetchers", "8"},
			605 * time.Second * 80 / 80, false,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newTestSimulation(t, sixBrokerScenario, c.overrides...)
			c.fault.At = 2 * 3600e9
			d.faults.ReplaceBrokerFaults([]faults.BrokerFault{c.fault})
			d.catchUp.Simulate()
			if got := d.faults.BrokerFaults()[0].CatchUpTime; !flowtest.IsNear(got, c.wantDuration, c.wantDuration/50+time.Second) {
				t.Errorf("it copies for %v, want %v", got, c.wantDuration)
			}
			reads := slices.ContainsFunc(d.load.Extra(), func(s load.Extra) bool {
				return slices.ContainsFunc(s.TrafficByBroker, func(t load.Traffic) bool { return t.DiskRead > 0 })
			})
			if reads != c.wantDiskReads {
				t.Errorf("others read from their disks: %t, want %t", reads, c.wantDiskReads)
			}
		})
	}
}

// TestDiskOverloadsWhenBurstCreditRunsOut uses a disk with a baseline of 10 MB/s that can burst to
// 30 MB/s for half an hour. A load of 20 MB/s uses credit at half that rate, so the credit lasts
// one hour.
func TestDiskOverloadsWhenBurstCreditRunsOut(t *testing.T) {
	t.Parallel()
	use := func(overrides ...string) (*tally.Counts, []string) {
		d := newTestSimulation(t, sixBrokerScenario, append(overrides, "cluster.hardware.disk_write", "10 MB/s")...)
		s := new(tally.Counts)
		if err := d.producers.Simulate(nil); err != nil {
			t.Fatal(err)
		}
		d.results.FillBrokerLoad(s, d.load.SteadyIntervals(nil))
		return s, diag.Texts(d.Warnings())
	}
	_, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min")
	const want = "6 brokers are overloaded (bottleneck: disk), first about 1 h into the run, after their burst credits run out"
	if len(warnings) != 1 || warnings[0] != want {
		t.Errorf("the day warns %q, want %q", warnings, want)
	}
	s, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min", "duration", "50 min")
	if len(warnings) > 0 || s.PeakUtilization.BusyFraction > 0.7 {
		t.Errorf("as long as there is credit the day warns %q, and %.0f %% of the disk are in use; want two thirds",
			warnings, 100*s.PeakUtilization.BusyFraction)
	}
}
