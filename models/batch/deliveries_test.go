package batch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// killings is a group that copies while its members and brokers are killed and frozen at random. No fault takes what was
// written: what is lost or doubled is the group's doing. With more requests in flight a new leader may refuse batches for
// good (KAFKA-14359).
func killings(seed uint64, delivery string) act {
	s := rng.New(seed, "deliveries", "faults")
	pick := func(words ...string) string { return words[s.IntN(len(words))] }
	var faults strings.Builder
	for range 1 + s.IntN(4) {
		lasts := 4 + s.IntN(15)
		fmt.Fprintf(&faults, "  - {at: %d ms, kind: %s, duration: %d s}\n", 3000+s.IntN(25000), pick(
			fmt.Sprintf("consumer_crash, target: member %d of g", 1+s.IntN(3)), fmt.Sprintf("consumer_pause, target: member %d of g", 1+s.IntN(3)),
			fmt.Sprintf("consumer_stop, target: member %d of g", 1+s.IntN(3)), fmt.Sprintf("broker_crash, target: broker %d", 1+s.IntN(3)),
			fmt.Sprintf("broker_stop, target: broker %d", 1+s.IntN(3)), fmt.Sprintf("broker_pause, target: broker %d", 1+s.IntN(3)),
		), lasts)
	}
	client, one := pick("java", "java", "franz-go"), "max.in.flight.requests.per.connection: 1, "
	writes := one
	if client == "franz-go" { // which has no such setting
		writes = ""
	}
	return act{
		topics: "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n" +
			"  - {name: copies, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, config: {" + one + "linger.ms: 5}}\n" +
			fmt.Sprintf("  - {name: g, config: {%stransaction.timeout.ms: %s}}\n", writes, pick("2000", "10000", "60000")),
		consumers: fmt.Sprintf("  - {group: g, topics: [events], members: 3, forward: copies, delivery: %s, client: %s, protocol: %s, processing: {time: %s}, config: {session.timeout.ms: 6000, auto.offset.reset: earliest}}\n",
			delivery, client, pick("eager", "cooperative"), pick("0.1 ms", "5 ms")),
		faults: faults.String(), drain: "4 min",
	}
}

// visibleCopies are how many copies of each record of producer p somebody finds who reads what is committed.
func visibleCopies(w *world) (copies map[recordID]int, most int) {
	copies = make(map[recordID]int)
	topic := &w.plan.topics[1]
	for p := range topic.count {
		for _, e := range w.finalLog(topic.first + kafka.PartitionID(p)).entries {
			b := &w.batches[e.batch]
			if b.aborted || w.transactions.has(b) {
				continue
			}
			for r := b.first; r >= 0; r = w.records[r].next {
				original := w.originals.of[r].record
				copies[original]++
				most = max(most, copies[original])
			}
		}
	}
	return copies, most
}

// TestDeliveries: whatever is killed, exactly_once writes one copy of each record that readers of what is committed see,
// at_least_once loses none, and at_most_once doubles none.
func TestDeliveries(t *testing.T) {
	for _, delivery := range []string{"exactly_once", "at_least_once", "at_most_once"} {
		t.Run(delivery, func(t *testing.T) {
			doubled, lost := 0, 0
			for seed := range uint64(effort.Choose(2, 15, 2000)) {
				a := killings(seed, delivery)
				s := a.set(t)
				o := s.run(0)
				copies, most := visibleCopies(&s.runner.world)
				missing := int(o.value("records.generated")) - len(copies)
				if most > 1 {
					doubled++
				}
				if missing > 0 {
					lost++
				}
				if delivery != "at_least_once" && (most > 1 || o.value("records.duplicated.consumed") > 0) || delivery != "at_most_once" && missing > 0 {
					t.Errorf("seed %d: %d records have no copy, one has %d, %v were processed twice\n%s", seed, missing, most, o.value("records.duplicated.consumed"), a.text())
				}
			}
			if delivery == "at_least_once" && doubled == 0 || delivery == "at_most_once" && lost == 0 {
				t.Errorf("of %s no run doubled (%d) or lost (%d) anything", delivery, doubled, lost)
			}
		})
	}
}

// TestAtMostOnceThroughACooperativeRebalance: a member with a backlog goes on polling while its group rebalances, and cannot
// commit then. It still gets the partitions of one that has died.
func TestAtMostOnceThroughACooperativeRebalance(t *testing.T) {
	t.Parallel()
	for _, client := range []string{"java", "franz-go"} {
		o := act{
			producers: "  - {name: app, topic: events, rate: 220/s, record_size: 100 B, keys: {count: 1000}}\n",
			consumers: "  - {group: readers, topics: [events], members: 2, protocol: cooperative, delivery: at_most_once, client: " + client +
				", processing: {time: 10 ms}, config: {max.poll.records: 50, session.timeout.ms: 6000, heartbeat.interval.ms: 1000}}\n",
			faults: "  - {at: 8 s, kind: consumer_crash, target: member 2 of readers}\n", duration: "20 s",
		}.set(t).run(0)
		within(t, client+": records that wait at the end", o.value("records.in_flight_at_end"), 0, 0)
		within(t, client+": records processed twice", o.value("records.duplicated.consumed"), 0, 0)
	}
}
