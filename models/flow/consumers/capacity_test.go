package consumers

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
)

// TestGroupCatchesUpOnlyWithSpareCapacity stops all members for ten minutes at a million records/s,
// where each member processes 2,500 records/s. With 534 members, a third more than the load needs,
// the backlog of 600 million records clears in 30 minutes. A group that only just keeps up never
// catches up.
func TestGroupCatchesUpOnlyWithSpareCapacity(t *testing.T) {
	t.Parallel()
	const text = `scenario: catch-up
duration: 80 min
cluster: {brokers: 24, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 534, replication_factor: 3}]
producers: [{name: p, topic: t, instances: 100, rate: 1M/s, record_size: 1 KiB, client: java}]
consumers: [{group: g, topics: [t], members: 534, processing: {time: 0.4 ms}, client: java, protocol: cooperative}]
faults: [{at: 10 min, kind: consumer_stop, target: members of g, duration: 10 min}]
`
	const restartAt = 20 * time.Minute
	catchUpTime := func(sets ...string) (after time.Duration, caughtUp bool) {
		g := parseAndSimulateGroup(t, text, sets...)
		// The group has caught up once its lag stays below one second's worth of records.
		for i := len(g.metrics.lagSeries) - 1; i >= 0 && g.metrics.lagSeries[i].LagRecords < 1e6; i-- {
			after = time.Duration(i)*g.metrics.timeSeriesInterval - restartAt
			caughtUp = true
		}
		return after, caughtUp
	}
	if after, caughtUp := catchUpTime(); !caughtUp || !flowtest.IsNear(after, 30*time.Minute, 3*time.Minute) {
		t.Errorf("534 members are level after %v (%t), want 30 min", after, caughtUp)
	}
	if after, caughtUp := catchUpTime("consumers.g.members", "400", "topics.t.partitions", "400", "drain",
		"0 s"); caughtUp {
		t.Errorf("400 members are level after %v; they just keep up", after)
	}
}

// TestDailyLoadCycleGivesExpectedRecordCountAndConsumerHours simulates 24 hours at between 200,000 and a million
// records/s, with 0.4 ms of processing per record.
func TestDailyLoadCycleGivesExpectedRecordCountAndConsumerHours(t *testing.T) {
	t.Parallel()
	g := simulateGroup(flowtest.ParseSpec(t, large.NetflixDayScenario(1, 1000, 0)))
	end := g.streams[0].RateCurve().End()
	records := g.streams[0].unabortedRecordsBetween(0, end)
	if want := 0.6 * 1e6 * 86_400; !(records >= 0.999*want && records <= 1.001*want) {
		t.Errorf("%.4g records, want %.4g", records, want)
	}
	if least := 5760 * time.Hour; g.metrics.totalMemberUptime < least {
		t.Errorf("members worked for %v in all; the records alone take %v", g.metrics.totalMemberUptime, least)
	}
}
