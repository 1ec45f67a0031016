package batch

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// TestElectingLaggingISRReplicaLosesAcks1Records covers docs/kafka.md J.1 and H.6. Broker 2 is next
// in the assignment and has been paused for 2.9 s when the leader dies, while broker 3 is fully
// caught up. Broker 2 is still in the ISR and unfenced, so it is elected, and everything
// acknowledged during its pause is lost: rate × 2.9 s. The 1 % tolerance covers a few ms of records
// in flight at both ends.
func TestElectingLaggingISRReplicaLosesAcks1Records(t *testing.T) {
	const rate, lag = 1000.0, 2.9
	a := testScenario{
		duration: "6 s",
		producersYAML: "  - {name: p, topic: events, rate: 1000/s, arrivals: even, record_size: 100 B, " +
			"client: java, config: {acks: 1}}\n",
		faultsYAML: "  - {at: 4900 ms, kind: broker_crash, target: broker 1}\n" +
			"  - {at: 2 s, kind: broker_pause, target: broker 2, duration: 3 s}\n",
	}
	for _, lost := range nonempty.List(t, runLeaderCrashes(t, a, 10, 0, false)) {
		assertBetween(t, "acknowledged records lost", lost, 0.99*rate*lag, 1.01*rate*lag)
	}
}

// measureShutdownTime performs simulation run n and returns the time from the injected fault until
// broker 1's process exited.
func measureShutdownTime(s *testRunner, n int, fault time.Duration) (runResult, time.Duration) {
	exitDelay := time.Duration(0)
	o := s.runWithHook(n, func(w *world, e *sim.Event) {
		if exitDelay == 0 && e.At >= simTime(fault) && !w.net.processes[0].up {
			exitDelay = scenarioTime(e.At) - fault
		}
	})
	return o, exitDelay
}

