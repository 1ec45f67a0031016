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

// lossAt is what a leader's crash must cost, read off the world at that instant:
// records acknowledged, or whose acknowledgement is on the wire, that neither the
// next leader has nor an answer to its fetch carries.
func lossAt(w *world, e *sim.Event, p kafka.PartitionID, lead, next nodeID, machine bool) int64 {
	sent := func(m *message) bool {
		if machine {
			return m.leftAt < e.At // the NIC has sent all of it
		}
		return m.sentAt < e.At // the kernel has it
	}
	safe := map[batchID]bool{}
	for _, held := range w.cluster.replicas[w.cluster.replicaOn(p, int(next))].log.entries {
		safe[held.batch] = true
	}
	acked := map[batchID]bool{}
	for id := range w.cluster.batches {
		if b := &w.cluster.batches[id]; b.fate == fateAcked && b.partition == p {
			acked[batchID(id)] = true
		}
	}
	for i := range w.net.messages {
		m := &w.net.messages[i]
		if m.from != lead || !sent(m) {
			continue
		}
		switch {
		case m.kind == msgFetchReply && m.to == next:
			for k := range m.parts {
				if q := &m.parts[k]; q.partition == p && q.code == fetchOK {
					for _, carried := range m.entries[q.low:q.high] {
						safe[carried.batch] = true
					}
				}
			}
		case m.kind == msgProduceReply:
			for k := range m.parts {
				if q := &m.parts[k]; q.partition == p && producer.ProduceError(q.code) == producer.ProduceOK {
					acked[q.batch] = true
				}
			}
		}
	}
	lost := int64(0)
	for id := range acked { // order: a sum
		if !safe[id] {
			lost += int64(w.cluster.batches[id].count)
		}
	}
	return lost
}

// crashes plays replications first to last of an act whose first fault kills the
// leader of partition 0, compares each loss with lossAt, and returns the losses.
// The fault of each replication comes step later than that of the one before.
func crashes(t *testing.T, a act, replications int, step time.Duration, machine bool) []float64 {
	t.Helper()
	s := a.set(t)
	fault := &s.runner.plane.shared.plan.spec.Faults[0]
	var losses []float64
	for i := range replications {
		if i > 0 {
			fault.At += step
		}
		want := int64(-1)
		o := s.watch(i, func(w *world, e *sim.Event) {
			if e.Kind == evFault && e.Entity == 0 {
				want = lossAt(w, e, 0, 0, 1, machine)
			}
		})
		got := o.value("records.lost.acked")
		if int64(got) != want {
			t.Errorf("replication %d lost %g records; at the crash %d were acknowledged and had not left", i, got, want)
		}
		losses = append(losses, got)
	}
	return losses
}

// share of values that are above zero.
func share(values []float64) float64 {
	n := 0.0
	for _, v := range values {
		if v > 0 {
			n++
		}
	}
	return n / float64(len(values))
}

// TestLossIsWhatHadNotLeft: kafka.md J.1 and A.7. At acks=1 a killed leader costs
// exactly what it had acknowledged and not yet handed to the kernel in an answer
// to the first ISR follower's fetch; the ledger must say that number, in each
// replication.
func TestLossIsWhatHadNotLeft(t *testing.T) {
	losses := crashes(t, act{
		duration:  "2100 ms",
		producers: "  - {name: p, topic: events, instances: 4, rate: 3000/s, record_size: 200 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		faults:    "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}, few(50), 0, false)
	// Something must be lost, or the comparison is empty: a record is exposed for
	// part of a fetch cycle of 0.3 ms, and 3,000/s put one into most cycles.
	within(t, "share of crashes with a loss", share(losses), 0.2, 1)
}

