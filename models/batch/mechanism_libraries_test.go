package batch

import (
	"fmt"
	"strings"
	"testing"
)

// In these tests, broker 1 leads one of three partitions, each of which receives 20 records/s. It fails after 3 s.
// A crashed or paused broker is replaced 7 to 10 s later.
func TestLibrariesFollowTheirRetryRules(t *testing.T) {
	const (
		keys    = "keys: {count: 10000, skew: 0}"
		expired = "records.lost.expired"
		crash   = "broker_crash"
	)
	for _, c := range []struct {
		why, producer, fault, metric string
		low, high                    float64
	}{
		{"Sarama fails all but the last 0.7 s until the election", "client: sarama", crash, expired, 100, 230},
		{
			"with acks=all, its lookup waits behind a stalled write",
			"client: sarama, config: {acks: all}",
			crash,
			expired,
			0,
			10,
		},
		{
			"kafka-go fails one batch of 1 s in its ten attempts",
			"client: kafka-go, config: {acks: 1}",
			crash,
			expired,
			10,
			40,
		},
		{
			"each other leader times out once, and appends 1 s again",
			"client: kafka-go, config: {acks: all}",
			crash,
			"records.duplicated.produced",
			30,
			52,
		},
		{
			"with acks=0 it writes one batch to the closed connection",
			"client: kafka-go",
			crash,
			"records.lost.unconfirmed",
			10,
			32,
		},
		{
			"it notices a clean shutdown only at its next refresh",
			"client: kafka-go",
			"broker_stop",
			"records.lost.unconfirmed",
			10,
			140,
		},
		{
			"KafkaJS gives up after 0.9 s of backoff",
			"client: kafkajs, config: {acks: 1, retries: 2}, " + keys,
			crash,
			expired,
			100,
			230,
		},
		{
			"without keys, one of nine sends meets the leader twice more",
			"client: kafkajs, config: {acks: 1, retries: 2}",
			crash,
			expired,
			1,
			45,
		},
		{
			"a send that times out picks again too",
			"client: kafkajs, config: {acks: 1, retries: 2, requestTimeout: 1000}",
			"machine_loss",
			expired,
			1,
			70,
		},
		{
			"with acks=all, its lookup waits behind a stalled write",
			"client: kafkajs, config: {retries: 2}, " + keys,
			crash,
			expired,
			0,
			3,
		},
		{
			"kafka-python looks again at its attempt after 12.75 s",
			"client: kafka-python, config: {acks: 1}",
			crash,
			"produce.stall",
			10.2,
			15.3,
		},
		{
			"a refused connection uses up none of its retries",
			"client: kafka-python, client_version: 2.0.2",
			crash,
			expired,
			0,
			2,
		},
		{"aiokafka looks again every 100 ms", "client: aiokafka", crash, "produce.stall", 7, 10.4},
	} {
		t.Run(c.why, func(t *testing.T) {
			t.Parallel()
			r := testScenario{
				topicsYAML: "  - {name: events, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]], " +
					"config: {min.insync.replicas: 2}}\n",
				producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: 60/s, record_size: 200 B, %s}\n",
					c.producer),
				faultsYAML: fmt.Sprintf("  - {at: 3 s, kind: %s, target: broker 1}\n", c.fault), duration: "20 s",
			}.newRunner(t).run(0)
			assertBetween(t, c.metric, r.metricValue(c.metric), c.low, c.high)
		})
	}
}

// A paused leader acknowledges and loses the records that have waited for it. They are a third of
// the 300 records that are sent meanwhile, or 1/3 + 2/3 × 1/3 if a record picks again unless its
// partition has an open batch.
func TestKafkaPython3FavoursStalledPartition(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version   string
		low, high float64
	}{{"2.3", 70, 130}, {"3.0", 135, 205}} {
		r := testScenario{
			topicsYAML: "  - {name: events, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}\n",
			producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: 20/s, record_size: 200 B, "+
				"client: kafka-python, client_version: %q, config: {acks: 1}}\n",
				c.version),
			faultsYAML: "  - {at: 1 s, kind: broker_pause, target: broker 1, duration: 15 s}\n", duration: "17 s",
		}.newRunner(t).run(0)
		assertBetween(t, "records lost by version "+c.version, r.metricValue("records.lost.acked"), c.low, c.high)
	}
}

