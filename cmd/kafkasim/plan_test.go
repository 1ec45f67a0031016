package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/plan/proof"
	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// healthyDay returns a result that meets the objectives which every plan has.
func healthyDay(spec *scenario.Spec, runs int) *result.Set {
	set := emptyPartialResult(spec, runs)
	set.Partial = false
	for _, name := range []string{"lag.drain", "lag.time", "records.lost.acked", "records.lost.buffer"} {
		set.Metrics = append(set.Metrics, result.Metric{
			Name:    name,
			Kind:    result.Count,
			Samples: []result.PerRunValues{{Name: "value", Values: make([]float64, runs)}},
		})
	}
	return set
}

func TestPlanWithoutDataDoesNotHold(t *testing.T) {
	t.Parallel()
	simulate := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := healthyDay(spec, spec.Replications)
		set.Metrics = set.Metrics[1:]
		return set, nil
	}
	got, decoded := executePlan(t, simulate, "plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet")
	if got.exitCode != exitInconclusive || decoded.Plans[0].Simulation.Passed {
		t.Errorf("%+v", got)
	}
}

func TestPlanThatOnlyLacksRunsHolds(t *testing.T) {
	t.Parallel()
	simulate := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		return healthyDay(spec, 3), nil
	}
	got, decoded := executePlan(t, simulate, "plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet",
		"--objective", "records.lost.buffer == 0")
	page := strings.Join(strings.Fields(got.stdout), " ")
	if got.exitCode != exitOK || !decoded.Plans[0].Simulation.Passed ||
		!strings.Contains(page, "The plan passed the simulation. It met records.lost.buffer == 0, but") {
		t.Errorf("%+v", got)
	}
}

// simulatorOverloadedBelow returns a fake simulator that reports an overload for clusters with
// fewer than minBrokers brokers.
func simulatorOverloadedBelow(minBrokers int) models.Simulator {
	return func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := healthyDay(spec, spec.Replications)
		if n := len(spec.Clusters[0].Brokers); n < minBrokers {
			set.Warnings = []diag.Warning{result.OverloadWarning(n, "disk", "")}
		}
		return set, nil
	}
}

// executePlan runs a plan command and also returns its JSON, which is empty after a usage error. The
// terminal must show the answer of the JSON.
func executePlan(t *testing.T, simulate models.Simulator, args ...string) (commandResult, planpage.RecommendationJSON) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "plan.json")
	got := executeWithoutSearch(simulate, slices.Concat(args, []string{"--json", path})...)
	var decoded planpage.RecommendationJSON
	if got.exitCode == exitUsage {
		return got, decoded
	}
	if err := json.Unmarshal([]byte(mustReadFile(t, path)), &decoded); err != nil {
		t.Fatal(err)
	}
	if !shows(got.stdout, decoded.Headline) {
		t.Errorf("stdout lacks %q:\n%s", decoded.Headline, got.stdout)
	}
	return got, decoded
}

// TestOverloadedCapacityPlanGetsMoreBrokers checks that the written scenario, the JSON and the HTML report all
// describe the enlarged plan that passed.
func TestOverloadedCapacityPlanGetsMoreBrokers(t *testing.T) {
	messages := golden.NewMessages(t)
	dir := t.TempDir()
	written := filepath.Join(dir, "cluster.yaml")
	page := filepath.Join(dir, "plan.html")
	args := []string{
		"plan", "--in", "20MB/s", "--retention", "1d", "--machines", "m7g.large", "--quiet", "--write", written,
		"--report", page,
	}
	got, decoded := executePlan(t, simulatorOverloadedBelow(12), args...)
	if got.exitCode != exitOK {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "answer", firstSentence(decoded.Headline))
	messages.Check(t, "3 brokers", linesMatching(got.stdout, `^\W*3 m7g.large`))
	first := decoded.Plans[0]
	if first.BrokerCount != 12 || !first.Simulation.Passed || len(first.Simulation.FailedSmallerClusters) != 2 {
		t.Errorf("the JSON has %d brokers, proof %+v", first.BrokerCount, first.Simulation)
	}
	source, err := os.ReadFile(written)
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario(written, source, parse.Options{})
	if len(problems) > 0 || len(spec.Clusters[0].Brokers) != 12 {
		t.Errorf("the written scenario has %v\n%s", problems, source)
	}
	if html, err := os.ReadFile(page); err != nil || !strings.Contains(string(html), "12 m7g.large") {
		t.Errorf("the page does not tell of the plan that held (%v)", err)
	}
}

