package parse

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// Tree returns the YAML tree of a scenario file with o.Overrides applied, without validating the
// scenario. A list entry with count: is expanded if an override changes only one of its copies.
func Tree(source []byte, o Options) (*yamltree.Node, []scenario.Problem) {
	r := newParser("", o, "")
	root := loadYAML(r, textfile.Normalize(source), position{})
	if root != nil {
		r.applyOverrides(root)
	}
	if len(r.problems) > 0 {
		return nil, r.sortedProblems()
	}
	expandOverriddenCopies(root)
	return exportTree(root), nil
}

// exportTree returns a copy of n without positions or parser state. A key that an override added under
// an alias replaces the value of the original key.
func exportTree(n *node) *yamltree.Node {
	out := &yamltree.Node{Kind: n.Kind, Text: n.Text, Quoted: n.Quoted}
	for _, item := range n.Items {
		out.Items = append(out.Items, exportTree(item))
	}
	for _, e := range n.Entries {
		alias := slices.IndexFunc(out.Entries, func(other yamltree.Entry) bool {
			return e.OverridePath != "" && areAliases(e.Key, other.Key)
		})
		if alias >= 0 {
			out.Entries[alias].Value = exportTree(e.Value)
			continue
		}
		out.Entries = append(out.Entries, yamltree.Entry{Key: e.Key, Value: exportTree(e.Value)})
	}
	return out
}

func areAliases(a, b string) bool {
	return slices.ContainsFunc(keyAliases, func(k [3]string) bool {
		return (k[1] == a && k[2] == b) || (k[1] == b && k[2] == a)
	})
}

// expandOverriddenCopies replaces each list entry whose copies differ with one entry per copy. A repeated
// client refers to a repeated topic by its pattern, so expanding a topic expands all entries.
func expandOverriddenCopies(root *node) {
	topicPatterns := map[string]bool{}
	expandsAll := false
	for _, topic := range root.ItemsAt("topics") {
		topicPatterns[scenariotree.EntryName(topic)] = topic.Get("count") != nil
		expandsAll = expandsAll || len(scenariotree.AnnotationOf(topic).OverriddenCopies) > 0
	}
	for _, key := range addableListKeys {
		list := cmp.Or(root.Get(key), &node{})
		var items []*node
		for _, item := range list.Items {
			count, err := strconv.Atoi(cmp.Or(item.Get("count"), &node{}).Text)
			if err != nil || (!expandsAll && len(scenariotree.AnnotationOf(item).OverriddenCopies) == 0) {
				items = append(items, item)
				continue
			}
			for k := 1; k <= min(count, maxRepeatCount); k++ {
				entry := scenariotree.Clone(cmp.Or(findOverriddenCopy(item, k), item))
				entry.Delete("count")
				numberPatterns(entry, k, func(text string) bool {
					return topicPatterns[text] || text == scenariotree.EntryName(item)
				})
				items = append(items, entry)
			}
		}
		list.Items = items
	}
}

// numberPatterns replaces the * with k in the name patterns below n.
func numberPatterns(n *node, k int, isPattern func(string) bool) {
	if isPattern(n.Text) {
		n.Text = scenariotree.NameOfCopy(n.Text, k)
	}
	for _, value := range n.Values() {
		numberPatterns(value, k, isPattern)
	}
}
