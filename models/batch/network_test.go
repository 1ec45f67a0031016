package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/sim"
)

// TestRequestsOnOneConnectionStayInOrder checks that a broker handles the requests of one
// connection in the order in which they were sent, even on a slow network where small messages
// overtake large ones on other connections. If a broker answered the second request first, the
// first would wait forever.
func TestRequestsOnOneConnectionStayInOrder(t *testing.T) {
	s := testScenario{
		clusterYAML: `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, network: 20 MB/s}`,
		topicsYAML:  "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		duration:    "20 s",
		producersYAML: "  - {name: p, topic: events, instances: 3, rate: 900/s, record_size: {mean: 4 KiB, " +
			"p99: 40 KiB}, client: franz-go,\n" +
			"     config: {acks: all, linger.ms: 0}}\n",
	}.newRunner(t)
	last := map[int32]int64{}
	done := 0
	queued := 0
	o := s.runWithHooks(0, func(w *world, e *sim.Event) {
		if e.Kind != evPassRequestToIOThread || w.net.messages[e.Arg].kind != msgProduce {
			return
		}
		m := &w.net.messages[e.Arg]
		done++
		if m.requestNumber < last[int32(m.conn)] {
			t.Fatalf("request %d of connection %d is done after request %d",
				m.requestNumber, m.conn, last[int32(m.conn)])
		}
		last[int32(m.conn)] = m.requestNumber
		if w.net.connections.all[m.conn].queuedRequests.head != noMessage {
			queued++
		}
	}, func(*world, *sim.Event) {})
	// Check that some requests queued behind others, because the test proves nothing about ordering
	// otherwise.
	assertBetween(t, "requests that had another one behind them", float64(queued)/float64(done), 0.01, 1)
	assertBetween(t, "records in flight at the end", o.metricValue("records.in_flight_at_end"), 0, 0)
}

// TestTCPRetransmissionSchedule checks that data on a partitioned link is retransmitted 0.2, 0.4,
// 0.8, 1.6, … s after it was first sent (the first retransmission is a loss probe), and a SYN after
// 1, 2, 3, 4, 5, 7, … s. A packet gets through at the first retransmission after the link heals,
// and each timer fires slightly late. In a packet capture of a 20 s partition with an RTO of 212
// ms, data arrived 26.6 and 27.6 s after it was first sent, and no interval was shorter than the
// doubled one.
func TestTCPRetransmissionSchedule(t *testing.T) {
	t.Parallel()
	const sent = sim.Time(5 * time.Second)
	for _, c := range []struct {
		heal, data, syn time.Duration
	}{
		{0, 0, 0},
		{time.Millisecond, 200 * time.Millisecond, time.Second},
		{300 * time.Millisecond, 400 * time.Millisecond, time.Second},
		{time.Second, 1600 * time.Millisecond, time.Second},
		{2500 * time.Millisecond, 3200 * time.Millisecond, 3 * time.Second},
		{6 * time.Second, 6400 * time.Millisecond, 7 * time.Second},
		{20 * time.Second, 25600 * time.Millisecond, 35 * time.Second},
	} {
		for phase := time.Duration(0); phase < 3*time.Second; phase += 7 * time.Millisecond {
			data := retransmitTimer{
				initialTimeout: tcp.MinRTO, retriesBeforeBackoff: tcpRetriesBeforeBackoff, kernelTickOffset: phase,
			}
			syn := retransmitTimer{
				initialTimeout:       tcp.SYNTimeout,
				retriesBeforeBackoff: tcp.SYNRetriesBeforeBackoff,
				kernelTickOffset:     phase,
			}
			checkRetransmitTime(t, c.heal, data.firstRetransmitAfter(sent, sent.Add(c.heal)).Sub(sent), c.data)
			checkRetransmitTime(t, c.heal, syn.firstRetransmitAfter(sent, sent.Add(c.heal)).Sub(sent), c.syn)
		}
	}
}

// checkRetransmitTime checks that a retransmission happens no earlier than want. Because kernel
// timers are rounded up, it may be late by up to one eighth, plus two ticks per timer.
func checkRetransmitTime(t *testing.T, heal, got, want time.Duration) {
	t.Helper()
	if got < want || got > want*9/8+64*time.Millisecond {
		t.Errorf("healed after %v: it gets through after %v, want %v and a little", heal, got, want)
	}
}