// TestPlanReportRendersInBrowser renders the plan's HTML report at desktop and phone widths.
func TestPlanReportRendersInBrowser(t *testing.T) {
	chromium := browser.Require(t)
	page := filepath.Join(t.TempDir(), "plan.html")
	simulateDay := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := healthyDay(spec, 1)
		set.Grid = result.Grid{Step: time.Hour, Count: 24}
		set.About = result.NewAbout(spec)
		for _, name := range []string{"disk.write{broker=1}", "network.in{broker=1}", "network.out{broker=1}"} {
			line := result.SeriesSummary{Name: name}
			for h := range 24 {
				line.Mean = append(line.Mean, float64(h)*1e6)
			}
			line.Min, line.Max = line.Mean, line.Mean
			set.Series = append(set.Series, line)
		}
		return set, nil
	}
	got := executeCommand(simulateDay, "plan", "--in", "150..250MB/s", "--swing", "5", "--quiet", "--report", page)
	if got.exitCode != exitOK {
		t.Fatalf("exit code %d: %s", got.exitCode, got.stderr)
	}
	savePageForReview(t, page)
	for width, s := range inspectPage(t, chromium, page) {
		if s.Figures != 5 || len(s.Found) > 0 {
			t.Errorf("a window of %d shows %d figures; %v", width, s.Figures, s.Found)
		}
	}
}

// If no candidate cluster passes its simulation, `kafkasim plan` exits with the same code as for a
// failed objective.
func TestPlanCommandFailsIfEveryClusterIsOverloaded(t *testing.T) {
	got, decoded := executePlan(t, simulatorOverloadedBelow(1000),
		"plan", "--in", "20MB/s", "--retention", "1d", "--machines", "m7g.large", "--quiet")
	if got.exitCode != exitObjectiveFailed {
		t.Errorf("exit code %d, stdout:\n%s", got.exitCode, got.stdout)
	}
	golden.NewMessages(t).Check(t, "answer", decoded.Headline)
}

// TestInterruptedPlanWritesResultsSoFar checks that the calculated plans and finished verifications
// are printed and written to files after an interrupt.
func TestInterruptedPlanWritesResultsSoFar(t *testing.T) {
	messages := golden.NewMessages(t)
	dir := t.TempDir()
	simulations := 0
	cluster := filepath.Join(dir, "cluster.yaml")
	got, decoded := executePlan(t,
		func(ctx context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
			simulations++
			if simulations == 1 {
				return emptyPartialResult(spec, 1), nil
			}
			sendInterrupt(t)
			<-ctx.Done()
			return nil, ctx.Err()
		}, "plan", "--in", "20MB/s", "--quiet", "--write", cluster)
	if got.exitCode != exitInterrupted {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "stderr", stableText(got.stderr))
	messages.Check(t, "answer", firstSentence(decoded.Headline))
	if len(decoded.Plans) != 3 || decoded.Plans[0].Simulation == nil || decoded.Plans[1].Simulation != nil {
		t.Errorf("the JSON has %+v", decoded.Plans)
	}
	if _, problems := parse.Scenario(cluster, []byte(mustReadFile(t, cluster)), parse.Options{}); len(problems) > 0 {
		t.Error(problems)
	}
}

