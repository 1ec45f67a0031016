package parse

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// Short names for the types of the YAML tree, which almost every function of this package uses.
type (
	node     = yamltree.Node
	mapEntry = yamltree.Entry
	position = yamltree.Position
)

// loadYAML parses source into a tree of nodes. It may return nil if it reports problems. If pos
// belongs to an override, all nodes get that position.
func loadYAML(r *parser, source []byte, pos position) *node {
	root, problems := scenariotree.Read(source)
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

// describePosition returns the position as a phrase for messages, such as "in line 3".
func describePosition(p position) string {
	if p.OverridePath != "" {
		return "in --set " + p.OverridePath
	}
	return "on line " + strconv.Itoa(p.Line)
}
