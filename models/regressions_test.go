package models_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestRegressions runs the scenarios that the models once got wrong and checks their `expect:`
// lines. Each file derives its expected range in a comment. A line "# model: flow" or
// "# model: batch" selects the model.
func TestRegressions(t *testing.T) {
	effort.SkipIfShort(t)
	paths, err := filepath.Glob(filepath.Join("testdata", "regressions", "*.yaml"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scenarios found: %v", err)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec, set := runRegressionScenario(t, name)
			if len(spec.Expectations) == 0 {
				t.Error("the scenario has no expect: lines")
			}
			for _, o := range objectives.EvaluateExpectations(set, spec) {
				if o.Verdict != result.Pass {
					t.Errorf("%s: %s: %s", o.Verdict, o.Expression, o.Words)
				}
			}
		})
	}
}

// runRegressionScenario simulates a scenario of testdata/regressions, with overrides as in --set.
func runRegressionScenario(t *testing.T, name string, overrides ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	dir := filepath.Join("testdata", "regressions")
	read := func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(dir, name)) }
	source, err := read(name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario(name+".yaml", source, parse.Options{Overrides: parseOverrides(t, overrides), ReadFile: read})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	options := models.Options{Workers: 1, Version: "test"}
	if match := regexp.MustCompile(`(?m)^# model: (\w+)`).FindSubmatch(source); match != nil {
		options.Plane = string(match[1])
	}
	set, err := models.Simulate(t.Context(), spec, options)
	if err != nil {
		t.Fatal(err)
	}
	return spec, set
}
