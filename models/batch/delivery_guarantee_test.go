package batch

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/kafka"
)

// randomForwardingScenario returns a scenario in which a consumer group forwards records to another
// topic while consumers and brokers are crashed, stopped and paused at random. No fault destroys
// written data, so any loss or duplicate is caused by the group. Java producers allow only one
// request in flight, because with more a new leader may reject batches permanently (KAFKA-14359).
func randomForwardingScenario(seed uint64, delivery string) testScenario {
	b := builder.New(seed, "deliveries", "faults")
	for range 1 + b.IntN(4) {
		lasts := 4 + b.IntN(15)
		b.Itemf("{at: %d ms, kind: %s, duration: %d s}", 3000+b.IntN(25000), b.Pick(
			fmt.Sprintf("consumer_crash, target: member %d of g", 1+b.IntN(3)),
			fmt.Sprintf("consumer_pause, target: member %d of g", 1+b.IntN(3)),
			fmt.Sprintf("consumer_stop, target: member %d of g", 1+b.IntN(3)),
			fmt.Sprintf("broker_crash, target: broker %d", 1+b.IntN(3)),
			fmt.Sprintf("broker_stop, target: broker %d", 1+b.IntN(3)),
			fmt.Sprintf("broker_pause, target: broker %d", 1+b.IntN(3)),
		), lasts)
	}
	client := b.Pick("java", "java", "franz-go")
	one := "max.in.flight.requests.per.connection: 1, "
	writes := one
	if client == "franz-go" { // Omit the max.in.flight limit, because franz-go has no such setting.
		writes = ""
	}
	return testScenario{
		topicsYAML: "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n" +
			"  - {name: copies, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		producersYAML: "  - {name: p, topic: events, rate: 100/s, record_size: 100 B, config: {" + one +
			"linger.ms: 5}}\n" +
			fmt.Sprintf("  - {name: g, config: {%stransaction.timeout.ms: %s}}\n",
				writes, b.Pick("2000", "10000", "60000")),
		consumersYAML: fmt.Sprintf("  - {group: g, topics: [events], members: 3, forward: copies, delivery: %s, "+
			"client: %s, protocol: %s, processing: {time: %s}, config: {session.timeout.ms: 6000, "+
			"auto.offset.reset: earliest}}\n",
			delivery, client, b.Pick("eager", "cooperative"), b.Pick("0.1 ms", "5 ms")),
		faultsYAML: b.YAML(), drainTime: "4 min",
	}
}

// committedCopyCounts returns how many forwarded copies of each source record a read_committed
// consumer would see, and the highest such count.
func committedCopyCounts(w *world) (copies map[recordID]int, maxCopies int) {
	copies = make(map[recordID]int)
	topic := &w.topology.topics[1]
	for p := range topic.partitionCount {
		for _, e := range w.finalLog(topic.firstPartition + kafka.PartitionID(p)).entries {
			b := &w.cluster.batches[e.batch]
			if b.aborted || w.cluster.transactions.containsBatch(b) {
				continue
			}
			for r := b.firstRecord; r >= 0; r = w.cluster.records[r].nextInBatch {
				original := w.cluster.lineage.originalOf(r)
				copies[original]++
				maxCopies = max(maxCopies, copies[original])
			}
		}
	}
	return copies, maxCopies
}

// checkDeliveryGuarantee runs the random fault scenario generated from seed and checks the given
// delivery guarantee. It returns the highest number of forwarded copies of one record, and the
// number of records without a copy.
func checkDeliveryGuarantee(t *testing.T, seed uint64, delivery string) (maxCopies, missing int) {
	t.Helper()
	a := randomForwardingScenario(seed, delivery)
	s := a.newRunner(t)
	o := s.run(0)
	copies, maxCopies := committedCopyCounts(&s.runner.world)
	missing = int(o.metricValue("records.generated")) - len(copies)
	if (delivery != "at_least_once" && (maxCopies > 1 || !(o.metricValue("records.duplicated.consumed") <= 0))) ||
		(delivery != "at_most_once" && missing > 0) {
		t.Errorf("seed %d: %d records have no copy, one has %d, %v were processed twice\n%s",
			seed, missing, maxCopies, o.metricValue("records.duplicated.consumed"), a.yaml())
	}
	return maxCopies, missing
}

// TestDeliveryGuaranteeRegressionSeeds reruns the seeds with which long random testing found bugs.
func TestDeliveryGuaranteeRegressionSeeds(t *testing.T) {
	t.Parallel()
	checkDeliveryGuarantee(t, 563, "exactly_once") // In this seed, a batch is appended during a leader change.
	// In this seed, a replaced group coordinator still holds JoinGroup requests.
	checkDeliveryGuarantee(t, 114, "exactly_once")
	// In this seed, the last transaction is aborted, so the run must not end yet.
	checkDeliveryGuarantee(t, 532, "exactly_once")
	// In this seed, one response fails several batches of a fenced franz-go producer.
	checkDeliveryGuarantee(t, 1592, "exactly_once")
	// In this seed, a partition revocation completes within the poll that started it.
	checkDeliveryGuarantee(t, 1799, "exactly_once")
	checkDeliveryGuarantee(t, 1761, "at_most_once") // In this seed, an offset commit overtakes the previous one.
}

// TestReplacedCoordinatorRejectsPendingJoins pauses the coordinator during a rebalance until it is
// replaced. When it resumes, it must answer pending JoinGroup requests with NOT_COORDINATOR, so
// that consumers do not wait for their request timeout of 305 s.
func TestReplacedCoordinatorRejectsPendingJoins(t *testing.T) {
	t.Parallel()
	a := testScenario{
		producersYAML: "  - {name: app, topic: events, rate: 20/s, record_size: 100 B}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 3, client: java, processing: {time: 1 ms}, " +
			"config: {session.timeout.ms: 20000}}\n",
	}
	coordinator := runWorldUntil(t, a.yaml(), time.Second).cluster.consumers.groups[0].coordinator
	a.faultsYAML = "  - {at: 4 s, kind: consumer_crash, target: member 3 of g}\n  - {at: 5 s, kind: consumer_stop, " +
		"target: member 2 of g}\n" +
		fmt.Sprintf("  - {at: 10 s, kind: broker_pause, target: broker %d, duration: 15 s}\n", coordinator+1)
	o := a.newRunner(t).run(0)
	assertBetween(t, "records still waiting when the stall ends", o.metricValue("records.in_flight_at_end"), 0, 0)
}

// TestDelayedCommitDoesNotOverwriteNewerOffset checks that a consumer's commits take effect in the
// order in which it sent them.
func TestDelayedCommitDoesNotOverwriteNewerOffset(t *testing.T) {
	t.Parallel()
	w := runWorldUntil(t, testScenario{
		producersYAML: "  - {name: app, topic: events, rate: 20/s, record_size: 100 B}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, client: java, processing: {time: 1 ms}}\n",
	}.yaml(), time.Second)
	from := w.cluster.consumers.members[0].node
	earlier := message{
		from:          from,
		requestNumber: w.net.lastRequestID + 1,
		partitions:    []partitionData{{groupPartition: 0, fromOffset: 10}, {groupPartition: 1, fromOffset: 7}},
	}
	w.servers.preserveOffsetCommitOrder(&message{
		from:          from,
		requestNumber: w.net.lastRequestID + 2,
		partitions:    []partitionData{{groupPartition: 0, fromOffset: 20}},
	})
	w.servers.preserveOffsetCommitOrder(&earlier)
	if a, b := earlier.partitions[0].fromOffset, earlier.partitions[1].fromOffset; a != 20 || b != 7 {
		t.Errorf("the overtaken commit writes offsets %d and %d, want 20 and 7", a, b)
	}
}

// TestDeliveryGuaranteesHoldUnderRandomFaults checks that exactly_once produces one committed copy
// of each record, at_least_once loses none, and at_most_once duplicates none.
func TestDeliveryGuaranteesHoldUnderRandomFaults(t *testing.T) {
	for _, delivery := range []string{"exactly_once", "at_least_once", "at_most_once"} {
		t.Run(delivery, func(t *testing.T) {
			duplicated := 0
			lost := 0
			for _, seed := range effort.Seeds(t, effort.Counts{Quick: 15}) {
				maxCopies, missing := checkDeliveryGuarantee(t, uint64(seed), delivery)
				if maxCopies > 1 {
					duplicated++
				}
				if missing > 0 {
					lost++
				}
			}
			if !effort.IsMeasuring() &&
				((delivery == "at_least_once" && duplicated == 0) || (delivery == "at_most_once" && lost == 0)) {
				t.Errorf("of %s no run doubled (%d) or lost (%d) anything", delivery, duplicated, lost)
			}
		})
	}
}

// TestAtMostOnceSurvivesCooperativeRebalance checks that a consumer with a backlog takes over a
// dead consumer's partitions, even though it keeps polling during the rebalance and cannot commit
// then.
func TestAtMostOnceSurvivesCooperativeRebalance(t *testing.T) {
	t.Parallel()
	for _, client := range []string{"java", "franz-go"} {
		o := testScenario{
			producersYAML: "  - {name: app, topic: events, rate: 220/s, record_size: 100 B, keys: {count: 1000}}\n",
			consumersYAML: "  - {group: readers, topics: [events], members: 2, protocol: cooperative, " +
				"delivery: at_most_once, client: " + client +
				", processing: {time: 10 ms}, config: {max.poll.records: 50, session.timeout.ms: 6000, " +
				"heartbeat.interval.ms: 1000}}\n",
			faultsYAML: "  - {at: 8 s, kind: consumer_crash, target: member 2 of readers}\n", duration: "20 s",
		}.newRunner(t).run(0)
		assertBetween(t, client+": records still waiting when the stall ends",
			o.metricValue("records.in_flight_at_end"), 0, 0)
		assertBetween(t, client+": records processed twice", o.metricValue("records.duplicated.consumed"), 0, 0)
	}
}
