package advice_test

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// simulateAndExplain simulates a scenario and returns its result, with the cause and the fixes.
func simulateAndExplain(t *testing.T, spec *scenario.Spec, options models.Options) *result.Set {
	t.Helper()
	set, rerunner := simulateAndEvaluateWith(t, spec, options)
	if err := rerunner.Explain(t.Context(), spec, set); err != nil {
		t.Fatal(err)
	}
	return set
}

// renderSummary returns the terminal report of a result on one line, after a round trip through JSON.
func renderSummary(t *testing.T, set *result.Set) string {
	t.Helper()
	var stored, text bytes.Buffer
	if err := set.WriteJSON(&stored); err != nil {
		t.Fatal(err)
	}
	read, err := result.Read(&stored)
	if err != nil {
		t.Fatal(err)
	}
	if err := render.WriteTerminal(&text, read, render.TerminalOptions{Width: 100}); err != nil {
		t.Fatal(err)
	}
	t.Log(text.String())
	return strings.Join(strings.Fields(text.String()), " ")
}

// findAndVerifyFixes simulates a scenario and returns the suggested fixes and the terminal summary.
// It then simulates each fix with the same seed and checks that the reported effect is exact. It
// skips fixes that were neither tested in all runs nor proven.
func findAndVerifyFixes(t *testing.T, text, model string, flags ...string) ([]result.Fix, string) {
	t.Helper()
	options := models.Options{Plane: model, Workers: 2, Cache: new(models.Cache)}
	set := simulateAndExplain(t, mustParse(t, text, flags...), options)
	summary := renderSummary(t, set)
	if set.Cause == nil || len(set.Cause.Cures) == 0 {
		t.Fatal("no fix is offered")
	}
	for _, fix := range set.Cause.Cures {
		if e := fix.Effect; e.Runs == set.Replications || e.IsProvenLossless {
			changed, err := models.Simulate(t.Context(), mustParse(t, text, slices.Concat(flags, fix.Overrides)...), options)
			if err != nil {
				t.Fatal(err)
			}
			const tolerance = 1e-9
			if got := observedEffectStatistic(t, changed, e); !(got >= float64(e.ValueAfterFix)*(1-tolerance) && got <= float64(e.ValueAfterFix)*(1+tolerance)) {
				t.Errorf("%v gives %s = %g, but the fix says %g", fix.Overrides, e.Metric, got, e.ValueAfterFix)
			}
		}
	}
	return set.Cause.Cures, summary
}

func checkFixHasFlags(t *testing.T, fix *result.Fix, flags ...string) {
	t.Helper()
	if got := slices.Sorted(slices.Values(fix.Overrides)); !slices.Equal(got, slices.Sorted(slices.Values(flags))) {
		t.Errorf("step %d has the flags %v, want %v", fix.StepNumber, fix.Overrides, flags)
	}
}

func checkSummaryContains(t *testing.T, summary string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(summary, phrase) {
			t.Errorf("the summary lacks %q", phrase)
		}
	}
}

func TestFlowModelFixCoversAllAffectedProducers(t *testing.T) {
	effort.SkipUnlessLong(t, "TestFixCoversAllProducersThatShareTheCause")
	t.Parallel()
	text, err := os.ReadFile("testdata/two-producers.yaml")
	if err != nil {
		t.Fatal(err)
	}
	fixes, summary := findAndVerifyFixes(t, string(text), "auto")
	checkFixHasFlags(t, &fixes[0], "producers.web.config.acks=all", "producers.logs.config.acks=all",
		"topics.b.replication_factor=3", "topics.b.config.min.insync.replicas=2")
	checkSummaryContains(t, summary, "in topics ", "(topics ", "no acknowledged records are lost")
}

const pausedLeaderScenario = `scenario: paused
duration: 20 s
runs: 3
cluster: {brokers: 3, racks: 3, config: {offsets.topic.num.partitions: 1}}
topics:
  - {name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: b, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: c, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: web-*, count: 2, topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}
  - {name: logs, topic: b, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}
  - {name: safe, topic: c, rate: 10/s, record_size: 1 KiB}
faults: [{at: 2 s, kind: broker_pause, target: broker 2, duration: 14 s}]
`

