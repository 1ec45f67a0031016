package models_test

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// embedded parses an embedded scenario, with overrides as of --set.
func embedded(t *testing.T, name string, sets ...string) *scenario.Spec {
	t.Helper()
	e, ok := scenarios.ByName(name)
	if !ok {
		t.Fatalf("no scenario %s is embedded", name)
	}
	return parsed(t, e.Name, e.Source, sets...)
}

// overridesOf parses arguments of --set.
func overridesOf(t *testing.T, sets []string) []scenario.Override {
	t.Helper()
	overrides := make([]scenario.Override, 0, len(sets))
	for _, text := range sets {
		o, err := parse.ParseOverride(text)
		if err != nil {
			t.Fatal(err)
		}
		overrides = append(overrides, o)
	}
	return overrides
}

// parsed parses a scenario, with overrides as of --set.
func parsed(t *testing.T, name string, source []byte, sets ...string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse(name, source, overridesOf(t, sets))
	for _, p := range problems {
		t.Errorf("%s:%d:%d: %s", p.File, p.Line, p.Column, p.Message)
	}
	if len(problems) > 0 {
		t.FailNow()
	}
	return spec
}

// simulate runs a scenario; the ledger of each replication is checked on the way.
func simulate(t *testing.T, spec *scenario.Spec, workers int) *result.Set {
	t.Helper()
	set, err := models.Simulate(context.Background(), spec, models.Options{Workers: workers, Version: "test"})
	if err != nil {
		t.Fatalf("%s: %v", spec.Name, err)
	}
	return set
}

// TestShippedScenarios: every scenario within the program shows what its author expects, with
// bounds that its file derives, without a warning; what its users ask of it gets an answer; and no
// replication goes beyond what closed forms say of the scenario. In make test one in eight runs often
// enough to settle its verdicts, and in make long all do.
func TestShippedScenarios(t *testing.T) {
	var stock impact.Stock // days that are alike share what was simulated for them
	for i, e := range scenarios.Embedded() {
		t.Run(e.Name, func(t *testing.T) {
			t.Parallel()
			spec := parsed(t, e.Name, e.Source)
			if spec.Name != e.Name {
				t.Errorf("scenario: %s in the file %s/%s.yaml", spec.Name, e.Folder, e.Name)
			}
			if e.Folder == "verify" { // whose objectives are what is expected of the model
				spec.Expect, spec.Objectives = spec.Objectives, nil
			} else if len(spec.Objectives) == 0 {
				t.Error("it has no objectives")
			}
			if e.Name == "follower-kill-acks-1" { // see TestDeadFollowerDelaysConsumersUntilItIsFenced
				spec.Expect = slices.DeleteFunc(spec.Expect, func(o scenario.Objective) bool { return o.Expression == "max(delivery.latency) < 11 s" })
			}
			if len(spec.Expect) == 0 {
				t.Error("it expects nothing of the model")
			}
			if testing.Short() && e.Name != quickDay && (i%16 != 0 || spec.Duration > 20*time.Minute) {
				t.Skip("with -short one in sixteen runs, and of days " + quickDay)
			}
			if cheaper := cheaperThan(e.Name); cheaper != "" {
				effort.Long(t, cheaper)
			}
			settled := effort.Choose(false, i%8 == 0, true)
			set := asExpected(t, e, spec, &stock, settled)
			shows := trapOf(e.Name)
			for _, w := range set.Warnings {
				if endsBeforeRejoin(spec) && strings.Contains(w, "under_replicated.time is only a lower bound") {
					continue
				}
				if !slices.ContainsFunc(shows, func(words string) bool { return strings.Contains(w, words) }) {
					t.Errorf("warning: %s", w)
				}
			}
			if len(set.Warnings) < len(shows) {
				t.Errorf("%d warnings, and it shows %q", len(set.Warnings), shows)
			}
			if settled {
				checkVerdicts(t, spec, set)
			}
			checkBounds(t, spec, set)
		})
	}
}

// TestDeadFollowerDelaysConsumersUntilItIsFenced checks the last objective of follower-kill-acks-1 with its
// exception: if the dead broker coordinated the group, a franz-go consumer may have to rejoin, which takes longer.
// The objective cannot be corrected in the file, because kept measurements identify the scenario by its hash.
func TestDeadFollowerDelaysConsumersUntilItIsFenced(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	e, _ := scenarios.ByName("follower-kill-acks-1")
	set := simulate(t, parsed(t, e.Name, e.Source, fmt.Sprintf("replications=%d", effort.Choose(0, 6, 200))), 1)
	latency, _ := set.Metric("delivery.latency")
	rebalances, _ := set.Metric("rebalances")
	late := 0
	for run, longest := range result.Observed(latency.Column("max")) {
		if longest < 11 {
			continue
		}
		if late++; result.Observed(rebalances.Column("value"))[run] == 0 {
			t.Errorf("run %d: a record took %.1f s to be delivered, although the group did not rebalance", run+1, longest)
		}
	}
	if late > set.Replications/3 { // the dead broker is the coordinator in one run of three
		t.Errorf("delivery took more than 11 s in %d of %d runs", late, set.Replications)
	}
}

// quickDay takes a second where other days take up to twenty.
const quickDay = "consumers-away"

