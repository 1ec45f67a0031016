package batch

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// three is a topic of three partitions, one led by each broker.
const three = `  - {name: events, partitions: 3, replication_factor: 3, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], config: {min.insync.replicas: 2}}
`

// cut isolates broker 1 from the other brokers and the controller for 20 s, and
// not from the clients.
const cut = "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 2, broker 3, controller 101]], duration: 20 s}\n"

// TestIsolatedLeaderLosesTheCutAndMore: kafka.md H.13 and J.5. A leader without its
// controller goes on (there is no self-fencing), and so do the clients that it
// answers. After the cut it goes on until its metadata fetch gets through, which
// the kernel's and the client's connection attempts decide: 0.8 to 3.7 s were seen
// after 20 s; by the rasters (attempts of 8 to 12 s with a SYN each second, and after 5 s
// fewer) it is 0 to 5 s, and its mean must lie in what was seen. Nobody has what it took:
// loss = rate × (cut + that).
func TestIsolatedLeaderLosesTheCutAndMore(t *testing.T) {
	const rate, healed = 200.0, 23 * time.Second
	s := act{
		duration:  "32 s",
		producers: "  - {name: p, topic: events, rate: 200/s, arrivals: even, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults:    cut,
	}.set(t)
	var more []float64
	for i := range few(60) {
		heard := time.Duration(0)
		o := s.watch(i, func(w *world, e *sim.Event) {
			if heard == 0 && e.At > at(healed) && replicaAt(w, 0, 1).role == roleFollower {
				heard = since(e.At) - healed
			}
		})
		if heard == 0 {
			t.Fatal("the zombie never heard of its successor")
		}
		more = append(more, heard.Seconds())
		within(t, "seconds after the heal until the zombie hears", heard.Seconds(), 0, 5.3)
		// To 0.3 s: the linger's batches at both ends and the last answer's way.
		lost := o.value("records.lost.acked") / rate
		within(t, "seconds of records lost, less the cut and what followed", lost-20-heard.Seconds(), -0.3, 0.1)
	}
	within(t, "mean time after the heal until the zombie hears", average(more), 0.8, 3.7)
}

// TestFetchersReturnByRetransmission: kafka.md J.5. A replica fetcher's request that
// was lost in a cut is sent again by the kernel after 0.2, 0.2, 0.4, 0.8 … s: sums of 0.2,
// 0.4, 0.8, 1.6, 3.2, 6.4, 12.8 and 25.6 s, and what the edges of its clock add. After a cut
// of 20 s the last one of them gets through 5.6 s after the heal and up to 1.5 s later (seen:
// 6.3 to 6.6 s, and 6.6 and 7.6 s).
func TestFetchersReturnByRetransmission(t *testing.T) {
	s := act{
		topics:    three,
		duration:  "40 s",
		producers: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults:    cut,
	}.set(t)
	for i := range few(10) {
		back := time.Duration(0)
		end := kafka.Offset(0)
		s.watch(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 1, 1)
			if e.At < at(22*time.Second) {
				end = r.log.end
			} else if back == 0 && r.log.end > end {
				back = since(e.At) - 23*time.Second
			}
		})
		within(t, "seconds after the heal until broker 1 copies from broker 2 again", back.Seconds(), 5.6, 7.6)
	}
}

// TestFetchersReturnByConnecting: in a cut longer than replica.socket.timeout.ms (30 s) a
// fetcher has given its connection up and tries to connect, for 8 to 12 s each time with
// SYNs after 0, 1, 2, 3, 4, 5, 7 and 11 s, and 1 s apart: it is back at most 5 s, and a
// second of back-off, after the heal, and much less in the mean (seen: 2 s after cuts of
// 48 s, and "socket connection setup timeout ... 10156 ms" in the brokers' logs).
func TestFetchersReturnByConnecting(t *testing.T) {
	effort.Slow(t)
	const cutAt, length = 3 * time.Second, 48 * time.Second
	s := act{
		duration:  "70 s",
		producers: "  - {name: p, topic: events, rate: 300/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults:    "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 2]], duration: 48 s}\n",
	}.set(t)
	var all []float64
	for i := range several(40) {
		back := time.Duration(0)
		end := kafka.Offset(0)
		s.watch(i, func(w *world, e *sim.Event) {
			r := replicaAt(w, 0, 2)
			if e.At < at(cutAt+length-time.Second) {
				end = r.log.end
			} else if back == 0 && r.log.end > end {
				back = since(e.At) - cutAt - length
			}
		})
		within(t, "seconds after the heal until the follower fetches", back.Seconds(), 0, 6.1)
		all = append(all, back.Seconds())
	}
	within(t, "mean time after the heal until the follower fetches", average(all), 1, 3.5)
}

