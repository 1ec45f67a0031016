package render

import (
	"bytes"
	"strings"
)

// Hang writes text after head, broken at spaces so that no line is wider than
// width where words allow it, with all further lines indented below the first.
// A text column narrower than 20 is not worth it and stands on its own lines.
func Hang(out *bytes.Buffer, head, text string, width int) {
	indent := len([]rune(head))
	if width-indent < 20 {
		out.WriteString(strings.TrimRight(head, " ") + "\n")
		head, indent = "    ", 4
	}
	out.WriteString(head)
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
