package batch

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// expectedRecordsLostInCrash computes from the current simulation state how many records a leader's
// crash must lose. A record is lost if its acknowledgement has been sent, but it is neither in the
// next leader's log nor in a fetch response on its way there.
func expectedRecordsLostInCrash(
	w *world,
	e *sim.Event,
	p kafka.PartitionID,
	leader, next nodeID,
	machineLost bool,
) int64 {
	sent := func(m *message) bool {
		if machineLost {
			// A message survives a machine loss only if the NIC has transmitted all of it.
			return m.leftMachineAt < e.At
		}
		return m.sentAt < e.At // A message survives a process crash once it has been handed to the kernel.
	}
	safe := map[batchID]bool{}
	for _, held := range w.cluster.replicas[w.cluster.replicaOnBroker(p, int(next))].log.entries {
		safe[held.batch] = true
	}
	acked := map[batchID]bool{}
	for id := range w.cluster.batches {
		if b := &w.cluster.batches[id]; b.outcome == batchAcked && b.partition == p {
			acked[batchID(id)] = true
		}
	}
	for i := range w.net.messages {
		m := &w.net.messages[i]
		if m.from != leader || !sent(m) {
			continue
		}
		switch {
		case m.kind == msgReplicaFetchReply && m.to == next:
			for k := range m.partitions {
				if q := &m.partitions[k]; q.partition == p && q.errorCode == fetchOK {
					for _, carried := range m.logEntries[q.firstEntryIndex:q.endEntryIndex] {
						safe[carried.batch] = true
					}
				}
			}
		case m.kind == msgProduceReply:
			for k := range m.partitions {
				q := &m.partitions[k]
				if q.partition == p && producer.ProduceError(q.errorCode) == producer.ProduceOK {
					acked[q.batch] = true
				}
			}
		}
	}
	lost := int64(0)
	for id := range acked { // order: a sum does not depend on the order
		if !safe[id] {
			lost += int64(w.cluster.batches[id].recordCount)
		}
	}
	return lost
}

// runLeaderCrashes repeatedly runs a scenario whose first fault kills the leader of partition 0,
// and returns the number of records lost in each run. It checks each number against
// expectedRecordsLostInCrash. The crash time advances by step from one run to the next.
func runLeaderCrashes(t *testing.T, a testScenario, replications int, step time.Duration, machineLost bool) []float64 {
	t.Helper()
	s := a.newRunner(t)
	fault := &s.runner.model.prepared.topology.spec.Faults[0]
	var losses []float64
	for i := range replications {
		if i > 0 {
			fault.At += step
		}
		want := int64(-1)
		o := s.runWithHook(i, func(w *world, e *sim.Event) {
			if e.Kind == evFaultStart && e.Entity == 0 {
				want = expectedRecordsLostInCrash(w, e, 0, 0, 1, machineLost)
			}
		})
		got := o.metricValue("records.lost.acked")
		if int64(got) != want {
			t.Errorf("replication %d lost %g records; at the crash %d were acknowledged and had not left", i, got, want)
		}
		losses = append(losses, got)
	}
	return losses
}

// fractionPositive returns the fraction of values that are greater than zero.
func fractionPositive(values []float64) float64 {
	n := 0.0
	for _, v := range values {
		if v > 0 {
			n++
		}
	}
	return n / float64(len(values))
}

