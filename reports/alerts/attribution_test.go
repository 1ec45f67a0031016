package alerts

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An evaluatedRun is one simulated run whose alert rules have been evaluated.
type evaluatedRun struct {
	spec *scenario.Spec
	set  *result.Set
	run  *scrape.Run
}

// simulateWithRules simulates a scenario once and evaluates the rules. Files that the scenario
// refers to are read from testdata.
func simulateWithRules(tb testing.TB, text, model string, rules *Rules, cache *models.Cache) (x evaluatedRun) {
	tb.Helper()
	spec, problems := parse.Scenario("trial", []byte(text), parse.Options{
		Overrides: []scenario.Override{{Path: "replications", Value: "1"}},
		ReadFile:  func(name string) ([]byte, error) { return os.ReadFile(filepath.Join("testdata", name)) },
	})
	if rules == nil && len(problems) == 0 {
		rules, problems = Read(spec.Alerts)
	}
	if len(problems) > 0 {
		tb.Fatal(problems, "\n", text)
	}
	set, err := models.Simulate(tb.Context(), spec, models.Options{
		Plane: model, Workers: 1, Cache: cache, SamplesPerIncident: 1,
		EvaluateAlerts: func(ctx context.Context, run *scrape.Run) ([]result.Alert, error) {
			x.run = run
			return rules.Evaluate(ctx, run)
		},
	})
	if err != nil {
		tb.Fatal(err, "\n", text)
	}
	x.spec = spec
	x.set = set
	return x
}

