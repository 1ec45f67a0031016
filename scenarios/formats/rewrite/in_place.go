package rewrite

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// SetInPlace returns a scenario's source with --set overrides applied. It skips and returns the
// overrides whose target is not in the source, such as an imported topic, or one of several clients
// that a single list entry defines. It does not validate the result.
func SetInPlace(source string, overrides []scenario.Override) (text string, skipped []scenario.Override) {
	text = textfile.NormalizeLines(source)
	for i, o := range overrides {
		root, problems := yamltree.Read([]byte(text), false)
		if len(problems) > 0 {
			return text, append(skipped, overrides[i:]...)
		}
		switch old, value := parse.ApplyToWrittenKey(root, o); {
		case value == nil:
			skipped = append(skipped, o)
		case old != nil && old.Kind == yamltree.Scalar && value.Kind == yamltree.Scalar:
			text = ReplaceScalars(text, []ScalarEdit{{old, FormatScalar(value)}})
		default:
			key, _, _ := strings.Cut(o.Path, ".")
			text = SetSection(text, FormatSection(key, root.Get(key)))
		}
	}
	return text, skipped
}

var plainTextPattern = regex.Lazy(`^[A-Za-z0-9./][A-Za-z0-9_./ -]*$`)

// FormatScalar formats a YAML scalar, with quotes only where they are needed.
func FormatScalar(n *yamltree.Node) string {
	if !n.Quoted && plainTextPattern().MatchString(n.Text) {
		return n.Text
	}
	return compactJSON(n)
}

var plainWordPattern = regex.Lazy(`^[A-Za-z0-9./][A-Za-z0-9_./-]*$`)

// ReplaceFilePaths returns a scenario's source in which the path of each referenced file is
// replaced by the result of calling name on it. This lets the scenario be used from another
// directory.
func ReplaceFilePaths(text string, files []scenario.File, name func(string) string) string {
	root, problems := yamltree.Read([]byte(text), false)
	if len(problems) > 0 {
		return text
	}
	var edits []ScalarEdit
	root.Transformed(func(n *yamltree.Node) { // An edit needs only the position and the text of the copy.
		isFile := n.Kind == yamltree.Scalar &&
			slices.ContainsFunc(files, func(f scenario.File) bool { return f.Name == n.Text })
		if moved := name(n.Text); isFile && moved != n.Text {
			if n.Quoted || !plainWordPattern().MatchString(moved) {
				moved = QuoteJSON(moved)
			}
			edits = append(edits, ScalarEdit{n, moved})
		}
	})
	return ReplaceScalars(text, edits)
}

// A ScalarEdit replaces the text of one YAML scalar.
type ScalarEdit struct {
	Node *yamltree.Node
	Text string
}

var quotedScalarPattern = regex.Lazy(`^("(\\.|[^"\\])*"|'(''|[^'])*')`)

// ReplaceScalars returns the source with all edits applied. It applies them last to first, so that the
// positions of the remaining edits stay valid.
func ReplaceScalars(source string, edits []ScalarEdit) string {
	slices.SortFunc(edits, func(a, b ScalarEdit) int {
		return cmp.Or(cmp.Compare(b.Node.Line, a.Node.Line), cmp.Compare(b.Node.Column, a.Node.Column))
	})
	lines := strings.Split(source, "\n")
	for _, e := range edits {
		line := []rune(lines[e.Node.Line-1])
		left := string(line[:e.Node.Column-1])
		right := string(line[e.Node.Column-1:])
		if e.Node.Quoted {
			right = quotedScalarPattern().ReplaceAllString(right, "")
		} else {
			right = strings.TrimPrefix(right, e.Node.Text)
		}
		lines[e.Node.Line-1] = left + e.Text + right
	}
	return strings.Join(lines, "\n")
}

var lineStartPattern = regex.Lazy(`(?m)^.`)

// SetSection returns a scenario's YAML source with section in it. section is a top-level
// key and its value. It replaces the existing key, or is appended if the key is missing.
func SetSection(text, section string) string {
	root, problems := yamltree.Read([]byte(text), false)
	part, _ := yamltree.Read([]byte(section), false)
	if len(problems) > 0 || len(part.Entries) == 0 {
		return text
	}
	// The document is JSON or flow-style YAML, so edit its tree and write it back as JSON.
	if strings.HasPrefix(strings.TrimLeft(strings.Split(text, "\n")[root.Line-1], " "), "{") {
		if old := root.Get(part.Entries[0].Key); old != nil {
			*old = *part.Entries[0].Value
		} else {
			root.Entries = append(root.Entries, part.Entries[0])
		}
		return indentedJSON(root)
	}
	before, _, after := cutSection(text, part.Entries[0].Key)
	return before + lineStartPattern().ReplaceAllString(section, strings.Repeat(" ", root.Column-1)+"$0") + after
}

// cutSection splits valid YAML around the lines of a top-level key. A missing key belongs at the end of the document.
func cutSection(text, key string) (before, section, after string) {
	root, _ := yamltree.Read([]byte(text), false)
	lines := slices.Collect(strings.Lines(strings.TrimRight(text, "\n") + "\n"))
	to := len(lines)
	if strings.TrimSpace(lines[to-1]) == "..." {
		to--
	}
	from := to
	if i := slices.Index(root.Keys(), key); i >= 0 {
		from = root.Entries[i].Line - 1
		if i+1 < len(root.Entries) {
			to = root.Entries[i+1].Line - 1
		}
	}
	for to > from+1 && isSeparatorLine(lines[to-1], root.Column) {
		to-- // Keep the comments and blank lines that precede the next key.
	}
	return strings.Join(lines[:from], ""), strings.Join(lines[from:to], ""), strings.Join(lines[to:], "")
}

// FormatSection formats a top-level key and its value, with each list item on its own line.
func FormatSection(key string, n *yamltree.Node) string {
	if n.Kind != yamltree.List || len(n.Items) == 0 {
		return key + ": " + compactJSON(n) + "\n"
	}
	var text strings.Builder
	text.WriteString(key + ":\n")
	for _, item := range n.Items {
		text.WriteString("  - " + compactJSON(item) + "\n")
	}
	return text.String()
}

// isSeparatorLine reports whether a line is a blank line, end marker or comment that does not
// belong to the value above it. column is the column in which the keys start.
func isSeparatorLine(line string, column int) bool {
	trimmed := strings.TrimSpace(line)
	return trimmed == "" || trimmed == "..." || (trimmed[0] == '#' && strings.Index(line, "#") < column)
}
