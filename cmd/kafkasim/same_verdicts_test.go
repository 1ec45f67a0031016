package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// TestCommandsGiveTheSameVerdicts judges scenarios whose limits are near their results. Even seeds get the flow model.
func TestCommandsGiveTheSameVerdicts(t *testing.T) {
	t.Parallel()
	s := survey.New(t, effort.Counts{First: 1, Quick: 1, Long: 2})
	for _, seed := range s.Seeds {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			file := writeScenarioNearItsLimits(t, seed)
			want, runCode := judgeWith(t, "run", file)
			if isFlow := want.Plane == modelname.Flow; isFlow != (seed%2 == 0) {
				t.Fatalf("the scenario got the %s model", want.Plane)
			}

			judgeWith(t, "run", file, "--part", "1..3", "--json", file+".1")
			judgeWith(t, "run", file, "--part", "4..8", "--json", file+".2")
			output := executeWithoutSearch(models.Simulate, "merge", file+".1", file+".2", "--json", "-")
			merged, err := result.Read(strings.NewReader(output.stdout))
			if err != nil {
				t.Fatal(err, output.stderr)
			}
			checkSameVerdicts(t, "merge", merged, want)

			compared, _ := judgeWith(t, "compare", file, "--runs", "8", "--set-b", "objectives=[]")
			checkSameVerdicts(t, "compare", compared, want)

			checked, checkCode := judgeWith(t, "check", file, "--max-time", "1h")
			checkSameVerdicts(t, "check", checked, want)

			planned, planCode := judgeWith(t, "plan", "--cluster", file, "--traffic", "1x", "--max-time", "1h")
			checkSameVerdicts(t, "plan", planned, want)
			s.Count("plan is definite", planCode != exitInconclusive)
			t.Logf("exit codes: run %d, check %d, plan %d", runCode, checkCode, planCode)
			if checkCode != runCode || (runCode != exitInconclusive && planCode != runCode) {
				t.Error("the exit codes differ")
			}
		})
	}
}

// The runs finish just as the time limit expires, so the windows of the batch model are missing.
func TestUnfinishedVerdictIsNoPass(t *testing.T) {
	t.Parallel()
	simulate := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		<-ctx.Done()
		if spec.Duration == 48*time.Hour { // The scenario's own runs finish, but no later step does.
			ctx = context.WithoutCancel(ctx)
		}
		return models.Simulate(ctx, spec, o)
	}
	dir := writeScenario(t, nil, `scenario: late
duration: 2 d
runs: 6
cluster: {brokers: 3, controllers: 3, hardware: {profile: m7g.large, disk: 500 GB}}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 25/s, record_size: 500 B}]
faults: [{at: 1 h, kind: broker_crash, target: broker 1, duration: 20 s}]
objectives: [max(produce.stall) < 10 min]
`)
	file := filepath.Join(dir, generatedScenarioFile)

	for _, c := range []struct {
		args []string
		want int
	}{
		{[]string{"check", file, "--update-baseline", "--baseline", file + ".baseline"}, exitInconclusive},
		{[]string{"plan", "--cluster", file, "--traffic", "1x"}, exitInconclusive},
		{[]string{"plan", "--cluster", file, "--traffic", "1x", "--set", "objectives.0=max(produce.stall) < 1 s"}, exitObjectiveFailed},
	} {
		got := executeWithoutSearch(simulate, append(c.args, "--max-time", "1ms")...)
		if got.exitCode != c.want || !strings.Contains(got.stdout, "--max-time") {
			t.Errorf("%v: got %+v, want exit code %d and a hint on --max-time", c.args, got, c.want)
		}
	}
}

// judgeWith executes a command. It returns the result of its first simulation, to which the verdicts have been added.
func judgeWith(t *testing.T, args ...string) (first *result.Set, exitCode int) {
	t.Helper()
	simulate := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if first != nil && args[0] == "plan" {
			return nil, errors.New("changes and outages do not affect the verdict")
		}
		set, err := models.Simulate(ctx, spec, o)
		first = cmp.Or(first, set)
		return set, err
	}

	got := executeProgram(
		program{simulate: simulate, simulateRunRange: models.SimulateRunRange, skipSearch: true},
		args...)
	if !slices.Contains([]int{exitOK, exitInconclusive, exitObjectiveFailed}, got.exitCode) {
		t.Fatalf("%v: exit code %d\n%s", args, got.exitCode, got.stderr)
	}
	return first, got.exitCode
}

