package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// TestConnectionsKeepTheirOrder: on a slow network small messages pass large ones of
// other connections, but the requests of one connection are done in the order in which
// they were sent; a broker that took the second first would answer that, and the first
// would wait for ever for its turn.
func TestConnectionsKeepTheirOrder(t *testing.T) {
	s := act{
		cluster:  `kafka: "4.3", brokers: 3, controllers: 1, hardware: {profile: container, network: 20 MB/s}`,
		topics:   "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		duration: "20 s",
		producers: "  - {name: p, topic: events, instances: 3, rate: 900/s, record_size: {mean: 4 KiB, p99: 40 KiB}, client: franz-go,\n" +
			"     config: {acks: all, linger.ms: 0}}\n",
	}.set(t)
	last := map[int32]int64{}
	done, behind := 0, 0
	o := s.observe(0, func(w *world, e *sim.Event) {
		if e.Kind != evWork || w.net.messages[e.Arg].kind != msgProduce {
			return
		}
		m := &w.net.messages[e.Arg]
		done++
		if m.number < last[int32(m.conn)] {
			t.Fatalf("request %d of connection %d is done after request %d", m.number, m.conn, last[int32(m.conn)])
		}
		last[int32(m.conn)] = m.number
		if w.net.connections.all[m.conn].queue.head != noMessage {
			behind++
		}
	}, func(*world, *sim.Event) {})
	// Otherwise there is no order to keep.
	within(t, "requests that had another one behind them", float64(behind)/float64(done), 0.01, 1)
	within(t, "records in flight at the end", o.value("records.in_flight_at_end"), 0, 0)
}

// TestRetransmissions: data of a cut connection is sent again 0.2, 0.4, 0.8, 1.6, … s
// after it was first sent, since the first time is a probe; the SYN of a new one after 1,
// 2, 3, 4, 5, 7, … s. It gets through at the first of these after the heal, each a little
// late: a packet capture of a cut of 20 s had data 26.6 and 27.6 s after it was first sent
// (212 ms of RTO), and never after a wait that was shorter than the doubled one.
func TestRetransmissions(t *testing.T) {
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
			data, syn := tcpTimer{first: tcpRetransmit, repeats: tcpRepeats, phase: phase}, tcpTimer{first: tcpSYNRetransmit, repeats: tcpSYNRepeats, phase: phase}
			late(t, c.heal, data.afterHeal(sent, sent.Add(c.heal)).Sub(sent), c.data)
			late(t, c.heal, syn.afterHeal(sent, sent.Add(c.heal)).Sub(sent), c.syn)
		}
	}
}

// late checks that something is sent again when its waits are over or, since each ends at
// an edge of the kernel's clock, up to an eighth later and two ticks for each of them.
func late(t *testing.T, heal, got, want time.Duration) {
	t.Helper()
	if got < want || got > want*9/8+2*kernelTick*8 {
		t.Errorf("healed after %v: it gets through after %v, want %v and a little", heal, got, want)
	}
}
