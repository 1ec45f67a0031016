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
func diagnose(t *testing.T, set *result.Set, spec *scenario.Spec, metric string) *explain.Telling {
	t.Helper()
	told, err := explain.Diagnose(set, spec, metric, 0, func() (*eventlog.Story, error) {
		events, _, err := models.Follow(t.Context(), spec, models.Options{Plane: set.Plane}, 0)
		if errors.Is(err, models.ErrNoIncident) {
			err = nil
		}
		return events, err
	})
	if err != nil || told == nil {
		t.Fatalf("no diagnosis of %s: %v", metric, err)
	}
	return told
}

// withoutReplay explains a metric of a result's first run from the result alone.
func withoutReplay(t *testing.T, set *result.Set, spec *scenario.Spec, metric string) *explain.Telling {
	t.Helper()
	told, err := explain.Diagnose(set, spec, metric, 0, nil)
	if err != nil || told == nil {
		t.Fatalf("no diagnosis of %s: %v", metric, err)
	}
	return told
}

// runCase simulates one run of a scenario in testdata/causes.
func runCase(t *testing.T, name, plane string, sets ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	text, err := os.ReadFile("testdata/causes/" + name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	var changes []scenario.Override
	for _, s := range append([]string{"runs=1"}, sets...) {
		change, err := parse.ParseOverride(s)
		if err != nil {
			t.Fatal(err)
		}
		changes = append(changes, change)
	}
	spec, problems := scenarios.Parse(name, text, changes)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Plane: plane})
	if err != nil {
		t.Fatal(err)
	}
	return spec, set
}

func greatest(t *testing.T, set *result.Set, metric string) float64 {
	t.Helper()
	m, found := set.Metric(metric)
	if !found {
		t.Fatalf("there is no metric %s", metric)
	}
	return set.Greatest(m).Value
}

func TestRootCauses(t *testing.T) {
	effort.Slow(t)
	const (
		buffer  = "records.lost.buffer"
		noSpare = "the replication factor of orders (2) equals min.insync.replicas"
	)
	type expectation struct{ metric, why string }
	batch, flow, both := []string{"batch"}, []string{"flow"}, []string{"batch", "flow"}
	for _, c := range []struct {
		name, file string
		planes     []string
		sets       []string
		want       []expectation
	}{
		{"a full disk", "full-disk-small", both, nil, []expectation{{buffer, "a disk was full at "}, {explain.Stall, "a disk was full at "}}},
		{"no spare replica", "no-spare-replica", both, nil, []expectation{{buffer, noSpare}, {explain.Stall, noSpare}, {explain.Lag, noSpare}}},
		{
			"a spare replica", "no-spare-replica", batch,
			[]string{"topics.orders.replication_factor=3"},
			[]expectation{{explain.Stall, "one of them did not respond"}},
		},
		{
			"a single replica", "no-spare-replica", batch,
			[]string{"topics.orders.replication_factor=1", "topics.orders.config.min.insync.replicas=1"},
			[]expectation{{buffer, "the replication factor of orders is 1"}},
		},
		{"a hot key", "hot-key", both, nil, []expectation{{explain.Lag, "hot partition"}, {explain.Lag, "orders-3"}}},
		{
			"an autoscaler at its maximum", "autoscaler-at-maximum-small", batch, nil,
			[]expectation{{explain.Lag, "at its maximum of 2 members: from 20 s to 80 s, 100/s arrive and 2 consumers handle 40/s"}},
		},
		{
			"a crash during an overload", "autoscaler-at-maximum", flow,
			[]string{"faults=[{at: 70 min, kind: broker_crash, target: broker 1, duration: 1 min}]"},
			[]expectation{
				{explain.Lag, "at its maximum of 8 members: from 01:00 to 01:20, 1,600/s arrive and 8 consumers handle 667/s"},
				{explain.DuplicatedConsumed, "the autoscaler resized the group, and rebalances moved partitions"},
				{explain.DuplicatedConsumed, "cooperative consumers keep processing"},
			},
		},
		{
			"duplicates from a rebalance", "autoscaler-at-maximum-small", batch,
			[]string{"consumers.g.autoscaler.maxReplicaCount=4", "consumers.g.config.max.poll.records=50"},
			[]expectation{{explain.DuplicatedConsumed, "cooperative consumers keep processing during a rebalance"}},
		},
		{"a rebalance", "consumer-returns", both, nil, []expectation{{explain.Lag, "rebalanced"}}},
		{"a replaced broker", "re-replication", flow, nil, []expectation{{explain.Stall, "behind re-replication traffic after broker 1 was replaced"}}},
		{
			"a broker that catches up", "re-replication", batch,
			[]string{"faults=[{at: 1 min, kind: broker_stop, target: broker 1, duration: 3 min}]", "duration=5 min"},
			[]expectation{{explain.Stall, "behind re-replication traffic of broker 1"}},
		},
		{
			"long transactions", "hot-key", both,
			[]string{"producers.shop.keys=none", "producers.shop.transactions={every: 20 s}", "consumers.g.processing.time=1 ms", "consumers.g.config.isolation.level=read_committed"},
			[]expectation{{explain.Lag, "shop keeps each transaction open for 20 s"}},
		},
	} {
		for _, plane := range c.planes {
			t.Run(c.name+"/"+plane, func(t *testing.T) {
				t.Parallel()
				if c.name == "a broker that catches up" {
					effort.Long(t, "a replaced broker")
				}
				spec, set := runCase(t, c.file, plane, c.sets...)
				for _, w := range c.want {
					if greatest(t, set, w.metric) == 0 {
						t.Fatalf("%s is 0", w.metric)
					}
					if why := diagnose(t, set, spec, w.metric).Why; !strings.Contains(why, w.why) {
						t.Errorf("the cause of %s is %q, want one with %q", w.metric, why, w.why)
					}
				}
			})
		}
	}
}

