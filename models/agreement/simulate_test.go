package agreement

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mustParse parses a scenario, with overrides as in --set, and fails the test on any problem.
func mustParse(t *testing.T, name string, source []byte, setArgs ...string) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario(name, source, parse.Options{Overrides: toOverrides(setArgs)})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

// toOverrides converts settings of the form "path=value".
func toOverrides(settings []string) (all []scenario.Override) {
	for _, setting := range settings {
		path, value, _ := strings.Cut(setting, "=")
		all = append(all, scenario.Override{Path: path, Value: value})
	}
	return all
}

func simulateWithModel(t *testing.T, spec *scenario.Spec, model string, cache *models.Cache) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1, Cache: cache})
	if err != nil {
		t.Fatal(err)
	}
	return set
}