// TestControlledShutdownLosesMoreThanAKill covers docs/kafka.md J.2. Each broker applies the leader
// change at its own time. If the new leader stops fetching before the old one stops accepting
// writes, the acks=1 records in between are truncated. That window is tens of milliseconds.
// Averaged over 60 runs, a shutdown must lose more than a kill, and no more than rate × 300 ms (the
// sum of two 99.99th percentile apply times).
//
// The controller allows the exit at the broker's third heartbeat, 2.08 s after SIGTERM, if the
// other brokers have sent a heartbeat by then, and otherwise 2 s later. The process then needs
// another 50 ms.
func TestControlledShutdownLosesMoreThanAKill(t *testing.T) {
	const rate = 2000.0
	n := 60
	a := testScenario{
		duration: "8 s",
		producersYAML: "  - {name: p, topic: events, instances: 2, rate: {shape: steps, steps: [{at: 0 s, " +
			"rate: 2000/s}, {at: 2500 ms, rate: 10/s}]}, record_size: 100 B, client: java, config: {acks: 1, " +
			"linger.ms: 2}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}
	crashLosses := runLeaderCrashes(t, a, n, 0, false)
	a.faultsYAML = "  - {at: 2 s, kind: broker_stop, target: broker 1}\n"
	s := a.newRunner(t)
	var shutdownLosses []float64
	prompt := 0
	for i := range n {
		o, exitDelay := measureShutdownTime(s, i, 2*time.Second)
		lost := o.metricValue("records.lost.acked")
		shutdownLosses = append(shutdownLosses, lost)
		assertBetween(t, "records lost by a controlled shutdown", lost, 0, rate*0.3)
		assertBetween(t, "seconds from the signal to the exit", exitDelay.Seconds(), 0.05, 4.5)
		if exitDelay > 2*time.Second && exitDelay < 2300*time.Millisecond {
			prompt++
		}
	}
	if !(average(shutdownLosses) > average(crashLosses)) {
		t.Errorf("a controlled shutdown loses %.1f records in the mean, a kill %.1f",
			average(shutdownLosses), average(crashLosses))
	}
	assertBetween(t, "share of stops with a loss", fractionPositive(shutdownLosses), 0.25, 1)
	assertBetween(t, "share of exits about 2.15 s after the signal", float64(prompt)/float64(n), 0.75, 1)
}

// TestFollowerBacksOffOneSecondInHalfOfElections covers docs/kafka.md J.3 and A.2. If the remaining
// follower applies an election before the new leader does, its fetch gets UNKNOWN_LEADER_EPOCH and
// backs off for 1 s, which delays all acks=all writes. Both apply times come from the same
// distribution, so this happens in half of a single partition's failovers, less the cases in which
// the request's 0.2 ms transit covers the difference. Over 120 failovers, ± 0.15 is 3.3 standard
// errors.
func TestFollowerBacksOffOneSecondInHalfOfElections(t *testing.T) {
	s := testScenario{
		duration: "16 s",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	n := 120
	slept := 0.0
	for i := range n {
		var ledAt, appended, committed sim.Time
		asleep := false
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 0, 2)
			switch {
			case e.At < simTime(2*time.Second) || committed > 0:
			case ledAt == 0:
				if r.role == roleLeader {
					ledAt = e.At
				}
			case appended == 0 && r.log.endOffset > r.leaderState.EpochStartOffset:
				appended = e.At
			case appended > 0 && r.leaderState.HW > r.leaderState.EpochStartOffset:
				committed = e.At
			}
			if other := replicaAt(w, 0, 3); other.inPartitionErrorBackoff && other.leaderEpoch == 1 {
				asleep = true
			}
		})
		if lost := o.metricValue("records.lost.acked"); lost != 0 {
			t.Fatalf("%g records acknowledged with acks=all are lost", lost)
		}
		wait := committed.Sub(max(ledAt, appended)).Seconds()
		if asleep {
			slept++
			// Expect the new leader's first commit to wait for the rest of the follower's
			// one-second backoff.
			assertBetween(t, "wait of the first commit with a sleeping follower", committed.Sub(ledAt).Seconds(), 0.8,
				2.1)
		} else {
			assertBetween(t, "wait of the first commit", wait, 0, 0.55)
		}
	}
	slack := 3.3 * 0.5 / math.Sqrt(float64(n)) // Allow 3.3 standard errors of a fraction whose expected value is 0.5.
	assertBetween(t, "share of failovers with a second of back-off", slept/float64(n), 0.5-slack, 0.5+slack)
}

// TestFollowerBacksOffAgainAfterTruncation checks a follower that fetched from the new leader too
// early and backed off for 1 s. If its next fetch makes it truncate, its new fetch state inherits
// the delay, and it backs off again (AbstractFetcherThread,
// updateFetchOffsetAndMaybeMarkTruncationComplete; PartitionFetchState). A follower that had not
// backed off resumes at once. The new leader is in another rack, 20 ms away, so its log is shorter
// than the follower's.
func TestFollowerBacksOffAgainAfterTruncation(t *testing.T) {
	s := testScenario{
		duration: "12 s",
		clusterYAML: `kafka: "4.3", brokers: [{rack: near}, {rack: far}, {rack: near}], controllers: 1,
  hardware: {profile: container, rtt_cross_rack: 40 ms, rtt_cross_rack_p99: 50 ms, metadata_apply: 50 ms, metadata_apply_p99: 200 ms}`,
		producersYAML: "  - {name: p, topic: events, rate: 500/s, record_size: 100 B, client: java, " +
			"config: {acks: '1', linger.ms: 0}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}.newRunner(t)
	again := 0
	atOnce := 0
	for i := range 60 {
		var truncated, fetches sim.Time
		asleep := false
		slept := false
		end := kafka.Offset(0)
		s.runWithHook(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 0, 3)
			switch {
			case e.At < simTime(2*time.Second) || r.role != roleFollower || r.leaderEpoch == 0:
			case r.log.endOffset < end && truncated == 0:
				truncated = e.At
				slept = asleep
			case truncated > 0 && fetches == 0 && !r.isBackingOff() && !r.inNextFetch:
				fetches = e.At // The follower has now sent its first fetch for the partition since the truncation.
			}
			asleep = asleep || (r.inPartitionErrorBackoff && r.leaderEpoch == 1)
			end = r.log.endOffset
		})
		if truncated == 0 || fetches == 0 {
			continue
		}
		wait := fetches.Sub(truncated).Seconds()
		if slept {
			again++
			assertBetween(t, "from a truncation after a back-off to the next fetch", wait, 1, 1.01)
		} else {
			atOnce++
			assertBetween(t, "from a truncation to the next fetch", wait, 0, 0.01)
		}
	}
	if again < 3 || atOnce < 3 {
		t.Errorf("%d truncations after a back-off and %d without: too few to show anything", again, atOnce)
	}
}

