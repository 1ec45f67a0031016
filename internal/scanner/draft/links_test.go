package draft_test

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each archive in testdata/clients starts with rows that the scenario of init must have, and rows after "not" that
// no row may start with.
func TestClientsHaveSourcesOnlyForWhatIsStated(t *testing.T) {
	t.Parallel()
	names, err := filepath.Glob("testdata/clients/*.txtar")
	if err != nil || len(names) == 0 {
		t.Fatal("no archives:", err)
	}
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			t.Parallel()
			archive, err := txtar.ParseFile(name)
			if err != nil {
				t.Fatal(err)
			}
			got := describeLines(generateDay(t, archive))
			for row := range strings.SplitSeq(strings.TrimSpace(string(archive.Comment)), "\n") {
				prefix, isForbidden := strings.CutPrefix(row, "not ")
				isFound := slices.ContainsFunc(got, func(other string) bool {
					return other == row || (isForbidden && strings.HasPrefix(other, prefix))
				})
				if isFound == isForbidden {
					t.Errorf("want %s, got:\n%s", row, strings.Join(got, "\n"))
				}
			}
		})
	}
}

func generateDay(t *testing.T, archive *txtar.Archive) *draft.Draft {
	t.Helper()
	var sources, others []inventory.File
	var roots []string
	texts := map[string][]byte{}
	for _, f := range archive.Files {
		texts[f.Name] = f.Data
		file := inventory.File{Path: f.Name, Text: string(f.Data)}
		if dependency.IsFile(f.Name) {
			roots = append(roots, path.Dir(f.Name))
		}
		if sourcecode.IsFile(f.Name) && sourcecode.IsRelevant(file) {
			sources = append(sources, file)
		} else if !sourcecode.IsFile(f.Name) && inventory.IsRelevant(file) {
			others = append(others, file)
		}
	}
	code, err := new(sourcecode.Reader).Read(t.Context(), sources, roots)
	if err != nil {
		t.Fatal(err)
	}
	d, err := draft.Generate(inventory.Read(append(others, code...)), draft.Options{
		IsDay: true,
		IsTemplateLine: func(at configfile.Location) bool {
			return at.Line > 0 && strings.Contains(strings.Split(string(texts[at.File]), "\n")[at.Line-1], "{{")
		},
		Reference: func(name string) string { return name },
		ReadFile:  func(name string) ([]byte, error) { return texts[name], nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// describeLines returns each line of the topics and clients after the first line of its entry, with ? for a guess
// and @ before a source, and the location of each note.
func describeLines(d *draft.Draft) (rows []string) {
	entry := ""
	for line := range strings.Lines(string(d.Text)) {
		text, _, _ := strings.Cut(line, "#")
		text = strings.TrimSpace(text)
		mark := ""
		if _, source, isCited := strings.Cut(line, scenario.SourceComment); isCited {
			mark = " @" + strings.TrimSpace(source)
		} else if strings.Contains(line, scenario.GuessComment) {
			mark = " ?"
		}
		if first, isFirst := strings.CutPrefix(text, "- "); isFirst {
			entry = first
			rows = append(rows, entry+mark)
		} else if strings.HasPrefix(line, "    ") && text != "" {
			rows = append(rows, entry+", "+text+mark)
		}
	}
	for _, n := range d.Notes {
		rows = append(rows, "note "+n.Location.String())
	}
	return rows
}
