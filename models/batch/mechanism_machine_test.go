package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/sim"
)

// recordsLostPerFault runs the scenario once and returns how many records each injected fault
// removed from the replica of partition p on broker id.
func recordsLostPerFault(s *testRunner, p, id int) []float64 {
	var losses []float64
	end := 0.0
	s.runWithHooks(0, func(w *world, _ *sim.Event) {
		end = float64(replicaAt(w, p, id).log.endOffset)
	}, func(w *world, e *sim.Event) {
		if e.Kind == evFaultStart {
			losses = append(losses, end-float64(replicaAt(w, p, id).log.endOffset))
		}
	})
	return losses
}

// TestFlushMessagesLimitsMachineLoss checks that a log is flushed after flush.messages records,
// regardless of older dirty pages in other logs (UnifiedLog.append, flush). When a machine is
// lost, such a log loses fewer than flush.messages records. This also holds for a follower and for
// __consumer_offsets. A topic without flushing loses everything written in the 15 s before the
// fault, because the kernel has not yet written any of it to disk.
func TestFlushMessagesLimitsMachineLoss(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {log.flush.interval.messages: 10}",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[2, 1]]}\n" +
			"  - {name: plain, partitions: 1, replication_factor: 1, assignment: [[1]], " +
			"config: {flush.messages: 9223372036854775807}}\n",
		duration: "16 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n" +
			"  - {name: q, topic: plain, rate: 100/s, record_size: 100 B, client: java, config: {acks: 1, " +
			"linger.ms: 0}}\n",
		consumersYAML: "  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
			"client: java, config: {auto.commit.interval.ms: 100}}\n",
		faultsYAML: "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
	}.newRunner(t)
	assertBetween(t, "records lost of the flushed log", recordsLostPerFault(s, 0, 1)[0], 0, 9)
	// Expect 100 records/s for 15 s, ± four standard deviations.
	assertBetween(t, "records lost of the log that is not flushed", recordsLostPerFault(s, 1, 1)[0], 1345, 1655)
	// Expect __consumer_offsets to lose at most 9 records too, although the consumer commits every
	// 100 ms.
	assertBetween(t, "commits lost", recordsLostPerFault(s, 2, 1)[0], 0, 9)
}

// TestFlushIntervalLimitsMachineLoss checks time-based flushing. Every
// log.flush.scheduler.interval.ms, a broker flushes the logs whose last flush is at least flush.ms
// old (LogManager.flushDirtyLogs), so a machine loss takes only newer records. If the scheduler
// never runs, flush.ms has no effect, and the run reports a warning.
func TestFlushIntervalLimitsMachineLoss(t *testing.T) {
	for _, c := range []struct {
		config    string
		low, high float64 // expected loss at 100 records/s, ± four standard deviations
		warnings  int
	}{
		{"log.flush.interval.ms: 1000", 1345, 1655, 1},
		{"log.flush.scheduler.interval.ms: 500", 0, 140, 0},
		// Only the last 5 s or so are lost: the flush comes 20 s after the broker's start, which precedes the load.
		{"log.flush.scheduler.interval.ms: 500, log.flush.interval.ms: 20000", 365, 590, 0},
	} {
		s := testScenario{
			clusterYAML: defaultCluster + ", config: {" + c.config + "}",
			topicsYAML:  "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[2, 1]]}\n",
			duration:    "16 s",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
				"config: {acks: 1, linger.ms: 0}}\n",
			faultsYAML: "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
		}.newRunner(t)
		assertBetween(t, c.config+": records lost", recordsLostPerFault(s, 0, 1)[0], c.low, c.high)
		if n := len(s.runner.world.warnings); n != c.warnings {
			t.Errorf("%s: warnings %q", c.config, s.runner.world.warnings)
		}
	}
}

// TestRolledSegmentsSurviveMachineLoss checks that a segment is flushed when the log rolls
// (UnifiedLog.roll). With 2 s segments, a machine loss takes at most the active segment from
// leaders and followers, even before any kernel writeback.
func TestRolledSegmentsSurviveMachineLoss(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 2, replication_factor: 2, assignment: [[1, 2], [2, 1]], " +
			"config: {segment.ms: 2000}}\n",
		duration: "16 s",
		producersYAML: "  - {name: p, topic: events, instances: 4, rate: 200/s, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0, batch.size: 1}}\n",
		faultsYAML: "  - {at: 15 s, kind: machine_loss, target: broker 1}\n",
	}.newRunner(t)
	for p := range 2 {
		// Expect at most 100 records/s for 2 s, plus four standard deviations.
		assertBetween(t, "records lost", recordsLostPerFault(s, p, 1)[0], 1, 257)
	}
}

