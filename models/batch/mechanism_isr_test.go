package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
)

// TestFollowerCrashStallsHighWatermarkUntilFenced covers docs/kafka.md H.1, I.1 and J.11. A dead
// follower blocks all acks=all writes to its partitions until it is fenced, 7 to 10.2 s later (9 s
// − 2 s to 9 s + 1.125 s, plus metadata propagation). The stalled high watermark also blocks
// consumers of acks=1 records, whose producer is unaffected.
func TestFollowerCrashStallsHighWatermarkUntilFenced(t *testing.T) {
	for _, acks := range []string{"all", "1"} {
		s := testScenario{
			duration: "16 s",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
				"config: {acks: " + acks + "}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, protocol: cooperative, " +
				"processing: {time: 0.1 ms}, client: java}\n",
			faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 3}\n",
		}.newRunner(t)
		var stalls []float64
		for i := range 25 {
			o := s.run(i)
			if lost := o.metricValue("records.lost.acked"); lost != 0 {
				t.Errorf("%g acknowledged records are lost", lost)
			}
			stall := o.metricValue("produce.stall")
			if acks == "all" {
				assertBetween(t, "acks=all: produce.stall", stall, 6.9, 10.4)
			} else {
				assertBetween(t, "acks=1: produce.stall", stall, 0, 0.5)
			}
			waited := o.mustMaxOfDistribution("delivery.latency")
			assertBetween(t, "acks="+acks+": slowest delivery", time.Duration(waited).Seconds(), 6.9, 10.4)
			stalls = append(stalls, time.Duration(waited).Seconds())
		}
		// The expected mean is 8.56 s with a standard deviation of 0.66 s, so four standard errors
		// of 25 runs are 0.53 s.
		assertBetween(t, "mean of the slowest deliveries", average(stalls), 8.56-0.53, 8.56+0.6)
	}
}

// TestProduceResponsesBelowMinISR covers docs/kafka.md H.2, A.4 and J.7. Two of three replicas die,
// and once they are fenced the ISR is below min ISR. With acks=1, the leader keeps acknowledging,
// but the high watermark stays put, so the records cannot be read.
//
// With acks=all, a waiting request gets REQUEST_TIMED_OUT at its timeout, or succeeds if a follower
// returns first. Only requests made after the shrink get NOT_ENOUGH_REPLICAS, and none gets
// NOT_ENOUGH_REPLICAS_AFTER_APPEND.
func TestProduceResponsesBelowMinISR(t *testing.T) {
	const both = "  - {at: 3 s, kind: broker_crash, target: broker 2}\n  - {at: 3 s, kind: broker_crash, " +
		"target: broker 3}\n"
	t.Run("acks=1", func(t *testing.T) {
		s := testScenario{
			duration: "30 s",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			faultsYAML: both,
		}.newRunner(t)
		var hw kafka.Offset
		o := s.runWithHook(0, func(w *world, e *sim.Event) {
			leader := replicaAt(w, 0, 1)
			if e.At < simTime(4*time.Second) {
				hw = leader.highWatermark
			} else if leader.highWatermark != hw {
				t.Fatalf("the high watermark moved from %d to %d", hw, leader.highWatermark)
			}
		})
		assertBetween(t, "records acknowledged of 3,000", o.metricValue("records.acked"), 2900, 3200)
		if w := &s.runner.world; replicaAt(w, 0, 1).log.endOffset-hw < 2500 {
			t.Errorf("the log ends at %d, the high watermark is %d", replicaAt(w, 0, 1).log.endOffset, hw)
		}
		assertBetween(t, "produce.stall", o.metricValue("produce.stall"), 0, 0.5)
	})
	for _, c := range []struct {
		name, faults string
		timedOut     bool
	}{
		{"nobody returns", both, true},
		{
			"one returns",
			"  - {at: 3 s, kind: broker_crash, target: broker 2}\n  - {at: 3 s, kind: broker_crash, " +
				"target: broker 3, duration: 14 s}\n",
			false,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := testScenario{
				duration: "40 s",
				producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
					"config: {acks: all, request.timeout.ms: 30000}}\n",
				faultsYAML: c.faults,
			}
			checkProduceResponses(t, a, c.timedOut)
		})
	}
}

