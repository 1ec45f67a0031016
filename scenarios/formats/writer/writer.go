// Package writer builds the text of a new scenario file, with comments and a layout for people to
// read. Package rewrite edits an existing file instead.
//
// Text from users and clusters cannot add lines to the file, because a Writer replaces line breaks.
// To keep such text a single value within its line, format it with Text, Value or Name.
package writer

import (
	"fmt"
	"strings"
	"unicode"
)

// commentColumn is the width to which Commented pads the text before a comment.
const commentColumn = 44

// A Writer collects the lines of a scenario. The zero value is ready to use.
type Writer struct {
	lines  []string
	prefix string // starts each new line
}

// Lines adds one line for each argument. An empty argument adds a blank line.
func (w *Writer) Lines(lines ...string) {
	for _, line := range lines {
		w.lines = append(w.lines, Printable(w.prefix+line))
	}
}

// Linef adds one formatted line.
func (w *Writer) Linef(format string, args ...any) { w.Lines(fmt.Sprintf(format, args...)) }

// Commented adds a line that ends with an aligned comment. The comment includes its "#".
func (w *Writer) Commented(text, comment string) { w.Linef("%-*s %s", commentColumn, text, comment) }

// Section adds a header and the lines that body adds. It omits the header if body adds none.
func (w *Writer) Section(header string, body func()) {
	start := len(w.lines)
	w.Lines(header)
	body()
	if len(w.lines) == start+1 {
		w.lines = w.lines[:start]
	}
}

// List adds a key whose value is a list with one item on each line. The items are YAML.
func (w *Writer) List(key string, items ...string) {
	w.Lines(key + ":")
	w.WithPrefix("  - ", func() { w.Lines(items...) })
}

// WithPrefix puts prefix before each line that body adds, to indent it or to comment it out.
func (w *Writer) WithPrefix(prefix string, body func()) {
	outer := w.prefix
	w.prefix += prefix
	body()
	w.prefix = outer
}

// Len returns the number of lines, which is the parser's line number for the last of them.
func (w *Writer) Len() int { return len(w.lines) }

// String returns the lines, each followed by a line break.
func (w *Writer) String() string {
	if len(w.lines) == 0 {
		return ""
	}
	return strings.Join(w.lines, "\n") + "\n"
}

// Printable replaces each line break or other unprintable character with a space.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
}
