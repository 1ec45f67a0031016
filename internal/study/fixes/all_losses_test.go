package fixes_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// With acks=all, writes fail in the last 20 minutes, without a second replica. That is under 1 % of the records,
// but about a thousand times the loss that it prevents.
func TestFixThatLosesFarMoreIsNotOffered(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, `
scenario: no-spare-replica
duration: 48 h
runs: 2
cluster: {brokers: 2, controllers: 3}
topics: [{name: t, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}]
producers: [{name: app, topic: t, rate: 100/s, record_size: 200 B, config: {acks: 1}}]
faults:
  - {at: 171600 s, kind: broker_pause, target: broker 2, duration: 2 s}
  - {at: 171601 s, kind: broker_crash, target: broker 1}
objectives: [records.lost.acked == 0]
`, "flow")
	saved := c.Set.MeanOrZero("records.lost.acked")
	if !(saved > 0) {
		t.Fatal("no acknowledged record is lost")
	}
	hasTried := watchForAcks(c, scenario.AcksAll)
	steps, other := splitAlternatives(search(t, c, "").Cures)
	if !hasTried.Load() {
		t.Error("acks=all was not tried")
	}
	for _, last := range slices.Concat(steps[max(0, len(steps)-1):], other[max(0, len(other)-1):]) {
		for _, loss := range last.Effect.RemainingLosses {
			if !(float64(loss.MeanRecordsPerRun) <= 100*saved) {
				t.Errorf("%v saves %g records, and loses %g", last.Overrides, saved, loss.MeanRecordsPerRun)
			}
		}
	}
}

// watchForAcks returns a flag that is set once a search simulates the first producer with the given acks.
func watchForAcks(c *reruntest.Case, acks scenario.Acks) *atomic.Bool {
	hasTried := new(atomic.Bool)
	simulate := c.Rerunner.Simulate
	c.Rerunner.Simulate = func(ctx context.Context, job rerun.Job) (*result.Set, error) {
		if job.Changed != nil && job.Changed.Producers[0].Config.Acks == acks {
			hasTried.Store(true)
		}
		return simulate(ctx, job)
	}
	return hasTried
}

func TestOnlyAnObjectiveJustifiesRiskingRecordsForAStall(t *testing.T) {
	t.Parallel()
	const text = `
scenario: paused-follower
duration: 20 s
runs: 1
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}]
producers: [{name: app, topic: t, rate: 20/s, record_size: 200 B}]
faults: [{at: 5 s, kind: broker_pause, target: broker 3, duration: 2 s}]
`
	for _, tc := range []struct {
		objectives, metric string
		isOffered          bool
	}{{"[]", "produce.stall", false}, {"[max(produce.stall) < 500 ms]", "", true}} {
		all := search(t, reruntest.Simulate(t, text, "batch", "objectives="+tc.objectives), tc.metric).Cures
		isOffered := slices.ContainsFunc(all, func(f result.Fix) bool { return f.Class == result.WeakeningFix })
		if isOffered != tc.isOffered {
			t.Errorf("with the objectives %s, the fixes are %+v", tc.objectives, all)
		}
	}
}
