package flow

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each of six brokers takes 20 MB/s: 40,000 records a second of 1 KB, three times.
const sixMachines = `scenario: six
duration: 10 h
cluster: {brokers: 6, racks: 3, hardware: {profile: i3en.2xlarge, network: 1000 MB/s, disk_write: 100 MB/s}}
topics: [{name: t, partitions: 60, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 40k/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 4, processing: {time: 0.01 ms}}]
`

// machinesOf is a day whose prices nobody asks for.
func machinesOf(t *testing.T, text string, sets ...string) *day {
	t.Helper()
	return New(specOf(t, text, sets...)).plan.newDay(context.Background(), nil, 1)
}

// TestWhoReturnsCopies is what a broker lacks over what is free: 20 MB/s for so long, and 5 s to
// start, at 100 - 20 MB/s. The page cache takes 15 % of its size at once: 7.9 GB of 49 GiB, 1.6 GB of
// 10 GiB. What its sources no longer have in memory they read from disks.
func TestWhoReturnsCopies(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		fault   breakage
		sets    []string
		takes   time.Duration
		andRead bool
	}{
		{"one broker", breakage{away: 10 * time.Minute, brokers: []kafka.BrokerID{2}}, []string{"cluster.config.num.replica.fetchers", "8"}, (12100 - 7900) * time.Second / 80, false},
		{"after half an hour with 10 GiB of memory", breakage{away: 30 * time.Minute, brokers: []kafka.BrokerID{2}}, []string{"cluster.hardware.page_cache", "10 GiB"}, (36100 - 1600) * time.Second / 80, true},
		{"one without its disks, after three hours", breakage{kind: scenario.DiskLoss, away: time.Hour, brokers: []kafka.BrokerID{2}}, nil, (216100 - 7900) * time.Second / 80, true},
		{"a moment", breakage{away: 2 * time.Second, brokers: []kafka.BrokerID{2}}, []string{"producers.p.rate", "100/s"}, 0, false},
		// Of three brokers the last one sends the 2 x 40 MB/s that the others missed. Its network has 200 MB/s,
		// less 40 for consumers and 80 for new records.
		{
			"all but one",
			breakage{away: 10 * time.Minute, brokers: []kafka.BrokerID{1, 2}},
			[]string{"cluster.brokers", "3", "cluster.hardware.network", "200 MB/s", "cluster.config.num.replica.fetchers", "8"},
			605 * time.Second * 80 / 80, false,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := machinesOf(t, sixMachines, c.sets...)
			c.fault.at = 2 * 3600e9
			d.broken = []breakage{c.fault}
			d.moveData()
			if got := d.broken[0].copies; !near(got, c.takes, c.takes/50+time.Second) {
				t.Errorf("it copies for %v, want %v", got, c.takes)
			}
			reads := slices.ContainsFunc(d.surges, func(s surge) bool { return slices.ContainsFunc(s.by, func(t traffic) bool { return t.read > 0 }) })
			if reads != c.andRead {
				t.Errorf("others read from their disks: %t, want %t", reads, c.andRead)
			}
		})
	}
}

// TestCreditEnds is a disk that writes 10 MB/s always and 30 for half an hour: at 20 MB/s, half
// of that above, it has saved enough for an hour.
func TestCreditEnds(t *testing.T) {
	t.Parallel()
	use := func(sets ...string) (*tally.Sheet, []string) {
		d := machinesOf(t, sixMachines, append(sets, "cluster.hardware.disk_write", "10 MB/s")...)
		s := new(tally.Sheet)
		d.brokers(s, d.watches())
		return s, d.warnings
	}
	_, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min")
	const want = "6 brokers get more than their disk can do, first about 1 h into the run, when their burst credit has ended: what has to wait for that a day does not count"
	if len(warnings) != 1 || warnings[0] != want {
		t.Errorf("the day warns %q, want %q", warnings, want)
	}
	s, warnings := use("cluster.hardware.disk_burst", "30 MB/s", "cluster.hardware.disk_credit", "30 min", "duration", "50 min")
	if len(warnings) > 0 || s.Peak.Value > 0.7 {
		t.Errorf("as long as there is credit the day warns %q, and %.0f %% of the disk are in use; want two thirds", warnings, 100*s.Peak.Value)
	}
}

// TestFarBehindReadsFromDisks is a group that was away for ten minutes, and whose members could
// process five times what comes. Of 30 MB/s a disk needs 20 to write and gives half to readers:
// 45,000 records a second from three brokers, where 20,000 come.
func TestFarBehindReadsFromDisks(t *testing.T) {
	t.Parallel()
	const text = `scenario: away
duration: 1 h
cluster: {brokers: 3, hardware: {profile: i3en.2xlarge, disk_write: 30 MB/s, disk_read: 30 MB/s, page_cache: 100 MB}}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 6, rate: 20k/s, record_size: 1 KB}]
consumers: [{group: g, topics: [t], members: 12, processing: {time: 0.12 ms}, client: java, protocol: cooperative}]
faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 10 min}]
`
	level := func(sets ...string) (time.Duration, *readers) {
		d := machinesOf(t, text, sets...)
		g := newReaders(d.spec, 0, d.streams, d.links[0], 1)
		g.seen.begin(d.plan, 0)
		g.archive = d.newArchive(0)
		g.gather()
		loadEnds, last := d.ends()
		g.expectFaults(d.spec, 0)
		g.course = course{nil, loadEnds, last}
		liveTogether(g)
		for i, x := range slices.Backward(g.seen.points) {
			if x.lag > 20_000 {
				return time.Duration(i)*g.seen.step - 20*time.Minute, g
			}
		}
		return 0, g
	}
	// 600 s behind, and 45/20 - 1 less each second; the last 5 s are in memory.
	fromDisk, g := level()
	if want := 480 * time.Second; !near(fromDisk, want, 30*time.Second) {
		t.Errorf("it is level after %v, want %v", fromDisk, want)
	}
	if most := time.Duration(g.seen.lagTime.Max()); !near(most, 10*time.Minute, 15*time.Second) {
		t.Errorf("it is up to %v behind, want the ten minutes", most)
	}
	if n := len(g.archive.surges); n != 1 || !near(time.Duration(g.archive.surges[0].each.read), 15e6, 1e6) {
		t.Errorf("disks have %d surges, want one of 15 MB/s: %v", n, g.archive.surges)
	}
	if fromMemory, g := level("cluster.hardware.page_cache", "100 GB"); !near(fromMemory, 150*time.Second, 20*time.Second) || len(g.archive.surges) > 0 {
		t.Errorf("from memory it is level after %v, want 2m30s; disks: %v", fromMemory, g.archive.surges)
	}
}

// TestALostRackTakesAllItsBrokers: a partition stands on one of them, and clients that look for
// its next leader ask the others too.
func TestALostRackTakesAllItsBrokers(t *testing.T) {
	t.Parallel()
	d := machinesOf(t, sixMachines)
	lost := breakage{kind: scenario.RackLoss, away: time.Minute, brokers: []kafka.BrokerID{1, 4}, fault: new(scenario.Fault)}
	x := incident{[]breakage{lost}}
	_, numbers := x.classes(&d.cluster)
	if faults, brokers := x.faults(numbers, 0, 0); numbers[0] != 1 || brokers != 2 || len(faults) != 2 {
		t.Errorf("a partition stands on %d of them, and %d die by %d faults; want 1, 2 and 2", numbers[0], brokers, len(faults))
	}
}