// Broker 1 responds after 4.8 s. Only the requests that were sent in the first 0.8 s of its pause
// time out, which is about 4 in 10 of those for its 40 partitions. Each partition gets a record
// every 2 s.
func TestKafkaGoRequestsTimeOutSeparately(t *testing.T) {
	t.Parallel()
	r := testScenario{
		topicsYAML: "  - {name: events, assignment: [" + strings.Repeat("[1, 2, 3], ", 39) + "[1, 2, 3]]}\n",
		producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 200 B, client: kafka-go,\n" +
			"     config: {acks: 1, BatchTimeout: 1ms, WriteTimeout: 4s, MaxAttempts: 1}}\n",
		faultsYAML: "  - {at: 1 s, kind: broker_pause, target: broker 1, duration: 4.8 s}\n", duration: "4 s",
	}.newRunner(t).run(0)
	assertBetween(t, "failed records", r.metricValue("records.lost.expired")+r.metricValue("records.phantom"), 6, 28)
}

// The producer sends 10 records/s to its only broker. A metadata request writes all earlier records, unless the
// connection was closed as idle after 540 s.
func TestKafkaPython2WritesAcksZeroOnlyWithMetadataRequests(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version, duration string
		maxAgeSeconds     int
		low, high         float64 // the fraction of the records that is lost
	}{
		{"2.3.3", "20 s", 300, 1, 1},
		{"2.3.3", "20 s", 2, 0, 0.2},
		{"2.3.3", "600 s", 590, 0.88, 0.99},
		{"2.0.2", "20 s", 300, 0, 0},
		{"3.0", "20 s", 300, 0, 0},
	} {
		r := testScenario{
			clusterYAML: "brokers: 1, controllers: 1",
			topicsYAML:  "  - {name: events, assignment: [[1]]}\n",
			producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: 10/s, record_size: 10 KiB, "+
				"client: kafka-python, client_version: %q, config: {acks: 0, metadata_max_age_ms: %d}}\n",
				c.version, 1000*c.maxAgeSeconds),
			duration: c.duration,
		}.newRunner(t).run(0)
		lost := r.metricValue("records.lost.unconfirmed") / r.metricValue("records.generated")
		assertBetween(t, fmt.Sprintf("loss of %+v", c), lost, c.low, c.high)
	}
}

// The only broker is also the coordinator, and gets records once a second. Its fetches therefore return two or three
// times per second, and each lets two partitions commit one record. That is 40 to 60 of about 400 records. Of about
// 2,000 records, all but the two channels of 256 and the last second's 200 are processed.
func TestSaramaCommitsWaitForFetches(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		commit    string
		rate      int
		low, high float64 // the fraction of the records that is processed
	}{
		{"after_each_poll", 40, 0.08, 0.2},
		{"before_processing", 40, 0.08, 0.2},
		{"after_each_poll", 200, 0.6, 0.9},
		{"after_processing", 40, 0.85, 1},
	} {
		r := testScenario{
			clusterYAML: "brokers: 1, controllers: 1, config: {offsets.topic.replication.factor: 1}",
			topicsYAML:  "  - {name: events, assignment: [[1], [1]]}\n",
			producersYAML: fmt.Sprintf("  - {name: p, topic: events, rate: %d/s, record_size: 100 B, "+
				"keys: {count: 10000, skew: 0}, config: {linger.ms: 1000}}\n", c.rate),
			consumersYAML: fmt.Sprintf("  - {group: g, topics: [events], members: 1, client: sarama, "+
				"processing: 0.1 ms, commit: %s}\n", c.commit),
			duration: "10 s", drainTime: "1 s",
		}.newRunner(t).run(0)
		processed := r.metricValue("records.delivered") / r.metricValue("records.generated")
		assertBetween(t, fmt.Sprintf("progress of %+v", c), processed, c.low, c.high)
		assertBetween(t, "skipped records", r.metricValue("records.lost.skipped"), 0, 0)
	}
}

// A record arrives every 20 ms and ends a fetch, which lets each of six partitions commit once. A round of their calls
// takes 36 ms, so a fetch always ends within it, and only the processing limits the drain of a backlog. After 10 s
// without a consumer, that takes at least 500 / (1 / 6 ms - 50/s) = 4.3 s. A commit that takes 10 ms must be paid once
// per round, which gives 6.2 s. Once per record would give 40 s.
func TestSaramaPartitionsCommitConcurrently(t *testing.T) {
	t.Parallel()
	r := testScenario{
		clusterYAML: "brokers: 1, controllers: 1, config: {offsets.topic.replication.factor: 1}",
		topicsYAML:  "  - {name: events, partitions: 6, replication_factor: 1}\n",
		producersYAML: "  - {name: p, topic: events, rate: 50/s, arrivals: even, record_size: 100 B, " +
			"keys: {count: 10000, skew: 0}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, client: sarama, processing: 6 ms, " +
			"commit: after_each_poll, config: {session.timeout.ms: 30000}}\n",
		faultsYAML: "  - {at: 1 s, kind: consumer_pause, target: member 1 of g, duration: 10 s}\n" +
			"  - {at: 1 s, kind: network_delay, between: [[broker 1], [clients]], delay: 4 ms, duration: 30 s}\n",
		duration: "19 s", drainTime: "1 s",
	}.newRunner(t).run(0)
	left := r.metricValue("records.generated") - r.metricValue("records.delivered")
	assertBetween(t, "records left 8 s after the pause, at most two rounds", left, 0, 12)
}

