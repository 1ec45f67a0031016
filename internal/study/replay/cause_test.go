package replay_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/replay"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/sim/format"
)

func findRootCause(t *testing.T, text, model string) *study.Result {
	t.Helper()
	options := study.Options{Model: models.Options{Plane: model}}
	options.Skip[study.Windows] = study.IsModelFixed(model)
	r, err := study.Judge(t.Context(), parseScenario(t, text), options)
	if err != nil {
		t.Fatal(err)
	}

	r.Set.Continuation = nil // An endless problem would be the one cause of all its objectives.
	objectives.Evaluate(r.Set, r.Spec)
	r, err = study.Explain(t.Context(), r)
	if err != nil || r.Set.Cause == nil {
		t.Fatalf("no root cause: %v", err)
	}
	return r
}

// The scenario is cheap to simulate, but its long drain period makes the estimate of its time high.
func TestSlowRunsAreRepeatedOnlyForALossOrAFailedObjective(t *testing.T) {
	t.Parallel()
	const text = `scenario: stall
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3}]
faults: [{at: 8 s, kind: broker_crash, target: broker 1}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 1 KB, keys: {count: 100}`
	for _, c := range []struct {
		rest      string
		isSkipped bool
	}{
		{"}]", false},
		{"}]\ndrain: 24 h", true},
		{"}]\ndrain: 24 h\nobjectives: [max(produce.stall) < 1 s]", false},
		{", config: {request.timeout.ms: 1000, delivery.timeout.ms: 2000}}]\ndrain: 24 h", false},
	} {
		cause := findRootCause(t, text+c.rest, "batch").Set.Cause
		isSkipped := cause.NoFix != nil && cause.NoFix.IsSkipped
		if isSkipped != c.isSkipped || isSkipped != (cause.Faults == nil) || (isSkipped && len(cause.Steps) > 0) ||
			cause.Why == "" {
			t.Errorf("%q: got %+v", c.rest, cause)
		}
	}
}

// A lost zone takes the unsent records of a producer instance, the leader of a partition, and a consumer with
// uncommitted offsets. Each problem has its own cause.
func TestEachProblemHasItsOwnCause(t *testing.T) {
	t.Parallel()
	const text = `scenario: zone
duration: 80 s
runs: 1
cluster: {brokers: 3, racks: [a, b, c], controllers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: clicks, partitions: 3, replication_factor: 3}]
producers: [{name: web, topic: clicks, instances: 3, zones: all, record_size: 1 KB, rate: 60/s, keys: {count: 1000}, config: {linger.ms: 500}}]
consumers: [{group: g, topics: [clicks], members: 3, zones: all, processing: {time: 1 ms}}]
faults: [{at: 12 s, kind: zone_loss, target: zone b}]
`
	for _, model := range []string{"batch", "flow"} {
		set := findRootCause(t, text, model).Set
		got := []string{set.Cause.Subject}
		for _, other := range set.Cause.Others {
			got = append(got, other.Subject)
		}
		want := []string{
			"records.lost.client_crash{topic=clicks}",
			"produce.stall{topic=clicks}",
			"records.duplicated.consumed{group=g}",
			"lag.time{group=g}",
		}
		if !slices.Equal(got, want) || !slices.Equal(set.Cause.Faults, []int{1}) || len(set.Cause.Ways) == 0 ||
			len(set.Waits) != 2 {
			t.Errorf("%s model: the subjects are %v, with the faults %v, the ways %v and %d waits",
				model, got, set.Cause.Faults, set.Cause.Ways, len(set.Waits))
		}
	}
}

// A result keeps only the wait of its worst run, so another run has to be measured again.
func TestExplainDescribesRequestedRun(t *testing.T) {
	t.Parallel()
	r := findRootCause(t, `scenario: crash
duration: 20 s
runs: 2
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 100 B}]
faults: [{at: 5 s, kind: broker_crash, target: leader of t-0}]
`, "batch")
	for i, seconds := range nonempty.List(t, explain.ValuesByRun(r.Set, "produce.stall")) {
		entries, err := r.Timelines(t.Context(), replay.ExplainRequest{MetricNames: "stall", RunNumber: i + 1})
		text := render.ExplanationText(200, entries...)
		// The timeline and the cause.
		for _, figure := range []string{format.Seconds(seconds), format.RoundedSeconds(seconds)} {
			if err != nil || !strings.Contains(string(text), " "+figure+" ") {
				t.Errorf("run %d stalled for %s (%v):\n%s", i+1, figure, err, text)
			}
		}
	}
}

// No setting meets the first objective. One fix meets both of the others, so only the earlier one gets it.
func TestOtherFailedObjectivesGetFaultsAndFixes(t *testing.T) {
	t.Parallel()
	c := findRootCause(t, `scenario: several
duration: 60 s
runs: 1
cluster: {brokers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 4, replication_factor: 3}]
producers: [{name: p, topic: a, rate: 10/s, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [a], members: 1, processing: 200 ms, config: {max.poll.records: 5}}]
faults: [{at: 5 s, kind: config_change, topic: a, config: {retention.ms: 3600000}}]
objectives: [max(records.generated) < 5, max(lag.time) < 15 s, p90(lag.time) < 15 s]
`, "batch").Set.Cause
	if c.Objective != 1 || c.NoFix == nil || len(c.Others) < 2 {
		t.Fatalf("got %+v, want no fix for the first objective, and two other causes", c)
	}
	if o := &c.Others[0]; o.Objective != 2 || len(o.Cures) == 0 || o.Cures[0].Effect.FailsObjective ||
		o.Faults == nil || len(o.Faults) > 0 {
		t.Errorf("got %+v, want a fix, and no fault that matters", o)
	}
	if o := &c.Others[1]; o.Objective != 3 || o.Cures != nil || o.NoFix != nil || o.Without == nil {
		t.Errorf("got %+v, want tested faults, and no search for another fix", o)
	}
}
