package explain_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// diagnose explains a metric of a result's first run, which it replays if necessary.
func diagnose(t *testing.T, set *result.Set, spec *scenario.Spec, metric string) *explain.Explanation {
	t.Helper()
	explanation, err := explain.Diagnose(set, spec, metric, 0, func() (*eventlog.Log, error) {
		events, _, err := models.RecordEventLog(t.Context(), spec, models.Options{Plane: set.Plane}, 0)
		if errors.Is(err, models.ErrNoIncident) {
			err = nil
		}
		return events, err
	})
	if err != nil || explanation == nil {
		t.Fatalf("no diagnosis of %s: %v", metric, err)
	}
	return explanation
}

// diagnoseWithoutReplay explains a metric of a result's first run using only the stored metrics,
// without simulating the run again for its event log.
func diagnoseWithoutReplay(t *testing.T, set *result.Set, spec *scenario.Spec, metric string) *explain.Explanation {
	t.Helper()
	explanation, err := explain.Diagnose(set, spec, metric, 0, nil)
	if err != nil || explanation == nil {
		t.Fatalf("no diagnosis of %s: %v", metric, err)
	}
	return explanation
}

// simulateTestdataScenario simulates one run of a scenario in testdata/causes.
func simulateTestdataScenario(t *testing.T, name, model string, flags ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	text, err := os.ReadFile("testdata/causes/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	var changes []scenario.Override
	for _, s := range append([]string{"runs=1"}, flags...) {
		change, err := parse.OverrideFlag(s)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, change)
	}
	spec, problems := scenarios.Parse(name, text, changes)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Plane: model})
	if err != nil {
		t.Fatal(err)
	}
	return spec, set
}

func maxMetricValue(t *testing.T, set *result.Set, metric string) float64 {
	t.Helper()
	m, found := set.Metric(metric)
	if !found || set.EstimateMax(m).RunCount == 0 {
		t.Fatalf("%s was not observed", metric)
	}
	return set.EstimateMax(m).Value
}

