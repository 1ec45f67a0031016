package batch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// librdkafkaProducer returns a producer of 100 evenly spaced records per second.
func librdkafkaProducer(config string) string {
	return "  - {name: p, topic: events, rate: 100/s, arrivals: even, record_size: 1 KB, client: librdkafka, " +
		"config: {" + config + "}}\n"
}

func (r runResult) maxSeconds(distribution string) float64 {
	longest := r.mustMaxOfDistribution(distribution)
	return time.Duration(longest).Seconds()
}

// Two scans add up to 2 s to the timeout, the retry backoff 0.12 s, and the histogram 1 %.
func TestLibrdkafkaWaitsForSocketTimeout(t *testing.T) {
	for config, timeout := range map[string]float64{
		"":                         60,
		"request.timeout.ms: 5000": 60,
		"socket.timeout.ms: 15000": 15,
		"socket.timeout.ms: 15000, enable.idempotence: true": 15,
		// The fenced broker leaves the metadata after 7 to 10 s.
		"topic.metadata.refresh.interval.ms: 1000": 9.5,
	} {
		r := testScenario{
			producersYAML: librdkafkaProducer(config),
			duration:      "10 s",
			drainTime:     "70 s",
			faultsYAML:    "  - {at: 5 s, kind: machine_loss, target: broker 1}\n",
		}.newRunner(t).run(0)
		assertBetween(t, "longest latency with "+config, r.maxSeconds("produce.latency"), timeout-2.5, timeout+2.8)
		assertBetween(t, "lost records with "+config, r.metricValue("records.lost.expired"), 0, 0)
	}
}

// The leader is paused for 5 s, which is too short for a failover, while 500 records arrive.
func TestLibrdkafkaQueueLimitsAndExpiry(t *testing.T) {
	for _, c := range []struct {
		config, metric string
		low, high      float64
	}{
		{"queue.buffering.max.messages: 200", "records.lost.buffer", 298, 305},
		{"queue.buffering.max.kbytes: 100", "records.lost.buffer", 396, 403}, // 102 records fit.
		{"queue.buffering.max.messages: 0", "records.lost.buffer", 0, 0},
		{"message.timeout.ms: 2000", "records.lost.expired", 195, 305}, // 3 s of records, less up to one scan
		{"message.timeout.ms: 0", "records.lost.expired", 0, 0},
	} {
		r := testScenario{
			producersYAML: librdkafkaProducer(c.config),
			duration:      "10 s",
			faultsYAML:    "  - {at: 2 s, kind: broker_pause, target: broker 1, duration: 5 s}\n",
		}.newRunner(t).run(0)
		assertBetween(t, c.metric+" with "+c.config, r.metricValue(c.metric), c.low, c.high)
	}
}

// A paused follower makes a request time out after the leader has appended it.
func TestLibrdkafkaRetriesDuplicateUnlessIdempotent(t *testing.T) {
	for config, want := range map[string]bool{"": true, ", enable.idempotence: true": false} {
		r := testScenario{
			producersYAML: librdkafkaProducer("request.timeout.ms: 1000" + config),
			duration:      "8 s",
			faultsYAML:    "  - {at: 2 s, kind: broker_pause, target: broker 2, duration: 4 s}\n",
		}.newRunner(t).run(0)
		if got := r.metricValue("records.duplicated.produced"); got > 0 != want {
			t.Errorf("%v duplicates with %q", got, config)
		}
	}
}

func TestLibrdkafkaSendsOnePartitionPerRequest(t *testing.T) {
	for client, want := range map[string]bool{"librdkafka": false, "java": true} {
		isMixed := false
		testScenario{
			topicsYAML: "  - {name: events, partitions: 12, replication_factor: 3}\n", duration: "2 s",
			producersYAML: "  - {name: p, topic: events, rate: 1000/s, record_size: 100 B, keys: {count: 1000}, " +
				"client: " + client + "}\n",
		}.newRunner(t).runWithHooks(0, func(w *world, e *sim.Event) {
			m := arrivingMessage(w, e, msgProduce)
			if m != nil && m.partitions[0].partition != m.partitions[len(m.partitions)-1].partition {
				isMixed = true
			}
		}, func(*world, *sim.Event) {})
		if isMixed != want {
			t.Errorf("%s: a request had several partitions: %v, want %v", client, isMixed, want)
		}
	}
}

