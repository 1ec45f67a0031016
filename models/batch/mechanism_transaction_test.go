package batch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// stuck is how long each of two groups of one member went without processing a record of
// the other producer: the first reads what is committed, the second everything.
func stuck(t *testing.T, a act) (longest [2]time.Duration, o outcome) {
	t.Helper()
	a.topics = events
	a.producers = "  - {name: dies, topic: events, rate: 100/s, record_size: 100 B, client: java, config: {transactional.id: a, transaction.timeout.ms: 10000}}\n" +
		"  - {name: other, topic: events, rate: 100/s, record_size: 100 B, client: java}\n"
	a.consumers = "  - {group: committed, topics: [events], members: 1, processing: {time: 0.1 ms}, client: java, config: {isolation.level: read_committed}}\n" +
		"  - {group: all, topics: [events], members: 1, processing: {time: 0.1 ms}, client: java}\n"
	s := a.set(t)
	last := [2]time.Duration{}
	at := [2]int64{}
	o = s.watch(0, func(w *world, e *sim.Event) {
		for g := range longest {
			if n := int64(w.cluster.consumers.groups[g].processed[0]); n > at[g] {
				if at[g] > 0 {
					longest[g] = max(longest[g], since(e.At)-last[g])
				}
				at[g], last[g] = n, since(e.At)
			}
		}
	})
	return longest, o
}

// TestOpenTransactionHoldsReadersBack: a transactional producer dies. Who reads what is
// committed waits, also for what others write, until the coordinator finds that
// transaction.timeout.ms is over, at one of its checks; a new leader in between changes
// nothing. The records of the transaction end with their producer, and nothing else does.
func TestOpenTransactionHoldsReadersBack(t *testing.T) {
	for _, a := range []struct{ name, faults string }{
		{"its leader stays", ""},
		{"its leader dies too", "  - {at: 8 s, kind: broker_stop, target: broker 1}\n"},
	} {
		t.Run(a.name, func(t *testing.T) {
			waits, o := stuck(t, act{
				cluster: containers + ", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 2000}",
				faults:  "  - {at: 5060 ms, kind: producer_crash, target: producer dies}\n" + a.faults,
			})
			// The transaction began up to 100 ms before its producer died; then the wait for
			// a check, of up to 2 s, and the readers' own way.
			within(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 9.9, 12.2)
			within(t, "the wait of who reads everything, in s,", waits[1].Seconds(), 0, 5)
			if o.value("records.in_flight_at_end") != 0 || o.value("records.lost.acked") != 0 || o.value("records.lost.skipped") != 0 {
				t.Errorf("%v records are in flight at the end, %v acknowledged ones are lost, %v were skipped; want none",
					o.value("records.in_flight_at_end"), o.value("records.lost.acked"), o.value("records.lost.skipped"))
			}
		})
	}
}

// TestNewProcessEndsTheTransaction: with the same transactional.id a producer that comes
// back ends what it had left open.
func TestNewProcessEndsTheTransaction(t *testing.T) {
	waits, _ := stuck(t, act{faults: "  - {at: 5060 ms, kind: producer_crash, target: producer dies, duration: 3 s}\n"})
	within(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 2.9, 3.2)
}

// TestHealthyTransactionsAreShort: readers of what is committed are behind by a
// transaction, and not more.
func TestHealthyTransactionsAreShort(t *testing.T) {
	waits, _ := stuck(t, act{})
	within(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 0.05, 0.25)
	within(t, "the wait of who reads everything, in s,", waits[1].Seconds(), 0, 0.2)
}

// TestTransactionsWaitForTheirOwnLog: nobody writes in transactions while the log of its coordinator takes nothing: until a
// dead replica has left the ISR, or until it is back where transaction.state.log.min.isr asks for it. Who writes without
// transactions notices nothing.
func TestTransactionsWaitForTheirOwnLog(t *testing.T) {
	for _, x := range []struct {
		name, minISR, transactions string
		least, most                float64 // of a crash of 20 s; a broker is fenced after 9
	}{
		{"without transactions", "2", "", 0, 1},
		{"two replicas are enough", "2", "transactions: {every: 50 ms}, ", 7, 14},
		{"all three are needed", "3", "transactions: {every: 50 ms}, ", 19, 30},
	} {
		o := act{
			cluster:   containers + ", config: {transaction.state.log.min.isr: " + x.minISR + "}",
			topics:    "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}\n",
			producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, " + x.transactions + "client: java}\n",
			faults:    "  - {at: 5 s, kind: broker_crash, target: broker 3, duration: 20 s}\n",
		}.set(t).run(0)
		latency, _ := o.most("produce.latency")
		within(t, x.name+": the longest wait of a record, in s,", float64(latency)/1e9, x.least, x.most)
		if lost := o.value("records.lost.expired"); lost > 0 {
			t.Errorf("%s: %v records are lost", x.name, lost)
		}
	}
}

