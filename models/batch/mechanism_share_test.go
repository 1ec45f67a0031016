package batch

import (
	"testing"
	"time"
)

// shareScenario has one partition, on brokers 1 to 3, which receives 200 evenly spaced records/s.
func shareScenario(groupKeys, fault string) testScenario {
	s := testScenario{
		duration:   "40 s",
		topicsYAML: "  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}\n",
		producersYAML: "  - {name: p, topic: events, rate: 200/s, arrivals: even, record_size: 100 B, " +
			"config: {linger.ms: 20}}\n",
		consumersYAML: "  - {group: g, topics: [events], protocol: share, " + groupKeys + "}\n",
	}
	if fault != "" {
		s.faultsYAML = "  - {at: 5 s, " + fault + "}\n"
	}
	return s
}

// The bounds allow for the records in flight: a few batches of 4 or 5, which take 0.3 s at most.
func TestShareGroupRules(t *testing.T) {
	t.Parallel()
	const four, all = "members: 4, processing: 10 ms", 8000
	type bounds map[string][2]float64
	for _, c := range []struct {
		name, groupKeys, fault string
		want                   bounds
	}{
		{
			"members share a partition that one could not keep up with", four, "",
			bounds{
				"lag.time": {0, 0.3}, "records.duplicated.consumed": {0, 0}, "records.out_of_order": {1, all * 3 / 4},
			},
		},
		{"a single member keeps the order", "members: 1, processing: 1 ms", "", bounds{"records.out_of_order": {0, 0}}},
		{
			"a crash releases the records at once", four, "kind: consumer_crash, target: member 1 of g",
			bounds{"lag.time": {0, 0.3}, "records.duplicated.consumed": {0, 10}},
		},
		{
			"a clean stop repeats nothing",
			four,
			"kind: consumer_stop, target: member 1 of g",
			bounds{"records.duplicated.consumed": {0, 0}},
		},
		{
			// 30 s × 200/s arrive while the lock is held, and the window admits 2,000 of them.
			"a paused member blocks the window until its lock expires",
			four,
			"kind: consumer_pause, target: member 1 of g, duration: 33 s",
			bounds{
				"lag.time":                    {29.7, 35.3},
				"lag.records":                 {3950, 4000 + 5*200 + 50},
				"records.duplicated.consumed": {1, 10},
			},
		},
		{
			"the group's own lock duration and window apply",
			four + ", config: {max.poll.records: 5, share.record.lock.duration.ms: 15000, " +
				"share.partition.max.record.locks: 1000}",
			"kind: consumer_pause, target: member 1 of g",
			bounds{"lag.time": {14.7, 15.3}, "lag.records": {1950, 2050}},
		},
		{
			// Fencing takes 7 to 10 s, and a write that timed out is retried after its backoff.
			"a paused follower of the state topic stalls the group until it is fenced",
			"members: 2, processing: 1 ms",
			"kind: broker_pause, target: broker 3, duration: 12 s",
			bounds{"lag.time": {6, 16}, "records.lost.skipped": {0, 0}},
		},
		{
			// 2 % of 8,000 is 160, with a standard deviation of 12.5; the bounds are 4 of them. After the
			// last append, each of four redeliveries can wait for fetch.max.wait.ms.
			"poison records are archived without blocking others",
			"members: 4, processing: {time: 5 ms, failures: {share: 2 %, lasts: forever}}",
			"",
			bounds{
				"records.lost.skipped":        {110, 210},
				"records.retried":             {110, 210},
				"lag.time":                    {0, 2.3},
				"records.duplicated.consumed": {0, 0},
			},
		},
		{
			"a dead letter on the last delivery avoids the loss",
			"members: 4, processing: {time: 5 ms, failures: {share: 2 %, lasts: forever}, retries: {after: [0 s, " +
				"0 s, 0 s, 0 s], then: dead_letter}}",
			"",
			bounds{"records.lost.skipped": {0, 0}, "records.dead_lettered": {110, 210}},
		},
		{
			// Each member holds at most one poll of 10 records, which it cannot acknowledge at the new leader.
			"a new leader delivers unacknowledged records again",
			four + ", config: {max.poll.records: 10, share.acquire.mode: record_limit}",
			"kind: broker_crash, target: broker 1",
			bounds{"records.duplicated.consumed": {1, 40}, "records.lost.skipped": {0, 0}},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := shareScenario(c.groupKeys, c.fault).newRunner(t).run(0)
			c.want["records.in_flight_at_end"] = [2]float64{0, 0}
			for name, want := range c.want {
				assertBetween(t, name, o.countOrPeak(name), want[0], want[1])
			}
		})
	}
}

// Nothing wakes the fetch that carries a release, so each of the four redeliveries of a lone record
// waits for fetch.max.wait.ms. Lag is sampled every 50 ms.
func TestReleasedShareRecordWaitsForTheFetchTimeout(t *testing.T) {
	s := shareScenario("members: 1, processing: {time: 1 ms, failures: {share: 100 %, lasts: forever}}", "")
	s.producersYAML = "  - {name: p, topic: events, rate: 0.1/s, arrivals: even, record_size: 100 B}\n"
	assertBetween(t, "lag.time", s.newRunner(t).run(0).countOrPeak("lag.time"), 1.95, 2.1)
}

// countOrPeak returns a count, or the maximum of a lag in records or seconds.
func (r runResult) countOrPeak(name string) float64 {
	if name != "lag.time" && name != "lag.records" {
		return r.metricValue(name)
	}
	peak := r.mustMaxOfDistribution(name)
	if name == "lag.time" {
		return time.Duration(peak).Seconds()
	}
	return float64(peak)
}
