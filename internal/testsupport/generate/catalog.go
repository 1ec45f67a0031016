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
	name      string
	yamlPatch yamlMapping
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
	// Files are the auxiliary files that the generated test scenarios import.
	Files []scenario.File

	baseScenario yamlMapping
	// possible values of each $variable, keyed by model (or "all") and then by variable name
	variableChoicesByModel map[string]map[string][]any
	features               []scenarioFeature
	// for each pair of feature indexes, whether the two features set some key to different values
	conflictsByFeaturePair map[[2]int]bool
	schemaKeysAndEnums     schemaVocabulary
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
	// Decode the whole file generically first, because YAML aliases refer to anchors under other top-level keys.
	var document any
	if err := yaml.Unmarshal(featuresYAML, &document); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	if err := json.Unmarshal([]byte(encodeJSONLine(document)), &file); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	c := &FeatureCatalog{
		baseScenario: file.Base, variableChoicesByModel: file.Variables,
		schemaKeysAndEnums: schemaVocabulary{
			keyPaths:         map[string]bool{},
			enumValuesByPath: map[string][]string{},
			keyAliasesByPath: map[string][]string{},
		},
	}
	c.schemaKeysAndEnums.addFromSchema("", &root)
	for _, name := range slices.Sorted(maps.Keys(file.Files)) {
		c.Files = append(c.Files, scenario.File{Name: name, Text: file.Files[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(file.Features)) {
		c.features = append(c.features, scenarioFeature{name, file.Features[name]})
	}
	for _, path := range slices.Sorted(maps.Keys(file.Enums)) {
		for _, value := range c.schemaKeysAndEnums.enumValuesByPath[path] {
			c.features = append(c.features, scenarioFeature{path + "=" + value, file.Enums[path].patchForValue(value)})
		}
	}
	c.setFeatures(c.features)
	return c, nil
}

// setFeatures replaces the features and finds the pairs that conflict.
func (c *FeatureCatalog) setFeatures(features []scenarioFeature) {
	c.features = features
	c.conflictsByFeaturePair = map[[2]int]bool{}
	for i, a := range features {
		for j, b := range features[:i] {
			c.conflictsByFeaturePair[sortedPair(i, j)] = patchesConflict(a.yamlPatch, b.yamlPatch)
		}
	}
}

func (e enumFeatureTemplate) patchForValue(value string) yamlMapping {
	replacements := []string{"$value", value}
	for name, byValue := range e.Variables {
		replacements = append(replacements, "$"+name, byValue[value])
	}
	var patch yamlMapping
	text := strings.NewReplacer(replacements...).Replace(encodeJSONLine(mergeMappings(e.Each, e.With[value])))
	if err := json.Unmarshal([]byte(text), &patch); err != nil {
		panic(err) // This is unreachable, because encodeJSONLine writes valid JSON.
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
		panic(err) // This is unreachable, because all values were decoded from YAML and can be encoded as JSON.
	}
	return strings.TrimSpace(text.String())
}
