package sourcecode

import (
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/formats/inventory"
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
			isReported := len(d.EarlyCommits) > 0
			for _, n := range d.Notes {
				isReported = isReported || n.IsAboutCommits
			}
			if isReported == (want == "safe") || (want == "doubt" && len(d.EarlyCommits) > 0) {
				t.Errorf("%s: %s is %s, got %v and the notes %v", f.Name, body, want, d.EarlyCommits, d.Notes)
			}
		}
	}
}
