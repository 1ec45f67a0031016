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
var featuresFile []byte

// An object is a YAML mapping. Objects are shared between scenarios and never modified.
type object = map[string]any

// A feature is a named part of a scenario.
type feature struct {
	name  string
	patch object
}

// An enumTemplate generates one feature for each value of an enum.
type enumTemplate struct {
	Each      object
	With      map[string]object
	Variables map[string]map[string]string // keyed by variable name, then by enum value
}

// A Catalog holds the features that scenarios are combined from. It is safe for concurrent use.
type Catalog struct {
	// Files are the files that generated scenarios refer to.
	Files []scenario.File

	base        object
	variables   map[string]map[string][]any // keyed by model or "all", then by variable name
	features    []feature
	conflicting map[[2]int]bool // pairs of indexes into features
	vocabulary  vocabulary
}

// NewCatalog reads features.yaml and expands it with the schema of the scenario language.
func NewCatalog() (*Catalog, error) {
	var root schema
	if err := json.Unmarshal(scenarios.Schema(), &root); err != nil {
		return nil, fmt.Errorf("schema: %w", err)
	}
	var file struct {
		Base      object
		Variables map[string]map[string][]any
		Features  map[string]object
		Enums     map[string]enumTemplate
		Files     map[string]string
	}
	var document any // decoded in two steps, because aliases cross the fields of the struct
	if err := yaml.Unmarshal(featuresFile, &document); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	if err := json.Unmarshal([]byte(encode(document)), &file); err != nil {
		return nil, fmt.Errorf("features.yaml: %w", err)
	}
	c := &Catalog{
		base: file.Base, variables: file.Variables,
		vocabulary: vocabulary{keys: map[string]bool{}, enums: map[string][]string{}, aliases: map[string][]string{}},
	}
	c.vocabulary.add("", &root)
	for _, name := range slices.Sorted(maps.Keys(file.Files)) {
		c.Files = append(c.Files, scenario.File{Name: name, Text: file.Files[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(file.Features)) {
		c.features = append(c.features, feature{name, file.Features[name]})
	}
	for _, path := range slices.Sorted(maps.Keys(file.Enums)) {
		for _, value := range c.vocabulary.enums[path] {
			c.features = append(c.features, feature{path + "=" + value, file.Enums[path].expand(value)})
		}
	}
	c.setFeatures(c.features)
	return c, nil
}

// setFeatures replaces the features and finds the pairs that conflict.
func (c *Catalog) setFeatures(features []feature) {
	c.features, c.conflicting = features, map[[2]int]bool{}
	for i, a := range features {
		for j, b := range features[:i] {
			c.conflicting[pairOf(i, j)] = conflicts(a.patch, b.patch)
		}
	}
}

// expand returns the patch for one value of the enum.
func (e enumTemplate) expand(value string) object {
	replacements := []string{"$value", value}
	for name, byValue := range e.Variables {
		replacements = append(replacements, "$"+name, byValue[value])
	}
	var patch object
	text := strings.NewReplacer(replacements...).Replace(encode(merge(e.Each, e.With[value])))
	if err := json.Unmarshal([]byte(text), &patch); err != nil {
		panic(err) // unreachable: encode writes valid JSON
	}
	return patch
}

// merge returns base with the values of patch in place of its own.
func merge(base, patch object) object {
	merged := object{}
	maps.Copy(merged, base)
	for key, value := range patch {
		below, wasObject := merged[key].(object)
		if nested, isObject := value.(object); wasObject && isObject {
			value = merge(below, nested)
		}
		merged[key] = value
	}
	return merged
}

// conflicts reports whether two patches give some key different values.
func conflicts(a, b object) bool {
	for key, first := range a {
		second, inBoth := b[key]
		x, firstIsObject := first.(object)
		y, secondIsObject := second.(object)
		if firstIsObject && secondIsObject {
			if conflicts(x, y) {
				return true
			}
		} else if inBoth && !reflect.DeepEqual(first, second) {
			return true
		}
	}
	return false
}

// encode writes a value as one line of JSON, which is also YAML.
func encode(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		panic(err) // unreachable: all values were read from YAML
	}
	return strings.TrimSpace(text.String())
}
