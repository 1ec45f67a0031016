package batch

import (
	"fmt"
	"testing"
	"time"
)

// TestStreamsCommitWaitsForEachTask covers docs/kafka.md C.5. With a round trip of 0.5 s, a commit takes one round trip
// for each flush and one for the offsets. A record waits for that, and for up to three more round trips of fetches.
func TestStreamsCommitWaitsForEachTask(t *testing.T) {
	for _, c := range []struct {
		name           string
		tasks, flushes int
		config         string
	}{
		{"one task", 1, 1, ""},
		{"eight tasks", 8, 8, ""},
		{"eight tasks without caches", 8, 1, ", statestore.cache.max.bytes: 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := testScenario{
				topicsYAML: fmt.Sprintf("  - {name: events, partitions: %d, replication_factor: 3}\n", c.tasks),
				producersYAML: "  - {name: p, topic: events, rate: 60/s, record_size: 100 B, " +
					"sessions: {length: 5 s, every: 0.2 s}}\n",
				consumersYAML: "  - {group: g, topics: [events], members: 1, framework: streams, " +
					"processing: {time: 0.1 ms}, " +
					"windows: {size: 5 s, grace: 20 s}, config: {commit.interval.ms: 2000" + c.config + "}}\n",
				faultsYAML: "  - {at: 3 s, kind: network_delay, target: members of g, delay: 250 ms, duration: 25 s}\n",
			}.newRunner(t).run(0)
			commit := 0.5 * float64(c.flushes+1)
			assertBetween(t, "peak lag in seconds", time.Duration(o.mustMaxOfDistribution("lag.time")).Seconds(),
				commit, commit+1.6)
		})
	}
}

// An exactly-once application with a backlog processes for one commit interval, which is 100 records here, and then
// commits for five round trips of 1 s: two for its tasks and three for the transaction. It falls behind by
// 50 - 100/5.1 records per second. The tolerance is the 255 records that arrive during one such cycle.
func TestExactlyOnceStreamsProcessesForOneIntervalPerCommit(t *testing.T) {
	t.Parallel()
	o := testScenario{
		topicsYAML: "  - {name: events, partitions: 2, replication_factor: 3}\n  - {name: out, partitions: 1, " +
			"replication_factor: 3}\n",
		producersYAML: "  - {name: p, topic: events, rate: 50/s, record_size: 100 B, sessions: {length: 5 s, " +
			"every: 0.2 s}}\n",
		consumersYAML: "  - {group: g, topics: [events], members: 1, framework: streams, processing: {time: 1 ms}, " +
			"windows: {size: 5 s, grace: 60 s}, " +
			"forward: out, delivery: exactly_once, config: {commit.interval.ms: 100}}\n",
		faultsYAML: "  - {at: 3 s, kind: network_delay, target: members of g, delay: 500 ms, duration: 60 s}\n",
		duration:   "65 s",
	}.newRunner(t).run(0)
	const backlog = 60 * (50 - 100/5.1)
	assertBetween(t, "peak lag in records", float64(o.mustMaxOfDistribution("lag.records")), backlog-255, backlog+255)
}
