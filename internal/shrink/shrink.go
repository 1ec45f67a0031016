// Package shrink reduces a generated scenario that fails a test to a small one that still fails.
package shrink

import (
	"slices"

	"github.com/goccy/go-yaml"
)

// YAML removes keys and list items from a document for as long as fails stays true, and returns
// what is left. Removing any one more key or item from the result makes fails false. The caller's
// fails must be false for a document that is no longer a valid scenario. Text that is not a YAML
// mapping, or from which nothing can be removed, is returned unchanged.
func YAML(text string, fails func(text string) bool) string {
	var root yaml.MapSlice
	if yaml.UnmarshalWithOptions([]byte(text), &root, yaml.UseOrderedMap()) != nil {
		return text
	}
	var document any = root
	for changed := true; changed; {
		changed = false
		document = reduce(document, func(candidate any) bool {
			smaller, err := yaml.Marshal(candidate)
			if err != nil || !fails(string(smaller)) {
				return false
			}
			text, changed = string(smaller), true
			return true
		})
	}
	return text
}

// reduce returns node without the parts that accept allows it to drop.
func reduce(node any, accept func(any) bool) any {
	switch node := node.(type) {
	case yaml.MapSlice:
		return reduceItems(node, func(item *yaml.MapItem) *any { return &item.Value }, accept)
	case []any:
		return reduceItems(node, func(item *any) *any { return item }, accept)
	}
	return node
}

// reduceItems first drops whole items, then reduces the value of each remaining one. It starts at
// the end, because later parts of a scenario refer to earlier ones.
func reduceItems[S ~[]E, E any](items S, value func(*E) *any, accept func(any) bool) S {
	for i := len(items) - 1; i >= 0; i-- {
		if without := slices.Delete(slices.Clone(items), i, i+1); accept(without) {
			items = without
		}
	}
	items = slices.Clone(items)
	for i := len(items) - 1; i >= 0; i-- {
		*value(&items[i]) = reduce(*value(&items[i]), func(child any) bool {
			candidate := slices.Clone(items)
			*value(&candidate[i]) = child
			return accept(candidate)
		})
	}
	return items
}