// TestEveryMachineLossDiscardsDirtyPages checks that a second machine loss discards unwritten data
// just as the first does. Every 5 s, the kernel writes back pages that have been dirty for 30 s.
// Both losses come at least 40 s after the broker began to accept records, so each loses 30 to 35 s
// of them.
func TestEveryMachineLossDiscardsDirtyPages(t *testing.T) {
	s := testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1, assignment: [[1]]}\n",
		duration:   "92 s",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
			"config: {acks: 1, request.timeout.ms: 3000}}\n",
		faultsYAML: "  - {at: 40 s, kind: machine_loss, target: broker 1, duration: 2 s}\n" +
			"  - {at: 90 s, kind: machine_loss, target: broker 1, duration: 2 s}\n",
	}.newRunner(t)
	for i, lost := range nonempty.List(t, recordsLostPerFault(s, 0, 1)) {
		// Expect 100 records/s for 30 to 35 s, ± four standard deviations.
		assertBetween(t, []string{"first", "second"}[i]+" loss", lost, 2780, 3740)
	}
}

// TestRetentionDeletesActiveSegmentOfIdleTopic checks that retention.ms also deletes the active
// segment once it is fully committed and its newest record has expired
// (UnifiedLog.deletableSegments spares only an empty last segment). The only consumer is down from
// 3 s to 40 s and the load ends at 5 s, so with 20 s of retention the last two seconds are never
// read. A topic that is still written to keeps its active segment.
func TestRetentionDeletesActiveSegmentOfIdleTopic(t *testing.T) {
	s := testScenario{
		clusterYAML: defaultCluster + ", config: {log.retention.check.interval.ms: 1000}",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 2, retention.ms: 20000}}\n" +
			"  - {name: busy, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 2, retention.ms: 20000}}\n",
		duration: "45 s",
		producersYAML: "  - {name: p, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 100/s}, {at: 5 s, " +
			"rate: 0/s}]}, record_size: 100 B, client: java}\n" +
			"  - {name: q, topic: busy, rate: 10/s, record_size: 100 B, client: java}\n",
		consumersYAML: "  - {group: readers, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
			"client: java, config: {auto.offset.reset: earliest}}\n",
		faultsYAML: "  - {at: 3 s, kind: consumer_crash, target: member 1 of readers, duration: 37 s}\n",
	}.newRunner(t)
	o := s.runWithHook(0, func(w *world, e *sim.Event) {
		if e.At < simTime(27*time.Second) || e.At > simTime(28*time.Second) {
			return
		}
		for id := 1; id <= 3; id++ {
			if log := &replicaAt(w, 0, id).log; log.startOffset != log.endOffset || log.endOffset == 0 {
				t.Fatalf("%s: the silent log of broker %d still holds %d to %d",
					scenarioTime(e.At), id, log.startOffset, log.endOffset)
			}
			if log := &replicaAt(w, 1, id).log; log.startOffset != 0 {
				t.Fatalf("%s: the busy log of broker %d begins at %d, want its only segment",
					scenarioTime(e.At), id, log.startOffset)
			}
		}
	})
	// Expect retention to delete 2 s of unread records at 100 records/s, ± four standard
	// deviations. Without retention, the consumer would have reread at most one poll and one 5 s
	// commit interval.
	assertBetween(t, "records deleted unread", o.metricValue("records.lost.retention"), 140, 270)
}

// TestDiskLossResetsOffsetsOfEmptyLog loses a disk after retention has deleted all records. No
// record is lost, but offsets restart at 0. Kafka 4.0 elects the broker as leader as if nothing had
// happened.
func TestDiskLossResetsOffsetsOfEmptyLog(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.0", brokers: 1, controllers: 1, hardware: container, config: {log.retention.check.interval.ms: 1000}`,
		topicsYAML:  "  - {name: events, partitions: 1, replication_factor: 1, config: {retention.ms: 1000}}\n",
		producersYAML: "  - {name: p, topic: events, rate: {shape: steps, steps: [{at: 0 s, rate: 20/s}, {at: 5 s, " +
			"rate: 0/s}]}, record_size: 100 B, client: java, config: {acks: all}}\n",
		faultsYAML: "  - {at: 15 s, kind: disk_loss, target: broker 1, duration: 1 s}\n",
	}.newRunner(t)
	var before, after int64
	s.runWithHook(0, func(w *world, e *sim.Event) {
		switch log := &w.cluster.replicas[0].log; {
		case e.At < simTime(15*time.Second):
			before = int64(log.endOffset)
			if e.At > simTime(14*time.Second) && log.startOffset < log.endOffset {
				t.Fatal("retention has left something")
			}
		default:
			after = int64(log.endOffset)
		}
	})
	if before == 0 || after != 0 {
		t.Errorf("the log ended at %d before its disk was lost, and at %d after", before, after)
	}
}