// pauseLeaderFault pauses the leader for 15 s, longer than its session, as in docs/kafka.md J.4.
const pauseLeaderFault = "  - {at: 3 s, kind: broker_pause, target: broker 1, duration: 15 s}\n"

// TestPausedLeaderLosesAcks1RecordsSentDuringPause covers docs/kafka.md J.4. A paused leader's
// client gets no error and waits. On resume, its whole backlog goes to the zombie leader, which
// acknowledges acks=1 writes until it learns of its successor 0.1 to 0.7 s later. All of them are
// truncated: rate × (pause + 0 to 0.7 s) for a single partition. The backlog is 21 batches, which
// take about 10 ms.
func TestPausedLeaderLosesAcks1RecordsSentDuringPause(t *testing.T) {
	const rate, paused = 200.0, 15.0
	s := testScenario{
		duration: "22 s",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: pauseLeaderFault,
	}.newRunner(t)
	for i := range 15 {
		o := s.run(i)
		assertBetween(t, "seconds of acknowledged records lost", o.metricValue("records.lost.acked")/rate, paused-0.05,
			paused+0.7)
	}
}

// sixPartitionTopic is a topic with six partitions, two led by each broker.
const sixPartitionTopic = `  - {name: events, partitions: 6, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
`

// TestAdaptivePartitionerAvoidsPausedLeader covers the second half of docs/kafka.md J.4. Records
// without a key are partitioned by queue length, so far fewer than the paused leader's fair share
// of 7,500 records (a third of 15 s of load) pile up for it. The test requires less than half,
// averaged over ten runs.
//
// In Java, each pick adds a batch of about 52 records to one of the leader's two partitions. Their
// weights are 1 for the longer queue and 1 + d for the one shorter by d, against 4(q + 1) for the
// other partitions. So dq/dn = (2 + d)/2/(4q), or q = √(n(2 + d)/4), which is 21 for 450 picks and
// d about 2. With five more batches in flight, that is 0.36 of the fair share.
//
// Keyed records cannot move, and franz-go, whose batches hold up to 1 MB, sends the whole backlog
// to the zombie leader.
func TestAdaptivePartitionerAvoidsPausedLeader(t *testing.T) {
	const third = 1500.0 / 3 * 15
	for _, c := range []struct {
		client, keys string
		low, high    float64 // expected loss, as a fraction of the leader's share of the load
	}{
		{"java, config: {acks: 1}", "none", 0, 0.5},
		{
			"franz-go, client_options: {produce_request_timeout: 30 s}, config: {acks: 1, enable.idempotence: false}",
			"none",
			0,
			0.5,
		},
		{
			"franz-go, client_options: {produce_request_timeout: 30 s}, config: {acks: 1, enable.idempotence: false}",
			"{count: 1000}",
			0.9,
			1.15,
		},
	} {
		s := testScenario{
			topicsYAML: sixPartitionTopic,
			duration:   "22 s",
			producersYAML: "  - {name: p, topic: events, rate: 1500/s, record_size: 300 B, keys: " + c.keys +
				", client: " + c.client + "}\n",
			faultsYAML: pauseLeaderFault,
		}.newRunner(t)
		var lost []float64
		for i := range 10 {
			lost = append(lost, s.run(i).metricValue("records.lost.acked")/third)
		}
		assertBetween(t, c.client+" with keys "+c.keys+": lost, of a third of the load", average(lost), c.low, c.high)
	}
}

