package render

import (
	"bytes"
	"strings"
)

// WriteHangingIndent writes prefix followed by text, wrapped at spaces to the given width, and
// aligns continuation lines with the start of the text. A word that is too long is not split. If
// fewer than 20 columns remain after the prefix, the text starts on a new line.
func WriteHangingIndent(out *bytes.Buffer, prefix, text string, width int) {
	indent := len([]rune(prefix))
	if width-indent < 20 {
		out.WriteString(strings.TrimRight(prefix, " ") + "\n")
		prefix = "    "
		indent = 4
	}
	out.WriteString(prefix)
	column := indent
	for i, word := range strings.Fields(text) {
		length := len([]rune(word))
		switch {
		case i == 0:
		case column+1+length > width:
			out.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent
		default:
			out.WriteByte(' ')
			column++
		}
		out.WriteString(word)
		column += length
	}
	out.WriteByte('\n')
}