// TestRackLossAlsoTakesDownItsControllers checks that dedicated controllers are placed in racks and
// fail with them. A single controller is in rack 1, so broker 1's partition gets no new leader
// until the rack returns. With three controllers, the remaining two elect one.
func TestRackLossAlsoTakesDownItsControllers(t *testing.T) {
	for _, c := range []struct {
		controllers, rack string
		elects            bool
	}{{"1", "1", false}, {"1", "2", true}, {"3", "1", true}} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, racks: 3, hardware: container, controllers: ` + c.controllers,
			topicsYAML: "  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, " +
				"1], [3, 1, 2]], config: {min.insync.replicas: 2}}\n",
			duration: "30 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: all}}\n",
			faultsYAML: "  - {at: 3 s, kind: rack_loss, target: rack " + c.rack + ", duration: 22 s}\n",
		}.newRunner(t)
		lost := int(c.rack[0] - '1') // index of both the lost broker and the partition that it leads
		elected := false
		downControllers := 0
		s.runWithHook(0, func(w *world, e *sim.Event) {
			if e.At > simTime(24*time.Second) {
				return
			}
			elected = elected || leaderBrokerID(w, lost) != lost+1
			downControllers = 0
			for _, v := range w.topology.clusters[0].voters {
				if !w.net.processes[v].up {
					downControllers++
				}
			}
		})
		if elected != c.elects || (c.rack == "1") != (downControllers == 1) {
			t.Errorf("%s controllers, rack %s lost: %d controllers away, another leader %v; want %v",
				c.controllers, c.rack, downControllers, elected, c.elects)
		}
		if warnings := s.runner.world.warnings; len(warnings) > 0 == c.elects {
			t.Errorf("%s controllers, rack %s lost: warnings %q", c.controllers, c.rack, warnings)
		}
	}
}

// TestControllerQuorumSurvivesRackLoss checks that three controllers, dedicated or combined, are
// spread over the racks regardless of the order of the broker list. A rack loss therefore leaves a
// quorum that elects a new leader, unless the scenario puts two controllers in that rack.
func TestControllerQuorumSurvivesRackLoss(t *testing.T) {
	for controllers, elects := range map[string]bool{"3": true, "0": true, "[{rack: a}, {rack: b}, {rack: a}]": false} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: [{rack: a}, {rack: a}, {rack: b}, {rack: b}, {rack: c}, {rack: c}], hardware: container, controllers: ` + controllers,
			topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 3, 5]], " +
				"config: {min.insync.replicas: 2}}\n",
			duration: "20 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: all}}\n",
			faultsYAML: "  - {at: 3 s, kind: rack_loss, target: rack a}\n",
		}.newRunner(t)
		elected := false
		s.runWithHook(0, func(w *world, _ *sim.Event) { elected = elected || leaderBrokerID(w, 0) != 1 })
		if elected != elects {
			t.Errorf("controllers %s: another leader %v, want %v", controllers, elected, elects)
		}
	}
}