// TestMachineLossTakesWhatTheNICHeld: kafka.md J.1, J.9. A lost machine also takes
// the answers that its NIC had not sent. With records of 20 KB on a link of 10
// MB/s an answer needs 2 ms and more on the NIC; the acknowledgement of a batch
// may be out while the fetch answer behind it is not. Both faults hit the same 60
// replications at the same instant.
func TestMachineLossTakesWhatTheNICHeld(t *testing.T) {
	a := act{
		cluster:   `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, network: 10 MB/s, network_shared: false}`,
		duration:  "2100 ms",
		producers: "  - {name: p, topic: events, instances: 4, rate: 120/s, record_size: 20 KB, client: java, config: {acks: 1, linger.ms: 0, request.timeout.ms: 3000}}\n",
		faults:    "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}
	n := few(60)
	killed := crashes(t, a, n, 0, false)
	a.faults = "  - {at: 2 s, kind: machine_loss, target: broker 1}\n"
	vanished := crashes(t, a, n, 0, true)
	if k, v := average(killed), average(vanished); v <= k {
		t.Errorf("a lost machine costs %.2f records in the mean, a killed process %.2f; the NIC's queue should make it more", v, k)
	}
}

// TestMostKillsLoseNothing: kafka.md J.1. 500 records a second from one client
// with 5 ms of linger are a batch each 7 ms; a parked follower fetch is answered
// at the append, so that only a kill within a small part of a millisecond after a
// batch loses it, and then whole batches. More than four in five of 200 kills
// must lose nothing (expected: a window of about 0.3 ms in 7).
func TestMostKillsLoseNothing(t *testing.T) {
	losses := crashes(t, act{
		duration:  "2100 ms",
		producers: "  - {name: p, topic: events, rate: 500/s, record_size: 200 B, client: java, config: {acks: 1, linger.ms: 5}}\n",
		faults:    "  - {at: 2 s, kind: broker_crash, target: broker 1}\n",
	}, few(200), 0, false)
	within(t, "share of kills with a loss", share(losses), 0, 0.2)
}

// TestLossOfAContinuousStream: kafka.md J.1, the second half: with a continuous
// stream the follower's fetch is always under way, and a kill costs the records
// of the running cycle.
//
// Derivation, with latencies that do not vary (99th percentile = median) and
// machines without queues. Let c be the processor time of a request, of which
// 3/4 go by before it takes effect and 1/4 before its response leaves. A fetch
// cycle is: the request on its way (RTT/2), 3c/4 at the leader, which finds data
// and answers at once, c/4 for the answer, its way back (RTT/2), c for the
// follower's thread to take it: C = RTT + 2c. A record appended at t is acknowledged at t + c/4 and
// leaves for the follower with the next answer, at t + W + c/4, W uniform in
// (0, C) because appends do not know of the cycle. A kill at T costs the records
// with t + c/4 < T ≤ t + W + c/4: λ·E[W] = λ·C/2 in the mean. Since nothing
// varies, the cycle keeps the phase that the first record gave it: the kills are
// spread evenly over one cycle.
func TestLossOfAContinuousStream(t *testing.T) {
	if testing.Short() {
		t.Skip("TestLossIsWhatHadNotLeft shows the same of single records")
	}
	const (
		rate = 20000.0
		rtt  = time.Millisecond
		c    = 100 * time.Microsecond
		n    = 100

		cycle = rtt + 2*c
	)
	losses := crashes(t, act{
		cluster: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, cores: 128, cpu_shared: false, cpu_idle: 0, speed: 1,
  network: 100 GB/s, network_shared: false, rtt_same_rack: 1 ms, rtt_same_rack_p99: 1 ms, rtt_cross_rack: 1 ms, rtt_cross_rack_p99: 1 ms,
  client_cpu: 0 ms, cpu_per_mb: 0 ms, cpu_per_request: 0.1 ms, wakeup: 0 ms, wakeup_p99: 0 ms,
  client_delay: 0 ms, client_delay_p99: 0 ms, replica_delay: 0 ms, replica_delay_p99: 0 ms}, config: {num.io.threads: 100, num.network.threads: 50}`,
		duration:  "152 ms",
		warmup:    "100 ms",
		producers: "  - {name: p, topic: events, instances: 200, rate: 20000/s, record_size: 100 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
		faults:    "  - {at: 150 ms, kind: broker_crash, target: broker 1}\n",
	}, n, cycle/n, false)
	want := rate * cycle.Seconds() / 2
	// 99.9 %: one seed in a thousand would miss it, and this one is fixed.
	if i := stats.MeanInterval(losses, 0.999); !i.Contains(want) || math.IsInf(i.Low, 0) {
		t.Errorf("the mean loss is %.2f (99.9 %%: %.2f to %.2f), want %.2f = λ·C/2", average(losses), i.Low, i.High, want)
	} else if i.High-i.Low > want/2 {
		t.Errorf("the interval %.2f to %.2f is too wide to tell", i.Low, i.High)
	}
}