func TestDiagnoseFindsRootCause(t *testing.T) {
	effort.SkipIfShort(t)
	const (
		bufferLossMetric    = "records.lost.buffer"
		noSpareReplicaCause = "the replication factor of orders (2) equals min.insync.replicas"
	)
	type expectation struct{ metric, rootCause string }
	batch, flow, both := []string{"batch"}, []string{"flow"}, []string{"batch", "flow"}
	for _, c := range []struct {
		name, file string
		modelNames []string
		overrides  []string
		want       []expectation
	}{
		{"a full disk", "full-disk-small", both, nil, []expectation{{bufferLossMetric, "a disk was full at "}, {explain.MetricStall, "a disk was full at "}}},
		{"logs that never fit", "full-disk-small", flow, []string{"cluster.logs=full"}, []expectation{{bufferLossMetric, "a disk was full at "}}},
		{"an overloaded standby", "../../../../models/testdata/regressions/standby-is-overloaded", flow, nil, []expectation{{bufferLossMetric, "disk capacity"}}},
		{
			"a destroyed primary", "../../../../models/testdata/regressions/destroyed-primary-loses-the-mirror-lag", flow,
			[]string{"duration=10 min"},
			[]expectation{{"records.lost.acked", "had not yet mirrored to cluster eu. It was behind: mirror can fetch only 80 KiB/s of 100 KiB/s"}},
		},
		{"no mirror", "../../../../models/testdata/regressions/standby-region-takes-over-the-producers", flow, nil, []expectation{{"records.lost.acked", "no mirror had copied"}}},
		{
			"a backlog in a destroyed cluster", "../../../../models/testdata/regressions/destroyed-cluster-loses-the-consumer-backlog", flow, nil,
			[]expectation{{"records.lost.acked", "group g was behind when all brokers lost their data"}},
		},
		{
			"a backlog in a destroyed primary", "../../../../models/testdata/regressions/destroyed-primary-loses-the-consumer-backlog", flow, nil,
			[]expectation{{"records.lost.acked", "group slow was behind when all brokers lost their data"}},
		},
		{"no spare replica", "no-spare-replica", both, nil, []expectation{{bufferLossMetric, noSpareReplicaCause}, {explain.MetricStall, noSpareReplicaCause}, {explain.MetricLag, noSpareReplicaCause}}},
		{
			"a spare replica", "no-spare-replica", batch,
			[]string{"topics.orders.replication_factor=3"},
			[]expectation{{explain.MetricStall, "one of them stopped responding"}},
		},
		{
			"a single replica", "no-spare-replica", batch,
			[]string{"topics.orders.replication_factor=1", "topics.orders.config.min.insync.replicas=1"},
			[]expectation{{bufferLossMetric, "the replication factor of orders is 1"}},
		},
		{"a hot key", "hot-key", both, nil, []expectation{{explain.MetricLag, "hot partition"}, {explain.MetricLag, "orders-3"}}},
		{
			"an autoscaler at its maximum", "autoscaler-at-maximum-small", batch, nil,
			[]expectation{{explain.MetricLag, "reached its maximum of 2 members. From 20 s to 80 s, records arrive at 100/s but 2 consumers handle only 40/s"}},
		},
		{
			"a crash during an overload", "autoscaler-at-maximum", flow,
			[]string{"faults=[{at: 70 min, kind: broker_crash, target: broker 1, duration: 1 min}]"},
			[]expectation{
				{explain.MetricLag, "reached its maximum of 8 members. From 01:00 to 01:20, records arrive at 1,600/s but 8 consumers handle only 667/s"},
				{explain.MetricDuplicatedConsumed, "after the autoscaler resized the group, group g rebalanced"},
				{explain.MetricDuplicatedConsumed, "Cooperative consumers keep processing"},
			},
		},
		{
			"duplicates from a rebalance", "autoscaler-at-maximum-small", batch,
			[]string{"consumers.g.autoscaler.maxReplicaCount=4", "consumers.g.config.max.poll.records=50"},
			[]expectation{{explain.MetricDuplicatedConsumed, "Cooperative consumers keep processing during a rebalance"}},
		},
		{"a rebalance", "consumer-returns", both, nil, []expectation{{explain.MetricLag, "rebalanced"}}},
		{"a replaced broker", "re-replication", flow, nil, []expectation{{explain.MetricStall, "behind re-replication traffic after broker 1 was replaced"}}},
		{
			"a broker that the operator replaces", "re-replication", flow,
			[]string{
				"faults=[{at: 4 min, kind: broker_stop, target: broker 1}]", "cluster.operator={replace_after: 2 min}", "duration=10 min",
				"consumers=[{group: g, topics: [jobs], members: 1, processing: {time: 1 ms}}]",
			},
			[]expectation{{explain.MetricLag, "re-replication after the operator replaced broker 1"}, {explain.MetricStall, "after the operator replaced broker 1"}},
		},
		{
			"a broker that catches up", "re-replication", batch,
			[]string{"faults=[{at: 1 min, kind: broker_stop, target: broker 1, duration: 3 min}]", "duration=5 min"},
			[]expectation{{explain.MetricStall, "behind re-replication traffic of broker 1"}},
		},
		{
			"long transactions", "hot-key", both,
			[]string{"producers.shop.keys=none", "producers.shop.transactions={every: 20 s}", "consumers.g.processing.time=1 ms", "consumers.g.config.isolation.level=read_committed"},
			[]expectation{{explain.MetricLag, "shop keeps each transaction open for 20 s"}},
		},
	} {
		for _, model := range c.modelNames {
			t.Run(c.name+"/"+model, func(t *testing.T) {
				t.Parallel()
				if c.name == "a broker that catches up" {
					effort.SkipUnlessLong(t, "a replaced broker")
				}
				spec, set := simulateTestdataScenario(t, c.file, model, c.overrides...)
				for _, w := range c.want {
					if maxMetricValue(t, set, w.metric) == 0 {
						t.Fatalf("%s is 0", w.metric)
					}
					if rootCause := diagnose(t, set, spec, w.metric).RootCause; !strings.Contains(rootCause, w.rootCause) {
						t.Errorf("the cause of %s is %q, want one with %q", w.metric, rootCause, w.rootCause)
					}
				}
			})
		}
	}
}

// setFlagsOfFix returns a fix's scenario overrides as PATH=VALUE strings.
func setFlagsOfFix(fix explain.Fix) []string {
	return explain.ToResultFixes([]explain.Fix{fix})[0].Overrides
}

func TestLagFromOpenTransactionIsDiagnosedAndFixed(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	slower := "producers.app.rate=20/s"
	spec, set := simulateTestdataScenario(t, "open-transaction", "batch", slower)
	// The expected lag is the transaction timeout of 300 s, plus up to 10 s until the coordinator
	// checks for timeouts, plus the time to deliver the records.
	if lag := maxMetricValue(t, set, explain.MetricLag); !(lag >= 290 && lag <= 325) {
		t.Errorf("the lag is %v s, want 290 to 325", lag)
	}
	explanation := diagnose(t, set, spec, explain.MetricLag)
	if want := "member 1 of pricing left a transaction open, which blocked ledger until transaction.timeout.ms (5 min) expired"; explanation.RootCause != want {
		t.Errorf("the cause is %q, want %q", explanation.RootCause, want)
	}
	if slices.ContainsFunc(explanation.Rules, func(r explain.KafkaRule) bool { return strings.Contains(r.Description, "more members than partitions") }) {
		t.Errorf("an unrelated rule is given: %v", explanation.Rules)
	}
	// Allow 60 s of lag with the fix, because the dead consumer's partitions are still reassigned
	// only after session.timeout.ms (45 s).
	if _, fixed := simulateTestdataScenario(t, "open-transaction", "batch", append(setFlagsOfFix(explanation.Fixes[0]), slower)...); maxMetricValue(t, fixed, explain.MetricLag) > 60 {
		t.Errorf("with %v the lag is %v s, want 60 at most", explanation.Fixes[0].Overrides, maxMetricValue(t, fixed, explain.MetricLag))
	}
}

