package parse

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// loadYAML parses source into a tree of nodes. It may return nil if it reports problems. If pos
// belongs to an override, all nodes get that position.
func loadYAML(r *parser, source []byte, pos position) *node {
	root, problems := yamltree.Read(source, diag.IsSecret(string(yamltree.NormalizeText(source))))
	r.reportSyntaxErrors(problems, pos)
	if root == nil {
		return nil
	}
	return convertNode(root, pos)
}

// reportSyntaxErrors reports the problems that the YAML parser found.
func (r *parser) reportSyntaxErrors(problems []yamltree.Problem, pos position) {
	for _, p := range problems {
		r.errorf(pos.orFilePosition(p.Position), "%s", p.Message)
	}
}

// orFilePosition returns p if p is the position of a --set override, and otherwise filePos.
func (p position) orFilePosition(filePos yamltree.Position) position {
	if p.overridePath != "" {
		return p
	}
	return position{line: filePos.Line, column: filePos.Column}
}

func convertNode(from *yamltree.Node, pos position) *node {
	n := &node{kind: from.Kind, pos: pos.orFilePosition(from.Position), text: from.Text, quoted: from.Quoted}
	for _, item := range from.Items {
		n.items = append(n.items, convertNode(item, pos))
	}
	for _, e := range from.Entries {
		n.entries = append(n.entries, mapEntry{key: e.Key, pos: pos.orFilePosition(e.Position), value: convertNode(e.Value, pos)})
	}
	return n
}

// The kinds of YAML nodes.
const (
	emptyNode  = yamltree.Empty
	scalarNode = yamltree.Scalar
	listNode   = yamltree.List
	mapNode    = yamltree.Map
)

// A node is a YAML value from a file or an override, with its position. Its text does not include
// quotes.
type node struct {
	kind             yamltree.Kind
	pos              position
	text             string
	quoted           bool // quoted or block text, which is never a number or a boolean
	items            []*node
	entries          []mapEntry
	overriddenCopies []overriddenCopy   // for a list entry repeated with count:, the copies that --set overrides have changed
	wasRead          bool               // whether the parser has read the value; unread parts of a manifest are not stored in the Spec
	extraSettings    []scenario.Setting // for a config: map, the settings that the models do not use directly
}

// A mapEntry is a key and its value in a YAML map.
type mapEntry struct {
	key   string
	pos   position
	value *node
}

// A position is where a value was written: in the scenario file, an imported file or an override.
type position struct {
	line, column       int    // 1-based; for the n-th --set override, line is -n
	overridePath       string // path of the override; "" for a position in a file
	importedFrom       string // "file:line" within an imported file; line and column then locate the scenario's reference to that file
	defaultOfFramework string // name of the framework, such as Spring Boot, whose default this value is; "" for an explicit value
	isInRepeatedEntry  bool   // inside a list entry repeated with count:, so a problem is reported once for all copies
}

// get returns the value of a key and marks it as used. It returns nil if the key is absent.
func (n *node) get(key string) *node {
	for _, e := range n.entries {
		if e.key == key {
			e.value.wasRead = true
			return e.value
		}
	}
	return nil
}

// describe returns a description of the node for messages, such as "a list".
func (n *node) describe() string {
	switch n.kind {
	case emptyNode:
		return "empty"
	case scalarNode:
		return quantity.Quote(n.text)
	case listNode:
		return "a list"
	case mapNode:
		return "a map"
	}
	panic("parse: a node without a kind")
}

// describe returns the position as a phrase for messages, such as "in line 3".
func (p position) describe() string {
	if p.overridePath != "" {
		return "in --set " + p.overridePath
	}
	return "in line " + strconv.Itoa(p.line)
}