// An overloaded consumer takes 100 records per call, which is 2 s of work, and commits every 0.5 s.
// If it crashes u seconds into a call, a commit has fired with probability min(1, u/0.5), and
// 50 × (2 − u) records are then lost. The mean over u is 38.5, with a standard deviation of 30.
// If the application stores the offsets, it repeats 0.25 s of work instead: 12.5 ± 7.2 records.
func TestLibrdkafkaOffsetStoreSkipsRecordsInProgress(t *testing.T) {
	const runs = 20 // The bounds are three standard errors wide.
	for _, store := range []string{"true", "false"} {
		var skipped, repeated []float64
		for n := range runs {
			r := testScenario{
				producersYAML: librdkafkaProducer(""), duration: "9 s",
				consumersYAML: "  - {group: g, topics: [events], members: 1, client: librdkafka, " +
					"processing: {time: 20 ms, batch: 100},\n" +
					"     config: {auto.commit.interval.ms: 500, session.timeout.ms: 6000, enable.auto.offset.store: " +
					store + "}}\n",
				faultsYAML: "  - {at: " + (6*time.Second + time.Duration(n)*2*time.Second/runs).String() +
					", kind: consumer_crash, target: member 1 of g, duration: 1 s}\n",
			}.newRunner(t).run(n)
			skipped, repeated = append(skipped, r.metricValue("records.lost.skipped")),
				append(repeated, r.metricValue("records.duplicated.consumed"))
		}
		if store == "true" {
			assertBetween(t, "skipped records", average(skipped), 18, 59)
			continue
		}
		assertBetween(t, "skipped records with a manual store", average(skipped), 0, 0)
		assertBetween(t, "duplicates with a manual store", average(repeated), 7.6, 17.4)
	}
}

func TestLibrdkafkaBatchCallWaitsUntilFull(t *testing.T) {
	// The first record of a batch waits for 4 more, or for the call's timeout. Producing adds 5 to 30 ms.
	for batch, wait := range map[string]float64{"1": 0, "5": 0.04, "500": 0.09} {
		r := testScenario{
			clusterYAML:   strings.Replace(defaultCluster, "container", "i3en.2xlarge", 1),
			producersYAML: librdkafkaProducer(""),
			duration:      "3 s",
			consumersYAML: "  - {group: g, topics: [events], members: 1, client: librdkafka, " +
				"processing: {time: 0 ms, batch: " + batch + "}}\n",
		}.newRunner(t).run(0)
		assertBetween(t, "longest delivery with batch "+batch, r.maxSeconds("delivery.latency"), wait+0.005, wait+0.03)
	}
}

// After a pause, a fetch of 18 records overfills a queue of 10. The consumer then gets one fetch per
// fetch.queue.backoff.ms, so the 800 remaining records take 44 s, of which the last one waits 36 s.
func TestLibrdkafkaFullPrefetchQueueStarvesConsumer(t *testing.T) {
	for backoff, want := range map[string][2]float64{"1000": {33, 41}, "10": {1.9, 2.2}} {
		r := testScenario{
			producersYAML: librdkafkaProducer(""),
			duration:      "10 s",
			faultsYAML:    "  - {at: 2 s, kind: consumer_pause, target: member 1 of g, duration: 2 s}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, client: librdkafka, processing: 1 ms,\n" +
				"     config: {queued.min.messages: 10, fetch.message.max.bytes: 20000, fetch.queue.backoff.ms: " +
				backoff + "}}\n",
		}.newRunner(t).run(0)
		assertBetween(t, "longest delivery with a backoff of "+backoff, r.maxSeconds("delivery.latency"), want[0],
			want[1])
	}
}

// The consumer gives up its partition one session timeout (15 s) after its last heartbeat. The next
// heartbeat times out 3 s later, and the resent commit keeps the old member in the group for 15 s more.
func TestLibrdkafkaLosesPartitionsToSilentCoordinator(t *testing.T) {
	s := testScenario{
		producersYAML: librdkafkaProducer("acks: 1"), duration: "45 s",
		consumersYAML: "  - {group: g, topics: [events], members: 1, client: librdkafka, processing: 1 ms, " +
			"config: {session.timeout.ms: 15000}}\n",
	}
	coordinator := runWorldUntil(t, s.yaml(), time.Second).cluster.consumers.groups[0].coordinator + 1
	s.topicsYAML = fmt.Sprintf("  - {name: events, assignment: [[%d]]}\n", coordinator%3+1)
	s.faultsYAML = fmt.Sprintf("  - {at: 5 s, kind: broker_pause, target: broker %d, duration: 60 s}\n", coordinator)
	r := s.newRunner(t).run(0)
	assertBetween(t, "pause", r.maxSeconds("delivery.latency"), 17.5, 19.5)
	assertBetween(t, "duplicates, at most one commit interval", r.metricValue("records.duplicated.consumed"), 1, 500)
}
