package parse

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// OverrideFlag parses PATH=VALUE. The path starts at the top-level keys of the file. List entries
// are selected by name or by 0-based index, as in producers.playback.instances or faults.0.at.
// A * selects all entries. The index after the last fault adds one, as in faults.2={at: 1 h, ...}.
// Below config, client_options and hardware, the rest of the path is a single key, as in
// topics.events.config.min.insync.replicas, unless the settings are nested. A value that starts
// with [ or { is parsed as YAML; any other value is taken literally.
func OverrideFlag(text string) (scenario.Override, error) {
	path, v, ok := strings.Cut(text, "=")
	path = strings.TrimSpace(path)
	v = strings.TrimSpace(v)
	const hint = "; write PATH=VALUE, such as producers.playback.config.acks=all"
	switch {
	case !ok:
		return scenario.Override{}, errors.New("the = is missing" + hint)
	case path == "":
		return scenario.Override{}, errors.New("the path before = is missing" + hint)
	case v == "":
		return scenario.Override{}, errors.New("the value after = is missing" + hint)
	}
	return scenario.Override{Path: path, Value: v}, nil
}

// OverrideFlags parses a list of PATH=VALUE. Its error starts with the first invalid one.
func OverrideFlags(texts []string) ([]scenario.Override, error) {
	overrides := make([]scenario.Override, len(texts))
	for i, text := range texts {
		var err error
		if overrides[i], err = OverrideFlag(text); err != nil {
			return nil, fmt.Errorf("%s: %w", text, err)
		}
	}
	return overrides, nil
}

// applyOverrides applies all --set overrides to the YAML tree. A list entry with count: expands to
// several copies. Overrides of a single copy are applied last, so that they build on the overrides
// of the whole entry.
func (r *parser) applyOverrides(root *node) {
	var deferred []int
	for i := range r.overrides {
		if r.overrides[i].Path != scenario.AppendAlertsOverridePath && r.applyOverride(root, i, false) {
			deferred = append(deferred, i)
		}
	}
	for _, i := range deferred {
		r.applyOverride(root, i, true)
	}
}

// applyOverride applies the i-th --set override to the YAML tree, and reports whether it was
// deferred instead. It is deferred if canChangeSingleCopy is false and it targets one copy of a
// list entry that count: expands.
func (r *parser) applyOverride(root *node, i int, canChangeSingleCopy bool) bool {
	w := overrideWalker{parser: r, root: root, canChangeSingleCopy: canChangeSingleCopy}
	w.apply(i)
	return w.isDeferred
}

// ApplyToWrittenKey applies an override to the tree of a scenario file. It returns the value that was
// replaced, if any, and the new one. The new value is nil if the override is invalid, or if it would have
// to expand a *, a count:, an import or a shorthand. The tree may then be partly changed.
func ApplyToWrittenKey(root *yamltree.Node, o scenario.Override) (old, value *yamltree.Node) {
	w := overrideWalker{
		parser:         newParser("", Options{Overrides: []scenario.Override{o}}, ""),
		root:           root,
		expandsNothing: true,
	}
	value = w.apply(0)
	if w.isDeferred || len(w.parser.problems) > 0 {
		return nil, nil
	}
	return w.replaced, value
}

// apply applies the parser's i-th override, and returns its value, or nil if it is malformed.
func (w *overrideWalker) apply(i int) *node {
	r := w.parser
	o := w.parser.overrides[i]
	w.pos = position{Line: -i - 1, OverridePath: o.Path}
	replacement := r.parseOverrideValue(o, w.pos)
	if replacement == nil {
		return nil
	}
	if o.Path == "" || strings.HasPrefix(o.Path, ".") || strings.HasSuffix(o.Path, ".") ||
		strings.Contains(o.Path, "..") {
		r.errorf(w.pos, "the path has an empty segment; write a path such as producers.playback.config.acks")
		return nil
	}
	w.setAtPath(w.root, o.Path, replacement)
	return replacement
}

func (r *parser) parseOverrideValue(o scenario.Override, pos position) *node {
	if strings.HasPrefix(o.Value, "[") || strings.HasPrefix(o.Value, "{") {
		return loadYAML(r, []byte(o.Value), pos)
	}
	before := len(r.problems)
	r.reportSyntaxErrors(yamltree.CheckSourceText([]byte(o.Value)), pos)
	if len(r.problems) > before {
		return nil
	}
	n := &node{Kind: scalarNode, Position: pos, Text: yamltree.NormalizeSpaces(o.Value)}
	for _, quote := range []string{`"`, `'`} {
		inner, ok := strings.CutPrefix(o.Value, quote)
		if inner, ended := strings.CutSuffix(inner, quote); ok && ended {
			n.Text = inner
			n.Quoted = true
		}
	}
	return n
}

