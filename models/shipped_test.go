package models_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// loadEmbeddedScenario parses an embedded scenario, with overrides as in --set.
func loadEmbeddedScenario(t *testing.T, name string, setArgs ...string) *scenario.Spec {
	t.Helper()
	e, ok := scenarios.ByName(name)
	if !ok {
		t.Fatalf("no scenario %s is embedded", name)
	}
	return mustParse(t, e.Name, e.Source, setArgs...)
}

// parseOverrides parses arguments of --set.
func parseOverrides(t *testing.T, setArgs []string) []scenario.Override {
	t.Helper()
	overrides := make([]scenario.Override, 0, len(setArgs))
	for _, text := range setArgs {
		o, err := parse.OverrideFlag(text)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	return overrides
}

// mustParse parses a scenario, with overrides as in --set, and fails the test on any problem.
func mustParse(t *testing.T, name string, source []byte, setArgs ...string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse(name, source, parseOverrides(t, setArgs))
	for _, p := range problems {
		t.Errorf("%s:%d:%d: %s", p.File, p.Line, p.Column, p.Message)
	}
	if len(problems) > 0 {
		t.FailNow()
	}
	return spec
}

// simulate runs a scenario and fails the test on any error. The simulation itself verifies that
// every record of each run is accounted for.
func simulate(t *testing.T, spec *scenario.Spec, workers int) *result.Set {
	t.Helper()
	set, err := models.Simulate(context.Background(), spec, models.Options{Workers: workers, Version: "test"})
	if err != nil {
		t.Fatalf("%s: %v", spec.Name, err)
	}
	return set
}

// TestShippedScenarios checks that every embedded scenario meets the expectations in its file
// without unexpected warnings, that its objectives get a conclusive verdict, and that no
// replication exceeds the scenario's closed-form bounds. In make test, one scenario in 16 has
// enough replications for conclusive verdicts; in make long, all do.
func TestShippedScenarios(t *testing.T) {
	var cache impact.Cache // Share one cache, so that similar scenarios reuse each other's simulated incidents.
	for i, e := range scenarios.Embedded() {
		t.Run(e.Name, func(t *testing.T) {
			t.Parallel()
			spec := mustParse(t, e.Name, e.Source)
			if spec.Name != e.Name {
				t.Errorf("scenario: %s in the file %s/%s.yaml", spec.Name, e.Folder, e.Name)
			}
			// Check the objectives as expectations, because these scenarios list their expected results there.
			if e.Folder == "verify" {
				spec.Expectations = spec.Objectives
				spec.Objectives = nil
			} else if len(spec.Objectives) == 0 {
				t.Error("it has no objectives")
			}
			// Drop the objective that TestDeadFollowerDelaysConsumersUntilItIsFenced checks instead.
			if e.Name == "follower-kill-acks-1" {
				spec.Expectations = slices.DeleteFunc(spec.Expectations, func(o scenario.Objective) bool {
					return o.Expression == "max(delivery.latency) < 11 s"
				})
			}
			if len(spec.Expectations) == 0 {
				t.Error("it expects nothing of the model")
			}
			if testing.Short() && e.Name != flowScenarioForShortMode && (i%16 != 0 || spec.Duration > 20*time.Minute) {
				t.Skip("with -short one in sixteen runs, and of days " + flowScenarioForShortMode)
			}
			if cheaper := fasterSubstituteForSlowScenario(e.Name); cheaper != "" {
				effort.SkipUnlessLong(t, cheaper)
			}
			conclusive := effort.ByTestMode(false, i%16 == 0, true)
			set := runAndCheckExpectations(t, e, spec, &cache, conclusive)
			wantWarnings := expectedWarnings(e.Name)
			for _, w := range set.Warnings {
				if mayEndBeforeBrokerRejoinsISR(spec) && w.Kind == diag.ReplicasOutOfSync {
					continue
				}
				if !slices.Contains(wantWarnings, w.Kind) {
					t.Errorf("warning: %s", w)
				}
			}
			if len(set.Warnings) < len(wantWarnings) {
				t.Errorf("%d warnings, and it shows %q", len(set.Warnings), wantWarnings)
			}
			if conclusive {
				checkObjectiveVerdicts(t, spec, set)
			}
			checkAnalyticalBounds(t, spec, set)
		})
	}
}

// TestDeadFollowerDelaysConsumersUntilItIsFenced checks the last objective of follower-kill-acks-1,
// with one exception: if the dead broker was the group coordinator, a franz-go consumer may have to
// rejoin, which takes longer. The objective cannot be corrected in the file, because stored
// measurements identify the scenario by its hash.
func TestDeadFollowerDelaysConsumersUntilItIsFenced(t *testing.T) {
	effort.SkipIfShort(t)
	t.Parallel()
	e, _ := scenarios.ByName("follower-kill-acks-1")
	set := simulate(t, mustParse(t, e.Name, e.Source, fmt.Sprintf("replications=%d", effort.ByTestMode(0, 6, 200))), 1)
	latency, _ := set.Metric("delivery.latency")
	rebalances, _ := set.Metric("rebalances")
	late := 0
	for run, longest := range result.DropNaN(latency.PerRunValues("max")) {
		if longest < 11 {
			continue
		}
		late++
		if result.DropNaN(rebalances.PerRunValues("value"))[run] == 0 {
			t.Errorf("run %d: a record took %.1f s to be delivered, although the group did not rebalance",
				run+1, longest)
		}
	}
	// Allow a third of the runs to be late, because the dead broker is the coordinator that often.
	if late > set.Replications/3 {
		t.Errorf("delivery took more than 11 s in %d of %d runs", late, set.Replications)
	}
}

// flowScenarioForShortMode is the flow-model scenario that runs with -short. It takes one second, where
// others take up to twenty.
const flowScenarioForShortMode = "consumers-away"

// fasterSubstituteForSlowScenario returns what covers a very slow scenario when a normal test run
// skips it, such as the name of a similar, faster scenario. It returns "" for all other scenarios.
func fasterSubstituteForSlowScenario(name string) string {
	switch name {
	case "viewing-history-year", "viewing-history-year-acks-all", "keystone-year", "standby-over-a-year",
		"zones-lost-over-years",
		"disks-copied-slowly", "crashes-at-random", "netflix-incident", "netflix-incident-cured",
		"commit-before-processing",
		"machines-fail-in-pairs":
		return "none, and .ci/run holds it against its baseline"
	case "healthy-2000", "healthy-10000", "leader-kill-acks-1-2000", "leader-kill-acks-1-10000":
		return "the same with fewer records a second"
	case "upgrade-51-brokers":
		return "restart-when-in-sync"
	case "keystone-day", "critical-data-with-a-standby":
		return "netflix-day"
	case "netflix-day-on-nodes", "flink-removes-too-soon", "storm-of-rebalances":
		return "netflix-day-autoscaled"
	case "one-hot-partition", "more-members-less-work", "emptied-at-once":
		return "stuck-below-the-partitions"
	case "region-evacuated-autoscaled":
		return "region-evacuated"
	case "standby-falls-behind":
		return "standby-keeps-up"
	case "payments-across-regions":
		return "TestDocs, which runs it for docs/pipelines.md"
	case "session-meets-in-one-region":
		return "session-changes-region"
	case "playback-migration", "rollout-shadow-first":
		return "rollout-wrong-results"
	}
	return ""
}

// mayEndBeforeBrokerRejoinsISR reports whether a scenario's load ends so soon after a broker
// returns that a run can end before the broker is back in the ISR.
func mayEndBeforeBrokerRejoinsISR(spec *scenario.Spec) bool {
	const rejoin = 20 * time.Second // time for a broker to start, register after its old session expires, and catch up
	return slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		returnsLate := f.Duration < spec.Duration && f.At+f.Duration+rejoin > spec.Duration
		// Include every random fault, because it can occur at any time.
		return f.Kind.AffectsServers() && (returnsLate || f.Process != nil)
	})
}

