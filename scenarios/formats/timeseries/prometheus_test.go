package timeseries

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// Reading a saved Prometheus response keeps the response's warnings as notes of the table,
// including the warning that the response is partial.
func TestPartialPrometheusResponseKeepsWarnings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	got, err := Read([]byte(`{"status":"success","isPartial":true,"warnings":["a store did not answer"],
"data":{"resultType":"matrix","result":[{"metric":{"topic":"orders"},"values":[[1798281000,"100"],[1798281300,"100"]]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	notes := strings.Join(got.Notes, "\n")
	if len(got.Notes) != 2 || !strings.Contains(notes, "a store did not answer") {
		t.Errorf("notes %q, want the warning and that the response is partial", got.Notes)
	}
	messages.Check(t, "notes", notes)
}
