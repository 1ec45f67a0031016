package explain_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// within is how many replications a story is looked for in.
const within = 200

// mustParse parses a scenario.
func mustParse(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse("story.yaml", []byte(text), nil)
	if len(problems) > 0 {
		t.Fatalf("the scenario is invalid: %v", problems)
	}
	return spec
}

// value is a count or a gauge of a replication.
func value(t *testing.T, rep result.Replication, name string) float64 {
	t.Helper()
	for i := range rep.Observations {
		if rep.Observations[i].Name == name {
			return rep.Observations[i].Value
		}
	}
	t.Fatalf("no observation is called %s", name)
	return 0
}

// TestStories tells the stories of testdata: each file is one way to lose a record, to
// have it twice, or to stand still, with a scenario that does it:
//
//	explain metric=NAME class=WORDS
//	the scenario
//	----
//	the number of the replication, what the ledger counts there, and the story
//
// The class is what the scenario was made for. The first replication is told in which
// the metric is counted so; -rewrite writes what is told now.
func TestStories(t *testing.T) {
	for _, path := range files(t, "testdata/*.txt") {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				t.Helper()
				var metric, class string
				d.ScanArgs(t, "metric", &metric)
				d.ScanArgs(t, "class", &class)
				return storyOf(t, mustParse(t, d.Input), metric, class)
			})
		})
	}
}

// files are those that patterns name.
func files(t *testing.T, patterns ...string) []string {
	t.Helper()
	var all []string
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %d files, %v", pattern, len(found), err)
		}
		all = append(all, found...)
	}
	return all
}

// storyOf tells of the first replication in which something of a class happened.
func storyOf(t *testing.T, spec *scenario.Spec, metric, class string) string {
	t.Helper()
	for n := range within {
		told, rep, err := models.Follow(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		telling, found := explain.Tell(told, metric)
		if counted := value(t, rep, metric); found && counted == 0 {
			t.Fatalf("replication %d has a story, and the ledger counts none", n+1)
		}
		if !found || strings.ReplaceAll(telling.Class, " ", "-") != class {
			continue
		}
		var text strings.Builder
		fmt.Fprintf(&text, "replication %d: %s = %s\n\n", n+1, metric, result.Number(value(t, rep, metric)))
		if err := explain.Write(&text, &telling, 100); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}
	return fmt.Sprintf("in %d replications nothing of %s (%s) happened\n", within, metric, class)
}
