package models_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// In eventfulHour, a group grows at 00:10, and a leader that is alone in the ISR fails at 00:31.
const eventfulHour = `scenario: hour
duration: 1 h
replications: 1
cluster: {brokers: 3, controllers: 3}
topics:
  - name: t
    partitions: 3
    replication_factor: 3
    config: {min.insync.replicas: 1, unclean.leader.election.enable: true}
producers: [{name: p, topic: t, rate: 5/s, record_size: 1 KB, config: {acks: 1}}]
consumers:
  - group: g
    topics: [t]
    processing: 1 ms
    autoscaler: {kind: schedule, steps: [{at: 0 s, members: 1}, {at: 10 min, members: 3}]}
faults:
  - {at: 30 min, kind: partition, between: [[broker 1], [broker 2, broker 3]], duration: 1 min}
  - {at: 31 min, kind: broker_crash, target: broker 1, duration: 10 min}
`

func TestActivityAgreesWithMetricsAndFaults(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("hour.yaml", []byte(eventfulHour), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, model := range []string{"batch", "flow"} {
		set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Version: "test", Plane: model})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			metric   string
			counts   result.GridCounts
			from, to time.Duration
		}{
			{"rebalances", set.Activity.Rebalances, 10 * time.Minute, 13 * time.Minute},
			{"elections.unclean", set.Activity.UncleanElections, 31 * time.Minute, 33 * time.Minute},
		} {
			total := 0
			for _, n := range c.counts {
				total += n
			}
			if want := set.MeanOrZero(c.metric); total == 0 || float64(total) != want {
				t.Errorf("%s: the steps have %d of %v %s", model, total, want, c.metric)
			}
			first := set.Grid.At(slices.IndexFunc(c.counts, func(n int) bool { return n > 0 }))
			if first < c.from || first > c.to {
				t.Errorf("%s: %s start at %v, want %v to %v", model, c.metric, first, c.from, c.to)
			}
		}
		if peaks := set.Activity.UnderReplicated; len(peaks) == 0 || slices.Max(peaks) != 3 {
			t.Errorf("%s: the peaks of under-replicated partitions are %v, want up to 3", model, peaks)
		}
	}
}
