package generate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A TestTarget is the simulation model or command for which test scenarios are generated.
type TestTarget struct {
	Model string // simulation model ("batch", "flow" or "years") whose sizes and times are taken from features.yaml
	// CheckSupported returns nil if the model or command can run a valid scenario, and otherwise
	// the reason why it cannot.
	CheckSupported func(*scenario.Spec) error
}

// A Scenario is a generated scenario file.
type Scenario struct {
	FeatureNames []string
	YAMLText     string
	// RejectionError explains why the parser or the tested model rejects the scenario. It is nil if
	// both accept it.
	RejectionError error

	yamlDocument yamlMapping
}

func (c *FeatureCatalog) scenarioWithFeatures(target TestTarget, seed uint64, features []int) Scenario {
	var s Scenario
	patch := yamlMapping{}
	for _, i := range features {
		s.FeatureNames = append(s.FeatureNames, c.features[i].name)
		patch = mergeMappings(patch, c.features[i].yamlPatch)
	}
	document := mergeMappings(c.baseScenario, patch)
	// Add random broker crashes, because the yearly model needs random faults.
	if target.Model == "years" && document["faults"] == nil {
		document["faults"] = yamlMapping{
			"crashes": yamlMapping{
				"process":  "exponential",
				"mtbf":     "$mtbf",
				"each":     "broker",
				"kind":     "broker_crash",
				"duration": "$outage",
			},
		}
	}
	r := templateResolver{c, target.Model, seed}
	s.yamlDocument, _ = r.resolve("", "", convertNamedMapsToLists(document)).(yamlMapping)
	if clusters, several := s.yamlDocument["clusters"].(yamlMapping); several {
		clusters["main"] = s.yamlDocument["cluster"]
		delete(s.yamlDocument, "cluster")
	}
	s.YAMLText = "# " + strings.Join(s.FeatureNames, "; ") + "\n" + formatScenarioYAML(s.yamlDocument)
	s.RejectionError = c.CheckScenario(target, s.YAMLText)
	return s
}

// CheckScenario returns why the parser or the target does not accept a scenario, or nil.
func (c *FeatureCatalog) CheckScenario(target TestTarget, text string) (rejection error) {
	defer func() { _ = recover() }() // Ignore panics here, because the test that later runs the scenario reports them.
	spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{ReadFile: parse.ReadFiles(c.Files)})
	if len(problems) > 0 {
		return errors.New(problems[0].Message)
	}
	return target.CheckSupported(spec)
}

// convertNamedMapsToLists converts topics, producers, faults and similar sections to lists.
// features.yaml writes them as maps keyed by name so that patches can be merged, but a scenario
// file needs lists.
func convertNamedMapsToLists(document yamlMapping) yamlMapping {
	listed := maps.Clone(document)
	for key, nameKey := range map[string]string{
		"topics": "name", "producers": "name", "consumers": "group", "requests": "name", "users": "name", "faults": "",
	} {
		entries, _ := document[key].(yamlMapping)
		var list []any
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			entry, _ := entries[name].(yamlMapping)
			defaults := yamlMapping{}
			if nameKey != "" && !strings.HasPrefix(name, "_") {
				defaults[nameKey] = name
			}
			if key == "faults" && entry["process"] == nil && entry["fleet"] == nil {
				defaults["at"] = "$at"
			}
			if document["clusters"] != nil && key != "requests" && key != "users" {
				defaults["cluster"] = "main"
			}
			list = append(list, mergeMappings(defaults, entry))
		}
		if list != nil {
			listed[key] = list
		}
	}
	return listed
}

// A templateResolver turns a merged feature template into a concrete scenario. It substitutes
// $variables, drops null values, and picks one spelling for each key that has aliases.
type templateResolver struct {
	*FeatureCatalog
	model string
	seed  uint64
}

// resolve returns a copy of the value at path with its $variables and key aliases resolved. Each
// random choice depends only on the seed, the path and the enclosing list entry. Adding a feature
// therefore does not change the choices made for other features.
func (r templateResolver) resolve(path, entry string, value any) any {
	switch value := value.(type) {
	case yamlMapping:
		resolved := yamlMapping{}
		for key, nested := range value {
			name := key
			below := joinPath(path, key)
			if names := r.schemaKeysAndEnums.keyAliasesByPath[below]; names != nil {
				name = names[r.seed%uint64(len(names))]
			}
			if nested != nil {
				resolved[name] = r.resolve(below, entry, nested)
			}
		}
		return resolved
	case []any:
		resolved := make([]any, len(value))
		for i, item := range value {
			resolved[i] = r.resolve(path, encodeJSONLine(item), item)
		}
		return resolved
	case string:
		if name, isVariable := strings.CutPrefix(value, "$"); isVariable {
			choices := slices.Concat(r.variableChoicesByModel["all"][name], r.variableChoicesByModel[r.model][name])
			return builder.Pick(builder.New(r.seed, path+entry, "variable"), choices...)
		}
	}
	return value
}

// formatScenarioYAML writes a document with one line for each key and each list item.
func formatScenarioYAML(document yamlMapping) string {
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(document)) {
		items, isList := document[key].([]any)
		if !isList {
			fmt.Fprintf(&text, "%s: %s\n", key, encodeJSONLine(document[key]))
			continue
		}
		fmt.Fprintf(&text, "%s:\n", key)
		for _, item := range items {
			fmt.Fprintf(&text, "  - %s\n", encodeJSONLine(item))
		}
	}
	return text.String()
}
