package batch

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim"
)

// cutsOf plays replication 0 and returns how many records each fault took of the replica
// of partition p on broker id, by fault.
func cutsOf(s *stage, p, id int) []float64 {
	var cuts []float64
	end := 0.0
	s.observe(0, func(w *world, _ *sim.Event) {
		end = float64(replicaAt(w, p, id).log.end)
	}, func(w *world, e *sim.Event) {
		if e.Kind == evFault {
			cuts = append(cuts, end-float64(replicaAt(w, p, id).log.end))
		}
	})
	return cuts
}

// TestFlushMessagesOutlastsTheMachine: a log that has as many records as flush.messages
// since its last flush flushes all of them, whatever other logs of the broker hold that
// is older and dirty (UnifiedLog.append, flush). A lost machine takes fewer than that,
// of a follower and of __consumer_offsets too, and of a topic that is not flushed all of
// the 15 s that nothing has written back yet.
func TestFlushMessagesOutlastsTheMachine(t *testing.T) {
	s := act{
		cluster: containers + ", config: {log.flush.interval.messages: 10}",
		topics: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[2, 1]]}\n" +
			"  - {name: plain, partitions: 1, replication_factor: 1, assignment: [[1]], config: {flush.messages: 9223372036854775807}}\n",
		duration: "16 s",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n" +
			"  - {name: q, topic: plain, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		consumers: "  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}, client: java, config: {auto.commit.interval.ms: 100}}\n",
		faults:    "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
	}.set(t)
	within(t, "records lost of the flushed log", cutsOf(s, 0, 1)[0], 0, 9)
	// 100/s for 15 s, and four standard deviations.
	within(t, "records lost of the log that is not flushed", cutsOf(s, 1, 1)[0], 1345, 1655)
	// A commit each 100 ms.
	within(t, "commits lost", cutsOf(s, 2, 1)[0], 0, 9)
}

// TestFlushTimeOutlastsTheMachine: brokers look each log.flush.scheduler.interval.ms for
// logs whose last flush is flush.ms ago (LogManager.flushDirtyLogs), so that a lost machine
// takes no more than what has come since, and as much as it would without the setting where they
// never look; a warning says so.
func TestFlushTimeOutlastsTheMachine(t *testing.T) {
	for _, c := range []struct {
		config    string
		low, high float64 // records of 100/s, and four standard deviations
		warnings  int
	}{
		{"log.flush.interval.ms: 1000", 1345, 1655, 1},
		{"log.flush.scheduler.interval.ms: 500", 0, 140, 0},
		{"log.flush.scheduler.interval.ms: 500, log.flush.interval.ms: 20000", 365, 590, 0}, // 20 s after the prologue began
	} {
		s := act{
			cluster:   containers + ", config: {" + c.config + "}",
			topics:    "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[2, 1]]}\n",
			duration:  "16 s",
			producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
			faults:    "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
		}.set(t)
		within(t, c.config+": records lost", cutsOf(s, 0, 1)[0], c.low, c.high)
		if n := len(s.runner.world.warnings); n != c.warnings {
			t.Errorf("%s: warnings %q", c.config, s.runner.world.warnings)
		}
	}
}

// TestRolledSegmentsOutlastTheMachine: a segment is flushed when the next one begins
// (UnifiedLog.roll). With segments of 2 s a lost machine takes the last of them at most, of
// leaders and followers, where nothing has written the others back either.
func TestRolledSegmentsOutlastTheMachine(t *testing.T) {
	s := act{
		topics:    "  - {name: events, partitions: 2, replication_factor: 2, assignment: [[1, 2], [2, 1]], config: {segment.ms: 2000}}\n",
		duration:  "16 s",
		producers: "  - {name: p, topic: events, instances: 4, rate: 200/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0, batch.size: 1}}\n",
		faults:    "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
	}.set(t)
	for p := range 2 {
		// 100/s for 2 s, and four standard deviations.
		within(t, "records lost", cutsOf(s, p, 1)[0], 1, 257)
	}
}

