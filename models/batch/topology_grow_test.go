package batch

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim"
)

// TestPartitionsAddedDuringARun: what is written to new partitions before the group looks
// at them is never read with auto.offset.reset latest: their share of the load, for as
// long as the group hears of them later than the producer. Each client hears when its
// metadata is five minutes old, which it is at its own time.
func TestPartitionsAddedDuringARun(t *testing.T) {
	effort.Slow(t)
	const rate, share = 50.0, 6.0 / 16
	for _, c := range []struct{ client, protocol string }{{"java", "eager"}, {"franz-go", "cooperative"}} {
		s := act{
			topics:    "  - {name: events, partitions: 10, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
			duration:  "6 min",
			producers: "  - {name: p, topic: events, rate: 50/s, arrivals: even, record_size: 100 B, keys: {count: 10000, skew: 0}, client: " + c.client + "}\n",
			consumers: "  - {group: g, topics: [events], members: 2, protocol: " + c.protocol + ", processing: {time: 0.1 ms}, client: " + c.client + ", config: {auto.offset.reset: latest}}\n",
			faults:    "  - {at: 60 s, kind: add_partitions, topic: events, partitions: 16}\n",
		}.set(t)
		skipped, expected := 0.0, 0.0
		for i := range 4 {
			var written, heard sim.Time
			o := s.watch(i, func(w *world, e *sim.Event) {
				if written == 0 && w.cluster.producer[0].spread == 16 {
					written = e.At
				}
				for k := range w.cluster.consumers.members {
					if m := &w.cluster.consumers.members[k]; heard == 0 && m.known == 16 && m.machine.Leads() {
						heard = e.At
					}
				}
			})
			for who, at := range map[string]sim.Time{"the producer": written, "the group's leader": heard} {
				within(t, c.client+": second in which "+who+" hears", since(at).Seconds(), 60, 361)
			}
			want := rate * share * max(0, heard.Sub(written).Seconds())
			got := o.value("records.lost.skipped")
			// The rebalance: up to a heartbeat and kgo's least age of metadata; keys' shares.
			within(t, c.client+": records never read", got, 0.9*want-1, 1.1*want+rate*share*9)
			skipped, expected = skipped+got, expected+want
			if n := o.value("records.in_flight_at_end"); n != 0 {
				t.Errorf("%s: %g records wait for a reader", c.client, n)
			}
		}
		if expected == 0 {
			t.Fatalf("%s: no group has heard later than its producer", c.client)
		}
		t.Logf("%s: %g never read, %g expected", c.client, skipped, expected)
	}
}

// TestPartitionsAddedAmongFaults: a topic grows twice while brokers and members come and
// go, with clients that look every two seconds; every record is read, as the group begins
// at the start of what it has not seen. The invariants of every run watch.
func TestPartitionsAddedAmongFaults(t *testing.T) {
	for _, c := range []struct{ client, protocol, config string }{
		{"java", "eager", ""},
		{"java", "eager", "partition.assignment.strategy: org.apache.kafka.clients.consumer.RoundRobinAssignor, "},
		{"java", "cooperative", ""},
		{"franz-go", "cooperative", ""},
		{"franz-go", "eager", ""},
	} {
		age := ", config: {metadata.max.age.ms: 2000"
		if c.client == "franz-go" {
			age = ", client_options: {metadata_min_age: 250 ms}" + age
		}
		s := act{
			topics: "  - {name: events, partitions: 2, replication_factor: 3, config: {min.insync.replicas: 2}}\n" +
				"  - {name: other, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
			duration:  "40 s",
			producers: "  - {name: p, topic: events, rate: 200/s, record_size: 100 B, keys: {count: 100}, client: java, config: {acks: all, metadata.max.age.ms: 1000}}\n",
			consumers: "  - {group: g, topics: [events, other], members: 3, protocol: " + c.protocol + ", processing: {time: 0.1 ms}, client: " + c.client + age + ", " + c.config + "auto.offset.reset: earliest}}\n",
			faults: `  - {at: 5 s, kind: broker_crash, target: broker 1, duration: 10 s}
  - {at: 6 s, kind: add_partitions, topic: events, partitions: 5}
  - {at: 8 s, kind: consumer_crash, target: member 1 of g, duration: 4 s}
  - {at: 20 s, kind: add_partitions, topic: events, partitions: 7}
  - {at: 21 s, kind: consumer_stop, target: member 2 of g, duration: 3 s}
`,
		}.set(t)
		for i := range few(3) {
			o := s.run(i)
			if lost, left := o.value("records.lost.skipped"), o.value("records.in_flight_at_end"); lost+left != 0 {
				t.Errorf("%s, %s: %g records are skipped, %g wait for a reader", c.client, c.protocol, lost, left)
			}
			if generated, delivered := o.value("records.generated"), o.value("records.delivered"); generated != delivered {
				t.Errorf("%s, %s: %g records delivered of %g", c.client, c.protocol, delivered, generated)
			}
		}
	}
}

// TestPartitionsToCome: until partitions are added nothing of them is seen: a topic that
// gets them after the load gives the same numbers as one that never does, also where a
// broker dies that would lead some.
func TestPartitionsToCome(t *testing.T) {
	run := func(faults string) outcome {
		return act{
			topics:    "  - {name: events, partitions: 4, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
			producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, keys: {count: 100}, client: java}\n",
			consumers: "  - {group: g, topics: [events], members: 2, processing: {time: 0.1 ms}, client: java}\n",
			faults:    "  - {at: 10 s, kind: broker_crash, target: broker 1, duration: 5 s}\n" + faults,
		}.set(t).run(0)
	}
	with, without := run("  - {at: 29.9 s, kind: add_partitions, topic: events, partitions: 9}\n"), run("")
	for _, name := range []string{"elections.clean", "isr.shrinks", "records.acked", "records.delivered", "records.lost.skipped", "rebalances"} {
		if a, b := with.value(name), without.value(name); a != b {
			t.Errorf("%s: %g with partitions to come, %g without", name, a, b)
		}
	}
}
