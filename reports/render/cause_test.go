package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// TestWhatIsToBeTriedCanBePasted: a shell takes it as one flag, and runs nothing of a name.
func TestWhatIsToBeTriedCanBePasted(t *testing.T) {
	t.Parallel()
	cure := result.Cure{Setting: "another one", Set: []string{"consumers.g.members=3", "consumers.$(it's).processing.time=250 ms"}}
	var got []string
	for _, s := range causeInWords(&result.Set{Cause: &result.Cause{Why: "it broke", Cures: []result.Cure{cure}}}) {
		if s.lead == "Try" {
			got = append(got, s.words)
		}
	}
	if want := `--set consumers.g.members=3 --set 'consumers.$(it'\''s).processing.time=250 ms'`; strings.Join(got, " ") != want {
		t.Errorf("%q, want %s", got, want)
	}
}
