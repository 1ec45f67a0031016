package lossbound

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// lag is guarantee.MaxFollowerLag with Kafka's defaults, in seconds: 45 + 9 + 1.125 + 2.
const lag = 57.125

// testSpec has four brokers, and a producer that writes 1 record/s to each of three partitions for an hour.
func testSpec(t *testing.T, topic, acks, faults string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", fmt.Appendf(nil, `scenario: test
duration: 1 h
cluster: {kafka: "4.3", brokers: 4, controllers: 3, hardware: m7g.xlarge}
topics: [{name: events, partitions: 3, %s}]
producers: [{name: app, topic: events, rate: 3/s, arrivals: even, record_size: 1 KB, config: {acks: %s, enable.idempotence: false}}]
faults: [%s]
`, topic, acks, faults), parse.Options{})
	if spec == nil {
		t.Fatal(problems)
	}
	return spec
}

func boundOf(spec *scenario.Spec, run Run, counts tally.RecordCounts) int64 {
	all := tally.Counts{Spec: spec, Producers: []tally.Producer{{RecordCounts: counts}}}
	run.KeyShares = new(workload.PartitionFractionCache)
	run.Fill(&all)
	return all.Producers[0].MaxPossibleAckedLoss
}

// expectedOf returns the bound without the allowance for chance, which an incident of the yearly model omits.
func expectedOf(spec *scenario.Spec, run Run) int64 {
	run.PriorUptime = time.Nanosecond
	return boundOf(spec, run, tally.RecordCounts{})
}

const (
	threeReplicas = "replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 4], [2, 4, 3]], " +
		"config: {min.insync.replicas: 2}"
	oneReplica = "replication_factor: 1, assignment: [[1], [2], [3]]"
)

func TestBoundByFault(t *testing.T) {
	fault := func(at int, keys string) string { return fmt.Sprintf("{at: %d s, %s},", at, keys) }
	crash := func(at int, target string) string {
		return fault(at, "kind: broker_crash, duration: 100 s, target: "+target)
	}
	isolate := func(brokers ...int) (faults string) {
		for _, b := range brokers {
			faults += fault(600, fmt.Sprintf("kind: network_loss, loss: 100 %%, duration: 100 s, target: broker %d", b))
		}
		return faults
	}
	const single = lag + 2 + lag // the election, its propagation and the return of the leadership
	for _, c := range []struct {
		name, topic, acks, faults string
		seconds                   float64 // time at risk, summed over the partitions
	}{
		{"leader crash", threeReplicas, "1", crash(600, "broker 1"), single},
		{"leader crash with acks=all", threeReplicas, "all", crash(600, "broker 1"), 0},
		{"leader crash with acks=0", threeReplicas, "0", crash(600, "broker 1"), 0},
		{"crash soon after the start", threeReplicas, "1", crash(10, "leader of events-0"), 10 + 2 + lag},
		{"two followers", threeReplicas, "1", crash(600, "broker 3") + crash(610, "broker 4"), 0},
		{"worst random broker", threeReplicas, "1", crash(600, "random"), 2 * single},
		{"short pause", threeReplicas, "1", fault(600, "kind: broker_pause, duration: 3 s, target: broker 1"), 0},
		{
			"long pause",
			threeReplicas,
			"1",
			fault(600, "kind: broker_pause, duration: 30 s, target: broker 1"),
			single + 30,
		},
		{
			"small packet loss",
			threeReplicas,
			"1",
			fault(600, "kind: network_loss, loss: 1 %, duration: 100 s, target: broker 1"),
			0,
		},
		{
			"leader cut off from clients",
			threeReplicas,
			"1",
			fault(600, "kind: partition, duration: 100 s, between: [[broker 1], [clients]]"),
			0,
		},
		{
			"isolated leader",
			threeReplicas,
			"1",
			fault(600, "kind: network_loss, loss: 100 %, duration: 100 s, target: broker 1"),
			single + 100,
		},
		{
			"leader crash while a follower is slow", threeReplicas, "1",
			fault(300, "kind: slow_disk, factor: 10, target: broker 3") + crash(600, "broker 1"),
			single + 300 + 260 + 300, // until the leadership has returned, after the catch-up and the next check
		},
		{"all replicas isolated with acks=all", threeReplicas, "all", isolate(1, 2, 3), 0},
		{
			"lost machine and an isolated follower with acks=all",
			threeReplicas,
			"all",
			isolate(2) + fault(610, "kind: machine_loss, target: broker 1"),
			0,
		},
		{
			"crash and two isolated followers with acks=all",
			threeReplicas,
			"all",
			isolate(2, 3) + crash(610, "broker 1"),
			0,
		},
		{
			"all replicas isolated with unclean elections",
			"replication_factor: 2, assignment: [[1, 2], [3, 4], [4, 3]], " +
				"config: {unclean.leader.election.enable: true}",
			"all",
			isolate(1, 2),
			lag + 3*(100+2+lag), // The other partitions may stall, and their records then go to this one.
		},
		{"rolling restart with acks=all", threeReplicas, "all", fault(600, "kind: rolling_restart"), 0},
		{"one lost machine with acks=all", threeReplicas, "all", fault(600, "kind: machine_loss, target: broker 1"), 0},
		{"crash of the only replica", oneReplica, "1", crash(600, "broker 1"), 0},
		{
			"machine of the only replica",
			oneReplica,
			"all",
			fault(600, "kind: machine_loss, target: broker 1"),
			35 + single,
		},
		{"disk of the only replica", oneReplica, "all", fault(600, "kind: disk_loss, target: broker 1"), 600 + 2 + lag},
		{
			"disk of a partition that takes over half of another's records",
			oneReplica,
			"all",
			fault(0, "kind: broker_crash, target: broker 2") + fault(600, "kind: disk_loss, target: broker 1"),
			1.5 * (600 + 2 + lag),
		},
	} {
		got := expectedOf(testSpec(t, c.topic, c.acks, c.faults), Run{})
		if want := int64(math.Round(c.seconds)); got != want {
			t.Errorf("%s: the bound is %d, want %d", c.name, got, want)
		}
	}
}

func TestBoundUsesWhatOnlyTheRunShows(t *testing.T) {
	counts := tally.RecordCounts{Generated: 10_800}
	fullDisk := Run{Outages: []Outage{{Broker: 1, StartAt: 10 * time.Minute, RestartAt: scenario.Forever}}}
	if got := expectedOf(testSpec(t, threeReplicas, "1", ""), fullDisk); got != 59 {
		t.Errorf("an outage without a fault gives %d, want 59", got)
	}

	for _, isRunning := range []bool{false, true} {
		var run Run
		for b := range kafka.BrokerID(3) {
			run.Outages = append(run.Outages, Outage{
				Broker: b + 1, StartAt: time.Minute, RestartAt: time.Minute, IsRunning: isRunning,
			})
		}
		if got := boundOf(testSpec(t, threeReplicas, "all", ""), run, counts); (got == 0) != isRunning {
			t.Errorf("outages of all replicas give %d with acks=all if IsRunning is %t", got, isRunning)
		}
	}

	// The disks of brokers 1 and 2 fail 30 min apart, so they overlap only if the first catch-up is slow.
	// One partition is then at risk for 1,859 s, and may get all records in the last 59 s.
	twoDisks := testSpec(t, threeReplicas,
		"all", "{at: 0 s, kind: disk_loss, target: broker 1, duration: 1 min}, {at: 30 min, kind: disk_loss, "+
			"target: broker 2}")
	slow := Run{Outages: []Outage{{Broker: 1, RestartAt: time.Minute, InSyncAt: time.Hour}}}
	if quick, slow := expectedOf(twoDisks, Run{}), expectedOf(twoDisks, slow); quick != 0 || slow != 1977 {
		t.Errorf("two lost disks give %d after a quick catch-up and %d during a slow one, want 0 and 1977", quick, slow)
	}

	lostDisk := testSpec(t, oneReplica, "all", "{at: 10 min, kind: disk_loss, target: broker 1}")
	if got := boundOf(lostDisk, Run{PriorUptime: 24 * time.Hour}, counts); got != 86_400+659 {
		t.Errorf("a lost disk with a day of earlier records gives %d, want 87059", got)
	}
	if got := boundOf(lostDisk, Run{}, tally.RecordCounts{Generated: 500}); got != 500 {
		t.Errorf("the bound for 500 generated records is %d", got)
	}
	if got := boundOf(lostDisk, Run{}, tally.RecordCounts{Generated: 10_800, LostAcked: 9000}); got >= 9000 {
		t.Errorf("the bound is raised to %d by a loss of 9000", got)
	}
}

// A lost disk exposes 1,977 records, of which a third is at risk on average.
func TestBoundAllowsForChanceAndUntimedFeatures(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*scenario.Producer)
		want   int64
	}{
		{"a partition for each record", func(p *scenario.Producer) { p.Config.BatchSize = 0 }, 813},
		{"sticky partitions", func(*scenario.Producer) {}, 1711},
		{"random arrivals", func(p *scenario.Producer) { p.Arrivals = scenario.PoissonArrivals }, 1852},
		{"a batch for all exposed records", func(p *scenario.Producer) { p.Config.BatchSize = 1 << 20 }, 1978},
		{"an unknown rate", func(p *scenario.Producer) { p.Arrivals = scenario.SendAfterAck }, 10_800},
	} {
		spec := testSpec(t, oneReplica, "all", "{at: 10 min, kind: disk_loss, target: broker 1}")
		c.change(&spec.Producers[0])
		if got := boundOf(spec, Run{}, tally.RecordCounts{Generated: 10_800}); got != c.want {
			t.Errorf("%s: the bound is %d, want %d", c.name, got, c.want)
		}
	}
}

// Five crashes of any of four brokers make 1,024 combinations. They do not overlap, and the worst
// combination crashes broker 2, which leads two partitions, each time.
func TestBoundWithMoreTargetsThanCases(t *testing.T) {
	crashes := func(target string) (faults string) {
		for i := range 5 {
			faults += fmt.Sprintf("{at: %d min, kind: broker_crash, duration: 10 s, target: %s},", 5+10*i, target)
		}
		return faults
	}
	bound := func(acks, target string) int64 {
		return boundOf(testSpec(t, threeReplicas, acks, crashes(target)), Run{}, tally.RecordCounts{Generated: 10_800})
	}
	if got, worst := bound("1", "random"), bound("1", "broker 2"); got < worst || got > worst*3/2 {
		t.Errorf("the bound is %d, want between %d for two partitions and %d for all three", got, worst, worst*3/2)
	}
	if got := bound("all", "random"); got != 0 {
		t.Errorf("the bound with acks=all is %d, although only one broker is down at a time", got)
	}
}
