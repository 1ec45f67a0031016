package rewrite

import (
	"errors"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// Format returns a scenario's tree as text, with a line for each top-level key or entry of its list.
func Format(root *yamltree.Node) (string, error) { return encodeMap(&yaml.Node{}, root) }

// format returns text changed to contain the tree want. It replaces only the top-level keys that differ, unless the
// text is JSON or is in braces. Comments come from the YAML library's tree, because a yamltree.Node has none.
func format(text string, want *yamltree.Node) (string, error) {
	text = textfile.NormalizeLines(text)
	old := decode(text)
	if old.Kind != yaml.MappingNode || old.Style == yaml.FlowStyle {
		return encodeMap(old, want)
	}
	for pair := range slices.Chunk(old.Content, 2) {
		if want.Get(pair[0].Value) == nil {
			before, _, after := cutSection(text, pair[0].Value)
			text = before + after
		}
	}
	for _, e := range want.Entries {
		if _, value := findEntry(old, e.Key); !isEqual(value, e.Value) {
			_, current, _ := cutSection(text, e.Key)
			section, err := encodeMap(decode(current), yamltree.NewMap(e.Position, e))
			if err != nil {
				return "", err
			}
			text = SetSection(text, section)
		}
	}
	return text, nil
}

// encodeMap returns want as YAML without braces around it, and with the comments of old.
func encodeMap(old *yaml.Node, want *yamltree.Node) (string, error) {
	root := merge(old, want)
	root.Style = 0
	return Encode(root)
}

// merge returns a node with the content of want, and the comments and style of old.
func merge(old *yaml.Node, want *yamltree.Node) *yaml.Node {
	if isEqual(old, want) {
		return old
	}
	n := &yaml.Node{
		Kind: yaml.ScalarNode, HeadComment: old.HeadComment, LineComment: old.LineComment, FootComment: old.FootComment,
	}
	switch want.Kind {
	case yamltree.Empty:
		n.Value = "null"
	case yamltree.Scalar:
		n.Value = want.Text
		if want.Quoted {
			n.Style = yaml.DoubleQuotedStyle
		}
	case yamltree.List:
		n.Kind = yaml.SequenceNode
		n.Content = mergeItems(old, want.Items)
		if len(want.Items) == 0 || want.Items[0].Kind != yamltree.Map {
			n.Style = yaml.FlowStyle
		}
	case yamltree.Map:
		n.Kind = yaml.MappingNode
		n.Style = yaml.FlowStyle
		for _, e := range want.Entries {
			key, value := findEntry(old, e.Key)
			n.Content = append(n.Content, key, merge(value, e.Value))
		}
	}
	// gets a line per map
	isGrowingList := want.Kind == yamltree.List && len(n.Content) > len(old.Content) && old.LineComment == ""
	if old.Kind == n.Kind && !isGrowingList && len(old.Content) > 0 && len(n.Content) > 0 {
		n.Style = old.Style
	}
	return n
}

// mergeItems pairs list items by position, or by content if items were added or removed.
func mergeItems(old *yaml.Node, items []*yamltree.Node) (merged []*yaml.Node) {
	for i, item := range items {
		if len(old.Content) != len(items) {
			i = slices.IndexFunc(old.Content, func(n *yaml.Node) bool { return isEqual(n, item) })
		}
		previous := &yaml.Node{}
		if i >= 0 {
			previous = old.Content[i]
		}
		merged = append(merged, merge(previous, item))
	}
	return merged
}

// findEntry returns an entry of a map, or new nodes if it has no such key.
func findEntry(n *yaml.Node, name string) (key, value *yaml.Node) {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == name {
			return n.Content[i], n.Content[i+1]
		}
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: name}, &yaml.Node{}
}

func isEqual(n *yaml.Node, want *yamltree.Node) bool {
	switch want.Kind {
	case yamltree.Scalar:
		return n.Kind == yaml.ScalarNode && n.Value == want.Text
	case yamltree.List:
		return n.Kind == yaml.SequenceNode && slices.EqualFunc(n.Content, want.Items, isEqual)
	case yamltree.Map:
		return n.Kind == yaml.MappingNode && len(n.Content) == 2*len(want.Entries) &&
			!slices.ContainsFunc(want.Entries, func(e yamltree.Entry) bool {
				_, value := findEntry(n, e.Key)
				return !isEqual(value, e.Value)
			})
	case yamltree.Empty:
	}
	return n.Tag == "!!null"
}

// decode returns the root of a YAML document, or a zero node if it is empty or invalid.
func decode(text string) *yaml.Node {
	var document yaml.Node
	if yaml.Unmarshal([]byte(text), &document) != nil || len(document.Content) == 0 {
		return &yaml.Node{}
	}
	return document.Content[0]
}

// Encode returns a value as YAML, indented by 2.
func Encode(n any) (string, error) {
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(n), encoder.Close())
	return out.String(), err
}
