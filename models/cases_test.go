package models_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The scenarios in testdata/cases have outcomes that were measured on Kafka 4.3.1 or follow from
// its source. The cases_*_test.go files check those outcomes.

// loadTestdataScenario parses a scenario of testdata/cases, with overrides as in --set.
func loadTestdataScenario(t *testing.T, name string, overrides ...string) *scenario.Spec {
	t.Helper()
	path := filepath.Join("testdata", "cases", name+".yaml")
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return mustParse(t, path, source, overrides...)
}

// metricValuesPerRun returns the value of a metric in each replication, or its maximum if it is a
// distribution.
func metricValuesPerRun(t *testing.T, set *result.Set, name string) []float64 {
	t.Helper()
	m, ok := set.Metric(name)
	if !ok {
		t.Fatalf("the result has no metric %s", name)
	}
	for _, column := range m.Samples {
		if column.Name == "value" || column.Name == "max" {
			return nonempty.List(t, column.Values)
		}
	}
	t.Fatalf("%s has no value a replication", name)
	return nil
}
