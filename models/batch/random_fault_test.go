package batch

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// frequentFaultsScenario is a small cluster in which every kind of component fails every few
// minutes.
const frequentFaultsScenario = `scenario: unlucky
duration: 1 h
cluster: {brokers: 3, controllers: 3, hardware: container}
topics:
  - {name: events, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}
producers:
  - {name: app, topic: events, instances: 2, rate: 5/s, record_size: 100 B, config: {acks: all}}
consumers:
  - {group: readers, topics: [events], members: 2, processing: {time: 1 ms}}
faults:
  - {process: exponential, mtbf: 8 min, each: broker, kind: broker_crash, duration: {exponential: 1 min}}
  - {process: weibull, mtbf: 20 min, shape: 0.7, each: machine, kind: machine_loss, duration: 30 s}
  - {process: lognormal, median: 15 min, p99: 1 h, each: client, kind: producer_crash, duration: 20 s}
  - {process: exponential, mtbf: 10 min, each: client, kind: consumer_pause, duration: {lognormal: {median: 5 s, p99: 2 min}}}
  - {process: exponential, mtbf: 20 min, each: controller, kind: controller_crash, duration: 30 s}
`

// TestInvariantsHoldUnderFrequentRandomFaults relies on the runner to check its invariants and
// account for every record (result.CheckRecordConservation). It also checks that runs with
// different seeds differ from each other and are reproducible.
func TestInvariantsHoldUnderFrequentRandomFaults(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	model, err := New(mustParse(t, frequentFaultsScenario))
	if err != nil {
		t.Fatal(err)
	}
	runner := model.NewRunner()
	run := func(number int) result.Replication {
		out, err := runner.Run(t.Context(), number)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	first, second := run(0), run(1)
	if first.Fingerprint == second.Fingerprint || first.Fingerprint != run(0).Fingerprint {
		t.Error("runs do not have draws of their own")
	}
	skips := 0
	for _, r := range []result.Replication{first, second} {
		for _, w := range r.TypedWarnings {
			t.Log(w.Text)
			if w.Text == scenario.SkippedRandomFaultsWarning {
				skips++
			}
		}
	}
	// Expect both runs to warn about skipped faults, because about a tenth of the 60 faults per
	// hour target a node that is already down.
	if skips != 2 {
		t.Errorf("%d of two runs say that faults were skipped, want each once", skips)
	}
}