// The first capacity plan fails three simulations, and the interrupt arrives before the other plans
// are simulated. The output must not claim that all plans fail.
func TestInterruptLeavesRemainingPlansUnverified(t *testing.T) {
	messages := golden.NewMessages(t)
	simulations := 0
	got, decoded := executePlan(t,
		func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
			simulations++
			if simulations <= 1+planpage.MaxClusterEnlargements {
				return simulatorOverloadedBelow(1000)(ctx, spec, o)
			}
			sendInterrupt(t)
			<-ctx.Done()
			return nil, ctx.Err()
		}, "plan", "--in", "20MB/s", "--quiet")
	if got.exitCode != exitInterrupted || !shows(got.stdout, result.OverloadWarning(3, "disk", "").Text) {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "answer", decoded.Headline)
}

// If a larger cluster has the same lag, the brokers are not the bottleneck, and `kafkasim plan`
// must stop adding brokers.
func TestPlanStopsAddingBrokersIfLagDoesNotImprove(t *testing.T) {
	messages := golden.NewMessages(t)
	simulations := 0
	got, decoded := executePlan(t, func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		simulations++
		set := emptyPartialResult(spec, 30)
		set.Partial = false
		set.Metrics = []result.Metric{
			{
				Name:    "lag.drain",
				Unit:    "s",
				Kind:    result.Gauge,
				Samples: []result.PerRunValues{{Name: "value", Values: slices.Repeat([]float64{7200}, 30)}},
			},
		}
		return set, nil
	}, "plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet")
	reason := decoded.Plans[0].Simulation.FailureReason
	messages.Check(t, "reason", reason)
	if got.exitCode != exitObjectiveFailed || simulations != 2 || !shows(got.stdout, reason) {
		t.Errorf("exit code %d after %d days, stdout:\n%s", got.exitCode, simulations, got.stdout)
	}
}

// TestVerifiedPlanPassesWithAnotherSeed checks that the scenario written by `plan --write` meets
// its objectives in `run`, with a seed that plan did not use.
func TestVerifiedPlanPassesWithAnotherSeed(t *testing.T) {
	effort.Long(t)
	cluster := filepath.Join(t.TempDir(), "cluster.yaml")
	// Use large records, because fewer records at the same byte rate are faster to simulate.
	if got := executeCommand(models.Simulate, "plan", "--in", "20MB/s", "--record", "400KB", "--machines", "m7g.large",
		"--quiet", "--write", cluster); got.exitCode != exitOK {
		t.Fatalf("exit code %d, stdout:\n%s\nstderr: %s", got.exitCode, got.stdout, got.stderr)
	}
	if got := executeWithoutSearch(models.Simulate, "run", cluster, "--seed", "2", "--quiet"); got.exitCode != exitOK {
		t.Errorf("exit code %d, stdout:\n%s\nstderr: %s", got.exitCode, got.stdout, got.stderr)
	}
}

