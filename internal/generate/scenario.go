package generate

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Target is what scenarios are generated for, such as a model or a command.
type Target struct {
	Model string // "batch", "flow" or "years": selects the sizes and times in features.yaml
	// Accepts returns nil if the target accepts a valid scenario, and otherwise the reason for the
	// rejection.
	Accepts func(*scenario.Spec) error
}

// A Scenario is a generated scenario file.
type Scenario struct {
	Features []string
	Text     string
	// Rejection is why the parser or the target does not accept the scenario; nil if they do.
	Rejection error

	document object
}

// combine generates the scenario that has the features with the given indexes.
func (c *Catalog) combine(target Target, seed uint64, features []int) Scenario {
	var s Scenario
	patch := object{}
	for _, i := range features {
		s.Features = append(s.Features, c.features[i].name)
		patch = merge(patch, c.features[i].patch)
	}
	document := merge(c.base, patch)
	if target.Model == "years" && document["faults"] == nil { // the yearly model needs random faults
		document["faults"] = object{"crashes": object{"process": "exponential", "mtbf": "$mtbf", "each": "broker", "kind": "broker_crash", "duration": "$outage"}}
	}
	r := resolver{c, target.Model, seed}
	s.document, _ = r.resolve("", "", toLists(document)).(object)
	if clusters, several := s.document["clusters"].(object); several {
		clusters["main"] = s.document["cluster"]
		delete(s.document, "cluster")
	}
	s.Text = "# " + strings.Join(s.Features, "; ") + "\n" + format(s.document)
	s.Rejection = c.Check(target, s.Text)
	return s
}

// Check returns why the parser or the target does not accept a scenario, or nil.
func (c *Catalog) Check(target Target, text string) (rejection error) {
	defer func() { _ = recover() }() // a crash is not a rejection: the test that runs the scenario reports it
	spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{ReadFile: parse.ReadFiles(c.Files)})
	if len(problems) > 0 {
		return errors.New(problems[0].Message)
	}
	return target.Accepts(spec)
}

// toLists turns the maps by name of features.yaml into the lists of the scenario language.
func toLists(document object) object {
	listed := maps.Clone(document)
	for key, nameKey := range map[string]string{"topics": "name", "producers": "name", "consumers": "group", "requests": "name", "users": "name", "faults": ""} {
		entries, _ := document[key].(object)
		var list []any
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			entry, _ := entries[name].(object)
			defaults := object{}
			if nameKey != "" && !strings.HasPrefix(name, "_") {
				defaults[nameKey] = name
			}
			if key == "faults" && entry["process"] == nil && entry["fleet"] == nil {
				defaults["at"] = "$at"
			}
			if document["clusters"] != nil && key != "requests" && key != "users" {
				defaults["cluster"] = "main"
			}
			list = append(list, merge(defaults, entry))
		}
		if list != nil {
			listed[key] = list
		}
	}
	return listed
}

// A resolver replaces variables, drops nulls, and chooses among the names of each key.
type resolver struct {
	*Catalog
	model string
	seed  uint64
}

// resolve returns a copy of the value at a path. Choices depend on the seed, the path and the list
// entry that contains the value, so adding a feature does not change those of the others.
func (r resolver) resolve(path, entry string, value any) any {
	switch value := value.(type) {
	case object:
		resolved := object{}
		for key, nested := range value {
			name, below := key, joinPath(path, key)
			if names := r.vocabulary.aliases[below]; names != nil {
				name = names[r.seed%uint64(len(names))]
			}
			if nested != nil {
				resolved[name] = r.resolve(below, entry, nested)
			}
		}
		return resolved
	case []any:
		resolved := make([]any, len(value))
		for i, item := range value {
			resolved[i] = r.resolve(path, encode(item), item)
		}
		return resolved
	case string:
		if name, isVariable := strings.CutPrefix(value, "$"); isVariable {
			choices := slices.Concat(r.variables["all"][name], r.variables[r.model][name])
			random := rng.New(r.seed, path+entry, "variable")
			return choices[random.IntN(len(choices))]
		}
	}
	return value
}

// format writes a document with one line for each key and each list item.
func format(document object) string {
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(document)) {
		items, isList := document[key].([]any)
		if !isList {
			fmt.Fprintf(&text, "%s: %s\n", key, encode(document[key]))
			continue
		}
		fmt.Fprintf(&text, "%s:\n", key)
		for _, item := range items {
			fmt.Fprintf(&text, "  - %s\n", encode(item))
		}
	}
	return text.String()
}
