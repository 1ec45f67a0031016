package benchmarks

import (
	"bytes"
	"compress/gzip"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// latestMeasurements returns the path of the latest stored measurement of each shipped scenario, by name.
func latestMeasurements(t *testing.T) map[string]string {
	t.Helper()
	paths, err := filepath.Glob("../accuracy/*/*/measured.json.gz") // Folders start with their date.
	if err != nil || len(paths) == 0 {
		t.Fatalf("no measurements: %v", err)
	}
	latest := make(map[string]string)
	for _, path := range paths {
		if embedded, isShipped := scenarios.ByName(filepath.Base(filepath.Dir(path))); isShipped {
			latest[embedded.Name] = path
		}
	}
	return latest
}

func readMeasurement(t *testing.T, path string) *result.Set {
	t.Helper()
	text, err := gzip.NewReader(bytes.NewReader(readFile(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	set, err := result.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// predictEmbedded simulates a shipped scenario on its own hardware, which is not calibrated.
func predictEmbedded(t *testing.T, name string) *result.Set {
	t.Helper()
	embedded, ok := scenarios.ByName(name)
	if !ok {
		t.Fatalf("there is no scenario %s", name)
	}
	spec, problems := parse.Scenario(
		name,
		embedded.Source,
		parse.Options{Overrides: []scenario.Override{{Path: "replications", Value: "3"}}},
	)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func p99Of(t *testing.T, set *result.Set, metric string) float64 {
	t.Helper()
	m, found := set.Metric(metric)
	if !found || !(set.EstimateQuantile(m, 0.99).Value > 0) {
		t.Fatalf("%s has no p99", metric)
	}
	return set.EstimateQuantile(m, 0.99).Value
}

// The caveat's bounds were chosen from the published benchmarks, so the stored measurements of real
// Kafka are held-out data. The caveat does not cover all of them (docs/benchmarks.md). The test requires
// three quarters, which is three standard errors below the 88 % of all 82 scenarios. As a control, the
// predictions without the caveat must not reach that share.
func TestCaveatCoversMostHeldOutMeasurements(t *testing.T) {
	effort.Long(t)
	const minCoverage = 0.75
	latest := latestMeasurements(t)
	var total, covered, coveredByControl float64
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		set := predictEmbedded(t, name)
		predicted := p99Of(t, set, "produce.latency")
		measured := p99Of(t, readMeasurement(t, latest[name]), "produce.latency")
		total++
		if bound := objectives.HighestRealLatency(set, predicted, true); measured <= bound {
			covered++
		} else {
			t.Logf("%s: the measured p99 of %.3g s exceeds the caveat's %.3g s on a prediction of %.3g s",
				name, measured, bound, predicted)
		}
		if measured <= predicted {
			coveredByControl++
		}
	}
	t.Logf("of %g scenarios, the caveat covers %g and the control %g", total, covered, coveredByControl)
	if !(covered/total >= minCoverage && coveredByControl/total < minCoverage) {
		t.Errorf("want the caveat, but not the control, to cover %g of the scenarios", minCoverage)
	}
}
