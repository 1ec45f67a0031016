// Package shrink reduces a generated scenario that fails a test to a small one that still fails.
package shrink

import (
	"slices"

	"github.com/goccy/go-yaml"
)

// MinimizeYAML removes keys and list items from a YAML document as long as the fails callback still
// returns true, and returns the remainder. The result is minimal: after removing any further key or
// item, fails would return false. The callback must return false for an invalid scenario. Text that
// is not a YAML mapping, or from which nothing can be removed, is returned unchanged.
func MinimizeYAML(text string, fails func(text string) bool) string {
	var root yaml.MapSlice
	if yaml.UnmarshalWithOptions([]byte(text), &root, yaml.UseOrderedMap()) != nil {
		return text
	}
	var document any = root
	for changed := true; changed; {
		changed = false
		document = minimizeNode(document, func(candidate any) bool {
			smaller, err := yaml.Marshal(candidate)
			if err != nil || !fails(string(smaller)) {
				return false
			}
			text = string(smaller)
			changed = true
			return true
		})
	}
	return text
}

// minimizeNode returns node with as many keys and list items removed as possible. It keeps a
// removal only if accept returns true for the smaller node.
func minimizeNode(node any, accept func(any) bool) any {
	switch node := node.(type) {
	case yaml.MapSlice:
		return minimizeItems(node, func(item *yaml.MapItem) *any { return &item.Value }, accept)
	case []any:
		return minimizeItems(node, func(item *any) *any { return item }, accept)
	}
	return node
}

// minimizeItems first drops whole items, then reduces the value of each remaining one. It starts at
// the end, because later parts of a scenario refer to earlier ones.
func minimizeItems[S ~[]E, E any](items S, value func(*E) *any, accept func(any) bool) S {
	for i := len(items) - 1; i >= 0; i-- {
		if without := slices.Delete(slices.Clone(items), i, i+1); accept(without) {
			items = without
		}
	}
	items = slices.Clone(items)
	for i := len(items) - 1; i >= 0; i-- {
		*value(&items[i]) = minimizeNode(*value(&items[i]), func(child any) bool {
			candidate := slices.Clone(items)
			*value(&candidate[i]) = child
			return accept(candidate)
		})
	}
	return items
}
