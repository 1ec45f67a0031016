package builder

import (
	"fmt"
	"strings"
)

// A Document is the text of a scenario, written line by line. The zero value is empty.
type Document struct{ text strings.Builder }

// YAML returns the lines that have been written.
func (d *Document) YAML() string { return d.text.String() }

// Linef writes a line.
func (d *Document) Linef(format string, args ...any) { fmt.Fprintf(&d.text, format+"\n", args...) }

// Itemf writes an item of a top-level list.
func (d *Document) Itemf(format string, args ...any) { d.Linef("  - "+format, args...) }

// List writes a top-level key with its items, or nothing if there are none.
func (d *Document) List(key string, items ...string) {
	if len(items) == 0 {
		return
	}
	d.Linef("%s:", key)
	for _, item := range items {
		d.Itemf("%s", item)
	}
}

// Map returns entries such as "acks: all" as a map on one line.
func Map(entries ...string) string { return "{" + strings.Join(entries, ", ") + "}" }