// An overrideWalker follows the path of one override through the tree.
type overrideWalker struct {
	parser      *parser
	root        *node
	pos         position
	visitedPath string // part of the override's path that has been traversed so far
	// canChangeSingleCopy permits changes to a single copy of a list entry that is repeated with
	// count:. If it is false, such a change is skipped and isDeferred is set.
	canChangeSingleCopy, isDeferred bool
	expandsNothing                  bool  // rejects a path through a *, an imported entry or a shorthand
	replaced                        *node // previous value at the path, or nil
}

// setAtPath stores v at path, relative to n.
func (w *overrideWalker) setAtPath(n *node, path string, v *node) {
	switch n.Kind {
	case mapNode:
		w.setInMap(n, path, v)
	case listNode:
		w.setInList(n, path, v)
	case emptyNode: // Turn an empty value into a map, so that the path can continue below it.
		n.Kind = mapNode
		n.Position = w.pos
		w.setInMap(n, path, v)
	case scalarNode:
		if key := shorthandKey(w.visitedPath); key != "" && !w.expandsNothing {
			scenariotree.ExpandShorthand(n, key)
			w.setInMap(n, path, v)
			return
		}
		w.parser.errorf(w.pos, "%s is %s and has no nested keys; set %s itself",
			w.visitedPath, quantity.Quote(n.Text), w.visitedPath)
	}
}

// shorthandKey returns the key of the map that a scalar at the given path abbreviates, as in
// "processing: 12 ms" or "hardware: m7g.xlarge". It returns "" for other paths.
func shorthandKey(path string) string {
	switch {
	case strings.HasSuffix(path, ".processing"):
		return "time"
	case strings.HasSuffix(path, ".hardware"):
		return "profile"
	}
	return ""
}

// addForwardingProducer adds the producer entry that holds the settings of a forwarding group, if
// the path starts with the name of such a group. It reports whether it did.
func (w *overrideWalker) addForwardingProducer(producers *node, path string) bool {
	groups := w.root.Get("consumers")
	if w.visitedPath != "producers" || groups == nil {
		return false
	}
	g := matchListItem(groups, path)
	if g.index < 0 || groups.Items[g.index].Get("forward") == nil {
		return false
	}
	entry := &node{Kind: mapNode, Position: w.pos}
	scenariotree.SetDefault(entry, "name", path[:g.nameLength], w.pos)
	producers.Items = append(producers.Items, entry)
	return true
}

// isAlias reports whether a written key is another spelling of an override's key. The decoder accepts an override
// beside its alias, but a rewritten file must not have both.
func (w *overrideWalker) isAlias(written, key string) bool {
	return w.expandsNothing && areAliases(written, key)
}

func (w *overrideWalker) setInMap(n *node, path string, v *node) {
	key, rest, deeper := strings.Cut(path, ".")
	last := w.visitedPath[strings.LastIndexByte(w.visitedPath, '.')+1:]
	if (last == "config" && !n.Get(key).IsMap()) || last == "client_options" || last == "hardware" ||
		last == "features" {
		key = path
		rest = ""
		deeper = false
	}
	// Prefer the longest matching key, because keys such as cluster names may contain dots.
	for _, e := range n.Entries {
		if len(e.Key) > len(key) && strings.HasPrefix(path, e.Key) {
			if after, dotted := strings.CutPrefix(path[len(e.Key):], "."); dotted || after == "" {
				key = e.Key
				rest = after
				deeper = dotted
			}
		}
	}
	w.visitedPath = strings.TrimPrefix(w.visitedPath+"."+key, ".")
	for i := range n.Entries {
		e := &n.Entries[i]
		switch {
		case e.Key != key && !w.isAlias(e.Key, key):
		case deeper:
			w.setAtPath(e.Value, rest, v)
			return
		default:
			v.Annotation = scenariotree.Annotation{Replaced: e.Value}
			w.replaced = e.Value
			e.Position = w.pos
			e.Value = v
			return
		}
	}
	child := v
	if deeper {
		child = &node{Kind: mapNode, Position: w.pos}
		w.setAtPath(child, rest, v)
	}
	scenariotree.AddEntry(n, key, w.pos, child)
}

// isNextFault reports whether an override adds a fault: v is a mapping, and path is the list's first free index.
func (w *overrideWalker) isNextFault(n *node, path string, v *node) bool {
	return w.visitedPath == "faults" && path == strconv.Itoa(len(n.Items)) && v.Kind == mapNode && !w.expandsNothing
}