// TestEachMachineLossCosts: what a machine had not written back dies with it each time.
// The kernel writes back pages that have been dirty for 30 s, and looks for them every 5
// s; both losses come 40 s or more after the broker began to take records, and cost 30
// to 35 s of them.
func TestEachMachineLossCosts(t *testing.T) {
	s := act{
		topics:    "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n",
		duration:  "92 s",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1, request.timeout.ms: 3000}}\n",
		faults: "  - {at: 40 s, kind: machine_loss, target: broker 1, duration: 2 s}\n" +
			"  - {at: 90 s, kind: machine_loss, target: broker 1, duration: 2 s}\n",
	}.set(t)
	for i, lost := range cutsOf(s, 0, 1) {
		// 100/s for 30 to 35 s, and four standard deviations.
		within(t, []string{"first", "second"}[i]+" loss", lost, 2780, 3740)
	}
}

// TestSilentTopicExpires: retention.ms takes the active segment too, once its newest
// record is so old and all of it is committed (UnifiedLog.deletableSegments spares an
// empty last segment only). The only reader dies at 3 s and is back at 40 s; the load
// ends at 5 s, and with a retention of 20 s nothing of its last two seconds is left to
// read. While the topic is written to, its active segment stays.
func TestSilentTopicExpires(t *testing.T) {
	s := act{
		cluster: containers + ", config: {log.retention.check.interval.ms: 1000}",
		topics: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2, retention.ms: 20000}}\n" +
			"  - {name: busy, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2, retention.ms: 20000}}\n",
		duration: "45 s",
		producers: "  - {name: p, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 5 s, rate: 0/s}]}, record_size: 100 B, client: java}\n" +
			"  - {name: q, topic: busy, rate: 10/s, record_size: 100 B, client: java}\n",
		consumers: "  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}, client: java, config: {auto.offset.reset: earliest}}\n",
		faults:    "  - {at: 3 s, kind: consumer_crash, target: member 1 of readers, duration: 37 s}\n",
	}.set(t)
	o := s.watch(0, func(w *world, e *sim.Event) {
		if e.At < at(27*time.Second) || e.At > at(28*time.Second) {
			return
		}
		for id := 1; id <= 3; id++ {
			if log := &replicaAt(w, 0, id).log; log.start != log.end || log.end == 0 {
				t.Fatalf("%s: the silent log of broker %d still holds %d to %d", since(e.At), id, log.start, log.end)
			}
			if log := &replicaAt(w, 1, id).log; log.start != 0 {
				t.Fatalf("%s: the busy log of broker %d begins at %d, want its only segment", since(e.At), id, log.start)
			}
		}
	})
	// 2 s of 100/s, a poll and a commit interval of 5 s more that is read again at most,
	// and four standard deviations.
	within(t, "records deleted unread", o.value("records.lost.retention"), 140, 270)
}

// TestALogWithoutRecordsLosesItsOffsets: a disk that is lost after retention has deleted all
// takes no record along, but the next one gets offset 0 again. 4.0 elects its leader as if nothing
// had happened.
func TestALogWithoutRecordsLosesItsOffsets(t *testing.T) {
	s := act{
		cluster:   `kafka: "4.0", brokers: 1, controllers: 1, hardware: container, config: {log.retention.check.interval.ms: 1000}`,
		topics:    "  - {name: events, partitions: 1, replication_factor: 1, config: {retention.ms: 1000}}\n",
		producers: "  - {name: p, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 20/s}, {at: 5 s, rate: 0/s}]}, record_size: 100 B, client: java, config: {acks: all}}\n",
		faults:    "  - {at: 15 s, kind: disk_loss, target: broker 1, duration: 1 s}\n",
	}.set(t)
	var before, after int64
	s.watch(0, func(w *world, e *sim.Event) {
		switch log := &w.cluster.replicas[0].log; {
		case e.At < at(15*time.Second):
			before = int64(log.end)
			if e.At > at(14*time.Second) && log.start < log.end {
				t.Fatal("retention has left something")
			}
		default:
			after = int64(log.end)
		}
	})
	if before == 0 || after != 0 {
		t.Errorf("the log ended at %d before its disk was lost, and at %d after", before, after)
	}
}