func TestFullDiskIsDiagnosedAndFixed(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	spec, set := simulateTestdataScenario(t, "full-disk", "flow")
	explanation := diagnose(t, set, spec, "records.lost.buffer")
	if !strings.HasPrefix(explanation.RootCause, "a disk was full at 215 s") || len(explanation.Fixes) != 2 { // Expect 215 s, the time that a 10 GiB disk takes to fill at 50 MB/s.
		t.Fatalf("the cause is %q, with the fixes %v", explanation.RootCause, explanation.Fixes)
	}
	for _, fix := range explanation.Fixes {
		if _, fixed := simulateTestdataScenario(t, "full-disk", "flow", setFlagsOfFix(fix)...); maxMetricValue(t, fixed, "records.lost.buffer") > 0 || maxMetricValue(t, fixed, "disk.used") >= 1 {
			t.Errorf("the disk still fills with %v", fix.Overrides)
		}
	}
	// A batch model run of this size is too large to simulate again for an event log, so the cause
	// must be found from the metrics alone.
	set.Plane = "batch"
	if rootCause := diagnoseWithoutReplay(t, set, spec, "records.lost.buffer").RootCause; rootCause != explanation.RootCause {
		t.Errorf("without a replay the cause is %q, want %q", rootCause, explanation.RootCause)
	}
}

// If the scenario contains no cause for a consumer lag, the diagnosis must be "unknown". It must
// not blame the group's capacity or its autoscaler.
func TestUnknownCauseIsReportedAsUnknown(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, `scenario: idle
duration: 1 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
consumers: [{group: h, topics: [t], processing: {time: 1 ms}, autoscaler: {kind: keda, min: 1, max: 4, lag_threshold: 1000}}]
`)
	set := newLaggingResult(newScalingDecision(1, 1, 1, 1, ""))
	longest := []result.PerRunValues{{Name: "max", Values: []float64{90}}}
	set.Metrics = []result.Metric{{Name: "lag.time", Samples: longest}, {Name: "lag.time{group=h}", Kind: result.Distribution, Samples: longest}}
	explanation := diagnoseWithoutReplay(t, set, spec, explain.MetricLag)
	if !strings.HasPrefix(explanation.RootCause, "unknown: ") || len(explanation.Rules)+len(explanation.Fixes) > 0 {
		t.Errorf("the cause is %q, with the rules %v and the fixes %v", explanation.RootCause, explanation.Rules, explanation.Fixes)
	}
	if scaling, _ := explain.AutoscalerDecisions(set, explanation); scaling.RootCause != explanation.RootCause || len(scaling.Rules) > 0 {
		t.Errorf("the autoscaler's section gives the cause %q and the rules %v", scaling.RootCause, scaling.Rules)
	}
}

func TestOnlyAMajorityOfFailedRequestsIsCalledMost(t *testing.T) {
	t.Parallel()
	for share, want := range map[string]string{"2 %": "some requests failed after api", "90 %": "most requests failed after api"} {
		spec, set := simulateTestdataScenario(t, "failing-service", "flow", "faults.0.share="+share)
		if got := diagnoseWithoutReplay(t, set, spec, "requests.failed").RootCause; !strings.HasPrefix(got, want) {
			t.Errorf("%s errors: %q, want %q", share, got, want)
		}
	}
}

// With any grace period, a window of 1 min stays in the store for longer than the 30 s between commits.
func TestClosedWindowsAreBlamedOnlyIfTheyCanLeaveTheStore(t *testing.T) {
	t.Parallel()
	for grace, want := range map[string]bool{"0 s": true, "2 s": false} {
		spec, set := simulateTestdataScenario(t, "replayed-windows", "flow", "consumers.history.windows.grace="+grace)
		e := diagnoseWithoutReplay(t, set, spec, explain.MetricWrongWindows)
		if raisesGrace := len(e.Fixes[0].Overrides) > 1; strings.Contains(e.RootCause, "closed windows") != want || raisesGrace != want {
			t.Errorf("grace %s: the cause is %q, and the fix %q", grace, e.RootCause, e.Fixes[0].Description)
		}
	}
}
