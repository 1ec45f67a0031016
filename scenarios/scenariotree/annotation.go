package scenariotree

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An Annotation is the data that the parser attaches to a node. It is stored by value, so a copy of a
// node has its own annotation.
type Annotation struct {
	OverriddenCopies []OverriddenCopy   // copies of a list entry with count: that --set has changed individually
	ExtraSettings    []scenario.Setting // Kafka settings of a config: map that the simulation does not use directly
	Replaced         *yamltree.Node     // the value that this one replaced, if it comes from an override
}

// AnnotationOf returns a copy of the annotation of a node.
func AnnotationOf(n *yamltree.Node) Annotation {
	a, _ := n.Annotation.(Annotation) // Most nodes have none.
	return a
}

// AddExtraSetting records a setting of a config: map that the simulation does not use directly.
func AddExtraSetting(config *yamltree.Node, setting scenario.Setting) {
	a := AnnotationOf(config)
	a.ExtraSettings = append(a.ExtraSettings, setting)
	config.Annotation = a
}

// An OverriddenCopy is one copy of a list entry repeated with count:, after a --set override has
// changed that copy alone.
type OverriddenCopy struct {
	Number int
	Entry  *yamltree.Node
}

// SetOverriddenCopies replaces the overridden copies of a repeated list entry.
func SetOverriddenCopies(entry *yamltree.Node, copies []OverriddenCopy) {
	a := AnnotationOf(entry)
	a.OverriddenCopies = copies
	entry.Annotation = a
}

// Clone returns a deep copy of n without its overridden copies.
func Clone(n *yamltree.Node) *yamltree.Node {
	return n.Transformed(func(clone *yamltree.Node) { SetOverriddenCopies(clone, nil) })
}

// NumberWildcard is the character in a name pattern, such as events-*, that is replaced by the
// number of each copy.
const NumberWildcard = "*"

// NameOfCopy returns a name pattern with its * replaced by k.
func NameOfCopy(name string, k int) string {
	return strings.Replace(name, NumberWildcard, strconv.Itoa(k), 1)
}
