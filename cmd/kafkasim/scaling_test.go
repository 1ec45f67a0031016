package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models"
)

// largeScenarioGenerators returns functions that generate a scenario of size n, keyed by the
// dimension that grows.
func largeScenarioGenerators() map[string]func(n int) string {
	return map[string]func(n int) string{"members": large.ManyConsumersScenario, "topics": large.ManyTopicsScenario}
}

// runWithAllOutputs runs a scenario and writes the table, the JSON and the HTML report.
func runWithAllOutputs(tb testing.TB, text string) {
	tb.Helper()
	dir := tb.TempDir()
	path := filepath.Join(dir, "large.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		tb.Fatal(err)
	}
	got := executeCommand(models.Simulate, "run", path, "--quiet", "--json", filepath.Join(dir, "r.json"), "--report",
		filepath.Join(dir, "r.html"))
	if got.exitCode != exitOK {
		tb.Fatalf("exit code %d: %s", got.exitCode, got.stderr)
	}
}

// TestCPUTimeScalesLinearlyWithScenarioSize checks that a scenario four times as large takes about
// four times the CPU time. It scales either the consumers and partitions, or the topics with their
// producers and consumer groups. A quadratic algorithm would take sixteen times as long, so the
// limit is eight. The best of three attempts counts, because other load on the machine can only add
// time.
//
// The test is not parallel, because it measures the CPU time of the whole process.
func TestCPUTimeScalesLinearlyWithScenarioSize(t *testing.T) {
	effort.SkipIfShort(t)
	const baseSize, factor, limit = 125, 4, 8
	for name, text := range largeScenarioGenerators() {
		bestRatio := math.Inf(1)
		for range 3 {
			smallTime := measureCPUTime(t, text(baseSize))
			largeTime := measureCPUTime(t, text(factor*baseSize))
			bestRatio = min(bestRatio, float64(largeTime)/float64(smallTime))
			if bestRatio < limit {
				break
			}
		}
		if bestRatio > limit {
			t.Errorf("%d times the %s cost %.1f times the processor time", factor, name, bestRatio)
		}
	}
}

// measureCPUTime returns the user and system CPU time that runWithAllOutputs takes for a scenario.
func measureCPUTime(tb testing.TB, text string) time.Duration {
	tb.Helper()
	before := processCPUTime(tb)
	runWithAllOutputs(tb, text)
	return processCPUTime(tb) - before
}

// processCPUTime returns the user and system CPU time of this process, so it is of no use in a parallel test.
func processCPUTime(tb testing.TB) time.Duration {
	tb.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkRunLarge measures a large scenario and one a quarter of its size, including the table,
// JSON and HTML output.
func BenchmarkRunLarge(b *testing.B) {
	for name, text := range largeScenarioGenerators() {
		for _, n := range []int{250, 1000} {
			b.Run(fmt.Sprintf("%s/%d", name, n), func(b *testing.B) {
				b.ReportAllocs()
				var used time.Duration
				for b.Loop() {
					used += measureCPUTime(b, text(n))
				}
				b.ReportMetric(used.Seconds()/float64(b.N), "cpu-s/op")
			})
		}
	}
}

// BenchmarkAuditLargeRepository measures `audit --patch` on 50,000 files with ten environments. It must
// take at most 20 s and 1 GB.
func BenchmarkAuditLargeRepository(b *testing.B) {
	b.Chdir(b.TempDir())
	for name, text := range large.Repository(1, 50_000) {
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755),
			os.WriteFile(name, []byte(text), 0o644)); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		got := executeCommand(models.Simulate, "audit", ".", "--patch", "fixes.patch", "--quiet")
		if got.exitCode != exitObjectiveFailed {
			b.Fatalf("exit code %d: %s", got.exitCode, got.stderr)
		}
	}
}