// TestIsolatedRackLosesLeadership checks that a rack is cut off together with its controller, so
// its broker is fenced and another one leads. This also holds if the fault lists that controller on
// the other side.
func TestIsolatedRackLosesLeadership(t *testing.T) {
	for _, others := range []string{"rack b, rack c", "rack b, rack c, controller 101"} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, racks: [a, b, c], hardware: container, controllers: 3`,
			duration:    "20 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: all}}\n",
			faultsYAML: "  - {at: 3 s, kind: partition, between: [[rack a], [" + others + "]]}\n",
		}.newRunner(t)
		elected := false
		s.runWithHook(0, func(w *world, _ *sim.Event) { elected = elected || leaderBrokerID(w, 0) != 1 })
		if !elected {
			t.Errorf("rack a cut off from %s: broker 1 leads on", others)
		}
	}
}

// TestLeaderFlushesBeforeAcknowledging checks that with flush.messages=1, an acks=all write waits
// for the leader's own flush, however fast the followers are. They take 6 ms for 500 KB at 100
// MB/s. The leader's disk is fifty times slower after the first second, and takes 250 ms plus 1 ms
// of fsync latency.
func TestLeaderFlushesBeforeAcknowledging(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, disk_shared: false, disk_write: 100 MB/s, disk_burst: 100 MB/s, fsync: 1 ms, fsync_p99: 1 ms}`,
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], " +
			"config: {min.insync.replicas: 2, flush.messages: 1}}\n",
		duration: "10 s",
		warmup:   "2 s",
		producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 500 KB, client: java, " +
			"config: {acks: all, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 1 s, kind: slow_disk, target: broker 1, factor: 50}\n",
	}.newRunner(t)
	d := s.run(0).metricObservation("produce.latency").Distribution
	assertBetween(t, "least seconds of a write", time.Duration(d.Min()).Seconds(), 0.25, 0.35)
}

