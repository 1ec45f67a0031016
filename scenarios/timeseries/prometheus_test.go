package timeseries

import (
	"slices"
	"testing"
)

// A trace or a measured day that is read from a saved Prometheus response keeps the warnings of the
// response.
func TestPartialResponseKeepsWarnings(t *testing.T) {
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
