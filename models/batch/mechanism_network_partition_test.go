package batch

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// threePartitionTopic is a topic with three partitions, one led by each broker.
const threePartitionTopic = `  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
`

// isolateBroker1Fault separates broker 1 from the other brokers and the controller for 20 s, but
// not from the clients.
const isolateBroker1Fault = "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 2, broker 3, " +
	"controller 101]], duration: 20 s}\n"

// TestIsolatedLeaderLosesWritesUntilItSeesNewMetadata covers docs/kafka.md H.13 and J.5. A leader
// does not fence itself, so it keeps accepting writes while it is isolated, and afterwards until
// its metadata fetch gets through. All of those writes are lost: loss = rate × (isolation + extra
// delay).
//
// The extra delay depends on connection attempts, which last 8 to 12 s and send a SYN every second,
// less often after 5 s. That gives 0 to 5 s. The mean must lie within the 0.8 to 3.7 s measured
// after 20 s partitions.
func TestIsolatedLeaderLosesWritesUntilItSeesNewMetadata(t *testing.T) {
	const rate, healed = 200.0, 23 * time.Second
	s := testScenario{
		duration: "32 s",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, arrivals: even, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: isolateBroker1Fault,
	}.newRunner(t)
	var delays []float64
	for i := range 60 {
		stepDownDelay := time.Duration(0)
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			if stepDownDelay == 0 && e.At > simTime(healed) && replicaAt(w, 0, 1).role == roleFollower {
				stepDownDelay = scenarioTime(e.At) - healed
			}
		})
		if stepDownDelay == 0 {
			t.Fatal("the zombie never heard of its successor")
		}
		delays = append(delays, stepDownDelay.Seconds())
		assertBetween(t, "seconds after the heal until the zombie hears", stepDownDelay.Seconds(), 0, 5.3)
		// The 0.3 s tolerance covers lingering batches at both ends and the last response's
		// transit.
		lost := o.metricValue("records.lost.acked") / rate
		assertBetween(t, "seconds of records lost, less the cut and what followed", lost-20-stepDownDelay.Seconds(),
			-0.3, 0.1)
	}
	assertBetween(t, "mean time after the heal until the zombie hears", average(delays), 0.8, 3.7)
}

// TestReplicaFetcherRecoversByTCPRetransmission covers docs/kafka.md J.5. The kernel retransmits a
// fetch request that was lost in a network partition after a total of 0.2, 0.4, 0.8, 1.6, 3.2, 6.4,
// 12.8 and 25.6 s, plus timer rounding. After a 20 s partition, the last retransmission gets
// through 5.6 s after the heal, or up to 1.5 s later (measured: 6.3 to 6.6 s, and 6.6 and 7.6 s).
func TestReplicaFetcherRecoversByTCPRetransmission(t *testing.T) {
	s := testScenario{
		topicsYAML: threePartitionTopic,
		duration:   "40 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: isolateBroker1Fault,
	}.newRunner(t)
	for i := range 10 {
		recoveryDelay := time.Duration(0)
		end := kafka.Offset(0)
		s.runWithHook(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 1, 1)
			if e.At < simTime(22*time.Second) {
				end = r.log.endOffset
			} else if recoveryDelay == 0 && r.log.endOffset > end {
				recoveryDelay = scenarioTime(e.At) - 23*time.Second
			}
		})
		assertBetween(t, "seconds after the heal until broker 1 copies from broker 2 again", recoveryDelay.Seconds(),
			5.6, 7.6)
	}
}

// TestReplicaFetcherReconnectsAfterLongNetworkPartition uses a partition longer than
// replica.socket.timeout.ms (30 s), so the fetcher closes its connection and reconnects. Attempts
// last 8 to 12 s and are 1 s apart, with SYNs after 0, 1, 2, 3, 4, 5, 7 and 11 s. The fetcher
// recovers at most 5 s plus a 1 s backoff after the heal, and much sooner on average. Real brokers
// took 2 s after 48 s partitions, and logged "socket connection setup timeout ... 10156 ms".
func TestReplicaFetcherReconnectsAfterLongNetworkPartition(t *testing.T) {
	const cutAt, length = 3 * time.Second, 48 * time.Second
	s := testScenario{
		duration: "70 s",
		producersYAML: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 2]], duration: 48 s}\n",
	}.newRunner(t)
	var all []float64
	for i := range 40 {
		recoveryDelay := time.Duration(0)
		end := kafka.Offset(0)
		s.runWithHook(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 0, 2)
			if e.At < simTime(cutAt+length-time.Second) {
				end = r.log.endOffset
			} else if recoveryDelay == 0 && r.log.endOffset > end {
				recoveryDelay = scenarioTime(e.At) - cutAt - length
			}
		})
		assertBetween(t, "seconds after the heal until the follower fetches", recoveryDelay.Seconds(), 0, 6.1)
		all = append(all, recoveryDelay.Seconds())
	}
	assertBetween(t, "mean time after the heal until the follower fetches", average(all), 1, 3.5)
}

