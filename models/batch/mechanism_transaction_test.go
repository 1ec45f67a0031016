package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// longestConsumerStalls runs a scenario with a transactional and a plain producer. It returns the
// longest time without progress for a read_committed and a read_uncommitted consumer, in that
// order.
func longestConsumerStalls(t *testing.T, a testScenario) (longest [2]time.Duration, o runResult) {
	t.Helper()
	a.topicsYAML = defaultTopic
	a.producersYAML = "  - {name: dies, topic: events, rate: 100/s, record_size: 100 B, client: java, " +
		"config: {transactional.id: a, transaction.timeout.ms: 10000}}\n" +
		"  - {name: other, topic: events, rate: 100/s, record_size: 100 B, client: java}\n"
	a.consumersYAML = "  - {group: committed, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
		"client: java, config: {isolation.level: read_committed}}\n" +
		"  - {group: all, topics: [events], members: 1, processing: {time: 0.1 ms}, client: java}\n"
	s := a.newRunner(t)
	last := [2]time.Duration{}
	at := [2]int64{}
	o = s.runWithHook(0, func(w *world, e *sim.Event) {
		for g := range longest {
			if n := int64(w.cluster.consumers.groups[g].processedOffsets[0]); n > at[g] {
				if at[g] > 0 {
					longest[g] = max(longest[g], scenarioTime(e.At)-last[g])
				}
				at[g] = n
				last[g] = scenarioTime(e.At)
			}
		}
	})
	return longest, o
}

// TestOpenTransactionBlocksReadCommittedConsumers kills a transactional producer. read_committed
// consumers stall, even for other producers' records, until one of the coordinator's periodic
// checks finds that transaction.timeout.ms has expired. A leader change in between makes no
// difference. Only the open transaction's records are lost.
func TestOpenTransactionBlocksReadCommittedConsumers(t *testing.T) {
	for _, a := range []struct{ name, faults string }{
		{"its leader stays", ""},
		{"its leader dies too", "  - {at: 8 s, kind: broker_stop, target: broker 1}\n"},
	} {
		t.Run(a.name, func(t *testing.T) {
			waits, o := longestConsumerStalls(t, testScenario{
				clusterYAML: defaultCluster +
					", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 2000}",
				faultsYAML: "  - {at: 5060 ms, kind: producer_crash, target: producer dies}\n" + a.faults,
			})
			// Expect read_committed consumers to stall for about the 10 s transaction timeout. The
			// transaction began up to 100 ms before its producer died. The coordinator's next check
			// adds up to 2 s, and the consumer's fetch adds its latency.
			assertBetween(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 9.9, 12.2)
			assertBetween(t, "the wait of who reads everything, in s,", waits[1].Seconds(), 0, 5)
			if o.metricValue("records.in_flight_at_end") != 0 || o.metricValue("records.lost.acked") != 0 ||
				o.metricValue("records.lost.skipped") != 0 {
				t.Errorf(
					"%v records are in flight at the end, %v acknowledged ones are lost, %v were skipped; want none",
					o.metricValue("records.in_flight_at_end"), o.metricValue("records.lost.acked"),
					o.metricValue("records.lost.skipped"),
				)
			}
		})
	}
}

// TestRestartedProducerAbortsOpenTransaction checks that a producer that restarts with the same
// transactional.id aborts the transaction that it left open.
func TestRestartedProducerAbortsOpenTransaction(t *testing.T) {
	waits, _ := longestConsumerStalls(t, testScenario{
		faultsYAML: "  - {at: 5060 ms, kind: producer_crash, target: producer dies, duration: 3 s}\n",
	})
	assertBetween(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 2.9, 3.2)
}

// TestReadCommittedLagsByOneTransaction checks that without faults, read_committed consumers wait
// no longer than one transaction.
func TestReadCommittedLagsByOneTransaction(t *testing.T) {
	waits, _ := longestConsumerStalls(t, testScenario{})
	assertBetween(t, "the wait of who reads what is committed, in s,", waits[0].Seconds(), 0.05, 0.25)
	assertBetween(t, "the wait of who reads everything, in s,", waits[1].Seconds(), 0, 0.2)
}

// TestTransactionsStallWhileStateLogIsUnavailable checks that transactional producers stall while
// the transaction state log cannot commit. That lasts until a dead replica leaves the ISR, or until
// it returns if transaction.state.log.min.isr requires it. Non-transactional producers are
// unaffected.
func TestTransactionsStallWhileStateLogIsUnavailable(t *testing.T) {
	for _, x := range []struct {
		name, minISR, transactions string
		// expected range of the longest produce latency, in seconds (the outage lasts 20 s, and fencing takes 9 s)
		low, high float64
	}{
		{"without transactions", "2", "", 0, 1},
		{"two replicas are enough", "2", "transactions: {every: 50 ms}, ", 7, 14},
		{"all three are needed", "3", "transactions: {every: 50 ms}, ", 19, 30},
	} {
		o := testScenario{
			clusterYAML: defaultCluster + ", config: {transaction.state.log.min.isr: " + x.minISR + "}",
			topicsYAML:  "  - {name: events, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}\n",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, " + x.transactions +
				"client: java}\n",
			faultsYAML: "  - {at: 5 s, kind: broker_crash, target: broker 3, duration: 20 s}\n",
		}.newRunner(t).run(0)
		latency := o.mustMaxOfDistribution("produce.latency")
		assertBetween(t, x.name+": the longest wait of a record, in s,", float64(latency)/1e9, x.low, x.high)
		if lost := o.metricValue("records.lost.expired"); !(lost <= 0) {
			t.Errorf("%s: %v records are lost", x.name, lost)
		}
	}
}

