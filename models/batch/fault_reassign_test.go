package batch

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// mover writes 4 MB/s to four partitions on brokers 1 and 2 of four.
func mover(cluster, faults string) act {
	return act{
		cluster:   "brokers: 4, " + cluster,
		topics:    "  - {name: events, assignment: [[1, 2], [2, 1], [1, 2], [2, 1]]}\n",
		producers: "  - {name: web, topic: events, rate: 40/s, record_size: 100 KB, arrivals: even, keys: {count: 10000, skew: 0}}\n",
		faults:    faults, duration: "90 s", drain: "5 s",
	}
}

const ownMachines = "hardware: m7g.xlarge"

// standsOn are the brokers of a partition's replicas at the end of a run, and those that have bytes of it.
func standsOn(w *world, p kafka.PartitionID) (replicas, logs []int) {
	for i, id := range w.cluster.assigned[p] {
		if !w.cluster.control.image[p].Absent.Has(kafka.ReplicaIndex(i)) {
			replicas = append(replicas, int(id))
		}
		if replicaAt(w, int(p), int(id)).log.bytes > 0 {
			logs = append(logs, int(id))
		}
	}
	return slices.Sorted(slices.Values(replicas)), slices.Sorted(slices.Values(logs))
}

// TestMoveTakesWhatTheThrottleLeaves: 120 MB are there after 30 s. For [2, 3] the new broker binds, which gains the throttle less
// 4 MB/s; for [3, 4] each leader, which has to send 120 MB, and 2 MB/s three times. Partitions that are through give their share
// to the others, and bursts come every 11 s: hence a quarter either way.
func TestMoveTakesWhatTheThrottleLeaves(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		to       []int
		throttle int
		seconds  float64
	}{{[]int{2, 3}, 8, 120.0 / (8 - 4)}, {[]int{3, 4}, 10, 120.0 / (10 - 6)}, {[]int{3, 4}, 5, 0}} {
		s := mover(ownMachines, fmt.Sprintf("  - {at: 30 s, kind: reassign, to: [%d, %d], throttle: %d MB/s}\n", c.to[0], c.to[1], c.throttle)).set(t)
		o := s.run(0)
		if c.seconds == 0 {
			if o.find("reassign.time").Observed {
				t.Errorf("a throttle below the traffic was through after %g s", o.value("reassign.time"))
			}
			continue
		}
		within(t, "reassign.time", o.value("reassign.time"), 0.75*c.seconds, 1.25*c.seconds)
		within(t, "under_replicated.time", o.value("under_replicated.time"), 0, 0)
		for p := range kafka.PartitionID(4) {
			if replicas, logs := standsOn(&s.runner.world, p); !slices.Equal(replicas, c.to) || !slices.Equal(logs, c.to) {
				t.Errorf("partition %d is on %v, and its logs on %v", p, replicas, logs)
			}
		}
	}
}

func TestBrokersComeAndGo(t *testing.T) {
	t.Parallel()
	s := mover(ownMachines, "  - {at: 10 s, kind: add_brokers, count: 1}\n  - {at: 10 s, kind: remove_broker, target: broker 1}\n").set(t)
	o := s.run(0)
	w, fifth := &s.runner.world, false
	for p := range kafka.PartitionID(4) {
		replicas, _ := standsOn(w, p)
		if fifth = fifth || slices.Contains(replicas, 5); len(replicas) != 2 || slices.Contains(replicas, 1) {
			t.Errorf("partition %d is on %v", p, replicas)
		}
	}
	if !fifth || w.net.processes[0].up || !o.find("reassign.time").Observed || o.value("records.lost.acked") > 0 {
		t.Errorf("broker 5 has a replica: %v; broker 1 runs: %v; %v", fifth, w.net.processes[0].up, o.rep.Warnings)
	}
}

// TestFullDiskStopsItsBroker: 4 MB/s fill 100 MB in 25 s.
func TestFullDiskStopsItsBroker(t *testing.T) {
	t.Parallel()
	s := mover("hardware: {profile: m7g.xlarge, disk: 100 MB}", "").set(t)
	within(t, "disk.full.after", s.run(0).value("disk.full.after"), 24.8, 25.2)
	if w := &s.runner.world; w.net.processes[0].up && w.net.processes[1].up || !w.net.processes[2].up {
		t.Error("full brokers run, or an empty one does not")
	}
}

