package generate

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// A schema is the subset of a JSON Schema that defines the valid keys and values.
type schema struct {
	Description string             `json:"description"`
	Enum        []string           `json:"enum"`
	Properties  map[string]*schema `json:"properties"`
	Items       *schema            `json:"items"`
	Additional  *schema            `json:"additionalProperties"`
	AnyOf       []*schema          `json:"anyOf"`
}

// UnmarshalJSON also accepts `false`, which JSON Schema allows in place of a schema.
func (s *schema) UnmarshalJSON(text []byte) error {
	type fields schema
	if string(text) == "false" {
		return nil
	}
	return json.Unmarshal(text, (*fields)(s))
}

// A vocabulary holds the keys and enum values of the scenario language. A path joins keys with dots
// and omits list indexes and the names of services and clusters, as in "consumers.processing.time".
type vocabulary struct {
	keys    map[string]bool
	enums   map[string][]string // enum values, keyed by path
	aliases map[string][]string // keyed by path: the key's own name, then its aliases
}

// add records the keys and values below path.
func (v *vocabulary) add(path string, s *schema) {
	if s == nil || path == "clusters" { // each entry of clusters has the same keys as cluster
		return
	}
	if len(s.Enum) > 0 {
		v.enums[path] = s.Enum
	}
	for _, nested := range append([]*schema{s.Items, s.Additional}, s.AnyOf...) {
		v.add(path, nested)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		v.keys[joinPath(path, key)] = true
		original := originalName(key, s.Properties)
		if original == key {
			v.add(joinPath(path, key), s.Properties[key])
			continue
		}
		originalPath := joinPath(path, original)
		if v.aliases[originalPath] == nil {
			v.aliases[originalPath] = []string{original}
		}
		v.aliases[originalPath] = append(v.aliases[originalPath], key)
	}
}

// originalName returns the key that key is an alias of, or key itself.
func originalName(key string, siblings map[string]*schema) string {
	if original, isAlias := strings.CutPrefix(siblings[key].Description, "another name for "); isAlias {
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
