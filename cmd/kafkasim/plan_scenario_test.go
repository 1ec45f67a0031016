package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// writeKeyedWorkload writes a short scenario whose disks are too small, and returns its path.
func writeKeyedWorkload(t *testing.T, skew float64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.yaml")
	text := fmt.Sprintf(`scenario: shop
duration: 60 s
cluster: {brokers: 3, racks: 3, logs: full, hardware: {profile: kafka.m7g.large, disk: 10 GiB}}
topics: [{name: stock, partitions: 24, replication_factor: 3}]
producers: [{name: app, topic: stock, rate: 9000/s, record_size: 1 KB, keys: {count: 10000, skew: %g}}]
consumers: [{group: stock, topics: [stock], members: 2, processing: 1 ms}]
objectives: [max(lag.time) < 5 min]
`, skew)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestPlanFailsIfAHotPartitionCannotBeConsumed(t *testing.T) {
	t.Parallel()
	out := t.TempDir()
	got := executeCommand(nil, "plan", writeKeyedWorkload(t, 1.2), "--no-proof", "--provider", "msk", "--emit",
		"terraform", "--out", out)
	files, _ := os.ReadDir(out)
	if got.exitCode != exitObjectiveFailed || !strings.Contains(got.stdout, "can carry only") || len(files) > 0 {
		t.Errorf("wrote %d files: %+v", len(files), got)
	}
}

func TestWrittenPlanHoldsAsAnExistingCluster(t *testing.T) {
	t.Parallel()
	written := filepath.Join(t.TempDir(), "new.yaml")
	plan := mustPlan(t, nil, "--no-proof --provider msk --write", written, writeKeyedWorkload(t, 0.8))
	if len(plan.InputWarnings) > 0 {
		t.Errorf("the plan warns about the cluster that it replaces: %q", plan.InputWarnings)
	}
	// An unknown disk size is inconclusive.
	if answer, code := planPeak(t, written, "--traffic", "1x", "--no-proof"); code != exitOK {
		t.Errorf("exit code %d: %+v", code, answer)
	}
}

func TestRejectedEmitSuggestsACommandThatWorks(t *testing.T) {
	t.Parallel()
	path := writeKeyedWorkload(t, 0)
	out := t.TempDir()
	for _, input := range []string{path, "--cluster=" + path} {
		got := executeCommand(nil, "plan", input, "--traffic", "2x", "--for", "4d", "--emit", "terraform", "--out", out)
		const want = "--set 'traffic={factor: 2}' --provider msk --emit terraform --out"
		if !strings.Contains(strings.Join(strings.Fields(got.stderr), " "), want) {
			t.Errorf("want %s: %+v", want, got)
		}
	}
	mustPlan(t, nil, "--no-proof --provider msk --emit terraform --out", out, path, "--set", "traffic={factor: 2}")
}
