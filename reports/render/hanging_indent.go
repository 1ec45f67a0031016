package render

import (
	"bytes"
	"strings"
)

// An indentedText is a paragraph with a fixed layout in the terminal. It is wrapped between words, and a word that
// is too long is not split. Pages show it as an ordinary paragraph.
type indentedText struct {
	prefix string // starts the first line
	indent int    // of the other lines, in columns
	words  []string
	// minWidth is the number of columns that the words need after the indent, or 0. With fewer, they start on a new
	// line.
	minWidth int
}

// hangingText returns a block whose continuation lines are aligned with the start of the text.
func hangingText(prefix, text string) indentedText {
	const minWidth = 20
	return indentedText{prefix, displayWidth(prefix), strings.Fields(text), minWidth}
}

// unwrappedText returns a block that the terminal shows as one line, which may be empty.
func unwrappedText(text string) indentedText { return indentedText{prefix: text} }

// wrap returns the lines of the text, each with its line break.
func (t indentedText) wrap(width int) string {
	const narrowIndent = 4
	if t.minWidth > 0 && width-t.indent < t.minWidth {
		below := indentedText{prefix: spaces(narrowIndent), indent: narrowIndent, words: t.words}
		return strings.TrimRight(t.prefix, " ") + "\n" + below.wrap(width)
	}
	if len(t.words) == 0 {
		return t.prefix + "\n"
	}
	return WrapWords(append([]string{t.prefix + t.words[0]}, t.words[1:]...), width, t.indent) + "\n"
}

func (t indentedText) asParagraph() Paragraph {
	return PlainParagraph(strings.TrimSpace(t.prefix + strings.Join(t.words, " ")))
}

func (t indentedText) writeTerminal(out *terminalWriter) {
	out.text.WriteString(SanitizeLines(t.wrap(out.Width)))
}

func (t indentedText) writeMarkdown(m *markdownWriter) { t.asParagraph().writeMarkdown(m) }

func (t indentedText) writeHTML(h *htmlWriter) { t.asParagraph().writeHTML(h) }

// WriteHangingIndent writes a message that is not part of a report, in the layout of Section.AddHangingText.
func WriteHangingIndent(out *bytes.Buffer, prefix, text string, width int) {
	out.WriteString(hangingText(prefix, text).wrap(width))
}

// CountLines returns the number of lines that a text without a final line break fills on a terminal of the given width.
func CountLines(text string, width int) (count int) {
	for line := range strings.Lines(text) {
		count += max(1, (displayWidth(strings.TrimSuffix(line, "\n"))+width-1)/width)
	}
	return count
}