// TestIsolatedBrokerIsUnfencedAtNextHeartbeat covers docs/kafka.md J.5. A broker that is cut off
// from its controller tries to connect only while a heartbeat is pending, for 2 s out of every 4.
// After a 15 s partition, a retransmission may deliver its last heartbeat within a second.
// Otherwise the next heartbeat is due 1 to 3 s after the heal (measured: 0.2 s once, and 1.7 to 1.9
// s four times).
func TestIsolatedBrokerIsUnfencedAtNextHeartbeat(t *testing.T) {
	const healed = 18 * time.Second
	s := testScenario{
		duration: "26 s", faultsYAML: strings.Replace(isolateBroker1Fault, "20 s", "15 s", 1),
	}.newRunner(t)
	late := 0
	for i := range 20 {
		delay := secondsUntil(s, i, healed, isBroker1Unfenced)
		assertBetween(t, "seconds after the heal until the broker is unfenced", delay, 0.01, 3.1)
		if delay > 1 {
			late++
		}
	}
	if late == 0 {
		t.Error("no broker had to wait for its next heartbeat")
	}
}

// secondsUntil returns how long after from a condition first holds in a run, or 0 if it never does.
func secondsUntil(s *testRunner, run int, from time.Duration, holds func(*world) bool) (seconds float64) {
	s.runWithHook(run, func(w *world, e *sim.Event) {
		if seconds == 0 && e.At > simTime(from) && holds(w) {
			seconds = (scenarioTime(e.At) - from).Seconds()
		}
	})
	return seconds
}

// The first heartbeat into a partition leaves within 2 s, and is retransmitted 0.204 s × 64 = 13.1 s later, plus up to
// 0.7 s for the kernel's coarse timers. A new connection takes up to 5 s after a partition of 13 s.
func TestAbandonedHeartbeatUnfencesBroker(t *testing.T) {
	t.Parallel()
	s := testScenario{
		duration: "22 s", faultsYAML: strings.Replace(isolateBroker1Fault, "20 s", "13 s", 1),
	}.newRunner(t)
	for run := range 8 {
		delay := secondsUntil(s, run, 16*time.Second, isBroker1Unfenced)
		assertBetween(t, "seconds after the heal until the broker is unfenced", delay, 0.01, 2.8)
	}
}

func TestLostMachineRetransmitsNoHeartbeat(t *testing.T) {
	t.Parallel()
	s := testScenario{
		duration: "22 s",
		faultsYAML: strings.Replace(isolateBroker1Fault, "20 s", "13 s", 1) +
			"  - {at: 12 s, kind: machine_loss, target: broker 1}\n",
	}.newRunner(t)
	if delay := secondsUntil(s, 0, 16*time.Second, isBroker1Unfenced); !(delay <= 0) {
		t.Errorf("the dead broker was unfenced %g s after the heal", delay)
	}
}

func isBroker1Unfenced(w *world) bool { return !w.cluster.controlPlane.brokerRegistrations[0].fenced }

// The raft client starts at 4.5 s, halfway through a startup of 1 s. The partition heals at 10 s, between its SYNs
// after 5 and 7 s. Coarse timers, polling and loading the logs add up to 0.8 s.
func TestStartingBrokerWaitsForItsRaftConnection(t *testing.T) {
	t.Parallel()
	s := testScenario{
		clusterYAML: "brokers: 3, controllers: 1, hardware: {profile: container, clean_load: 1 s, clean_load_p99: 1 s}",
		faultsYAML: "  - {at: 1 s, kind: broker_crash, target: broker 1, duration: 3 s}\n" +
			"  - {at: 3 s, kind: partition, between: [[broker 1], [controller 101]], duration: 7 s}\n",
		duration: "14 s",
	}.newRunner(t)
	delay := secondsUntil(s, 0, 10*time.Second, func(w *world) bool { return w.net.brokers[0].logsLoaded })
	assertBetween(t, "seconds after the heal until the logs are loaded", delay, 1.5, 2.3)
}

