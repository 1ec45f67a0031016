package setup_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// exact allows only for floating-point rounding.
const exact = 1e-9

// In chainScenario, the groups are listed in the opposite order of the flow of records.
const chainScenario = `scenario: chain
duration: 1 h
cluster: {brokers: 3}
topics:
  - {name: a, partitions: 2, replication_factor: 3}
  - {name: b, partitions: 4, replication_factor: 3}
  - {name: c, partitions: 5, replication_factor: 3}
producers: [{name: p, topic: a, rate: 100/s, record_size: 1 KB}]
consumers:
  - {group: last, topics: [a, c], members: 1, processing: {time: 1 ms}}
  - {group: second, topics: [b], members: 1, processing: {time: 1 ms}, forward: c}
  - {group: first, topics: [a], members: 1, processing: {time: 1 ms}, forward: b}
`

func TestForwardedRecordsReachEachTopicOfAChain(t *testing.T) {
	t.Parallel()
	run := flowtest.NewRun(flowtest.ParseSpec(t, chainScenario))
	if got := slices.Concat(run.JointlySimulatedGroups...); !slices.Equal(got, []int{2, 1, 0}) {
		t.Errorf("groups are simulated in the order %v, want each after its source", got)
	}
	rates := run.PartitionWriteRates(0)
	for topic, want := range []float64{100e3 / 2, 100e3 / 4, 100e3 / 5} {
		flowtest.CheckClose(t, "the bytes/s of a partition", rates[run.Cluster.FirstPartition(topic)], want, exact)
	}
	flowtest.CheckClose(t, "the input of the last group", run.PeakGroupInputRate(&run.Spec.Groups[0]), 200, exact)
}

func TestRunsDoNotChangeTheirScenarioOrEachOther(t *testing.T) {
	t.Parallel()
	shared := flowtest.NewScenario(flowtest.ParseSpec(t, chainScenario))
	hour := sim.Time(time.Hour)
	var run setup.Run
	run.Start(t.Context(), shared, nil, 0)
	run.Streams[0].DropPeriods = []timespan.Span{{To: hour / 2}}
	trial := run
	trial.Detach()
	trial.Streams[0].DropPeriods = []timespan.Span{{To: hour / 4}}
	flowtest.CheckClose(t, "the scenario's count", shared.Streams[0].RecordsBetween(0, hour), 360_000, exact)
	flowtest.CheckClose(t, "the run's count", run.Streams[0].RecordsBetween(0, hour), 180_000, exact)
	flowtest.CheckClose(t, "the copy's count", trial.Streams[0].RecordsBetween(0, hour), 270_000, exact)
}

func TestTopicAtDoesNotDependOnTheCursor(t *testing.T) {
	t.Parallel()
	const fault = "[{at: 10 min, kind: add_partitions, topic: a, partitions: 6}]"
	run := flowtest.NewRun(flowtest.ParseSpec(t, chainScenario, "faults", fault))
	run.ApplyTopicFaults()
	change := sim.Time(10 * time.Minute)
	for _, cursor := range []sim.Time{0, change} {
		run.Cluster.SetPlacementToTime(cursor)
		before, after := run.TopicAt(0, change-1).Partitions, run.TopicAt(0, change).Partitions
		if before != 2 || after != 6 {
			t.Errorf("the topic has %d and then %d partitions, want 2 and 6", before, after)
		}
	}
}