func checkSameVerdicts(t *testing.T, command string, got, want *result.Set) {
	t.Helper()
	isSame := func(a, b result.ObjectiveResult) bool { return a.Verdict == b.Verdict && a.Words == b.Words }
	if len(want.Objectives) == 0 || !slices.EqualFunc(got.Objectives, want.Objectives, isSame) {
		t.Errorf("%s gives\n%+v\nbut run gives\n%+v", command, got.Objectives, want.Objectives)
	}
}

func writeScenarioNearItsLimits(t *testing.T, seed int) (file string) {
	t.Helper()
	duration, at := "2 d", "1 h"
	if seed%2 == 1 {
		duration, at = "100 s", "15 s"
	}

	b := builder.New(uint64(seed), "same verdicts", "scenario")
	b.Linef("scenario: generated\nseed: %d\nruns: 8\nduration: %s", seed, duration)
	b.Linef("cluster: {brokers: 3, controllers: 3, hardware: {profile: m7g.xlarge, disk: 500 GB}}")
	b.Linef("topics: [{name: t, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}]")
	b.Linef("producers: [{name: p, topic: t, rate: %d/s, record_size: 500 B, config: {acks: %s}, keys: %s}]",
		b.PickInt(25, 50), b.Pick("all", "all", "1"), b.Pick("none", "{count: 1000}"))
	b.Linef("consumers: [{group: g, topics: [t], client: %s, members: 2, processing: 4 ms}]",
		b.Pick("java", "librdkafka", "kafkajs"))
	b.Linef("faults: [{at: %s, kind: %s}]", at, b.Pick(
		"broker_crash, target: broker 1, duration: 30 s",
		"broker_pause, target: leader of t-0, duration: 40 s",
		"consumer_crash, target: member 1 of g, duration: 50 s",
		"rolling_restart, target: each, duration: 5 s, pause: 10 s",
	))

	write := func() string { return filepath.Join(writeScenario(t, nil, b.YAML()), generatedScenarioFile) }
	set, _ := judgeWith(t, "run", write())
	lag := set.MaxOrZero(metricname.LagTime) * builder.Pick(b, 0.9, 0.99, 1.05, 1.2, 1.5)
	stall := set.MaxOrZero(metricname.ProduceStall)*builder.Pick(b, 0.95, 1.1, 1.5, 4) + 0.1
	b.Linef("objectives: [max(lag.time) < %.3f s, max(produce.stall) < %.3f s]", lag, stall)
	t.Log(b.YAML())
	return write()
}

// Other samples or missing margins could let a plan hold where run fails its written scenario.
func TestNewPlanIsSimulatedLikeItsWrittenScenario(t *testing.T) {
	t.Parallel()
	var requests []string
	simulate := func(_ context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		requests = append(requests, fmt.Sprint(spec.Seed, spec.Replications, o.SamplesPerIncident))
		return healthyDay(spec, spec.Replications), nil
	}

	file := filepath.Join(t.TempDir(), "planned.yaml")
	executeWithoutSearch(simulate, "plan", "--in", "20MB/s", "--machines", "m7g.large", "--write", file)
	executeWithoutSearch(simulate, "run", file)
	if len(requests) != 2 || requests[0] != requests[1] {
		t.Errorf("plan and run request %q", requests)
	}
}

// A time limit should cut off the alternatives, and not the recommendation.
func TestCheapestChangeAndItsOutagesAreSimulatedFirst(t *testing.T) {
	t.Parallel()
	var names []string
	simulate := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		names = append(names, spec.Name)
		return healthyDay(spec, spec.Replications), nil
	}
	dir := writeScenario(t, nil, `scenario: busy
duration: 24 h
cluster: {brokers: 3, controllers: 3, hardware: {profile: m7g.large, disk: 6 TB}}
topics: [{name: t, partitions: 24, replication_factor: 3, config: {retention.ms: 3600000}}]
producers: [{name: p, topic: t, instances: 6, rate: 40 MB/s, record_size: 1 KB}]
`)

	executeWithoutSearch(simulate, "plan", "--cluster", filepath.Join(dir, generatedScenarioFile), "--traffic", "3x")
	// The first two simulations screen and judge the cheapest change.
	if len(names) <= 3 || names[2] != "busy with a broker_stop" {
		t.Errorf("the order is %q", names)
	}
}