// TestRejoiningBrokerCausesSecondProduceStall covers docs/kafka.md J.6. A broker that rejoins
// without a restart is unfenced before it fetches, and still counts as caught up for 30 s. The high
// watermarks of the partitions that it follows wait for it (Partition.maybeIncrementLeaderHW,
// isReplicaIsrEligible).
//
// So acks=all stalls a second time, from the unfencing to the ISR expansion: 2 to 8 s after a 20 s
// partition (measured: 5 to 8 s). A restarted broker has a new epoch and causes no such stall.
func TestRejoiningBrokerCausesSecondProduceStall(t *testing.T) {
	for _, c := range []struct {
		name, fault string
		low, high   float64
	}{
		{"cut", isolateBroker1Fault, 2, 8},
		{"restarted", "  - {at: 3 s, kind: broker_crash, target: broker 1, duration: 20 s}\n", 0, 1},
	} {
		s := testScenario{
			topicsYAML: threePartitionTopic,
			duration:   "40 s",
			producersYAML: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, " +
				"client: java, config: {acks: all}}\n",
			faultsYAML: c.fault,
		}.newRunner(t)
		for i := range 10 {
			var hw kafka.Offset
			var moved sim.Time
			longest := time.Duration(0)
			o := s.runWithHook(i, func(w *world, e *sim.Event) {
				leader := replicaAt(w, 1, 2)
				if e.At < simTime(16*time.Second) || e.At > simTime(38*time.Second) {
					moved = e.At
					return
				}
				if leader.highWatermark != hw || leader.highWatermark == leader.log.endOffset {
					hw = leader.highWatermark
					moved = e.At
				}
				longest = max(longest, e.At.Sub(moved))
			})
			if lost := o.metricValue("records.lost.acked"); lost != 0 {
				t.Errorf("%g records acknowledged with acks=all are lost", lost)
			}
			assertBetween(t, c.name+": second stall of broker 2's partition", longest.Seconds(), c.low, c.high)
		}
	}
}

// TestISRShrinksAfterReplicaLagTimeMax covers docs/kafka.md H.10, A.5 and I.7. Only the link
// between the leader and one follower is cut, so no broker is fenced. The leader checks every 15 s
// for followers that are 30 s behind, so the ISR shrinks after 30 to 45 s, plus 0.1 s for the
// request to the controller. acks=all stalls until then. The 60 samples must reach both outer
// quarters of that range, which fails by chance with probability 2 × 0.75^60.
func TestISRShrinksAfterReplicaLagTimeMax(t *testing.T) {
	s := testScenario{
		duration: "52 s", drainTime: "5 s",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
			"config: {acks: all, request.timeout.ms: 60000}}\n",
		faultsYAML: "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 3]]}\n",
	}.newRunner(t)
	early := false
	late := false
	for i := range 60 {
		shrunk := time.Duration(0)
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			if shrunk == 0 && e.At > simTime(3*time.Second) &&
				w.cluster.controlPlane.committedPartitionStates[0].ISR.Len() == 2 {
				shrunk = scenarioTime(e.At) - 3*time.Second
			}
		})
		// Allow the ISR to shrink slightly before 30 s, because the lag time counts from when the
		// follower was last caught up. That is up to 50 ms before the fault at 20 records/s, or
		// half a second if its fetch was waiting at the leader.
		assertBetween(t, "seconds from the cut to the shrink", shrunk.Seconds(), 29.4, 45.3)
		early = early || shrunk < 33750*time.Millisecond
		late = late || shrunk > 41250*time.Millisecond
		if n := o.metricValue("fencings"); n != 0 {
			t.Errorf("%g brokers were fenced", n)
		}
		assertBetween(t, "stall, less the time to the shrink", o.metricValue("produce.stall")-shrunk.Seconds(), -1, 1.5)
	}
	if !early || !late {
		t.Errorf("the shrinks do not fill 30 to 45 s: early %v, late %v", early, late)
	}
}

// TestClientNetworkDelayAppliesInBothDirections checks that a network delay on the clients affects
// both requests and responses.
func TestClientNetworkDelayAppliesInBothDirections(t *testing.T) {
	o := testScenario{
		duration: "10 s",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		faultsYAML: "  - {at: 1 s, kind: network_delay, target: clients, delay: 300 ms}\n",
	}.newRunner(t).run(0)
	latency := o.metricObservation("produce.latency").Distribution
	assertBetween(t, "median latency in ms", float64(latency.Quantile(0.5))/1e6, 600, 700)
}
