package parse

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addableListKeys returns the top-level lists that another file can add to a scenario.
func addableListKeys() []string { return []string{"topics", "producers", "consumers", "users"} }

// mergeAddedFile appends the topics, clients and users of another file to the scenario. Other
// scenario keys in that file are ignored.
func (r *parser) mergeAddedFile(root *node, added *scenario.File) {
	inner := &parser{fileName: added.Name}
	extra := loadYAML(inner, []byte(added.Text), position{})
	r.problems = append(r.problems, inner.problems...)
	if extra == nil {
		return
	}
	extra.markFromFile(added.Name)
	addedAny := false
	for _, e := range extra.entries {
		switch existing := root.get(e.key); {
		case !slices.Contains(addableListKeys(), e.key):
			if !slices.ContainsFunc(scenarioSchema(&rawScenario{}).fields, func(f mapField) bool { return f.key == e.key }) {
				r.errorf(e.pos, "%s", kafkaconfig.UnknownKeyMessage("key "+quantity.Quote(e.key), e.key, addableListKeys()))
			}
		case e.value.kind != listNode:
			r.errorf(e.pos, "%s is %s; it must be a list, as in a scenario", e.key, e.value.describe())
		case existing == nil:
			root.entries, addedAny = append(root.entries, e), true
		default:
			existing.kind, existing.items, addedAny = listNode, append(existing.items, e.value.items...), true
		}
	}
	if !addedAny && len(r.problems) == 0 {
		r.errorf(extra.pos, "the file contains nothing to add; list topics, producers or consumers as in a scenario")
	}
}

// markFromFile marks n and all its descendants as coming from the named file instead of the
// scenario.
func (n *node) markFromFile(name string) {
	relocate := func(pos position) position {
		return position{importedFrom: fmt.Sprintf("%s:%d:%d", name, pos.line, pos.column)}
	}
	n.pos = relocate(n.pos)
	for _, item := range n.items {
		item.markFromFile(name)
	}
	for i := range n.entries {
		n.entries[i].pos = relocate(n.entries[i].pos)
		n.entries[i].value.markFromFile(name)
	}
}
