package batch

import (
	"fmt"
	"math"
	"testing"
	"time"
)

// newFailingConsumerRunner sets up one consumer, with the given processing settings, on a single
// partition that receives records for four seconds.
func newFailingConsumerRunner(t *testing.T, processing string) *testRunner {
	t.Helper()
	return testScenario{
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 1}\n",
		duration:   "4 s",
		producersYAML: "  - {name: p, topic: events, rate: 500/s, record_size: 100 B, client: java, " +
			"config: {acks: 1}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, processing: {time: 0.1 ms, " + processing + "}}\n",
	}.newRunner(t)
}

// TestFailingRecordBlocksItsPartition checks that a partition waits for each failing record in
// turn, for as long as it keeps failing. Each failure outlasts the load, so all records behind the
// first failing one are delayed.
func TestFailingRecordBlocksItsPartition(t *testing.T) {
	for _, c := range []struct {
		retries         string
		delayPerFailure time.Duration
		skippedShare    float64 // fraction of the failing records that is expected to be skipped
	}{
		{"", 5 * time.Second, 0},
		{", retries: {after: [2 s, 1500 ms], then: skip}", 3500 * time.Millisecond, 1},
		// The record is attempted at 0, 1, 4 and 7 s, and succeeds at 7 s because the failure lasts 5 s.
		{", retries: {after: [1 s, 3 s], then: block}", 7 * time.Second, 0},
	} {
		s := newFailingConsumerRunner(t, "failures: {share: 0.2 %, lasts: 5 s}"+c.retries)
		for i := range 6 {
			o := s.run(i)
			n := o.metricValue("records.retried")
			if n == 0 {
				continue
			}
			// Expect the longest lag to be the sum of all failure delays, less up to 4 s, because
			// the first failure occurs at some point during the 4 s load. Also allow 0.5 s per
			// failure, because a retry needs a fetch, which may wait for fetch.max.wait.ms.
			longest := o.mustMaxOfDistribution("lag.time")
			all := n * c.delayPerFailure.Seconds()
			assertBetween(t, fmt.Sprintf("longest lag with %g failures%s", n, c.retries), float64(longest)/1e9, all-4,
				all+0.5*n+0.2)
			assertBetween(t, "records skipped"+c.retries, o.metricValue("records.lost.skipped"), c.skippedShare*n,
				c.skippedShare*n)
		}
	}
}

// TestSkipAndDeadLetterDoNotBlockPartition checks that the same records fail under both policies. A
// skipped record is lost, a dead-lettered one counts as delivered, and neither delays other
// records.
func TestSkipAndDeadLetterDoNotBlockPartition(t *testing.T) {
	skips := newFailingConsumerRunner(t, "failures: {share: 5 %, lasts: forever}, on_failure: skip").run(0)
	deadLetters := newFailingConsumerRunner(t, "failures: {share: 5 %, lasts: forever}, on_failure: dead_letter").run(0)
	n := skips.metricValue("records.generated")
	mean := 0.05 * n
	tolerance := 5 * math.Sqrt(mean) // Allow five standard deviations of the Poisson-distributed number of failures.
	assertBetween(t, "records skipped", skips.metricValue("records.lost.skipped"), mean-tolerance, mean+tolerance)
	assertBetween(t, "dead letters beside as many skipped",
		deadLetters.metricValue("records.dead_lettered")-skips.metricValue("records.lost.skipped"), 0, 0)
	assertBetween(t, "delivered with dead letters", deadLetters.metricValue("records.delivered"), n, n)
	for _, o := range []runResult{skips, deadLetters} {
		longest := o.mustMaxOfDistribution("lag.time")
		assertBetween(t, "lag in seconds", float64(longest)/1e9, 0, 0.5)
	}
}

// TestRetryTopicReordersRecordsWithoutBlocking checks that a record that fails for three seconds
// succeeds at its third attempt, six seconds later. The records written in the meantime overtake it
// instead of waiting.
func TestRetryTopicReordersRecordsWithoutBlocking(t *testing.T) {
	for _, commit := range []string{"after_processing", "after_each_poll"} {
		s := newFailingConsumerRunner(
			t, "failures: {share: 2 %, lasts: 3 s}, on_failure: retry_topic, retries: {after: [2 s, 4 s], "+
				"then: skip}}, commit: "+commit+", config: {",
		)
		o := s.run(0)
		n := o.metricValue("records.retried")
		// Expect 2 % of 2,000 records to fail, which is 40 ± five standard deviations.
		assertBetween(t, "records that fail", n, 8, 72)
		assertBetween(t, "records delivered", o.metricValue("records.delivered"), o.metricValue("records.generated"),
			o.metricValue("records.generated"))
		assertBetween(t, "records out of order", o.metricValue("records.out_of_order"), n-1, n)
		late := o.mustMaxOfDistribution("delivery.latency")
		// Allow 0.5 s for each of three attempts, because its fetch may wait for fetch.max.wait.ms.
		assertBetween(t, "the latest in seconds", float64(late)/1e9, 6, 6+3*0.5+0.2)
		longest := o.mustMaxOfDistribution("lag.time")
		assertBetween(t, "lag in seconds", float64(longest)/1e9, 0, 0.5)
	}
}