// TestHeartbeatsReturnInTheirTurn: kafka.md J.5. A broker that was cut off from its controller
// tries to connect only while a heartbeat waits, for 2 s of each 4. After a cut of 15 s its
// last heartbeat before that may get through by the kernel's repetition, within a second;
// else the next one is due 1 to 3 s after the heal (seen: 0.2 s, and four times 1.7 to 1.9 s).
func TestHeartbeatsReturnInTheirTurn(t *testing.T) {
	const healed = 18 * time.Second
	s := act{duration: "26 s", faults: strings.Replace(cut, "20 s", "15 s", 1)}.set(t)
	late := 0
	for i := range few(20) {
		back := time.Duration(0)
		s.watch(i, func(w *world, e *sim.Event) {
			if back == 0 && e.At > at(healed) && !w.cluster.control.peers[0].fenced {
				back = since(e.At) - healed
			}
		})
		within(t, "seconds after the heal until the broker is unfenced", back.Seconds(), 0.01, 3.1)
		if back > time.Second {
			late++
		}
	}
	if late == 0 {
		t.Error("no broker had to wait for its next heartbeat")
	}
}

// TestSecondStallAfterARejoin: kafka.md J.6. A broker that comes back without a
// restart is unfenced before it fetches, and counts as caught up for 30 s since it
// last was: the high watermark of partitions that others lead waits for it
// (Partition.maybeIncrementLeaderHW, isReplicaIsrEligible), so that acks=all stalls
// a second time, from the unfencing to the ISR's expansion: 2 to 8 s after a cut of
// 20 s (seen 5 to 8). A broker that was restarted has a new epoch and does not do
// this.
func TestSecondStallAfterARejoin(t *testing.T) {
	for _, c := range []struct {
		what, fault string
		low, high   float64
	}{
		{"cut", cut, 2, 8},
		{"restarted", "  - {at: 3 s, kind: broker_crash, target: broker 1, duration: 20 s}\n", 0, 1},
	} {
		s := act{
			topics:    three,
			duration:  "40 s",
			producers: "  - {name: p, topic: events, rate: 300/s, keys: {count: 100}, record_size: 100 B, client: java, config: {acks: all}}\n",
			faults:    c.fault,
		}.set(t)
		for i := range few(10) {
			var hw kafka.Offset
			var moved sim.Time
			longest := time.Duration(0)
			o := s.watch(i, func(w *world, e *sim.Event) {
				lead := replicaAt(w, 1, 2)
				if e.At < at(16*time.Second) || e.At > at(38*time.Second) {
					moved = e.At
					return
				}
				if lead.hw != hw || lead.hw == lead.log.end {
					hw, moved = lead.hw, e.At
				}
				longest = max(longest, e.At.Sub(moved))
			})
			if lost := o.value("records.lost.acked"); lost != 0 {
				t.Errorf("%g records acknowledged with acks=all are lost", lost)
			}
			within(t, c.what+": second stall of broker 2's partition", longest.Seconds(), c.low, c.high)
		}
	}
}

// TestISRShrinksByTheLagRule: kafka.md H.10, A.5, I.7. Only the way between leader
// and one follower is cut: the follower's heartbeats flow, nobody is fenced, and
// the ISR shrinks at the leader's check each 15 s that finds the follower 30 s
// behind, 30 to 45 s after it last had everything (and 0.1 s for the request to the
// controller); until then acks=all stalls. 60 values must also fill the range: both
// quarters at its ends are hit (a miss has the chance 2 × 0.75^60).
func TestISRShrinksByTheLagRule(t *testing.T) {
	s := act{
		duration: "52 s", drain: "5 s",
		producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: all, request.timeout.ms: 60000}}\n",
		faults:    "  - {at: 3 s, kind: partition, between: [[broker 1], [broker 3]]}\n",
	}.set(t)
	early, late := false, false
	for i := range 60 {
		shrunk := time.Duration(0)
		o := s.watch(i, func(w *world, e *sim.Event) {
			if shrunk == 0 && e.At > at(3*time.Second) && w.cluster.control.image[0].ISR.Len() == 2 {
				shrunk = since(e.At) - 3*time.Second
			}
		})
		// The follower was caught up 50 ms before the cut at most (20 records/s), or
		// half a second where its request had been parked.
		within(t, "seconds from the cut to the shrink", shrunk.Seconds(), 29.4, 45.3)
		early = early || shrunk < 33750*time.Millisecond
		late = late || shrunk > 41250*time.Millisecond
		if n := o.value("fencings"); n != 0 {
			t.Errorf("%g brokers were fenced", n)
		}
		within(t, "stall, less the time to the shrink", o.value("produce.stall")-shrunk.Seconds(), -1, 1.5)
	}
	if !early || !late {
		t.Errorf("the shrinks do not fill 30 to 45 s: early %v, late %v", early, late)
	}
}

// TestClientsFarAway: a delay of the clients' network is there both ways, between them and
// every broker.
func TestClientsFarAway(t *testing.T) {
	o := act{
		duration:  "10 s",
		producers: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, client: java, config: {acks: 1}}\n",
		faults:    "  - {at: 1 s, kind: network_delay, target: clients, delay: 300 ms}\n",
	}.set(t).run(0)
	latency := o.find("produce.latency").Distribution
	within(t, "median latency in ms", float64(latency.Quantile(0.5))/1e6, 600, 700)
}
