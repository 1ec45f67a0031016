package accuracy

import (
	"bytes"
	"compress/gzip"
	"os"
	"runtime"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
)

func readMeasurement(t *testing.T, path string) *result.Set {
	t.Helper()
	compressed, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	set, err := result.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func meanOverRuns(t *testing.T, set *result.Set, statistic, metric string) float64 {
	t.Helper()
	m, ok := set.Metric(metric)
	if !ok {
		t.Fatalf("the result has no %s", metric)
	}
	return stat.Mean(m.PerRunValues(statistic), nil)
}

// TestHeavyPacketLossAgreesWithRealKafka compares the means of 10 simulated runs with those of one or two real ones.
// A single stall varies by about a quarter between runs, so a factor of 1.7 is about two standard deviations. With one
// timeout per message instead of TCP's rules, the median latency is about ten times too low.
func TestHeavyPacketLossAgreesWithRealKafka(t *testing.T) {
	t.Parallel()
	const tolerance = 1.7
	for _, name := range []string{"lossy-broker", "lossy-clients-severe"} {
		measured := readMeasurement(t, "2026-12-30-network/"+name+"/measured.json.gz")
		stored, err := saved.Open(measured, nil)
		if err != nil {
			t.Fatal(err)
		}
		spec, err := stored.Spec()
		if err != nil {
			t.Fatal(err)
		}
		spec = spec.WithRuns(10)
		simulated, err := models.Simulate(t.Context(), spec, models.Options{
			Plane: "batch", Workers: runtime.GOMAXPROCS(0),
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range []struct{ statistic, metric string }{
			{"value", "produce.stall"}, {"p50", "produce.latency"}, {"p50", "delivery.latency"}, {"max", "lag.time"},
		} {
			got := meanOverRuns(t, simulated, f.statistic, f.metric)
			want := meanOverRuns(t, measured, f.statistic, f.metric)
			t.Logf("%s: %s of %s is %.1f s, measured %.1f s", name, f.statistic, f.metric, got, want)
			if !(got >= want/tolerance && got <= want*tolerance) {
				t.Errorf("%s: %s of %s differs by more than a factor of %g", name, f.statistic, f.metric, tolerance)
			}
		}
	}
}
