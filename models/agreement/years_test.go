package agreement

import (
	"fmt"
	"math"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestYearlyModelMatchesBatchModel compares the yearly model with a batch simulation of a cluster
// whose brokers fail far more often than real ones. The means must agree within their combined 99 %
// uncertainty plus 10 %. 200 runs take eleven minutes on one core.
func TestYearlyModelMatchesBatchModel(t *testing.T) {
	effort.MeasureOnce(t)
	const file, runs = "testdata/overlap/broker-dies-every-half-hour.yaml", 200
	batchSet := runFileWithModel(t, "batch", file, runs, 1001, nil)
	yearlySet := runFileWithModel(t, "years", file, runs, 2002, nil)
	for _, name := range []string{
		"records.lost.acked",
		"records.truncated",
		"leaderless.time",
		"under_replicated.time",
		"elections.clean",
		"elections.unclean",
	} {
		values := valuesPerRun(batchSet, name)
		mean, deviation := stat.MeanStdDev(values, nil)
		m, _ := yearlySet.Metric(name)
		batchError := 2.58 * deviation / math.Sqrt(float64(len(values)))
		yearlyError := 2.58 / 1.96 * (m.CI95.High - m.CI95.Low) / 2
		t.Logf("%-22s truth %10.5g ± %-8.3g sum %10.5g ± %.3g", name, mean, batchError, m.Mean, yearlyError)
		if gap := math.Abs(m.Mean - mean); !(gap <= math.Hypot(batchError, yearlyError)+0.1*mean) || mean == 0 {
			t.Errorf("%s: off by %.0f %%", name, 100*(m.Mean/mean-1))
		}
	}
}

const brokerPauseScenario = `scenario: brokers-freeze
duration: 8760 h
replications: 2
cluster: {brokers: 3, controllers: 1, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 3, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 40/s, record_size: 100 B, keys: {count: 1000}, config: {acks: 1}}]
faults: [{process: exponential, mtbf: 1000 h, each: broker, kind: broker_pause, duration: 15 s}]
`

// TestYearlyIntervalCoverage estimates the same year repeatedly, each time with a different seed
// and therefore different incidents. Between 90 and 99 % of the 95 % intervals must contain the
// mean of all estimates. With 200 estimates, a correct interval fails this check once in 300 times.
func TestYearlyIntervalCoverage(t *testing.T) {
	effort.MeasureOnce(t)
	t.Run("one stratum", func(t *testing.T) { checkIntervalCoverage(t, "15 s", 0.99) })
	// Durations are spread evenly, but count as independent, so these intervals may be wider than necessary.
	t.Run("strata that share samples", func(t *testing.T) {
		checkIntervalCoverage(t, "{lognormal: {median: 15 s, p99: 5 min}}", 1)
	})
}

func checkIntervalCoverage(t *testing.T, downtime string, maxCoverage float64) {
	t.Helper()
	const n = 200
	names := []string{"records.lost.acked", "durability.acked.nines", "produce.availability"}
	found := make([][]result.Metric, len(names))
	means := make([]float64, len(names))
	for seed := range n {
		set := runYearlyModel(t, brokerPauseScenario, scenario.Override{Path: "seed", Value: fmt.Sprint(seed + 1)},
			scenario.Override{Path: "faults.0.duration", Value: downtime})
		for i, name := range names {
			m, _ := set.Metric(name)
			found[i] = append(found[i], *m)
			means[i] += m.Mean / float64(n)
		}
	}
	for i, name := range names {
		covered := 0
		for k := range found[i] {
			if in := found[i][k].CI95; in.Low <= means[i] && means[i] <= in.High {
				covered++
			}
		}
		t.Logf("%s: %.5g on average; %d of %d intervals hold it", name, means[i], covered, n)
		if float64(covered) < 0.9*float64(n) || !(float64(covered) <= maxCoverage*float64(n)) {
			t.Errorf("%s: %d of %d intervals hold what all come to", name, covered, n)
		}
	}
}