// checkProduceResponses runs a scenario in which broker 1 loses both followers at 3 s, and checks
// its responses to requests received before and after the ISR shrank.
func checkProduceResponses(t *testing.T, a testScenario, wantTimeout bool) {
	t.Helper()
	s := a.newRunner(t)
	for i := range 5 {
		count := map[producer.ProduceError]int{}
		waited := 0
		var shrunk sim.Time
		s.runWithHooks(i, func(w *world, e *sim.Event) {
			if shrunk == 0 && e.At > simTime(3*time.Second) && replicaAt(w, 0, 1).leaderState.ISR.Committed.Len() == 1 {
				shrunk = e.At
			}
			m := arrivingMessage(w, e, msgProduceReply)
			if m == nil || e.At < simTime(3010*time.Millisecond) {
				return
			}
			code := producer.ProduceError(m.partitions[0].errorCode)
			if shrunk > 0 {
				count[code]++
			}
			if shrunk == 0 && code != producer.ProduceOK {
				t.Errorf("before the ISR shrinks a request hears %v", code)
			}
			if shrunk > 0 && code != producer.ProduceNotEnoughReplicas && e.At < simTime(33*time.Second) &&
				wantTimeout {
				t.Errorf("%v after the fault a request hears %v", scenarioTime(e.At)-3*time.Second, code)
			}
			if code == producer.ProduceTimedOut {
				waited++
				assertBetween(t, "seconds that a request waited for its timeout", scenarioTime(e.At).Seconds(), 32.9,
					43.5)
			}
		}, func(*world, *sim.Event) {})
		if shrunk == 0 {
			t.Fatal("the ISR never shrank")
		}
		if wantTimeout && waited == 0 {
			t.Error("no waiting request heard REQUEST_TIMED_OUT")
		}
		if !wantTimeout && (waited > 0 || count[producer.ProduceOK] == 0) {
			t.Errorf("%d requests timed out although a follower came back; answers: %v", waited, count)
		}
		// Expect NOT_ENOUGH_REPLICAS for the retries. The broker reads them only after the waiting
		// request has timed out, because it mutes a connection while a request is pending.
		if wantTimeout && count[producer.ProduceNotEnoughReplicas] == 0 {
			t.Errorf("no new attempt heard NOT_ENOUGH_REPLICAS: %v", count)
		}
		if n := count[producer.ProduceNotEnoughReplicasAfterAppend]; n > 0 {
			t.Errorf("%d requests heard NOT_ENOUGH_REPLICAS_AFTER_APPEND", n)
		}
	}
}

// TestRestartedBrokerLeadsOnlyAfterOldSessionExpires covers docs/kafka.md J.12, H.9 and A.10. A killed
// broker that restarts at once resumes fetching as soon as its logs are loaded (at least 2.3 s in
// containers). It still has its old place in the ISR, so the stall of the partitions that it
// follows ends then.
//
// The partitions that it led have no leader until 9 s after its last heartbeat, when it is fenced
// or its registration, retried every 2 s, is accepted: 7 to 11.3 s in total. If the registration
// comes first, it moves the leaders without any fencing.
func TestRestartedBrokerLeadsOnlyAfterOldSessionExpires(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "16 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
			"client: java, config: {acks: all}}\n",
		faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 1, duration: 10 ms}\n",
	}.newRunner(t)
	n := 60
	unfenced := 0
	var follows []float64
	for i := range n {
		var moved sim.Time
		longest := time.Duration(0)
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			leader := replicaAt(w, 1, 2)
			if e.At < simTime(2*time.Second) || leader.highWatermark == leader.log.endOffset {
				moved = e.At
			}
			if e.At < simTime(10*time.Second) {
				longest = max(longest, e.At.Sub(moved))
			}
		})
		if lost := o.metricValue("records.lost.acked"); lost != 0 {
			t.Errorf("%g acknowledged records are lost", lost)
		}
		follows = append(follows, longest.Seconds())
		failover, failed := o.maxOfDistribution("leader.failover")
		if !failed {
			t.Error("the leader did not move")
		}
		assertBetween(t, "seconds without a leader", time.Duration(failover).Seconds(), 6.9, 11.3)
		if o.metricValue("fencings") == 0 {
			unfenced++
		}
	}
	// The broker resumes fetching after 91 % of its startup, which takes 3.2 s on average with a
	// standard deviation of 1.2 s. That gives 2.9 s ± 0.45 s (three standard errors of 60 runs).
	// The measured range was 2.3 to 4.1 s.
	assertBetween(t, "mean stall of a followed partition", average(follows), 2.45, 3.45)
	assertBetween(t, "share of restarts without a fencing", float64(unfenced)/float64(n), 0.02, 0.6)
}

