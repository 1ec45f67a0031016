package models_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/flow/impact"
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
	spec, problems := parse.Scenario(name, source, parse.Options{Overrides: parseOverrides(t, setArgs)})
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
// replication exceeds the scenario's closed-form bounds.
func TestShippedScenarios(t *testing.T) {
	effort.Long(t)
	var cache impact.Cache // Share one cache, so that similar scenarios reuse each other's simulated incidents.
	for _, e := range scenarios.Embedded() {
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
			if len(spec.Expectations) == 0 {
				t.Error("it expects nothing of the model")
			}
			set := runAndCheckExpectations(t, spec, &cache)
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
			checkObjectiveVerdicts(t, spec, set)
			checkAnalyticalBounds(t, spec, set)
		})
	}
}

// Two shipped scenarios have a limit that holds only if the dead broker is not the group's coordinator, which an
// objective cannot express. That broker is the coordinator in one run of three.
func TestConsumersUsuallyWaitOnlyForTheFencing(t *testing.T) {
	t.Parallel()
	const runs = 6
	for _, c := range []struct {
		scenario, metric string
		seconds          float64
	}{
		{"follower-kill-acks-1", "delivery.latency", 11},
		// Up to 10 s until the broker is fenced, 7 s for the backlog of a consumer's other partitions, and a rebalance.
		{"day-crash-at-peak", "lag.time", 25},
	} {
		set := simulate(t, loadEmbeddedScenario(t, c.scenario, fmt.Sprint("replications=", runs)), 1)
		rebalances := metricValuesPerRun(t, set, "rebalances")
		late := 0
		for run, peak := range metricValuesPerRun(t, set, c.metric) {
			if peak < c.seconds {
				continue
			}
			late++
			if late > runs/3 || rebalances[run] == 0 {
				t.Errorf("%s: %s is %.1f s with %g rebalances, and %d runs are late",
					c.scenario, c.metric, peak, rebalances[run], late)
			}
		}
	}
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
	case "netflix-incident-cured", "viewing-history-year", "viewing-history-year-acks-all",
		"partitioner-avoid-unavailable":
		return []diag.Kind{"custom_partitioner"}
	case "never-woken":
		return []diag.Kind{"autoscaler_never_starts", diag.LagNotDrained}
	}
	return nil
}

// runAndCheckExpectations runs a scenario and checks that its expectations pass. The batch model starts with six runs,
// the fewest that give a confidence interval, and repeats with all runs if a verdict is then inconclusive.
func runAndCheckExpectations(t *testing.T, spec *scenario.Spec, cache *impact.Cache) *result.Set {
	t.Helper()
	shortened := *spec
	if model, err := models.ChooseModel(spec, "auto"); err == nil && model == "batch" {
		shortened.Replications = min(spec.Replications, 6)
	}
	set, err := models.Simulate(t.Context(), &shortened,
		models.Options{Workers: 1, Version: "test", SamplesPerIncident: minIncidentSamples, Cache: cache})
	if err != nil {
		t.Fatal(err)
	}

	isInconclusive := func(o result.ObjectiveResult) bool { return o.Verdict == result.Inconclusive }
	isOpen := slices.ContainsFunc(objectives.EvaluateExpectations(set, spec), isInconclusive) ||
		objectives.ExitCode(objectives.Evaluate(set, spec)) == exitInconclusive
	if isOpen && set.Replications < spec.Replications {
		set = simulate(t, spec, 1)
	}

	for _, o := range objectives.EvaluateExpectations(refineForExpectations(t, spec, set), spec) {
		gap := ""
		if o.Verdict != result.Pass {
			gap = o.Verdict.String()
			t.Logf("%s: %g in %v: %s", o.Expression, o.Observed, o.CI95, o.Words)
		}
		survey.CheckCase(t, o.Expression, gap)
	}
	return set
}

// refineForExpectations adds a round of incidents for the undecided expectations of a year. On its own, the yearly
// model samples only as many as the objectives need, and those are far easier to meet. A second round would
// take minutes.
func refineForExpectations(t *testing.T, spec *scenario.Spec, set *result.Set) *result.Set {
	t.Helper()
	if set.Years == nil {
		return set
	}

	var undecided []string
	for _, o := range objectives.EvaluateExpectations(set, spec) {
		if o.Verdict == result.Inconclusive {
			undecided = append(undecided, o.Metric)
		}
	}

	refined, err := set.Years.Sample.Refine(t.Context(), undecided)
	if err != nil {
		t.Fatal(err)
	}
	return cmp.Or(refined, set)
}

const exitInconclusive = 98

// minIncidentSamples is the lowest number of samples per incident that the flow model accepts.
const minIncidentSamples = 12

// checkObjectiveVerdicts checks that the objectives of a scenario, as shipped, get a conclusive verdict, and
// that they do not all pass while records are lost.
func checkObjectiveVerdicts(t *testing.T, spec *scenario.Spec, set *result.Set) {
	t.Helper()
	code := objectives.ExitCode(objectives.Evaluate(set, spec))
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
		if m, found := set.Metric(name); found && !(m.Mean <= 0) {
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
		if !(lost[i] <= bounds[i]) {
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
