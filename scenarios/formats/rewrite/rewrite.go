// Package rewrite changes the text of a scenario file, and leaves the top-level keys that do not change as
// they are. It has two styles. Set, AddFault and Remove format a changed key as YAML and keep its comments,
// for text that a user goes on editing. SetInPlace and the other functions of in_place.go replace single
// scalars, or write a whole key with one line of JSON per list item, for the scenario of a planned cluster.
package rewrite

import (
	"errors"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Set writes overrides into a scenario. The new text has the same hash as the old text with --set.
// Set returns an error if the overrides make the scenario invalid.
func Set(text string, overrides []scenario.Override, read parse.ReadFile) (string, error) {
	options := parse.Options{Overrides: overrides, ReadFile: read}
	want, problems := parse.Scenario("", []byte(text), options)
	if len(problems) > 0 {
		return "", errors.New(problems[0].Message)
	}
	root, err := readTree(text, options)
	if err != nil {
		return "", err
	}
	if text, err = format(text, root); err != nil {
		return "", err
	}
	got, _ := parse.Scenario("", []byte(text), parse.Options{ReadFile: read})
	if got == nil || got.SHA256 != want.SHA256 {
		return "", errors.New("this change cannot be written into the file automatically; edit the YAML, " +
			"or pass it to kafkasim run with --set")
	}
	return text, nil
}

// A Fault holds the values of a fault's keys as they are written. Empty values are omitted.
type Fault struct{ At, Kind, Target, Cluster, Duration string }

// AddFault appends a fault to a scenario. It does not validate the fault.
func AddFault(text string, f Fault) (string, error) {
	root, err := readTree(text, parse.Options{})
	if err != nil {
		return "", err
	}
	item := &yamltree.Node{Kind: yamltree.Map}
	for _, pair := range [][2]string{
		{"at", f.At}, {"kind", f.Kind}, {"target", f.Target}, {"cluster", f.Cluster}, {"duration", f.Duration},
	} {
		if pair[1] != "" {
			item.Entries = append(item.Entries, yamltree.Entry{
				Key: pair[0], Value: &yamltree.Node{Kind: yamltree.Scalar, Text: pair[1]},
			})
		}
	}
	faults := root.Get("faults")
	if faults == nil {
		faults = &yamltree.Node{}
		root.Entries = append(root.Entries, yamltree.Entry{Key: "faults", Value: faults})
	}
	*faults = yamltree.Node{Kind: yamltree.List, Items: append(faults.Items, item)}
	return format(text, root)
}

// Remove deletes the key or list entry at a --set path. It does not validate the result.
func Remove(text, path string) (string, error) {
	const marker = "(removed by kafkasim)"
	root, err := readTree(text, parse.Options{Overrides: []scenario.Override{{Path: path, Value: marker}}})
	if err != nil {
		return "", err
	}
	deleteScalars(root, marker)
	return format(text, root)
}

// deleteScalars removes the scalars with the given text below n, and reports whether n itself is one.
func deleteScalars(n *yamltree.Node, text string) bool {
	n.Items = slices.DeleteFunc(n.Items, func(item *yamltree.Node) bool { return deleteScalars(item, text) })
	n.Entries = slices.DeleteFunc(n.Entries, func(e yamltree.Entry) bool { return deleteScalars(e.Value, text) })
	return n.Text == text
}

func readTree(text string, o parse.Options) (*yamltree.Node, error) {
	root, problems := parse.Tree([]byte(text), o)
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	if root.Kind != yamltree.Map {
		return nil, errors.New("the scenario must be a YAML map")
	}
	return root, nil
}
