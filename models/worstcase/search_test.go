package worstcase_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

const safeScenario = `scenario: s
duration: 1 h
worst_case: {duration: 90 s}
cluster: {brokers: 3, racks: 3, controllers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 5/s, arrivals: even, record_size: 100 B, config: {acks: all}}]
`

func mustParse(tb testing.TB, text string, changes ...string) *scenario.Spec {
	tb.Helper()
	var o parse.Options
	for _, change := range changes {
		path, value, _ := strings.Cut(change, "=")
		o.Overrides = append(o.Overrides, scenario.Override{Path: path, Value: value})
	}
	spec, problems := parse.Scenario("test.yaml", []byte(text), o)
	if len(problems) > 0 {
		tb.Fatalf("%v\n%s%v", problems, text, changes)
	}
	return spec
}

func mustSearch(tb testing.TB, spec *scenario.Spec, o worstcase.Options) []result.WorstCase {
	tb.Helper()
	outcome, err := worstcase.Search(tb.Context(), spec, o)
	if err != nil {
		tb.Fatalf("%v\n%s", err, spec.Text)
	}
	return outcome.Cases
}

func TestExpectedWorkExceedsTheBudgetOnlyWithLongRuns(t *testing.T) {
	t.Parallel()
	expect := func(rate string) work.Units {
		spec := mustParse(t, safeScenario, "worst_case.duration=10 min", "producers.p.rate="+rate)
		return worstcase.ExpectedWork(spec, worstcase.Options{Faults: 1})
	}

	if light, busy := expect("5/s"), expect("2000/s"); light > budget.OneFault || busy <= budget.OneFault {
		t.Errorf("expected %d units at a low rate, and %d at a high one", light, busy)
	}
}

func mustSimulate(t *testing.T, spec *scenario.Spec) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1})
	if err != nil {
		t.Fatalf("%v\n%s%v", err, spec.Text, spec.Overrides)
	}
	return set
}

func lossOf(set *result.Set, m result.LossMeasure) (sum float64) {
	for _, metric := range m.CountedMetrics() {
		sum += set.MaxOrZero(metric)
	}
	return sum
}

func TestSearchFindsTheKnownWaysToLoseRecords(t *testing.T) {
	t.Parallel()
	const minISR1 = "topics.t.config.min.insync.replicas=1"
	for i, c := range []struct {
		name          string
		changes       []string
		faults        int
		needsDataLoss bool
		prevention    string
	}{
		{"cut-off leader", []string{"producers.p.config.acks=1"}, 1, false, "acks=all"},
		{"ISR of one", []string{minISR1}, 2, true, "min.insync.replicas=2"},
		{
			"unclean election",
			[]string{minISR1, "topics.t.config.unclean.leader.election.enable=true"},
			2, false, "min.insync.replicas=2",
		},
		{
			"unclean election by the only controller",
			[]string{"cluster.controllers=1", "topics.t.config.unclean.leader.election.enable=true"},
			2, false, "unclean.leader.election.enable=false",
		},
		{"last replica standing", []string{`cluster.kafka="3.9"`}, 2, true, "eligible leader replicas"},
	} {
		t.Run(c.name, func(t *testing.T) {
			effort.LongIf(t, i > 1)
			t.Parallel()
			needsDataLoss := true
			cases := mustSearch(t, mustParse(t, safeScenario, c.changes...), worstcase.Options{
				Faults:      c.faults,
				BudgetShare: 0.2,
				OnRun: func(spec *scenario.Spec, set *result.Set) {
					if lossOf(set, result.Truncation) > 0 && !slices.ContainsFunc(spec.Faults, destroysData) {
						needsDataLoss = false
					}
				},
			})
			if got := result.FewestFaults(cases, result.Truncation); got != c.faults {
				t.Fatalf("it takes %d faults, want %d", got, c.faults)
			}
			if needsDataLoss != c.needsDataLoss {
				t.Errorf("every loss needs a lost disk or power: %v", needsDataLoss)
			}
			worst := cases[c.faults-1].Truncated
			if !(worst.Found <= float64(worst.Bound)) {
				t.Errorf("%q truncates %g records, but the bound is %g", worst.Story, worst.Found, worst.Bound)
			}
			if !strings.Contains(strings.Join(worst.Prevention, ", "), c.prevention) {
				t.Errorf("%q prevents %q, want %s", worst.Prevention, worst.Story, c.prevention)
			}
			written := mustParse(t, worst.Scenario)
			simulated := worst.Found - worst.OlderRecords
			if got := lossOf(mustSimulate(t, written), result.Truncation); !(got <= simulated) ||
				!(got >= 0.95*simulated) { // A simpler sequence may stand for the worst.
				t.Errorf("the scenario truncates %g records, but %g were reported", got, simulated)
			}
			if worst.DestroysOlderRecords != written.HasFaultOfKind(scenario.DiskLoss) {
				t.Errorf("%q destroys older records: %v", worst.Story, worst.DestroysOlderRecords)
			}
		})
	}
}

func destroysData(f scenario.Fault) bool { return f.Kind.Traits().DestroysData }