// expectedWarnings returns the kinds of the warnings that a scenario is designed to trigger.
func expectedWarnings(name string) []diag.Kind {
	switch name {
	case "stuck-below-the-partitions":
		return []diag.Kind{"autoscaler_may_stick", diag.AutoscalerStuck}
	case "threshold-too-small":
		return []diag.Kind{"autoscaler_target_too_low"}
	case "poison-record", "cloud-follower-killed", "day-long-polls":
		return []diag.Kind{diag.LagNotDrained}
	case "throttle-below-the-traffic":
		return []diag.Kind{diag.ThrottleTooLow, diag.ReassignmentUnfinished}
	case "tiered-storage":
		return []diag.Kind{diag.DiskFull}
	case "disk-fills":
		return []diag.Kind{diag.DisksTooSmall, diag.DiskFull}
	case "playback-migration":
		return []diag.Kind{diag.ServiceBacklog}
	case "never-woken":
		return []diag.Kind{"autoscaler_never_starts", diag.LagNotDrained}
	}
	return nil
}

// runAndCheckExpectations runs a scenario and checks that none of its expectations fails, using one
// run by default. If conclusive is set, it uses six runs, the fewest that give a confidence
// interval. If a verdict is then still inconclusive, it repeats the scenario with its full number
// of runs.
func runAndCheckExpectations(
	t *testing.T,
	e scenarios.EmbeddedScenario,
	spec *scenario.Spec,
	cache *impact.Cache,
	conclusive bool,
) *result.Set {
	t.Helper()
	n := min(spec.Replications, effort.ByTestMode(1, 1, spec.Replications))
	if conclusive {
		n = max(n, min(spec.Replications, 6))
	}
	if model, err := models.ChooseModel(spec, "auto"); err == nil && model != "batch" {
		n = spec.Replications // Use all runs, because flow and yearly runs share simulated incidents and are cheap.
	}
	set, err := models.Simulate(t.Context(), mustParse(t, e.Name, e.Source, fmt.Sprintf("replications=%d", n)),
		models.Options{Workers: 1, Version: "test", SamplesPerIncident: minIncidentSamples, Cache: cache})
	if err != nil {
		t.Fatalf("%s: %v", e.Name, err)
	}
	verdicts := objectives.EvaluateExpectations(set, spec)
	isInconclusive := func(o result.ObjectiveResult) bool { return o.Verdict == result.Inconclusive }
	if n < spec.Replications && conclusive && slices.ContainsFunc(verdicts, isInconclusive) {
		set = simulate(t, spec, runtime.GOMAXPROCS(0)) // Use all cores, because the other subtests may have finished.
		verdicts = objectives.EvaluateExpectations(set, spec)
	}
	for _, o := range verdicts {
		if o.Verdict != result.Pass && (conclusive || !isInconclusive(o)) {
			t.Errorf("%s: %s: %s", o.Verdict, o.Expression, o.Words)
		}
	}
	return set
}