func TestAlertForUnaffectedConsumerGroupIsFalseAlarm(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(filepath.Join("testdata", "alert-of-another-group.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	x := simulateWithRules(t, string(text), "flow", nil, nil)
	want := []result.AlertInstance{
		{
			Labels: map[string]string{"consumergroup": "big"},
			Name:   "consumergroup=big",
			Cause:  result.FiresWithoutFault,
			Runs:   1,
		},
	}
	a := result.MergeAlertsByName(x.set.Alerts)[0]
	if a.RunsWithFaultDetected() != 0 || a.False != 1 || !cmp.Equal(a.Instances, want) {
		t.Errorf("got %+v, want one false alarm of the group big", a)
	}
	if o := objectives.Evaluate(x.set, x.spec)[0]; o.Verdict != result.Fail {
		t.Errorf("got %+v, want a failed objective", o)
	}
}

// overloadedScenario has two consumer groups. The group "slow" falls behind by 10 records/s from
// the start. The group "hit" keeps up, except while it is down from 60 s to 150 s.
const overloadedScenario = `scenario: overloaded
duration: 3 min
drain: 1 s
scrape: {interval: 5 s}
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 100 B, arrivals: even}]
consumers:
  - {group: slow, topics: [t], members: 1, processing: {time: 100 ms}, config: {max.poll.records: 10}}
  - {group: hit, topics: [t], members: 1, processing: {time: 1 ms}}
faults: [{at: 60 s, kind: consumer_crash, target: members of hit, duration: 90 s}]
objectives: ["alert(Merged{owner=slow}) < 5 min", "alert(Merged{owner=hit}) < 5 min", "alert(Merged{owner=slow}) == none"]
`

func TestCauseIsDeterminedPerAlertInstance(t *testing.T) {
	t.Parallel()
	const lag = "sum by (consumergroup) (kafka_consumergroup_lag)"
	const slow, hit = `sum by (consumergroup) (kafka_consumergroup_lag{consumergroup="slow"})`, `sum by (consumergroup) (kafka_consumergroup_lag{consumergroup="hit"})`
	const owners = `sum by (owner) (label_replace(kafka_consumergroup_lag, "owner", "$1", "consumergroup", "(.*)"))`
	// The condition of the rule PendingBefore holds in the first 100 s of any run, which is shorter
	// than its "for" duration. Afterwards it holds only while the consumer group "hit" lags.
	rules := mustReadRules(t, `groups: [{name: g, rules: [
  {alert: AfterTheFault, expr: '`+lag+` > 1000'},
  {alert: Merged, expr: '`+owners+` > 1000'},
  {alert: OneStream, expr: '`+owners+` > 1000'},
  {alert: ValueInLabel, expr: '`+slow+` > 1000', labels: {lag: '{{ $value }}'}},
  {alert: PendingBefore, expr: '`+hit+` > 300 or `+hit+` * 0 and on () vector(time() % 86400) < 100', for: 110s},
  {alert: PendingAtTheEnd, expr: '`+slow+` > 1000', for: 10m}]}]`)
	for _, model := range []string{"batch", "flow"} {
		x := simulateWithRules(t, overloadedScenario, model, rules, nil)
		var got []string
		for _, a := range result.MergeAlertsByName(x.set.Alerts) {
			line := fmt.Sprintf("%s caught=%d due=%d", a.Rule, a.RunsWithFaultDetected(), len(result.DropNaN(a.Due)))
			for _, cause := range append(slices.Clip(result.FalseAlarmCauses), result.CausedByOtherProblem, result.CausedByFault) {
				for _, name := range a.InstanceNames(cause) {
					name, _, _ = strings.Cut(name, ",lag=")
					line += fmt.Sprintf(" %s:%s", name, cause)
				}
			}
			got = append(got, line)
		}
		for _, o := range objectives.Evaluate(x.set, x.spec) {
			got = append(got, fmt.Sprint(o.Expression, " fails: ", o.Verdict == result.Fail))
		}
		diff := cmp.Diff([]string{
			"AfterTheFault caught=1 due=0 consumergroup=slow:scenario_trouble consumergroup=hit:fault",
			"Merged caught=1 due=0 owner=slow:scenario_trouble owner=hit:fault",
			"OneStream caught=1 due=0 owner=slow:scenario_trouble owner=hit:fault",
			"ValueInLabel caught=0 due=0 consumergroup=slow:scenario_trouble",
			"PendingBefore caught=0 due=0 consumergroup=hit:pending_before_fault",
			"PendingAtTheEnd caught=0 due=0",
			"alert(Merged{owner=slow}) < 5 min fails: true",
			"alert(Merged{owner=hit}) < 5 min fails: false",
			"alert(Merged{owner=slow}) == none fails: true",
		}, got)
		if diff != "" {
			t.Errorf("%s: %s", model, diff)
		}
	}
}

// generateScenarioAndRules returns a random scenario without faults, a YAML line that adds faults,
// and alert rules. The consumer groups range from idle to overloaded. Some alert thresholds are
// always exceeded, and some never.
func generateScenarioAndRules(seed uint64) (scenario, faults, rules string) {
	b := builder.New(seed, "alerts", "trial")
	scenario = fmt.Sprintf(`scenario: generated
seed: %d
duration: 3 min
drain: 1 s
scrape: {interval: %s}
cluster: {brokers: 3}
topics: [{name: t, partitions: 2, replication_factor: %s, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 20/s, record_size: 100 B}]
consumers:
`, seed, b.Pick("5 s", "15 s"), b.Pick("2", "3"))
	for _, group := range []string{"a", "b"} {
		scenario += fmt.Sprintf(
			"  - {group: %s, topics: [t], members: 1, processing: {time: %s}, config: {max.poll.records: 10}}\n",
			group, b.Pick("1 ms", "1 ms", "100 ms"),
		)
	}
	var drawn, objectives []string
	for range 1 + b.IntN(2) {
		drawn = append(drawn, fmt.Sprintf("{at: %d s, duration: 60 s, %s}", 10+b.IntN(80), b.Pick(
			"kind: consumer_crash, target: members of a", "kind: consumer_pause, target: member 1 of b",
			"kind: slow_downstream, target: members of a, factor: 100", "kind: broker_crash, target: broker 2")))
	}
	rules = "groups:\n- name: g\n  rules:\n"
	for i := range 8 {
		threshold := b.Pick("20", "90", "300", "800", "1500")
		rules += fmt.Sprintf("  - {alert: R%d, for: %s, expr: '%s'}\n", i, b.Pick("0s", "30s", "90s"), b.Pick(
			"sum by (consumergroup) (kafka_consumergroup_lag) > "+threshold, "kafka_consumergroup_lag > "+threshold,
			"sum(kafka_burrow_total_lag) > "+threshold, "kafka_cluster_partition_atminisr > 0", "up == 0",
			"kafka_log_log_size > 100000"))
		objectives = append(objectives,
			fmt.Sprintf(`"alert(R%d%s) < 1 h"`, i, b.Pick("", "", "{consumergroup=a}", "{partition=1}")))
	}
	return scenario + "objectives: [" + strings.Join(objectives, ", ") + "]\n",
		"faults: [" + strings.Join(drawn, ", ") + "]\n", rules
}

// A firingEvent is the moment at which an alert starts firing, regardless of the cause.
type firingEvent struct {
	labels    map[string]string
	atSeconds float64 // time at which the alert started firing, in seconds since the start of the run
}

func allFirings(t *testing.T, rules *Rules, run *scrape.Run) (all []firingEvent) {
	t.Helper()
	e := rules.newEvaluation(newSeriesStore(run, scrape.RunStartUnixTime, scrape.HistoryBeforeRun))
	if err := e.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, w := range e.evaluators {
		for _, s := range w.alertGroups {
			for _, x := range s.firingPeriods {
				all = append(all, firingEvent{x.alert.labels.Map(), w.elapsedTimeAtEval(x.firstEval).Seconds()})
			}
		}
	}
	return all
}

// TestNoObjectiveIsSatisfiedByAFalseAlarm simulates each scenario twice, with and without injected
// faults. An alert that satisfies an objective in the first run must not fire in the second.
func TestNoObjectiveIsSatisfiedByAFalseAlarm(t *testing.T) {
	t.Parallel()
	cache := &models.Cache{}
	satisfied := 0
	withFalseAlarm := 0
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 12}) {
		scenarioText, faults, text := generateScenarioAndRules(uint64(seed) + 1)
		model, rules := []string{"batch", "flow"}[seed%2], mustReadRules(t, text)
		x := simulateWithRules(t, scenarioText+faults, model, rules, cache)
		with := allFirings(t, rules, x.run)
		without := allFirings(t, rules, simulateWithRules(t, scenarioText, model, rules, cache).run)
		isFalse := func(f firingEvent) bool {
			return slices.ContainsFunc(without, func(g firingEvent) bool { return cmp.Equal(f.labels, g.labels) })
		}
		first, _ := x.run.FirstFaultTime()
		for i, o := range objectives.Evaluate(x.set, x.spec) {
			selector := x.spec.Objectives[i].Alert
			candidates := slices.DeleteFunc(slices.Clone(with), func(f firingEvent) bool {
				return f.labels["alertname"] != selector.Rule || f.atSeconds < first.Seconds() ||
					slices.ContainsFunc(selector.Labels, func(l scenario.Label) bool {
						return f.labels[l.Name] != l.Value
					})
			})
			if slices.ContainsFunc(candidates, isFalse) {
				withFalseAlarm++
			}
			if o.Verdict == result.Fail || math.IsNaN(o.Observed) {
				continue
			}
			satisfied++
			// Scrapes are seconds apart, so the tolerance of 1 ms only absorbs rounding.
			if !slices.ContainsFunc(candidates, func(f firingEvent) bool {
				return !isFalse(f) && math.Abs(f.atSeconds-first.Seconds()-o.Observed) < 1e-3
			}) {
				t.Errorf("%s: %s is satisfied after %v s by a false alarm\n%s%s%s",
					model, o.Expression, o.Observed, scenarioText, faults, text)
			}
		}
	}
	t.Logf("%d objectives were satisfied, and %d had a false alarm after the fault", satisfied, withFalseAlarm)
	if !effort.IsMeasuring() && (satisfied == 0 || withFalseAlarm == 0) {
		t.Error("the generated scenarios do not exercise the property")
	}
}