// TestCoordinatorsWriteAsLeadersDo: what a coordinator's record is taken to wait for its commit is what the records of
// producers wait for theirs, which are simulated request by request.
func TestCoordinatorsWriteAsLeadersDo(t *testing.T) {
	mean := func(acks string) float64 {
		o := act{producers: fmt.Sprintf("  - {name: p, topic: events, rate: 100/s, record_size: 100 B, config: {acks: %s, linger.ms: 0}}\n", acks)}.set(t).run(0)
		return o.find("produce.latency").Distribution.Mean() / 1e6
	}
	w := warm(t, act{producers: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B}\n"}.text(), time.Second)
	drawn := make([]float64, 3000)
	for i := range drawn {
		drawn[i] = float64(w.servers.replication(replicaAt(w, 0, 1))) / 1e6
	}
	want := mean("all") - mean("1")
	within(t, "ms until a coordinator's record is committed", average(drawn), 0.7*want, 1.3*want)
}

// TestTransactionsThatTimeOut: a transaction that is open for 8 s is aborted after 3 to 4 s. Its records are lost to
// read_committed consumers and to topics without consumers, and are delivered to read_uncommitted consumers.
func TestTransactionsThatTimeOut(t *testing.T) {
	t.Parallel()
	const reader = "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, config: {isolation.level: %s}}\n"
	for _, client := range []string{"java", "franz-go"} {
		for _, x := range []struct {
			name, every, consumers string
			least, most            float64 // share of the records that is lost
		}{
			{"read_committed", "8 s", fmt.Sprintf(reader, "read_committed"), 1, 1},
			{"no consumer", "8 s", "", 1, 1},
			// Only the few records that are sent before the producer learns of an abort are rejected.
			{"read_uncommitted", "8 s", fmt.Sprintf(reader, "read_uncommitted"), 0.001, 0.02},
			{"in time", "2 s", fmt.Sprintf(reader, "read_committed"), 0, 0},
		} {
			o := act{
				cluster: containers + ", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
				producers: fmt.Sprintf("  - {name: p, topic: events, rate: 100/s, record_size: 100 B, client: %s, transactions: {every: %s}, config: {transaction.timeout.ms: 3000}}\n",
					client, x.every),
				consumers: x.consumers,
			}.set(t).run(0)
			name, lost := client+", "+x.name, o.value("records.lost.expired")
			within(t, name+": the share of records that is lost", lost/o.value("records.generated"), x.least, x.most)
			within(t, name+": records neither lost nor delivered", o.value("records.generated")-lost-o.value("records.delivered"), 0, 0)
			within(t, name+": phantom records", o.value("records.phantom"), 0, 0)
		}
	}
}

// TestConsumersWhoseTransactionsTimeOut: an exactly-once group that never commits reads its input again and again, so the
// records stay in flight. An at-least-once group has committed its offsets, so the records are lost.
func TestConsumersWhoseTransactionsTimeOut(t *testing.T) {
	t.Parallel()
	for _, client := range []string{"java", "franz-go"} {
		for delivery, end := range map[string]string{"exactly_once": "records.in_flight_at_end", "at_least_once": "records.lost.expired"} {
			s := act{
				cluster: containers + ", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
				topics:  events + "  - {name: copies, partitions: 2, replication_factor: 3}\n",
				producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B}\n" +
					"  - {name: g, transactions: {every: 8 s}, config: {transaction.timeout.ms: 3000}}\n",
				consumers: fmt.Sprintf("  - {group: g, topics: [events], members: 1, forward: copies, delivery: %s, client: %s, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}\n",
					delivery, client),
				duration: "15 s", drain: "15 s",
			}.set(t)
			o := s.run(0)
			name := client + ", " + delivery
			copies, _ := visibleCopies(&s.runner.world)
			within(t, name+": committed copies", float64(len(copies)), 0, 0)
			within(t, name+": "+end, o.value(end), o.value("records.generated"), o.value("records.generated"))
			if s.runner.world.cluster.consumers.members[0].failed {
				t.Errorf("%s: the consumer has stopped", name)
			}
		}
	}
}

// TestPollThatOutlastsTheTransaction: 100 records of 50 ms take longer than the transaction may be open.
func TestPollThatOutlastsTheTransaction(t *testing.T) {
	t.Parallel()
	o := act{
		cluster: containers + ", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
		topics:  events + "  - {name: copies, partitions: 1, replication_factor: 3}\n",
		producers: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B}\n" +
			"  - {name: g, config: {transaction.timeout.ms: 2000}}\n",
		consumers: "  - {group: g, topics: [events], members: 1, forward: copies, delivery: exactly_once, client: java, processing: {time: 50 ms}, config: {max.poll.records: 100}}\n",
	}.set(t).run(0)
	if !slices.ContainsFunc(o.rep.Warnings, func(w string) bool { return strings.Contains(w, "longer than transaction.timeout.ms") }) {
		t.Errorf("no warning names the timeout: %q", o.rep.Warnings)
	}
}
