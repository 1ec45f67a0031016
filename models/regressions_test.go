package models_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestRegressions runs the scenarios that the models once got wrong and checks their `expect:`
// lines. Each file derives its expected range in a comment. A line such as "# model: flow" or
// "# model: flow batch" selects the models, and "# long: batch" those of `make long`.
func TestRegressions(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join("testdata", "regressions", "*.yaml"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scenarios found: %v", err)
	}
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := loadRegressionScenario(t, name, nil)
			planes := quickModelsOf(spec)
			if effort.IsLong() {
				planes = listedModels(spec, "long")
			}
			if len(spec.Expectations) == 0 {
				t.Error("the scenario has no expect: lines")
			}
			for _, plane := range planes {
				set := simulateRegression(t, spec, plane)
				for _, o := range objectives.EvaluateExpectations(set, spec) {
					if o.Verdict != result.Pass {
						t.Errorf("%s model: %s: %s: observed %g %s",
							set.Plane, o.Verdict, o.Expression, o.Observed, o.Words)
					}
				}
			}
		})
	}
}

// runRegressionScenario simulates a scenario of testdata/regressions in its first model, with overrides as in --set.
func runRegressionScenario(t *testing.T, name string, overrides ...string) (*scenario.Spec, *result.Set) {
	t.Helper()
	spec := loadRegressionScenario(t, name, overrides)
	return spec, simulateRegression(t, spec, quickModelsOf(spec)[0])
}

func loadRegressionScenario(t *testing.T, name string, overrides []string) *scenario.Spec {
	t.Helper()
	dir := filepath.Join("testdata", "regressions")
	read := func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(dir, name)) }
	source, err := read(name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario(name+".yaml", source, parse.Options{
		Overrides: parseOverrides(t, overrides), ReadFile: read,
	})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// quickModelsOf returns the models of make test. The name "" leaves the choice to Simulate.
func quickModelsOf(spec *scenario.Spec) []string {
	if planes := listedModels(spec, "model"); planes != nil {
		return planes
	}
	return []string{""}
}

func listedModels(spec *scenario.Spec, key string) (planes []string) {
	for _, match := range regexp.MustCompile(`(?m)^# `+key+`: ([\w ]+)$`).FindAllStringSubmatch(spec.Text, -1) {
		planes = append(planes, strings.Fields(match[1])...)
	}
	return planes
}

func simulateRegression(t *testing.T, spec *scenario.Spec, plane string) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: plane, Workers: 1, Version: "test"})
	if err != nil {
		t.Fatal(err)
	}
	return set
}
