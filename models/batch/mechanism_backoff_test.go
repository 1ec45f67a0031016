package batch

import (
	"strings"
	"testing"
)

// TestRetryBackoffCanExceedMaxPollInterval checks that whether a blocking retry makes a consumer
// leave its group depends on how its framework waits. max.poll.interval.ms is 10 s in every case.
func TestRetryBackoffCanExceedMaxPollInterval(t *testing.T) {
	const (
		poison  = "failures: {share: 2 %, lasts: forever}"
		failing = "calls: [db]"
	)
	for _, c := range []struct {
		framework, fails, after string
		leaves, warns           bool
	}{
		{"framework: spring, ", poison, "15 s", true, true},
		// The consumer stays in its group, because Spring polls between attempts.
		{"framework: spring, ", poison, "6 s, 6 s", false, false},
		{"framework: spring, ", failing, "15 s", true, true},
		{"framework: spring, ", failing, "6 s, 6 s", false, false},
		// The consumer leaves its group, because Kafka Streams does not poll between attempts.
		{"framework: streams, ", poison, "6 s, 6 s", true, true},
		{"framework: streams, ", poison, "3 s, 3 s", false, false},
		// The consumer stays in its group, because a plain consumer is assumed to pause the
		// partition and keep polling.
		{"", poison, "15 s", false, true},
		{"", failing, "6 s, 6 s", true, true},
	} {
		text := testScenario{
			duration:      "8 s",
			drainTime:     "120 s",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, " + c.framework +
				"config: {max.poll.interval.ms: 10000}, " +
				"processing: {time: 1 ms, " + c.fails + ", retries: {after: [" + c.after + "], then: dead_letter}}}\n",
		}.yaml()
		if c.fails == failing {
			text += "services: {db: {instances: 1, threads: 4, time: 1 ms}}\nfaults: [{at: 3 s, " +
				"kind: service_errors, target: db, share: 100 %, duration: 10 s}]\n"
		}
		name, spec := c.framework+c.fails+", after "+c.after, mustParse(t, text)
		_, rep, _ := runWithAndWithoutRecorder(t, spec, 0)
		o := runResult{t, rep}
		if o.metricValue("records.retried") == 0 {
			t.Fatalf("%s: no record failed", name)
		}
		if n := o.metricValue("rebalances"); n > 0 != c.leaves {
			t.Errorf("%s: %g rebalances", name, n)
		}
		warns := strings.Contains(strings.Join(spec.AmbiguityWarnings(), "\n"), "max.poll.interval.ms")
		if warns != c.warns {
			t.Errorf("%s: warnings %q", name, spec.AmbiguityWarnings())
		}
		if !c.leaves {
			assertBetween(t, name+": records delivered", o.metricValue("records.delivered"),
				o.metricValue("records.generated"), o.metricValue("records.generated"))
			assertBetween(t, name+": records redelivered", o.metricValue("records.duplicated.consumed"), 0, 0)
		}
	}
}

// TestSpringBackoffStopsAllPartitions checks that all of a consumer's partitions wait while Spring
// sleeps, whereas a consumer that pauses one partition keeps reading the others.
func TestSpringBackoffStopsAllPartitions(t *testing.T) {
	promptShare := func(framework string) (share float64, kind string) {
		_, rep, s := runWithAndWithoutRecorder(t, mustParse(t, testScenario{
			duration:      "20 s",
			topicsYAML:    "  - {name: events, partitions: 40, replication_factor: 1}\n",
			producersYAML: "  - {name: p, topic: events, rate: 20/s, record_size: 100 B, keys: {count: 1000}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, " + framework +
				"processing: {time: 1 ms, failures: {share: 2 %, lasts: forever}, retries: {after: [5 s], " +
				"then: dead_letter}}}\n",
		}.yaml()), 0)
		for _, r := range s.ProcessedRecords {
			if (r.At - s.Records[r.Record].At).Seconds() < 1 {
				share += 1 / float64(len(s.ProcessedRecords))
			}
		}
		return share, explainRun(t, s, rep, "lag.time").Kind
	}
	// A record fails every 2.5 s and is retried after 5 s. On average, that blocks about 2 of the
	// 40 partitions for a plain consumer, but all of them for a Spring consumer.
	share, _ := promptShare("")
	assertBetween(t, "share of records read within 1 s by a plain consumer", share, 0.8, 1)
	share, kind := promptShare("framework: spring, ")
	assertBetween(t, "share of records read within 1 s by Spring", share, 0, 0.5)
	if kind != "retry_backoff" {
		t.Errorf("the cause of the lag is %s, want retry_backoff", kind)
	}
}

// TestSmallFetchesStarveNoPartition checks that a lagging consumer with a small fetch.max.bytes
// still makes progress on every partition.
func TestSmallFetchesStarveNoPartition(t *testing.T) {
	for _, client := range []string{"java", "franz-go"} {
		o := testScenario{
			duration: "60 s",
			topicsYAML: "  - {name: events, partitions: 12, replication_factor: 1, assignment: [[1], [1], [1], " +
				"[1], [1], [1], [1], [1], [1], [1], [1], [1]]}\n",
			producersYAML: "  - {name: p, topic: events, rate: 110/s, record_size: 1 KB, keys: {count: 1000000}}\n",
			consumersYAML: "  - {group: g, topics: [events], members: 1, client: " + client +
				", processing: {time: 10 ms}, config: {fetch.max.bytes: 20000}}\n",
		}.newRunner(t).run(0)
		lag := o.mustMaxOfDistribution("lag.time")
		// Expect a lag near the 6 s of traffic that the backlog grows to. Each partition's lag
		// varies with its arrivals and its turn in the fetch order, but a starved partition would
		// wait for most of the 60 s.
		assertBetween(t, client+": lag in seconds", float64(lag)/1e9, 4, 25)
	}
}
