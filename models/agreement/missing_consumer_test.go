package agreement_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result/wait"
)

// The only member crashes at 30 s, before its first commit. The run ends at 100 s.
func TestModelsCountUncommittedRecordsAsLagOnlyWithASuccessor(t *testing.T) {
	const text = `scenario: crash
duration: 100 s
drain: 0 s
runs: 1
cluster: {brokers: 3}
topics: [{name: t, partitions: 2, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, arrivals: even, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], members: 1, processing: 0.1 ms,
  config: {auto.commit.interval.ms: 3600000, auto.offset.reset: earliest, session.timeout.ms: 10000}}]
faults: [{at: 30 s, kind: consumer_crash, target: members of g`
	for _, c := range []struct {
		name, duration string
		low, high      float64
	}{
		// Lag is sampled, so its peak can be missed by up to 2 s.
		{"no successor", "", 68, 70.5},
		// The successor starts at 50 s, joins within 5 s, and repeats the records since 0 s.
		{"successor", ", duration: 20 s", 48, 55},
	} {
		for _, model := range []string{"batch", "flow"} {
			got := simulateOutbox(t, model, text+c.duration+"}]").MaxOrZero("lag.time")
			if !(c.low <= got && got <= c.high) {
				t.Errorf("%s, %s model: the longest lag is %g s, want %g to %g s", c.name, model, got, c.low, c.high)
			}
		}
	}
}

// No records reach west during the 50 s that ledger pauses, and it then repeats those since 0 s.
func TestModelsChargeThePauseOfAFailoverToTheMissingConsumers(t *testing.T) {
	text := strings.Replace(standbyScenario, "after: 20 s", "after: 60 s", 1) + "faults: [" + eastIsLost +
		failoverOf("ledger", "earliest") + "]"
	for _, model := range []string{"batch", "flow"} {
		w := simulateOutbox(t, model, text).MeasuredWait("lag.time{group=ledger}", wait.Max)
		// The members join within 5 s.
		if w == nil || !(w.Parts.Of(wait.NoMember) >= 45 && w.Parts.Of(wait.NoMember) <= 55) {
			t.Errorf("%s model: the longest lag is %+v, want 50 s without a consumer", model, w)
		}
	}
}
