package flow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/coldreads"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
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

// TestLaggingGroupIsLimitedByDiskReads stops a consumer group for ten minutes. Its members could
// process five times the load, but must read the backlog from disk. Each 30 MB/s disk needs 20 MB/s
// for writes but gives half of its capacity to reads. Three brokers therefore deliver 45,000
// records/s while 20,000 arrive.
func TestLaggingGroupIsLimitedByDiskReads(t *testing.T) {
	t.Parallel()
	const text = `scenario: away
duration: 1 h
cluster: {brokers: 3, hardware: {profile: i3en.2xlarge, disk_write: 30 MB/s, disk_read: 30 MB/s, page_cache: 100 MB}}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 20k/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 12, processing: {time: 0.12 ms}, client: java, protocol: cooperative}]
faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 10 min}]
`
	catchUpTime := func(overrides ...string) (time.Duration, *consumers.Group) {
		d := newTestSimulation(t, text, overrides...)
		g := consumers.NewConsumerGroup(d.Spec, 0, d.Streams, d.NetworkDelayByCluster[0], 1)
		g.Metrics.Initialize(d.Scenario, 0)
		g.ColdReads = coldreads.New(1, d.Cluster.Broker(1).Hardware, d.load.MeanLoadOf)
		g.FormGroup()
		loadEnds, last := d.LoadAndRunEnd()
		g.ScheduleFaults(d.Spec, 0)
		g.Timeline = consumers.GroupTimeline{ReadOutages: nil, LoadEnd: loadEnds, RunEnd: last}
		consumers.RunGroups(g)
		for i, x := range slices.Backward(g.Metrics.LagSeries) {
			if x.LagRecords > 20_000 {
				return time.Duration(i)*g.Metrics.TimeSeriesInterval - 20*time.Minute, g
			}
		}
		return 0, g
	}
	// The lag starts at 600 s. The group reads 45,000 records/s while 20,000 arrive, so the lag
	// shrinks by 1.25 s per second. The last 5 s of the backlog come from the page cache.
	fromDisk, g := catchUpTime()
	if want := 480 * time.Second; !flowtest.IsNear(fromDisk, want, 30*time.Second) {
		t.Errorf("it is level after %v, want %v", fromDisk, want)
	}
	if most := time.Duration(g.Metrics.LagTime.Max()); !flowtest.IsNear(most, 10*time.Minute, 15*time.Second) {
		t.Errorf("it is up to %v behind, want the ten minutes", most)
	}
	if n := len(g.ColdReads.DiskReadLoads); n != 1 ||
		!flowtest.IsNear(time.Duration(g.ColdReads.DiskReadLoads[0].UniformTraffic.DiskRead), 15e6, 1e6) {
		t.Errorf("disks have %d surges, want one of 15 MB/s: %v", n, g.ColdReads.DiskReadLoads)
	}
	if fromMemory, g := catchUpTime("cluster.hardware.page_cache",
		"100 GB"); !flowtest.IsNear(fromMemory, 150*time.Second, 20*time.Second) || len(g.ColdReads.DiskReadLoads) > 0 {
		t.Errorf("from memory it is level after %v, want 2m30s; disks: %v", fromMemory, g.ColdReads.DiskReadLoads)
	}
}