func TestFixCoversAllProducersThatShareTheCause(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			fixes, summary := findAndVerifyFixes(t, pausedLeaderScenario, model)
			checkFixHasFlags(t, &fixes[0], "producers.web-*.config.acks=all", "producers.logs.config.acks=all")
			checkSummaryContains(t, summary, "in topics a and b", "This affected topics a and b", "no acknowledged records are lost", "proven")
		})
	}
}

// If records are lost for two different causes, the first fix reports the remaining loss and the
// second fix reduces it. The computed loss bound does not cover full producer buffers, so the
// second fix must not claim to be proven.
func TestLossRemainingAfterFirstFixIsReportedAndFixed(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	fixes, summary := findAndVerifyFixes(t, pausedLeaderScenario, "batch", "producers.safe.config.buffer.memory=40000", "producers.safe.config.max.block.ms=100")
	remaining := fixes[0].Effect.RemainingLosses
	if len(remaining) != 1 || remaining[0].Metric != "records.lost.buffer" || !slices.Equal(remaining[0].Topics, []string{"c"}) {
		t.Errorf("after the first step %+v remains, want the buffer's loss in topic c", remaining)
	}
	if len(fixes) < 2 || fixes[1].StepNumber != 2 || !slices.Equal(fixes[1].Overrides[:len(fixes[0].Overrides)], fixes[0].Overrides) {
		t.Fatalf("got %+v, want a second step that includes the flags of the first", fixes)
	}
	if e := fixes[1].Effect; e.ValueBeforeFix != remaining[0].MeanRecordsPerRun || e.ValueAfterFix >= e.ValueBeforeFix || e.IsProvenLossless || !(e.PredictionInterval[1] > 0) {
		t.Errorf("the second step has the effect %+v, want less than %g and an interval above 0", e, remaining[0].MeanRecordsPerRun)
	}
	checkSummaryContains(t, summary, "Fix in addition, ")
}

// Each slow group gets the members that it needs. A group that lags for another reason gets none.
func TestFixCoversAllGroupsThatShareTheCause(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	const text = `scenario: groups
duration: 20 s
runs: 3
cluster: {brokers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 2, replication_factor: 3}, {name: b, partitions: 3, replication_factor: 3}]
producers:
  - {name: web, topic: a, rate: 20/s, record_size: 1 KiB, keys: {count: 1000}}
  - {name: logs, topic: b, rate: 20/s, record_size: 1 KiB, keys: {count: 1000}}
consumers:
  - {group: billing, topics: [a], members: 1, processing: {time: 80 ms}}
  - {group: search, topics: [b], members: 1, processing: {time: 110 ms}}
  - {group: batcher, topics: [b], members: 1, processing: {time: 1 ms}, config: {fetch.min.bytes: 1000000, fetch.max.wait.ms: 2000}}
`
	for _, model := range []string{"batch", "flow"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			fixes, _ := findAndVerifyFixes(t, text, model)
			checkFixHasFlags(t, &fixes[0], "consumers.billing.members=2", "consumers.search.members=3")
		})
	}
}

// The broker with the partition's only replica never restarts, so a larger producer buffer would
// merely hold the records until the run ends.
func TestLargerBufferIsNotSuggestedWhenPartitionNeverRecovers(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	fixes, _ := findAndVerifyFixes(t, `scenario: held
duration: 20 s
drain: 10 s
runs: 2
cluster: {brokers: 2, controllers: 1}
topics: [{name: a, partitions: 1, replication_factor: 1}]
producers: [{name: web, topic: a, rate: 20/s, record_size: 1 KiB, config: {buffer.memory: 250000, max.block.ms: 10}}]
faults: [{at: 2 s, kind: broker_crash, target: leader of a-0}]
`, "batch")
	if first := fixes[0].Overrides[0]; first != "topics.a.replication_factor=2" {
		t.Errorf("the first fix is %s, want a second replica", first)
	}
}

// With 12 partitions at 10 records/s each, 6 consumers keep up. The fix should suggest 6, although
// 12 consumers would lag slightly less.
func TestFixSuggestsTheFewestConsumersThatKeepUp(t *testing.T) {
	effort.SkipIfShort(t)
	const text = `scenario: slow
runs: 2
cluster: {brokers: 3}
topics: [{name: a, partitions: 12, replication_factor: 3}]
producers: [{name: web, topic: a, rate: 120/s, record_size: 100 B, keys: {count: 100000}}]
consumers: [{group: g, topics: [a], members: 2, processing: {time: 40 ms}, config: {max.poll.records: 10}}]
objectives: [max(lag.time) < 10 s]
`
	for model, duration := range map[string]string{"batch": "60 s", "flow": "1 h"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			fixes, _ := findAndVerifyFixes(t, text+"duration: "+duration, model)
			checkFixHasFlags(t, &fixes[len(fixes)-1], "consumers.g.members=6")
		})
	}
}

