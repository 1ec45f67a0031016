package batch

import (
	"fmt"
	"strings"
	"testing"
	"time"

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
			b := &w.cluster.batches[e.batch]
			if b.aborted || w.cluster.transactions.has(b) {
				continue
			}
			for r := b.first; r >= 0; r = w.cluster.records[r].next {
				original := w.cluster.originals.of[r].record
				copies[original]++
				most = max(most, copies[original])
			}
		}
	}
	return copies, most
}

// checkDelivery runs the faults of a seed and checks the delivery guarantee. It returns the most copies of one record and
// the number of records without a copy.
func checkDelivery(t *testing.T, seed uint64, delivery string) (most, missing int) {
	t.Helper()
	a := killings(seed, delivery)
	s := a.set(t)
	o := s.run(0)
	copies, most := visibleCopies(&s.runner.world)
	missing = int(o.value("records.generated")) - len(copies)
	if delivery != "at_least_once" && (most > 1 || o.value("records.duplicated.consumed") > 0) || delivery != "at_most_once" && missing > 0 {
		t.Errorf("seed %d: %d records have no copy, one has %d, %v were processed twice\n%s", seed, missing, most, o.value("records.duplicated.consumed"), a.text())
	}
	return most, missing
}

// TestDeliveriesThatOnceFailed keeps seeds of the long search that found defects.
func TestDeliveriesThatOnceFailed(t *testing.T) {
	t.Parallel()
	checkDelivery(t, 563, "exactly_once")  // a batch is appended during a leader change
	checkDelivery(t, 114, "exactly_once")  // a replaced coordinator holds JoinGroup requests
	checkDelivery(t, 532, "exactly_once")  // the last transaction is aborted, so the run is not over
	checkDelivery(t, 1592, "exactly_once") // one response fails several batches of a fenced franz-go producer
	checkDelivery(t, 1799, "exactly_once") // a revocation ends within the poll that began it
	checkDelivery(t, 1761, "at_most_once") // a commit overtakes the previous one
}

// TestReplacedCoordinatorAnswersHeldJoins: the coordinator is paused during a rebalance and replaced. When it resumes, it
// answers the JoinGroup that it holds with NOT_COORDINATOR, so the member does not wait for its request timeout of 305 s.
func TestReplacedCoordinatorAnswersHeldJoins(t *testing.T) {
	t.Parallel()
	a := act{
		producers: "  - {name: app, topic: events, rate: 20/s, record_size: 100 B}\n",
		consumers: "  - {group: g, topics: [events], members: 3, client: java, processing: {time: 1 ms}, config: {session.timeout.ms: 20000}}\n",
	}
	coordinator := warm(t, a.text(), time.Second).cluster.consumers.groups[0].coordinator
	a.faults = "  - {at: 4 s, kind: consumer_crash, target: member 3 of g}\n  - {at: 5 s, kind: consumer_stop, target: member 2 of g}\n" +
		fmt.Sprintf("  - {at: 10 s, kind: broker_pause, target: broker %d, duration: 15 s}\n", coordinator+1)
	o := a.set(t).run(0)
	within(t, "records that wait at the end", o.value("records.in_flight_at_end"), 0, 0)
}

// TestOvertakenCommitDoesNotUndoALaterOne: a member's commits take effect in the order in which it sent them.
func TestOvertakenCommitDoesNotUndoALaterOne(t *testing.T) {
	t.Parallel()
	w := warm(t, act{
		producers: "  - {name: app, topic: events, rate: 20/s, record_size: 100 B}\n",
		consumers: "  - {group: g, topics: [events], members: 1, client: java, processing: {time: 1 ms}}\n",
	}.text(), time.Second)
	from := w.cluster.consumers.members[0].node
	earlier := message{from: from, number: w.net.tickets + 1, parts: []part{{flat: 0, from: 10}, {flat: 1, from: 7}}}
	w.servers.keepCommitOrder(&message{from: from, number: w.net.tickets + 2, parts: []part{{flat: 0, from: 20}}})
	w.servers.keepCommitOrder(&earlier)
	if a, b := earlier.parts[0].from, earlier.parts[1].from; a != 20 || b != 7 {
		t.Errorf("the overtaken commit writes offsets %d and %d, want 20 and 7", a, b)
	}
}

// TestDeliveries: whatever is killed, exactly_once writes one copy of each record that readers of what is committed see,
// at_least_once loses none, and at_most_once doubles none.
func TestDeliveries(t *testing.T) {
	for _, delivery := range []string{"exactly_once", "at_least_once", "at_most_once"} {
		t.Run(delivery, func(t *testing.T) {
			doubled, lost := 0, 0
			for seed := range uint64(effort.Choose(2, 15, 2000)) {
				most, missing := checkDelivery(t, seed, delivery)
				if most > 1 {
					doubled++
				}
				if missing > 0 {
					lost++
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
