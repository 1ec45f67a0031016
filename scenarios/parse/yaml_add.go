package parse

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addedLists are what another file can add to a scenario.
func addedLists() []string { return []string{"topics", "producers", "consumers", "users"} }

// add appends the topics and clients of another file to those of a scenario. The rest of a whole scenario is left out.
func (r *reader) add(root *node, added *scenario.File) {
	inner := &reader{file: added.Name}
	more := loadYAML(inner, []byte(added.Text), place{})
	r.problems = append(r.problems, inner.problems...)
	if more == nil {
		return
	}
	more.placeIn(added.Name)
	some := false
	for _, e := range more.entries {
		switch own := root.get(e.key); {
		case !slices.Contains(addedLists(), e.key):
			if !slices.ContainsFunc(scenarioShape(&fileScenario{}).fields, func(f field) bool { return f.key == e.key }) {
				r.problem(e.at, "%s", kafkaconfig.UnknownKeyMessage("key "+quantity.Quote(e.key), e.key, addedLists()))
			}
		case e.value.kind != listNode:
			r.problem(e.at, "%s is %s; it must be a list, as in a scenario", e.key, e.value.noun())
		case own == nil:
			root.entries, some = append(root.entries, e), true
		default:
			own.kind, own.items, some = listNode, append(own.items, e.value.items...), true
		}
	}
	if !some && len(r.problems) == 0 {
		r.problem(more.at, "there is nothing to add; write topics, producers or consumers as in a scenario")
	}
}

// placeIn says of all values that they stand in another file than the scenario.
func (n *node) placeIn(name string) {
	within := func(at place) place { return place{within: fmt.Sprintf("%s:%d:%d", name, at.line, at.column)} }
	n.at = within(n.at)
	for _, item := range n.items {
		item.placeIn(name)
	}
	for i := range n.entries {
		n.entries[i].at = within(n.entries[i].at)
		n.entries[i].value.placeIn(name)
	}
}
