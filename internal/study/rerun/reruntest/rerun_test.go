package reruntest_test

import (
	"errors"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
)

func TestMergedRunWithOtherSamplesIsNotRepeatable(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, `scenario: merged
duration: 1 h
runs: 1
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
faults: [{at: 10 min, kind: broker_crash, target: broker 1, duration: 1 min}]
`, "flow")
	c.Set.Work = nil // as in a merged result
	if err := rerun.New(c.Spec, c.Set, nil).Start(t.Context(), 0); err != nil {
		t.Fatal(err)
	}
	c.Set.ChoicesByRun[0].Samples[0].At = 0 // as if another build had simulated the run
	if err := c.Rerunner.Start(t.Context(), 0); !errors.Is(err, rerun.ErrNotRepeatable) {
		t.Errorf("got %v", err)
	}
}
