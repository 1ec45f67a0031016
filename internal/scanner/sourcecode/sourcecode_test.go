package sourcecode

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// readProjects returns the files of each repository in the archive.
func readProjects(tb testing.TB) map[string][]inventory.File {
	tb.Helper()
	archive, err := txtar.ParseFile("testdata/projects.txtar")
	if err != nil {
		tb.Fatal(err)
	}
	projects := map[string][]inventory.File{}
	for _, f := range archive.Files {
		project, name, _ := strings.Cut(f.Name, "/")
		projects[project] = append(projects[project], inventory.File{Path: name, Text: string(f.Data)})
	}
	return projects
}

func generate(t *testing.T, files []inventory.File) *draft.Draft {
	t.Helper()
	var sources, others []inventory.File
	var roots []string
	for _, f := range files {
		if dependency.IsFile(f.Path) {
			roots = append(roots, path.Dir(f.Path))
		}
		if !IsFile(f.Path) {
			others = append(others, f)
		} else if IsCandidate(f.Path) && IsRelevant(f) {
			sources = append(sources, f)
		}
	}
	code, err := new(Reader).Read(t.Context(), sources, roots)
	if err != nil {
		t.Fatal(err)
	}
	d, err := draft.Generate(inventory.Read(append(others, code...)), draft.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// describe returns the rows that a file "want" can have.
func describe(d *draft.Draft) (rows []string) {
	for _, owner := range d.Spec.EffectiveSettings() {
		for _, e := range owner.Settings {
			origin, _, _ := strings.Cut(strings.TrimSuffix("@"+e.SourceLocation, "@"), " ")
			if e.Guess.Path != "" {
				origin = "?"
			}
			for _, name := range owner.ComponentPaths {
				rows = append(rows, name+"."+e.Name+"="+e.Value+origin)
			}
		}
	}
	for i := range d.Spec.Groups {
		g := &d.Spec.Groups[i]
		commit := map[scenario.CommitMode]string{
			scenario.CommitAfterProcessing: "after_processing", scenario.CommitAfterEachPoll: "after_each_poll",
			scenario.CommitBeforeProcessing: "before_processing@" + d.EarlyCommits["consumers."+g.Name].String(),
		}[g.Commit]
		topics := lists.Map(g.Topics, func(t int) string { return d.Spec.Topics[t].Name })
		rows = append(rows, "consumers."+g.Name+".commit="+commit, "reads "+g.Name+" "+strings.Join(topics, ","))
	}
	for i := range d.Spec.Producers {
		p := &d.Spec.Producers[i]
		rows = append(rows, "writes "+p.Name+" "+d.Spec.Topics[p.Topic].Name)
	}
	for name, spelling := range d.Spellings { // order: only membership is tested
		rows = append(rows, "spelling "+name+" "+spelling)
	}
	rows = append(rows, "unchecked "+strings.Join(d.UncheckedGroups, ","))
	for _, n := range d.Notes {
		rows = append(rows, "note "+n.Location.String())
	}
	rows = append(rows, fmt.Sprintf("early %d", len(d.EarlyCommits)))
	for fix := range maps.Values(d.AcksFixes) {
		rows = append(rows, "fix "+fix.Old+" "+fix.New)
	}
	counts := map[string]int{}
	for name := range maps.Keys(d.ClientLocations) {
		counts[name[:strings.Index(name, ".")]]++
	}
	return append(rows, fmt.Sprintf("clients %d %d", counts["producers"], counts["consumers"]))
}

func TestClientsAndTopicsAreRead(t *testing.T) {
	t.Parallel()
	projects := readProjects(t)
	for _, name := range slices.Sorted(maps.Keys(projects)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := strings.Split(strings.TrimSpace(projects[name][0].Text), "\n")
			d := generate(t, projects[name][1:])
			got := describe(d)
			for _, n := range d.Notes {
				row := "unread " + n.Location.String()
				got = append(got, row)
				if n.AffectsDurability != slices.Contains(want, row) {
					t.Errorf("the note %q has AffectsDurability=%t", n, n.AffectsDurability)
				}
			}
			for _, row := range want {
				if !slices.Contains(got, row) {
					key := row[:strings.IndexAny(row, "= ")]
					t.Errorf("want %s, got %q in %v",
						row, slices.DeleteFunc(slices.Clone(got), func(r string) bool {
							return !strings.HasPrefix(r, key)
						}),
						d.ClientLocations)
				}
			}
		})
	}
}

func TestCodeBeyondALimitIsReportedAsUnread(t *testing.T) {
	t.Parallel()
	const start = "from kafka import KafkaProducer\nKafkaProducer()\n"
	for name, text := range map[string]string{
		"deep.py":  start + strings.Repeat("(\n", 1000) + strings.Repeat(")\n", 1000),
		"large.py": start + strings.Repeat("x = 1\n", 100_000),
		"dense.py": start + strings.Repeat(".a\n", syntax.MaxTokens/2),
		"wide.py":  start + strings.Repeat("x", 10_000),
	} {
		found, err := new(Reader).Read(t.Context(), []inventory.File{{Path: name, Text: text}}, nil)
		if err != nil || len(found) != 1 || len(found[0].Code.Notes) != 1 || !found[0].Code.Notes[0].AffectsDurability {
			t.Errorf("%s: got %v and the error %v, want one note that affects durability", name, found, err)
		}
	}
}

func TestConstructorsAreReadBeforeTheWorkLimit(t *testing.T) {
	t.Parallel()
	var files []inventory.File
	for i := range 2 * maxParsedBytes / syntax.MaxBytes { // Each is rejected quickly, but counts in full.
		text := "# Kafka\nbroker.send(x)\n" + strings.Repeat("x", syntax.MaxBytes)
		files = append(files, inventory.File{Path: fmt.Sprintf("a%d.py", i), Text: text},
			inventory.File{Path: fmt.Sprintf("tests/b%d.py", i), Text: "from kafka import KafkaProducer\n" + text})
	}
	files = append(files, inventory.File{
		Path: "z.py", Text: "from kafka import KafkaProducer\nKafkaProducer(acks=0)\n",
	})
	found, err := new(Reader).Read(t.Context(), files, nil)
	if err != nil || len(found) != 1 || len(found[0].Code.Clients) != 1 || len(found[0].Code.Notes) != 0 {
		t.Errorf("got %v and the error %v, want only the producer of z.py", found, err)
	}
}

func TestReadingStopsWhenItIsCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := new(Reader).Read(ctx, readProjects(t)["python"], nil); !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v", err)
	}
}

// FuzzRead checks that no text makes the reader panic, and that every client is at a line of its file.
func FuzzRead(f *testing.F) {
	projects := readProjects(f)
	for _, name := range slices.Sorted(maps.Keys(projects)) {
		for _, file := range projects[name] {
			if IsFile(file.Path) {
				f.Add(path.Ext(file.Path), file.Text)
			}
		}
	}
	f.Fuzz(func(t *testing.T, extension, text string) {
		found, err := new(Reader).Read(t.Context(), []inventory.File{{Path: "kafka" + extension, Text: text}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range found {
			for _, c := range file.Code.Clients {
				if c.Line < 1 || c.Line > strings.Count(text, "\n")+1 {
					t.Errorf("a client is at line %d", c.Line)
				}
			}
		}
	})
}
