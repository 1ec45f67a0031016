package generate

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// A schema is the part of a JSON schema that says which keys and values exist.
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
	enums   map[string][]string // values by path
	aliases map[string][]string // by path: the key itself, then its other names
}

// add records the keys and values below path.
func (v *vocabulary) add(path string, s *schema) {
	if s == nil || path == "clusters" { // each of clusters has the keys of cluster
		return
	}
	if len(s.Enum) > 0 {
		v.enums[path] = s.Enum
	}
	for _, nested := range append([]*schema{s.Items, s.Additional}, s.AnyOf...) {
		v.add(path, nested)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		v.keys[join(path, key)] = true
		original := originalName(key, s.Properties)
		if original == key {
			v.add(join(path, key), s.Properties[key])
			continue
		}
		originalPath := join(path, original)
		if v.aliases[originalPath] == nil {
			v.aliases[originalPath] = []string{original}
		}
		v.aliases[originalPath] = append(v.aliases[originalPath], key)
	}
}

// originalName returns the key that key is another name for, or key itself.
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

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}
