package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/models"
)

// timeRunCommand returns how long `kafkasim run` takes for a scenario. It fails unless the command
// produces a result.
func timeRunCommand(b *testing.B, text string, flags ...string) time.Duration {
	b.Helper()
	path := filepath.Join(b.TempDir(), "scenario.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		b.Fatal(err)
	}
	before := b.Elapsed()
	got := executeCommand(models.Simulate, append([]string{"run", path, "--quiet"}, flags...)...)
	if got.exitCode != exitOK {
		b.Fatalf("exit code %d: %s\n%s", got.exitCode, got.stderr, text)
	}
	return b.Elapsed() - before
}

// BenchmarkFaultAndFeaturePairs runs each fault with each feature at production size. On two cores,
// the median should be at most 3 s and the maximum at most 20 s.
func BenchmarkFaultAndFeaturePairs(b *testing.B) {
	var times []time.Duration
	var slowest string
	for b.Loop() {
		for name, text := range large.FaultAndFeaturePairs() {
			times = append(times, timeRunCommand(b, text))
			if times[len(times)-1] == slices.Max(times) {
				slowest = name
			}
		}
	}
	slices.Sort(times)
	b.ReportMetric(times[len(times)/2].Seconds(), "median-s")
	b.ReportMetric(times[len(times)-1].Seconds(), "max-s")
	b.Log("the slowest pair is", slowest)
}

// BenchmarkReferenceDay measures what one more run of a 24-hour scenario costs through the command,
// once its incidents are cached. The scenario has 1 million records/s, 1,000 partitions, three
// broker crashes and an autoscaler. The target is 50 ms on one core (-cpu 1).
func BenchmarkReferenceDay(b *testing.B) {
	// The first 100 runs draw nearly all of the 20 samples of each incident.
	const fewRuns, manyRuns = 100, 200
	for _, c := range []struct{ name, autoscaler string }{
		{"steady", "{kind: keda, lag_threshold: 10000000, min: 500, max: 501}"},
		{"scaling", "{kind: target_tracking, metric: records_per_second, target: 1250/s, min: 100, max: 1000}"},
	} {
		b.Run(c.name, func(b *testing.B) {
			timeRuns := func(runs int) time.Duration {
				return timeRunCommand(b, large.NetflixDayScenario(1, 1000, 0), "--runs", strconv.Itoa(runs), "--set",
					"consumers.readers.autoscaler="+c.autoscaler)
			}
			var extra time.Duration
			for b.Loop() {
				extra += timeRuns(manyRuns) - timeRuns(fewRuns)
			}
			b.ReportMetric(1000*extra.Seconds()/float64(b.N*(manyRuns-fewRuns)), "ms/run")
		})
	}
}