// addImpliedEntries adds the producer of a forwarding group, or else the entries that manifests define. It reports
// whether it added any.
func (w *overrideWalker) addImpliedEntries(n *node, path string) bool {
	return !w.expandsNothing && (w.addForwardingProducer(n, path) || w.parser.imports.ImportTopicsAndUsers(w.root))
}

// setInList stores v at path within the list n. The first part of the path selects an entry by its
// name, which may contain dots, or by its index.
func (w *overrideWalker) setInList(n *node, path string, v *node) {
	f := matchListItem(n, path)
	if rest, found := strings.CutPrefix(path, "*."); found && f.index < 0 && len(n.Items) > 0 && !w.expandsNothing {
		w.setInAllEntries(n, rest, v)
		return
	}
	if w.isNextFault(n, path, v) {
		n.Items = append(n.Items, v)
		return
	}
	if f.index < 0 {
		number, _, _ := strings.Cut(path, ".")
		index, err := strconv.Atoi(number)
		// Retry if the missing entry belongs to a forwarding group or is defined in a manifest.
		if err != nil && w.addImpliedEntries(n, path) {
			w.setInList(n, path, v)
			return
		}
		if err != nil {
			hint := settingPathHint(strings.TrimPrefix(path, "config."), examplePaths(w.root))
			w.parser.errorf(w.pos, "%s has no entry %s; %s",
				w.visitedPath, quantity.Quote(number), cmp.Or(hint, listEntryHint(number, f.entryNames, len(n.Items))))
			return
		}
		if index < 0 || index >= len(n.Items) {
			w.parser.errorf(w.pos, "%s has no entry %d; %s",
				w.visitedPath, index, listEntryHint("", f.entryNames, len(n.Items)))
			return
		}
		f.index = index
		f.nameLength = len(number)
	}
	item := n.Items[f.index]
	name := path[:f.nameLength]
	if f.copyNumber > 0 {
		w.isDeferred = !w.canChangeSingleCopy
		if w.isDeferred {
			return
		}
		if count, err := strconv.Atoi(item.Use("count").Text); err != nil || f.copyNumber > count {
			w.parser.errorf(w.pos, "%s has no entry %s, because its count is %s",
				w.visitedPath, name, item.Use("count").Text)
			return
		}
		item = cloneCopyForOverride(item, f.copyNumber)
	}
	w.visitedPath += "." + name
	switch {
	case len(path) > f.nameLength:
		w.setAtPath(item, path[f.nameLength+1:], v)
	case f.copyNumber > 0:
		*item = *v
	default:
		w.replaced = item
		n.Items[f.index] = v
	}
}

// setInAllEntries stores a copy of v at path in every entry of the list n, including the entries
// that it imports from manifests.
func (w *overrideWalker) setInAllEntries(n *node, path string, v *node) {
	if slices.ContainsFunc(
		n.Items,
		func(item *node) bool { return item.Use("from") != nil && scenariotree.EntryName(item) == "" },
	) {
		w.parser.imports.ImportTopicsAndUsers(w.root)
	}
	list := w.visitedPath
	for _, item := range n.Items {
		w.visitedPath = list + ".*"
		w.setAtPath(item, path, scenariotree.Clone(v))
	}
}

// A listItemMatch identifies the list entry that an override path starts with.
type listItemMatch struct {
	index, nameLength int      // index of the matching entry (-1 if none), and length of its name in the path
	copyNumber        int      // 1-based number of the selected copy of an entry with count:; 0 for the whole entry
	entryNames        []string // names of all entries in the list, for suggestions in error messages
}

func matchListItem(n *node, path string) listItemMatch {
	f := listItemMatch{index: -1, nameLength: -1}
	for i, item := range n.Items {
		name := scenariotree.EntryName(item)
		if name == "" {
			continue
		}
		f.entryNames = append(f.entryNames, name)
		if (path == name || strings.HasPrefix(path, name+".")) && len(name) > f.nameLength {
			f.index = i
			f.nameLength = len(name)
			f.copyNumber = 0
		}
		number, length := matchCopyInOverridePath(path, name)
		if number > 0 && length > f.nameLength && item.Use("count") != nil {
			f.index = i
			f.nameLength = length
			f.copyNumber = number
		}
	}
	return f
}

func listEntryHint(name string, names []string, length int) string {
	switch {
	case length == 0:
		return "it is empty"
	case len(names) > 0 && name != "":
		return didYouMean(name, names, "entries")
	case len(names) > 0:
		return "its entries are " + strings.Join(names[:min(len(names), 20)], ", ")
	}
	return fmt.Sprintf("its entries are numbered 0 to %d", length-1)
}
