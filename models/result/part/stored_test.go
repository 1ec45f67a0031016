package part_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/part"
)

// An earlier build stored cut-off-part.json. It must never be regenerated.
func TestStoredPartKeepsTheCauseOfItsCommitOutage(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../testdata/cut-off-part.json")
	if err != nil {
		t.Fatal(err)
	}
	stored, err := part.Read("cut-off-part.json", text)
	if err != nil {
		t.Fatal(err)
	}
	merged, err := part.Merge([]*part.PartialResult{stored}, result.ForEachSequential)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"group":"readers","seconds":90,"cut_off":true}`
	if got, err := json.Marshal(merged.CommitOutage); err != nil || string(got) != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}
