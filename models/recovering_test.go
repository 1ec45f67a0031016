package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestUnderReplicationIsLowerBoundWhileReplicasRecover(t *testing.T) {
	t.Parallel()
	var cache models.Cache
	for _, c := range []struct {
		fault      string
		recovering bool
	}{
		{"kind: broker_stop, duration: 5 s", false},
		{"kind: broker_stop", false},
		{"kind: broker_stop, duration: 10 min", true},
		{"kind: replace_broker, duration: 5 s, throttle: 1 KB/s", true},
	} {
		spec := mustParse(t, "recovering", []byte(`scenario: recovering
duration: 60 s
drain: 5 s
replications: 1
cluster: {brokers: 4}
topics: [{name: a, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}, {name: b, partitions: 1, replication_factor: 2, assignment: [[1, 2]]}]
producers: [{name: p, topic: a, rate: 20/s, record_size: 100 KB}]
faults: [{at: 20 s, target: broker 3, `+c.fault+`}]
objectives: [max(under_replicated.time) < 1 h]
`))
		for _, model := range []string{"batch", "flow"} {
			set := simulateWithModel(t, spec, model, &cache)
			all, _ := set.Metric("under_replicated.time")
			warned := set.HasWarning(diag.ReplicasOutOfSync)
			verdict := objectives.Evaluate(set, spec)[0]
			if (all.Unfinished.Runs == 1) != c.recovering || warned != c.recovering ||
				(c.recovering && verdict.Verdict == result.Pass) {
				t.Errorf("%s, %s: unfinished %+v, warnings %q, verdict %q",
					model, c.fault, all.Unfinished, set.Warnings, verdict.Words)
			}
			if other, found := set.Metric("under_replicated.time{topic=b}"); !found || other.Unfinished.Runs > 0 {
				t.Errorf("%s, %s: topic b has no replica on the broker, but its metric is missing or unfinished",
					model, c.fault)
			}
		}
	}
}

func TestUnfinishedBrokerReplacementCannotPassTimeObjectives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	spec, set := runRegressionScenario(t, "unfinished-replacement", "replications=6",
		"objectives=[max(under_replicated.time) < 900 h, max(reassign.time) < 7 h]")
	if m, _ := set.Metric("under_replicated.time"); !(set.EstimateMax(m).Value < 263000) {
		t.Errorf("under_replicated.time is %.0f s, want about 259,200 s", set.EstimateMax(m).Value)
	}
	for _, got := range objectives.Evaluate(set, spec) {
		if got.Verdict == result.Pass {
			t.Errorf("%s: %s (%s)", got.Expression, got.Verdict, got.Words)
		}
		messages.Check(t, got.Expression, got.Words)
	}
}
