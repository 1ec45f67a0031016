package pending

import (
	"math"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func peakWith(t *testing.T, overrides ...string) *Peak {
	t.Helper()
	return NewPeak(specWith(t, overrides...))
}

func specWith(t *testing.T, overrides ...string) *scenario.Spec {
	t.Helper()
	var options parse.Options
	for i := 0; i < len(overrides); i += 2 {
		options.Overrides = append(options.Overrides, scenario.Override{Path: overrides[i], Value: overrides[i+1]})
	}

	spec, problems := parse.Scenario("peak.yaml", []byte(`scenario: peak
duration: 1 h
cluster: {brokers: 3, racks: 3, hardware: {profile: i3en.2xlarge}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, instances: 6, rate: 20000/s, record_size: 1 KB, config: {acks: 1}}]
`), options)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// The first hour of a daily curve has less than a quarter of its peak rate.
func TestYearSharesPeakOnlyWithRunThatReachesIt(t *testing.T) {
	t.Parallel()
	for duration, want := range map[string]bool{"24 h": true, "1 h": false} {
		spec := specWith(t, "duration", duration,
			"producers.app.rate", "{shape: diurnal, peak: 20000/s, peak_to_trough: 5, phase: 0 h}")
		if got := HaveEqualPeaks(spec, spec.ExtendedToYears(1)); got != want {
			t.Errorf("a run of %s: got %t", duration, got)
		}
	}
}

func TestKeyDependsOnlyOnClustersAndClients(t *testing.T) {
	t.Parallel()
	key := peakWith(t).Key
	same := peakWith(t, "scenario", "other", "runs", "7", "duration", "2 h", "cluster.logs", "full",
		"faults", "[{at: 1 min, kind: broker_crash, target: broker 1}]", "objectives", "[records.lost.acked == 0]")
	if same.Key != key {
		t.Errorf("the keys differ:\n%s\n%s", key, same.Key)
	}
	if peakWith(t, "producers.app.instances", "7").Key == key {
		t.Error("the key ignores the producers")
	}
}

func TestSmallAndHugeLoadsAreNotMeasured(t *testing.T) {
	t.Parallel()
	for rate, want := range map[string]int{"1000/s": -1, "20000/s": 0, "20000000/s": -1} {
		if got := peakWith(t, "producers.app.rate", rate).IndexOf(&scenario.Topic{Name: "events"}); got != want {
			t.Errorf("the index at %s is %d, want %d", rate, got, want)
		}
	}
}

// Each broker must receive 20 MB/s, so the followers fall behind by hundreds of milliseconds per second.
func TestBacklogOfOverloadedPeakIsNotScaledToLowerLoads(t *testing.T) {
	t.Parallel()
	tails, err := peakWith(t, "cluster.hardware.network", "16 MB/s").Measure(t.Context())
	if err != nil || tails[0] == nil {
		t.Fatalf("no tail: %v", err)
	}

	const rate = 1000
	if records, _ := tails[0].At(rate).Unsent.Mean(); !(records > 0 && records < 0.02*rate) {
		t.Errorf("%g records are unreplicated, want those of a few milliseconds", records)
	}
}

func TestMeanTailIsProportionalToRate(t *testing.T) {
	t.Parallel()
	tail := Tail{Unreplicated{Unsent: Distribution{[]int64{10}, []float64{0.5}, 1}}, 100}
	for _, rate := range []float64{0, 10, 100, 1000} {
		if got, _ := tail.At(unit.Rate(rate)).Unsent.Mean(); !(math.Abs(got-rate/20) < 1e-9) {
			t.Errorf("the mean at %g/s is %g, want %g", rate, got, rate/20)
		}
	}
}
