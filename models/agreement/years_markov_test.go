package agreement

import (
	"math"
	"runtime"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const diskFailureScenario = `scenario: disks-die
duration: 8760 h
replications: 20
cluster: {brokers: 3, controllers: 3, racks: 3, hardware: i3en.2xlarge}
topics: [{name: t, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 1}}]
producers: [{name: p, topic: t, rate: 10/s, record_size: 100 B, config: {acks: all}}]
faults: [{process: exponential, mtbf: 1000 h, each: broker, kind: disk_loss, duration: {exponential: 1 h}}]
`

func runYearlyModel(t *testing.T, text string, overrides ...scenario.Override) *result.Set {
	t.Helper()
	spec, problems := parse.Scenario("test.yaml", []byte(text), parse.Options{Overrides: overrides})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: runtime.GOMAXPROCS(0)})
	if err != nil {
		t.Fatal(err)
	}
	if set.Plane != "years" {
		t.Fatalf("run as %s", set.Plane)
	}
	return set
}

// TestYearlyDiskLossMatchesMarkovChain uses three replicas whose disks fail every 1,000 h and are
// replaced after an hour. The exact solution of the Markov chain gives a probability of
// 2.618337705e-5 per year that all three are down at once. A topic without consumers then loses its
// seven days of retained records: 10/s × 604,800 s.
func TestYearlyDiskLossMatchesMarkovChain(t *testing.T) {
	t.Parallel()
	const exact, retainedRecords = 2.618337705e-5, 6_048_000
	set := runYearlyModel(t, diskFailureScenario)
	loss, _ := set.Metric("loss.probability")
	if !(loss.CI95.Low <= exact) || !(loss.CI95.High >= exact) || !(math.Abs(loss.Mean/exact-1) <= 0.02) {
		t.Errorf("any loss: %g (%g … %g), want %g", loss.Mean, loss.CI95.Low, loss.CI95.High, exact)
	}
	// Allow 10 %, because each of the four simulated incidents estimates the loss rate from about
	// 30 records.
	if lost, _ := set.Metric("records.lost.acked"); !(math.Abs(lost.Mean/(exact*retainedRecords)-1) <= 0.1) {
		t.Errorf("%g records lost a year, want %g", lost.Mean, exact*retainedRecords)
	}
	if bound, lost := set.MeanOrZero("loss.bound.acked"), set.MeanOrZero("records.lost.acked"); !(bound >= lost) {
		t.Errorf("the worst case is %g records a year, but %g are lost", bound, lost)
	}
	if len(set.Years.Parts) == 0 || set.Years.Sets != 1 {
		t.Errorf("made of %+v", set.Years)
	}
}
