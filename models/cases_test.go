package models_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The cases are scenarios whose right outcome was measured on Kafka 4.3.1, or follows
// from its source: testdata/cases has the files, the tests beside this one the outcomes.

// caseOf parses a case, with overrides as of --set. With -short it is run twice.
func caseOf(t *testing.T, name string, sets ...string) *scenario.Spec {
	t.Helper()
	path := filepath.Join("testdata", "cases", name+".yaml")
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if testing.Short() {
		sets = append(slices.Clone(sets), "replications=2")
	}
	return parsed(t, path, source, sets...)
}

// valuesOf are a metric's values, one a replication; of a distribution the largest ones.
func valuesOf(t *testing.T, set *result.Set, name string) []float64 {
	t.Helper()
	m, ok := set.Metric(name)
	if !ok {
		t.Fatalf("the result has no metric %s", name)
	}
	for _, column := range m.Samples {
		if column.Name == "value" || column.Name == "max" {
			return column.Values
		}
	}
	t.Fatalf("%s has no value a replication", name)
	return nil
}
