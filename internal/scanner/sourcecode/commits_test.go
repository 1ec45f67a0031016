package sourcecode

import (
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

func TestOnlyRecognizedCommitsPass(t *testing.T) {
	t.Parallel()
	archive, err := txtar.ParseFile("testdata/commits.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range archive.Files {
		program, rest, _ := strings.Cut(string(f.Data), "\ncommit ")
		call, cases, _ := strings.Cut(rest, "\n")
		for line := range strings.Lines(cases) {
			want, body, _ := strings.Cut(strings.TrimSpace(line), " ")
			text := strings.Replace(program, "BODY", strings.NewReplacer("COMMIT", call, `\n`, "\n").Replace(body), 1)
			d := generate(t, []inventory.File{{Path: f.Name, Text: text}})
			got := "unread"
			switch {
			case len(d.EarlyCommits) > 0:
				got = "early"
			case slices.ContainsFunc(d.Notes, func(n inventory.Note) bool { return n.IsAboutCommits }):
				got = "doubt"
			case d.ClientLocations["consumers.g"].File == f.Name && len(d.UncheckedGroups) == 0:
				got = "safe"
			}
			if got != strings.Replace(want, "risky", "doubt", 1) {
				t.Errorf("%s: got %s for: %s %s", f.Name, got, want, body)
			}
		}
	}
}
