package parse

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// addableListKeys lists the top-level lists that another file can add to a scenario.
var addableListKeys = []string{"topics", "producers", "consumers", "users"}

// mergeAddedFile appends the topics, clients and users of another file to the scenario. Other
// scenario keys in that file are ignored.
func (r *parser) mergeAddedFile(root *node, added *scenario.File) {
	inner := newParser(added.Name, Options{}, "")
	extra := loadYAML(inner, []byte(added.Text), position{})
	r.problems = append(r.problems, inner.problems...)
	if extra == nil {
		return
	}
	markFromFile(extra, added.Name)
	addedAny := false
	for _, e := range extra.Entries {
		switch existing := root.Use(e.Key); {
		case !slices.Contains(addableListKeys, e.Key):
			if !slices.Contains(scenarioSchema(&rawScenario{}).keyNames(), e.Key) {
				r.errorf(e.Position, "%s",
					kafkaconfig.UnknownKeyMessage("key "+quantity.Quote(e.Key), e.Key, addableListKeys))
			}
		case e.Value.Kind != listNode:
			r.errorf(e.Position, "%s is %s; it must be a list, as in a scenario", e.Key, scenariotree.Describe(e.Value))
		case existing == nil:
			root.Entries = append(root.Entries, e)
			addedAny = true
		default:
			existing.Kind = listNode
			existing.Items = append(existing.Items, e.Value.Items...)
			addedAny = true
		}
	}
	if !addedAny && len(r.problems) == 0 {
		r.errorf(extra.Position,
			"the file contains nothing to add; list topics, producers or consumers as in a scenario")
	}
}

// markFromFile marks n and all its descendants as coming from the named file instead of the
// scenario.
func markFromFile(n *node, name string) {
	n.UpdatePositions(func(p *position) {
		*p = position{ImportedFrom: fmt.Sprintf("%s:%d:%d", name, p.Line, p.Column)}
	})
}