// TestGCPausesAddToProduceLatency pauses a broker's threads for 40 ms after every 10 ms of CPU
// time. A request that arrives during a pause waits for the rest of it, half a pause on average.
// Compared with a broker without GC, mean latency therefore rises by half a pause times the share
// of time paused. 60 s at 500 records/s have about 200 pauses, which gives a standard error of 4 %.
func TestGCPausesAddToProduceLatency(t *testing.T) {
	const pause = 40 * time.Millisecond
	measure := func(gcSettings string) (mean, maxLatency time.Duration, pausedFor time.Duration) {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 1, controllers: 1, hardware: {profile: container, cores: 16` +
				gcSettings + `}`,
			topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1}\n",
			duration:   "60 s",
			producersYAML: "  - {name: p, topic: events, instances: 20, rate: 500/s, record_size: 100 B, " +
				"client: java, config: {acks: 1, linger.ms: 0}}\n",
		}.newRunner(t)
		last := sim.Time(0)
		o := s.runWithHook(0, func(w *world, e *sim.Event) {
			h := &w.net.machines.jvmHeaps[0]
			if h.pauseEnd != last && e.At > simTime(time.Second) && e.At < simTime(60*time.Second) {
				last = h.pauseEnd
				pausedFor += h.pauseEnd.Sub(h.pauseStart)
			}
		})
		d := o.metricObservation("produce.latency").Distribution
		return time.Duration(d.Mean()), time.Duration(d.Max()), pausedFor
	}
	mean, _, pausedFor := measure("")
	if pausedFor != 0 {
		t.Fatalf("a broker without garbage stood for %v", pausedFor)
	}
	with, maxLatency, pausedFor := measure(
		", gc_every: 10 ms, gc_every_p99: 10 ms, gc_pause: 40 ms, gc_pause_p99: 40 ms",
	)
	want := pausedFor.Seconds() / 59 * pause.Seconds() / 2
	if !(want >= 1e-3) {
		t.Fatalf("the broker stood for %v of 59 s, too little to see", pausedFor)
	}
	assertBetween(t, "more seconds of latency for it", (with - mean).Seconds(), 0.85*want, 1.15*want)
	assertBetween(t, "longest latency in seconds", maxLatency.Seconds(), 0.99*pause.Seconds(), pause.Seconds()+0.005)
}

// TestCPUSchedulingIsWorkConservingAndFair checks nearly saturated shared cores. A waiting message
// must run as soon as a core is free, and clients, which use less than their fair share, must wait
// less than brokers.
func TestCPUSchedulingIsWorkConservingAndFair(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 2}`,
		duration:    "4 s",
		producersYAML: "  - {name: p, topic: events, instances: 2, rate: 3000/s, record_size: 1 KB, " +
			"client: franz-go, config: {acks: all, linger.ms: 0}}\n" +
			"  - {name: q, topic: events, instances: 2, rate: 3000/s, record_size: 1 KB, client: franz-go, " +
			"config: {acks: 1, linger.ms: 0}}\n",
	}.newRunner(t)
	var last sim.Time
	waited := [2]time.Duration{} // total wait of messages at brokers and at clients
	events := 0
	s.runWithHook(0, func(w *world, e *sim.Event) {
		q := w.net.machines.runQueues[0]
		if len(q.waitingNodes) > 0 {
			events++
			free := w.net.machines.host.CPUAvailableAt(e.At, 0)
			if q.nextDispatchAt < e.At || q.nextDispatchAt > free {
				t.Fatalf("at %v somebody waits until %v for a processor that is free at %v",
					scenarioTime(e.At), scenarioTime(q.nextDispatchAt), scenarioTime(free))
			}
		}
		for node, waiting := range q.waitersByNode {
			kind := 0
			if w.net.isClient(nodeID(node)) {
				kind = 1
			}
			waited[kind] += time.Duration(waiting.count) * e.At.Sub(last)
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

// KafkaJS sends a request per record, and each one that reaches the dead broker is reset. The producer is short of
// CPU, so the resets wait behind a response. They share one retry, which can fire before and after each dispatch.
func TestResetsOfOneConnectionWaitForCPUTogether(t *testing.T) {
	s := testScenario{
		clusterYAML:   `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 2, client_cpu: 10 ms}`,
		duration:      "8 s",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, record_size: 200 B, client: kafkajs, config: {acks: 1}}\n",
		faultsYAML:    "  - {at: 4 s, kind: broker_crash, target: leader of events-0}\n",
	}.newRunner(t)
	counts := map[sim.Kind]float64{}
	isClosed := false
	s.runWithHook(0, func(w *world, e *sim.Event) {
		counts[e.Kind]++
		if e.Kind == evClientConnectionReset {
			isClosed = w.cluster.producers[0].connectedIncarnationByBroker[e.Arg>>32] == notConnected
		}
	})
	if !isClosed {
		t.Error("the connection is still open after the last retry")
	}
	assertBetween(t, "retries of resets", counts[evClientConnectionReset], 100, 2*counts[evCPUAvailable])
}

// TestMachineWithoutSpareCPUIsRejected checks that New returns a readable error, instead of
// panicking in the host model, when the idle load exceeds a machine's cores.
func TestMachineWithoutSpareCPUIsRejected(t *testing.T) {
	const full = `
scenario: full
duration: 10 s
cluster: {brokers: 3, hardware: {cores: 1, cpu_idle: 0.3, cpu_other: 0.2}}
topics:
  - {name: t, partitions: 1, replication_factor: 3}
producers:
  - {name: p, topic: t, rate: 10/s, record_size: 500 B}
`
	_, err := New(mustParse(t, full))
	if err == nil {
		t.Fatal("no error")
	}
	golden.NewMessages(t).Check(t, "one core", err.Error())
}

// TestSlowCPUFaultIncreasesProduceLatency slows a leader's CPU by a factor of 100. A write that
// needs 1 ms of CPU then takes 100 ms, plus up to a third more because of the broker's other
// threads. Outside the fault, it takes a few ms.
func TestSlowCPUFaultIncreasesProduceLatency(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 1, controllers: 1, hardware: {profile: container, cores: 16, cpu_shared: false, cpu_per_request: 1 ms}`,
		topicsYAML:  "  - {name: events, partitions: 1, replication_factor: 1}\n",
		duration:    "20 s",
		producersYAML: "  - {name: p, topic: events, rate: 1/s, record_size: 1 B, client: java, config: {acks: all, " +
			"linger.ms: 0}}\n",
		faultsYAML: "  - {at: 5 s, kind: slow_cpu, target: broker 1, factor: 100, duration: 10 s}\n",
	}.newRunner(t)
	d := s.run(0).metricObservation("produce.latency").Distribution
	assertBetween(t, "least seconds of a write", time.Duration(d.Min()).Seconds(), 0.001, 0.02)
	assertBetween(t, "most seconds of a write", time.Duration(d.Max()).Seconds(), 0.1, 0.14)
}

// TestJavaClientCPUCostAddsLatency checks that if the profile gives a CPU cost per request for Java
// clients, half of it adds to their latency: a quarter when sending and a quarter when receiving.
func TestJavaClientCPUCostAddsLatency(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 64, java_client_cpu: 40 ms}`,
		duration:    "5 s",
		producersYAML: "  - {name: java, topic: events, rate: 5/s, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n" +
			"  - {name: go, topic: events, rate: 5/s, record_size: 100 B, client: franz-go, config: {acks: 1, " +
			"linger.ms: 0}}\n",
	}.newRunner(t)
	o := s.run(0)
	assertBetween(t, "median latency of Java, ms",
		float64(o.metricObservation("produce.latency{producer=java}").Distribution.Quantile(0.5))/1e6, 20, 25)
	assertBetween(t, "median latency of franz-go, ms",
		float64(o.metricObservation("produce.latency{producer=go}").Distribution.Quantile(0.5))/1e6, 0, 5)
}