// TestCoordinatorWriteLatencyMatchesReplicationLatency compares two replication latencies. The
// latency of a record written by a coordinator is only estimated. It must match the latency of
// producer records, whose replication is simulated request by request.
func TestCoordinatorWriteLatencyMatchesReplicationLatency(t *testing.T) {
	mean := func(acks string) float64 {
		o := testScenario{
			producersYAML: fmt.Sprintf(
				"  - {name: p, topic: events, rate: 100/s, record_size: 100 B, config: {acks: %s, linger.ms: 0}}\n",
				acks,
			),
		}.newRunner(t).run(0)
		return o.metricObservation("produce.latency").Distribution.Mean() / 1e6
	}
	w := runWorldUntil(t,
		testScenario{producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B}\n"}.yaml(),
		time.Second)
	drawn := make([]float64, 3000)
	for i := range drawn {
		drawn[i] = float64(w.servers.drawReplicationDelay(replicaAt(w, 0, 1))) / 1e6
	}
	want := mean("all") - mean("1")
	assertBetween(t, "ms until a coordinator's record is committed", average(drawn), 0.7*want, 1.3*want)
}

// TestTimedOutTransactionLosesItsRecords checks that a transaction that would stay open for 8 s is
// aborted after 3 to 4 s. Its records count as lost for read_committed consumers and for topics
// without consumers, and as delivered for read_uncommitted consumers.
func TestTimedOutTransactionLosesItsRecords(t *testing.T) {
	t.Parallel()
	const reader = "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms}, " +
		"config: {isolation.level: %s}}\n"
	for _, client := range []string{"java", "franz-go"} {
		for _, x := range []struct {
			name, every, consumers string
			low, high              float64 // expected fraction of lost records
		}{
			{"read_committed", "8 s", fmt.Sprintf(reader, "read_committed"), 1, 1},
			{"no consumer", "8 s", "", 1, 1},
			// A read_uncommitted consumer misses only the few records that are rejected because
			// they were sent before the producer learned of an abort.
			{"read_uncommitted", "8 s", fmt.Sprintf(reader, "read_uncommitted"), 0.001, 0.02},
			{"in time", "2 s", fmt.Sprintf(reader, "read_committed"), 0, 0},
		} {
			o := testScenario{
				clusterYAML: defaultCluster +
					", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
				producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: 100/s, record_size: 100 B, "+
					"client: %s, transactions: {every: %s}, config: {transaction.timeout.ms: 3000}}\n",
					client, x.every),
				consumersYAML: x.consumers,
			}.newRunner(t).run(0)
			name, lost := client+", "+x.name, o.metricValue("records.lost.expired")
			assertBetween(t, name+": the share of records that is lost", lost/o.metricValue("records.generated"), x.low,
				x.high)
			assertBetween(t, name+": records neither lost nor delivered",
				o.metricValue("records.generated")-lost-o.metricValue("records.delivered"), 0, 0)
			assertBetween(t, name+": phantom records", o.metricValue("records.phantom"), 0, 0)
		}
	}
}

// TestForwardingConsumerWithTimedOutTransactions checks a group whose transactions always time out.
// With exactly-once, it rereads its input forever, so the records stay in flight. With
// at-least-once, it has committed its offsets, so the records are lost.
func TestForwardingConsumerWithTimedOutTransactions(t *testing.T) {
	t.Parallel()
	for _, client := range []string{"java", "franz-go"} {
		for delivery, end := range map[string]string{
			"exactly_once": "records.in_flight_at_end", "at_least_once": "records.lost.expired",
		} {
			s := testScenario{
				clusterYAML: defaultCluster +
					", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
				topicsYAML: defaultTopic + "  - {name: copies, partitions: 2, replication_factor: 3}\n",
				producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B}\n" +
					"  - {name: g, transactions: {every: 8 s}, config: {transaction.timeout.ms: 3000}}\n",
				consumersYAML: fmt.Sprintf("  - {group: g, topics: [events], members: 1, forward: copies, "+
					"delivery: %s, client: %s, processing: {time: 0.1 ms}, config: {auto.offset.reset: earliest}}\n",
					delivery, client),
				duration: "15 s", drainTime: "15 s",
			}.newRunner(t)
			o := s.run(0)
			name := client + ", " + delivery
			copies, _ := committedCopyCounts(&s.runner.world)
			assertBetween(t, name+": committed copies", float64(len(copies)), 0, 0)
			assertBetween(t, name+": "+end, o.metricValue(end), o.metricValue("records.generated"),
				o.metricValue("records.generated"))
			if s.runner.world.cluster.consumers.members[0].hasForwardingFailed {
				t.Errorf("%s: the consumer has stopped", name)
			}
		}
	}
}

// TestPollLongerThanTransactionTimeoutWarns checks the warning for a poll, here 100 records of 50
// ms each, that takes longer than transaction.timeout.ms.
func TestPollLongerThanTransactionTimeoutWarns(t *testing.T) {
	t.Parallel()
	o := testScenario{
		clusterYAML: defaultCluster + ", config: {transaction.abort.timed.out.transaction.cleanup.interval.ms: 1000}",
		topicsYAML:  defaultTopic + "  - {name: copies, partitions: 1, replication_factor: 3}\n",
		producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B}\n" +
			"  - {name: g, config: {transaction.timeout.ms: 2000}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, forward: copies, delivery: exactly_once, " +
			"client: java, processing: {time: 50 ms}, config: {max.poll.records: 100}}\n",
	}.newRunner(t).run(0)
	if diag.Index(o.result.TypedWarnings, diag.TransactionTimedOut) < 0 {
		t.Errorf("no warning names the timeout: %q", o.result.TypedWarnings)
	}
}
