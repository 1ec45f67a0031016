package plan

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// ApplyOverrides returns a scenario's source with --set overrides applied. It skips and returns
// the overrides whose target is not in the source, such as an imported topic, or one of several
// clients that a single list entry defines.
func ApplyOverrides(source string, changes []scenario.Override) (text string, skipped []scenario.Override) {
	text = normalizeText(source)
	for i, change := range changes {
		root, problems := yamltree.Read([]byte(text), false)
		if len(problems) > 0 {
			return text, append(skipped, changes[i:]...)
		}
		value := parseOverrideValue(change.Value)
		old, found := setValueAtPath(root, change.Path, "", value)
		if !found {
			skipped = append(skipped, change)
			continue
		}
		if old != nil && old.Kind == yamltree.Scalar && value.Kind == yamltree.Scalar {
			text = applyEdits(text, []scalarEdit{{old, formatScalar(value)}})
			continue
		}
		key, _, _ := strings.Cut(change.Path, ".")
		text = setTopLevelSection(text, formatTopLevelSection(key, root.Get(key)))
	}
	return text, skipped
}

// formatScalar formats a YAML scalar, with quotes only where they are needed.
func formatScalar(n *yamltree.Node) string {
	if !n.Quoted && regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./ -]*$`).MatchString(n.Text) {
		return n.Text
	}
	return compactJSON(n)
}

// parseOverrideValue parses the value of a --set override, which is either flow-style YAML or plain
// text.
func parseOverrideValue(text string) *yamltree.Node {
	if strings.HasPrefix(text, "[") || strings.HasPrefix(text, "{") {
		if n, problems := yamltree.Read([]byte(text), false); len(problems) == 0 {
			return n
		}
	}
	plain := strings.Trim(text, `"'`)
	return &yamltree.Node{Kind: yamltree.Scalar, Text: plain, Quoted: plain != text}
}

// setValueAtPath sets the value at path below n and returns the previous value, or nil if there was
// none. It reports whether the path could be followed. parentKey is the key under which n is stored.
func setValueAtPath(n *yamltree.Node, path, parentKey string, value *yamltree.Node) (old *yamltree.Node, found bool) {
	if n.Kind == yamltree.List {
		i, rest := findListItem(n, path)
		if i < 0 {
			return nil, false
		}
		if rest != "" {
			return setValueAtPath(n.Items[i], rest, "", value)
		}
		old, n.Items[i] = n.Items[i], value
		return old, true
	}
	if n.Kind == yamltree.Scalar {
		return nil, false
	}
	n.Kind = yamltree.Map
	key, rest, deeper := strings.Cut(path, ".")
	if slices.Contains([]string{"config", "client_options", "hardware", "features"}, parentKey) { // Treat the rest of the path as one key, because the keys in these maps may contain dots.
		key, deeper = path, false
	}
	i := slices.IndexFunc(n.Entries, func(e yamltree.Entry) bool { return e.Key == key })
	if i < 0 {
		i, n.Entries = len(n.Entries), append(n.Entries, yamltree.Entry{Key: key, Value: &yamltree.Node{Kind: yamltree.Empty}})
	}
	if deeper {
		return setValueAtPath(n.Entries[i].Value, rest, key, value)
	}
	old, n.Entries[i].Value = n.Entries[i].Value, value
	return old, true
}

// findListItem returns the index of the list item that path starts with, selected by name or by
// number, and the rest of the path. The index is -1 if there is no such item. Names may contain
// dots.
func findListItem(n *yamltree.Node, path string) (at int, rest string) {
	at, length := -1, -1
	for i, item := range n.Items {
		name := item.Get("name")
		if name == nil {
			name = item.Get("group")
		}
		if name != nil && len(name.Text) > length && strings.HasPrefix(path+".", name.Text+".") {
			at, length = i, len(name.Text)
		}
	}
	if at >= 0 {
		return at, strings.TrimPrefix(path[length:], ".")
	}
	number, rest, _ := strings.Cut(path, ".")
	if i, err := strconv.Atoi(number); err == nil && i >= 0 && i < len(n.Items) {
		return i, rest
	}
	return -1, ""
}