// TestPausedLeaderStallsAcksAllWithoutLoss covers docs/kafka.md J.4. acks=all loses nothing, but
// stalls for the whole 15 s pause rather than the 8.6 s of a crash, because the client keeps
// waiting for the paused broker. After the resume, the client needs a metadata refresh and a retry
// (100 ms backoff), and the new leader's first commit may wait for a one-second follower backoff.
func TestPausedLeaderStallsAcksAllWithoutLoss(t *testing.T) {
	s := testScenario{
		duration: "22 s",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, record_size: 100 B, client: java, " +
			"config: {acks: all}}\n",
		faultsYAML: pauseLeaderFault,
	}.newRunner(t)
	for i := range 15 {
		o := s.run(i)
		if lost := o.metricValue("records.lost.acked"); lost != 0 {
			t.Errorf("%g records acknowledged with acks=all are lost", lost)
		}
		assertBetween(t, "stall", o.metricValue("produce.stall"), 14.9, 16.5)
	}
}

// TestRestartedExLeaderTruncates covers docs/kafka.md H.5 and A.7. A restarted former leader
// truncates the records that were never replicated, even though they are on its disk.
func TestRestartedExLeaderTruncates(t *testing.T) {
	s := testScenario{
		duration: "25 s",
		producersYAML: "  - {name: p, topic: events, instances: 4, rate: 2000/s, record_size: 100 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1, duration: 13 s}\n",
	}.newRunner(t)
	truncatedRuns := 0
	for i := range 5 {
		var atCrash, elected kafka.Offset
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			switch {
			case e.Kind == evFaultStart:
				atCrash = replicaAt(w, 0, 1).log.endOffset
			case elected == 0 && leaderBrokerID(w, 0) == 2:
				elected = replicaAt(w, 0, 2).log.endOffset
			}
		})
		w := &s.runner.world
		old := &replicaAt(w, 0, 1).log
		now := &replicaAt(w, 0, 2).log
		if end := min(old.endOffset, now.endOffset); end < elected+1000 {
			t.Fatalf("the logs end at %d and %d; the new leader began at %d", old.endOffset, now.endOffset, elected)
		}
		for k := range min(len(old.entries), len(now.entries)) {
			if old.entries[k].batch != now.entries[k].batch {
				t.Fatalf("the logs differ at position %d", k)
			}
		}
		if elected < atCrash {
			truncatedRuns++
		}
		if lost := o.metricValue("records.lost.acked"); !(lost <= float64(atCrash-elected)) {
			t.Errorf("%g acknowledged records are lost, but only %d were on the old leader alone",
				lost, atCrash-elected)
		}
	}
	if truncatedRuns == 0 {
		t.Error("no replication had anything to truncate")
	}
}

// TestShortLeaderPauseCausesOnlyLatencySpike covers docs/kafka.md I.6. A leader that is paused for
// less than its session timeout stays the leader, and the only effect is a stall as long as the
// pause. With a 5 s pause at any heartbeat phase, at most 7 s pass between heartbeats.
func TestShortLeaderPauseCausesOnlyLatencySpike(t *testing.T) {
	for _, acks := range []string{"all", "1"} {
		s := testScenario{
			duration: "12 s",
			producersYAML: "  - {name: p, topic: events, rate: 200/s, record_size: 100 B, client: java, " +
				"config: {acks: " + acks + "}}\n",
			faultsYAML: "  - {at: 3 s, kind: broker_pause, target: broker 1, duration: 5 s}\n",
		}.newRunner(t)
		for i := range 10 {
			o := s.run(i)
			assertBetween(t, "stall", o.metricValue("produce.stall"), 4.95, 5.3)
			for _, none := range []string{
				"fencings", "elections.clean", "records.lost.acked", "records.duplicated.produced",
			} {
				if v := o.metricValue(none); v != 0 {
					t.Errorf("acks=%s: %s is %g", acks, none, v)
				}
			}
		}
	}
}
