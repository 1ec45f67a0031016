package parse

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// loadYAML reads source into nodes. Where it reports problems there may be no
// tree. All nodes of an override's value stand at the override's place.
func loadYAML(r *reader, source []byte, at place) *node {
	root, problems := yamltree.Read(source, diag.IsSecret(string(yamltree.Plain(source))))
	r.misread(problems, at)
	if root == nil {
		return nil
	}
	return nodeOf(root, at)
}

// misread reports what is wrong with the text itself.
func (r *reader) misread(problems []yamltree.Problem, at place) {
	for _, p := range problems {
		r.problem(at.or(p.Place), "%s", p.Message)
	}
}

// or is p if that is an override's, else a place in the file.
func (p place) or(within yamltree.Place) place {
	if p.override != "" {
		return p
	}
	return place{line: within.Line, column: within.Column}
}

func nodeOf(from *yamltree.Node, at place) *node {
	n := &node{kind: from.Kind, at: at.or(from.Place), text: from.Text, quoted: from.Quoted}
	for _, item := range from.Items {
		n.items = append(n.items, nodeOf(item, at))
	}
	for _, e := range from.Entries {
		n.entries = append(n.entries, entry{key: e.Key, at: at.or(e.Place), value: nodeOf(e.Value, at)})
	}
	return n
}

// The kinds of nodes.
const (
	emptyNode  = yamltree.Empty
	scalarNode = yamltree.Scalar
	listNode   = yamltree.List
	mapNode    = yamltree.Map
)

// A node is a value of a file or of an override, with its place. Text is as
// written, without quotes.
type node struct {
	kind    yamltree.Kind
	at      place
	text    string
	quoted  bool // 'text' or "text" or a block of text: never a number or a flag
	items   []*node
	entries []entry
	own     []ownCopy          // of an entry with a count: those that overrides have changed
	used    bool               // somebody asked for it: the rest of a manifest is not kept
	others  []scenario.Setting // of a config: what it says beside the settings that the models use
}

// An entry is a key of a map and its value.
type entry struct {
	key   string
	at    place
	value *node
}

// A place is where something was written: in the file, or in an override.
type place struct {
	line, column int    // from 1; line is -n in the n-th override
	override     string // the override's path; "" in the file
	within       string // the place in another file, which the scenario names here
	by           string // the framework that gives it by itself; "": it was written
	alike        bool   // it stands for several entries, whose common problems are one
}

// get returns the value of a key, nil without one.
func (n *node) get(key string) *node {
	for _, e := range n.entries {
		if e.key == key {
			e.value.used = true
			return e.value
		}
	}
	return nil
}

// noun says what kind of value a node is.
func (n *node) noun() string {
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
	panic("scenarios: a node without a kind")
}

// where says in words where a place is.
func (p place) where() string {
	if p.override != "" {
		return "in --set " + p.override
	}
	return "in line " + strconv.Itoa(p.line)
}