// A pause leaves a backlog of 1,400 records in batches of 15, and the broker then runs for only 100 ms. In Python, a
// batch takes 0.8 ms + 15 × 30 µs. kafka-python adds 15.6 kB × 133 ns = 2.1 ms, and aiokafka 1,350 × 24 µs = 32 ms.
// The tolerance of two batches covers the requests in flight at either end.
func TestInterpreterLimitsHowFastABacklogIsSent(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		client  string
		records float64
	}{
		{"java", 1400},
		{"kafka-python", 15 * 100 / 3.35},
		{`kafka-python, client_version: "2.3.3"`, 15 * 100 / 3.35},
		{"aiokafka", 15 * 100 / 33.25},
	} {
		r := testScenario{
			clusterYAML: "brokers: 1, controllers: 1, config: {broker.session.timeout.ms: 30000}",
			topicsYAML:  "  - {name: events, assignment: [[1]]}\n",
			producersYAML: "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 1 KiB, client: " +
				c.client + "}\n",
			faultsYAML: "  - {at: 1 s, kind: broker_pause, target: broker 1, duration: 14 s}\n" +
				"  - {at: 15.1 s, kind: broker_pause, target: broker 1, duration: 10 s}\n",
			duration: "16 s", drainTime: "1 s",
		}.newRunner(t).run(0)
		const beforePause = 100
		assertBetween(t, "records of "+c.client, r.metricValue("records.acked")-beforePause, c.records-30, c.records+30)
	}
}

// The checksum of 100 kB takes 13.3 ms, and the batch 0.83 ms. The shorter round trip overlaps both.
func TestInterpreterLimitsASynchronousProducer(t *testing.T) {
	t.Parallel()
	r := testScenario{
		producersYAML: "  - {name: p, topic: events, arrivals: after_ack, record_size: 100 KB, client: kafka-python}\n",
		duration:      "2 s",
	}.newRunner(t).run(0)
	const want = 2000 / 14.13
	assertBetween(t, "records, within the sends at either end", r.metricValue("records.acked"), want-3, want+3)
}

// If markers take over 100 ms, the leader rejects the next transaction's first batch, and franz-go waits for metadata.
// After a second rejection, that takes the rest of metadata_min_age.
func TestSlowMarkersStallFranzGoUntilMetadataRefresh(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		minAge    string
		low, high float64
	}{{"5 s", 3, 5.5}, {"100 ms", 0.1, 2}} {
		r := testScenario{
			producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, client: franz-go, " +
				"transactions: {every: 100 ms}, client_options: {metadata_min_age: " + c.minAge + "}}\n",
			faultsYAML: "  - {at: 2 s, kind: network_delay, between: [[broker 1], [broker 2]], delay: 150 ms, " +
				"duration: 4 s}\n",
			duration: "10 s",
		}.newRunner(t).run(0)
		assertBetween(t, "stall with "+c.minAge, r.metricValue("produce.stall"), c.low, c.high)
	}
}

// BenchmarkLibraryOverhead reports the cost of a record relative to a Java producer with the same
// acks, and for librdkafka also to a Java consumer. x-java-linger-0 is for the libraries that do
// not linger and so send more requests.
func BenchmarkLibraryOverhead(b *testing.B) {
	const keys = ", keys: {count: 10000}"
	loads := [][2]string{
		{"no keys", "2000/s"},
		{"keys", "2000/s" + keys},
		{"no keys at high rate", "20000/s"},
		{"keys at high rate", "20000/s" + keys},
	}
	for _, client := range []string{"librdkafka", "sarama", "kafka-go", "kafkajs", "kafka-python", "aiokafka"} {
		for _, load := range loads {
			b.Run(client+"/"+load[0], func(b *testing.B) {
				java := strings.Replace(steadyScenario, "2000/s", load[1], 1)
				other := strings.Replace(java, "client: java, config: {acks: all, linger.ms: 5}",
					"client: "+client+", config: {acks: all}", 1)
				if client == "librdkafka" {
					other = strings.ReplaceAll(java, "client: java", "client: "+client)
				}
				ratio := relativeRunTime(b, java, other) // It resets the metrics.
				if mustParse(b, other).Producers[0].Config.Linger == 0 {
					b.ReportMetric(relativeRunTime(b, strings.Replace(java, "linger.ms: 5", "linger.ms: 0", 1), other),
						"x-java-linger-0")
				}
				b.ReportMetric(ratio, "x-java")
			})
		}
	}
}
