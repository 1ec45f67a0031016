package generate

import (
	_ "embed" // features.yaml
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

//go:embed features.yaml
var featuresYAML []byte

// A yamlMapping is a decoded YAML mapping. Mappings are shared between generated scenarios and must
// not be modified.
type yamlMapping = map[string]any

// A scenarioFeature is a named YAML patch that enables one feature or fault when it is merged into
// the base scenario.
type scenarioFeature struct {
	name  string
	patch yamlMapping
}

// An enumFeatureTemplate generates one scenario feature for each value of an enum in the scenario
// schema.
type enumFeatureTemplate struct {
	Each      yamlMapping
	With      map[string]yamlMapping
	Variables map[string]map[string]string // template substitutions, keyed by variable name and then by enum value
}

// A FeatureCatalog holds the features from which test scenarios are generated. It is safe for
// concurrent use.
type FeatureCatalog struct {
	// Files are the files that generated scenarios refer to.
	Files []scenario.File

	baseScenario           yamlMapping
	variableChoicesByModel map[string]map[string][]any // possible values of each $variable, keyed by model (or "all") and then by variable name
	features               []scenarioFeature
	conflictsByFeaturePair map[[2]int]bool // whether two features set a key to different values, keyed by their indexes
	vocabulary             schemaVocabulary
}

// NewFeatureCatalog reads features.yaml and expands it with the schema of the scenario language.
func NewFeatureCatalog() (*FeatureCatalog, error) {
	var root jsonSchema
	if err := json.Unmarshal(scenarios.Schema(), &root); err != nil {
		return nil, fmt.Errorf("schema: %w", err)
	}
	var file struct {
		Base      yamlMapping
		Variables map[string]map[string][]any
		Features  map[string]yamlMapping
		Enums     map[string]enumFeatureTemplate
		Files     map[string]string
	}
	var document any // decode into a generic value first, because YAML aliases refer to anchors in other top-level keys
	if err := yaml.Unmarshal(featuresYAML, &document); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	if err := json.Unmarshal([]byte(encodeJSONLine(document)), &file); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	c := &FeatureCatalog{
		baseScenario: file.Base, variableChoicesByModel: file.Variables,
		vocabulary: schemaVocabulary{keyPaths: map[string]bool{}, enumValuesByPath: map[string][]string{}, keyAliasesByPath: map[string][]string{}},
	}
	c.vocabulary.addFromSchema("", &root)
	for _, name := range slices.Sorted(maps.Keys(file.Files)) {
		c.Files = append(c.Files, scenario.File{Name: name, Text: file.Files[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(file.Features)) {
		c.features = append(c.features, scenarioFeature{name, file.Features[name]})
	}
	for _, path := range slices.Sorted(maps.Keys(file.Enums)) {
		for _, value := range c.vocabulary.enumValuesByPath[path] {
			c.features = append(c.features, scenarioFeature{path + "=" + value, file.Enums[path].patchForValue(value)})
		}
	}
	c.setFeatures(c.features)
	return c, nil
}

// setFeatures replaces the features and finds the pairs that conflict.
func (c *FeatureCatalog) setFeatures(features []scenarioFeature) {
	c.features, c.conflictsByFeaturePair = features, map[[2]int]bool{}
	for i, a := range features {
		for j, b := range features[:i] {
			c.conflictsByFeaturePair[sortedPair(i, j)] = patchesConflict(a.patch, b.patch)
		}
	}
}

// patchForValue returns the patch for one value of the enum.
func (e enumFeatureTemplate) patchForValue(value string) yamlMapping {
	replacements := []string{"$value", value}
	for name, byValue := range e.Variables {
		replacements = append(replacements, "$"+name, byValue[value])
	}
	var patch yamlMapping
	text := strings.NewReplacer(replacements...).Replace(encodeJSONLine(mergeMappings(e.Each, e.With[value])))
	if err := json.Unmarshal([]byte(text), &patch); err != nil {
		panic(err) // unreachable: encode writes valid JSON
	}
	return patch
}

// mergeMappings returns a copy of base with patch merged in recursively. The values of patch take
// precedence.
func mergeMappings(base, patch yamlMapping) yamlMapping {
	merged := yamlMapping{}
	maps.Copy(merged, base)
	for key, value := range patch {
		below, wasObject := merged[key].(yamlMapping)
		if nested, isObject := value.(yamlMapping); wasObject && isObject {
			value = mergeMappings(below, nested)
		}
		merged[key] = value
	}
	return merged
}

// patchesConflict reports whether two patches give some key different values.
func patchesConflict(a, b yamlMapping) bool {
	for key, first := range a {
		second, inBoth := b[key]
		x, firstIsObject := first.(yamlMapping)
		y, secondIsObject := second.(yamlMapping)
		if firstIsObject && secondIsObject {
			if patchesConflict(x, y) {
				return true
			}
		} else if inBoth && !reflect.DeepEqual(first, second) {
			return true
		}
	}
	return false
}

// encodeJSONLine writes a value as one line of JSON, which is also YAML.
func encodeJSONLine(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err) // unreachable: all values were read from YAML
	}
	return strings.TrimSpace(text.String())
}