// TestRackLossTakesControllersAlong: dedicated controllers stand in racks as brokers do,
// and lose their power with them. The only one stands in rack 1: until it is back the
// partition of the lost broker 1 has no other leader. Of three, two are left to elect one.
func TestRackLossTakesControllersAlong(t *testing.T) {
	for _, c := range []struct {
		controllers, rack string
		elects            bool
	}{{"1", "1", false}, {"1", "2", true}, {"3", "1", true}} {
		s := act{
			cluster:   `kafka: "4.3", brokers: 3, racks: 3, hardware: container, controllers: ` + c.controllers,
			topics:    "  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}\n",
			duration:  "30 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all}}\n",
			faults:    "  - {at: 3 s, kind: rack_loss, target: rack " + c.rack + ", duration: 22 s}\n",
		}.set(t)
		lost := int(c.rack[0] - '1') // partition and broker
		elected, away := false, 0
		s.watch(0, func(w *world, e *sim.Event) {
			if e.At > at(24*time.Second) {
				return
			}
			elected = elected || leads(w, lost) != lost+1
			away = 0
			for _, v := range w.plan.voters {
				if !w.net.processes[v].up {
					away++
				}
			}
		})
		if elected != c.elects || (c.rack == "1") != (away == 1) {
			t.Errorf("%s controllers, rack %s lost: %d controllers away, another leader %v; want %v", c.controllers, c.rack, away, elected, c.elects)
		}
		if warnings := s.runner.world.warnings; len(warnings) > 0 == c.elects {
			t.Errorf("%s controllers, rack %s lost: warnings %q", c.controllers, c.rack, warnings)
		}
	}
}

// TestQuorumOutlivesARack: wherever the broker list begins, a lost rack takes one of three
// controllers, dedicated or not, and another leader is elected; unless the file puts two of
// them there.
func TestQuorumOutlivesARack(t *testing.T) {
	for controllers, elects := range map[string]bool{"3": true, "0": true, "[{rack: a}, {rack: b}, {rack: a}]": false} {
		s := act{
			cluster:   `kafka: "4.3", brokers: [{rack: a}, {rack: a}, {rack: b}, {rack: b}, {rack: c}, {rack: c}], hardware: container, controllers: ` + controllers,
			topics:    "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 3, 5]], config: {min.insync.replicas: 2}}\n",
			duration:  "20 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all}}\n",
			faults:    "  - {at: 3 s, kind: rack_loss, target: rack a}\n",
		}.set(t)
		elected := false
		s.watch(0, func(w *world, _ *sim.Event) { elected = elected || leads(w, 0) != 1 })
		if elected != elects {
			t.Errorf("controllers %s: another leader %v, want %v", controllers, elected, elects)
		}
	}
}

// TestACutRackIsAlone: a rack without its links keeps its controller to itself, so that its
// broker is fenced and another one leads; with the controllers named elsewhere too.
func TestACutRackIsAlone(t *testing.T) {
	for _, others := range []string{"rack b, rack c", "rack b, rack c, controller 101"} {
		s := act{
			cluster:   `kafka: "4.3", brokers: 3, racks: [a, b, c], hardware: container, controllers: 3`,
			duration:  "20 s",
			producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all}}\n",
			faults:    "  - {at: 3 s, kind: partition, between: [[rack a], [" + others + "]]}\n",
		}.set(t)
		elected := false
		s.watch(0, func(w *world, _ *sim.Event) { elected = elected || leads(w, 0) != 1 })
		if !elected {
			t.Errorf("rack a cut off from %s: broker 1 leads on", others)
		}
	}
}

