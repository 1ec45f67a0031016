package yamltree

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Kind is the type of a YAML value.
type Kind uint8

// Kinds of YAML values.
const (
	Empty  Kind = iota + 1 // no value, ~ or null
	Scalar                 // a string, number or boolean
	List
	Map
)

// A Position is where a value was written.
type Position struct {
	Line, Column int    // both start at 1; for the n-th --set override, Line is -n
	File         string // "" in a scenario

	// The scenario parser sets the other fields when it merges values from several sources.

	OverridePath       string // path of the --set override that supplied the value; "" for a value in a file
	ImportedFrom       string // "file:line" of a value from an imported file; Line and Column then locate the import
	DefaultOfFramework string // framework, such as Spring Boot, that supplied the value as a default; "" if explicit
	IsInRepeatedEntry  bool   // whether the value is in a list entry that count: expands to several copies
}

// A Location is a line of a file. Line is 0 for the file as a whole.
type Location struct {
	File string
	Line int
}

// Location returns the file and the line.
func (p Position) Location() Location { return Location{p.File, p.Line} }

// String returns the location as FILE:LINE.
func (l Location) String() string {
	if l.Line == 0 {
		return l.File
	}
	return fmt.Sprintf("%s:%d", l.File, l.Line)
}

// Scalar returns a YAML value at this location.
func (l Location) Scalar(text string) *Node {
	return &Node{Kind: Scalar, Text: text, File: l.File, Line: l.Line}
}

// A Node is a YAML value with its position. Its methods accept a nil Node, which is a missing value.
type Node struct {
	Kind Kind
	Position
	Text    string // a scalar as written, without quotes
	Quoted  bool   // whether the scalar is a quoted or block string, and so is never a number or boolean
	IsBlock bool   // whether the scalar is a block (| or >), whose text starts on the next line
	Items   []*Node
	Entries []Entry

	IsUsed     bool // whether Use has returned the value; only the used parts of an imported manifest are stored
	Annotation any  // data that the owner of the tree attaches to the value
}

// An Entry is a key-value pair of a map.
type Entry struct {
	Key string
	Position
	Value *Node
}

// NewMap returns a map with the given entries.
func NewMap(at Position, entries ...Entry) *Node {
	return &Node{Kind: Map, Position: at, Entries: entries}
}

// Get returns the value at a path of nested keys, or nil if there is none.
func (n *Node) Get(path ...string) *Node {
	for _, key := range path {
		n = n.child(key)
	}
	return n
}

// Use is like Get, but also marks each value on the path as used.
func (n *Node) Use(path ...string) *Node {
	for _, key := range path {
		n = n.child(key)
		if n != nil {
			n.IsUsed = true
		}
	}
	return n
}

func (n *Node) child(key string) *Node {
	if n == nil {
		return nil
	}
	for i := range n.Entries {
		if n.Entries[i].Key == key {
			return n.Entries[i].Value
		}
	}
	return nil
}

// MarkAllUsed marks n and all its descendants as used.
func (n *Node) MarkAllUsed() {
	if n != nil {
		n.IsUsed = true
	}
	for _, value := range n.Values() {
		value.MarkAllUsed()
	}
}

// IsMap reports whether n is a map, which may be empty.
func (n *Node) IsMap() bool { return n != nil && n.Kind == Map }

// HasText reports whether n is a scalar with exactly the given text.
func (n *Node) HasText(text string) bool { return n != nil && n.Kind == Scalar && n.Text == text }

// TrimmedText returns the text of a scalar without surrounding space, or "".
func (n *Node) TrimmedText() string {
	if n == nil {
		return ""
	}
	return strings.TrimSpace(n.Text)
}

// TextAt returns the trimmed text at a path of nested keys, or "".
func (n *Node) TextAt(path ...string) string { return n.Get(path...).TrimmedText() }

// EntriesOrNil returns the entries of a map. n may be nil.
func (n *Node) EntriesOrNil() []Entry {
	if n == nil {
		return nil
	}
	return n.Entries
}

// ItemsOrNil returns the items of a list, or nil for any other value.
func (n *Node) ItemsOrNil() []*Node {
	if n == nil {
		return nil
	}
	return n.Items
}

// ItemsAt returns the items of the list at a path of nested keys, or nil.
func (n *Node) ItemsAt(path ...string) []*Node { return n.Get(path...).ItemsOrNil() }

// Keys returns the keys of a map in the order of the file.
func (n *Node) Keys() []string {
	if n == nil {
		return nil
	}
	return lists.Map(n.Entries, func(e Entry) string { return e.Key })
}

// Values returns the items of a list or the values of a map.
func (n *Node) Values() []*Node {
	if n == nil || len(n.Entries) == 0 {
		return n.ItemsOrNil()
	}
	return lists.Map(n.Entries, func(e Entry) *Node { return e.Value })
}

// Delete removes keys from a map.
func (n *Node) Delete(keys ...string) {
	if n != nil {
		n.Entries = slices.DeleteFunc(n.Entries, func(e Entry) bool { return slices.Contains(keys, e.Key) })
	}
}

// MergedOver returns the map n with the entries of base that it lacks, as Helm merges values files. An
// entry of n without a value stays without one.
func (n *Node) MergedOver(base *Node) *Node {
	if !n.IsMap() || !base.IsMap() {
		return cmp.Or(n, base)
	}
	merged := &Node{Kind: Map, Position: n.Position, Entries: slices.Clone(n.Entries)}
	index := map[string]int{}
	for i, e := range n.Entries {
		index[e.Key] = i
	}
	for _, e := range base.Entries {
		if i, found := index[e.Key]; !found {
			merged.Entries = append(merged.Entries, e)
		} else if own := n.Entries[i].Value; own != nil {
			merged.Entries[i].Value = own.MergedOver(e.Value)
		}
	}
	return merged
}

// Transformed returns a deep copy of n. It calls change for each copied value, after the values below it.
func (n *Node) Transformed(change func(*Node)) *Node {
	if n == nil {
		return nil
	}
	clone := *n
	clone.Items = slices.Clone(n.Items)
	clone.Entries = slices.Clone(n.Entries)
	for i, item := range n.Items {
		clone.Items[i] = item.Transformed(change)
	}
	for i, e := range n.Entries {
		clone.Entries[i].Value = e.Value.Transformed(change)
	}
	change(&clone)
	return &clone
}

// UpdatePositions calls update for the position of n, and of each key and value below it.
func (n *Node) UpdatePositions(update func(*Position)) {
	if n == nil {
		return
	}
	update(&n.Position)
	for _, item := range n.Items {
		item.UpdatePositions(update)
	}
	for i := range n.Entries {
		update(&n.Entries[i].Position)
		n.Entries[i].Value.UpdatePositions(update)
	}
}

// A Problem is an error at a position in the file. Its message includes the correction.
type Problem struct {
	Position
	Message string
}

// maxProblems is the number of problems after which checking stops, because a longer list is not
// useful.
const maxProblems = 100

type problemList []Problem

func (p *problemList) add(at Position, format string, args ...any) {
	*p = append(*p, Problem{at, fmt.Sprintf(format, args...)})
}

func (p *problemList) hasTooMany() bool { return len(*p) > maxProblems }