// minIncidentSamples is the lowest number of samples per incident that the flow model accepts.
const minIncidentSamples = 12

// checkObjectiveVerdicts checks that the objectives of a scenario, as shipped, get a conclusive verdict, and
// that they do not all pass while records are lost.
func checkObjectiveVerdicts(t *testing.T, spec *scenario.Spec, set *result.Set) {
	t.Helper()
	const exitInconclusive = 98
	code := objectives.ExitCode(objectives.Evaluate(set, spec))
	if code == exitInconclusive && set.Replications < spec.Replications {
		set = simulate(t, spec, runtime.GOMAXPROCS(0)) // Use all cores, because the other subtests may have finished.
		code = objectives.ExitCode(objectives.Evaluate(set, spec))
	}
	if code == exitInconclusive {
		for _, o := range set.Objectives {
			t.Logf("%s: %s: %s", o.Verdict, o.Expression, o.Words)
		}
		t.Errorf("%d replications do not settle its objectives", set.Replications)
	}
	// A number of nines and a recovery point objective both accept some loss.
	acceptsLoss := set.Years != nil ||
		slices.ContainsFunc(set.Objectives, func(o result.ObjectiveResult) bool { return o.Metric == "rpo.time" })
	if code != 0 || len(spec.Objectives) == 0 || acceptsLoss {
		return
	}
	for _, name := range result.LostRecordMetricNames {
		if m, found := set.Metric(name); found && m.Mean > 0 {
			t.Errorf("all objectives are met, and %s is %g", name, m.Mean)
		}
	}
}

// checkAnalyticalBounds checks that no run loses more acknowledged records than its faults can
// explain (loss.bound.acked), or exceeds the bounds that are calculated for the scenario without
// simulation.
func checkAnalyticalBounds(t *testing.T, spec *scenario.Spec, set *result.Set) {
	t.Helper()
	lost := metricValuesPerRun(t, set, "records.lost.acked")
	bounds := metricValuesPerRun(t, set, "loss.bound.acked")
	for i := range lost {
		if lost[i] > bounds[i] {
			t.Errorf("replication %d: %g acknowledged records are lost, and its faults can cost %g at most",
				i+1, lost[i], bounds[i])
		}
	}
	for _, b := range lossbound.ForScenario(spec) {
		for i, v := range metricValuesPerRun(t, set, b.Metric) {
			if b.IsExceededBy(v) {
				t.Errorf("replication %d: %s is %.6g, and the scenario's bound is %.6g: %+v",
					i+1, b.Metric, v, b.Value, b.Terms)
			}
		}
	}
}