// cheaperThan is what stands for one of the scenarios that take longest; "": it is none of them.
func cheaperThan(name string) string {
	switch name {
	case "viewing-history-year", "viewing-history-year-acks-all", "keystone-year", "standby-over-a-year", "zones-lost-over-years",
		"disks-copied-slowly", "crashes-at-random", "netflix-incident", "netflix-incident-cured", "commit-before-processing":
		return "none, and .ci/run holds it against its baseline"
	case "healthy-2000", "healthy-10000", "leader-kill-acks-1-2000", "leader-kill-acks-1-10000":
		return "the same with fewer records a second"
	case "upgrade-51-brokers":
		return "restart-when-in-sync"
	case "keystone-day":
		return "netflix-day"
	case "region-evacuated-autoscaled":
		return "region-evacuated"
	}
	return ""
}

// endsBeforeRejoin reports whether a scenario's load ends so soon after a broker returns that a run can end before
// the broker is back in the ISR.
func endsBeforeRejoin(spec *scenario.Spec) bool {
	const rejoin = 20 * time.Second // to start, to register once the old session has expired, and to catch up
	return slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool {
		returnsLate := f.Duration < spec.Duration && f.At+f.Duration+rejoin > spec.Duration
		return f.Kind.HitsServers() && (returnsLate || f.Process != nil) // a random fault can come at any time
	})
}

// trapOf is what a scenario is warned of because it shows just that.
func trapOf(name string) []string {
	switch name {
	case "stuck-below-the-partitions":
		return []string{"stop growing", "KEDA kept group readers at 22 members"}
	case "threshold-too-small":
		return []string{"at its most members"}
	case "poison-record":
		return []string{"had not drained"}
	case "throttle-below-the-traffic":
		return []string{"is below the traffic", "had not finished"}
	case "disk-fills":
		return []string{"is full after about", "a disk was full"}
	case "never-woken":
		return []string{"it never starts", "had not drained"}
	}
	return nil
}

// asExpected runs a scenario and holds it against what it expects: one replication must not
// fail. Where that is to be settled there are six, the fewest that an interval can be given of, and
// if they leave something open the scenario runs as it is shipped.
func asExpected(t *testing.T, e scenarios.EmbeddedScenario, spec *scenario.Spec, stock *impact.Stock, settled bool) *result.Set {
	t.Helper()
	n := min(spec.Replications, effort.Choose(1, 1, spec.Replications))
	if settled {
		n = max(n, min(spec.Replications, 6))
	}
	if plane, err := models.ChoosePlane(spec, "auto"); err == nil && plane != "batch" {
		n = spec.Replications // they are drawn from the same incidents, and cost little
	}
	set, err := models.Simulate(t.Context(), parsed(t, e.Name, e.Source, fmt.Sprintf("replications=%d", n)), models.Options{Workers: 1, Version: "test", Incidents: fewIncidents, Stock: stock})
	if err != nil {
		t.Fatalf("%s: %v", e.Name, err)
	}
	verdicts := objectives.Expected(set, spec)
	open := func(o result.ObjectiveResult) bool { return o.Verdict == result.Inconclusive }
	if n < spec.Replications && settled && slices.ContainsFunc(verdicts, open) {
		set = simulate(t, spec, runtime.GOMAXPROCS(0)) // the others may be done by then
		verdicts = objectives.Expected(set, spec)
	}
	for _, o := range verdicts {
		if o.Verdict != result.Pass && (settled || !open(o)) {
			t.Errorf("%s: %s: %s", o.Verdict, o.Expression, o.Words)
		}
	}
	return set
}

// fewIncidents are the fewest that a day simulates for a price.
const fewIncidents = 12

// checkVerdicts: whoever runs a scenario as it is shipped learns whether its objectives are met,
// and none is green while it loses records.
func checkVerdicts(t *testing.T, spec *scenario.Spec, set *result.Set) {
	t.Helper()
	const unanswered = 98
	code := objectives.ExitCode(objectives.Judge(set, spec))
	if code == unanswered && set.Replications < spec.Replications {
		set = simulate(t, spec, runtime.GOMAXPROCS(0)) // the others may be done by then
		code = objectives.ExitCode(objectives.Judge(set, spec))
	}
	if code == unanswered {
		for _, o := range set.Objectives {
			t.Logf("%s: %s: %s", o.Verdict, o.Expression, o.Words)
		}
		t.Errorf("%d replications do not settle its objectives", set.Replications)
	}
	if code != 0 || len(spec.Objectives) == 0 || set.Years != nil { // what a year may lose its objectives say
		return
	}
	for _, name := range result.LostNames() {
		if m, found := set.Metric(name); found && m.Mean > 0 {
			t.Errorf("all objectives are met, and %s is %g", name, m.Mean)
		}
	}
}

// checkBounds holds every replication against what its faults can have cost, and its scenario can.
func checkBounds(t *testing.T, spec *scenario.Spec, set *result.Set) {
	t.Helper()
	lost, most := valuesOf(t, set, "records.lost.acked"), valuesOf(t, set, "loss.bound.acked")
	for i := range lost {
		if lost[i] > most[i] {
			t.Errorf("replication %d: %g acknowledged records are lost, and its faults can cost %g at most", i+1, lost[i], most[i])
		}
	}
	for _, b := range guarantee.Bounds(spec) {
		for i, v := range valuesOf(t, set, b.Metric) {
			if b.Exceeded(v) {
				t.Errorf("replication %d: %s is %.6g, and the scenario's bound is %.6g: %+v", i+1, b.Metric, v, b.Value, b.Terms)
			}
		}
	}
}
