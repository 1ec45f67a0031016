package agreement

import (
	"math"
	"testing"

	"gonum.org/v1/gonum/stat"
)

// TestFlowModelMatchesBatchModelInIncidents has regression cases for differences between the two
// models that were found with randomly generated scenarios. A difference fails the test even if the
// result reports the metric as approximate.
func TestFlowModelMatchesBatchModelInIncidents(t *testing.T) {
	const text = `scenario: incident
duration: 50 s
cluster: {brokers: 9, racks: 3}
topics: [{name: t, partitions: 90, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 600/s, instances: 3, record_size: 1 KB, client: franz-go, config: {acks: 1}}]
consumers: [{group: g, topics: [t], members: 9, processing: {time: 1 ms}}]
faults: [{at: 10 s, kind: broker_pause, target: leader of t-0, duration: 12 s}]
`
	small := func(overrides ...string) []string {
		return append([]string{
			"cluster={brokers: 3, hardware: m7g.xlarge}",
			"topics=[{name: t, partitions: 3, replication_factor: 3}]",
			"consumers.g.members=2",
			"producers=[{name: p, topic: t, rate: 60/s, record_size: 1 KB, keys: {count: 10000}}]",
		}, overrides...)
	}
	for _, c := range []struct {
		name, metric string
		runs         int
		overrides    []string
	}{
		{"a paused follower holds back the high watermark from the start", "lag.records", 8, nil},
		{
			"a rolling restart waits for each broker",
			"produce.stall",
			4,
			small("faults=[{at: 10 s, kind: rolling_restart}]", "topics.t.config.min.insync.replicas=2",
				"duration=70 s"),
		},
		{
			"a rolling restart's pause is not under-replicated",
			"under_replicated.time",
			2,
			small("faults=[{at: 5 s, kind: rolling_restart, pause: 15 s}]", "duration=90 s"),
		},
		{"a broker is in sync before the next one stops", "under_replicated.time", 2, small(
			"faults=[{at: 5 s, kind: broker_stop, target: broker 1, duration: 2 s}, {at: 26 s, kind: broker_stop, "+
				"target: broker 2, duration: 2 s}]",
			"cluster.hardware={profile: m7g.xlarge, clean_load: 9 s}")},
		{"acks=0 loses what a paused leader receives", "records.lost.unconfirmed", 2, small(
			"faults=[{at: 10 s, kind: broker_pause, target: broker 1, duration: 20 s}]", "producers.p.config.acks=0")},
		{"a slowdown ends in the middle of a poll", "lag.records", 4, small(
			"faults=[{at: 10 s, kind: slow_downstream, target: member 1 of g, factor: 10, duration: 20 s}]",
			"consumers.g.processing.time=10 ms", "duration=90 s")},
		{"consumers wait for a machine that lost the only replica", "lag.time", 4, small(
			"faults=[{at: 40 s, kind: machine_loss, target: broker 2, duration: 6 s}]", "topics.t.replication_factor=1",
			"duration=90 s", "producers.p.client=franz-go")},
	} {
		t.Run(c.name, func(t *testing.T) {
			var means []float64
			for _, model := range batchAndFlowModelNames() {
				set, err := generatedScenarioRunner{
					scenarioYAML: text, modelName: model, runCount: c.runs,
				}.simulate(c.overrides...)
				if err != nil {
					t.Fatal(err)
				}
				means = append(means, stat.Mean(valuesPerRun(set, c.metric), nil))
			}
			// The tolerance, 25 % plus one second or record, is like that of
			// TestFlowModelAgreesWithBatchModel. These scenarios meet it with only a few runs.
			batch := means[0]
			flow := means[1]
			t.Logf("%s: batch %.4g, flow %.4g", c.metric, batch, flow)
			if !(math.Abs(flow-batch) <= 0.25*batch+1) {
				t.Errorf("%s is %.4g in the flow model and %.4g in the batch model", c.metric, flow, batch)
			}
		})
	}
}
