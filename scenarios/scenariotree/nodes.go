// Package scenariotree has the operations on a scenario's YAML tree that both the parser and the
// importer need.
package scenariotree

import (
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Read parses YAML. Its problems do not quote a text that may contain secrets.
func Read(source []byte) (*yamltree.Node, []yamltree.Problem) {
	return yamltree.Read(source, diag.ContainsSecretSettingName(string(textfile.Normalize(source))))
}

// Describe returns a description of the node for messages, such as "a list".
func Describe(n *yamltree.Node) string {
	switch n.Kind {
	case yamltree.Empty:
		return "empty"
	case yamltree.Scalar:
		return quantity.Quote(n.Text)
	case yamltree.List:
		return "a list"
	case yamltree.Map:
		return "a map"
	}
	panic("scenariotree: a node without a kind")
}

// EntryName returns the value of a list entry's name or group key, or "".
func EntryName(n *yamltree.Node) string {
	for _, key := range []string{"name", "group"} {
		if v := n.Use(key); v != nil && v.Kind == yamltree.Scalar {
			return v.Text
		}
	}
	return ""
}

// ScalarEntry returns a key with a scalar value, both at pos.
func ScalarEntry(key, text string, pos yamltree.Position) yamltree.Entry {
	return yamltree.Entry{
		Key:      key,
		Position: pos,
		Value:    &yamltree.Node{Kind: yamltree.Scalar, Position: pos, Text: text},
	}
}

// AddEntry adds a key to the map n.
func AddEntry(n *yamltree.Node, key string, pos yamltree.Position, value *yamltree.Node) {
	n.Entries = append(n.Entries, yamltree.Entry{Key: key, Position: pos, Value: value})
}

// SetDefault adds a key with a scalar value to a map, unless the key is already present.
func SetDefault(n *yamltree.Node, key, text string, pos yamltree.Position) {
	if n.Use(key) == nil {
		n.Entries = append(n.Entries, ScalarEntry(key, text, pos))
	}
}

// ExpandShorthand replaces a scalar with a map that has it as the value of key.
func ExpandShorthand(n *yamltree.Node, key string) {
	if value := *n; value.Kind == yamltree.Scalar {
		*n = yamltree.Node{Kind: yamltree.Map, Position: value.Position}
		AddEntry(n, key, value.Position, &value)
	}
}

// IsOverriddenAfter reports whether n comes from an override that was applied after other was set.
// The i-th override has line -i. n may be nil.
func IsOverriddenAfter(n, other *yamltree.Node) bool {
	return n != nil && n.Line < min(0, other.Line)
}

// SettingOf converts a map entry with a scalar value to a Setting.
func SettingOf(e yamltree.Entry) scenario.Setting {
	return scenario.Setting{
		Name:           e.Key,
		Value:          e.Value.Text,
		Line:           e.Line,
		Column:         e.Column,
		ValueLine:      e.Value.Line,
		ValueColumn:    e.Value.Column,
		ImportLocation: e.ImportedFrom,
		DefaultSource:  e.DefaultOfFramework,
	}
}

// The limits of the keys that an import can set.
const (
	MaxBrokers     = 10_000 // in all clusters together
	MaxControllers = 15
	MaxClients     = 100_000 // instances per producer, or members per group
	MaxThreads     = 10_000
)