// TestLeaderCrashLosesExactlyUnreplicatedRecords covers docs/kafka.md J.1 and A.7. With acks=1, a
// killed leader loses exactly the acknowledged records that it had not yet handed to the kernel in
// a fetch response to the first ISR follower. Every simulation run must report that number as lost.
func TestLeaderCrashLosesExactlyUnreplicatedRecords(t *testing.T) {
	losses := runLeaderCrashes(t, testScenario{
		duration: "2100 ms",
		producersYAML: "  - {name: p, topic: events, instances: 4, rate: 3000/s, record_size: 200 B, client: java, " +
			"config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}, 50, 0, false)
	// Some records must be lost, or the comparison proves nothing. A record is unreplicated for
	// part of a 0.3 ms replica fetch cycle, and at 3,000 records/s most cycles contain a record.
	assertBetween(t, "share of crashes with a loss", fractionPositive(losses), 0.2, 1)
}

// TestMachineLossAlsoLosesNICQueue covers docs/kafka.md J.1 and J.9. A lost machine also loses the
// responses that its NIC had not transmitted. With 20 KB records on a 10 MB/s link, a response
// takes at least 2 ms to transmit, so a batch's acknowledgement may be out while the fetch response
// behind it is not. The test compares a process crash with a machine loss at the same instant,
// using the same 60 seeds.
func TestMachineLossAlsoLosesNICQueue(t *testing.T) {
	a := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, network: 10 MB/s, network_shared: false}`,
		duration:    "2100 ms",
		producersYAML: "  - {name: p, topic: events, instances: 4, rate: 120/s, record_size: 20 KB, client: java, " +
			"config: {acks: 1, linger.ms: 0, request.timeout.ms: 3000}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}
	n := 60
	killed := runLeaderCrashes(t, a, n, 0, false)
	a.faultsYAML = "  - {at: 2 s, kind: machine_loss, target: broker 1}\n"
	vanished := runLeaderCrashes(t, a, n, 0, true)
	if k, v := average(killed), average(vanished); !(v > k) {
		t.Errorf("a lost machine costs %.2f records in the mean, a killed process %.2f; "+
			"the NIC's queue should make it more", v, k)
	}
}

// TestMostCrashesLoseNothingAtLowRate covers docs/kafka.md J.1. One client sending 500 records/s
// with 5 ms of linger produces a batch every 7 ms. A waiting follower fetch is answered at the
// append, so a crash loses records, and then a whole batch, only within about 0.3 ms after a batch.
// More than 80 % of 200 crashes must lose nothing.
func TestMostCrashesLoseNothingAtLowRate(t *testing.T) {
	losses := runLeaderCrashes(t, testScenario{
		duration: "2100 ms",
		producersYAML: "  - {name: p, topic: events, rate: 500/s, record_size: 200 B, client: java, " +
			"config: {acks: 1, linger.ms: 5}}\n",
		faultsYAML: "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}, 200, 0, false)
	assertBetween(t, "share of kills with a loss", fractionPositive(losses), 0, 0.2)
}

// TestCrashLossAtHighRateIsHalfAFetchCycle covers the second half of docs/kafka.md J.1. With a
// continuous stream, the follower always has a fetch in flight, and a crash loses the records of
// the current fetch cycle.
//
// The derivation assumes constant latencies (99th percentile = median) and no queueing. Let c be
// the CPU time of a request, of which 3/4 passes before it takes effect and 1/4 before its response
// leaves. A fetch cycle consists of the request's transit (RTT/2), 3c/4 at the leader, which finds
// data and responds at once, c/4 for the response, its transit (RTT/2), and c in the follower's
// thread. So C = RTT + 2c.
//
// A record appended at t is acknowledged at t + c/4, and leaves for the follower with the next
// response at t + W + c/4. W is uniform in (0, C), because appends are independent of the cycle. A
// crash at T loses the records with t + c/4 < T ≤ t + W + c/4, which is λ·E[W] = λ·C/2 on average.
// With constant latencies the cycle keeps the phase set by the first record, so the test spreads
// the crashes evenly over one cycle.
func TestCrashLossAtHighRateIsHalfAFetchCycle(t *testing.T) {
	const (
		rate = 20000.0
		rtt  = time.Millisecond
		c    = 100 * time.Microsecond
		n    = 100

		cycle = rtt + 2*c
	)
	losses := runLeaderCrashes(t, testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 128, cpu_shared: false, cpu_idle: 0, speed: 1,
  network: 100 GB/s, network_shared: false, rtt_same_rack: 1 ms, rtt_same_rack_p99: 1 ms, rtt_cross_rack: 1 ms, rtt_cross_rack_p99: 1 ms,
  client_cpu: 0 ms, cpu_per_mb: 0 ms, cpu_per_request: 0.1 ms, wakeup: 0 ms, wakeup_p99: 0 ms,
  client_delay: 0 ms, client_delay_p99: 0 ms, replica_delay: 0 ms, replica_delay_p99: 0 ms}, config: {num.io.threads: 100, num.network.threads: 50}`,
		duration: "152 ms",
		warmup:   "100 ms",
		producersYAML: "  - {name: p, topic: events, instances: 200, rate: 20000/s, record_size: 100 B, " +
			"client: java, config: {acks: 1, linger.ms: 0}}\n",
		faultsYAML: "  - {at: 150 ms, kind: broker_crash, target: broker 1}\n",
	}, n, cycle/n, false)
	want := rate * cycle.Seconds() / 2
	// A correct model would fall outside this 99.9 % confidence interval for one seed in a
	// thousand. The seed is fixed, so the test is not flaky.
	if i := stats.MeanInterval(losses, 0.999); !i.Contains(want) || math.IsInf(i.Low, 0) {
		t.Errorf("the mean loss is %.2f (99.9 %%: %.2f to %.2f), want %.2f = λ·C/2",
			average(losses), i.Low, i.High, want)
	} else if !(i.High-i.Low <= want/2) {
		t.Errorf("the interval %.2f to %.2f is too wide to tell", i.Low, i.High)
	}
}
