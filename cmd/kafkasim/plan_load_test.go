package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// discoveredClusterScenario is a cluster as `init --from-cluster` describes it: with explicit
// replica assignments, and without producers because their rates are unknown.
const discoveredClusterScenario = `scenario: found
duration: 2 s
cluster: {brokers: 5, racks: [a, b, c]}
topics:
  - name: events
    partitions: 3
    replication_factor: 3
    assignment: [[5, 1, 2],
      [2, 3, 4], [3, 4, 5]]
  - {name: idle, partitions: 9, replication_factor: 3, config: {retention.ms: -1}}
`

// TestPlanReadsLoadFromScenario runs `kafkasim plan` on scenarios whose producer rates are given,
// left as the placeholder "fill-in", or missing. It also checks that the scenario written by plan
// can be run.
func TestPlanReadsLoadFromScenario(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	dir := t.TempDir()
	file := filepath.Join(dir, "found.yaml")
	planned := filepath.Join(dir, "planned.yaml")
	blank := "producers:\n  - {name: app, topic: events, rate: fill-in, record_size: 1 KiB}   # by hand\n"
	finiteRetention := "topics.idle.config.retention.ms=86400000"
	for _, c := range []struct {
		name, extraYAML string
		args            []string
		code            int
	}{
		{"a blank", blank, nil, exitOK},
		{"a blank with a load", blank, []string{"--in", "1MB/s"}, exitOK},
		{"a blank with a range", blank, []string{"--in", "1..3MB/s"}, exitOK},
		{"a blank that is filled in", blank, []string{"--set", "producers.app.rate=500/s"}, exitOK},
		{"nobody writes", "", []string{"--in", "1MB/s", "--set", finiteRetention}, exitOK},
		{"kept forever", "", []string{"--in", "1MB/s"}, exitUsage},
		{
			"one that breaks brokers",
			blank + "faults: [{at: 1 s, kind: broker_crash, target: broker 5}, {at: 1 s, kind: rack_loss, " +
				"target: rack c}]\n",
			nil,
			exitOK,
		},
		{"two loads", strings.Replace(blank, "fill-in", "10/s", 1), []string{"--in", "1MB/s"}, exitUsage},
	} {
		if err := os.WriteFile(file, []byte(discoveredClusterScenario+c.extraYAML), 0o600); err != nil {
			t.Fatal(err)
		}
		got, plans := executePlan(t, nil,
			append([]string{"plan", file, "--no-proof", "--write", planned}, c.args...)...)
		if got.exitCode != c.code {
			t.Errorf("%s: got %+v, want exit code %d", c.name, got, c.code)
		}
		if c.code != exitOK {
			messages.Check(t, c.name, stableText(got.stderr))
			continue
		}
		messages.Check(t, c.name, firstSentence(plans.Headline)+"\n"+paragraphWith(got.stdout, "--in "))
		if got := executeWithoutSearch(models.Simulate, "run", planned, "--runs", "1", "--set",
			"producers.0.rate=10/s", "--quiet"); got.exitCode != exitOK {
			t.Errorf("%s: the planned scenario ends with %d:\n%s\n%s",
				c.name, got.exitCode, got.stderr, mustReadFile(t, planned))
		}
	}
	got := executeCommand(nil, "plan", "--cluster", file, "--write", planned)
	if got.exitCode != exitUsage {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "--cluster with --write", stableText(got.stderr))
}

// TestEveryCatalogueMachineCanBeSimulated checks that each machine that plan can choose works as a
// scenario's hardware, both by name and in the form that plan writes.
func TestEveryCatalogueMachineCanBeSimulated(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	planned := filepath.Join(t.TempDir(), "planned.yaml")
	load := []string{
		"--set", "duration=1 s", "--set", "warmup=0 s", "--set", "producers.playback.rate=10/s", "--set", "faults=[]",
		"--set", "objectives=[]",
	}
	for _, m := range sizing.AWSCatalogue().Machines {
		if got := executeCommand(nil,
			append([]string{"plan", "frozen-leader", "--machines", m.Name, "--no-proof", "--write", planned},
				load...)...); got.exitCode != exitOK {
			t.Errorf("%s: %+v", m.Name, got)
			continue
		}
		for _, args := range [][]string{
			{planned}, append([]string{"frozen-leader", "--set", "cluster.hardware=" + m.Name}, load...),
		} {
			got := executeWithoutSearch(models.Simulate,
				append([]string{"run", "--runs", "1", "--quiet"}, args...)...)
			if got.exitCode != exitOK {
				t.Errorf("%s: run %v ends with %d: %s", m.Name, args, got.exitCode, got.stderr)
			}
		}
	}
}

// TestPlanStopsAtMaxTime checks that plan ends when --max-time expires and lists the plans that it
// has not verified.
func TestPlanStopsAtMaxTime(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name              string
		simulations, runs int // capacity plans simulated before the deadline, and finished runs of the next plan
		code              int
		wantUnverified    string
	}{
		{"in the first day", 0, 0, exitInconclusive, "3 m7g.large, 3 m7g.xlarge, 3 m8g.large"},
		{"after some runs of it", 0, 2, exitOK, "3 m7g.xlarge, 3 m8g.large"},
		{"in the second day", 1, 0, exitOK, "3 m7g.xlarge, 3 m8g.large"},
	} {
		simulations := 0
		got, plans := executePlan(t,
			func(ctx context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
				simulations++
				if simulations <= c.simulations {
					return healthyDay(spec, 30), nil
				}
				<-ctx.Done()
				if simulations == 1 {
					set := healthyDay(spec, c.runs)
					set.Partial = true
					return set, ctx.Err()
				}
				return nil, ctx.Err()
			}, "plan", "--in", "10MB/s", "--quiet", "--max-time", "300ms")
		if got.exitCode != c.code || !strings.Contains(plans.NotSimulatedReason, c.wantUnverified) ||
			!shows(got.stdout, plans.NotSimulatedReason) {
			t.Errorf("%s: %+v", c.name, got)
		}
		messages.Check(t, c.name, plans.NotSimulatedReason)
	}
}
