package agreement

import (
	"fmt"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// runYAMLInBatchAndFlowModels runs a scenario in the batch model and in the flow model, with different
// seeds.
func runYAMLInBatchAndFlowModels(
	t *testing.T,
	text string,
	runs int,
	overrides ...scenario.Override,
) (batchSet, flowSet *result.Set) {
	t.Helper()
	sets := make([]*result.Set, 2)
	for i, model := range []string{"batch", "flow"} {
		overrides := append([]scenario.Override{
			{Path: "replications", Value: fmt.Sprint(runs)}, {Path: "seed", Value: fmt.Sprint(i + 1)},
		}, overrides...)
		spec, problems := parse.Scenario("group.yaml", []byte(text), parse.Options{Overrides: overrides})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 2, SamplesPerIncident: 4})
		if err != nil {
			t.Fatal(err)
		}
		sets[i] = set
	}
	return sets[0], sets[1]
}

// TestCommitStrategiesAgreeBetweenModels checks that the time at which a group commits determines
// whether a crash or rebalance duplicates or skips records. The affected member has a backlog, so
// its polls return 500 records.
func TestCommitStrategiesAgreeBetweenModels(t *testing.T) {
	effort.Long(t)
	const text = `scenario: commits
duration: 40 s
drain: 60 s
warmup: 2 s
cluster: {brokers: 3, hardware: container}
topics: [{name: t, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 400/s, record_size: 1 KiB, client: java}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}, client: java, protocol: cooperative, config: {session.timeout.ms: 6000}}]
faults:
`
	const memberCrash = "  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 10}\n  - {at: 20 s, " +
		"kind: consumer_crash, target: member 1 of g}\n"
	const otherMemberStop = "  - {at: 5 s, kind: slow_downstream, target: member 1 of g, factor: 6}\n  - {at: 12 s, " +
		"kind: consumer_stop, target: member 2 of g, duration: 10 s}\n"
	for _, c := range []struct{ commit, fault, affectedMetric, zeroMetric string }{
		{"after_each_poll", memberCrash, "records.duplicated.consumed", "records.lost.skipped"},
		{"before_processing", memberCrash, "records.lost.skipped", "records.duplicated.consumed"},
		{"after_processing", otherMemberStop, "records.duplicated.consumed", "records.lost.skipped"},
	} {
		batchSet, flowSet := runYAMLInBatchAndFlowModels(t, text+c.fault, 20, scenario.Override{
			Path: "consumers.g.commit", Value: c.commit,
		})
		v := compareMeans(valuesPerRun(batchSet, c.affectedMetric), valuesPerRun(flowSet, c.affectedMetric), 0.2)
		t.Logf("%s: %s: %s", c.commit, c.affectedMetric, v.summary)
		if v.exceedsTolerance || !(stat.Mean(valuesPerRun(flowSet, c.affectedMetric), nil) >= 100) {
			t.Errorf("%s: %s: %s; 20 %% is allowed, and it is a good part of a poll",
				c.commit, c.affectedMetric, v.summary)
		}
		n := floats.Sum(valuesPerRun(flowSet, c.zeroMetric)) + floats.Sum(valuesPerRun(batchSet, c.zeroMetric))
		if !(n <= 0) {
			t.Errorf("%s: %s is %g in all runs, want none", c.commit, c.zeroMetric, n)
		}
	}
}

// TestRetentionLossAgreesBetweenModels stops all consumers for a minute while records are retained
// for only 15 s. The batch and flow models must agree within 10 % on how many records are never
// consumed.
func TestRetentionLossAgreesBetweenModels(t *testing.T) {
	const text = `scenario: retention
duration: 90 s
drain: 60 s
warmup: 2 s
cluster: {brokers: 3, hardware: container, config: {log.retention.check.interval.ms: 1000}}
topics: [{name: t, partitions: 4, replication_factor: 3, config: {retention.ms: 15000, segment.ms: 3000}}]
producers: [{name: p, topic: t, rate: 400/s, record_size: 1 KiB, client: java}]
consumers: [{group: g, topics: [t], members: 2, processing: {time: 1 ms}, client: java, protocol: cooperative}]
faults:
  - {at: 10 s, kind: consumer_stop, target: member 1 of g, duration: 60 s}
  - {at: 10 s, kind: consumer_stop, target: member 2 of g, duration: 60 s}
`
	for _, reset := range []string{"earliest", "latest"} {
		batchSet, flowSet := runYAMLInBatchAndFlowModels(t, text, 6, scenario.Override{
			Path: "consumers.g.config", Value: "{auto.offset.reset: " + reset + "}",
		})
		// With auto.offset.reset=latest, the group skips the remaining records, most of which are
		// deleted soon afterwards. The batch model counts these records as lost to retention and
		// the flow model as skipped, so the test compares the sum of both counts.
		neverConsumed := func(set *result.Set) []float64 {
			lost := slices.Clone(valuesPerRun(set, "records.lost.retention"))
			floats.Add(lost, valuesPerRun(set, "records.lost.skipped"))
			return lost
		}
		v := compareMeans(neverConsumed(batchSet), neverConsumed(flowSet), 0.1)
		t.Logf("%s: never read: %s", reset, v.summary)
		if v.exceedsTolerance {
			t.Errorf("%s: never read: %s; 10 %% is allowed", reset, v.summary)
		}
	}
}