// flagsOf returns the overrides of a fix as text.
func flagsOf(cure explain.Cure) []string { return explain.AsCures([]explain.Cure{cure})[0].Set }

func TestOpenTransactionIsNamedAndFixed(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	slower := "producers.app.rate=20/s"
	spec, set := runCase(t, "open-transaction", "batch", slower)
	// The timeout of 300 s, plus up to 10 s until the coordinator checks it, and the time to deliver.
	if lag := greatest(t, set, explain.Lag); lag < 290 || lag > 325 {
		t.Errorf("the lag is %v s, want 290 to 325", lag)
	}
	told := diagnose(t, set, spec, explain.Lag)
	if want := "member 1 of pricing left a transaction open, which blocked ledger until transaction.timeout.ms (5 min) expired"; told.Why != want {
		t.Errorf("the cause is %q, want %q", told.Why, want)
	}
	if slices.ContainsFunc(told.Rules, func(r explain.Rule) bool { return strings.Contains(r.Words, "more members than partitions") }) {
		t.Errorf("an unrelated rule is given: %v", told.Rules)
	}
	// The dead member's partitions still wait for session.timeout.ms, which is 45 s.
	if _, fixed := runCase(t, "open-transaction", "batch", append(flagsOf(told.Cures[0]), slower)...); greatest(t, fixed, explain.Lag) > 60 {
		t.Errorf("with %v the lag is %v s, want 60 at most", told.Cures[0].Set, greatest(t, fixed, explain.Lag))
	}
}

func TestFullDiskIsNamedAndFixed(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec, set := runCase(t, "full-disk", "flow")
	told := diagnose(t, set, spec, "records.lost.buffer")
	if !strings.HasPrefix(told.Why, "a disk was full at 215 s") || len(told.Cures) != 2 { // 10 GiB / 50 MB/s
		t.Fatalf("the cause is %q, with the fixes %v", told.Why, told.Cures)
	}
	for _, cure := range told.Cures {
		if _, fixed := runCase(t, "full-disk", "flow", flagsOf(cure)...); greatest(t, fixed, "records.lost.buffer") > 0 || greatest(t, fixed, "disk.used") >= 1 {
			t.Errorf("the disk still fills with %v", cure.Set)
		}
	}
	// A batch run of this size is not replayed, and still gets its cause.
	set.Plane = "batch"
	if why := withoutReplay(t, set, spec, "records.lost.buffer").Why; why != told.Why {
		t.Errorf("without a replay the cause is %q, want %q", why, told.Why)
	}
}

// A lag that nothing in the scenario accounts for is not blamed on the group's capacity or its autoscaler.
func TestUnknownCauseIsReportedAsUnknown(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, `scenario: idle
duration: 1 h
cluster: {brokers: 3}
topics: [{name: t, partitions: 12, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 1 KB}]
consumers: [{group: h, topics: [t], processing: {time: 1 ms}, autoscaler: {kind: keda, min: 1, max: 4, lag_threshold: 1000}}]
`)
	set := lagging(ofH(1, 1, 1, 1, ""))
	longest := []result.Column{{Name: "max", Values: []float64{90}}}
	set.Metrics = []result.Metric{{Name: "lag.time", Samples: longest}, {Name: "lag.time{group=h}", Kind: result.Distribution, Samples: longest}}
	told := withoutReplay(t, set, spec, explain.Lag)
	if !strings.HasPrefix(told.Why, "unknown: ") || len(told.Rules)+len(told.Cures) > 0 {
		t.Errorf("the cause is %q, with the rules %v and the fixes %v", told.Why, told.Rules, told.Cures)
	}
	if scaling, _ := explain.Scaling(set, told); scaling.Why != told.Why || len(scaling.Rules) > 0 {
		t.Errorf("the autoscaler's section gives the cause %q and the rules %v", scaling.Why, scaling.Rules)
	}
}
