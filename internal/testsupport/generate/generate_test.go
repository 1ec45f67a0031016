package generate

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/shrink"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

func newCatalog(t *testing.T) *FeatureCatalog {
	t.Helper()
	c, err := NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func targetForModel(model string) TestTarget {
	return TestTarget{model, func(spec *scenario.Spec) error {
		_, err := models.ChooseModel(spec, model)
		return err
	}}
}

// collectKeysAndValues records the keys and values of a document in seen, as "path" and
// "path=value".
func collectKeysAndValues(seen map[string]bool, path string, value any) {
	switch value := value.(type) {
	case yamlMapping:
		for key, nested := range value {
			seen[joinPath(path, key)] = true
			if entries, byName := nested.(yamlMapping); byName && path == "" && key == "services" {
				nested = slices.Collect(maps.Values(entries))
			}
			collectKeysAndValues(seen, joinPath(path, key), nested)
		}
	case []any:
		for _, item := range value {
			collectKeysAndValues(seen, path, item)
		}
	default:
		seen[fmt.Sprintf("%s=%v", path, value)] = true
	}
}

func TestEveryKeyAndEnumValueIsGenerated(t *testing.T) {
	t.Parallel()
	c := newCatalog(t)
	seen := map[string]bool{}
	for i, f := range c.features {
		// Three seeds cover every alias of a YAML key, because no key has more than three spellings.
		for seed := range uint64(3) {
			s := c.scenarioWithFeatures(targetForModel("batch"), seed, []int{i})
			_, problems := parse.Scenario(f.name, []byte(s.YAMLText), parse.Options{ReadFile: parse.ReadFiles(c.Files)})
			if len(problems) > 0 {
				t.Errorf("the feature %q is not valid: %s", f.name, problems[0].Message)
				break
			}
			collectKeysAndValues(seen, "", s.yamlDocument)
		}
	}
	wanted := slices.Collect(maps.Keys(c.schemaKeysAndEnums.keyPaths))
	for path, values := range c.schemaKeysAndEnums.enumValuesByPath {
		for _, value := range values {
			wanted = append(wanted, path+"="+value)
		}
	}
	if !slices.Contains(wanted, "faults.kind=broker_crash") || !slices.Contains(wanted, "services.time.p99") {
		t.Fatalf("the schema was not read correctly: %v", wanted)
	}
	for _, name := range slices.Sorted(slices.Values(wanted)) {
		if !seen[name] {
			t.Errorf("%s is never generated; add it to features.yaml", name)
		}
	}
}

// Users forget keys, or remove entries that other entries refer to. The parser must handle such
// files without panicking.
func TestRemovingAnyKeyDoesNotCrashTheParser(t *testing.T) {
	t.Parallel()
	c := newCatalog(t)
	indexes := make([]int, len(c.features))
	for i := range indexes {
		indexes[i] = i
	}
	for _, i := range effort.Sample(20, indexes) {
		// Always return false, so that MinimizeYAML tries removing each key once.
		shrink.MinimizeYAML(c.scenarioWithFeatures(targetForModel("batch"), 0, []int{i}).YAMLText,
			func(text string) bool {
				if err := bug.Catch(func() error {
					parse.Scenario("generated.yaml", []byte(text), parse.Options{ReadFile: parse.ReadFiles(c.Files)})
					return nil
				}); err != nil {
					t.Errorf("%s\n%v", text, err)
				}
				return false
			})
	}
}

func TestPairwiseScenariosCoverEveryFeaturePair(t *testing.T) {
	t.Parallel()
	c := newCatalog(t)
	var sample []scenarioFeature // The cost grows with the square of their number.
	for i := 0; i < len(c.features); i += 12 {
		sample = append(sample, c.features[i])
	}
	c.setFeatures(sample)

	for _, model := range []string{"batch", "flow", "years"} {
		together := map[[2]string]bool{}
		rejectedAlone := map[string]bool{}
		accepted := 0
		rejected := 0
		for s := range c.PairwiseScenarios(targetForModel(model)) {
			if s.RejectionError == nil {
				accepted++
			} else {
				rejected++
				if len(s.FeatureNames) > 2 {
					t.Errorf("%s: a rejected scenario hides other pairs: %v", model, s.FeatureNames)
				}
			}
			rejectedAlone[s.FeatureNames[0]] = rejectedAlone[s.FeatureNames[0]] || len(s.FeatureNames) == 1
			for _, a := range s.FeatureNames {
				for _, b := range s.FeatureNames {
					together[[2]string{a, b}] = true
				}
			}
		}
		for i, a := range c.features {
			for _, b := range c.features[:i] {
				if !together[[2]string{a.name, b.name}] && !rejectedAlone[a.name] && !rejectedAlone[b.name] &&
					!patchesConflict(a.yamlPatch, b.yamlPatch) {
					t.Errorf("%s: %q and %q are never combined", model, a.name, b.name)
				}
			}
		}
		t.Logf("%s: %d features, %d accepted and %d rejected scenarios", model, len(c.features), accepted, rejected)
	}
}
