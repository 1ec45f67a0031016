package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writeScenarioWithReducedRuns writes a cheap scenario that is just large enough for fewer default runs.
func writeScenarioWithReducedRuns(t *testing.T) (path string) {
	t.Helper()
	const text = `scenario: wide
duration: 2 h
cluster: {brokers: 3}
topics: [{name: busy, partitions: 1, replication_factor: 3}, {name: idle-*, count: 50, partitions: 400, replication_factor: 1}]
producers: [{name: app, topic: busy, rate: 10/s, record_size: 200 B}]
objectives: [records.lost.acked == 0]
`
	spec, problems := (scenarioText{name: "wide", source: []byte(text)}).parse()
	if len(problems) > 0 || spec.ReducedRuns == 0 {
		t.Fatalf("the runs are not reduced; problems: %v", problems)
	}
	path = filepath.Join(t.TempDir(), "wide.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPartsOfLargeScenarioCoverAllDefaultRuns(t *testing.T) {
	t.Parallel()
	path := writeScenarioWithReducedRuns(t)
	merge := []string{"merge"}
	for _, runs := range []string{"1..10", "11..20"} {
		merge = append(merge, path+runs+".json")
		got := executeProgram(program{simulateRunRange: models.SimulateRunRange}, "run", path, "--part", runs, "--json",
			path+runs+".json")
		if got.exitCode != exitOK {
			t.Fatalf("--part %s: %+v", runs, got)
		}
	}
	got := executeWithoutSearch(nil, merge...)
	if got.exitCode != exitOK || !strings.Contains(got.stdout, " 20 runs ") ||
		strings.Contains(got.stdout, "--runs 20") {
		t.Errorf("want a result of 20 runs without the advice to add runs, got %+v", got)
	}
}

func TestCheckOfLargeScenarioMatchesBaselineOfAllDefaultRuns(t *testing.T) {
	t.Parallel()
	path := writeScenarioWithReducedRuns(t)
	runs := 0
	simulate := func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		runs = spec.Replications
		return models.Simulate(ctx, spec, o)
	}
	check := []string{"check", path, "--baseline", filepath.Join(t.TempDir(), "baseline.yaml"), "--max-time", "1h"}
	for _, flags := range [][]string{{"--update-baseline", "--set", "runs=20"}, {"--figures"}} {
		got := executeWithoutSearch(simulate, append(check, flags...)...)
		if got.exitCode != exitOK || runs != scenario.DefaultRuns {
			t.Errorf("%v: %d runs, %+v", flags, runs, got)
		}
	}
}
