package main

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// A spelling is a place for a repository, and a path to it from a working directory.
type spelling struct{ folder, workingDirectory, path string }

// Each stored repository is read as "." and in one other way, or in the long tests in all of them. The folders have
// the names that mean something inside a repository.
func TestResultIgnoresSpellingAndNameOfFolder(t *testing.T) { //nolint:paralleltest // It changes the directory.
	others := []spelling{
		{"test/kafka", "work", "../test/kafka"},
		{"examples/prod", "examples/prod/empty", ".."},
		{"prod/dev", ".", "prod/dev/"},
		{"src/main/local", "work", "$ROOT/src/main/local"},
		{"charts/templates", ".", "link"},
		{"roles/group_vars", "roles", "./group_vars/../group_vars"},
	}
	for i, repository := range storedRepositories(t) {
		chosen := others[i%len(others):][:1]
		if effort.IsLong() {
			chosen = others
		}
		t.Run(string(repository.Comment), func(t *testing.T) {
			want := readRepository(t, repository, spelling{"plain", "plain", "."})
			for _, s := range chosen {
				got := readRepository(t, repository, s)
				for k := range min(len(got), len(want)) {
					if got[k] != want[k] {
						around := func(words []string) []string { return words[max(0, k-10):min(len(words), k+10)] }
						t.Fatalf("%+v:\n got %s\nwant %s", s, around(got), around(want))
					}
				}
				if len(got) != len(want) {
					t.Errorf("%+v: got %d words, want %d", s, len(got), len(want))
				}
			}
		})
	}
}

// storedRepositories returns the repositories of other tests, each with its name as the comment.
func storedRepositories(t *testing.T) (all []*txtar.Archive) {
	t.Helper()
	names, err := filepath.Glob("../../internal/scanner/draft/testdata/repositories/*.txtar")
	if err != nil || len(names) == 0 {
		t.Fatal("found no repositories:", err)
	}
	for _, name := range append(names, "testdata/repositories/cases.txt", "testdata/installations.txtar") {
		archive, err := txtar.ParseFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.Files {
			repository := path.Base(name)
			if !slices.Contains(names, name) { // The archive has one repository in each folder.
				repository, f.Name, _ = strings.Cut(f.Name, "/")
			}
			if len(all) == 0 || string(all[len(all)-1].Comment) != repository {
				all = append(all, &txtar.Archive{Comment: []byte(repository)})
			}
			all[len(all)-1].Files = append(all[len(all)-1].Files, f)
		}
	}
	return all
}

// readRepository returns the words that init and audit print, without the path of the repository.
func readRepository(t *testing.T, repository *txtar.Archive, s spelling) []string {
	t.Helper()
	root := t.TempDir()
	for _, err := range []error{
		txtar.Write(repository, filepath.Join(root, s.folder)),
		os.MkdirAll(filepath.Join(root, s.workingDirectory), 0o700),
		os.Symlink(s.folder, filepath.Join(root, "link")),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(root, s.workingDirectory))

	given := strings.Replace(s.path, "$ROOT", root, 1)
	scenario := executeWithoutSearch(simulateNoMetrics, "init", "--from", given)
	report := executeWithoutSearch(simulateNoMetrics, "audit", given, "--quiet", "--json", "-")
	if !strings.Contains(report.stdout, `"verdict"`) {
		t.Fatalf("audit has no verdict: %+v", report)
	}

	// The scenario has every note. Which of them also fit on the screen depends on the length of the path.
	text := cmp.Or(scenario.stdout, scenario.stderr) + report.stdout
	if prefix := path.Clean(given); prefix != "." {
		text = strings.ReplaceAll(text, `"path": "`+prefix+`"`, `"path": "."`)
		start := `([\s"(\[])(` + regexp.QuoteMeta(prefix) + `|\.\./` + s.folder + `)/`
		text = regexp.MustCompile(start).ReplaceAllString(text, "$1")
	}
	// Another path may need quotes, and moves the line breaks of comments.
	return strings.Fields(strings.NewReplacer(`"`, "", "#", "").Replace(text))
}