// TestLeaderFlushesBeforeItAnswers: with flush.messages=1 a write at acks=all is answered
// when the leader's own flush is done too, however fast its followers were. Theirs take 6
// ms for 500 KB at 100 MB/s, and the leader's disk is fifty times slower from the first
// second on: 250 ms and its answer time of 1 ms.
func TestLeaderFlushesBeforeItAnswers(t *testing.T) {
	s := act{
		cluster:  `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, disk_shared: false, disk_write: 100 MB/s, disk_burst: 100 MB/s, fsync: 1 ms, fsync_p99: 1 ms}`,
		topics:   "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2, flush.messages: 1}}\n",
		duration: "10 s", warmup: "2 s",
		producers: "  - {name: p, topic: events, rate: 1/s, record_size: 500 KB, client: java, config: {acks: all, linger.ms: 0}}\n",
		faults:    "  - {at: 1 s, kind: slow_disk, target: broker 1, factor: 50}\n",
	}.set(t)
	d := s.run(0).find("produce.latency").Distribution
	within(t, "least seconds of a write", time.Duration(d.Min()).Seconds(), 0.25, 0.35)
}

// TestCollectionsStopABroker: each 10 ms of processor time a broker's threads stand for
// 40 ms while its garbage is collected. What comes then waits for what is left of that,
// half of it in the mean, and nothing for longer: beside the same broker without garbage
// the mean latency is more by half a pause for the share of the time that it stands. 60 s
// at 500/s have some 200 pauses; the mean of so many has a standard error of 4 %.
func TestCollectionsStopABroker(t *testing.T) {
	effort.Slow(t)
	const pause = 40 * time.Millisecond
	play := func(garbage string) (mean, most time.Duration, stood time.Duration) {
		s := act{
			cluster:   `kafka: "4.3", brokers: 1, controllers: 1, hardware: {profile: container, cores: 16` + garbage + `}`,
			topics:    "  - {name: events, partitions: 1, replication_factor: 1}\n",
			duration:  "60 s",
			producers: "  - {name: p, topic: events, instances: 20, rate: 500/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		}.set(t)
		last := sim.Time(0)
		o := s.watch(0, func(w *world, e *sim.Event) {
			if h := &w.net.machines.heaps[0]; h.until != last && e.At > at(time.Second) && e.At < at(60*time.Second) {
				last = h.until
				stood += h.until.Sub(h.from)
			}
		})
		d := o.find("produce.latency").Distribution
		return time.Duration(d.Mean()), time.Duration(d.Max()), stood
	}
	mean, _, stood := play("")
	if stood != 0 {
		t.Fatalf("a broker without garbage stood for %v", stood)
	}
	with, most, stood := play(", gc_every: 10 ms, gc_every_p99: 10 ms, gc_pause: 40 ms, gc_pause_p99: 40 ms")
	want := stood.Seconds() / 59 * pause.Seconds() / 2
	if want < 1e-3 {
		t.Fatalf("the broker stood for %v of 59 s, too little to see", stood)
	}
	within(t, "more seconds of latency for it", (with - mean).Seconds(), 0.85*want, 1.15*want)
	within(t, "longest latency in seconds", most.Seconds(), 0.99*pause.Seconds(), pause.Seconds()+0.005)
}

// TestNobodyWaitsBesideAnIdleProcessor: on shared processors that are nearly busy, a
// message that waits has its turn at the instant at which one is free; and clients, who
// need less than their share, wait for less time than brokers.
func TestNobodyWaitsBesideAnIdleProcessor(t *testing.T) {
	s := act{
		cluster:  `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 2}`,
		duration: "4 s",
		producers: "  - {name: p, topic: events, instances: 2, rate: 3000/s, record_size: 1 KB, client: franz-go, config: {acks: all, linger.ms: 0}}\n" +
			"  - {name: q, topic: events, instances: 2, rate: 3000/s, record_size: 1 KB, client: franz-go, config: {acks: 1, linger.ms: 0}}\n",
	}.set(t)
	var last sim.Time
	waited := [2]time.Duration{} // by messages of brokers and of clients, in all
	events := 0
	s.watch(0, func(w *world, e *sim.Event) {
		q := &w.net.machines.runqueues[0]
		if len(q.nodes) > 0 {
			events++
			if free := w.net.machines.host.Free(e.At, 0); q.due < e.At || q.due > free {
				t.Fatalf("at %v somebody waits until %v for a processor that is free at %v", since(e.At), since(q.due), since(free))
			}
		}
		for node, waiting := range q.waiting {
			kind := 0
			if w.net.client(nodeID(node)) {
				kind = 1
			}
			waited[kind] += time.Duration(len(waiting)) * e.At.Sub(last)
		}
		last = e.At
	})
	if events < 1000 || waited[1] == 0 {
		t.Fatalf("after %d events somebody waited, clients for %v: the processors were not busy", events, waited[1])
	}
	if waited[0] < 2*waited[1] {
		t.Errorf("messages waited for %v at brokers and for %v at clients", waited[0], waited[1])
	}
}

// TestMachinesWithoutRoomForLoadAreRefused: a sentence, not a panic of the host model.
func TestMachinesWithoutRoomForLoadAreRefused(t *testing.T) {
	const full = `
scenario: full
duration: 10 s
cluster: {brokers: 3, hardware: {cores: 1, cpu_idle: 0.3, cpu_other: 0.2}}
topics:
  - {name: t, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: t, rate: 10/s, record_size: 500 B}
`
	const want = "scenario full: 1.1 processors are always in use under broker 1 (cpu_idle of every broker there, and cpu_other), and its machine has 1 (cores)"
	if _, err := New(parse(t, full)); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got %v", err)
	}
}

