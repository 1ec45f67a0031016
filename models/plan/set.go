package plan

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// Set is a scenario's text with what --set changes in it. Whoever asks compares what it means: a path may lead to one
// of several that a single entry stands for, and then the text stays without that change.
func Set(source string, changes []scenario.Override) string {
	text := plain(source)
	for _, change := range changes {
		root, problems := yamltree.Read([]byte(text), false)
		if len(problems) > 0 {
			return text
		}
		value := valueOf(change.Value)
		was := put(root, change.Path, "", value)
		if was != nil && was.Kind == yamltree.Scalar && value.Kind == yamltree.Scalar {
			text = edited(text, []edit{{was, scalar(value)}})
			continue
		}
		key, _, _ := strings.Cut(change.Path, ".")
		text = withSection(text, section(key, root.Get(key)))
	}
	return text
}

// scalar is a text as a person would write it, with quotes only where it needs them.
func scalar(n *yamltree.Node) string {
	if !n.Quoted && regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./ -]*$`).MatchString(n.Text) {
		return n.Text
	}
	return compactJSON(n)
}

// valueOf is a value as --set has it: YAML in brackets, or text.
func valueOf(text string) *yamltree.Node {
	if strings.HasPrefix(text, "[") || strings.HasPrefix(text, "{") {
		if n, problems := yamltree.Read([]byte(text), false); len(problems) == 0 {
			return n
		}
	}
	plain := strings.Trim(text, `"'`)
	return &yamltree.Node{Kind: yamltree.Scalar, Text: plain, Quoted: plain != text}
}

// put gives what a path leads to below n another value, and returns a copy of the one that it had; nil: it had none.
// above is the key that n stands under.
func put(n *yamltree.Node, path, above string, value *yamltree.Node) (was *yamltree.Node) {
	if n.Kind == yamltree.List {
		i, rest := itemOf(n, path)
		if i < 0 {
			return nil
		}
		if rest != "" {
			return put(n.Items[i], rest, "", value)
		}
		was, n.Items[i] = n.Items[i], value
		return was
	}
	if n.Kind == yamltree.Scalar {
		return nil
	}
	n.Kind = yamltree.Map
	key, rest, deeper := strings.Cut(path, ".")
	if slices.Contains([]string{"config", "client_options", "hardware", "features"}, above) { // whose keys have dots
		key, deeper = path, false
	}
	i := slices.IndexFunc(n.Entries, func(e yamltree.Entry) bool { return e.Key == key })
	if i < 0 {
		i, n.Entries = len(n.Entries), append(n.Entries, yamltree.Entry{Key: key, Value: &yamltree.Node{Kind: yamltree.Empty}})
	}
	if deeper {
		return put(n.Entries[i].Value, rest, key, value)
	}
	was, n.Entries[i].Value = n.Entries[i].Value, value
	return was
}

// itemOf is the entry of a list that a path begins with, by its name or its number, and the rest of the path; -1:
// there is none. Names may have dots in them.
func itemOf(n *yamltree.Node, path string) (at int, rest string) {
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
