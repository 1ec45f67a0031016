package parse

import (
	"strconv"

	"github.com/kafkasim/kafkasim/internal/formats/textfile"
	"github.com/kafkasim/kafkasim/internal/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Short names for the types of the YAML tree, which almost every function of this package uses.
type (
	node     = yamltree.Node
	mapEntry = yamltree.Entry
	position = yamltree.Position
)

func readYAML(source []byte) (*node, []yamltree.Problem) {
	return yamltree.Read(source, diag.ContainsSecretSettingName(string(textfile.Normalize(source))))
}

// loadYAML parses source into a tree of nodes. It may return nil if it reports problems. If pos
// belongs to an override, all nodes get that position.
func loadYAML(r *parser, source []byte, pos position) *node {
	root, problems := readYAML(source)
	r.reportSyntaxErrors(problems, pos)
	if pos.OverridePath != "" {
		root.UpdatePositions(func(p *position) { *p = pos })
	}
	return root
}

// reportSyntaxErrors reports the problems that the YAML parser found. If pos belongs to an override,
// they are reported at that position.
func (r *parser) reportSyntaxErrors(problems []yamltree.Problem, pos position) {
	for _, p := range problems {
		if pos.OverridePath != "" {
			p.Position = pos
		}
		r.errorf(p.Position, "%s", p.Message)
	}
}

// The kinds of YAML nodes.
const (
	emptyNode  = yamltree.Empty
	scalarNode = yamltree.Scalar
	listNode   = yamltree.List
	mapNode    = yamltree.Map
)

// An annotation is the data that the parser attaches to a node. It is stored by value, so a copy of a
// node has its own annotation.
type annotation struct {
	overriddenCopies []overriddenCopy   // copies of a list entry with count: that --set has changed individually
	extraSettings    []scenario.Setting // Kafka settings of a config: map that the simulation does not use directly
	replaced         *node              // the value that this one replaced, if it comes from an override
}

func annotationOf(n *node) annotation {
	a, _ := n.Annotation.(annotation) // Most nodes have none.
	return a
}

// addExtraSetting records a setting of a config: map that the simulation does not use directly.
func addExtraSetting(config *node, setting scenario.Setting) {
	a := annotationOf(config)
	a.extraSettings = append(a.extraSettings, setting)
	config.Annotation = a
}

func setOverriddenCopies(entry *node, copies []overriddenCopy) {
	a := annotationOf(entry)
	a.overriddenCopies = copies
	entry.Annotation = a
}

// describeNode returns a description of the node for messages, such as "a list".
func describeNode(n *node) string {
	switch n.Kind {
	case emptyNode:
		return "empty"
	case scalarNode:
		return quantity.Quote(n.Text)
	case listNode:
		return "a list"
	case mapNode:
		return "a map"
	}
	panic("parse: a node without a kind")
}

// describePosition returns the position as a phrase for messages, such as "in line 3".
func describePosition(p position) string {
	if p.OverridePath != "" {
		return "in --set " + p.OverridePath
	}
	return "on line " + strconv.Itoa(p.Line)
}