// TestQuorumLossFreezesISRAndHighWatermark covers docs/kafka.md H.14 and A.12. When two of three
// combined nodes die, there is no controller quorum, so no broker is fenced and no ISR changes.
// acks=all writes time out instead of getting NOT_ENOUGH_REPLICAS, and acks=1 writes continue above
// a stalled high watermark.
func TestQuorumLossFreezesISRAndHighWatermark(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 0, hardware: container`,
		duration:    "50 s", drainTime: "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: java, " +
			"config: {acks: all, request.timeout.ms: 10000}}\n" +
			"  - {name: q, topic: events, rate: 50/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faultsYAML: "  - {at: 3 s, kind: broker_crash, target: broker 2}\n  - {at: 3 s, kind: broker_crash, " +
			"target: broker 3}\n",
	}.newRunner(t)
	for i := range 3 {
		count := map[producer.ProduceError]int{}
		var hw kafka.Offset
		s.runWithHooks(i, func(w *world, e *sim.Event) {
			m := arrivingMessage(w, e, msgProduceReply)
			if m != nil && e.At > simTime(3*time.Second) && int(m.acks) != 1 {
				count[producer.ProduceError(m.partitions[0].errorCode)]++
			}
		}, func(w *world, e *sim.Event) {
			leader := replicaAt(w, 0, 1)
			if e.At < simTime(4*time.Second) {
				hw = leader.highWatermark
			} else if leader.highWatermark != hw || leader.leaderState.ISR.Committed.Len() != 3 {
				t.Fatalf("high watermark %d after %d, ISR %b",
					leader.highWatermark, hw, leader.leaderState.ISR.Committed)
			}
		})
		if count[producer.ProduceTimedOut] == 0 || count[producer.ProduceNotEnoughReplicas] > 0 {
			t.Errorf("answers at acks=all: %v", count)
		}
		if end := replicaAt(&s.runner.world, 0, 1).log.endOffset; end-hw < 2000 {
			t.Errorf("the log ends at %d, the high watermark is %d", end, hw)
		}
	}
}

// TestUncleanAndLastKnownLeaderElections covers docs/kafka.md H.17, A.8 and A.9. The followers die
// first, and the leader last. With unclean elections enabled, the first live replica is elected
// without waiting for the five-minute task. With ELR instead, the last known leader is elected once
// it and all ELR members have registered again. With neither, the last ISR member leads when it
// returns.
func TestUncleanAndLastKnownLeaderElections(t *testing.T) {
	deaths := "  - {at: 3 s, kind: broker_crash, target: broker 2, duration: 27 s}\n" +
		"  - {at: 3 s, kind: broker_crash, target: broker 3, duration: 57 s}\n" +
		"  - {at: 20 s, kind: broker_crash, target: broker 1, duration: 60 s}\n"
	for _, c := range []struct {
		name, elr, unclean   string
		low, high            float64 // expected time of the next election, in seconds
		wantUncleanElections float64
	}{
		// Expect the election at 31 to 41 s. Broker 2 restarts at 30 s, takes 1 to 9 s to start
		// (three standard deviations of the hardware profile's startup time) and is unfenced within
		// 2 s.
		{"unclean elections", "false", "true", 31, 41, 1},
		// Expect the election only after broker 1, the only ISR member, restarts at 80 s.
		{"neither", "false", "false", 81, 91, 0},
		// Expect the election only after all three brokers have registered again. Broker 1 is the
		// last, and restarts at 80 s.
		{"eligible leader replicas", "true", "false", 81, 91, 1},
	} {
		s := testScenario{
			clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: container, features: {eligible_leader_replicas: ` + c.elr + `}`,
			topicsYAML:  `  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2, unclean.leader.election.enable: ` + c.unclean + "}}\n",
			duration:    "100 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
				"config: {acks: 1}}\n",
			faultsYAML: deaths,
		}.newRunner(t)
		for i := range 3 {
			electedAt := time.Duration(0)
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				if e.At > simTime(30*time.Second) && electedAt == 0 && leaderBrokerID(w, 0) != 0 {
					electedAt = scenarioTime(e.At)
				}
			})
			assertBetween(t, c.name+": seconds until somebody leads again", electedAt.Seconds(), c.low, c.high)
			if n := o.metricValue("elections.unclean"); n != c.wantUncleanElections {
				t.Errorf("%s: %g unclean elections, want %g", c.name, n, c.wantUncleanElections)
			}
		}
	}
}