func TestOneFaultRemovesNothingFromASafeTopic(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario, "worst_case.zones=true", "producers.p.instances=2",
		"producers.p.rate={shape: diurnal, peak: 20/s, peak_to_trough: 5}")
	w := mustSearch(t, spec, worstcase.Options{Faults: 1})[0]
	if w.Tried == 0 || w.Truncated.Suspected() != 0 || w.Truncated.Bound != 0 || w.Truncated.Scenario != "" {
		t.Errorf("got %+v after %d sequences", w.Truncated, w.Tried)
	}
	// One of two instances is down for 90 s at the peak. Other faults end before the delivery timeout.
	if want := 20.0 / 2 * 90; !(w.Total.Found >= want && w.Total.Found <= want+1) {
		t.Errorf("%q loses %g records, want %g", w.Total.Story, w.Total.Found, want)
	}
}

func TestTopicsWithTheSameSettingsAreSearchedOnce(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario,
		"topics=[{name: t-*, count: 30, partitions: 1, replication_factor: 3}, {name: u, partitions: 1, "+
			"replication_factor: 3}]",
		"producers=[{name: p, topics: [t-*], rate: 30/s, record_size: 1 KB}, "+
			"{name: q, topic: u, rate: 1/s, record_size: 1 KB, config: {acks: 1}}]")
	w := mustSearch(t, spec, worstcase.Options{Faults: 1})[0]
	if w.Configurations != 2 || w.Truncated.Found == 0 {
		t.Errorf("%d configurations truncate %g records, want two, and a loss in the small one",
			w.Configurations, w.Truncated.Found)
	}
}

func TestSearchDoesNotDependOnTheNumberOfCores(t *testing.T) {
	search := func(cores int) string {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
		spec := mustParse(t, safeScenario, "producers.p.config.acks=1")
		text, err := json.Marshal(mustSearch(t, spec, worstcase.Options{Faults: 1}))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if one, many := search(1), search(5); one != many {
		t.Errorf("one core gives\n%s\nand five give\n%s", one, many)
	}
}

// The partitioner stays with one partition for half a minute, and the burst is the peak.
func TestSearchFindsTheLeaderOfAStickyPartition(t *testing.T) {
	t.Parallel()
	for _, seed := range []string{"seed=1", "seed=777"} {
		spec := mustParse(t, safeScenario, seed, "topics.t.partitions=3", "producers.p.config.acks=1",
			"worst_case.duration=40 s",
			"producers.p.rate={shape: constant, rate: 1/s, bursts: [{at: 1 min, hold: 1 min, factor: 5}]}")
		if got := mustSearch(t, spec, worstcase.Options{Faults: 1})[0].Truncated.Found; !(got >= 5*40/2) {
			t.Errorf("%s: %g records are truncated, want at least half of those sent during the fault", seed, got)
		}
	}
}

// The copies count ten minutes to within 4 %, and these faults are shorter.
func TestProvenBoundsSaveTheSearchButKeepTheTotal(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	shortRetention := []string{
		"producers.p.config.delivery.timeout.ms=2147483647",
		"consumers=[{group: g, topics: [t], members: 1, processing: 1 ms}]",
		"topics.t.config.retention.ms=10000", "topics.t.config.segment.ms=5000",
		"cluster.config.log.retention.check.interval.ms=5000",
	}
	for name, changes := range map[string][]string{
		"sends expire":       {"producers.p.config.delivery.timeout.ms=31000"},
		"retention is short": shortRetention,
		"five instances":     append(slices.Clone(shortRetention), "producers.p.instances=5"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := mustParse(t, safeScenario, changes...)
			full := mustSearch(t, spec, worstcase.Options{Faults: 2, BudgetShare: 0.2})
			short := mustSearch(t, spec, worstcase.Options{Faults: 2, BudgetShare: 0.2, TrustsBounds: true})

			for i, want := range full {
				if got := short[i]; !(got.Total.Found > 0.9*want.Total.Found) || 4*got.Tried > want.Tried {
					t.Errorf("%d sequences lose %g records, and %d lose %g with %q",
						got.Tried, got.Total.Found, want.Tried, want.Total.Found, want.Total.Story)
				}
			}
		})
	}
}

func TestBoundForFewerFaultsDoesNotEndTheSearch(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, safeScenario, "topics.t.replication_factor=2")
	cases := mustSearch(t, spec, worstcase.Options{Faults: 2, BudgetShare: 0.01, TrustsBounds: true})
	if got := result.FewestFaults(cases, result.Truncation); got != 2 || cases[0].Truncated.Bound != 0 {
		t.Errorf("it takes %d faults, and the bound for one is %g", got, cases[0].Truncated.Bound)
	}
	if pairs := cases[1].Tried - cases[0].Tried; pairs < 64 { // The full search screens 64 with any budget.
		t.Errorf("only %d pairs were tried", pairs)
	}
}

func BenchmarkSearch(b *testing.B) {
	spec := mustParse(b, safeScenario)
	for _, trusts := range []bool{false, true} {
		b.Run(fmt.Sprint("TrustsBounds=", trusts), func(b *testing.B) {
			sequences := 0
			for b.Loop() {
				cases := mustSearch(b, spec, worstcase.Options{Faults: 2, BudgetShare: 0.2, TrustsBounds: trusts})
				sequences += cases[1].Tried
			}
			b.ReportMetric(
				float64(b.Elapsed().Milliseconds())/float64(sequences),
				"ms/sequence",
			) // The budget is fixed.
		})
	}
}
