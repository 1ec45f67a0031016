package models_test

import (
	"math"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// For 20 s, logger offers 200 records/s to disks that accept 100. Producer apart writes to other brokers.
const noisyNeighbour = `scenario: noisy
duration: 1 min
runs: 1
cluster: {brokers: 4, hardware: {profile: m7g.xlarge, disk_write: 10 MB/s, page_cache: 10 MB}}
topics:
  - {name: logs, assignment: [[1, 2]]}
  - {name: pay, assignment: [[1, 2]]}
  - {name: other, assignment: [[3, 4]]}
producers:
  - name: logger
    topic: logs
    record_size: 100 KB
    rate: {shape: diurnal, peak: 4/s, peak_to_trough: 1.001, bursts: [{at: 10 s, factor: 50, rise: 1 s, hold: 20 s, decay: 1 s}]}
  - {name: payments, topic: pay, rate: 20/s, record_size: 1 KB}
  - {name: apart, topic: other, rate: 20/s, record_size: 1 KB}
objectives:
  - max(produce.latency{producer=logger}) < 1 s
  - max(produce.latency{producer=payments}) < 1 min
  - max(produce.latency{producer=apart}) < 1 min
`

func simulateNoisyNeighbour(t *testing.T, plane string) (*scenario.Spec, *result.Set) {
	t.Helper()
	spec, problems := parse.Scenario("noisy.yaml", []byte(noisyNeighbour), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1, Version: "test", Plane: plane})
	if err != nil {
		t.Fatal(err)
	}
	return spec, set
}

func TestFlowModelWithholdsLatencyBesideAnOverload(t *testing.T) {
	t.Parallel()
	spec, set := simulateNoisyNeighbour(t, "flow")
	var got []result.Verdict
	for _, o := range objectives.Evaluate(set, spec) {
		got = append(got, o.Verdict)
	}
	if len(got) != 3 || got[1] != result.NoData || got[0] == result.NoData || got[2] == result.NoData {
		t.Errorf("the verdicts are %v, want no data only for producer payments", got)
	}
}

// The longest write ends while logger works off its backlog at the disk's rate. That rate is measured over a period
// that may include quiet time, so it only has to be within a factor of two.
func TestWaitHasTheRatesOfABurst(t *testing.T) {
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		_, set := simulateNoisyNeighbour(t, plane)
		i := slices.IndexFunc(set.MeasuredWaits, func(w wait.Wait) bool {
			return w.Metric == "produce.latency{producer=logger}"
		})
		if i < 0 || len(set.MeasuredWaits[i].Users) == 0 {
			t.Fatalf("%s: the longest write has no users in %+v", plane, set.MeasuredWaits)
		}
		u := set.MeasuredWaits[i].Users[0]
		if u.Name != "logger" || !(math.Abs(u.OfferedRate/200-1) <= 0.01) || !(u.WrittenByteRate >= 5e6) ||
			!(u.WrittenByteRate <= 20e6) {
			t.Errorf("%s: the main user is %+v, want logger, which offers 200 records/s and writes 10 MB/s", plane, u)
		}
	}
}
