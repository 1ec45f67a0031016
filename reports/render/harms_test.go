package render

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestSummaryNamesReorderingAndCommitOutages(t *testing.T) {
	t.Parallel()
	const text = `
scenario: harms
duration: 2 min
runs: 1
cluster: {brokers: 3, controllers: 3, config: {offsets.topic.replication.factor: 1}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 5/s, record_size: 200 B, keys: {count: 3}}]
consumers:
  - group: g
    topics: [t]
    members: 1
    processing: {time: 1 ms, failures: {share: 10 %, lasts: 1 s}, on_failure: retry_topic, retries: {after: [5 s], then: dead_letter}}
faults: [{at: 20 s, kind: broker_crash, target: broker 2, duration: 90 s}]
`
	for model, labels := range map[string][]string{"batch": {"Reordered", "Commits"}, "flow": {"Commits"}} {
		set := reruntest.Simulate(t, text, model).Set
		lines := findingLines(set)
		for _, label := range labels {
			if !slices.ContainsFunc(lines, func(l SummaryLine) bool { return l.Label == label }) {
				t.Errorf("%s model: the summary has no line %q: %v", model, label, lines)
			}
		}
	}
}

func TestGroupThatIsCutOffFromItsCoordinatorCannotCommit(t *testing.T) {
	t.Parallel()
	// Broker 2 is the coordinator.
	const text = `
scenario: cut-off-group
duration: 2 min
runs: 1
cluster: {brokers: 3, controllers: 3, config: {offsets.topic.replication.factor: 1}}
topics: [{name: t, partitions: 2, replication_factor: 3}]
producers: [{name: app, topic: t, rate: 1/s, record_size: 200 B}]
consumers: [{group: g, topics: [t], members: 2, processing: 1 ms}]
`
	const cut = "{at: 5 s, duration: 90 s, kind: partition, between: "
	const samplingSeconds = 1
	for _, tc := range []struct {
		fault    string
		seconds  float64
		isCutOff bool
	}{
		{cut + "[[members of g], [broker 1, broker 2, broker 3]]}", 90, true},
		{cut + "[[members of g], [broker 2]]}", 90, true},
		{cut + "[[members of g], [broker 1]]}", 0, false},
		{cut + "[[member 1 of g], [broker 2]]}", 0, false},
		{"{at: 30 s, kind: partition, between: [[members of g], [broker 2]]}", 90, true},
		{"{at: 30 s, kind: broker_stop, target: broker 2}", 90, false},
	} {
		for _, model := range []string{"batch", "flow"} {
			set := reruntest.Simulate(t, text, model, "faults=["+tc.fault+"]").Set
			got := set.CommitOutage
			hasLine := summarizeCommitOutage(set) != nil
			if !(math.Abs(got.Seconds-tc.seconds) <= samplingSeconds) || got.IsCutOff != tc.isCutOff ||
				hasLine != (tc.seconds > 0) {
				t.Errorf("%s model: the outage is %+v, want %+v", model, got, tc)
			}
		}
	}
}

func TestVerdictLeadsWithTheLargestLoss(t *testing.T) {
	t.Parallel()
	set := &result.Set{
		Replications: 1,
		Metrics: []result.Metric{
			{Name: "records.lost.retention", Mean: 400},
			{Name: "records.lost.skipped", Mean: 14000},
		},
		Objectives: []result.ObjectiveResult{{Metric: "durability.end_to_end", Verdict: result.Fail}},
	}
	if first := collectFindings(set)[0]; !first.isAbout("records.lost.skipped") {
		t.Errorf("the first finding is %q, want the skipped records", first.clause)
	}
}