// TestSlowProcessors: where the processors of a leader take a hundred times as long, a write that costs 1 ms of them
// takes 100 ms, and a third more as the broker's other threads have them too; after the fault some ms again.
func TestSlowProcessors(t *testing.T) {
	s := act{
		cluster:   `kafka: "4.3", brokers: 1, controllers: 1, hardware: {profile: container, cores: 16, cpu_shared: false, cpu_per_request: 1 ms}`,
		topics:    "  - {name: events, partitions: 1, replication_factor: 1}\n",
		duration:  "20 s",
		producers: "  - {name: p, topic: events, rate: 1/s, record_size: 1 B, client: java, config: {acks: all, linger.ms: 0}}\n",
		faults:    "  - {at: 5 s, kind: slow_cpu, target: broker 1, factor: 100, duration: 10 s}\n",
	}.set(t)
	d := s.run(0).find("produce.latency").Distribution
	within(t, "least seconds of a write", time.Duration(d.Min()).Seconds(), 0.001, 0.02)
	within(t, "most seconds of a write", time.Duration(d.Max()).Seconds(), 0.1, 0.14)
}

// TestJavaClientsHaveACostOfTheirOwn: where a profile knows what a request costs a Java client, a
// record of theirs waits for half of that: a quarter on its way, a quarter for its answer.
func TestJavaClientsHaveACostOfTheirOwn(t *testing.T) {
	s := act{
		cluster:  `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 64, java_client_cpu: 40 ms}`,
		duration: "5 s",
		producers: "  - {name: java, topic: events, rate: 5/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n" +
			"  - {name: go, topic: events, rate: 5/s, record_size: 100 B, client: franz-go, config: {acks: 1, linger.ms: 0}}\n",
	}.set(t)
	o := s.run(0)
	within(t, "median latency of Java, ms", float64(o.find("produce.latency{producer=java}").Distribution.Quantile(0.5))/1e6, 20, 25)
	within(t, "median latency of franz-go, ms", float64(o.find("produce.latency{producer=go}").Distribution.Quantile(0.5))/1e6, 0, 5)
}
