package configfile

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// An Expander replaces the placeholders of one syntax in a single pass.
type Expander struct {
	Pattern regex.Pattern // matches a placeholder
	// Lookup returns the value of a placeholder, given the submatches of Pattern. If ok is false,
	// the placeholder stays.
	Lookup func(match []string) (value Property, ok bool)
	// Budget is the number of bytes that may still be inserted, so that a long value which is used many times cannot
	// exhaust the memory. Once it is used up, a placeholder becomes ${NAME}, with the name of its value.
	Budget int
}

// Expand replaces the placeholders in a value. If the value is just one placeholder, it gets the location of
// the replacement.
func (e *Expander) Expand(p Property) Property {
	pattern := e.Pattern()
	whole := p.Value
	p.Value = pattern.ReplaceAllStringFunc(whole, func(match string) string {
		value, ok := e.Lookup(pattern.FindStringSubmatch(match))
		if !ok {
			return match
		}
		e.Budget -= len(value.Value)
		if e.Budget < 0 {
			return "${" + value.Name + "}"
		}
		if match == strings.TrimSpace(whole) && value.File != "" {
			p.Location = value.Location
		}
		return value.Value
	})
	return p
}

// ExpandText replaces the placeholders in a text.
func (e *Expander) ExpandText(text string) string { return e.Expand(Property{Value: text}).Value }

// ExpandTree returns a copy of a tree in which each scalar is expanded.
func (e *Expander) ExpandTree(root *yamltree.Node) *yamltree.Node {
	return root.Transformed(func(n *yamltree.Node) {
		p := e.Expand(Property{Value: n.Text})
		n.Text = p.Value
		if p.File != "" {
			n.File = p.File
			n.Line = p.Line
			n.IsBlock = false
		}
	})
}