// TestOperatorReplacesAndMovesLeadersBack: at 30 s the empty broker lacks 120 MB, and 20 more when it has started; it gains 8 MB/s.
func TestOperatorReplacesAndMovesLeadersBack(t *testing.T) {
	t.Parallel()
	s := mover(ownMachines+", operator: {replace_after: 20 s, throttle: 12 MB/s}", "  - {at: 10 s, kind: broker_crash, target: broker 1}\n").set(t)
	o := s.run(0)
	within(t, "reassign.time", o.value("reassign.time"), 17, 30)
	if log := o.rep.Operator; leads(&s.runner.world, 0) != 1 || log[len(log)-1].State != "all is well" {
		t.Errorf("broker %d leads; %v", leads(&s.runner.world, 0), log)
	}
}

// TestMovesBesideFaults: whatever breaks while partitions move back and forth, the invariants of replication hold.
func TestMovesBesideFaults(t *testing.T) {
	t.Parallel()
	for n := range effort.Choose(1, 10, 1500) {
		r := rng.New(uint64(n), "moves", "faults")
		one := func(words ...string) string { return words[r.IntN(len(words))] }
		faults := ""
		for range 3 {
			faults += fmt.Sprintf("  - {at: %d ms, kind: %s%s}\n", 2000+r.IntN(25000),
				one("reassign, to: [1, 2, 3]", "reassign, to: [3, 4, 5]", "reassign, to: [2, 4, 5, 1]", "add_brokers, count: 1", "replace_broker, target: random"),
				one("", ", throttle: 300 KB/s", ", throttle: 2 MB/s"))
			faults += fmt.Sprintf("  - {at: %d ms, kind: %s, duration: %d s}\n", 2000+r.IntN(25000),
				one("broker_crash, target: random", "broker_stop, target: random", "broker_pause, target: leader of events-0", "machine_loss, target: random", "rolling_restart",
					"disk_loss, target: random", "controller_crash, target: active controller", "partition, between: [[broker 3], [broker 1, broker 4, clients]]"), 1+r.IntN(15))
		}
		a := act{
			cluster: fmt.Sprintf("brokers: 5, kafka: %q, controllers: %s%s", one("4.0", "4.2", "4.3"), one("0", "1"), one("", ", operator: {replace_after: 12 s}", ", operator: {restart: {pause: 1 s}}")),
			topics: fmt.Sprintf("  - {name: events, partitions: 4, replication_factor: %s, config: {min.insync.replicas: %s, unclean.leader.election.enable: %s}}\n",
				one("1", "2", "3", "3"), one("1", "2"), one("false", "false", "true")),
			producers: "  - {name: web, topic: events, rate: 10/s, record_size: 10 KB, config: {acks: " + one("1", "all") + "}}\n",
			consumers: "  - {group: readers, topics: [events], members: 2, processing: {time: 1 ms}}\n",
			faults:    faults, duration: "45 s", drain: "10 s",
		}
		if _, err := a.set(t).runner.Run(t.Context(), n); err != nil {
			t.Errorf("%v\n%s", err, a.text())
		}
	}
}

// TestGroupSwitch: of 20 records/s. With translations every 5 s it reads up to 10 s and a commit's 5 s twice, and 101 records more;
// if it waits for them, those alone. At the log's end it skips the 15 s for which it is away.
func TestGroupSwitch(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]struct{ twice, skipped [2]float64 }{
		"every: 5 s, duration: 1 ms":      {twice: [2]float64{1, 400}},
		"every: 2 s, duration: 5 s":       {twice: [2]float64{0, 101}},
		"offsets: earliest":               {twice: [2]float64{599, 601}},
		"offsets: latest, duration: 15 s": {skipped: [2]float64{298, 302}},
	} {
		o := act{
			producers: "  - {name: web, topic: events, rate: 20/s, record_size: 1 KB, arrivals: even}\n",
			consumers: "  - {group: readers, topics: [events], members: 1, processing: {time: 1 ms}}\n",
			faults:    "  - {at: 30 s, kind: group_switch, target: members of readers, " + keys + "}\n", duration: "55 s",
		}.set(t).run(0)
		within(t, keys+": twice", o.value("records.duplicated.consumed"), want.twice[0], want.twice[1])
		within(t, keys+": skipped", o.value("records.lost.skipped"), want.skipped[0], want.skipped[1])
	}
}
