package scenarios

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Each scenario must be listed under one of Questions, and each question must have a scenario.
func TestEveryScenarioIsListedUnderAKnownQuestion(t *testing.T) {
	unanswered := slices.Clone(Questions)
	for _, e := range Embedded() {
		if !slices.Contains(Questions, e.Question) {
			t.Errorf("%s/%s.yaml: the first line must be %q and one of %q",
				e.Folder, e.Name, questionCommentPrefix, Questions)
		}
		unanswered = slices.DeleteFunc(unanswered, func(q string) bool { return q == e.Question })
	}
	if len(unanswered) > 0 {
		t.Errorf("no scenario answers %q", unanswered)
	}
	for source, want := range map[string]string{
		"# Question: How long do writes stall?\n#\nscenario: a\n": "How long do writes stall?",
		"scenario: a\n# Question: How long do writes stall?\n":    "",
		"#\n": "",
		"":    "",
	} {
		if got := questionAnsweredBy("seeds", []byte(source)); got != want {
			t.Errorf("the question of %q is %q, want %q", source, got, want)
		}
	}
}

// Parsing only the description key must give the same text as parsing the whole scenario.
func TestDescriptionMatchesFullParse(t *testing.T) {
	folded := EmbeddedScenario{
		Source: []byte("scenario: a\ndescription: >-\n  One line,\n\n  and another.\nduration: 1 s\n"),
	}
	for _, e := range append(Embedded(), folded) {
		root, _ := yamltree.Read(e.Source, false)
		if got, want := e.Description(), root.Get("description").Text; got != want {
			t.Errorf("%s describes itself as %q, want %q", e.Name, got, want)
		}
	}
}

// The table in a folder's README must have exactly one row for each scenario in the folder.
func TestFolderReadmesListTheirScenarios(t *testing.T) {
	row := regexp.MustCompile("(?m)^\\| `([^`]+)` \\|")
	for _, folder := range embeddedFolders {
		readme, err := os.ReadFile(filepath.Join("builtin", folder, "README.md"))
		if err != nil {
			t.Fatal(err)
		}
		var listed, want []string
		for _, match := range row.FindAllSubmatch(readme, -1) {
			listed = append(listed, string(match[1]))
		}
		for _, e := range Embedded() {
			if e.Folder == folder {
				want = append(want, e.Name)
			}
		}
		slices.Sort(listed)
		if !slices.Equal(listed, want) {
			t.Errorf("%s/README.md has rows for %q, want %q", folder, listed, want)
		}
	}
}

// Each --set override that a scenario's comments suggest must be valid for that scenario.
func TestOverridesSuggestedInCommentsAreValid(t *testing.T) {
	suggestion := regexp.MustCompile(`--set ([^\s"]+"[^"]*"|\S+)`)
	for _, e := range Embedded() {
		for line := range strings.Lines(string(e.Source)) {
			for _, match := range suggestion.FindAllStringSubmatch(line, -1) {
				if !strings.HasPrefix(line, "#") {
					continue
				}
				o, err := parse.OverrideFlag(strings.ReplaceAll(match[1], `"`, ""))
				if err != nil {
					t.Errorf("%s suggests %s: %v", e.Name, match[1], err)
					continue
				}
				spec, problems := parse.Scenario(e.Name, e.Source, parse.Options{Overrides: []scenario.Override{o}})
				if len(problems) > 0 {
					t.Errorf("%s suggests %s:\n%s", e.Name, match[1], parse.RenderProblems(e.Source, problems))
					continue
				}
				if unsupported := spec.BlockingProblems(); len(unsupported) > 0 {
					t.Errorf("%s suggests %s, which cannot run: %s", e.Name, match[1], unsupported[0].Message)
				}
			}
		}
	}
}

// Two scenarios that are meant to be compared must have the same seed and names, because these
// determine all random numbers. They must also have the same cluster, faults and load. Only the
// intended change (the producers, the record keys or the length of the pause) can then affect the
// results.
func TestPairedScenariosDifferOnlyInIntendedKeys(t *testing.T) {
	for _, pair := range []struct {
		a, b            string
		allowedPrefixes []string // prefixes of the YAML lines that may differ between the two scenarios
	}{
		{"netflix-incident", "netflix-incident-cured", []string{"partitioner:", "config: {acks:"}},
		{"hot-partition-keyed", "hot-partition-spread", []string{"keys:"}},
		{
			"leader-pause-15s",
			"leader-pause-5s",
			[]string{"duration:", "replications:", "- {at: 20 s, kind: broker_pause"},
		},
	} {
		mayDiffer := func(line string) bool {
			return slices.ContainsFunc(append(pair.allowedPrefixes, "scenario:", "description:"),
				func(prefix string) bool {
					return strings.HasPrefix(line, prefix)
				})
		}
		if a, b := normalizedSource(t, pair.a, mayDiffer), normalizedSource(t, pair.b, mayDiffer); a != b {
			t.Errorf("%s and %s differ in more than they may:\n%s\nagainst\n%s", pair.a, pair.b, a, b)
		}
	}
}

// normalizedSource returns the text of a scenario up to its objectives, without comments and
// without the lines for which mayDiffer returns true.
func normalizedSource(t *testing.T, name string, mayDiffer func(line string) bool) string {
	t.Helper()
	e, ok := ByName(name)
	if !ok {
		t.Fatalf("there is no scenario %s", name)
	}
	body, _, _ := strings.Cut(string(e.Source), "\nobjectives:")
	var kept strings.Builder
	for line := range strings.Lines(body) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line != "" && !mayDiffer(line) {
			fmt.Fprintln(&kept, line)
		}
	}
	return kept.String()
}

func TestIntroductoryScenarioCanRun(t *testing.T) {
	t.Parallel()
	const name = "leader-crash-acks-1"
	if e, ok := ByName(name); !ok || e.Folder != "seeds" || len(mustParse(t, string(e.Source)).Unsupported) > 0 {
		t.Errorf("the scenario %s is missing or cannot run", name)
	}
	if _, ok := ByName("no-such-scenario"); ok {
		t.Error("a scenario is found that is not there")
	}
}

// mustParse parses a scenario and fails the test if it is invalid.
func mustParse(t *testing.T, source string, overrides ...string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario(
		"test.yaml",
		[]byte(source),
		parse.Options{Overrides: mustParseOverrides(t, overrides...)},
	)
	if len(problems) > 0 {
		t.Fatalf("the parser finds problems:\n%s", parse.RenderProblems([]byte(source), problems))
	}
	return spec
}

func mustParseOverrides(t *testing.T, overrides ...string) []scenario.Override {
	t.Helper()
	var all []scenario.Override
	for _, text := range overrides {
		o, err := parse.OverrideFlag(text)
		if err != nil {
			t.Fatalf("ParseOverride(%q): %v", text, err)
		}
		all = append(all, o)
	}
	return all
}
