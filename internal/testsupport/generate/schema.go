package generate

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// A jsonSchema is the subset of a JSON Schema that defines the valid keys and values.
type jsonSchema struct {
	Description string                 `json:"description"`
	Enum        []string               `json:"enum"`
	Properties  map[string]*jsonSchema `json:"properties"`
	Items       *jsonSchema            `json:"items"`
	Additional  *jsonSchema            `json:"additionalProperties"`
	AnyOf       []*jsonSchema          `json:"anyOf"`
}

// UnmarshalJSON also accepts `false`, which JSON Schema allows in place of a schema.
func (s *jsonSchema) UnmarshalJSON(text []byte) error {
	type fields jsonSchema
	if string(text) == "false" {
		return nil
	}
	return json.Unmarshal(text, (*fields)(s))
}

// A schemaVocabulary holds the keys and enum values of the scenario language. A path joins keys with dots
// and omits list indexes and the names of services and clusters, as in "consumers.processing.time".
type schemaVocabulary struct {
	keyPaths         map[string]bool
	enumValuesByPath map[string][]string // valid values of each enum key, by the key's dotted path
	keyAliasesByPath map[string][]string // all spellings of a key, canonical name first, keyed by the key's path
}

// addFromSchema adds the keys, aliases and enum values that schema s defines at and below path.
func (v *schemaVocabulary) addFromSchema(path string, s *jsonSchema) {
	if s == nil || path == "clusters" { // Skip "clusters", because each of its entries has the same keys as "cluster".
		return
	}
	if len(s.Enum) > 0 {
		v.enumValuesByPath[path] = s.Enum
	}
	for _, nested := range append([]*jsonSchema{s.Items, s.Additional}, s.AnyOf...) {
		v.addFromSchema(path, nested)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		v.keyPaths[joinPath(path, key)] = true
		original := canonicalKeyName(key, s.Properties)
		if original == key {
			v.addFromSchema(joinPath(path, key), s.Properties[key])
			continue
		}
		originalPath := joinPath(path, original)
		if v.keyAliasesByPath[originalPath] == nil {
			v.keyAliasesByPath[originalPath] = []string{original}
		}
		v.keyAliasesByPath[originalPath] = append(v.keyAliasesByPath[originalPath], key)
	}
}

// canonicalKeyName returns the key that key is an alias of, or key itself.
func canonicalKeyName(key string, siblings map[string]*jsonSchema) string {
	if original, isAlias := strings.CutPrefix(siblings[key].Description, parse.AliasDescriptionPrefix); isAlias {
		return original
	}
	for sibling := range siblings {
		if strings.Contains(sibling, "_") && strings.ReplaceAll(sibling, "_", "") == strings.ToLower(key) {
			return sibling
		}
	}
	return key
}

func joinPath(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}
