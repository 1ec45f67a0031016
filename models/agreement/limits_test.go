package agreement

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestUnwritablePartitionsAgreeBetweenModels checks long outages in which partitions reject writes.
// In both models, records wait until their delivery timeout, other partitions keep working, and the
// last records are still in flight at the end.
func TestUnwritablePartitionsAgreeBetweenModels(t *testing.T) {
	t.Parallel()
	const text = `scenario: lasting
duration: 10 min
cluster: {brokers: 6, racks: 3}
topics: [{name: t, assignment: [[1, 2, 3], [2, 3, 4], [3, 4, 5], [4, 5, 6], [5, 6, 1], [6, 1, 2], [1, 3, 5], [2, 4, 6], [3, 5, 1], [4, 6, 2], [5, 1, 3], [6, 2, 4]]}]
producers: [{name: p, topic: t, rate: 24/s, arrivals: even, record_size: 1 KiB, keys: {count: 12000}}]
consumers: [{group: g, topics: [t], members: 3, processing: {time: 1 ms}}]
faults: [{at: 2 min, kind: broker_crash, target: broker 1}]
`
	for _, c := range []struct {
		name, path, value string
		pendingAtEnd      bool // whether records are still in flight when the run ends
	}{
		{
			"no copy is left",
			"topics.t.assignment",
			"[[1], [2], [3], [4], [5], [6], [1], [2], [3], [4], [5], [6]]",
			true,
		},
		{"too few are left", "topics.t.config.min.insync.replicas", "3", true},
		{
			"too few are there for a while",
			"faults",
			"[{at: 2 min, kind: broker_crash, target: broker 1, duration: 5 min}, {at: 2 min, kind: broker_crash, " +
				"target: broker 2, duration: 5 min}]",
			false,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			overrides := []scenario.Override{{Path: c.path, Value: c.value}}
			if !c.pendingAtEnd {
				overrides = append(overrides, scenario.Override{
					Path: "topics.t.config.min.insync.replicas", Value: "2",
				})
			}
			batchSet, flowSet := runYAMLInBatchAndFlowModels(t, text, 1, overrides...)
			for _, m := range []struct {
				name string
				// allowed difference between the models, due to key distribution and fault timing
				relativeTolerance float64
			}{
				{"records.lost.expired", 0.1},
				{"records.in_flight_at_end", 0.15},
				{"produce.stall", 0.02},
				{"records.delivered", 0.02},
			} {
				want, got := valuesPerRun(batchSet, m.name)[0], valuesPerRun(flowSet, m.name)[0]
				if !(math.Abs(got-want) <= m.relativeTolerance*want+1) {
					t.Errorf("%s is %g in a day, and %g batch by batch", m.name, got, want)
				}
			}
			if lag := valuesPerRun(flowSet, "lag.time")[0]; !(lag <= 125) {
				t.Errorf("a group is %g s behind, and producers gave up what is older than 120 s", lag)
			}
		})
	}
}

// TestTimeSeriesEndWithTheRun checks that a run and its time series end once every record is
// delivered or lost, however long a drain the scenario allows.
func TestTimeSeriesEndWithTheRun(t *testing.T) {
	t.Parallel()
	const text = `scenario: soon
duration: 20 s
drain: 7 d
cluster: {brokers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KiB}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]
`
	batch, flowSet := runYAMLInBatchAndFlowModels(t, text, 2)
	for _, set := range []struct {
		name   string
		count  int
		step   time.Duration
		points int
	}{
		{"batch by batch", batch.Grid.Count, batch.Grid.Step, len(batch.Series[0].Mean)},
		{"a day", flowSet.Grid.Count, flowSet.Grid.Step, len(flowSet.Series[0].Mean)},
	} {
		end := time.Duration(set.count-1) * set.step
		if end < 20*time.Second || end > 22*time.Second || set.points != set.count {
			t.Errorf("%s: time lines of %d points end at %v", set.name, set.points, end)
		}
	}
}