// `kafkasim plan` recognizes an overloaded cluster by the text of the flow model's warning. This
// test fails if the warning text and the code that matches it diverge.
func TestOverloadWarningFailsPlanVerification(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario("day.yaml", []byte(`scenario: day
description: Three brokers get twice what their disks can write.
duration: 24 h
replications: 1
cluster: {brokers: 3, racks: 3, hardware: {profile: m7g.xlarge, disk_write: 20 MB/s}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 40 MB/s, record_size: 10 KiB, client: java}]
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: "flow", Workers: runtime.GOMAXPROCS(0)})
	if err != nil {
		t.Fatal(err)
	}
	if proof.DescribeFailure(set) == "" {
		t.Errorf("it holds, with the warnings %q", set.Warnings)
	}
}

// TestWrittenScenarioUsesPlannedConsumerCounts checks that `kafkasim plan --write` replaces the
// size of each consumer group. It covers groups written in YAML flow style, in YAML block style,
// and with an autoscaler.
func TestWrittenScenarioUsesPlannedConsumerCounts(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "load.yaml")
	written := filepath.Join(dir, "planned.yaml")
	jsonPath := filepath.Join(dir, "plan.json")
	text := `scenario: load
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics:
  - {name: a, partitions: 120, replication_factor: 3, config: {retention.ms: 86400000}}
  - {name: b, partitions: 120, replication_factor: 3, config: {retention.ms: 86400000}}
producers:
  - {name: a, topic: a, rate: 30 MB/s, record_size: 10 KiB}
  - {name: b, topic: b, rate: 10 MB/s, record_size: 10 KiB}
consumers:
  - {group: flow, topics: [a, b], members: 2, processing: {time: 2 ms}}   # too few
  - group: block
    topics: [b]
    members: 1
    processing: {time: 2 ms}
  - {group: scaled, topics: [a, b], autoscaler: {kind: keda, min: 1, max: 3}, processing: {time: 2 ms}}
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	got := executeCommand(nil, "plan", file, "--no-proof", "--write", written, "--json", jsonPath)
	if got.exitCode != exitOK {
		t.Fatalf("exit code %d: %s", got.exitCode, got.stderr)
	}
	var decoded planpage.RecommendationJSON
	if err := json.Unmarshal([]byte(mustReadFile(t, jsonPath)), &decoded); err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario(written, []byte(mustReadFile(t, written)), parse.Options{})
	if len(problems) > 0 {
		t.Fatalf("%v\n%s", problems, mustReadFile(t, written))
	}
	all := decoded.Plans[0].ConsumersPerGroup
	part := (all + 3) / 4
	g := spec.Groups
	if g[0].Members != all || g[1].Members != part || g[2].Autoscaler.Max != all || all < 8 {
		t.Errorf("the plan says %d members, and the file\n%s", all, mustReadFile(t, written))
	}
}

// TestDurabilityObjectiveIsVerifiedByYearlyModel checks that `kafkasim plan` runs the yearly model
// on the cluster that passed the one-day simulation. If the yearly model is interrupted, the output
// keeps the one-day results and shows the command that verifies the durability objective.
func TestDurabilityObjectiveIsVerifiedByYearlyModel(t *testing.T) {
	messages := golden.NewMessages(t)
	args := []string{
		"plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet", "--objective", "durability.acked.nines >= 5",
	}
	years := 0
	simulate := func(nines float64) models.Simulator {
		return func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
			set := healthyDay(spec, 30)
			if o.Plane != "years" {
				return set, nil
			}
			years++
			if nines == 0 {
				sendInterrupt(t)
				<-ctx.Done()
				return nil, ctx.Err()
			}
			set.Metrics = []result.Metric{{
				Name: "durability.acked.nines",
				Kind: result.Ratio,
				Mean: nines,
				CI95: result.Interval{Low: nines - 0.1, High: nines + 0.1},
				Samples: []result.PerRunValues{
					{Name: "value", Values: slices.Repeat([]float64{nines - 1, nines + 1}, 15)},
				},
			}}
			return set, nil
		}
	}
	for _, c := range []struct {
		nines float64
		code  int
	}{
		{7, exitOK},
		{4, exitObjectiveFailed},
		{0, exitInterrupted},
	} {
		got, decoded := executePlan(t, simulate(c.nines), args...)
		if got.exitCode != c.code || decoded.Plans[0].Simulation.Passed != (c.code == exitOK) {
			t.Errorf("%g nines: %+v", c.nines, got)
		}
		messages.Check(t, fmt.Sprint(c.nines, " nines"), linesMatching(got.stdout, `durability\.acked\.nines|--years`))
		if c.nines > 0 && len(decoded.DurabilityVerdicts) != 1 {
			t.Errorf("%g nines: the JSON has %+v", c.nines, decoded.DurabilityVerdicts)
		}
	}
	got := executeCommand(nil, append(args, "--no-proof")...)
	messages.Check(t, "--no-proof", linesMatching(got.stdout, `durability\.acked\.nines|--years`))
	if got.exitCode != exitOK || years != 3 {
		t.Errorf("without a proof: exit code %d after %d years, stdout:\n%s", got.exitCode, years, got.stdout)
	}
}
