package render

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// The stored result is artificial. It has every key of an exact window, and every outcome.
func TestStoredExactWindowsAreRenderedAndWrittenAgain(t *testing.T) {
	t.Parallel()
	stored, err := os.ReadFile("testdata/exact.json")
	if err != nil {
		t.Fatal(err)
	}
	set, err := result.Read(bytes.NewReader(stored))
	if err != nil {
		t.Fatal(err)
	}
	d := &Document{Sections: []Section{exactSection(set)}}
	var written, terminal, markdown, page strings.Builder
	for _, err := range []error{
		set.WriteJSON(&written),
		d.WriteTerminal(&terminal, TerminalOptions{}),
		d.WriteMarkdown(&markdown),
		WriteHTML(&page, set),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	var got, want struct{ Exact any }
	err = errors.Join(json.Unmarshal([]byte(written.String()), &got), json.Unmarshal(stored, &want))
	if err != nil || want.Exact == nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the windows are written back as (%v):\n%s", err, &written)
	}
	golden.File(t, "testdata/exact.txt", terminal.String())
	golden.File(t, "testdata/exact.md", markdown.String())
	if !strings.Contains(page.String(), `id="exact"`) {
		t.Error("the HTML report has no section for the windows")
	}
}

func TestExactWindowWithLittleEvidence(t *testing.T) {
	t.Parallel()
	w := result.ExactWindow{FlowRuns: 20, BatchRuns: 1, Metrics: map[string]result.ExactFigures{
		"lag.time": {Outcome: result.ExactNotReproduced}, "produce.stall": {Outcome: result.ExactNotComputed},
	}}
	messages := golden.NewMessages(t)
	messages.Check(t, "conclusion", describeExactConclusion([][]result.ExactWindow{{w}}))
	messages.Check(t, "notes", describeExactNotes(&w))
}
