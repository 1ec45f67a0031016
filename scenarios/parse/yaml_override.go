package parse

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// ParseOverride reads PATH=VALUE. The path goes down from the file's own keys;
// entries of lists are named, or numbered from 0: producers.playback.instances,
// faults.0.at. Below config, client_options and hardware the rest is one key,
// dots and all: topics.events.config.min.insync.replicas. A value that begins
// with [ or { is YAML, any other is taken as it is.
func ParseOverride(text string) (scenario.Override, error) {
	path, v, ok := strings.Cut(text, "=")
	path, v = strings.TrimSpace(path), strings.TrimSpace(v)
	switch {
	case !ok:
		return scenario.Override{}, errors.New("there is no =; write PATH=VALUE, as in producers.playback.config.acks=all")
	case path == "":
		return scenario.Override{}, errors.New("there is no path before =; write PATH=VALUE, as in producers.playback.config.acks=all")
	case v == "":
		return scenario.Override{}, errors.New("there is no value after =; write PATH=VALUE, as in producers.playback.config.acks=all")
	}
	return scenario.Override{Path: path, Value: v}, nil
}

// applyAll makes the overrides' changes to the tree: first those of what is written, then
// those of single ones among entries that are alike, which start from what these have become.
func (r *reader) applyAll(root *node) {
	var single []int
	for i := range r.overrides {
		if r.overrides[i].Path != scenario.AddAlerts && r.apply(root, i, false) {
			single = append(single, i)
		}
	}
	for _, i := range single {
		r.apply(root, i, true)
	}
}

// apply makes the i-th override's change to the tree. Where that is one of the entries that
// an entry with a count stands for it says so, and does nothing unless single is set.
func (r *reader) apply(root *node, i int, single bool) bool {
	o := r.overrides[i]
	at := place{line: -i - 1, override: o.Path}
	replacement := r.overrideValue(o, at)
	if replacement == nil {
		return false
	}
	if o.Path == "" || strings.HasPrefix(o.Path, ".") || strings.HasSuffix(o.Path, ".") || strings.Contains(o.Path, "..") {
		r.problem(at, "the path has an empty part; write it as in producers.playback.config.acks")
		return false
	}
	w := walk{r: r, root: root, at: at, single: single}
	w.set(root, o.Path, replacement)
	return w.later
}

// overrideValue makes a node of the value.
func (r *reader) overrideValue(o scenario.Override, at place) *node {
	if strings.HasPrefix(o.Value, "[") || strings.HasPrefix(o.Value, "{") {
		return loadYAML(r, []byte(o.Value), at)
	}
	before := len(r.problems)
	r.misread(yamltree.Scan([]byte(o.Value)), at)
	if len(r.problems) > before {
		return nil
	}
	n := &node{kind: scalarNode, at: at, text: yamltree.PlainSpaces(o.Value)}
	for _, quote := range []string{`"`, `'`} {
		inner, ok := strings.CutPrefix(o.Value, quote)
		if inner, ended := strings.CutSuffix(inner, quote); ok && ended {
			n.text, n.quoted = inner, true
		}
	}
	return n
}

// A walk goes down one override's path.
type walk struct {
	r    *reader
	root *node
	at   place
	done string // the part of the path behind
	// single: entries that others are like may be changed; else later is set.
	single, later bool
}

// set puts v where path leads from n.
func (w *walk) set(n *node, path string, v *node) {
	switch n.kind {
	case mapNode:
		w.setKey(n, path, v)
	case listNode:
		w.setItem(n, path, v)
	case emptyNode: // a key without a value: it becomes a map
		n.kind, n.at = mapNode, w.at
		w.setKey(n, path, v)
	case scalarNode:
		w.r.problem(w.at, "%s is %s, which has nothing below it; set %s itself", w.done, quantity.Quote(n.text), w.done)
	}
}

func (w *walk) setKey(n *node, path string, v *node) {
	key, rest, deeper := strings.Cut(path, ".")
	if last := w.done[strings.LastIndexByte(w.done, '.')+1:]; last == "config" || last == "client_options" || last == "hardware" || last == "features" {
		key, rest, deeper = path, "", false
	}
	for _, e := range n.entries { // a name, such as a cluster's, may have dots in it
		if len(e.key) > len(key) && strings.HasPrefix(path, e.key) {
			if after, dotted := strings.CutPrefix(path[len(e.key):], "."); dotted || after == "" {
				key, rest, deeper = e.key, after, dotted
			}
		}
	}
	w.done = strings.TrimPrefix(w.done+"."+key, ".")
	for i := range n.entries {
		e := &n.entries[i]
		switch {
		case e.key != key:
		case deeper:
			w.set(e.value, rest, v)
			return
		default:
			e.at, e.value = w.at, v
			return
		}
	}
	child := v
	if deeper {
		child = &node{kind: mapNode, at: w.at}
		w.set(child, rest, v)
	}
	n.entries = append(n.entries, entry{key: key, at: w.at, value: child})
}

// setItem finds an entry of a list by its name, which may have dots in it, or by
// its number.
func (w *walk) setItem(n *node, path string, v *node) {
	f := findItem(n, path)
	if f.index < 0 {
		number, _, _ := strings.Cut(path, ".")
		index, err := strconv.Atoi(number)
		if err != nil && w.r.listsFrom(w.root) { // it may be one of a manifest
			w.setItem(n, path, v)
			return
		}
		if err != nil {
			w.r.problem(w.at, "%s has no entry %s; %s", w.done, quantity.Quote(number), entryHint(number, f.names, len(n.items)))
			return
		}
		if index < 0 || index >= len(n.items) {
			w.r.problem(w.at, "%s has no entry %d; %s", w.done, index, entryHint("", f.names, len(n.items)))
			return
		}
		f.index, f.length = index, len(number)
	}
	item, name := n.items[f.index], path[:f.length]
	if f.number > 0 {
		if w.later = !w.single; w.later {
			return
		}
		if most, err := strconv.Atoi(item.get("count").text); err != nil || f.number > most {
			w.r.problem(w.at, "%s has no entry %s; count: %s says how many there are", w.done, name, item.get("count").text)
			return
		}
		item = item.split(f.number)
	}
	w.done += "." + name
	switch {
	case len(path) > f.length:
		w.set(item, path[f.length+1:], v)
	case f.number > 0:
		*item = *v
	default:
		n.items[f.index] = v
	}
}

// A foundItem is the entry of a list that a path begins with; index is -1 without one.
type foundItem struct {
	index, length int      // and how much of the path is its name
	number        int      // of several that are alike, from 1; 0: it stands for itself
	names         []string // of all entries
}

func findItem(n *node, path string) foundItem {
	f := foundItem{index: -1, length: -1}
	for i, item := range n.items {
		name := item.nameOf()
		if name == "" {
			continue
		}
		f.names = append(f.names, name)
		if (path == name || strings.HasPrefix(path, name+".")) && len(name) > f.length {
			f.index, f.length, f.number = i, len(name), 0
		}
		if number, length := numberIn(path, name); number > 0 && length > f.length && item.get("count") != nil {
			f.index, f.length, f.number = i, length, number
		}
	}
	return f
}

func entryHint(name string, names []string, length int) string {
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

// nameOf is what a list's entry is called: its name, or its group.
func (n *node) nameOf() string {
	for _, key := range []string{"name", "group"} {
		if v := n.get(key); v != nil && v.kind == scalarNode {
			return v.text
		}
	}
	return ""
}
