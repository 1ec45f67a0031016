package render

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// TestSuggestedFlagsAreShellQuoted checks that a shell reads each suggested --set value as one
// argument, and does not execute a $(...) in a consumer group's name.
func TestSuggestedFlagsAreShellQuoted(t *testing.T) {
	t.Parallel()
	fix := result.Fix{
		Setting:   "another one",
		Overrides: []string{"consumers.g.members=3", "consumers.$(it's).processing.time=250 ms"},
	}
	var got []string
	for _, s := range causeLines(&result.Set{Cause: &result.Cause{Why: "it broke", Cures: []result.Fix{fix}}}) {
		if s.Label == SuggestedFlagLabel {
			got = append(got, s.Text)
		}
	}
	want := `--set consumers.g.members=3 --set 'consumers.$(it'\''s).processing.time=250 ms'`
	if strings.Join(got, " ") != want {
		t.Errorf("%q, want %s", got, want)
	}
}

func TestRootCauseSectionWithoutTimelineStatesCause(t *testing.T) {
	t.Parallel()
	set := resultWithMetrics()
	set.Cause = &result.Cause{Run: 1, Title: "9 records were lost.", Why: "a disk was slow"}
	golden.NewMessages(t).Check(t, "first paragraph", RootCauseBlocks(set)[0].(Paragraph).Text)
}
