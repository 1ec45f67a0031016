package timeseries

import (
	"slices"
	"testing"
)

// Reading a saved Prometheus response keeps the response's warnings as notes of the table,
// including the warning that the response is partial.
func TestPartialPrometheusResponseKeepsWarnings(t *testing.T) {
	t.Parallel()
	got, err := Read([]byte(`{"status":"success","isPartial":true,"warnings":["a store did not answer"],
"data":{"resultType":"matrix","result":[{"metric":{"topic":"orders"},"values":[[1798281000,"100"],[1798281300,"100"]]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Notes) != 2 || !slices.Contains(got.Notes, "Prometheus returned a warning: a store did not answer") {
		t.Errorf("notes %q, want the warning and that the response is partial", got.Notes)
	}
}