// The maximum, the scale-up policy and the lag threshold each limit the group in turn.
func TestChainOfAutoscalerFixesReachesTheObjective(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	fixes, summary := findAndVerifyFixes(t, `scenario: keda
duration: 3 h
runs: 2
cluster: {brokers: 3}
topics: [{name: a, partitions: 24, replication_factor: 3}]
producers: [{name: web, topic: a, record_size: 100 B, rate: {shape: steps, steps: [{at: 0 s, rate: 300/s}, {at: 30 min, rate: 2200/s}, {at: 150 min, rate: 300/s}]}}]
consumers:
  - group: g
    topics: [a]
    concurrency: 2
    startup: 20 s
    protocol: cooperative
    processing: {time: 8 ms}
    autoscaler: {kind: keda, min: 3, max: 10, lag_threshold: 10000, behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 180}]}}}
objectives: [max(lag.time) < 2 min]
`, "flow")
	checkSummaryContains(t, summary, "The scaleUp policy allows only 1 pod every 180 s", "raise maxReplicaCount of g from 10 to 12 pods",
		"may double every 15 s (now 1 pod every 180 s)", "The consumers then use ", "The fix meets the objective max(lag.time) < 2 min")
	if last := fixes[len(fixes)-1]; last.Effect.FailsObjective {
		t.Errorf("the objective still fails with %v", last.Overrides)
	}
}

func TestFixForEveryProducerUsesAWildcard(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	text := `scenario: many
duration: 20 s
runs: 2
cluster: {brokers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
faults: [{at: 2 s, kind: broker_pause, target: broker 2, duration: 14 s}]
producers:
`
	for _, name := range []string{"web", "logs", "shop", "search"} {
		text += "  - {name: " + name + ", topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {acks: 1}}\n"
	}
	fixes, _ := findAndVerifyFixes(t, text, "batch")
	checkFixHasFlags(t, &fixes[0], "producers.*.config.acks=all")
}

func TestFixForAStallReportsTheLossThatItPrevents(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	_, summary := findAndVerifyFixes(t, `scenario: stall
duration: 60 s
runs: 2
cluster: {brokers: 3, config: {offsets.topic.num.partitions: 1}}
topics: [{name: a, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}, {name: b, partitions: 1, replication_factor: 3}]
producers: [{name: web, topic: a, rate: 10/s, record_size: 1 KiB, keys: {count: 100}, config: {delivery.timeout.ms: 35000}}]
faults: [{at: 2 s, kind: broker_crash, target: broker 2, duration: 50 s}]
objectives: [max(produce.stall) < 20 s]
`, "batch")
	checkSummaryContains(t, summary, "Effect writes stall for up to ", "Lost records fall from ", " to 0 per run")
}

// Neither change alone shortens the longest stall.
func TestFixCoversTopicsThatLackSpareReplicasForDifferentReasons(t *testing.T) {
	t.Parallel()
	fixes, summary := findAndVerifyFixes(t, `scenario: zone
duration: 110 s
runs: 3
cluster: {brokers: 3, racks: 3, controllers: 3, config: {offsets.topic.num.partitions: 1}}
topics:
  - {name: clicks, partitions: 3, replication_factor: 2, config: {min.insync.replicas: 2}}
  - {name: payments, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 3}}
producers:
  - {name: web, topic: clicks, rate: 10/s, record_size: 1 KiB, keys: {count: 100}}
  - {name: till, topic: payments, rate: 10/s, record_size: 1 KiB, keys: {count: 100}}
faults: [{at: 5 s, kind: rack_loss, target: rack 1, duration: 90 s}]
objectives: [max(produce.stall) < 1 min]
`, "batch")
	checkFixHasFlags(t, &fixes[0], "topics.clicks.replication_factor=3", "topics.payments.config.min.insync.replicas=2")
	checkSummaryContains(t, summary, "clicks (2)", "payments (3)", "The same is true of topic ", "acknowledged with fewer replicas")
}
